//! Access codes: statements and rows, for both databases. Lists are bound as JSON arrays.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use earlybird_text::codes::fold_code_key;
use serde::{Deserialize, Serialize};

use crate::access_codes::redeem::decide_uses;
use crate::access_codes::spellings::Spellings;
use crate::access_codes::{
    AccessCodeKey, AccessCodeRow, AccessCodeTerms, AccessCodeUse, AccessCodeVerdict, AccessCodesOutcome,
    NewAccessCodes,
};
use crate::base::columns::{corrupt, saturating, store_error, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{AccessCodeSetId, PerformanceId, UnixMillis};
use crate::base::requests::RequestId;

/// Key, set, batch, code, `buyers_max`, `buyers` and the time of revocation.
type AccessCodeColumns = (String, String, String, String, i64, i64, Option<i64>);
/// Batch, grade, performances and the time of creation.
type AccessTermsColumns = (String, String, String, i64);

/// The fields of a code that change, as an answer had them. The default is a new code.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
struct CodeFigures {
    buyers: u32,
    revoked_at_ms: Option<u64>,
}

impl CodeFigures {
    fn of_row(row: &AccessCodeRow) -> Self {
        Self { buyers: row.buyers, revoked_at_ms: row.revoked_at.map(|at| at.0) }
    }

    fn restore_row(self, row: &mut AccessCodeRow) {
        (row.buyers, row.revoked_at) = (self.buyers, self.revoked_at_ms.map(UnixMillis));
    }
}

/// The column `known_codes` for an answer with these rows.
fn write_known_codes(rows: &[AccessCodeRow]) -> String {
    let figures = rows.iter().map(|row| (&*row.key.0, CodeFigures::of_row(row)));
    to_json(&figures.filter(|(_, figures)| *figures != CodeFigures::default()).collect::<HashMap<_, _>>())
}

fn restore_known_codes(known: &str, rows: &mut [AccessCodeRow]) -> Result<(), StoreError> {
    let known: HashMap<String, CodeFigures> = serde_json::from_str(known)
        .map_err(|_| corrupt("access_code_batch", format_args!("has damaged known codes")))?;
    for row in rows {
        known.get(&*row.key.0).copied().unwrap_or_default().restore_row(row);
    }
    Ok(())
}

/// The codes under their stored keys, each once.
fn resolve_codes(new: &NewAccessCodes, mut spellings: Spellings) -> Vec<(AccessCodeKey, &str)> {
    let (mut seen, mut codes) = (HashSet::new(), Vec::new());
    for (key, code) in &new.codes {
        let key = spellings.resolve_key(key);
        if seen.insert(key.clone()) {
            spellings.add_key(key.clone());
            codes.push((key, &**code));
        }
    }
    codes
}

fn name_batch(request: RequestId) -> String {
    uuid::Uuid::from_bytes(request.0).to_string()
}

fn to_json(list: &impl Serialize) -> String {
    serde_json::to_string(list).expect("JSON has lists of texts")
}

fn read_terms(columns: AccessTermsColumns) -> Result<(String, Arc<AccessCodeTerms>), StoreError> {
    let (batch, grade, performances, created_at) = columns;
    let performances: Vec<String> = serde_json::from_str(&performances)
        .map_err(|_| corrupt("access_code_batch", format_args!("{batch} has damaged performances")))?;
    let terms = AccessCodeTerms {
        grade: grade.into(),
        performances: performances.into_iter().map(Into::into).collect(),
        created_at: UnixMillis(unsigned(created_at, "access_code_batch")?),
    };
    Ok((batch, Arc::new(terms)))
}

fn read_code(
    (key, set, batch, code, buyers_max, buyers, revoked_at): AccessCodeColumns,
    terms: &HashMap<String, Arc<AccessCodeTerms>>,
) -> Result<AccessCodeRow, StoreError> {
    // The message names the set, because a code must stay out of logs.
    let damaged = || corrupt(&set, format_args!("has a damaged access code"));
    Ok(AccessCodeRow {
        key: AccessCodeKey(key.into()),
        code: code.into(),
        terms: terms.get(&batch).cloned().ok_or_else(damaged)?,
        buyers_max: buyers_max.try_into().map_err(|_| damaged())?,
        buyers: buyers.try_into().map_err(|_| damaged())?,
        revoked_at: revoked_at.map(|at| unsigned(at, &set)).transpose()?.map(UnixMillis),
        set: set.into(),
    })
}

/// Orders the rows that were read back after an insert, and looks for a code of another set.
fn judge_creation(
    new: &NewAccessCodes,
    codes: &[(AccessCodeKey, &str)],
    mut rows: Vec<AccessCodeRow>,
) -> AccessCodesOutcome {
    if new.are_generated {
        rows.sort_unstable_by(|left, right| left.key.cmp(&right.key));
    } else {
        let places: HashMap<_, _> = codes.iter().enumerate().map(|(at, (key, _))| (key, at)).collect();
        rows.sort_by_cached_key(|row| places.get(&row.key).copied());
    }
    match rows.iter().find(|row| row.set != new.set) {
        Some(row) => AccessCodesOutcome::InOtherSet(row.key.clone(), row.set.clone()),
        None => AccessCodesOutcome::Stored(rows),
    }
}

macro_rules! access_code_queries {
    ($connection:ty, $dialect:literal) => {
        use sqlx::Connection as _;

        use super::*;

        /// Reads the terms of codes. They are not joined, because thousands of codes can share a long list of performances.
        async fn add_terms(
            connection: &mut $connection,
            codes: Result<Vec<AccessCodeColumns>, sqlx::Error>,
        ) -> Result<Vec<AccessCodeRow>, StoreError> {
            let codes = codes.map_err(store_error)?;
            if codes.is_empty() {
                return Ok(Vec::new());
            }
            let batches: BTreeSet<&str> = codes.iter().map(|columns| columns.2.as_str()).collect();
            let sql = include_str!(concat!("../../sql/", $dialect, "/access_code_batches.sql"));
            let query = sqlx::query_as(sql).bind(to_json(&batches));
            let terms: Vec<AccessTermsColumns> = query.fetch_all(connection).await.map_err(store_error)?;
            let terms = terms.into_iter().map(read_terms).collect::<Result<_, _>>()?;
            codes.into_iter().map(|columns| read_code(columns, &terms)).collect()
        }

        async fn find_spellings(
            connection: &mut $connection,
            keys: Vec<&AccessCodeKey>,
        ) -> Result<Spellings, StoreError> {
            let folded: BTreeSet<String> = keys.iter().map(|key| fold_code_key(&key.0)).collect();
            let sql = include_str!(concat!("../../sql/", $dialect, "/access_code_spellings.sql"));
            let query = sqlx::query_scalar::<_, String>(sql).bind(to_json(&folded));
            let mut spellings = Spellings::default();
            for key in query.fetch_all(connection).await.map_err(store_error)? {
                spellings.add_key(AccessCodeKey(key.into()));
            }
            Ok(spellings)
        }

        /// The fingerprint and the column `known_codes` of a request that has added codes.
        pub(crate) async fn find_request(
            connection: &mut $connection,
            request: RequestId,
        ) -> Result<Option<(i64, Option<String>)>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/access_code_request.sql"));
            query.bind(name_batch(request)).fetch_optional(connection).await.map_err(store_error)
        }

        pub(crate) async fn create_access_codes(
            connection: &mut $connection,
            new: &NewAccessCodes,
        ) -> Result<AccessCodesOutcome, StoreError> {
            let (request, fingerprint) = new.request;
            let (batch, fingerprint) = (name_batch(request), fingerprint.0.cast_signed());
            let performances: Vec<&str> = new.terms.performances.iter().map(PerformanceId::as_str).collect();
            let mut transaction = connection.begin().await.map_err(store_error)?;
            let insert = sqlx::query(include_str!("../../sql/shared/insert_access_code_batch.sql"))
                .bind(batch.as_str())
                .bind(fingerprint)
                .bind(&*new.terms.grade)
                .bind(to_json(&performances))
                .bind(saturating(new.terms.created_at.0));
            let is_retry = insert.execute(&mut *transaction).await.map_err(store_error)?.rows_affected() == 0;
            let spellings =
                find_spellings(&mut transaction, new.codes.iter().map(|(key, _)| key).collect()).await?;
            let codes = resolve_codes(new, spellings);
            let mut known = None;
            if is_retry {
                let first = find_request(&mut transaction, request).await?;
                let Some((_, recorded)) = first.filter(|(first, _)| *first == fingerprint) else {
                    transaction.rollback().await.map_err(store_error)?;
                    return Ok(AccessCodesOutcome::RequestIdReused);
                };
                known = recorded;
            } else {
                let codes: Vec<(&str, &str)> = codes.iter().map(|(key, code)| (&*key.0, *code)).collect();
                let insert =
                    sqlx::query(include_str!(concat!("../../sql/", $dialect, "/insert_access_codes.sql")))
                        .bind(to_json(&codes))
                        .bind(new.set.as_str())
                        .bind(batch.as_str())
                        .bind(i64::from(new.buyers_max));
                insert.execute(&mut *transaction).await.map_err(store_error)?;
            }
            let query = if is_retry && new.are_generated {
                sqlx::query_as(include_str!("../../sql/shared/access_codes_of_batch.sql"))
                    .bind(batch.as_str())
            } else {
                let keys: Vec<&str> = codes.iter().map(|(key, _)| &*key.0).collect();
                let sql = include_str!(concat!("../../sql/", $dialect, "/access_codes_by_key.sql"));
                sqlx::query_as(sql).bind(to_json(&keys))
            };
            let found = query.fetch_all(&mut *transaction).await;
            let mut rows = add_terms(&mut transaction, found).await?;
            if let Some(known) = known {
                restore_known_codes(&known, &mut rows)?;
            } else if !is_retry {
                let put = sqlx::query(include_str!("../../sql/shared/put_known_codes.sql"));
                let put = put.bind(batch.as_str()).bind(write_known_codes(&rows));
                put.execute(&mut *transaction).await.map_err(store_error)?;
            }
            let outcome = judge_creation(new, &codes, rows);
            match outcome {
                AccessCodesOutcome::Stored(_) => transaction.commit().await.map_err(store_error)?,
                _ => transaction.rollback().await.map_err(store_error)?,
            }
            Ok(outcome)
        }

        pub(crate) async fn list_access_codes(
            connection: &mut $connection,
            set: &AccessCodeSetId,
            after: Option<&AccessCodeKey>,
            limit: usize,
        ) -> Result<Vec<AccessCodeRow>, StoreError> {
            // The caller reads one row more than the largest page, to learn whether another page follows.
            let limit = limit.min($crate::base::columns::PAGE_ROWS_MAX + 1);
            let query = sqlx::query_as(include_str!("../../sql/shared/list_access_codes.sql"))
                .bind(set.as_str())
                .bind(after.map_or("", |key| &key.0))
                .bind(saturating(limit as u64));
            let codes = query.fetch_all(&mut *connection).await;
            add_terms(connection, codes).await
        }

        pub(crate) async fn revoke_access_code(
            connection: &mut $connection,
            set: &AccessCodeSetId,
            key: &AccessCodeKey,
            now: UnixMillis,
        ) -> Result<Option<AccessCodeRow>, StoreError> {
            let key = find_spellings(&mut *connection, vec![key]).await?.resolve_key(key);
            let query = sqlx::query_as(include_str!("../../sql/shared/revoke_access_code.sql"))
                .bind(&*key.0)
                .bind(set.as_str())
                .bind(saturating(now.0));
            let codes = query.fetch_all(&mut *connection).await;
            Ok(add_terms(connection, codes).await?.pop())
        }

        pub(crate) async fn use_access_codes(
            connection: &mut $connection,
            uses: &[AccessCodeUse],
        ) -> Result<Vec<AccessCodeVerdict>, StoreError> {
            let spellings =
                find_spellings(&mut *connection, uses.iter().map(|one| &one.key).collect()).await?;
            let resolve =
                |one: &AccessCodeUse| AccessCodeUse { key: spellings.resolve_key(&one.key), ..one.clone() };
            let uses: &[AccessCodeUse] = &uses.iter().map(resolve).collect::<Vec<_>>();
            let keys: BTreeSet<&str> = uses.iter().map(|one| &*one.key.0).collect();
            let pairs: BTreeSet<(&str, &str)> =
                uses.iter().map(|one| (&*one.key.0, one.buyer.as_str())).collect();
            let mut transaction = connection.begin().await.map_err(store_error)?;
            let sql = include_str!(concat!("../../sql/", $dialect, "/lock_access_codes.sql"));
            let codes = sqlx::query_as(sql).bind(to_json(&keys)).fetch_all(&mut *transaction).await;
            let codes = add_terms(&mut transaction, codes).await?;
            // A statement of its own, after the lock: it must see the buyers that the lock's last holder has added.
            let sql = include_str!(concat!("../../sql/", $dialect, "/access_code_buyers.sql"));
            let query = sqlx::query_as(sql).bind(to_json(&pairs));
            let stored: Vec<(String, String)> =
                query.fetch_all(&mut *transaction).await.map_err(store_error)?;
            let decided = decide_uses(uses, &codes, &stored);
            if !decided.pairs.is_empty() {
                let sql = include_str!(concat!("../../sql/", $dialect, "/insert_access_code_buyers.sql"));
                let insert = sqlx::query(sql).bind(to_json(&decided.pairs));
                insert.execute(&mut *transaction).await.map_err(store_error)?;
            }
            for (gain, keys) in &decided.keys_by_gain {
                let sql = include_str!(concat!("../../sql/", $dialect, "/count_access_code_buyers.sql"));
                let count = sqlx::query(sql).bind(to_json(keys)).bind(i64::from(*gain));
                count.execute(&mut *transaction).await.map_err(store_error)?;
            }
            transaction.commit().await.map_err(store_error)?;
            Ok(decided.verdicts)
        }
    };
}

pub(crate) mod postgres {
    access_code_queries!(sqlx::PgConnection, "postgres");
}

pub(crate) mod sqlite {
    access_code_queries!(sqlx::SqliteConnection, "sqlite");
}
