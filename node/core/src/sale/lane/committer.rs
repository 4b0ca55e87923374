//! The task that writes the entries of a lane to the store, and releases each reply once its entry is durable.
//!
//! ```text
//!  next_batches ─► one append for many performances
//!                 ├─ committed ───► snapshots and payments begin, then replies and messages about offers are sent
//!                 ├─ unavailable ─► wait, append again                         (replies time out, entries stay)
//!                 ├─ unknown ─────► wait, read the journals back: nothing is there: append again
//!                 │                                               all is there: confirm with one more commit
//!                 ├─ fenced ──────► drop the performances of the lost buckets, append the rest
//!                 └─ refused ─────► append the first half, then the second, and so on until a single entry is refused:
//!                                    load its performance again
//! ```
//!
//! While the store does not answer, a caller waits for `lane.ack_timeout` at most, and then hears that the outcome is unknown.
//! The entry stays all the same, and is written when the store is back.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use earlybird_engine::Sequence;
use earlybird_persistence::{
    AppendBatch, AppendError, Bucket, Epoch, Incarnation, JournalRecord, JournalRow, JournalStore, StoreError,
};
use tokio::time::Instant;

use super::{DecidedCommand, Lane, ShardBatch, time_out_overdue_replies};
use crate::runtime::backoff::Backoff;
use crate::runtime::machine::Machine;
use crate::sale::DueSettlement;
use crate::sale::reply::{ReplyTo, Unavailable};
use crate::sale::shard::{DurablePosition, Shard, ShardMessage};

/// Pause after the first failed append. It doubles with each further failure.
const BACKOFF_MIN: Duration = Duration::from_millis(20);
/// The longest pause between two appends.
const BACKOFF_MAX: Duration = Duration::from_secs(1);
/// Pause before journals are read back again when the store did not answer.
const READ_BACK_PAUSE: Duration = Duration::from_millis(250);
/// How often replies are checked for their time-out while the store does not answer.
const TIME_OUT_REPLIES_EVERY: Duration = Duration::from_millis(200);

/// The shortest time between two commits during a rush. A commit costs as much CPU time as several hundred rejections, and a rush has
/// just enough successful holds to keep the store busy with tiny commits.
const RUSH_COMMIT_EVERY: Duration = Duration::from_millis(3);
/// A rush has more rejected holds than this for each command that is committed.
const RUSH_REJECTIONS_MIN: u64 = 64;

/// An offer that the store has taken so long after it was made begins anew.
const OFFER_LATE_AFTER: Duration = Duration::from_secs(1);

/// Events of the committer that other parts of the node act on.
pub(crate) trait CommitterHooks: Send + Sync + 'static {
    /// The store rejected an append because this node no longer owns these buckets under these epochs.
    fn buckets_lost(&self, buckets: &[(Bucket, Epoch)]);
    /// The shard's state differs from its journal in the store. The shard was closed and must be loaded again.
    fn shard_invalidated(&self, shard: &Arc<Shard>);
    /// Many entries were written since the last snapshot.
    fn snapshot_due(&self, shard: &Arc<Shard>);
    /// A payment or refund has begun and is durable, so the provider may be called. It is settled even if the buyer has
    /// disconnected.
    fn settlement_due(&self, shard: &Arc<Shard>, due: DueSettlement);
}

pub(crate) struct Committer {
    pub lane: Arc<Lane>,
    pub store: Arc<dyn JournalStore>,
    pub machine: Arc<dyn Machine>,
    /// This run of the node.
    pub writer: Incarnation,
    pub(crate) hooks: Arc<dyn CommitterHooks>,
    pub(crate) snapshot_every_entries: u64,
}

/// The certain outcome of an append.
enum AppendOutcome {
    Committed,
    /// Another node owns these buckets.
    Fenced(Vec<Bucket>),
    /// The store never takes this append as it is: it is too large, an entry is damaged, or somebody else has written.
    Refused(AppendError),
}

