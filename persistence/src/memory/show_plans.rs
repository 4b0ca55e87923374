//! The tables of `ApplyShow`.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;
use bytes::Bytes;

use crate::base::error::StoreError;
use crate::base::ids::JobId;
use crate::jobs::NewJob;
use crate::show_plans::{AppliedFileRow, LastShowJob, ShowJobOutcome, ShowPlanStore};

use super::jobs::{find_clash, insert_job, is_open};
use super::{MemoryStore, Tables};

#[derive(Clone, Default)]
pub(super) struct ShowPlanTables {
    applied_files: BTreeMap<Box<str>, AppliedFileRow>,
    /// By organiser.
    last_jobs: BTreeMap<String, JobId>,
    pub(super) plans: BTreeMap<JobId, Vec<Bytes>>,
}

fn find_last_job(tables: &Tables, organiser: &str) -> Option<LastShowJob> {
    let id = tables.show_plans.last_jobs.get(organiser)?;
    Some(LastShowJob { id: id.clone(), is_open: tables.jobs.get(id).is_some_and(is_open) })
}

#[async_trait]
impl ShowPlanStore for MemoryStore {
    async fn applied_files(&self, names: &[String]) -> Result<Vec<AppliedFileRow>, StoreError> {
        self.read("applied_files", |tables, _| {
            let (names, rows) = (BTreeSet::from_iter(names), &tables.show_plans.applied_files);
            Ok(names.into_iter().filter_map(|name| rows.get(name.as_str())).cloned().collect())
        })
        .await
    }

    async fn put_applied_files(&self, rows: &[AppliedFileRow]) -> Result<(), StoreError> {
        self.change("put_applied_files", |tables| {
            tables.show_plans.applied_files.extend(rows.iter().map(|row| (row.name.clone(), row.clone())));
        })
        .await
    }

    async fn last_show_job(&self, organiser: &str) -> Result<Option<LastShowJob>, StoreError> {
        self.read("last_show_job", |tables, _| Ok(find_last_job(tables, organiser))).await
    }

    async fn create_show_job(
        &self,
        job: &NewJob,
        organiser: &str,
        after: Option<&JobId>,
        parts: &[Bytes],
    ) -> Result<ShowJobOutcome, StoreError> {
        self.write("create_show_job", |tables, _| {
            if let Some(clash) = find_clash(&tables.jobs, job) {
                return ShowJobOutcome::of_job(clash);
            }
            let expected = after.map(|id| LastShowJob { id: id.clone(), is_open: false });
            if find_last_job(tables, organiser) != expected {
                return Ok(ShowJobOutcome::Outdated);
            }
            insert_job(&mut tables.jobs, job);
            tables.show_plans.last_jobs.insert(organiser.to_owned(), job.id.clone());
            tables.show_plans.plans.insert(job.id.clone(), parts.to_vec());
            Ok(ShowJobOutcome::Created)
        })
        .await
    }

    async fn show_plan_part(&self, job: &JobId, index: u32) -> Result<Option<Bytes>, StoreError> {
        self.read("show_plan_part", |tables, _| {
            Ok(tables.show_plans.plans.get(job).and_then(|parts| parts.get(index as usize)).cloned())
        })
        .await
    }
}
