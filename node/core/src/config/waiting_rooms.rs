//! `[waiting_rooms]`: the beacon that makes a room's draw verifiable.

use data_encoding::HEXLOWER_PERMISSIVE as HEX;
use earlybird_draw::beacon::{Chain, check_key};
use serde::{Deserialize, Serialize};
use url::Url;

use super::auth::parse_key_url;
use super::check::Checks;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct WaitingRoomsConfig {
    pub beacon_url: String,
    pub beacon_public_key: String,
}

impl WaitingRoomsConfig {
    /// The beacon's URL and public key; none if draws are local. The configuration must have passed its check.
    pub fn beacon(&self) -> Option<(Url, Vec<u8>)> {
        parse_key_url(&self.beacon_url).ok().zip(self.parse_key().ok())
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
        let waiting_rooms = WaitingRoomsConfig { beacon_url: url.into(), beacon_public_key: key.into() };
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
        assert_eq!(config.beacon().unwrap().1, Chain::quicknet().public_key);
    }
}
