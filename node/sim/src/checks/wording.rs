//! Describes calls and answers in a violation.

use std::ops::RangeInclusive;

use super::journal::last_segment;
use crate::told::{Attempt, Call, Outcome, Reply, Request};
use crate::world::Moment;

/// For example "kim's HoldSeats 6f1c… at node-0 from 1.200 s to 1.250 s got hold 7 of seats [3]".
pub(super) fn describe_attempt(call: &Call, attempt: &Attempt) -> String {
    let (sent, ended) = (describe_moment(attempt.sent), describe_moment(attempt.ended));
    let answer = match &attempt.outcome {
        Outcome::Replied(reply) => describe_reply(reply),
        Outcome::Refused(failure) | Outcome::Unknown(failure) => failure.reason.as_str_name().to_owned(),
    };
    format!("{} at node-{} from {sent} to {ended} got {answer}", describe_call(call), attempt.node)
}

pub(super) fn describe_call(call: &Call) -> String {
    let method = match call.request {
        Request::EnterRoom(_) => "EnterWaitingRoom",
        Request::TakeTurn(_) => "TakeTurn",
        Request::HoldSeats(_) => "HoldSeats",
        Request::HoldBest(_) => "HoldBestAvailable",
        Request::ExtendHold(_) => "ExtendHold",
        Request::ReleaseHold(_) => "ReleaseHold",
        Request::ListHolds(_) => "ListHolds",
        Request::JoinWaitlist(_) => "JoinWaitlist",
        Request::LeaveWaitlist(_) => "LeaveWaitlist",
        Request::ListPositions(_) => "ListWaitlistEntries",
        Request::PayHold(_) => "PayHold",
        Request::GetOrder(_) => "GetOrder",
        Request::RefundOrder(_) => "RefundOrder",
        Request::ExchangeSeats(_) => "ExchangeSeats",
        Request::ListTickets(_) => "ListTickets",
        Request::CheckIn(_) => "CheckIn",
    };
    let id = call.request.id().map(|id| format!(" {id}")).unwrap_or_default();
    format!("{}'s {method}{id}", call.buyer)
}

pub(super) fn describe_window(performance: &str, window: &RangeInclusive<usize>) -> String {
    format!("{performance} from entry {} to entry {}", window.start(), window.end())
}

fn describe_moment(moment: Moment) -> String {
    format!("{}.{:03} s", moment.ms / 1_000, moment.ms % 1_000)
}

fn describe_reply(reply: &Reply) -> String {
    let list = |kind: &str, items: Vec<String>| format!("the {kind} [{}]", items.join(", "));
    match reply {
        Reply::Entrant(entrant) => {
            format!(
                "arrival {} and number {}, {}",
                entrant.arrival,
                entrant.number,
                entrant.state().as_str_name()
            )
        }
        Reply::Hold(hold) => format!("hold {} of seats {:?}", last_segment(&hold.name), hold.seats),
        Reply::Holds(holds) => {
            list("holds", holds.iter().map(|hold| last_segment(&hold.name).to_owned()).collect())
        }
        Reply::Position(entry) => format!("position {} for seat {}", entry.position, entry.seat),
        Reply::Positions(entries) => list(
            "positions",
            entries.iter().map(|entry| format!("{} for seat {}", entry.position, entry.seat)).collect(),
        ),
        Reply::Left => "a confirmation".to_owned(),
        Reply::Order(order) => format!(
            "order {} as {} with seats {:?}, {} paid and {} refunded",
            last_segment(&order.name),
            order.state().as_str_name(),
            order.seats_left,
            order.amount_minor,
            order.refunded_minor
        ),
        Reply::Tickets(tickets) => {
            list("tickets of seats", tickets.iter().map(|ticket| ticket.seat.to_string()).collect())
        }
        Reply::Scan(scan) => format!("the verdict {}", scan.verdict().as_str_name()),
    }
}
