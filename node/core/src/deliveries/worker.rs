//! Sends to one receiver what happens, for as long as it is this node's.
//!
//! ```text
//!  stream of changes ──which performances have something new──► lines ──some at a time──► receiver
//!        ▲ cursor                                               ▲  │ each reads the journal of its performance, change by change
//!        └──────────── saved after each round ──────────────────┴──┘ failed: the line waits, and the others go on
//! ```
//!
//! A line that waits for an answer holds up neither the others nor the stream.
//!
//! Invariant: a change is sent after all earlier ones of its performance were accepted or skipped. What was sent and not saved, since the
//! node was killed, is sent again with the same id.

use std::collections::BTreeMap;
use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::Timestamp;
use earlybird_persistence::{
    DeliveryRow, DeliveryState, PerformanceId, ReceiverId, ReceiverRow, ReceiverStore, Sequence, StoreError,
};
use earlybird_proto::reflection::write_change_json;
use earlybird_proto::v1::Change;
use prost::Message as _;
use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio::task::{JoinError, JoinSet};
use tokio::time::{Instant, sleep_until};
use tokio_util::task::AbortOnDropHandle;

use super::courier::{Answer, Courier};
use super::progress::{Line, Progress};
use super::receiver::Receiver;
use crate::changes::{ChangeBatch, ChangeFilter, ChangeReader, Changes, ChangesError};
use crate::runtime::backoff::Backoff;
use crate::runtime::clock::Clock;
use crate::runtime::time::to_store;

/// Performances of which something is sent at a time.
const LINES_AT_ONCE_MAX: usize = 16;
/// Performances that may wait. Beyond it the stream is not read on.
const LINES_MAX: usize = 1_000;
/// How much of a performance is sent in one round, and how long no further change is begun. Then it is saved, and others have their turn.
const CHANGES_OF_ROUND_MAX: usize = 50;
const ROUND_MAX: Duration = Duration::from_secs(2);
/// While nothing is to be sent, the cursor is saved as often.
const SAVE_EVERY: Duration = Duration::from_secs(30);
/// The pause after the first try. Each is twice as long as the one before, up to the longest.
const PAUSE_FIRST: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(15 * 60);
/// With the tenth try, almost ten minutes have passed. Then somebody should know.
const STUCK_TRIES: u32 = 10;

pub(super) struct Worker {
    pub(super) store: Arc<dyn ReceiverStore>,
    pub(super) clock: Arc<Clock>,
    pub(super) changes: Arc<Changes>,
    pub(super) courier: Courier,
    pub(super) id: ReceiverId,
    /// What this node has made of it: nobody saves under an earlier one.
    pub(super) revision: u64,
    pub(super) receiver: Receiver,
}

/// What became of a line in one round.
struct SentLine {
    key: String,
    /// What is left of it.
    rest: Option<Line>,
    deliveries: Vec<DeliveryRow>,
    /// Whether the receiver answered `410 Gone`.
    is_gone: bool,
    /// The end of the pause that the receiver asked for.
    paused_until: Option<Instant>,
}

impl SentLine {
    fn new(key: String, rest: Option<Line>, deliveries: Vec<DeliveryRow>) -> Self {
        Self { key, rest, deliveries, is_gone: false, paused_until: None }
    }

    /// When the last request was sent that the receiver has accepted; 0 if it has accepted none.
    fn accepted_at_ms(&self) -> u64 {
        let accepted = self.deliveries.iter().filter(|row| row.state == DeliveryState::Delivered);
        accepted.map(|row| row.tried_at.0).max().unwrap_or_default()
    }

    /// Whether the receiver has given no answer for three days, and has accepted nothing else meanwhile.
    fn is_receiver_away(&self, accepted_at_ms: u64) -> bool {
        let has_failed = self.deliveries.last().is_some_and(|row| row.state == DeliveryState::Failed);
        let is_away = |line: &Line| line.is_silent() && !line.is_indigestible(accepted_at_ms);
        has_failed && self.rest.as_ref().is_some_and(is_away)
    }
}

