//! Errors for commands that the node did not decide: an overloaded queue, a time-out, a missing owner, a silent store.

use std::time::Duration;

use earlybird_core::sale::directory::ActivateError;
use earlybird_core::sale::reply::{Failure, Unavailable};
use earlybird_persistence::StoreError;

use super::{Problem, Reason};

/// The retry delay while the store does not answer. If only this node is cut off, another is about to take over.
const STORE_RETRY_DELAY: Duration = Duration::from_millis(200);
/// The retry delay while the store is too slow.
const OUTBOX_RETRY_DELAY: Duration = Duration::from_millis(500);
/// The retry delay while a performance has no owner. It is short, because the node lets the retry wait for the next owner.
const OWNER_RETRY_DELAY: Duration = Duration::from_millis(25);
/// The retry delay while a performance is loaded again.
const SHARD_RETRY_DELAY: Duration = Duration::from_millis(100);

impl Problem {
    /// The error of a command that a shard rejected or did not decide. `performance` is the full resource name.
    #[must_use]
    pub fn from_failure(failure: Failure, performance: &str) -> Self {
        match failure {
            Failure::Rejected(rejection) => Self::from_rejection(rejection, performance),
            Failure::Overloaded { retry_after } => Self::new(
                Reason::Overloaded,
                "too many commands are queued for this performance; retry later",
            )
            .retry_after(retry_after),
            Failure::DeadlineExceeded => Self::deadline_exceeded(),
            Failure::Unavailable(unavailable) => unavailable.into(),
        }
    }

    /// The deadline passed, and nothing was done.
    #[must_use]
    pub fn deadline_exceeded() -> Self {
        Self::new(Reason::DeadlineExceeded, "the deadline passed before the command was executed")
    }

    /// The deadline passed while another node had the command. It may have been executed.
    #[must_use]
    pub fn owner_silent() -> Self {
        let message = "the owner node of the performance did not answer in time; the outcome is unknown, so retry the same request";
        Self::new(Reason::OwnerSilent, message)
    }

    /// A queue of the node is full.
    #[must_use]
    pub fn overloaded(what: &'static str) -> Self {
        Self::new(Reason::Overloaded, what).retry_after(SHARD_RETRY_DELAY)
    }

    #[must_use]
    pub fn draining() -> Self {
        Self::new(Reason::Draining, "the node is shutting down")
    }

    /// The token of a stream is over, and with it the stream.
    #[must_use]
    pub fn token_expired() -> Self {
        Self::new(Reason::TokenExpired, "the token of this stream has expired; open it again with a new one")
    }

    /// The performance has no owner for the moment, and nothing was done.
    #[must_use]
    pub fn between_owners() -> Self {
        let message =
            "the performance is moving to another node, or its owner node cannot be reached; retry later";
        Self::new(Reason::NotOwner, message).retry_after(OWNER_RETRY_DELAY)
    }

    /// The connection to the owner broke while it had the command. It may have been executed.
    #[must_use]
    pub fn owner_lost() -> Self {
        let message = "the connection to the owner node of the performance was lost; the outcome is unknown, so retry the same request";
        Self::new(Reason::OwnerLost, message).retry_after(OWNER_RETRY_DELAY)
    }

    /// This error as the answer to a request that may have been executed.
    #[must_use]
    pub(crate) fn after_execution(self) -> Self {
        if super::denies_execution(self.reason.as_str_name()) { Self::owner_lost() } else { self }
    }

    /// The error of a performance that cannot be loaded.
    #[must_use]
    pub fn from_activation(error: ActivateError) -> Self {
        match error {
            ActivateError::NotFound => Self::new(Reason::PerformanceNotFound, "no such performance"),
            ActivateError::Unavailable(unavailable) => unavailable.into(),
            ActivateError::Corrupt(what) => Self::new(Reason::StoreCorrupt, what),
        }
    }
}

impl Problem {
    pub(crate) fn payments_off() -> Self {
        Self::new(Reason::PaymentsOff, "this node has no payment provider: payments.gateway is off")
    }
}

