//! The tables of `ApplyShow`.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;
use bytes::Bytes;
use sqlx::{AssertSqlSafe, Connection as _, QueryBuilder};

use crate::base::error::StoreError;
use crate::base::ids::JobId;
use crate::base::json_rows::encode_rows;
use crate::jobs::NewJob;
use crate::journal::JournalStore as _;
use crate::shared::jobs as queries;
use crate::show_plans::{AppliedFileRow, LastShowJob, ShowJobOutcome, ShowPlanStore};

/// The rows that one statement inserts. Each column of a row is a parameter, and SQLite accepts 32,766 of them.
const STATEMENT_ROWS_MAX: usize = 1_000;

for_both_stores!(
    #[async_trait]
    impl ShowPlanStore for SqlStore {
        async fn applied_files(&self, names: &[String]) -> Result<Vec<AppliedFileRow>, StoreError> {
            let names = BTreeSet::from_iter(names);
            let sql = with_rows(include_str!("../../sql/shared/applied_files.sql"));
            let query = sqlx::query_as(AssertSqlSafe(sql)).bind(encode_rows(names.iter().map(|name| [name])));
            let rows: Vec<(Box<str>, Vec<u8>)> = run!(self.readers, query.fetch_all)?;
            Ok(rows.into_iter().map(|(name, body)| AppliedFileRow { name, body: body.into() }).collect())
        }

        async fn put_applied_files(&self, rows: &[AppliedFileRow]) -> Result<(), StoreError> {
            // PostgreSQL refuses a statement that names a row twice. Sorted names also keep two callers from deadlock.
            let bodies: BTreeMap<&str, &[u8]> = rows.iter().map(|row| (&*row.name, &row.body[..])).collect();
            let rows = Vec::from_iter(bodies);
            on!(self.workers, |connection| async {
                let mut transaction = connection.begin().await?;
                for rows in rows.chunks(STATEMENT_ROWS_MAX) {
                    let mut put = QueryBuilder::new("INSERT INTO applied_file (name, body) ");
                    put.push_values(rows, |mut row, (name, body)| {
                        row.push_bind(*name).push_bind(*body);
                    });
                    put.push(" ON CONFLICT (name) DO UPDATE SET body = excluded.body");
                    put.build().persistent(false).execute(&mut *transaction).await?;
                }
                transaction.commit().await.map_err(StoreError::from)
            })
        }

        async fn last_show_job(&self, organiser: &str) -> Result<Option<LastShowJob>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/last_show_job.sql")).bind(organiser);
            let found: Option<(String, bool)> = run!(self.readers, query.fetch_optional)?;
            Ok(found.map(|(id, is_open)| LastShowJob { id: id.into(), is_open }))
        }

        async fn create_show_job(
            &self,
            job: &NewJob,
            organiser: &str,
            after: Option<&JobId>,
            parts: &[Bytes],
        ) -> Result<ShowJobOutcome, StoreError> {
            let outcome = on!(self.workers, |connection| async {
                let mut transaction = connection.begin().await?;
                let outcome = write_show_job(&mut transaction, job, organiser, after, parts).await;
                if matches!(outcome, Ok(ShowJobOutcome::Created)) {
                    transaction.commit().await?;
                } else {
                    transaction.rollback().await?;
                }
                outcome
            })?;
            if matches!(outcome, ShowJobOutcome::Replayed(_)) {
                self.confirm_commits().await?;
            }
            Ok(outcome)
        }

        async fn show_plan_part(&self, job: &JobId, index: u32) -> Result<Option<Bytes>, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/show_plan_part.sql"))
                .bind(job.as_str())
                .bind(i64::from(index));
            let body: Option<Vec<u8>> = run!(self.readers, query.fetch_optional)?;
            Ok(body.map(Bytes::from))
        }
    }

    async fn write_show_job(
        connection: &mut SqlConnection,
        job: &NewJob,
        organiser: &str,
        after: Option<&JobId>,
        parts: &[Bytes],
    ) -> Result<ShowJobOutcome, StoreError> {
        // 1. Insert the job first, so that a retry is recognised while its job is open.
        let outcome = ShowJobOutcome::of_job(queries::create_job(connection, job).await?)?;
        if outcome != ShowJobOutcome::Created {
            return Ok(outcome);
        }

        // 2. Make it the organiser's last job.
        let note = match after {
            None => sqlx::query(include_str!("../../sql/shared/add_first_show_job.sql"))
                .bind(organiser)
                .bind(job.id.as_str()),
            Some(after) => sqlx::query(include_str!("../../sql/shared/replace_last_show_job.sql"))
                .bind(organiser)
                .bind(job.id.as_str())
                .bind(after.as_str()),
        };
        if note.execute(&mut *connection).await?.rows_affected() == 0 {
            return Ok(ShowJobOutcome::Outdated);
        }

        // 3. Store the plan.
        let numbered = Vec::from_iter((0_i64..).zip(parts));
        for parts in numbered.chunks(STATEMENT_ROWS_MAX) {
            let mut add = QueryBuilder::new("INSERT INTO show_plan (job_id, part, body) ");
            add.push_values(parts, |mut row, (index, body)| {
                row.push_bind(job.id.as_str()).push_bind(*index).push_bind(&body[..]);
            });
            add.build().persistent(false).execute(&mut *connection).await?;
        }
        Ok(ShowJobOutcome::Created)
    }
);
