//! Decides in each tick which ready buyers get a turn, and how many numbers are called. `docs/internals/waiting-room.md` explains the
//! formulas.

use std::collections::BTreeMap;
use std::time::Duration;

use earlybird_persistence::PerformanceId;

use super::lines::{READY_MAX, ReadyLines};

/// At full pace, a performance admits one buyer per seat in so many ticks.
const PACE_TICKS: f64 = 600.0;
/// Free seats per seat that the choosing buyers will want.
const COVER: f64 = 2.0;
/// A ready line should last for so many ticks.
const READY_TICKS: f64 = 20.0;
/// The forecast allows for this multiple of the numbers that the seats have needed so far.
const FORECAST_MARGIN: u64 = 3;
/// An admitted buyer without a hold counts as choosing for so many ticks.
pub(super) const CHOOSING_TICKS: u32 = 60;

/// The inventory of a performance that is on sale.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Supply {
    pub seats: u32,
    pub free: u32,
    pub held: u32,
    pub has_open_waitlist: bool,
    /// Includes buyers whose admission is under way.
    pub choosing: u32,
    pub holds: u64,
    pub seats_in_holds: u64,
}

impl Supply {
    fn pace(&self) -> f64 {
        (f64::from(self.seats) / PACE_TICKS).max(1.0)
    }

    /// Whether an admitted buyer would find only waitlists.
    pub(super) fn is_for_waitlist(&self) -> bool {
        self.free == 0 && self.has_open_waitlist
    }

    /// The further buyers that the free seats can take. Held seats may be free soon, so they limit the buyers for the waitlists: a
    /// crowd of admitted buyers would race for them.
    fn places(&self) -> f64 {
        let seats = match self.held {
            _ if !self.is_for_waitlist() => self.free,
            0 => return f64::INFINITY,
            held => held,
        };
        // Ten imagined holds of 2.5 seats steady the first measurements.
        let seats_per_hold = (self.seats_in_holds + 25) as f64 / (self.holds + 10) as f64;
        ((f64::from(seats) / (COVER * seats_per_hold)).ceil() - f64::from(self.choosing)).max(0.0)
    }

    fn vacancies(&self) -> f64 {
        self.pace().min(self.places())
    }
}

#[derive(Debug, Default, PartialEq)]
pub(super) struct TickPlan {
    /// The arrivals that get a turn. They are removed from the lines already.
    pub turns: BTreeMap<PerformanceId, Vec<u32>>,
    /// How many further numbers to call.
    pub calls: u32,
}

/// Carries fractions of admissions from one tick to the next.
#[derive(Debug, Default)]
pub(super) struct AdmissionController {
    credits: BTreeMap<PerformanceId, f64>,
    cap_credit: f64,
}

impl AdmissionController {
    /// Plans a tick for the performances that admit. `cap_per_minute` is 0 for no cap, and `elapsed` is the time since the last tick.
    pub(super) fn plan_tick(
        &mut self,
        dates: &[(PerformanceId, Supply)],
        lines: &mut ReadyLines,
        cap_per_minute: u32,
        elapsed: Duration,
    ) -> TickPlan {
        let cap = (cap_per_minute > 0).then(|| f64::from(cap_per_minute) * elapsed.as_secs_f64() / 60.0);
        self.cap_credit = self.cap_credit.fract() + cap.unwrap_or(0.0);
        for (performance, supply) in dates {
            let credit = self.credits.entry(performance.clone()).or_default();
            *credit = credit.fract() + supply.vacancies();
        }
        let mut turns = BTreeMap::<PerformanceId, Vec<u32>>::new();
        // The lowest number of all lines goes first, so that the performances share a cap fairly.
        while cap.is_none() || self.cap_credit >= 1.0 {
            let has_credit = dates.iter().map(|(id, _)| id).filter(|id| self.credits[*id] >= 1.0);
            let first = has_credit.filter_map(|id| Some((lines.first_in(id)?, id))).min();
            let Some(((_, arrival), performance)) = first else { break };
            lines.remove(arrival);
            turns.entry(performance.clone()).or_default().push(arrival);
            self.credits.entry(performance.clone()).and_modify(|credit| *credit -= 1.0);
            self.cap_credit -= f64::from(u8::from(cap.is_some()));
        }
        TickPlan { turns, calls: self.count_calls(dates, lines, cap) }
    }

    fn count_calls(&self, dates: &[(PerformanceId, Supply)], lines: &ReadyLines, cap: Option<f64>) -> u32 {
        let full_pace: f64 = dates.iter().map(|(_, supply)| supply.pace()).sum();
        let share = cap.map_or(1.0, |cap| (cap / full_pace).min(1.0));
        let (mut missing, mut unused) = (0.0, 0.0);
        for (performance, supply) in dates {
            let target = (READY_TICKS * supply.pace() * share).clamp(READY_TICKS, READY_MAX as f64 / 2.0);
            let ready = lines.count_in(performance) as f64;
            // A long line for scarce seats does not shorten soon, so it must not hold back the calls for other performances.
            let is_scarce = supply.is_for_waitlist() || supply.places() < supply.pace();
            missing += if is_scarce { (target - ready).max(0.0) } else { target - ready };
            if ready == 0.0 {
                unused += self.credits[performance].floor();
            }
        }
        if cap.is_some() {
            unused = f64::min(unused, self.cap_credit.floor());
        }
        // Vacancies that found no buyer keep the calls going, even if the lines of other performances are long.
        f64::max(missing / 2.0, unused).ceil() as u32
    }
}

