//! The record of every call that the clients made, and of every answer that they got.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use earlybird_proto::{Reason, v1};
use prost::Message;

use crate::methods::Request;
use crate::season::Season;
use crate::world::Moment;

#[derive(Clone, Default)]
pub(crate) struct Told {
    /// In the order of their first attempts.
    pub calls: Vec<Call>,
    pub offer_watches: Vec<OfferWatch>,
    pub feeds: Vec<FeedReading>,
    /// The payment keys of refunds that staff made in the provider's console.
    pub refunded_by_hand: Vec<String>,
    pub ballot: Option<v1::Ballot>,
    pub season: Option<Season>,
}

#[derive(Clone)]
pub(crate) struct Call {
    /// The name of the client. That of a buyer is the buyer's id.
    pub client: String,
    /// The first performance that the request names, as an index into `Sale::performances`.
    pub performance: Option<usize>,
    pub request: Arc<Request>,
    /// The scanner whose token it carries.
    pub scanner: Option<Arc<v1::Scanner>>,
    /// For a payment: the form in which it is sent. The node turns that into `request`.
    pub checkout: Option<Arc<v1::SubmitCheckoutRequest>>,
    pub first_sent: Moment,
    /// Retries and repeats, in the order of their ends. They may overlap.
    pub attempts: Vec<Attempt>,
}

#[derive(Clone)]
pub(crate) struct Attempt {
    pub node: usize,
    /// For one of several commands that were sent at once in a session, its position among them. They share `sent`.
    pub position: Option<usize>,
    pub sent: Moment,
    /// When the answer came or the client gave up. After an unknown outcome the request may still take effect later.
    pub ended: Moment,
    pub outcome: Outcome,
}

#[derive(Clone, PartialEq)]
pub(crate) enum Outcome {
    /// The encoded messages of the reply. Only a stream has more than one.
    Replied(Vec<Bytes>),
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

/// One `WatchOffers` stream, from its response to its end.
#[derive(Clone)]
pub(crate) struct OfferWatch {
    pub buyer: String,
    pub performance: usize,
    pub opened: Moment,
    pub closed: Moment,
    /// Whether the node has ended it.
    pub is_cut: bool,
    pub known: Vec<v1::Offer>,
    pub news: Vec<v1::watch_offers_response::News>,
}

/// The changes that one reader has processed, over all its streams.
#[derive(Clone, Default)]
pub(crate) struct FeedReading {
    pub filter: v1::ReadChangesRequest,
    pub changes: Vec<v1::Change>,
    /// It has read on for long enough to have every change from before this Unix time.
    pub complete_until: u64,
    /// Whether a node has refused its cursor.
    pub has_restarted: bool,
}

impl Call {
    /// Whether the request may have taken effect.
    pub(crate) fn may_be_executed(&self) -> bool {
        // A reissue is refused after its commit if the new ticket is void already.
        let was_reissued = |failure: &Failure| {
            failure.reason == Reason::TicketNotFound && failure.message.contains("has reissued")
        };
        self.attempts
            .iter()
            .any(|attempt| attempt.refusal().is_none_or(was_reissued) || attempt.is_acknowledged())
    }

    pub(crate) fn first_reply(&self) -> Option<&Attempt> {
        self.attempts.iter().find(|attempt| attempt.is_replied())
    }
}

impl Attempt {
    pub(crate) fn is_replied(&self) -> bool {
        matches!(self.outcome, Outcome::Replied(_))
    }

    /// Whether the answer says that the request was accepted. The provider's refusals come after that.
    pub(crate) fn is_acknowledged(&self) -> bool {
        let is_providers =
            |failure: &Failure| matches!(failure.reason, Reason::PaymentDeclined | Reason::RefundFailed);
        self.is_replied() || self.refusal().is_some_and(is_providers)
    }

    pub(crate) fn refusal(&self) -> Option<&Failure> {
        if let Outcome::Refused(failure) = &self.outcome { Some(failure) } else { None }
    }

    pub(crate) fn reply<M: Message + Default>(&self) -> Option<M> {
        self.outcome.read().ok()
    }

    pub(crate) fn replies<M: Message + Default>(&self) -> Vec<M> {
        let Outcome::Replied(messages) = &self.outcome else { return Vec::new() };
        messages.iter().map(decode).collect()
    }
}

impl Outcome {
    pub(crate) fn of_reply(reply: &impl Message) -> Self {
        Self::Replied(vec![reply.encode_to_vec().into()])
    }

    /// The last message of the reply.
    pub(crate) fn read<M: Message + Default>(&self) -> Result<M, Failure> {
        match self {
            Self::Replied(messages) => Ok(messages.last().map(decode).unwrap_or_default()),
            Self::Refused(failure) | Self::Unknown(failure) => Err(failure.clone()),
        }
    }

    pub(crate) fn needs_retry(&self) -> bool {
        match self {
            Self::Replied(_) => false,
            Self::Refused(failure) => failure.is_temporary(),
            Self::Unknown(_) => true,
        }
    }
}

pub(crate) fn decode<M: Message + Default>(bytes: &Bytes) -> M {
    M::decode(bytes.clone()).expect("a reply has the type of its method")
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
