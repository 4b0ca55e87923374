//! The result of one check, and how it is printed.

use std::fmt::{self, Display};
use std::time::Duration;

use anyhow::anyhow;
use earlybird_tables::escape_controls;

const CHECK_TIME_MAX: Duration = Duration::from_secs(15);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Severity {
    Ok,
    /// The node works, but a venue probably wants something else.
    Warning,
    Problem,
}

pub(super) struct Diagnosis {
    pub(super) severity: Severity,
    subject: &'static str,
    text: String,
    fix: String,
}

impl Diagnosis {
    pub(super) fn ok(subject: &'static str, text: impl Display) -> Self {
        Self { severity: Severity::Ok, ..Self::problem(subject, text, "") }
    }

    pub(super) fn warning(subject: &'static str, text: impl Display, fix: &str) -> Self {
        Self { severity: Severity::Warning, ..Self::problem(subject, text, fix) }
    }

    pub(super) fn problem(subject: &'static str, text: impl Display, fix: &str) -> Self {
        Self { severity: Severity::Problem, subject, text: format!("{text:#}"), fix: fix.to_owned() }
    }

    /// Runs a check that returns what it has found to work.
    pub(super) async fn of_check(
        subject: &'static str,
        fix: &str,
        check: impl Future<Output = anyhow::Result<String>>,
    ) -> Self {
        match limit_time(check).await {
            Ok(text) => Self::ok(subject, text),
            Err(error) => Self::problem(subject, error, fix),
        }
    }
}

pub(super) async fn limit_time<T>(check: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
    let checked = tokio::time::timeout(CHECK_TIME_MAX, check).await;
    checked.unwrap_or_else(|_| Err(anyhow!("no answer within {CHECK_TIME_MAX:?}")))
}

impl Display for Diagnosis {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let label = match self.severity {
            Severity::Ok => "ok",
            Severity::Warning => "warning",
            Severity::Problem => "PROBLEM",
        };
        // The text can quote a file or another server.
        let lines: Vec<String> = self.text.lines().map(escape_controls).collect();
        write!(formatter, "{label:9}{:10}{}", self.subject, lines.join(&format!("\n{:19}", "")))?;
        if !self.fix.is_empty() {
            write!(formatter, "\n{:19}{}", "", self.fix)?;
        }
        Ok(())
    }
}
