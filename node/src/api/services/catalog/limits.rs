//! The limits of a performance.

use earlybird_engine::{Limits, LimitsOverTime, LongOffers, Millis, Timestamp};
use earlybird_proto::v1;

use crate::api::wire::time::{parse_span, wire_span};
use crate::api::wire::violations::Violations;

const HOUR_MS: u64 = 3_600_000;
const SPAN_MIN: Millis = Millis(1000);
const SPAN_MAX: Millis = Millis(24 * HOUR_MS);
const TOTAL_MAX: Millis = Millis(7 * 24 * HOUR_MS);
/// Not less than the usual time for a buyer of 10,000 seats whose holds live for a week.
const SEAT_TIME_MAX: Millis = Millis(20_000_000 * HOUR_MS);

/// Checks the limits of a performance. Those that are not set get their defaults.
pub(super) fn check_limits(wire: Option<&v1::Limits>, wrong: &mut Violations) -> Limits {
    let mut limits = Limits::default();
    let Some(wire) = wire else { return limits };
    let mut number = |name: &str, given: Option<u32>, min: u32, max: u32, limit: &mut u32| {
        check_number(name, given, min, max, limit, wrong);
    };
    number("seats_per_hold_max", wire.seats_per_hold_max, 1, 100, &mut limits.seats_per_hold_max);
    number("seats_per_buyer_max", wire.seats_per_buyer_max, 1, 10_000, &mut limits.seats_per_buyer_max);
    let entries = &mut limits.waitlist_entries_per_buyer_max;
    number("waitlist_entries_per_buyer_max", wire.waitlist_entries_per_buyer_max, 0, 1000, entries);
    number("waiters_per_seat_max", wire.waiters_per_seat_max, 1, 1_000_000, &mut limits.waiters_per_seat_max);
    number("hold_extensions_max", wire.hold_extensions_max, 0, 1000, &mut limits.hold_extensions_max);
    number("payment_attempts_max", wire.payment_attempts_max, 1, 100, &mut limits.payment_attempts_max);
    check_spans(wire, &mut limits, wrong);
    limits.over_time = LimitsOverTime::usual_for(&limits);
    check_limits_over_time(wire, &mut limits.over_time, wrong);
    limits
}

fn check_number(name: &str, given: Option<u32>, min: u32, max: u32, limit: &mut u32, wrong: &mut Violations) {
    match given {
        Some(value) if !(min..=max).contains(&value) => {
            wrong.add(format!("performance.limits.{name}"), format!("must be {min} to {max}"));
        }
        given => *limit = given.unwrap_or(*limit),
    }
}

fn check_spans(wire: &v1::Limits, limits: &mut Limits, wrong: &mut Violations) {
    let day = "1 second to 24 hours";
    let mut read = |name: &str, given: Option<&prost_types::Duration>, max: Millis, accepted: &str| {
        wrong.check_value(format!("performance.limits.{name}"), parse_span(given?, SPAN_MIN, max, accepted))
    };
    let hold_ttl = read("hold_ttl", wire.hold_ttl.as_ref(), SPAN_MAX, day);
    let offer_ttl = read("offer_ttl", wire.offer_ttl.as_ref(), SPAN_MAX, day);
    let total = read("hold_total_max", wire.hold_total_max.as_ref(), TOTAL_MAX, "1 second to 7 days");

    limits.hold_ttl_ms = hold_ttl.unwrap_or(limits.hold_ttl_ms);
    limits.offer_ttl_ms = offer_ttl.unwrap_or(limits.hold_ttl_ms);
    limits.hold_total_ms_max = total.unwrap_or(Millis(limits.hold_ttl_ms.0 * 2).max(limits.offer_ttl_ms));
    if limits.hold_total_ms_max < limits.hold_ttl_ms {
        wrong.add("performance.limits.hold_total_max", "must not be less than hold_ttl");
    } else if limits.hold_total_ms_max < limits.offer_ttl_ms {
        wrong.add("performance.limits.hold_total_max", "must not be less than offer_ttl");
    }
}

/// A later change of the start passes here again.
pub(super) fn check_long_offers(
    wire: &v1::Performance,
    start: Option<Timestamp>,
    wrong: &mut Violations,
) -> Option<LongOffers> {
    let parsed = parse_span(wire.offer_ttl_max.as_ref()?, SPAN_MIN, SPAN_MAX, "1 second to 24 hours");
    let ttl_ms_max = wrong.check_value("performance.offer_ttl_max", parsed)?.0;
    Some(LongOffers { ttl_ms_max, start_ms: start.map(|start| start.0) })
}

/// Here 0 is accepted everywhere, and means that there is no such limit.
fn check_limits_over_time(wire: &v1::Limits, limits: &mut LimitsOverTime, wrong: &mut Violations) {
    let holds = &mut limits.unpaid_holds_per_day_max;
    check_number("unpaid_holds_per_day_max", wire.unpaid_holds_per_day_max, 0, 1_000_000, holds, wrong);
    let commands = &mut limits.commands_per_minute_max;
    check_number("commands_per_minute_max", wire.commands_per_minute_max, 0, 1_000_000, commands, wrong);

    let mut span = |name: &str, given: Option<&prost_types::Duration>, max, accepted, limit: &mut Millis| {
        let Some(given) = given else { return };
        let read = parse_span(given, Millis(0), max, accepted);
        *limit = wrong.check_value(format!("performance.limits.{name}"), read).unwrap_or(*limit);
    };
    let pause = &mut limits.hold_again_after_ms;
    span("hold_again_after", wire.hold_again_after.as_ref(), Millis(HOUR_MS), "0 seconds to 1 hour", pause);
    let (given, accepted) = (wire.unpaid_seat_time_per_day_max.as_ref(), "0 seconds to 20,000,000 hours");
    let seat_time = &mut limits.unpaid_seat_time_ms_per_day_max;
    span("unpaid_seat_time_per_day_max", given, SEAT_TIME_MAX, accepted, seat_time);
}

/// Writes the limits, with every field set.
pub(super) fn wire_limits(limits: &Limits) -> v1::Limits {
    let span = |span| Some(wire_span(span));
    v1::Limits {
        seats_per_hold_max: Some(limits.seats_per_hold_max),
        seats_per_buyer_max: Some(limits.seats_per_buyer_max),
        waitlist_entries_per_buyer_max: Some(limits.waitlist_entries_per_buyer_max),
        waiters_per_seat_max: Some(limits.waiters_per_seat_max),
        hold_extensions_max: Some(limits.hold_extensions_max),
        hold_ttl: span(limits.hold_ttl_ms),
        offer_ttl: span(limits.offer_ttl_ms),
        hold_total_max: span(limits.hold_total_ms_max),
        payment_attempts_max: Some(limits.payment_attempts_max),
        hold_again_after: span(limits.over_time.hold_again_after_ms),
        unpaid_holds_per_day_max: Some(limits.over_time.unpaid_holds_per_day_max),
        unpaid_seat_time_per_day_max: span(limits.over_time.unpaid_seat_time_ms_per_day_max),
        commands_per_minute_max: Some(limits.over_time.commands_per_minute_max),
    }
}
