//! A lane: a queue of decided commands, and the committer that writes their entries to the store. No reply leaves before its
//! entry is durable, except for holds that the actor has acknowledged from memory (`hold_ack: MEMORY`).
//!
//! ```text
//!  actor ──ShardBatch──► queue (bounded) ──► append, one transaction for many performances ──► replies, offers
//!  actor ──ShardBatch──►
//! ```
//!
//! Invariant: entries of one performance go through one lane, in order, so what is durable is always a prefix of what was
//! decided.
//!
//! The setting `store.lanes` means something else: the number of database connections for writes.

mod committer;
mod congestion;

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::time::Duration;

use earlybird_engine::BuyerId;
use earlybird_persistence::{AppendBatch, Bucket, DiskError, JournalRow};
use parking_lot::Mutex;
use tokio::sync::{Notify, watch};
use tokio::time::Instant;

pub(crate) use committer::{Committer, CommitterHooks};

use super::reply::{Failure, Reply, ReplyTo, Unavailable};
use super::shard::{OfferNews, Projection, Shard};
use crate::config::LaneConfig;
use crate::runtime::traces::Span;
use crate::sale::DueSettlement;

/// A decided command whose reply waits until its entry is durable.
pub(crate) struct DecidedCommand {
    /// The journal entry. None for a reply that tells of earlier entries, and waits until they are durable.
    pub row: Option<JournalRow>,
    /// Rows of other tables that are written in the same transaction.
    pub(crate) projection: Option<Box<Projection>>,
    pub reply: Option<(ReplyTo, Reply)>,
    /// Offers made or lapsed by this command, for the waiting buyers who watch.
    pub news: Vec<(BuyerId, OfferNews)>,
    /// The reply times out `ack_timeout` after this.
    pub(crate) queued_at: Instant,
    /// Of its commit.
    pub span: Span,
}

impl DecidedCommand {
    pub(crate) fn without_entry(reply: (ReplyTo, Reply), queued_at: Instant, span: Span) -> Self {
        Self { row: None, projection: None, reply: Some(reply), news: Vec::new(), queued_at, span }
    }

    /// Payments and refunds that the entry begins.
    fn settlements(&self) -> &[DueSettlement] {
        self.projection.as_ref().map_or(&[], |projection| &projection.due)
    }

    /// Takes the news of offers out, and leaves that of lapsed ones.
    fn take_offers(&mut self) -> Vec<(BuyerId, OfferNews)> {
        let (offers, others) =
            self.news.drain(..).partition(|(_, news)| matches!(news, OfferNews::Offered { .. }));
        self.news = others;
        offers
    }

    /// Publishes the offer news, and adds the reply to `replies`.
    fn release_reply(self, shard: &Shard, replies: &mut Vec<(ReplyTo, Reply)>) {
        for (buyer, news) in &self.news {
            shard.publish_offer_news(buyer, *news);
        }
        replies.extend(self.reply);
    }

    /// Answers the caller, if it has no answer yet, that the outcome is unknown. The entry stays and may still be written.
    fn answer_unavailable(&mut self, reason: Unavailable) {
        if let Some((reply_to, _)) = self.reply.take() {
            self.span.fail();
            tracing::debug!(?reason, "a reply does not wait for its commit any longer");
            let reply: Reply = Err(Failure::Unavailable(reason));
            reply_to.send_reply(reply);
        }
    }
}

/// The commands that a shard decided in one go. Without commands it asks whether the store takes anything: the actor is told when
/// it does.
pub(crate) struct ShardBatch {
    pub shard: Arc<Shard>,
    /// In the order in which they were decided.
    pub commands: Vec<DecidedCommand>,
    /// Number of the last hold accepted by then.
    pub(crate) holds_accepted: u64,
}

impl ShardBatch {
    fn count_rows(&self) -> usize {
        self.commands.iter().filter(|command| command.projection.is_some()).count()
    }
}

