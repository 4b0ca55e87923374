//! What buyers get back. How much that is of an order, `refund_quote.rs` tells.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{InvalidSetup, Timestamp};

const DAY_S: i64 = 24 * 3_600;
const HOUR_MS: u64 = 3_600_000;

/// What a buyer may give back, until when and at what cost. An administrator is not bound by it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefundPolicy {
    /// Whether buyers may refund at all.
    pub buyers_may_refund: bool,
    /// First moment at which they may not any more; none for never.
    pub closes_at: Option<Timestamp>,
    /// What is kept of what was paid.
    pub fee: RefundFee,
    /// What is kept instead on some days. None in a journal of an older form than 4.
    pub schedule: Option<RefundSchedule>,
}

impl Default for RefundPolicy {
    /// Everything back, at any time.
    fn default() -> Self {
        Self { buyers_may_refund: true, closes_at: None, fee: RefundFee::BasisPoints(0), schedule: None }
    }
}

/// What is kept of what was paid for the seats of a refund; never more than was paid for them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RefundFee {
    /// So many ten-thousandths of it, rounded down.
    BasisPoints(u32),
    /// So much for each seat, in minor units: refunding seats one by one costs the same as together.
    PerSeatMinor(i64),
}

impl RefundPolicy {
    pub(crate) fn check(&self) -> Result<(), InvalidSetup> {
        self.fee.check()?;
        self.schedule.as_ref().map_or(Ok(()), RefundSchedule::check)
    }
}

impl RefundFee {
    /// All of it, in basis points.
    pub const BASIS_POINTS_MAX: u32 = 10_000;

    fn check(self) -> Result<(), InvalidSetup> {
        match self {
            Self::BasisPoints(points) if points > Self::BASIS_POINTS_MAX => {
                Err(InvalidSetup(format!("a refund fee of {points} basis points is more than all").into()))
            }
            Self::PerSeatMinor(fee) if fee < 0 => {
                Err(InvalidSetup(format!("the refund fee of {fee} a seat is negative").into()))
            }
            Self::BasisPoints(_) | Self::PerSeatMinor(_) => Ok(()),
        }
    }
}

/// Refund fees that depend on the day, as they are printed on tickets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefundSchedule {
    /// When the performance starts: the days before it are counted from there.
    pub starts_at: Timestamp,
    /// The first that fits counts. If none does, [`RefundPolicy::fee`] counts.
    pub steps: Vec<RefundStep>,
    pub clock: LocalClock,
    /// What [`RefundPolicy::closes_at`] was made from, so that it can follow another start; none if it was named itself.
    pub close: Option<CloseBeforeStart>,
}

/// What is kept on some of the days. Of the price of a seat, without its booking fee, it is the lower of both fees, and nothing if there is
/// none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefundStep {
    /// The step fits until so many days after the day of payment; none for no end.
    pub days_after_payment_max: Option<u32>,
    /// The step fits until so many days before the day of the performance. 0 has no end.
    pub days_before_start_min: u32,
    /// So many ten-thousandths of what was paid for the seat, rounded down.
    pub basis_points: Option<u32>,
    /// So much for the seat, in minor units.
    pub per_seat_minor: Option<i64>,
    pub returns_booking_fee: bool,
}

/// A time of the day, so many days before the day of the performance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CloseBeforeStart {
    pub days: u32,
    /// Counted from midnight.
    pub minute: u32,
}

/// How the clocks at the venue run beside UTC. It is a part of the terms, since a replay must not depend on a later list of time zones.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LocalClock {
    /// Name of the time zone, for people.
    pub time_zone: Box<str>,
    /// The oldest first, which holds for all earlier times as well. At least one.
    pub offsets: Vec<UtcOffset>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UtcOffset {
    pub since: Timestamp,
    /// By how much the clocks are ahead of UTC.
    pub seconds: i32,
}

impl RefundSchedule {
    /// The step that counts for a refund at `now` of what was paid at `paid_at`. `hours` is [`crate::Settings::refund_step_hours`].
    pub(crate) fn find_step(
        &self,
        now: Timestamp,
        paid_at: Timestamp,
        hours: &BTreeMap<u32, u32>,
    ) -> Option<&RefundStep> {
        let today = self.clock.day_of(now);
        let (since_payment, until_start) =
            (today - self.clock.day_of(paid_at), self.clock.day_of(self.starts_at) - today);
        let found = (0..).zip(&self.steps).find(|(position, step)| {
            step.days_after_payment_max.is_none_or(|max| since_payment <= i64::from(max))
                && hours.get(position).is_none_or(|max| now.since(paid_at).0 <= u64::from(*max) * HOUR_MS)
                && i64::from(step.days_before_start_min) <= until_start.max(0)
        });
        found.map(|(_, step)| step)
    }

    pub(crate) fn check(&self) -> Result<(), InvalidSetup> {
        for step in &self.steps {
            let basis_points = step.basis_points.map(RefundFee::BasisPoints);
            let per_seat = step.per_seat_minor.map(RefundFee::PerSeatMinor);
            basis_points.into_iter().chain(per_seat).try_for_each(RefundFee::check)?;
        }
        if self.clock.offsets.is_empty() {
            return Err(InvalidSetup("the clocks at the venue are not known".into()));
        }
        Ok(())
    }
}

impl LocalClock {
    /// The number of the calendar day at the venue.
    fn day_of(&self, at: Timestamp) -> i64 {
        let begun = self.offsets.partition_point(|offset| offset.since <= at);
        let offset = self.offsets.get(begun.saturating_sub(1)).map_or(0, |offset| offset.seconds);
        ((at.0 / 1_000).cast_signed() + i64::from(offset)).div_euclid(DAY_S)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY_MS: u64 = 24 * 3_600_000;

    /// Nine hours ahead of UTC, and ten from the fifth day on: the days change at 15:00 and at 14:00 of UTC.
    #[test]
    fn days_are_those_at_the_venue() {
        let offset = |day: u64, hours| UtcOffset { since: Timestamp(day * DAY_MS), seconds: hours * 3_600 };
        let clock =
            LocalClock { time_zone: "Asia/Somewhere".into(), offsets: vec![offset(1, 9), offset(5, 10)] };
        let hour = |day: u64, hour: u64| Timestamp(day * DAY_MS + hour * 3_600_000);
        for (at, expected) in
            [(hour(0, 14), 0), (hour(0, 15), 1), (hour(4, 15), 5), (hour(5, 13), 5), (hour(5, 14), 6)]
        {
            assert_eq!(clock.day_of(at), expected, "{at:?}");
        }
        let step = |days_after_payment_max, days_before_start_min, basis_points| RefundStep {
            days_after_payment_max,
            days_before_start_min,
            basis_points,
            per_seat_minor: None,
            returns_booking_fee: true,
        };
        let steps = vec![step(Some(0), 0, None), step(None, 2, Some(1))];
        let schedule = RefundSchedule { starts_at: hour(4, 10), steps, clock, close: None };
        let found =
            |now, paid_at| schedule.find_step(now, paid_at, &BTreeMap::new()).map(|step| step.basis_points);
        assert_eq!(found(hour(3, 14), hour(2, 15)), Some(None), "on the day of payment");
        assert_eq!(found(hour(2, 14), hour(1, 0)), Some(Some(1)), "two days before");
        assert_eq!(found(hour(2, 15), hour(1, 0)), None, "a day before");
    }
}
