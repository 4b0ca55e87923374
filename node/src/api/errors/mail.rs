//! Errors of mail, PDF tickets and sign-in.

use earlybird_core::mail::MailError;
use earlybird_core::runtime::time::rfc3339;

use super::{Problem, Reason};

impl From<MailError> for Problem {
    fn from(error: MailError) -> Self {
        let message = error.to_string();
        match error {
            MailError::Off | MailError::NotBuilt => Self::new(Reason::MailOff, message),
            MailError::NotFound => Self::new(Reason::MailNotFound, message),
            MailError::Outdated(_) | MailError::Early(..) => Self::new(Reason::MailNotSendable, message),
            MailError::NoTickets => Self::new(Reason::TicketNotFound, message),
            MailError::Unrevealed(at) => {
                Self::new(Reason::TicketsNotRevealed, message).with_fact("reveal_time", rfc3339(at))
            }
            MailError::Unrenderable(_) => Self::new(Reason::Internal, message),
            MailError::RequestIdReused => Self::request_id_reused(),
            MailError::TooManySignIns { limit, retry_after } => {
                Self::limit_reached(limit, message).retry_after(retry_after)
            }
            MailError::WrongCode | MailError::NoCode => Self::new(Reason::SignInCodeInvalid, message),
            MailError::Performance(error) => Self::from_activation(error),
            MailError::Store(error) => error.into(),
        }
    }
}
