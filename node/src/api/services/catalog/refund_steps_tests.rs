//! Refund policies with steps, and the usual Korean one for each hour of 60 days.

use std::sync::Arc;

use earlybird_engine::*;
use earlybird_proto::Reason;
use jiff::ZonedDateTime;
use jiff::civil::{Date, date};
use serde_json::Value;

use super::*;
use crate::api::services::catalog::refunds::{check_refund_policy, wire_refund_policy};

const KOREAN: &str = include_str!("../../../../../venues/refunds-korea.json");
const STANDARD: &str = include_str!("../../../../../venues/refunds-korea-standard.json");
const PRICES_MINOR: [i64; 2] = [150_000, 30_000];
const BOOKING_FEE_MINOR: i64 = 2_000;
const HOUR_MS: u64 = 3_600_000;

fn korean() -> v1::RefundPolicy {
    read_policy(KOREAN)
}

/// An example file, as a client sends it.
fn read_policy(text: &str) -> v1::RefundPolicy {
    let file: Value = serde_json::from_str(text).expect("JSON");
    let number = |value: &Value| value.as_u64().map(|number| number as u32);
    let step = |step: &Value| v1::RefundStep {
        days_after_payment_max: number(&step["days_after_payment_max"]),
        hours_after_payment_max: number(&step["hours_after_payment_max"]).unwrap_or_default(),
        days_before_start_min: number(&step["days_before_start_min"]).unwrap_or_default(),
        fee_basis_points: number(&step["fee_basis_points"]),
        fee_per_seat_minor: step["fee_per_seat_minor"].as_i64(),
        booking_fee_returned: step["booking_fee_returned"].as_bool().unwrap_or_default(),
    };
    let close = &file["close_before_start"];
    v1::RefundPolicy {
        steps: file["steps"].as_array().expect("steps").iter().map(step).collect(),
        close_before_start: close.is_object().then(|| v1::CloseBeforeStart {
            days: number(&close["days"]).expect("days"),
            time: close["time"].as_str().expect("a time").to_owned(),
        }),
        time_zone: file["time_zone"].as_str().expect("a time zone").to_owned(),
        ..Default::default()
    }
}

fn checked(wire: &v1::RefundPolicy, start_time: Option<Timestamp>) -> Result<RefundPolicy, String> {
    let mut wrong = Violations::default();
    let policy = check_refund_policy(Some(wire), start_time, &mut wrong);
    let result = wrong.into_result(Reason::InvalidPerformance);
    result.map(|()| policy).map_err(|status| status.message.into_owned())
}

fn at(time: &ZonedDateTime) -> Timestamp {
    Timestamp(time.timestamp().as_millisecond().cast_unsigned())
}

/// The table as it is printed on tickets: what is kept, or none once nothing goes back any more.
fn printed_fee(paid: &ZonedDateTime, now: &ZonedDateTime, start: &ZonedDateTime) -> Option<i64> {
    let days = |from: Date, to: Date| (to - from).get_days();
    if now.datetime() >= start.date().yesterday().expect("a day before").at(17, 0, 0, 0) {
        return None;
    }
    if now.date() == paid.date() {
        return Some(0);
    }
    let since_payment = days(paid.date(), now.date());
    let kept = |price_minor: i64| match days(now.date(), start.date()) {
        10.. if since_payment <= 7 => 0,
        10.. => (price_minor / 10).min(4_000),
        7..=9 => price_minor / 10,
        3..=6 => price_minor * 2 / 10,
        _ => price_minor * 3 / 10,
    };
    Some(PRICES_MINOR.into_iter().map(|price_minor| kept(price_minor) + BOOKING_FEE_MINOR).sum())
}