/// What several batches come to in one append. The store refuses one that is too large.
#[derive(Default)]
struct AppendSize {
    entries: usize,
    orders: usize,
    seat_changes: usize,
    coupon_changes: usize,
}

impl AppendSize {
    fn add_batch(&mut self, batch: &ShardBatch) {
        self.entries += batch.commands.iter().filter(|command| command.row.is_some()).count();
        for projection in batch.commands.iter().filter_map(|command| command.projection.as_deref()) {
            self.orders += projection.orders.len();
            self.seat_changes += projection.seat_changes.len();
            self.coupon_changes += projection.coupon_changes.len();
        }
    }

    fn fits_append(&self, flush_entries_max: usize) -> bool {
        self.entries <= flush_entries_max.min(AppendBatch::ENTRIES_MAX)
            && self.orders <= AppendBatch::ORDERS_MAX
            && self.seat_changes <= AppendBatch::SEAT_CHANGES_MAX
            && self.coupon_changes <= AppendBatch::COUPON_CHANGES_MAX
    }
}

/// The queue of a lane, shared by the shards that fill it and the committer that empties it.
pub(crate) struct Lane {
    queue: Mutex<VecDeque<ShardBatch>>,
    filled: Notify,
    /// Commands in the queue and in the append under way.
    depth: AtomicUsize,
    /// Commands in the queue that also write an order or another row.
    queued_rows: AtomicUsize,
    /// Number of batches that were ever queued, and of those that were ever settled: committed or given up.
    pushed: AtomicUsize,
    settled: watch::Sender<usize>,
    /// The last append failed, and none has succeeded since.
    failing: AtomicBool,
    /// Why the last append failed, if the store's disk was the cause.
    disk_error: Mutex<Option<DiskError>>,
    /// When the store last took something.
    taken_at: Mutex<Option<Instant>>,
    /// When the append under way was first tried; none while there is no append.
    appending_since: Mutex<Option<Instant>>,
    /// How long the last commit took, and the one before it.
    commit_micros: [AtomicU64; 2],
    /// The time of all commits since the lane last had less than a full one.
    saturated_micros: AtomicU64,
    pub config: LaneConfig,
}

impl Lane {
    pub(crate) fn new(config: LaneConfig) -> Self {
        Self {
            queue: Mutex::new(VecDeque::new()),
            filled: Notify::new(),
            depth: AtomicUsize::new(0),
            queued_rows: AtomicUsize::new(0),
            pushed: AtomicUsize::new(0),
            settled: watch::Sender::new(0),
            failing: AtomicBool::new(false),
            disk_error: Mutex::new(None),
            taken_at: Mutex::new(None),
            appending_since: Mutex::new(None),
            commit_micros: Default::default(),
            saturated_micros: AtomicU64::new(0),
            config,
        }
    }

    /// Whether another command may be decided. An actor asks before each and queues them together, so each actor can exceed
    /// the limit by one batch.
    pub(crate) fn has_room(&self) -> bool {
        self.depth.load(Ordering::Relaxed) < self.config.outbox_entries_max
    }

    /// Whether a hold may be expired. Expiries may fill half of the lane, since after an outage more holds may be due than
    /// fit: the other half is kept for commands of callers.
    pub(crate) fn has_room_for_expiries(&self) -> bool {
        self.depth() < self.config.outbox_entries_max.div_ceil(2)
    }

    /// Whether the last append failed, and none has succeeded since.
    pub(crate) fn is_failing(&self) -> bool {
        self.failing.load(Ordering::Relaxed)
    }

    /// Why the lane is failing, if the store's disk is the cause.
    pub(crate) fn disk_error(&self) -> Option<DiskError> {
        self.is_failing().then(|| *self.disk_error.lock()).flatten()
    }

    /// Whether the store has taken something since then.
    pub(crate) fn has_taken_since(&self, since: Instant) -> bool {
        self.taken_at.lock().is_some_and(|taken_at| taken_at >= since)
    }

