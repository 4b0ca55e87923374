//! Let a performance vanish that was created by mistake. Its journal stays, and its name is not given again: whoever still knows it must
//! not meet another performance.

use crate::event::Events;
use crate::{Event, Rejection, State};

pub(super) fn decide(state: &State) -> Result<Events, Rejection> {
    if state.holds.accepted() > 0 || !state.ballot_locks.is_empty() {
        return Err(Rejection::PerformanceInUse);
    }
    Ok([Event::PerformanceDeleted].into())
}

#[cfg(test)]
mod tests {
    use crate::testing::{Stage, hold, seats};
    use crate::{Action, Limits, Rejection};

    #[test]
    fn is_for_what_nobody_has_ever_held() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[1]);
        assert_eq!(stage.act(Action::DeletePerformance), Err(Rejection::PerformanceInUse));
        stage.must(Action::ReleaseHold { buyer: "ann".into(), hold });
        assert_eq!(stage.act(Action::DeletePerformance), Err(Rejection::PerformanceInUse));
    }

    #[test]
    fn ends_everything() {
        let mut stage = Stage::new(Limits::default());
        stage.must(Action::Block { seats: seats(&[1]) });
        stage.must(Action::DeletePerformance);
        let unblock = Action::Unblock { seats: seats(&[1]) };
        for action in [hold("ann", &[2]), unblock, Action::CancelPerformance, Action::DeletePerformance] {
            assert_eq!(stage.act(action), Err(Rejection::PerformanceDeleted));
        }
    }
}
