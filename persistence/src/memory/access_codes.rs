//! Access codes. `access_codes/redeem.rs` decides their uses, as in the SQL stores.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use async_trait::async_trait;

use crate::access_codes::redeem::decide_uses;
use crate::access_codes::rows::{judge_creation, resolve_codes};
use crate::access_codes::scope::ScopeExtension;
use crate::access_codes::spellings::Spellings;
use crate::access_codes::{
    AccessCodeKey, AccessCodeRow, AccessCodeStore, AccessCodeUse, AccessCodeVerdict, AccessCodesOutcome,
    FreeCodeOutcome, NewAccessCodes,
};
use crate::admin_changes::{ChangeOutcome, ChangeRequest};
use crate::base::columns::PAGE_ROWS_MAX;
use crate::base::error::StoreError;
use crate::base::ids::{AccessCodeSetId, BuyerId, PerformanceId, UnixMillis};
use crate::base::requests::{Fingerprint, RequestId};

use super::MemoryStore;
use super::code_reservations::{Reservations, StoredReservation};
use super::pages::rows_after;

#[derive(Clone, Default)]
pub(super) struct CodeTables {
    /// Without the figures that follow from reservations.
    rows: BTreeMap<AccessCodeKey, AccessCodeRow>,
    /// Pairs of key and buyer.
    buyers: BTreeSet<(String, String)>,
    reservations: Reservations,
    /// The first answers, by request id.
    created: BTreeMap<[u8; 16], (Fingerprint, AccessCodesOutcome)>,
    freed: BTreeMap<[u8; 16], AccessCodeRow>,
}

impl CodeTables {
    /// Applies the changes of a commit: the tickets of each reservation, by its id.
    pub(super) fn follow_journal(&mut self, changes: &BTreeMap<i64, i64>) {
        for (id, &tickets) in changes {
            if tickets == 0 {
                self.reservations.0.remove(id);
            } else if let Some(stored) = self.reservations.0.get_mut(id) {
                (stored.tickets, stored.pending_until) = (tickets as u32, None);
            }
        }
    }

    pub(super) fn rename_buyer(&mut self, person: &BuyerId, alias: &BuyerId) {
        self.buyers.retain(|(_, buyer)| buyer != person.as_str());
        for stored in self.reservations.0.values_mut().filter(|stored| stored.buyer == person.as_str()) {
            stored.buyer = alias.to_string();
        }
    }

    fn list_spellings(&self) -> Spellings {
        let mut spellings = Spellings::default();
        self.rows.keys().for_each(|key| spellings.add_key(key.clone()));
        spellings
    }

    fn find_in_set(&mut self, set: &AccessCodeSetId, key: &AccessCodeKey) -> Option<&mut AccessCodeRow> {
        let key = self.list_spellings().resolve_key(key);
        self.rows.get_mut(&key).filter(|row| row.set == *set)
    }

    fn create(&mut self, new: &NewAccessCodes) -> AccessCodesOutcome {
        let (request, fingerprint) = new.request;
        if let Some((first, outcome)) = self.created.get(&request.0) {
            return if *first == fingerprint { outcome.clone() } else { AccessCodesOutcome::RequestIdReused };
        }
        let (codes, terms) = (resolve_codes(new, self.list_spellings()), Arc::new(new.terms.clone()));
        let read_or_make = |(key, code): &(AccessCodeKey, &str)| match self.rows.get(key) {
            Some(known) => self.reservations.add_figures(known, &self.buyers, None),
            None => AccessCodeRow {
                key: key.clone(),
                set: new.set.clone(),
                code: (*code).into(),
                terms: Arc::clone(&terms),
                buyers_max: new.buyers_max,
                buyers: 0,
                tickets: 0,
                times_freed: 0,
                revoked_at: None,
            },
        };
        let outcome = judge_creation(new, &codes, codes.iter().map(read_or_make).collect());
        if let AccessCodesOutcome::Stored(rows) = &outcome {
            for row in rows {
                self.rows.entry(row.key.clone()).or_insert_with(|| row.clone());
            }
            self.created.insert(request.0, (fingerprint, outcome.clone()));
        }
        outcome
    }

    fn free(&mut self, request: RequestId, set: &AccessCodeSetId, key: &AccessCodeKey) -> FreeCodeOutcome {
        let Some(row) = self.find_in_set(set, key) else { return FreeCodeOutcome::NotFound };
        if row.revoked_at.is_some() {
            return FreeCodeOutcome::Revoked;
        }
        (row.buyers, row.times_freed) = (0, row.times_freed + 1);
        let row = row.clone();
        self.buyers.retain(|(key, _)| **key != *row.key.0);
        for stored in self.reservations.0.values_mut().filter(|stored| *stored.key == *row.key.0) {
            stored.is_freed = true;
        }
        let row = self.reservations.add_figures(&row, &self.buyers, None);
        self.freed.insert(request.0, row.clone());
        FreeCodeOutcome::Freed(row)
    }

