//! Give free seats away. One entry holds them as the box office does, and sells them as an order of zero.

use super::hold::held;
use super::hold_with_access::choose_for_box_office;
use super::leave_waitlist::leave_for_seats;
use super::shape::SeatChoice;
use crate::event::Events;
use crate::{BuyerId, Event, Receipt, Rejection, SeatCharge, State, Timestamp};

/// Complimentary tickets for one guest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Complimentary {
    pub buyer: BuyerId,
    pub seats: SeatChoice,
    /// The id of the allotment to take the seats from; empty for public seats.
    pub allotment: String,
    /// The reason, such as `press`.
    pub note: String,
}

pub(super) fn decide(state: &State, now: Timestamp, gift: &Complimentary) -> Result<Events, Rejection> {
    let listed: Vec<_> = state.listed_seats().collect();
    let (seats, together) = choose_for_box_office(state, now, &gift.allotment, &gift.seats, &listed)?;
    state.require_unlisted(&seats)?;
    let (hold, order) = (state.holds.next_id(), state.next_order());
    let charges = seats.iter().map(|_| SeatCharge::default()).collect();
    let mut events = Events::from([
        held(state, now, &gift.buyer, seats.clone(), together),
        Event::PaymentBegun { order, hold, amount_minor: 0, payment_key: "".into(), coupon: None, charges },
        // This keeps the order from the provider and from reconciliation. No hold lives longer than this deadline.
        Event::SettlementAwaited { order, deadline: now.plus(state.settings().limits.hold_ttl_ms) },
        Event::PaymentConfirmed { order, receipt: Receipt::default() },
    ]);
    events.extend(leave_for_seats(state, &gift.buyer, &seats));
    Ok(events)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::best_available::Wish;
    use crate::testing::*;
    use crate::*;

    fn give(seats: SeatChoice, allotment: &str) -> Action {
        let (buyer, allotment, note) = ("ann".into(), allotment.into(), "press".into());
        Action::IssueComplimentary(Box::new(Complimentary { buyer, seats, allotment, note }))
    }

    fn best(count: u32) -> SeatChoice {
        SeatChoice::Best(Wish { count, category: None, zone: None })
    }

    #[test]
    fn gift_ignores_phases_limits_and_the_booking_fee() {
        let limits = Limits { seats_per_buyer_max: 1, seats_per_hold_max: 1, ..Limits::default() };
        let mut stage = Stage::with(layout(&[&[10]]), Settings { booking_fee_minor: 7, ..settings(limits) });
        stage.now = Timestamp(1);
        stage.must(give(best(5), ""));
        let order = stage.state.order(OrderId(1)).unwrap();
        assert_eq!(
            (order.state, order.amount_minor, order.lines.sold_seats().len()),
            (OrderStateName::Paid, 0, 5)
        );
        let origin = order.origin.unwrap();
        assert_eq!((origin.channel(), &*origin.note), (SalesChannel::Complimentary, "press"));
        assert_eq!(stage.act(give(best(6), "")), Err(Rejection::NotEnoughSeats { free: 5 }));
        assert_eq!(stage.act(give(best(1), "house")), Err(Rejection::AllotmentNotFound));
    }

    #[test]
    fn cancellation_voids_a_gift_in_one_entry() {
        let mut stage = Stage::new(Limits::default());
        stage.must(give(SeatChoice::Named(seats(&[3, 4])), ""));
        stage.must(Action::CancelPerformance);
        stage.must(refund_all(RefundBy::Cancellation, 1));
        assert_eq!(stage.state.order(OrderId(1)).unwrap().state, OrderStateName::Refunded);
        assert_eq!(stage.act(give(best(1), "")), Err(Rejection::PerformanceCancelled));
    }

    #[test]
    fn guest_leaves_the_waitlist_of_a_given_seat() {
        let mut stage = Stage::new(Limits { seats_per_buyer_max: 1, ..Limits::default() });
        stage.hold("ann", &[0]);
        stage.wait("ann", 1);
        stage.must(give(SeatChoice::Named(seats(&[1])), ""));
        assert_eq!(stage.state.counts().waiters, 0);
    }

    #[test]
    fn retry_after_the_idempotency_record_is_gone_gives_no_more_seats() {
        let mut stage = Stage::new(Limits { requests_remembered_max: 0, ..Limits::default() });
        let request = Some(RequestStamp { id: RequestId([1; 16]), fingerprint: 2 });
        let command = Command { request, ..give(best(2), "").into() };
        let Ok(Decision::Commit(entry)) = crate::decide(&stage.state, stage.now, &command) else { panic!() };
        let answer = evolve(&mut stage.state, &entry, &mut Vec::new());
        assert_eq!(answer, Answer::PaymentBegun { order: OrderId(1), amount_minor: 0 });
        assert_eq!(crate::decide(&stage.state, stage.now, &command), Ok(Decision::Replay(answer)));
    }
}
