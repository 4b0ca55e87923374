//! The routes of a session: one for each performance that its commands name, which knows the owner.
//!
//! ```text
//!  Unknown ──command──► Searching (commands wait, in order) ──┬─ this node owns it ──► ThisNode (batched for the shard) ─┐
//!    ▲                    ▲                                   ├─ a peer owns it ─────► Peer (forwarded) ─────────────────┤
//!    │                    │                                   └─ no owner: all that wait get an error ──► Unknown        │
//!    │                    └── the owner has changed: commands that it refused wait again, in their old order ◄───────────┤
//!    └─────────────────────── the shard was closed ◄─────────────────────────────────────────────────────────────────────┘
//! ```
//!
//! Invariant: commands of one performance are decided in the order in which the client sent them, except payments and
//! refunds, which are settled later. After a change of owner, waiting commands are therefore sent only when every
//! command that went to the old owner has been decided or refused.
//!
//! A handoff that is given up makes its node refuse some commands and then accept again, perhaps in the middle of a backlog. So commands are
//! forwarded in numbered rounds. A node that has refused one refuses the rest of its round, and the sender begins the next round, with the
//! oldest command, only when none is undecided.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use earlybird_core::sale::shard::{QueuedCommand, Shard};
use earlybird_engine::{Command, RequestId, Seats};
use earlybird_proto::v1;
use hashbrown::HashMap;
use tokio::time::Instant;

use super::RouteIndex;
use super::awaiting_grade::AwaitingGrade;
use crate::api::commands::Mutation as _;
use crate::api::metrics::{CommandKind, CommandTally, Meters};
use crate::api::owner::{PeerOwner, PerformanceOwner};
use crate::api::request::CheckedRequest;

/// Routes that are kept while no command of theirs is in flight.
const ROUTES_IDLE_MAX: usize = 64;
/// Among so many, those are kept as well whose round was refused: the rest of it may still be on its way.
const ROUTES_REFUSED_MAX: usize = 4_096;

/// A command that waits until the owner of its performance is known, or its shard loaded.
pub(super) struct WaitingCommand {
    pub(super) slot: u32,
    /// Counts the commands of the session; it keeps them in order.
    pub(super) number: u64,
    /// None if it is still encoded, since another node may own its performance.
    pub(super) checked: Option<CheckedRequest>,
    pub(super) expires_at: Instant,
}

/// What a session knows about the owner of a performance.
pub(super) enum RouteState {
    Unknown,
    /// A background task finds the owner, and loads the shard if that is this node.
    Searching(OwnerSearch),
    /// The shard of the route decides.
    ThisNode,
    Peer(PeerOwner),
}

/// A search for the owner, with the commands that wait for its end.
#[derive(Default)]
pub(super) struct OwnerSearch {
    /// By number, so that a refused command takes its old position.
    waiting: BTreeMap<u64, WaitingCommand>,
    /// The owner, if it was found while commands at the previous owner were still undecided.
    owner: Option<PerformanceOwner>,
    /// The address of the previous owner, if that was a peer and has refused nothing.
    before: Option<Arc<str>>,
}

impl OwnerSearch {
    /// Queues a command: at the end, or at its old position if an owner refused it.
    pub(super) fn push(&mut self, command: WaitingCommand) {
        self.waiting.insert(command.number, command);
    }

    /// Has the commands wait until none is undecided, whoever the owner is.
    pub(super) fn record_refusal(&mut self) {
        self.before = None;
    }

    /// Removes a command that got its reply by its number.
    pub(super) fn remove(&mut self, number: u64) {
        self.waiting.remove(&number);
    }
}

