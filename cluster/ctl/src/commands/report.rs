//! `report`.

use std::io::Write as _;

use earlybird_proto::v1::{AuditPerformanceRequest, GetReportRequest};
use prost_types::Timestamp;

use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::output::{Output, progress};
use crate::rows::Report;

/// What the report is of.
pub(crate) struct ReportScope {
    /// Empty for all.
    pub(crate) performance: String,
    /// The first moment, and the first one after it; none for all time.
    pub(crate) period: Option<(Timestamp, Timestamp)>,
}

/// Prints what was sold, given back and kept. Unless `is_quick`, the journals are replayed and the provider is asked, and it says whether all
/// three agree.
pub(crate) async fn report(
    on: &Node,
    output: Output,
    scope: ReportScope,
    is_quick: bool,
    as_csv: bool,
) -> Result<(), Failure> {
    let (from_time, to_time) = scope.period.unzip();
    // The journals are compared below, one after the other, so that progress can be shown.
    let (performance, compare, compare_journals) = (scope.performance, !is_quick, false);
    let request = GetReportRequest { performance, from_time, to_time, compare, compare_journals };
    let mut report = Report::from(on.payments().get_report(on.patient(request)).await?.into_inner());
    if !is_quick {
        let names = report.performances();
        let bar = progress(names.len() as u64, "replaying journals {wide_bar} {pos}/{len}  {msg}");
        for name in names {
            bar.set_message(short(&name));
            let audit = on.admin().audit_performance(on.patient(AuditPerformanceRequest { name })).await;
            report.add_audit(&audit.inspect_err(|_| bar.finish_and_clear())?.into_inner());
            bar.inc(1);
        }
        bar.finish_and_clear();
    }
    if as_csv {
        write!(std::io::stdout(), "{}", report.csv()).map_err(Failure::failed)?;
        // Beside the table, which is written into a file.
        report.verdict().iter().for_each(|line| eprintln!("{line}"));
    } else {
        output.print(&report)?
    }
    if report.agrees() { Ok(()) } else { Err(Failure::failed("the books do not agree")) }
}
