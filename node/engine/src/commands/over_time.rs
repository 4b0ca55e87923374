//! What a buyer may take after what they gave back: a pause for each seat, and limits over a minute and a day.
//!
//! Only what takes something is refused. Giving back, extending and paying are always possible, and are limited by what the buyer
//! has. Offers are made regardless of the limits. They do respect the pause: nobody can join the waitlist of a seat that they may not
//! hold yet, or is drawn for it, and `promote.rs` passes such a waiter of a standing area over.

use crate::state::buyers::Buyer;
use crate::state::track_records::{DAY, TrackRecord};
use crate::{LimitOverTimeKind, LimitsOverTime, Millis, Rejection, SeatIndex, SeatList, State, Timestamp};

/// What a buyer did lately, looked at now.
pub(super) struct Past<'s> {
    record: Option<&'s TrackRecord>,
    now: Timestamp,
    limits: LimitsOverTime,
}

/// Seats that a buyer gave back a moment ago, and may not hold yet.
pub(super) struct Barred {
    pub(super) seats: SeatList,
    /// Until the last of them may be held again.
    wait: Millis,
}

impl<'s> Past<'s> {
    pub(super) fn of(state: &'s State, now: Timestamp, buyer: Option<&Buyer>) -> Self {
        let record = buyer.and_then(|buyer| state.track_records.find(buyer));
        Self { record, now, limits: state.settings().limits_over_time() }
    }

    /// Rejects a buyer who has sent too many commands within a minute, or let too much go unpaid within a day.
    pub(super) fn require_within_limits(&self) -> Result<(), Rejection> {
        let Some(record) = self.record else { return Ok(()) };
        let (commands, next_minute) = record.commands(self.now);
        let next_day = record.since.plus(DAY);
        let limits = self.limits;
        let counts = [
            (
                LimitOverTimeKind::CommandsPerMinute,
                u64::from(commands),
                u64::from(limits.commands_per_minute_max),
                next_minute,
            ),
            (
                LimitOverTimeKind::UnpaidHoldsPerDay,
                u64::from(record.unpaid_holds),
                u64::from(limits.unpaid_holds_per_day_max),
                next_day,
            ),
            (
                LimitOverTimeKind::UnpaidSeatTimePerDay,
                record.unpaid_seat_time_ms.0,
                limits.unpaid_seat_time_ms_per_day_max.0,
                next_day,
            ),
        ];
        for (limit, count, max, until) in counts {
            if max > 0 && count >= max && self.now < until {
                return Err(Rejection::LimitReachedForNow { limit, max, wait: until.since(self.now) });
            }
        }
        Ok(())
    }

    /// Rejects a buyer who gave one of these seats back a moment ago.
    #[inline]
    pub(super) fn require_none_barred(&self, seats: &[SeatIndex]) -> Result<(), Rejection> {
        let is_wanted = |seat| seats.contains(&seat);
        let has_barred = |record: &TrackRecord| {
            record.barred_seats(self.now, &self.limits).any(|(seat, _)| is_wanted(seat))
        };
        if self.record.is_some_and(has_barred) {
            Err(self.barred(is_wanted).into_rejection())
        } else {
            Ok(())
        }
    }

    /// Those of the wanted seats that the buyer may not hold yet.
    pub(super) fn barred(&self, is_wanted: impl Fn(SeatIndex) -> bool) -> Barred {
        let mut barred = Barred { seats: SeatList::new(), wait: Millis(0) };
        let all = self.record.into_iter().flat_map(|record| record.barred_seats(self.now, &self.limits));
        for (seat, until) in all.filter(|(seat, _)| is_wanted(*seat)) {
            barred.seats.push(seat);
            barred.wait = barred.wait.max(until.since(self.now));
        }
        barred
    }
}

