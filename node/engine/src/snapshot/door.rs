//! The scans and scanners of a snapshot. Presence and the counts follow from them.

use crate::door_extension::TicketReplacement;
use crate::{DoorExtensions, Scan, Scanner, SnapshotExtension, State};

/// Empty if the performance has neither scans nor scanners.
pub(super) fn encode(state: &State) -> Vec<u8> {
    let scans: Vec<&Scan> = state.door.scans().collect();
    if scans.is_empty() && state.scanners().is_empty() {
        return Vec::new();
    }
    postcard::to_vec(&(state.scanners(), scans)).expect("a vector takes any number of bytes")
}

/// None if no scan or scanner has an extension, and no ticket has a successor.
pub(super) fn collect_extensions(state: &State) -> Option<DoorExtensions> {
    let (scans, scanners) = ((0..).zip(state.door.scans()), (0..).zip(state.scanners()));
    let replacements = state.door.lines.replacements();
    let extensions = DoorExtensions {
        scans: scans.filter_map(|(position, scan)| Some((position, scan.extension?))).collect(),
        scanners: scanners
            .filter_map(|(position, scanner)| Some((position, scanner.extension.clone()?)))
            .collect(),
        replacements: replacements.map(|(old, new)| TicketReplacement::new(old, new)).collect(),
    };
    (!extensions.is_empty()).then_some(extensions)
}

/// Needs the orders and the earliest issue times. Returns what is wrong with the bytes.
pub(super) fn restore(state: &mut State, snapshot: &SnapshotExtension) -> Result<(), &'static str> {
    let (bytes, mut extensions) = (&snapshot.door, snapshot.door_extensions.clone().unwrap_or_default());
    for [old, new] in extensions.replacements.drain(..).map(TicketReplacement::tickets) {
        state.door.lines.replace_ticket(old, new);
    }
    if bytes.is_empty() && extensions.is_empty() {
        return Ok(());
    }
    let Ok(((mut scanners, mut scans), [])) = postcard::take_from_bytes::<(Vec<Scanner>, Vec<Scan>)>(bytes)
    else {
        return Err("the scans cannot be read");
    };
    for (position, extension) in extensions.scans {
        scans.get_mut(position as usize).ok_or("an extension has no scan")?.extension = Some(extension);
    }
    for (position, extension) in extensions.scanners {
        scanners.get_mut(position as usize).ok_or("an extension has no scanner")?.extension = Some(extension);
    }
    *state.door.scanners.get_mut() = scanners;
    for scan in scans {
        if state.door.find_scan(scan.id).is_some() {
            return Err("I19: a scan is recorded twice");
        }
        let passed = scan.ticket_id().filter(|_| scan.has_passed && !scan.is_undone);
        let moved = passed.map(|ticket| state.door.lines.follow_exchanges(ticket));
        let present = moved.filter(|ticket| state.issue_time(ticket.seat) == Some(ticket.issued_at));
        state.door.push_scan(scan, present.map(|ticket| ticket.seat));
    }
    Ok(())
}
