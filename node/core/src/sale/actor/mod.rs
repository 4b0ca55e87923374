//! The actor of a performance: it alone changes the state. It decides waiting commands, expires holds, and queues the entries
//! for the journal. It never waits for the store, another node or a caller. The rules are in `node/engine`.

mod backpressure;
mod expiry;
mod follow_ups;
mod long_commands;
mod offers;
mod releases;
mod rest;
mod scan_metrics;
mod timers;

use std::cell::Cell;
use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use earlybird_engine::{Answer, Chance, Decision, Entry, Event, SeatIndex, Sequence, State, Timestamp};
use earlybird_engine::{decide, encode_entry, evolve};
use earlybird_persistence as store;
use metrics::Histogram;
use ractor::{Actor, ActorProcessingErr, ActorRef};
use tokio::sync::mpsc;
use tokio::time::Instant;

use super::DueBacklog;
use super::lane::{DecidedCommand, Lane, ShardBatch};
use super::reply::{Failure, Reply, ReplyTo, Unavailable};
use super::shard::inbox::QueuedCommand;
use super::shard::projection::{changes_sale, project_entry};
use super::shard::reservation_changes::find_ending_reservations;
use super::shard::{NEVER_MS, Shard, ShardMessage, SnapshotRequest};
use crate::runtime::time::to_store;
use crate::runtime::traces::{Part, Span};
use backpressure::COMMANDS_PER_TICK;
use long_commands::{FEW_RECORDS_MAX, change_beside_readers};
use offers::makes_offer;
use timers::{HoldDeadline, Timers};

/// Most commands decided for one wake-up. The rest waits for the next, so that ticks are handled in between.
pub(crate) const BATCH_COMMANDS_MAX: usize = 256;
/// The store counts as there if it has taken something within this time, and as away if it has not taken an append for longer.
const STORE_SEEN_WITHIN: Duration = Duration::from_millis(100);
/// When a caller may repeat a payment or refund that was one too many: about as long as the provider takes for one.
const BACKLOG_RETRY_DELAY: Duration = Duration::from_secs(1);

pub(crate) struct ShardActorArguments {
    pub shard: Arc<Shard>,
    pub lane: Arc<Lane>,
    /// Whether a hold is acknowledged before it is durable.
    pub hold_ack_memory: bool,
    pub(crate) backlog: Arc<DueBacklog>,
    pub snapshots: mpsc::Sender<SnapshotRequest>,
    /// The last entry after which the store knows the performance at rest.
    pub rest: Sequence,
}

/// The results of a batch of commands.
#[derive(Default)]
struct BatchOutcome {
    /// Sent at once: most rejections, and holds that are acknowledged from memory.
    replies: Vec<(ReplyTo, Reply)>,
    /// Sent when their entries are durable, or those that they tell of.
    decided: Vec<DecidedCommand>,
    /// How many those were in the batch before. They are large, and a vector that grows copies them each time.
    decided_before: usize,
}

thread_local! {
    /// Vectors of about 90 kilobytes, allocated once for each thread and used by one actor after the other. They are taken out
    /// while in use, so that a panic leaves no commands in them.
    static BATCH_BUFFERS: Cell<(Vec<QueuedCommand>, BatchOutcome)> = Cell::default();
}

pub(crate) struct ShardActor;

/// What only the actor knows. The state of the performance is in its [`Shard`], where others read it.
pub(crate) struct ActorState {
    shard: Arc<Shard>,
    lane: Arc<Lane>,
    hold_ack_memory: bool,
    backlog: Arc<DueBacklog>,
    snapshots: mpsc::Sender<SnapshotRequest>,
    /// The last entry whose snapshot was asked for because the performance goes to rest after it.
    rest: Sequence,
    timers: Timers,
    /// Holds whose deadline has passed and that are not expired yet.
    due_holds: VecDeque<HoldDeadline>,
    /// Those of them whose seats will be offered, and offers that nobody has heard of, once the store is known to take something.
    unoffered: VecDeque<HoldDeadline>,
    /// When the lane was asked whether it does.
    asked_store_at: Option<Instant>,
    /// Since when the store has taken nothing, while holds lapse or wait for it.
    store_away_since: Option<Timestamp>,
    /// When the next allotment is to be released.
    release_at: Option<Timestamp>,
    /// When the next step of transfer or resale is due.
    follow_up_at: Option<Timestamp>,
    /// Seats that changed since the seat map was last published.
    changed: Vec<SeatIndex>,
    /// Whether the sale was paused, resumed or cancelled, or its terms were changed, since then.
    is_sale_news: bool,
    /// Whether commands wait in the inbox for the next tick, because the lane is behind.
    is_delaying: bool,
    published_at: Timestamp,
    expiry_late: Histogram,
}

