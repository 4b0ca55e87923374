//! Sends one attempt of a request to one node: as a call of its own, or as a command of a session.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use earlybird_core::runtime::transport::Transport;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as SessionResult;
use earlybird_proto::{BytesCodec, Reason, v1};
use futures::StreamExt as _;
use futures::stream::BoxStream;
use prost::Message;
use tokio::sync::mpsc;
use tokio_stream::wrappers::UnboundedReceiverStream;
use tonic::{Status, Streaming};
use tonic_types::StatusExt as _;

use crate::methods::Request;
use crate::told::{Failure, Outcome, decode};

/// The optional headers of a call.
#[derive(Clone, Copy, Default)]
pub(crate) struct Headers<'t> {
    pub deadline: Option<Duration>,
    pub token: Option<&'t str>,
}

async fn open(
    to: Transport,
    method: &str,
    sent: BoxStream<'static, Bytes>,
    headers: Headers<'_>,
) -> Result<Streaming<Bytes>, Status> {
    let mut request = tonic::Request::new(sent);
    if let Some(deadline) = headers.deadline {
        request.set_timeout(deadline);
    }
    if let Some(token) = headers.token {
        request
            .metadata_mut()
            .insert("authorization", format!("Bearer {token}").parse().expect("a token is ASCII"));
    }
    let path = format!("/earlybird.v1.{method}").try_into().expect("a method's name is a path");
    let mut client = tonic::client::Grpc::new(to);
    client.ready().await.map_err(|_| Status::unavailable("no connection"))?;
    Ok(client.streaming(request, path, BytesCodec).await?.into_inner())
}

/// Calls a method with one message, and returns the stream of its replies.
pub(crate) async fn open_stream(
    to: Transport,
    method: &str,
    sent: Bytes,
    headers: Headers<'_>,
) -> Result<Streaming<Bytes>, Status> {
    open(to, method, futures::stream::iter([sent]).boxed(), headers).await
}

/// Reads the replies to their end.
pub(crate) async fn send(to: Transport, request: &Request, headers: Headers<'_>) -> Outcome {
    let read = async {
        let (mut stream, mut messages) =
            (open_stream(to, request.method(), request.encode(), headers).await?, Vec::new());
        while let Some(message) = stream.message().await? {
            messages.push(message);
        }
        Ok(messages)
    };
    read.await.map_or_else(|status| classify(read_status(&status)), Outcome::Replied)
}

/// The request as a command of a session, if it can be one.
pub(crate) fn to_command(request: &Request) -> Option<Command> {
    Some(match request {
        Request::HoldSeats(sent) => Command::HoldSeats(sent.clone()),
        Request::HoldBestAvailable(sent) => Command::HoldBestAvailable(sent.clone()),
        Request::ExtendHold(sent) => Command::ExtendHold(sent.clone()),
        Request::ReleaseHold(sent) => Command::ReleaseHold(sent.clone()),
        Request::JoinWaitlist(sent) => Command::JoinWaitlist(sent.clone()),
        Request::LeaveWaitlist(sent) => Command::LeaveWaitlist(sent.clone()),
        Request::PayHold(sent) if sent.coupon.is_empty() => Command::PayHold(sent.clone()),
        Request::RefundOrder(sent) if sent.refund_account.is_none() => Command::RefundOrder(sent.clone()),
        _ => return None,
    })
}

/// An open `Session` or `BatchSession`.
pub(crate) struct SessionStream {
    is_batched: bool,
    messages: mpsc::UnboundedSender<Bytes>,
    replies: Streaming<Bytes>,
}

impl SessionStream {
    pub(crate) fn name_method(is_batched: bool) -> &'static str {
        if is_batched { "Seating/BatchSession" } else { "Seating/Session" }
    }

    pub(crate) async fn open(to: Transport, is_batched: bool) -> Result<Self, Status> {
        let (messages, receiver) = mpsc::unbounded_channel();
        let sent = UnboundedReceiverStream::new(receiver).boxed();
        Ok(Self {
            is_batched,
            messages,
            replies: open(to, Self::name_method(is_batched), sent, Headers::default()).await?,
        })
    }

    /// A broken stream shows in `receive`.
    pub(crate) fn send(&self, commands: Vec<v1::SessionRequest>) {
        let messages = if self.is_batched {
            vec![v1::BatchSessionRequest { commands }.encode_to_vec()]
        } else {
            commands.iter().map(Message::encode_to_vec).collect()
        };
        for message in messages {
            self.messages.send(message.into()).ok();
        }
    }

    /// The next answers, with their tags. An error means that the outcome of all other commands is unknown.
    pub(crate) async fn receive(&mut self) -> Result<Vec<(u64, Outcome)>, Status> {
        let message =
            self.replies.message().await?.ok_or_else(|| Status::unavailable("the session has ended"))?;
        let replies = if self.is_batched {
            decode::<v1::BatchSessionResponse>(&message).replies
        } else {
            vec![decode(&message)]
        };
        let read = |reply: v1::SessionResponse| match reply.result.expect("a session's reply has a result") {
            SessionResult::Error(error) => (reply.tag, classify(read_session_error(error))),
            SessionResult::Hold(hold) => (reply.tag, Outcome::of_reply(&hold)),
            SessionResult::WaitlistEntry(entry) => (reply.tag, Outcome::of_reply(&entry)),
            SessionResult::Left(left) => (reply.tag, Outcome::of_reply(&left)),
            SessionResult::Order(order) => (reply.tag, Outcome::of_reply(&*order)),
        };
        Ok(replies.into_iter().map(read).collect())
    }
}

/// A failure without an answer from a node.
pub(crate) fn no_answer(message: &str) -> Failure {
    Failure { reason: Reason::Unspecified, metadata: BTreeMap::new(), message: message.to_owned() }
}

pub(crate) fn read_status(status: &Status) -> Failure {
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
fn classify(failure: Failure) -> Outcome {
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
