//! While its lane is behind, an actor delays its commands, and sheds new holds that would wait too long.

use std::time::Duration;

use earlybird_engine::{Action, Command, Rejection, SeatIndex, State, decide};
use hashbrown::HashSet;

use super::{ActorState, BATCH_COMMANDS_MAX, BatchOutcome};
use crate::sale::reply::Failure;
use crate::sale::shard::inbox::holds_named_seats;

/// Decided at each tick also while the lane is behind, so that a busy performance cannot starve a quiet one.
pub(super) const COMMANDS_PER_TICK: usize = 16;
/// When a caller may repeat a hold that was shed.
const RETRY_DELAY: Duration = Duration::from_millis(500);

impl ActorState {
    /// How many commands may be decided now, and at least `granted`. Adds the replies to those that are shed to `outcome`.
    pub(super) fn admit_batch(&mut self, state: &State, granted: usize, outcome: &mut BatchOutcome) -> usize {
        self.is_delaying = self.lane.is_behind();
        if !self.is_delaying {
            return BATCH_COMMANDS_MAX;
        }
        if self.lane.is_overloaded(self.shard.count_undecided()) {
            self.shed_holds(state, outcome);
        }
        granted
    }

    /// Refuses the waiting holds. One whose seats stay taken is told so, or its buyer would try again for nothing.
    fn shed_holds(&self, state: &State, outcome: &mut BatchOutcome) {
        let is_retry = |command: &Command| command.request.is_some_and(|stamp| state.has_answered(stamp.id));
        let shed =
            self.shard.inbox.take_normal_if(|command| is_shed_first(&command.action) && !is_retry(command));
        // After the holds were taken, so it has every release that was sent before them.
        let returning = self.find_returning_seats(state);
        let (now, clock_lead) = (self.shard.now(), self.shard.clock_lead());
        for mut queued in shed {
            queued.command.clock_lead = clock_lead;
            let failure = match holds_named_seats(&queued.command.action)
                .then(|| decide(state, now, &queued.command))
            {
                Some(Err(Rejection::SeatTaken(seats)))
                    if !seats.iter().any(|seat| returning.contains(seat)) =>
                {
                    Failure::Rejected(Rejection::SeatTaken(seats))
                }
                _ => Failure::Overloaded { retry_after: RETRY_DELAY },
            };
            outcome.replies.push((queued.reply, Err(failure)));
        }
    }

    /// The seats that waiting releases and refunds may free.
    fn find_returning_seats(&self, state: &State) -> HashSet<SeatIndex> {
        let mut seats = HashSet::new();
        self.shard.inbox.visit_urgent(usize::MAX, |action| match action {
            Action::ReleaseHold { hold, .. } => {
                seats.extend(state.hold(*hold).iter().flat_map(|hold| hold.seats))
            }
            Action::ListForResale { seats: listed, .. } => seats.extend(listed.iter().copied()),
            Action::BeginRefund { order, .. } => {
                if let Some(order) = state.order(*order) {
                    seats.extend(order.lines.seats());
                }
            }
            _ => {}
        });
        seats
    }
}

/// Whether a command is a buyer's new demand for seats, as opposed to a step of a sale that has begun.
fn is_shed_first(action: &Action) -> bool {
    match action {
        Action::Hold { .. }
        | Action::HoldBestAvailable { .. }
        | Action::JoinWaitlist { .. }
        | Action::JoinGroup { .. } => true,
        Action::HoldWithAccess { request, .. } => !request.origin.is_box_office,
        _ => false,
    }
}
