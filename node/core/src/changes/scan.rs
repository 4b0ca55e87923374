//! Turns scans into messages, for the change feed and for the `CheckIns` service.

use earlybird_engine::{Conflict, Direction, Reading, Scan, SeatIndex, Verdict};
use earlybird_plans::Venue;
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::{self, Change, RecordedScan};
use earlybird_proto::{names, time};
use uuid::Uuid;

/// The message of a scan, without its ticket type and the fields of [`label_scan`].
#[must_use]
pub fn wire_scan(scan: &Scan) -> RecordedScan {
    let direction = match scan.direction {
        Direction::Entry => v1::scan::Direction::Entry,
        Direction::Exit => v1::scan::Direction::Exit,
    };
    RecordedScan {
        id: Uuid::from_bytes(scan.id.0).to_string(),
        verdict: wire_verdict(scan.verdict).into(),
        direction: direction.into(),
        seat: scan.reading.seat().map(|seat| seat.0),
        scanner: scan.scanner,
        record_time: Some(time::timestamp(scan.recorded_at.0)),
        scan_time: scan.scanned_at.map(|at| time::timestamp(at.0)),
        offline_verdict: scan.offline_verdict.map(wire_verdict).unwrap_or_default().into(),
        conflict: scan.conflict.map(wire_conflict).unwrap_or_default().into(),
        undone: scan.is_undone,
        by_hand: matches!(scan.reading, Reading::ByHand { .. }),
        entry_time: scan.admission.map(|admission| time::timestamp(admission.at.0)),
        entry_scanner: scan.admission.map_or(0, |admission| admission.scanner),
        ..RecordedScan::default()
    }
}

/// Adds the label and the entry number of the scan's seat.
pub fn label_scan(scan: &mut RecordedScan, venue: &Venue) {
    let Some(seat) = scan.seat.map(SeatIndex) else { return };
    scan.seat_label = venue.seat(seat).map(|seat| seat.full_label()).unwrap_or_default();
    scan.entry_number = venue.layout.0.entry_number(seat).unwrap_or(0);
}

/// The type of the change that records a new scan.
pub(super) fn type_of_scan(scan: &Scan) -> Type {
    match (scan.conflict, scan.has_passed, scan.direction) {
        (Some(_), ..) => Type::ScanConflict,
        (None, false, _) => Type::ScanRefused,
        (None, true, Direction::Entry) => Type::CheckedIn,
        (None, true, Direction::Exit) => Type::CheckedOut,
    }
}

pub(super) fn describe_scan(performance: &str, kind: Type, scan: &Scan) -> Change {
    Change {
        r#type: kind.into(),
        order: scan.ticket.map(|ticket| names::of_order(performance, ticket.order)).unwrap_or_default(),
        seats: scan.reading.seat().iter().map(|seat| seat.0).collect(),
        scan: Some(wire_scan(scan)),
        ..Change::default()
    }
}

fn wire_verdict(verdict: Verdict) -> v1::scan::Verdict {
    match verdict {
        Verdict::Valid => v1::scan::Verdict::Valid,
        Verdict::AlreadyInside => v1::scan::Verdict::AlreadyInside,
        Verdict::NotInside => v1::scan::Verdict::NotInside,
        Verdict::Void => v1::scan::Verdict::Void,
        Verdict::OtherPerformance => v1::scan::Verdict::OtherPerformance,
        Verdict::OtherZone => v1::scan::Verdict::OtherZone,
        Verdict::NotATicket => v1::scan::Verdict::NotATicket,
    }
}

fn wire_conflict(conflict: Conflict) -> v1::recorded_scan::Conflict {
    match conflict {
        Conflict::DoubleEntry => v1::recorded_scan::Conflict::DoubleEntry,
        Conflict::WronglyAdmitted => v1::recorded_scan::Conflict::WronglyAdmitted,
        Conflict::WronglyRefused => v1::recorded_scan::Conflict::WronglyRefused,
        Conflict::RevokedScanner => v1::recorded_scan::Conflict::RevokedScanner,
    }
}
