//! Finds the client of a request behind proxies. A client is an IPv4 address, or an IPv6 /64, since one connection gets a whole /64.

use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::num::NonZeroU32;

use anyhow::{Context as _, ensure};
use governor::{DefaultDirectRateLimiter, Quota, RateLimiter};
use http::HeaderMap;
use ipnet::IpNet;

use crate::settings::Settings;

pub(crate) const FORWARDED_FOR: &str = "x-forwarded-for";
const LOOPBACK: [&str; 2] = ["127.0.0.1", "::1"];

pub(crate) struct TrustedProxies {
    ranges: Vec<IpNet>,
    /// Whether the shop's public address is on loopback, so that browsers come without a proxy.
    is_local: bool,
    warnings: DefaultDirectRateLimiter,
}

impl TrustedProxies {
    pub(crate) fn new(settings: &Settings) -> anyhow::Result<Self> {
        let texts = settings.trusted_proxies.clone().unwrap_or_else(|| LOOPBACK.map(String::from).into());
        let parse_range = |text: &String| {
            let range: Option<IpNet> =
                text.trim().parse().ok().or_else(|| {
                    text.trim().parse::<IpAddr>().ok().map(|address| address.to_canonical().into())
                });
            let range = range.with_context(|| {
                format!("trusted_proxies: {text:?} is not an IP address or a range such as 10.0.0.0/8")
            })?;
            ensure!(
                range.prefix_len() > 0,
                "trusted_proxies: {text:?} would let every client choose its address"
            );
            Ok(range)
        };
        let ranges = texts.iter().map(parse_range).collect::<anyhow::Result<_>>()?;
        let warnings = RateLimiter::direct(Quota::per_minute(NonZeroU32::MIN));
        Ok(Self { ranges, is_local: settings.is_local(), warnings })
    }

    /// Each proxy appends its peer to the header, so the first untrusted address from the right is the client. A client
    /// can write anything to the left of it. A proxy that names nobody counts as one client, except in a local shop.
    pub(crate) fn find_client(&self, peer: IpAddr, headers: &HeaderMap) -> Option<IpAddr> {
        let lines = headers.get_all(FORWARDED_FOR).iter().rev();
        let mut hops =
            lines.flat_map(|line| line.as_bytes().rsplit(|byte| *byte == b',')).map(parse_hop).peekable();
        let mut client = peer.to_canonical();
        if self.is_trusted(client) && hops.peek().is_none_or(Option::is_none) {
            if self.is_local {
                return None;
            }
            self.warn(
                client,
                "sends no address in X-Forwarded-For, so all buyers behind it share one budget",
            );
        }
        for hop in hops {
            if !self.is_trusted(client) {
                self.warn(client, "sends X-Forwarded-For, and counts as one client. If it is your proxy or CDN, add it to trusted_proxies");
                break;
            }
            let Some(hop) = hop else { break };
            client = hop;
        }
        Some(match client {
            IpAddr::V4(_) => client,
            IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() & (u128::MAX << 64)).into(),
        })
    }

    fn is_trusted(&self, address: IpAddr) -> bool {
        self.ranges.iter().any(|range| range.contains(&address))
    }

    fn warn(&self, sender: IpAddr, fault: &str) {
        if self.warnings.check().is_ok() {
            tracing::warn!("{sender} {fault}");
        }
    }
}

/// Some proxies add a port, or brackets.
fn parse_hop(bytes: &[u8]) -> Option<IpAddr> {
    let text = str::from_utf8(bytes).ok()?.trim();
    let address = text
        .parse::<SocketAddr>()
        .map(|socket| socket.ip())
        .or_else(|_| text.trim_matches(['[', ']']).parse());
    Some(address.ok()?.to_canonical())
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;

    use super::*;

    #[test]
    fn client_is_the_first_untrusted_address_from_the_right() {
        let trusted_proxies = Some(vec!["127.0.0.1".into(), "198.51.100.0/24".into()]);
        let settings = Settings { trusted_proxies, url: "https://a.example".into(), ..Settings::default() };
        let proxies = TrustedProxies::new(&settings).unwrap();
        for (peer, lines, expected) in [
            ("192.0.2.1", &[][..], Some("192.0.2.1")),
            ("192.0.2.1", &["192.0.2.2"], Some("192.0.2.1")),
            ("127.0.0.1", &["192.0.2.9, 192.0.2.2"], Some("192.0.2.2")),
            ("127.0.0.1", &["é, 192.0.2.2,198.51.100.7"], Some("192.0.2.2")),
            ("127.0.0.1", &["192.0.2.9", "192.0.2.2:4711", "198.51.100.7"], Some("192.0.2.2")),
            ("::ffff:127.0.0.1", &["::ffff:192.0.2.2"], Some("192.0.2.2")),
            ("127.0.0.1", &["[2001:db8:1:2:3::4]:443"], Some("2001:db8:1:2::")),
            ("127.0.0.1", &["127.0.0.1"], Some("127.0.0.1")),
            ("127.0.0.1", &["192.0.2.9, unknown"], Some("127.0.0.1")),
            ("127.0.0.1", &[], Some("127.0.0.1")),
        ] {
            let mut headers = HeaderMap::new();
            for line in lines {
                headers.append(FORWARDED_FOR, HeaderValue::from_bytes(line.as_bytes()).unwrap());
            }
            let found = proxies.find_client(peer.parse().unwrap(), &headers);
            assert_eq!(found.map(|client| client.to_string()).as_deref(), expected, "{peer} {lines:?}");
        }
    }
}