type News = mpsc::Receiver<Result<ChangeBatch, ChangesError>>;

impl Worker {
    /// Sends until the receiver has changed, or is another node's.
    ///
    /// # Errors
    /// The store does not answer, or the journals cannot be read.
    pub(super) async fn run(self: Arc<Self>, mut progress: Progress) -> Result<(), ChangesError> {
        let (_reading, mut news) = self.follow_changes(&mut progress).await?;
        // In tasks of their own: the store may have given a connection to one of them while this one waits for it.
        let mut sending = JoinSet::new();
        let mut saved_at = Instant::now();
        let mut paused_until = Instant::now();
        loop {
            // 1. Send what is due.
            let at_once_max = if Instant::now() < paused_until { 0 } else { LINES_AT_ONCE_MAX };
            for (key, line) in progress.begin_due_lines(at_once_max) {
                let (worker, accepted_at_ms) = (Arc::clone(&self), progress.accepted_at_ms);
                sending.spawn(async move { worker.send_line(key, line, accepted_at_ms).await });
            }

            // 2. Hear what is new, or wait until a line was sent or another one is due. While too much waits already, the journals keep the
            //    rest.
            let next_try = progress.next_try().filter(|_| sending.len() < LINES_AT_ONCE_MAX);
            let next_try = next_try.map(|at| at.max(paused_until));
            let mut ended = Vec::new();
            tokio::select! {
                // News cannot starve the other branches: ended and due lines are handled in every round.
                biased;
                batch = news.recv(), if progress.lines.len() < LINES_MAX => {
                    let Some(batch) = batch else { return Ok(()) };
                    let ChangeBatch { changes, cursor } = batch?;
                    progress.add_changes(&changes);
                    progress.cursor = cursor;
                }
                Some(line) = sending.join_next() => ended.push(line),
                () = wait_until(next_try) => {}
            }
            // Those that were sent at the same time are saved together.
            while let Some(line) = sending.try_join_next() {
                ended.push(line);
            }

            // 3. Save it.
            let sent: Vec<SentLine> = ended.into_iter().map(read_end).collect::<Result<_, _>>()?;
            let accepted_at_ms = sent.iter().map(SentLine::accepted_at_ms).max().unwrap_or_default();
            progress.accepted_at_ms = progress.accepted_at_ms.max(accepted_at_ms);
            let is_away = sent.iter().any(|line| line.is_receiver_away(progress.accepted_at_ms));
            let is_gone = sent.iter().any(|line| line.is_gone);
            paused_until = sent.iter().filter_map(|line| line.paused_until).fold(paused_until, Instant::max);
            let mut deliveries = BTreeMap::new();
            for SentLine { key, rest, deliveries: of_line, .. } in sent {
                progress.end_line(&key, rest);
                // What is sent again may be sent in its order as well.
                let key_of = |row: &DeliveryRow| (row.performance.clone(), row.sequence, row.part);
                deliveries.extend(of_line.into_iter().map(|row| (key_of(&row), row)));
            }
            if deliveries.is_empty() && saved_at.elapsed() < SAVE_EVERY {
                continue;
            }
            let deliveries: Vec<DeliveryRow> = deliveries.into_values().collect();
            let (taken, written) = ((&self.id, self.revision), progress.write());
            if !self.store.save_progress(taken, &written, &deliveries).await? {
                return Ok(());
            }
            saved_at = Instant::now();
            if is_gone {
                return Ok(self.disable("it answered 410 Gone").await?);
            }
            if is_away {
                return Ok(self.disable("it gave no answer for three days").await?);
            }
        }
    }

