//! Interrupt the sale: nobody can hold seats or join a waitlist until it is resumed.
//!
//! What is held can be paid, extended and given back as before. Seats that come back are offered to those who wait for them, since
//! they have stood in line before the pause.
//!
//! ```text
//!  time of the store    ──── since ─────────── resumed ────►
//!  time of the holds    ──── since · · · · · · since ──────►   all deadlines are then moved by the length of the pause
//! ```

use crate::event::Events;
use crate::{Event, Rejection, State};

pub(super) fn decide(state: &State, reason: &str, holds_wait: bool) -> Result<Events, Rejection> {
    match (state.cancelled_at, &state.pause) {
        (Some(_), _) => Err(Rejection::PerformanceCancelled),
        (None, Some(pause)) => Err(Rejection::SalePaused { reason: pause.reason.clone() }),
        (None, None) => Ok([Event::SalePaused { reason: reason.into(), holds_wait }].into()),
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::{Stage, hold, join, offers};
    use crate::{Action, HoldId, Limits, Millis, OrderId, OrderStateName, Receipt, Rejection, SalePause};

    fn pause() -> Action {
        Action::PauseSale { reason: "a lamp has fallen".into(), holds_wait: false }
    }

    /// Ann holds 1 and ben 2, for which cat waits.
    fn paused() -> Stage {
        let mut stage = Stage::new(Limits::default());
        stage.hold("ann", &[1]);
        stage.hold("ben", &[2]);
        stage.wait("cat", 2);
        stage.must(pause());
        stage
    }

    #[test]
    fn refuses_who_wants_seats_and_says_why() {
        let mut stage = paused();
        let since = stage.now;
        assert_eq!(
            stage.state.pause(),
            Some(&SalePause { reason: "a lamp has fallen".into(), since, holds_wait: false })
        );
        let best = Action::HoldBestAvailable {
            buyer: "dan".into(),
            grade: None,
            count: 1,
            category: None,
            zone: None,
        };
        for action in [hold("dan", &[3]), best, join("dan", 2), pause()] {
            let refusal = Rejection::SalePaused { reason: "a lamp has fallen".into() };
            assert_eq!(stage.act(action), Err(refusal));
        }
    }

    #[test]
    fn leaves_what_is_held_to_its_buyers() {
        let mut stage = paused();
        stage.pass(Millis(1_000));
        stage.must(Action::ExtendHold { buyer: "ann".into(), hold: HoldId(1) });
        stage.must(Action::BeginPayment {
            buyer: "ann".into(),
            hold: HoldId(1),
            tickets: Box::default(),
            amount_minor: 100,
            payment_key: "key".into(),
            coupon: None,
            reference: None,
            route: None,
        });
        stage.must(Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() });
        assert_eq!(stage.state.order(OrderId(1)).map(|order| order.state), Some(OrderStateName::Paid));
        let release = Action::ReleaseHold { buyer: "ben".into(), hold: HoldId(2) };
        assert_eq!(offers(&stage.must(release)), [("cat", 2)]);
    }

    fn expire(hold: u64) -> Action {
        Action::ExpireHold { hold: HoldId(hold) }
    }

    #[test]
    fn holds_lapse_unless_they_wait() {
        for (holds_wait, outcome) in [(false, None), (true, Some(Rejection::NotDue))] {
            let mut stage = Stage::new(Limits::default());
            stage.hold("ann", &[1]);
            stage.must(Action::PauseSale { reason: "".into(), holds_wait });
            stage.pass(Millis(600_000));
            assert_eq!(stage.act(expire(1)).err(), outcome);
        }
    }

    /// A pause of an hour, a second before ann's hold lapses. Ben's has lapsed a moment before it.
    #[test]
    fn holds_that_wait_have_the_time_that_they_had() {
        const HOUR: Millis = Millis(3_600_000);
        let mut stage = Stage::new(Limits::default());
        stage.hold("ben", &[2]);
        stage.pass(Millis(1_000));
        let hold = stage.hold("ann", &[1]);
        stage.wait("cat", 2);
        stage.pass(Millis(599_000));
        stage.must(Action::PauseSale { reason: "".into(), holds_wait: true });
        assert_eq!(offers(&stage.must(expire(1))), [("cat", 2)]);
        stage.pass(HOUR);
        stage.must(Action::ResumeSale);
        let left = |stage: &Stage, id| stage.state.hold(id).map(|hold| hold.deadline.since(stage.now));
        assert_eq!(left(&stage, hold), Some(Millis(1_000)));
        assert_eq!(
            left(&stage, HoldId(3)),
            Some(Millis(600_000)),
            "an offer of the pause has all of its time"
        );
        // What a hold may live in all does not count the pause either.
        stage.must(Action::ExtendHold { buyer: "ann".into(), hold });
        assert_eq!(left(&stage, hold), Some(Millis(600_000)));
    }
}
