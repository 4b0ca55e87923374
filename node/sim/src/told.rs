//! The record of every call that the buyers made, and of every answer that they got.

use std::collections::BTreeMap;

use earlybird_proto::{Reason, v1};

use crate::world::Moment;

#[derive(Clone, Debug, Default)]
pub(crate) struct Told {
    /// In the order of their first attempts.
    pub calls: Vec<Call>,
}

/// One request. A buyer has one attempt under way at a time, and buys for one performance only.
#[derive(Clone, Debug)]
pub(crate) struct Call {
    pub buyer: String,
    /// An index into `Sale::performances`.
    pub performance: usize,
    pub request: Request,
    /// At least one. All send the same request with the same id: retries, and also repeats of a mutation that already had a reply.
    /// A repeat may come after later calls of the buyer. A read has one attempt.
    pub attempts: Vec<Attempt>,
}

#[derive(Clone, Debug)]
pub(crate) struct Attempt {
    pub node: usize,
    /// Whether it went through a `Session` stream.
    pub in_session: bool,
    pub sent: Moment,
    /// When the answer came or the buyer gave up. After an unknown outcome the request may still take effect later.
    pub ended: Moment,
    pub outcome: Outcome,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Outcome {
    Replied(Reply),
    /// A definite error. It includes the retryable errors that promise that this attempt changed nothing: see `Failure::is_temporary`.
    Refused(Failure),
    /// A time-out, a broken connection (both with `Reason::Unspecified`), `OWNER_LOST`, `OWNER_SILENT`, `STORE_UNAVAILABLE`,
    /// `SHARD_RESTARTED` or `PAYMENT_UNKNOWN`.
    Unknown(Failure),
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Failure {
    pub reason: Reason,
    /// As in the `ErrorInfo` of a unary call. The seats of a `SessionError` are put here too.
    pub metadata: BTreeMap<String, String>,
    pub message: String,
}

impl Failure {
    /// Whether the request was turned away before any decision about it.
    pub(crate) fn is_temporary(&self) -> bool {
        matches!(
            self.reason,
            Reason::NotOwner | Reason::Draining | Reason::DeadlineExceeded | Reason::Overloaded
        )
    }

    /// The seats that the reason is about.
    pub(crate) fn seats(&self) -> Vec<u32> {
        let listed = self.metadata.get("seats").into_iter().flat_map(|seats| seats.split(','));
        listed.filter_map(|seat| seat.parse().ok()).collect()
    }
}

/// Each comment names the variant of `Reply` that answers the request.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Request {
    /// `Entrant`. The request names one buyer.
    EnterRoom(v1::EnterWaitingRoomRequest),
    /// `Entrant`.
    TakeTurn(v1::TakeTurnRequest),
    /// `Hold`.
    HoldSeats(v1::HoldSeatsRequest),
    /// `Hold`.
    HoldBest(v1::HoldBestAvailableRequest),
    /// `Hold`.
    ExtendHold(v1::ExtendHoldRequest),
    /// `Hold`.
    ReleaseHold(v1::ReleaseHoldRequest),
    /// `Holds`, with the offers.
    ListHolds(v1::ListHoldsRequest),
    /// `Position`.
    JoinWaitlist(v1::JoinWaitlistRequest),
    /// `Left`.
    LeaveWaitlist(v1::LeaveWaitlistRequest),
    /// `Positions`.
    ListPositions(v1::ListWaitlistEntriesRequest),
    /// `Order`. Each call has a `payment_key` of its own.
    PayHold(v1::PayHoldRequest),
    /// `Order`.
    GetOrder(v1::GetOrderRequest),
    /// `Order`.
    RefundOrder(v1::RefundOrderRequest),
    /// `Order`.
    ExchangeSeats(v1::ExchangeSeatsRequest),
    /// `Tickets`, of one order.
    ListTickets(v1::ListTicketsRequest),
    /// `Scan`. The request has one online scan, an entry or an exit, with a code from an earlier `ListTickets`.
    CheckIn(v1::CheckInRequest),
}

impl Request {
    /// The `request_id` or the scan's id. Reads and the calls of the waiting room have none.
    pub(crate) fn id(&self) -> Option<&str> {
        match self {
            Self::HoldSeats(request) => Some(&request.request_id),
            Self::HoldBest(request) => Some(&request.request_id),
            Self::ExtendHold(request) => Some(&request.request_id),
            Self::ReleaseHold(request) => Some(&request.request_id),
            Self::JoinWaitlist(request) => Some(&request.request_id),
            Self::LeaveWaitlist(request) => Some(&request.request_id),
            Self::PayHold(request) => Some(&request.request_id),
            Self::RefundOrder(request) => Some(&request.request_id),
            Self::ExchangeSeats(request) => Some(&request.request_id),
            Self::CheckIn(request) => request.scans.first().map(|scan| scan.id.as_str()),
            Self::EnterRoom(_)
            | Self::TakeTurn(_)
            | Self::ListHolds(_)
            | Self::ListPositions(_)
            | Self::GetOrder(_)
            | Self::ListTickets(_) => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Reply {
    Entrant(v1::Entrant),
    Hold(v1::Hold),
    Holds(Vec<v1::Hold>),
    Position(v1::WaitlistEntry),
    Positions(Vec<v1::WaitlistEntry>),
    Left,
    Order(Box<v1::Order>),
    Tickets(Vec<v1::IssuedTicket>),
    Scan(v1::RecordedScan),
}
