//! I3, I14, and the orders table.

use earlybird_engine::{
    Entry, Event, Form, OrderId, OrderStateName, Receipt, RefundFee, RefundId, RefundPolicy, RefundReason,
    SeatCharge, Settings, Terms, TicketType, Timestamp,
};
use earlybird_persistence as store;
use earlybird_persistence::{ChargeDetails, OrderDetails, OrderRow, RefundDetails, Seat, UnixMillis};

use super::script_for_tests::*;
use crate::audit::findings::Findings;
use crate::audit::journal::finish_replay;
use crate::audit::orders_table::OrdersTable;
use crate::audit::rule::Rule;

#[test]
fn a_payment_charges_what_the_seats_cost() {
    let mut script = Script::new();
    script.hold("ann", &[1, 2]).entry([begun(1, 1, 199)]);
    // Told by the ledger and by the engine.
    script.assert_violates(Rule::Money, 2, "199 for seats that cost 200 less 0");
}

#[test]
fn a_discount_is_part_of_the_price() {
    // Told by the ledger and by the engine, which also finds that nothing comes of a charge of less than nothing.
    for (amount_minor, discount_minor, count, text) in
        [(200, 50, 2, "200 for seats"), (250, -50, 2, "less -50"), (-50, 250, 3, "less 250")]
    {
        let mut script = Script::new();
        script.hold("ann", &[1, 2]).entry([begun_with("c", discount_minor, begun(1, 1, amount_minor))]);
        script.assert_violates(Rule::Money, count, text);
    }
    let mut script = Script::new();
    script.hold("ann", &[1, 2]).entry([begun_with("c", 50, begun(1, 1, 150))]).assert_clean();
}

#[test]
fn a_payment_outside_binds_the_seats_at_least_as_long_as_its_hold() {
    for (early_ms, is_clean) in [(0, true), (1, false)] {
        let mut script = Script::new();
        let deadline = Timestamp(BEGINNING + 1_000 - early_ms);
        let awaited = Event::SettlementAwaited { order: OrderId(1), deadline };
        script.hold("ann", &[1]).entry([begun(1, 1, 100), awaited]);
        if is_clean {
            script.pass(1_000).entry([declined(1, true)]).assert_clean();
        } else {
            script.assert_violates(Rule::HoldInTime, 1, "before its hold lapses");
        }
    }
}

/// I14.
#[test]
fn a_coupon_is_used_by_one_order_at_a_time() {
    let mut script = Script::new();
    script.hold("ann", &[1]).entry([begun_with("c", 50, begun(1, 1, 50))]);
    script.entry([declined(1, false)]).entry([begun_with("c", 50, begun(2, 1, 50))]).assert_clean();
    script.hold("ben", &[2]).entry([begun_with("c", 50, begun(3, 2, 50))]);
    script.assert_violates(Rule::Coupons, 1, "coupon c of order 3 is used by order 2");
}

/// The same payment, which also says what each of two seats is charged.
fn charged(payment: Event, prices: [i64; 2], discounts: [i64; 2]) -> Event {
    let Event::PaymentBegun { order, hold, amount_minor, payment_key, coupon, .. } = payment else {
        panic!("{payment:?} is none")
    };
    let charge = |(price_minor, discount_minor)| SeatCharge {
        ticket_type: "".into(),
        price_minor,
        fee_minor: 0,
        discount_minor,
    };
    let charges = prices.into_iter().zip(discounts).map(charge).collect();
    Event::PaymentBegun { order, hold, amount_minor, payment_key, coupon, charges }
}

