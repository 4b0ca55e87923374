//! `[waiting_rooms]`: the beacon that makes a room's draw verifiable.

use std::time::Duration;

use data_encoding::HEXLOWER_PERMISSIVE as HEX;
use earlybird_draw::beacon::{Chain, check_key};
use serde::{Deserialize, Serialize};
use url::Url;

use super::auth::parse_key_url;
use super::check::Checks;
use super::value::duration;

/// A larger `beacon_genesis_time` is probably in milliseconds.
const GENESIS_S_MAX: u64 = 10_000_000_000;
const PERIOD_S_MAX: u64 = 3_600;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct WaitingRoomsConfig {
    pub beacon_url: String,
    pub beacon_public_key: String,
    /// In seconds since 1970. It and the period are 0 if the schedule is not configured.
    pub beacon_genesis_time: u64,
    #[serde(with = "duration")]
    pub beacon_period: Duration,
}

impl WaitingRoomsConfig {
    /// The beacon's URL and chain; none if draws are local. The configuration must have passed its check.
    pub fn beacon(&self) -> Option<(Url, Chain)> {
        parse_key_url(&self.beacon_url).ok().zip(self.beacon_chain())
    }

    /// The chain with its known or configured schedule.
    fn beacon_chain(&self) -> Option<Chain> {
        let public_key = self.parse_key().ok()?;
        Chain::find_known(&public_key).or_else(|| self.configured_chain(public_key))
    }

    fn configured_chain(&self, public_key: Vec<u8>) -> Option<Chain> {
        let (genesis_s, period_s) = (self.beacon_genesis_time, self.beacon_period.as_secs());
        (genesis_s > 0 && period_s > 0).then_some(Chain { public_key, genesis_s, period_s })
    }

    fn check_schedule(&self, checks: &mut Checks) {
        // A relay that could choose the schedule could pass off an old round as a future one.
        let needs_schedule = self.parse_key().is_ok_and(|key| Chain::find_known(&key).is_none());
        if self.beacon_genesis_time == 0 && self.beacon_period.is_zero() && !needs_schedule {
            return;
        }
        let (genesis_key, period_key) = ("waiting_rooms.beacon_genesis_time", "waiting_rooms.beacon_period");
        if self.beacon_url.is_empty() {
            checks.add_fault(genesis_key, "needs waiting_rooms.beacon_url");
        } else if !(1..=GENESIS_S_MAX).contains(&self.beacon_genesis_time) {
            checks
                .add_fault(genesis_key, "must be the time of the chain's first round, in seconds since 1970");
        } else if !(1..=PERIOD_S_MAX).contains(&self.beacon_period.as_secs())
            || self.beacon_period.subsec_nanos() > 0
        {
            checks
                .add_fault(period_key, "must be the time between two rounds, in whole seconds up to an hour");
        } else if let Some(chain) = self.beacon_chain()
            && self.configured_chain(chain.public_key.clone()).as_ref() != Some(&chain)
        {
            let Chain { genesis_s, period_s, .. } = chain;
            checks.add_fault(
                genesis_key,
                format!("must be {genesis_s} for this chain, with a period of {period_s}s"),
            );
        }
    }

    pub(super) fn check(&self, checks: &mut Checks) {
        if self.beacon_url.is_empty() {
            if !self.beacon_public_key.is_empty() {
                checks.add_fault("waiting_rooms.beacon_public_key", "needs waiting_rooms.beacon_url");
            }
        } else if let Err(fault) = parse_key_url(&self.beacon_url) {
            checks.add_fault("waiting_rooms.beacon_url", fault);
        }
        if let Err(fault) = self.parse_key() {
            checks.add_fault("waiting_rooms.beacon_public_key", fault);
        }
        self.check_schedule(checks);
    }

    fn parse_key(&self) -> Result<Vec<u8>, String> {
        if self.beacon_public_key.is_empty() {
            return Ok(Chain::quicknet().public_key);
        }
        let key = HEX
            .decode(self.beacon_public_key.trim().as_bytes())
            .map_err(|_| "must be 192 hexadecimal digits")?;
        check_key(&key).map_err(|error| error.to_string())?;
        Ok(key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Config;

    fn find_faults(url: &str, key: &str) -> String {
        list_faults(WaitingRoomsConfig {
            beacon_url: url.into(),
            beacon_public_key: key.into(),
            ..Default::default()
        })
    }

    fn list_faults(waiting_rooms: WaitingRoomsConfig) -> String {
        let faults = Checks::find_faults(&Config { waiting_rooms, ..Config::default() });
        let own = faults.iter().filter(|(key, _)| key.starts_with("waiting_rooms"));
        own.map(|(key, fault)| format!("{key} {fault}")).collect()
    }

    #[test]
    fn a_wrong_url_or_key_is_named() {
        let quicknet = HEX.encode(&Chain::quicknet().public_key).to_uppercase();
        assert_eq!(find_faults("", ""), "");
        assert_eq!(find_faults("https://relay.example/chain", &quicknet), "");
        assert!(find_faults("relay.example", "").contains("beacon_url is not a URL"));
        assert!(find_faults("", &quicknet).contains("needs waiting_rooms.beacon_url"));
        assert!(find_faults("https://relay.example", "key").contains("192 hexadecimal digits"));
        assert!(find_faults("https://relay.example", &quicknet[..96]).contains("96 bytes"));
    }

    #[test]
    fn a_url_alone_means_quicknet() {
        assert_eq!(WaitingRoomsConfig::default().beacon(), None);
        let config = WaitingRoomsConfig { beacon_url: "https://relay.example".into(), ..Default::default() };
        assert_eq!(config.beacon().unwrap().1, Chain::quicknet());
    }

    #[test]
    fn a_schedule_is_complete_and_agrees_with_a_known_chain() {
        let own_key = HEX.encode(&earlybird_draw::testing::TestBeacon::new(1).public_key());
        let config = |key: &str, beacon_genesis_time, period_ms| WaitingRoomsConfig {
            beacon_url: "http://127.0.0.1".into(),
            beacon_public_key: key.into(),
            beacon_genesis_time,
            beacon_period: Duration::from_millis(period_ms),
        };
        assert_eq!(config(&own_key, 100, 2_000).beacon_chain().unwrap().time_of(2), 102);
        assert_eq!(list_faults(config(&own_key, 100, 2_000)), "");
        for (config, fault) in [
            (config(&own_key, 0, 0), "beacon_genesis_time must be"),
            (config(&own_key, 100, 0), "beacon_period must be"),
            (config(&own_key, 100, 1_500), "whole seconds"),
            (config(&own_key, 100, 3_601_000), "up to an hour"),
            (config(&own_key, 0, 2_000), "beacon_genesis_time must be"),
            (config(&own_key, 1_692_803_367_000, 2_000), "seconds since 1970"),
            (config("", 100, 3_000), "must be 1692803367"),
        ] {
            assert!(list_faults(config).contains(fault), "{fault}");
        }
    }
}
