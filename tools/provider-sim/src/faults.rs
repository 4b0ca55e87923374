//! Latency and faults by chance.

use std::time::Duration;

use rand::RngExt;
use rand_distr::{Distribution as _, LogNormal};
use serde::{Deserialize, Serialize};

use crate::check_range;

/// Shares of the calls that go wrong.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Shares {
    /// Declined (confirmations only).
    pub decline: f64,
    /// No answer, nothing done.
    pub silent: f64,
    /// No answer, done.
    pub silent_done: f64,
    /// Connection reset, nothing done.
    pub reset: f64,
    /// Connection reset, done.
    pub reset_done: f64,
    /// An error, nothing done.
    pub error: f64,
    /// An error, although the call was carried out.
    pub error_done: f64,
}

/// The share that a call has fallen into.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChanceFault {
    Decline,
    Silent,
    SilentDone,
    Reset,
    ResetDone,
    Error,
    ErrorDone,
}

impl Shares {
    fn list(&self) -> [(&'static str, f64, ChanceFault); 7] {
        [
            ("shares.decline", self.decline, ChanceFault::Decline),
            ("shares.silent", self.silent, ChanceFault::Silent),
            ("shares.silent_done", self.silent_done, ChanceFault::SilentDone),
            ("shares.reset", self.reset, ChanceFault::Reset),
            ("shares.reset_done", self.reset_done, ChanceFault::ResetDone),
            ("shares.error", self.error, ChanceFault::Error),
            ("shares.error_done", self.error_done, ChanceFault::ErrorDone),
        ]
    }

    /// # Errors
    /// A share, or their sum, is not from 0 to 1.
    pub fn check(&self) -> Result<(), String> {
        self.list().into_iter().try_for_each(|(name, share, _)| check_range(name, share, 1.0))?;
        check_range("shares", self.list().iter().map(|(_, share, _)| share).sum(), 1.0)
    }

    /// The fault of a call that has drawn this number from 0 to 1.
    #[must_use]
    pub fn find_fault(&self, mut drawn: f64) -> Option<ChanceFault> {
        let is_hit = |(_, share, _): &(&str, f64, ChanceFault)| {
            let is_within = drawn < *share;
            drawn -= share;
            is_within
        };
        self.list().into_iter().find(is_hit).map(|(_, _, fault)| fault)
    }
}

/// A log-normal latency. `sigma` is the deviation of its logarithm.
pub fn draw_latency(median_ms: f64, sigma: f64, random: &mut impl RngExt) -> Duration {
    if median_ms == 0.0 {
        return Duration::ZERO;
    }
    // Checked settings make a distribution.
    let latency_ms =
        LogNormal::new(median_ms.ln(), sigma).map_or(median_ms, |distribution| distribution.sample(random));
    Duration::from_secs_f64(latency_ms / 1_000.0)
}

#[derive(Debug, clap::Args)]
#[command(next_help_heading = "Latency")]
pub struct LatencyArguments {
    /// Median latency of a call
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration, default_value = "50ms")]
    pub median: Duration,
    /// Spread of the latency: the standard deviation of its logarithm; 0 for constant latency
    #[arg(long, value_name = "NUMBER", default_value_t = 0.3)]
    pub sigma: f64,
}

#[derive(Debug, clap::Args)]
#[command(next_help_heading = "Faults (fractions from 0 to 1)")]
pub struct FaultArguments {
    /// Confirmations that are declined
    #[arg(long, value_name = "SHARE", default_value_t = 0.0)]
    pub decline: f64,
    /// Calls that get no reply and have no effect
    #[arg(long, value_name = "SHARE", default_value_t = 0.0)]
    pub silent: f64,
    /// Calls that take effect but get no reply
    #[arg(long, value_name = "SHARE", default_value_t = 0.0)]
    pub silent_done: f64,
    /// Connections that are reset before the call takes effect
    #[arg(long, value_name = "SHARE", default_value_t = 0.0)]
    pub reset: f64,
    /// Connections that are reset after the call takes effect
    #[arg(long, value_name = "SHARE", default_value_t = 0.0)]
    pub reset_done: f64,
    /// Calls that return an error and have no effect
    #[arg(long, value_name = "SHARE", default_value_t = 0.0)]
    pub error: f64,
    /// Calls that take effect but return an error
    #[arg(long, value_name = "SHARE", default_value_t = 0.0)]
    pub error_done: f64,
    /// Refunds of --error-done take effect up to this long after their error
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration, default_value = "0s")]
    pub late_refund: Duration,
    /// Queries that return an error
    #[arg(long, value_name = "SHARE", default_value_t = 0.0)]
    pub find_error: f64,
}

impl FaultArguments {
    #[must_use]
    pub fn shares(&self) -> Shares {
        let Self { decline, silent, silent_done, reset, reset_done, error, error_done, .. } = *self;
        Shares { decline, silent, silent_done, reset, reset_done, error, error_done }
    }
}