/// What each seat is charged has to be its price, and the discount has to be given once.
#[test]
fn charges_of_seats_are_their_prices_less_the_discount() {
    let begun_with_charges = |prices: [i64; 2], discounts: [i64; 2]| {
        let mut script = Script::new();
        let begun = charged(begun_with("c", 50, begun(1, 1, 150)), prices, discounts);
        script.hold("ann", &[1, 2]).entry([begun]);
        script
    };
    begun_with_charges([100, 100], [50, 0]).assert_clean();
    for (prices, discounts) in [([100, 90], [50, 0]), ([100, 100], [50, 10]), ([100, 100], [110, -60])] {
        begun_with_charges(prices, discounts).assert_violates(Rule::Money, 2, "with 50 off are charged");
    }
    let refund = refund_of(1, 1, &[1], (50, 0), RefundReason::Admin);
    let paid = Event::PaymentConfirmed { order: OrderId(1), receipt: Receipt::default() };
    begun_with_charges([100, 100], [50, 0]).entry([paid]).entry([refund]).assert_clean();
}

/// A child's ticket costs half, and each ticket has a booking fee.
#[test]
fn tickets_are_charged_as_the_price_list_has_them() {
    let child = TicketType { name: "child".into(), price_minor_by_category: vec![Some(50)] };
    let settings = Settings { ticket_types: vec![child], booking_fee_minor: 7, ..(*settings()).clone() };
    let terms = Terms { revision: 1, display_name: "Carmen".into(), start_time: None, settings };
    let bought = |charges: [(&str, i64, i64); 2]| {
        let mut script = Script::new();
        script.entry([Event::TermsChanged { terms: Box::new(terms.clone()) }]).hold("ann", &[1, 2]);
        let Event::PaymentBegun { order, hold, amount_minor, payment_key, coupon, .. } = begun(1, 1, 164)
        else {
            panic!("it is one")
        };
        let charge = |(ticket_type, price_minor, fee_minor): (&str, i64, i64)| SeatCharge {
            ticket_type: ticket_type.into(),
            price_minor,
            fee_minor,
            discount_minor: 0,
        };
        let charges = charges.map(charge).into();
        script.entry([Event::PaymentBegun { order, hold, amount_minor, payment_key, coupon, charges }]);
        script
    };
    bought([("child", 50, 7), ("", 100, 7)]).assert_clean();
    for wrong in [[("child", 50, 14), ("", 100, 0)], [("child", 100, 7), ("", 50, 7)]] {
        bought(wrong).assert_violates(Rule::Money, 2, "are charged");
    }
}

#[test]
fn fee_is_waived_only_by_a_ticket_type_or_a_coupon() {
    let child = TicketType { name: "child".into(), price_minor_by_category: vec![Some(100)] };
    let mut settings = Settings { ticket_types: vec![child], booking_fee_minor: 7, ..(*settings()).clone() };
    let rules = earlybird_engine::TicketRules { waives_booking_fee: true, ..Default::default() };
    settings.add_ticket_rules("child", rules);
    let terms = Terms { revision: 1, display_name: "Carmen".into(), start_time: None, settings };
    let bought = |ticket_type: &str, fee_minor: i64, has_coupon: bool| {
        let mut event = begun(1, 1, 100 + fee_minor);
        if let Event::PaymentBegun { charges, .. } = &mut event {
            *charges = [SeatCharge {
                ticket_type: ticket_type.into(),
                price_minor: 100,
                fee_minor,
                discount_minor: 0,
            }]
            .into();
        }
        let mut script = Script::new();
        script.entry([Event::TermsChanged { terms: Box::new(terms.clone()) }]).hold("ann", &[1]);
        script.entry([if has_coupon { begun_with("c", 0, event) } else { event }]);
        script
    };
    bought("child", 0, false).assert_clean();
    bought("", 0, true).assert_clean();
    for (ticket_type, fee_minor, has_coupon) in [("", 0, false), ("", 3, true), ("child", 7, false)] {
        let found = violations(finish_replay(bought(ticket_type, fee_minor, has_coupon).replay(), None));
        let [(Rule::Money, examples)] = &found[..] else { panic!("{found:?}") };
        assert!(examples[0].contains("are charged"), "{examples:?}");
    }
}

