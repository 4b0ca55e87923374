//! The one rule that bounds holds and payments by the times of the show.
//!
//! - A claim on a listed seat ends by the close of resale, so that its seller has the seat or the money by then (I23).
//! - A claim that can last days ends by the start, unless it began later: a long hold, a deposit, a payment of the business's own
//!   service. An ordinary hold may run past the start, as a sale at the door needs.

use crate::event::Events;
use crate::state::holds::Hold;
use crate::{Action, Event, Millis, OrderId, SeatIndex, Seats, State, Timestamp};

/// The times as an entry leaves them.
struct Cutoffs<'s> {
    state: &'s State,
    start: Option<Timestamp>,
    resale_close: Timestamp,
    newly_listed: Seats,
}

impl<'s> Cutoffs<'s> {
    fn after(state: &'s State, cause: Option<&Event>) -> Self {
        let (start, settings) = match cause {
            Some(Event::TermsChanged { terms }) => (terms.start_time, &terms.settings),
            _ => (state.start_time(), state.settings()),
        };
        let newly_listed =
            if let Some(Event::Listed(listing)) = cause { listing.seat_indexes() } else { Seats::new() };
        Self { state, start, resale_close: settings.resale_closes_at(), newly_listed }
    }

    /// `long_since` is the beginning of a claim that can last days.
    fn of_claim(&self, seats: &[SeatIndex], long_since: Option<Timestamp>) -> Timestamp {
        let start = self.start.filter(|start| long_since.is_some_and(|since| since < *start));
        let is_listed =
            |seat: &SeatIndex| self.state.seller_of(*seat).is_some() || self.newly_listed.contains(seat);
        let close = seats.iter().any(is_listed).then_some(self.resale_close);
        start.into_iter().chain(close).min().unwrap_or(Timestamp(u64::MAX))
    }

    fn of_hold(&self, hold: &Hold) -> Timestamp {
        self.of_claim(&hold.seats, hold.is_long().then_some(hold.created_at))
    }

    /// A payment of the business's own service never ends before its hold.
    fn of_settlement(&self, now: Timestamp, hold: &Hold, began_at: Timestamp) -> Timestamp {
        let lapses_at = self.state.lapses_at(now, hold.deadline).min(self.of_hold(hold));
        self.of_claim(&hold.seats, Some(began_at)).max(lapses_at).max(now)
    }
}

impl State {
    /// The time at which the provider must stop waiting for the buyer's deposit or action.
    #[must_use]
    pub fn payment_cutoff(&self, id: OrderId) -> Option<Timestamp> {
        let order = self.orders.find(id)?;
        let seats = if order.state == crate::OrderStateName::Paying { &order.seats[..] } else { &[] };
        Some(Cutoffs::after(self, None).of_claim(seats, order.deposit_deadline.map(|_| order.began_at)))
    }

    /// The latest deadline to which a hold can be extended.
    pub(super) fn latest_deadline(&self, now: Timestamp, hold: &Hold) -> Timestamp {
        to_deadline(now, now.since(self.hold_time(now)), Cutoffs::after(self, None).of_hold(hold))
    }
}

/// Deadlines leave out the time for which holds have `waited` in a pause.
fn to_deadline(now: Timestamp, waited: Millis, cutoff: Timestamp) -> Timestamp {
    Timestamp(cutoff.max(now).0 - waited.0)
}

/// Whether [`bound_deadlines`] can change the events of an action. It spares an ordinary hold the work.
#[inline]
pub(super) fn may_apply(state: &State, action: &Action) -> bool {
    use Action::{Ballot, BeginOutsidePayment, ChangeTerms, HoldWithAccess, ListForResale, ResumeSale};
    state.handovers.is_some()
        || matches!(
            action,
            HoldWithAccess { .. }
                | Ballot(_)
                | BeginOutsidePayment { .. }
                | ListForResale { .. }
                | ChangeTerms { .. }
                | ResumeSale
        )
}

/// Brings the new deadlines of an entry within their cutoffs, and those that new terms or the end of a pause would put beyond them.
pub(super) fn bound_deadlines(state: &State, now: Timestamp, action: &Action, events: &mut Events) {
    let (cutoffs, waited) = (Cutoffs::after(state, events.first()), now.since(state.hold_time(now)));
    let is_long = match action {
        Action::HoldWithAccess { request, .. } => request.origin.long_until_ms.is_some(),
        action => matches!(action, Action::Ballot(_)),
    };
    let bound = |deadline: Timestamp, seats: &[SeatIndex], is_long: bool| {
        deadline.min(to_deadline(now, waited, cutoffs.of_claim(seats, is_long.then_some(now))))
    };
    let mut paid = None;
    for event in events.iter_mut() {
        match event {
            Event::Held { seats, deadline, .. } => *deadline = bound(*deadline, seats, is_long),
            Event::Offered { seat, deadline, .. } => *deadline = bound(*deadline, &[*seat], false),
            Event::GroupOffered { offer, .. } => {
                offer.deadline_ms = bound(offer.deadline(), &offer.seat_indexes(), false).0
            }
            Event::PaymentBegun { hold, .. } => paid = state.holds.find(*hold),
            Event::SettlementAwaited { deadline, .. } if let Some(hold) = paid => {
                *deadline = cutoffs.of_settlement(now, hold, now).max(hold.deadline).min(*deadline);
            }
            _ => {}
        }
    }
    match action {
        Action::ChangeTerms { .. } => shorten_claims(&cutoffs, now, waited, events),
        Action::ResumeSale => shorten_claims(&cutoffs, now, Millis(0), events),
        _ => {}
    }
}

/// `waited` is the length of a pause that goes on after the entry. In the journal, a new deadline is an extension.
fn shorten_claims(cutoffs: &Cutoffs<'_>, now: Timestamp, waited: Millis, events: &mut Events) {
    let (state, mut shortened) = (cutoffs.state, Vec::new());
    for (_, hold) in state.holds.iter() {
        let cutoff = cutoffs.of_hold(hold).max(now);
        if cutoff < state.lapses_at(now, hold.deadline) && !state.buyers.get(hold.buyer).name.is_nobody() {
            shortened.push((
                hold.id,
                Event::Extended { hold: hold.id, deadline: to_deadline(now, waited, cutoff) },
            ));
        }
        if let Some(order) = hold.paying.and_then(|order| state.order(order.into())) {
            let deadline = cutoffs.of_settlement(now, hold, order.began_at);
            if Some(deadline) < order.settle_by {
                shortened.push((hold.id, Event::SettlementAwaited { order: order.order, deadline }));
            }
        }
    }
    shortened.sort_by_key(|(hold, _)| *hold);
    events.extend(shortened.into_iter().map(|(_, event)| event));
}
