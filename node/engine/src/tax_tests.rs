use earlybird_text::money::all_currencies;
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};

use crate::testing::{Stage, coupon, layout, settings};
use crate::*;

fn taxed(price_minor: i64, rates: &[(&str, u32)]) -> Settings {
    let rates = rates
        .iter()
        .map(|&(name, basis_points)| TaxRate { name: name.into(), basis_points, basis_point_tenths: 0 })
        .collect();
    let tax = Some(TaxTerms { rates, ..TaxTerms::default() });
    let extension = Some(Box::new(TermsExtension { tax, ..TermsExtension::default() }));
    Settings { price_minor_by_category: vec![price_minor], extension, ..settings(Limits::default()) }
}

fn terms_of(settings: &mut Settings) -> &mut TaxTerms {
    settings.extension.as_mut().unwrap().tax.as_mut().unwrap()
}

/// Pays a hold of ann, with a child's ticket for each of `children`.
fn pay(stage: &mut Stage, hold: HoldId, children: &[u32], discount_minor: i64) -> OrderId {
    let child = |seat: &u32| Ticket { seat: SeatIndex(*seat), ticket_type: "child".into() };
    let tickets: Box<TicketChoice> = children.iter().map(child).collect();
    let charges =
        stage.state.price_tickets(hold, stage.state.hold(hold).unwrap().seats, &tickets.tickets).unwrap();
    let amount_minor = charges.iter().map(SeatCharge::paid_minor).sum::<i64>() - discount_minor;
    let (buyer, coupon) = ("ann".into(), (discount_minor > 0).then(|| coupon("c", discount_minor).into()));
    let payment_key = "key".into();
    stage.must(Action::BeginPayment {
        buyer,
        hold,
        tickets,
        amount_minor,
        payment_key,
        coupon,
        reference: None,
        route: None,
    });
    let order = stage.state.last_order();
    if amount_minor > 0 {
        stage.must(Action::ConfirmPayment { order, receipt: Receipt::default() });
    }
    order
}

fn list(taxes: &[LineTax]) -> Vec<(u32, &str, i64, i64)> {
    taxes.iter().map(|tax| (tax.line, &*tax.rate, tax.gross_minor, tax.tax_minor)).collect()
}

#[test]
fn tax_is_rounded_half_up_for_each_line() {
    for (price_minor, basis_points, seats, expected) in [
        (10_000, 1_900, &[0][..], 1_597),
        (10_000, 1_900, &[0, 1, 2, 3, 4], 7_985),
        (55_000, 1_000, &[0], 5_000),
        (3, 2_000, &[0], 1),
        (2, 2_000, &[0], 0),
        (i64::MAX, 10_000, &[0], i64::MAX / 2 + 1),
    ] {
        let mut stage = Stage::with(layout(&[&[10]]), taxed(price_minor, &[("VAT", basis_points)]));
        let hold = stage.hold("ann", seats);
        let order = pay(&mut stage, hold, &[], 0);
        assert_eq!(
            stage.state.order(order).unwrap().taxes.iter().map(|tax| tax.tax_minor).sum::<i64>(),
            expected
        );
    }
}

#[test]
fn kept_fee_is_taken_from_the_booking_fee_first() {
    let mut settings =
        Settings { booking_fee_minor: 119, ..taxed(1_070, &[("reduced", 700), ("standard", 1_900)]) };
    terms_of(&mut settings).fee_rate = "standard".into();
    let mut stage = Stage::with(layout(&[&[10]]), settings);
    let hold = stage.hold("ann", &[4, 5]);
    let order = pay(&mut stage, hold, &[], 0);
    let order = stage.state.order(order).unwrap();
    let returned = |fee_minor| order.compute_returned_taxes(&[SeatIndex(5)], fee_minor);
    assert_eq!(list(&returned(0)), [(1, "reduced", 1_070, 70), (1, "standard", 119, 19)]);
    assert_eq!(list(&returned(119)), [(1, "reduced", 1_070, 70), (1, "standard", 0, 0)]);
    assert_eq!(list(&returned(226)), [(1, "reduced", 963, 63), (1, "standard", 0, 0)]);
}

