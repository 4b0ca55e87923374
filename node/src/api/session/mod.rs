//! `Seating.Session` and `Seating.BatchSession`: many commands and replies over one stream, the fastest way to sell.
//!
//! ```text
//!  client ──► commands.rs ───────► routes.rs ───────┬─ this node owns it ──► shard ──► reply_queue.rs ────┐
//!             reads and checks     one batch for    └─ another node does ──► forward.rs, peer_links.rs ───┤
//!             up to 256 commands   a performance                                                          │
//!  client ◄── replies.rs ◄────────────────────────────────────────────────────────────────────────────────┘
//!               └ a payment began: background.rs settles it first
//! ```
//!
//! One task does all of it: the one in which the HTTP/2 server polls the response stream. While the client does not
//! read its replies, or too many of its commands are in flight, the session reads no commands, and HTTP/2 flow control
//! makes the client wait. No command is dropped.

mod admin_refunds;
mod awaiting_grade;
mod background;
mod commands;
mod deadlines;
mod decode;
mod forward;
#[cfg(any(test, feature = "fuzzing"))]
pub(super) mod fuzz;
mod in_flight;
mod peer_links;
mod reader;
mod replies;
mod reply_queue;
mod routes;
mod taken_holds;
mod wire;

use std::collections::VecDeque;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use bytes::Bytes;
use earlybird_engine::Rejection;
use earlybird_proto::Batched;
use futures::Stream;
use futures::stream::FuturesUnordered;
use tonic::{Request, Status, Streaming};

use self::background::BackgroundTask;
use self::deadlines::DeadlineTimer;
use self::reader::CommandReader;
use self::reply_queue::{QueuedReply, ReplyQueue};
use self::routes::Routes;
pub(crate) use self::wire::{ClientReply, SessionCodec};
use super::Api;
use super::admin_log::refund_calls::RefundCalls;
use super::forwarding::Origin;
use super::listener::open_call::OpenCall;
use super::metrics::{CommandTally, LiveStream, StreamKind};
use super::stream_end::StreamEnd;
use super::wire::fingerprint::Fingerprinter;
use in_flight::CommandSlots;
use peer_links::PeerLinks;

/// The longest message of a session: a command with the fields that another node may have added to it.
pub(crate) const SESSION_MESSAGE_BYTES_MAX: usize = commands::COMMAND_BYTES_MAX + wire::FORWARDED_BYTES_MAX;

/// The position of a route in [`Routes`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct RouteIndex(usize);

/// One session: the stream of its replies.
pub(crate) struct Session {
    api: Arc<Api>,
    /// None once the client has closed its side, or the session must end.
    commands: Option<CommandReader>,
    /// Whether it is a `BatchSession`.
    is_batched: bool,
    /// Whether recent holds were rejected because their seats are taken.
    expects_taken_seats: bool,
    routes: Routes,
    in_flight: CommandSlots,
    /// None unless the client is an administrator.
    refund_calls: Option<RefundCalls>,
    /// These have no slot in `in_flight`.
    admin_refunds_in_flight: usize,
    /// Counts the memory of the client; none in tests without a gate.
    call: Option<Arc<OpenCall>>,
    /// What commands in flight have of it.
    counted_bytes: usize,
    /// Commands since the session began, which numbers them.
    commands_read: u64,
    /// The newest round of forwarding (see `routes.rs`). It is counted here since an idle route is forgotten, and must repeat no number.
    last_round: u32,
    links: PeerLinks,
    /// For commands that no shard of this node has, which enforces deadlines itself.
    deadline_timer: DeadlineTimer,
    origin: Origin,
    reply_queue: Arc<ReplyQueue>,
    background: FuturesUnordered<BackgroundTask>,
    /// Replies taken from `reply_queue`. Empty between polls, as the next two are, and kept to reuse their memory.
    delivered: VecDeque<QueuedReply>,
    /// Routes with a batch to submit.
    touched: Vec<RouteIndex>,
    /// Slots of holds that the preview rejected.
    rejected: Vec<(u32, Rejection)>,
    /// Replies that the client has not taken yet.
    ready: VecDeque<ClientReply>,
    fingerprinter: Fingerprinter,
    /// Routes that have counted commands in this poll.
    counted: Vec<RouteIndex>,
    /// Messages that belong to no route.
    tally: CommandTally,
    /// What ends the session before its client does.
    end: StreamEnd,
    /// The status that ends the stream after the last reply; none for a normal end.
    ending: Option<Status>,
    _live: LiveStream,
}

