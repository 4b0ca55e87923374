//! Errors of ballots.

use earlybird_engine::Timestamp;
use earlybird_persistence::StoreError;

#[derive(Debug, thiserror::Error)]
pub enum BallotError {
    #[error("there is no such ballot")]
    NotFound,
    #[error("there is a ballot of that name, with other settings")]
    Exists,
    #[error("{field}: {what}")]
    InvalidField { field: String, what: String },
    #[error("the ballot has not opened yet")]
    NotOpen { opens_at: Timestamp },
    #[error("the ballot has closed")]
    Closed,
    #[error("the ballot was cancelled")]
    Cancelled,
    #[error("the ballot is only for members of certain grades")]
    WrongGrade,
    #[error("the buyer has not applied")]
    NoApplication,
    #[error("the ballot's list is published after its close")]
    NotPublished,
    #[error("too many applications wait for the store")]
    Overloaded,
    /// A temporary fault, with its cause.
    #[error("{0}")]
    Delayed(String),
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl BallotError {
    pub(super) fn invalid(field: impl Into<String>, what: impl Into<String>) -> Self {
        Self::InvalidField { field: field.into(), what: what.into() }
    }

    /// The choice with this index names a date that the ballot does not offer.
    pub(super) fn unknown_date(index: usize) -> Self {
        Self::invalid(format!("choices[{index}].performance"), "is not one of the ballot's performances")
    }
}
