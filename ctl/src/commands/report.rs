//! `report`.

use std::collections::BTreeSet;
use std::io::{IsTerminal as _, Write as _, stdout};
use std::time::Duration;

use earlybird_proto::v1::{self, GetReportRequest, ListVenuesRequest};
use prost_types::Timestamp;

use super::catalog::{FALLBACK_ZONE, VenueZones, read_performance, read_seller_zone};
use super::pages::read_all;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Output, escape_lines, progress};
use crate::period::Period;
use crate::rows::{CsvLines, Report, Units};

/// What the report is of.
pub(crate) struct ReportScope {
    /// Empty for all.
    pub(crate) performances: Vec<String>,
    pub(crate) period: Period,
}

/// Prints what was sold, given back and kept. Unless `is_quick`, the journals are replayed and the provider is asked, and it says whether all
/// three agree.
pub(crate) async fn report(
    on: &Node,
    output: Output,
    scope: ReportScope,
    is_quick: bool,
    csv: Option<CsvLines>,
    units: Units,
) -> Result<(), Failure> {
    let (from_time, to_time) = read_bounds(on, &scope.period, &scope.performances).await?.unzip();
    let compare = !is_quick;
    let request =
        GetReportRequest { from_time, to_time, compare, compare_journals: compare, ..Default::default() };
    let work = if compare { "asking the provider and replaying journals" } else { "adding up" };
    let spinner = progress(0, "{spinner} {msg}  {elapsed}").with_message(work);
    spinner.enable_steady_tick(Duration::from_millis(100));
    let answer = read_report(on, request, scope.performances).await;
    spinner.finish_and_clear();
    let report = Report::from(answer?).in_units(units);
    if let Some(lines) = csv {
        let csv = match lines {
            CsvLines::ByCategory => report.csv(),
            CsvLines::ByChannel => report.csv_by_channel(),
            CsvLines::ByTaxRate => report.csv_by_tax_rate(),
        };
        let csv = if stdout().is_terminal() { escape_lines(&csv) } else { csv };
        if lines == CsvLines::ByCategory && report.has_several_channels() {
            eprintln!(
                "The lines include the box office, complimentary tickets or allotments; --by-channel separates them."
            );
        }
        write!(stdout(), "{csv}").map_err(Failure::failed)?;
        // Beside the table, which is written into a file.
        report.verdict().iter().for_each(|line| eprintln!("{line}"));
    } else {
        output.print(&report)?
    }
    if report.agrees() {
        Ok(())
    } else {
        Err(Failure::failed("the checks of the report found differences or gaps"))
    }
}

/// The API reports on one performance or on all, so the report of a show is the sum of several.
async fn read_report(
    on: &Node,
    request: GetReportRequest,
    performances: Vec<String>,
) -> Result<v1::Report, Failure> {
    let mut sum = v1::Report::default();
    for performance in if performances.is_empty() { vec![String::new()] } else { performances } {
        let request = GetReportRequest { performance, ..request.clone() };
        add_report(&mut sum, on.call_patiently(request).await?);
    }
    Ok(sum)
}

fn add_report(sum: &mut v1::Report, part: v1::Report) {
    sum.lines.extend(part.lines);
    sum.taxes.extend(part.taxes);
    sum.owed.extend(part.owed);
    sum.damaged_orders.extend(part.damaged_orders);
    if let Some(part) = part.journals {
        let sum = sum.journals.get_or_insert_default();
        sum.performances += part.performances;
        sum.differing.extend(part.differing);
    }
    if let Some(mut part) = part.comparison {
        let sum = sum.comparison.get_or_insert_default();
        sum.payments += part.payments;
        sum.differing += part.differing;
        sum.other_sums += part.other_sums;
        sum.outside_orders += part.outside_orders;
        sum.payment_keys.extend(part.payment_keys);
        part.gaps.retain(|gap| !sum.gaps.contains(gap));
        sum.gaps.extend(part.gaps);
    }
}

/// The bounds of a period, in the seller's time zone, or else in the one that the venues of these performances share, or all venues.
pub(super) async fn read_bounds(
    on: &Node,
    period: &Period,
    performances: &[String],
) -> Result<Option<(Timestamp, Timestamp)>, Failure> {
    period.bounds(&choose_zone(on, period, performances).await?)
}

/// The name of the time zone of [`read_bounds`].
pub(super) async fn choose_zone(
    on: &Node,
    period: &Period,
    performances: &[String],
) -> Result<String, Failure> {
    if !period.needs_venue_zone() {
        return Ok(period.time_zone().unwrap_or(FALLBACK_ZONE).to_owned());
    }
    if let Some(zone) = read_seller_zone(on, "").await? {
        return Ok(zone);
    }
    let mut zones = read_zones(on, performances).await?;
    if zones.len() > 1 {
        // The sample hall of `init` is in UTC.
        zones.remove("UTC");
    }
    if zones.len() > 1 {
        eprintln!(
            "The venues have several time zones, so days begin in {FALLBACK_ZONE}; --time-zone chooses another."
        );
    }
    Ok(zones.first().filter(|_| zones.len() == 1).map_or(FALLBACK_ZONE, String::as_str).to_owned())
}

async fn read_zones(on: &Node, performances: &[String]) -> Result<BTreeSet<String>, Failure> {
    let (mut venues, mut zones) = (VenueZones::default(), BTreeSet::new());
    for name in performances {
        let zone = venues.read(on, &read_performance(on, name).await?.venue).await?;
        zones.extend(zone.iana_name().map(str::to_owned));
    }
    if performances.is_empty() {
        // Venues come with their drawings, so a page has few of them.
        let all = read_all(on, ListVenuesRequest { page_size: 50, ..Default::default() }).await?;
        let named = all.into_iter().map(|venue| venue.time_zone);
        zones.extend(named.map(|zone| if zone.is_empty() { FALLBACK_ZONE.to_owned() } else { zone }));
    }
    Ok(zones)
}
