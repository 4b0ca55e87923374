//! Collects a buyer's holds and waitlist entries from all nodes, so that no hold has to write an index of them.

use std::time::Duration;

use earlybird_persistence::NodeId;
use earlybird_proto::cluster::ReadClaimsRequest;
use earlybird_proto::v1::BuyerClaims;
use futures::future::try_join_all;
use prost::Message as _;
use tokio::time::timeout;

use super::Cluster;
use crate::sale::directory::Directory;
use crate::sale::reply::Unavailable;

const ANSWER_WITHIN: Duration = Duration::from_secs(5);

impl Cluster {
    /// # Errors
    /// A node or the store does not answer.
    pub async fn collect_claims(
        &self,
        own: &Directory,
        request: &ReadClaimsRequest,
    ) -> Result<BuyerClaims, Unavailable> {
        let view = self.view();
        let peers = view
            .nodes
            .iter()
            .filter(|node| node.id != *self.node() && view.live_node(node.id.as_str()).is_some());
        let asked: Vec<_> = peers.map(|node| self.read_claims_on(&node.id, request)).collect();
        let mut all = own.read_claims(request).await?;
        for claims in try_join_all(asked).await? {
            all.holds.extend(claims.holds);
            all.waitlist_entries.extend(claims.waitlist_entries);
            all.group_entries.extend(claims.group_entries);
            all.received_tickets.extend(claims.received_tickets);
        }
        // During a handoff, two nodes may have the same performance.
        all.holds.sort_by(|one, other| one.name.cmp(&other.name));
        all.holds.dedup_by(|one, other| one.name == other.name);
        all.waitlist_entries.sort_by_key(|entry| (entry.performance.clone(), entry.seat));
        all.waitlist_entries.dedup_by_key(|entry| (entry.performance.clone(), entry.seat));
        all.group_entries.sort_by_key(|entry| (entry.performance.clone(), entry.category.clone()));
        all.group_entries.dedup_by_key(|entry| (entry.performance.clone(), entry.category.clone()));
        all.received_tickets.sort_by(|one, other| one.order.cmp(&other.order));
        all.received_tickets.dedup_by(|one, other| one.order == other.order);
        Ok(all)
    }

    async fn read_claims_on(
        &self,
        node: &NodeId,
        request: &ReadClaimsRequest,
    ) -> Result<BuyerClaims, Unavailable> {
        let read = async {
            let response = self.peer_client(node).ok()?.read_claims(request.clone()).await.ok()?;
            BuyerClaims::decode(&*response.into_inner().claims).ok()
        };
        timeout(ANSWER_WITHIN, read).await.ok().flatten().ok_or(Unavailable::NotOwner)
    }
}
