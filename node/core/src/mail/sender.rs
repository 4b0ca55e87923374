//! Leases the due rows of this node's buckets, the most urgent first, and records the outcome of each.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::Millis;
use earlybird_persistence::{MailProgress, MailRow, MailState, StoreError, UnixMillis};
use earlybird_proto::v1::mail_message::Kind;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use super::Mail;
use super::code_queue::queue_of_codes;
use super::error::MailError;
use super::mailer::{Mailer, SmtpAnswer, SmtpOutcome};
use super::row::{MailDetails, Urgency, id_of, is_for_all_holders, new_row, split_queue};
use crate::contacts::ContactReader;
use crate::runtime::backoff::Backoff;
use crate::runtime::clock::millis;
use crate::runtime::time::{from_store, to_store};
use crate::sale::directory::ActivateError;

/// The values of the label `outcome` of `earlybird_mail_total`.
pub const MAIL_OUTCOMES: [&str; 6] = ["sent", "deferred", "throttled", "unreachable", "failed", "dropped"];

const POLL_EVERY: Duration = Duration::from_millis(250);
/// A batch ends at either limit. So an offer waits little behind a backlog, and a crash repeats few messages.
const BATCH_ROWS_MAX: usize = 16;
const BATCH_TIME_MAX: Duration = Duration::from_secs(2);
/// A lease lasts this much longer than a batch and `mail.timeout`.
const LEASE_MARGIN: Duration = Duration::from_secs(8);
const MESSAGE_BACKOFF: Backoff = Backoff::new(Duration::from_secs(5), Duration::from_secs(30 * 60));
/// With their pauses, these take three days.
const TRIES_MAX: u64 = 152;
/// The pause of a message whose performance or store is not available.
const UNAVAILABLE_PAUSE: Duration = Duration::from_secs(1);
const DRAIN_MAX: Duration = Duration::from_secs(3);

impl Mail {
    pub(super) async fn keep_sending(self: &Arc<Self>, mailer: &Arc<dyn Mailer>) {
        let mut batches = JoinSet::new();
        while let Ok(permit) = Arc::clone(&self.connections).acquire_owned().await {
            while batches.try_join_next().is_some() {}
            match self.lease_batch().await {
                Ok(Some((until, rows))) => {
                    let (mail, mailer) = (Arc::clone(self), Arc::clone(mailer));
                    batches.spawn(async move {
                        mail.send_batch(&*mailer, until, rows).await;
                        drop(permit);
                    });
                    continue;
                }
                Ok(None) => {}
                Err(error) => tracing::debug!(%error, "cannot lease mail"),
            }
            drop(permit);
            sleep(POLL_EVERY).await;
        }
        while batches.join_next().await.is_some() {}
    }

    /// Begins no further message, and waits for those under way, so that a planned stop sends none twice.
    pub(crate) async fn drain(&self) {
        self.connections.close();
        let is_idle = async {
            while self.connections.available_permits() < self.parts.config.connections {
                sleep(Duration::from_millis(10)).await;
            }
        };
        drop(timeout(DRAIN_MAX, is_idle).await);
    }

    fn is_paused(&self, queue: u64) -> bool {
        self.connections.is_closed() || self.server_health.is_paused(queue)
    }

    /// Leases rows of the most urgent queue. Returns them with the end of the lease.
    async fn lease_batch(&self) -> Result<Option<(UnixMillis, Vec<MailRow>)>, StoreError> {
        let now = to_store(self.parts.clock.now());
        let is_own =
            |queue| split_queue(queue).1.is_some_and(|bucket| self.parts.directory.serves_bucket(bucket));
        let due = self
            .parts
            .store
            .mail_queues()
            .await?
            .into_iter()
            .filter(|&(queue, due_at)| due_at <= now && is_own(queue) && !self.is_paused(queue));
        // An offer expires while it waits, and a code does not.
        let Some((queue, _)) =
            due.min_by_key(|&(queue, due_at)| (split_queue(queue).0, queue == queue_of_codes(), due_at))
        else {
            return Ok(None);
        };
        let until = self.time_after(BATCH_TIME_MAX + self.parts.config.timeout + LEASE_MARGIN);
        let mut rows = self.parts.store.lease_mail(queue, now, until, BATCH_ROWS_MAX).await?;
        rows.sort_by_key(|row| row.created_at);
        Ok((!rows.is_empty()).then_some((until, rows)))
    }

    async fn send_batch(&self, mailer: &dyn Mailer, until: UnixMillis, rows: Vec<MailRow>) {
        let (began, mut settled) = (Instant::now(), Vec::with_capacity(rows.len()));
        for row in rows {
            let progress = if began.elapsed() < BATCH_TIME_MAX && !self.is_paused(row.queue) {
                self.judge_try(&row, self.try_to_send(mailer, &row).await)
            } else {
                MailProgress { due_at: row.progress.ready_at, ..row.progress }
            };
            settled.push((row.id, progress));
        }
        while let Err(error) = self.parts.store.settle_mail(until, &settled).await {
            if self.time_after(UNAVAILABLE_PAUSE) >= until {
                return tracing::warn!(%error, "cannot record sent mail; it is sent again");
            }
            sleep(UNAVAILABLE_PAUSE).await;
        }
    }

