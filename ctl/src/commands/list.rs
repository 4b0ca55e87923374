//! `list`: performances with their dates and seat counts. The counts come from summaries, which load no performance.

use earlybird_proto::v1::{ListPerformancesRequest, Performance};
use jiff::Timestamp;

use super::catalog::{VenueZones, read_performance};
use super::pages::visit_all;
use super::target::Target;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Listing, Output};
use crate::rows::PerformanceRow;

/// A performance stays in the default list for this long after its start.
const RECENT_SECONDS: i64 = 24 * 60 * 60;

pub(super) async fn list(on: &Node, output: Output, targets: &[String], all: bool) -> Result<(), Failure> {
    let now = Timestamp::now().as_second();
    let start = |performance: &Performance| performance.start_time.map_or(i64::MAX, |time| time.seconds);
    let mut performances = Vec::new();
    for typed in targets {
        performances.extend(read_target(on, typed).await?);
    }
    if targets.is_empty() {
        performances = read_summaries(on, ListPerformancesRequest::default()).await?;
        let count = performances.len();
        performances.retain(|performance| all || start(performance) > now - RECENT_SECONDS);
        if count > performances.len() {
            eprintln!("Past performances are hidden ({}); --all lists them.", count - performances.len());
        }
    }
    performances.sort_by_cached_key(|performance| (start(performance), performance.name.clone()));
    performances.dedup_by(|one, other| one.name == other.name);

    let (mut zones, mut rows) = (VenueZones::default(), Vec::new());
    for performance in performances {
        let zone = zones.read(on, &performance.venue).await?;
        rows.push(PerformanceRow::new(performance, &zone, now));
    }
    output.print(&Listing::new(rows, "no performances"))
}

async fn read_target(on: &Node, typed: &str) -> Result<Vec<Performance>, Failure> {
    match Target::find(on, typed).await? {
        Target::Show { name, .. } => {
            read_summaries(on, ListPerformancesRequest { show: name, ..Default::default() }).await
        }
        Target::Performance(name) => {
            // Only a list has summaries. This one leaves out the earlier performances.
            let from_time = read_performance(on, &name).await?.start_time;
            let later =
                read_summaries(on, ListPerformancesRequest { from_time, ..Default::default() }).await?;
            Ok(later.into_iter().filter(|performance| performance.name == name).collect())
        }
    }
}

async fn read_summaries(on: &Node, request: ListPerformancesRequest) -> Result<Vec<Performance>, Failure> {
    let (request, mut performances) =
        (ListPerformancesRequest { with_summaries: true, ..request }, Vec::new());
    visit_all(on, request, |performance| performances.push(performance)).await?;
    Ok(performances)
}
