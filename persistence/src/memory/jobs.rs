//! Jobs.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use async_trait::async_trait;

use crate::base::columns::PAGE_ROWS_MAX;
use crate::base::error::StoreError;
use crate::base::ids::{JobId, NodeId, UnixMillis};
use crate::base::requests::CreateOutcome;
use crate::jobs::{JobCursor, JobEnd, JobProgress, JobRow, JobState, JobStore, NewJob};

use super::MemoryStore;
use super::pages::take_sorted_page;

pub(super) fn is_open(row: &JobRow) -> bool {
    matches!(row.state, JobState::Pending | JobState::Running)
}

fn creation_of(row: &JobRow) -> (UnixMillis, &JobId) {
    (row.job.created_at, &row.job.id)
}

/// The stored job, if it still has the holder and the attempt of `held`.
fn find_held<'a>(jobs: &'a mut BTreeMap<JobId, JobRow>, held: &JobRow) -> Option<&'a mut JobRow> {
    let row = jobs.get_mut(&held.job.id).filter(|row| row.state == JobState::Running)?;
    (row.holder.is_some() && row.holder == held.holder && row.attempt == held.attempt).then_some(row)
}

/// The outcome of a creation whose request id or name is taken. `None` if both are free.
pub(super) fn find_clash(jobs: &BTreeMap<JobId, JobRow>, new: &NewJob) -> Option<CreateOutcome<JobRow>> {
    if let Some((request, fingerprint)) = new.request
        && let Some(row) = jobs.values().find(|row| row.job.request.is_some_and(|(id, _)| id == request))
    {
        let same = [fingerprint, fingerprint.shortened()].map(|fingerprint| Some((request, fingerprint)));
        let is_same = same.contains(&row.job.request);
        return Some(if is_same {
            CreateOutcome::Replayed(row.clone())
        } else {
            CreateOutcome::RequestIdReused
        });
    }
    jobs.contains_key(&new.id).then_some(CreateOutcome::AlreadyExists)
}

pub(super) fn insert_job(jobs: &mut BTreeMap<JobId, JobRow>, new: &NewJob) {
    let row = JobRow {
        job: new.clone(),
        state: JobState::Pending,
        holder: None,
        attempt: 0,
        lease_until: UnixMillis(0),
        progress: JobProgress::default(),
        error: None,
        cancel_requested: false,
        updated_at: new.created_at,
    };
    jobs.insert(new.id.clone(), row);
}

#[async_trait]
impl JobStore for MemoryStore {
    async fn create_job(&self, new: &NewJob) -> Result<CreateOutcome<JobRow>, StoreError> {
        self.write("create_job", |tables, _| {
            if let Some(clash) = find_clash(&tables.jobs, new) {
                return Ok(clash);
            }
            insert_job(&mut tables.jobs, new);
            Ok(CreateOutcome::Created)
        })
        .await
    }

    async fn job(&self, id: &JobId) -> Result<Option<JobRow>, StoreError> {
        self.read("job", |tables, _| Ok(tables.jobs.get(id).cloned())).await
    }

    async fn list_jobs(&self, after: Option<&JobCursor>, limit: usize) -> Result<Vec<JobRow>, StoreError> {
        self.read("list_jobs", |tables, _| {
            let after = after.map(|cursor| (cursor.created_at, &cursor.id));
            let rows = tables.jobs.values().filter(|row| after.is_none_or(|after| creation_of(row) < after));
            Ok(take_sorted_page(rows, |row| Reverse(creation_of(row)), limit))
        })
        .await
    }

    async fn begun_jobs(&self) -> Result<Vec<JobRow>, StoreError> {
        self.read("begun_jobs", |tables, _| {
            let rows = tables.jobs.values().filter(|row| row.state == JobState::Running);
            Ok(take_sorted_page(rows, creation_of, PAGE_ROWS_MAX))
        })
        .await
    }

    async fn count_open_jobs(&self, kind: &str, arguments_start: &str) -> Result<u64, StoreError> {
        self.read("count_open_jobs", |tables, _| {
            let open = tables.jobs.values().filter(|row| is_open(row) && &*row.job.kind == kind);
            Ok(open.filter(|row| row.job.arguments.starts_with(arguments_start)).count() as u64)
        })
        .await
    }

