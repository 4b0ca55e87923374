//! Converts between values and columns. A column that cannot be what this program wrote is reported, never guessed at.

use std::str::FromStr;

use crate::base::error::StoreError;
use crate::base::ids::{Bucket, Epoch};
use crate::base::requests::{Fingerprint, RequestId};

pub(crate) fn claim((bucket, epoch): (i32, i64)) -> Result<(Bucket, Epoch), StoreError> {
    Ok((self::bucket(bucket, "bucket_owner")?, Epoch(unsigned(epoch, "bucket_owner")?)))
}

/// Pairs of bucket and epoch, in the order of the buckets.
pub(crate) fn claims(columns: Vec<(i32, i64)>) -> Result<Vec<(Bucket, Epoch)>, StoreError> {
    let mut claims = columns.into_iter().map(claim).collect::<Result<Vec<_>, _>>()?;
    claims.sort_unstable();
    Ok(claims)
}

pub(crate) fn unsigned(number: i64, of: &str) -> Result<u64, StoreError> {
    u64::try_from(number).map_err(|_| corrupt(of, format_args!("has the number {number}")))
}

pub(crate) fn bucket(number: i32, of: &str) -> Result<Bucket, StoreError> {
    let bucket = u16::try_from(number).ok().and_then(Bucket::new);
    bucket.ok_or_else(|| corrupt(of, format_args!("has the bucket {number}")))
}

pub(crate) fn state<State: FromStr>(text: &str, of: &str) -> Result<State, StoreError> {
    text.parse().map_err(|_| corrupt(of, format_args!("has the state {text:?}")))
}

pub(crate) fn request_id(bytes: &[u8], of: &str) -> Result<RequestId, StoreError> {
    let id =
        bytes.try_into().map_err(|_| corrupt(of, format_args!("has a request id of {} bytes", bytes.len())));
    id.map(RequestId)
}

/// The request that has made a row, if a request has.
pub(crate) fn stamp(
    id: Option<&[u8]>,
    fingerprint: Option<i64>,
    of: &str,
) -> Result<Option<(RequestId, Fingerprint)>, StoreError> {
    let Some((id, fingerprint)) = id.zip(fingerprint) else { return Ok(None) };
    Ok(Some((request_id(id, of)?, Fingerprint(fingerprint.cast_unsigned()))))
}

/// The rows that can be read, for lists whose reader serves all of them: a damaged row, which the log names, stops no other.
pub(crate) fn readable<T>(rows: impl Iterator<Item = Result<T, StoreError>>) -> Vec<T> {
    let report = |error: &StoreError| tracing::error!(%error, "left out a row of the store");
    rows.filter_map(|row| row.inspect_err(report).ok()).collect()
}

pub(crate) fn corrupt(of: &str, what: std::fmt::Arguments<'_>) -> StoreError {
    StoreError::Corrupt { what: format!("{of} {what}") }
}

/// The most rows of one page: a larger limit is cut to it.
pub const PAGE_ROWS_MAX: usize = 10_000;

/// A page's limit as the databases take it.
pub(crate) fn page_limit(limit: usize) -> i64 {
    i64::try_from(limit.min(PAGE_ROWS_MAX)).unwrap_or(i64::MAX)
}

/// As signed; a number over `i64::MAX` is larger than any that is stored, and so is `i64::MAX`.
pub(crate) fn saturating(number: u64) -> i64 {
    i64::try_from(number).unwrap_or(i64::MAX)
}
