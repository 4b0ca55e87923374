//! `door`: its status, its scanners and its list.

mod pairing;

use earlybird_proto::v1::scan::Direction;
use earlybird_proto::v1::{ListTicketsRequest, RevokeScannerRequest, Scanner};
use earlybird_tables::escape_controls;

use self::pairing::pair_scanner;
use super::pages::read_all;
use super::retry::call_until_known;
use super::scans::{list_scans, pass_tickets, read_door, undo_scan};
use super::target::Target;
use crate::cli::{DoorCommand, Manner};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::output::{Listing, Output, print_csv};
use crate::rows::{DoorSummary, ScannerLine, TicketRow};

pub(super) async fn door(on: &Node, manner: Manner, command: DoorCommand) -> Result<(), Failure> {
    let output = manner.output;
    match command {
        DoorCommand::Status(door) => {
            let (status, zone) = read_door(on, &door.performance).await?;
            output.print(&DoorSummary::new(status, &zone))
        }
        DoorCommand::Pair(doors) => {
            pair_scanner(on, output, Target::find(on, &doors.target).await?, doors.terms).await
        }
        DoorCommand::Revoke(doors) => match (Target::find(on, &doors.target).await?, doors.terms.scanner) {
            (Target::Performance(name), Some(number)) => revoke_scanner(on, manner, name, number).await,
            (Target::Show { .. }, Some(_)) => {
                Err(Failure::usage("each date of a show numbers its own scanners; use --name"))
            }
            (target, None) => {
                revoke_by_name(on, manner, &target, &doors.terms.name.unwrap_or_default()).await
            }
        },
        DoorCommand::CheckIn(door) => pass_tickets(on, output, door, Direction::Entry).await,
        DoorCommand::Exit(door) => pass_tickets(on, output, door, Direction::Exit).await,
        DoorCommand::Undo(door) => undo_scan(on, manner, door).await,
        DoorCommand::Scans(door) => list_scans(on, output, door, false).await,
        DoorCommand::Conflicts(door) => list_scans(on, output, door, true).await,
        DoorCommand::List(door) => print_door_list(on, output, door.performance).await,
    }
}

async fn revoke_scanner(on: &Node, manner: Manner, performance: String, number: u32) -> Result<(), Failure> {
    let (status, zone) = read_door(on, &performance).await?;
    let known = status.scanners.iter().find(|scanner| scanner.number == number);
    let name = known.map(|known| format!(" ({})", escape_controls(&known.display_name))).unwrap_or_default();
    confirm(manner, &format!("Revoke scanner {number}{name} of {} for good?", short(&performance)))?;
    let scanner = send_revocation(on, performance, number).await?;
    eprintln!(
        "A pairing for a show has a scanner on each date. `door revoke shows/ID --name NAME` revokes them all."
    );
    manner.output.print(&Listing::new(vec![ScannerLine::new(scanner, status.server_time, &zone)], ""))
}

async fn revoke_by_name(on: &Node, manner: Manner, target: &Target, name: &str) -> Result<(), Failure> {
    let mut found = Vec::new();
    for performance in target.performances() {
        let (status, zone) = read_door(on, performance).await?;
        let named = status.scanners.iter().filter(|scanner| scanner.display_name == name);
        found.extend(named.map(|scanner| (performance, scanner.number, status.server_time, zone.clone())));
    }
    let name = escape_controls(name);
    if found.is_empty() {
        return Err(Failure::failed(format!("no scanner of {} is named {name}", target.describe())));
    }
    let list: Vec<String> =
        found.iter().map(|(date, number, ..)| format!("{number} of {}", short(date))).collect();
    confirm(manner, &format!("Revoke the scanners named {name} ({}) for good?", list.join(", ")))?;
    let mut lines = Vec::new();
    for (performance, number, now, zone) in found {
        lines.push(ScannerLine::new(send_revocation(on, performance.clone(), number).await?, now, &zone));
    }
    manner.output.print(&Listing::new(lines, ""))
}

async fn send_revocation(on: &Node, performance: String, scanner: u32) -> Result<Scanner, Failure> {
    let request = RevokeScannerRequest { performance, scanner };
    Ok(call_until_known(on, &request).await?)
}

async fn print_door_list(on: &Node, output: Output, parent: String) -> Result<(), Failure> {
    let request = ListTicketsRequest { parent, without_codes: true, with_names: true, ..Default::default() };
    let tickets: Vec<TicketRow> = read_all(on, request).await?.into_iter().map(TicketRow::from).collect();
    if output == Output::Json {
        return output.print(&Listing::new(tickets, ""));
    }
    print_csv(&tickets)
}
