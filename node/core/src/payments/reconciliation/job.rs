//! `reconcile`: the job that reconciles at regular intervals.

use async_trait::async_trait;
use earlybird_engine::Timestamp;
use earlybird_persistence::{JobId, JobProgress, JobRow, OrderFilter, StoreError};
use tokio::sync::OnceCell;

use super::{Finding, ReconcileError, Reconciliation};
use crate::jobs::{Arguments, DueJob, JobKind, Step, StepError};
use crate::payments::{GatewayError, Window};
use crate::runtime::clock::millis;

/// Window of one step.
const SLICE_MS: u64 = 10 * 60 * 1_000;
/// The last minutes are left to the next run, since payments under way differ for a moment.
const SETTLED_AFTER_MS: u64 = 2 * 60 * 1_000;
const DAY_MS: u64 = 24 * 3_600 * 1_000;

/// How many runs are caught up on after a time without a node, the latest included. For more, operators have `earlybird
/// reconcile`.
const RUNS_MADE_UP: u64 = 24;

pub(crate) struct ReconciliationJob {
    reconciliation: Reconciliation,
    /// Runs that were due before it are not caught up on; in milliseconds since 1970.
    since_ms: OnceCell<u64>,
}

impl ReconciliationJob {
    pub(crate) fn new(reconciliation: Reconciliation) -> Self {
        Self { reconciliation, since_ms: OnceCell::new() }
    }

    /// There is nothing to catch up on from before the first order.
    async fn since_ms(&self, now: Timestamp) -> Result<u64, StoreError> {
        let look = async || {
            let filter = OrderFilter { oldest_first: true, ..OrderFilter::default() };
            let page = self.reconciliation.payments.store.list_orders(&filter, None, 1).await?;
            let first_ms = match page.orders.first() {
                None => now.0,
                Some(Ok(first)) => first.created_at.0.min(now.0),
                Some(Err(_damaged)) => 0,
            };
            Ok::<_, StoreError>(first_ms.saturating_sub(self.every_ms()))
        };
        self.since_ms.get_or_try_init(look).await.copied()
    }

    /// How often it is due. Each run looks back over twice that, so that what differed for a moment is seen again.
    fn every_ms(&self) -> u64 {
        millis(self.reconciliation.payments.config.reconcile_every).max(1)
    }

    fn due_at(&self, at_ms: u64) -> DueJob {
        DueJob { id: JobId::from(format!("{}-{at_ms}", self.name())), arguments: Arguments::new() }
    }
}

/// When the latest runs were due, the oldest first.
fn due_times(now: Timestamp, every_ms: u64) -> impl Iterator<Item = u64> {
    let latest = now.0 / every_ms;
    (latest.saturating_sub(RUNS_MADE_UP - 1)..=latest).map(move |run| run * every_ms)
}

/// When a run was due, which its job's name ends with.
fn due_at(job: &JobId) -> Result<u64, StepError> {
    let text = job.as_str().rsplit('-').next().unwrap_or_default();
    text.parse().map_err(|_| StepError::Fatal(format!("{} has no time in its name", job.as_str())))
}

#[async_trait]
impl JobKind for ReconciliationJob {
    fn name(&self) -> &'static str {
        "reconcile"
    }

    /// Operators use `earlybird reconcile`, which prints its findings.
    fn check(&self, _: &Arguments) -> Result<(), String> {
        Err("use the Payments service, or `earlybird reconcile`".to_owned())
    }

    async fn due_jobs(&self, now: Timestamp) -> Result<Vec<DueJob>, StoreError> {
        if !self.reconciliation.payments.has_books() {
            return Ok(Vec::new());
        }
        let since_ms = self.since_ms(now).await?;
        let due = due_times(now, self.every_ms()).filter(|at_ms| *at_ms > since_ms);
        Ok(due.map(|at_ms| self.due_at(at_ms)).collect())
    }

    async fn do_step(&self, job: &JobRow, _: &Arguments) -> Result<Step, StepError> {
        let due_at_ms = due_at(&job.job.id)?;
        let end = due_at_ms.saturating_sub(SETTLED_AFTER_MS);
        let start = end.saturating_sub(self.every_ms().saturating_mul(2));
        let ReconcileCursor { from, unanswered } = ReconcileCursor::parse(&job.progress.cursor)
            .unwrap_or(ReconcileCursor { from: start, unanswered: 0 });
        let to = end.min(from + SLICE_MS);
        if from >= to {
            return end_step(unanswered, job.progress.clone());
        }
        let window = Window { from: Timestamp(from), to: Timestamp(to) };
        let summary = self.reconciliation.reconcile_window(window, true, &|_| {}).await?;
        for finding in summary.findings {
            if finding.is_repaired {
                continue;
            }
            tracing::warn!(?finding, "an order and the provider's books differ");
            // The run before has seen it already, and could not repair it either.
            if finding.difference.kind.is_repairable() && end - to >= self.every_ms() {
                let Finding { order, payment, difference, .. } = finding;
                self.reconciliation.payments.keep_difference(order, &payment, &difference).await?;
            }
        }
        if to >= end {
            self.reconciliation.review_differences(self.reconciliation.payments.clock.now()).await?;
        }
        let mut unanswered = unanswered + summary.unanswered + summary.refused_accounts.len() as u64;
        let is_first_run_of_day = due_at_ms % DAY_MS < self.every_ms();
        if to >= end && is_first_run_of_day {
            unanswered += self.reconciliation.review_bank_refunds(Timestamp(end)).await?;
        }
        let progress = JobProgress {
            cursor: ReconcileCursor { from: to, unanswered }.encode(),
            done: job.progress.done + summary.orders,
            ..job.progress.clone()
        };
        if to >= end { end_step(unanswered, progress) } else { Ok(Step::More(progress)) }
    }
}

