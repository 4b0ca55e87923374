//! Collects a buyer's holds and waitlist entries from all nodes, so that no hold has to write an index of them.
//!
//! The answer is complete or an error. Each bucket must be read by its owner, so the call waits for a bucket that is
//! between two owners, or whose performances are still being loaded.

use std::collections::BTreeSet;
use std::time::Duration;

use earlybird_cluster::bucket_of;
use earlybird_persistence::{Bucket, NodeRow};
use earlybird_proto::cluster::ReadClaimsRequest;
use earlybird_proto::v1::BuyerClaims;
use futures::future::{join, join_all};
use prost::Message as _;
use tokio::time::timeout;

use super::Cluster;
use crate::sale::directory::{ClaimsOfBuckets, Directory};
use crate::sale::reply::Unavailable;

const ANSWER_WITHIN: Duration = Duration::from_secs(5);

impl Cluster {
    /// # Errors
    /// A bucket has no owner, or its owner or the store does not answer.
    pub async fn collect_claims(
        &self,
        own: &Directory,
        request: &ReadClaimsRequest,
    ) -> Result<BuyerClaims, Unavailable> {
        let collecting = timeout(ANSWER_WITHIN, self.read_all_buckets(own, request));
        let mut all = collecting.await.unwrap_or(Err(Unavailable::NotOwner))?;
        all.holds.sort_by(|one, other| one.name.cmp(&other.name));
        all.waitlist_entries.sort_by_key(|entry| (entry.performance.clone(), entry.seat));
        all.group_entries.sort_by_key(|entry| (entry.performance.clone(), entry.category.clone()));
        all.received_tickets.sort_by(|one, other| one.order.cmp(&other.order));
        Ok(all)
    }

    /// Keeps what each round has read, because a rebalance has some bucket on its way at every moment.
    async fn read_all_buckets(
        &self,
        own: &Directory,
        request: &ReadClaimsRequest,
    ) -> Result<BuyerClaims, Unavailable> {
        let (mut all, mut missing) = (BuyerClaims::default(), BTreeSet::from_iter(Bucket::all()));
        let mut views = self.subscribe_views();
        loop {
            let view = views.borrow_and_update().clone();
            let peers = view.nodes.iter().filter(|node| node.id != *self.node());
            let asked = peers.map(|node| {
                let owned = view.owned_by(&node.id, node.incarnation).into_iter().map(|(bucket, _)| bucket);
                self.read_claims_on(node, owned.filter(|bucket| missing.contains(bucket)).collect(), request)
            });
            let (here, elsewhere) = join(own.read_claims(request), join_all(asked)).await;
            let here = match here {
                Err(cause @ (Unavailable::Store | Unavailable::Draining)) => return Err(cause),
                here => here.ok(),
            };
            for part in elsewhere.into_iter().chain([here]).flatten() {
                add_missing_buckets(&mut all, &mut missing, part);
            }
            if missing.is_empty() {
                return Ok(all);
            }
            self.wait_for_owner_change(&mut views).await;
        }
    }

    /// The claims in those of `buckets` that the node has read. None if it does not answer, or no bucket is wanted.
    async fn read_claims_on(
        &self,
        node: &NodeRow,
        mut buckets: BTreeSet<Bucket>,
        request: &ReadClaimsRequest,
    ) -> Option<ClaimsOfBuckets> {
        if buckets.is_empty() {
            return None;
        }
        let response = self.peer_client(&node.id).ok()?.read_claims(request.clone()).await.ok()?.into_inner();
        for number in response.unread_buckets {
            buckets.remove(&Bucket::new(number.try_into().ok()?)?);
        }
        Some(ClaimsOfBuckets { claims: BuyerClaims::decode(&*response.claims).ok()?, buckets })
    }
}

/// Takes each bucket from one node only, because two nodes can have a performance during a handoff.
fn add_missing_buckets(all: &mut BuyerClaims, missing: &mut BTreeSet<Bucket>, part: ClaimsOfBuckets) {
    let ClaimsOfBuckets { claims, mut buckets } = part;
    buckets.retain(|bucket| missing.remove(bucket));
    // Each name begins with `performances/{performance}`.
    let is_new = |name: &str| {
        let bucket = name.split('/').nth(1).and_then(|id| Bucket::new(bucket_of(id)));
        bucket.is_some_and(|bucket| buckets.contains(&bucket))
    };
    let BuyerClaims { holds, waitlist_entries, group_entries, received_tickets } = claims;
    all.holds.extend(holds.into_iter().filter(|hold| is_new(&hold.performance)));
    all.waitlist_entries.extend(waitlist_entries.into_iter().filter(|entry| is_new(&entry.performance)));
    all.group_entries.extend(group_entries.into_iter().filter(|entry| is_new(&entry.performance)));
    all.received_tickets.extend(received_tickets.into_iter().filter(|tickets| is_new(&tickets.order)));
}
