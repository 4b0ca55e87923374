//! Reads the files that a configuration names, with the code that reads them when a node starts.

use std::sync::Arc;

use anyhow::Context as _;
use earlybird_core::cluster::ClusterKey;
use earlybird_core::config::{AuthConfig, Config};
use earlybird_core::payments::check_gateway_keys;
use earlybird_core::runtime::clock::Clock;
use earlybird_persistence::check_postgres_address;

use crate::api::auth::TokenKeys;
use crate::clients::connect_provider;
use crate::clients::mailer::open_mailer;
use crate::tls::Tls;

/// One message for each group of files that would keep a node from starting. No port is bound and no store is opened.
pub(super) async fn find_file_faults(config: &Config) -> Vec<String> {
    let mut results: Vec<anyhow::Result<()>> = Vec::new();
    if config.auth.enabled {
        let secret_only = AuthConfig { jwks_file: None, ..config.auth.clone() };
        let key_set_only = AuthConfig { hs256_secret_file: None, ..config.auth.clone() };
        for auth in [secret_only, key_set_only] {
            // The message of the error contains its source already.
            results.push(TokenKeys::read(&auth).map(drop).map_err(|error| anyhow::anyhow!("{error}")));
        }
    }
    results.push(check_postgres_address(&config.store.url).context("store.url"));
    results.push(check_ports(config));
    results.push(Tls::load(&config.tls).await.map(drop));
    if let Some(path) = &config.cluster.key_file {
        let clock = Arc::new(Clock::unsynchronised());
        results.push(ClusterKey::read(path, &config.node_address(), &clock).map(drop));
    }
    results.push(check_gateway_keys(&config.payments, connect_provider));
    match open_mailer(&config.mail) {
        Ok((_, faults, warnings)) => {
            warnings.iter().for_each(|warning| eprintln!("{warning}"));
            results.extend(faults.into_iter().map(|fault| Err(anyhow::Error::msg(fault))));
        }
        Err(error) => results.push(Err(error)),
    }
    results.into_iter().filter_map(Result::err).map(|error| format!("{error:#}")).collect()
}

fn check_ports(config: &Config) -> anyhow::Result<()> {
    let listeners = [
        ("grpc", Some(config.grpc.listen)),
        ("http", Some(config.http.listen)),
        ("browsers", config.browsers.listen),
        ("console", config.console.listen),
    ];
    let fixed =
        Vec::from_iter(listeners.into_iter().filter_map(|(section, address)| {
            Some((section, address.filter(|address| address.port() != 0)?))
        }));
    for (index, (section, address)) in fixed.iter().enumerate() {
        for (earlier, other) in &fixed[..index] {
            let [ip, other_ip] = [address.ip(), other.ip()];
            let overlaps = ip == other_ip
                || ip.is_ipv4() == other_ip.is_ipv4() && (ip.is_unspecified() || other_ip.is_unspecified());
            anyhow::ensure!(
                !overlaps || address.port() != other.port(),
                "{section}.listen: {earlier}.listen has the same port, {}",
                address.port()
            );
        }
    }
    Ok(())
}
