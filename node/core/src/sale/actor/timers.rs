//! Timers for the deadlines of a performance's holds, in a hierarchical timer wheel.
//!
//! A timer is never cancelled. It carries the deadline for which it was armed, and the actor ignores one whose hold is gone or
//! has another deadline by now. When too many such timers have gathered, the wheel is built again from the live holds.

use std::time::Duration;

use earlybird_engine::{Entry, Event, HoldId, HoldView, State, Timestamp};
use hierarchical_hash_wheel_timer::wheels::Skip;
use hierarchical_hash_wheel_timer::wheels::quad_wheel::{QuadWheelWithOverflow, no_prune};

/// Resolution of the wheel. Deadlines are rounded up to it, so that a hold never expires early.
const UNIT_MS: u64 = 10;
/// The wheel is built again when it has more timers than this and twice the number of live holds.
const OUTDATED_TIMERS_MAX: usize = 65_536;

/// A hold and the deadline that it, or its payment, had when the timer was armed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct HoldDeadline {
    pub hold: HoldId,
    pub deadline: Timestamp,
}

impl From<HoldView<'_>> for HoldDeadline {
    fn from(hold: HoldView<'_>) -> Self {
        Self { hold: hold.hold, deadline: hold.deadline }
    }
}

pub(crate) struct Timers {
    /// None while no timer is armed: an empty wheel takes 28 kilobytes.
    wheel: Option<QuadWheelWithOverflow<HoldDeadline>>,
    /// Time up to which the wheel was turned, in units of [`UNIT_MS`].
    turned_to: u64,
    armed: usize,
    /// Timers whose deadline had passed already when they were armed.
    due_now: Vec<HoldDeadline>,
}

impl Timers {
    pub(crate) fn new(now: Timestamp) -> Self {
        Self { wheel: None, turned_to: now.0 / UNIT_MS, armed: 0, due_now: Vec::new() }
    }

    pub(crate) fn arm_timer(&mut self, alarm: HoldDeadline) {
        let due_unit = alarm.deadline.0.div_ceil(UNIT_MS);
        let Some(units) = due_unit.checked_sub(self.turned_to).filter(|units| *units > 0) else {
            self.due_now.push(alarm);
            return;
        };
        // The wheel calls its unit a millisecond; here it is UNIT_MS of them.
        let wheel = self.wheel.get_or_insert_with(|| QuadWheelWithOverflow::new(no_prune));
        match wheel.insert_with_delay(alarm, Duration::from_millis(units)) {
            Ok(()) => self.armed += 1,
            Err(_) => self.due_now.push(alarm),
        }
    }

    /// Arms a timer for each hold that may lapse, and for each payment of which somebody has to say in time what became of it.
    pub(crate) fn arm_for_holds(&mut self, state: &State) {
        for hold in state.holds() {
            if let Some(deadline) = state.due_at(&hold) {
                self.arm_timer(HoldDeadline { hold: hold.hold, deadline });
            }
        }
    }

    /// Arms timers for the deadlines of an entry that was just applied to the state.
    pub(crate) fn arm_for_entry(&mut self, state: &State, entry: &Entry) {
        for event in &entry.events {
            match event {
                Event::Held { hold, deadline, .. }
                | Event::Offered { hold, deadline, .. }
                | Event::Rested { hold, deadline, .. }
                | Event::Extended { hold, deadline } => {
                    self.arm_timer(HoldDeadline { hold: *hold, deadline: *deadline });
                }
                Event::GroupOffered { offer, .. } => {
                    self.arm_timer(HoldDeadline { hold: offer.hold_id(), deadline: offer.deadline() });
                }
                Event::PaymentDeclined { order, freed: false, .. } => {
                    if let Some(hold) = state.order(*order).and_then(|order| state.hold(order.hold)) {
                        self.arm_timer(hold.into());
                    }
                }
                Event::SettlementAwaited { order, deadline } => {
                    if let Some(order) = state.order(*order) {
                        self.arm_timer(HoldDeadline { hold: order.hold, deadline: *deadline });
                    }
                }
                // Timers that fired in the pause did nothing if holds have waited, and all deadlines are other ones now.
                Event::SaleResumed => self.arm_for_holds(state),
                _ => {}
            }
        }
    }

