//! `report`.

use std::collections::BTreeSet;
use std::io::{IsTerminal as _, Write as _, stdout};
use std::time::Duration;

use earlybird_proto::v1::{
    GetPerformanceRequest, GetReportRequest, GetVenueRequest, ListVenuesRequest, Venue,
};

use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Output, escape_lines, progress};
use crate::period::Period;
use crate::rows::{Report, Units};

/// The time zone of a venue that has none, and of venues that have several.
const FALLBACK_ZONE: &str = "Asia/Seoul";

/// What the report is of.
pub(crate) struct ReportScope {
    /// Empty for all.
    pub(crate) performance: String,
    pub(crate) period: Period,
}

/// Prints what was sold, given back and kept. Unless `is_quick`, the journals are replayed and the provider is asked, and it says whether all
/// three agree.
pub(crate) async fn report(
    on: &Node,
    output: Output,
    scope: ReportScope,
    is_quick: bool,
    as_csv: bool,
    units: Units,
) -> Result<(), Failure> {
    let zone = if scope.period.needs_venue_zone() {
        find_venue_zone(on, &scope.performance).await?
    } else {
        FALLBACK_ZONE.to_owned()
    };
    let (from_time, to_time) = scope.period.bounds(&zone)?.unzip();
    let (performance, compare) = (scope.performance, !is_quick);
    let request = GetReportRequest { performance, from_time, to_time, compare, compare_journals: compare };
    let work = if compare { "asking the provider and replaying journals" } else { "adding up" };
    let spinner = progress(0, "{spinner} {msg}  {elapsed}").with_message(work);
    spinner.enable_steady_tick(Duration::from_millis(100));
    let answer = on.payments().get_report(on.patient(request)).await;
    spinner.finish_and_clear();
    let report = Report::from(answer?.into_inner()).in_units(units);
    if as_csv {
        let csv = if stdout().is_terminal() { escape_lines(&report.csv()) } else { report.csv() };
        write!(stdout(), "{csv}").map_err(Failure::failed)?;
        // Beside the table, which is written into a file.
        report.verdict().iter().for_each(|line| eprintln!("{line}"));
    } else {
        output.print(&report)?
    }
    if report.agrees() { Ok(()) } else { Err(Failure::failed("reconciliation failed")) }
}

/// The time zone of a performance's venue, or without a performance the one that all venues share.
async fn find_venue_zone(on: &Node, performance: &str) -> Result<String, Failure> {
    let zone_of =
        |venue: Venue| if venue.time_zone.is_empty() { FALLBACK_ZONE.to_owned() } else { venue.time_zone };
    // Venues come with their drawings, which can exceed the default limit of a response.
    let mut catalog = on.catalog().max_decoding_message_size(usize::MAX);
    if !performance.is_empty() {
        let request = GetPerformanceRequest { name: performance.to_owned() };
        let name = catalog.get_performance(on.quick(request)).await?.into_inner().venue;
        return Ok(zone_of(catalog.get_venue(on.quick(GetVenueRequest { name })).await?.into_inner()));
    }
    let (mut zones, mut request) = (BTreeSet::new(), ListVenuesRequest::default());
    loop {
        let page = catalog.list_venues(on.quick(request.clone())).await?.into_inner();
        zones.extend(page.venues.into_iter().map(zone_of));
        if zones.len() > 1 {
            eprintln!(
                "The venues have several time zones, so days begin in {FALLBACK_ZONE}; --time-zone chooses another."
            );
            return Ok(FALLBACK_ZONE.to_owned());
        }
        if page.next_page_token.is_empty() {
            return Ok(zones.pop_first().unwrap_or_else(|| FALLBACK_ZONE.to_owned()));
        }
        request.page_token = page.next_page_token;
    }
}
