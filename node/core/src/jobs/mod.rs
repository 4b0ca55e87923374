//! Jobs: long work in steps, each job on one node at a time.
//!
//! ```text
//!  calendar ──due──┐
//!  operator ──start┴─► row in the store ──take a lease──► step ──store progress, renew the lease──► step … ──► end
//!                                            ▲              │ crash, lost lease, or a step that is to be retried
//!                                            └──────────────┘ the next node goes on from the stored cursor
//! ```
//!
//! A step that only the owner of a performance can do passes the job on to that node.
//!
//! Invariant: a step that runs twice has the effect of one. That can happen when a slow node loses its lease during a step.
//! The lease only avoids double work; correctness does not depend on it.

mod kind;
mod runner;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{
    Cause, CreateOutcome, Fingerprint, JobId, JobRow, JobRunnerStore, NewJob, NodeId, RequestId, StoreError,
    UnixMillis,
};
use parking_lot::RwLock;
use tokio::sync::{Notify, Semaphore};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

pub use kind::decode_arguments;
pub use kind::{Arguments, DueJob, JobKind, Step, StepError};
pub(crate) use kind::{expect_arguments, required_argument};

use crate::config::JobsConfig;
use crate::runtime::clock::{Clock, millis};
use crate::runtime::time::to_store;

