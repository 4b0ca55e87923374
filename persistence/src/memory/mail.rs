//! The queue of mail.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, PerformanceId, UnixMillis};
use crate::mail::{MailBatch, MailFilter, MailProgress, MailRow, MailState, MailStore};

use super::MemoryStore;
use super::pages::take_sorted_page;

#[derive(Clone, Default)]
pub(super) struct MailTables {
    cursor: Option<String>,
    rows: BTreeMap<String, MailRow>,
    waiters: BTreeSet<(BuyerId, PerformanceId)>,
}

impl MailTables {
    fn waiting(&mut self) -> impl Iterator<Item = &mut MailRow> {
        self.rows.values_mut().filter(|row| row.progress.state == MailState::Waiting)
    }

    /// Deletes the buyer's rows of one performance, or of all.
    pub(super) fn forget_buyer(&mut self, buyer: &BuyerId, performance: Option<&PerformanceId>) {
        let is_kept = |owner: &str, of: &str| {
            owner != buyer.as_str() || performance.is_some_and(|id| id.as_str() != of)
        };
        self.rows.retain(|_, row| is_kept(&row.buyer, &row.performance));
        self.waiters.retain(|(owner, of)| is_kept(owner.as_str(), of.as_str()));
    }

    fn add_batch(&mut self, batch: &MailBatch) -> bool {
        if let Some((old, new)) = &batch.cursor {
            if self.cursor.as_ref().is_some_and(|stored| stored != old) {
                return false;
            }
            self.cursor = Some(new.clone());
        }
        for row in &batch.rows {
            let ready_at = row.progress.ready_at;
            let progress = MailProgress { ready_at, due_at: ready_at, ..MailProgress::default() };
            self.rows.entry(row.id.clone()).or_insert_with(|| MailRow { progress, ..row.clone() });
        }
        self.waiters.extend(batch.waiters.iter().cloned());
        true
    }
}

#[async_trait]
impl MailStore for MemoryStore {
    async fn mail_cursor(&self) -> Result<Option<String>, StoreError> {
        self.read("mail_cursor", |tables, _| Ok(tables.mail.cursor.clone())).await
    }

    async fn delete_mail_cursor(&self) -> Result<(), StoreError> {
        self.change("delete_mail_cursor", |tables| tables.mail.cursor = None).await
    }

    async fn queue_mail(&self, batch: &MailBatch) -> Result<bool, StoreError> {
        self.change("queue_mail", |tables| tables.mail.add_batch(batch)).await
    }

    async fn mail_queues(&self) -> Result<Vec<(u64, UnixMillis)>, StoreError> {
        self.read("mail_queues", |tables, _| {
            let waiting = tables.mail.rows.values().filter(|row| row.progress.state == MailState::Waiting);
            let mut queues =
                Vec::from_iter(BTreeSet::from_iter(waiting.map(|row| (row.queue, row.progress.due_at))));
            queues.dedup_by_key(|(queue, _)| *queue);
            Ok(queues)
        })
        .await
    }

    async fn lease_mail(
        &self,
        queue: u64,
        now: UnixMillis,
        until: UnixMillis,
        limit: usize,
    ) -> Result<Vec<MailRow>, StoreError> {
        self.change("lease_mail", |tables| {
            let mut due: Vec<_> = tables
                .mail
                .waiting()
                .filter(|row| row.queue == queue && row.progress.due_at <= now)
                .collect();
            due.sort_by_key(|row| row.progress.due_at);
            let lease = |row: &mut MailRow| {
                row.progress.due_at = until;
                row.clone()
            };
            due.into_iter().take(limit).map(lease).collect()
        })
        .await
    }

    async fn settle_mail(
        &self,
        until: UnixMillis,
        rows: &[(String, MailProgress)],
    ) -> Result<(), StoreError> {
        self.change("settle_mail", |tables| {
            for row in tables.mail.waiting().filter(|row| row.progress.due_at == until) {
                if let Some((_, progress)) = rows.iter().find(|(id, _)| *id == row.id) {
                    row.progress = progress.clone();
                }
            }
        })
        .await
    }

