//! The outbox: changes of members and coupons. In the SQL stores, triggers write it.

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, Sequence};
use crate::commits::queries::read_outbox;
use crate::commits::{CommittedRow, PersonChange};

/// As in `outbox_rows.sql`.
const PAGE_ROWS: usize = 500;

/// Each change with the number of its commit. A row's own number is its index plus one.
#[derive(Clone, Default)]
pub(super) struct Outbox(Vec<(u64, PersonChange)>);

impl Outbox {
    pub(super) fn add(&mut self, commit: u64, change: PersonChange) {
        self.0.push((commit, change));
    }

    /// A page of the rows after a number whose commits are wanted.
    pub(super) fn read_page(
        &self,
        after: Sequence,
        is_wanted: impl Fn(u64) -> bool,
    ) -> Result<Vec<CommittedRow>, StoreError> {
        let rows = (1..).zip(&self.0).skip(usize::try_from(after.0).unwrap_or(usize::MAX));
        let read = |(number, (commit, change)): (i64, &(u64, PersonChange))| {
            read_outbox((
                commit.cast_signed(),
                number,
                change.at.0.cast_signed(),
                change.kind.to_string(),
                change.member.to_string(),
                change.coupon.map(|coupon| coupon.0.cast_signed()),
                change.expires_at.map(|at| at.0.cast_signed()),
                change.by.to_string(),
                false,
            ))
        };
        rows.filter(|(_, (commit, _))| is_wanted(*commit)).take(PAGE_ROWS).map(read).collect()
    }

    pub(super) fn rename_member(&mut self, person: &BuyerId, alias: &BuyerId) {
        for (_, change) in self.0.iter_mut().filter(|(_, change)| change.member == *person) {
            change.member = alias.clone();
            if change.by.strip_prefix("admin:") == Some(person.as_str()) {
                change.by = "caller".into();
            }
        }
    }
}
