//! The bounded queue of commands in front of an actor.
//!
//! The mailbox of ractor is unbounded and costs up to a microsecond for each message. So commands wait here, and the mailbox
//! carries one wake-up for many of them. Commands that pay or give seats back are decided before those that want seats, so that
//! an overloaded performance still finishes its sales.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering};

use earlybird_engine::{Action, Command, RequestId, SeatChoice, Urgency};
use hashbrown::HashMap;
use hashbrown::hash_map::Entry;
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::runtime::traces::{Part, Span};
use crate::sale::reply::{ReplyTo, Unavailable};

/// To unblock so many seats costs less than a copy of the state.
const FEW_SEATS_MAX: usize = 256;

/// A command that waits to be decided.
pub struct QueuedCommand {
    pub command: Command,
    /// The caller's deadline. After it the command is not decided any more.
    pub expires_at: Option<Instant>,
    pub reply: ReplyTo,
    /// Of its decision.
    pub span: Span,
}

impl QueuedCommand {
    /// A command of the call that this thread works for, if it does.
    pub fn new(command: Command, expires_at: Option<Instant>, reply: ReplyTo) -> Self {
        Self { command, expires_at, reply, span: Span::begin(Part::Decision) }
    }

    /// Whether it may touch all holds or waitlists, which takes longer than a batch of other commands. It is a batch by itself.
    pub(crate) fn may_take_long(&self) -> bool {
        match &self.command.action {
            Action::CancelPerformance
            | Action::ResumeSale
            | Action::ChangeTerms { .. }
            | Action::ReleaseAllotment { .. } => true,
            Action::Ballot(request) => request.step == earlybird_engine::BallotStep::End,
            Action::Unblock { seats } => seats.len() > FEW_SEATS_MAX,
            _ => false,
        }
    }
}

/// The request of a hold of named seats: only these are looked for in the inbox.
fn request_of_hold(command: &Command) -> Option<RequestId> {
    command.request.filter(|_| holds_named_seats(&command.action)).map(|stamp| stamp.id)
}

#[inline]
pub(crate) fn holds_named_seats(action: &Action) -> bool {
    match action {
        Action::Hold { .. } => true,
        Action::HoldWithAccess { request, .. } => matches!(request.seats, SeatChoice::Named(_)),
        _ => false,
    }
}

/// Why the inbox refused a command.
pub(super) enum InboxRefusal {
    /// Too many commands wait already.
    Full,
    /// The shard is closed, or refuses commands of callers.
    Closed(Unavailable),
}

#[derive(Default)]
struct Queues {
    /// The node's own commands, such as the outcomes of payments. They end sales that have begun, so they go first.
    own: VecDeque<QueuedCommand>,
    urgent: VecDeque<QueuedCommand>,
    normal: VecDeque<QueuedCommand>,
    /// How often each request of a hold is in `normal`.
    waiting_holds: HashMap<RequestId, u32>,
    /// A wake-up is in the mailbox, or the actor will look again after this batch.
    awake: bool,
    /// Number of commands that the actor has taken out, and whose entries are not with the lane yet.
    in_hand: usize,
    /// Refuses commands of callers with this reason. Those of the node itself are accepted.
    refusing: Option<Unavailable>,
    /// Refuses everything with this reason.
    closed: Option<Unavailable>,
    /// Gives no commands out: they wait.
    is_suspended: bool,
}

impl Queues {
    fn len(&self) -> usize {
        self.own.len() + self.urgent.len() + self.normal.len()
    }

    fn take_all(&mut self) -> Vec<QueuedCommand> {
        self.waiting_holds.clear();
        let urgent = std::mem::take(&mut self.urgent);
        let normal = std::mem::take(&mut self.normal);
        std::mem::take(&mut self.own).into_iter().chain(urgent).chain(normal).collect()
    }

    fn forget_waiting_hold(&mut self, request: RequestId) {
        if let Entry::Occupied(mut count) = self.waiting_holds.entry(request) {
            match *count.get() {
                0 | 1 => drop(count.remove()),
                several => *count.get_mut() = several - 1,
            }
        }
    }
}

pub(crate) struct Inbox {
    queues: Mutex<Queues>,
    /// Most commands in each of the two queues of callers.
    capacity: usize,
    /// Somebody is about to send a command, so the performance does not go to rest.
    is_wanted: AtomicBool,
}

impl Inbox {
    pub(super) fn new(capacity: usize) -> Self {
        Self { queues: Mutex::new(Queues::default()), capacity, is_wanted: AtomicBool::new(false) }
    }