impl Actor for ShardActor {
    type Msg = ShardMessage;
    type State = ActorState;
    type Arguments = ShardActorArguments;

    async fn pre_start(
        &self,
        _myself: ActorRef<Self::Msg>,
        arguments: Self::Arguments,
    ) -> Result<Self::State, ActorProcessingErr> {
        Ok(ActorState::new(arguments))
    }

    async fn handle(
        &self,
        myself: ActorRef<Self::Msg>,
        message: Self::Msg,
        state: &mut Self::State,
    ) -> Result<(), ActorProcessingErr> {
        state.shard.machine().pass_failpoint("shard-handle");
        match message {
            ShardMessage::Wake => {
                state.release_due_allotments();
                state.run_due_follow_ups();
                if state.decide_waiting_commands(0) {
                    myself.send_message(ShardMessage::Wake)?;
                }
            }
            ShardMessage::Tick => {
                state.release_due_allotments();
                state.run_due_follow_ups();
                if state.expire_due_holds() {
                    myself.send_message(ShardMessage::Tick)?;
                } else if state.is_delaying && state.decide_waiting_commands(COMMANDS_PER_TICK) {
                    myself.send_message(ShardMessage::Wake)?;
                }
            }
            ShardMessage::Rest => state.rest_if_idle(&myself),
        }
        Ok(())
    }
}

impl ActorState {
    fn new(arguments: ShardActorArguments) -> Self {
        let ShardActorArguments { shard, lane, hold_ack_memory, backlog, snapshots, rest } = arguments;
        let now = shard.now();
        let mut state = Self {
            timers: Timers::new(now),
            due_holds: VecDeque::new(),
            unoffered: VecDeque::new(),
            asked_store_at: None,
            store_away_since: None,
            release_at: shard.read_state(|state| Some(state.next_release()?.0)),
            follow_up_at: shard.read_state(|state| state.next_follow_up(now)),
            changed: Vec::new(),
            is_sale_news: false,
            is_delaying: false,
            published_at: now,
            expiry_late: metrics::histogram!("earlybird_expiry_late_seconds"),
            shard,
            lane,
            hold_ack_memory,
            backlog,
            snapshots,
            rest,
        };
        state.rebuild_timers(now);
        state.schedule_next_tick();
        state
    }

    /// Starts again with one timer for each live hold.
    fn rebuild_timers(&mut self, now: Timestamp) {
        self.timers = Timers::new(now);
        self.timers.arm_for_holds(&self.shard.state.read());
    }

