//! Ranges and pages of ordered tables.

use std::collections::BTreeMap;
use std::ops::Bound::{Excluded, Unbounded};

use crate::base::columns::PAGE_ROWS_MAX;

/// The rows whose keys follow `after`, or all rows.
pub(super) fn rows_after<'a, K: Ord, V>(
    table: &'a BTreeMap<K, V>,
    after: Option<&K>,
) -> impl Iterator<Item = &'a V> {
    table.range((after.map_or(Unbounded, Excluded), Unbounded)).map(|(_, row)| row)
}

/// The rows from `first` to `last`. Unlike `BTreeMap::range`, it accepts a `first` behind `last`.
pub(super) fn rows_between<'a, K: Ord, V>(
    table: &'a BTreeMap<K, V>,
    first: &K,
    last: &K,
) -> impl Iterator<Item = (&'a K, &'a V)> {
    table.range(first..).take_while(move |(key, _)| *key <= last)
}

pub(super) fn take_page<T>(rows: impl Iterator<Item = T>, limit: usize) -> Vec<T> {
    rows.take(limit.min(PAGE_ROWS_MAX)).collect()
}

/// A page in another order than that of the table.
pub(super) fn take_sorted_page<'a, T: Clone + 'a, K: Ord>(
    rows: impl Iterator<Item = &'a T>,
    key: impl Fn(&'a T) -> K,
    limit: usize,
) -> Vec<T> {
    let mut rows: Vec<&T> = rows.collect();
    rows.sort_by_key(|row| key(row));
    take_page(rows.into_iter().cloned(), limit)
}
