//! `door`: its status, its scanners and its list.

use std::io::{Write as _, stdout};

use earlybird_proto::v1::scan::Direction;
use earlybird_proto::v1::{CreateScannerRequest, ListTicketsRequest, RevokeScannerRequest, Scanner};
use earlybird_tables::escape_controls;
use uuid::Uuid;

use super::counter::Counter;
use super::retry::call_until_known;
use super::scans::{list_scans, pass_tickets, read_door, undo_scan};
use super::tickets::read_tickets;
use crate::cli::{AtDoor, DoorCommand, Manner, PairingTerms};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::output::{Listing, Output};
use crate::rows::{DoorSummary, PairedScanner, ScannerLine, TicketRow, write_door_list};
use crate::seat_names::{SeatGroup, SeatSelection};

pub(super) async fn door(on: &Node, manner: Manner, command: DoorCommand) -> Result<(), Failure> {
    let output = manner.output;
    match command {
        DoorCommand::Status(door) => {
            let (status, zone) = read_door(on, &door.performance).await?;
            output.print(&DoorSummary::new(status, &zone))
        }
        DoorCommand::Pair(door) => pair_scanner(on, output, door).await,
        DoorCommand::Revoke(door) => revoke_scanner(on, manner, door.performance, door.terms.scanner).await,
        DoorCommand::CheckIn(door) => pass_tickets(on, output, door, Direction::Entry).await,
        DoorCommand::Exit(door) => pass_tickets(on, output, door, Direction::Exit).await,
        DoorCommand::Undo(door) => undo_scan(on, manner, door).await,
        DoorCommand::Scans(door) => list_scans(on, output, door, false).await,
        DoorCommand::Conflicts(door) => list_scans(on, output, door, true).await,
        DoorCommand::List(door) => print_door_list(on, output, door.performance).await,
    }
}

async fn pair_scanner(on: &Node, output: Output, door: AtDoor<PairingTerms>) -> Result<(), Failure> {
    let AtDoor { performance, terms: PairingTerms { name, zones, online_only, ttl } } = door;
    let zones = if zones.is_empty() { zones } else { respell_zones(on, &performance, zones).await? };
    let request = CreateScannerRequest {
        performance,
        scanner: Some(Scanner { display_name: name, zones, online_only, ..Default::default() }),
        ttl: Some(ttl.try_into().map_err(|_| Failure::usage("--ttl may be at most 31 days"))?),
        request_id: Uuid::new_v4().to_string(),
    };
    let scanner =
        call_until_known(async || on.check_ins().create_scanner(on.quick(request.clone())).await).await?;
    let advice = if scanner.pairing_link.is_empty() {
        "The node has no browser port (browsers.listen), so there is no pairing link. Its token is shown only once."
    } else {
        "Open its link on one device. The link is shown only once."
    };
    eprintln!("Added scanner {} ({}). {advice}", scanner.number, escape_controls(&scanner.display_name));
    output.print(&PairedScanner::from(scanner))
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

async fn revoke_scanner(on: &Node, manner: Manner, performance: String, number: u32) -> Result<(), Failure> {
    let (status, zone) = read_door(on, &performance).await?;
    let known = status.scanners.iter().find(|scanner| scanner.number == number);
    let name = known.map(|known| format!(" ({})", escape_controls(&known.display_name))).unwrap_or_default();
    confirm(manner, &format!("Revoke scanner {number}{name} of {} for good?", short(&performance)))?;
    let request = RevokeScannerRequest { performance, scanner: number };
    let scanner =
        call_until_known(async || on.check_ins().revoke_scanner(on.quick(request.clone())).await).await?;
    manner.output.print(&Listing::new(vec![ScannerLine::new(scanner, status.server_time, &zone)], ""))
}

async fn print_door_list(on: &Node, output: Output, parent: String) -> Result<(), Failure> {
    let request = ListTicketsRequest { parent, without_codes: true, ..Default::default() };
    let tickets: Vec<TicketRow> = read_tickets(on, request).await?.into_iter().map(TicketRow::from).collect();
    if output == Output::Json {
        return output.print(&Listing::new(tickets, ""));
    }
    stdout().write_all(write_door_list(&tickets).as_bytes()).map_err(Failure::failed)
}