    /// Turns the wheel to `now` and appends what became due.
    pub(crate) fn take_due(&mut self, now: Timestamp, due: &mut impl Extend<HoldDeadline>) {
        // After an outage these may be many, in no order: the earliest deadline goes first.
        self.due_now.sort_unstable_by_key(|alarm| (alarm.deadline, alarm.hold));
        due.extend(self.due_now.drain(..));
        let target = now.0 / UNIT_MS;
        while let Some(wheel) = self.wheel.as_mut().filter(|_| self.turned_to < target && self.armed > 0) {
            let skipped = match wheel.can_skip() {
                Skip::Millis(units) => u64::from(units).min(target - self.turned_to),
                Skip::Empty | Skip::None => 0,
            };
            if let Ok(units @ 1..) = u32::try_from(skipped) {
                wheel.skip(units);
                self.turned_to += skipped;
                continue;
            }
            let fired = wheel.tick();
            self.turned_to += 1;
            self.armed -= fired.len();
            due.extend(fired);
        }
        if self.armed == 0 {
            self.wheel = None;
        }
        self.turned_to = self.turned_to.max(target);
    }

    /// The earliest time at which [`Self::take_due`] may find something; none when nothing is armed.
    pub(crate) fn next_due(&self) -> Option<Timestamp> {
        if !self.due_now.is_empty() {
            return Some(Timestamp(0));
        }
        match self.wheel.as_ref()?.can_skip() {
            Skip::Empty => None,
            Skip::Millis(units) => Some(Timestamp((self.turned_to + u64::from(units)) * UNIT_MS)),
            Skip::None => Some(Timestamp(self.turned_to * UNIT_MS)),
        }
    }

    /// Whether so many timers are outdated that the wheel should be built again, given the number of live holds.
    pub(crate) fn is_cluttered(&self, live: usize) -> bool {
        self.armed > 2 * live + OUTDATED_TIMERS_MAX
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn alarm(number: u64, deadline_ms: u64) -> HoldDeadline {
        HoldDeadline { hold: HoldId(number), deadline: Timestamp(deadline_ms) }
    }

    #[test]
    fn every_alarm_fires_once_at_its_time() {
        let start = 1_700_000_000_123;
        let mut timers = Timers::new(Timestamp(start));
        let spans = [1, 9, 10, 11, 255, 2_559, 2_560, 2_561, 60_000, 600_000, 655_359, 655_361, 9_000_000];
        for (number, span) in (0..).zip(spans) {
            timers.arm_timer(alarm(number, start + span));
        }
        let mut fired = Vec::new();
        let mut now = start;
        while fired.len() < spans.len() {
            now += 37;
            let mut due = Vec::new();
            timers.take_due(Timestamp(now), &mut due);
            for alarm in due {
                assert!(alarm.deadline.0 <= now, "fired early: {alarm:?} at {now}");
                assert!(now - alarm.deadline.0 < 37 + 2 * UNIT_MS, "fired late: {alarm:?} at {now}");
                fired.push(alarm.hold.0);
            }
        }
        fired.sort_unstable();
        assert_eq!(fired, (0..13).collect::<Vec<_>>());
        assert_eq!(timers.next_due(), None);
    }

    #[test]
    fn a_wheel_is_made_when_it_is_needed_and_given_up_when_it_is_empty() {
        let mut timers = Timers::new(Timestamp(1_000));
        let mut due = Vec::new();
        for (number, start) in [(1, 5_000), (2, 700_000), (3, 9_000_000)] {
            timers.take_due(Timestamp(start), &mut due);
            assert!(timers.wheel.is_none() && due.is_empty());
            timers.arm_timer(alarm(number, start + 400));
            timers.take_due(Timestamp(start + 390), &mut due);
            assert!(timers.wheel.is_some() && due.is_empty(), "never early");
            timers.take_due(Timestamp(start + 420), &mut due);
            assert_eq!(due, [alarm(number, start + 400)]);
            assert!(timers.wheel.is_none());
            due.clear();
        }
    }

    #[test]
    fn a_past_deadline_is_due_at_once() {
        let mut timers = Timers::new(Timestamp(1_000));
        timers.arm_timer(alarm(1, 500));
        assert_eq!(timers.next_due(), Some(Timestamp(0)));
        let mut due = Vec::new();
        timers.take_due(Timestamp(1_000), &mut due);
        assert_eq!(due, [alarm(1, 500)]);
    }

    #[test]
    fn what_was_due_before_the_start_is_due_in_the_order_of_deadlines() {
        let mut timers = Timers::new(Timestamp(1_000));
        for (number, deadline_ms) in [(1, 900), (3, 300), (4, 900), (2, 300), (5, 1_000)] {
            timers.arm_timer(alarm(number, deadline_ms));
        }
        let mut due = Vec::new();
        timers.take_due(Timestamp(1_000), &mut due);
        assert_eq!(due, [(2, 300), (3, 300), (1, 900), (4, 900), (5, 1_000)].map(|(n, ms)| alarm(n, ms)));
    }
}
