//! Plain HTTP/1.1 requests with JSON: one at a time, or as many as `wrk` can send.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use earlybird_proto::v1::HoldSeatsRequest;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::process::run_program;

/// Sends the body that follows the URL, and prints a [`Summary`] as the last line.
const SCRIPT: &str = include_str!("post.lua");

/// The totals of a run of `wrk`.
#[derive(Debug, Deserialize)]
struct Summary {
    requests: u64,
    microseconds: u64,
    /// Responses with a status of 400 or above.
    refused: u64,
    socket_errors: u64,
}

#[must_use]
pub fn write_hold_json(hold: &HoldSeatsRequest) -> Value {
    json!({
        "performance": hold.performance,
        "buyerId": hold.buyer_id,
        "seats": hold.seats,
        "requestId": hold.request_id,
    })
}

/// Returns the JSON of the response, also if it is an error.
///
/// # Errors
/// When the server does not answer with JSON.
pub async fn call_with_json(http: &reqwest::Client, url: &str, body: &Value) -> anyhow::Result<Value> {
    Ok(http.post(url).json(body).send().await?.json().await?)
}

/// One request, which `wrk` repeats.
#[derive(Clone, Copy, Debug)]
pub struct RepeatedPost<'a> {
    pub url: &'a str,
    pub body: &'a Value,
    pub connections: usize,
    /// Whether every response must be an error. Otherwise none may be.
    pub is_refused: bool,
}

impl RepeatedPost<'_> {
    /// Returns the responses a second. The script for `wrk` is written to `folder`.
    ///
    /// # Errors
    /// When `wrk` is missing, a connection fails, or a response is not as expected.
    pub async fn measure_rate(self, folder: &Path, span: Duration) -> anyhow::Result<f64> {
        let script = folder.join("post.lua");
        std::fs::write(&script, SCRIPT)?;
        let arguments = [
            "--threads=1".to_owned(),
            format!("--connections={}", self.connections),
            format!("--duration={}s", span.as_secs().max(1)),
            format!("--script={}", script.display()),
            self.url.to_owned(),
            self.body.to_string(),
        ];
        let printed = tokio::task::spawn_blocking(|| run_program("wrk", arguments)).await?;
        let printed = printed.context("`make bench` installs wrk")?;
        let summary: Summary = serde_json::from_str(printed.lines().last().unwrap_or_default())
            .with_context(|| format!("wrk printed no summary:\n{printed}"))?;
        let expected = if self.is_refused { summary.requests } else { 0 };
        ensure!(summary.refused == expected && summary.socket_errors == 0, "unexpected replies: {summary:?}");
        Ok(summary.requests as f64 / Duration::from_micros(summary.microseconds).as_secs_f64())
    }
}
