//! `coupon-expiry`: the job that expires coupons, and gives back those that were reserved for a payment that never began.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use earlybird_engine::Timestamp;
use earlybird_persistence::{CouponExpiryStore, JobId, JobProgress, JobRow, StoreError, UnixMillis};

use crate::config::CouponsConfig;
use crate::jobs::{Arguments, DueJob, JobKind, Step, StepError, expect_arguments};
use crate::runtime::clock::{Clock, millis};
use crate::runtime::time::to_store;

/// How long ended jobs are kept.
const JOBS_KEPT: Duration = Duration::from_secs(30 * 86_400);

pub(crate) struct CouponExpiryJob {
    pub store: Arc<dyn CouponExpiryStore>,
    pub clock: Arc<Clock>,
    /// `reserved_for_max` may be short: a payment begins within seconds of the reservation of its coupon, or never.
    pub config: CouponsConfig,
    /// Coupons of one step.
    pub(crate) chunk_rows: usize,
}

#[async_trait]
impl JobKind for CouponExpiryJob {
    fn name(&self) -> &'static str {
        "coupon-expiry"
    }

    fn check(&self, arguments: &Arguments) -> Result<(), String> {
        expect_arguments(arguments, &[])
    }

    async fn due_jobs(&self, now: Timestamp) -> Result<Vec<DueJob>, StoreError> {
        let every_ms = millis(self.config.expiry_every).max(1);
        let id = JobId::from(format!("{}-{}", self.name(), now.0 / every_ms * every_ms));
        Ok(vec![DueJob { id, arguments: Arguments::new() }])
    }

    /// There is no cursor: coupons that were expired or given back are not found again, so steps go on until none is left.
    async fn do_step(&self, job: &JobRow, _: &Arguments) -> Result<Step, StepError> {
        let now = to_store(self.clock.now());
        let before = |span: Duration| UnixMillis(now.0.saturating_sub(millis(span)));
        // Reservations first, so that a coupon which has expired meanwhile ends in the same run.
        let reserved_before = before(self.config.reserved_for_max);
        let given_back = self.store.give_back_stale_coupons(reserved_before, self.chunk_rows).await?;
        let expired = self.store.expire_coupons(now, self.chunk_rows, &job.job.id.as_cause()).await?;
        let pruned = self.store.prune_jobs(before(JOBS_KEPT), self.chunk_rows).await?;
        tracing::debug!(given_back, expired, "tidied coupons");
        let done = job.progress.done + given_back + expired;
        let progress = JobProgress { done, ..job.progress.clone() };
        let is_more = [given_back, expired, pruned].iter().any(|rows| *rows >= self.chunk_rows as u64);
        Ok(if is_more { Step::More(progress) } else { Step::Done(progress) })
    }
}
