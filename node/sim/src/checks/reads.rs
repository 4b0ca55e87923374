//! A read of a buyer's own data shows a durable state that the performance had during the call.

use earlybird_engine::{BuyerId, HoldId, HoldView, OrderId, Presence, SeatIndex, State};
use earlybird_proto::v1::issued_ticket::Presence as WirePresence;
use earlybird_proto::{time, v1};

use super::evidence::{Evidence, are_same_seats, has_order, is_open_during};
use super::journal::parse_number;
use super::wording::{describe_attempt, describe_window};
use crate::told::{Attempt, Call, Outcome, Reply, Request};

pub(super) fn check_reads(evidence: &Evidence<'_>) -> Vec<String> {
    let mut violations = Vec::new();
    for (call, attempt) in evidence.attempts().filter(|(_, attempt)| !evidence.may_see_lost_history(attempt))
    {
        let Outcome::Replied(reply) = &attempt.outcome else { continue };
        let (window, buyer) = (evidence.window(attempt), BuyerId::from(call.buyer.as_str()));
        let mut states = evidence.states(window.clone());
        let fits = match (&call.request, reply) {
            (_, Reply::Order(order)) => states.any(|state| has_order(state, order)),
            (_, Reply::Holds(holds)) => are_holds_true(evidence, call, attempt, holds),
            (_, Reply::Positions(entries)) => states.any(|state| has_positions(state, &buyer, entries)),
            (Request::ListTickets(request), Reply::Tickets(tickets)) => {
                states.any(|state| has_tickets(state, OrderId(parse_number(&request.parent)), tickets))
            }
            _ => true,
        };
        if !fits {
            violations.push(format!(
                "a stale or undurable answer: {}, which fits no state of {}",
                describe_attempt(call, attempt),
                describe_window(&evidence.journal.name, &window)
            ));
        }
    }
    violations
}

/// Compares hold by hold. While the store is slow, `ListHolds` waits only until the listed holds are durable, and not for later
/// changes to them.
fn are_holds_true(evidence: &Evidence<'_>, call: &Call, attempt: &Attempt, told: &[v1::Hold]) -> bool {
    let states = evidence.states(evidence.window(attempt));
    let Some(first) = states.clone().next() else { return false };
    let is_true = |told: &v1::Hold| {
        let mut holds = states.clone().filter_map(|state| state.hold(HoldId(parse_number(&told.name))));
        holds.any(|hold| hold.buyer.0 == call.buyer && are_same_seats(hold.seats, &told.seats))
    };
    let is_missing = |hold: HoldView<'_>| {
        !told.iter().any(|told| parse_number(&told.name) == hold.hold.0)
            && states.clone().all(|state| state.hold(hold.hold).is_some())
            && !evidence.allowances.may_have_passed(hold.deadline.0, attempt)
            && !may_end_uncommitted(evidence, hold.hold, attempt)
    };
    told.iter().all(is_true) && !first.holds_of(&BuyerId::from(call.buyer.as_str())).any(is_missing)
}

fn may_end_uncommitted(evidence: &Evidence<'_>, hold: HoldId, read: &Attempt) -> bool {
    let ends_hold = |call: &Call| match &call.request {
        Request::ReleaseHold(request) => parse_number(&request.name) == hold.0,
        Request::PayHold(request) => parse_number(&request.hold) == hold.0,
        _ => false,
    };
    evidence.allowances.may_lose_entries(read)
        && evidence.calls.iter().any(|call| ends_hold(call) && is_open_during(call, read))
}

fn has_positions(state: &State, buyer: &BuyerId, told: &[v1::WaitlistEntry]) -> bool {
    state.waits_of(buyer).count() == told.len()
        && told
            .iter()
            .all(|entry| state.waitlist_position(buyer, SeatIndex(entry.seat)) == Some(entry.position))
}

fn has_tickets(state: &State, order: OrderId, told: &[v1::IssuedTicket]) -> bool {
    let Some(view) = state.order(order) else { return false };
    let is_true = |told: &v1::IssuedTicket| {
        state.ticket(SeatIndex(told.seat)).is_some_and(|ticket| {
            let presence = match ticket.presence {
                Presence::NotEntered => WirePresence::NotEntered,
                Presence::Inside => WirePresence::Inside,
                Presence::Exited => WirePresence::Exited,
            };
            ticket.order == order
                && told.presence() == presence
                && told.issue_time == Some(time::timestamp(ticket.issued_at.0))
        })
    };
    view.lines.sold_seats().iter().filter_map(|seat| state.ticket(*seat)).count() == told.len()
        && told.iter().all(is_true)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checks::fixture_for_tests::{Scene, assert_one, wire_hold};
    use crate::world::FaultKind;

    fn list_holds(ms: u64, holds: Vec<v1::Hold>) -> Scene {
        let mut scene = Scene::new();
        scene.hold("kim", 1, 3, 100);
        scene.call("kim", Request::ListHolds(Default::default()), ms, Outcome::Replied(Reply::Holds(holds)));
        scene
    }

    #[test]
    fn list_must_have_a_hold_from_its_acknowledgement_on() {
        assert_eq!(check_reads(&list_holds(200, vec![wire_hold(1, 3)]).evidence()), [""; 0]);
        assert_eq!(check_reads(&list_holds(50, Vec::new()).evidence()), [""; 0]);
        assert_one(&check_reads(&list_holds(200, Vec::new()).evidence()), "from entry 1 to entry 1");
    }

    #[test]
    fn list_must_not_have_a_hold_that_the_journal_lacks() {
        let scene = list_holds(200, vec![wire_hold(1, 3), wire_hold(2, 4)]);
        assert_one(&check_reads(&scene.evidence()), "the holds [1, 2]");
    }

    #[test]
    fn only_a_paused_virtual_machine_may_be_stale() {
        for stops_clock in [false, true] {
            let mut scene = list_holds(200, Vec::new());
            scene.fault(FaultKind::Freeze { node: 0, stops_clock }, 0, 190);
            assert_eq!(check_reads(&scene.evidence()).is_empty(), stops_clock);
        }
    }
}
