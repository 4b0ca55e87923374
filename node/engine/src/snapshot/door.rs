//! The scans and scanners of a snapshot. Presence and the counts follow from them.

use crate::{DoorExtensions, Scan, Scanner, SnapshotExtension, State};

/// Empty if the performance has neither scans nor scanners.
pub(super) fn encode(state: &State) -> Vec<u8> {
    let scans: Vec<&Scan> = state.door.scans().collect();
    if scans.is_empty() && state.scanners().is_empty() {
        return Vec::new();
    }
    postcard::to_extend(&(state.scanners(), scans), Vec::new()).expect("a vector takes any number of bytes")
}

/// None if no scan or scanner has an extension.
pub(super) fn collect_extensions(state: &State) -> Option<DoorExtensions> {
    let (scans, scanners) = ((0..).zip(state.door.scans()), (0..).zip(state.scanners()));
    let extensions = DoorExtensions {
        scans: scans.filter_map(|(position, scan)| Some((position, scan.extension?))).collect(),
        scanners: scanners
            .filter_map(|(position, scanner)| Some((position, scanner.extension.clone()?)))
            .collect(),
    };
    (!extensions.is_empty()).then_some(extensions)
}

/// Needs the orders and the earliest issue times. Returns what is wrong with the bytes.
pub(super) fn restore(state: &mut State, snapshot: &SnapshotExtension) -> Result<(), &'static str> {
    let (bytes, extensions) = (&snapshot.door, snapshot.door_extensions.clone().unwrap_or_default());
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
        let issued_at =
            scan.ticket.filter(|_| scan.has_passed && !scan.is_undone).map(|ticket| ticket.issued_at);
        let passes =
            scan.reading.seat().filter(|&seat| issued_at.is_some() && state.issue_time(seat) == issued_at);
        state.door.push_scan(scan, passes);
    }
    Ok(())
}
