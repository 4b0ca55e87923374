//! Finds the client of a request behind proxies. A client is an IPv4 address, or an IPv6 /64, since one connection gets a whole /64.

use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::num::NonZeroU32;

use anyhow::{Context as _, ensure};
use governor::{DefaultDirectRateLimiter, Quota, RateLimiter};
use http::HeaderMap;
use ipnet::IpNet;

pub(crate) const FORWARDED_FOR: &str = "x-forwarded-for";

pub(crate) struct TrustedProxies {
    ranges: Vec<IpNet>,
    warnings: DefaultDirectRateLimiter,
}

impl TrustedProxies {
    pub(crate) fn parse(texts: &[String]) -> anyhow::Result<Self> {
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
        Ok(Self { ranges, warnings: RateLimiter::direct(Quota::per_minute(NonZeroU32::MIN)) })
    }

    /// Each proxy appends its peer to the header, so the first untrusted address from the right is the client. A client can write anything
    /// to the left of it. None if a trusted proxy names nobody, because all its buyers would then share one budget.
    pub(crate) fn find_client(&self, peer: IpAddr, headers: &HeaderMap) -> Option<IpAddr> {
        let lines = headers.get_all(FORWARDED_FOR).iter().rev();
        let mut hops =
            lines.flat_map(|line| line.as_bytes().rsplit(|byte| *byte == b',')).map(parse_hop).peekable();
        let mut client = peer.to_canonical();
        if self.is_trusted(client) && hops.peek().is_none_or(Option::is_none) {
            self.warn(client, "is in trusted_proxies, but sends no address in X-Forwarded-For, so its clients have no budgets");
            return None;
        }
        for hop in hops {
            if !self.is_trusted(client) {
                self.warn(client, "sends X-Forwarded-For, and counts as one client. If it is your proxy or CDN, add it to trusted_proxies");
                break;
            }
            client = hop?;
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
        let proxies = TrustedProxies::parse(&["127.0.0.1".into(), "198.51.100.0/24".into()]).unwrap();
        for (peer, lines, expected) in [
            ("192.0.2.1", &[][..], Some("192.0.2.1")),
            ("192.0.2.1", &["192.0.2.2"], Some("192.0.2.1")),
            ("127.0.0.1", &["192.0.2.9, 192.0.2.2"], Some("192.0.2.2")),
            ("127.0.0.1", &["é, 192.0.2.2,198.51.100.7"], Some("192.0.2.2")),
            ("127.0.0.1", &["192.0.2.9", "192.0.2.2:4711", "198.51.100.7"], Some("192.0.2.2")),
            ("::ffff:127.0.0.1", &["::ffff:192.0.2.2"], Some("192.0.2.2")),
            ("127.0.0.1", &["[2001:db8:1:2:3::4]:443"], Some("2001:db8:1:2::")),
            ("127.0.0.1", &["127.0.0.1"], Some("127.0.0.1")),
            ("127.0.0.1", &["192.0.2.9, unknown"], None),
            ("127.0.0.1", &[], None),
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
