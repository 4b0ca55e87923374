//! Compares the published record of a ballot with what its applicants were told, and with the holds of the change feed.

use std::collections::{BTreeSet, HashSet};

use earlybird_draw::verify::verify_record;
use earlybird_proto::v1;

use super::{BallotReport, SEATS_PER_ROW, count_seats_of, name_buyer};

/// `receipts` has each acknowledged receipt with its buyer.
pub(super) fn check_ballot(
    record: &str,
    mut receipts: Vec<(u64, u32)>,
    holds: &[v1::Change],
    status: &v1::BallotStatus,
    report: &mut BallotReport,
) {
    let record = match verify_record(record) {
        Ok(record) => record,
        Err(fault) => return report.faults.push(format!("the record fails its check at {fault}")),
    };
    receipts.sort_unstable();
    let listed = record.applications.iter().map(|application| (application.receipt, application.seats));
    if !listed.eq(receipts.iter().map(|(receipt, buyer)| (*receipt, count_seats_of(*buyer)))) {
        return report.faults.push("the list differs from the acknowledged applications".to_owned());
    }
    let wins = record.rounds.iter().flat_map(|round| &round.wins).map(|win| {
        let buyer = receipts[receipts.partition_point(|(receipt, _)| *receipt < win.receipt)].1;
        let date = record.options[usize::from(win.option)].split(' ').next().unwrap_or_default();
        (name_buyer(buyer), format!("performances/{date}"), win.seats as usize)
    });
    let wins: BTreeSet<_> = wins.collect();
    let seated: BTreeSet<_> = holds
        .iter()
        .map(|hold| (hold.buyer_id.clone(), hold.performance.clone(), hold.seats.len()))
        .collect();
    let groups = || holds.iter().filter(|hold| hold.seats.len() > 1);
    let are_neighbours =
        |pair: &[u32]| pair[0].abs_diff(pair[1]) == 1 && pair[0] / SEATS_PER_ROW == pair[1] / SEATS_PER_ROW;
    (report.groups, report.groups_together) =
        (groups().count(), groups().filter(|hold| hold.seats.windows(2).all(are_neighbours)).count());
    report.winners = record.rounds.iter().map(|round| round.wins.len()).collect();
    let sum = |count: fn(&v1::BallotOption) -> u32| status.options.iter().map(count).sum::<u32>() as usize;
    report.seats_released = sum(|option| option.leftover_seats);
    for (holds_true, fault) in [
        (wins == seated, "the holds differ from the wins of the record"),
        (
            holds.iter().map(|hold| &hold.buyer_id).collect::<HashSet<_>>().len() == holds.len(),
            "an application has won twice",
        ),
        (
            sum(|option| option.paid_seats) == report.seats_paid,
            "the node counts other paid seats than the buyers",
        ),
        (
            report.seats_paid + report.seats_released == sum(|option| option.seats),
            "paid and released seats do not add up to the supply",
        ),
    ] {
        report.faults.extend((!holds_true).then(|| fault.to_owned()));
    }
}
