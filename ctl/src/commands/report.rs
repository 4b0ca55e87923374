//! `report`.

use std::collections::BTreeSet;
use std::io::{IsTerminal as _, Write as _, stdout};
use std::time::Duration;

use earlybird_proto::v1::{GetReportRequest, ListPerformancesRequest, ListVenuesRequest, ReportGrouping};
use prost_types::Timestamp;

use super::catalog::{read_performance, read_seller_zone};
use super::pages::read_all;
use super::target::Target;
use crate::cli::{ReportKey, ReportTerms};
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Output, escape_lines, progress};
use crate::period::Period;
use crate::rows::{Report, Units};

/// Prints what was sold, given back and kept. Without `--quick`, the node replays the journals and asks the provider,
/// and the report says whether all three agree.
pub(super) async fn report(on: &Node, output: Output, terms: ReportTerms) -> Result<(), Failure> {
    let request = write_request(on, &terms).await?;
    let work = if terms.quick { "adding up" } else { "asking the provider and replaying journals" };
    let spinner = progress(0, "{spinner} {msg}  {elapsed}").with_message(work);
    spinner.enable_steady_tick(Duration::from_millis(100));
    let answer = on.call_patiently(request).await;
    spinner.finish_and_clear();
    let units = if terms.minor_units { Units::Minor } else { Units::Major };
    let report = Report::from(answer?).in_units(units).grouped_by(terms.by);
    if terms.csv {
        let csv = match (terms.by_channel, terms.by_tax_rate) {
            (true, _) => report.csv_by_channel(),
            (_, true) => report.csv_by_tax_rate(),
            _ => report.csv(),
        };
        let csv = if stdout().is_terminal() { escape_lines(&csv) } else { csv };
        if !terms.by_channel && !terms.by_tax_rate && terms.by.is_none() && report.has_several_channels() {
            eprintln!(
                "The lines include the box office, complimentary tickets or allotments; --by-channel separates them."
            );
        }
        write!(stdout(), "{csv}").map_err(Failure::failed)?;
        // Beside the table, which is written into a file.
        report.write_owed().lines().for_each(|line| eprintln!("{line}"));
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

async fn write_request(on: &Node, terms: &ReportTerms) -> Result<GetReportRequest, Failure> {
    let target = match &terms.target {
        Some(typed) => Some(Target::find_or_deleted(on, typed).await?),
        None => None,
    };
    let group_by: &[ReportGrouping] = match terms.by {
        None => &[ReportGrouping::ByPerformance, ReportGrouping::ByCategory],
        Some(ReportKey::Date) => &[ReportGrouping::ByPerformance],
        Some(ReportKey::Day) => &[ReportGrouping::ByDay],
        Some(ReportKey::Week) => &[ReportGrouping::ByWeek],
        Some(ReportKey::Month) => &[ReportGrouping::ByMonth],
        Some(ReportKey::Category) => &[ReportGrouping::ByCategory],
    };
    let mut request = GetReportRequest {
        compare: !terms.quick,
        compare_journals: !terms.quick,
        group_by: group_by.iter().map(|key| (*key).into()).collect(),
        ..Default::default()
    };
    if terms.period.is_bounded()
        || matches!(terms.by, Some(ReportKey::Day | ReportKey::Week | ReportKey::Month))
    {
        request.time_zone = choose_zone(on, &terms.period, target.as_ref()).await?;
        (request.from_time, request.to_time) = terms.period.bounds(&request.time_zone)?.unzip();
    }
    match target {
        Some(Target::Performance(name)) => request.performance = name,
        Some(Target::Show { name, .. }) => request.show = name,
        None => {}
    }
    Ok(request)
}

/// The bounds of a period in the zone of [`choose_zone`]; none for all time.
pub(super) async fn read_bounds(
    on: &Node,
    period: &Period,
    target: Option<&Target>,
) -> Result<Option<(Timestamp, Timestamp)>, Failure> {
    if period.is_bounded() { period.bounds(&choose_zone(on, period, target).await?) } else { Ok(None) }
}

/// The time zone that is given, or else the seller's, or else the one that the target's venues share, or all venues.
pub(super) async fn choose_zone(
    on: &Node,
    period: &Period,
    target: Option<&Target>,
) -> Result<String, Failure> {
    if let Some(zone) = period.time_zone() {
        return Ok(zone.to_owned());
    }
    if let Some(zone) = read_seller_zone(on, "").await? {
        return Ok(zone);
    }
    let mut zones = read_venue_zones(on, target).await?;
    if zones.len() > 1 {
        // The sample hall of `init` is in UTC.
        zones.remove("UTC");
    }
    zones.pop_first().filter(|_| zones.is_empty()).ok_or_else(|| {
        Failure::usage(
            "the seller has no time zone, and the venues share none: pass --time-zone, or run \
             `earlybirdctl seller --time-zone ZONE`",
        )
    })
}

/// The zones of the target's venues, or of all venues.
async fn read_venue_zones(on: &Node, target: Option<&Target>) -> Result<BTreeSet<String>, Failure> {
    let performances = match target {
        Some(Target::Performance(name)) => vec![read_performance(on, name).await?],
        Some(Target::Show { name, .. }) => {
            read_all(on, ListPerformancesRequest { show: name.clone(), ..Default::default() }).await?
        }
        None => Vec::new(),
    };
    let used: BTreeSet<String> = performances.into_iter().map(|performance| performance.venue).collect();
    // Venues come with their drawings, so a page has few of them.
    let mut venues = read_all(on, ListVenuesRequest { page_size: 50, ..Default::default() }).await?;
    venues.retain(|venue| !venue.time_zone.is_empty() && (target.is_none() || used.contains(&venue.name)));
    Ok(venues.into_iter().map(|venue| venue.time_zone).collect())
}
