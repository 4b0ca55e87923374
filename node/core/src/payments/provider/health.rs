//! Detects outages of the provider, and logs each once at its beginning and once at its end, however many payments wait.

use std::sync::atomic::{AtomicU64, Ordering};

use earlybird_proto::v1::order::DeclineCause;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::gateway::{AWAITING_FUNDS, GatewayError};
use crate::payments::declines::classify_decline;
use crate::runtime::log_limit::LogLimit;

/// Calls in a row without a definite answer that count as an outage. Single calls fail every day.
const CALLS_MIN: u64 = 8;

#[derive(Debug, Default)]
pub(crate) struct ProviderHealth {
    failed_in_row: AtomicU64,
    since: Mutex<Option<Instant>>,
}

impl ProviderHealth {
    pub(crate) fn record_call<T>(&self, outcome: &Result<T, GatewayError>) {
        match outcome {
            Ok(_) | Err(GatewayError::Declined(_)) => self.count_answer(),
            Err(GatewayError::Unknown { code, .. }) if code == AWAITING_FUNDS => self.count_answer(),
            Err(error @ (GatewayError::Unknown { .. } | GatewayError::Misconfigured(_))) => {
                self.count_failure(error)
            }
        }
    }

    fn count_answer(&self) {
        // Every payment comes here, so the usual case only reads.
        if self.failed_in_row.load(Ordering::Relaxed) == 0 {
            return;
        }
        let failed = self.failed_in_row.swap(0, Ordering::Relaxed);
        if let Some(since) = self.since.lock().take() {
            metrics::gauge!("earlybird_payments_outage").set(0.0);
            tracing::info!(failed, lasted = ?since.elapsed(), "the payment provider answers again");
        }
    }

    fn count_failure(&self, error: &GatewayError) {
        tracing::debug!(%error, "no definite answer from the payment provider");
        if self.failed_in_row.fetch_add(1, Ordering::Relaxed) + 1 < CALLS_MIN {
            return;
        }
        let mut since = self.since.lock();
        // An answer may have ended the row meanwhile. Later answers would see no failure, and never end this outage.
        if since.is_none() && self.failed_in_row.load(Ordering::Relaxed) >= CALLS_MIN {
            *since = Some(Instant::now());
            metrics::gauge!("earlybird_payments_outage").set(1.0);
            tracing::warn!(%error, "the payment provider gives no definite answers; asking on until it does");
        }
    }
}

/// Counts the calls that an account refuses because of the set-up, and logs each kind once a minute.
#[derive(Debug, Default)]
pub(super) struct KeyRefusals {
    keys: LogLimit,
    declines: LogLimit,
}

impl KeyRefusals {
    pub(super) fn report(&self, code: String) -> GatewayError {
        metrics::counter!("earlybird_payments_misconfigured_total").increment(1);
        if self.keys.is_due() {
            tracing::error!(
                code,
                "the payment provider does not accept our secret key for a call; run earlybird doctor"
            );
        }
        GatewayError::Misconfigured(code)
    }

    /// Does nothing for a decline that is the buyer's.
    pub(super) fn report_decline(&self, code: &str, words: &str) {
        if classify_decline(code) == DeclineCause::SetUp {
            metrics::counter!("earlybird_payments_misconfigured_total").increment(1);
            if self.declines.is_due() {
                tracing::error!(code, words, "a payment fails because of the set-up; run earlybird doctor");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outage_begins_after_a_row_and_ends_with_an_answer() {
        let health = ProviderHealth::default();
        let silence = Err::<(), _>(GatewayError::from_silence("time-out"));
        for _ in 1..CALLS_MIN {
            health.record_call(&silence);
        }
        assert!(health.since.lock().is_none());
        health.record_call(&Err::<(), _>(GatewayError::Declined("REJECT_CARD_PAYMENT".into())));
        for _ in 1..CALLS_MIN {
            health.record_call(&silence);
        }
        assert!(health.since.lock().is_none(), "an answer came between");
        health.record_call(&silence);
        assert!(health.since.lock().is_some());
        health.record_call(&Ok(()));
        assert!(health.since.lock().is_none());
    }

    #[test]
    fn a_failure_that_an_answer_overtakes_begins_no_outage() {
        let health = ProviderHealth { failed_in_row: AtomicU64::new(CALLS_MIN - 1), ..Default::default() };
        std::thread::scope(|scope| {
            let _since = health.since.lock();
            scope.spawn(|| health.count_failure(&GatewayError::from_silence("time-out")));
            while health.failed_in_row.load(Ordering::Relaxed) < CALLS_MIN {
                std::thread::yield_now();
            }
            // As if an answer had come and got the lock first.
            health.failed_in_row.store(0, Ordering::Relaxed);
        });
        assert!(health.since.lock().is_none());
    }
}
