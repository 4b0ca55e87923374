//! Scans at the door.

use earlybird_proto::v1::recorded_scan::Conflict;
use earlybird_proto::v1::scan::{Direction, Verdict};
use earlybird_proto::v1::{RecordedScan, Scanner};
use jiff::tz::TimeZone;
use prost_types::Timestamp;
use serde::Serialize;

use super::times::write_utc;
use crate::names::in_words;
use crate::output::{Listing, Row};

#[derive(Debug, Serialize)]
pub(crate) struct ScanRow {
    id: String,
    record_time: String,
    /// By the scanner's clock.
    scan_time: String,
    /// Null if the code is not of this performance.
    seat: Option<u32>,
    seat_label: String,
    ticket_type: String,
    direction: &'static str,
    verdict: &'static str,
    /// Empty for an online scan.
    offline_verdict: &'static str,
    /// Empty if there is none.
    conflict: &'static str,
    /// 0 for a caller that is no scanner.
    scanner: u32,
    by_hand: bool,
    undone: bool,
    /// For `ALREADY_INSIDE`: the entry before.
    entry_time: String,
    entry_scanner: u32,
    #[serde(skip)]
    local_time: String,
    #[serde(skip)]
    scanner_name: String,
    #[serde(skip)]
    notes: Vec<String>,
}

impl ScanRow {
    pub(crate) fn list(
        scans: Vec<RecordedScan>,
        scanners: &[Scanner],
        zone: &TimeZone,
        none: &'static str,
    ) -> Listing<Self> {
        Listing::new(scans.into_iter().map(|scan| Self::new(scan, scanners, zone)).collect(), none)
    }

    pub(crate) fn new(scan: RecordedScan, scanners: &[Scanner], zone: &TimeZone) -> Self {
        let name_scanner = |number| match scanners.iter().find(|scanner| scanner.number == number) {
            Some(scanner) => format!("scanner {number} ({})", scanner.display_name),
            None if number == 0 => "staff".to_owned(),
            None => format!("scanner {number}"),
        };
        let offline_verdict = Some(scan.offline_verdict()).filter(|shown| *shown != Verdict::Unspecified);
        let conflict = Some(scan.conflict()).filter(|conflict| *conflict != Conflict::Unspecified);
        let entry = |time| {
            format!("entered {} by {}", write_clock(Some(time), zone), name_scanner(scan.entry_scanner))
        };
        // An offline scan is recorded at its upload, so only the scanner's clock tells when it was made.
        let clock = scan
            .scan_time
            .map(|time| format!(" at {} by its clock", write_clock(Some(time), zone)))
            .unwrap_or_default();
        let scanner_name = match (scan.scanner, offline_verdict) {
            (0, Some(_)) => "unknown scanner".to_owned(),
            (number, _) => name_scanner(number),
        };
        let notes = [
            conflict.map(|conflict| format!("conflict: {}", in_words(conflict.as_str_name()))),
            offline_verdict.map(|shown| format!("shown offline: {}{clock}", in_words(shown.as_str_name()))),
            scan.entry_time.map(entry),
            scan.by_hand.then(|| "by hand".to_owned()),
            (scan.by_hand && scan.verdict() == Verdict::Void)
                .then(|| "the seat has no valid ticket".to_owned()),
            scan.undone.then(|| "undone".to_owned()),
        ];
        Self {
            record_time: write_utc(scan.record_time),
            scan_time: write_utc(scan.scan_time),
            seat: scan.seat,
            direction: if scan.direction() == Direction::Exit { Direction::Exit } else { Direction::Entry }
                .as_str_name(),
            verdict: scan.verdict().as_str_name(),
            offline_verdict: offline_verdict.map_or("", |shown| shown.as_str_name()),
            conflict: conflict.map_or("", |conflict| conflict.as_str_name()),
            scanner: scan.scanner,
            by_hand: scan.by_hand,
            undone: scan.undone,
            entry_time: write_utc(scan.entry_time),
            entry_scanner: scan.entry_scanner,
            local_time: write_clock(scan.record_time, zone),
            scanner_name,
            notes: notes.into_iter().flatten().collect(),
            id: scan.id,
            seat_label: scan.seat_label,
            ticket_type: scan.ticket_type,
        }
    }

    /// Such as `the entry of Floor, entry 7, recorded 05-01 19:02:11 by staff`.
    pub(crate) fn describe_passage(&self) -> String {
        let Self { seat_label, local_time, scanner_name, .. } = self;
        format!("the {} of {seat_label}, recorded {local_time} by {scanner_name}", in_words(self.direction))
    }

    /// One line for a history, which shows the time, the seat, the caller and the type of the change itself.
    pub(super) fn summarise(&self) -> String {
        let refusal = (self.verdict != Verdict::Valid.as_str_name()).then(|| in_words(self.verdict));
        let conflict = (!self.conflict.is_empty()).then(|| format!("conflict: {}", in_words(self.conflict)));
        let by_hand = self.by_hand.then(|| "by hand".to_owned());
        [refusal, conflict, by_hand].into_iter().flatten().collect::<Vec<_>>().join("; ")
    }
}

/// The day and the time to the second, since scans at a door are seconds apart.
fn write_clock(time: Option<Timestamp>, zone: &TimeZone) -> String {
    let time = time.and_then(|time| jiff::Timestamp::from_second(time.seconds).ok());
    time.map(|time| time.to_zoned_datetime(zone.clone()).strftime("%m-%d %H:%M:%S").to_string())
        .unwrap_or_default()
}

impl Row for ScanRow {
    const HEADER: &'static [&'static str] =
        &["recorded", "seat", "ticket type", "way", "verdict", "by", "notes", "scan"];

    fn cells(&self) -> Vec<String> {
        vec![
            self.local_time.clone(),
            self.seat_label.clone(),
            self.ticket_type.clone(),
            in_words(self.direction),
            in_words(self.verdict),
            self.scanner_name.clone(),
            self.notes.join("; "),
            self.id.clone(),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn double_entry_names_both_scanners() {
        let scan = RecordedScan {
            verdict: Verdict::AlreadyInside.into(),
            offline_verdict: Verdict::Valid.into(),
            conflict: Conflict::DoubleEntry.into(),
            scanner: 2,
            entry_scanner: 1,
            entry_time: Some(Timestamp { seconds: 1_800_000_000, nanos: 0 }),
            ..Default::default()
        };
        let scanners = [Scanner { number: 1, display_name: "North".into(), ..Default::default() }];
        let row = ScanRow::new(scan, &scanners, &TimeZone::fixed(jiff::tz::offset(9)));
        let notes =
            "conflict: double entry; shown offline: valid; entered 01-15 17:00:00 by scanner 1 (North)";
        assert_eq!(row.cells()[3..7], ["entry", "already inside", "scanner 2", notes]);
        assert_eq!(row.summarise(), "already inside; conflict: double entry");
    }

    #[test]
    fn upload_of_a_scanner_that_a_restore_removed_is_not_by_staff() {
        let scan_time = Some(Timestamp::default());
        let scan = RecordedScan { offline_verdict: Verdict::Valid.into(), scan_time, ..Default::default() };
        let cells = ScanRow::new(scan, &[], &TimeZone::UTC).cells();
        assert_eq!(cells[5..7], ["unknown scanner", "shown offline: valid at 01-01 00:00:00 by its clock"]);
    }
}
