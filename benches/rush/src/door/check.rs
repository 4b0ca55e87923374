//! Compares the verdicts that scanners showed with the scans that the node lists.

use std::collections::{BTreeMap, HashMap};

use earlybird_proto::v1::RecordedScan;
use earlybird_proto::v1::recorded_scan::Conflict;

use super::scanner::ShownVerdict;

/// The admissions after the first, by seat.
pub(super) fn count_double_entries(shown: &[ShownVerdict]) -> BTreeMap<u32, usize> {
    let mut admissions = count_by_seat(shown.iter().filter(|scan| scan.is_admitted).map(|scan| scan.seat));
    admissions.retain(|_, count| {
        *count -= 1;
        *count > 0
    });
    admissions
}

fn count_by_seat(seats: impl Iterator<Item = u32>) -> BTreeMap<u32, usize> {
    let mut counts = BTreeMap::new();
    for seat in seats {
        *counts.entry(seat).or_default() += 1;
    }
    counts
}

/// Every scan must be recorded once, every double entry must be a conflict, and no ticket may enter twice online.
pub(super) fn compare_scans(shown: &[ShownVerdict], recorded: &[RecordedScan]) -> Vec<String> {
    let mut records: HashMap<&str, usize> = HashMap::new();
    for scan in recorded {
        *records.entry(&scan.id).or_default() += 1;
    }
    let counts: Vec<usize> = shown.iter().map(|scan| records.remove(&*scan.scan_id).unwrap_or(0)).collect();
    let doubles = count_double_entries(shown);
    let conflicts = recorded.iter().filter(|scan| scan.conflict() == Conflict::DoubleEntry);
    let reported = count_by_seat(conflicts.filter_map(|scan| scan.seat));
    let online: Vec<ShownVerdict> = shown.iter().filter(|scan| !scan.is_offline).cloned().collect();
    let exceeding = |more: &BTreeMap<u32, usize>, fewer: &BTreeMap<u32, usize>| -> usize {
        more.iter().map(|(seat, count)| count.saturating_sub(fewer.get(seat).copied().unwrap_or(0))).sum()
    };
    let faults = [
        (counts.iter().filter(|&&count| count == 0).count(), "scans were lost"),
        (counts.iter().filter(|&&count| count > 1).count(), "scans were recorded more than once"),
        (records.len(), "recorded scans were never made"),
        (exceeding(&doubles, &reported), "double entries were not reported"),
        (exceeding(&reported, &doubles), "reported double entries did not happen"),
        (count_double_entries(&online).len(), "tickets entered twice online"),
    ];
    faults.iter().filter(|(count, _)| *count > 0).map(|(count, fault)| format!("{count} {fault}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn admitted(id: &str, is_offline: bool) -> ShownVerdict {
        ShownVerdict { scan_id: id.into(), seat: 7, is_admitted: true, is_offline }
    }

    fn recorded(id: &str, conflict: Conflict) -> RecordedScan {
        RecordedScan { id: id.into(), seat: Some(7), conflict: conflict.into(), ..Default::default() }
    }

    #[test]
    fn each_kind_of_fault_is_found() {
        let shown = [admitted("a", false), admitted("b", true)];
        let (first, second) = (recorded("a", Conflict::Unspecified), recorded("b", Conflict::DoubleEntry));
        let both = [first.clone(), second];
        assert_eq!(compare_scans(&shown, &both), Vec::<String>::new());
        assert_eq!(
            compare_scans(&shown, &[first.clone(), first]),
            [
                "1 scans were lost",
                "1 scans were recorded more than once",
                "1 double entries were not reported"
            ]
        );
        assert_eq!(
            compare_scans(&shown[..1], &both),
            ["1 recorded scans were never made", "1 reported double entries did not happen"]
        );
        assert_eq!(
            compare_scans(&[admitted("a", false), admitted("b", false)], &both),
            ["1 tickets entered twice online"]
        );
    }
}
