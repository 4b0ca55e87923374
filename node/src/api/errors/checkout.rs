//! Refusals of a checkout, as errors and as fields of a response.

use earlybird_core::payments::ShareError;
use earlybird_proto::v1;
use tonic::Code;

use super::{Problem, Reason, render};

impl From<ShareError> for Problem {
    fn from(error: ShareError) -> Self {
        let message = error.to_string();
        match error {
            ShareError::Store(error) => error.into(),
            ShareError::LimitReached { limit, max, has_open_payments, has_guest_orders } => {
                let mut problem = Self::limit_reached(limit, message).with_fact("max", max.to_string());
                let facts = [("open_payments", has_open_payments), ("guest_orders", has_guest_orders)];
                problem.metadata.extend(
                    facts.into_iter().filter(|(_, is_so)| *is_so).map(|(name, _)| (name, "true".into())),
                );
                problem
            }
        }
    }
}

impl Problem {
    pub(crate) fn session_ended() -> Self {
        Self::new(Reason::SessionEnded, "the session has ended; sign in again")
    }

    /// Whether the node has decided against the request, as opposed to having no answer.
    pub(crate) fn is_refusal(&self) -> bool {
        self.reason != Reason::Overloaded
            && !matches!(
                self.reason.code(),
                Code::Unavailable | Code::DeadlineExceeded | Code::Cancelled | Code::Unknown | Code::Internal
            )
    }
}

impl From<Problem> for v1::CheckoutProblem {
    fn from(Problem { reason, message, metadata, detail, .. }: Problem) -> Self {
        let metadata = render::all_metadata(metadata, detail.as_deref()).into_iter().collect();
        Self { reason: reason.as_str_name().into(), message: message.into_owned(), metadata }
    }
}

/// Separates a refusal, which a response may carry, from a missing answer, which fails the call.
pub(crate) fn require_answer<T>(outcome: Result<T, Problem>) -> Result<Result<T, Problem>, Problem> {
    match outcome {
        Err(problem) if !problem.is_refusal() => Err(problem),
        answer => Ok(answer),
    }
}