    fn decide(&mut self, uses: &[AccessCodeUse], now: UnixMillis) -> Vec<AccessCodeVerdict> {
        let spellings = self.list_spellings();
        let resolve =
            |one: &AccessCodeUse| AccessCodeUse { key: spellings.resolve_key(&one.key), ..one.clone() };
        let uses: Vec<_> = uses.iter().map(resolve).collect();
        let codes = uses.iter().filter_map(|one| self.rows.get(&one.key));
        let codes: Vec<_> =
            codes.map(|row| self.reservations.add_figures(row, &self.buyers, Some(now))).collect();
        let (stored, reservations) = (Vec::from_iter(self.buyers.clone()), self.reservations.to_columns(now));
        let decided = decide_uses(&uses, &codes, &stored, &reservations);
        for (id, key, buyer, request, tickets, pending_ms) in decided.reservations {
            let pending_until = Some(UnixMillis(now.0.saturating_add(pending_ms.cast_unsigned())));
            let (key, buyer) = (key.to_owned(), buyer.to_owned());
            self.reservations.0.insert(
                id,
                StoredReservation { key, buyer, request, tickets, pending_until, is_freed: false },
            );
        }
        for (key, buyer) in decided.pairs {
            self.buyers.insert((key.to_owned(), buyer.to_owned()));
            self.rows.entry(AccessCodeKey(key.into())).and_modify(|row| row.buyers += 1);
        }
        decided.verdicts
    }
}

#[async_trait]
impl AccessCodeStore for MemoryStore {
    async fn create_access_codes(&self, new: &NewAccessCodes) -> Result<AccessCodesOutcome, StoreError> {
        self.write("create_access_codes", |tables, _| Ok(tables.codes.create(new))).await
    }

    async fn find_access_codes(&self, keys: &[AccessCodeKey]) -> Result<Vec<AccessCodeRow>, StoreError> {
        self.read("find_access_codes", |tables, _| {
            let spellings = tables.codes.list_spellings();
            Ok(keys
                .iter()
                .filter_map(|key| tables.codes.rows.get(&spellings.resolve_key(key)).cloned())
                .collect())
        })
        .await
    }

    async fn extend_access_codes(&self, extension: &ScopeExtension) -> Result<(), StoreError> {
        self.change("extend_access_codes", |tables| {
            for AccessCodeRow { terms, .. } in tables.codes.rows.values_mut() {
                if let Some(extended) = extension.extend_scope(terms.show.as_ref(), &terms.performances) {
                    Arc::make_mut(terms).performances = extended;
                }
            }
        })
        .await
    }

    async fn has_access_code_request(&self, request: RequestId) -> Result<bool, StoreError> {
        self.read("has_access_code_request", |tables, _| Ok(tables.codes.created.contains_key(&request.0)))
            .await
    }

    async fn list_code_grades(
        &self,
        performance: &PerformanceId,
        key_prefix: &str,
    ) -> Result<Vec<String>, StoreError> {
        self.read("list_code_grades", |tables, _| {
            let is_valid = |row: &&AccessCodeRow| {
                row.revoked_at.is_none()
                    && row.terms.include(performance)
                    && row.key.0.strip_prefix(key_prefix).is_some_and(|code| !code.contains('-'))
            };
            let grades = tables.codes.rows.values().filter(is_valid).map(|row| row.terms.grade.to_string());
            Ok(BTreeSet::from_iter(grades).into_iter().take(1_000).collect())
        })
        .await
    }

    async fn list_access_codes(
        &self,
        set: &AccessCodeSetId,
        after: Option<&AccessCodeKey>,
        limit: usize,
    ) -> Result<Vec<AccessCodeRow>, StoreError> {
        self.read("list_access_codes", |tables, _| {
            let rows = rows_after(&tables.codes.rows, after).filter(|row| row.set == *set);
            let page = rows.take(limit.min(PAGE_ROWS_MAX + 1));
            Ok(page
                .map(|row| tables.codes.reservations.add_figures(row, &tables.codes.buyers, None))
                .collect())
        })
        .await
    }

    async fn revoke_access_code(
        &self,
        set: &AccessCodeSetId,
        key: &AccessCodeKey,
        now: UnixMillis,
    ) -> Result<Option<AccessCodeRow>, StoreError> {
        self.write("revoke_access_code", |tables, _| {
            let Some(row) = tables.codes.find_in_set(set, key) else { return Ok(None) };
            row.revoked_at.get_or_insert(now);
            let row = row.clone();
            Ok(Some(tables.codes.reservations.add_figures(&row, &tables.codes.buyers, None)))
        })
        .await
    }

    async fn free_access_code(
        &self,
        request: &ChangeRequest,
        set: &AccessCodeSetId,
        key: &AccessCodeKey,
    ) -> Result<FreeCodeOutcome, StoreError> {
        self.write("free_access_code", |tables, _| {
            let mut outcome = FreeCodeOutcome::RequestIdReused;
            let change = tables.change_requests.change_once(request, || {
                outcome = tables.codes.free(request.id, set, key);
                Ok(matches!(outcome, FreeCodeOutcome::Freed(_)))
            })?;
            let first = tables.codes.freed.get(&request.id.0).filter(|_| change == ChangeOutcome::Repeated);
            Ok(first.cloned().map_or(outcome, FreeCodeOutcome::Freed))
        })
        .await
    }

    async fn give_back_reservations(&self, ids: &[u64]) -> Result<(), StoreError> {
        self.write("give_back_reservations", |tables, _| {
            let reservations = &mut tables.codes.reservations.0;
            reservations
                .retain(|id, stored| stored.pending_until.is_none() || !ids.contains(&id.cast_unsigned()));
            Ok(())
        })
        .await
    }

    async fn use_access_codes(&self, uses: &[AccessCodeUse]) -> Result<Vec<AccessCodeVerdict>, StoreError> {
        self.write("use_access_codes", |tables, now| Ok(tables.codes.decide(uses, now))).await
    }
}
