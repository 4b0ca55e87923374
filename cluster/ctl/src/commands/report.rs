//! `report`.

use std::io::Write as _;
use std::time::Duration;

use earlybird_proto::v1::GetReportRequest;
use prost_types::Timestamp;

use crate::connect::Node;
use crate::failure::Failure;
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
    let (performance, compare) = (scope.performance, !is_quick);
    let request = GetReportRequest { performance, from_time, to_time, compare, compare_journals: compare };
    let work = if compare { "asking the provider and replaying journals" } else { "adding up" };
    let spinner = progress(0, "{spinner} {msg}  {elapsed}").with_message(work);
    spinner.enable_steady_tick(Duration::from_millis(100));
    let answer = on.payments().get_report(on.patient(request)).await;
    spinner.finish_and_clear();
    let report = Report::from(answer?.into_inner());
    if as_csv {
        write!(std::io::stdout(), "{}", report.csv()).map_err(Failure::failed)?;
        // Beside the table, which is written into a file.
        report.verdict().iter().for_each(|line| eprintln!("{line}"));
    } else {
        output.print(&report)?
    }
    if report.agrees() { Ok(()) } else { Err(Failure::failed("the books do not agree")) }
}
