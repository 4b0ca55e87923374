//! The refund policy of a performance, and how long it waits for deposits to virtual accounts.

use std::collections::BTreeMap;

use earlybird_engine::{Millis, RefundFee, RefundPolicy, Timestamp};
use earlybird_proto::v1::{self, refund_policy::Fee};

use super::refund_steps::{check_schedule, wire_close, wire_step};
use crate::api::wire::time::{parse_span, parse_time, wire_time};
use crate::api::wire::validate::AMOUNT_MINOR_MAX;
use crate::api::wire::violations::Violations;

const CLOSE_TIME: &str = "performance.refund_policy.close_time";
const DEPOSIT_TTL_MIN: Millis = Millis(60_000);
const DEPOSIT_TTL_MAX: Millis = Millis(30 * 24 * 3_600_000);

/// Checks the refund policy of a performance that starts at `start_time`. Without a policy, buyers get everything back until
/// then.
pub(super) fn check_refund_policy(
    wire: Option<&v1::RefundPolicy>,
    start_time: Option<Timestamp>,
    wrong: &mut Violations,
) -> RefundPolicy {
    let Some(wire) = wire else { return RefundPolicy { closes_at: start_time, ..RefundPolicy::default() } };
    let (schedule, scheduled_end) = check_schedule(wire, start_time, wrong);
    let closes_at = match &wire.close_time {
        Some(time) => {
            let given = wrong.check_value(CLOSE_TIME, parse_time(time));
            // What is shown can be sent back: there it is the same.
            if scheduled_end.is_some() && given.is_some() && given != scheduled_end {
                wrong.add(CLOSE_TIME, "must be the time that close_before_start gives, or be left unset");
            }
            given
        }
        None => scheduled_end.or(start_time),
    };
    let fee = check_fee(wire.fee, wrong);
    RefundPolicy { buyers_may_refund: !wire.buyers_forbidden, closes_at, fee, schedule }
}

fn check_fee(wire: Option<Fee>, wrong: &mut Violations) -> RefundFee {
    match wire {
        None => RefundFee::BasisPoints(0),
        Some(Fee::FeeBasisPoints(points)) => {
            if points > RefundFee::BASIS_POINTS_MAX {
                let accepted = format!("must be at most {}", RefundFee::BASIS_POINTS_MAX);
                wrong.add("performance.refund_policy.fee_basis_points", accepted);
            }
            RefundFee::BasisPoints(points)
        }
        Some(Fee::FeePerSeatMinor(fee)) => {
            if !(0..=AMOUNT_MINOR_MAX).contains(&fee) {
                let accepted = format!("must be 0 to {AMOUNT_MINOR_MAX}");
                wrong.add("performance.refund_policy.fee_per_seat_minor", accepted);
            }
            RefundFee::PerSeatMinor(fee)
        }
    }
}

/// Checks the time for a deposit to a virtual account. Without it, the performance accepts no virtual accounts.
pub(super) fn check_deposit_ttl(
    wire: Option<&prost_types::Duration>,
    wrong: &mut Violations,
) -> Option<Millis> {
    let ttl = parse_span(wire?, DEPOSIT_TTL_MIN, DEPOSIT_TTL_MAX, "1 minute to 30 days");
    wrong.check_value("performance.deposit_ttl", ttl)
}

pub(super) fn wire_refund_policy(
    policy: &RefundPolicy,
    remaining_seats_must_qualify: bool,
    step_hours: &BTreeMap<u32, u32>,
) -> v1::RefundPolicy {
    let schedule = policy.schedule.as_ref();
    let steps = schedule.map_or(&[][..], |schedule| &schedule.steps);
    v1::RefundPolicy {
        buyers_forbidden: !policy.buyers_may_refund,
        close_time: policy.closes_at.map(wire_time),
        fee: Some(match policy.fee {
            RefundFee::BasisPoints(points) => Fee::FeeBasisPoints(points),
            RefundFee::PerSeatMinor(fee) => Fee::FeePerSeatMinor(fee),
        }),
        remaining_seats_must_qualify: Some(remaining_seats_must_qualify),
        steps: (0..)
            .zip(steps)
            .map(|(at, step)| wire_step(step, step_hours.get(&at).copied().unwrap_or(0)))
            .collect(),
        close_before_start: schedule.and_then(|schedule| schedule.close).map(wire_close),
        time_zone: schedule.map(|schedule| schedule.clock.time_zone.to_string()).unwrap_or_default(),
    }
}
