//! Counts scans where they are recorded, so that a retry does not count twice.

use earlybird_engine::{Event, Verdict};

#[cold]
pub(super) fn count_scans(events: &[Event]) {
    for event in events {
        let (Event::Scanned { scan } | Event::ScanAmended { scan }) = event else { continue };
        if let Event::Scanned { .. } = event {
            let outcome = if scan.verdict == Verdict::Valid { "valid" } else { "refused" };
            metrics::counter!("earlybird_scans_total", "verdict" => outcome).increment(1);
        }
        if scan.conflict.is_some() {
            metrics::counter!("earlybird_scan_conflicts_total").increment(1);
        }
    }
}
