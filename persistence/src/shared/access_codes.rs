//! Access codes. Lists are bound as JSON arrays.

use std::collections::{BTreeSet, HashMap};

use async_trait::async_trait;
use earlybird_text::codes::fold_code_key;
use sqlx::Connection as _;

use crate::access_codes::redeem::{ReservationColumns, decide_uses};
use crate::access_codes::rows::{
    AccessCodeColumns, AccessTermsColumns, judge_creation, name_batch, read_code, read_performances,
    read_show, read_terms, resolve_codes, restore_known_codes, to_json, write_known_codes,
    write_performances,
};
use crate::access_codes::scope::ScopeExtension;
use crate::access_codes::spellings::Spellings;
use crate::access_codes::{
    AccessCodeKey, AccessCodeRow, AccessCodeStore, AccessCodeUse, AccessCodeVerdict, AccessCodesOutcome,
    FreeCodeOutcome, NewAccessCodes,
};
use crate::admin_changes::queries;
use crate::admin_changes::{ChangeOutcome, ChangeRequest};
use crate::base::columns::saturating;
use crate::base::error::StoreError;
use crate::base::ids::{AccessCodeSetId, PerformanceId, ShowId, UnixMillis};
use crate::base::requests::RequestId;

for_both_stores!(
    #[async_trait]
    impl AccessCodeStore for SqlStore {
        async fn create_access_codes(&self, new: &NewAccessCodes) -> Result<AccessCodesOutcome, StoreError> {
            on!(self.workers, |connection| create_access_codes(connection, new))
        }

        async fn find_access_codes(&self, keys: &[AccessCodeKey]) -> Result<Vec<AccessCodeRow>, StoreError> {
            on!(self.readers, |connection| async {
                let spellings = find_spellings(connection, keys.iter().collect()).await?;
                let keys: Vec<String> =
                    keys.iter().map(|key| spellings.resolve_key(key).0.to_string()).collect();
                let sql = include_str!(concat!("../../sql/", dialect!(), "/access_codes_by_key.sql"));
                let found = sqlx::query_as(sql).bind(to_json(&keys)).fetch_all(&mut *connection).await;
                read_rows(connection, found).await
            })
        }

        async fn extend_access_codes(&self, extension: &ScopeExtension) -> Result<(), StoreError> {
            on!(self.workers, |connection| extend_access_codes(connection, extension))
        }

        async fn has_access_code_request(&self, request: RequestId) -> Result<bool, StoreError> {
            Ok(on!(self.readers, |connection| find_request(connection, request))?.is_some())
        }

        async fn list_code_grades(
            &self,
            performance: &PerformanceId,
            key_prefix: &str,
        ) -> Result<Vec<String>, StoreError> {
            on!(self.readers, |connection| async {
                // An id has no character that JSON or LIKE treats specially.
                let query = sqlx::query_scalar(include_str!("../../sql/shared/list_code_grades.sql"))
                    .bind(format!("%{}%", to_json(&performance.as_str())))
                    .bind(key_prefix);
                let mut grades: Vec<String> = query.fetch_all(&mut *connection).await?;
                grades.sort();
                Ok(grades)
            })
        }

        async fn list_access_codes(
            &self,
            set: &AccessCodeSetId,
            after: Option<&AccessCodeKey>,
            limit: usize,
        ) -> Result<Vec<AccessCodeRow>, StoreError> {
            on!(self.readers, |connection| async {
                // The caller reads one row more than the largest page, to learn whether another page follows.
                let limit = limit.min(crate::base::columns::PAGE_ROWS_MAX + 1);
                let query = sqlx::query_as(include_str!("../../sql/shared/list_access_codes.sql"))
                    .bind(set.as_str())
                    .bind(after.map_or("", |key| &key.0))
                    .bind(saturating(limit as u64));
                let codes = query.fetch_all(&mut *connection).await;
                read_rows(connection, codes).await
            })
        }

        async fn revoke_access_code(
            &self,
            set: &AccessCodeSetId,
            key: &AccessCodeKey,
            now: UnixMillis,
        ) -> Result<Option<AccessCodeRow>, StoreError> {
            on!(self.workers, |connection| async {
                let key = find_spellings(&mut *connection, vec![key]).await?.resolve_key(key);
                let query = sqlx::query_as(include_str!("../../sql/shared/revoke_access_code.sql"))
                    .bind(&*key.0)
                    .bind(set.as_str())
                    .bind(saturating(now.0));
                let codes = query.fetch_all(&mut *connection).await;
                Ok(read_rows(connection, codes).await?.pop())
            })
        }

        async fn free_access_code(
            &self,
            request: &ChangeRequest,
            set: &AccessCodeSetId,
            key: &AccessCodeKey,
        ) -> Result<FreeCodeOutcome, StoreError> {
            on!(self.workers, |connection| async {
                let earlier = match queries::begin_change(&mut *connection, request).await? {
                    Ok(mut transaction) => {
                        let outcome = free_code(&mut transaction, request.id, set, key).await?;
                        queries::end_change(transaction, matches!(outcome, FreeCodeOutcome::Freed(_)).into())
                            .await?;
                        return Ok(outcome);
                    }
                    Err(earlier) => earlier,
                };
                let answer = queries::change_answer(&mut *connection, request.id).await?;
                match (earlier, answer, lock_code(connection, set, key).await?) {
                    (ChangeOutcome::Repeated, Some(answer), Some(mut row)) => {
                        restore_known_codes(
                            &String::from_utf8_lossy(&answer),
                            std::slice::from_mut(&mut row),
                        )?;
                        Ok(FreeCodeOutcome::Freed(row))
                    }
                    _ => Ok(FreeCodeOutcome::RequestIdReused),
                }
            })
        }

        async fn give_back_reservations(&self, ids: &[u64]) -> Result<(), StoreError> {
            on!(self.workers, |connection| async {
                let ids: Vec<i64> = ids.iter().map(|id| id.cast_signed()).collect();
                let sql = include_str!(concat!("../../sql/", dialect!(), "/give_back_code_reservations.sql"));
                sqlx::query(sql)
                    .bind(to_json(&ids))
                    .execute(connection)
                    .await
                    .map(drop)
                    .map_err(StoreError::from)
            })
        }

        async fn use_access_codes(
            &self,
            uses: &[AccessCodeUse],
        ) -> Result<Vec<AccessCodeVerdict>, StoreError> {
            on!(self.workers, |connection| use_access_codes(connection, uses))
        }
    }

    /// Reads the batches again if another caller has extended one of them meanwhile.
    async fn extend_access_codes(
        connection: &mut SqlConnection,
        extension: &ScopeExtension,
    ) -> Result<(), StoreError> {
        // An id has no character that JSON or LIKE treats specially.
        let pattern = extension.originals.first().map(|id| format!("%{}%", to_json(&id.as_str())));
        loop {
            let query = sqlx::query_as(include_str!("../../sql/shared/access_code_scopes.sql"))
                .bind(extension.show.as_str())
                .bind(pattern.as_deref());
            let batches: Vec<(String, String, String)> = query.fetch_all(&mut *connection).await?;
            let mut is_complete = true;
            for (batch, column, show) in batches {
                let named = read_performances(&batch, &column)?;
                let Some(extended) = extension.extend_scope(read_show(show).as_ref(), &named) else {
                    continue;
                };
                let query = sqlx::query(include_str!("../../sql/shared/extend_access_codes.sql"))
                    .bind(batch)
                    .bind(column)
                    .bind(write_performances(&extended));
                is_complete &= query.execute(&mut *connection).await?.rows_affected() == 1;
            }
            if is_complete {
                return Ok(());
            }
        }
    }

    /// Reads the terms of codes. They are not joined, because thousands of codes can share a long list of performances.
    async fn add_terms(
        connection: &mut SqlConnection,
        codes: Result<Vec<AccessCodeColumns>, sqlx::Error>,
    ) -> Result<Vec<AccessCodeRow>, StoreError> {
        let codes = codes?;
        if codes.is_empty() {
            return Ok(Vec::new());
        }
        let batches: BTreeSet<&str> = codes.iter().map(|columns| columns.2.as_str()).collect();
        let sql = include_str!(concat!("../../sql/", dialect!(), "/access_code_batches.sql"));
        let query = sqlx::query_as(sql).bind(to_json(&batches));
        let terms: Vec<AccessTermsColumns> = query.fetch_all(connection).await?;
        let terms = terms.into_iter().map(read_terms).collect::<Result<_, _>>()?;
        codes.into_iter().map(|columns| read_code(columns, &terms)).collect()
    }

    /// Counts the buyers and tickets of the codes that have reservations.
    async fn add_tickets(
        connection: &mut SqlConnection,
        rows: &mut [AccessCodeRow],
        counts_pending: bool,
    ) -> Result<(), StoreError> {
        let counting = rows.iter_mut().filter(|row| row.terms.count_tickets());
        let mut rows: HashMap<String, _> = counting.map(|row| (row.key.0.to_string(), row)).collect();
        if rows.is_empty() {
            return Ok(());
        }
        let sql = include_str!(concat!("../../sql/", dialect!(), "/count_code_reservations.sql"));
        let query = sqlx::query_as(sql).bind(to_json(&Vec::from_iter(rows.keys()))).bind(counts_pending);
        let counts: Vec<(String, i64, i64)> = query.fetch_all(connection).await?;
        for (key, buyers, tickets) in counts {
            let Some(row) = rows.get_mut(&key) else { continue };
            row.tickets = tickets.try_into().unwrap_or(u32::MAX);
            if row.terms.frees_when_unused {
                row.buyers = row.buyers.saturating_add(buyers.try_into().unwrap_or(u32::MAX));
            }
        }
        Ok(())
    }

    /// Completes the rows of codes as administrators see them, without pending reservations.
    async fn read_rows(
        connection: &mut SqlConnection,
        codes: Result<Vec<AccessCodeColumns>, sqlx::Error>,
    ) -> Result<Vec<AccessCodeRow>, StoreError> {
        let mut rows = add_terms(&mut *connection, codes).await?;
        add_tickets(connection, &mut rows, false).await?;
        Ok(rows)
    }

    async fn find_spellings(
        connection: &mut SqlConnection,
        keys: Vec<&AccessCodeKey>,
    ) -> Result<Spellings, StoreError> {
        let folded: BTreeSet<String> = keys.iter().map(|key| fold_code_key(&key.0)).collect();
        let sql = include_str!(concat!("../../sql/", dialect!(), "/access_code_spellings.sql"));
        let query = sqlx::query_scalar::<_, String>(sql).bind(to_json(&folded));
        let mut spellings = Spellings::default();
        for key in query.fetch_all(connection).await? {
            spellings.add_key(AccessCodeKey(key.into()));
        }
        Ok(spellings)
    }

    /// The fingerprint and the column `known_codes` of a request that has added codes.
    async fn find_request(
        connection: &mut SqlConnection,
        request: RequestId,
    ) -> Result<Option<(i64, Option<String>)>, StoreError> {
        let query = sqlx::query_as(include_str!("../../sql/shared/access_code_request.sql"));
        query.bind(name_batch(request)).fetch_optional(connection).await.map_err(StoreError::from)
    }

    async fn create_access_codes(
        connection: &mut SqlConnection,
        new: &NewAccessCodes,
    ) -> Result<AccessCodesOutcome, StoreError> {
        let (request, fingerprint) = new.request;
        let (batch, fingerprint) = (name_batch(request), fingerprint.0.cast_signed());
        let mut transaction = connection.begin().await?;
        let insert = sqlx::query(include_str!("../../sql/shared/insert_access_code_batch.sql"))
            .bind(batch.as_str())
            .bind(fingerprint)
            .bind(&*new.terms.grade)
            .bind(write_performances(&new.terms.performances))
            .bind(saturating(new.terms.created_at.0))
            .bind(i64::from(new.terms.tickets_max))
            .bind(new.terms.frees_when_unused)
            .bind(new.terms.show.as_ref().map_or("", ShowId::as_str));
        let is_retry = insert.execute(&mut *transaction).await?.rows_affected() == 0;
        let spellings =
            find_spellings(&mut transaction, new.codes.iter().map(|(key, _)| key).collect()).await?;
        let codes = resolve_codes(new, spellings);
        let mut known = None;
        if is_retry {
            let first = find_request(&mut transaction, request).await?;
            let Some((_, recorded)) = first.filter(|(first, _)| *first == fingerprint) else {
                transaction.rollback().await?;
                return Ok(AccessCodesOutcome::RequestIdReused);
            };
            known = recorded;
        } else {
            let codes: Vec<(&str, &str)> = codes.iter().map(|(key, code)| (&*key.0, *code)).collect();
            let insert =
                sqlx::query(include_str!(concat!("../../sql/", dialect!(), "/insert_access_codes.sql")))
                    .bind(to_json(&codes))
                    .bind(new.set.as_str())
                    .bind(batch.as_str())
                    .bind(i64::from(new.buyers_max));
            insert.execute(&mut *transaction).await?;
        }
        let query = if is_retry && new.are_generated {
            sqlx::query_as(include_str!("../../sql/shared/access_codes_of_batch.sql")).bind(batch.as_str())
        } else {
            let keys: Vec<&str> = codes.iter().map(|(key, _)| &*key.0).collect();
            let sql = include_str!(concat!("../../sql/", dialect!(), "/access_codes_by_key.sql"));
            sqlx::query_as(sql).bind(to_json(&keys))
        };
        let found = query.fetch_all(&mut *transaction).await;
        let mut rows = read_rows(&mut transaction, found).await?;
        if let Some(known) = known {
            restore_known_codes(&known, &mut rows)?;
        } else if !is_retry {
            let put = sqlx::query(include_str!("../../sql/shared/put_known_codes.sql"));
            let put = put.bind(batch.as_str()).bind(write_known_codes(&rows));
            put.execute(&mut *transaction).await?;
        }
        let outcome = judge_creation(new, &codes, rows);
        match outcome {
            AccessCodesOutcome::Stored(_) => transaction.commit().await?,
            _ => transaction.rollback().await?,
        }
        Ok(outcome)
    }

    /// Reads and locks a code of a set.
    async fn lock_code(
        connection: &mut SqlConnection,
        set: &AccessCodeSetId,
        key: &AccessCodeKey,
    ) -> Result<Option<AccessCodeRow>, StoreError> {
        let key = find_spellings(&mut *connection, vec![key]).await?.resolve_key(key);
        let sql = include_str!(concat!("../../sql/", dialect!(), "/lock_access_codes.sql"));
        let codes = sqlx::query_as(sql).bind(to_json(&[&*key.0])).fetch_all(&mut *connection).await;
        Ok(read_rows(connection, codes).await?.pop().filter(|row| row.set == *set))
    }

    async fn free_code(
        connection: &mut SqlConnection,
        request: RequestId,
        set: &AccessCodeSetId,
        key: &AccessCodeKey,
    ) -> Result<FreeCodeOutcome, StoreError> {
        let row = match lock_code(&mut *connection, set, key).await? {
            None => return Ok(FreeCodeOutcome::NotFound),
            Some(row) if row.revoked_at.is_some() => return Ok(FreeCodeOutcome::Revoked),
            Some(row) => AccessCodeRow { buyers: 0, times_freed: row.times_freed + 1, ..row },
        };
        for sql in [
            include_str!("../../sql/shared/free_access_code.sql"),
            include_str!("../../sql/shared/delete_buyers_of_access_code.sql"),
            include_str!("../../sql/shared/free_code_reservations.sql"),
        ] {
            sqlx::query(sql).bind(&*row.key.0).execute(&mut *connection).await?;
        }
        queries::put_change_answer(
            connection,
            request,
            write_known_codes(std::slice::from_ref(&row)).as_bytes(),
        )
        .await?;
        Ok(FreeCodeOutcome::Freed(row))
    }

    async fn use_access_codes(
        connection: &mut SqlConnection,
        uses: &[AccessCodeUse],
    ) -> Result<Vec<AccessCodeVerdict>, StoreError> {
        let spellings = find_spellings(&mut *connection, uses.iter().map(|one| &one.key).collect()).await?;
        let resolve =
            |one: &AccessCodeUse| AccessCodeUse { key: spellings.resolve_key(&one.key), ..one.clone() };
        let uses: &[AccessCodeUse] = &uses.iter().map(resolve).collect::<Vec<_>>();
        let keys: BTreeSet<&str> = uses.iter().map(|one| &*one.key.0).collect();
        let pairs: BTreeSet<(&str, &str)> =
            uses.iter().map(|one| (&*one.key.0, one.buyer.as_str())).collect();
        let mut transaction = connection.begin().await?;
        let sql = include_str!(concat!("../../sql/", dialect!(), "/lock_access_codes.sql"));
        let codes = sqlx::query_as(sql).bind(to_json(&keys)).fetch_all(&mut *transaction).await;
        let mut codes = add_terms(&mut transaction, codes).await?;
        add_tickets(&mut transaction, &mut codes, true).await?;
        // A statement of its own, after the lock: it must see the buyers that the lock's last holder has added.
        let sql = include_str!(concat!("../../sql/", dialect!(), "/access_code_buyers.sql"));
        let query = sqlx::query_as(sql).bind(to_json(&pairs));
        let stored: Vec<(String, String)> = query.fetch_all(&mut *transaction).await?;
        let mut reservations: Vec<ReservationColumns> = Vec::new();
        if codes.iter().any(|code| code.terms.count_tickets()) {
            let sql = include_str!(concat!("../../sql/", dialect!(), "/code_reservations_of_buyers.sql"));
            let query = sqlx::query_as(sql).bind(to_json(&pairs));
            reservations = query.fetch_all(&mut *transaction).await?;
        }
        let decided = decide_uses(uses, &codes, &stored, &reservations);
        if !decided.reservations.is_empty() {
            let sql = include_str!(concat!("../../sql/", dialect!(), "/insert_code_reservations.sql"));
            let insert = sqlx::query(sql).bind(to_json(&decided.reservations));
            insert.execute(&mut *transaction).await?;
        }
        if !decided.pairs.is_empty() {
            let sql = include_str!(concat!("../../sql/", dialect!(), "/insert_access_code_buyers.sql"));
            let insert = sqlx::query(sql).bind(to_json(&decided.pairs));
            insert.execute(&mut *transaction).await?;
        }
        for (gain, keys) in &decided.keys_by_gain {
            let sql = include_str!(concat!("../../sql/", dialect!(), "/count_access_code_buyers.sql"));
            let count = sqlx::query(sql).bind(to_json(keys)).bind(i64::from(*gain));
            count.execute(&mut *transaction).await?;
        }
        transaction.commit().await?;
        Ok(decided.verdicts)
    }
);
