//! Begin to pay a hold. It is not bound to a sale phase: who holds seats may pay for them.

use super::ReservedCoupon;
use super::release_hold::usable_hold;
use crate::charges::apply_coupon;
use crate::event::Events;
use crate::state::holds::Hold;
use crate::{
    Action, Answer, BuyerId, CouponMinimum, Event, HoldId, LimitKind, OrderStateName, PaymentFacts,
    ProviderRoute, Receipt, Rejection, SeatCharge, State, Ticket, Timestamp,
};

/// What the caller sends along with the hold.
pub(super) struct Payment<'c> {
    /// The ticket types that were chosen; a seat without one is an ordinary ticket.
    pub(super) tickets: &'c [Ticket],
    /// The party that chose them.
    pub(super) chooser: crate::Chooser<'c>,
    /// What the caller believes that it costs after the discount, in minor units.
    pub(super) amount_minor: i64,
    /// The provider's key for the payment.
    pub(super) payment_key: &'c str,
    /// The coupon that was reserved for it.
    pub(super) coupon: Option<&'c ReservedCoupon>,
}

/// Where nothing is left to pay, there is nobody to ask: the seats are sold in the same entry.
pub(super) fn decide(
    state: &State,
    now: Timestamp,
    buyer: &BuyerId,
    id: HoldId,
    payment: &Payment<'_>,
) -> Result<Events, Rejection> {
    let hold = usable_hold(state, now, buyer, id)?;
    if matches!(payment.chooser, crate::Chooser::Buyer(_)) && !hold.is_box_office() {
        state.require_bought_places(now, hold.buyer, &hold.seats)?;
    }
    let (charges, amount_minor) = charge(state, hold, payment)?;
    let max = state.settings().limits.payment_attempts_max;
    if state.orders.of_hold(id).count() >= max as usize {
        return Err(Rejection::LimitReached { limit: LimitKind::PaymentAttempts, max: u64::from(max) });
    }
    let max = state.settings().limits.orders_per_buyer_max();
    if state.buyers.get(hold.buyer).orders >= max && !hold.is_box_office() {
        return Err(Rejection::LimitReached { limit: LimitKind::OrdersPerBuyer, max: u64::from(max) });
    }
    let (order, payment_key) = (state.next_order(), payment.payment_key.into());
    let coupon = payment.coupon.map(|coupon| coupon.applied.clone());
    let begun = Event::PaymentBegun { order, hold: id, amount_minor, payment_key, coupon, charges };
    let mut events = Events::from([begun]);
    if amount_minor == 0 {
        events.push(Event::PaymentConfirmed { order, receipt: Receipt::default() });
    }
    Ok(events)
}

/// The answer to a payment whose hold is gone because this very payment has bought its seats: the request was answered before, and is
/// forgotten. With another key it is another payment, and there is nothing left to pay.
pub(super) fn answer_again(state: &State, action: &Action) -> Option<Answer> {
    let (Action::BeginPayment { buyer, hold, payment_key, .. }
    | Action::BeginOutsidePayment { buyer, hold, payment_key, .. }) = action
    else {
        return None;
    };
    let order = state.orders_of_hold(*hold).find(|order| {
        order.state != OrderStateName::Declined && order.buyer == buyer && order.payment_key == &**payment_key
    })?;
    Some(Answer::PaymentBegun { order: order.order, amount_minor: order.amount_minor })
}

/// The minimum spend of the coupon of the payment that these events begin.
#[inline]
pub(super) fn find_coupon_minimum(
    state: &State,
    action: &Action,
    events: &[Event],
) -> Option<Box<CouponMinimum>> {
    let coupon = match action {
        Action::BeginPayment { coupon, .. } | Action::BeginOutsidePayment { coupon, .. } => {
            coupon.as_deref()?
        }
        Action::SellHold(sale) => sale.coupon.as_deref()?,
        _ => return None,
    };
    let Event::PaymentBegun { hold, charges, .. } = events.first()? else { return None };
    let seats = state.hold(*hold)?.seats;
    CouponMinimum::of_payment(&state.layout, coupon, seats, charges).map(Box::new)
}

/// The route and the tax of the order that these events begin; none if it has the default route and no tax.
pub(super) fn find_facts(
    state: &State,
    route: Option<&ProviderRoute>,
    events: &[Event],
) -> Option<Box<PaymentFacts>> {
    let taxes = events.iter().find_map(|event| match event {
        Event::PaymentBegun { hold, charges, .. } => {
            Some(state.terms_in_force.settings_of(*hold).compute_taxes(charges))
        }
        _ => None,
    })?;
    (route.is_some() || !taxes.is_empty()).then(|| Box::new(PaymentFacts { route: route.cloned(), taxes }))
}