/// The same for the consumer dispute standard.
fn standard_fee(paid: &ZonedDateTime, now: &ZonedDateTime, start: &ZonedDateTime) -> Option<i64> {
    let percent = match (start.date() - now.date()).get_days() {
        10.. => 0,
        3.. if at(now).since(at(paid)) <= Millis(24 * HOUR_MS) => 0,
        7.. => 10,
        3.. => 20,
        1.. => 30,
        _ => 90,
    };
    (now < start).then(|| PRICES_MINOR.iter().sum::<i64>() * percent / 100)
}

/// A sale for ever of one seat in each category.
fn sale(refunds: RefundPolicy, refund_step_hours: BTreeMap<u32, u32>) -> State {
    let place = |seat: u32| SeatPlace {
        category: CategoryIndex(seat as u16),
        row: RowIndex(0),
        centre_distance: seat,
        is_for_wheelchair: false,
    };
    let blocks = vec![vec![SeatIndex(0), SeatIndex(1)]];
    let layout = Layout {
        categories: vec!["VIP".into(), "A".into()],
        zones: vec!["floor".into()],
        rows: vec![Row { zone: ZoneIndex(0), front_distance: 0, blocks }],
        seats: vec![place(0), place(1)],
        ..Layout::default()
    };
    let (opens_at, closes_at) = (Timestamp(0), Timestamp(u64::MAX));
    let phase = SalePhase { audience: Audience::General, opens_at, closes_at, waitlist_open: true };
    let settings = Settings {
        phases: vec![phase],
        limits: Limits::default(),
        price_minor_by_category: PRICES_MINOR.into(),
        ticket_types: Vec::new(),
        seat_prices: Vec::new(),
        booking_fee_minor: BOOKING_FEE_MINOR,
        currency: "KRW".into(),
        refunds,
        returns: ReturnPolicy::default(),
        deposit_ttl_ms: None,
        extension: Some(Box::new(TermsExtension { refund_step_hours, ..TermsExtension::default() })),
    };
    State::new(Arc::new(layout), Arc::new(settings))
}

/// Ann buys both seats.
fn buy(state: &mut State, now: Timestamp) {
    let (buyer, hold): (BuyerId, _) = ("ann".into(), HoldId(1));
    let amount_minor = PRICES_MINOR.iter().sum::<i64>() + 2 * BOOKING_FEE_MINOR;
    let seats = [SeatIndex(0), SeatIndex(1)].into_iter().collect();
    for action in [
        Action::Hold { buyer: buyer.clone(), grade: None, seats },
        Action::BeginPayment {
            buyer,
            hold,
            tickets: Box::default(),
            amount_minor,
            payment_key: "key".into(),
            coupon: None,
            reference: None,
            route: None,
        },
        Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() },
    ] {
        let Ok(Decision::Commit(entry)) = decide(state, now, &Command::from(action)) else {
            panic!("the seats are free")
        };
        evolve(state, &entry, &mut Vec::new());
    }
}

#[test]
fn the_korean_table_is_kept_for_each_hour_of_60_days() {
    check_each_hour(&korean(), printed_fee, 60);
}

#[test]
fn the_korean_standard_is_kept_for_each_hour_of_14_days() {
    check_each_hour(&read_policy(STANDARD), standard_fee, 14);
}

