//! Reasons why a message is not written or queued.

use std::time::Duration;

use earlybird_engine::Timestamp;
use earlybird_persistence::StoreError;

use crate::sale::directory::ActivateError;
use crate::sale::reply::Unavailable;

#[derive(Debug, thiserror::Error)]
pub enum MailError {
    #[error("this node has no mail server: set mail.smtp_url")]
    Off,
    #[error("this program was built without mail and PDF tickets")]
    NotBuilt,
    #[error("there is no such message")]
    NotFound,
    /// The message is no longer true, and is never sent.
    #[error("{0}")]
    Outdated(&'static str),
    /// The message cannot be written yet, and is tried again at this time.
    #[error("{0}")]
    Early(&'static str, Timestamp),
    #[error("the order has no valid ticket")]
    NoTickets,
    #[error("the tickets are not revealed yet")]
    Unrevealed(Timestamp),
    #[error("the message cannot be written: {0}")]
    Unrenderable(String),
    #[error("the request id was used for another request")]
    RequestIdReused,
    #[error("too many sign-in codes were requested; try again later")]
    TooManySignIns { limit: &'static str, retry_after: Duration },
    #[error("the code is wrong, used or expired; request a new one after five wrong attempts")]
    WrongCode,
    /// No code can be tried at present. A caller must not be able to tell this from a wrong code.
    #[error("{}", Self::WrongCode)]
    NoCode,
    #[error("the performance is not available on this node")]
    Performance(ActivateError),
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl From<Unavailable> for MailError {
    fn from(unavailable: Unavailable) -> Self {
        Self::Performance(ActivateError::Unavailable(unavailable))
    }
}
