//! Declares a crashed node dead before its lease has ended, on the evidence of two witnesses.
//!
//! 1. The database says that the node's lock is free. A restart of the database or of a pooler frees it too.
//! 2. The node's machine refuses a connection. A firewall or a wrong address can do that too.
//!
//! A busy or frozen node shows neither sign, and a vanished machine refuses nothing: those lose their lease instead.

use std::time::Duration;

use earlybird_persistence::{Renewal, Renewals};
use futures::future::join_all;

use super::Cluster;

/// The watch of the leases pauses during a dial, so a dial also ends after a tenth of the lease.
const DIAL_MAX: Duration = Duration::from_millis(250);

impl Cluster {
    /// Records that this node may have lost its lock. The cause may have freed the locks of healthy nodes as well.
    pub(super) fn record_broken_lock(&self) {
        *self.lock_broken_at.lock() = Some(self.clock.uptime());
    }

    pub(super) fn has_lock_broken_within(&self, span: Duration) -> bool {
        self.lock_broken_at.lock().is_some_and(|at| self.clock.uptime().saturating_sub(at) < span)
    }

    pub(super) async fn declare_crashes(&self, renewals: &Renewals) {
        // Before its first renewal, this node has no lock that would show a restart of the database.
        let has_no_lock_yet = renewals.last.iter().any(|last| last.node == self.node && last.count == 0);
        if has_no_lock_yet || renewals.unlocked.contains(&self.node) {
            self.record_broken_lock();
        }
        if renewals.unlocked.is_empty() || self.has_lock_broken_within(self.config.lease) {
            return;
        }
        let suspects = renewals.last.iter().filter(|last| renewals.unlocked.contains(&last.node));
        join_all(suspects.map(|last| self.declare_crash_if_refused(last))).await;
    }

    async fn declare_crash_if_refused(&self, last: &Renewal) {
        let view = self.view();
        // Another run of the node may have another address.
        let node = view.live_node(last.node.as_str()).filter(|node| node.incarnation == last.incarnation);
        let Some(node) = node else { return };
        let dial = self.peers.is_refused(&node.address);
        if tokio::time::timeout(DIAL_MAX.min(self.config.lease / 10), dial).await != Ok(true) {
            return;
        }
        match self.store.declare_crashed(last).await {
            Ok(true) => {
                tracing::warn!(node = %last.node, "the node has crashed; its buckets go to others");
                metrics::counter!("earlybird_cluster_nodes_lost_total").increment(1);
            }
            // It has renewed, and so has its lock again, or another node was faster.
            Ok(false) => {}
            Err(error) => tracing::debug!(%error, "cannot declare a node dead"),
        }
        self.request_refresh();
    }
}
