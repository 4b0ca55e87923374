//! Delivers webhooks: perhaps late, twice, out of order, or never.

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use reqwest::StatusCode;
use reqwest::header::CONTENT_TYPE;
use serde::{Deserialize, Serialize};
use tokio::sync::{Semaphore, mpsc};
use uuid::Uuid;

use crate::{check_range, to_milliseconds};

/// Events that wait to be sent; more are lost, as webhooks may be.
const QUEUED_MAX: usize = 65_536;
/// Requests under way at a time.
const CONCURRENCY_MAX: usize = 256;
/// How long the shop may take.
const TIMEOUT: Duration = Duration::from_secs(10);
/// Longest pause before one is sent again.
const RETRY_AFTER_MAX: Duration = Duration::from_secs(60);

/// How webhooks are sent.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct WebhookBehaviour {
    /// Where to; none sends none.
    pub url: Option<String>,
    /// How often each is sent.
    pub copies: u32,
    /// Each copy waits up to so long, so that they come out of order.
    pub delay_ms_max: u64,
    /// Share of the webhooks that are never sent.
    pub lose: f64,
    /// How often one that was not received is sent again.
    pub retries_max: u32,
    /// Pause before it is sent again, doubled each time.
    pub retry_after_ms: u64,
}

impl Default for WebhookBehaviour {
    fn default() -> Self {
        Self { url: None, copies: 1, delay_ms_max: 0, lose: 0.0, retries_max: 7, retry_after_ms: 200 }
    }
}

impl WebhookBehaviour {
    /// # Errors
    /// Names the setting that is wrong.
    pub fn check(&self) -> Result<(), String> {
        check_range("webhooks.lose", self.lose, 1.0)?;
        if let Some(text) = &self.url {
            let url = url::Url::parse(text).map_err(|error| format!("webhooks.url: {error}"))?;
            if url.scheme() != "http" {
                return Err("webhooks.url: must begin with http://".to_owned());
            }
        }
        for (name, value, range) in
            [("copies", self.copies, 1..=1_000), ("retries_max", self.retries_max, 0..=16)]
        {
            if !range.contains(&value) {
                let (min, max) = (range.start(), range.end());
                return Err(format!("webhooks.{name}: must be from {min} to {max}, not {value}"));
            }
        }
        Ok(())
    }
}

#[derive(Debug, clap::Args)]
#[command(next_help_heading = "Webhooks")]
pub struct WebhookArguments {
    /// URL that receives the webhooks
    #[arg(long, value_name = "URL")]
    webhook_url: Option<String>,
    /// Number of copies of each webhook
    #[arg(long, value_name = "NUMBER", default_value_t = 1)]
    webhook_copies: u32,
    /// Maximum random delay of each copy, so that webhooks arrive out of order
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration, default_value = "0s")]
    webhook_delay: Duration,
    /// Fraction of webhooks that are never sent
    #[arg(long, value_name = "SHARE", default_value_t = 0.0)]
    webhook_lose: f64,
}

impl WebhookArguments {
    #[must_use]
    pub fn behaviour(&self) -> WebhookBehaviour {
        WebhookBehaviour {
            url: self.webhook_url.clone(),
            copies: self.webhook_copies,
            delay_ms_max: to_milliseconds(self.webhook_delay),
            lose: self.webhook_lose,
            ..WebhookBehaviour::default()
        }
    }
}

/// Something that a provider tells the shop.
pub trait WebhookEvent: Send + Sync + 'static {
    /// JSON, which is the same for every copy and retry.
    fn write_body(&self) -> String;
    /// The headers of one attempt. `transmission` is the same for all attempts.
    fn write_headers(&self, transmission: &str, retried: u32) -> Vec<(&'static str, String)>;
}

/// The way to the shop.
pub struct Webhooks<E> {
    queue: mpsc::Sender<E>,
}

/// One webhook on its way.
struct Delivery<E> {
    client: reqwest::Client,
    url: String,
    event: E,
    body: String,
    transmission: String,
    behaviour: WebhookBehaviour,
}

impl<E: WebhookEvent> Webhooks<E> {
    /// Sends events as `behaviour` says at that time, until it says nothing any more: then the provider is gone.
    #[must_use]
    pub fn start(behaviour: impl Fn() -> Option<WebhookBehaviour> + Send + 'static, seed: u64) -> Self {
        let (queue, events) = mpsc::channel(QUEUED_MAX);
        tokio::spawn(run(events, behaviour, StdRng::seed_from_u64(seed)));
        Self { queue }
    }

    /// Sends an event, some time.
    pub fn send(&self, event: E) {
        if self.queue.try_send(event).is_err() {
            tracing::warn!("too many webhooks wait to be sent: one is lost");
        }
    }
}

async fn run<E: WebhookEvent>(
    mut events: mpsc::Receiver<E>,
    behaviour: impl Fn() -> Option<WebhookBehaviour> + Send,
    mut luck: StdRng,
) {
    // Building it may read files, which a provider without webhooks must not do.
    let client =
        LazyLock::new(|| reqwest::Client::builder().timeout(TIMEOUT).no_proxy().build().unwrap_or_default());
    let room = Arc::new(Semaphore::new(CONCURRENCY_MAX));
    while let Some(event) = events.recv().await {
        let Some(behaviour) = behaviour() else { return };
        let Some(url) = behaviour.url.clone() else { continue };
        if luck.random::<f64>() < behaviour.lose {
            continue;
        }
        let (client, body, transmission) = (client.clone(), event.write_body(), Uuid::new_v4().to_string());
        let delivery = Arc::new(Delivery { client, url, event, body, transmission, behaviour });
        for _ in 0..delivery.behaviour.copies {
            let delay = Duration::from_millis(luck.random_range(0..=delivery.behaviour.delay_ms_max));
            let (delivery, room) = (Arc::clone(&delivery), Arc::clone(&room));
            tokio::spawn(async move {
                tokio::time::sleep(delay).await;
                delivery.run(&room).await;
            });
        }
    }
}

impl<E: WebhookEvent> Delivery<E> {
    /// Sends it until the shop says 200, or the provider gives up.
    async fn run(&self, room: &Semaphore) {
        let mut pause = Duration::from_millis(self.behaviour.retry_after_ms);
        for retried in 0..=self.behaviour.retries_max {
            // The semaphore is never closed.
            let permit = room.acquire().await.ok();
            if self.is_received(retried).await {
                return;
            }
            drop(permit);
            tokio::time::sleep(pause).await;
            pause = (pause * 2).min(RETRY_AFTER_MAX);
        }
        tracing::debug!(transmission = self.transmission, "a webhook was never received");
    }

    async fn is_received(&self, retried: u32) -> bool {
        let mut request =
            self.client.post(&self.url).header(CONTENT_TYPE, "application/json").body(self.body.clone());
        for (name, value) in self.event.write_headers(&self.transmission, retried) {
            request = request.header(name, value);
        }
        request.send().await.is_ok_and(|answer| answer.status() == StatusCode::OK)
    }
}