    /// Decides a batch of waiting commands, or only `granted` while the lane is behind. Returns whether another batch may follow at once.
    fn decide_waiting_commands(&mut self, granted: usize) -> bool {
        let shard = Arc::clone(&self.shard);

        let (mut commands, mut outcome) = BATCH_BUFFERS.take();
        let (now, has_more);
        let mut replaced = None;
        {
            // 1. Take the commands out of the inbox, under the lock of the state: whoever looks at the state finds a command
            //    either decided or in the inbox. One clock reading serves all of them.
            let mut state = shard.state.write();
            let refusal = self.refusal_reason();
            let limit = match refusal {
                None => self.admit_batch(&state, granted, &mut outcome),
                Some(_) => BATCH_COMMANDS_MAX,
            };
            has_more = shard.inbox.take_commands(limit, &mut commands);
            self.is_delaying &= has_more && refusal.is_none();
            now = self.shard.now();
            shard.used_ms.store(now.0, Ordering::Relaxed);
            let instant = Instant::now();

            // 2. Decide them one after the other, each on the state that the one before left.
            outcome.decided.reserve(outcome.decided_before.min(commands.len()));
            for queued in commands.drain(..) {
                match refusal {
                    None if queued.may_take_long() && state.records() > FEW_RECORDS_MAX => {
                        let decide =
                            |copy: &mut State| self.decide_command(copy, now, instant, queued, &mut outcome);
                        let (locked, old) = change_beside_readers(shard.machine(), state, decide);
                        (state, replaced) = (locked, Some(old));
                    }
                    None => self.decide_command(&mut state, now, instant, queued, &mut outcome),
                    Some(reason) => {
                        let refusal = Err(Failure::Unavailable(reason));
                        outcome.replies.push((queued.reply, refusal));
                    }
                }
            }

            // 3. Queue the entries for the journal before the lock is released. A handoff takes this lock to seal the state, and
            //    then waits for the lane: it must find every decided entry there.
            outcome.decided_before = outcome.decided.len();
            self.push_to_lane(&state, std::mem::take(&mut outcome.decided));
        }

        // 4. Answer rejected commands at once, and holds that are acknowledged from memory. The others are answered by the
        //    committer when their entries are durable, or those that they tell of.
        ReplyTo::send_all(&mut outcome.replies);
        BATCH_BUFFERS.set((commands, outcome));
        shard.inbox.finish_batch();
        if let Some(old) = replaced {
            shard.machine().block_here(|| drop(old));
        }

        // 5. Show changed seats to watchers, and tell the ticker when the next deadline is.
        self.publish_seat_map_when_due(now);
        self.schedule_next_tick();
        has_more && !self.is_delaying
    }

    /// Why no command may be decided now, if so.
    fn refusal_reason(&self) -> Option<Unavailable> {
        if self.shard.is_sealed() {
            Some(Unavailable::NotOwner)
        } else if !self.shard.has_valid_lease() {
            // The commands waited while the node was frozen or cut off from the store, and another node may own the bucket now.
            Some(Unavailable::Store)
        } else {
            None
        }
    }

    /// Decides one command, and puts its reply among those that are sent at once or among those that wait for the journal.
    fn decide_command(
        &mut self,
        state: &mut State,
        now: Timestamp,
        instant: Instant,
        queued: QueuedCommand,
        outcome: &mut BatchOutcome,
    ) {
        let QueuedCommand { mut command, expires_at, reply, mut span } = queued;
        span.set("earlybird.performance", &self.shard.performance.id);
        // 1. Drop commands that nobody waits for any longer: their callers would not learn of their holds.
        if reply.is_abandoned() {
            return;
        }
        if expires_at.is_some_and(|expires_at| expires_at <= instant) {
            outcome.replies.push((reply, Err(Failure::DeadlineExceeded)));
            return;
        }

        // 2. Ask the rules. A rejection is sent at once if a crash cannot take back the entries that it rests on.
        command.chance = Chance(self.shard.machine().draw_u64());
        command.clock_lead = self.shard.clock_lead();
        let told = match decide(state, now, &command) {
            Err(rejection) if self.shard.may_be_told(state, &rejection) => {
                outcome.replies.push((reply, Err(Failure::Rejected(rejection))));
                return;
            }
            Err(rejection) => Err(Failure::Rejected(rejection)),
            // A repeated request gets the first answer again.
            Ok(Decision::Replay(answer)) => Ok(answer),
            // 3. Refuse a new entry while the store is too slow. Nothing is applied, so the caller may send the command again.
            Ok(Decision::Commit(entry))
                if !self.lane.has_room() || (makes_offer(&entry) && self.lane.is_failing()) =>
            {
                let refusal = Err(Failure::Unavailable(Unavailable::OutboxFull));
                outcome.replies.push((reply, refusal));
                return;
            }
            // The same while the payment provider is too slow for the organiser.
            Ok(Decision::Commit(_))
                if self.backlog.refuses_action(&self.shard.performance.id, &command.action) =>
            {
                let refusal = Err(Failure::Overloaded { retry_after: BACKLOG_RETRY_DELAY });
                outcome.replies.push((reply, refusal));
                return;
            }
            // 4. Apply the entry to the state. The reply is sent when the entry is durable.
            Ok(Decision::Commit(entry)) => {
                let (mut decided, answer) = self.apply_entry(state, &entry, instant);
                decided.span = span.then(Part::Commit);
                // Organisers may prefer fast holds: then a crash can lose a hold that was acknowledged, but never a payment.
                if self.hold_ack_memory
                    && self.shard.has_valid_lease()
                    && matches!(answer, Answer::Held { .. })
                    && !entry.is_long_hold()
                {
                    outcome.replies.push((reply, Ok(answer)));
                } else {
                    decided.reply = Some((reply, Ok(answer)));
                }
                outcome.decided.push(decided);
                return;
            }
        };

        // 5. Other rejections and repeated answers tell of earlier entries, which a crash could take back: they wait behind them.
        if self.lane.has_room() {
            let (reply, span) = ((reply, told), span.then(Part::Commit));
            outcome.decided.push(DecidedCommand::without_entry(reply, instant, span));
        } else {
            outcome.replies.push((reply, Err(Failure::Unavailable(Unavailable::Store))));
        }
    }

