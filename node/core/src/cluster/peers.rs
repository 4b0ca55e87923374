//! Calls to other nodes. Every call proves that it comes from a node of the cluster.

use std::error::Error;
use std::sync::Arc;
use std::task::{Context, Poll};

use async_trait::async_trait;
use earlybird_persistence::{Incarnation, NodeState};
use futures::future::BoxFuture;
use http::{Request, Response};
use tokio_util::sync::CancellationToken;
use tonic::ConnectError;
use tonic::body::Body;
use tower::Service;

use super::{Cluster, ClusterKey};
use crate::runtime::transport::{Transport, TransportError};
use crate::sale::ownership::View;

/// The network between the nodes of a cluster.
#[async_trait]
pub trait Peers: Send + Sync {
    /// The way to the node at `address`. Its first call opens the connection, and so does the next call after it breaks.
    ///
    /// # Errors
    /// The address is invalid.
    fn connect(&self, address: &str) -> Result<Transport, TransportError>;

    /// Opens a new connection to `address`, and returns whether the machine there refuses it. Any other outcome is false. The
    /// caller sets the time limit.
    async fn is_refused(&self, address: &str) -> bool;

    /// Drops the connections to all other addresses.
    fn retain(&self, is_known: &dyn Fn(&str) -> bool);
}

/// A live run of a node.
pub(super) struct PeerRun {
    incarnation: Incarnation,
    is_draining: bool,
    /// Cancelled when the run is declared dead. A frozen node would keep its callers waiting until their keepalive fails.
    lost: CancellationToken,
}

impl Cluster {
    /// The connection to the node at `address`.
    ///
    /// # Errors
    /// The address is invalid.
    pub fn peer_channel(&self, address: &str) -> Result<PeerChannel, TransportError> {
        Ok(PeerChannel {
            address: address.into(),
            channel: self.peers.connect(address)?,
            key: self.key.clone(),
            lost: self.peer_runs.lock().get(address).map(|run| run.lost.child_token()).unwrap_or_default(),
        })
    }

    /// Ends the calls and drops the connections to runs that are over.
    pub(super) fn adapt_peers_to(&self, view: &View) {
        let live = || view.nodes.iter().filter(|node| node.state != NodeState::Dead);
        let mut runs = self.peer_runs.lock();
        runs.retain(|address, run| {
            let is_live =
                live().any(|node| (&*node.address, node.incarnation) == (&**address, run.incarnation));
            // A node that leaves after its drain still sends its last replies.
            if !is_live && !run.is_draining {
                run.lost.cancel();
            }
            is_live
        });
        // This comes before the new runs are added: one that took over an address must not get the connection to the old run.
        self.peers.retain(&|address| runs.contains_key(address));
        for node in live() {
            let new = || PeerRun {
                incarnation: node.incarnation,
                is_draining: false,
                lost: CancellationToken::new(),
            };
            runs.entry(node.address.as_str().into()).or_insert_with(new).is_draining =
                node.state == NodeState::Draining;
        }
    }
}

/// A connection to another node. Each call over it is signed with the cluster's key.
#[derive(Clone)]
pub struct PeerChannel {
    address: Arc<str>,
    channel: Transport,
    key: Option<ClusterKey>,
    lost: CancellationToken,
}

impl PeerChannel {
    /// Cancelled when the node is declared dead. Calls without a response then fail; the reader of a stream has to stop by itself.
    #[must_use]
    pub fn lost(&self) -> CancellationToken {
        self.lost.clone()
    }
}

impl Service<Request<Body>> for PeerChannel {
    type Response = Response<Body>;
    type Error = TransportError;
    type Future = BoxFuture<'static, Result<Self::Response, Self::Error>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        self.channel.poll_ready(context)
    }

    fn call(&mut self, mut request: Request<Body>) -> Self::Future {
        if let Some(key) = &self.key {
            key.sign_request(&mut request, &self.address);
        }
        let call = self.lost().run_until_cancelled_owned(self.channel.call(request));
        Box::pin(async {
            call.await.unwrap_or_else(|| Err(TransportError("the node was declared dead".into())))
        })
    }
}

/// Whether a call failed because there was no connection, so that the request was certainly not sent.
pub fn has_not_connected(error: &(dyn Error + 'static)) -> bool {
    std::iter::successors(Some(error), |&error| error.source()).any(|error| error.is::<ConnectError>())
}