/// What the payment is for each seat, and in all. Prices and discounts are the server's; a client's amount is only compared.
fn charge(state: &State, hold: &Hold, payment: &Payment<'_>) -> Result<(Box<[SeatCharge]>, i64), Rejection> {
    let mut charges = state.price_tickets(hold.id, &hold.seats, payment.tickets)?;
    state.terms_in_force.settings_of(hold.id).check_choice(payment.chooser, &hold.seats, &charges)?;
    if let Some(coupon) = payment.coupon {
        apply_coupon(&state.layout, &hold.seats, &mut charges, coupon)?;
    }
    let expected_minor: i64 = charges.iter().map(SeatCharge::paid_minor).sum();
    if payment.amount_minor != expected_minor {
        let discount_minor = payment.coupon.map_or(0, |coupon| coupon.applied.discount_minor);
        let currency = state.settings().currency.clone();
        return Err(Rejection::AmountMismatch { expected_minor, discount_minor, currency });
    }
    Ok((charges, expected_minor))
}

#[cfg(test)]
mod tests {

    use crate::testing::{Stage, coupon, layout, settings};
    use crate::{Action, HoldId, LimitKind, Limits, Millis, OrderId, OrderStateName, Receipt, Rejection};
    use crate::{Decision, decode_entry, decode_snapshot, encode_entry, encode_snapshot, evolve};
    use crate::{SeatCharge, SeatIndex, SeatStatus, Settings, State, Ticket, TicketType};

    fn pay(buyer: &str, hold: HoldId, amount_minor: i64) -> Action {
        Action::BeginPayment {
            buyer: buyer.into(),
            hold,
            tickets: Box::default(),
            amount_minor,
            payment_key: "key".into(),
            coupon: None,
            reference: None,
            route: None,
        }
    }

    fn pay_with_coupon(hold: HoldId, amount_minor: i64, discount_minor: i64) -> Action {
        let coupon = Some(coupon("c-1", discount_minor).into());
        Action::BeginPayment {
            buyer: "ann".into(),
            hold,
            tickets: Box::default(),
            amount_minor,
            payment_key: "key".into(),
            coupon,
            reference: None,
            route: None,
        }
    }

