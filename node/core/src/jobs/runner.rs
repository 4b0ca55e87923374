//! The loop that looks for jobs, and the loop that runs the steps of one.

use std::collections::HashSet;
use std::panic::AssertUnwindSafe;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use earlybird_cluster::bucket_of;
use earlybird_persistence::{
    Bucket, ClusterView, JobEnd, JobId, JobRow, NodeId, NodeRow, NodeState, PerformanceId,
};
use futures::FutureExt as _;
use futures::future::maybe_done;
use metrics::Gauge;

use super::{Arguments, JobKind, Jobs, Step, StepError, decode_arguments};
use crate::config::JobsConfig;
use crate::runtime::last_changes::LastChanges;

/// Pause after the first failure of a step. After further ones it is a third of the lease.
const RETRY_AFTER: Duration = Duration::from_millis(200);
/// Steps after which a job gives up its slot if all are taken. The job that has waited longest gets it.
const TURN_STEPS: u32 = 16;
/// Ids of due jobs that are remembered as created, so that not every poll goes to the store. When full, the list is emptied.
const KNOWN_MAX: usize = 10_000;

impl Jobs {
    /// Creates the jobs that are due, and runs jobs, until the node drains. Dropped before, it leaves its jobs as a crash
    /// does.
    pub async fn run(self: Arc<Self>) {
        let mut known = HashSet::new();
        let mut seen = LastChanges::default();
        let _abandoned = AbandonOnDrop(&self);
        loop {
            self.create_due_jobs(&mut known).await;
            while self.take_next_job(&self.list_kinds(), &mut seen).await {}
            tokio::select! {
                biased;
                () = self.stopping.cancelled() => return,
                () = self.wake_up.notified() => {}
                () = tokio::time::sleep(self.config.poll_every) => {}
            }
        }
    }

    async fn create_due_jobs(&self, known: &mut HashSet<JobId>) {
        let kinds = self.kinds.read().clone();
        for (name, kind) in kinds {
            let due = match kind.due_jobs(self.clock.now()).await {
                Ok(due) => due,
                Err(error) => {
                    tracing::debug!(%error, kind = name, "cannot look at the calendar");
                    continue;
                }
            };
            for due in due {
                if known.contains(&due.id) {
                    continue;
                }
                match self.create_once(due.id.clone(), name, &due.arguments).await {
                    Ok(()) => {
                        if known.len() >= KNOWN_MAX {
                            known.clear();
                        }
                        known.insert(due.id);
                    }
                    Err(error) => tracing::debug!(%error, kind = name, "cannot create a job that is due"),
                }
            }
        }
    }

    /// Takes a job from the store and runs it, if a slot is free. Returns whether there may be another.
    async fn take_next_job(self: &Arc<Self>, kinds: &[&str], seen: &mut LastChanges<JobId, JobRow>) -> bool {
        if self.stopping.is_cancelled() {
            return false;
        }
        let Ok(slot) = Arc::clone(&self.slots).try_acquire_owned() else { return false };
        let lapsed = self.find_lapsed_job(kinds, seen).await;
        let (now, lease_until) = (self.now(), self.time_after(self.config.lease));
        let taken = self.store.take_job(kinds, &self.node, now, lease_until, lapsed.as_ref()).await;
        let held = match taken {
            Ok(Some(held)) => held,
            Ok(None) => return false,
            Err(error) => {
                tracing::debug!(%error, "cannot look for a job");
                return false;
            }
        };
        let has_lapsed = lapsed.is_some_and(|row| row.job.id == held.job.id);
        tracing::debug!(job = %held.job.id, has_lapsed, "took a job");
        let jobs = Arc::clone(self);
        self.running.spawn(async move {
            let _slot = slot;
            let _running = RunningGauge::increment();
            tokio::select! {
                biased;
                () = jobs.abandoned.cancelled() => {}
                () = jobs.run_job(held) => {}
            }
            jobs.wake_up.notify_one();
        });
        true
    }

