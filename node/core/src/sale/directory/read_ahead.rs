//! Before a bucket is handed over, the new owner reads the states of its performances from the store. During the pause only the
//! last entries are missing.
//!
//! ```text
//!  Prepare ──► newest snapshot ──► journal, page by page, almost to its end ──► kept ──bucket arrives──► last entries, active
//!                                                                                └──it does not───────► dropped
//! ```
//!
//! A written entry never changes, so a state that was read ahead may be incomplete but is never wrong. The activation replays the
//! rest of the journal, as every recovery does.

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{Bucket, PerformanceId, SaleStore};
use futures::StreamExt as _;
use hashbrown::HashMap;
use parking_lot::Mutex;
use tokio::sync::Semaphore;
use tokio::time::Instant;

use super::Directory;
use super::recovery::{RecoveredState, RecoveryError, complete_state, read_start, recover_state};
use crate::catalog::PerformanceInfo;
use crate::runtime::machine::Machine;

/// Time limit for reading the performances of a bucket ahead. Those that are not ready are loaded when the bucket arrives.
pub(crate) const READ_AHEAD_MAX: Duration = Duration::from_secs(4);
/// After this part of it a state is kept as far as it was read.
const KEEP_AFTER: Duration = Duration::from_secs(3);
/// Performances read ahead at a time. The store has more connections, which are left to buckets that have arrived already.
const CONCURRENCY: usize = 4;
/// About how many entries are read with one query. So few keep a core of the database from its commits for less than a millisecond.
const PAGE_ENTRIES: usize = 500;
/// A performance within both limits is rebuilt faster than a thread is started and scheduled.
const SMALL_ENTRIES_MAX: u64 = 100;
const SMALL_SEATS_MAX: usize = 10_000;
/// How long a state is kept for its bucket, and how many are.
const KEPT_MAX: Duration = Duration::from_secs(10);
const STATES_MAX: usize = 256;

pub(super) struct ReadAheadStates {
    /// Each with the time when it was read.
    states: Mutex<HashMap<PerformanceId, (Instant, RecoveredState)>>,
    readers: Semaphore,
}

impl Default for ReadAheadStates {
    fn default() -> Self {
        Self { states: Mutex::default(), readers: Semaphore::new(CONCURRENCY) }
    }
}

impl ReadAheadStates {
    /// Keeps a state for the activation, in place of an earlier one of the same performance.
    fn keep_state(&self, performance: &PerformanceId, state: RecoveredState) {
        let mut states = self.states.lock();
        if states.len() < STATES_MAX || states.contains_key(performance) {
            states.insert(performance.clone(), (Instant::now(), state));
        }
    }

    pub(super) fn take_state(&self, performance: &PerformanceId) -> Option<RecoveredState> {
        self.states.lock().remove(performance).map(|(_, state)| state)
    }

    /// Drops states whose bucket did not arrive.
    pub(super) fn drop_outdated(&self, machine: &Arc<dyn Machine>) {
        let outdated: Vec<_> =
            self.states.lock().extract_if(|_, (read, _)| read.elapsed() > KEPT_MAX).collect();
        if !outdated.is_empty() {
            machine.drop_in_background(Box::new(outdated));
        }
    }
}

impl Directory {
    /// Reads the states of performances whose bucket is about to be handed over to this node, and then announces the bucket.
    pub(crate) async fn read_bucket_ahead(&self, bucket: Bucket, performances: &[PerformanceId]) {
        let keep_from = Instant::now() + KEEP_AFTER;
        let reading =
            futures::stream::iter(performances).for_each_concurrent(CONCURRENCY, async |performance| {
                if let Err(error) = self.read_performance_ahead(performance, keep_from).await {
                    tracing::debug!(%performance, %error, "cannot read a performance ahead");
                }
            });
        if tokio::time::timeout(READ_AHEAD_MAX, reading).await.is_err() {
            tracing::info!(%bucket, "not all performances of a bucket could be read ahead in time");
        }
        self.announce_bucket(bucket);
    }

    /// Keeps the state of a performance that has all entries, or all that could be read until `keep_from`.
    async fn read_performance_ahead(
        &self,
        performance: &PerformanceId,
        keep_from: Instant,
    ) -> anyhow::Result<()> {
        let _one_of_few = self.ahead.readers.acquire().await?;
        let (info, heads) = tokio::try_join!(
            self.parts.catalog.performance(performance),
            self.parts.store.heads(std::slice::from_ref(performance))
        )?;
        let Some(info) = info else { return Ok(()) };
        let (machine, seed) = (self.machine(), self.machine().draw_u64());
        let is_journal_short = heads.iter().all(|(_, head)| head.0 <= SMALL_ENTRIES_MAX);
        if is_journal_short && info.layout.capacity() <= SMALL_SEATS_MAX {
            // A drain keeps all cores busy. A thread of low priority would then wait for one after each query.
            self.ahead.keep_state(performance, recover_state(&*self.parts.store, &info, seed).await?);
            return Ok(());
        }
        let reading = read_state(Arc::clone(&self.parts.store), Arc::clone(&info), seed, keep_from);
        let mut recovered = machine.run_low_priority("earlybird-read-ahead", reading).await??;
        if Instant::now() < keep_from {
            // What the activation will do. It leaves only the entries of the next moments, and connections that are ready.
            recovered = complete_state(&*self.parts.store, machine, &info, recovered).await?;
        }
        self.ahead.keep_state(performance, recovered);
        Ok(())
    }
}

/// Reads the newest snapshot and the journal behind it, until its end or until `keep_from`.
async fn read_state(
    store: Arc<dyn SaleStore>,
    info: Arc<PerformanceInfo>,
    seed: u64,
    keep_from: Instant,
) -> Result<RecoveredState, RecoveryError> {
    let mut recovered = RecoveredState::from_start(&info, &read_start(&*store, &info).await?, seed)?;
    loop {
        let page = recovered.read_next_entries(&*store, &info, PAGE_ENTRIES).await?;
        recovered.replay_entries(&page)?;
        if page.len() < PAGE_ENTRIES || Instant::now() >= keep_from {
            return Ok(recovered);
        }
    }
}
