//! Snapshots shorten recovery: only the entries after the newest one are replayed.
//!
//! The actor never pauses for a snapshot. A thread of low priority takes a copy of the state, waits until all its entries are durable, and
//! stores it. Of a performance that is not active any more, it recovers the state from the store, as an activation does.
//!
//! The hash of each state stays when its snapshot is gone. A release that replays the journal and comes to another state is found by the
//! audit.
//!
//! Each says whether something is due after its last entry. A performance that has become idle gets a last one, and then rests: no start
//! loads it until its journal has a later entry, whoever writes that.

use std::io;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use earlybird_engine::{SnapshotSource, Timestamp};
use earlybird_persistence::{AppendError, Incarnation, SaleStore, Sequence, SnapshotRow, StateHash};
use futures::FutureExt as _;
use tokio::sync::mpsc;

use super::recovery::{RecoveredState, RecoveryError, recover_state};
use crate::runtime::machine::Machine;
use crate::runtime::time::to_store;
use crate::sale::shard::SnapshotRequest;

/// Most performances that wait for a snapshot: after an upgrade from a release that knew no rest, all that have ever sold a seat. One
/// that finds the queue full asks again later.
const WAITING_MAX: usize = 65_536;
/// How long the last entries of a copy may take to be durable.
const DURABLE_WAIT_MAX: Duration = Duration::from_secs(5);
/// After each millisecond of work on a large snapshot. A low priority is not enough: the system may leave this thread a core to itself,
/// while those of the sale share the other.
const PAUSE: Duration = Duration::from_millis(5);

#[derive(Debug, thiserror::Error)]
enum SnapshotError {
    #[error(transparent)]
    Recovery(#[from] RecoveryError),
    #[error(transparent)]
    Append(#[from] AppendError),
}

/// Starts the low-priority task that makes the requested snapshots, one at a time, until the returned sender is dropped.
/// A snapshot that fails, even by a panic, is not repeated: the next is due
/// after as many entries again, and until then recovery takes longer.
///
/// # Errors
/// When the operating system cannot start a thread.
pub(crate) fn start_snapshots(
    store: Arc<dyn SaleStore>,
    machine: &Arc<dyn Machine>,
    writer: Incarnation,
) -> io::Result<mpsc::Sender<SnapshotRequest>> {
    let (sender, mut asked) = mpsc::channel::<SnapshotRequest>(WAITING_MAX);
    let own_machine = Arc::clone(machine);
    let task = async move {
        while let Some(request) = asked.recv().await {
            if request.shard.upgrade().is_some_and(|shard| shard.is_invalidated()) {
                continue;
            }
            let name = &request.performance.id;
            let made = AssertUnwindSafe(make_snapshot(&*store, &*own_machine, writer, &request));
            match made.catch_unwind().await {
                // Where another node owns the performance by now, that one makes its snapshots.
                Ok(Ok(()) | Err(SnapshotError::Append(AppendError::Fenced { .. }))) => continue,
                Ok(Err(error)) => tracing::warn!(performance = %name, %error, "no snapshot made"),
                Err(_) => tracing::error!(performance = %name, "making a snapshot panicked"),
            }
            metrics::counter!("earlybird_snapshots_failed_total").increment(1);
        }
    };
    machine.spawn_low_priority("earlybird-snapshots", Box::pin(task))?;
    Ok(sender)
}

async fn make_snapshot(
    store: &dyn SaleStore,
    machine: &dyn Machine,
    writer: Incarnation,
    request: &SnapshotRequest,
) -> Result<(), SnapshotError> {
    let count_erasures = async || store.erasures(&request.performance.id).await.map_err(RecoveryError::from);
    let before = count_erasures().await?;
    store_state(store, machine, writer, request, before).await?;
    // If a name was erased since the state was read, the store has not kept it. A large one takes seconds, and the next is far off.
    let after = count_erasures().await?;
    if after != before {
        store_state(store, machine, writer, request, after).await?;
    }
    metrics::counter!("earlybird_snapshots_total").increment(1);
    Ok(())
}

async fn store_state(
    store: &dyn SaleStore,
    machine: &dyn Machine,
    writer: Incarnation,
    request: &SnapshotRequest,
    erasures: u64,
) -> Result<(), SnapshotError> {
    let info = &request.performance;
    let (state, last_at) = match copy_durable_state(request, erasures).await {
        Some(copy) => copy,
        None => {
            let RecoveredState { mut state, last_at, .. } =
                recover_state(store, info, machine.draw_u64()).await?;
            (state.copy_for_snapshot(), last_at)
        }
    };
    let (sequence, rests, records) = (state.sequence(), !state.has_deadlines(), state.records());
    let pause = || machine.pause_thread(PAUSE);
    let body = Bytes::from(state.encode(&pause));
    let state_hash = Some(StateHash::with_pauses(&body, env!("CARGO_PKG_VERSION"), &pause));
    let row = SnapshotRow {
        performance: info.id.clone(),
        bucket: info.bucket,
        epoch: request.epoch,
        sequence: Sequence(sequence.0),
        at: to_store(last_at),
        rests,
        body,
        state_hash,
        erasures,
    };
    store.put_snapshot(&row, writer).await?;
    if let Some(shard) = request.shard.upgrade() {
        shard.set_snapshot_records(records);
    }
    Ok(())
}

/// A copy of the live state, and the time of its last entry, once that is durable.
async fn copy_durable_state(request: &SnapshotRequest, erasures: u64) -> Option<(SnapshotSource, Timestamp)> {
    let shard = request.shard.upgrade()?;
    let (state, last_at) = shard.copy_for_snapshot(erasures)?;
    shard.wait_until_durable(state.sequence(), DURABLE_WAIT_MAX).await.ok()?;
    Some((state, last_at))
}
