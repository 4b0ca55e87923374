//! The cluster on SQLite: the same, of one node.

use std::time::Duration;

use async_trait::async_trait;

use crate::cluster::{ClusterStore, ClusterView, Leader, NewNode, PinOutcome, PinRow, Renewal, Renewals};
use crate::cluster_queries::sqlite as cluster;
use crate::error::StoreError;
use crate::ids::{Bucket, Epoch, Form, Incarnation, NodeId, PerformanceId, ViewVersion};

use super::{SqliteStore, on};

#[async_trait]
impl ClusterStore for SqliteStore {
    async fn join(&self, node: &NewNode, lease: Duration) -> Result<Incarnation, StoreError> {
        on!(self, |connection| cluster::join(connection, node, lease))
    }

    async fn renew(
        &self,
        node: &NodeId,
        incarnation: Incarnation,
        lease: Duration,
    ) -> Result<Option<ViewVersion>, StoreError> {
        on!(self, |connection| cluster::renew(connection, node, incarnation, lease))
    }

    async fn view(&self) -> Result<ClusterView, StoreError> {
        on!(self, |connection| cluster::view(connection))
    }

    async fn renewals(&self) -> Result<Renewals, StoreError> {
        on!(self, |connection| cluster::renewals(connection))
    }

    async fn begin_form(&self, form: Form) -> Result<(), StoreError> {
        on!(self, |connection| cluster::begin_form(connection, form))
    }

    async fn declare_dead(&self, last: &Renewal) -> Result<bool, StoreError> {
        on!(self, |connection| cluster::declare_dead(connection, last))
    }

    async fn claim_free(
        &self,
        node: &NodeId,
        incarnation: Incarnation,
        buckets: &[Bucket],
    ) -> Result<Vec<(Bucket, Epoch)>, StoreError> {
        on!(self, |connection| cluster::claim_free(connection, node, incarnation, buckets))
    }

    async fn transfer(
        &self,
        bucket: Bucket,
        from: (Incarnation, Epoch),
        to: &NodeId,
    ) -> Result<Option<Epoch>, StoreError> {
        on!(self, |connection| cluster::transfer(connection, bucket, from, to))
    }

    async fn leave(&self, node: &NodeId, incarnation: Incarnation) -> Result<(), StoreError> {
        on!(self, |connection| cluster::leave(connection, node, incarnation))
    }

    async fn set_draining(&self, node: &NodeId, draining: bool) -> Result<bool, StoreError> {
        on!(self, |connection| cluster::set_draining(connection, node, draining))
    }

    async fn pin(&self, pin: &PinRow) -> Result<PinOutcome, StoreError> {
        on!(self, |connection| cluster::pin(connection, pin))
    }

    async fn unpin(&self, performance: &PerformanceId) -> Result<bool, StoreError> {
        on!(self, |connection| cluster::unpin(connection, performance))
    }

    async fn lead(
        &self,
        node: &NodeId,
        incarnation: Incarnation,
        lease: Duration,
        lapsed: Option<&Leader>,
    ) -> Result<bool, StoreError> {
        on!(self, |connection| cluster::lead(connection, node, incarnation, lease, lapsed))
    }

    async fn leader(&self) -> Result<Option<Leader>, StoreError> {
        on!(self, |connection| cluster::leader(connection))
    }
}
