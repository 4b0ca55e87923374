//! Jobs: work in steps, on one node at a time.
//!
//! ```text
//! PENDING ──take──► RUNNING ──keep, keep, …──► end: SUCCEEDED, FAILED, CANCELLED
//!                      ▲  │ the lease is not renewed, or is given up
//!                      └──┘ take, from the cursor on
//! ```

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::time::Duration;

use async_trait::async_trait;
use strum::EnumString;

use crate::base::error::StoreError;
use crate::base::ids::{JobId, NodeId, UnixMillis};
use crate::base::requests::{CreateOutcome, Fingerprint, RequestId};

/// Where a job stands.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, EnumString)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub enum JobState {
    /// Nobody has begun it.
    Pending,
    /// A node is at it, or was when it went away or gave it up for a while.
    Running,
    /// It is done.
    Succeeded,
    /// It cannot be done.
    Failed,
    /// An operator stopped it.
    Cancelled,
}

/// A job to create.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NewJob {
    /// Its name, unique among jobs: what must be done once, such as a day's run, has one name.
    pub id: JobId,
    /// What kind of work it is: `a-z`, `0-9` and `-`.
    pub kind: Box<str>,
    /// What it is about, in the words of its kind.
    pub arguments: Box<str>,
    /// The request that asks for it, if one does.
    pub request: Option<(RequestId, Fingerprint)>,
    /// When it was created.
    pub created_at: UnixMillis,
}

/// How far a job has come.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct JobProgress {
    /// Where to go on, in the words of its kind; empty at the beginning.
    pub cursor: Box<str>,
    /// What is done, in the units of its kind.
    pub done: u64,
    /// What there is to do, once that is known.
    pub total: Option<u64>,
}

/// A stored job.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JobRow {
    /// What it was created with.
    pub job: NewJob,
    /// Where it stands.
    pub state: JobState,
    pub holder: Option<NodeId>,
    /// How often it was taken. Together with the holder it fences one whose lease ran out: a database that lost its last changes in a
    /// failover may count an attempt twice.
    pub attempt: u64,
    /// Until when it is the holder's, by the holder's clock.
    pub lease_until: UnixMillis,
    /// How far it has come.
    pub progress: JobProgress,
    /// What went wrong: for good, or at the last step that is being tried again.
    pub error: Option<Box<str>>,
    /// Whether an operator wants it stopped.
    pub cancel_requested: bool,
    /// When it changed last.
    pub updated_at: UnixMillis,
}

/// The last job of a page: the next page starts behind it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JobCursor {
    /// When that job was created.
    pub created_at: UnixMillis,
    pub id: JobId,
}

/// How a job ends.
#[derive(Clone, PartialEq, Eq, Debug, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum JobEnd {
    /// It is done.
    Succeeded,
    /// It cannot be done, for this reason.
    Failed(Box<str>),
    /// It was stopped.
    Cancelled,
}

impl JobRow {
    /// For how long the job is its holder's if it is not renewed, or nobody's if it was given up for a while. Both times are of the
    /// clock that wrote them, so this holds whatever the time is elsewhere.
    #[must_use]
    pub fn lease(&self) -> Duration {
        Duration::from_millis(self.lease_until.0.saturating_sub(self.updated_at.0))
    }
}

/// Jobs in the store. Times are the caller's, and every caller's clock is the store's. That may be set at any time, so it does not
/// decide whether a job has lost its holder: each node measures by its own clock for how long a job was not renewed.
#[async_trait]
pub trait JobStore: Debug + Send + Sync {
    /// Creates a job, once per id. A repetition of a request is [`CreateOutcome::Replayed`] (I8).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated. [`StoreError::Corrupt`].
    async fn create_job(&self, job: &NewJob) -> Result<CreateOutcome<JobRow>, StoreError>;

    /// The job of that id.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn job(&self, id: &JobId) -> Result<Option<JobRow>, StoreError>;

