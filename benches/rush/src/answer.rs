//! Answers as the generator keeps them, and the one place that says what an error means.

use std::time::Duration;

use earlybird_proto::Reason;
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::session_response::Result as Reply;
use earlybird_proto::v1::{Hold, Order, SessionError, SessionResponse, WaitlistEntry};
use serde::{Serialize, Serializer};
use tonic::{Code, Status};
use tonic_types::StatusExt;

use crate::command::trailing_number;
use crate::ids::{HoldId, OrderId, Seat, Seats};

/// Why a command was not done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The server said so.
    Told(Reason),
    TimedOut,
    Disconnected,
    /// The answer, or its reason, is none that this program knows.
    Other,
}

impl Cause {
    /// Its name in reports: for a reason of the API the one on the wire.
    pub fn name(self) -> &'static str {
        match self {
            Cause::Told(reason) => reason.as_str_name(),
            Cause::TimedOut => "TIMED_OUT",
            Cause::Disconnected => "DISCONNECTED",
            Cause::Other => "OTHER",
        }
    }

    /// Whether a correct client meets it in the ordinary course of a sale. The others count as errors.
    pub fn is_ordinary(self) -> bool {
        let Cause::Told(reason) = self else { return self != Cause::Other };
        matches!(
            reason,
            Reason::SeatTaken
                | Reason::NotEnoughSeats
                | Reason::SeatBlocked
                | Reason::SeatFree
                | Reason::SeatGivenBack
                | Reason::SaleNotOpen
                | Reason::SalePaused
                | Reason::PresaleOnly
                | Reason::LimitReached
                | Reason::AlreadyHolder
                | Reason::AlreadyWaiting
                | Reason::WaitlistNotOpen
                | Reason::NotWaiting
                | Reason::HoldExpired
                | Reason::HoldNotFound
                | Reason::PaymentInProgress
                | Reason::PaymentDeclined
                | Reason::PaymentUnknown
                | Reason::Overloaded
                | Reason::StoreUnavailable
                | Reason::ShardRestarted
                | Reason::Draining
                | Reason::NotOwner
                | Reason::OwnerLost
        )
    }
}

impl Serialize for Cause {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct HoldAck {
    pub hold: HoldId,
    pub seats: Seats,
    /// How many seats the server named: as many as `seats` has, unless they were too many for it.
    pub seat_count: u32,
    pub amount_minor: i64,
    /// How long it lives, from when the server answered.
    pub remaining: Duration,
    /// When it lapses, by the server's clock, in milliseconds since 1970: for comparing two times of the server.
    pub expire_unix_ms: u64,
}

/// An acknowledged payment or refund.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct OrderAck {
    pub order: OrderId,
    /// What was charged.
    pub amount_minor: i64,
    pub refunded_minor: i64,
    /// Its state on the wire, a value of `Order.State`.
    pub state: i32,
}

/// What came back for a command.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Answer {
    /// A hold, after a hold, an extension or a release.
    Hold(HoldAck),
    /// A place in a queue, 1 for the first.
    Place(u32),
    /// The place was left.
    Left,
    /// An order, after a payment or a refund.
    Order(OrderAck),
    /// Definitely refused; the seat that the reason is about, where there is one.
    Refused(Cause, Option<Seat>),
    /// Nothing was done: the queue is full. Try again after the delay.
    Busy(Duration),
    /// The outcome is unknown: send the same request again.
    Unknown(Cause),
}

impl Answer {
    pub fn of_session(response: SessionResponse) -> (u64, Answer) {
        let answer = match response.result {
            Some(Reply::Hold(hold)) => Answer::of_hold(&hold),
            Some(Reply::WaitlistEntry(entry)) => Answer::of_place(&entry),
            Some(Reply::Left(_)) => Answer::Left,
            Some(Reply::Order(order)) => Answer::of_order(&order),
            Some(Reply::Error(error)) => Answer::of_error(&error),
            None => Answer::Refused(Cause::Other, None),
        };
        (response.tag, answer)
    }

    /// The answer of a hold, an extension or a release.
    pub fn of_hold(hold: &Hold) -> Answer {
        match hold_ack(hold) {
            Some(ack) => Answer::Hold(ack),
            None => Answer::Refused(Cause::Other, None),
        }
    }

    /// The answer of joining a waitlist.
    pub fn of_place(entry: &WaitlistEntry) -> Answer {
        Answer::Place(entry.position)
    }