    async fn take_job(
        &self,
        kinds: &[&str],
        holder: &NodeId,
        now: UnixMillis,
        lease_until: UnixMillis,
        lapsed: Option<&JobRow>,
    ) -> Result<Option<JobRow>, StoreError> {
        self.write("take_job", |tables, _| {
            let lapsed = lapsed.map(|row| (&row.job.id, row.attempt, row.lease_until));
            let is_free = |row: &JobRow| {
                row.holder.is_none() && row.lease_until <= now
                    || Some((&row.job.id, row.attempt, row.lease_until)) == lapsed
            };
            let free = tables
                .jobs
                .values_mut()
                .filter(|row| is_open(row) && kinds.contains(&&*row.job.kind) && is_free(row));
            // Of equal times, the first in the table wins, which has the lowest id.
            let Some(row) = free.min_by_key(|row| row.lease_until.max(row.job.created_at)) else {
                return Ok(None);
            };
            (row.state, row.holder) = (JobState::Running, Some(holder.clone()));
            (row.attempt, row.lease_until, row.updated_at) = (row.attempt + 1, lease_until, now);
            Ok(Some(row.clone()))
        })
        .await
    }

    async fn keep_job(
        &self,
        held: &JobRow,
        now: UnixMillis,
        lease_until: UnixMillis,
    ) -> Result<Option<JobRow>, StoreError> {
        self.write("keep_job", |tables, _| {
            let Some(row) = find_held(&mut tables.jobs, held) else { return Ok(None) };
            (row.progress, row.error) = (held.progress.clone(), held.error.clone());
            (row.lease_until, row.updated_at) = (lease_until, now);
            Ok(Some(row.clone()))
        })
        .await
    }

    async fn end_job(&self, held: &JobRow, end: &JobEnd, now: UnixMillis) -> Result<bool, StoreError> {
        self.write("end_job", |tables, _| {
            let Some(row) = find_held(&mut tables.jobs, held) else { return Ok(false) };
            (row.state, row.error) = match end {
                JobEnd::Succeeded => (JobState::Succeeded, None),
                JobEnd::Failed(reason) => (JobState::Failed, Some(reason.clone())),
                JobEnd::Cancelled => (JobState::Cancelled, None),
            };
            (row.holder, row.lease_until, row.updated_at) = (None, UnixMillis(0), now);
            tables.show_plans.plans.remove(&held.job.id);
            Ok(true)
        })
        .await
    }

    async fn yield_job(
        &self,
        held: &JobRow,
        to: Option<&NodeId>,
        until: UnixMillis,
        now: UnixMillis,
    ) -> Result<(), StoreError> {
        self.write("yield_job", |tables, _| {
            if let Some(row) = find_held(&mut tables.jobs, held) {
                (row.holder, row.error) = (to.cloned(), held.error.clone());
                (row.lease_until, row.updated_at) = (until, now);
            }
            Ok(())
        })
        .await
    }

    async fn cancel_job(&self, id: &JobId, now: UnixMillis) -> Result<Option<JobRow>, StoreError> {
        self.write("cancel_job", |tables, _| {
            let Some(row) = tables.jobs.get_mut(id) else { return Ok(None) };
            row.cancel_requested |= is_open(row);
            if row.state == JobState::Pending {
                (row.state, row.updated_at) = (JobState::Cancelled, now);
                tables.show_plans.plans.remove(id);
            }
            Ok(Some(row.clone()))
        })
        .await
    }

    async fn prune_jobs(&self, before: UnixMillis, limit: usize) -> Result<u64, StoreError> {
        self.write("prune_jobs", |tables, _| {
            let old = tables
                .jobs
                .values()
                .filter(|row| !is_open(row) && row.job.created_at.max(row.updated_at) <= before);
            let pruned = take_sorted_page(old, creation_of, limit);
            for row in &pruned {
                tables.jobs.remove(&row.job.id);
            }
            Ok(pruned.len() as u64)
        })
        .await
    }
}