    /// The job of these kinds that was not renewed for the longest time, if that is longer than its lease. `seen` has the jobs as they
    /// were at the last look.
    async fn find_lapsed_job(&self, kinds: &[&str], seen: &mut LastChanges<JobId, JobRow>) -> Option<JobRow> {
        let Ok(begun) = self.store.begun_jobs().await else {
            // Nobody can renew while the store does not answer. Afterwards everybody gets the whole span anew.
            seen.forget();
            return None;
        };
        // Of other kinds only another release can do the steps.
        let begun = begun.into_iter().filter(|row| kinds.contains(&&*row.job.kind));
        seen.record(begun.map(|row| (row.job.id.clone(), row)), self.clock.uptime());
        let lapsed =
            seen.all(self.clock.uptime()).filter(|(row, unchanged)| *unchanged >= self.lease_of(row));
        lapsed.max_by_key(|(_, unchanged)| *unchanged).map(|(row, _)| row.clone())
    }

    /// For how long this node leaves a job to its holder that is not renewed. One that was passed on to a node has no lease yet: that node
    /// takes it at once, and the others if it does not.
    fn lease_of(&self, row: &JobRow) -> Duration {
        let is_for_another = row.holder.as_ref().is_some_and(|holder| *holder != self.node);
        if is_for_another && row.lease().is_zero() { self.config.lease } else { row.lease() }
    }

    async fn run_job(&self, mut held: JobRow) {
        let id = held.job.id.clone();
        tracing::info!(job = %id, attempt = held.attempt, cursor = %held.progress.cursor, "a job begins");
        let Some(kind) = self.find_kind(&held.job.kind) else { return };
        let Some(end) = self.do_steps(&*kind, &mut held).await else { return };
        match &end {
            JobEnd::Failed(why) => tracing::error!(job = %id, why, "a job failed"),
            JobEnd::Succeeded | JobEnd::Cancelled => {
                tracing::info!(job = %id, done = held.progress.done, ?end, "a job ended");
            }
        }
        metrics::counter!("earlybird_jobs_ended_total", "outcome" => <&str>::from(&end)).increment(1);
        // If this fails, a node takes the job again when the lease is over, and ends it.
        if let Err(error) = self.store.end_job(&held, &end, self.now()).await {
            tracing::warn!(%error, job = %id, "cannot note the end of a job");
        }
    }

    /// Does steps until the job has ended. Returns none when this node lost or released the job.
    async fn do_steps(&self, kind: &dyn JobKind, held: &mut JobRow) -> Option<JobEnd> {
        let mut steps_done = 0;
        loop {
            if held.cancel_requested {
                return Some(JobEnd::Cancelled);
            }
            let is_turn_over = steps_done >= TURN_STEPS && self.slots.available_permits() == 0;
            if is_turn_over || self.stopping.is_cancelled() {
                self.release_job(held, None, Duration::ZERO).await;
                return None;
            }
            // Read anew for each step: a person who was erased meanwhile has an alias in them.
            let step = match decode_arguments(&held.job.arguments) {
                Ok(arguments) => self.do_step_and_renew(kind, held, &arguments).await?,
                Err(error) => Err(error),
            };
            let mut is_done = false;
            match step {
                Ok(Step::More(progress)) => held.progress = progress,
                Ok(Step::Done(progress)) => {
                    held.progress = progress;
                    is_done = true;
                }
                Err(StepError::Fatal(why)) => return Some(JobEnd::Failed(why.into())),
                Err(StepError::NotOwner(performance)) => {
                    match self.find_owner(&performance).await {
                        Some(owner) => self.release_job(held, Some(&owner), Duration::ZERO).await,
                        None => self.release_job(held, None, RETRY_AFTER).await,
                    }
                    return None;
                }
                Err(StepError::Retry(why)) => {
                    // A cancellation waits for weeks with one cause, until its last customer has collected the cash.
                    if held.error.as_deref() != Some(&*why) {
                        tracing::warn!(job = %held.job.id, why, "a step of a job failed; it is tried again");
                    }
                    // Release the slot, so that a job which fails for hours does not keep others waiting.
                    let is_first = held.error.replace(why.into()).is_none();
                    let pause = if is_first { RETRY_AFTER } else { renew_after(&self.config) };
                    self.release_job(held, None, pause).await;
                    return None;
                }
            }
            held.error = None;
            steps_done += 1;
            self.store_progress(held).await?;
            if is_done {
                return Some(JobEnd::Succeeded);
            }
        }
    }

