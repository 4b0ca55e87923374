//! Renews this node's lease. The task has its own thread and connection, so the load of a sale cannot delay it.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use earlybird_persistence::StoreError;

use super::Cluster;
use crate::runtime::clock::interval;

const RENEWALS_PER_LEASE: u32 = 6;
/// Longest pause after a failed renewal, so that the lease is renewed soon after the store comes back.
const RETRY_PAUSE_MAX: Duration = Duration::from_millis(100);

impl Cluster {
    /// Renews the lease until this run ends. A renewal without an answer is abandoned with its connection after half a lease, which
    /// leaves a third of the lease for the next one.
    pub(crate) async fn keep_lease(self: Arc<Self>) {
        let every = self.config.lease / RENEWALS_PER_LEASE;
        let mut renewals = interval(every);
        while self.run_ended.run_until_cancelled(renewals.tick()).await.is_some() {
            match tokio::time::timeout(self.config.lease / 2, self.renew_lease()).await {
                Ok(Ok(is_valid)) => {
                    self.store_contact.record_contact();
                    if !is_valid {
                        renewals.reset_after(RETRY_PAUSE_MAX.min(every));
                    }
                }
                missed => {
                    if let Ok(Err(StoreError::Unavailable { source })) = &missed
                        && let Some(error) = source.disk_error()
                    {
                        self.store_contact.record_renewal_error(error);
                    }
                    self.record_broken_lock();
                    metrics::counter!("earlybird_cluster_lease_failures_total").increment(1);
                    tracing::debug!(error = ?missed.map(Result::err), "the store does not answer");
                    renewals.reset_after(RETRY_PAUSE_MAX.min(every));
                }
            }
            metrics::gauge!("earlybird_store_silence_seconds")
                .set(self.store_contact.silence().as_secs_f64());
        }
    }

    /// Returns whether the lease was extended.
    async fn renew_lease(&self) -> Result<bool, StoreError> {
        let sent = self.clock.uptime();
        let Some(version) = self.store.renew(&self.node, self.incarnation, self.config.lease).await? else {
            // The node may have left by itself while this renewal was on its way.
            if !self.run_ended.is_cancelled() {
                self.end_run();
            }
            return Ok(false);
        };
        // The promoted database may have forgotten that another node owned this node's buckets in between.
        let is_reloaded = self.store.promotions() == self.followed_promotions.load(Ordering::Acquire);
        if is_reloaded {
            self.lease.record_renewal(sent, self.config.lease);
        }
        if !is_reloaded || version != self.view_version() {
            self.request_refresh();
        }
        Ok(is_reloaded)
    }

    /// Ends this run: other nodes, or the next run of this one, may own its buckets.
    fn end_run(&self) {
        tracing::error!(
            node = %self.node,
            incarnation = %self.incarnation,
            "this run of the node is over: it was declared dead, or another process runs under its name"
        );
        self.lease.expire_now();
        if let Some(directory) = self.directory() {
            directory.drop_buckets(&directory.owned_buckets());
        }
        self.run_ended.cancel();
    }
}
