//! The connections to the nodes. Calls take turns among those that answer.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use anyhow::{Context as _, ensure};
use bytes::Bytes;
use earlybird_proto::BytesCodec;
use http::uri::PathAndQuery;
use tokio::time::{sleep, timeout};
use tonic::transport::{Channel, ClientTlsConfig, Endpoint};
use tonic::{Request, Status};

const CONNECT_TIME_MAX: Duration = Duration::from_secs(2);
const PING_EVERY: Duration = Duration::from_secs(10);
/// Where another node can take the calls, a silent one is left after both times together.
const CLUSTER_PING_EVERY: Duration = Duration::from_secs(1);
const CLUSTER_PING_TIME_MAX: Duration = Duration::from_secs(2);
const PROBE_EVERY: Duration = Duration::from_secs(1);
const RESPONSE_BYTES_MAX: usize = 64 << 20;
const HEALTH_CHECK: &str = "/grpc.health.v1.Health/Check";
/// A `HealthCheckResponse` with the status `SERVING`.
const SERVING: &[u8] = &[8, 1];

pub(crate) struct NodeLinks {
    links: Vec<Arc<NodeLink>>,
    turn: AtomicUsize,
}

pub(crate) struct NodeLink {
    address: String,
    channel: Channel,
    is_suspect: AtomicBool,
}

/// The addresses of the setting `node`.
pub(crate) fn split_addresses(text: &str) -> impl Iterator<Item = &str> {
    text.split(|sign: char| sign == ',' || sign.is_whitespace()).filter(|address| !address.is_empty())
}

impl NodeLinks {
    pub(crate) fn new(addresses: &str) -> anyhow::Result<Self> {
        let is_cluster = split_addresses(addresses).count() > 1;
        let links = split_addresses(addresses)
            .map(|address| NodeLink::new(address, is_cluster).map(Arc::new))
            .collect::<anyhow::Result<Vec<_>>>()?;
        ensure!(!links.is_empty(), "node (NODE): needs an address, such as http://127.0.0.1:50051");
        Ok(Self { links, turn: AtomicUsize::new(0) })
    }

    pub(crate) fn count(&self) -> usize {
        self.links.len()
    }

    /// The next node that answers, or else any.
    pub(crate) fn choose_link(&self) -> &Arc<NodeLink> {
        let turn = self.turn.fetch_add(1, Ordering::Relaxed);
        let healthy = || self.links.iter().filter(|link| !link.is_suspect.load(Ordering::Relaxed));
        healthy().nth(turn % healthy().count().max(1)).unwrap_or(&self.links[turn % self.count()])
    }

    /// Leaves a node out until it passes a health check.
    pub(crate) fn suspect_link(&self, link: &Arc<NodeLink>) {
        if self.count() == 1 || link.is_suspect.swap(true, Ordering::Relaxed) {
            return;
        }
        let link = Arc::clone(link);
        tokio::spawn(async move {
            if !link.is_serving().await {
                tracing::warn!("the node {} does not serve, so the others get its calls", link.address);
                while !link.is_serving().await {
                    sleep(PROBE_EVERY).await;
                }
                tracing::info!("the node {} serves again", link.address);
            }
            link.is_suspect.store(false, Ordering::Relaxed);
        });
    }
}

impl NodeLink {
    fn new(address: &str, is_cluster: bool) -> anyhow::Result<Self> {
        let mut endpoint = Endpoint::from_shared(address.to_owned())
            .context("node (NODE)")?
            .connect_timeout(CONNECT_TIME_MAX);
        if address.starts_with("https:") {
            endpoint = endpoint.tls_config(ClientTlsConfig::new().with_native_roots())?;
        }
        // Pings find a node that has vanished without closing the connection.
        let (every, time_max) =
            if is_cluster { (CLUSTER_PING_EVERY, CLUSTER_PING_TIME_MAX) } else { (PING_EVERY, PING_EVERY) };
        let channel = endpoint.http2_keep_alive_interval(every).keep_alive_timeout(time_max).connect_lazy();
        Ok(Self { address: address.to_owned(), channel, is_suspect: AtomicBool::new(false) })
    }

    pub(crate) async fn call(&self, path: &'static str, request: Request<Bytes>) -> Result<Bytes, Status> {
        let mut grpc =
            tonic::client::Grpc::new(self.channel.clone()).max_decoding_message_size(RESPONSE_BYTES_MAX);
        grpc.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
        Ok(grpc.unary(request, PathAndQuery::from_static(path), BytesCodec).await?.into_inner())
    }

    async fn is_serving(&self) -> bool {
        matches!(timeout(CONNECT_TIME_MAX, self.call(HEALTH_CHECK, Request::new(Bytes::new()))).await, Ok(Ok(reply)) if reply == SERVING)
    }
}
