//! The buckets that this node owns. They come and go by claims, by handoffs and by what the view of the cluster says.

use std::collections::BTreeSet;

use earlybird_persistence::{AwakePerformances, Bucket, Epoch, Incarnation, NodeId, PerformanceId};
use futures::StreamExt as _;

use super::{Directory, RETRY_BACKOFF, bucket_of};
use crate::sale::ownership::{Moment, View};
use crate::sale::reply::Unavailable;

/// Performances loaded at a time when buckets arrive.
const ACTIVATION_CONCURRENCY: usize = 8;
/// Performances that the store looks at for one question, when buckets arrive.
const LOOKED_AT_TOGETHER: usize = 1_000;

impl Directory {
    /// The buckets that this node owns as far as it knows, each with its epoch.
    pub(crate) fn owned_buckets(&self) -> Vec<(Bucket, Epoch)> {
        let mut owned: Vec<_> = self.epochs.read().owned_buckets().collect();
        owned.sort_unstable_by_key(|(bucket, _)| *bucket);
        owned
    }

    /// The epoch of a bucket that this node owns.
    pub fn epoch(&self, bucket: Bucket) -> Option<Epoch> {
        self.epochs.read().owned_epoch(bucket)
    }

    /// Whether this node owns a performance as far as it knows, also while it is handing it over.
    pub(crate) fn owns_performance(&self, id: &PerformanceId) -> bool {
        bucket_of(id).is_some_and(|bucket| self.epoch(bucket).is_some())
    }

    /// Whether this node owns a bucket and is not handing it over.
    pub fn serves_bucket(&self, bucket: Bucket) -> bool {
        self.epoch(bucket).is_some() && !self.is_moving(bucket)
    }

    /// The present, as [`Directory::apply_view`] wants to know it from before the view was read.
    pub(crate) fn moment(&self) -> Moment {
        self.epochs.read().now()
    }

    /// Serves the buckets that belong to this run of the node according to a view that was read after the moment `read`, and drops
    /// all others.
    pub(crate) fn apply_view(&self, view: &View, node: &NodeId, incarnation: Incarnation, read: Moment) {
        let changed: BTreeSet<Bucket> = {
            let mut epochs = self.epochs.write();
            let follow = |bucket: &Bucket| {
                let owner = view.owner(*bucket);
                // A bucket without an owner may have had one, in changes that the database has lost.
                let epoch = owner.map_or(Epoch::default(), |owner| owner.epoch);
                let is_this_node = owner.is_some_and(|owner| owner.is_run(node, incarnation));
                epochs.follow_view(*bucket, epoch, is_this_node, read)
            };
            Bucket::all().filter(follow).collect()
        };
        if !changed.is_empty() {
            self.end_outdated_shards();
            self.serve_buckets(changed.into_iter().filter(|bucket| self.epoch(*bucket).is_some()).collect());
        }
    }

    /// Serves buckets that this node has claimed.
    pub(crate) fn add_buckets(&self, buckets: &[(Bucket, Epoch)]) {
        let gained: BTreeSet<Bucket> = {
            let mut epochs = self.epochs.write();
            let gained = buckets.iter().filter(|(bucket, epoch)| epochs.add_owned(*bucket, *epoch));
            gained.map(|(bucket, _)| *bucket).collect()
        };
        self.end_outdated_shards();
        self.serve_buckets(gained);
    }

    fn serve_buckets(&self, gained: BTreeSet<Bucket>) {
        if !gained.is_empty() {
            self.record_ownership(&gained);
            self.has_arrived.notify_waiters();
            self.load_buckets(gained);
        }
    }

    /// Ends the shards that cannot write any more: another node owns their bucket, or owned it in between.
    fn end_outdated_shards(&self) {
        self.unreadable.forget_lost(|bucket| self.epoch(bucket).is_some());
        for shard in self.active_shards() {
            if self.epoch(shard.performance().bucket) != Some(shard.epoch()) {
                self.remember_next_hold(&shard);
                shard.invalidate_state(Unavailable::NotOwner);
            }
        }
    }

