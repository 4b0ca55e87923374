//! The report of an audit.

use std::collections::BTreeMap;

use earlybird_persistence::StoreError;
use earlybird_proto::time::timestamp;
use earlybird_proto::v1;
pub use earlybird_proto::v1::{AuditCheck as Check, AuditMoney as MoneySum};
use serde::{Deserialize, Serialize};
use tokio::task::JoinError;

/// Rows that are read from the store at a time.
pub(super) const PAGE_ROWS: usize = 10_000;

#[derive(Debug, thiserror::Error)]
pub enum AuditError {
    #[error(transparent)]
    Store(#[from] StoreError),
    /// What was read before knows a buyer by another name than the rest.
    #[error("a buyer was erased from the journal during the audit; run the audit again")]
    Erased,
    /// The task of the audit panicked.
    #[error("the audit did not end: {0}")]
    Stopped(#[from] JoinError),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditReport {
    /// `performances/{performance}`.
    pub performance: String,
    /// When the audit was made, in milliseconds since the Unix epoch, on the clock of the store.
    pub audited_at_ms: u64,
    /// The number of journal entries that were replayed.
    pub entries: u64,
    /// The number of the last one; 0 for an empty journal.
    pub last_sequence: u64,
    pub checks: Vec<Check>,
    /// How often each kind of event occurred.
    pub events: BTreeMap<String, u64>,
    /// What frontends and administrators have caused, by their names and by kinds of events.
    pub callers: BTreeMap<String, BTreeMap<String, u64>>,
    pub expiries: Lateness,
    pub money: MoneySum,
    /// Whether there is no violation.
    pub clean: bool,
}

/// How long after their deadlines holds expired.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lateness {
    /// The number of holds that expired while the performance had an owner. The next four times are theirs.
    pub expired: u64,
    pub p50_ms: u64,
    pub p99_ms: u64,
    pub p999_ms: u64,
    pub max_ms: u64,
    /// The number of holds beyond the bound: some of these, and those that should have expired before the last entry.
    pub overdue: u64,
    pub overdue_max_ms: u64,
    /// The number of holds whose deadline passed before the current owner took over, or while the store took nothing. The bound
    /// does not apply to them.
    pub excused: u64,
    pub excused_max_ms: u64,
}

impl From<AuditReport> for v1::AuditReport {
    fn from(report: AuditReport) -> Self {
        Self {
            performance: report.performance,
            entries: report.entries,
            last_sequence: report.last_sequence,
            checks: report.checks,
            events: report.events.into_iter().collect(),
            callers: report
                .callers
                .into_iter()
                .map(|(name, events)| v1::AuditCaller { name, events: events.into_iter().collect() })
                .collect(),
            audit_time: Some(timestamp(report.audited_at_ms)),
            money: Some(report.money),
            clean: report.clean,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_message_says_what_the_report_says() {
        let check = Check {
            id: "I1".into(),
            description: "one claim".into(),
            checked: 7,
            violations: 1,
            examples: vec!["entry 3: two".into()],
        };
        let report = AuditReport {
            performance: "performances/carmen".into(),
            audited_at_ms: 1_234_567,
            entries: 3,
            last_sequence: 3,
            checks: vec![check],
            events: BTreeMap::from([("held".to_owned(), 2)]),
            callers: BTreeMap::from([("bff:web".to_owned(), [("held".to_owned(), 2)].into())]),
            expiries: Lateness::default(),
            money: MoneySum { payments: 2, ..MoneySum::default() },
            clean: false,
        };
        let message = v1::AuditReport::from(report);
        assert_eq!(message.audit_time, Some(prost_types::Timestamp { seconds: 1_234, nanos: 567_000_000 }));
        assert_eq!((message.entries, message.last_sequence, message.clean), (3, 3, false));
        assert_eq!((message.checks[0].checked, message.checks[0].violations), (7, 1));
        assert_eq!(message.money.map(|money| money.payments), Some(2));
        assert_eq!(
            (&*message.checks[0].examples, message.events["held"]),
            (&["entry 3: two".to_owned()][..], 2)
        );
        assert_eq!((&*message.callers[0].name, message.callers[0].events["held"]), ("bff:web", 2));
    }
}
