//! That each ticket enters and leaves in turns (I19), and that the counts of the door agree with its scans.

use std::collections::BTreeMap;

use super::Findings;
use crate::{Direction, Presence, SeatIndex, State, Verdict};

pub(super) fn check(state: &State, findings: &mut Findings) {
    let door = &state.door;
    let are_seats = door.earliest_issue_ms.keys().all(|&seat| state.layout.contains(SeatIndex(seat)));
    findings.require(are_seats, "I18", || "a seat that does not exist has an issue time".to_owned());
    let mut presences = BTreeMap::new();
    let mut scans_by_scanner = vec![0; door.scanners.len() + 1];
    for scan in door.scans() {
        let count = scans_by_scanner.get_mut(scan.scanner as usize).map(|count| *count += 1);
        findings.require(count.is_some(), "I19", || format!("{scan:?} has no scanner"));
        if !scan.has_passed || scan.is_undone {
            continue;
        }
        let ticket = scan.ticket.and(scan.ticket_id()).map(|ticket| door.lines.follow_exchanges(ticket));
        let ticket = ticket.map(|ticket| (ticket.seat, ticket.issued_at));
        let is_in_turn = ticket.is_some_and(|ticket| {
            let before = presences.insert(ticket, Presence::after(scan.direction));
            (before == Some(Presence::Inside)) == (scan.direction == Direction::Exit)
        });
        findings
            .require(is_in_turn && scan.verdict == Verdict::Valid, "I19", || format!("{scan:?} has passed"));
    }
    presences.retain(|&(seat, issued_at), _| state.issue_time(seat) == Some(issued_at));
    for (&(seat, _), &presence) in &presences {
        findings.require(door.presence(seat) == presence, "I19", || {
            format!("the ticket of seat {seat} is {presence:?} by its scans")
        });
    }
    let count = |wanted| presences.values().filter(|&&presence| presence == wanted).count() as u32;
    let conflicts = door.scans().filter(|scan| scan.conflict.is_some()).count() as u32;
    let counted = [count(Presence::Inside), count(Presence::Exited), conflicts];
    findings.require(counted == [door.inside, door.exited, door.conflicts], "I19", || {
        format!("the scans give {counted:?} for inside, exited and conflicts")
    });
    for (number, scanner) in (1..).zip(door.scanners.iter()) {
        let is_sound = scanner.number == number
            && scanner.scans == scans_by_scanner[number as usize]
            && scanner.zones.iter().all(|zone| usize::from(zone.0) < state.layout.zones.len());
        findings.require(is_sound, "I19", || format!("scanner {number} is {scanner:?}"));
    }
}
