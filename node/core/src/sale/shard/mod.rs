//! A shard is one active performance: its state, the queue of its commands, and its feeds of seat map and offers. Sessions, calls
//! and watches use this handle; `actor/` decides behind it.
//!
//! ```text
//!  submit_command ──► inbox (bounded, urgent first) ──one wake-up──► actor: decides up to 256, changes the state
//!                                                                      ├─ rejected ──────► reply at once, unless it tells of
//!                                                                      │                   entries that are not durable
//!                                                                      ├─ accepted ──────► lane, which replies when it is durable
//!                                                                      └─ changed seats ─► seat map, every 50 ms or more
//!  preview_holds ───► state, under a read lock: a hold that would be rejected needs no place in the inbox
//!  read_state ──────► state, under a read lock
//! ```
//!
//! If the performance has `hold_ack: MEMORY`, the actor replies to an accepted hold at once, too.
//!
//! Invariant: only the actor changes the state, but for the name of a buyer who is erased.

mod admissions;
mod coupon_changes;
mod figures;
mod free_seats;
mod hold_contacts;
pub mod inbox;
mod message;
pub mod offers;
mod order_details;
mod preview;
pub(crate) mod projection;
mod rate;
pub(crate) mod reservation_changes;
mod sale_changes;
mod scanner_contacts;
mod scanner_table;
mod seat_map;
mod shard_clock;
mod snapshot_request;
mod state_lock;
mod suspension;
mod watcher_groups;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use earlybird_engine::{
    BuyerId, Command, HoldId, Rejection, RequestId, SeatIndex, Sequence, State, Timestamp,
};
use earlybird_persistence::{Bucket, Epoch, Incarnation};
use parking_lot::{Mutex, RwLock};
use ractor::ActorRef;
use tokio::sync::{oneshot, watch};
use tokio::time::Instant;

pub use figures::SaleFigures;
pub use free_seats::FreeSeats;
use hold_contacts::HoldContacts;
pub use hold_contacts::ShareClaim;
pub use inbox::QueuedCommand;
use inbox::{Inbox, InboxRefusal};
pub use message::ShardMessage;
use offers::OfferFeed;
pub use offers::{OfferNews, OfferWatch};
pub use order_details::{order_details, refund_reason_name, stored_channel, tax_details};
pub use preview::HoldPreview;
pub(crate) use projection::Projection;
pub use projection::{order_state_name, read_order_state};
use rate::CommandRate;
use sale_changes::SaleChanges;
use scanner_table::ScannerTable;
pub use scanner_table::{SEATS_PER_LOCK, TableTicket, TableUpdate};
use seat_map::SeatMapFeed;
pub use seat_map::{PublishedPhase, SeatMapDelta, SeatMapSnapshot, SeatMapUpdate, SeatMapWatch};
pub(crate) use shard_clock::ShardClock;
use snapshot_request::SnapshotPace;
pub(crate) use snapshot_request::SnapshotRequest;

use super::reply::{Failure, Reply, ReplyTo, Unavailable};
use crate::catalog::PerformanceInfo;
use crate::sale::ownership::Lease;

/// When a caller may retry after it met a full inbox: the time in which the actor decides that many commands.
const RETRY_AFTER: Duration = Duration::from_millis(100);
/// The due time of an actor that has nothing due.
pub(crate) const NEVER_MS: u64 = u64::MAX;

/// Up to where the journal is durable.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DurablePosition {
    /// The last durable entry.
    pub sequence: Sequence,
    /// Number of the last hold that was accepted up to this entry.
    pub(crate) holds_accepted: u64,
}

