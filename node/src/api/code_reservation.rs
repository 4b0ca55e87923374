//! Reserves the tickets of an access code for a request, and gives them back if no hold or order has taken them (I16).
//!
//! ```text
//!  reserve in the store ──► the shard decides ──┬─ a hold or an order names the reservation: its entry confirms it
//!                                               ├─ none does: give it back
//!                                               └─ the node crashes, or the client goes away: it lapses
//! ```

use std::sync::Arc;
use std::time::Duration;

use earlybird_core::sale::shard::Shard;
use earlybird_engine::{Action, BuyerId, HoldId, RequestId, SeatChoice, State};
use earlybird_persistence as store;
use tokio::sync::oneshot;

use super::Api;

/// How long a reservation stays pending after the deadline of its request, for the commit of its entry.
const COMMIT_WAIT: Duration = Duration::from_secs(30);

/// The seats that a request takes with the grade of its code.
#[derive(Clone, Copy)]
pub(super) struct CountedSeats {
    tickets: u32,
    /// For a payment, the reservation of its hold.
    covered_by: Option<u64>,
}

impl CountedSeats {
    /// None for an action that takes no seats with its grade.
    pub(super) fn of_action(action: &Action, shard: &Shard) -> Option<Self> {
        let tickets = match action {
            Action::Hold { seats, .. } => seats.len() as u32,
            Action::HoldBestAvailable { count, .. } => *count,
            Action::HoldWithAccess { request, .. } if !request.has_claim && !request.origin.is_box_office => {
                match &request.seats {
                    SeatChoice::Named(seats) => seats.len() as u32,
                    SeatChoice::Best(wish) => wish.count,
                }
            }
            Action::BeginPayment { hold, .. } | Action::BeginOutsidePayment { hold, .. } => {
                return Self::of_payment(*hold, shard);
            }
            _ => return None,
        };
        Some(Self { tickets, covered_by: None })
    }

    /// All seats of the hold count. None if the hold is gone.
    pub(super) fn of_payment(hold: HoldId, shard: &Shard) -> Option<Self> {
        shard.read_state(|state| {
            let tickets = state.hold(hold)?.seats.len() as u32;
            Some(Self { tickets, covered_by: state.code_reservation_of(hold) })
        })
    }
}

/// A reservation whose command has no reply yet.
pub(super) struct PendingReservation {
    pub(super) id: u64,
    pub(super) shard: Arc<Shard>,
    pub(super) buyer: BuyerId,
}

impl PendingReservation {
    fn is_taken(&self, state: &State) -> bool {
        let mut origins = state.orders_of(&self.buyer).filter_map(|order| order.origin);
        state.holds_of(&self.buyer).any(|hold| state.code_reservation_of(hold.hold) == Some(self.id))
            || origins.any(|origin| origin.code_reservations.contains(&self.id))
    }
}

impl Api {
    pub(super) fn describe_reservation(
        &self,
        request: RequestId,
        seats: CountedSeats,
    ) -> store::CodeReservation {
        let (high, low) = uuid::Uuid::new_v4().as_u64_pair();
        store::CodeReservation {
            id: high ^ low,
            request: store::RequestId(request.0),
            tickets: seats.tickets,
            pending_for: self.config.request_timeout + COMMIT_WAIT,
            covered_by: seats.covered_by,
        }
    }

    /// Gives back a reservation that its command has not taken. Call it when the shard cannot decide the command any more. The
    /// state tells, not the reply: a retry succeeds with the reservation of its first attempt. The receiver closes when it is done.
    pub(super) fn settle_reservation(&self, pending: &PendingReservation) -> Option<oneshot::Receiver<()>> {
        let is_taken = pending.shard.read_state(|state| pending.is_taken(state));
        (!is_taken).then(|| self.node.access_codes.give_back_reservation(pending.id))
    }
}