    /// For how long the store has not taken the append under way, however often that was tried.
    pub(crate) fn append_age(&self) -> Duration {
        self.appending_since.lock().map_or(Duration::ZERO, |since| since.elapsed())
    }

    /// Number of commands that wait to be durable.
    pub(crate) fn depth(&self) -> usize {
        self.depth.load(Ordering::Relaxed)
    }

    /// How full the lane is, from 0 to 1; a little more when the last batches exceeded the limit.
    pub(crate) fn fullness(&self) -> f64 {
        self.depth() as f64 / self.config.outbox_entries_max as f64
    }

    pub(crate) fn push(&self, batch: ShardBatch) {
        self.depth.fetch_add(batch.commands.len(), Ordering::Relaxed);
        self.queued_rows.fetch_add(batch.count_rows(), Ordering::Relaxed);
        let mut queue = self.queue.lock();
        self.pushed.fetch_add(1, Ordering::AcqRel);
        queue.push_back(batch);
        drop(queue);
        self.filled.notify_one();
    }

    /// Waits until each batch that is queued now is committed or given up.
    pub(crate) async fn wait_until_settled(&self) {
        self.wait_for_batch(self.pushed.load(Ordering::Acquire)).await;
    }

    /// Waits until the queued batches of a bucket are committed or given up. It does not wait for what others have queued behind them: a quiet performance may share
    /// the lane with one whose on-sale has just begun.
    pub(crate) async fn wait_until_bucket_settled(&self, bucket: Bucket) {
        let last = {
            let queue = self.queue.lock();
            let is_other = |batch: &&ShardBatch| batch.shard.performance().bucket != bucket;
            // Those that are not in the queue any more may be in the append under way.
            self.pushed.load(Ordering::Acquire) - queue.iter().rev().take_while(is_other).count()
        };
        self.wait_for_batch(last).await;
    }

    /// Waits until so many batches are settled, of all that were ever queued.
    async fn wait_for_batch(&self, target: usize) {
        let mut settled = self.settled.subscribe();
        // The sender lives as long as the lane.
        drop(settled.wait_for(|settled| *settled >= target).await);
    }

    /// Waits for the next batches: as many as fit into one append, and at least one.
    async fn next_batches(&self) -> Vec<ShardBatch> {
        loop {
            let batches = self.take_batches();
            if !batches.is_empty() {
                return batches;
            }
            self.filled.notified().await;
        }
    }

    fn take_batches(&self) -> Vec<ShardBatch> {
        let mut queue = self.queue.lock();
        let mut size = AppendSize::default();
        let mut count = 0;
        for batch in queue.iter() {
            size.add_batch(batch);
            if count > 0 && !size.fits_append(self.config.flush_entries_max) {
                break;
            }
            count += 1;
        }
        self.queued_rows
            .fetch_sub(queue.iter().take(count).map(ShardBatch::count_rows).sum(), Ordering::Relaxed);
        queue.drain(..count).collect()
    }

    fn mark_settled(&self, batches: usize, commands: usize) {
        self.depth.fetch_sub(commands, Ordering::Relaxed);
        self.settled.send_modify(|settled| *settled += batches);
    }

    /// Times out the replies in the queue whose command was decided before `since`.
    fn time_out_queued_replies(&self, since: Instant) {
        for batch in &mut *self.queue.lock() {
            if !time_out_overdue_replies(batch, since) {
                return;
            }
        }
    }
}

/// Times out the replies of a batch whose command was decided before `since`. Returns whether all of them were: if not, the
/// batches behind this one are younger still.
fn time_out_overdue_replies(batch: &mut ShardBatch, since: Instant) -> bool {
    for command in &mut batch.commands {
        if command.queued_at > since {
            return false;
        }
        command.answer_unavailable(Unavailable::Store);
    }
    true
}

#[cfg(test)]
mod lane_tests;
