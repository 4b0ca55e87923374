//! Every acknowledged change is in the journal once and as it was told, and a refused request is not there (I3, I8).

use earlybird_engine::{Event, OrderId, Verdict};
use earlybird_proto::time;
use earlybird_proto::v1::{order, scan};

use super::evidence::{Evidence, are_same_seats, first_sent, is_acknowledged};
use super::journal::parse_number;
use super::wording::{describe_attempt, describe_call};
use crate::situations::Situation;
use crate::told::{Attempt, Call, Outcome, Reply, Request};

pub(super) fn check_effects(evidence: &Evidence<'_>, count: impl Fn(Situation)) -> Vec<String> {
    let (mut violations, name) = (Vec::new(), &evidence.journal.name);
    for &call in evidence.calls.iter().filter(|call| call.request.id().is_some()) {
        let entries = evidence.journal.find_entries(call);
        if entries.len() > 1 {
            violations
                .push(format!("I8: {} took effect in entries {entries:?} of {name}", describe_call(call)));
            continue;
        }
        let entry = entries.first().copied();
        let is_refused =
            |attempt: &Attempt| matches!(attempt.outcome, Outcome::Refused(_)) && !is_acknowledged(attempt);
        if let Some(sequence) = entry
            && call.attempts.iter().all(is_refused)
        {
            let told = describe_attempt(call, &call.attempts[0]);
            violations.push(format!(
                "I8: {told} and no attempt was accepted, but it is entry {sequence} of {name}"
            ));
        }
        for attempt in call.attempts.iter().filter(|attempt| is_acknowledged(attempt)) {
            if entry.is_some_and(|sequence| is_told_truly(evidence, call, attempt, sequence)) {
                continue;
            }
            if let Some(loss) = find_allowed_loss(evidence, call, attempt) {
                count(loss);
                continue;
            }
            let found = match entry {
                Some(sequence) => {
                    format!("its entry {sequence} in {name} says otherwise or was decided later")
                }
                None => format!("the journal of {name} does not have it"),
            };
            let id = if matches!(call.request, Request::PayHold(_)) { "I3" } else { "I8" };
            violations.push(format!("{id}: {}, but {found}", describe_attempt(call, attempt)));
        }
    }
    violations
}

/// The documented ways to lose an acknowledged change.
fn find_allowed_loss(evidence: &Evidence<'_>, call: &Call, attempt: &Attempt) -> Option<Situation> {
    let is_from_memory = evidence.is_acked_from_memory(call);
    // A request that is first sent after a failover can only be committed to the new database.
    let precedes_failover = evidence
        .allowances
        .failovers()
        .any(|fault| first_sent(call) < fault.until && fault.from < attempt.ended);
    if evidence.may_see_lost_history(attempt) && (precedes_failover || is_from_memory) {
        return Some(Situation::FailoverLosesChange);
    }
    (is_from_memory && evidence.allowances.may_lose_entries(attempt)).then_some(Situation::MemoryHoldLost)
}

/// Whether an entry is the effect that was asked for and told. `reads.rs` compares the other fields of an order.
fn is_told_truly(evidence: &Evidence<'_>, call: &Call, attempt: &Attempt, sequence: usize) -> bool {
    let last = *evidence.window(attempt).end();
    let event = &evidence.journal.entry(sequence).events[0];
    if sequence > last || !is_asked_for(call, event) {
        return false;
    }
    let mut events = evidence.journal.events_until(last);
    let Outcome::Replied(reply) = &attempt.outcome else {
        return events.any(|later| match (event, later) {
            (Event::PaymentBegun { order, .. }, Event::PaymentDeclined { order: declined, .. }) => {
                order == declined
            }
            (Event::RefundBegun { refund, .. }, Event::RefundFailed { refund: failed, .. }) => {
                refund == failed
            }
            _ => false,
        });
    };
    match (event, reply) {
        (Event::Held { hold, seats, deadline, .. }, Reply::Hold(told)) => {
            hold.0 == parse_number(&told.name)
                && are_same_seats(seats, &told.seats)
                && told.expire_time == Some(time::timestamp(deadline.0))
        }
        (Event::Extended { hold, deadline }, Reply::Hold(told)) => {
            hold.0 == parse_number(&told.name) && told.expire_time == Some(time::timestamp(deadline.0))
        }
        (Event::Released { hold }, Reply::Hold(told)) => hold.0 == parse_number(&told.name),
        (Event::WaitlistJoined { seat, buyer }, Reply::Position(told)) => {
            let position = evidence.journal.state(sequence).waitlist_position(buyer, *seat);
            seat.0 == told.seat && position.is_none_or(|position| position == told.position)
        }
        (Event::WaitlistLeft { .. }, Reply::Left) => true,
        (Event::PaymentBegun { order, .. }, Reply::Order(told)) => {
            *order == OrderId(parse_number(&told.name)) && told.state() != order::State::Paying
        }
        (Event::RefundBegun { order, refund, amount_minor, .. }, Reply::Order(told)) => {
            *order == OrderId(parse_number(&told.name))
                && told
                    .refunds
                    .iter()
                    .any(|listed| (listed.number, listed.amount_minor) == (refund.0, *amount_minor))
        }
        (Event::SeatsExchanged { order, new_seats, .. }, Reply::Order(told)) => {
            *order == OrderId(parse_number(&told.name))
                && told.exchanges.iter().any(|listed| are_same_seats(new_seats, &listed.new_seats))
        }
        (Event::Scanned { scan }, Reply::Scan(told)) => {
            told.verdict() == name_verdict(scan.verdict)
                && told.seat == scan.reading.seat().map(|seat| seat.0)
        }
        _ => false,
    }
}