/// Three seats would share unevenly; two at 150 do not, and the fee is a tenth.
#[test]
fn a_refund_is_what_was_paid_for_its_seats_less_the_fee_of_the_policy() {
    let bought = || {
        let mut script = Script::new();
        script.hold("ann", &[1, 2]).entry([begun_with("c", 50, begun(1, 1, 150))]);
        script
            .entry([Event::PaymentConfirmed { order: OrderId(1), receipt: Receipt::default() }])
            .assert_clean();
        script
    };
    let refund = |shares, reason| refund_of(1, 1, &[1], shares, reason);
    bought().entry([refund((68, 7), RefundReason::Buyer)]).assert_clean();
    bought().entry([refund((70, 5), RefundReason::Admin)]).assert_clean();
    for (shares, reason) in [
        ((75, 0), RefundReason::Buyer),
        ((100, 0), RefundReason::Admin),
        ((75, 0), RefundReason::PerformanceCancelled),
        ((75, 0), RefundReason::DepositReverted),
    ] {
        bought().entry([refund(shares, reason)]).assert_violates(Rule::Money, 1, "refund 1 gives");
    }
    let negative = refund((80, -5), RefundReason::Admin);
    bought().entry([negative]).assert_violates(Rule::Money, 2, "refund 1 gives 80 back and keeps -5");
}

/// A child's ticket costs less than the fee, of which the other seat pays nothing. In releases of form 4 it did.
#[test]
fn the_fee_for_a_seat_is_no_more_than_was_paid_for_it() {
    let child = TicketType { name: "child".into(), price_minor_by_category: vec![Some(50)] };
    let refunds = RefundPolicy { fee: RefundFee::PerSeatMinor(60), ..RefundPolicy::default() };
    let settings = Settings { ticket_types: vec![child], refunds, ..(*settings()).clone() };
    let terms = Terms { revision: 1, display_name: "Carmen".into(), start_time: None, settings };
    let charge = |(ticket_type, price_minor): (&str, i64)| SeatCharge {
        ticket_type: ticket_type.into(),
        price_minor,
        fee_minor: 0,
        discount_minor: 0,
    };
    let refunded_in = |form, shares| {
        let mut script = Script::new();
        script.entry([Event::TermsChanged { terms: Box::new(terms.clone()) }]).hold("ann", &[1, 2]);
        let mut begun = begun(1, 1, 150);
        if let Event::PaymentBegun { charges, .. } = &mut begun {
            *charges = [("child", 50), ("", 100)].map(charge).into();
        }
        let paid = Event::PaymentConfirmed { order: OrderId(1), receipt: Receipt::default() };
        script.entry([begun]).entry([paid]);
        script.entry([refund_of(1, 1, &[1, 2], shares, RefundReason::Buyer)]);
        let last = script.records.len() - 1;
        script.records[last] = record(&Entry { form, ..entry_of(&script, last) }, 1);
        script
    };
    for (form, shares) in [(Form::V5, (40, 110)), (Form::V4, (40, 110)), (Form::V4, (30, 120))] {
        refunded_in(form, shares).assert_clean();
    }
    refunded_in(Form::V5, (30, 120)).assert_violates(Rule::Money, 1, "refund 1 gives");
}

#[test]
fn refunds_and_fees_add_up_to_what_was_charged() {
    let mut script = Script::new();
    script.buy("ann", &[1, 2], 1);
    script.entry([refund_of(1, 1, &[1], (90, 10), RefundReason::Buyer)]).entry([refunded(1, 1)]);
    script
        .entry([refund_of(2, 1, &[2], (0, 0), RefundReason::DepositReverted), refunded(2, 1)])
        .assert_clean();
    let mut short = Script::new();
    short.buy("ann", &[1, 2], 1).entry([refund_of(1, 1, &[], (150, 0), RefundReason::Admin)]);
    short.assert_violates(Rule::Money, 2, "refund 1 is of seats that order 1 has not");
}

