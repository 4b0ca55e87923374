//! Errors of waiting rooms.

use earlybird_core::waiting_rooms::WaitingRoomError;

use super::{Problem, Reason};

impl From<WaitingRoomError> for Problem {
    fn from(error: WaitingRoomError) -> Self {
        let message = error.to_string();
        match error {
            WaitingRoomError::NotFound => Self::new(Reason::WaitingRoomNotFound, message),
            WaitingRoomError::Exists => Self::new(Reason::WaitingRoomExists, message),
            WaitingRoomError::InvalidField { field, what } => Self::invalid_field(field, what),
            WaitingRoomError::EtagMismatch => Self::new(Reason::EtagMismatch, message),
            WaitingRoomError::InUse { performance } => {
                Self::new(Reason::WaitingRoomInUse, message).with_fact("performance", performance)
            }
            WaitingRoomError::NotOpen => Self::new(Reason::WaitingRoomNotOpen, message),
            WaitingRoomError::Full { limit } => {
                Self::limit_reached("queue_numbers", message).with_fact("max", limit.to_string())
            }
            WaitingRoomError::TooManyRejoins { limit, wait } => {
                Self::limit_reached("rejoins", message).with_fact("max", limit.to_string()).retry_after(wait)
            }
            WaitingRoomError::EntrantNotFound => Self::new(Reason::EntrantNotFound, message),
            WaitingRoomError::NotOnSale => Self::new(Reason::SaleNotOpen, message),
            WaitingRoomError::DrawNotDue => Self::new(Reason::DrawNotDue, message),
            WaitingRoomError::AccessCode(error) => error.into(),
            WaitingRoomError::Overloaded => Self::overloaded("too many calls wait for the waiting room"),
            WaitingRoomError::Unavailable(unavailable) => unavailable.into(),
            WaitingRoomError::Corrupt(_) => Self::new(Reason::StoreCorrupt, message),
        }
    }
}