impl Session {
    pub(super) fn new(api: Arc<Api>, request: Request<Streaming<Bytes>>) -> Self {
        let origin = Origin::of_request(&request, &api.node.cluster);
        let end = api.end_of_stream(&origin.caller);
        let live = api.meters.count_stream(StreamKind::Session);
        let call = request.extensions().get().cloned();
        let is_batched = request.extensions().get::<Batched>().is_some();
        Self {
            api,
            is_batched,
            expects_taken_seats: false,
            refund_calls: request.extensions().get().cloned(),
            admin_refunds_in_flight: 0,
            commands: Some(CommandReader::new(request.into_inner(), is_batched)),
            routes: Routes::default(),
            in_flight: CommandSlots::default(),
            call,
            counted_bytes: 0,
            commands_read: 0,
            last_round: 0,
            links: PeerLinks::default(),
            deadline_timer: DeadlineTimer::default(),
            origin,
            reply_queue: Arc::default(),
            background: FuturesUnordered::new(),
            delivered: VecDeque::new(),
            touched: Vec::new(),
            rejected: Vec::new(),
            ready: VecDeque::new(),
            fingerprinter: Fingerprinter::default(),
            counted: Vec::new(),
            tally: CommandTally::default(),
            end,
            ending: None,
            _live: live,
        }
    }

    /// Stops reading commands when the node begins to shut down, or the client's token is over. Commands in flight still get
    /// their replies.
    fn poll_end(&mut self, context: &mut Context<'_>) {
        if self.ending.is_none()
            && let Poll::Ready(problem) = self.end.as_mut().poll(context)
        {
            self.commands = None;
            self.ending = Some(problem.into());
        }
    }

    /// Adds the counts of a poll to the shared counters.
    fn flush_tallies(&mut self) {
        self.tally.flush(&self.api.meters, None);
        for index in self.counted.drain(..) {
            if let Some(route) = self.routes.get_mut(index) {
                route.flush_tally(&self.api.meters);
            }
        }
    }

    fn count_unanswered(&self) -> usize {
        self.in_flight.len() + self.admin_refunds_in_flight
    }

    fn is_finished(&self) -> bool {
        self.commands.is_none() && self.count_unanswered() == 0 && self.ready.is_empty()
    }
}

impl Stream for Session {
    type Item = Result<ClientReply, Status>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let session = &mut *self;
        loop {
            // 1. The client takes one message at each poll. Only when it has taken all replies does the session go on.
            if session.is_batched && !session.ready.is_empty() {
                return Poll::Ready(Some(Ok(ClientReply::take_batch(&mut session.ready))));
            }
            if let Some(message) = session.ready.pop_front() {
                return Poll::Ready(Some(Ok(message)));
            }
            // 2. Replies of shards and peers free slots. The wakers come first: a reply that arrives after the look at
            //    a queue then polls the session again.
            session.reply_queue.register_waker(context.waker());
            session.links.register_waker(context.waker());
            session.handle_replies();
            session.handle_link_events();
            // 3. New commands take the free slots.
            session.poll_end(context);
            let read = session.poll_commands(context);
            // 4. Replies and commands may have added background tasks and deadlines. Polled after them, each can wake the
            //    session.
            session.poll_background(context);
            session.poll_deadlines(context);
            session.flush_tallies();
            // 5. End, wait to be woken, or begin again for the replies that were just made.
            if session.is_finished() {
                return Poll::Ready(session.ending.take().map(Err));
            }
            if session.ready.is_empty() && !read {
                return Poll::Pending;
            }
        }
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        self.reply_queue.close();
    }
}