/// The route to one performance.
pub(super) struct Route {
    id: Box<str>,
    pub(super) state: RouteState,
    /// The current shard, or the last one: its replies may still arrive.
    pub(super) shard: Option<Arc<Shard>>,
    /// Commands that wait for the grade of a buyer, or behind one that does.
    pub(super) awaiting_grade: AwaitingGrade,
    /// Commands that were read and not submitted yet.
    pub(super) batch: Vec<ReadyCommand>,
    /// Holds that belong to the batch, and are still encoded.
    pub(super) deferred: Vec<DeferredHold>,
    /// The jobs made of a batch; empty between batches, kept to reuse its memory.
    pub(super) jobs: Vec<QueuedCommand>,
    /// Commands that have ended and are not in the shared counters yet.
    pub(super) tally: CommandTally,
    /// Commands without a reply.
    in_flight: usize,
    /// Commands without a reply that may free seats.
    returns_in_flight: usize,
    /// Commands that are at a shard or a peer and must be decided before later ones go to another owner.
    undecided: usize,
    /// The round in which commands are forwarded, or in which another node forwards them to this one.
    round: u32,
    /// Whether this node has refused a command of that round.
    is_round_refused: bool,
}

/// A command that can be submitted to a shard.
pub(super) struct ReadyCommand {
    pub(super) slot: u32,
    pub(super) command: Command,
    pub(super) expires_at: Instant,
}

/// A valid hold that is decoded only if its seats may be free. See `taken_holds.rs`.
pub(super) struct DeferredHold {
    pub(super) tag: u64,
    pub(super) request: RequestId,
    pub(super) seats: Seats,
    pub(super) message: Bytes,
    /// Counts the commands of the session.
    pub(super) number: u64,
    /// The number of commands in [`Route::batch`] that come before it.
    pub(super) position: usize,
    /// Whether its latency is measured.
    pub(super) timed: bool,
}

/// The routes of a session by `{performance}`.
#[derive(Default)]
pub(super) struct Routes {
    routes: Vec<Option<Route>>,
    by_id: HashMap<Box<str>, RouteIndex>,
    /// The route of the last command: nearly always that of the next one as well, which spares the hashing.
    last: RouteIndex,
    vacant: Vec<RouteIndex>,
}

impl Routes {
    #[inline]
    pub(super) fn find(&mut self, id: &str) -> Option<RouteIndex> {
        if self.get(self.last).is_none_or(|route| &*route.id != id) {
            self.last = *self.by_id.get(id)?;
        }
        Some(self.last)
    }

    /// [`Self::find`] for bytes that may not be UTF-8. They are checked only if they are not the id that was found last.
    #[inline]
    pub(super) fn find_encoded(&mut self, id: &[u8]) -> Option<RouteIndex> {
        if self.get(self.last).is_some_and(|route| route.id.as_bytes() == id) {
            return Some(self.last);
        }
        self.find(str::from_utf8(id).ok()?)
    }

    /// Finds the route of a performance, or adds one.
    pub(super) fn find_or_insert(&mut self, id: &str) -> RouteIndex {
        self.last = self.find(id).unwrap_or_else(|| self.insert(id));
        self.last
    }

    fn insert(&mut self, id: &str) -> RouteIndex {
        if self.by_id.len() >= ROUTES_IDLE_MAX {
            self.forget_idle();
        }
        let route = Route {
            id: id.into(),
            state: RouteState::Unknown,
            shard: None,
            awaiting_grade: AwaitingGrade::default(),
            batch: Vec::new(),
            deferred: Vec::new(),
            jobs: Vec::new(),
            tally: CommandTally::default(),
            in_flight: 0,
            returns_in_flight: 0,
            undecided: 0,
            round: 0,
            is_round_refused: false,
        };
        let index = self.vacant.pop().unwrap_or_else(|| {
            self.routes.push(None);
            RouteIndex(self.routes.len() - 1)
        });
        self.by_id.insert(route.id.clone(), index);
        self.routes[index.0] = Some(route);
        index
    }

    /// Removes routes without commands. The others stay, since replies refer to them by index: there are at most as
    /// many as commands in flight.
    fn forget_idle(&mut self) {
        let keeps_refused = self.by_id.len() < ROUTES_REFUSED_MAX;
        let is_idle = |route: &mut Route| {
            let is_refusing = route.is_round_refused && keeps_refused;
            route.in_flight == 0 && !route.has_batch() && route.tally.is_empty() && !is_refusing
        };
        for (index, entry) in self.routes.iter_mut().enumerate() {
            if let Some(route) = entry.take_if(is_idle) {
                self.by_id.remove(&route.id);
                self.vacant.push(RouteIndex(index));
            }
        }
    }

    pub(super) fn get(&self, index: RouteIndex) -> Option<&Route> {
        self.routes.get(index.0)?.as_ref()
    }