    /// Reads the stream in a task of its own, one message ahead.
    async fn follow_changes(
        &self,
        progress: &mut Progress,
    ) -> Result<(AbortOnDropHandle<()>, News), ChangesError> {
        let filter = ChangeFilter { types: self.receiver.types(), ..ChangeFilter::default() };
        let reader = match self.changes.follow_for_node(&progress.cursor, filter.clone()).await {
            Err(error @ ChangesError::Lost) => {
                tracing::warn!(%error, receiver = %self.id, "webhooks go on by the time of changes, and repeat some");
                progress.begin_anew(self.receiver.created_at_ms, self.clock.now());
                self.changes.follow_for_node(&progress.cursor, filter).await?
            }
            reader => reader?,
        };
        let (sender, news) = mpsc::channel(1);
        Ok((AbortOnDropHandle::new(tokio::spawn(pass_on(reader, sender))), news))
    }

    /// Sends changes of one performance until one fails, or it is the turn of others. What the receiver has accepted last was sent at
    /// `accepted_at_ms`.
    async fn send_line(
        &self,
        key: String,
        mut line: Line,
        accepted_at_ms: u64,
    ) -> Result<SentLine, StoreError> {
        let (until, is_replay) = (Instant::now() + ROUND_MAX, key != line.performance);
        let performance = PerformanceId::from(line.performance.as_str());
        let types = if is_replay { Vec::new() } else { self.receiver.types() };
        let filter = ChangeFilter { types, ..ChangeFilter::default() };
        let mut deliveries = Vec::new();
        loop {
            let page = match self.changes.read_page(&performance, line.next, line.last, &filter).await {
                Ok(page) => page,
                Err(ChangesError::Store(error @ StoreError::Unavailable { .. })) => return Err(error),
                Err(error) => {
                    tracing::error!(%error, receiver = %self.id, %performance, "webhooks of a performance wait");
                    line.try_at = Some(Instant::now() + PAUSE_MAX);
                    return Ok(SentLine::new(key, Some(line), deliveries));
                }
            };
            for (place, change) in page.changes {
                line.begin_with(place);
                let is_turn_over = !deliveries.is_empty() && Instant::now() >= until;
                if is_turn_over || deliveries.len() == CHANGES_OF_ROUND_MAX {
                    line.try_at = Some(Instant::now());
                    return Ok(SentLine::new(key, Some(line), deliveries));
                }
                let sent_at = self.clock.now();
                let answer = self.courier.send(&change.id, &write_message(&change)?, sent_at).await;
                line.count_try(answer.is_refused(), self.clock.now());
                let is_indigestible = line.is_indigestible(accepted_at_ms);
                let is_gone = answer.is_gone();
                let paused_until = answer.retry_after.map(|pause| Instant::now() + pause);
                let row = self.judge_answer(&performance, &line, is_indigestible, answer, sent_at);
                let is_settled = row.state != DeliveryState::Failed;
                deliveries.push(row);
                if !is_settled {
                    line.try_at = Some(Instant::now() + pause_after(line.tries));
                    return Ok(SentLine { key, rest: Some(line), deliveries, is_gone, paused_until });
                }
                (line.tries, line.refusals) = (0, 0);
            }
            match page.next {
                Some(next) => line.next = next,
                None => return Ok(SentLine::new(key, None, deliveries)),
            }
        }
    }

    /// What became of the first change of a line.
    fn judge_answer(
        &self,
        performance: &PerformanceId,
        line: &Line,
        is_indigestible: bool,
        answer: Answer,
        sent_at: Timestamp,
    ) -> DeliveryRow {
        let ((entry, part), tries) = (line.next, line.tries);
        let is_given_up =
            (answer.is_refused() && line.refusals >= self.receiver.tries_max) || is_indigestible;
        let (state, outcome) = if answer.is_accepted() {
            (DeliveryState::Delivered, "delivered")
        } else if is_given_up && !answer.is_gone() {
            (DeliveryState::Skipped, "skipped")
        } else {
            (DeliveryState::Failed, if line.tries < STUCK_TRIES { "failed" } else { "stuck" })
        };
        metrics::counter!("earlybird_deliveries_total", "outcome" => outcome).increment(1);
        if state == DeliveryState::Skipped {
            let (receiver, answer) = (&self.id, &answer.text);
            tracing::warn!(%receiver, %performance, entry, part, tries, answer, "a receiver of webhooks misses a change");
        }
        DeliveryRow {
            performance: performance.clone(),
            sequence: Sequence(entry),
            part,
            state,
            tries,
            answer: answer.text.into(),
            tried_at: to_store(sent_at),
        }
    }

