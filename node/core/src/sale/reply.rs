//! Replies to commands, and the way from a shard back to the caller: a unary call or a session. Until its entry is durable, a reply waits in `lane/`.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{Answer, Rejection};
use tokio::sync::oneshot;

/// The engine's answer to a command, or the reason why there is none.
pub type Reply = Result<Answer, Failure>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The rules do not allow the command. Nothing changed.
    Rejected(Rejection),
    /// The inbox is full, or too many payments or refunds of the organiser wait for the provider. Nothing changed.
    Overloaded {
        /// When the caller may retry.
        retry_after: Duration,
    },
    /// The caller's deadline passed before the command was decided. Nothing changed.
    DeadlineExceeded,
    /// The outcome may be unknown. The caller may retry with the same request id.
    Unavailable(Unavailable),
}

impl Failure {
    /// Whether it is certain that the command has changed nothing.
    pub(crate) fn has_changed_nothing(&self) -> bool {
        match self {
            Self::Rejected(_) | Self::Overloaded { .. } | Self::DeadlineExceeded => true,
            Self::Unavailable(reason) => *reason == Unavailable::OutboxFull,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unavailable {
    /// The store does not answer.
    Store,
    /// The store is too slow, and the lane is full. Nothing changed.
    OutboxFull,
    /// The shard failed or was closed while the command waited in it.
    ShardRestarted,
    /// The node is shutting down.
    Draining,
    /// Another node owns the performance.
    NotOwner,
}

/// The receiver of replies to many commands: a session.
pub trait ReplyPort: Send + Sync + 'static {
    /// Delivers replies that are ready at the same time, with one lock and one wake-up. Must not block.
    fn deliver_replies(&self, replies: &mut dyn Iterator<Item = SessionReply>);
    /// Reports that the command with this tag was dropped without a reply. Its caller must be told that the outcome is unknown.
    fn report_lost_command(&self, tag: u64);
}

/// The reply to one command of a session.
#[derive(Debug)]
pub struct SessionReply {
    pub tag: u64,
    pub reply: Reply,
}

/// The receiver of one reply. If it is dropped without a reply, its caller gets an error instead of waiting for ever.
pub enum ReplyTo {
    /// A unary call, which notices when the sender is dropped.
    Unary(oneshot::Sender<Reply>),
    Port(ReplyTicket),
}

/// The duty to answer one command of a session. Dropped without a reply, it reports the command as lost.
pub struct ReplyTicket {
    port: Option<Arc<dyn ReplyPort>>,
    tag: u64,
}

impl ReplyTicket {
    #[must_use]
    pub fn new(port: Arc<dyn ReplyPort>, tag: u64) -> Self {
        Self { port: Some(port), tag }
    }
}

impl Drop for ReplyTicket {
    fn drop(&mut self) {
        if let Some(port) = self.port.take() {
            port.report_lost_command(self.tag);
        }
    }
}

impl ReplyTo {
    pub fn send_reply(self, reply: Reply) {
        match self {
            // The send fails only if the caller has disconnected.
            Self::Unary(sender) => drop(sender.send(reply)),
            Self::Port(mut ticket) => {
                if let Some(port) = ticket.port.take() {
                    port.deliver_replies(&mut std::iter::once(SessionReply { tag: ticket.tag, reply }));
                }
            }
        }
    }

    /// Sends many replies, and leaves the vector empty. Replies to the same session that follow each other are delivered
    /// together.
    pub fn send_all(replies: &mut Vec<(Self, Reply)>) {
        let mut replies = replies.drain(..).peekable();
        while let Some((to, reply)) = replies.next() {
            match to {
                Self::Port(ReplyTicket { port: Some(ref port), .. }) => {
                    let port = Arc::clone(port);
                    let first = to.into_session_reply(reply);
                    let rest = std::iter::from_fn(|| {
                        let (to, reply) = replies.next_if(|(to, ..)| to.goes_to(&port))?;
                        to.into_session_reply(reply)
                    });
                    port.deliver_replies(&mut first.into_iter().chain(rest));
                }
                other => other.send_reply(reply),
            }
        }
    }

    fn goes_to(&self, port: &Arc<dyn ReplyPort>) -> bool {
        matches!(self, Self::Port(ReplyTicket { port: Some(own), .. }) if Arc::ptr_eq(own, port))
    }

    /// The reply for a session; its ticket is used up. None for other receivers.
    fn into_session_reply(self, reply: Reply) -> Option<SessionReply> {
        let Self::Port(mut ticket) = self else { return None };
        ticket.port.take()?;
        Some(SessionReply { tag: ticket.tag, reply })
    }

    /// Whether the caller is known to have disconnected.
    #[must_use]
    pub fn is_abandoned(&self) -> bool {
        matches!(self, Self::Unary(sender) if sender.is_closed())
    }
}
