//! An offer has all of its time again: the store took nothing when it was made, so nobody heard of it while its time ran.

use crate::event::Events;
use crate::{Event, HoldId, Rejection, State, Timestamp};

/// In the journal it is an extension. So it counts as one for the buyer, too.
pub(super) fn decide(state: &State, now: Timestamp, id: HoldId) -> Result<Events, Rejection> {
    let hold = state.holds.find(id).ok_or(Rejection::HoldNotFound)?;
    if let Some(order) = hold.paying {
        return Err(Rejection::PaymentInProgress(order.into()));
    }
    let deadline =
        state.hold_time(now).plus(state.settings().offer_life(now)).min(state.latest_deadline(now, hold));
    if !hold.is_offer || deadline <= hold.deadline {
        return Err(Rejection::NotDue);
    }
    Ok([Event::Extended { hold: id, deadline }].into())
}

#[cfg(test)]
mod tests {
    use crate::testing::{OPENS, Stage};
    use crate::{Action, Decision, Event, HoldId, Limits, Millis, Rejection};

    const RENEW: Action = Action::RenewOffer { hold: HoldId(2) };

    /// Ann is offered a seat, as hold 2.
    fn offer(stage: &mut Stage) {
        let hold = stage.hold("ben", &[1]);
        stage.wait("ann", 1);
        stage.must(Action::ReleaseHold { buyer: "ben".into(), hold });
    }

    #[test]
    fn gives_an_offer_all_of_its_time_again() {
        let mut stage = Stage::new(Limits::default());
        offer(&mut stage);
        // Also when that has run out.
        stage.pass(Millis(700_000));
        let Ok(Decision::Commit(entry)) = stage.decide(RENEW) else { panic!("it is an offer") };
        assert_eq!(entry.store_away_since, Some(OPENS), "the audit is told why");
        let deadline = OPENS.plus(Millis(1_300_000));
        assert_eq!(stage.must(RENEW), [Event::Extended { hold: HoldId(2), deadline }]);
        stage.pass(Millis(599_999));
        assert_eq!(stage.act(Action::ExpireHold { hold: HoldId(2) }), Err(Rejection::NotDue));
        stage.must(Action::ReleaseHold { buyer: "ann".into(), hold: HoldId(2) });
    }

    #[test]
    fn is_for_offers_whose_time_ran() {
        let mut stage = Stage::new(Limits::default());
        offer(&mut stage);
        assert_eq!(stage.act(RENEW), Err(Rejection::NotDue));
        let hold = stage.hold("ben", &[2]);
        stage.pass(Millis(1));
        assert_eq!(stage.act(Action::RenewOffer { hold }), Err(Rejection::NotDue));
        assert_eq!(stage.act(Action::RenewOffer { hold: HoldId(1) }), Err(Rejection::HoldNotFound));
    }
}