fn is_asked_for(call: &Call, event: &Event) -> bool {
    match (&call.request, event) {
        (Request::HoldSeats(request), Event::Held { buyer, seats, .. }) => {
            buyer.0 == call.buyer && are_same_seats(seats, &request.seats)
        }
        (Request::HoldBest(request), Event::Held { buyer, seats, .. }) => {
            buyer.0 == call.buyer && seats.len() == request.count as usize
        }
        (Request::ExtendHold(request), Event::Extended { hold, .. }) => hold.0 == parse_number(&request.name),
        (Request::ReleaseHold(request), Event::Released { hold }) => hold.0 == parse_number(&request.name),
        (Request::JoinWaitlist(request), Event::WaitlistJoined { seat, buyer }) => {
            buyer.0 == call.buyer && seat.0 == request.seat
        }
        (Request::LeaveWaitlist(request), Event::WaitlistLeft { seat, buyer }) => {
            buyer.0 == call.buyer && seat.0 == request.seat
        }
        (Request::PayHold(request), Event::PaymentBegun { hold, amount_minor, payment_key, .. }) => {
            hold.0 == parse_number(&request.hold)
                && *amount_minor == request.amount_minor
                && **payment_key == *request.payment_key
        }
        (Request::RefundOrder(request), Event::RefundBegun { order, seats, .. }) => {
            order.0 == parse_number(&request.name)
                && (request.seats.is_empty() || seats.len() == request.seats.len())
                && request.seats.iter().all(|asked| seats.iter().any(|seat| seat.0 == *asked))
        }
        (Request::ExchangeSeats(request), Event::SeatsExchanged { order, old_seats, new_seats, .. }) => {
            order.0 == parse_number(&request.name)
                && are_same_seats(old_seats, &request.old_seats)
                && are_same_seats(new_seats, &request.new_seats)
        }
        (Request::CheckIn(_), Event::Scanned { .. }) => true,
        _ => false,
    }
}

fn name_verdict(verdict: Verdict) -> scan::Verdict {
    match verdict {
        Verdict::Valid => scan::Verdict::Valid,
        Verdict::AlreadyInside => scan::Verdict::AlreadyInside,
        Verdict::NotInside => scan::Verdict::NotInside,
        Verdict::Void => scan::Verdict::Void,
        Verdict::OtherPerformance => scan::Verdict::OtherPerformance,
        Verdict::OtherZone => scan::Verdict::OtherZone,
        Verdict::NotATicket => scan::Verdict::NotATicket,
    }
}

#[cfg(test)]
mod tests {
    use earlybird_proto::Reason;

    use super::*;
    use crate::checks::fixture_for_tests::{Scene, assert_one, held, hold_reply, hold_request, refused};
    use crate::world::FaultKind;

    fn check(scene: &Scene) -> Vec<String> {
        check_effects(&scene.evidence(), |_| {})
    }

    #[test]
    fn acknowledged_hold_must_be_in_the_journal_as_told() {
        let mut scene = Scene::new();
        scene.hold("kim", 1, 3, 100);
        assert_eq!(check(&scene), [""; 0]);
        scene.told.calls[0].attempts[0].outcome = hold_reply(1, 4);
        assert_one(&check(&scene), "says otherwise");
    }

    #[test]
    fn crash_may_lose_only_a_hold_from_memory() {
        let mut scene = Scene::new();
        scene.call("kim", hold_request(1, 3), 100, hold_reply(1, 3));
        scene.fault(FaultKind::Crash { node: 0 }, 120, 500);
        assert_one(&check(&scene), "does not have it");
        scene.journal.acks_from_memory = true;
        assert_eq!(check(&scene), [""; 0]);
        scene.allowances.faults.clear();
        assert_one(&check(&scene), "does not have it");
    }

    #[test]
    fn failover_may_lose_only_the_commits_of_its_span() {
        let mut scene = Scene::new();
        scene.fault(FaultKind::StoreFailover, 200, 400);
        for (id, buyer, ms) in [(1, "before", 100), (2, "during", 300), (3, "after", 500)] {
            scene.call(buyer, hold_request(id, 3), ms, hold_reply(1, 3));
        }
        let violations = check(&scene);
        assert!(
            matches!(&*violations, [a, b] if a.contains("before's") && b.contains("after's")),
            "{violations:?}"
        );
    }

    #[test]
    fn request_with_two_entries_is_reported() {
        let mut scene = Scene::new();
        scene.hold("kim", 1, 3, 100);
        scene.commit(None, Event::Released { hold: earlybird_engine::HoldId(1) });
        scene.commit(Some(1), held("kim", 2, 3));
        assert_one(&check(&scene), "took effect in entries [1, 3]");
    }

    #[test]
    fn refused_request_with_an_entry_is_reported() {
        let mut scene = Scene::new();
        scene.commit(Some(1), held("kim", 1, 3));
        scene.call("kim", hold_request(1, 3), 100, refused(Reason::NotOwner));
        assert_one(&check(&scene), "no attempt was accepted");
    }
}
