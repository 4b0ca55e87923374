//! Errors of ballots.

use earlybird_core::ballots::BallotError;
use earlybird_core::runtime::time::rfc3339;
use earlybird_core::sale::reply::Unavailable;

use super::{Problem, Reason};

impl From<BallotError> for Problem {
    fn from(error: BallotError) -> Self {
        let message = error.to_string();
        match error {
            BallotError::NotFound => Self::new(Reason::BallotNotFound, message),
            BallotError::Exists => Self::new(Reason::BallotExists, message),
            BallotError::InvalidField { field, what } => {
                Self::new(Reason::InvalidField, "").with_field(field, what)
            }
            BallotError::NotOpen { opens_at } => {
                Self::new(Reason::BallotClosed, message).with_fact("open_time", rfc3339(opens_at))
            }
            BallotError::Closed | BallotError::Cancelled => Self::new(Reason::BallotClosed, message),
            BallotError::WrongGrade => Self::new(Reason::PresaleOnly, message),
            BallotError::NoApplication => Self::new(Reason::ApplicationNotFound, message),
            BallotError::NotPublished => Self::new(Reason::DrawNotDue, message),
            BallotError::Overloaded => Self::overloaded("too many applications wait for the store"),
            BallotError::Delayed(_) => Unavailable::Store.into(),
            BallotError::Store(error) => error.into(),
        }
    }
}
