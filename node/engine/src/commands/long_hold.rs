//! A long hold: the box office keeps seats for days, for a customer who pays later.

use crate::event::Events;
use crate::{Event, LimitKind, Millis, Rejection, State, Timestamp};

/// The longest life of a long hold.
pub const LONG_HOLD_MAX: Millis = Millis(14 * 86_400_000);

/// Lets the new hold among `events` lapse at `until`.
pub(super) fn set_deadline(
    state: &State,
    now: Timestamp,
    until: Timestamp,
    events: &mut Events,
) -> Result<(), Rejection> {
    if until <= now {
        return Err(Rejection::HoldExpired);
    }
    let life = until.since(now);
    if life > LONG_HOLD_MAX {
        return Err(Rejection::LimitReached { limit: LimitKind::HoldTotal, max: LONG_HOLD_MAX.0 });
    }
    if let Some(Event::Held { deadline, .. }) = events.first_mut() {
        // The end of a pause adds the pause's whole length to the deadline.
        *deadline = state.hold_time(now).plus(life);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use crate::testing::*;
    use crate::*;

    fn reserve(until: Timestamp) -> Action {
        let origin =
            HoldOrigin { is_box_office: true, long_until_ms: Some(until.0), ..HoldOrigin::default() };
        let request =
            Box::new(AccessHold { seats: SeatChoice::Named(seats(&[0])), origin, has_claim: false });
        Action::HoldWithAccess { buyer: "ann".into(), grade: None, request }
    }

    #[test]
    fn lasts_at_most_14_days_and_then_goes_to_the_waitlist() {
        let mut stage = Stage::new(Limits::default());
        let until = stage.now.plus(LONG_HOLD_MAX);
        assert_eq!(stage.act(reserve(stage.now)), Err(Rejection::HoldExpired));
        assert!(matches!(stage.act(reserve(until.plus(Millis(1)))), Err(Rejection::LimitReached { .. })));
        assert!(matches!(stage.must(reserve(until))[0], Event::Held { deadline, .. } if deadline == until));
        stage.wait("bob", 0);
        stage.pass(LONG_HOLD_MAX);
        assert_eq!(offers(&stage.must(Action::ExpireHold { hold: HoldId(1) })), [("bob", 0)]);
    }
}
