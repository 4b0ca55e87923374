//! The buyers' lines in the history. They are formatted only if the history is kept. A ticket's code never appears, because it differs
//! between two processes with one seed.

use std::fmt::{self, Display, Formatter};

use earlybird_proto::time::duration_ms;
use earlybird_proto::{Reason, v1};

use crate::told::{Attempt, Call, Failure, Outcome, Reply, Request};

struct Lazy<F>(F);

impl<F: Fn(&mut Formatter<'_>) -> fmt::Result> Display for Lazy<F> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.0(f)
    }
}

pub(super) fn describe_performance(performance: &v1::Performance) -> impl Display {
    Lazy(move |f: &mut Formatter<'_>| {
        let limits = performance.limits.unwrap_or_default();
        let (hold_ms, offer_ms) = (to_ms(limits.hold_ttl), to_ms(limits.offer_ttl));
        write!(f, "creates {}: {} seats, ", performance.name, performance.capacity)?;
        write!(f, "{} per buyer, holds {hold_ms} ms, offers {offer_ms} ms, ", limits.seats_per_buyer_max())?;
        write!(f, "hold_ack {}", performance.hold_ack().as_str_name())?;
        if let Some(policy) = performance.return_policy.filter(|policy| to_ms(policy.rest_max) > 0) {
            write!(f, ", resale delay{}", if policy.draw { " with a draw" } else { "" })?;
        }
        let rooms = performance.phases.iter().map(|phase| &phase.waiting_room);
        rooms.filter(|room| !room.is_empty()).try_for_each(|room| write!(f, ", behind {room}"))
    })
}

pub(super) fn describe_room(room: &v1::WaitingRoom) -> impl Display {
    Lazy(move |f: &mut Formatter<'_>| {
        let (tick_ms, admission_ms) = (to_ms(room.tick), to_ms(room.admission_ttl));
        let draw = if room.draw_time.is_some() { ", with a draw" } else { "" };
        write!(f, "creates {}: tick {tick_ms} ms, admissions {admission_ms} ms{draw}", room.name)
    })
}

/// For example `p0 hold [3, 4] (attempt 2, node-1, 12 ms): hold 7 [3, 4] ACTIVE for 2000 ms`. The id of performance 0 starts with `p0`.
/// `call` has only the attempts before `attempt`.
pub(super) fn describe_attempt(call: &Call, attempt: &Attempt) -> impl Display {
    Lazy(move |f: &mut Formatter<'_>| {
        write!(f, "p{} {} (", call.performance, describe_request(&call.request))?;
        if !call.attempts.is_empty() {
            write!(f, "attempt {}, ", call.attempts.len() + 1)?;
        }
        let way = if attempt.in_session { "session at " } else { "" };
        write!(f, "{way}node-{}, {} ms): ", attempt.node, attempt.ended.ms - attempt.sent.ms)?;
        match &attempt.outcome {
            Outcome::Replied(reply) => f.write_str(&describe_reply(reply)),
            Outcome::Refused(failure) => write!(f, "refused, {}", describe_failure(failure)),
            Outcome::Unknown(failure) => write!(f, "unknown, {}", describe_failure(failure)),
        }
    })
}

fn describe_request(request: &Request) -> String {
    match request {
        Request::EnterRoom(_) => "enter the room".to_owned(),
        Request::TakeTurn(_) => "take a turn".to_owned(),
        Request::HoldSeats(sent) => format!("hold {:?}", sent.seats),
        Request::HoldBest(sent) => {
            format!("hold the best {} {}", sent.count, sent.category).trim_end().to_owned()
        }
        Request::ExtendHold(sent) => format!("extend hold {}", last_part(&sent.name)),
        Request::ReleaseHold(sent) => format!("release hold {}", last_part(&sent.name)),
        Request::ListHolds(_) => "list holds".to_owned(),
        Request::JoinWaitlist(sent) => format!("join the waitlist of seat {}", sent.seat),
        Request::LeaveWaitlist(sent) => format!("leave the waitlist of seat {}", sent.seat),
        Request::ListPositions(_) => "list positions".to_owned(),
        Request::PayHold(sent) => format!("pay {} for hold {}", sent.amount_minor, last_part(&sent.hold)),
        Request::GetOrder(sent) => format!("get order {}", last_part(&sent.name)),
        Request::RefundOrder(sent) if sent.seats.is_empty() => {
            format!("refund order {}", last_part(&sent.name))
        }
        Request::RefundOrder(sent) => format!("refund {:?} of order {}", sent.seats, last_part(&sent.name)),
        Request::ExchangeSeats(sent) => {
            format!(
                "exchange {:?} for {:?} in order {}",
                sent.old_seats,
                sent.new_seats,
                last_part(&sent.name)
            )
        }
        Request::ListTickets(sent) => format!("list tickets of order {}", last_part(&sent.parent)),
        Request::CheckIn(sent) => {
            join(&sent.scans, |scan| format!("scan for {}", scan.direction().as_str_name()))
        }
    }
}

fn describe_reply(reply: &Reply) -> String {
    match reply {
        Reply::Entrant(entrant) => {
            format!(
                "arrival {}, number {}, {}",
                entrant.arrival,
                entrant.number,
                entrant.state().as_str_name()
            )
        }
        Reply::Hold(hold) => describe_hold(hold),
        Reply::Holds(holds) => join(holds, describe_hold),
        Reply::Position(entry) => describe_position(entry),
        Reply::Positions(entries) => join(entries, describe_position),
        Reply::Left => "left".to_owned(),
        Reply::Order(order) => {
            let (number, state) = (last_part(&order.name), order.state().as_str_name());
            format!("order {number} {:?} {state}, {} refunded", order.seats_left, order.refunded_minor)
        }
        Reply::Tickets(tickets) => {
            join(tickets, |ticket| format!("seat {} {}", ticket.seat, ticket.presence().as_str_name()))
        }
        Reply::Scan(scan) => match scan.seat {
            Some(seat) => format!("seat {seat} {}", scan.verdict().as_str_name()),
            None => scan.verdict().as_str_name().to_owned(),
        },
    }
}

fn describe_hold(hold: &v1::Hold) -> String {
    let (kind, number) = (if hold.offer { "offer" } else { "hold" }, last_part(&hold.name));
    format!(
        "{kind} {number} {:?} {} for {} ms",
        hold.seats,
        hold.state().as_str_name(),
        to_ms(hold.remaining)
    )
}

fn describe_position(entry: &v1::WaitlistEntry) -> String {
    format!("position {} for seat {}", entry.position, entry.seat)
}

fn describe_failure(failure: &Failure) -> String {
    let reason = failure.reason.as_str_name();
    match failure.reason {
        Reason::Unspecified => failure.message.clone(),
        Reason::InvalidField | Reason::Internal | Reason::StoreCorrupt => {
            format!("{reason} {}", failure.message)
        }
        _ => failure
            .metadata
            .iter()
            .fold(reason.to_owned(), |text, (key, value)| format!("{text} {key}={value}")),
    }
}

fn join<T>(items: &[T], describe: impl Fn(&T) -> String) -> String {
    if items.is_empty() {
        "none".to_owned()
    } else {
        items.iter().map(describe).collect::<Vec<_>>().join("; ")
    }
}

fn last_part(name: &str) -> &str {
    name.rsplit('/').next().unwrap_or(name)
}

fn to_ms(span: Option<prost_types::Duration>) -> i64 {
    span.as_ref().map_or(0, duration_ms)
}
