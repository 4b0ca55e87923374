//! `remaining_seats_must_qualify`.

use earlybird_engine::*;

use super::rule::Rule;
use super::script_for_tests::*;

fn set_option(script: &mut Script, remaining_seats_must_qualify: bool) {
    let extension =
        TermsExtension { remaining_seats_must_qualify, exchanges_max: 1, ..TermsExtension::default() };
    let settings = Settings { extension: Some(Box::new(extension)), ..Settings::clone(&settings()) };
    let terms = Terms { revision: 1, display_name: "".into(), start_time: None, settings };
    script.entry([Event::TermsChanged { terms: Box::new(terms) }]);
}

#[test]
fn buyer_keeps_no_companion_seat_alone() {
    let [old_seats, new_seats] = [2, 5].map(|seat| indices(&[seat]).into_boxed_slice());
    let exchanged = Event::SeatsExchanged { order: OrderId(1), old_seats, new_seats, is_box_office: false };
    for event in [refund_of(1, 1, &[2], (90, 10), RefundReason::Buyer), exchanged] {
        let [mut without, with] = [false, true].map(|is_set| {
            let mut script = Script::with_companion();
            set_option(&mut script, is_set);
            script.hold("ann", &[1, 2]).entry([pay(0)]).entry([confirmed()]).entry([event.clone()]);
            script
        });
        without.assert_clean();
        with.assert_violates(Rule::Allotments, 1, "keeps companion seat 1");
    }
}

/// Pays for two seats, with a discount on the first.
fn pay(discount_minor: i64) -> Event {
    let charge = |discount_minor| SeatCharge { price_minor: 100, discount_minor, ..SeatCharge::default() };
    Event::PaymentBegun {
        order: OrderId(1),
        hold: HoldId(1),
        amount_minor: 200 - discount_minor,
        payment_key: "key".into(),
        coupon: (discount_minor > 0).then(|| CouponUse { coupon: "1".into(), discount_minor }),
        charges: [charge(discount_minor), charge(0)].into(),
    }
}

fn confirmed() -> Event {
    Event::PaymentConfirmed { order: OrderId(1), receipt: Receipt::default() }
}

#[test]
fn buyer_keeps_no_discount_below_the_minimum_spend() {
    let [mut met, missed] = [100, 200].map(|spend_minor| {
        let mut script = Script::new();
        set_option(&mut script, true);
        script.hold("ann", &[1, 2]).entry([pay(100)]);
        let minimum = CouponMinimum { spend_minor, counted: vec![0, 1], discounted: vec![0] };
        let extension =
            EntryExtension { coupon_minimum: Some(Box::new(minimum)), ..EntryExtension::default() };
        script.records[2] =
            record(&Entry { extension: Some(Box::new(extension)), ..entry_of(&script, 2) }, 1);
        script.entry([confirmed()]).entry([refund_of(1, 1, &[2], (90, 10), RefundReason::Buyer)]);
        script
    });
    met.assert_clean();
    missed.assert_violates(Rule::Money, 1, "below the minimum of 200");
}

#[test]
fn companion_seat_is_not_bought_beside_a_held_place() {
    let mut script = Script::with_companion();
    set_option(&mut script, true);
    script.hold("ann", &[2]).buy("ann", &[1], 1);
    script.assert_violates(Rule::Allotments, 1, "without a paid wheelchair place");
}
