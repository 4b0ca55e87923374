//! Calls of the node's public API.

use std::collections::HashMap;
use std::error::Error as _;
use std::iter::successors;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use bytes::Bytes;
use earlybird_proto::Reason;
use earlybird_proto::methods::Rpc;
use futures::future::BoxFuture;
use tokio::time::{Instant, sleep, timeout_at};
use tonic::metadata::AsciiMetadataValue;
use tonic::{Code, ConnectError, Status};
use tonic_types::StatusExt as _;

use crate::nodes::{NodeLink, NodeLinks};

/// A page waits this long for a call, with its retries.
const CALL_TIME_MAX: Duration = Duration::from_secs(10);
const RETRY_PAUSES_MS: [u64; 4] = [50, 200, 600, 1_200];

/// A refusal by the node, or a failure of the shop.
#[derive(Clone, Debug, derive_more::Display)]
#[display("{message}")]
pub struct ShopError {
    pub code: Code,
    /// Empty if the node gave none.
    pub reason: String,
    pub metadata: HashMap<String, String>,
    pub message: String,
    pub retry_after: Option<Duration>,
}

pub type Outcome<T> = Result<T, ShopError>;

impl ShopError {
    pub(crate) fn not_found() -> Self {
        Status::not_found("no such page").into()
    }

    /// A refusal by the shop itself.
    pub(crate) fn refused(reason: &str) -> Self {
        Self { reason: reason.into(), ..Self::not_found() }
    }

    pub(crate) fn internal(cause: impl std::fmt::Display) -> Self {
        Status::internal(format!("{cause:#}")).into()
    }

    /// Whether the call may have had its effect.
    pub(crate) fn is_outcome_unknown(&self) -> bool {
        matches!(
            self.code,
            Code::Unavailable | Code::DeadlineExceeded | Code::Cancelled | Code::Unknown | Code::Internal
        ) && self.reason != Reason::PaymentsOff
    }

    pub(crate) fn detail(&self, key: &str) -> &str {
        self.metadata.get(key).map_or("", String::as_str)
    }

    /// Whether the node was busy or away, so that the same request may succeed later.
    pub(crate) fn is_temporary(&self) -> bool {
        self.is_passing() || matches!(self.code, Code::DeadlineExceeded | Code::Cancelled)
    }

    /// Whether the node has given no answer, as opposed to a refusal. No page may put a default in its place.
    pub(crate) fn is_unanswered(&self) -> bool {
        self.is_temporary() || self.is_outcome_unknown()
    }

    fn is_passing(&self) -> bool {
        self.reason == Reason::Overloaded
            || self.code == Code::Unavailable
                && self.reason != Reason::PaymentUnknown
                && self.reason != Reason::PaymentsOff
    }
}

impl From<Status> for ShopError {
    fn from(status: Status) -> Self {
        let (reason, metadata) =
            status.get_details_error_info().map(|info| (info.reason, info.metadata)).unwrap_or_default();
        let retry_after = status.get_details_retry_info().and_then(|info| info.retry_delay);
        Self { code: status.code(), reason, metadata, retry_after, message: status.message().to_owned() }
    }
}

impl std::error::Error for ShopError {}

/// Separates a refusal, which a page explains, from a missing answer, which the caller passes on with `?`.
pub(crate) fn require_answer<T>(outcome: Outcome<T>) -> Outcome<Result<T, ShopError>> {
    match outcome {
        Err(error) if error.is_unanswered() => Err(error),
        answer => Ok(answer),
    }
}

#[derive(Clone)]
pub struct NodeClient {
    links: Arc<NodeLinks>,
    authorization: Option<AsciiMetadataValue>,
}

impl NodeClient {
    /// Connects at the first call. `address` may list several nodes. `token` is empty for a node that asks for none.
    ///
    /// # Errors
    /// The address or the token has a wrong form.
    pub fn new(address: &str, token: &str) -> anyhow::Result<Self> {
        let authorization = (!token.is_empty()).then(|| format!("Bearer {token}").parse()).transpose();
        Ok(Self {
            links: Arc::new(NodeLinks::new(address)?),
            authorization: authorization.context("token_file (TOKEN): must be one line of ASCII")?,
        })
    }

    /// Calls a method that is safe to repeat.
    ///
    /// # Errors
    /// The node refuses, or does not answer in time.
    pub async fn call<R: Rpc>(&self, request: R) -> Outcome<R::Response> {
        self.call_within(request, CALL_TIME_MAX).await
    }