    /// Stops sending to the receiver. Its pending changes stay until it is enabled again.
    async fn disable(&self, reason: &str) -> Result<(), StoreError> {
        tracing::error!(receiver = %self.id, reason, "a receiver of webhooks is disabled");
        let disabled_reason = Some(reason.to_owned());
        let receiver = Receiver { disabled_reason, ..self.receiver.clone() };
        let row = ReceiverRow { id: self.id.clone(), revision: self.revision, body: receiver.write() };
        self.store.put_receiver(&row, "").await.map(drop)
    }
}

async fn pass_on(mut reader: ChangeReader, sender: mpsc::Sender<Result<ChangeBatch, ChangesError>>) {
    while let Some(batch) = reader.next().await.transpose() {
        let is_last = batch.is_err();
        if sender.send(batch).await.is_err() || is_last {
            return;
        }
    }
}

/// What a task has sent. If it has panicked, something is wrong with what it has read.
fn read_end(ended: Result<Result<SentLine, StoreError>, JoinError>) -> Result<SentLine, StoreError> {
    ended.unwrap_or_else(|error| Err(StoreError::Corrupt { what: error.to_string() }))
}

async fn wait_until(at: Option<Instant>) {
    match at {
        Some(at) => sleep_until(at).await,
        None => pending().await,
    }
}

fn pause_after(tries: u32) -> Duration {
    Backoff::new(PAUSE_FIRST, PAUSE_MAX).pause_after(tries)
}

/// The body of a request, as the standard recommends it.
fn write_message(change: &Change) -> Result<Value, StoreError> {
    let data = write_change_json(&change.encode_to_vec());
    let data = data.map_err(|error| StoreError::Corrupt { what: error.to_string() })?;
    Ok(json!({ "type": data["type"], "timestamp": data["change_time"], "data": data }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::deliveries::TRIES_MAX;

    #[test]
    fn a_receiver_is_away_after_three_days_in_which_it_has_accepted_nothing() {
        let after = |tries: u32, is_refused: bool| {
            let mut line = Line::new("a", (1, 0));
            (0..tries).for_each(|_| line.count_try(is_refused, Timestamp(1_000)));
            let (performance, sequence, answer, tried_at) =
                ("a".into(), Sequence(1), "".into(), to_store(Timestamp(1_000)));
            let row = DeliveryRow {
                performance,
                sequence,
                part: 0,
                state: DeliveryState::Failed,
                tries,
                answer,
                tried_at,
            };
            SentLine::new("a".into(), Some(line), vec![row])
        };
        assert!(after(TRIES_MAX, false).is_receiver_away(999));
        assert!(!after(TRIES_MAX, false).is_receiver_away(1_001), "it has accepted another since");
        assert!(!after(TRIES_MAX - 1, false).is_receiver_away(999));
        assert!(!after(TRIES_MAX, true).is_receiver_away(999), "who refuses is there");
    }

    #[test]
    fn all_tries_take_three_days() {
        let pauses: Vec<Duration> = (1..TRIES_MAX).map(pause_after).collect();
        assert_eq!(pauses[..3], [1, 2, 4].map(Duration::from_secs));
        assert!(pauses.is_sorted() && pauses[298] == PAUSE_MAX);
        let hours = pauses.iter().sum::<Duration>().as_secs() / 3_600;
        assert_eq!(hours, 72);
    }
}
