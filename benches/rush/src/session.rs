//! A client of `Seating.Session` and `Seating.BatchSession`: many commands in flight over one stream, sent and received in batches.
//!
//! ```text
//! push ──► pending ──flush──► outbox ──► tonic encodes what is there into one frame
//!                                                                     │
//! receive ◄── everything that has arrived, up to a bound ◄────────────┘
//! ```

use std::collections::VecDeque;
use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker, ready};

use bytes::{Buf as _, Bytes};
use earlybird_proto::BytesCodec;
use earlybird_proto::fields::{Fields, Value};
use earlybird_proto::v1::{SessionRequest, SessionResponse};
use futures::Stream;
use parking_lot::Mutex;
use prost::Message as _;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::{Request, Status, Streaming};

use crate::connect::{Wire, seating};

/// A batch ends when it has this many bytes. With one more command it stays below the node's limit of 64 KiB.
const BATCH_BYTES: usize = 32 * 1024;
/// `BatchSessionRequest.commands` and `BatchSessionResponse.replies`.
const BATCH_ITEMS: u32 = 1;
const BATCH_SESSION: &str = "/earlybird.v1.Seating/BatchSession";

/// One session. Dropping it ends the stream.
pub struct SessionClient {
    pending: VecDeque<SessionRequest>,
    outbox: Arc<Outbox>,
    replies: Replies,
}

enum Replies {
    Single(Streaming<SessionResponse>),
    /// With the rest of the current message. Decoding one reply at a time reuses the memory of the reply before.
    Batched(Streaming<Bytes>, Bytes),
}

impl Replies {
    fn poll_reply(&mut self, cx: &mut Context<'_>) -> Poll<Option<Result<SessionResponse, Status>>> {
        match self {
            Self::Single(replies) => Pin::new(replies).poll_next(cx),
            Self::Batched(batches, rest) => loop {
                if let Some(reply) = take_reply(rest)? {
                    return Poll::Ready(Some(Ok(reply)));
                }
                let Some(batch) = ready!(Pin::new(&mut *batches).poll_next(cx)?) else {
                    return Poll::Ready(None);
                };
                *rest = batch;
            },
        }
    }
}

/// Takes the first reply from an encoded `BatchSessionResponse`.
fn take_reply(batch: &mut Bytes) -> Result<Option<SessionResponse>, Status> {
    let damaged = |error| Status::internal(format!("a batch of replies cannot be decoded: {error}"));
    let mut fields = Fields(batch);
    while let Some(field) = fields.next() {
        if let (BATCH_ITEMS, Value::Bytes(reply)) = field.map_err(damaged)? {
            let reply = SessionResponse::decode(reply).map_err(damaged)?;
            let read = batch.len() - fields.0.len();
            batch.advance(read);
            return Ok(Some(reply));
        }
    }
    Ok(None)
}

impl SessionClient {
    /// Opens a session.
    ///
    /// # Errors
    /// The status of the server, or `UNAVAILABLE` when it is not there.
    pub async fn open(wire: &Wire) -> Result<SessionClient, Status> {
        let outbox = Arc::new(Outbox::default());
        let requests = RequestStream { batch: VecDeque::new(), outbox: Arc::clone(&outbox) };
        let replies = seating(wire).session(requests).await?.into_inner();
        Ok(SessionClient { pending: VecDeque::new(), outbox, replies: Replies::Single(replies) })
    }

    /// Opens a `BatchSession`.
    ///
    /// # Errors
    /// As [`Self::open`].
    pub async fn open_batched(wire: &Wire) -> Result<SessionClient, Status> {
        let outbox = Arc::new(Outbox::default());
        let requests = BatchStream(RequestStream { batch: VecDeque::new(), outbox: Arc::clone(&outbox) });
        let mut client = Grpc::new(wire.clone());
        client.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
        let path = PathAndQuery::from_static(BATCH_SESSION);
        let replies = client.streaming(Request::new(requests), path, BytesCodec).await?.into_inner();
        Ok(SessionClient {
            pending: VecDeque::new(),
            outbox,
            replies: Replies::Batched(replies, Bytes::new()),
        })
    }

