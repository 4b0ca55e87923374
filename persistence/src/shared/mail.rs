//! The queue of mail.

use async_trait::async_trait;
use sqlx::{AssertSqlSafe, Connection as _, Row as _};

use crate::base::columns::{PAGE_ROWS_MAX, page_limit, readable, saturating, state, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, PerformanceId, UnixMillis};
use crate::base::json_rows::encode_rows;
use crate::mail::{MailBatch, MailFilter, MailProgress, MailRow, MailStore};

const SUBJECT: &str = "a row of mail";

fn read_time(ms: i64) -> Result<UnixMillis, StoreError> {
    unsigned(ms, SUBJECT).map(UnixMillis)
}

fn encode_mail(rows: &[MailRow]) -> String {
    encode_rows(rows.iter().map(|row| {
        let MailRow { id, kind, organiser, performance, buyer, order, details, queue, created_at, progress } =
            row;
        (id, kind, organiser, performance, buyer, order, details, queue, created_at.0, progress.ready_at.0)
    }))
}

with_own_statements!(
    fn read_mail(row: &SqlRow) -> Result<MailRow, StoreError> {
        let number = |column: &str| unsigned(row.try_get(column)?, SUBJECT);
        Ok(MailRow {
            id: row.try_get("mail_id")?,
            kind: row.try_get("kind")?,
            organiser: row.try_get("organiser")?,
            performance: row.try_get("performance_id")?,
            buyer: row.try_get("buyer_id")?,
            order: number("order_id")?,
            details: row.try_get("details")?,
            queue: number("queue")?,
            created_at: UnixMillis(number("created_at_ms")?),
            progress: MailProgress {
                state: state(row.try_get("state")?, SUBJECT)?,
                tries: number("tries")?,
                answer: row.try_get("answer")?,
                ready_at: UnixMillis(number("ready_at_ms")?),
                due_at: UnixMillis(number("due_at_ms")?),
            },
        })
    }

    #[async_trait]
    impl MailStore for SqlStore {
        async fn mail_cursor(&self) -> Result<Option<String>, StoreError> {
            let query = sqlx::query_scalar("SELECT cursor_at FROM mail_cursor");
            run!(self.readers, query.fetch_optional)
        }

        async fn delete_mail_cursor(&self) -> Result<(), StoreError> {
            let query = sqlx::query("DELETE FROM mail_cursor");
            run!(self.workers, query.execute).map(drop)
        }

        async fn queue_mail(&self, batch: &MailBatch) -> Result<bool, StoreError> {
            let waiters =
                batch.waiters.iter().map(|(buyer, performance)| (buyer.as_str(), performance.as_str()));
            let inserts = [
                (with_rows(include_str!("../../sql/shared/add_mail.sql")), encode_mail(&batch.rows)),
                (with_rows(include_str!("../../sql/shared/add_waitlist_buyers.sql")), encode_rows(waiters)),
            ];
            on!(self.workers, |connection| async {
                let mut transaction = connection.begin().await?;
                if let Some((old, new)) = &batch.cursor {
                    let query = sqlx::query(include_str!("../../sql/shared/move_mail_cursor.sql"))
                        .bind(old)
                        .bind(new);
                    if query.execute(&mut *transaction).await?.rows_affected() == 0 {
                        return transaction.rollback().await.map(|()| false).map_err(StoreError::from);
                    }
                }
                for (sql, rows) in inserts.iter().filter(|(_, rows)| rows != "[]") {
                    sqlx::query(AssertSqlSafe(&**sql)).bind(rows).execute(&mut *transaction).await?;
                }
                transaction.commit().await.map(|()| true).map_err(StoreError::from)
            })
        }

        async fn mail_queues(&self) -> Result<Vec<(u64, UnixMillis)>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/mail_queues.sql"));
            let read = |(queue, due_at): (i64, i64)| Ok((unsigned(queue, SUBJECT)?, read_time(due_at)?));
            Ok(readable(run!(self.readers, query.fetch_all)?.into_iter().map(read)))
        }

        async fn lease_mail(
            &self,
            queue: u64,
            now: UnixMillis,
            until: UnixMillis,
            limit: usize,
        ) -> Result<Vec<MailRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/lease_mail.sql"))
                .bind(saturating(queue))
                .bind(saturating(now.0))
                .bind(saturating(until.0))
                .bind(page_limit(limit));
            Ok(readable(run!(self.workers, query.fetch_all)?.iter().map(read_mail)))
        }

        async fn settle_mail(
            &self,
            until: UnixMillis,
            rows: &[(String, MailProgress)],
        ) -> Result<(), StoreError> {
            let rows = rows.iter().map(|(id, new)| {
                (id, <&str>::from(new.state), new.tries, &new.answer, new.ready_at.0, new.due_at.0)
            });
            let sql = with_rows(include_str!("../../sql/shared/settle_mail.sql"));
            let query = sqlx::query(AssertSqlSafe(sql)).bind(encode_rows(rows)).bind(saturating(until.0));
            run!(self.workers, query.execute).map(drop)
        }

        async fn wake_mail(
            &self,
            queue: u64,
            performance: &str,
            kind: &str,
            now: UnixMillis,
        ) -> Result<(), StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/wake_mail.sql"))
                .bind(saturating(queue))
                .bind(performance)
                .bind(kind)
                .bind(saturating(now.0));
            run!(self.workers, query.execute).map(drop)
        }

        async fn retry_failed_mail(
            &self,
            performance: &str,
            organiser: &str,
            now: UnixMillis,
        ) -> Result<u64, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/retry_failed_mail.sql"))
                .bind(performance)
                .bind(organiser)
                .bind(saturating(now.0));
            Ok(run!(self.workers, query.execute)?.rows_affected())
        }

        async fn mail(&self, id: &str) -> Result<Option<MailRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/mail.sql")).bind(id);
            run!(self.readers, query.fetch_optional)?.as_ref().map(read_mail).transpose()
        }

        async fn list_mail(
            &self,
            filter: &MailFilter,
            (created_at, id): (UnixMillis, &str),
            limit: usize,
        ) -> Result<Vec<MailRow>, StoreError> {
            // Two statements, so that each has the plan of its own index.
            let condition = if filter.buyer.is_empty() { "$1 = ''" } else { "buyer_id = $1" };
            let sql = include_str!("../../sql/shared/list_mail.sql").replace("{buyer}", condition);
            let query = sqlx::query(AssertSqlSafe(sql))
                .bind(&filter.buyer)
                .bind(&filter.performance)
                .bind(&filter.organiser)
                .bind(filter.state.map_or("", <&str>::from))
                .bind(saturating(created_at.0))
                .bind(id)
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.iter().map(read_mail).collect()
        }

        async fn count_ready_mail(&self, queue: u64, ready_by: UnixMillis) -> Result<u64, StoreError> {
            let sql =
                "SELECT count(*) FROM mail WHERE state = 'WAITING' AND queue = $1 AND ready_at_ms <= $2";
            let query = sqlx::query_scalar(sql).bind(saturating(queue)).bind(saturating(ready_by.0));
            let count: i64 = run!(self.readers, query.fetch_one)?;
            unsigned(count, SUBJECT)
        }

        async fn mail_backlog(&self, now: UnixMillis) -> Result<(u64, Option<UnixMillis>), StoreError> {
            let sql =
                "SELECT count(*), min(ready_at_ms) FROM mail WHERE state = 'WAITING' AND ready_at_ms <= $1";
            let query = sqlx::query_as(sql).bind(saturating(now.0));
            let (count, oldest): (i64, Option<i64>) = run!(self.readers, query.fetch_one)?;
            Ok((unsigned(count, SUBJECT)?, oldest.map(read_time).transpose()?))
        }

        async fn prune_mail(&self, before: UnixMillis, limit: usize) -> Result<u64, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/prune_mail.sql"))
                .bind(saturating(before.0))
                .bind(page_limit(limit));
            Ok(run!(self.workers, query.execute)?.rows_affected())
        }

        async fn waitlisted_performances(&self, buyer: &BuyerId) -> Result<Vec<PerformanceId>, StoreError> {
            let sql = "SELECT performance_id FROM waitlist_buyer WHERE buyer_id = $1 ORDER BY performance_id LIMIT $2";
            let query = sqlx::query_scalar(sql).bind(buyer.as_str()).bind(page_limit(PAGE_ROWS_MAX));
            Ok(run!(self.readers, query.fetch_all)?.into_iter().map(|id: String| id.into()).collect())
        }
    }
);
