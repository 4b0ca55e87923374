//! Merges imported members with the stored ones. A field that an import does not state keeps its value.

use std::collections::{HashMap, HashSet};

use earlybird_persistence::{BirthDate, BuyerId, MemberRow, StoreError, UnixMillis};
use earlybird_text::contacts::email_key;

use super::Members;

/// The instruction of an import for one field of a member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FieldChange<T> {
    Keep,
    Clear,
    Set(T),
}

impl<T: Clone> FieldChange<T> {
    /// None if the import says nothing about the field.
    #[must_use]
    pub fn stated(&self) -> Option<&Self> {
        Some(self).filter(|change| !matches!(change, Self::Keep))
    }

    fn apply(&self, field: &mut Option<T>) {
        match self {
            Self::Keep => {}
            Self::Clear => *field = None,
            Self::Set(value) => *field = Some(value.clone()),
        }
    }
}

/// One row of an import.
#[derive(Clone, Debug)]
pub struct MemberChange {
    pub id: BuyerId,
    pub grade: FieldChange<Box<str>>,
    pub birth: FieldChange<BirthDate>,
}

impl Members {
    /// Gives each id that is an e-mail address the letter case of the stored member, or else of its first row.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn unify_address_ids(&self, mut ids: Vec<&mut BuyerId>) -> Result<(), StoreError> {
        ids.retain(|id| id.as_str().contains('@'));
        if ids.is_empty() {
            return Ok(());
        }
        let asked = Vec::from_iter(ids.iter().map(|id| (**id).clone()));
        let stored = self.store.members_of(&asked).await?;
        // Two stored members whose ids differ only in case stay two.
        let exact: HashSet<&BuyerId> = stored.iter().map(|member| &member.id).collect();
        let mut spellings: HashMap<String, BuyerId> =
            stored.iter().map(|member| (email_key(member.id.as_str()), member.id.clone())).collect();
        for id in ids.into_iter().filter(|id| !exact.contains(&**id)) {
            *id = spellings.entry(email_key(id.as_str())).or_insert_with(|| id.clone()).clone();
        }
        Ok(())
    }

    /// Adds or changes members. Returns the number of those that are new or differ.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated.
    pub async fn import(
        &self,
        changes: &[MemberChange],
        now: UnixMillis,
        by: &str,
    ) -> Result<u64, StoreError> {
        let _importing = self.importing.lock().await;
        let _turn = self.store.wait_for_import_turn().await?;
        let keeps_a_field =
            |change: &&MemberChange| change.grade == FieldChange::Keep || change.birth == FieldChange::Keep;
        let partial = Vec::from_iter(changes.iter().filter(keeps_a_field).map(|change| change.id.clone()));
        let stored = if partial.is_empty() { Vec::new() } else { self.store.members_of(&partial).await? };
        let mut known: HashMap<BuyerId, MemberRow> =
            stored.into_iter().map(|member| (member.id.clone(), member)).collect();
        let merge = |change: &MemberChange| {
            let blank = || MemberRow { id: change.id.clone(), grade: None, birth: None, updated_at: now };
            let member = known.entry(change.id.clone()).or_insert_with(blank);
            change.grade.apply(&mut member.grade);
            change.birth.apply(&mut member.birth);
            MemberRow { updated_at: now, ..member.clone() }
        };
        let members = Vec::from_iter(changes.iter().map(merge));
        self.changes.follow_write(self.store.put_members(&members, by)).await
    }
}
