//! Members.

use std::collections::BTreeSet;

use async_trait::async_trait;
use earlybird_text::names::{Matching, comparison_key};

use crate::account_changes::AccountSubject;
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};
use crate::commits::PersonChange;
use crate::members::queries::{check_count, fold_address, keep_last_rows};
use crate::members::{ImportTurn, MemberFilter, MemberRow, MemberStore};

use super::pages::{rows_after, take_page};
use super::{MemoryStore, Tables};

fn matches_filter(member: &MemberRow, filter: &MemberFilter) -> bool {
    match filter {
        MemberFilter::All => true,
        MemberFilter::Grade(grade) => member.grade.as_ref().is_some_and(|stored| {
            comparison_key(stored, Matching::Name) == comparison_key(grade, Matching::Name)
        }),
        MemberFilter::Birthday(day) => member.birth.is_some_and(|birth| birth.day == *day),
    }
}

fn describe_change(kind: &str, member: &BuyerId, at: UnixMillis, by: &str) -> PersonChange {
    PersonChange {
        at,
        kind: kind.into(),
        member: member.clone(),
        coupon: None,
        expires_at: None,
        by: by.into(),
    }
}

impl Tables {
    pub(super) fn delete_member(&mut self, id: &BuyerId, now: UnixMillis, by: &str) -> bool {
        let was_member = self.members.remove(id).is_some();
        if was_member {
            self.outbox.add(self.journals.begin_commit(), describe_change("MEMBER_DELETED", id, now, by));
            self.account_changes.add(&[AccountSubject::of_buyer(id.as_str())], now);
        }
        was_member
    }
}

#[async_trait]
impl MemberStore for MemoryStore {
    async fn wait_for_import_turn(&self) -> Result<ImportTurn, StoreError> {
        Ok(Box::new(()))
    }

    async fn put_members(&self, members: &[MemberRow], by: &str) -> Result<u64, StoreError> {
        self.write("put_members", |tables, now| {
            let mut changed = keep_last_rows(members)?;
            changed.retain(|new| {
                tables.members.get(&new.id).is_none_or(|old| old.grade != new.grade || old.birth != new.birth)
            });
            let commit = tables.journals.begin_commit();
            for &new in &changed {
                tables.members.insert(new.id.clone(), new.clone());
                tables.outbox.add(commit, describe_change("MEMBER_CHANGED", &new.id, new.updated_at, by));
            }
            if !changed.is_empty() {
                tables.account_changes.add(&[AccountSubject::EVERYBODY], now);
            }
            Ok(changed.len() as u64)
        })
        .await
    }

    async fn member(&self, id: &BuyerId) -> Result<Option<MemberRow>, StoreError> {
        self.read("member", |tables, _| Ok(tables.members.get(id).cloned())).await
    }

    async fn members_of(&self, ids: &[BuyerId]) -> Result<Vec<MemberRow>, StoreError> {
        self.read("members_of", |tables, _| {
            check_count(ids.len())?;
            let fold = |id: &BuyerId| fold_address(id).unwrap_or_else(|| id.to_string());
            let asked = BTreeSet::from_iter(ids.iter().map(fold));
            Ok(tables.members.values().filter(|member| asked.contains(&fold(&member.id))).cloned().collect())
        })
        .await
    }

    async fn grades_of(&self, ids: &[BuyerId]) -> Result<Vec<(BuyerId, Option<Box<str>>)>, StoreError> {
        self.read("grades_of", |tables, _| {
            check_count(ids.len())?;
            let found = BTreeSet::from_iter(ids).into_iter().filter_map(|id| tables.members.get(id));
            Ok(found.map(|member| (member.id.clone(), member.grade.clone())).collect())
        })
        .await
    }

    async fn list_members(
        &self,
        filter: &MemberFilter,
        after: Option<&BuyerId>,
        limit: usize,
    ) -> Result<Vec<MemberRow>, StoreError> {
        self.read("list_members", |tables, _| {
            let rows = rows_after(&tables.members, after).filter(|member| matches_filter(member, filter));
            Ok(take_page(rows.cloned(), limit))
        })
        .await
    }

    async fn count_members(&self, filter: &MemberFilter) -> Result<u64, StoreError> {
        self.read("count_members", |tables, _| {
            Ok(tables.members.values().filter(|member| matches_filter(member, filter)).count() as u64)
        })
        .await
    }

    async fn delete_member(&self, id: &BuyerId, by: &str) -> Result<bool, StoreError> {
        self.write("delete_member", |tables, now| Ok(tables.delete_member(id, now, by))).await
    }
}