/// How much of an append with an unknown outcome is in the store.
#[derive(Debug)]
enum WrittenPart {
    Everything,
    Nothing,
    Part,
}

impl Committer {
    pub(crate) async fn commit_until_dropped(self) {
        loop {
            let batches = self.lane.next_batches().await;
            let batch_count = batches.len();
            let command_count = batches.iter().map(|batch| batch.commands.len()).sum();
            let began = Instant::now();
            let next_at = is_rush(&batches).then(|| began + RUSH_COMMIT_EVERY);
            self.commit_batches(batches).await;
            self.lane.record_commit_time(began.elapsed());
            self.lane.mark_settled(batch_count, command_count);
            if let Some(next_at) = next_at {
                tokio::time::sleep_until(next_at).await;
            }
        }
    }

    /// Commits what one append takes. What the store refuses as a whole is committed in parts, in the same order.
    async fn commit_batches(&self, batches: Vec<ShardBatch>) {
        let mut parts = vec![batches];
        while let Some(part) = parts.pop() {
            // 1. Leave out shards that were invalidated after they queued these commands: another node owns them, or their
            //    entries follow one that was never written.
            let mut part = answer_invalidated(part);

            // 2. Write the entries of all performances in one transaction, so that they share its cost.
            let started = Instant::now();
            let append = collect_rows(self.writer, &part);
            let outcome = self.append_until_certain(&append, &mut part).await;
            metrics::histogram!("earlybird_commit_seconds").record(started.elapsed());
            metrics::histogram!("earlybird_commit_entries").record(append.entries.len() as f64);

            // 3. Release the replies, or find out which entry cannot be written and commit the others.
            match outcome {
                AppendOutcome::Committed => {
                    self.machine.pass_failpoint("lane-committed");
                    self.release_replies(part);
                }
                AppendOutcome::Fenced(buckets) => parts.push(self.drop_lost_buckets(part, &buckets)),
                AppendOutcome::Refused(error) => match split_in_half(part) {
                    Ok((first, second)) => parts.extend([second, first]),
                    Err(single) => self.give_up_entry(single, &error),
                },
            }
        }
    }

    /// Appends until it is certain whether the entries are in the journal. This may take as long as the store is away:
    /// later entries build on these, so none is ever skipped.
    async fn append_until_certain(&self, append: &AppendBatch, batches: &mut [ShardBatch]) -> AppendOutcome {
        let mut backoff = Backoff::new(BACKOFF_MIN, BACKOFF_MAX);
        loop {
            // Repeated answers have no entry of their own: they only wait behind the entries before them.
            let probes_store = batches.iter().any(|batch| batch.commands.is_empty());
            if append.entries.is_empty() && !probes_store {
                return AppendOutcome::Committed;
            }
            self.machine.pass_failpoint("lane-decided");

            // 1. Try. Three results are certain; after the others the store did not answer, or not in time.
            self.lane.appending_since.lock().get_or_insert_with(Instant::now);
            let error = match self.wait_and_time_out_replies(self.append_entries(append), batches).await {
                Ok(()) => return self.report_recovery(AppendOutcome::Committed),
                Err(AppendError::Fenced { buckets }) => {
                    return self.report_recovery(AppendOutcome::Fenced(buckets));
                }
                Err(
                    error @ (AppendError::Conflict { .. }
                    | AppendError::TooLarge { .. }
                    | AppendError::Invalid { .. }),
                ) => return self.report_recovery(AppendOutcome::Refused(error)),
                Err(error) => error,
            };
            if let AppendError::Unavailable { source } | AppendError::Unknown { source } = &error {
                *self.lane.disk_error.lock() = source.disk_error();
            }
            if !self.lane.failing.swap(true, Ordering::Relaxed) {
                tracing::warn!(%error, entries = append.entries.len(), "the store does not take the journal; trying again");
            }
            metrics::counter!("earlybird_commit_retries_total").increment(1);

            // 2. Back off, so that a store that comes back is not flooded.
            self.wait_and_time_out_replies(backoff.wait(), batches).await;

            // 3. The answer may have been lost after the commit. Appending the same entries again would then look like a
            //    conflict, so look into the journals first.
            if matches!(error, AppendError::Unknown { .. }) {
                match self.read_back(append, batches).await {
                    WrittenPart::Everything => return self.report_recovery(AppendOutcome::Committed),
                    WrittenPart::Nothing => {}
                    WrittenPart::Part => {
                        let what = "only part of a batch is there".to_owned();
                        return self.report_recovery(AppendOutcome::Refused(AppendError::Conflict { what }));
                    }
                }
            }
        }
    }

