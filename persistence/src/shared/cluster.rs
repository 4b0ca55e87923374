//! The cluster. On SQLite it has one node.

use std::time::Duration;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{Bucket, Epoch, Form, Incarnation, NodeId, PerformanceId, ViewVersion};
use crate::cluster::queries;
use crate::cluster::{ClusterStore, ClusterView, Leader, NewNode, PinOutcome, PinRow, Renewal, Renewals};

for_both_stores!(
    #[async_trait]
    impl ClusterStore for SqlStore {
        async fn join(&self, node: &NewNode, lease: Duration) -> Result<Incarnation, StoreError> {
            // An earlier join that arrives late would end this run.
            self.end_lost().await?;
            on!(self.writers, |connection| queries::join(connection, node, lease))
        }

        async fn renew(
            &self,
            node: &NodeId,
            incarnation: Incarnation,
            lease: Duration,
        ) -> Result<Option<ViewVersion>, StoreError> {
            on!(self.renewals, |connection| queries::renew(connection, node, incarnation, lease))
        }

        async fn view(&self) -> Result<ClusterView, StoreError> {
            on!(self.leases, |connection| queries::view(connection))
        }

        async fn renewals(&self) -> Result<Renewals, StoreError> {
            on!(self.leases, |connection| queries::renewals(connection))
        }

        async fn begin_form(&self, form: Form) -> Result<(), StoreError> {
            on!(self.workers, |connection| queries::begin_form(connection, form))
        }

        async fn declare_crashed(&self, last: &Renewal) -> Result<bool, StoreError> {
            on!(self.leases, |connection| queries::declare_crashed(connection, last))
        }

        async fn declare_dead(&self, last: &Renewal) -> Result<bool, StoreError> {
            on!(self.leases, |connection| queries::declare_dead(connection, last))
        }

        async fn claim_free(
            &self,
            node: &NodeId,
            incarnation: Incarnation,
            buckets: &[Bucket],
        ) -> Result<Vec<(Bucket, Epoch)>, StoreError> {
            // An earlier claim that arrives late would own what the view does not show yet.
            self.end_lost().await?;
            on!(self.writers, |connection| queries::claim_free(connection, node, incarnation, buckets))
        }

        async fn transfer(
            &self,
            bucket: Bucket,
            from: (Incarnation, Epoch),
            to: &NodeId,
        ) -> Result<Option<Epoch>, StoreError> {
            on!(self.transfers, |connection| queries::transfer(connection, bucket, from, to))
        }

        async fn leave(&self, node: &NodeId, incarnation: Incarnation) -> Result<(), StoreError> {
            on!(self.leases, |connection| queries::leave(connection, node, incarnation))
        }

        async fn set_draining(&self, node: &NodeId, draining: bool) -> Result<bool, StoreError> {
            on!(self.workers, |connection| queries::set_draining(connection, node, draining))
        }

        async fn pin(&self, pin: &PinRow) -> Result<PinOutcome, StoreError> {
            on!(self.workers, |connection| queries::pin(connection, pin))
        }

        async fn unpin(&self, performance: &PerformanceId) -> Result<bool, StoreError> {
            on!(self.workers, |connection| queries::unpin(connection, performance))
        }

        async fn lead(
            &self,
            node: &NodeId,
            incarnation: Incarnation,
            lease: Duration,
            lapsed: Option<&Leader>,
        ) -> Result<bool, StoreError> {
            on!(self.leases, |connection| queries::lead(connection, node, incarnation, lease, lapsed))
        }

        async fn leader(&self) -> Result<Option<Leader>, StoreError> {
            on!(self.leases, |connection| queries::leader(connection))
        }
    }
);
