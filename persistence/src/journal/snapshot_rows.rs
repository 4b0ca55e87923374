//! Converts the columns of snapshots to rows.

use bytes::Bytes;

use crate::base::columns::{self, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{Epoch, Form, PerformanceId, Sequence, UnixMillis};
use crate::catalog::AwakePerformances;
use crate::journal::batch::SnapshotRow;
use crate::journal::hashes::{Hash, StateHash};

pub(crate) type SnapshotColumns = (
    String,
    i32,
    i64,
    i64,
    i64,
    Vec<u8>,
    bool,
    Option<Vec<u8>>,
    Option<String>,
    Option<Vec<u8>>,
    i64,
    Option<i64>,
);
pub(crate) type StateHashColumns = (i64, Vec<u8>, String);

/// The flag of each performance is whether it may have something due.
pub(crate) fn awake_performances(page: Vec<(String, bool)>) -> AwakePerformances {
    let last = page.last().map(|(id, _)| id.as_str().into());
    let awake = page.into_iter().filter(|(_, is_awake)| *is_awake);
    AwakePerformances { awake: awake.map(|(id, _)| id.into()).collect(), last }
}

pub(crate) fn snapshot(columns: SnapshotColumns) -> Result<SnapshotRow, StoreError> {
    let (performance, bucket, epoch, sequence, at, body, rests, hash, made_by, names, erasures, entry_at) =
        columns;
    // One with a damaged name or number is not where its hash is, and may be that of another performance.
    if hash.is_none()
        && body.first().is_some_and(|form| (Form::NAMES_APART.0..=Form::NEWEST.0).contains(form))
    {
        return Err(StoreError::Corrupt {
            what: format!("{performance} has no hash for its snapshot {sequence}"),
        });
    }
    // The time is in no hash.
    if hash.is_some() && entry_at.is_some_and(|entry_at| entry_at != at) {
        let what = format!(
            "{performance} has a damaged time in its snapshot {sequence}, or in that entry of its journal"
        );
        return Err(StoreError::Corrupt { what });
    }
    Ok(SnapshotRow {
        bucket: columns::bucket(bucket, &performance)?,
        epoch: Epoch(unsigned(epoch, &performance)?),
        sequence: Sequence(unsigned(sequence, &performance)?),
        at: UnixMillis(unsigned(at, &performance)?),
        rests,
        body: Bytes::from(body),
        state_hash: hash.zip(made_by).map(|(hash, made_by)| StateHash {
            hash: Hash::from_column(hash),
            names: names.map(Hash::from_column),
            made_by: made_by.into(),
        }),
        erasures: unsigned(erasures, &performance)?,
        performance: performance.into(),
    })
}

pub(crate) fn state_hash(
    (sequence, hash, made_by): StateHashColumns,
    performance: &PerformanceId,
) -> Result<(Sequence, StateHash), StoreError> {
    let sequence = Sequence(unsigned(sequence, performance.as_str())?);
    Ok((sequence, StateHash { hash: Hash::from_column(hash), names: None, made_by: made_by.into() }))
}