    /// Appends entries. Without any, it finds out whether the store takes something.
    async fn append_entries(&self, append: &AppendBatch) -> Result<(), AppendError> {
        if !append.entries.is_empty() {
            return self.store.append(append).await;
        }
        self.store.confirm_commits().await.map_err(|error| match error {
            StoreError::Unavailable { source } => AppendError::Unavailable { source },
            StoreError::Corrupt { what } | StoreError::Invalid { what } => AppendError::Invalid { what },
        })
    }

    /// Records that the store has taken something, if so, and logs that it answers again, if it had failed. Returns the outcome
    /// unchanged.
    fn report_recovery(&self, outcome: AppendOutcome) -> AppendOutcome {
        if matches!(outcome, AppendOutcome::Committed) {
            // Also after a read-back: an actor that has asked whether the store takes something asks only once.
            *self.lane.taken_at.lock() = Some(Instant::now());
        }
        *self.lane.appending_since.lock() = None;
        if self.lane.failing.swap(false, Ordering::Relaxed) {
            tracing::info!("the store takes the journal again");
        }
        outcome
    }

    /// Reads from the journals whether an append was committed, for as long as the store needs to answer.
    async fn read_back(&self, append: &AppendBatch, batches: &mut [ShardBatch]) -> WrittenPart {
        let lasts = last_entries(append);
        loop {
            match self.wait_and_time_out_replies(self.find_written(&lasts), batches).await {
                Ok(written) => {
                    tracing::debug!(?written, "read the journals back");
                    return written;
                }
                Err(error) => {
                    tracing::debug!(%error, "cannot read the journals back yet");
                    self.wait_and_time_out_replies(tokio::time::sleep(READ_BACK_PAUSE), batches).await;
                }
            }
        }
    }

    /// Looks for the last entries of an append in the journals.
    async fn find_written(&self, entries: &[&JournalRow]) -> Result<WrittenPart, StoreError> {
        match self.count_written(entries).await? {
            0 => Ok(WrittenPart::Nothing),
            found if found < entries.len() => Ok(WrittenPart::Part),
            _ => {
                // That an entry can be read does not make it durable: an append that was cancelled while it waited for a
                // synchronous standby stays on the primary, and a failover would lose it. A later commit that was
                // acknowledged covers it.
                self.store.confirm_commits().await?;
                Ok(WrittenPart::Everything)
            }
        }
    }

    /// How many of these entries are in the store. Another entry with the same sequence was written by the next owner of the bucket,
    /// whose epoch is the same if a failover of the database has lost a change of owner.
    pub(super) async fn count_written(&self, entries: &[&JournalRow]) -> Result<usize, StoreError> {
        // Makes the store cancel the append whose outcome is unknown, so that it cannot commit after it was looked for.
        self.store.heads(&[]).await?;
        let mut written = 0;
        for entry in entries {
            let before = earlybird_persistence::Sequence(entry.sequence.0.saturating_sub(1));
            let found = match self.store.journal(&entry.performance, before, 1).await {
                // No proof. The store refuses these entries then, and their performance is loaded again, which names the damage.
                Err(StoreError::Corrupt { .. }) => continue,
                found => found?,
            };
            let is_own = |found: &JournalRecord| {
                (found.sequence, found.epoch, &found.body) == (entry.sequence, entry.epoch, &entry.body)
            };
            written += usize::from(found.first().is_some_and(is_own));
        }
        Ok(written)
    }

