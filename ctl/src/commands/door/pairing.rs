//! `door pair`: adds a scanner to each date that a device is to serve, and warns of a pairing that will not last.

use std::time::{Duration, SystemTime};

use earlybird_proto::v1::{CreateScannerRequest, Performance, Scanner};
use earlybird_tables::escape_controls;
use prost_types::Timestamp;
use uuid::Uuid;

use crate::cli::PairingTerms;
use crate::commands::catalog::{VenueZones, read_performance};
use crate::commands::counter::Counter;
use crate::commands::retry::call_until_known;
use crate::commands::target::Target;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::output::Output;
use crate::rows::{PairedScanner, PairedShow, write_local};
use crate::seat_names::{SeatGroup, SeatSelection};

/// A link with more tokens makes a QR code that phones cannot read from a screen.
const DATES_MAX: usize = 12;
/// Without `--ttl`, a show is paired for the dates that start within this time.
const DATES_WITHIN: Duration = Duration::from_hours(31 * 24);
/// A door is needed for about this long after the start, for latecomers and the interval.
const DOOR_OPEN_SECONDS: i64 = 4 * 3_600;
/// Safari deletes the data of a site that was not used for seven days.
const SAFARI_KEEPS_SECONDS: i64 = 7 * 86_400;

pub(super) async fn pair_scanner(
    on: &Node,
    output: Output,
    target: Target,
    terms: PairingTerms,
) -> Result<(), Failure> {
    let PairingTerms { name, zones, online_only, ttl } = terms;
    let wire_ttl =
        ttl.map(TryInto::try_into).transpose().map_err(|_| Failure::usage("--ttl may be at most 31 days"))?;
    let now = Timestamp::from(SystemTime::now()).seconds;
    let mut dates = Vec::new();
    for performance in target.performances() {
        dates.push(read_performance(on, performance).await?);
    }
    if let Target::Show { name: show, .. } = &target {
        dates = choose_dates(show, dates, now, ttl.unwrap_or(DATES_WITHIN))?;
    }
    // Every zone is checked before the first scanner is added.
    let mut requests = Vec::new();
    for date in &dates {
        let zones =
            if zones.is_empty() { Vec::new() } else { respell_zones(on, &date.name, zones.clone()).await? };
        requests.push(CreateScannerRequest {
            performance: date.name.clone(),
            scanner: Some(Scanner { display_name: name.clone(), zones, online_only, ..Default::default() }),
            ttl: wire_ttl,
            request_id: Uuid::new_v4().to_string(),
        });
    }
    let (mut scanners, mut time_zones) = (Vec::new(), VenueZones::default());
    for (date, request) in dates.iter().zip(requests) {
        let zone = time_zones.read(on, &date.venue).await?;
        let scanner = call_until_known(on, &request).await?;
        let id = short(&date.name);
        eprintln!("Added scanner {} ({}) to {id}.", scanner.number, escape_controls(&scanner.display_name));
        if date
            .start_time
            .zip(scanner.expire_time)
            .is_some_and(|(start, end)| end.seconds < start.seconds + DOOR_OPEN_SECONDS)
        {
            let [start, end] = [date.start_time, scanner.expire_time].map(|time| write_local(time, &zone));
            eprintln!(
                "warning: the pairing expires at {end}, and {id} starts at {start}. \
                 Pair without --ttl, and with a key that lasts."
            );
        }
        scanners.push((id, scanner));
    }
    if dates.iter().filter_map(|date| date.start_time).any(|start| start.seconds > now + SAFARI_KEEPS_SECONDS)
    {
        eprintln!(
            "warning: a date is more than seven days ahead. Safari deletes the pairing if the scanner page is not used for seven days."
        );
    }
    if scanners.iter().any(|(_, scanner)| scanner.pairing_link.is_empty()) {
        eprintln!(
            "The node has no browser port (browsers.listen), so there is no pairing link. A token is shown only once."
        );
    } else {
        eprintln!("Open the link on one device. It is shown only once.");
    }
    match target {
        Target::Performance(_) => output.print(&PairedScanner::from(scanners.remove(0).1)),
        Target::Show { .. } => output.print(&PairedShow::new(scanners)),
    }
}

/// The dates that are not over or cancelled, and start within `ttl`. It names the first one that it leaves out.
fn choose_dates(
    show: &str,
    mut dates: Vec<Performance>,
    now: i64,
    ttl: Duration,
) -> Result<Vec<Performance>, Failure> {
    let start = |date: &Performance| date.start_time.map_or(now, |start| start.seconds);
    dates.retain(|date| date.cancellation.is_none() && start(date) + DOOR_OPEN_SECONDS > now);
    dates.sort_by_key(start);
    let in_time = dates.partition_point(|date| start(date) < now.saturating_add_unsigned(ttl.as_secs()));
    let later = dates.split_off(in_time.min(DATES_MAX));
    match later.first().map(|next| short(&next.name)) {
        None if dates.is_empty() => {
            return Err(Failure::failed(format!("all dates of {show} are over or cancelled")));
        }
        None => {}
        Some(next) if dates.is_empty() => {
            return Err(Failure::failed(format!(
                "{next}, the next date of {show}, is more than {} ahead; pair later, or name that date",
                humantime::format_duration(ttl)
            )));
        }
        Some(next) if in_time > DATES_MAX => {
            eprintln!("A pairing serves at most {DATES_MAX} dates, so those from {next} on are left out.");
        }
        Some(next) => eprintln!(
            "The dates from {next} on are more than {} ahead, so they are left out.",
            humantime::format_duration(ttl)
        ),
    }
    Ok(dates)
}

/// The zones as the venue spells them.
async fn respell_zones(on: &Node, performance: &str, typed: Vec<String>) -> Result<Vec<String>, Failure> {
    let (seats, mut zones) = (Counter::open(on, performance).await?.seats, Vec::new());
    for zone in typed {
        let group = SeatSelection::Group(SeatGroup { zone: Some(zone), ..SeatGroup::default() });
        let found = seats.select(&group).map_err(Failure::failed)?;
        let seat = found.first().and_then(|seat| seats.all().get(*seat as usize));
        zones.extend(seat.map(|seat| seat.zone.clone()).filter(|zone| !zones.contains(zone)));
    }
    Ok(zones)
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1::PerformanceCancellation;

    use super::*;

    #[test]
    fn show_is_paired_for_its_first_twelve_dates_that_take_place() {
        let date = |hour: i64| Performance {
            name: format!("performances/{hour}"),
            start_time: Some(Timestamp { seconds: hour * 3_600, nanos: 0 }),
            cancellation: (hour == 9).then(PerformanceCancellation::default),
            ..Default::default()
        };
        let chosen = choose_dates("shows/aida", (0..30).rev().map(date).collect(), 10 * 3_600, Duration::MAX);
        let hours: Vec<String> = chosen.unwrap_or_default().iter().map(|date| short(&date.name)).collect();
        assert_eq!(hours.join(" "), "7 8 10 11 12 13 14 15 16 17 18 19");
    }
}
