//! Erases buyers in journals, snapshots and orders, and persons in the other tables.

use async_trait::async_trait;
use bytes::Bytes;

use crate::admin_log::rename_in_request;
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, JobId, PerformanceId, Sequence, UnixMillis};
use crate::erasures::queries::{NamingColumns, naming_rows, written_name};
use crate::erasures::{Erasure, ErasureStore, NamingRows};
use crate::jobs::{JobState, NewJob, rename_in_arguments, write_in_json};
use crate::journal::names::erase_name;
use crate::journal::rows::rewrite_row;

use super::journal_rows::StoredRow;
use super::{MemoryStore, Tables};

/// The rows of a page, as in `rows_of_buyer.sql`.
const SCANNED_ROWS_MAX: usize = 1_000;

/// The length of a checksum from before form 5, which has no mark at its end.
const UNMARKED_CHECKSUM_BYTES: usize = 32;

impl StoredRow {
    /// The columns of `rows_of_buyer.sql`.
    fn to_naming_columns(&self, name: &[u8]) -> NamingColumns {
        let has_name = |bytes: &[u8]| bytes.windows(name.len()).any(|part| part == name);
        let is_old = self.checksum.as_ref().is_none_or(|sum| sum.as_bytes().len() == UNMARKED_CHECKSUM_BYTES);
        (
            self.place.performance.to_string(),
            self.place.first.0.cast_signed(),
            self.names.clone().filter(|names| has_name(names)),
            (is_old && has_name(&self.body)).then(|| self.body.to_vec()),
            self.checksum.as_ref().map(|_| self.entries.cast_signed()),
        )
    }

    /// The row with the alias. `entries` replace its own, if it has names among their bytes.
    fn with_alias(&self, erasure: &Erasure, entries: Option<&[Bytes]>) -> Result<Self, StoreError> {
        let mut row = self.clone();
        if let Some(entries) = entries {
            let (_, epoch, at, kind, body, count, checksum, _, rewritten, ..) = self.to_columns();
            let written = (epoch, at, kind, body, count, checksum, rewritten);
            let (body, rewritten) = rewrite_row(written, &erasure.performance, self.place.first, entries)?;
            (row.body, row.rewritten) = (body.into(), Some(rewritten));
        } else if let Some(names) = &self.names
            && let Some(erased) = erase_name(names, erasure.buyer.as_str(), erasure.alias.as_str())
        {
            row.names = Some(erased);
        }
        Ok(row)
    }
}

impl Tables {
    fn erase_buyer(&mut self, erasure: &Erasure) -> Result<bool, StoreError> {
        let Erasure { performance, owner, buyer, alias, rows } = erasure;
        if !self.cluster.is_owner(*owner) {
            return Ok(false);
        }
        let mut erased = Vec::new();
        for (first, entries) in rows {
            let key = (performance.clone(), *first);
            if let Some(row) = self.journals.rows.get(&key) {
                erased.push((key, row.with_alias(erasure, entries.as_deref())?));
            }
        }
        self.journals.rows.extend(erased);
        self.snapshots.entry(performance.clone()).or_default().erase_name(buyer.as_str(), alias.as_str());
        for order in self.orders.values_mut() {
            if order.performance == *performance && order.buyer == *buyer {
                order.buyer = alias.clone();
            }
        }
        self.contacts.of_orders.retain(|key, _| (&key.buyer, &key.performance) != (buyer, performance));
        self.mail.forget_buyer(buyer, Some(performance));
        Ok(true)
    }

    fn erase_person(&mut self, person: &BuyerId, alias: &BuyerId, job: &JobId, now: UnixMillis) {
        self.delete_member(person, now, &job.as_cause());
        self.contacts.forget_buyer(person, alias, now);
        self.ballots.unlink_buyer(person);
        self.mail.forget_buyer(person, None);
        self.coupons.rename_member(person, alias);
        self.codes.rename_buyer(person, alias);
        self.outbox.rename_member(person, alias);
        let (person, alias) = (person.as_str(), alias.as_str());
        for call in self.admin_calls.values_mut().filter(|call| call.request.contains(person)) {
            call.request = rename_in_request(&call.request, person, alias).into();
        }
        let own_arguments = self.jobs.get(job).map(|row| row.job.arguments.clone());
        for row in self.jobs.values_mut() {
            let arguments = &row.job.arguments;
            if own_arguments.as_ref() == Some(arguments) {
                replace_arguments(&mut row.job, "{}".into());
            } else if arguments.contains(&write_in_json(person)) {
                let renamed = rename_in_arguments(arguments, person, alias);
                replace_arguments(&mut row.job, renamed.into());
            }
            let has_ended = !matches!(row.state, JobState::Pending | JobState::Running);
            if has_ended && row.progress.cursor.contains(person) {
                row.progress.cursor = "".into();
            }
        }
    }
}

/// Shortens the fingerprint as well, so that no name can be tried on it.
fn replace_arguments(job: &mut NewJob, arguments: Box<str>) {
    if job.arguments != arguments {
        job.arguments = arguments;
        job.request = job.request.map(|(request, fingerprint)| (request, fingerprint.shortened()));
    }
}

#[async_trait]
impl ErasureStore for MemoryStore {
    async fn rows_of_buyer(
        &self,
        buyer: &BuyerId,
        after: (&PerformanceId, Sequence),
    ) -> Result<NamingRows, StoreError> {
        self.read("rows_of_buyer", |tables, _| {
            let (name, page) =
                (written_name(buyer), tables.journals.rows_after(after).take(SCANNED_ROWS_MAX));
            naming_rows(buyer, page.map(|row| row.to_naming_columns(&name)).collect())
        })
        .await
    }

    async fn erase_buyer(&self, erasure: &Erasure) -> Result<bool, StoreError> {
        self.write_or_refuse("erase_buyer", |is_owner| !is_owner, |tables, _| tables.erase_buyer(erasure))
            .await
    }

    async fn erasures(&self, performance: &PerformanceId) -> Result<u64, StoreError> {
        self.read("erasures", |tables, _| {
            Ok(tables.snapshots.get(performance).map_or(0, |stored| stored.erasures))
        })
        .await
    }

    async fn erase_person(&self, person: &BuyerId, alias: &BuyerId, job: &JobId) -> Result<(), StoreError> {
        self.write("erase_person", |tables, now| {
            tables.erase_person(person, alias, job, now);
            Ok(())
        })
        .await
    }
}