    /// Returns no answer for a message to all ticket holders, which is only copied.
    async fn try_to_send(&self, mailer: &dyn Mailer, row: &MailRow) -> Result<Option<SmtpAnswer>, MailError> {
        if is_for_all_holders(row) {
            return self.fan_out(row).await.map(|()| None);
        }
        self.copy_for_recipients(row).await?;
        self.renew_code(row).await?;
        let letter = self.compose(row, ContactReader::House).await?;
        self.copy_for_account(row, &letter).await?;
        if let Some(reveal_time) = letter.reveal_time {
            self.queue_tickets(row, reveal_time).await?;
        }
        let rendered = match letter.kind {
            // A buyer waits for this short text, and a busy machine gives little time to work at low priority.
            Kind::SignIn => mailer.render(&letter).map_err(MailError::Unrenderable)?,
            _ => self.render(letter, |mailer, letter| mailer.render(letter)).await?,
        };
        let turn = self.server_health.wait_for_turn(split_queue(row.queue).0 == Urgency::Bulk as u64);
        timeout(BATCH_TIME_MAX, turn)
            .await
            .map_err(|_| MailError::Early("it waits for its turn", from_store(row.progress.ready_at)))?;
        let answer = mailer.send(&rendered).await;
        self.server_health.record_answer(row.queue, &answer);
        Ok(Some(answer))
    }

    /// Queues the message that brings the tickets at the reveal, unless one waits for it already.
    async fn queue_tickets(&self, row: &MailRow, reveal_time: u64) -> Result<(), StoreError> {
        let mut cause = format!("{}/{}/{}/tickets/{reveal_time}", row.performance, row.order, row.buyer);
        while self
            .parts
            .store
            .mail(&id_of(&cause))
            .await?
            .is_some_and(|earlier| earlier.progress.state != MailState::Waiting)
        {
            cause.push_str("/again");
        }
        // The row is due at once and postpones itself, so it cannot miss an update of the performance.
        let tickets =
            new_row(&cause, Kind::Tickets, &row.performance, &MailDetails::None, self.parts.clock.now());
        self.queue(vec![MailRow { buyer: row.buyer.clone(), order: row.order, ..tickets }]).await
    }

    fn judge_try(&self, row: &MailRow, tried: Result<Option<SmtpAnswer>, MailError>) -> MailProgress {
        let before = &row.progress;
        let SmtpAnswer { outcome, text: answer } = match tried {
            Ok(Some(answer)) => answer,
            Ok(None) => {
                return MailProgress {
                    state: MailState::Sent,
                    answer: "queued for each ticket holder".to_owned(),
                    ..before.clone()
                };
            }
            Err(error) => {
                let answer = error.to_string();
                match error {
                    MailError::Outdated(_) | MailError::Performance(ActivateError::NotFound) => {
                        count_outcome("dropped");
                        return MailProgress { state: MailState::Dropped, answer, ..before.clone() };
                    }
                    MailError::Early(_, at) => {
                        return MailProgress {
                            answer,
                            ready_at: to_store(at),
                            due_at: to_store(at),
                            ..before.clone()
                        };
                    }
                    MailError::Performance(ActivateError::Unavailable(_))
                    | MailError::Store(StoreError::Unavailable { .. }) => {
                        return MailProgress {
                            answer,
                            due_at: self.time_after(UNAVAILABLE_PAUSE),
                            ..before.clone()
                        };
                    }
                    _ => SmtpAnswer { outcome: SmtpOutcome::Deferred, text: answer },
                }
            }
        };
        let tries = before.tries + 1;
        let due_at = self.time_after(MESSAGE_BACKOFF.pause_after(tries as u32));
        let tried = MailProgress { tries, answer, due_at, ..before.clone() };
        let (label, progress) = match outcome {
            SmtpOutcome::Accepted => ("sent", MailProgress { state: MailState::Sent, ..tried }),
            // An outage of any length uses up no tries.
            SmtpOutcome::Unreachable => (
                "unreachable",
                MailProgress { tries: before.tries, due_at: self.time_after(Duration::ZERO), ..tried },
            ),
            SmtpOutcome::Throttled => (
                "throttled",
                MailProgress { tries: before.tries, due_at: self.time_after(Duration::ZERO), ..tried },
            ),
            SmtpOutcome::Deferred if tries < TRIES_MAX => ("deferred", tried),
            // One full mailbox is no backlog.
            SmtpOutcome::RecipientDeferred if tries < TRIES_MAX => {
                ("deferred", MailProgress { ready_at: due_at, ..tried })
            }
            _ => {
                tracing::warn!(mail = row.id, answer = tried.answer, "a message has failed");
                ("failed", MailProgress { state: MailState::Failed, ..tried })
            }
        };
        count_outcome(label);
        progress
    }

    fn time_after(&self, span: Duration) -> UnixMillis {
        to_store(self.parts.clock.now().plus(Millis(millis(span))))
    }
}

fn count_outcome(outcome: &'static str) {
    metrics::counter!("earlybird_mail_total", "outcome" => outcome).increment(1);
}
