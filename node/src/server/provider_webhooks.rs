//! `POST /webhooks/toss` and `POST /webhooks/stripe`.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use axum::Router;
use axum::body::to_bytes;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::routing::post;
use earlybird_core::config::Gateway;
use earlybird_core::payments::webhooks::{WebhookOutcome, Webhooks};
use tokio::sync::Semaphore;
use tokio::time::timeout;

/// Largest webhook: a Payment object has a few kilobytes.
const BODY_BYTES_MAX: usize = 64 << 10;
const WITHIN: Duration = Duration::from_secs(10);
/// Webhooks at a time. Further ones are refused, and the provider sends them again.
const AT_ONCE_MAX: usize = 256;

/// The HTTP endpoint. It exists before the node does, and answers 503 until then.
#[derive(Clone)]
pub(crate) struct Endpoint {
    webhooks: Arc<OnceLock<Arc<Webhooks>>>,
    slots: Arc<Semaphore>,
}

impl Default for Endpoint {
    fn default() -> Self {
        Self { webhooks: Arc::default(), slots: Arc::new(Semaphore::new(AT_ONCE_MAX)) }
    }
}

impl Endpoint {
    /// Hands all further webhooks to the node.
    pub(crate) fn set_webhooks(&self, webhooks: Arc<Webhooks>) {
        // Set once, by the server that starts.
        drop(self.webhooks.set(webhooks));
    }

    pub(crate) fn router(&self) -> Router {
        let add_route = |router: Router<Self>, provider: Gateway| {
            let handle =
                async move |State(endpoint), request| handle_webhook(endpoint, provider, request).await;
            router.route(&format!("/webhooks/{}", provider.name()), post(handle))
        };
        Gateway::PROVIDERS.into_iter().fold(Router::new(), add_route).with_state(self.clone())
    }

    async fn answer_webhook(
        &self,
        webhooks: &Webhooks,
        provider: Gateway,
        request: Request,
    ) -> (StatusCode, String) {
        let (head, body) = request.into_parts();
        let body = match to_bytes(body, BODY_BYTES_MAX).await {
            Ok(body) => body,
            Err(error) => {
                return (StatusCode::BAD_REQUEST, format!("at most {BODY_BYTES_MAX} bytes: {error}\n"));
            }
        };
        // Counted once it has arrived: strangers who never end theirs would keep out the provider's.
        let Ok(_slot) = self.slots.try_acquire() else {
            return refuse_for_now("too many concurrent webhooks");
        };
        match webhooks.receive_webhook(provider, &head.headers, &body).await {
            WebhookOutcome::Taken | WebhookOutcome::Repeated | WebhookOutcome::Ignored => {
                (StatusCode::OK, "ok\n".to_owned())
            }
            WebhookOutcome::Malformed(what) => (StatusCode::BAD_REQUEST, format!("{what}\n")),
            WebhookOutcome::Forbidden => (StatusCode::FORBIDDEN, "not from the provider\n".to_owned()),
            WebhookOutcome::Unavailable => refuse_for_now("the store or the provider does not answer"),
        }
    }
}

async fn handle_webhook(endpoint: Endpoint, provider: Gateway, request: Request) -> (StatusCode, String) {
    let Some(webhooks) = endpoint.webhooks.get() else { return refuse_for_now("not ready yet") };
    let answered = timeout(WITHIN, endpoint.answer_webhook(webhooks, provider, request)).await;
    answered.unwrap_or_else(|_| (StatusCode::REQUEST_TIMEOUT, "too slow\n".to_owned()))
}

fn refuse_for_now(why: &str) -> (StatusCode, String) {
    (StatusCode::SERVICE_UNAVAILABLE, format!("{why}\n"))
}