#[test]
fn hold_keeps_its_rates_and_an_order_without_any_records_none() {
    let mut stage = Stage::new(Limits::default());
    let mut holds = vec![stage.hold("ann", &[0])];
    for (revision, basis_points) in [(1, 0), (2, 2_500)] {
        let settings = taxed(100, &[("VAT", basis_points)]);
        let terms = Box::new(Terms { revision, display_name: "Carmen".into(), start_time: None, settings });
        stage.must(Action::ChangeTerms { terms, assumes_no_buyers: false });
        holds.push(stage.hold("ann", &[revision as u32]));
    }
    for (hold, expected) in holds.into_iter().zip([&[][..], &[(0, "VAT", 100, 0)], &[(0, "VAT", 100, 20)]]) {
        let order = pay(&mut stage, hold, &[], 0);
        assert_eq!(list(stage.state.order(order).unwrap().taxes), expected);
    }
    let snapshot = decode_snapshot(&encode_snapshot(&stage.state.snapshot())).unwrap();
    let restored =
        State::restore(layout(&[&[10]]).into(), settings(Limits::default()).into(), snapshot).unwrap();
    assert!(restored == stage.state);
}

/// Refunds every seat of random orders, with random fees and an exchange in between.
#[test]
fn tax_of_lines_refunds_and_kept_fees_adds_up_in_every_currency() {
    let mut random = StdRng::seed_from_u64(57);
    let currencies: Vec<_> = all_currencies().collect();
    assert!(currencies.len() > 150);
    for (currency, decimals) in currencies.iter().cycle().take(10 * currencies.len()) {
        let price_max = 10_i64.pow(decimals + random.random_range(0..6));
        let rates =
            ["a", "b", "c"].map(|name| (name, random.random_range(0..3) * random.random_range(0..=5_000)));
        let mut settings = taxed(random.random_range(1..=price_max), &rates);
        settings.currency = currency.as_str().into();
        settings.booking_fee_minor = random.random_range(0..=price_max / 3);
        let price_minor_by_category = vec![Some(random.random_range(0..=price_max))];
        settings.ticket_types = vec![TicketType { name: "child".into(), price_minor_by_category }];
        terms_of(&mut settings).rate_by_ticket_type = [("child".into(), "b".into())].into();
        terms_of(&mut settings).fee_rate = ["", "a", "c"][random.random_range(0..3)].into();
        let discount_minor = random.random_range(0..=settings.price_minor_by_category[0]);
        let mut stage = Stage::with(layout(&[&[10]]), settings);
        let hold = stage.hold("ann", &[0, 1, 2, 3, 4]);
        let order = pay(&mut stage, hold, &[1, 3], discount_minor);
        let pairs = vec![(SeatIndex(1), SeatIndex(9))];
        stage.must(Action::ExchangeSeats(Box::new(SeatSwap { buyer: None, grade: None, order, pairs })));
        while let left @ [_, ..] = stage.state.order(order).unwrap().lines.sold_seats() {
            let seats = Seats::from(&left[random.random_range(0..left.len())..]);
            let paid_minor = stage
                .state
                .quote_refund(stage.now, &RefundBy::Admin { fee_minor: 0 }, order, &seats)
                .unwrap()
                .paid_minor;
            let by = RefundBy::Admin { fee_minor: random.random_range(0..=paid_minor) };
            stage.must(Action::BeginRefund {
                by,
                order,
                seats,
                note: "".into(),
                to_account: false,
                confirmed_minor: None,
            });
            if let Some(refund) = stage.state.pending_refund_of(order) {
                stage.must(Action::CompleteRefund { refund });
            }
        }
        check_sums(&stage.state, order);
    }
}

fn check_sums(state: &State, order: OrderId) {
    let order = state.order(order).unwrap();
    let sum_gross = |taxes: &[LineTax]| taxes.iter().map(|tax| tax.gross_minor).sum::<i64>();
    assert_eq!(sum_gross(order.taxes), order.amount_minor, "{order:?}");
    let mut kept = order.taxes.to_vec();
    for refund in state.refunds_of(order.order) {
        let returned = order.taxes_of_refund(&refund);
        assert_eq!(sum_gross(&returned), refund.amount_minor, "{order:?}");
        for part in returned {
            assert!((0..=part.gross_minor).contains(&part.tax_minor), "{part:?}");
            let is_same =
                |tax: &&mut LineTax| (tax.line, tax.is_booking_fee) == (part.line, part.is_booking_fee);
            let line = kept.iter_mut().find(is_same).unwrap();
            line.gross_minor -= part.gross_minor;
            line.tax_minor -= part.tax_minor;
        }
    }
    assert_eq!(sum_gross(&kept), order.fees_minor, "{order:?}");
    for tax in kept.iter().chain(order.taxes) {
        let rate = f64::from(tax.basis_points) / 10_000.0;
        let exact = tax.gross_minor as f64 * rate / (1.0 + rate);
        assert!((tax.tax_minor as f64 - exact).abs() < 0.500_01, "{tax:?}");
    }
}
