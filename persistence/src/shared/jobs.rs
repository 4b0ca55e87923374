//! Jobs.

use async_trait::async_trait;
use sqlx::Row as _;

use crate::base::columns::{page_limit, readable, saturating, stamp, state, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{JobId, NodeId, UnixMillis};
use crate::base::requests::CreateOutcome;
use crate::jobs::{JobCursor, JobEnd, JobProgress, JobRow, JobStore, NewJob};

/// State and error of an ended job.
fn end_columns(end: &JobEnd) -> (&'static str, Option<&str>) {
    match end {
        JobEnd::Succeeded => ("SUCCEEDED", None),
        JobEnd::Failed(why) => ("FAILED", Some(why)),
        JobEnd::Cancelled => ("CANCELLED", None),
    }
}

with_own_statements!(
    fn read_job(row: &SqlRow) -> Result<JobRow, StoreError> {
        let id: &str = row.try_get("job_id")?;
        let number = |column: &str| unsigned(row.try_get(column)?, id);
        let job = NewJob {
            id: id.into(),
            kind: row.try_get("kind")?,
            arguments: row.try_get("arguments")?,
            request: stamp(row.try_get("request_id")?, row.try_get("fingerprint")?, id)?,
            created_at: UnixMillis(number("created_at_ms")?),
        };
        let total = row.try_get::<Option<i64>, _>("total")?.map(|total| unsigned(total, id)).transpose()?;
        Ok(JobRow {
            job,
            state: state(row.try_get("state")?, id)?,
            holder: row.try_get::<Option<&str>, _>("holder")?.map(Into::into),
            attempt: number("attempt")?,
            lease_until: UnixMillis(number("lease_until_ms")?),
            progress: JobProgress { cursor: row.try_get("cursor_at")?, done: number("done")?, total },
            error: row.try_get("error")?,
            cancel_requested: row.try_get("cancel_requested")?,
            updated_at: UnixMillis(number("updated_at_ms")?),
        })
    }

    pub(in crate::shared) async fn create_job(
        connection: &mut SqlConnection,
        new: &NewJob,
    ) -> Result<CreateOutcome<JobRow>, StoreError> {
        let done = sqlx::query(include_str!("../../sql/shared/create_job.sql"))
            .bind(new.id.as_str())
            .bind(&*new.kind)
            .bind(&*new.arguments)
            .bind(new.request.map(|(request, _)| request.0.to_vec()))
            .bind(new.request.map(|(_, fingerprint)| fingerprint.0.cast_signed()))
            .bind(saturating(new.created_at.0))
            .execute(&mut *connection)
            .await?;
        if done.rows_affected() == 1 {
            return Ok(CreateOutcome::Created);
        }
        let Some((request, fingerprint)) = new.request else {
            return Ok(CreateOutcome::AlreadyExists);
        };
        let query = sqlx::query(include_str!("../../sql/shared/job_by_request.sql")).bind(request.0.to_vec());
        let earlier = query.fetch_optional(connection).await?;
        let same = [fingerprint, fingerprint.shortened()].map(|fingerprint| Some((request, fingerprint)));
        let earlier = earlier.as_ref().map(read_job).transpose()?;
        Ok(CreateOutcome::of_conflict(earlier, |row| same.contains(&row.job.request)))
    }

    #[async_trait]
    impl JobStore for SqlStore {
        async fn create_job(&self, new: &NewJob) -> Result<CreateOutcome<JobRow>, StoreError> {
            on!(self.workers, |connection| create_job(connection, new))
        }

        async fn job(&self, id: &JobId) -> Result<Option<JobRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/job.sql")).bind(id.as_str());
            run!(self.readers, query.fetch_optional)?.as_ref().map(read_job).transpose()
        }

        async fn list_jobs(
            &self,
            after: Option<&JobCursor>,
            limit: usize,
        ) -> Result<Vec<JobRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/list_jobs.sql"))
                .bind(after.map_or(i64::MAX, |cursor| saturating(cursor.created_at.0)))
                .bind(after.map_or("", |cursor| cursor.id.as_str()))
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.iter().map(read_job).collect()
        }

        async fn begun_jobs(&self) -> Result<Vec<JobRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/begun_jobs.sql"))
                .bind(page_limit(crate::base::columns::PAGE_ROWS_MAX));
            Ok(readable(run!(self.readers, query.fetch_all)?.iter().map(read_job)))
        }

        async fn count_open_jobs(&self, kind: &str, arguments_start: &str) -> Result<u64, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/count_open_jobs.sql"))
                .bind(kind)
                .bind(arguments_start);
            run!(self.readers, query.fetch_one).map(i64::unsigned_abs)
        }

        async fn take_job(
            &self,
            kinds: &[&str],
            holder: &NodeId,
            now: UnixMillis,
            lease_until: UnixMillis,
            lapsed: Option<&JobRow>,
        ) -> Result<Option<JobRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/take_job.sql"))
                .bind(holder.as_str())
                .bind(saturating(now.0))
                .bind(saturating(lease_until.0))
                .bind(format!(",{},", kinds.join(",")))
                .bind(lapsed.map(|lapsed| lapsed.job.id.as_str()))
                .bind(lapsed.map(|lapsed| saturating(lapsed.attempt)))
                .bind(lapsed.map(|lapsed| saturating(lapsed.lease_until.0)));
            run!(self.workers, query.fetch_optional)?.as_ref().map(read_job).transpose()
        }

        async fn keep_job(
            &self,
            held: &JobRow,
            now: UnixMillis,
            lease_until: UnixMillis,
        ) -> Result<Option<JobRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/keep_job.sql"))
                .bind(held.job.id.as_str())
                .bind(saturating(held.attempt))
                .bind(saturating(lease_until.0))
                .bind(&*held.progress.cursor)
                .bind(saturating(held.progress.done))
                .bind(held.progress.total.map(saturating))
                .bind(held.error.as_deref())
                .bind(saturating(now.0))
                .bind(held.holder.as_ref().map(NodeId::as_str));
            run!(self.workers, query.fetch_optional)?.as_ref().map(read_job).transpose()
        }

        async fn end_job(&self, held: &JobRow, end: &JobEnd, now: UnixMillis) -> Result<bool, StoreError> {
            let (state, error) = end_columns(end);
            let query = sqlx::query(include_str!("../../sql/shared/end_job.sql"))
                .bind(held.job.id.as_str())
                .bind(saturating(held.attempt))
                .bind(state)
                .bind(error)
                .bind(saturating(now.0))
                .bind(held.holder.as_ref().map(NodeId::as_str));
            Ok(run!(self.workers, query.execute)?.rows_affected() > 0)
        }

        async fn yield_job(
            &self,
            held: &JobRow,
            to: Option<&NodeId>,
            until: UnixMillis,
            now: UnixMillis,
        ) -> Result<(), StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/yield_job.sql"))
                .bind(held.job.id.as_str())
                .bind(saturating(held.attempt))
                .bind(saturating(until.0))
                .bind(held.error.as_deref())
                .bind(saturating(now.0))
                .bind(held.holder.as_ref().map(NodeId::as_str))
                .bind(to.map(NodeId::as_str));
            run!(self.workers, query.execute).map(drop)
        }

        async fn cancel_job(&self, id: &JobId, now: UnixMillis) -> Result<Option<JobRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/cancel_job.sql"))
                .bind(id.as_str())
                .bind(saturating(now.0));
            run!(self.workers, query.fetch_optional)?.as_ref().map(read_job).transpose()
        }

        async fn prune_jobs(&self, before: UnixMillis, limit: usize) -> Result<u64, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/prune_jobs.sql"))
                .bind(saturating(before.0))
                .bind(page_limit(limit));
            Ok(run!(self.workers, query.execute)?.rows_affected())
        }
    }
);