    pub(super) fn get_mut(&mut self, index: RouteIndex) -> Option<&mut Route> {
        self.routes.get_mut(index.0)?.as_mut()
    }

    /// Counts a command as in flight.
    pub(super) fn count_sent(&mut self, index: RouteIndex, kind: CommandKind) {
        if let Some(route) = self.get_mut(index) {
            route.in_flight += 1;
            route.returns_in_flight += usize::from(may_free_seats(kind));
        }
    }

    pub(super) fn count_answered(&mut self, index: RouteIndex, kind: CommandKind) {
        if let Some(route) = self.get_mut(index) {
            route.in_flight = route.in_flight.saturating_sub(1);
            route.returns_in_flight =
                route.returns_in_flight.saturating_sub(usize::from(may_free_seats(kind)));
        }
    }
}

/// Whether the reply to a command waits for the payment provider. Such a command has no fixed order among the others.
pub(super) fn is_settled_later(kind: CommandKind) -> bool {
    kind == v1::PayHoldRequest::KIND || kind == v1::RefundOrderRequest::KIND
}

/// Whether a command may be decided before holds that were sent earlier.
pub(super) fn may_overtake_holds(kind: CommandKind) -> bool {
    is_settled_later(kind) || may_free_seats(kind)
}

/// Whether a later hold may succeed only because of this command.
fn may_free_seats(kind: CommandKind) -> bool {
    kind == v1::ReleaseHoldRequest::KIND || kind == v1::RefundOrderRequest::KIND
}

impl Route {
    /// The `{performance}`.
    pub(super) fn id(&self) -> &str {
        &self.id
    }

    /// Whether it has commands that were read and not submitted yet.
    pub(super) fn has_batch(&self) -> bool {
        !self.batch.is_empty() || !self.deferred.is_empty()
    }

    /// Counts a command that was sent to the owner.
    pub(super) fn add_undecided(&mut self, kind: CommandKind) {
        self.undecided += usize::from(!is_settled_later(kind));
    }

    /// Counts a command that the owner has decided or refused.
    pub(super) fn remove_undecided(&mut self, kind: CommandKind) {
        self.undecided = self.undecided.saturating_sub(usize::from(!is_settled_later(kind)));
    }

    pub(super) fn is_all_decided(&self) -> bool {
        self.undecided == 0
    }

    pub(super) fn round(&self) -> u32 {
        self.round
    }

    /// Sets the round of forwarding. A new one is not refused.
    pub(super) fn enter_round(&mut self, round: u32) {
        if self.round != round {
            (self.round, self.is_round_refused) = (round, false);
        }
    }

    /// Refuses the rest of the round.
    pub(super) fn refuse_round(&mut self) {
        self.is_round_refused = true;
    }

    /// Whether a forwarded command continues the current round, and that round is not refused.
    pub(super) fn is_in_open_round(&self, round: u32) -> bool {
        self.round == round && !self.is_round_refused
    }

    pub(super) fn is_round_refused(&self) -> bool {
        self.is_round_refused
    }

    /// Begins a search, in which commands wait. The caller starts the task that ends it.
    pub(super) fn search_owner(&mut self) {
        let before = match &self.state {
            RouteState::Peer(peer) => Some(Arc::clone(&peer.address)),
            RouteState::Unknown | RouteState::ThisNode | RouteState::Searching(_) => None,
        };
        self.state = RouteState::Searching(OwnerSearch { before, ..OwnerSearch::default() });
    }

    /// Ends the search for the owner, and returns it with the waiting commands. Returns none, and keeps both, while an
    /// earlier command is undecided at another owner: [`Route::take_waiting_if_decided`] tries again.
    pub(super) fn take_waiting(
        &mut self,
        owner: PerformanceOwner,
    ) -> Option<(PerformanceOwner, Vec<WaitingCommand>)> {
        let is_all_decided = self.is_all_decided();
        let RouteState::Searching(search) = &mut self.state else { return None };
        // The previous owner gets the waiting commands over the same link, so behind the undecided ones.
        let is_as_before = match &owner {
            PerformanceOwner::Peer(peer) => search.before.as_ref() == Some(&peer.address),
            PerformanceOwner::ThisNode(_) => false,
        };
        if !is_all_decided && !is_as_before {
            search.owner = Some(owner);
            return None;
        }
        let waiting = std::mem::take(&mut search.waiting).into_values().collect();
        self.state = RouteState::Unknown;
        Some((owner, waiting))
    }

