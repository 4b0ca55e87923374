//! Sends a request to Stripe within the account's rate, and sorts the response into done, refused or unknown.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use earlybird_persistence::PaymentStore;
use http::header::CONTENT_TYPE;
use http::{Method, Response, StatusCode};
use serde::de::DeserializeOwned;
use tokio::sync::Semaphore;
use tokio::time::Instant;

use super::wire::{ErrorBody, ErrorObject};
use crate::config::PaymentsConfig;
use crate::payments::GatewayError;
use crate::payments::provider::health::KeyRefusals;
use crate::payments::provider::http::ProviderHttp;
use crate::payments::provider::rate_queue::RateQueue;

/// The version of Stripe's API that this code reads.
pub const STRIPE_VERSION: &str = "2026-12-16.endive";

/// Each kind has the rate of one endpoint. Stripe allows an account four times that in all.
#[derive(Clone, Copy)]
pub(super) enum CallKind {
    Create,
    Confirm,
    Read,
    /// Cancellations and refunds.
    Undo {
        can_wait: bool,
    },
}

pub(super) enum CallError {
    /// Stripe has not carried this request out.
    Refused(ErrorObject),
    Indefinite(GatewayError),
}

impl From<CallError> for GatewayError {
    /// For a call whose refusal says nothing about the payment.
    fn from(error: CallError) -> Self {
        match error {
            CallError::Indefinite(error) => error,
            CallError::Refused(refusal) => describe_refusal(&refusal, true),
        }
    }
}

pub(super) struct PostReply<T> {
    pub(super) object: T,
    /// Whether it is the stored response of an earlier request, so that the object may have changed since.
    pub(super) is_replayed: bool,
}

pub(super) struct StripeClient {
    http: ProviderHttp,
    answer_within: Duration,
    /// For the kinds of calls, in their order.
    queues: [RateQueue; 4],
    permits: Semaphore,
    pub(super) key_refusals: KeyRefusals,
}

impl StripeClient {
    pub(super) fn new(
        http: ProviderHttp,
        config: &PaymentsConfig,
        account: &str,
        store: &Arc<dyn PaymentStore>,
    ) -> Self {
        let rate = config.stripe.payments_per_second_max;
        let open_queue = |kind| RateQueue::new(format!("{account}/{kind}"), rate, Arc::clone(store));
        Self {
            http,
            answer_within: config.stripe.read_timeout,
            queues: ["create", "confirm", "read", "undo"].map(open_queue),
            permits: Semaphore::new(config.concurrency_max),
            key_refusals: KeyRefusals::default(),
        }
    }

    /// Reads an object or a page; none if Stripe has no such object.
    pub(super) async fn get<T: DeserializeOwned>(
        &self,
        path: &[&str],
        query: &[(&str, &str)],
    ) -> Result<Option<T>, GatewayError> {
        match self.send(CallKind::Read, self.http.build_request(Method::GET, path, query), Bytes::new()).await
        {
            Ok(reply) => Ok(Some(reply.object)),
            Err(CallError::Refused(refusal)) if refusal.read_code() == "resource_missing" => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    /// As [`Self::get`], for something that must be there.
    pub(super) async fn require<T: DeserializeOwned>(
        &self,
        path: &[&str],
        query: &[(&str, &str)],
    ) -> Result<T, GatewayError> {
        let missing = || GatewayError::from_indefinite_answer(format!("{} is not found", path.join("/")));
        self.get(path, query).await?.ok_or_else(missing)
    }

    pub(super) async fn post<T: DeserializeOwned>(
        &self,
        kind: CallKind,
        path: &[&str],
        idempotency_key: Option<&str>,
        form: &[(&str, &str)],
    ) -> Result<PostReply<T>, CallError> {
        let mut request = self.http.build_request(Method::POST, path, &[]);
        if let Some(key) = idempotency_key {
            request = request.header("idempotency-key", key);
        }
        let body = url::form_urlencoded::Serializer::new(String::new()).extend_pairs(form).finish();
        self.send(kind, request.header(CONTENT_TYPE, "application/x-www-form-urlencoded"), body.into()).await
    }

    async fn send<T: DeserializeOwned>(
        &self,
        kind: CallKind,
        request: http::request::Builder,
        body: Bytes,
    ) -> Result<PostReply<T>, CallError> {
        let (queue, can_wait) = match kind {
            CallKind::Create => (0, false),
            CallKind::Confirm => (1, false),
            CallKind::Read => (2, false),
            CallKind::Undo { can_wait } => (3, can_wait),
        };
        self.queues[queue].wait_for_turn(can_wait).await;
        let _permit = self.permits.acquire().await.ok();
        let started = Instant::now();
        let response = self
            .http
            .send_request(request.header("stripe-version", STRIPE_VERSION), body, self.answer_within)
            .await;
        metrics::histogram!("earlybird_provider_seconds").record(started.elapsed());
        self.interpret_response(&response.map_err(report_silence)?)
    }

    fn interpret_response<T: DeserializeOwned>(
        &self,
        response: &Response<Bytes>,
    ) -> Result<PostReply<T>, CallError> {
        let status = response.status();
        let is_replayed = response.headers().get("idempotent-replayed").is_some_and(|value| value == "true");
        if status.is_success() {
            let object = serde_json::from_slice(response.body());
            let object =
                object.map_err(|error| report_silence(format!("a response that cannot be read: {error}")))?;
            return Ok(PostReply { object, is_replayed });
        }
        let body = serde_json::from_slice(response.body());
        let ErrorBody { error } =
            body.map_err(|_| report_silence(format!("status {status} without an error object")))?;
        Err(match status {
            StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN => {
                CallError::Indefinite(self.key_refusals.report(format!("{status}: {}", error.describe())))
            }
            // Stripe has not begun, and has stored nothing under the key.
            StatusCode::CONFLICT | StatusCode::TOO_MANY_REQUESTS => {
                report_silence(format!("{status}: {}", error.read_code()))
            }
            _ if status.is_client_error() => CallError::Refused(ErrorObject { is_replayed, ..error }),
            _ => CallError::Indefinite(describe_refusal(&error, status == StatusCode::INTERNAL_SERVER_ERROR)),
        })
    }
}

fn report_silence(why: String) -> CallError {
    CallError::Indefinite(GatewayError::from_silence(why))
}

fn describe_refusal(error: &ErrorObject, is_answered: bool) -> GatewayError {
    let code = error.read_code().to_owned();
    GatewayError::Unknown {
        why: format!("{code}: {}", error.message.as_deref().unwrap_or_default()),
        is_answered,
        code,
    }
}
