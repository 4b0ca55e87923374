//! Errors for access codes that cannot be used.

use earlybird_core::access_codes::AccessCodeError;
use earlybird_core::sale::reply::Unavailable;

use super::{Problem, Reason};

impl From<AccessCodeError> for Problem {
    fn from(error: AccessCodeError) -> Self {
        let message = error.to_string();
        match error {
            AccessCodeError::Invalid => Self::new(Reason::AccessCodeInvalid, message),
            AccessCodeError::Used => Self::new(Reason::AccessCodeUsed, message),
            AccessCodeError::OutOfTickets { max, left } => Self::limit_reached("tickets_max", message)
                .with_fact("max", max.to_string())
                .with_fact("tickets_left", left.to_string()),
            AccessCodeError::TooManyAttempts { retry_after } => {
                Self::limit_reached("wrong_access_codes", message).retry_after(retry_after)
            }
            AccessCodeError::Overloaded => Self::overloaded("too many access codes are being checked"),
            AccessCodeError::Unavailable => Unavailable::Store.into(),
        }
    }
}
