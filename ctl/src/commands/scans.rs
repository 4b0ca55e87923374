//! Makes, lists and undoes scans.

use std::time::SystemTime;

use earlybird_proto::v1::recorded_scan::Conflict;
use earlybird_proto::v1::scan::{Direction, Ticket, Verdict};
use earlybird_proto::v1::{
    CheckInRequest, DoorStatus, GetDoorStatusRequest, ListCheckInsRequest, RecordedScan, Scan,
    UndoCheckInRequest,
};
use earlybird_tables::escape_controls;
use jiff::tz::TimeZone;
use uuid::Uuid;

use super::catalog::{VenueZones, read_performance};
use super::counter::Counter;
use super::pages::{read_all, read_first};
use super::retry::{call_until_known, is_outcome_unknown};
use super::tickets::{find_code, find_single_seat};
use crate::cli::{AtDoor, Manner, ScanChoice, ScanFilter, TicketChoice};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::output::Output;
use crate::rows::ScanRow;

/// Most scans of one `CheckIn` request.
const SCANS_MAX: usize = 200;

/// The status of a door, and the time zone of its venue.
pub(super) async fn read_door(on: &Node, performance: &str) -> Result<(DoorStatus, TimeZone), Failure> {
    let venue = read_performance(on, performance).await?.venue;
    let zone = VenueZones::default().read(on, &venue).await?;
    let request = GetDoorStatusRequest { performance: performance.to_owned() };
    Ok((on.call(request).await?, zone))
}

pub(super) async fn pass_tickets(
    on: &Node,
    output: Output,
    door: AtDoor<TicketChoice>,
    direction: Direction,
) -> Result<(), Failure> {
    let AtDoor { performance, terms: TicketChoice { labels, codes } } = door;
    // Read first, so that no failure after the scan can hide its verdict.
    let (status, zone) = read_door(on, &performance).await?;
    let mut tickets: Vec<Ticket> = codes.into_iter().map(Ticket::Code).collect();
    if !labels.is_empty() {
        let seats = Counter::open(on, &performance).await?.find_seats(&labels)?;
        tickets.extend(seats.into_iter().map(Ticket::Seat));
    }
    if tickets.len() > SCANS_MAX {
        return Err(Failure::usage(format!(
            "{} tickets are named; at most {SCANS_MAX} can pass at once",
            tickets.len()
        )));
    }
    let scans = tickets.into_iter().map(|ticket| Scan {
        id: Uuid::new_v4().to_string(),
        ticket: Some(ticket),
        direction: direction.into(),
        scan_time: Some(SystemTime::now().into()),
        ..Default::default()
    });
    let request = CheckInRequest { performance, scans: scans.collect() };
    let answer = call_until_known(on, &request).await;
    if answer.as_ref().is_err_and(is_outcome_unknown) {
        let command = format!("earlybirdctl door scans {}", short(&request.performance));
        eprintln!("The scans may have been recorded. Check with `{command}` before you repeat the command.");
    }
    let scans = answer?.scans;
    let (total, refused) =
        (scans.len(), scans.iter().filter(|scan| scan.verdict() != Verdict::Valid).count());
    output.print(&ScanRow::list(scans, &status.scanners, &zone, ""))?;
    match (refused, total) {
        (0, _) => Ok(()),
        (_, 1) => Err(Failure::failed("the ticket was refused")),
        _ => Err(Failure::failed(format!("refused {refused} of {total} tickets"))),
    }
}

pub(super) async fn list_scans(
    on: &Node,
    output: Output,
    door: AtDoor<ScanFilter>,
    conflicts_only: bool,
) -> Result<(), Failure> {
    let AtDoor { performance: parent, terms: ScanFilter { label, rows } } = door;
    let seat = match label {
        Some(label) => Some(find_single_seat(on, &parent, &label).await?),
        None => None,
    };
    let request = ListCheckInsRequest { parent, conflicts_only, seat, ..Default::default() };
    let scans = read_first(on, rows, request.clone()).await?;
    let (status, zone) = read_door(on, &request.parent).await?;
    let none = if conflicts_only { "no conflicts" } else { "no scans" };
    output.print(&ScanRow::list(scans, &status.scanners, &zone, none))
}

pub(super) async fn undo_scan(on: &Node, manner: Manner, door: AtDoor<ScanChoice>) -> Result<(), Failure> {
    let AtDoor { performance, terms: ScanChoice { label, code, scan } } = door;
    let (status, zone) = read_door(on, &performance).await?;
    let (scan_id, subject) = if let Some(id) = scan {
        (id.clone(), format!("the scan {id}"))
    } else {
        let seat = match label {
            Some(label) => find_single_seat(on, &performance, &label).await?,
            None => find_code(on, &performance, &code.unwrap_or_default()).await?,
        };
        let scan = find_last_passage(on, &performance, seat).await?;
        (scan.id.clone(), ScanRow::new(scan, &status.scanners, &zone).describe_passage())
    };
    confirm(manner, &format!("Undo {}?", escape_controls(&subject)))?;
    let request = UndoCheckInRequest { performance, scan_id };
    let scan = call_until_known(on, &request).await?;
    manner.output.print(&ScanRow::list(vec![scan], &status.scanners, &zone, ""))
}

/// The latest scan that let the seat's ticket in or out, and is not undone.
async fn find_last_passage(on: &Node, performance: &str, seat: u32) -> Result<RecordedScan, Failure> {
    let request =
        ListCheckInsRequest { parent: performance.to_owned(), seat: Some(seat), ..Default::default() };
    let scans = read_all(on, request).await?;
    let has_passed = |scan: &RecordedScan| {
        scan.verdict() == Verdict::Valid && scan.conflict() == Conflict::Unspecified && !scan.undone
    };
    scans
        .into_iter()
        .find(has_passed)
        .ok_or_else(|| Failure::failed("the ticket has no entry or exit to undo"))
}
