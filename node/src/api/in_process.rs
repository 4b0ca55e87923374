//! The API of a node without sockets, for the simulation.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use earlybird_core::config::{Config, GrpcConfig};
use earlybird_core::node::Node;
use earlybird_core::runtime::transport::{Transport, TransportError};
use tower::ServiceExt as _;

use super::auth::BrowserSessions;
use super::listener::connection::Connections;
use super::pipeline::Pipeline;
use super::running::RunningApi;

/// Serves gRPC calls of clients and of other nodes as a port does. It has no authentication, gRPC-Web, Connect or reflection.
///
/// Each node of a cluster needs these settings, and no file:
/// - its own `node.id`;
/// - its own `cluster.address`, such as `http://node-1`, by which `Env::peers` is asked for it;
/// - the same `cluster.key` as the others, of at least 16 bytes.
///
/// `auth`, `tls` and the addresses to listen on are ignored.
pub struct InProcessApi {
    node: Arc<Node>,
    api: RunningApi,
    pipeline: Pipeline,
    config: GrpcConfig,
}

impl InProcessApi {
    /// `config` is the one that `node` was started with.
    #[must_use]
    pub fn new(config: &Config, node: Arc<Node>) -> Self {
        let mut config = config.clone();
        // A gate on a loopback address would refuse calls to any name but this machine's.
        config.grpc.listen.set_ip(Ipv4Addr::UNSPECIFIED.into());
        let sessions = Arc::new(BrowserSessions::new(node.cluster.key(), Arc::clone(&node.clock)));
        let (api, server) = RunningApi::new(&config, &node, None, &sessions);
        // There are no sockets for a drain to wait for.
        api.ended.cancel();
        Self { node, api, pipeline: server.pipeline, config: config.grpc }
    }

    /// Opens a connection, which its clones share. Its calls and their bodies must be polled on the node's runtime.
    #[must_use]
    pub fn connect(&self) -> Transport {
        // Each connection has a port of its own, so it is never displaced.
        let port = Connections::new(self.config.connections_max, self.config.connections_per_address_max);
        let place = Arc::new(port).take(Ipv4Addr::LOCALHOST.into(), self.config.requests_per_connection_max);
        let place = Arc::new(place.expect("an empty port has a place"));
        let calls = self.pipeline.open(Arc::clone(&place.0));
        Transport::new(calls.map_err(move |never| -> TransportError {
            let _kept = &place;
            match never {}
        }))
    }

    /// Drains the node as the server does after SIGTERM. Responses may still be unread when this returns.
    ///
    /// # Errors
    /// The node did not drain in time.
    pub async fn drain_and_stop(&self, timeout: Duration) -> anyhow::Result<()> {
        self.api.drain_and_stop(&self.node, timeout, || ()).await
    }
}