    /// The answer of a payment or a refund.
    pub fn of_order(order: &Order) -> Answer {
        // The simulator's buyer completes the action, and the same request then gets the outcome.
        if order.next_action.is_some() {
            return Answer::Refused(Cause::Told(Reason::PaymentInProgress), None);
        }
        match trailing_number(&order.name) {
            Some(number) => Answer::Order(OrderAck {
                order: OrderId(number),
                amount_minor: order.amount_minor,
                refunded_minor: order.refunded_minor,
                state: order.state,
            }),
            None => Answer::Refused(Cause::Other, None),
        }
    }

    fn of_error(error: &SessionError) -> Answer {
        let seat = error.seats.first().map(|&seat| Seat(seat));
        let delay = Duration::from_millis(u64::from(error.retry_delay_ms));
        classify(Code::from_i32(error.code), &error.reason, seat, delay)
    }

    /// The answer of a unary call that failed.
    pub fn of_status(status: &Status) -> Answer {
        let info = status.get_details_error_info();
        let seat =
            info.as_ref().and_then(|info| info.metadata.get("seats")).and_then(|seats| first_seat(seats));
        let delay = status.get_details_retry_info().and_then(|retry| retry.retry_delay).unwrap_or_default();
        classify(status.code(), info.as_ref().map_or("", |info| &info.reason), seat, delay)
    }
}

/// The hold of a message; nothing when its name is not one.
pub fn hold_ack(hold: &Hold) -> Option<HoldAck> {
    let remaining = hold.remaining.unwrap_or_default();
    let expire = hold.expire_time.unwrap_or_default();
    Some(HoldAck {
        hold: HoldId(trailing_number(&hold.name)?),
        seats: Seats::of(&hold.seats),
        seat_count: u32::try_from(hold.seats.len()).unwrap_or(u32::MAX),
        amount_minor: hold.amount_minor,
        remaining: Duration::try_from(remaining).unwrap_or_default(),
        expire_unix_ms: unix_ms(&expire),
    })
}

fn first_seat(seats: &str) -> Option<Seat> {
    seats.split(|c: char| !c.is_ascii_digit()).find(|part| !part.is_empty())?.parse().ok().map(Seat)
}

fn classify(code: Code, reason: &str, seat: Option<Seat>, delay: Duration) -> Answer {
    let cause = Reason::from_str_name(reason).map_or(Cause::Other, Cause::Told);
    match code {
        // Nobody knows whether these were done; the request id makes it safe to ask again.
        Code::Unavailable | Code::Cancelled | Code::Unknown | Code::Internal | Code::DataLoss => {
            Answer::Unknown(if reason.is_empty() { Cause::Disconnected } else { cause })
        }
        Code::DeadlineExceeded => Answer::Unknown(Cause::TimedOut),
        Code::ResourceExhausted if cause != Cause::Told(Reason::LimitReached) => Answer::Busy(delay),
        _ => Answer::Refused(cause, seat),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error(code: Code, reason: &str) -> Answer {
        Answer::of_error(&SessionError {
            code: code as i32,
            reason: reason.to_owned(),
            seats: vec![7],
            retry_delay_ms: 20,
            ..SessionError::default()
        })
    }

    #[test]
    fn errors_mean_what_the_api_says() {
        let told = |reason: Reason| error(reason.code(), reason.as_str_name());
        let refused = |reason| Answer::Refused(Cause::Told(reason), Some(Seat(7)));
        for reason in [Reason::SeatTaken, Reason::LimitReached] {
            assert_eq!(told(reason), refused(reason));
        }
        assert_eq!(told(Reason::Overloaded), Answer::Busy(Duration::from_millis(20)));
        for reason in [Reason::PaymentUnknown, Reason::NotOwner, Reason::OwnerLost] {
            assert_eq!(told(reason), Answer::Unknown(Cause::Told(reason)));
        }
        assert_eq!(error(Code::DeadlineExceeded, ""), Answer::Unknown(Cause::TimedOut));
        assert_eq!(error(Code::Unavailable, ""), Answer::Unknown(Cause::Disconnected));
        assert_eq!(error(Code::InvalidArgument, "NEW_ONE"), Answer::Refused(Cause::Other, Some(Seat(7))));
    }

    #[test]
    fn seats_of_metadata_are_read_in_any_separation() {
        assert_eq!(first_seat("12,13"), Some(Seat(12)));
        assert_eq!(first_seat("[12]"), Some(Seat(12)));
        assert_eq!(first_seat(""), None);
    }
}
