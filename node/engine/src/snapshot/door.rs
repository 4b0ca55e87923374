//! The scans and scanners of a snapshot. Presence and the counts follow from them.

use crate::{Scan, Scanner, State};

/// Empty if the performance has neither scans nor scanners.
pub(super) fn encode(state: &State) -> Vec<u8> {
    let scans: Vec<&Scan> = state.door.scans().collect();
    if scans.is_empty() && state.scanners().is_empty() {
        return Vec::new();
    }
    postcard::to_extend(&(state.scanners(), scans), Vec::new()).expect("a vector takes any number of bytes")
}

/// Needs the orders and the earliest issue times. Returns what is wrong with the bytes.
pub(super) fn restore(state: &mut State, bytes: &[u8]) -> Result<(), &'static str> {
    if bytes.is_empty() {
        return Ok(());
    }
    let Ok(((scanners, scans), [])) = postcard::take_from_bytes::<(Vec<Scanner>, Vec<Scan>)>(bytes) else {
        return Err("the scans cannot be read");
    };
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
