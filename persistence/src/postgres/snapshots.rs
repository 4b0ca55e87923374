//! Snapshots on PostgreSQL. A large one is written in parts, with pauses: in one statement it would keep a core and the log of the database busy
//! for a third of a second, and every commit would wait.
//!
//! ```text
//! snapshot.body   the names of buyers, and one part's length of the rest    written last, with the fence
//! snapshot_part   the others; the last one is shorter, if only by being empty
//! ```
//!
//! So whoever erases a name finds all of them in the body.

use std::time::Duration;

use sqlx::PgConnection;
use sqlx::postgres::PgArguments;
use sqlx::query::Query;
use tokio::time::sleep;

use super::errors::append_error;
use super::{PostgresStore, fenced, on};
use crate::base::columns::{corrupt, saturating};
use crate::base::error::{AppendError, StoreError};
use crate::base::ids::{Form, Incarnation, PerformanceId};
use crate::base::wait::{answer_within, run};
use crate::journal::batch::SnapshotRow;
use crate::journal::bodies::names_in;
use crate::journal::hashes::Hash;
use crate::journal::queries::postgres as queries;

/// The database takes a few milliseconds for a part. Readers tell the last part by its being shorter, so another length needs a new form.
const PART_BYTES: usize = 512 << 10;
/// After a part is written or deleted: ten megabytes a second. What comes faster gathers in the system's cache, and commits wait while that
/// is written out.
const PAUSE: Duration = Duration::from_millis(50);

/// Which parts are deleted. Those of a performance's replaced snapshots always are.
#[derive(Clone, Copy)]
enum UnusedParts {
    /// Those of any performance that were written long ago, and that no snapshot has.
    OfDeadWriters,
    /// Those of this attempt, unless its snapshot was kept.
    OfAttempt(Option<i64>),
}

/// A body as it is stored.
struct SplitBody<'b> {
    /// What the row of the snapshot has.
    start: &'b [u8],
    parts: Vec<&'b [u8]>,
    /// Tells the parts from those that another node writes meanwhile. None if there are none.
    attempt: Option<i64>,
}

impl<'b> SplitBody<'b> {
    fn new(body: &'b [u8]) -> Self {
        let Some(start) = find_start(body) else {
            return Self { start: body, parts: Vec::new(), attempt: None };
        };
        let (whole, last) = body[start.len()..].as_chunks::<PART_BYTES>();
        let attempt = uuid::Uuid::new_v4().as_u64_pair().0.cast_signed();
        Self {
            start,
            parts: whole.iter().map(|part| &part[..]).chain([last]).collect(),
            attempt: Some(attempt),
        }
    }
}

/// What the row of a snapshot has of its body, if there are parts behind it.
fn find_start(body: &[u8]) -> Option<&[u8]> {
    body.first().filter(|form| (Form::SNAPSHOT_PARTS..=Form::NEWEST).contains(&Form(**form)))?;
    body.get(..names_in(body).1.end + PART_BYTES)
}

impl PostgresStore {
    pub(super) async fn write_snapshot(
        &self,
        row: &SnapshotRow,
        writer: Incarnation,
    ) -> Result<(), AppendError> {
        let performance = row.performance.as_str();
        let body = SplitBody::new(&row.body);

        // 1. What dead writers have left. It goes first, or a node that dies again and again would fill the disk.
        if body.attempt.is_some() {
            self.forget_parts(performance, UnusedParts::OfDeadWriters).await;
        }

        // 2. The parts. Nobody reads them yet.
        for (number, part) in (1_i64..).zip(&body.parts) {
            let put = sqlx::query(include_str!("../../sql/postgres/put_snapshot_part.sql"))
                .bind(performance)
                .bind(body.attempt)
                .bind(number)
                .bind(row.sequence.0.cast_signed())
                .bind(part)
                .bind(i32::from(row.bucket.number()))
                .bind(row.epoch.0.cast_signed());
            let is_owner = self.change_part(put).await.map_err(|error| match error {
                StoreError::Unavailable { source } => AppendError::Unavailable { source },
                StoreError::Corrupt { what } | StoreError::Invalid { what } => AppendError::Invalid { what },
            })?;
            if !is_owner {
                break;
            }
        }

        // 3. The snapshot. If the answer is lost it may be there, so its parts stay.
        let written = fenced!(self, |connection| put_row(connection, row, &body, writer));

        // 4. The parts of older ones, and of this one if it was not kept.
        if matches!(written, Ok(()) | Err(AppendError::Fenced { .. })) {
            self.forget_parts(performance, UnusedParts::OfAttempt(body.attempt)).await;
        }
        written
    }

