//! Appends to journals, with the rows that they write beside them, and reads of journals and snapshots.

use std::sync::atomic::Ordering;

use async_trait::async_trait;

use crate::base::columns::PAGE_ROWS_MAX;
use crate::base::error::{AppendError, StoreError};
use crate::base::ids::{Bucket, Incarnation, PerformanceId, Sequence, UnixMillis};
use crate::catalog::AwakePerformances;
use crate::journal::JournalStore;
use crate::journal::batch::{AppendBatch, JournalRecord, SnapshotRow};
use crate::journal::hashes::StateHash;
use crate::journal::plan::{Plan, check_snapshot, head_conflict};
use crate::orders::OrderRow;

use super::{MemoryStore, Tables};

impl Tables {
    fn check_append(&self, plan: &Plan<'_>) -> Result<(), AppendError> {
        let owned = plan.claims.iter().copied();
        let owned = owned.filter(|(bucket, epoch)| self.cluster.is_owner((*bucket, *epoch, plan.writer)));
        let buckets = plan.fenced(&owned.collect());
        if !buckets.is_empty() {
            return Err(AppendError::Fenced { buckets });
        }
        for run in &plan.runs {
            let head = self.journals.head(run.performance);
            if run.predecessor() != head {
                return Err(head_conflict(run, head));
            }
        }
        for seat in &plan.seats {
            let holder = self.order_seats.get(&(seat.performance.clone(), seat.seat));
            if let Some(holder) = holder.filter(|holder| !seat.allows(**holder)) {
                return Err(seat.conflict(*holder));
            }
        }
        Ok(())
    }

    fn append(&mut self, plan: &Plan<'_>, now: UnixMillis) -> Result<(), AppendError> {
        self.check_append(plan)?;
        let commit = self.journals.begin_commit();
        self.journals.commit(commit, &plan.rows);
        for change in self.coupons.follow_orders(&plan.coupons, now) {
            self.outbox.add(commit, change);
        }
        self.codes.follow_journal(&plan.reservations);
        for seat in &plan.seats {
            let key = (seat.performance.clone(), seat.seat);
            if self.order_seats.get(&key).is_none_or(|holder| seat.replaces.contains(holder)) {
                match seat.owner {
                    Some(owner) => self.order_seats.insert(key, owner),
                    None => self.order_seats.remove(&key),
                };
            }
        }
        for &order in &plan.orders {
            let key = (order.performance.clone(), order.order);
            let created_at = self.orders.get(&key).unwrap_or(order).created_at;
            self.orders.insert(key, OrderRow { created_at, ..order.clone() });
        }
        for changes in &plan.performances {
            self.performance_changes.insert(changes.performance.clone(), changes.body.clone());
        }
        Ok(())
    }
}

#[async_trait]
impl JournalStore for MemoryStore {
    async fn append(&self, batch: &AppendBatch) -> Result<(), AppendError> {
        if batch.entries.is_empty() {
            return Plan::of(batch).map(drop);
        }
        let batch = batch.clone();
        self.write_maybe_late("append", |()| false, move |tables, now| tables.append(&Plan::of(&batch)?, now))
            .await
    }

    async fn heads(
        &self,
        performances: &[PerformanceId],
    ) -> Result<Vec<(PerformanceId, Sequence)>, StoreError> {
        self.read("heads", |tables, _| {
            Ok(performances.iter().map(|id| (id.clone(), tables.journals.head(id))).collect())
        })
        .await
    }

    async fn confirm_commits(&self) -> Result<(), StoreError> {
        self.write("confirm_commits", |_, _| Ok(())).await
    }

    fn promotions(&self) -> u64 {
        self.promotions.load(Ordering::Relaxed)
    }

    async fn journal(
        &self,
        performance: &PerformanceId,
        after: Sequence,
        limit: usize,
    ) -> Result<Vec<JournalRecord>, StoreError> {
        let limit = limit.min(PAGE_ROWS_MAX) as u64;
        self.read("journal", |tables, _| tables.journals.read(performance, after, limit)).await
    }

    async fn put_snapshot(&self, snapshot: &SnapshotRow, writer: Incarnation) -> Result<(), AppendError> {
        check_snapshot(snapshot)?;
        self.write("put_snapshot", |tables, _| tables.put_snapshot(snapshot, writer)).await
    }

    async fn state_hashes(
        &self,
        performance: &PerformanceId,
        after: Sequence,
        last: Sequence,
    ) -> Result<Vec<(Sequence, StateHash)>, StoreError> {
        self.read("state_hashes", |tables, _| {
            let stored = tables.snapshots.get(performance);
            Ok(stored.map(|stored| stored.hashes_between(after, last)).unwrap_or_default())
        })
        .await
    }

    async fn latest_snapshot(&self, performance: &PerformanceId) -> Result<Option<SnapshotRow>, StoreError> {
        self.read("latest_snapshot", |tables, _| {
            Ok(tables.snapshots.get(performance).and_then(|stored| stored.latest()))
        })
        .await
    }

    async fn awake_performances(
        &self,
        buckets: &[Bucket],
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<AwakePerformances, StoreError> {
        self.read("awake_performances", |tables, _| {
            let all = tables.catalog.performances.values();
            let wanted = all.filter(|row| Some(&row.id) > after && buckets.contains(&row.bucket));
            let mut awake: Vec<_> = wanted.take(limit.min(PAGE_ROWS_MAX)).map(|row| row.id.clone()).collect();
            let last = awake.last().cloned();
            awake.retain(|performance| tables.is_awake(performance));
            Ok(AwakePerformances { awake, last })
        })
        .await
    }
}