    /// Queues commands, and moves those that it refuses to `refused`. Returns whether the actor must be woken.
    pub(super) fn push(
        &self,
        commands: impl Iterator<Item = QueuedCommand>,
        refused: &mut Vec<(QueuedCommand, InboxRefusal)>,
    ) -> bool {
        let mut queues = self.queues.lock();
        for queued in commands {
            let urgency = queued.command.action.urgency();
            if let Some(reason) = queues.closed {
                refused.push((queued, InboxRefusal::Closed(reason)));
                continue;
            }
            if urgency != Urgency::Internal
                && let Some(reason) = queues.refusing
            {
                refused.push((queued, InboxRefusal::Closed(reason)));
                continue;
            }
            let queue = match urgency {
                Urgency::Normal => &mut queues.normal,
                Urgency::Internal if !queued.may_take_long() => &mut queues.own,
                Urgency::Internal | Urgency::Urgent => &mut queues.urgent,
            };
            if urgency != Urgency::Internal && queue.len() >= self.capacity {
                refused.push((queued, InboxRefusal::Full));
                continue;
            }
            let request = request_of_hold(&queued.command);
            queue.push_back(queued);
            if let Some(request) = request {
                *queues.waiting_holds.entry(request).or_default() += 1;
            }
        }
        let waiting = queues.len() > 0;
        let wake = waiting && !queues.awake;
        queues.awake |= wake;
        wake
    }

    /// Moves up to `limit` commands out, urgent ones first. Returns whether more are waiting: then the actor must look again by
    /// itself, since `push` asks for a wake-up only when none were.
    pub(crate) fn take_commands(&self, limit: usize, into: &mut Vec<QueuedCommand>) -> bool {
        let mut queues = self.queues.lock();
        if queues.is_suspended {
            // The actor is woken when they may be decided again.
            return false;
        }
        let own = queues.own.len().min(limit);
        into.extend(queues.own.drain(..own));
        let long = queues.urgent.iter().take(limit - own).position(QueuedCommand::may_take_long);
        let limit = long.map_or(limit - own, |before| before.max(usize::from(own == 0)));
        let urgent = queues.urgent.len().min(limit);
        into.extend(queues.urgent.drain(..urgent));
        let normal = queues.normal.len().min(limit - urgent);
        let first_normal = into.len();
        into.extend(queues.normal.drain(..normal));
        for request in into[first_normal..].iter().filter_map(|queued| request_of_hold(&queued.command)) {
            queues.forget_waiting_hold(request);
        }
        queues.in_hand = own + urgent + normal;
        queues.awake = queues.len() > 0;
        queues.awake
    }

    /// Takes out those of the commands without priority that `is_shed` chooses.
    pub(crate) fn take_normal_if(&self, is_shed: impl Fn(&Command) -> bool) -> Vec<QueuedCommand> {
        let (mut queues, mut shed) = (self.queues.lock(), Vec::new());
        for _ in 0..queues.normal.len() {
            let Some(queued) = queues.normal.pop_front() else { break };
            if !is_shed(&queued.command) {
                queues.normal.push_back(queued);
                continue;
            }
            if let Some(request) = request_of_hold(&queued.command) {
                queues.forget_waiting_hold(request);
            }
            shed.push(queued);
        }
        shed
    }

    /// Those of the requests that a hold in the inbox has.
    pub(super) fn find_waiting(&self, requests: impl Iterator<Item = RequestId>) -> Vec<RequestId> {
        let queues = self.queues.lock();
        if queues.waiting_holds.is_empty() {
            return Vec::new();
        }
        requests.filter(|request| queues.waiting_holds.contains_key(request)).collect()
    }

    /// Shows the actions that wait and go before holds, such as releases. None if there are more than `max`.
    pub(crate) fn visit_urgent(&self, max: usize, visit: impl FnMut(&Action)) -> Option<()> {
        let queues = self.queues.lock();
        let actions = queues.urgent.iter().map(|queued| &queued.command.action);
        (actions.len() <= max).then(|| actions.for_each(visit))
    }

    /// The commands that were taken out are decided, and their entries are with the lane.
    pub(crate) fn finish_batch(&self) {
        self.queues.lock().in_hand = 0;
    }

    /// Number of commands that wait or are being decided. At zero the entries of all commands are with the lane.
    pub(super) fn len(&self) -> usize {
        let queues = self.queues.lock();
        queues.len() + queues.in_hand
    }

    /// How full the fuller queue of callers is, from 0 to 1.
    pub(super) fn fullness(&self) -> f64 {
        let queues = self.queues.lock();
        queues.urgent.len().max(queues.normal.len()) as f64 / self.capacity as f64
    }

    /// Refuses new commands of callers. Those of the node itself are still accepted.
    pub(super) fn refuse_callers(&self, reason: Unavailable) {
        self.queues.lock().refusing.get_or_insert(reason);
    }

    /// Accepts commands of callers again, and gives them out.
    pub(super) fn admit_callers(&self) {
        let mut queues = self.queues.lock();
        queues.refusing = None;
        queues.is_suspended = false;
    }

    /// Lets commands wait until [`Inbox::admit_callers`].
    pub(super) fn suspend_callers(&self) {
        self.queues.lock().is_suspended = true;
    }

