//! Why a command did not do what it was asked for, and the exit code that says so.

use std::collections::BTreeMap;
use std::error::Error;
use std::fmt::{Display, Formatter};
use std::process::ExitCode;

use earlybird_proto::Reason;
use earlybird_tables::escape_controls;
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

/// What `--help` says of exit codes.
pub(crate) const EXIT_CODES: &str = "\
Exit codes:
  0  done
  1  failed: the cluster refused, a move failed, an audit found a violation, or you declined the prompt
  2  wrong usage: nothing was sent
  3  unreachable: no node answered, or the connection was lost; the request may have taken effect";

/// Why a command ends early.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Failure {
    /// The cluster refused, or did not manage.
    Failed(String),
    /// A node refused the call for this reason.
    Refused(Reason, String),
    /// A node knows nothing of that name.
    NotFound(Reason, String),
    /// The answer lacks the reason that every error of a node has, so another server may have sent it.
    Foreign(String),
    /// The command line cannot be followed.
    Usage(String),
    /// Nobody answered.
    Unreachable(String),
}

impl Failure {
    pub(crate) fn failed(what: impl Display) -> Self {
        Self::Failed(what.to_string())
    }

    pub(crate) fn usage(what: impl Display) -> Self {
        Self::Usage(what.to_string())
    }

    /// Prints the failure, and gives the exit code. If no node has answered, `endpoint` may be the cause.
    pub(crate) fn report(&self, endpoint: &str) -> ExitCode {
        eprintln!("earlybirdctl: {self}");
        if matches!(self, Self::Unreachable(_) | Self::Foreign(_)) {
            eprintln!(
                "Check that --endpoint {} is a node's gRPC port (grpc.listen, 50051 by default), with https:// only \
                 if that port uses TLS.",
                escape_controls(endpoint)
            );
        }
        ExitCode::from(match self {
            Self::Failed(_) | Self::Refused(..) | Self::NotFound(..) | Self::Foreign(_) => 1,
            Self::Usage(_) => 2,
            Self::Unreachable(_) => 3,
        })
    }
}

impl Display for Failure {
    fn fmt(&self, f: &mut Formatter<'_>) -> std::fmt::Result {
        let (Self::Failed(text)
        | Self::Refused(_, text)
        | Self::NotFound(_, text)
        | Self::Foreign(text)
        | Self::Usage(text)
        | Self::Unreachable(text)) = self;
        f.write_str(&text.split('\n').map(escape_controls).collect::<Vec<String>>().join("\n"))
    }
}

/// An error with the causes behind it: the first alone often says no more than "transport error".
pub(crate) fn with_causes(error: &dyn Error) -> String {
    let mut text = error.to_string();
    let mut cause = error.source();
    while let Some(error) = cause {
        let more = error.to_string();
        if !text.contains(&more) {
            text = format!("{text}: {more}");
        }
        cause = error.source();
    }
    text
}

impl From<Status> for Failure {
    /// What a node sent has no source; what was made on this side has.
    fn from(status: Status) -> Self {
        if let Some(source) = status.source() {
            let (message, causes) = (status.message(), with_causes(source));
            let told = if causes.contains(message) { causes } else { format!("{message}: {causes}") };
            return Self::Unreachable(told);
        }
        let Some(info) = status.get_details_error_info() else {
            let text = format!("{} ({:?})", status.message(), status.code());
            let is_foreign = matches!(status.code(), Code::Unimplemented | Code::Unknown | Code::Internal);
            return if is_foreign { Self::Foreign(text) } else { Self::Failed(text) };
        };
        let more: BTreeMap<String, String> = info.metadata.into_iter().collect();
        let more: String = more.iter().map(|(name, value)| format!(", {name} {value}")).collect();
        let text = format!("{} ({}{more})", status.message(), info.reason);
        match Reason::from_str_name(&info.reason) {
            Some(reason) if status.code() == Code::NotFound => Self::NotFound(reason, text),
            Some(reason) => Self::Refused(reason, text),
            None => Self::Failed(text),
        }
    }
}

#[cfg(test)]
mod tests {
    use earlybird_proto::ERROR_DOMAIN;
    use tonic_types::{ErrorDetails, StatusExt};

    use super::*;

    #[test]
    fn a_refusal_is_told_with_its_reason() {
        let reason = Reason::PinConflict;
        let metadata = [("node".to_owned(), "nodes/a".to_owned()), ("age".to_owned(), "3".to_owned())];
        let details = ErrorDetails::with_error_info(reason.as_str_name(), ERROR_DOMAIN, metadata);
        let status = Status::with_error_details(reason.code(), "pinned elsewhere", details);
        let expected =
            Failure::Refused(reason, "pinned elsewhere (PIN_CONFLICT, age 3, node nodes/a)".to_owned());
        assert_eq!(Failure::from(status), expected);
        assert_eq!(Failure::from(Status::unimplemented("")), Failure::Foreign(" (Unimplemented)".to_owned()));
    }

    #[test]
    fn terminal_controls_in_a_message_are_escaped() {
        assert_eq!(Failure::usage("a\x1b[2J\r\nb").to_string(), "a\\u{1b}[2J\\r\nb");
    }

    #[test]
    fn what_nobody_answered_is_told_with_its_causes() {
        let error = std::io::Error::other("connection refused");
        let failure = Failure::from(Status::from_error(Box::new(error)));
        assert_eq!(failure, Failure::Unreachable("connection refused".to_owned()));
    }
}
