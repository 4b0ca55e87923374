//! Sends one attempt of a request to one node, as a unary call or through a `Session`.

use std::collections::BTreeMap;
use std::time::Duration;

use earlybird_core::runtime::transport::Transport;
use earlybird_proto::v1::check_ins_client::CheckInsClient;
use earlybird_proto::v1::orders_client::OrdersClient;
use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as SessionResult;
use earlybird_proto::v1::tickets_client::TicketsClient;
use earlybird_proto::v1::waiting_rooms_client::WaitingRoomsClient;
use earlybird_proto::v1::waitlist_client::WaitlistClient;
use earlybird_proto::{Reason, v1};

use rand::Rng as _;
use rand::rngs::StdRng;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Status, Streaming};
use tonic_types::StatusExt as _;

use crate::told::{Failure, Outcome, Reply, Request};

pub(super) fn draw_request_id(rng: &mut StdRng) -> String {
    uuid::Builder::from_random_bytes(rng.random()).into_uuid().to_string()
}

/// Makes a unary call. The node learns of `deadline`, if there is one.
pub(super) async fn send_unary(to: Transport, request: Request, deadline: Option<Duration>) -> Outcome {
    macro_rules! call {
        ($client:ident.$method:ident($message:expr)) => {{
            let mut request = tonic::Request::new($message);
            if let Some(deadline) = deadline {
                request.set_timeout(deadline);
            }
            match $client::new(to).$method(request).await {
                Ok(response) => response.into_inner(),
                Err(status) => return classify(read_status(&status)),
            }
        }};
    }
    Outcome::Replied(match request {
        Request::EnterRoom(sent) => {
            Reply::Entrant(take_only(call!(WaitingRoomsClient.enter_waiting_room(sent)).entrants))
        }
        Request::TakeTurn(sent) => Reply::Entrant(call!(WaitingRoomsClient.take_turn(sent))),
        Request::HoldSeats(sent) => Reply::Hold(call!(SeatingClient.hold_seats(sent))),
        Request::HoldBest(sent) => Reply::Hold(call!(SeatingClient.hold_best_available(sent))),
        Request::ExtendHold(sent) => Reply::Hold(call!(SeatingClient.extend_hold(sent))),
        Request::ReleaseHold(sent) => Reply::Hold(call!(SeatingClient.release_hold(sent))),
        Request::ListHolds(sent) => Reply::Holds(call!(SeatingClient.list_holds(sent)).holds),
        Request::JoinWaitlist(sent) => Reply::Position(call!(WaitlistClient.join_waitlist(sent))),
        Request::LeaveWaitlist(sent) => {
            call!(WaitlistClient.leave_waitlist(sent));
            Reply::Left
        }
        Request::ListPositions(sent) => {
            Reply::Positions(call!(WaitlistClient.list_waitlist_entries(sent)).entries)
        }
        Request::PayHold(sent) => Reply::Order(call!(OrdersClient.pay_hold(sent)).into()),
        Request::GetOrder(sent) => Reply::Order(call!(OrdersClient.get_order(sent)).into()),
        Request::RefundOrder(sent) => Reply::Order(call!(OrdersClient.refund_order(sent)).into()),
        Request::ExchangeSeats(sent) => Reply::Order(call!(OrdersClient.exchange_seats(sent)).into()),
        Request::ListTickets(sent) => Reply::Tickets(call!(TicketsClient.list_tickets(sent)).tickets),
        Request::CheckIn(sent) => Reply::Scan(take_only(call!(CheckInsClient.check_in(sent)).scans)),
    })
}

fn take_only<T>(mut answers: Vec<T>) -> T {
    assert_eq!(answers.len(), 1, "a request with one item has one answer");
    answers.remove(0)
}

/// The request as a command of a `Session`, if it can be one.
pub(super) fn to_command(request: &Request) -> Option<Command> {
    Some(match request.clone() {
        Request::HoldSeats(request) => Command::HoldSeats(request),
        Request::HoldBest(request) => Command::HoldBestAvailable(request),
        Request::ExtendHold(request) => Command::ExtendHold(request),
        Request::ReleaseHold(request) => Command::ReleaseHold(request),
        Request::JoinWaitlist(request) => Command::JoinWaitlist(request),
        Request::LeaveWaitlist(request) => Command::LeaveWaitlist(request),
        Request::PayHold(request) => Command::PayHold(request),
        Request::RefundOrder(request) => Command::RefundOrder(request),
        _ => return None,
    })
}

/// An open `Session` with at most one unanswered command.
pub(super) struct SessionStream {
    commands: mpsc::Sender<v1::SessionRequest>,
    replies: Streaming<v1::SessionResponse>,
    last_tag: u64,
}

impl SessionStream {
    pub(super) async fn open(to: Transport) -> Result<Self, Status> {
        let (commands, receiver) = mpsc::channel(1);
        let replies = SeatingClient::new(to).session(ReceiverStream::new(receiver)).await?.into_inner();
        Ok(Self { commands, replies, last_tag: 0 })
    }

    /// An error means that the stream is broken, and the outcome unknown.
    pub(super) async fn send(
        &mut self,
        command: Command,
        deadline: Option<Duration>,
    ) -> Result<Outcome, Status> {
        self.last_tag += 1;
        let timeout_ms = deadline.map_or(0, |deadline| deadline.as_millis() as u32);
        let request = v1::SessionRequest { tag: self.last_tag, timeout_ms, command: Some(command) };
        let ended = || Status::unavailable("the session has ended");
        self.commands.send(request).await.map_err(|_| ended())?;
        let reply = self.replies.message().await?.ok_or_else(ended)?;
        assert_eq!(reply.tag, self.last_tag, "a session answers each command once, with its tag");
        Ok(Outcome::Replied(match reply.result.expect("a session's reply has a result") {
            SessionResult::Error(error) => return Ok(classify(read_session_error(error))),
            SessionResult::Hold(hold) => Reply::Hold(hold),
            SessionResult::WaitlistEntry(entry) => Reply::Position(entry),
            SessionResult::Left(_) => Reply::Left,
            SessionResult::Order(order) => Reply::Order(order),
        }))
    }
}

/// A failure without an answer from a node.
pub(super) fn no_answer(message: &str) -> Failure {
    Failure { reason: Reason::Unspecified, metadata: BTreeMap::new(), message: message.to_owned() }
}

pub(super) fn read_status(status: &Status) -> Failure {
    let Some(info) = status.get_details_error_info() else { return no_answer(status.message()) };
    Failure {
        reason: Reason::from_str_name(&info.reason).unwrap_or_default(),
        metadata: info.metadata.into_iter().collect(),
        message: status.message().to_owned(),
    }
}

fn read_session_error(error: v1::SessionError) -> Failure {
    let mut metadata: BTreeMap<_, _> = error.metadata.into_iter().collect();
    if !error.seats.is_empty() {
        let seats: Vec<_> = error.seats.iter().map(u32::to_string).collect();
        metadata.insert("seats".to_owned(), seats.join(","));
    }
    Failure {
        reason: Reason::from_str_name(&error.reason).unwrap_or_default(),
        metadata,
        message: error.message,
    }
}

/// Follows the table in `docs/api/errors-and-retries.md`.
pub(super) fn classify(failure: Failure) -> Outcome {
    match failure.reason {
        Reason::Unspecified
        | Reason::OwnerLost
        | Reason::OwnerSilent
        | Reason::StoreUnavailable
        | Reason::ShardRestarted
        | Reason::PaymentUnknown => Outcome::Unknown(failure),
        _ => Outcome::Refused(failure),
    }
}