    /// Activates the performances of these buckets that are not at rest: holds may be about to expire, and payments may have
    /// begun. A performance that somebody asks for does not wait for the others. Returns at once; a bucket counts as unread until
    /// all are loaded.
    pub(super) fn load_buckets(&self, buckets: BTreeSet<Bucket>) {
        self.begin_load(&buckets);
        let Some(directory) = self.itself.upgrade() else { return };
        tokio::spawn(async move {
            directory.activate_awake_performances(&buckets).await;
            directory.end_load(&buckets);
        });
    }

    /// Counts buckets as unread until [`Directory::end_load`].
    pub(super) fn begin_load(&self, buckets: &BTreeSet<Bucket>) {
        for bucket in buckets {
            *self.unread.lock().entry(*bucket).or_default() += 1;
        }
    }

    pub(super) fn end_load(&self, buckets: &BTreeSet<Bucket>) {
        self.unread.lock().retain(|bucket, loads| {
            *loads -= usize::from(buckets.contains(bucket));
            *loads > 0
        });
    }

    /// Whether a performance of the bucket may have deadlines or payments without being active: because the bucket has just
    /// arrived, or because the performance failed. The next owner must then load all of them.
    pub(crate) fn is_unread(&self, bucket: Bucket) -> bool {
        self.unread.lock().contains_key(&bucket) || self.failed.lock().contains(&bucket)
    }

    /// Drops buckets that another node owns now, each under this epoch or a higher one.
    pub(crate) fn drop_buckets(&self, buckets: &[(Bucket, Epoch)]) {
        {
            let mut epochs = self.epochs.write();
            buckets.iter().for_each(|(bucket, epoch)| epochs.remove_owned(*bucket, *epoch));
        }
        self.end_outdated_shards();
    }

    /// Number of buckets that this node owns.
    #[must_use]
    pub fn buckets_owned(&self) -> usize {
        self.epochs.read().owned_buckets().count()
    }

    /// Activates each performance of the buckets that may have something due. If nothing is, it rests at once.
    async fn activate_awake_performances(&self, buckets: &BTreeSet<Bucket>) {
        let buckets: Vec<Bucket> = buckets.iter().copied().collect();
        let mut after: Option<PerformanceId> = None;
        let mut backoff = RETRY_BACKOFF;
        while !self.is_draining() {
            match self.parts.store.awake_performances(&buckets, after.as_ref(), LOOKED_AT_TOGETHER).await {
                Ok(AwakePerformances { last: None, .. }) => return,
                Ok(AwakePerformances { awake, last }) => {
                    futures::stream::iter(awake)
                        .for_each_concurrent(ACTIVATION_CONCURRENCY, async |id| {
                            self.activate_with_retries(&id).await;
                        })
                        .await;
                    after = last;
                }
                Err(error) => {
                    tracing::debug!(%error, "cannot list performances yet");
                    backoff.wait().await;
                }
            }
        }
    }

    /// Activates performances that were active on another node.
    pub(super) async fn activate_performances(&self, performances: Vec<PerformanceId>) {
        futures::stream::iter(performances)
            .for_each_concurrent(ACTIVATION_CONCURRENCY, async |id| self.activate_again(&id).await)
            .await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Config;
    use crate::node::node_tests::{House, held, hold};

    /// An append of an earlier turn of this node may be refused when the bucket has come back already.
    #[tokio::test(flavor = "multi_thread")]
    async fn a_bucket_that_was_lost_under_an_earlier_epoch_stays() {
        let (node, shard) = House::new().start(&Config::default()).await;
        let (bucket, epoch) = (shard.performance().bucket, shard.epoch());
        node.directory.drop_buckets(&[(bucket, Epoch(epoch.0 - 1))]);
        held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
        node.directory.drop_buckets(&[(bucket, epoch)]);
        assert!(shard.is_invalidated());
        node.drain().await;
    }
}