    /// Ends a search whose owner was found earlier, if the last undecided command has been decided by now.
    pub(super) fn take_waiting_if_decided(&mut self) -> Option<(PerformanceOwner, Vec<WaitingCommand>)> {
        let RouteState::Searching(search) = &mut self.state else { return None };
        let owner = search.owner.take()?;
        self.take_waiting(owner)
    }

    /// Ends a search that found no owner, and returns the waiting commands, which get errors.
    pub(super) fn abandon_search(&mut self) -> Vec<WaitingCommand> {
        match std::mem::replace(&mut self.state, RouteState::Unknown) {
            RouteState::Searching(search) => search.waiting.into_values().collect(),
            RouteState::Unknown | RouteState::ThisNode | RouteState::Peer(_) => Vec::new(),
        }
    }

    /// Directs commands to a shard of this node.
    pub(super) fn use_shard(&mut self, shard: Arc<Shard>) {
        self.shard = Some(shard);
        self.state = RouteState::ThisNode;
    }

    /// Whether a hold that the current state rejects would also be rejected in its turn, because no command in flight
    /// can free seats.
    pub(super) fn may_look_ahead(&self) -> bool {
        self.returns_in_flight == 0
    }

    /// Adds what has been counted to the shared counters.
    pub(super) fn flush_tally(&mut self, meters: &Meters) {
        self.tally.flush(meters, self.shard.as_ref().map(|shard| shard.figures()));
    }

    /// Whether the shard was closed since the route found it. If not, it stays open for the command that comes next.
    pub(super) fn is_stale(&self) -> bool {
        matches!(self.state, RouteState::ThisNode)
            && self.shard.as_ref().is_none_or(|shard| !shard.keep_open())
    }
}

#[cfg(test)]
mod tests {
    use earlybird_persistence::ViewVersion;

    use super::*;

    #[test]
    fn routes_in_use_are_kept_and_idle_ones_are_bounded() {
        let mut routes = Routes::default();
        let busy = routes.find_or_insert("busy");
        routes.count_sent(busy, v1::HoldSeatsRequest::KIND);
        for number in 0..10 * ROUTES_IDLE_MAX {
            let id = format!("p{number}");
            let index = routes.find_or_insert(&id);
            assert_eq!(routes.get(index).map(Route::id), Some(id.as_str()));
            assert_eq!(routes.find_or_insert(&id), index);
        }
        assert!(routes.routes.len() <= ROUTES_IDLE_MAX + 1);
        assert_eq!(routes.find_or_insert("busy"), busy);
        routes.count_answered(busy, v1::HoldSeatsRequest::KIND);
        routes.forget_idle();
        assert!(routes.by_id.is_empty());
    }

    #[test]
    fn a_refused_round_outlives_commands_for_other_performances() {
        let mut routes = Routes::default();
        let refused = routes.find_or_insert("refused");
        let route = routes.get_mut(refused).expect("a route");
        route.enter_round(1);
        route.refuse_round();
        for number in 0..2 * ROUTES_IDLE_MAX {
            routes.find_or_insert(&format!("p{number}"));
        }
        let refused = routes.find_or_insert("refused");
        assert!(routes.get(refused).is_some_and(Route::is_round_refused));
    }

    fn peer(address: &str) -> PerformanceOwner {
        PerformanceOwner::Peer(PeerOwner { address: address.into(), version: ViewVersion::default() })
    }

    fn waiting(number: u64) -> WaitingCommand {
        WaitingCommand { slot: number as u32, number, checked: None, expires_at: Instant::now() }
    }

    fn numbers(found: Option<(PerformanceOwner, Vec<WaitingCommand>)>) -> Option<Vec<u64>> {
        found.map(|(_, waiting)| waiting.iter().map(|command| command.number).collect())
    }

