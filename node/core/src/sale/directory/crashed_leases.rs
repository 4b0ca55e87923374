//! Keeps performances with `hold_ack: MEMORY` closed while a crashed owner's lease may still be valid.
//!
//! A node that was wrongly declared crashed cannot commit, but it acknowledges such holds until it learns of its end. With a second
//! owner, two buyers could be told that they hold one seat.

use std::collections::BTreeSet;

use earlybird_persistence::Bucket;

use super::Directory;
use crate::sale::ownership::View;

impl Directory {
    /// Call this with every view, before any of its buckets is served or claimed.
    pub(crate) fn follow_crashes(&self, view: &View) {
        if view.has_crashed_run() {
            self.leased_by_crash.send_modify(|buckets| buckets.extend(view.unowned_buckets()));
        } else if !self.leased_by_crash.borrow().is_empty() {
            let freed = self.leased_by_crash.send_replace(BTreeSet::new());
            self.load_buckets(freed.into_iter().filter(|bucket| self.epoch(*bucket).is_some()).collect());
        }
    }

    pub(super) fn is_leased_by_crash(&self, bucket: Bucket) -> bool {
        self.leased_by_crash.borrow().contains(&bucket)
    }

    pub(crate) async fn wait_until_lease_of_crash_ends(&self, bucket: Bucket) {
        let mut leased = self.leased_by_crash.subscribe();
        drop(leased.wait_for(|buckets| !buckets.contains(&bucket)).await);
    }
}
