//! The requests of a sale that is over are forgotten. Only a request makes others outdated, and after the last one there is none.

use crate::event::Events;
use crate::{Event, Rejection, State, Timestamp};

pub(super) fn decide(state: &State, now: Timestamp) -> Result<Events, Rejection> {
    let is_due = state.requests_outdated_at().is_some_and(|outdated_at| outdated_at <= now);
    if !is_due {
        return Err(Rejection::NotDue);
    }
    Ok([Event::RequestsForgotten].into())
}

#[cfg(test)]
mod tests {
    use crate::testing::{Stage, seats};
    use crate::*;

    /// Blocks a seat and puts it back into the sale, under 1,002 request ids.
    fn send_requests(stage: &mut Stage) {
        for number in 0..1_002_u32 {
            let seats = seats(&[1]);
            let action = if number % 2 == 0 { Action::Block { seats } } else { Action::Unblock { seats } };
            let id = RequestId(u128::from(number).to_le_bytes());
            let command = Command { request: Some(RequestStamp { id, fingerprint: 1 }), ..action.into() };
            let Ok(Decision::Commit(entry)) = decide(&stage.state, stage.now, &command) else {
                panic!("request {number} is accepted")
            };
            evolve(&mut stage.state, &entry, &mut Vec::new());
        }
    }

    #[test]
    fn forgets_all_once_the_last_is_outdated() {
        let mut stage = Stage::new(Limits::default());
        assert_eq!(stage.act(Action::ForgetRequests), Err(Rejection::NotDue), "there are few");
        send_requests(&mut stage);
        stage.pass(Millis(stage.state.settings().limits.request_memory_ms.0 - 1));
        assert_eq!(stage.act(Action::ForgetRequests), Err(Rejection::NotDue), "the last may be repeated");
        stage.pass(Millis(1));
        assert_eq!(stage.must(Action::ForgetRequests), [Event::RequestsForgotten]);
        assert_eq!(stage.state.requests_outdated_at(), None);

        let (layout, settings) = (stage.state.layout.clone(), stage.state.terms_in_force.settings.clone());
        let restored = State::restore(layout, settings, stage.state.snapshot()).expect("it is consistent");
        assert_eq!(restored.records(), 0, "its snapshot has none");
        assert!(restored == stage.state, "I12");
    }
}