    /// Applies a decided entry to the state, and prepares the rows that record it. The reply is added by the caller.
    fn apply_entry(
        &mut self,
        state: &mut State,
        entry: &Entry,
        instant: Instant,
    ) -> (DecidedCommand, Answer) {
        let news = self.offer_news_of(state, entry);
        let ending_reservations = find_ending_reservations(state, entry);
        let answer = evolve(state, entry, &mut self.changed);
        self.shard.set_last_entry_time(entry.at);
        let is_news = |event: &Event| {
            changes_sale(event)
                || matches!(
                    event,
                    Event::PerformanceCancelled | Event::AllotmentReleased { .. } | Event::BallotLocked(_)
                )
        };
        if entry.events.iter().any(is_news) {
            self.shard.record_sale_change(state);
            self.is_sale_news = true;
            self.release_at = state.next_release().map(|(release_at, _)| release_at);
        }
        self.follow_up_at = state.next_follow_up(entry.at);
        self.timers.arm_for_entry(state, entry);
        if let Some(Event::Scanned { .. } | Event::ScanAmended { .. }) = entry.events.first() {
            scan_metrics::count_scans(&entry.events);
        }
        let performance = &self.shard.performance;
        let row = store::JournalRow {
            performance: performance.id.clone(),
            bucket: performance.bucket,
            epoch: self.shard.epoch,
            sequence: store::Sequence(entry.sequence.0),
            at: to_store(entry.at),
            body: Bytes::from(encode_entry(entry)),
        };
        let mut projection = project_entry(performance, state, entry, ending_reservations);
        if let Some(projection) = &mut projection {
            projection.counted =
                projection.due.first().and_then(|due| self.backlog.count_due(&performance.id, *due));
        }
        let span = Span::default();
        (DecidedCommand { row: Some(row), projection, reply: None, news, queued_at: instant, span }, answer)
    }

    fn push_to_lane(&self, state: &State, commands: Vec<DecidedCommand>) {
        if !commands.is_empty() {
            self.shard.machine().pass_failpoint("shard-hand-on");
            self.shard.set_live_records(state.records());
            self.lane.push(ShardBatch {
                shard: Arc::clone(&self.shard),
                commands,
                holds_accepted: state.holds_accepted(),
            });
        }
    }

    fn publish_seat_map_when_due(&mut self, now: Timestamp) {
        let is_due = self.shard.seat_map.next_publication(self.published_at) <= now;
        if is_due && self.has_news() && self.shard.has_valid_lease() {
            let state = self.shard.state.read();
            self.shard.seat_map.publish_changes(&state, &mut self.changed);
            self.is_sale_news = false;
            self.published_at = now;
        }
    }

    /// Whether watchers of the seat map have to be told something.
    fn has_news(&self) -> bool {
        self.is_sale_news || !self.changed.is_empty()
    }

    /// Sets the time at which the ticker sends the next `Tick`: the next deadline, or the next publication of the seat map.
    fn schedule_next_tick(&self) {
        let expiry = self
            .timers
            .next_due()
            .into_iter()
            .chain(self.release_at)
            .chain(self.follow_up_at)
            .min()
            .map_or(NEVER_MS, |due| due.0);
        let overdue = if self.due_holds.is_empty() && !self.is_delaying { NEVER_MS } else { 0 };
        let publication = match self.has_news() {
            true => self.shard.seat_map.next_publication(self.published_at).0,
            false => NEVER_MS,
        };
        self.shard.due_ms.store(expiry.min(overdue).min(publication), Ordering::Release);
    }
}

#[cfg(test)]
mod actor_tests;