#[test]
fn money_that_comes_late_gets_the_seats_or_goes_back() {
    let late = || {
        let mut script = Script::new();
        script.hold("ann", &[1]).entry([begun(1, 1, 100)]).pass(1_000).entry([declined(1, true)]);
        script
    };
    let sold = Event::LateSold { order: OrderId(1), receipt: Receipt::default() };
    late().entry([sold.clone()]).assert_clean();
    let mut over = late();
    over.hold("ann", &[3, 4]).entry([sold.clone()]);
    over.assert_violates(Rule::Limits, 1, "order 1 is paid late, and its buyer ann has 3 seats");
    late().hold("ben", &[1]).entry([sold]).assert_violates(Rule::OneClaim, 1, "seat 1 is held by hold 2");
    let back = |shares| refund_of(1, 1, &[], shares, RefundReason::LateCapture);
    late().hold("ben", &[1]).entry([back((100, 0))]).entry([refunded(1, 1)]).assert_clean();
    late().entry([back((90, 10))]).assert_violates(Rule::Money, 1, "refund 1 gives");
}

#[test]
fn nothing_is_sold_of_a_cancelled_performance() {
    let mut script = Script::new();
    script.hold("ann", &[1]).hold("ben", &[2]).entry([begun(1, 2, 100)]).join("cat", 1);
    script.entry([Event::PerformanceCancelled]).assert_clean();
    script.entry([declined(1, true)]).assert_clean();
    script.hold("dan", &[3]).assert_violates(Rule::Journal, 1, "the performance was cancelled before");
}

#[test]
fn a_deposit_is_awaited_for_as_long_as_the_performance_allows() {
    let mut script = Script::new();
    script.hold("ann", &[1]).entry([begun(1, 1, 100)]);
    let awaited = |ms| Event::DepositAwaited { order: OrderId(1), deadline: Timestamp(BEGINNING + ms) };
    script.entry([awaited(3_000)]).assert_clean();
    script.entry([awaited(3_001)]).assert_violates(Rule::Limits, 1, "order 1 may be paid until 1003001");
}

#[test]
fn a_refund_is_of_seats_of_the_order_and_settled_once() {
    let mut script = Script::new();
    script.buy("ann", &[1, 2], 1).entry([refund_begun(1, 1, &[1])]).assert_clean();
    let mut foreign = Script::new();
    foreign.buy("ann", &[1, 2], 1).entry([refund_begun(1, 1, &[3])]);
    foreign.assert_violates(Rule::Money, 2, "refund 1 is of seats that order 1 has not");
    script.entry([refunded(1, 1)]).assert_clean();
    script.entry([refunded(1, 1)]);
    script.assert_violates(Rule::Money, 1, "refund 1 of order 1 is settled, and is not pending");
}

#[test]
fn an_order_that_is_not_paid_is_not_refunded() {
    let mut script = Script::new();
    script.hold("ann", &[1]).entry([begun(1, 1, 100)]).entry([refund_begun(1, 1, &[1])]);
    script.assert_violates(Rule::Money, 3, "order 1 is being paid, where it should be paid");
}

/// Compares this table with the journal of one order, paid in entry 3 and refunded by half in entry 5.
#[track_caller]
fn check(rows: &[OrderRow], last_sequence: u64, expected: Option<&str>) {
    let mut script = Script::new();
    let paid = Event::PaymentConfirmed { order: OrderId(1), receipt: Receipt::default() };
    script.hold("ann", &[1, 2]).entry([charged(begun(1, 1, 200), [100, 100], [0, 0])]).entry([paid]);
    script.entry([refund_begun(1, 1, &[1])]).entry([refunded(1, 1)]).assert_clean();
    let replay = script.replay();
    let mut findings = Findings::new();
    let mut table = OrdersTable::new(&replay.ledger, "KRW", last_sequence);
    rows.iter().for_each(|row| table.compare_row(row, &mut findings));
    table.report_missing(&mut findings);
    let check = &findings.into_checks()[Rule::OrdersTable as usize];
    match expected {
        None => assert_eq!(check.violations, 0, "{check:?}"),
        Some(text) => assert!(check.violations == 1 && check.examples[0].contains(text), "{check:?}"),
    }
}