pub struct Shard {
    pub(in crate::sale) performance: Arc<PerformanceInfo>,
    /// The epoch of the bucket. The store rejects entries of this activation when the bucket has a higher one.
    pub(in crate::sale) epoch: Epoch,
    /// While it is valid, the state may be shown to callers and watchers.
    lease: Arc<Lease>,
    pub(in crate::sale) inbox: Inbox,
    pub(in crate::sale) state: RwLock<State>,
    sale_changes: SaleChanges,
    durable: watch::Sender<DurablePosition>,
    pub(in crate::sale) seat_map: SeatMapFeed,
    offers: OfferFeed,
    /// Offers that the store has taken long after they were made. The actor gives them their time anew.
    late_offers: Mutex<Vec<(BuyerId, OfferNews)>>,
    actor: OnceLock<ActorRef<ShardMessage>>,
    clock: ShardClock,
    /// Time of the next tick that the actor needs, in milliseconds of its clock.
    pub(in crate::sale) due_ms: AtomicU64,
    /// Time of the last command or expiry, likewise; 0 until somebody asks for the performance.
    pub(in crate::sale) used_ms: AtomicU64,
    /// Entries of this activation can no longer be written, so its state is not that of the journal.
    invalidated: AtomicBool,
    /// The actor must not change the state: the bucket is being handed over, or a name is being erased.
    sealed: AtomicBool,
    /// This activation ended because nothing is due, and nothing changes until somebody asks for the performance again.
    at_rest: Arc<AtomicBool>,
    /// Number of all commands so far, from which `rate` is measured.
    commands: AtomicU64,
    rate: Mutex<CommandRate>,
    figures: SaleFigures,
    contacts: HoldContacts,
    snapshots: SnapshotPace,
    scanner_table: Arc<tokio::sync::Mutex<ScannerTable>>,
    scanner_contacts: Mutex<BTreeMap<u32, Timestamp>>,
}

impl Shard {
    pub(crate) fn new(
        performance: Arc<PerformanceInfo>,
        epoch: Epoch,
        lease: Arc<Lease>,
        mut state: State,
        inbox_capacity: usize,
        generation: u64,
        clock: ShardClock,
    ) -> Self {
        state.set_first_start(performance.spec.start_time);
        let durable = DurablePosition { sequence: state.sequence(), holds_accepted: state.holds_accepted() };
        Self {
            figures: SaleFigures::new(state.capacity()),
            contacts: HoldContacts::new(state.next_hold()),
            seat_map: SeatMapFeed::new(&state, generation, clock.node.machine().count_cores()),
            performance,
            epoch,
            lease,
            inbox: Inbox::new(inbox_capacity),
            sale_changes: SaleChanges::new(&state),
            snapshots: SnapshotPace::default(),
            state: RwLock::new(state),
            durable: watch::Sender::new(durable),
            offers: OfferFeed::new(),
            late_offers: Mutex::default(),
            scanner_table: Arc::default(),
            scanner_contacts: Mutex::default(),
            actor: OnceLock::new(),
            due_ms: AtomicU64::new(0),
            used_ms: AtomicU64::new(0),
            clock,
            invalidated: AtomicBool::new(false),
            sealed: AtomicBool::new(false),
            at_rest: Arc::default(),
            commands: AtomicU64::new(0),
            rate: Mutex::new(CommandRate::new()),
        }
    }

    /// The time by which this performance decides; see [`ShardClock`].
    #[must_use]
    pub fn now(&self) -> Timestamp {
        self.clock.now()
    }

    /// The performance as it was created. What can change of it is in the state.
    #[must_use]
    pub fn performance(&self) -> &Arc<PerformanceInfo> {
        &self.performance
    }

    /// Whether it accepts commands and its state may be shown. If not, ask the directory for the performance again.
    #[must_use]
    pub fn is_open(&self) -> bool {
        !self.is_closed() && !self.inbox.is_refusing() && self.lease.is_valid()
    }

    /// Whether it is open, asked before a command: an open one does not go to rest within the next second, unless memory is short.
    pub fn keep_open(&self) -> bool {
        self.inbox.keep_open();
        self.is_open()
    }

    /// Lets the performance go to rest again. Returns whether somebody has kept it open since the last call.
    pub(crate) fn forget_interest(&self) -> bool {
        self.inbox.forget_interest()
    }

    pub fn is_closed(&self) -> bool {
        self.inbox.is_closed()
    }

