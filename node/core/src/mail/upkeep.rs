//! Measures the backlog, and deletes old rows.

use std::time::Duration;

use earlybird_persistence::{StoreError, UnixMillis};

use super::Mail;
use super::sign_in_limits::COUNTED_FOR;
use crate::runtime::clock::interval;
use crate::runtime::time::to_store;

const MEASURE_EVERY: Duration = Duration::from_secs(5);
const ROUNDS_PER_PRUNING: u64 = 12;
const KEPT_FOR_MS: u64 = 30 * 86_400_000;
const PRUNED_AT_ONCE_MAX: usize = 5_000;

impl Mail {
    pub(super) async fn keep_tidy(&self) {
        let mut rounds = interval(MEASURE_EVERY);
        for round in (0..ROUNDS_PER_PRUNING).cycle() {
            rounds.tick().await;
            if let Err(error) = self.tidy_once(round == 0).await {
                tracing::debug!(%error, "cannot measure the mail queue");
            }
        }
    }

    /// One node reports the backlog of the cluster, and the others report 0.
    async fn tidy_once(&self, prunes: bool) -> Result<(), StoreError> {
        let (store, now, is_postmaster) =
            (&self.parts.store, to_store(self.parts.clock.now()), self.is_postmaster());
        let (waiting, oldest) = if is_postmaster { store.mail_backlog(now).await? } else { (0, None) };
        metrics::gauge!("earlybird_mail_waiting").set(waiting as f64);
        metrics::gauge!("earlybird_mail_oldest_seconds")
            .set(oldest.map_or(0, |at| now.0.saturating_sub(at.0)) as f64 / 1e3);
        self.code_queue.measure(&**store, now).await?;
        if is_postmaster && prunes {
            store
                .prune_sign_ins(
                    UnixMillis(now.0.saturating_sub(COUNTED_FOR.0)),
                    UnixMillis(now.0.saturating_sub(KEPT_FOR_MS)),
                )
                .await?;
            store.prune_mail(UnixMillis(now.0.saturating_sub(KEPT_FOR_MS)), PRUNED_AT_ONCE_MAX).await?;
        }
        Ok(())
    }
}
