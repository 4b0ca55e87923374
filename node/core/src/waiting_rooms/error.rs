//! The reasons why a call to a waiting room fails.

use std::time::Duration;

use earlybird_persistence::StoreError;

use super::dates::DateError;
use crate::access_codes::AccessCodeError;
use crate::members::GradesBusy;
use crate::sale::reply::Unavailable;

pub(super) type RoomResult<T> = Result<T, WaitingRoomError>;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WaitingRoomError {
    #[error("there is no such waiting room")]
    NotFound,
    #[error("a waiting room with this name exists, with other settings")]
    Exists,
    /// `field` is a path in the request, such as `waiting_room.tick`.
    #[error("{field}: {what}")]
    InvalidField { field: &'static str, what: String },
    #[error("the waiting room has changed since its etag was read")]
    EtagMismatch,
    /// `performance` is a resource name.
    #[error("a phase of {performance} that has not closed names the waiting room")]
    InUse { performance: String },
    #[error("the waiting room is not open yet")]
    NotOpen,
    #[error("the waiting room has given all of its {limit} numbers")]
    Full { limit: u32 },
    #[error("the buyer has left and rejoined the waiting room {limit} times in a short time")]
    TooManyRejoins { limit: u32, wait: Duration },
    #[error("the buyer has not entered the waiting room")]
    EntrantNotFound,
    #[error("no phase with this waiting room is on sale")]
    NotOnSale,
    #[error("the waiting room has no draw, or its draw_time has not come")]
    DrawNotDue,
    #[error(transparent)]
    AccessCode(#[from] AccessCodeError),
    /// A queue is full, and nothing was done.
    #[error("too many calls wait for the waiting room")]
    Overloaded,
    /// The outcome may be unknown. A retry is harmless.
    #[error("the waiting room is unavailable: {0:?}")]
    Unavailable(Unavailable),
    #[error("the waiting room cannot be read: {0}")]
    Corrupt(String),
}

impl From<StoreError> for WaitingRoomError {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Unavailable { .. } => Self::Unavailable(Unavailable::Store),
            StoreError::Corrupt { .. } | StoreError::Invalid { .. } => Self::Corrupt(error.to_string()),
        }
    }
}

impl From<GradesBusy> for WaitingRoomError {
    fn from(busy: GradesBusy) -> Self {
        match busy {
            GradesBusy::Overloaded => Self::Overloaded,
            GradesBusy::Unavailable => Self::Unavailable(Unavailable::Store),
        }
    }
}

impl From<DateError> for WaitingRoomError {
    fn from(error: DateError) -> Self {
        match error {
            DateError::NotOnSale => Self::NotOnSale,
            DateError::Unavailable | DateError::Unknown => Self::Unavailable(Unavailable::ShardRestarted),
        }
    }
}
