//! Connections to other nodes, one for each: HTTP/2 carries all calls and streams between two nodes over it.

use std::io::ErrorKind;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use earlybird_core::cluster::Peers;
use earlybird_core::runtime::transport::{Transport, TransportError, into_transport};
use hashbrown::HashMap;
use parking_lot::Mutex;
use tokio::net::{TcpStream, lookup_host};
use tokio::runtime::Handle;
use tonic::transport::Endpoint;
use url::Url;

use crate::tls::{Material, Tls};

/// Time limit for a connection, and for its TLS handshake.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// A silent connection is probed after this time, and closed if the probe is not answered within it.
const KEEPALIVE: Duration = Duration::from_secs(1);
/// Most bytes under way on one stream and on one connection: enough for a busy session.
const STREAM_WINDOW_BYTES: u32 = 1024 * 1024;
const CONNECTION_WINDOW_BYTES: u32 = 8 * 1024 * 1024;

pub(crate) struct PeerConnections {
    tls: Option<Arc<Tls>>,
    channels: Mutex<Channels>,
    runtime: Handle,
}

#[derive(Default)]
struct Channels {
    /// The certificates with which the connections were made.
    made_with: Option<Arc<Material>>,
    by_address: HashMap<Box<str>, Transport>,
}

impl PeerConnections {
    /// `tls` is used for nodes whose address begins with `https://`. The connections run on `runtime`: most of their
    /// traffic is forwarded calls, which must not delay commits.
    pub(crate) fn new(tls: Option<Arc<Tls>>, runtime: Handle) -> Self {
        Self { tls, channels: Mutex::default(), runtime }
    }
}

#[async_trait]
impl Peers for PeerConnections {
    /// When the certificates are replaced, new calls get a new connection, and those under way end on the old one.
    fn connect(&self, address: &str) -> Result<Transport, TransportError> {
        let current = self.tls.as_ref().map(|tls| tls.current());
        let mut channels = self.channels.lock();
        if current.as_ref().map(Arc::as_ptr) != channels.made_with.as_ref().map(Arc::as_ptr) {
            channels.by_address.clear();
            channels.made_with = current;
        }
        if let Some(channel) = channels.by_address.get(address) {
            return Ok(channel.clone());
        }
        let endpoint = build_endpoint(address, channels.made_with.as_deref());
        let _runtime = self.runtime.enter();
        let channel = into_transport(endpoint.map_err(|error| TransportError(error.into()))?.connect_lazy());
        channels.by_address.insert(address.into(), channel.clone());
        Ok(channel)
    }

    /// A host name with several addresses counts only if all of them refuse.
    async fn is_refused(&self, address: &str) -> bool {
        let Ok(url) = Url::parse(address) else { return false };
        let (Some(host), Some(port)) = (url.host_str(), url.port_or_known_default()) else { return false };
        let Ok(sockets) = lookup_host(format!("{host}:{port}")).await else { return false };
        let dials = futures::future::join_all(sockets.map(TcpStream::connect)).await;
        let is_refused = |dial: &std::io::Result<TcpStream>| {
            dial.as_ref().is_err_and(|error| error.kind() == ErrorKind::ConnectionRefused)
        };
        // A machine without IPv6 cannot even try such an address.
        let is_untried = |dial: &std::io::Result<TcpStream>| {
            dial.as_ref().is_err_and(|error| error.kind() == ErrorKind::AddrNotAvailable)
        };
        dials.iter().any(is_refused) && dials.iter().all(|dial| is_refused(dial) || is_untried(dial))
    }

    fn retain(&self, is_known: &dyn Fn(&str) -> bool) {
        self.channels.lock().by_address.retain(|address, _| is_known(address));
    }
}

fn build_endpoint(address: &str, tls: Option<&Material>) -> Result<Endpoint, tonic::transport::Error> {
    let endpoint = Endpoint::from_shared(address.to_owned())?
        .connect_timeout(CONNECT_TIMEOUT)
        .tcp_nodelay(true)
        .http2_keep_alive_interval(KEEPALIVE)
        .keep_alive_timeout(KEEPALIVE)
        .initial_stream_window_size(STREAM_WINDOW_BYTES)
        .initial_connection_window_size(CONNECTION_WINDOW_BYTES);
    match tls.filter(|_| endpoint.uri().scheme() == Some(&http::uri::Scheme::HTTPS)) {
        Some(tls) => endpoint.tls_config(tls.client_config().timeout(CONNECT_TIMEOUT)),
        None => Ok(endpoint),
    }
}

#[cfg(test)]
mod tests {
    use http::Request;
    use tonic::Status;
    use tonic::body::Body;
    use tower::ServiceExt as _;

    use super::*;
    use earlybird_core::cluster::has_not_connected;

    #[tokio::test]
    async fn only_a_closed_port_counts_as_refused() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
        let port = listener.local_addr().expect("an address").port();
        let peers = PeerConnections::new(None, Handle::current());
        let addresses = [format!("http://127.0.0.1:{port}"), format!("https://localhost:{port}")];
        for address in &addresses {
            assert!(!peers.is_refused(address).await, "a node that accepts nothing is busy or frozen");
        }
        drop(listener);
        for address in &addresses {
            assert!(peers.is_refused(address).await, "{address}");
        }
        assert!(!peers.is_refused("no address").await);
    }

    #[tokio::test]
    async fn a_call_without_a_connection_was_not_sent() {
        let nobody = std::net::TcpListener::bind("127.0.0.1:0").and_then(|listener| listener.local_addr());
        let nobody = format!("http://{}", nobody.expect("an address that was free a moment ago"));
        let channel = PeerConnections::new(None, Handle::current()).connect(&nobody).expect("an address");
        let error = channel.oneshot(Request::new(Body::empty())).await.expect_err("nobody listens");
        assert!(has_not_connected(&error), "{error:?}");
        assert!(has_not_connected(&Status::from_error(Box::new(error))), "nor does it get lost in a status");
        assert!(!has_not_connected(&Status::unavailable("the connection was lost")));
    }
}
