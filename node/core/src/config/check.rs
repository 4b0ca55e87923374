//! Checks whether well-formed values can be used. All faults are reported, not only the first.

use std::time::Duration;

use super::Config;

/// Key and message of each fault that was found.
#[derive(Debug, Default)]
pub(super) struct Checks(Vec<(String, String)>);

impl Checks {
    /// Checks all sections. Returns the key and the message of each fault.
    pub(super) fn find_faults(config: &Config) -> Vec<(String, String)> {
        let mut checks = Self::default();
        config.node.check(&mut checks);
        config.cluster.check(config, &mut checks);
        config.tls.check(&mut checks);
        config.grpc.check(&mut checks);
        config.browsers.check(&mut checks);
        config.console.check(config, &mut checks);
        config.http.check(&mut checks);
        config.check_store(&mut checks);
        config.shard.check(&mut checks);
        config.lane.check(&mut checks);
        config.payments.check(&mut checks);
        config.coupons.check(&mut checks);
        config.jobs.check(&mut checks);
        config.mail.check(&mut checks);
        config.waiting_rooms.check(&mut checks);
        config.auth.check(config, &mut checks);
        config.check_exposure(&mut checks);
        config.log.check(&mut checks);
        config.traces.check(&mut checks);
        checks.0
    }

    pub(super) fn add_fault(&mut self, key: impl Into<String>, message: impl Into<String>) {
        self.0.push((key.into(), message.into()));
    }

    /// `value` must be from `min` to `max`.
    pub(super) fn require_number(&mut self, key: &'static str, value: usize, min: usize, max: usize) {
        if !(min..=max).contains(&value) {
            self.add_fault(key, format!("{value} is out of range: {min} to {max} is accepted"));
        }
    }

    /// `value` must be from `min_ms` to `max_ms`.
    pub(super) fn require_duration_ms(&mut self, key: &str, value: Duration, min_ms: u64, max_ms: u64) {
        let (min, max) = (Duration::from_millis(min_ms), Duration::from_millis(max_ms));
        if !(min..=max).contains(&value) {
            let [value, min, max] = [value, min, max].map(humantime::format_duration);
            self.add_fault(key, format!("{value} is out of range: {min} to {max} is accepted"));
        }
    }

    /// `value` must be from `min_s` to `max_s`.
    pub(super) fn require_duration_s(&mut self, key: &'static str, value: Duration, min_s: u64, max_s: u64) {
        self.require_duration_ms(key, value, min_s * 1000, max_s * 1000);
    }
}
