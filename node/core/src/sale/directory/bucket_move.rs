//! Both ends of a handoff, for the performances of the bucket: the old owner seals them, the new owner takes them over.
//! `cluster/handoff.rs` tells the whole story.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::Timestamp;
use earlybird_persistence::{Bucket, Epoch, PerformanceId};
use tokio::time::Instant;

use super::{Directory, PerformanceSlot, bucket_of};
use crate::sale::reply::Unavailable;
use crate::sale::shard::Shard;

/// Pause between checks whether the actors have decided all waiting commands.
const SEAL_POLL: Duration = Duration::from_millis(1);

/// How long an activation waits for a bucket after it was announced.
const EXPECTED_MAX: Duration = Duration::from_millis(500);

/// A bucket whose performances do not change any more, and whose journals are complete in the store.
pub(crate) struct SealedBucket {
    /// The active ones. The new owner loads them at once.
    pub performances: Vec<PerformanceId>,
    /// The old owner's time. Deadlines that it has called passed must not be to come for the new owner.
    pub at: Timestamp,
}

/// A bucket that is being handed over. If this is dropped before [`BucketMove::finish_handoff`], the bucket stays and is served again.
pub(crate) struct BucketMove {
    directory: Arc<Directory>,
    bucket: Bucket,
    is_finished: bool,
}

impl Directory {
    /// Begins to hand a bucket over. From here on none of its performances is activated. None if this has begun already, or one of them is
    /// suspended.
    pub(crate) fn begin_bucket_move(&self, bucket: Bucket) -> Option<BucketMove> {
        let directory = self.itself.upgrade()?;
        let begun = self.moving.write().try_insert(bucket, None).is_ok();
        // Only the first caller gets a `BucketMove`: dropping a second one would open the bucket while the first hands it over.
        begun.then(|| BucketMove { directory, bucket, is_finished: false })
    }

    pub(super) fn is_moving(&self, bucket: Bucket) -> bool {
        self.moving.read().get(&bucket).is_some_and(Option::is_none)
    }

    pub(crate) fn active_shards_in(&self, bucket: Bucket) -> Vec<Arc<Shard>> {
        let mut shards = self.active_shards();
        shards.retain(|shard| shard.performance().bucket == bucket && !shard.is_closed());
        shards
    }

    /// Notes that another node is about to hand a bucket over. Activations of its performances wait for it a moment instead of
    /// failing.
    pub(super) fn announce_bucket(&self, bucket: Bucket) {
        self.expected.lock().insert(bucket, Instant::now());
    }

    /// Serves a bucket that was handed over, and loads the performances that were active. If it `is_unread`, the old owner had
    /// not loaded every performance that may have deadlines, so all with a journal are loaded, too.
    pub(crate) async fn take_over_bucket(
        &self,
        bucket: Bucket,
        epoch: Epoch,
        sealed: SealedBucket,
        is_unread: bool,
    ) {
        // Before the bucket is served: its performances begin with this time at the earliest.
        self.handed_over_at.lock().insert(bucket, sealed.at);
        let arriving = BTreeSet::from([bucket]);
        self.begin_load(&arriving);
        let is_news = self.epochs.write().add_owned(bucket, epoch);
        // Removed only now that the epoch is known: in between, an activation would find the bucket neither owned nor expected.
        self.expected.lock().remove(&bucket);
        self.has_arrived.notify_waiters();
        if !is_news && self.epoch(bucket) != Some(epoch) {
            // This message is late: the bucket has moved on to another node.
            tracing::debug!(%bucket, "a bucket has moved on before its handoff was reported");
        } else {
            self.activate_performances(sealed.performances).await;
            if is_unread {
                self.load_buckets(arriving.clone());
            }
        }
        self.end_load(&arriving);
    }

    /// The epoch of a bucket that this node owns. Waits a moment for a bucket that was announced: other nodes may read from the
    /// view that it is here, and forward commands, before the old owner's message arrives.
    pub(super) async fn wait_for_epoch(&self, bucket: Bucket) -> Option<Epoch> {
        loop {
            // Created before the look-up, so that an arrival in between is not missed.
            let has_arrived = self.has_arrived.notified();
            if let Some(epoch) = self.epoch(bucket) {
                return Some(epoch);
            }
            let until = *self.expected.lock().get(&bucket)? + EXPECTED_MAX;
            if Instant::now() >= until {
                return None;
            }
            drop(tokio::time::timeout_at(until, has_arrived).await);
        }
    }
}

impl BucketMove {
    /// Stops all changes to the performances of the bucket, and waits until their journals are complete. None if offers are still to
    /// begin anew after an outage of the store: to the next owner they would have lapsed.
    pub(crate) async fn seal_bucket(&self) -> Option<SealedBucket> {
        // 1. Refuse new commands. Their callers look for the new owner and forward them.
        let shards = self.wait_for_loading_shards().await;
        for shard in &shards {
            shard.refuse_commands(Unavailable::NotOwner);
        }

        // 2. Let the actors decide the commands that wait already.
        while shards.iter().any(|shard| shard.count_undecided() > 0) {
            tokio::time::sleep(SEAL_POLL).await;
        }

        // 3. Stop the actors from changing their states, which timers could still do.
        for shard in &shards {
            shard.seal_state();
        }

        // 4. Wait until the last entries are in the store, where the new owner reads them.
        self.directory.lane(self.bucket).wait_until_bucket_settled(self.bucket).await;
        (!shards.iter().any(|shard| shard.has_late_offers())).then(|| SealedBucket {
            performances: shards.iter().map(|shard| shard.performance().id.clone()).collect(),
            at: self.directory.parts.clock.now(),
        })
    }

    /// The active shards of the bucket, after the activations under way have ended.
    async fn wait_for_loading_shards(&self) -> Vec<Arc<Shard>> {
        let loading: BTreeMap<_, _> = {
            let slots = self.directory.slots.read();
            let loading = slots.iter().filter_map(|(id, slot)| match slot {
                PerformanceSlot::Activating(outcome) if bucket_of(id) == Some(self.bucket) => {
                    Some((id.clone(), outcome.clone()))
                }
                _ => None,
            });
            loading.collect()
        };
        for mut outcome in loading.into_values() {
            drop(outcome.wait_for(Option::is_some).await);
        }
        self.directory.active_shards_in(self.bucket)
    }

    /// Ends the handoff: another node owns the bucket, under this epoch.
    pub(crate) fn finish_handoff(mut self, epoch: Epoch) {
        self.is_finished = true;
        self.directory.drop_buckets(&[(self.bucket, epoch)]);
    }
}

impl Drop for BucketMove {
    fn drop(&mut self) {
        // The bucket stays if the handoff failed, timed out or was cancelled.
        let stays = !self.is_finished;
        if stays {
            // Before the bucket leaves `moving`: the next handoff could seal shards that this loop then reopens.
            for shard in self.directory.active_shards_in(self.bucket) {
                shard.reopen_shard();
            }
        }
        self.directory.moving.write().remove(&self.bucket);
        if stays {
            tracing::debug!(bucket = %self.bucket, "a sealed bucket is opened again");
            // Performances that failed during the handoff could not be activated. Load them now.
            self.directory.load_buckets(BTreeSet::from([self.bucket]));
        }
    }
}