/// Two seats at 100 each, and a refund of one.
fn details() -> OrderDetails {
    let charge = ChargeDetails {
        category: "standard".into(),
        entry_number: None,
        ticket_type: "".into(),
        price_minor: 100,
        fee_minor: 0,
        discount_minor: 0,
        exchanged: None,
    };
    let refund = RefundDetails {
        taxes: Vec::new(),
        refund: 1,
        seats: vec![1],
        amount_minor: 100,
        fee_minor: 0,
        reason: "ADMIN".into(),
        note: "".into(),
        state: "COMPLETED".into(),
        failure: "".into(),
        began_at_ms: BEGINNING,
        settled_at_ms: Some(BEGINNING),
    };
    OrderDetails {
        paid_at_ms: Some(BEGINNING),
        charges: vec![charge.clone(), charge],
        refunds: vec![refund],
        ..OrderDetails::default()
    }
}

fn row() -> OrderRow {
    OrderRow {
        performance: "carmen".into(),
        order: store::OrderId(1),
        buyer: "ann".into(),
        state: "PARTIALLY_REFUNDED".into(),
        amount_minor: 200,
        refunded_minor: 100,
        currency: "KRW".into(),
        seats: vec![Seat(1), Seat(2)],
        payment_key: Some("key".into()),
        reference: None,
        created_at: UnixMillis(BEGINNING),
        updated_at: UnixMillis(BEGINNING),
        sequence: store::Sequence(5),
        hold: store::HoldId(1),
        seats_left: vec![Seat(2)],
        decline_reason: None,
        details: details(),
    }
}

#[test]
fn the_orders_table_has_the_orders_of_the_journal() {
    check(&[row()], 5, None);
    check(&[], 5, Some("order 1 is not in the table"));
    check(
        &[row(), OrderRow { order: store::OrderId(2), ..row() }],
        5,
        Some("order 2 of entry 5 is in the table alone"),
    );
    check(&[row(), row()], 5, Some("in the table alone"));
}

#[test]
fn an_order_that_changed_since_is_not_compared() {
    check(&[OrderRow { state: "REFUNDED".into(), sequence: store::Sequence(6), ..row() }], 5, None);
    check(&[row(), OrderRow { order: store::OrderId(2), sequence: store::Sequence(6), ..row() }], 5, None);
}

#[test]
fn every_column_is_compared() {
    let wrong = [
        OrderRow { buyer: "ben".into(), ..row() },
        OrderRow { state: "PAID".into(), ..row() },
        OrderRow { amount_minor: 100, ..row() },
        OrderRow { refunded_minor: 200, ..row() },
        OrderRow { currency: "EUR".into(), ..row() },
        OrderRow { seats: vec![Seat(1)], ..row() },
        OrderRow { payment_key: None, ..row() },
        OrderRow { reference: Some("A-1".into()), ..row() },
        OrderRow { created_at: UnixMillis(1), ..row() },
        OrderRow { updated_at: UnixMillis(1), ..row() },
        OrderRow { sequence: store::Sequence(4), ..row() },
        OrderRow { hold: store::HoldId(2), ..row() },
        OrderRow { seats_left: vec![Seat(1), Seat(2)], ..row() },
        OrderRow { decline_reason: Some("no".into()), ..row() },
        OrderRow { details: OrderDetails::default(), ..row() },
        OrderRow { details: OrderDetails { coupon: Some("1".into()), ..details() }, ..row() },
        OrderRow { details: OrderDetails { discount_minor: 1, ..details() }, ..row() },
        OrderRow { details: OrderDetails { fees_minor: 1, ..details() }, ..row() },
        OrderRow { details: OrderDetails { deposit_deadline_ms: Some(1), ..details() }, ..row() },
        OrderRow { details: OrderDetails { settle_by_ms: Some(1), ..details() }, ..row() },
        OrderRow { details: OrderDetails { channel: Some("COMPLIMENTARY".into()), ..details() }, ..row() },
        OrderRow { details: OrderDetails { allotment: "house".into(), ..details() }, ..row() },
        OrderRow { details: OrderDetails { captured_late: true, ..details() }, ..row() },
    ];
    for row in wrong {
        check(&[row], 5, Some("order 1 is OrderRecord"));
    }
}

