//! A ticket enters once, and once more after each exit (I19), judged only by the verdicts that the door was told.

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
    violations
}

fn read_ticket(call: &Call, direction: Direction) -> Option<&Ticket> {
    let Request::CheckIn(request) = &call.request else { return None };
    let scan = request.scans.first()?;
    scan.ticket.as_ref().filter(|_| (scan.direction() == Direction::Exit) == (direction == Direction::Exit))
}

#[cfg(test)]
mod tests {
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
    fn second_entry_needs_an_exit() {
        assert_eq!(pass(&[Direction::Entry, Direction::Exit, Direction::Entry]), [""; 0]);
        assert_one(
            &pass(&[Direction::Entry, Direction::Entry, Direction::Exit]),
            "entered 2 times with 0 exits",
        );
    }
}
