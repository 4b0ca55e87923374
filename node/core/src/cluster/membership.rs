//! The tasks by which a node follows its cluster: it reads the view when it changes, watches the leases of the others, and
//! declares dead those that do not renew.
//!
//! The *view* says which nodes there are and which of them owns each bucket; the store has it, and each node a copy. A *run* is
//! one process of a node: a restart begins the next run under the same name.

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{NodeId, Renewal};

use super::Cluster;
use crate::runtime::clock::{interval, millis};

/// Shortest pause between two reads of the view, however often they are requested.
const REFRESH_PAUSE: Duration = Duration::from_millis(20);
/// The view is read this often even if its version is the same. A failover of the database may lose changes, and the next ones get
/// their versions.
const REFRESH_EVERY: Duration = Duration::from_secs(2);
/// Pause before a view that could not be read, or buckets that could not be claimed, are tried again.
const REFRESH_RETRY_PAUSE: Duration = Duration::from_millis(200);
/// A look at the renewals is abandoned after this part of a lease.
const LOOK_TIMEOUTS_PER_LEASE: u32 = 4;
/// How often the node looks who has renewed, and whether the view has changed; for a short lease so often within its span.
const LOOK_EVERY: Duration = Duration::from_millis(50);
const LOOKS_PER_LEASE: u32 = 8;
/// After a restart of the database, all connections of all nodes compete, and one node can take more than a short lease longer than another.
const RECONNECT_GRACE: Duration = Duration::from_secs(3);

impl Cluster {
    /// Reads the view whenever a refresh is requested, and now and then, until this run ends.
    pub(crate) async fn follow_view(self: Arc<Self>) {
        loop {
            tokio::select! {
                biased;
                () = self.run_ended.cancelled() => return,
                () = self.refresh_requested.notified() => {}
                () = tokio::time::sleep(REFRESH_EVERY) => {}
            }
            let is_done = self.refresh_view().await.unwrap_or_else(|error| {
                tracing::debug!(%error, "cannot follow the view yet");
                false
            });
            if is_done {
                // Several requests may come at once. One read serves all of them.
                tokio::time::sleep(REFRESH_PAUSE).await;
            } else {
                self.request_refresh();
                tokio::time::sleep(REFRESH_RETRY_PAUSE).await;
            }
        }
    }

    /// Looks who renews its lease, and declares dead who does not, so that others can claim its buckets.
    pub(crate) async fn watch_nodes(self: Arc<Self>) {
        if !self.has_peers() {
            return;
        }
        let mut looks = interval(LOOK_EVERY.min(self.config.lease / LOOKS_PER_LEASE));
        let mut last_look = self.clock.uptime();
        while self.run_ended.run_until_cancelled(looks.tick()).await.is_some() {
            // 1. Ask the store for the last renewals of all nodes, and for the version of the view.
            let asked = self.clock.uptime();
            let answer =
                tokio::time::timeout(self.config.lease / LOOK_TIMEOUTS_PER_LEASE, self.store.renewals())
                    .await;
            let Ok(Ok(renewals)) = answer else {
                // A broken connection may be the only sign of a quick restart of the database.
                if answer.is_ok() {
                    self.record_broken_lock();
                }
                tracing::debug!("cannot see who renews");
                continue;
            };
            if renewals.view_version != self.view_version() {
                self.request_refresh();
            }

            // 2. Forget all silences if this node could not observe them.
            //    Without the store nobody can renew, and on a machine that was asleep nobody has. After more than a third of a
            //    lease every node gets the whole span anew. The same holds while the store answers, but takes no renewal of this
            //    node either: a standby before its promotion, or a full disk.
            let is_answered_late = self.clock.uptime().saturating_sub(last_look) > self.config.lease / 3;
            if is_answered_late || self.store_contact.silence() > self.config.lease / 2 {
                self.renewals.lock().forget();
            }
            last_look = self.clock.uptime();

            // 3. Declare dead the nodes that have not renewed for the span of their lease.
            for silent in self.find_silent_nodes(renewals.last.clone(), asked) {
                self.declare_dead(&silent).await;
            }

            // 4. Do not wait that long for a node that has crashed.
            self.declare_crashes(&renewals).await;
        }
    }

    /// Records the last renewals of all live nodes, which the store was asked for at this uptime of the machine. Returns those of
    /// other nodes that are older than the node's lease.
    pub(super) fn find_silent_nodes(&self, last: Vec<Renewal>, asked: Duration) -> Vec<Renewal> {
        let mut seen = self.renewals.lock();
        seen.record(last.into_iter().map(|renewal| (renewal.node.clone(), renewal)), self.clock.uptime());
        let grace =
            if self.has_lock_broken_within(RECONNECT_GRACE) { RECONNECT_GRACE } else { Duration::ZERO };
        let is_silent =
            |renewal: &Renewal, silence| renewal.node != self.node && silence >= renewal.lease.max(grace);
        seen.all(asked)
            .filter(|(renewal, silence)| is_silent(renewal, *silence))
            .map(|(last, _)| last.clone())
            .collect()
    }

    async fn declare_dead(&self, last: &Renewal) {
        let has_crashed = self.view().nodes.iter().any(|node| node.id == last.node && node.has_crashed);
        match self.store.declare_dead(last).await {
            Ok(true) if has_crashed => self.request_refresh(),
            Ok(true) => {
                tracing::warn!(node = %last.node, "the node did not renew its lease; its buckets go to others");
                metrics::counter!("earlybird_cluster_nodes_lost_total").increment(1);
                self.request_refresh();
            }
            // It has renewed at the last moment, or another node was faster, which the next look will show.
            Ok(false) => {}
            Err(error) => tracing::debug!(%error, "cannot declare a node dead"),
        }
    }

    /// What is left of a live node's lease, in milliseconds; negative when it is over for so long. None if this node has not seen
    /// it renewed.
    pub fn lease_left_ms(&self, node: &NodeId) -> Option<i64> {
        let seen = self.renewals.lock();
        let (last, silence) = seen.unchanged_for(node, self.clock.uptime())?;
        Some(millis(last.lease) as i64 - millis(silence) as i64)
    }

    /// Whether a live node has missed renewals: half of its lease has passed.
    pub fn is_suspected(&self, node: &NodeId) -> bool {
        let seen = self.renewals.lock();
        let last = seen.unchanged_for(node, self.clock.uptime());
        last.is_some_and(|(last, silence)| silence > last.lease / 2)
    }
}