/// A report would have it in another month, or in another category.
#[test]
fn what_reports_are_made_of_is_compared() {
    let with = |change: fn(&mut OrderDetails)| {
        let mut row = row();
        change(&mut row.details);
        row
    };
    let wrong = [
        with(|details| details.paid_at_ms = Some(1)),
        with(|details| details.paid_at_ms = None),
        with(|details| details.charges[0].category = "vip".into()),
        with(|details| {
            details.charges[0].price_minor += 1;
            details.charges[1].price_minor -= 1;
        }),
        with(|details| details.refunds[0].seats = vec![2]),
        with(|details| details.refunds[0].reason = "BUYER".into()),
        with(|details| details.refunds[0].began_at_ms = 1),
        with(|details| details.refunds[0].settled_at_ms = Some(1)),
    ];
    for row in wrong {
        check(&[row], 5, Some("order 1 is OrderRecord"));
    }
    // A release of form 2 wrote it.
    let old = with(|details| {
        details.paid_at_ms = None;
        details.charges.clear();
    });
    check(&[old], 5, None);
}

#[test]
fn a_refused_refund_leaves_the_order_paid() {
    let mut script = Script::new();
    let failed = Event::RefundFailed { refund: RefundId(1), order: OrderId(1), reason: "no".into() };
    script.buy("ann", &[1], 1).entry([refund_begun(1, 1, &[1])]).entry([failed]).assert_clean();
    let replay = script.replay();
    assert_eq!(replay.ledger.orders().map(|order| order.state).collect::<Vec<_>>(), [OrderStateName::Paid]);
}

/// Its order is not the first that there is, but has the number of a later one.
#[test]
fn a_service_of_the_business_may_pay_what_it_has_refused() {
    let order = OrderId(7);
    let awaited = Event::SettlementAwaited { order, deadline: Timestamp(BEGINNING + 1_000) };
    let paid = Event::PaymentConfirmed { order, receipt: Receipt::default() };
    let failed = Event::RefundFailed { refund: RefundId(1), order, reason: "no".into() };
    let mut script = Script::new();
    script.hold("ann", &[1]).entry([begun(7, 1, 100), awaited]).entry([paid]);
    script.entry([refund_begun(1, 7, &[1])]).entry([failed]).entry([refunded(1, 7)]).assert_clean();
}

#[test]
fn report_that_counts_another_sum_than_the_journal_is_found() {
    let mut script = Script::new();
    let paid = Event::PaymentConfirmed { order: OrderId(1), receipt: Receipt::default() };
    script.hold("ann", &[1, 2]).entry([charged(begun(1, 1, 200), [100, 100], [0, 0])]).entry([paid]);
    script.entry([refund_begun(1, 1, &[1])]).entry([refunded(1, 1)]);
    let replay = script.replay();
    let violations = |kept_by_reports: fn(&OrderRow) -> i128| {
        let (mut table, mut findings) = (OrdersTable::new(&replay.ledger, "KRW", 5), Findings::new());
        table.kept_by_reports = Some(kept_by_reports);
        table.compare_row(&row(), &mut findings);
        findings.into_checks()[Rule::OrdersTable as usize].violations
    };
    assert_eq!((violations(|_| 100), violations(|_| 0)), (0, 1));
}
