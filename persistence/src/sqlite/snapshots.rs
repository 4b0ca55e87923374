//! Snapshots on SQLite: the fence and the write in one transaction of the only connection.

use sqlx::{Connection, SqliteConnection};

use crate::base::columns::saturating;
use crate::base::error::AppendError;
use crate::base::ids::Incarnation;
use crate::journal::batch::SnapshotRow;
use crate::journal::hashes::Hash;
use crate::journal::plan::check_snapshot;

use super::append::owners;
use super::errors::{at_commit, before_commit};

pub(super) async fn put(
    connection: &mut SqliteConnection,
    row: &SnapshotRow,
    writer: Incarnation,
) -> Result<(), AppendError> {
    check_snapshot(row)?;
    let mut transaction = connection.begin().await.map_err(before_commit)?;
    let owned = owners(&mut transaction, std::iter::once(row.bucket), writer).await.map_err(before_commit)?;
    if owned.get(&row.bucket) != Some(&row.epoch) {
        return Err(AppendError::Fenced { buckets: vec![row.bucket] });
    }
    let put = sqlx::query(include_str!("../../sql/sqlite/put_snapshot.sql"))
        .bind(row.performance.as_str())
        .bind(row.sequence.0.cast_signed())
        .bind(i32::from(row.bucket.number()))
        .bind(row.epoch.0.cast_signed())
        .bind(row.at.0.cast_signed())
        .bind(&row.body[..])
        .bind(row.rests)
        .bind(row.state_hash.as_ref().and_then(|state| state.names.as_ref()).map(Hash::as_bytes))
        .bind(saturating(row.erasures))
        .execute(&mut *transaction)
        .await
        .map_err(before_commit)?;
    if let Some(state) = row.state_hash.as_ref().filter(|_| put.rows_affected() > 0) {
        sqlx::query(include_str!("../../sql/sqlite/put_state_hash.sql"))
            .bind(row.performance.as_str())
            .bind(row.sequence.0.cast_signed())
            .bind(state.hash.as_bytes())
            .bind(&*state.made_by)
            .execute(&mut *transaction)
            .await
            .map_err(before_commit)?;
    }
    sqlx::query(include_str!("../../sql/sqlite/prune_snapshots.sql"))
        .bind(row.performance.as_str())
        .bind(row.rests)
        .execute(&mut *transaction)
        .await
        .map_err(before_commit)?;
    transaction.commit().await.map_err(at_commit)
}
