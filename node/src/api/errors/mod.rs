//! The errors of the API.
//!
//! ```text
//!  Rejection, Failure, CouponError, StoreError, … ──► Problem ──┬─► tonic::Status with google.rpc details   (unary)
//!                                                               └─► SessionError                            (Session)
//! ```
//!
//! Both start from the same [`Problem`], so a session and a unary call get the same error.
//!
//! Why a hold was refused: `rejection.rs`. Why the node did not decide a command: `failure.rs`. Refused coupons:
//! `coupon.rs`.

mod access_code;
mod ballot;
mod checkout;
mod coupon;
mod details;
mod failure;
mod mail;
mod rejection;
mod render;
mod waiting_room;

use std::borrow::Cow;
use std::fmt::Display;
use std::time::Duration;

use earlybird_engine::SeatList;
use tonic::{Code, Status};

pub(crate) use checkout::require_answer;
pub(crate) use details::StatusDetails;
pub use earlybird_proto::Reason;
pub(crate) use render::{find_status, reason_of};

/// One error, before it becomes a status or an error of a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The reason, which decides the gRPC code.
    pub reason: Reason,
    /// For developers.
    pub message: Cow<'static, str>,
    /// The seats that caused the error.
    pub seats: SeatList,
    /// How long the client should wait before it tries again.
    pub retry_delay: Option<Duration>,
    /// Facts by name, for programs.
    pub metadata: Vec<(&'static str, String)>,
    pub detail: Option<Box<Detail>>,
}

/// A `google.rpc` detail that some reasons have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Detail {
    /// `BadRequest`. The field has its full path in the request.
    Field { field: Cow<'static, str>, description: Cow<'static, str> },
    /// `BadRequest` for one field or more, each with its description.
    Fields(Vec<(String, String)>),
    /// `QuotaFailure`. The subject is the name of the limit.
    Quota { subject: &'static str, description: String },
}

/// Whether a reason means that the node did nothing, because it does not own the performance or is about to hand it
/// over. The same call can then go to the next owner.
pub(crate) fn is_owner_change(reason: &str) -> bool {
    [Reason::NotOwner, Reason::Draining].iter().any(|moved| reason == moved)
}

/// Whether a reason tells the client that nothing changed and that it should retry. It is wrong once the request may have been
/// executed, here or at an earlier owner.
pub(crate) fn denies_execution(reason: &str) -> bool {
    is_owner_change(reason)
        || [Reason::DeadlineExceeded, Reason::Overloaded].iter().any(|undone| reason == undone)
}

impl Problem {
    #[must_use]
    pub fn new(reason: Reason, message: impl Into<Cow<'static, str>>) -> Self {
        Self {
            reason,
            message: message.into(),
            seats: SeatList::new(),
            retry_delay: None,
            metadata: Vec::new(),
            detail: None,
        }
    }

    /// The error of a caller who is not allowed to make a request.
    #[must_use]
    pub fn from_caller_check(status: &Status) -> Self {
        let reason = match status.code() {
            Code::Unauthenticated => Reason::Unauthenticated,
            _ => Reason::PermissionDenied,
        };
        Self::new(reason, status.message().to_owned())
    }

    /// `INVALID_FIELD` for one field of the request.
    #[must_use]
    pub fn invalid_field(field: &'static str, description: impl Into<Cow<'static, str>>) -> Self {
        Self::new(Reason::InvalidField, "").with_field(field, description)
    }

    /// The `request_id` was used before with other fields.
    #[must_use]
    pub fn request_id_reused() -> Self {
        Self::new(Reason::RequestIdReused, "").with_field("request_id", "was used before for another request")
    }

    /// `LIMIT_REACHED` for the limit of this name.
    #[must_use]
    pub fn limit_reached(subject: &'static str, description: impl Into<String>) -> Self {
        let description = description.into();
        let mut problem = Self::new(Reason::LimitReached, description.clone()).with_fact("limit", subject);
        problem.detail = Some(Box::new(Detail::Quota { subject, description }));
        problem
    }

    /// Adds the invalid field, which also becomes the message.
    #[must_use]
    pub fn with_field(
        mut self,
        field: impl Into<Cow<'static, str>>,
        description: impl Into<Cow<'static, str>>,
    ) -> Self {
        let (field, description) = (field.into(), description.into());
        self.message = format!("{field}: {description}").into();
        self.detail = Some(Box::new(Detail::Field { field, description }));
        self
    }

    /// Puts `path` before the name of the invalid field, which belongs to a message inside the request.
    #[must_use]
    pub fn inside_message(mut self, path: impl Display) -> Self {
        if let Some(Detail::Field { field, description }) = self.detail.as_deref_mut() {
            *field = format!("{path}.{field}").into();
            self.message = format!("{field}: {description}").into();
        }
        self
    }

    /// Adds one entry to the metadata.
    #[must_use]
    pub fn with_fact(mut self, name: &'static str, value: impl Into<String>) -> Self {
        self.metadata.push((name, value.into()));
        self
    }

    /// Adds the seats that caused the error.
    #[must_use]
    pub fn with_seats(mut self, seats: SeatList) -> Self {
        self.seats = seats;
        self
    }

    /// Adds the time to wait before the next try.
    #[must_use]
    pub fn retry_after(mut self, delay: Duration) -> Self {
        self.retry_delay = Some(delay);
        self
    }
}
