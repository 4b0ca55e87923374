//! A ticket enters once, and once more after each exit (I19), judged only by the verdicts that the door was told. A buyer gives back no
//! line that has entered, whatever seat it has by then.

use std::collections::BTreeSet;

use earlybird_engine::{Event, RefundReason, SeatIndex};
use earlybird_proto::v1::scan::{Direction, Ticket, Verdict};

use super::evidence::{Evidence, first_sent};
use super::wording::describe_attempt;
use crate::told::{Attempt, Call, Outcome, Reply, Request};

pub(super) fn check_door(evidence: &Evidence<'_>) -> Vec<String> {
    let scans = |direction| {
        evidence.calls.iter().filter_map(move |&call| Some((call, read_ticket(call, direction)?)))
    };
    let is_valid = |attempt: &&Attempt| {
        matches!(&attempt.outcome, Outcome::Replied(Reply::Scan(scan)) if scan.verdict() == Verdict::Valid)
            && !evidence.may_see_lost_history(attempt)
    };
    let entries: Vec<_> = scans(Direction::Entry)
        .filter_map(|(call, ticket)| Some((call, call.attempts.iter().find(is_valid)?, ticket)))
        .collect();
    let mut violations = Vec::new();
    for &(call, attempt, ticket) in &entries {
        let entered =
            entries.iter().filter(|(_, other, same)| *same == ticket && other.ended <= attempt.ended).count();
        let exits = scans(Direction::Exit)
            .filter(|(exit, same)| *same == ticket && first_sent(exit) < attempt.ended)
            .count();
        if entered > exits + 1 {
            let told = describe_attempt(call, attempt);
            violations
                .push(format!("I19: {told}, so the ticket has entered {entered} times with {exits} exits"));
        }
    }
    violations.extend(find_returns_after_entry(evidence.journal.events_until(evidence.journal.len())));
    violations
}

/// The simulation undoes no scan, and only a ticket that has entered can pass out.
fn find_returns_after_entry<'a>(events: impl Iterator<Item = &'a Event>) -> Vec<String> {
    let (mut used, mut violations) = (BTreeSet::<SeatIndex>::new(), Vec::new());
    let mut refunds = Vec::new();
    for event in events {
        let returned: &[SeatIndex] = match event {
            Event::RefundBegun { seats, reason: RefundReason::Buyer, .. } => seats,
            Event::SeatsExchanged { old_seats, is_box_office: false, .. } => old_seats,
            _ => &[],
        };
        if let Some(seat) = returned.iter().find(|seat| used.contains(seat)) {
            violations.push(format!("I19: a buyer gives back seat {seat}, whose line has entered"));
        }
        match event {
            Event::Scanned { scan } if scan.has_passed => used.extend(scan.reading.seat()),
            Event::SeatsExchanged { old_seats, new_seats, .. } => {
                for (old, new) in old_seats.iter().zip(new_seats.iter()) {
                    if used.remove(old) {
                        used.insert(*new);
                    }
                }
            }
            Event::RefundBegun { refund, seats, .. } => refunds.push((refund, seats)),
            Event::Refunded { refund, .. } => {
                used.retain(|seat| !refunds.iter().any(|(id, seats)| *id == refund && seats.contains(seat)));
            }
            _ => {}
        }
    }
    violations
}

fn read_ticket(call: &Call, direction: Direction) -> Option<&Ticket> {
    let Request::CheckIn(request) = &call.request else { return None };
    let scan = request.scans.first()?;
    scan.ticket.as_ref().filter(|_| (scan.direction() == Direction::Exit) == (direction == Direction::Exit))
}

#[cfg(test)]
mod tests {
    use earlybird_engine::{OrderId, Reading, RequestId, Scan, Timestamp};
    use earlybird_proto::v1;

    use super::*;
    use crate::checks::fixture_for_tests::{Scene, assert_one};

    fn pass(directions: &[Direction]) -> Vec<String> {
        let mut scene = Scene::new();
        for (ms, &direction) in (100..).step_by(100).zip(directions) {
            let scan = v1::Scan {
                ticket: Some(Ticket::Code("a".into())),
                direction: direction.into(),
                ..Default::default()
            };
            let request = Request::CheckIn(v1::CheckInRequest { scans: vec![scan], ..Default::default() });
            let valid = v1::RecordedScan { verdict: Verdict::Valid.into(), ..Default::default() };
            scene.call("kim", request, ms, Outcome::Replied(Reply::Scan(valid)));
        }
        check_door(&scene.evidence())
    }

    #[test]
    fn entry_follows_a_move_by_the_box_office() {
        let exchange = |old, new, is_box_office| Event::SeatsExchanged {
            order: OrderId(1),
            old_seats: [SeatIndex(old)][..].into(),
            new_seats: [SeatIndex(new)][..].into(),
            is_box_office,
        };
        let scan = Scan {
            id: RequestId([1; 16]),
            reading: Reading::ByHand { seat: SeatIndex(1) },
            direction: earlybird_engine::Direction::Entry,
            scanner: 0,
            recorded_at: Timestamp(1),
            scanned_at: None,
            ticket: None,
            verdict: earlybird_engine::Verdict::Valid,
            admission: None,
            offline_verdict: None,
            conflict: None,
            has_passed: true,
            is_undone: false,
            extension: None,
        };
        let entry = Event::Scanned { scan: Box::new(scan) };
        let events = [entry, exchange(1, 2, true), exchange(1, 4, false), exchange(2, 3, false)];
        assert_one(&find_returns_after_entry(events.iter()), "gives back seat 2");
    }

    #[test]
    fn second_entry_needs_an_exit() {
        assert_eq!(pass(&[Direction::Entry, Direction::Exit, Direction::Entry]), [""; 0]);
        assert_one(
            &pass(&[Direction::Entry, Direction::Entry, Direction::Exit]),
            "entered 2 times with 0 exits",
        );
    }
}
