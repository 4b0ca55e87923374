//! Erases buyers in journals, snapshots and orders, and persons in the other tables.

use async_trait::async_trait;

use crate::admin_log::rename_in_request;
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, JobId, PerformanceId, Sequence, UnixMillis};
use crate::erasures::queries::{NamingColumns, naming_rows, written_name};
use crate::erasures::{Erasure, ErasureStore, NamingRows};
use crate::jobs::{JobState, NewJob, rename_in_arguments, write_in_json};
use crate::journal::names::erase_name;

use super::journal_rows::StoredRow;
use super::{MemoryStore, Tables};

/// The rows of a page, as in `rows_of_buyer.sql`.
const SCANNED_ROWS_MAX: usize = 1_000;

impl StoredRow {
    /// The columns of `rows_of_buyer.sql`.
    fn to_naming_columns(&self, name: &[u8]) -> NamingColumns {
        let has_name = |bytes: &[u8]| bytes.windows(name.len()).any(|part| part == name);
        (
            self.place.performance.to_string(),
            self.place.first.0.cast_signed(),
            self.names.clone().filter(|names| has_name(names)),
            None,
            Some(self.entries.cast_signed()),
        )
    }
}

impl Tables {
    fn erase_buyer(&mut self, erasure: &Erasure) -> bool {
        let Erasure { performance, owner, buyer, alias, rows } = erasure;
        if !self.cluster.is_owner(*owner) {
            return false;
        }
        for (first, _) in rows {
            let row = self.journals.rows.get_mut(&(performance.clone(), *first));
            if let Some(names) = row.and_then(|row| row.names.as_mut())
                && let Some(erased) = erase_name(names, buyer.as_str(), alias.as_str())
            {
                *names = erased;
            }
        }
        self.snapshots.entry(performance.clone()).or_default().erase_name(buyer.as_str(), alias.as_str());
        for order in self.orders.values_mut() {
            if order.performance == *performance && order.buyer == *buyer {
                order.buyer = alias.clone();
            }
        }
        self.contacts.of_orders.retain(|key, _| (&key.buyer, &key.performance) != (buyer, performance));
        self.mail.forget_buyer(buyer, Some(performance));
        true
    }

    fn forget_job_arguments(&mut self, job: &JobId) {
        let own = self.jobs.get(job).map(|row| row.job.arguments.clone());
        for row in self.jobs.values_mut().filter(|row| own.as_ref() == Some(&row.job.arguments)) {
            replace_arguments(&mut row.job, "{}".into());
        }
    }

    fn erase_person(&mut self, person: &BuyerId, alias: &BuyerId, job: &JobId, now: UnixMillis) {
        self.delete_member(person, now, &job.as_cause());
        self.account_changes.add(&self.contacts.list_subjects(person), now);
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
        self.forget_job_arguments(job);
        for row in self.jobs.values_mut() {
            let arguments = &row.job.arguments;
            if arguments.contains(&write_in_json(person)) {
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
        self.write_or_refuse("erase_buyer", |is_owner| !is_owner, |tables, _| Ok(tables.erase_buyer(erasure)))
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

    async fn finish_erasure(&self, job: &JobId) -> Result<(), StoreError> {
        self.change("finish_erasure", |tables| tables.forget_job_arguments(job)).await
    }
}