    /// Whether no other node can own the performance yet.
    pub(crate) fn has_valid_lease(&self) -> bool {
        self.lease.is_valid()
    }

    /// Queues a command. Never waits: a command that is refused is answered at once.
    pub fn submit_command(&self, job: QueuedCommand) {
        self.queue_commands(std::iter::once(job));
    }

    /// Queues many commands with one wake-up of the actor, and leaves the vector empty.
    pub fn submit_commands(&self, jobs: &mut Vec<QueuedCommand>) {
        self.queue_commands(jobs.drain(..));
    }

    fn queue_commands(&self, jobs: impl Iterator<Item = QueuedCommand>) {
        let mut refused = Vec::new();
        let mut count = 0;
        let wakes = self.inbox.push(jobs.inspect(|_| count += 1), &mut refused);
        self.commands.fetch_add(count, Ordering::Relaxed);
        if wakes {
            self.send_to_actor(ShardMessage::Wake);
        }
        for (job, reason) in refused {
            let failure = match reason {
                InboxRefusal::Full => Failure::Overloaded { retry_after: RETRY_AFTER },
                InboxRefusal::Closed(reason) => Failure::Unavailable(reason),
            };
            job.reply.send_reply(Err(failure));
        }
    }

    /// Queues a command and waits for its reply.
    pub async fn submit_and_wait(&self, command: Command, expires_at: Option<Instant>) -> Reply {
        let (sender, receiver) = oneshot::channel();
        self.submit_command(QueuedCommand::new(command, expires_at, ReplyTo::Unary(sender)));
        receiver.await.unwrap_or(Err(Failure::Unavailable(Unavailable::ShardRestarted)))
    }

    /// Reads the state, which may be a few milliseconds ahead of the durable journal. Must be quick, since the actor waits.
    pub fn read_state<R>(&self, look: impl FnOnce(&State) -> R) -> R {
        look(&self.lock_for_reading())
    }

    /// Waits until all entries up to `sequence` are durable.
    ///
    /// # Errors
    /// When they are not durable within `patience`, or never will be because this activation has ended.
    pub async fn wait_until_durable(
        &self,
        sequence: Sequence,
        patience: Duration,
    ) -> Result<(), Unavailable> {
        let mut durable = self.durable.subscribe();
        let is_known = |durable: &DurablePosition| durable.sequence >= sequence || self.is_invalidated();
        match tokio::time::timeout(patience, durable.wait_for(is_known)).await {
            Ok(Ok(durable)) if durable.sequence >= sequence => Ok(()),
            Ok(_) => Err(Unavailable::ShardRestarted),
            Err(_) => Err(Unavailable::Store),
        }
    }

    /// Returns the rejection once a crash cannot take its cause back.
    pub async fn refuse_durably(&self, rejection: Rejection, expires_at: Instant) -> Failure {
        let patience = expires_at.saturating_duration_since(Instant::now());
        let durable = self.wait_until_durable(self.read_state(State::sequence), patience).await;
        durable.err().map_or(Failure::Rejected(rejection), Failure::Unavailable)
    }