/// Where the next step begins, in milliseconds since 1970, and how many orders and merchant accounts could not be compared so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ReconcileCursor {
    from: u64,
    unanswered: u64,
}

impl ReconcileCursor {
    /// None before the first step.
    fn parse(text: &str) -> Option<Self> {
        let (from, unanswered) = text.split_once(' ')?;
        Some(Self { from: from.parse().ok()?, unanswered: unanswered.parse().ok()? })
    }

    fn encode(self) -> Box<str> {
        format!("{} {}", self.from, self.unanswered).into()
    }
}

/// The job succeeds only if every order was compared.
fn end_step(unanswered: u64, progress: JobProgress) -> Result<Step, StepError> {
    if unanswered == 0 {
        return Ok(Step::Done(progress));
    }
    Err(StepError::Fatal(format!(
        "the provider gave no definite answer about {unanswered} orders or merchant accounts, which the log names"
    )))
}

impl From<ReconcileError> for StepError {
    fn from(error: ReconcileError) -> Self {
        match error {
            ReconcileError::Store(error) => error.into(),
            ReconcileError::Provider(GatewayError::Declined(why)) => Self::Fatal(why),
            ReconcileError::Provider(error) => Self::Retry(error.to_string()),
            ReconcileError::TooMany(_) => Self::Fatal(error.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::node_tests::{House, held, hold, pay, provider};

    #[tokio::test(flavor = "multi_thread")]
    async fn runs_are_made_up_since_the_first_order() {
        let (_simulator, config) = provider().await;
        let house = House::new();
        let (node, shard) = house.start(&config).await;
        let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
        shard.submit_and_wait(pay(2, "ann", id, "key"), None).await.expect("the payment begins");

        let page = node.payments.store.list_orders(&OrderFilter::default(), None, 1).await.unwrap();
        let job = ReconciliationJob::new(node.reconciliation.clone());
        let first = page.orders[0].as_ref().expect("it is whole");
        let restarted_at = Timestamp(first.created_at.0 + 5 * job.every_ms());
        assert_eq!(job.due_jobs(restarted_at).await.unwrap().len(), 6);
        node.drain().await;
    }

    /// However long no node ran, what happened meanwhile is compared, up to a bound.
    #[test]
    fn runs_that_were_missed_are_due() {
        let due = |now| due_times(Timestamp(now), 1_000).collect::<Vec<_>>();
        assert_eq!(due(2_999), [0, 1_000, 2_000]);
        let day = due(100_500);
        assert_eq!((day.len(), day.first(), day.last()), (24, Some(&77_000), Some(&100_000)));
    }

    #[test]
    fn a_cursor_is_read_as_it_was_written() {
        let cursor = ReconcileCursor { from: u64::MAX, unanswered: 3 };
        assert_eq!(ReconcileCursor::parse(&cursor.encode()), Some(cursor));
        assert_eq!(ReconcileCursor::parse(""), None);
    }

    #[test]
    fn a_job_is_done_when_every_order_was_compared() {
        assert_eq!(end_step(0, JobProgress::default()), Ok(Step::Done(JobProgress::default())));
        assert!(matches!(end_step(1, JobProgress::default()), Err(StepError::Fatal(_))));
    }
}
