//! Refund fees that depend on the day, and the calendar of the venue that they are counted by.

use std::collections::BTreeMap;

use earlybird_core::node::Node;
use earlybird_core::runtime::time::{from_calendar, to_calendar};
use earlybird_engine::{
    CloseBeforeStart, LocalClock, RefundFee, RefundSchedule, RefundStep, Timestamp, UtcOffset,
};
use earlybird_persistence::VenueId;
use earlybird_proto::v1;
use jiff::Span;
use jiff::civil::Time;
use jiff::tz::TimeZone;

use crate::api::errors::{Problem, Reason};
use crate::api::wire::time::parse_time_zone;
use crate::api::wire::validate::AMOUNT_MINOR_MAX;
use crate::api::wire::violations::Violations;

const POLICY: &str = "performance.refund_policy";
const STEPS_MAX: usize = 50;
const CLOSE_DAYS_MAX: u32 = 365;
/// From so long before the start until as long after it, changes of the clocks are known.
const CLOCK_SPAN_MS: u64 = 3 * 366 * 24 * 3_600_000;
const TIME_FORM: &str = "%H:%M";

/// Has a refund policy count its days by the clocks of the venue, if that has a time zone: the policy need not name it,
/// and may not name another. Otherwise a policy without a time zone gets that of the seller of the performance `id`.
pub(super) async fn count_days_at_venue(
    node: &Node,
    id: &str,
    performance: &mut v1::Performance,
    venue: &VenueId,
) -> Result<(), Problem> {
    if !performance.refund_policy.as_ref().is_some_and(depends_on_day) {
        return Ok(());
    }
    // Not from the cache: the venue may have got its time zone at another node a moment ago.
    let zone = node.store.venue_changes(venue, venue).await?.pop().map(|changes| changes.time_zone);
    let mut wrong = Violations::default();
    count_days_in_zone(performance, &zone.unwrap_or_default(), &mut wrong);
    count_days_at_seller(performance, &*node.catalog.sellers.find_seller_of(id).await?);
    wrong.into_result(Reason::InvalidPerformance)
}

/// Gives the seller's time zone to a refund policy that needs one, and has none from the caller or the venue.
pub(super) fn count_days_at_seller(performance: &mut v1::Performance, seller: &v1::Seller) {
    let policy = performance.refund_policy.as_mut();
    if let Some(policy) = policy.filter(|policy| depends_on_day(policy) && policy.time_zone.is_empty()) {
        policy.time_zone.clone_from(&seller.time_zone);
    }
}

/// The part of [`count_days_at_venue`] for a venue with this time zone. `zone` is empty if the venue has none.
pub(super) fn count_days_in_zone(performance: &mut v1::Performance, zone: &str, wrong: &mut Violations) {
    let policy = performance.refund_policy.as_mut();
    let Some(policy) = policy.filter(|policy| depends_on_day(policy) && !zone.is_empty()) else { return };
    if policy.time_zone.is_empty() || policy.time_zone.eq_ignore_ascii_case(zone) {
        policy.time_zone = zone.into();
    } else {
        wrong.add(format!("{POLICY}.time_zone"), format!("must be that of the venue, {zone}, or empty"));
    }
}

fn depends_on_day(policy: &v1::RefundPolicy) -> bool {
    !policy.steps.is_empty() || policy.close_before_start.is_some()
}

/// Checks the parts of a refund policy that depend on the day; none if it has none. The second value is when refunds close by them.
pub(super) fn check_schedule(
    wire: &v1::RefundPolicy,
    start_time: Option<Timestamp>,
    wrong: &mut Violations,
) -> (Option<RefundSchedule>, Option<Timestamp>) {
    if !depends_on_day(wire) {
        return (None, None);
    }
    let zone = wrong.check_value(format!("{POLICY}.time_zone"), parse_time_zone(&wire.time_zone));
    let Some(zone) = zone else { return (None, None) };
    let Some(starts_at) = start_time else {
        wrong.add("performance.start_time", "must be set: refunds depend on it");
        return (None, None);
    };
    if wire.steps.len() > STEPS_MAX {
        let what = format!("has {} entries; at most {STEPS_MAX} are possible", wire.steps.len());
        wrong.add(format!("{POLICY}.steps"), what);
        return (None, None);
    }
    let steps = wire.steps.iter().enumerate().map(|(index, step)| check_step(index, step, wrong)).collect();
    let close = wire.close_before_start.as_ref().and_then(|close| check_close(close, wrong));
    let closes_at = close.and_then(|close| closing_time(close, starts_at, &zone));
    let clock =
        LocalClock { time_zone: wire.time_zone.as_str().into(), offsets: utc_offsets(&zone, starts_at) };
    (Some(RefundSchedule { starts_at, steps, clock, close }), closes_at)
}

