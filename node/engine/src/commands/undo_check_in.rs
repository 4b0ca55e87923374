//! Undo the last entry or exit of a ticket. A conflict that let a person pass can be undone too.
//! The scan stays recorded.

use crate::event::Events;
use crate::{Event, Rejection, RequestId, Scan, ScannerId, State, Timestamp};

/// Gives no event if the scan is undone already. A scanner finds only its own scans.
pub(super) fn decide(
    state: &State,
    now: Timestamp,
    scanner: Option<ScannerId>,
    id: RequestId,
) -> Result<Events, Rejection> {
    let scanner = scanner.map(|id| state.require_active_scanner(id, now)).transpose()?;
    let is_own = |scan: &&Scan| scanner.is_none_or(|scanner| scanner.number == scan.scanner);
    let scan = state.scan(id).filter(is_own).ok_or(Rejection::ScanNotFound)?;
    if scan.is_undone {
        return Ok(Events::new());
    }
    let last = state.door.present_seat(scan).and_then(|seat| state.door.last_passage(seat));
    if last.is_none_or(|last| last.id != id) && !scan.has_passed_only_offline() {
        return Err(Rejection::ScanNotUndoable);
    }
    Ok([Event::ScanUndone { scan: Box::new(Scan { is_undone: true, ..*scan }) }].into())
}
