//! The rate limits of an account: one for each endpoint, and one for all. Each allows a burst of one second.

use std::collections::BTreeMap;

use http::StatusCode;

use crate::error::{ApiError, Reply};

const ALL_ENDPOINTS: &str = "";

#[derive(Default)]
pub(crate) struct RateLimits {
    /// When the calls so far would have ended at the allowed rate, in milliseconds.
    paid_until_ms: BTreeMap<&'static str, f64>,
}

impl RateLimits {
    /// Counts a call, or returns its 429.
    pub(crate) fn admit(
        &mut self,
        endpoint: &'static str,
        calls_per_second: u32,
        now_ms: u64,
    ) -> Result<(), Reply> {
        if calls_per_second == 0 {
            return Ok(());
        }
        let (now_ms, interval_ms) = (now_ms as f64, 1_000.0 / f64::from(calls_per_second));
        let limits =
            [(endpoint, interval_ms, "endpoint-rate"), (ALL_ENDPOINTS, interval_ms / 4.0, "global-rate")];
        let limits = limits.map(|(name, cost_ms, reason)| {
            (
                name,
                self.paid_until_ms.get(name).map_or(now_ms, |until_ms| until_ms.max(now_ms)) + cost_ms,
                reason,
            )
        });
        if let Some((_, _, reason)) = limits.iter().find(|(_, until_ms, _)| *until_ms > now_ms + 1_000.5) {
            let error = ApiError::refuse_request(
                StatusCode::TOO_MANY_REQUESTS,
                Some("rate_limit"),
                "Too many requests.",
            );
            return Err(Reply::from(error).with_header("stripe-rate-limited-reason", reason));
        }
        self.paid_until_ms.extend(limits.map(|(name, until_ms, _)| (name, until_ms)));
        Ok(())
    }
}