    /// Deletes parts that no snapshot has. What a failure leaves goes with a later snapshot.
    async fn forget_parts(&self, performance: &str, unused: UnusedParts) {
        let (attempt, of_dead_writers) = match unused {
            UnusedParts::OfDeadWriters => (None, true),
            UnusedParts::OfAttempt(attempt) => (attempt, false),
        };
        let sql = include_str!("../../sql/postgres/forget_snapshot_part.sql");
        let forget = || sqlx::query(sql).bind(performance).bind(attempt).bind(of_dead_writers);
        while let Ok(true) = self.change_part(forget()).await {}
    }

    /// Runs a statement, and pauses if it has changed something. Returns whether it has.
    async fn change_part(&self, query: Query<'_, sqlx::Postgres, PgArguments>) -> Result<bool, StoreError> {
        let done = run!(self.workers, query.execute)?;
        let has_changed = done.rows_affected() > 0;
        if has_changed {
            sleep(PAUSE).await;
        }
        Ok(has_changed)
    }

    pub(super) async fn read_snapshot(
        &self,
        performance: &PerformanceId,
    ) -> Result<Option<SnapshotRow>, StoreError> {
        let mut incomplete = None;
        loop {
            let found = on!(self.readers, |connection| queries::latest_snapshot(connection, performance))?;
            let Some(row) = found else { return Ok(None) };
            if find_start(&row.body).is_none() {
                return Ok(Some(row));
            }
            if let Some(body) = self.read_parts(&row).await? {
                return Ok(Some(SnapshotRow { body: body.into(), ..row }));
            }
            // A later snapshot may have taken its place meanwhile.
            if incomplete.replace(row.sequence) == Some(row.sequence) {
                let what = format_args!("has lost a part of its snapshot {}", row.sequence);
                return Err(corrupt(performance.as_str(), what));
            }
        }
    }

    /// The whole body of a snapshot. None if a part is missing.
    async fn read_parts(&self, row: &SnapshotRow) -> Result<Option<Vec<u8>>, StoreError> {
        let mut body = row.body.to_vec();
        for number in 1_i64.. {
            let query = sqlx::query_scalar(include_str!("../../sql/postgres/snapshot_part.sql"))
                .bind(row.performance.as_str())
                .bind(row.sequence.0.cast_signed())
                .bind(number);
            let found: Option<Vec<u8>> = run!(self.readers, query.fetch_optional)?;
            let Some(part) = found else { return Ok(None) };
            body.extend_from_slice(&part);
            if part.len() < PART_BYTES {
                break;
            }
        }
        Ok(Some(body))
    }
}

async fn put_row(
    connection: &mut PgConnection,
    row: &SnapshotRow,
    body: &SplitBody<'_>,
    writer: Incarnation,
) -> Result<(), AppendError> {
    let query = sqlx::query_scalar(include_str!("../../sql/postgres/put_snapshot.sql"))
        .bind(row.performance.as_str())
        .bind(row.sequence.0.cast_signed())
        .bind(i32::from(row.bucket.number()))
        .bind(row.epoch.0.cast_signed())
        .bind(row.at.0.cast_signed())
        .bind(body.start)
        .bind(writer.0.cast_signed())
        .bind(row.rests)
        .bind(row.state_hash.as_ref().map(|state| state.hash.as_bytes()))
        .bind(row.state_hash.as_ref().map(|state| &*state.made_by))
        .bind(row.state_hash.as_ref().and_then(|state| state.names.as_ref()).map(Hash::as_bytes))
        .bind(saturating(row.erasures))
        .bind(body.attempt)
        .bind(saturating(body.parts.len() as u64));
    // All rows, not one: only the end of the answer comes after the commit.
    let owned: Vec<bool> = query.fetch_all(connection).await.map_err(append_error)?;
    if owned == [true] { Ok(()) } else { Err(AppendError::Fenced { buckets: vec![row.bucket] }) }
}