    /// Adds a command to the batch. It leaves with [`Self::flush`]; how many are in flight is the caller's to bound.
    pub fn push(&mut self, request: SessionRequest) {
        self.pending.push_back(request);
    }

    /// Sends the batch.
    pub fn flush(&mut self) {
        if self.pending.is_empty() {
            return;
        }
        let waker = {
            let mut state = self.outbox.state.lock();
            state.queue.append(&mut self.pending);
            state.waker.take()
        };
        // Woken outside the lock: the sender may run at once on this very thread.
        if let Some(waker) = waker {
            waker.wake();
        }
    }

    /// Waits for replies and hands over those that have arrived, at most `max`. May be dropped and called again.
    ///
    /// # Errors
    /// When the session ended; what was in flight is then unknown.
    pub async fn receive(&mut self, max: usize, mut take: impl FnMut(SessionResponse)) -> Result<(), Status> {
        poll_fn(|cx| {
            for taken in 0..max {
                match self.replies.poll_reply(cx) {
                    Poll::Ready(Some(Ok(reply))) => take(reply),
                    Poll::Ready(Some(Err(status))) => return Poll::Ready(Err(status)),
                    Poll::Ready(None) => {
                        return Poll::Ready(Err(Status::unavailable("the session was closed")));
                    }
                    Poll::Pending if taken > 0 => return Poll::Ready(Ok(())),
                    Poll::Pending => return Poll::Pending,
                }
            }
            Poll::Ready(Ok(()))
        })
        .await
    }
}

impl Drop for SessionClient {
    fn drop(&mut self) {
        let mut state = self.outbox.state.lock();
        state.closed = true;
        if let Some(waker) = state.waker.take() {
            drop(state);
            waker.wake();
        }
    }
}

/// What waits to be encoded. Its length is bounded by the callers' bound on commands in flight.
#[derive(Default)]
struct Outbox {
    state: Mutex<OutboxState>,
}

#[derive(Default)]
struct OutboxState {
    queue: VecDeque<SessionRequest>,
    waker: Option<Waker>,
    closed: bool,
}

/// The request stream: takes the whole outbox with one lock, then gives it out without any.
struct RequestStream {
    batch: VecDeque<SessionRequest>,
    outbox: Arc<Outbox>,
}

impl Stream for RequestStream {
    type Item = SessionRequest;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<SessionRequest>> {
        if let Some(request) = self.batch.pop_front() {
            return Poll::Ready(Some(request));
        }
        let this = &mut *self;
        let mut state = this.outbox.state.lock();
        std::mem::swap(&mut this.batch, &mut state.queue);
        if let Some(request) = this.batch.pop_front() {
            return Poll::Ready(Some(request));
        }
        if state.closed {
            return Poll::Ready(None);
        }
        state.waker = Some(cx.waker().clone());
        Poll::Pending
    }
}

/// Packs the commands that are waiting into one message.
struct BatchStream(RequestStream);

impl Stream for BatchStream {
    /// An encoded `BatchSessionRequest`.
    type Item = Bytes;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Bytes>> {
        let Some(first) = ready!(Pin::new(&mut self.0).poll_next(cx)) else { return Poll::Ready(None) };
        let mut batch = Vec::with_capacity(BATCH_BYTES.min(128 * (1 + self.0.batch.len())));
        prost::encoding::message::encode(BATCH_ITEMS, &first, &mut batch);
        while batch.len() < BATCH_BYTES
            && let Some(command) = self.0.batch.pop_front()
        {
            prost::encoding::message::encode(BATCH_ITEMS, &command, &mut batch);
        }
        Poll::Ready(Some(batch.into()))
    }
}