impl Barred {
    pub(super) fn into_rejection(self) -> Rejection {
        Rejection::SeatGivenBack { seats: self.seats, wait: self.wait }
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::{Stage, hold, join, offers, seats};
    use crate::{
        Action, Event, HoldId, LimitOverTimeKind, Limits, LimitsOverTime, Millis, Rejection, SeatIndex,
    };

    const PAUSE: Millis = Millis(5_000);

    fn release(buyer: &str, hold: HoldId) -> Action {
        Action::ReleaseHold { buyer: buyer.into(), hold }
    }

    fn given_back(seats: &[u32], wait: u64) -> Rejection {
        Rejection::SeatGivenBack { seats: seats.iter().copied().map(SeatIndex).collect(), wait: Millis(wait) }
    }

    fn reached(limit: LimitOverTimeKind, max: u64, wait: u64) -> Rejection {
        Rejection::LimitReachedForNow { limit, max, wait: Millis(wait) }
    }

    fn stage(over_time: LimitsOverTime) -> Stage {
        Stage::new(Limits { over_time, ..Limits::default() })
    }

    #[test]
    fn who_gives_a_seat_back_leaves_it_to_others_for_a_moment() {
        let mut stage = Stage::new(Limits::default());
        let id = stage.hold("ann", &[1, 2]);
        stage.must(release("ann", id));
        assert_eq!(stage.act(hold("ann", &[1, 3])), Err(given_back(&[1], 5_000)));
        stage.pass(Millis(PAUSE.0 - 1));
        assert_eq!(stage.act(hold("ann", &[2, 1])), Err(given_back(&[1, 2], 1)));
        stage.hold("ann", &[3]);
        stage.hold("ben", &[2]);
        stage.pass(Millis(1));
        stage.hold("ann", &[1]);
    }

    #[test]
    fn so_does_who_lets_it_lapse_or_is_declined_too_late() {
        let mut stage = Stage::new(Limits::default());
        let lapsed = stage.hold("ann", &[1]);
        let order = stage.begin_payment("ben", &[2]);
        stage.pass(Millis(600_000));
        stage.must(Action::ExpireHold { hold: lapsed });
        stage.must(Action::DeclinePayment { order, reason: "no cover".into() });
        assert_eq!(stage.act(hold("ann", &[1])), Err(given_back(&[1], 5_000)));
        assert_eq!(stage.act(hold("ben", &[2])), Err(given_back(&[2], 5_000)));
    }

    /// Else who lets a seat go to a friend would get it back as soon as the friend lets it go.
    #[test]
    fn nobody_queues_for_a_seat_that_they_gave_back_a_moment_ago() {
        let mut stage = Stage::new(Limits::default());
        let id = stage.hold("ann", &[1]);
        stage.wait("ben", 1);
        assert_eq!(offers(&stage.must(release("ann", id))), [("ben", 1)]);
        assert_eq!(stage.act(join("ann", 1)), Err(given_back(&[1], 5_000)));
        stage.pass(PAUSE);
        stage.wait("ann", 1);
    }

    #[test]
    fn best_available_passes_over_what_the_buyer_gave_back() {
        let mut stage = Stage::new(Limits::default());
        let best = |buyer: &str, count| Action::HoldBestAvailable {
            buyer: buyer.into(),
            grade: None,
            count,
            category: None,
            zone: None,
        };
        let chosen = |events: &[Event]| match events {
            [Event::Held { seats, .. }] => seats.iter().map(|seat| seat.0).collect::<Vec<_>>(),
            other => panic!("{other:?}"),
        };
        assert_eq!(chosen(&stage.must(best("ann", 2))), [4, 5]);
        stage.must(release("ann", HoldId(1)));
        assert_eq!(chosen(&stage.must(best("ann", 2))), [2, 3]);
        assert_eq!(chosen(&stage.must(best("ben", 2))), [4, 5]);
        stage.must(release("ben", HoldId(3)));
        stage.must(Action::Block { seats: seats(&[0, 1, 6, 7, 8]) });
        // Three are free, of which ben gave two back.
        assert_eq!(stage.act(best("ben", 2)), Err(given_back(&[4, 5], 5_000)));
        assert_eq!(chosen(&stage.must(best("ben", 1))), [9]);
    }

    #[test]
    fn unpaid_holds_are_limited_for_a_day() {
        let mut stage = stage(LimitsOverTime { unpaid_holds_per_day_max: 2, ..LimitsOverTime::NONE });
        for seat in [1, 2] {
            let id = stage.hold("ann", &[seat]);
            stage.must(release("ann", id));
        }
        stage.pass(Millis(1_000));
        let day = reached(LimitOverTimeKind::UnpaidHoldsPerDay, 2, 86_399_000);
        assert_eq!(stage.act(hold("ann", &[3])), Err(day));
        stage.hold("ben", &[3]);
        stage.pass(Millis(86_399_000));
        stage.hold("ann", &[4]);
    }

    #[test]
    fn the_time_of_unpaid_seats_is_limited_and_does_not_run_while_the_provider_is_asked() {
        let limits =
            LimitsOverTime { unpaid_seat_time_ms_per_day_max: Millis(200_000), ..LimitsOverTime::NONE };
        let mut stage = stage(limits);
        let order = stage.begin_payment("ann", &[1, 2]);
        stage.pass(Millis(300_000));
        stage.must(Action::DeclinePayment { order, reason: "no cover".into() });
        stage.pass(Millis(99_999));
        stage.must(release("ann", HoldId(1)));
        let id = stage.hold("ann", &[1]);
        stage.pass(Millis(2));
        stage.must(release("ann", id));
        let day = reached(LimitOverTimeKind::UnpaidSeatTimePerDay, 200_000, 86_399_998);
        assert_eq!(stage.act(hold("ann", &[1])), Err(day));
    }

    #[test]
    fn a_hold_that_meets_a_pause_of_the_sale_uses_up_nothing() {
        let limits = LimitsOverTime {
            unpaid_holds_per_day_max: 1,
            unpaid_seat_time_ms_per_day_max: Millis(1_000),
            ..LimitsOverTime::NONE
        };
        for holds_wait in [false, true] {
            let mut stage = stage(limits);
            let (ends_in_it, ends_after_it) = (stage.hold("ann", &[1]), stage.hold("ann", &[2]));
            stage.must(Action::PauseSale { reason: "".into(), holds_wait });
            stage.pass(Millis(300_000));
            stage.must(release("ann", ends_in_it));
            stage.must(Action::ResumeSale);
            let later = stage.hold("ann", &[3]);
            stage.pass(Millis(600_000));
            stage.must(Action::ExpireHold { hold: ends_after_it });
            stage.hold("ann", &[4]);
            stage.must(Action::ExpireHold { hold: later });
            assert!(matches!(stage.act(hold("ann", &[5])), Err(Rejection::LimitReachedForNow { .. })));
        }
    }

    /// Each accepted command is in the journal for ever.
    #[test]
    fn commands_are_limited_for_a_minute() {
        let mut stage = stage(LimitsOverTime { commands_per_minute_max: 5, ..LimitsOverTime::NONE });
        stage.hold("ben", &[1]);
        stage.wait("ann", 1);
        let leave = || Action::LeaveWaitlist { buyer: "ann".into(), seat: SeatIndex(1) };
        for _ in 0..2 {
            stage.must(leave());
            stage.wait("ann", 1);
        }
        stage.pass(Millis(1_000));
        // What takes nothing is still accepted.
        stage.must(leave());
        let minute = || reached(LimitOverTimeKind::CommandsPerMinute, 5, 59_000);
        assert_eq!(stage.act(join("ann", 1)), Err(minute()));
        assert_eq!(stage.act(hold("ann", &[2])), Err(minute()));
        stage.pass(Millis(59_000));
        stage.wait("ann", 1);
    }
}
