//! Erases buyers.

use async_trait::async_trait;
use bytes::Bytes;
use sqlx::AssertSqlSafe;
use sqlx::Connection as _;

use crate::admin_log::rename_in_request;
use crate::base::columns::{saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, JobId, PerformanceId, Sequence};
use crate::commits::queries;
use crate::erasures::queries::{naming_rows, written_name};
use crate::erasures::{Erasure, ErasureStore, NamingRows};
use crate::jobs::{rename_in_arguments, write_in_json};
use crate::journal::bodies::erase_in_snapshot;
use crate::journal::hashes::{Hash, StateHash};
use crate::journal::names::erase_name;
use crate::journal::rows::rewrite_row;

for_both_stores!(
    #[async_trait]
    impl ErasureStore for SqlStore {
        async fn rows_of_buyer(
            &self,
            buyer: &BuyerId,
            (performance, sequence): (&PerformanceId, Sequence),
        ) -> Result<NamingRows, StoreError> {
            let query = sqlx::query_as(include_str!(concat!("../../sql/", dialect!(), "/rows_of_buyer.sql")))
                .bind(performance.as_str())
                .bind(saturating(sequence.0))
                .bind(written_name(buyer));
            naming_rows(buyer, run!(self.readers, query.fetch_all)?)
        }

        async fn erase_buyer(&self, erasure: &Erasure) -> Result<bool, StoreError> {
            let limit = erasure.time_limit(self.options.call_timeout);
            // A connection whose lost statements are ended by whoever reads back.
            on!(self.writers, limit, |connection| erase_buyer(connection, erasure))
        }

        async fn erasures(&self, performance: &PerformanceId) -> Result<u64, StoreError> {
            let query =
                sqlx::query_scalar(include_str!("../../sql/shared/erasures.sql")).bind(performance.as_str());
            let found: Option<i64> = run!(self.readers, query.fetch_optional)?;
            unsigned(found.unwrap_or_default(), performance.as_str())
        }

        async fn erase_person(
            &self,
            person: &BuyerId,
            alias: &BuyerId,
            job: &JobId,
        ) -> Result<(), StoreError> {
            on!(self.workers, |connection| erase_person(connection, person, alias, job))?;
            self.catch_up_index().await?;
            self.empty_log().await
        }

        async fn finish_erasure(&self, job: &JobId) -> Result<(), StoreError> {
            let query =
                sqlx::query(include_str!("../../sql/shared/forget_job_arguments.sql")).bind(job.as_str());
            run!(self.workers, query.execute)?;
            self.catch_up_index().await?;
            self.empty_log().await
        }
    }

    async fn erase_buyer(connection: &mut SqlConnection, erasure: &Erasure) -> Result<bool, StoreError> {
        let performance = erasure.performance.as_str();
        let (buyer, alias) = (erasure.buyer.as_str(), erasure.alias.as_str());
        let (bucket, epoch, run) = erasure.owner;
        let mut transaction = connection.begin().await?;
        let owned = sqlx::query(include_str!(concat!("../../sql/", dialect!(), "/lock_owner.sql")))
            .bind(i32::from(bucket.number()))
            .bind(saturating(epoch.0))
            .bind(saturating(run.0))
            .fetch_optional(&mut *transaction)
            .await?;
        if owned.is_none() {
            transaction.rollback().await?;
            return Ok(false);
        }
        // Before anything is read: a snapshot that is just being written is there when this goes on, and none comes after it.
        let count = sqlx::query(include_str!("../../sql/shared/count_erasure.sql")).bind(performance);
        count.execute(&mut *transaction).await?;
        for (first, entries) in &erasure.rows {
            match entries {
                Some(entries) => {
                    write_over(&mut transaction, &erasure.performance, *first, entries).await?;
                }
                None => erase_beside(&mut transaction, erasure, *first).await?,
            }
        }
        erase_in_snapshots(&mut transaction, erasure).await?;
        let orders = sqlx::query(include_str!("../../sql/shared/rename_buyer_of_orders.sql"))
            .bind(performance)
            .bind(buyer)
            .bind(alias);
        orders.execute(&mut *transaction).await?;
        for table in ["mail", "order_contact", "waitlist_buyer"] {
            let sql = format!("DELETE FROM {table} WHERE buyer_id = $1 AND performance_id = $2");
            let delete = sqlx::query(AssertSqlSafe(sql)).bind(buyer).bind(performance);
            delete.execute(&mut *transaction).await?;
        }
        transaction.commit().await?;
        Ok(true)
    }

    /// Erases the name in what is kept beside a row.
    async fn erase_beside(
        connection: &mut SqlConnection,
        erasure: &Erasure,
        first: Sequence,
    ) -> Result<(), StoreError> {
        let (performance, first) = (erasure.performance.as_str(), saturating(first.0));
        let query = sqlx::query_scalar(include_str!("../../sql/shared/names_of_row.sql"));
        let query = query.bind(performance).bind(first);
        let kept: Option<Vec<u8>> = query.fetch_optional(&mut *connection).await?;
        let (buyer, alias) = (erasure.buyer.as_str(), erasure.alias.as_str());
        let Some(erased) = kept.and_then(|kept| erase_name(&kept, buyer, alias)) else { return Ok(()) };
        let put = sqlx::query(include_str!("../../sql/shared/put_names_of_row.sql"));
        let put = put.bind(performance).bind(first).bind(erased);
        put.execute(connection).await.map(drop).map_err(StoreError::from)
    }

    /// Writes other entries over those of a row.
    async fn write_over(
        connection: &mut SqlConnection,
        performance: &PerformanceId,
        first: Sequence,
        entries: &[Bytes],
    ) -> Result<(), StoreError> {
        let query = sqlx::query_as(include_str!("../../sql/shared/written_row.sql"));
        let query = query.bind(performance.as_str()).bind(saturating(first.0));
        let found = query.fetch_optional(&mut *connection).await?;
        let Some(written) = found else { return Ok(()) };
        let (body, rewritten) = rewrite_row(written, performance, first, entries)?;
        let rewrite = sqlx::query(include_str!("../../sql/shared/rewrite_row.sql"))
            .bind(performance.as_str())
            .bind(saturating(first.0))
            .bind(body)
            .bind(rewritten.into_bytes());
        rewrite.execute(connection).await.map(drop).map_err(StoreError::from)
    }

    async fn erase_in_snapshots(connection: &mut SqlConnection, erasure: &Erasure) -> Result<(), StoreError> {
        let performance = erasure.performance.as_str();
        let query = sqlx::query_as(include_str!("../../sql/shared/snapshot_bodies.sql")).bind(performance);
        let found: Vec<(i64, Vec<u8>)> = query.fetch_all(&mut *connection).await?;
        for (sequence, body) in found {
            let (buyer, alias) = (erasure.buyer.as_str(), erasure.alias.as_str());
            let Some(erased) = erase_in_snapshot(&body, buyer, alias) else { continue };
            let hash = StateHash::new(&erased, "").names.map(Hash::into_bytes);
            let put = sqlx::query(include_str!("../../sql/shared/put_snapshot_body.sql"))
                .bind(performance)
                .bind(sequence)
                .bind(erased)
                .bind(hash);
            put.execute(&mut *connection).await?;
        }
        Ok(())
    }

    async fn erase_person(
        connection: &mut SqlConnection,
        person: &BuyerId,
        alias: &BuyerId,
        job: &JobId,
    ) -> Result<(), StoreError> {
        let (person, alias) = (person.as_str(), alias.as_str());
        let subjects = account_changes::list_subjects(connection, person).await?;
        let mut transaction = connection.begin().await?;
        let member = sqlx::query(include_str!("../../sql/shared/delete_member.sql")).bind(person);
        queries::execute_with_cause(&mut transaction, member, &job.as_cause()).await?;
        let sign_ins = sqlx::query(include_str!("../../sql/shared/forget_sign_ins_of_buyer.sql"));
        sign_ins.bind(person).execute(&mut *transaction).await?;
        let of_gifts = sqlx::query(include_str!("../../sql/shared/clear_payers_of_gifts.sql"));
        of_gifts.bind(person).execute(&mut *transaction).await?;
        let of_orders = sqlx::query(include_str!("../../sql/shared/clear_order_contacts.sql"));
        of_orders.bind(person).bind(alias).execute(&mut *transaction).await?;
        let guests = sqlx::query(include_str!("../../sql/shared/forget_guests_of_buyer.sql"));
        guests.bind(person).execute(&mut *transaction).await?;
        let former = sqlx::query(include_str!("../../sql/shared/request_erasure_of_former_id.sql"));
        former.bind(person).bind(job.as_str()).execute(&mut *transaction).await?;
        let successor = sqlx::query("UPDATE sign_in_address SET former_id = NULL WHERE former_id = $1");
        successor.bind(person).execute(&mut *transaction).await?;
        for table in [
            "account_guest",
            "contact",
            "erasure_request",
            "mail",
            "mailbox",
            "order_contact",
            "sign_in_address",
            "waitlist_buyer",
        ] {
            let sql = format!("DELETE FROM {table} WHERE buyer_id = $1");
            sqlx::query(AssertSqlSafe(sql)).bind(person).execute(&mut *transaction).await?;
        }
        let applications = sqlx::query(include_str!("../../sql/shared/unlink_applications.sql"));
        applications.bind(person).execute(&mut *transaction).await?;
        let claims = sqlx::query(include_str!("../../sql/shared/forget_claims_of_member.sql"));
        claims.bind(person).execute(&mut *transaction).await?;
        let coupons = include_str!("../../sql/shared/rename_member_of_coupons.sql");
        let coupons = sqlx::query(coupons).bind(person).bind(alias);
        coupons.execute(&mut *transaction).await?;
        let codes = sqlx::query(include_str!("../../sql/shared/delete_access_codes_of_buyer.sql"));
        codes.bind(person).execute(&mut *transaction).await?;
        let reservations = include_str!("../../sql/shared/rename_buyer_of_code_reservations.sql");
        let reservations = sqlx::query(reservations).bind(person).bind(alias);
        reservations.execute(&mut *transaction).await?;
        // Last of these: that the member is gone was told by name as well.
        let told = include_str!("../../sql/shared/rename_member_of_outbox.sql");
        let told = sqlx::query(told).bind(person).bind(alias);
        told.execute(&mut *transaction).await?;
        let calls = sqlx::query_as(include_str!("../../sql/shared/admin_calls_with.sql")).bind(person);
        let calls: Vec<(i64, String)> = calls.fetch_all(&mut *transaction).await?;
        for (number, request) in calls {
            let put = sqlx::query(include_str!("../../sql/shared/put_request_of_admin_call.sql"))
                .bind(number)
                .bind(rename_in_request(&request, person, alias));
            put.execute(&mut *transaction).await?;
        }
        let arguments = include_str!("../../sql/shared/forget_job_arguments.sql");
        let arguments = sqlx::query(arguments).bind(job.as_str());
        arguments.execute(&mut *transaction).await?;
        let jobs = sqlx::query_as(include_str!("../../sql/shared/jobs_with.sql")).bind(write_in_json(person));
        let jobs: Vec<(String, String)> = jobs.fetch_all(&mut *transaction).await?;
        for (job, arguments) in jobs {
            let put = sqlx::query(include_str!("../../sql/shared/put_arguments_of_job.sql"))
                .bind(job)
                .bind(rename_in_arguments(&arguments, person, alias));
            put.execute(&mut *transaction).await?;
        }
        let cursors = sqlx::query(include_str!("../../sql/shared/forget_job_cursors.sql")).bind(person);
        cursors.execute(&mut *transaction).await?;
        account_changes::add_account_changes(&mut transaction, &subjects).await?;
        transaction.commit().await.map_err(StoreError::from)
    }
);
