//! Payment differences.

use async_trait::async_trait;

use crate::base::columns::{page_limit, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{OrderId, UnixMillis};
use crate::differences::{DifferenceClosure, DifferenceCursor, DifferenceRow, DifferenceStore};

/// What names a difference, what it is, and what became of it: in the order of the columns in the statements.
type DifferenceColumns =
    (String, String, String, i64, String, i64, i64, String, i64, Option<i64>, String, String);

fn difference_of(columns: DifferenceColumns) -> Result<DifferenceRow, StoreError> {
    let (payment_key, order_reference, performance, order, kind, ours_minor, theirs_minor, ..) = columns;
    let (.., provider_code, found_at, closed_at, closed_by, note) = columns;
    let number = |number| unsigned(number, &payment_key);
    let order =
        if performance.is_empty() { None } else { Some((performance.into(), OrderId(number(order)?))) };
    let closed_at = closed_at.map(number).transpose()?;
    let found_at = UnixMillis(number(found_at)?);
    let closure = closed_at.map(|at| DifferenceClosure {
        closed_at: UnixMillis(at),
        closed_by: closed_by.into(),
        note: note.into(),
    });
    Ok(DifferenceRow {
        payment_key: payment_key.into(),
        order_reference: order_reference.into(),
        order,
        kind: kind.into(),
        ours_minor,
        theirs_minor,
        provider_code: provider_code.into(),
        found_at,
        closure,
    })
}

with_own_statements!(
    #[async_trait]
    impl DifferenceStore for SqlStore {
        async fn put_difference(&self, row: &DifferenceRow) -> Result<(), StoreError> {
            let (performance, order) =
                row.order.as_ref().map_or(("", 0), |(performance, order)| (performance.as_str(), order.0));
            let query = sqlx::query(include_str!("../../sql/shared/put_difference.sql"))
                .bind(&*row.payment_key)
                .bind(&*row.order_reference)
                .bind(performance)
                .bind(saturating(order))
                .bind(&*row.kind)
                .bind(row.ours_minor)
                .bind(row.theirs_minor)
                .bind(&*row.provider_code)
                .bind(saturating(row.found_at.0));
            run!(self.workers, query.execute).map(drop)
        }

        async fn difference(&self, payment_key: &str) -> Result<Option<DifferenceRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/difference.sql")).bind(payment_key);
            run!(self.workers, query.fetch_optional)?.map(difference_of).transpose()
        }

        async fn orderless_payments(&self, order_reference: &str) -> Result<Vec<String>, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/orderless_payments.sql"))
                .bind(order_reference);
            run!(self.workers, query.fetch_all)
        }

        async fn list_differences(
            &self,
            with_closed: bool,
            after: Option<&DifferenceCursor>,
            limit: usize,
        ) -> Result<Vec<DifferenceRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/list_differences.sql"))
                .bind(with_closed)
                .bind(after.map_or(-1, |cursor| saturating(cursor.found_at.0)))
                .bind(after.map_or("", |cursor| &*cursor.payment_key))
                .bind(page_limit(limit));
            run!(self.workers, query.fetch_all)?.into_iter().map(difference_of).collect()
        }

        async fn close_difference(
            &self,
            payment_key: &str,
            closure: &DifferenceClosure,
        ) -> Result<bool, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/close_difference.sql"))
                .bind(payment_key)
                .bind(saturating(closure.closed_at.0))
                .bind(&*closure.closed_by)
                .bind(&*closure.note);
            Ok(run!(self.workers, query.execute)?.rows_affected() == 1)
        }

        async fn reopen_difference(
            &self,
            payment_key: &str,
            closed_before: UnixMillis,
            found_at: UnixMillis,
        ) -> Result<(), StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/reopen_difference.sql"))
                .bind(payment_key)
                .bind(saturating(closed_before.0))
                .bind(saturating(found_at.0));
            run!(self.workers, query.execute).map(drop)
        }

        async fn forget_difference(
            &self,
            payment_key: &str,
            order_reference: &str,
        ) -> Result<(), StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/forget_difference.sql"))
                .bind(payment_key)
                .bind(order_reference);
            run!(self.workers, query.execute).map(drop)
        }

        async fn count_differences(&self) -> Result<Vec<(Box<str>, u64)>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/count_differences.sql"));
            let counts: Vec<(String, i64)> = run!(self.workers, query.fetch_all)?;
            counts
                .into_iter()
                .map(|(kind, count)| Ok((kind.as_str().into(), unsigned(count, &kind)?)))
                .collect()
        }
    }
);
