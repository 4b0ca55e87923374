//! A refusal was true at some time during its call, and a request that was accepted is not refused when it is repeated (I8).

use earlybird_engine::{BuyerId, HoldId, OrderId, OrderStateName, SeatClaim, SeatIndex, State};
use earlybird_proto::Reason;

use super::evidence::{Evidence, is_acknowledged, is_open_during};
use super::journal::parse_number;
use super::wording::{describe_attempt, describe_window};
use crate::told::{Attempt, Call, Failure, Outcome, Request};

pub(super) fn check_refusals(evidence: &Evidence<'_>) -> Vec<String> {
    let (mut violations, name) = (Vec::new(), &evidence.journal.name);
    for (call, attempt) in evidence.attempts() {
        let Outcome::Refused(failure) = &attempt.outcome else { continue };
        if matches!(
            failure.reason,
            Reason::Internal | Reason::StoreCorrupt | Reason::RequestIdReused | Reason::PerformanceNotFound
        ) {
            let told = describe_attempt(call, attempt);
            violations.push(format!("a correct client got an error: {told}: {}", failure.message));
            continue;
        }
        if failure.is_temporary() || is_acknowledged(attempt) || evidence.may_see_lost_history(attempt) {
            continue;
        }
        let (first, mut last) = evidence.window(attempt).into_inner();
        if let Some(&own) = evidence.journal.find_entries(call).first() {
            if own <= first {
                let told = describe_attempt(call, attempt);
                violations.push(format!("I8: {told}, although it was entry {own} of {name} by then"));
                continue;
            }
            last = last.min(own - 1);
        }
        if !evidence.states(first..=last).any(|state| is_justified(evidence, call, attempt, failure, state)) {
            violations.push(format!(
                "an untrue refusal: {}, which fits no state of {}",
                describe_attempt(call, attempt),
                describe_window(name, &(first..=last))
            ));
        }
    }
    violations
}

/// Whether a state gives the reason. It is true for reasons that follow from the terms or from a buyer's limits.
fn is_justified(
    evidence: &Evidence<'_>,
    call: &Call,
    attempt: &Attempt,
    failure: &Failure,
    state: &State,
) -> bool {
    let buyer = BuyerId::from(call.buyer.as_str());
    let (mut hold, mut order, mut seat) = (None, None, None);
    let find_hold = |name: &str| state.hold(HoldId(parse_number(name)));
    let find_order = |name: &str| state.order(OrderId(parse_number(name)));
    match &call.request {
        Request::ExtendHold(request) => hold = find_hold(&request.name),
        Request::ReleaseHold(request) => hold = find_hold(&request.name),
        Request::PayHold(request) => hold = find_hold(&request.hold),
        Request::GetOrder(request) => order = find_order(&request.name),
        Request::RefundOrder(request) => order = find_order(&request.name),
        Request::ExchangeSeats(request) => order = find_order(&request.name),
        Request::ListTickets(request) => order = find_order(&request.parent),
        Request::JoinWaitlist(request) => seat = Some(SeatIndex(request.seat)),
        Request::LeaveWaitlist(request) => seat = Some(SeatIndex(request.seat)),
        _ => {}
    }
    let is_waiting = seat.is_some_and(|seat| state.waitlist_position(&buyer, seat).is_some());
    let claim = seat.and_then(|seat| state.seat_claim(seat));
    let may_have_passed = |deadline_ms| evidence.allowances.may_have_passed(deadline_ms, attempt);
    // Some refusals are sent at once, so they may rest on an entry that was then lost.
    let may_rest_on_lost_entry = evidence.allowances.may_lose_entries(attempt);
    match failure.reason {
        Reason::SeatTaken => failure.seats().into_iter().all(|seat| {
            state.seat_claim(SeatIndex(seat)).is_some()
                || may_rest_on_lost_entry && is_contested(evidence, attempt, seat, state)
        }),
        Reason::SeatFree => claim.is_none() || may_rest_on_lost_entry,
        Reason::HoldNotFound => hold.is_none(),
        Reason::HoldExpired => match hold {
            Some(hold) => may_have_passed(hold.deadline.0),
            None => may_rest_on_lost_entry,
        },
        Reason::NotHolder => {
            let owner = hold.map(|hold| hold.buyer).or(order.map(|order| order.buyer));
            owner.map_or(may_rest_on_lost_entry, |owner| *owner != buyer)
        }
        Reason::PaymentInProgress => hold.is_some_and(|hold| hold.order.is_some()),
        Reason::OrderNotFound => order.is_none(),
        Reason::OrderState => order.is_none_or(|order| order.state != OrderStateName::Paid),
        Reason::AlreadyWaiting => is_waiting,
        Reason::NotWaiting => !is_waiting,
        Reason::AlreadyHolder => match claim {
            Some(SeatClaim::Hold(hold)) => state.hold(hold).is_some_and(|hold| *hold.buyer == buyer),
            Some(SeatClaim::Order(order)) => state.order(order).is_some_and(|order| *order.buyer == buyer),
            None => false,
        },
        Reason::NotAdmitted => state
            .admissions()
            .filter(|admission| *admission.buyer == buyer)
            .all(|own| may_have_passed(own.deadline.0)),
        _ => true,
    }
}