    /// The node that owns a performance, unless that is this one, or one that will not go on with a job.
    async fn find_owner(&self, performance: &PerformanceId) -> Option<NodeId> {
        let bucket = Bucket::new(bucket_of(performance.as_str()))?;
        let ClusterView { nodes, owners, .. } = self.store.view().await.ok()?;
        let owner = owners.into_iter().find(|owner| owner.bucket == bucket && owner.node != self.node)?;
        let is_owner = |node: &NodeRow| node.id == owner.node && node.incarnation == owner.incarnation;
        let node = nodes.into_iter().find(|node| is_owner(node) && node.state == NodeState::Active)?;
        Some(node.id)
    }

    /// Releases the lease of a job. Any node may take it again after the pause, or the one that it is passed on to.
    async fn release_job(&self, held: &JobRow, to: Option<&NodeId>, pause: Duration) {
        let until = self.time_after(pause);
        // If this fails, the job can be taken again when its lease is over.
        if let Err(error) = self.store.yield_job(held, to, until, self.now()).await {
            tracing::debug!(%error, job = %held.job.id, "cannot give up a job");
        }
    }

    /// Does one step, and renews the lease meanwhile. Returns none when the lease is lost.
    async fn do_step_and_renew(
        &self,
        kind: &dyn JobKind,
        held: &mut JobRow,
        arguments: &Arguments,
    ) -> Option<Result<Step, StepError>> {
        let before = held.clone();
        let mut step = pin!(maybe_done(AssertUnwindSafe(kind.do_step(&before, arguments)).catch_unwind()));
        loop {
            tokio::select! {
                // The timer comes first, so that a busy step cannot starve the renewal.
                biased;
                () = tokio::time::sleep(renew_after(&self.config)) => {}
                () = &mut step => break,
            }
            // The step goes on during the renewal, because it may have SQLite's only connection.
            let mut renewal = pin!(self.store_progress(held));
            tokio::select! {
                biased;
                kept = &mut renewal => kept?,
                () = &mut step => renewal.await?,
            }
        }
        let panicked = |_| Err(StepError::Fatal("the step panicked; see the log".to_owned()));
        Some(step.take_output()?.unwrap_or_else(panicked))
    }

    /// Stores the progress and renews the lease. Returns none when another node has the job, or may have it because the
    /// lease is over and the store does not answer.
    async fn store_progress(&self, held: &mut JobRow) -> Option<()> {
        match self.store.keep_job(held, self.now(), self.time_after(self.config.lease)).await {
            Ok(Some(kept)) => *held = kept,
            Ok(None) => {
                tracing::warn!(job = %held.job.id, "another node has the job now");
                return None;
            }
            Err(error) => {
                tracing::debug!(%error, job = %held.job.id, "cannot keep a job");
                if self.now() >= held.lease_until {
                    return None;
                }
            }
        }
        Some(())
    }
}

fn renew_after(config: &JobsConfig) -> Duration {
    config.lease / 3
}

/// Ends the running jobs when the loop is dropped: as tasks of their own they would go on.
struct AbandonOnDrop<'a>(&'a Jobs);

impl Drop for AbandonOnDrop<'_> {
    fn drop(&mut self) {
        // In a drain the loop ends first, and the steps under way are to be finished.
        if !self.0.stopping.is_cancelled() {
            self.0.abandoned.cancel();
        }
    }
}

/// Counts a running job until it is dropped.
struct RunningGauge(Gauge);

impl RunningGauge {
    fn increment() -> Self {
        let gauge = metrics::gauge!("earlybird_jobs_running");
        gauge.increment(1.0);
        Self(gauge)
    }
}

impl Drop for RunningGauge {
    fn drop(&mut self) {
        self.0.decrement(1.0);
    }
}