fn check_step(index: usize, wire: &v1::RefundStep, wrong: &mut Violations) -> RefundStep {
    let path = format!("{POLICY}.steps[{index}]");
    if wire.fee_basis_points.is_some_and(|points| points > RefundFee::BASIS_POINTS_MAX) {
        let accepted = format!("must be at most {}", RefundFee::BASIS_POINTS_MAX);
        wrong.add(format!("{path}.fee_basis_points"), accepted);
    }
    if wire.fee_per_seat_minor.is_some_and(|fee| !(0..=AMOUNT_MINOR_MAX).contains(&fee)) {
        wrong.add(format!("{path}.fee_per_seat_minor"), format!("must be 0 to {AMOUNT_MINOR_MAX}"));
    }
    RefundStep {
        days_after_payment_max: wire.days_after_payment_max,
        days_before_start_min: wire.days_before_start_min,
        basis_points: wire.fee_basis_points,
        per_seat_minor: wire.fee_per_seat_minor,
        returns_booking_fee: wire.booking_fee_returned,
    }
}

fn check_close(wire: &v1::CloseBeforeStart, wrong: &mut Violations) -> Option<CloseBeforeStart> {
    let path = format!("{POLICY}.close_before_start");
    if wire.days > CLOSE_DAYS_MAX {
        wrong.add(format!("{path}.days"), format!("must be at most {CLOSE_DAYS_MAX}"));
        return None;
    }
    let Ok(time) = Time::strptime(TIME_FORM, &wire.time) else {
        wrong.add(format!("{path}.time"), "must be a time of the day such as 17:00");
        return None;
    };
    let minute = 60 * u32::from(time.hour().unsigned_abs()) + u32::from(time.minute().unsigned_abs());
    Some(CloseBeforeStart { days: wire.days, minute })
}

/// The moment at which refunds close, by the calendar of the venue.
fn closing_time(close: CloseBeforeStart, starts_at: Timestamp, zone: &TimeZone) -> Option<Timestamp> {
    let start = to_calendar(starts_at).to_zoned_datetime(zone.clone()).date();
    let midnight = start.saturating_sub(Span::new().days(close.days)).to_datetime(Time::midnight());
    let closes_at =
        midnight.saturating_add(Span::new().minutes(close.minute)).to_zoned_datetime(zone.clone()).ok()?;
    from_calendar(closes_at.timestamp())
}

/// By how much the clocks of a time zone are ahead of UTC, in the years around the start of a performance.
fn utc_offsets(zone: &TimeZone, starts_at: Timestamp) -> Vec<UtcOffset> {
    let from = to_calendar(Timestamp(starts_at.0.saturating_sub(CLOCK_SPAN_MS)));
    let until = to_calendar(Timestamp(starts_at.0.saturating_add(CLOCK_SPAN_MS)));
    let first = UtcOffset { since: Timestamp(0), seconds: zone.to_offset(from).seconds() };
    let changes = zone.following(from).take_while(|change| change.timestamp() <= until);
    let changes = changes.filter_map(|change| {
        Some(UtcOffset { since: from_calendar(change.timestamp())?, seconds: change.offset().seconds() })
    });
    std::iter::once(first).chain(changes).collect()
}

/// The `hours_after_payment_max` of the steps that have one, by position.
pub(super) fn read_step_hours(policy: Option<&v1::RefundPolicy>) -> BTreeMap<u32, u32> {
    let hours = policy.into_iter().flat_map(|policy| &policy.steps).map(|step| step.hours_after_payment_max);
    (0..).zip(hours).filter(|(_, hours)| *hours > 0).collect()
}

pub(super) fn wire_step(step: &RefundStep, hours_after_payment_max: u32) -> v1::RefundStep {
    v1::RefundStep {
        hours_after_payment_max,
        days_after_payment_max: step.days_after_payment_max,
        days_before_start_min: step.days_before_start_min,
        fee_basis_points: step.basis_points,
        fee_per_seat_minor: step.per_seat_minor,
        booking_fee_returned: step.returns_booking_fee,
    }
}

pub(super) fn wire_close(close: CloseBeforeStart) -> v1::CloseBeforeStart {
    let time = format!("{:02}:{:02}", close.minute / 60, close.minute % 60);
    v1::CloseBeforeStart { days: close.days, time }
}

#[cfg(test)]
#[path = "refund_steps_tests.rs"]
mod tests;
