//! The network clients that the core is given: to other nodes, to the payment provider, to the receivers of webhooks and to the beacon.

pub(crate) mod mailer;
mod peers;
mod resolver;

use std::time::Duration;

use async_trait::async_trait;
use earlybird_core::config::WaitingRoomsConfig;
use earlybird_core::deliveries::ReceiverNetwork;
use earlybird_core::payments::ProviderPool;
use earlybird_core::runtime::real_machine::RealMachine;
use earlybird_core::runtime::transport::{Transport, into_transport};
use earlybird_core::waiting_rooms::beacon::Beacon;
use hyper_rustls::HttpsConnector;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::{Builder, Client};
use hyper_util::rt::{TokioExecutor, TokioTimer};
use url::Url;

pub(crate) use peers::PeerConnections;
use resolver::NameResolver;

use crate::net::https::build_connector;

const RECEIVER_CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
const BEACON_CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// How long an idle connection is kept: less than the minute after which servers and load balancers commonly close them.
const IDLE_MAX: Duration = Duration::from_secs(50);

/// The way to a payment provider.
///
/// # Errors
/// The machine's certificate authorities cannot be read.
pub fn connect_provider(pool: &ProviderPool) -> anyhow::Result<Transport> {
    let connector = configure_tcp(HttpConnector::new(), &pool.url, pool.connect_timeout)?;
    Ok(into_transport(configure_pool().pool_max_idle_per_host(pool.idle_connections_max).build(connector)))
}

/// The client of the configured beacon, if there is one. It connects on its first call.
///
/// # Errors
/// The machine's certificate authorities cannot be read.
pub(crate) fn connect_beacon(config: &WaitingRoomsConfig) -> anyhow::Result<Option<Beacon>> {
    let Some((url, chain)) = config.beacon() else { return Ok(None) };
    let connector = configure_tcp(HttpConnector::new(), &url, BEACON_CONNECT_TIMEOUT)?;
    Ok(Some(Beacon::new(&url, chain, into_transport(configure_pool().build(connector)))))
}

pub(crate) struct ReceiverConnections;

#[async_trait]
impl ReceiverNetwork for ReceiverConnections {
    async fn connect(&self, url: &Url, allows_private: bool) -> anyhow::Result<Transport> {
        let (tcp, url) = (HttpConnector::new_with_resolver(NameResolver { allows_private }), url.clone());
        // Reading all certificates takes too long for a worker thread.
        let configure = async move { configure_tcp(tcp, &url, RECEIVER_CONNECT_TIMEOUT) };
        let connector = RealMachine::shared().run_low_priority("earlybird-courier", configure).await??;
        Ok(into_transport(configure_pool().build(connector)))
    }
}

fn configure_tcp<R>(
    mut tcp: HttpConnector<R>,
    url: &Url,
    timeout: Duration,
) -> anyhow::Result<HttpsConnector<HttpConnector<R>>> {
    tcp.enforce_http(false);
    tcp.set_nodelay(true);
    tcp.set_connect_timeout(Some(timeout));
    build_connector(url.scheme() == "https", tcp)
}

fn configure_pool() -> Builder {
    let mut builder = Client::builder(TokioExecutor::new());
    builder.pool_timer(TokioTimer::new()).pool_idle_timeout(IDLE_MAX);
    builder
}