    /// The owner gives a handoff up in the middle of a backlog, and would accept its tail before its head.
    #[test]
    fn a_refused_round_is_refused_to_its_end_and_sent_again_as_a_whole() {
        let mut routes = Routes::default();
        let [sender, owner] = ["sender", "owner"].map(|id| routes.find_or_insert(id));
        let route = routes.get_mut(owner).expect("a route");
        for round in [1, 2] {
            route.enter_round(round);
            assert!(!route.is_round_refused());
            route.refuse_round();
            route.enter_round(round);
            assert!(route.is_round_refused(), "{round}");
        }

        let route = routes.get_mut(sender).expect("a route");
        let PerformanceOwner::Peer(same) = peer("a") else { panic!("it is a peer") };
        route.state = RouteState::Peer(same);
        route.add_undecided(v1::JoinWaitlistRequest::KIND);
        route.search_owner();
        let RouteState::Searching(search) = &mut route.state else { panic!("it looks for the owner") };
        search.push(waiting(1));
        search.record_refusal();
        assert_eq!(numbers(route.take_waiting(peer("a"))), None, "2 is to come back first");
        route.remove_undecided(v1::JoinWaitlistRequest::KIND);
        assert_eq!(numbers(route.take_waiting_if_decided()), Some(vec![1]));
    }

    #[test]
    fn what_was_refused_goes_on_in_its_place_and_after_what_went_before() {
        let mut routes = Routes::default();
        let index = routes.find_or_insert("p");
        let route = routes.get_mut(index).expect("a route");
        // 1, 2 and 3 are with a node. It refuses 1; 4 has come meanwhile.
        (0..3).for_each(|_| route.add_undecided(v1::HoldSeatsRequest::KIND));
        route.search_owner();
        let RouteState::Searching(search) = &mut route.state else { panic!("it looks for the way") };
        search.push(waiting(4));
        search.push(waiting(1));
        route.remove_undecided(v1::HoldSeatsRequest::KIND);
        assert_eq!(numbers(route.take_waiting(peer("b"))), None, "2 and 3 are to come back first");
        route.remove_undecided(v1::HoldSeatsRequest::KIND);
        let RouteState::Searching(search) = &mut route.state else { panic!("it still waits") };
        search.push(waiting(2));
        assert_eq!(numbers(route.take_waiting_if_decided()), None);
        // 3 was decided before the owner changed.
        route.remove_undecided(v1::HoldSeatsRequest::KIND);
        assert_eq!(numbers(route.take_waiting_if_decided()), Some(vec![1, 2, 4]));
        assert_eq!(numbers(route.take_waiting_if_decided()), None, "once");
    }

    #[test]
    fn the_same_way_as_before_needs_no_waiting() {
        let mut routes = Routes::default();
        let index = routes.find_or_insert("p");
        let route = routes.get_mut(index).expect("a route");
        route.state = RouteState::Peer(PeerOwner { address: "a".into(), version: ViewVersion::default() });
        route.add_undecided(v1::HoldSeatsRequest::KIND);
        // Nothing waits for a payment.
        route.add_undecided(v1::PayHoldRequest::KIND);
        route.search_owner();
        assert_eq!(numbers(route.take_waiting(peer("a"))), Some(vec![]));
        route.state = RouteState::Peer(PeerOwner { address: "a".into(), version: ViewVersion::default() });
        route.search_owner();
        assert_eq!(numbers(route.take_waiting(peer("b"))), None);
        route.remove_undecided(v1::HoldSeatsRequest::KIND);
        assert_eq!(numbers(route.take_waiting_if_decided()), Some(vec![]));
    }

    #[test]
    fn nothing_is_decided_ahead_of_a_release() {
        let mut routes = Routes::default();
        let route = routes.find_or_insert("p");
        routes.count_sent(route, v1::ReleaseHoldRequest::KIND);
        routes.count_sent(route, v1::HoldSeatsRequest::KIND);
        let may = |routes: &Routes| routes.get(route).is_some_and(Route::may_look_ahead);
        assert!(!may(&routes));
        routes.count_answered(route, v1::HoldSeatsRequest::KIND);
        assert!(!may(&routes));
        routes.count_answered(route, v1::ReleaseHoldRequest::KIND);
        assert!(may(&routes));
    }
}
