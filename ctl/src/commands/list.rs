//! `list`: performances with their dates and seat counts.

use earlybird_proto::v1::{GetSeatMapRequest, Performance};
use jiff::Timestamp;

use super::catalog::{VenueZones, read_performance, read_performances};
use super::target::expand;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Listing, Output, progress};
use crate::rows::PerformanceRow;

/// A performance stays in the default list for this long after its start.
const RECENT_SECONDS: i64 = 24 * 60 * 60;

pub(super) async fn list(on: &Node, output: Output, targets: &[String], all: bool) -> Result<(), Failure> {
    let now = Timestamp::now().as_second();
    let start = |performance: &Performance| performance.start_time.map_or(i64::MAX, |time| time.seconds);
    let mut performances = Vec::new();
    for name in expand(on, targets).await? {
        performances.push(read_performance(on, &name).await?);
    }
    if targets.is_empty() {
        performances = read_performances(on).await?;
        let count = performances.len();
        // Reading a seat map loads the performance into the node's memory, so past ones are read only on request.
        performances.retain(|performance| all || start(performance) > now - RECENT_SECONDS);
        if count > performances.len() {
            eprintln!("Past performances are hidden ({}); --all lists them.", count - performances.len());
        }
    }
    performances.sort_by_cached_key(|performance| (start(performance), performance.name.clone()));

    let bar = progress(performances.len() as u64, "counting seats {wide_bar} {pos}/{len}");
    let (mut zones, mut rows) = (VenueZones::default(), Vec::new());
    for performance in performances {
        let request = GetSeatMapRequest { performance: performance.name.clone() };
        let map = on.call(request).await?;
        let zone = zones.read(on, &performance.venue).await?;
        rows.push(PerformanceRow::new(performance, &map, &zone, now));
        bar.inc(1);
    }
    bar.finish_and_clear();
    output.print(&Listing::new(rows, "no performances"))
}