impl From<Unavailable> for Problem {
    fn from(unavailable: Unavailable) -> Self {
        match unavailable {
            Unavailable::Store => Self::new(Reason::StoreUnavailable, "the store does not answer")
                .retry_after(STORE_RETRY_DELAY),
            Unavailable::OutboxFull => {
                Self::new(Reason::StoreUnavailable, "the store has too many pending commits; retry later")
                    .retry_after(OUTBOX_RETRY_DELAY)
            }
            Unavailable::ShardRestarted => Self::new(Reason::ShardRestarted, "the performance was restarted")
                .retry_after(SHARD_RETRY_DELAY),
            Unavailable::Draining => Self::draining(),
            Unavailable::NotOwner => Self::new(Reason::NotOwner, "another node owns the performance")
                .retry_after(SHARD_RETRY_DELAY),
        }
    }
}

impl From<StoreError> for Problem {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Unavailable { source } => {
                // The cause goes to the log: only an operator can do something about it.
                tracing::debug!(cause = %source, "a read failed");
                Unavailable::Store.into()
            }
            StoreError::Corrupt { what } => Self::new(Reason::StoreCorrupt, what),
            StoreError::Invalid { what } => Self::new(Reason::Internal, what),
        }
    }
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1::SessionError;
    use tonic::{Code, Status};
    use tonic_types::StatusExt as _;

    use super::*;

    fn check(problem: Problem, reason: Reason, code: Code, retry_delay_ms: u32) {
        let status = Status::from(problem.clone());
        let session = SessionError::from(problem);
        let details = status.get_error_details();
        assert_eq!(details.error_info().expect("every error has one").reason, reason);
        assert_eq!((status.code(), session.code), (code, code as i32));
        assert_eq!(session.reason, reason);
        assert_eq!(session.retry_delay_ms, retry_delay_ms);
        let delay = details.retry_info().and_then(|info| info.retry_delay).unwrap_or_default();
        assert_eq!(u32::try_from(delay.as_nanos().div_ceil(1_000_000)).ok(), Some(retry_delay_ms));
    }

    #[test]
    fn failures_tell_whether_and_when_to_come_back() {
        let failed = |failure| Problem::from_failure(failure, "performances/p");
        let retry_after = Duration::from_micros(1_500);
        check(failed(Failure::Overloaded { retry_after }), Reason::Overloaded, Code::ResourceExhausted, 2);
        check(failed(Failure::DeadlineExceeded), Reason::DeadlineExceeded, Code::DeadlineExceeded, 0);
        check(Problem::between_owners(), Reason::NotOwner, Code::Unavailable, 25);
        check(Problem::owner_lost(), Reason::OwnerLost, Code::Unavailable, 25);
        check(Problem::owner_silent(), Reason::OwnerSilent, Code::DeadlineExceeded, 0);
        for (unavailable, reason, delay_ms) in [
            (Unavailable::Store, Reason::StoreUnavailable, 200),
            (Unavailable::OutboxFull, Reason::StoreUnavailable, 500),
            (Unavailable::ShardRestarted, Reason::ShardRestarted, 100),
            (Unavailable::Draining, Reason::Draining, 0),
            (Unavailable::NotOwner, Reason::NotOwner, 100),
        ] {
            check(failed(Failure::Unavailable(unavailable)), reason, Code::Unavailable, delay_ms);
            check(
                Problem::from_activation(ActivateError::Unavailable(unavailable)),
                reason,
                Code::Unavailable,
                delay_ms,
            );
        }
    }

    #[test]
    fn a_performance_that_is_not_there_is_told_apart_from_one_that_is_broken() {
        check(
            Problem::from_activation(ActivateError::NotFound),
            Reason::PerformanceNotFound,
            Code::NotFound,
            0,
        );
        check(
            Problem::from_activation(ActivateError::Corrupt("entry 7".into())),
            Reason::StoreCorrupt,
            Code::DataLoss,
            0,
        );
        check(StoreError::Corrupt { what: "row".into() }.into(), Reason::StoreCorrupt, Code::DataLoss, 0);
        check(StoreError::Invalid { what: "limit".into() }.into(), Reason::Internal, Code::Internal, 0);
    }
}
