//! How the provider behaves: can be changed while it runs.

use std::time::Duration;

use provider_sim::{Shares, WebhookBehaviour, check_range};
use serde::{Deserialize, Serialize};

use crate::ledger::Lives;

/// Longest time that a setting may have.
const TIME_MS_MAX: u64 = 366 * 24 * 3_600 * 1_000;

/// How the provider behaves. Times are in milliseconds, shares from 0 to 1.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Behaviour {
    /// Half of all calls take no longer than this.
    pub latency_median_ms: f64,
    /// How much calls differ: the deviation of the latency's logarithm. 0: all take the median.
    pub latency_sigma: f64,
    /// What goes wrong with confirmations and refunds.
    pub shares: Shares,
    /// Share of the questions (GET) that are answered with an error.
    pub find_error: f64,
    /// Whether of two refunds of a payment within a second only the first is done.
    pub forbids_consecutive_cancels: bool,
    /// Whether a payment that is refunded in several steps ends as `CANCELED`, instead of staying `PARTIAL_CANCELED`.
    pub partial_refunds_end_cancelled: bool,
    /// Whether an answer with a 5xx status is repeated to its idempotency key, as every other answer is.
    pub repeats_server_errors: bool,
    /// If not 0, the share `error_done` of refunds is answered first, and carried out up to so much later.
    pub late_refund_ms_max: u64,
    /// Whether a payment must have been opened (`POST /sim/sessions`) before it can be confirmed; else confirming opens it.
    pub needs_sessions: bool,
    /// Whether a deposit goes back only to an account that the refund names.
    pub needs_refund_account: bool,
    /// Whether a payment stays `WAITING_FOR_DEPOSIT` after its virtual account has expired, instead of becoming `EXPIRED`.
    pub expired_accounts_keep_status: bool,
    /// Whether the list of transactions has a `WAITING_FOR_DEPOSIT` entry for each issued virtual account.
    pub lists_issued_accounts: bool,
    /// Life of a payment whose buyer is not through the window.
    pub authenticate_within_ms: u64,
    /// Life of a payment that the shop has not confirmed.
    pub confirm_within_ms: u64,
    /// Life of a virtual account that nothing was paid into.
    pub deposit_within_ms: u64,
    /// How long money is on its way back: until then its refund is `IN_PROGRESS`. Counted from the second that it began in.
    pub cancel_takes_ms: u64,
    /// What the shop is told without asking.
    pub webhooks: WebhookBehaviour,
}

impl Default for Behaviour {
    /// Prompt and faultless.
    fn default() -> Self {
        Self {
            latency_median_ms: 0.0,
            latency_sigma: 0.3,
            shares: Shares::default(),
            find_error: 0.0,
            forbids_consecutive_cancels: false,
            partial_refunds_end_cancelled: false,
            repeats_server_errors: false,
            late_refund_ms_max: 0,
            needs_sessions: false,
            needs_refund_account: true,
            expired_accounts_keep_status: false,
            lists_issued_accounts: false,
            authenticate_within_ms: 30 * 60 * 1_000,
            confirm_within_ms: 10 * 60 * 1_000,
            deposit_within_ms: 7 * 24 * 3_600 * 1_000,
            cancel_takes_ms: 0,
            webhooks: WebhookBehaviour::default(),
        }
    }
}

impl Behaviour {
    /// Checks it.
    ///
    /// # Errors
    /// What is wrong, naming the setting.
    pub fn check(&self) -> Result<(), String> {
        self.shares.check()?;
        check_range("find_error", self.find_error, 1.0)?;
        check_range("latency_median_ms", self.latency_median_ms, 600_000.0)?;
        check_range("latency_sigma", self.latency_sigma, 3.0)?;
        self.check_times()?;
        self.webhooks.check()
    }

    fn check_times(&self) -> Result<(), String> {
        for (name, time_ms) in [
            ("authenticate_within_ms", self.authenticate_within_ms),
            ("confirm_within_ms", self.confirm_within_ms),
            ("deposit_within_ms", self.deposit_within_ms),
            ("cancel_takes_ms", self.cancel_takes_ms),
            ("late_refund_ms_max", self.late_refund_ms_max),
            ("webhooks.delay_ms_max", self.webhooks.delay_ms_max),
            ("webhooks.retry_after_ms", self.webhooks.retry_after_ms),
        ] {
            if time_ms > TIME_MS_MAX {
                return Err(format!("{name}: must be {TIME_MS_MAX} at most, not {time_ms}"));
            }
        }
        Ok(())
    }

    /// How long payments may stay as they are.
    #[must_use]
    pub fn lives(&self) -> Lives {
        Lives {
            authenticate_within: Duration::from_millis(self.authenticate_within_ms),
            confirm_within: Duration::from_millis(self.confirm_within_ms),
            deposit_within: Duration::from_millis(self.deposit_within_ms),
            cancel_takes: Duration::from_millis(self.cancel_takes_ms),
            expired_accounts_keep_status: self.expired_accounts_keep_status,
            partial_refunds_end_cancelled: self.partial_refunds_end_cancelled,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrong_settings_are_named() {
        assert_eq!(Behaviour::default().check(), Ok(()));
        type Spoil = fn(&mut Behaviour);
        let cases: [(&str, Spoil); 6] = [
            ("shares.decline", |it| it.shares.decline = -0.1),
            ("shares", |it| (it.shares.error, it.shares.silent) = (0.6, 0.6)),
            ("find_error", |it| it.find_error = f64::NAN),
            ("latency_median_ms", |it| it.latency_median_ms = f64::INFINITY),
            ("webhooks.url", |it| it.webhooks.url = Some("nowhere".into())),
            ("webhooks.copies", |it| it.webhooks.copies = 0),
        ];
        for (name, spoil) in cases {
            let mut behaviour = Behaviour::default();
            spoil(&mut behaviour);
            let error = behaviour.check().expect_err(name);
            assert!(error.starts_with(&format!("{name}:")), "{error}");
        }
    }
}
