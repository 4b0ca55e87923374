//! Hands a bucket over from one node to another, with a pause of some milliseconds.
//!
//! ```text
//!  old owner                                     store                    new owner
//!  Prepare ───────────────────────────────────────────────────────────────► reads the states ahead
//!                                                     snapshots, journals ──►
//!  seal: decide waiting commands, then change nothing more        ┐
//!        wait until the last entries are durable                  │
//!  transfer ─────────────────────────────────────► epoch + 1      │ pause
//!  Receive ───────────────────────────────────────────────────────┼───────► owns the bucket
//!  forwards the commands that came meanwhile          last entries ┴──────► serves it
//! ```
//!
//! No entry of the old owner can follow the transfer: before it the shards are sealed, and after it the store rejects the old
//! epoch. If a step before the transfer fails, the bucket stays. If `Receive` is lost, the new owner learns from the view that
//! it owns the bucket. States that it could not read ahead are read then.

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{Bucket, Epoch, NodeId, StoreError};
use earlybird_proto::cluster::peer_client::PeerClient;
use earlybird_proto::cluster::{HandOverRequest, PrepareRequest, ReceiveRequest};
use tokio::time::Instant;
use tonic::{Request, Status};

use super::{Cluster, PeerChannel};
use crate::runtime::traces;
use crate::sale::directory::{Directory, READ_AHEAD_MAX, SealedBucket};

/// Time limit for `Prepare`: a little longer than the new owner's own limit for reading ahead.
const PREPARE_MAX: Duration = READ_AHEAD_MAX.saturating_add(Duration::from_secs(1));
/// Time limit for sealing: if the store is slow, the bucket stays rather than being paused for long.
const SEAL_MAX: Duration = Duration::from_secs(1);
/// Time limit for `Receive`.
const RECEIVE_MAX: Duration = Duration::from_secs(3);
/// Pause between attempts to find out who owns a bucket after a transfer without an answer.
const UNKNOWN_PAUSE: Duration = Duration::from_millis(50);
/// Time limit for a handoff that another node was asked for.
const HAND_OVER_MAX: Duration = Duration::from_secs(10);
/// An epoch that no bucket has.
const NO_EPOCH: Epoch = Epoch(0);
/// How long a transfer keeps the connections warm for the next ones.
const WARM_FOR: Duration = Duration::from_millis(100);
/// Buckets sealed at a time. More would wait for each other in the store; so they wait before they are sealed, and are still
/// served.
pub(super) const SEALED_MAX: usize = 4;

/// Why a handoff failed. The bucket stays, except after [`HandoffError::Store`]: then the view tells who owns it.
#[derive(Debug, thiserror::Error)]
pub enum HandoffError {
    #[error("node {0} is not known, dead or draining")]
    NoSuchNode(NodeId),
    #[error("this node does not own bucket {0}")]
    NotOwned(Bucket),
    #[error("bucket {0} is being handed over already")]
    UnderWay(Bucket),
    #[error("pending entries could not be committed in time")]
    NotFlushed,
    #[error("the bucket's epoch has changed, or the node has left the cluster")]
    Refused,
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("node {0} did not answer: {1}")]
    Peer(NodeId, Status),
}

