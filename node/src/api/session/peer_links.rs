//! The links of a session to other nodes: one `Seating.Session` to each node whose performances its commands name.
//!
//! ```text
//!  command ──► owned by a peer ──► link: a Session to that peer, with the slot as tag ──► reply, with the client's tag
//!
//!  the peer refuses the command with NOT_OWNER ─────────┐
//!  the peer shuts down before it has read the command ──┼─► nothing was done: find the owner again
//!  the peer never accepts the link ─────────────────────┘
//!  the link breaks, or the peer is declared dead ─────────► the outcome is unknown: the client gets OWNER_LOST
//! ```

use std::collections::VecDeque;
use std::iter;
use std::sync::Arc;
use std::task::Waker;

use bytes::Bytes;
use earlybird_core::cluster::PeerChannel;
use earlybird_core::runtime::traces;
use earlybird_proto::SESSION;
use futures::task::AtomicWaker;
use futures::{FutureExt as _, Stream, StreamExt as _, stream};
use parking_lot::Mutex;
use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};
use tokio::sync::oneshot;
use tokio_stream::wrappers::UnboundedReceiverStream;
use tokio_util::task::AbortOnDropHandle;
use tonic::metadata::MetadataMap;
use tonic::{Request, Status, Streaming};

use super::wire::{ForwardedCommand, LinkCodec};
use crate::api::errors::{is_owner_change, reason_of};

/// Most replies that are queued for the session with one wake-up.
const REPLIES_AT_ONCE: usize = 256;

pub(super) enum LinkEvent {
    /// A reply; its tag is the slot of the command.
    Reply(Bytes),
    /// The link has ended. `is_drained` says that commands without a reply were not executed: the peer shut down in
    /// order, or never accepted the link.
    Ended { link: LinkIndex, is_drained: bool },
}

/// The position of a link in [`PeerLinks`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct LinkIndex(usize);

#[derive(Default)]
pub(super) struct PeerLinks {
    /// The entry of a closed link is used again, after its last commands have got their replies.
    links: Vec<Link>,
    events: Arc<LinkEvents>,
}

struct Link {
    address: Arc<str>,
    /// None once the link is closed. It queues at most as many commands as the session has in flight.
    sender: Option<UnboundedSender<ForwardedCommand>>,
    _task: AbortOnDropHandle<()>,
}

impl PeerLinks {
    /// Wakes `waker` at the next event. Call it before `take_events`, so that none is missed.
    pub(super) fn register_waker(&self, waker: &Waker) {
        self.events.waker.register(waker);
    }

    pub(super) fn take_events(&self) -> VecDeque<LinkEvent> {
        if self.links.is_empty() { VecDeque::new() } else { std::mem::take(&mut *self.events.events.lock()) }
    }

    /// Sends a command to the node at `address`, and returns the link; none when it cannot be sent. A new link gets its
    /// channel and its request metadata from `connect`.
    pub(super) fn send_command(
        &mut self,
        address: &Arc<str>,
        command: ForwardedCommand,
        connect: impl FnOnce(&str) -> Option<(PeerChannel, MetadataMap)>,
    ) -> Option<LinkIndex> {
        let open = |link: &Link| link.address == *address && link.sender.is_some();
        let link = match self.links.iter().position(open) {
            Some(link) => link,
            None => self.open_link(address, connect(address)?),
        };
        self.links[link].sender.as_ref()?.send(command).is_ok().then_some(LinkIndex(link))
    }

    /// Opens a link, and returns its index.
    fn open_link(&mut self, address: &Arc<str>, (channel, metadata): (PeerChannel, MetadataMap)) -> usize {
        let (sender, commands) = unbounded_channel();
        // Commands are held back until the peer has accepted the link. If it never does, none of them was executed.
        let (taken, is_taken) = oneshot::channel();
        let commands = async { is_taken.await.ok().map(|()| UnboundedReceiverStream::new(commands)) };
        let mut request = Request::new(commands.map(stream::iter).flatten_stream().flatten());
        *request.metadata_mut() = metadata;
        let vacant = self.links.iter().position(|link| link.sender.is_none());
        let (link, events) = (vacant.unwrap_or(self.links.len()), Arc::clone(&self.events));
        let lost = channel.lost();
        let task = tokio::spawn(traces::follow(async move {
            let is_drained = match open_session(channel, request).await {
                Ok(replies) => {
                    // It fails only when the request has ended already.
                    let _ = taken.send(());
                    let end = lost.run_until_cancelled(queue_replies(replies, &events)).await;
                    end.and_then(Result::err).is_some_and(|status| {
                        tracing::debug!(%status, "a link to another node has ended");
                        reason_of(&status).is_some_and(|reason| is_owner_change(&reason))
                    })
                }
                Err(status) => {
                    tracing::debug!(%status, "a link to another node did not come about");
                    true
                }
            };
            events.push(iter::once(LinkEvent::Ended { link: LinkIndex(link), is_drained }));
        }));
        let task = AbortOnDropHandle::new(task);
        let opened = Link { address: Arc::clone(address), sender: Some(sender), _task: task };
        match self.links.get_mut(link) {
            Some(place) => *place = opened,
            None => self.links.push(opened),
        }
        link
    }

    /// Marks a link as closed, so that its entry can be used again.
    pub(super) fn close_link(&mut self, link: LinkIndex) {
        if let Some(link) = self.links.get_mut(link.0) {
            link.sender = None;
        }
    }
}

async fn open_session(
    channel: PeerChannel,
    commands: Request<impl Stream<Item = ForwardedCommand> + Send + 'static>,
) -> Result<Streaming<Bytes>, Status> {
    let mut client = tonic::client::Grpc::new(channel);
    client.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
    Ok(client.streaming(commands, SESSION, LinkCodec).await?.into_inner())
}

async fn queue_replies(replies: Streaming<Bytes>, events: &LinkEvents) -> Result<(), Status> {
    let mut chunks = replies.ready_chunks(REPLIES_AT_ONCE);
    while let Some(chunk) = chunks.next().await {
        let mut end = Ok(());
        let replies = chunk.into_iter().map_while(|reply| reply.map_err(|status| end = Err(status)).ok());
        events.push(replies.map(LinkEvent::Reply));
        end?;
    }
    Ok(())
}

#[derive(Default)]
struct LinkEvents {
    events: Mutex<VecDeque<LinkEvent>>,
    waker: AtomicWaker,
}

impl LinkEvents {
    fn push(&self, events: impl Iterator<Item = LinkEvent>) {
        let mut queue = self.events.lock();
        let was_empty = queue.is_empty();
        queue.extend(events);
        drop(queue);
        if was_empty {
            self.waker.wake();
        }
    }
}
