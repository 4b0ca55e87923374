//! Payment differences.

use std::collections::BTreeMap;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::UnixMillis;
use crate::differences::{DifferenceClosure, DifferenceCursor, DifferenceRow, DifferenceStore};

use super::MemoryStore;
use super::pages::take_sorted_page;

/// A difference is new if one of these changes.
fn finding_of(row: &DifferenceRow) -> (&str, i64, i64, &str) {
    (&row.kind, row.ours_minor, row.theirs_minor, &row.provider_code)
}

#[async_trait]
impl DifferenceStore for MemoryStore {
    async fn put_difference(&self, new: &DifferenceRow) -> Result<(), StoreError> {
        self.write("put_difference", |tables, _| {
            if tables.differences.get(&new.payment_key).is_none_or(|old| finding_of(old) != finding_of(new)) {
                tables
                    .differences
                    .insert(new.payment_key.clone(), DifferenceRow { closure: None, ..new.clone() });
            }
            Ok(())
        })
        .await
    }

    async fn difference(&self, payment_key: &str) -> Result<Option<DifferenceRow>, StoreError> {
        self.read("difference", |tables, _| Ok(tables.differences.get(payment_key).cloned())).await
    }

    async fn orderless_payments(&self, order_reference: &str) -> Result<Vec<String>, StoreError> {
        let is_meant = |row: &&DifferenceRow| {
            *row.order_reference == *order_reference && row.order.is_none() && row.closure.is_none()
        };
        self.read("orderless_payments", |tables, _| {
            Ok(tables.differences.values().filter(is_meant).map(|row| row.payment_key.to_string()).collect())
        })
        .await
    }

    async fn list_differences(
        &self,
        with_closed: bool,
        after: Option<&DifferenceCursor>,
        limit: usize,
    ) -> Result<Vec<DifferenceRow>, StoreError> {
        self.read("list_differences", |tables, _| {
            let after = after.map(|cursor| (cursor.found_at, &cursor.payment_key));
            let rows = tables.differences.values().filter(|row| with_closed || row.closure.is_none());
            let rows = rows.filter(|row| Some((row.found_at, &row.payment_key)) > after);
            Ok(take_sorted_page(rows, |row| (row.found_at, &row.payment_key), limit))
        })
        .await
    }

    async fn close_difference(
        &self,
        payment_key: &str,
        closure: &DifferenceClosure,
    ) -> Result<bool, StoreError> {
        self.write("close_difference", |tables, _| {
            let open = tables.differences.get_mut(payment_key).filter(|row| row.closure.is_none());
            let Some(row) = open else { return Ok(false) };
            row.closure = Some(closure.clone());
            Ok(true)
        })
        .await
    }

    async fn reopen_difference(
        &self,
        payment_key: &str,
        closed_before: UnixMillis,
        found_at: UnixMillis,
    ) -> Result<(), StoreError> {
        self.write("reopen_difference", |tables, _| {
            if let Some(row) = tables.differences.get_mut(payment_key)
                && row.closure.as_ref().is_some_and(|closure| closure.closed_at < closed_before)
            {
                (row.found_at, row.closure) = (found_at, None);
            }
            Ok(())
        })
        .await
    }

    async fn forget_difference(&self, payment_key: &str, order_reference: &str) -> Result<(), StoreError> {
        self.write("forget_difference", |tables, _| {
            let row = tables.differences.get(payment_key);
            if row.is_some_and(|row| &*row.order_reference == order_reference && row.closure.is_none()) {
                tables.differences.remove(payment_key);
            }
            Ok(())
        })
        .await
    }

    async fn count_differences(&self) -> Result<Vec<(Box<str>, u64)>, StoreError> {
        self.read("count_differences", |tables, _| {
            let mut counts = BTreeMap::new();
            for row in tables.differences.values().filter(|row| row.closure.is_none()) {
                *counts.entry(row.kind.clone()).or_insert(0) += 1;
            }
            Ok(counts.into_iter().collect())
        })
        .await
    }
}
