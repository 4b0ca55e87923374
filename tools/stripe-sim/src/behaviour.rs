//! The behaviour of the simulator, which can be changed while it runs.

use provider_sim::{Shares, WebhookBehaviour, check_range};
use serde::{Deserialize, Serialize};

/// How long Stripe keeps an idempotency key.
pub(crate) const KEYS_LAST_MS: u64 = 24 * 3_600 * 1_000;

/// Shares are from 0 to 1.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Behaviour {
    pub latency_median_ms: f64,
    /// The deviation of the latency's logarithm.
    pub latency_sigma: f64,
    /// The faults of POST requests.
    pub shares: Shares,
    /// The share of GET requests that get a 500.
    pub find_error: f64,
    /// A refund in the share `error_done` is made up to so long after its 500.
    pub late_refund_ms_max: u64,
    /// The share of confirmations that need an action.
    pub action: f64,
    /// The share of those that nobody completes. A simulated buyer completes the others within `action_ms_max`.
    pub abandon: f64,
    pub action_ms_max: u64,
    /// Of each endpoint; all together have four times as many. 0 for no limit.
    pub calls_per_second_max: u32,
    /// How long a 500 stays stored under its key. A short time lets a test see what a client does after the key has expired.
    pub errors_last_ms: u64,
    pub webhooks: WebhookBehaviour,
    /// New refunds stay pending until `POST /sim/top-up`.
    pub lacks_funds: bool,
    /// The account takes no payments.
    pub is_inactive: bool,
    /// The endpoints that the key may not call, by their names in `/sim/counts`.
    pub forbidden: Vec<String>,
}

impl Default for Behaviour {
    /// Prompt, faultless and without a rate limit.
    fn default() -> Self {
        Self {
            latency_median_ms: 0.0,
            latency_sigma: 0.3,
            shares: Shares::default(),
            find_error: 0.0,
            late_refund_ms_max: 0,
            action: 0.0,
            abandon: 0.0,
            action_ms_max: 2_000,
            calls_per_second_max: 0,
            errors_last_ms: KEYS_LAST_MS,
            webhooks: WebhookBehaviour::default(),
            lacks_funds: false,
            is_inactive: false,
            forbidden: Vec::new(),
        }
    }
}

impl Behaviour {
    pub(crate) fn check(&self) -> Result<(), String> {
        let day_ms = KEYS_LAST_MS as f64;
        for (name, value, max) in [
            ("latency_median_ms", self.latency_median_ms, 600_000.0),
            ("latency_sigma", self.latency_sigma, 3.0),
            ("find_error", self.find_error, 1.0),
            ("action", self.action, 1.0),
            ("abandon", self.abandon, 1.0),
            ("late_refund_ms_max", self.late_refund_ms_max as f64, day_ms),
            ("action_ms_max", self.action_ms_max as f64, day_ms),
            ("errors_last_ms", self.errors_last_ms as f64, day_ms),
            ("webhooks.delay_ms_max", self.webhooks.delay_ms_max as f64, day_ms),
            ("webhooks.retry_after_ms", self.webhooks.retry_after_ms as f64, day_ms),
        ] {
            check_range(name, value, max)?;
        }
        self.shares.check()?;
        self.webhooks.check()
    }
}
