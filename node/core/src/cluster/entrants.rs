//! Removes an erased buyer from the waiting rooms of all nodes. Asking every node also covers a room that is changing its owner.

use std::sync::{Arc, Weak};
use std::time::Duration;

use async_trait::async_trait;
use earlybird_persistence::{BuyerId, NodeId};
use earlybird_proto::cluster::ForgetEntrantRequest;
use tokio::time::timeout;

use super::Cluster;
use crate::sale::entrant_erasure::EntrantMemory;

const FORGET_WAIT_MAX: Duration = Duration::from_secs(5);

pub(crate) struct ClusterEntrants {
    pub cluster: Arc<Cluster>,
    /// The rooms of this node. Weak, since the node's jobs must not keep its directory alive.
    pub own: Weak<dyn EntrantMemory>,
}

impl ClusterEntrants {
    async fn forget_on(&self, node: &NodeId, buyer: &BuyerId) -> Result<(), String> {
        if node == self.cluster.node() {
            return self.own.upgrade().ok_or("the node is going down")?.forget_entrant(buyer).await;
        }
        let mut client = self.cluster.peer_client(node).map_err(|error| error.to_string())?;
        let response = client.forget_entrant(ForgetEntrantRequest { buyer: buyer.to_string() }).await;
        response.map(drop).map_err(|status| status.message().to_owned())
    }
}

#[async_trait]
impl EntrantMemory for ClusterEntrants {
    async fn forget_entrant(&self, buyer: &BuyerId) -> Result<(), String> {
        // A node that joins after this read finds logs without the id.
        self.cluster.refresh_view().await.map_err(|error| error.to_string())?;
        let view = self.cluster.view();
        for node in view.nodes.iter().filter(|node| view.live_node(node.id.as_str()).is_some()) {
            let forgotten = timeout(FORGET_WAIT_MAX, self.forget_on(&node.id, buyer)).await;
            let forgotten = forgotten.unwrap_or_else(|_| Err("no answer in time".to_owned()));
            forgotten.map_err(|what| {
                format!("cannot erase the buyer in the waiting rooms of {}: {what}", node.id)
            })?;
        }
        Ok(())
    }
}
