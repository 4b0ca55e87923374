//! The outcome of a member import.

use std::collections::BTreeMap;

use earlybird_proto::v1::{ImportMembersResponse, MemberFault};
use earlybird_tables::{RowFault, escape_controls};
use serde::Serialize;

use crate::output::Shown;

/// The most wrong rows that are named. A node names as many for each message, so these are always the first.
const FAULTS_NAMED_MAX: usize = 100;

#[derive(Debug, Default, Serialize)]
pub(crate) struct MemberImport {
    rows: u64,
    /// Members that are new or have changed.
    written: u64,
    /// Wrong rows, which were left out.
    rejected: u64,
    faults: Vec<LineFault>,
    /// Totals and notes, which `rows` does not count.
    #[serde(skip_serializing_if = "is_zero")]
    pub(crate) skipped: u64,
    /// Contacts that are new or have changed.
    #[serde(skip_serializing_if = "is_zero")]
    contacts_written: u64,
    /// Fields of contacts that were left out. Their members were imported.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    contact_faults: Vec<LineFault>,
    /// The number of all such fields, by their name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) contact_cells_left_out: BTreeMap<&'static str, u64>,
    /// The node's last answer, whose counts are sums over the call.
    #[serde(skip)]
    totals: ImportMembersResponse,
}

#[derive(Debug, Serialize)]
struct LineFault {
    line: u64,
    description: String,
}

fn is_zero(count: &u64) -> bool {
    *count == 0
}

impl MemberImport {
    /// Adds the answer to a message whose members came from `lines`, and the wrong rows that were not sent.
    pub(crate) fn add_batch(&mut self, lines: &[u64], unsent: Vec<RowFault>, answer: ImportMembersResponse) {
        self.rows += (lines.len() + unsent.len()) as u64;
        self.written = answer.written;
        self.rejected += unsent.len() as u64 + answer.rejected.saturating_sub(self.totals.rejected);
        self.faults.extend(
            unsent.into_iter().map(|RowFault { line, cause }| LineFault { line, description: cause }),
        );
        let locate = |fault: &MemberFault| {
            let index = usize::try_from(fault.row.checked_sub(self.totals.received + 1)?).ok()?;
            Some(LineFault {
                line: *lines.get(index)?,
                description: format!("{}: {}", fault.field, fault.description),
            })
        };
        self.faults.extend(answer.faults.iter().filter_map(locate));
        self.contact_faults.extend(answer.contact_faults.iter().filter_map(locate));
        self.contact_faults.truncate(FAULTS_NAMED_MAX);
        self.contacts_written = answer.contacts_written;
        self.faults.sort_by_key(|fault| fault.line);
        self.faults.truncate(FAULTS_NAMED_MAX);
        self.totals = answer;
    }

    pub(crate) fn rejected(&self) -> u64 {
        self.rejected
    }
}

impl Shown for MemberImport {
    fn text(&self) -> String {
        let Self { rows, written, rejected, faults, .. } = self;
        let mut lines: Vec<String> = faults
            .iter()
            .map(|fault| format!("line {}: {}", fault.line, escape_controls(&fault.description)))
            .collect();
        if *rejected > faults.len() as u64 {
            lines.push(format!("and {} more wrong rows", rejected - faults.len() as u64));
        }
        let left_out = |fault: &LineFault| {
            format!("line {}: {}; the member is imported without it", fault.line, fault.description)
        };
        lines.extend(self.contact_faults.iter().map(left_out));
        for (field, count) in &self.contact_cells_left_out {
            lines.push(format!("{count} of {rows} rows have an invalid {field}, which is left out"));
        }
        if self.contacts_written > 0 {
            lines.push(format!("{} contacts written", self.contacts_written));
        }
        let unchanged = rows.saturating_sub(written + rejected);
        lines.push(format!("{rows} rows: {written} written, {unchanged} unchanged, {rejected} left out"));
        lines.join("\n")
    }
}