    /// Waits for a future. Meanwhile, replies that have waited for longer than `ack_timeout` are answered with an unknown
    /// outcome, also those in the queue behind.
    async fn wait_and_time_out_replies<F: Future>(&self, future: F, batches: &mut [ShardBatch]) -> F::Output {
        let mut future = std::pin::pin!(future);
        loop {
            if let Ok(output) = tokio::time::timeout(TIME_OUT_REPLIES_EVERY, future.as_mut()).await {
                return output;
            }
            let Some(since) = Instant::now().checked_sub(self.lane.config.ack_timeout) else { continue };
            for batch in &mut *batches {
                time_out_overdue_replies(batch, since);
            }
            self.lane.time_out_queued_replies(since);
        }
    }

    /// Announces durable entries: to those who wait for a sequence, to payments, and to the callers, in this order.
    fn release_replies(&self, batches: Vec<ShardBatch>) {
        let late = Instant::now().checked_sub(OFFER_LATE_AFTER);
        for ShardBatch { shard, mut commands, holds_accepted } in batches {
            if commands.is_empty() {
                shard.send_to_actor(ShardMessage::Tick);
                continue;
            }
            // Before the offers count as durable: from then on they may lapse.
            let is_late =
                commands.first().is_some_and(|first| late.is_some_and(|late| first.queued_at < late));
            if is_late {
                shard.add_late_offers(commands.iter_mut().flat_map(DecidedCommand::take_offers));
            }
            // Before the replies leave: a caller that reads its order at once must find it durable.
            let last = commands.iter().rev().find_map(|command| command.row.as_ref());
            if let Some(sequence) = last.map(|row| Sequence(row.sequence.0))
                && shard.record_durable_position(
                    DurablePosition { sequence, holds_accepted },
                    self.snapshot_every_entries,
                )
            {
                self.hooks.snapshot_due(&shard);
            }
            for command in commands.iter().filter(|command| !command.settlements().is_empty()) {
                // What the provider is asked belongs to the call that this began with.
                let _traced = command.span.enter();
                command.settlements().iter().for_each(|due| self.hooks.settlement_due(&shard, *due));
            }
            let mut replies = Vec::with_capacity(commands.len());
            for command in commands {
                command.release_reply(&shard, &mut replies);
            }
            ReplyTo::send_all(&mut replies);
            if is_late {
                shard.send_to_actor(ShardMessage::Tick);
            }
        }
    }

    /// Drops the performances of buckets that another node owns. Returns the others.
    fn drop_lost_buckets(&self, batches: Vec<ShardBatch>, buckets: &[Bucket]) -> Vec<ShardBatch> {
        tracing::error!(?buckets, "another node owns these buckets now; dropping their performances");
        metrics::counter!("earlybird_fenced_total").increment(1);
        let is_lost = |batch: &ShardBatch| buckets.contains(&batch.shard.performance().bucket);
        let (lost, kept): (Vec<_>, _) = batches.into_iter().partition(is_lost);
        // With the epochs of the rejected entries: the node may own a bucket again, under a later one.
        let epochs = lost.iter().map(|batch| (batch.shard.performance().bucket, batch.shard.epoch()));
        self.hooks.buckets_lost(&epochs.collect::<Vec<_>>());
        self.invalidate_shards(lost, Unavailable::NotOwner);
        kept
    }