    /// Calls a method whose refusal the page explains: see [`require_answer`].
    pub(crate) async fn ask<R: Rpc>(&self, request: R) -> Outcome<Result<R::Response, ShopError>> {
        require_answer(self.call(request).await)
    }

    pub(crate) async fn call_within<R: Rpc>(&self, request: R, time_max: Duration) -> Outcome<R::Response> {
        decode_reply(
            self.send_with_retries(R::PATH, request.encode_to_vec(), time_max, &RETRY_PAUSES_MS).await,
        )
    }

    pub(crate) async fn call_once<R: Rpc>(&self, request: R) -> Outcome<R::Response> {
        decode_reply(self.send_with_retries(R::PATH, request.encode_to_vec(), CALL_TIME_MAX, &[]).await)
    }

    /// Reads all pages of a list. `split` returns the items of a page, and its `next_page_token`.
    pub(crate) async fn list_all<R: Rpc, T>(
        &self,
        ask: impl Fn(String) -> R,
        split: impl Fn(R::Response) -> (Vec<T>, String),
    ) -> Outcome<Vec<T>> {
        let (mut all, mut token) = (Vec::new(), String::new());
        loop {
            let (items, next) = split(self.call(ask(token)).await?);
            all.extend(items);
            if next.is_empty() {
                return Ok(all);
            }
            token = next;
        }
    }

    /// Takes an encoded message and boxes its future, so that all methods share this code.
    fn send_with_retries(
        &self,
        path: &'static str,
        message: Vec<u8>,
        time_max: Duration,
        pauses_ms: &'static [u64],
    ) -> BoxFuture<'_, Outcome<Bytes>> {
        let (message, deadline) = (Bytes::from(message), Instant::now() + time_max);
        Box::pin(async move {
            for &pause_ms in pauses_ms {
                let pause = Duration::from_millis(pause_ms);
                match self.send(path, message.clone(), deadline).await {
                    Err(error) if error.is_passing() && Instant::now() + pause < deadline => {
                        sleep(pause).await
                    }
                    outcome => return outcome,
                }
            }
            self.send(path, message, deadline).await
        })
    }

    /// Goes on to the next node if a node has certainly not begun the call.
    async fn send(&self, path: &'static str, message: Bytes, deadline: Instant) -> Outcome<Bytes> {
        let mut nodes_left = self.links.count();
        loop {
            let link = self.links.choose_link();
            let status = match self.send_to(link, path, message.clone(), deadline).await {
                Ok(reply) => return Ok(reply),
                Err(status) => status,
            };
            let mut causes = successors(status.source(), |&cause| cause.source());
            let (is_broken, is_unconnected) =
                (status.source().is_some(), causes.any(|cause| cause.is::<ConnectError>()));
            let mut error = ShopError::from(status);
            let is_unsent = is_unconnected || error.reason == Reason::Draining;
            if is_broken || is_unsent || error.code == Code::DeadlineExceeded {
                self.links.suspect_link(link);
            }
            if is_broken {
                error.code = Code::Unavailable;
            }
            nodes_left -= 1;
            if !is_unsent || nodes_left == 0 {
                return Err(error);
            }
        }
    }

    async fn send_to(
        &self,
        link: &NodeLink,
        path: &'static str,
        message: Bytes,
        deadline: Instant,
    ) -> Result<Bytes, Status> {
        let mut request = tonic::Request::new(message);
        request.set_timeout(deadline.saturating_duration_since(Instant::now()));
        if let Some(authorization) = &self.authorization {
            request.metadata_mut().insert("authorization", authorization.clone());
        }
        let outcome = timeout_at(deadline, link.call(path, request))
            .await
            .unwrap_or_else(|_| Err(Status::deadline_exceeded("the node did not answer in time")));
        let code = format!("{:?}", outcome.as_ref().map_or_else(Status::code, |_| Code::Ok));
        let method = path.trim_start_matches("/earlybird.v1.");
        metrics::counter!("earlybird_shop_node_calls_total", "method" => method, "code" => code).increment(1);
        outcome
    }
}

fn decode_reply<U: prost::Message + Default>(reply: Outcome<Bytes>) -> Outcome<U> {
    U::decode(reply?).map_err(ShopError::internal)
}