/// Whether an entry that `state` does not have may have taken a seat by the end of the refused attempt.
fn is_contested(evidence: &Evidence<'_>, refused: &Attempt, seat: u32, state: &State) -> bool {
    let may_take_seat = |call: &Call| {
        let asks = match &call.request {
            Request::HoldSeats(request) => request.seats.contains(&seat),
            Request::ExchangeSeats(request) => request.new_seats.contains(&seat),
            Request::HoldBest(_) => true,
            _ => false,
        };
        let is_in_state =
            || evidence.journal.find_entries(call).iter().any(|entry| *entry as u64 <= state.sequence().0);
        let is_from_memory = evidence.is_acked_from_memory(call)
            && call.attempts.iter().any(|attempt| attempt.sent < refused.ended && is_acknowledged(attempt));
        // The refused attempt cannot be the cause of its own refusal.
        let is_alone = matches!(&*call.attempts, [only] if only.sent == refused.sent);
        asks && !is_alone && (is_from_memory || is_open_during(call, refused)) && !is_in_state()
    };
    let mut orders = evidence.journal.last_state().orders();
    evidence.calls.iter().any(|call| may_take_seat(call))
        || orders.any(|order| order.captured_late && order.lines.seats().contains(&SeatIndex(seat)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checks::fixture_for_tests::{Scene, assert_one, failure, hold_request, refused};
    use crate::world::FaultKind;

    #[test]
    fn seat_must_have_been_taken_during_the_call() {
        let mut scene = Scene::new();
        scene.hold("kim", 1, 3, 100);
        scene.call("lee", hold_request(2, 3), 200, refused(Reason::SeatTaken));
        assert_eq!(check_refusals(&scene.evidence()), [""; 0]);
        scene.call("early", hold_request(3, 3), 50, refused(Reason::SeatTaken));
        assert_one(&check_refusals(&scene.evidence()), "early's HoldSeats");
    }

    #[test]
    fn seat_may_have_been_taken_by_a_lost_entry() {
        let mut scene = Scene::new();
        scene.fault(FaultKind::Crash { node: 0 }, 220, 500);
        scene.call("lee", hold_request(2, 3), 200, refused(Reason::SeatTaken));
        assert_one(&check_refusals(&scene.evidence()), "an untrue refusal");
        scene.call("kim", hold_request(1, 3), 100, Outcome::Unknown(failure(Reason::OwnerLost)));
        assert_eq!(check_refusals(&scene.evidence()), [""; 0]);
    }

    #[test]
    fn repeat_of_an_accepted_request_must_not_be_refused() {
        let mut scene = Scene::new();
        scene.hold("kim", 1, 3, 100);
        scene.call("kim", hold_request(1, 3), 200, refused(Reason::SeatTaken));
        assert_one(&check_refusals(&scene.evidence()), "it was entry 1");
    }
}