/// The first number that is unlikely to get a seat; 0 while there is no forecast. `taken` seats went to the `called` numbers.
pub(super) fn forecast_unlikely_from(called: u32, taken: u64, unsold: u64) -> u32 {
    let further = match (unsold, taken) {
        (0, _) => 0,
        (_, 1..) if called > 0 => (FORECAST_MARGIN * unsold * u64::from(called)).div_ceil(taken),
        _ => return 0,
    };
    u32::try_from(u64::from(called) + further + 1).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use std::ops::RangeInclusive;

    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    fn date(name: &str, seats: u32, free: u32) -> (PerformanceId, Supply) {
        (name.into(), Supply { seats, free, ..Supply::default() })
    }

    fn lines(ready: &[(&str, RangeInclusive<u32>)]) -> ReadyLines {
        let mut lines = ReadyLines::default();
        for (name, numbers) in ready {
            numbers.clone().for_each(|number| lines.join(&(*name).into(), number, number));
        }
        lines
    }

    fn plan(dates: &[(PerformanceId, Supply)], ready: &[(&str, RangeInclusive<u32>)]) -> (Vec<u32>, u32) {
        let plan = AdmissionController::default().plan_tick(dates, &mut lines(ready), 0, SECOND);
        (plan.turns.into_values().flatten().collect(), plan.calls)
    }

    #[test]
    fn fractions_of_the_pace_carry_over() {
        let (mut controller, mut lines) = (AdmissionController::default(), lines(&[("a", 1..=100)]));
        let mut admit =
            |_| controller.plan_tick(&[date("a", 900, 900)], &mut lines, 0, SECOND).turns["a"].len();
        assert_eq!([1, 2, 3, 4].map(&mut admit), [1, 2, 1, 2]);
    }

    #[test]
    fn free_seats_and_choosing_buyers_limit_admissions() {
        for (free, choosing, admitted) in
            [(6_000, 0, 10), (21, 0, 5), (21, 3, 2), (21, 9, 0), (1, 0, 1), (0, 0, 0)]
        {
            let supply = Supply { seats: 6_000, free, choosing, ..Supply::default() };
            assert_eq!(plan(&[("a".into(), supply)], &[("a", 1..=99)]).0.len(), admitted, "{supply:?}");
        }
    }

    #[test]
    fn open_waitlists_admit_at_full_pace_unless_seats_may_come_back() {
        for (held, choosing, admitted) in [(0, 500, 10), (21, 3, 2), (21, 9, 0)] {
            let supply =
                Supply { seats: 6_000, held, has_open_waitlist: true, choosing, ..Supply::default() };
            assert_eq!(plan(&[("a".into(), supply)], &[("a", 1..=99)]).0.len(), admitted, "{supply:?}");
        }
    }

    #[test]
    fn half_of_the_missing_ready_buyers_are_called() {
        assert_eq!(plan(&[date("a", 6_000, 6_000)], &[]).1, 100);
        assert_eq!(plan(&[date("a", 6_000, 6_000)], &[("a", 1..=110)]).1, 50);
        assert_eq!(plan(&[date("a", 6_000, 0)], &[("a", 1..=300)]).1, 0);
        assert_eq!(plan(&[date("a", 10, 10)], &[]).1, 10, "a small hall has a pace of 1");
    }

    #[test]
    fn the_line_of_a_full_performance_does_not_hold_back_another() {
        assert_eq!(plan(&[date("a", 6_000, 3), date("b", 6_000, 6_000)], &[("a", 1..=5_000)]).1, 100);
    }

    #[test]
    fn an_unwanted_performance_calls_only_at_its_pace() {
        assert_eq!(plan(&[date("a", 6_000, 6_000), date("b", 6_000, 6_000)], &[("a", 1..=500)]).1, 10);
    }

    #[test]
    fn performances_share_the_cap_by_number() {
        let (mut controller, dates) =
            (AdmissionController::default(), ["a", "b"].map(|id| date(id, 6_000, 6_000)));
        let mut lines = lines(&[("a", 3..=60), ("b", 1..=2), ("b", 61..=99)]);
        let mut admitted = Vec::new();
        for _ in 0..8 {
            let plan = controller.plan_tick(&dates, &mut lines, 30, SECOND);
            assert_eq!(plan.calls, 0, "the lines are long for this cap");
            admitted.extend(plan.turns.into_values().flatten());
        }
        assert_eq!(admitted, [1, 2, 3, 4]);
    }

    #[test]
    fn the_forecast_needs_taken_seats_or_a_full_house() {
        assert_eq!(forecast_unlikely_from(100, 50, 950), 100 + 5_700 + 1);
        assert_eq!(forecast_unlikely_from(100, 0, 0), 101);
        assert_eq!([forecast_unlikely_from(100, 0, 950), forecast_unlikely_from(0, 50, 950)], [0, 0]);
    }
}