    async fn wake_mail(
        &self,
        queue: u64,
        performance: &str,
        kind: &str,
        now: UnixMillis,
    ) -> Result<(), StoreError> {
        self.change("wake_mail", |tables| {
            for row in tables
                .mail
                .waiting()
                .filter(|row| (row.queue, &*row.performance, &*row.kind) == (queue, performance, kind))
            {
                if row.progress.due_at > now {
                    (row.progress.ready_at, row.progress.due_at) = (now, now);
                }
            }
        })
        .await
    }

    async fn retry_failed_mail(
        &self,
        performance: &str,
        organiser: &str,
        now: UnixMillis,
    ) -> Result<u64, StoreError> {
        let is_meant = |row: &&mut MailRow| {
            row.progress.state == MailState::Failed
                && ["", &row.performance].contains(&performance)
                && ["", &row.organiser].contains(&organiser)
        };
        self.change("retry_failed_mail", |tables| {
            let mut count = 0;
            for MailRow { progress, .. } in tables.mail.rows.values_mut().filter(is_meant) {
                (progress.state, progress.tries, progress.ready_at, progress.due_at) =
                    (MailState::Waiting, 0, now, now);
                count += 1;
            }
            count
        })
        .await
    }

    async fn mail(&self, id: &str) -> Result<Option<MailRow>, StoreError> {
        self.read("mail", |tables, _| Ok(tables.mail.rows.get(id).cloned())).await
    }

    async fn list_mail(
        &self,
        filter: &MailFilter,
        before: (UnixMillis, &str),
        limit: usize,
    ) -> Result<Vec<MailRow>, StoreError> {
        let is_listed = |row: &&MailRow| {
            let texts = [
                (&filter.buyer, &row.buyer),
                (&filter.performance, &row.performance),
                (&filter.organiser, &row.organiser),
            ];
            texts.iter().all(|(wanted, found)| wanted.is_empty() || wanted == found)
                && filter.state.is_none_or(|state| state == row.progress.state)
                && (row.created_at, row.id.as_str()) < before
        };
        self.read("list_mail", |tables, _| {
            Ok(take_sorted_page(
                tables.mail.rows.values().filter(is_listed),
                |row| Reverse((row.created_at, &row.id)),
                limit,
            ))
        })
        .await
    }

    async fn count_ready_mail(&self, queue: u64, ready_by: UnixMillis) -> Result<u64, StoreError> {
        let is_ready = |row: &&MailRow| {
            row.queue == queue
                && row.progress.state == MailState::Waiting
                && row.progress.ready_at <= ready_by
        };
        self.read("count_ready_mail", |tables, _| {
            Ok(tables.mail.rows.values().filter(is_ready).count() as u64)
        })
        .await
    }

    async fn mail_backlog(&self, now: UnixMillis) -> Result<(u64, Option<UnixMillis>), StoreError> {
        self.read("mail_backlog", |tables, _| {
            let waiting = tables.mail.rows.values().filter(|row| row.progress.state == MailState::Waiting);
            let ready = waiting.map(|row| row.progress.ready_at).filter(|at| *at <= now);
            Ok((ready.clone().count() as u64, ready.min()))
        })
        .await
    }

    async fn prune_mail(&self, before: UnixMillis, limit: usize) -> Result<u64, StoreError> {
        let is_old = |_: &String, row: &mut MailRow| {
            row.progress.state != MailState::Waiting && row.created_at.max(row.progress.ready_at) < before
        };
        self.change("prune_mail", |tables| tables.mail.rows.extract_if(.., is_old).take(limit).count() as u64)
            .await
    }

    async fn waitlisted_performances(&self, buyer: &BuyerId) -> Result<Vec<PerformanceId>, StoreError> {
        self.read("waitlisted_performances", |tables, _| {
            Ok(tables
                .mail
                .waiters
                .iter()
                .filter(|(owner, _)| owner == buyer)
                .map(|(_, id)| id.clone())
                .collect())
        })
        .await
    }
}