    /// Loads a performance again whose next entry the store refuses. Later entries build on that one, so they are given up
    /// with it; all before it are durable.
    fn give_up_entry(&self, single: Vec<ShardBatch>, error: &AppendError) {
        let performance = single.first().map(|batch| &batch.shard.performance().id);
        if matches!(error, AppendError::Conflict { .. }) {
            tracing::error!(?performance, %error, "the store has another journal; loading the performance again");
            metrics::counter!("earlybird_conflicts_total").increment(1);
        } else {
            tracing::error!(?performance, %error, "an entry cannot be stored; the performance goes on from the one before");
            metrics::counter!("earlybird_shard_restarts_total").increment(1);
        }
        self.invalidate_shards(single, Unavailable::ShardRestarted);
    }

    /// Ends shards whose entries cannot be written, and answers their callers: the commands were not carried out, or only
    /// the journal can tell.
    fn invalidate_shards(&self, batches: Vec<ShardBatch>, reason: Unavailable) {
        for mut batch in batches {
            for command in &mut batch.commands {
                command.answer_unavailable(reason);
            }
            if !batch.shard.is_invalidated() {
                batch.shard.invalidate_state(reason);
                self.hooks.shard_invalidated(&batch.shard);
            }
        }
    }
}

/// Whether the performances of these batches have rejected nearly all holds since their last commit.
pub(super) fn is_rush(batches: &[ShardBatch]) -> bool {
    let rejections: u64 = batches.iter().map(|batch| batch.shard.figures().take_new_rejections()).sum();
    let commands: u64 = batches.iter().map(|batch| batch.commands.len() as u64).sum();
    rejections > RUSH_REJECTIONS_MIN * commands
}

/// Answers the callers of shards that were invalidated after they queued their batch. Returns the other batches.
fn answer_invalidated(batches: Vec<ShardBatch>) -> Vec<ShardBatch> {
    let (invalidated, valid): (Vec<_>, Vec<_>) =
        batches.into_iter().partition(|batch| batch.shard.is_invalidated());
    for mut batch in invalidated {
        for command in &mut batch.commands {
            command.answer_unavailable(Unavailable::ShardRestarted);
        }
    }
    valid
}

/// The rows of many batches, for one append.
fn collect_rows(writer: Incarnation, batches: &[ShardBatch]) -> AppendBatch {
    let entries = Vec::with_capacity(batches.iter().map(|batch| batch.commands.len()).sum());
    let mut append = AppendBatch { writer, entries, ..AppendBatch::default() };
    for command in batches.iter().flat_map(|batch| &batch.commands) {
        append.entries.extend(command.row.clone());
        if let Some(projection) = &command.projection {
            append.orders.extend_from_slice(&projection.orders);
            append.seat_changes.extend_from_slice(&projection.seat_changes);
            append.coupon_changes.extend_from_slice(&projection.coupon_changes);
            append.reservation_changes.extend_from_slice(&projection.reservation_changes);
            append.performance_changes.extend(projection.performance_changes.clone());
        }
    }
    append
}

/// The last entry of each performance of an append.
fn last_entries(append: &AppendBatch) -> Vec<&JournalRow> {
    let last: BTreeMap<_, _> = append.entries.iter().map(|row| (&row.performance, row)).collect();
    last.into_values().collect()
}

/// Splits what one append would take into two that follow each other. A single command is returned as it is.
fn split_in_half(
    mut batches: Vec<ShardBatch>,
) -> Result<(Vec<ShardBatch>, Vec<ShardBatch>), Vec<ShardBatch>> {
    if batches.len() > 1 {
        let second = batches.split_off(batches.len() / 2);
        return Ok((batches, second));
    }
    let Some(batch) = batches.first_mut().filter(|batch| batch.commands.len() > 1) else {
        return Err(batches);
    };
    let second = ShardBatch {
        shard: Arc::clone(&batch.shard),
        commands: batch.commands.split_off(batch.commands.len() / 2),
        // Which holds the first half accepted is not known, so they count as durable with the second.
        holds_accepted: std::mem::take(&mut batch.holds_accepted),
    };
    Ok((batches, vec![second]))
}