impl HandoffError {
    /// The error without the number of its bucket, so that those of many buckets can be counted together.
    pub(super) fn reason(&self) -> String {
        match self {
            Self::NotOwned(_) => "this node does not own them".to_owned(),
            Self::UnderWay(_) => "they are being handed over already".to_owned(),
            other => other.to_string(),
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub struct HandedOver {
    pub epoch: Epoch,
    /// For how long the performances of the bucket did not answer.
    pub pause: Duration,
}

impl Cluster {
    /// Moves a bucket between any two nodes. If another node owns it, that node is asked to hand it over.
    pub async fn move_bucket(
        self: &Arc<Self>,
        bucket: Bucket,
        from: &NodeId,
        to: &NodeId,
    ) -> Result<HandedOver, HandoffError> {
        if *from == self.node {
            // In a task of its own, so that the handoff is completed even if the caller disconnects.
            let (cluster, to) = (Arc::clone(self), to.clone());
            let handing =
                tokio::spawn(traces::follow(async move { cluster.hand_over_bucket(bucket, &to).await }));
            return handing.await.unwrap_or(Err(HandoffError::Refused));
        }
        let mut peer = self.peer_client(from)?;
        let mut request =
            Request::new(HandOverRequest { bucket: bucket.number().into(), to: to.to_string() });
        request.set_timeout(HAND_OVER_MAX);
        let response =
            peer.hand_over(request).await.map_err(|status| HandoffError::Peer(from.clone(), status))?;
        let response = response.into_inner();
        Ok(HandedOver { epoch: Epoch(response.epoch), pause: Duration::from_micros(response.pause_us) })
    }

    /// Hands a bucket of this node over to another.
    pub(crate) async fn hand_over_bucket(
        &self,
        bucket: Bucket,
        to: &NodeId,
    ) -> Result<HandedOver, HandoffError> {
        let directory = self.directory().ok_or(HandoffError::NotOwned(bucket))?;
        let epoch = directory.epoch(bucket).ok_or(HandoffError::NotOwned(bucket))?;
        if *to == self.node {
            return Ok(HandedOver { epoch, pause: Duration::ZERO });
        }

        // The new owner would not know that it has to wait.
        directory.wait_until_lease_of_crash_ends(bucket).await;

        // 1. Before the pause: the new owner reads the states of the performances, and this node warms up the transfer.
        let mut peer = match self.peer_client(to) {
            Err(HandoffError::NoSuchNode(_)) => {
                // The node may have joined a moment ago. The caller has seen it in a newer view.
                self.refresh_view().await?;
                self.peer_client(to)?
            }
            known => known?,
        };
        self.prepare_new_owner(&mut peer, &directory, bucket, to).await?;
        let seal_permit = self.seal_permits.acquire().await;

        // 2. The pause begins: stop all changes, and wait until the last entries are durable. If this function returns early from
        //    here on, or is cancelled, dropping `moving` opens the bucket again.
        let began = Instant::now();
        let moving = directory.begin_bucket_move(bucket).ok_or(HandoffError::UnderWay(bucket))?;
        let sealing = tokio::time::timeout(SEAL_MAX, moving.seal_bucket());
        let sealed_bucket = sealing.await.ok().flatten();
        let SealedBucket { performances, at } = sealed_bucket.ok_or(HandoffError::NotFlushed)?;
        let sealed = began.elapsed();
        let is_unread = directory.is_unread(bucket);

        // 3. Change the owner in the store, if the epoch is still ours. Without an answer both nodes could be the owner: the
        //    bucket stays sealed until the view tells.
        let epoch = match self.store.transfer(bucket, (self.incarnation, epoch), to).await {
            Ok(Some(epoch)) => epoch,
            Ok(None) => return Err(HandoffError::Refused),
            Err(error) => {
                self.wait_until_owner_known(bucket).await;
                return Err(error.into());
            }
        };
        let transferred = began.elapsed();
        *self.last_transfer.lock() = Some(Instant::now());
        moving.finish_handoff(epoch);
        drop(seal_permit);

        // 4. Forward the commands that came meanwhile: they find the new owner in this node's view, and wait there until it
        //    serves the bucket.
        self.record_owner(bucket, to, epoch);

        // 5. Tell the new owner, so that it need not wait for its next view. The pause ends when it has loaded the performances.
        let mut request = Request::new(ReceiveRequest {
            bucket: bucket.number().into(),
            epoch: epoch.0,
            performances: performances.iter().map(ToString::to_string).collect(),
            sealed_at_ms: at.0,
            is_unread,
        });
        request.set_timeout(RECEIVE_MAX);
        let received = peer.receive(request).await;
        let pause = began.elapsed();
        if let Err(status) = received {
            tracing::warn!(%bucket, %to, %status, "the new owner does not answer; the view tells it");
        }
        metrics::histogram!("earlybird_cluster_handoff_seconds").record(pause);
        tracing::debug!(%bucket, %to, ?sealed, ?transferred, ?pause, "handed over");
        Ok(HandedOver { epoch, pause })
    }

    /// Prepares a handoff while the bucket is still served: connects to the new owner and the store, and lets the new owner
    /// read the states of the performances.
    async fn prepare_new_owner(
        &self,
        peer: &mut PeerClient<PeerChannel>,
        directory: &Directory,
        bucket: Bucket,
        to: &NodeId,
    ) -> Result<(), HandoffError> {
        // Sent even if no performance is active: a node that does not answer must not get the bucket.
        let active = directory.active_shards_in(bucket);
        let performances = active.iter().map(|shard| shard.performance().id.to_string()).collect();
        let mut request = Request::new(PrepareRequest { bucket: bucket.number().into(), performances });
        request.set_timeout(PREPARE_MAX);
        peer.prepare(request).await.map_err(|status| HandoffError::Peer(to.clone(), status))?;
        // A transfer that changes nothing. It opens a connection and caches the query plan, which would otherwise prolong the
        // pause. In a drain or a rebalance the previous transfer has done that, and this one would only delay the real ones.
        let is_warm = self.last_transfer.lock().is_some_and(|at| at.elapsed() < WARM_FOR);
        if !is_warm {
            self.store.transfer(bucket, (self.incarnation, NO_EPOCH), to).await?;
        }
        Ok(())
    }

    /// Waits until the view tells who owns a bucket whose transfer got no answer. The bucket must stay sealed until then. The
    /// lease does not protect it: it may be renewed before the view is read.
    async fn wait_until_owner_known(&self, bucket: Bucket) {
        tracing::debug!(%bucket, "the outcome of a handoff is unknown; reading the view");
        while !self.run_ended.is_cancelled() {
            // Makes the store cancel the transfer if it still runs, so that it cannot commit after the view was read.
            let ended = self.store.heads(&[]).await;
            if ended.is_ok() && self.refresh_view().await.is_ok() {
                return;
            }
            tracing::debug!(%bucket, "cannot tell yet whether it was handed over");
            tokio::time::sleep(UNKNOWN_PAUSE).await;
        }
    }

    /// A client for a node that is alive.
    pub(crate) fn peer_client(&self, node: &NodeId) -> Result<PeerClient<PeerChannel>, HandoffError> {
        let view = self.view();
        let unknown = || HandoffError::NoSuchNode(node.clone());
        let row = view.live_node(node.as_str()).ok_or_else(unknown)?;
        let channel = self.peer_channel(&row.address).map_err(|_| unknown())?;
        Ok(PeerClient::new(channel))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_of_different_buckets_have_one_reason() {
        let buckets = [1, 2].map(|number| Bucket::new(number).expect("a bucket"));
        for error in [HandoffError::NotOwned, HandoffError::UnderWay] {
            let [one, other] = buckets.map(|bucket| error(bucket).reason());
            assert_eq!(one, other);
        }
    }
}
