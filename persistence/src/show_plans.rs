//! What `ApplyShow` stores: the plan of each open job, each organiser's last job, and the values of applied files.

use std::fmt::Debug;

use async_trait::async_trait;
use bytes::Bytes;

use crate::base::error::StoreError;
use crate::base::ids::JobId;
use crate::base::requests::CreateOutcome;
use crate::jobs::{JobRow, NewJob};

/// The values that a sale file last stated for one resource.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AppliedFileRow {
    /// The name of the resource, such as `performances/carmen`.
    pub name: Box<str>,
    /// Opaque to the store.
    pub body: Bytes,
}

/// The newest job of `ApplyShow` of an organiser.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LastShowJob {
    /// The job, which may have been purged.
    pub id: JobId,
    /// Whether the job is pending or running.
    pub is_open: bool,
}

/// The result of [`ShowPlanStore::create_show_job`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ShowJobOutcome {
    /// The job and its plan were stored.
    Created,
    /// The same request created this job before.
    Replayed(JobRow),
    /// The request id belongs to another request.
    RequestIdReused,
    /// The organiser's last job is open, or is not the one that the plan follows.
    Outdated,
}

impl ShowJobOutcome {
    /// Converts the outcome of inserting the job's row.
    pub(crate) fn of_job(outcome: CreateOutcome<JobRow>) -> Result<Self, StoreError> {
        match outcome {
            CreateOutcome::Created => Ok(Self::Created),
            CreateOutcome::Replayed(row) => Ok(Self::Replayed(row)),
            CreateOutcome::RequestIdReused => Ok(Self::RequestIdReused),
            CreateOutcome::AlreadyExists => Err(StoreError::Invalid { what: "the job's id is taken".into() }),
        }
    }
}

/// The tables of `ApplyShow`. The house is the organiser with an empty name.
#[async_trait]
pub trait ShowPlanStore: Debug + Send + Sync {
    /// The rows of those resources that have one, in any order.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn applied_files(&self, names: &[String]) -> Result<Vec<AppliedFileRow>, StoreError>;

    /// Adds or replaces the rows in one transaction. Of two rows with one name, the later one counts.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn put_applied_files(&self, rows: &[AppliedFileRow]) -> Result<(), StoreError>;

    /// The organiser's newest job, if the organiser has ever had one.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn last_show_job(&self, organiser: &str) -> Result<Option<LastShowJob>, StoreError>;

    /// Stores a job with the parts of its plan, if the organiser's last job is still `after` and has ended. The plan
    /// contains access codes, so the transaction that ends the job deletes it.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: repeat it with the same request id. [`StoreError::Invalid`] if another request has
    /// taken the job's id. [`StoreError::Corrupt`].
    async fn create_show_job(
        &self,
        job: &NewJob,
        organiser: &str,
        after: Option<&JobId>,
        parts: &[Bytes],
    ) -> Result<ShowJobOutcome, StoreError>;

    /// One part of an open job's plan. The first part has the index 0.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn show_plan_part(&self, job: &JobId, index: u32) -> Result<Option<Bytes>, StoreError>;
}