/// In Seoul, and where the clocks are set within these days.
fn check_each_hour(
    policy: &v1::RefundPolicy,
    printed_fee: fn(&ZonedDateTime, &ZonedDateTime, &ZonedDateTime) -> Option<i64>,
    days: u8,
) {
    for (name, day) in [("Asia/Seoul", date(2027, 5, 15)), ("America/New_York", date(2027, 3, 20))] {
        let zone = TimeZone::get(name).expect("a time zone");
        let start = day.at(19, 30, 0, 0).to_zoned_datetime(zone.clone()).expect("a time");
        let wire = v1::RefundPolicy { time_zone: name.into(), ..policy.clone() };
        let empty =
            sale(checked(&wire, Some(at(&start))).expect("a good policy"), read_step_hours(Some(&wire)));
        let first =
            day.saturating_sub(Span::new().days(days)).to_zoned_datetime(zone.clone()).expect("a time");
        let hours: Vec<ZonedDateTime> = (0..u64::from(days + 1) * 24)
            .map(|hour| to_calendar(at(&first).plus(Millis(hour * HOUR_MS))).to_zoned_datetime(zone.clone()))
            .collect();
        for (hour, paid) in hours.iter().enumerate().step_by(7) {
            let mut state = empty.clone();
            buy(&mut state, at(paid));
            for now in &hours[hour..] {
                let fee_minor =
                    match state.quote_refund(at(now), &RefundBy::Buyer("ann".into()), OrderId(1), &[]) {
                        Ok(quote) => Some(quote.fee_minor),
                        Err(Rejection::RefundDeadlinePassed { .. }) => None,
                        Err(other) => panic!("{other}"),
                    };
                assert_eq!(fee_minor, printed_fee(paid, now, &start), "paid at {paid}, given back at {now}");
            }
        }
    }
}

#[test]
fn a_policy_with_steps_is_shown_as_it_was_given() {
    let start = date(2027, 5, 15)
        .at(19, 30, 0, 0)
        .to_zoned_datetime(TimeZone::get("Asia/Seoul").expect("a time zone"));
    let start_time = Some(at(&start.expect("a time")));
    let policy = checked(&korean(), start_time).expect("a good policy");
    let closes_at: jiff::Timestamp = "2027-05-14T17:00:00+09:00".parse().expect("a time");
    assert_eq!(policy.closes_at, Some(Timestamp(closes_at.as_millisecond().cast_unsigned())));
    let shown = wire_refund_policy(&policy, false, &Default::default());
    assert_eq!((&shown.steps, &shown.time_zone), (&korean().steps, &korean().time_zone));
    assert_eq!(shown.close_before_start, korean().close_before_start);
    assert_eq!(checked(&shown, start_time), Ok(policy), "what is shown can be sent back");
}

type Change = fn(&mut v1::RefundPolicy);

#[test]
fn what_is_wrong_with_steps_is_named() {
    let refused = |change: Change, start_time| {
        let mut wire = korean();
        change(&mut wire);
        checked(&wire, start_time).expect_err("it is wrong")
    };
    let some = Some(Timestamp(1_900_000_000_000));
    let cases: [(Change, Option<Timestamp>, &str); 10] = [
        (|_| {}, None, "performance.start_time: "),
        (|policy| policy.time_zone = "Seoul".into(), some, "performance.refund_policy.time_zone: "),
        (|policy| policy.time_zone = "Etc/Unknown".into(), some, "performance.refund_policy.time_zone: "),
        (|policy| policy.time_zone.clear(), some, "performance.refund_policy.time_zone: "),
        (
            |policy| policy.steps = vec![v1::RefundStep::default(); 51],
            some,
            "performance.refund_policy.steps: ",
        ),
        (
            |policy| policy.steps[3].fee_basis_points = Some(10_001),
            some,
            "performance.refund_policy.steps[3].fee_basis_points: ",
        ),
        (
            |policy| policy.steps[2].fee_per_seat_minor = Some(-1),
            some,
            "performance.refund_policy.steps[2].fee_per_seat_minor: ",
        ),
        (
            |policy| policy.close_before_start = Some(v1::CloseBeforeStart { days: 1, time: "25:00".into() }),
            some,
            "performance.refund_policy.close_before_start.time: ",
        ),
        (
            |policy| {
                policy.close_before_start = Some(v1::CloseBeforeStart { days: 366, time: "17:00".into() })
            },
            some,
            "performance.refund_policy.close_before_start.days: ",
        ),
        (
            |policy| policy.close_time = Some(prost_types::Timestamp { seconds: 1_800_000_000, nanos: 0 }),
            some,
            "performance.refund_policy.close_time: ",
        ),
    ];
    for (change, start_time, expected) in cases {
        let message = refused(change, start_time);
        assert!(message.starts_with(expected), "{message}");
    }
}