    #[test]
    fn makes_an_order_of_what_the_seats_cost() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[1, 2]);
        stage.pass(Millis(599_999));
        stage.must(pay("ann", hold, 200));
        let order = stage.state.order(OrderId(1)).expect("it was made");
        assert_eq!((order.amount_minor, order.state, order.hold), (200, OrderStateName::Paying, hold));
        assert_eq!(
            (order.lines.seats(), order.lines.sold_seats()),
            (&[SeatIndex(1), SeatIndex(2)][..], &[][..])
        );
        assert_eq!(stage.state.seat_status(SeatIndex(2)), Some(SeatStatus::Paying));
        assert_eq!(stage.act(pay("ann", hold, 200)), Err(Rejection::PaymentInProgress(OrderId(1))));
    }

    fn pay_with_reference(hold: HoldId, text: &str) -> Action {
        let mut action = pay("ann", hold, 100);
        if let Action::BeginPayment { reference, .. } = &mut action {
            *reference = Some(text.into());
        }
        action
    }

    #[test]
    fn reference_survives_the_journal_and_a_snapshot() {
        let mut stage = Stage::new(Limits::default());
        stage.buy("ben", &[2]);
        let hold = stage.hold("ann", &[1]);
        let Ok(Decision::Commit(entry)) = stage.decide(pay_with_reference(hold, "주문-7")) else {
            panic!()
        };
        let stored = decode_entry(&encode_entry(&entry)).expect("it was just written");
        evolve(&mut stage.state, &stored, &mut Vec::new());
        stage.must(Action::ConfirmPayment { order: OrderId(2), receipt: Receipt::default() });

        let snapshot =
            decode_snapshot(&encode_snapshot(&stage.state.snapshot())).expect("it was just written");
        let (layout, terms) = (layout(&[&[10]]).into(), settings(Limits::default()).into());
        let restored = State::restore(layout, terms, snapshot).expect("it is consistent");
        for state in [&stage.state, &restored] {
            assert_eq!(
                state.orders().map(|order| order.reference).collect::<Vec<_>>(),
                [None, Some("주문-7")]
            );
        }
    }

    #[test]
    fn payment_without_a_reference_has_no_extension() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[1]);
        let Ok(Decision::Commit(entry)) = stage.decide(pay("ann", hold, 100)) else { panic!() };
        assert_eq!(entry.extension, None);
    }

    /// A database that was restored from a backup has forgotten them, and others have not.
    #[test]
    fn numbers_that_are_left_out_never_come() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[1]);
        stage.must(pay("ann", hold, 100));
        for (buyer, seat, first) in [("ben", 2, 1_000), ("cat", 3, 1_001), ("dan", 4, 5_000)] {
            stage.state.number_orders_from(OrderId(first));
            let hold = stage.hold(buyer, &[seat]);
            stage.must(pay(buyer, hold, 100));
            stage.must(Action::ConfirmPayment { order: OrderId(first), receipt: Receipt::default() });
        }
        let state = &stage.state;
        let from = |first| state.orders_from(OrderId(first)).map(|order| order.order.0).collect::<Vec<_>>();
        assert_eq!(from(0), [1, 1_000, 1_001, 5_000]);
        assert_eq!(
            [from(2), from(1_001), from(5_001)],
            [vec![1_000, 1_001, 5_000], vec![1_001, 5_000], vec![]]
        );
        assert!([0, 2, 999, 1_002, 4_999, 5_001].iter().all(|&id| state.order(OrderId(id)).is_none()));
        let snapshot = decode_snapshot(&encode_snapshot(&state.snapshot())).expect("it was encoded");
        let restored = State::restore(state.layout.clone(), state.settings().clone().into(), snapshot);
        assert!(restored.expect("it is consistent") == *state);
    }

    #[test]
    fn only_compares_the_amount_of_the_client() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[1, 2]);
        let currency = "KRW".into();
        let mismatch = Rejection::AmountMismatch { expected_minor: 200, discount_minor: 0, currency };
        assert_eq!(stage.act(pay("ann", hold, 199)), Err(mismatch));
        assert_eq!(stage.act(pay("ben", hold, 200)), Err(Rejection::NotHolder));
        assert_eq!(stage.act(pay("ann", HoldId(2), 200)), Err(Rejection::HoldNotFound));
    }

    /// I4.
    #[test]
    fn is_too_late_at_the_deadline() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[1]);
        stage.pass(Millis(600_000));
        assert_eq!(stage.act(pay("ann", hold, 100)), Err(Rejection::HoldExpired));
    }

    #[test]
    fn knows_when_a_sum_is_too_large() {
        let mut settings = settings(Limits::default());
        settings.price_minor_by_category = vec![i64::MAX];
        let mut stage = Stage::with(layout(&[&[10]]), settings);
        let hold = stage.hold("ann", &[1, 2]);
        assert_eq!(stage.act(pay("ann", hold, 0)), Err(Rejection::AmountOverflow));
    }

    #[test]
    fn takes_the_discount_off_the_price() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[1, 2]);
        let currency = "KRW".into();
        let mismatch = Rejection::AmountMismatch { expected_minor: 150, discount_minor: 50, currency };
        assert_eq!(stage.act(pay_with_coupon(hold, 200, 50)), Err(mismatch));
        for wrong in [-1, 201, i64::MIN, i64::MAX] {
            let invalid = Rejection::InvalidDiscount { discount_minor: wrong, price_minor: 200 };
            assert_eq!(stage.act(pay_with_coupon(hold, 0, wrong)), Err(invalid));
        }
        stage.must(pay_with_coupon(hold, 150, 50));
        let order = stage.state.order(OrderId(1)).expect("it was made");
        assert_eq!(order.coupon.map(|coupon| (&*coupon.coupon, coupon.discount_minor)), Some(("c-1", 50)));
        assert_eq!((order.amount_minor, order.state), (150, OrderStateName::Paying));
    }

    #[test]
    fn sells_at_once_where_nothing_is_left_to_pay() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[1, 2]);
        assert_eq!(stage.must(pay_with_coupon(hold, 0, 200)).len(), 2);
        let order = stage.state.order(OrderId(1)).expect("it was made");
        assert_eq!((order.amount_minor, order.state), (0, OrderStateName::Paid));
        assert_eq!(stage.state.seat_status(SeatIndex(2)), Some(SeatStatus::Sold));
    }

    /// A child's ticket at 50 and an ordinary one at 100, with a fee of 7 for each.
    #[test]
    fn each_seat_costs_what_its_ticket_does() {
        let child = TicketType { name: "child".into(), price_minor_by_category: vec![Some(50)] };
        let (ticket_types, booking_fee_minor) = (vec![child], 7);
        let settings = Settings { ticket_types, booking_fee_minor, ..settings(Limits::default()) };
        let mut stage = Stage::with(layout(&[&[10]]), settings);
        let hold = stage.hold("ann", &[1, 2]);
        let pay = |tickets: &[(u32, &str)], amount_minor, coupon| {
            let ticket = |&(seat, ticket_type): &(u32, &str)| Ticket {
                seat: SeatIndex(seat),
                ticket_type: ticket_type.into(),
            };
            let (tickets, payment_key) = (tickets.iter().map(ticket).collect(), "key".into());
            Action::BeginPayment {
                buyer: "ann".into(),
                hold,
                tickets,
                amount_minor,
                payment_key,
                coupon,
                reference: None,
                route: None,
            }
        };
        let unknown = Rejection::TicketTypeUnknown { seat: SeatIndex(1), ticket_type: "dog".into() };
        let currency = "KRW".into();
        for (tickets, expected) in [
            (&[(1, "dog")][..], unknown),
            (&[(3, "child")][..], Rejection::SeatNotInOrder([SeatIndex(3)].into())),
            (&[(1, "child"), (1, "")][..], Rejection::DuplicateSeat(SeatIndex(1))),
            (&[][..], Rejection::AmountMismatch { expected_minor: 214, discount_minor: 0, currency }),
        ] {
            assert_eq!(stage.act(pay(tickets, 164, None)), Err(expected));
        }
        // A coupon takes nothing off the booking fee.
        let too_much = Rejection::InvalidDiscount { discount_minor: 151, price_minor: 150 };
        assert_eq!(stage.act(pay(&[(2, "child")], 13, Some(coupon("c", 151).into()))), Err(too_much));
        stage.must(pay(&[(2, "child")], 134, Some(coupon("c", 30).into())));
        let order = stage.state.order(OrderId(1)).expect("it was made");
        let charge = |ticket_type: &str, price_minor, discount_minor| SeatCharge {
            ticket_type: ticket_type.into(),
            price_minor,
            fee_minor: 7,
            discount_minor,
        };
        let charges: Vec<_> = order.lines.iter().map(|line| line.charge.into_owned()).collect();
        assert_eq!(charges, [charge("", 100, 20), charge("child", 50, 10)]);
    }

    /// Seat 2 costs 300, and the others 100. Each has a fee of 7.
    #[test]
    fn coupon_discounts_the_most_expensive_seats_and_waives_their_fees() {
        let seat_prices = vec![(SeatIndex(2), crate::SeatPrice::Amount(300))];
        let settings = Settings { seat_prices, booking_fee_minor: 7, ..settings(Limits::default()) };
        let mut stage = Stage::with(layout(&[&[10]]), settings);
        let hold = stage.hold("ann", &[1, 2, 3]);
        let pay = |amount_minor, discount_minor| {
            let mut action = pay_with_coupon(hold, amount_minor, discount_minor);
            if let Action::BeginPayment { coupon: Some(coupon), .. } = &mut action {
                (coupon.seats_max, coupon.waives_booking_fee) = (2, true);
            }
            action
        };
        let too_much = Rejection::InvalidDiscount { discount_minor: 401, price_minor: 400 };
        assert_eq!(stage.act(pay(106, 401)), Err(too_much));
        stage.must(pay(467, 40));
        let order = stage.state.order(OrderId(1)).expect("it was made");
        let parts = order.lines.iter().map(|line| (line.charge.discount_minor, line.charge.fee_minor));
        assert_eq!(parts.collect::<Vec<_>>(), [(10, 0), (30, 0), (0, 7)]);
    }

    /// I13: each declined payment leaves an order behind.
    #[test]
    fn is_limited_in_attempts() {
        let mut stage = Stage::new(Limits { payment_attempts_max: 2, ..Limits::default() });
        let hold = stage.hold("ann", &[1]);
        for order in [1, 2] {
            stage.must(pay("ann", hold, 100));
            stage.must(Action::DeclinePayment { order: OrderId(order), reason: "no cover".into() });
        }
        let reached = Rejection::LimitReached { limit: LimitKind::PaymentAttempts, max: 2 };
        assert_eq!(stage.act(pay("ann", hold, 100)), Err(reached));
    }

    /// I13: it is no way out to hold other seats.
    #[test]
    fn is_limited_for_a_buyer_over_all_holds() {
        let limits = Limits { payment_attempts_max: 1, seats_per_buyer_max: 3, ..Limits::default() };
        let mut stage = Stage::new(limits);
        for order in 1..=3 {
            let hold = stage.hold("ann", &[order as u32]);
            stage.must(pay("ann", hold, 100));
            stage.must(Action::DeclinePayment { order: OrderId(order), reason: "no cover".into() });
            stage.must(Action::ReleaseHold { buyer: "ann".into(), hold });
        }
        let hold = stage.hold("ann", &[4]);
        let reached = Rejection::LimitReached { limit: LimitKind::OrdersPerBuyer, max: 3 };
        assert_eq!(stage.act(pay("ann", hold, 100)), Err(reached));
    }
}