#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error("there is no job of that kind; there are {}", known.join(", "))]
    UnknownKind { known: Vec<&'static str> },
    /// An argument is missing or wrong.
    #[error("{0}")]
    Arguments(String),
    #[error("the request id was used before for another request")]
    RequestIdReused,
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// The id of the job that a request starts.
fn name_job(kind: &str, request: RequestId) -> JobId {
    format!("{kind}-{}", uuid::Uuid::from_bytes(request.0)).into()
}

pub struct Jobs {
    store: Arc<dyn JobRunnerStore>,
    clock: Arc<Clock>,
    node: NodeId,
    config: JobsConfig,
    kinds: RwLock<BTreeMap<&'static str, Arc<dyn JobKind>>>,
    slots: Arc<Semaphore>,
    /// Notified when a job was created or a slot became free.
    wake_up: Notify,
    /// Cancelled by a drain: no further step begins.
    stopping: CancellationToken,
    /// Cancelled when the node's loop is dropped: steps under way are dropped too.
    abandoned: CancellationToken,
    running: TaskTracker,
}

impl Jobs {
    /// Nothing runs before [`Jobs::run`].
    #[must_use]
    pub fn new(
        node: NodeId,
        store: Arc<dyn JobRunnerStore>,
        clock: Arc<Clock>,
        config: JobsConfig,
        kinds: Vec<Arc<dyn JobKind>>,
    ) -> Arc<Self> {
        let slots = Arc::new(Semaphore::new(config.running_max.max(1)));
        let kinds = RwLock::new(kinds.into_iter().map(|kind| (kind.name(), kind)).collect());
        Arc::new(Self {
            store,
            clock,
            node,
            config,
            kinds,
            slots,
            wake_up: Notify::new(),
            stopping: CancellationToken::new(),
            abandoned: CancellationToken::new(),
            running: TaskTracker::new(),
        })
    }

    /// Adds a kind whose steps need more than the core, such as the rules of the API.
    pub fn add_kind(&self, kind: Arc<dyn JobKind>) {
        self.kinds.write().insert(kind.name(), kind);
        self.wake_up.notify_one();
    }

    fn find_kind(&self, name: &str) -> Option<Arc<dyn JobKind>> {
        self.kinds.read().get(name).cloned()
    }

    fn list_kinds(&self) -> Vec<&'static str> {
        self.kinds.read().keys().copied().collect()
    }

    /// The job that a request starts, for a caller who stores it together with other rows, and then calls
    /// [`Jobs::announce`].
    #[must_use]
    pub fn describe_job(
        &self,
        kind: &str,
        arguments: &Arguments,
        request: (RequestId, Fingerprint),
    ) -> NewJob {
        NewJob {
            id: name_job(kind, request.0),
            kind: kind.into(),
            arguments: kind::encode_arguments(arguments),
            request: Some(request),
            created_at: self.now(),
        }
    }

    /// Has this node take a job that was just stored, and returns it.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn announce(&self, id: &JobId) -> Result<JobRow, StoreError> {
        self.wake_up.notify_one();
        self.read_created(id).await
    }

    async fn read_created(&self, id: &JobId) -> Result<JobRow, StoreError> {
        // A failover of the database can lose the new row. A retry creates it again.
        self.store.job(id).await?.ok_or(StoreError::Unavailable { source: Cause::RolledBack })
    }

    /// The job that this request has started before.
    ///
    /// # Errors
    /// The store does not answer, or another request had this id.
    pub async fn find_started(
        &self,
        kind: &str,
        request: (RequestId, Fingerprint),
    ) -> Result<Option<JobRow>, StartError> {
        match self.store.job(&name_job(kind, request.0)).await? {
            Some(row) if row.job.request != Some(request) => Err(StartError::RequestIdReused),
            found => Ok(found),
        }
    }

    /// Creates a job for an operator, once for each request id (I8).
    ///
    /// # Errors
    /// See [`StartError`].
    pub async fn start(
        &self,
        kind: &str,
        arguments: &Arguments,
        request: (RequestId, Fingerprint),
    ) -> Result<JobRow, StartError> {
        self.start_by("", kind, arguments, request).await
    }

    /// Creates a job in the name of the operator, which is empty while nobody is asked for a token.
    ///
    /// # Errors
    /// See [`StartError`].
    pub async fn start_by(
        &self,
        by: &str,
        kind: &str,
        arguments: &Arguments,
        request: (RequestId, Fingerprint),
    ) -> Result<JobRow, StartError> {
        let kind =
            self.find_kind(kind).ok_or_else(|| StartError::UnknownKind { known: self.list_kinds() })?;
        let name = kind.name();
        kind.check(arguments).map_err(StartError::Arguments)?;
        let mut arguments = arguments.clone();
        kind.add_starter(&mut arguments, by);
        let id = name_job(name, request.0);
        match self.create_job(id.clone(), name, &arguments, Some(request)).await? {
            CreateOutcome::Created => Ok(self.read_created(&id).await?),
            CreateOutcome::Replayed(row) => Ok(row),
            CreateOutcome::RequestIdReused | CreateOutcome::AlreadyExists => Err(StartError::RequestIdReused),
        }
    }

    /// Creates a job unless there is one of that id.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn create_once(
        &self,
        id: JobId,
        kind: &'static str,
        arguments: &Arguments,
    ) -> Result<(), StoreError> {
        self.create_job(id, kind, arguments, None).await.map(drop)
    }

    async fn create_job(
        &self,
        id: JobId,
        kind: &str,
        arguments: &Arguments,
        request: Option<(RequestId, Fingerprint)>,
    ) -> Result<CreateOutcome<JobRow>, StoreError> {
        let job = NewJob {
            id,
            kind: kind.into(),
            arguments: kind::encode_arguments(arguments),
            request,
            created_at: self.now(),
        };
        let outcome = self.store.create_job(&job).await?;
        if outcome == CreateOutcome::Created {
            tracing::info!(job = %job.id, "a job was created");
            self.wake_up.notify_one();
        }
        Ok(outcome)
    }

    /// Counts the jobs of a kind that have not ended, and whose argument begins with `prefix`. It must be their first one by name, since
    /// the store compares only the beginning of the encoded arguments.
    pub async fn count_open_jobs(&self, kind: &str, argument: &str, prefix: &str) -> Result<u64, StoreError> {
        let encoded = kind::encode_arguments(&[(argument.to_owned(), prefix.to_owned())].into());
        self.store.count_open_jobs(kind, encoded.trim_end_matches("\"}")).await
    }

    /// Whether a request has started a job of this kind already.
    pub async fn has_started(&self, kind: &str, request: RequestId) -> Result<bool, StoreError> {
        Ok(self.store.job(&name_job(kind, request)).await?.is_some())
    }

    /// Reads a job; none when there is none of that id.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn get(&self, id: &JobId) -> Result<Option<JobRow>, StoreError> {
        self.store.job(id).await
    }

    /// Stops a job after its present step. Returns none when there is no such job.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn cancel_job(&self, id: &JobId) -> Result<Option<JobRow>, StoreError> {
        self.store.cancel_job(id, self.now()).await
    }

    /// Begins no further step, waits for those under way, and releases the leases.
    pub async fn drain(&self) {
        self.stopping.cancel();
        self.running.close();
        self.running.wait().await;
    }

    fn now(&self) -> UnixMillis {
        to_store(self.clock.now())
    }

    fn time_after(&self, span: Duration) -> UnixMillis {
        UnixMillis(self.now().0.saturating_add(millis(span)))
    }
}

#[cfg(test)]
#[path = "jobs_tests.rs"]
mod tests;