    /// Checks holds against the state before they are queued; `requests` are their ids. This counts as use, so that a
    /// performance that is sold out stays active while buyers still try.
    #[must_use]
    pub fn preview_holds(&self, requests: impl Iterator<Item = RequestId>) -> HoldPreview<'_> {
        let now = self.now();
        self.used_ms.store(now.0, Ordering::Relaxed);
        let state = self.state.read();
        let waiting = self.inbox.find_waiting(requests);
        HoldPreview { shard: self, state, now, waiting, returning: None }
    }

    /// Whether a rejection may be sent now: it does not rest on entries that a crash could take back.
    pub(in crate::sale) fn may_be_told(&self, state: &State, rejection: &Rejection) -> bool {
        !rejection.must_be_durable() || self.durable_sequence() >= state.sequence()
    }

    /// The last durable entry.
    #[must_use]
    pub fn durable_sequence(&self) -> Sequence {
        self.durable.borrow().sequence
    }

    /// The last hold that is in the journal.
    pub(in crate::sale) fn holds_durable(&self) -> HoldId {
        HoldId(self.durable.borrow().holds_accepted)
    }

    /// Whether a hold is in the journal, so that a crash cannot undo it.
    #[must_use]
    pub fn is_durable(&self, hold: HoldId) -> bool {
        hold <= self.holds_durable()
    }

    /// The seat map as it was last published: at most 100 ms ago, or 1 s while many changes go to many watchers.
    #[must_use]
    pub fn seat_map(&self) -> Arc<SeatMapSnapshot> {
        self.seat_map.current()
    }

    /// Watches the seat map. With `resume` (generation, version) the watch continues from there, if those changes are still kept.
    #[must_use]
    pub fn watch_seat_map(self: &Arc<Self>, resume: Option<(u64, u64)>) -> SeatMapWatch {
        SeatMapWatch::new(Arc::clone(self), resume)
    }

    /// Watches the offers to one buyer. The first news are the offers of `known` (each a hold and its seat) that have lapsed,
    /// then the open ones.
    #[must_use]
    pub fn watch_offers(
        self: &Arc<Self>,
        buyer: &BuyerId,
        known: impl Iterator<Item = (HoldId, SeatIndex)>,
    ) -> OfferWatch {
        OfferWatch::new(self, buyer, known)
    }

    pub fn epoch(&self) -> Epoch {
        self.epoch
    }

    /// The bucket, its epoch, and this run of the node: by them the store rejects the writes of former owners.
    pub fn owner(&self) -> (Bucket, Epoch, Incarnation) {
        (self.performance.bucket, self.epoch, self.lease.incarnation())
    }

    pub(crate) fn set_actor(&self, actor: ActorRef<ShardMessage>) {
        // The directory sets it once, after it has started the actor.
        drop(self.actor.set(actor));
    }

    pub(crate) fn actor(&self) -> Option<&ActorRef<ShardMessage>> {
        self.actor.get()
    }

    pub fn send_to_actor(&self, message: ShardMessage) {
        if let Some(actor) = self.actor.get() {
            // This fails if the actor has died. Its supervisor then closes the shard and answers the waiting commands.
            drop(actor.send_message(message));
        }
    }

    /// Number of commands that are not decided yet.
    pub(crate) fn count_undecided(&self) -> usize {
        self.inbox.len()
    }

    /// How full the inbox is, from 0 to 1.
    pub(crate) fn inbox_fullness(&self) -> f64 {
        self.inbox.fullness()
    }

    /// Whether a deadline or a publication is due at this time of the node. If so, the caller must send the actor a tick.
    pub(crate) fn take_due_tick(&self, now: Timestamp) -> bool {
        let due = self.due_ms.load(Ordering::Acquire);
        due <= self.clock.convert_node_time(now).0
            && self.due_ms.compare_exchange(due, NEVER_MS, Ordering::AcqRel, Ordering::Relaxed).is_ok()
    }

    /// Drops what is kept for watchers that have disconnected.
    pub(crate) fn drop_closed_watchers(&self) {
        self.offers.drop_closed_watchers();
    }

    pub(crate) fn is_watched(&self) -> bool {
        !self.offers.is_empty() || self.seat_map.is_watched()
    }

    /// When the performance was last used; never until somebody asks for it.
    pub(crate) fn used_at(&self) -> Timestamp {
        Timestamp(self.used_ms.load(Ordering::Relaxed))
    }

    /// Records that somebody has asked for the performance. One that was loaded at the start goes to rest at once if nobody does.
    pub(crate) fn record_interest(&self) {
        if self.used_ms.load(Ordering::Relaxed) == 0 {
            self.used_ms.store(self.now().0, Ordering::Relaxed);
        }
    }

    /// Records up to where the journal is durable. Returns whether a snapshot is due.
    pub(crate) fn record_durable_position(&self, news: DurablePosition, snapshot_every_entries: u64) -> bool {
        self.durable.send_if_modified(|durable| {
            let is_news = durable.sequence < news.sequence;
            if is_news {
                let holds_accepted = news.holds_accepted.max(durable.holds_accepted);
                *durable = DurablePosition { holds_accepted, ..news };
            }
            is_news
        });
        self.take_due_snapshot(news.sequence, snapshot_every_entries)
    }

    pub(crate) fn publish_offer_news(&self, buyer: &BuyerId, news: OfferNews) {
        self.offers.send_news(buyer, news);
    }

    /// Queues offers that became durable too late. The actor renews them, because their buyers could not hear of them in time.
    pub(in crate::sale) fn add_late_offers(&self, offers: impl Iterator<Item = (BuyerId, OfferNews)>) {
        self.late_offers.lock().extend(offers);
    }

    pub(in crate::sale) fn has_late_offers(&self) -> bool {
        !self.late_offers.lock().is_empty()
    }

    pub(in crate::sale) fn take_late_offers(&self) -> Vec<(BuyerId, OfferNews)> {
        std::mem::take(&mut self.late_offers.lock())
    }

    /// Refuses new commands of callers. Outcomes of payments and refunds are still accepted.
    pub(crate) fn refuse_commands(&self, reason: Unavailable) {
        self.inbox.refuse_callers(reason);
    }

    /// Ends this activation: answers the waiting commands with an error, ends the watches, and stops the actor.
    pub(crate) fn close_shard(&self, reason: Unavailable) {
        for job in self.inbox.close(reason) {
            job.reply.send_reply(Err(Failure::Unavailable(reason)));
        }
        self.close_feeds();
        if let Some(actor) = self.actor.get() {
            actor.stop(None);
        }
    }

    /// Stops the actor from changing the state. A batch that it is deciding is finished, and its entries are with the lane,
    /// when this returns.
    pub(crate) fn seal_state(&self) {
        // The actor decides under this lock, and checks `sealed` after it has taken it.
        let _no_batch_is_being_decided = self.lock_state();
        self.sealed.store(true, Ordering::Release);
    }

    /// Accepts commands and changes again, after a handoff that failed or [`Shard::suspend_shard`].
    pub(crate) fn reopen_shard(&self) {
        if self.is_sealed() {
            // A batch that has found the state sealed would refuse the commands that are admitted below.
            let _no_batch_is_being_decided = self.lock_state();
            self.sealed.store(false, Ordering::Release);
        }
        self.inbox.admit_callers();
        self.send_to_actor(ShardMessage::Wake);
        self.send_to_actor(ShardMessage::Tick);
    }

    pub(crate) fn is_sealed(&self) -> bool {
        self.sealed.load(Ordering::Acquire)
    }

    /// Commands per second, averaged over the last seconds.
    pub fn commands_per_second(&self) -> f64 {
        self.rate.lock().measure_at(Instant::now(), self.commands.load(Ordering::Relaxed))
    }

    fn close_feeds(&self) {
        self.seat_map.close();
        self.offers.close();
    }

    /// Ends the watches of a performance that goes to rest. They continue when it is active again.
    pub(in crate::sale) fn rest_feeds(&self) {
        self.at_rest.store(true, Ordering::Release);
        self.close_feeds();
    }

    /// Whether this activation has ended because the performance rests, and no other one has followed.
    pub fn is_at_rest(&self) -> bool {
        self.at_rest.load(Ordering::Acquire)
    }

    /// The flag behind `is_at_rest`, which a watch keeps after the shard is gone.
    pub fn rest_flag(&self) -> &Arc<AtomicBool> {
        &self.at_rest
    }

    /// Ends this activation because its entries cannot be written any more: another node owns the bucket, or the journal has
    /// other entries.
    pub fn invalidate_state(&self, reason: Unavailable) {
        self.invalidated.store(true, Ordering::Release);
        // Ends the waits in `wait_until_durable`: these entries will never be durable.
        self.durable.send_modify(|_| {});
        self.close_shard(reason);
    }

    pub(crate) fn is_invalidated(&self) -> bool {
        self.invalidated.load(Ordering::Acquire)
    }
}

#[cfg(test)]
mod shard_tests;