    /// Takes out the commands that have waited until now.
    pub(super) fn take_waiting(&self) -> Vec<QueuedCommand> {
        self.queues.lock().take_all()
    }

    /// Refuses everything from now on. Returns the commands that waited.
    pub(super) fn close(&self, reason: Unavailable) -> Vec<QueuedCommand> {
        let mut queues = self.queues.lock();
        queues.closed.get_or_insert(reason);
        queues.take_all()
    }

    /// Keeps [`Inbox::close_if_empty`] from closing the inbox, for somebody who finds it open after this call.
    pub(super) fn keep_open(&self) {
        // Whoever looks whether it is open takes the lock after this, and `close_if_empty` reads it under the lock.
        self.is_wanted.store(true, Ordering::Relaxed);
    }

    /// Ends the effect of [`Inbox::keep_open`]. Returns whether it was called since the last time.
    pub(super) fn forget_interest(&self) -> bool {
        self.is_wanted.swap(false, Ordering::Relaxed)
    }

    /// Closes the inbox if no command waits, and nobody is about to send one. Returns whether it did.
    pub(crate) fn close_if_empty(&self, reason: Unavailable) -> bool {
        let mut queues = self.queues.lock();
        let is_wanted = self.is_wanted.load(Ordering::Relaxed);
        if is_wanted || queues.is_suspended || queues.len() > 0 {
            return false;
        }
        queues.closed.get_or_insert(reason);
        true
    }

    /// Whether it refuses new commands of callers.
    pub(super) fn is_refusing(&self) -> bool {
        self.queues.lock().refusing.is_some()
    }

    pub(super) fn is_closed(&self) -> bool {
        self.queues.lock().closed.is_some()
    }
}

#[cfg(test)]
mod tests {
    use earlybird_engine::{BuyerId, HoldId, SeatIndex};

    use super::*;

    fn queued(action: Action) -> QueuedCommand {
        let (reply, _) = tokio::sync::oneshot::channel();
        QueuedCommand::new(Command::from(action), None, ReplyTo::Unary(reply))
    }

    #[test]
    fn joins_and_leaves_stay_in_order_and_releases_overtake_them() {
        let (buyer, seat) = (BuyerId::from("ann"), SeatIndex(1));
        let join = Action::JoinWaitlist { buyer: buyer.clone(), grade: None, seat };
        let leave = Action::LeaveWaitlist { buyer: buyer.clone(), seat };
        let release = Action::ReleaseHold { buyer, hold: HoldId(1) };
        let inbox = Inbox::new(10);
        let mut refused = Vec::new();
        inbox.push([join.clone(), leave.clone(), release.clone()].into_iter().map(queued), &mut refused);
        assert!(refused.is_empty());
        let mut taken = Vec::new();
        inbox.take_commands(10, &mut taken);
        let order: Vec<Action> = taken.into_iter().map(|queued| queued.command.action).collect();
        assert_eq!(order, [release, join, leave]);
    }

    #[test]
    fn what_may_take_long_is_a_batch_by_itself() {
        let release = || Action::ReleaseHold { buyer: "ann".into(), hold: HoldId(1) };
        let leave = Action::LeaveWaitlist { buyer: "ann".into(), seat: SeatIndex(1) };
        let few = Action::Unblock { seats: [SeatIndex(1)].into_iter().collect() };
        let sent = [release(), few, Action::ResumeSale, Action::CancelPerformance, release(), leave];
        let inbox = Inbox::new(10);
        inbox.push(sent.into_iter().map(queued), &mut Vec::new());
        let batches = [(); 4].map(|()| {
            let mut taken = Vec::new();
            let has_more = inbox.take_commands(10, &mut taken);
            (taken.len(), has_more)
        });
        assert_eq!(batches, [(2, true), (1, true), (1, true), (2, false)]);
    }

    #[test]
    fn outcome_of_a_payment_overtakes_callers_and_is_no_part_of_a_long_batch() {
        let confirm =
            Action::ConfirmPayment { order: earlybird_engine::OrderId(1), receipt: Default::default() };
        let inbox = Inbox::new(10);
        inbox.push([Action::ResumeSale, confirm.clone()].into_iter().map(queued), &mut Vec::new());
        for (limit, expected) in [(0, vec![]), (10, vec![confirm]), (10, vec![Action::ResumeSale])] {
            let mut taken = Vec::new();
            inbox.take_commands(limit, &mut taken);
            assert_eq!(taken.into_iter().map(|queued| queued.command.action).collect::<Vec<_>>(), expected);
        }
    }

    #[test]
    fn who_is_about_to_send_a_command_finds_the_inbox_open() {
        let inbox = Inbox::new(10);
        inbox.keep_open();
        assert!(!inbox.close_if_empty(Unavailable::ShardRestarted) && !inbox.is_closed());
        assert!(inbox.forget_interest() && !inbox.forget_interest());
        assert!(inbox.close_if_empty(Unavailable::ShardRestarted) && inbox.is_closed());
    }
}
