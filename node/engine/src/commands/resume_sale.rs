//! Let a paused sale go on.

use crate::event::Events;
use crate::{Event, Rejection, State};

pub(super) fn decide(state: &State) -> Result<Events, Rejection> {
    match (state.cancelled_at, &state.pause) {
        (Some(_), _) => Err(Rejection::PerformanceCancelled),
        (None, None) => Err(Rejection::SaleNotPaused),
        (None, Some(_)) => Ok([Event::SaleResumed].into()),
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::Stage;
    use crate::{Action, Limits, Rejection};

    #[test]
    fn opens_the_sale_again() {
        let mut stage = Stage::new(Limits::default());
        assert_eq!(stage.act(Action::ResumeSale), Err(Rejection::SaleNotPaused));
        stage.must(Action::PauseSale { reason: "".into(), holds_wait: false });
        stage.must(Action::ResumeSale);
        assert_eq!(stage.state.pause(), None);
        stage.hold("ann", &[1]);
    }

    #[test]
    fn is_no_way_back_from_a_cancellation() {
        let mut stage = Stage::new(Limits::default());
        stage.must(Action::PauseSale { reason: "".into(), holds_wait: false });
        stage.must(Action::CancelPerformance);
        for action in [Action::ResumeSale, Action::PauseSale { reason: "".into(), holds_wait: false }] {
            assert_eq!(stage.act(action), Err(Rejection::PerformanceCancelled));
        }
    }
}