    /// Up to `limit` jobs, newest first, those behind the cursor.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_jobs(&self, after: Option<&JobCursor>, limit: usize) -> Result<Vec<JobRow>, StoreError>;

    /// The jobs that were begun and have not ended, oldest first, at most [`PAGE_ROWS_MAX`](crate::PAGE_ROWS_MAX). Without those whose
    /// rows are damaged.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn begun_jobs(&self) -> Result<Vec<JobRow>, StoreError>;

    /// How many jobs of a kind have not ended whose arguments begin so.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn count_open_jobs(&self, kind: &str, arguments_start: &str) -> Result<u64, StoreError>;

    /// Takes the job of these kinds that has waited longest and that nobody has: new, given up, or the `lapsed` one, if it was not
    /// renewed since.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may have been taken; its lease then runs out. [`StoreError::Corrupt`].
    async fn take_job(
        &self,
        kinds: &[&str],
        holder: &NodeId,
        now: UnixMillis,
        lease_until: UnixMillis,
        lapsed: Option<&JobRow>,
    ) -> Result<Option<JobRow>, StoreError>;

    /// Notes how far a job has come, and what is wrong with it just now, and keeps it until `lease_until`. None when it is
    /// no longer the holder's under this attempt: stop.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated. [`StoreError::Corrupt`].
    async fn keep_job(
        &self,
        held: &JobRow,
        now: UnixMillis,
        lease_until: UnixMillis,
    ) -> Result<Option<JobRow>, StoreError>;

    /// Ends a job. Returns whether it was still the holder's under this attempt.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn end_job(&self, held: &JobRow, end: &JobEnd, now: UnixMillis) -> Result<bool, StoreError>;

    /// Gives up the lease: from `until` on any node may go on. If a node is named, the job is its own from now on, and whoever goes on has to
    /// name it as lapsed. Notes what is wrong with the job just now.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; the lease then runs out.
    async fn yield_job(
        &self,
        held: &JobRow,
        to: Option<&NodeId>,
        until: UnixMillis,
        now: UnixMillis,
    ) -> Result<(), StoreError>;

    /// Stops a job: at once if nobody has begun it, else when its holder hears of it. Returns the job; none when there is
    /// none. One that has ended stays as it is.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated. [`StoreError::Corrupt`].
    async fn cancel_job(&self, id: &JobId, now: UnixMillis) -> Result<Option<JobRow>, StoreError>;

    /// Forgets up to `limit` jobs that ended at `before` or earlier. Returns how many.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn prune_jobs(&self, before: UnixMillis, limit: usize) -> Result<u64, StoreError>;
}

/// The arguments that name people: one, or several with a line for each.
const PEOPLE: [&str; 2] = ["buyer", "members"];

/// The arguments of a job, with another name for a buyer.
pub(crate) fn rename_in_arguments(arguments: &str, buyer: &str, name: &str) -> String {
    let Ok(mut named) = serde_json::from_str::<BTreeMap<String, String>>(arguments) else {
        return arguments.to_owned();
    };
    for people in PEOPLE {
        if let Some(people) = named.get_mut(people) {
            let renamed = people.split('\n').map(|person| if person == buyer { name } else { person });
            *people = renamed.collect::<Vec<_>>().join("\n");
        }
    }
    serde_json::to_string(&named).expect("texts are JSON")
}

/// A text as it stands in arguments.
pub(crate) fn write_in_json(text: &str) -> String {
    let quoted = serde_json::Value::from(text).to_string();
    quoted[1..quoted.len() - 1].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_people_get_another_name() {
        let arguments =
            |members: &str| serde_json::json!({ "campaign": "the \"boss\"", "members": members }).to_string();
        let before = arguments("ann\nthe \"boss\"\nben");
        assert!(before.contains(&write_in_json("the \"boss\"")));
        assert_eq!(rename_in_arguments(&before, "the \"boss\"", "X"), arguments("ann\nX\nben"));
        assert_eq!(rename_in_arguments("damaged", "damaged", "X"), "damaged");
    }
}
