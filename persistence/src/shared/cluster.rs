//! The cluster. On SQLite it has one node.

use std::time::Duration;

use async_trait::async_trait;

use crate::base::columns::{claims, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{Bucket, Epoch, Form, Incarnation, NodeId, PerformanceId, ViewVersion};
use crate::cluster::{ClusterStore, ClusterView, Leader, NewNode, PinOutcome, PinRow, Renewal, Renewals};
use crate::cluster::{NodeState, queries, rows};

for_both_stores!(
    #[async_trait]
    impl ClusterStore for SqlStore {
        async fn join(&self, node: &NewNode, lease: Duration) -> Result<Incarnation, StoreError> {
            // An earlier join that arrives late would end this run.
            self.end_lost().await?;
            on!(self.writers, |connection| async {
                rows::check_node(node)?;
                let query = sqlx::query_as(change!("shared/join_node.sql"))
                    .bind(node.id.as_str())
                    .bind(node.address.as_str())
                    .bind(i64::from(node.weight))
                    .bind(rows::lease_ms(lease)?)
                    .bind(i64::from(Form::NEWEST.0))
                    .bind(Incarnation::random_part());
                let joined: Vec<(i64,)> = queries::changed(connection, query).await?;
                let (incarnation,) = joined.first().ok_or(sqlx::Error::RowNotFound)?;
                unsigned(*incarnation, node.id.as_str()).map(Incarnation)
            })
        }

        async fn renew(
            &self,
            node: &NodeId,
            incarnation: Incarnation,
            lease: Duration,
        ) -> Result<Option<ViewVersion>, StoreError> {
            let query =
                sqlx::query_scalar(include_str!(concat!("../../sql/", dialect!(), "/renew_node.sql")))
                    .bind(node.as_str())
                    .bind(saturating(incarnation.0))
                    .bind(rows::lease_ms(lease)?);
            run!(self.renewals, query.fetch_optional)?.map(rows::version).transpose()
        }

        async fn view(&self) -> Result<ClusterView, StoreError> {
            let query = sqlx::query_as(include_str!(concat!("../../sql/", dialect!(), "/cluster_view.sql")));
            rows::view(run!(self.leases, query.fetch_one)?)
        }

        async fn renewals(&self) -> Result<Renewals, StoreError> {
            let query = sqlx::query_as(include_str!(concat!("../../sql/", dialect!(), "/renewals.sql")));
            rows::renewals(run!(self.leases, query.fetch_all)?)
        }

        async fn declare_crashed(&self, last: &Renewal) -> Result<bool, StoreError> {
            on!(self.leases, |connection| async {
                end_run(connection, change!("shared/declare_crashed.sql"), last).await
            })
        }

        async fn declare_dead(&self, last: &Renewal) -> Result<bool, StoreError> {
            on!(self.leases, |connection| async {
                end_run(connection, change!("shared/declare_dead.sql"), last).await
            })
        }

        async fn claim_free(
            &self,
            node: &NodeId,
            incarnation: Incarnation,
            buckets: &[Bucket],
        ) -> Result<Vec<(Bucket, Epoch)>, StoreError> {
            // An earlier claim that arrives late would own what the view does not show yet.
            self.end_lost().await?;
            on!(self.writers, |connection| async {
                let query = sqlx::query_as(change!(dialect!(), "/claim_free.sql"))
                    .bind(queries::numbers(buckets))
                    .bind(node.as_str())
                    .bind(saturating(incarnation.0));
                claims(queries::changed(connection, query).await?)
            })
        }

        async fn transfer(
            &self,
            bucket: Bucket,
            (from, epoch): (Incarnation, Epoch),
            to: &NodeId,
        ) -> Result<Option<Epoch>, StoreError> {
            on!(self.transfers, |connection| async {
                let query = sqlx::query_as(change!("shared/transfer_bucket.sql"))
                    .bind(i64::from(bucket.number()))
                    .bind(saturating(epoch.0))
                    .bind(to.as_str())
                    .bind(saturating(from.0));
                let given: Vec<(i64,)> = queries::changed(connection, query).await?;
                given.first().map(|(epoch,)| unsigned(*epoch, "bucket_owner").map(Epoch)).transpose()
            })
        }

        async fn leave(&self, node: &NodeId, incarnation: Incarnation) -> Result<(), StoreError> {
            on!(self.leases, |connection| async {
                let query = sqlx::query_as(change!("shared/leave_node.sql"))
                    .bind(node.as_str())
                    .bind(saturating(incarnation.0));
                queries::changed::<(String,)>(connection, query).await.map(drop)
            })
        }

        async fn set_draining(&self, node: &NodeId, draining: bool) -> Result<bool, StoreError> {
            on!(self.workers, |connection| async {
                let state = if draining { NodeState::Draining } else { NodeState::Active };
                let query = sqlx::query_as(change!("shared/set_node_state.sql"))
                    .bind(node.as_str())
                    .bind(<&str>::from(state));
                Ok(!queries::changed::<(String,)>(connection, query).await?.is_empty())
            })
        }

        /// Judges, then writes if the view is still the one that was judged by. Ends with the call's time-out at the latest.
        async fn pin(&self, pin: &PinRow) -> Result<PinOutcome, StoreError> {
            on!(self.workers, |connection| async {
                loop {
                    let query = sqlx::query_as(include_str!("../../sql/shared/judge_pin.sql"))
                        .bind(pin.performance.as_str())
                        .bind(i64::from(pin.bucket.number()))
                        .bind(pin.node.as_str());
                    let columns: rows::PinColumns = query.fetch_one(&mut *connection).await?;
                    let (version, has_joined, other_performance, other_node) = columns;
                    if let Some((performance, node)) = other_performance.zip(other_node) {
                        let (performance, node) = (performance.into(), node.into());
                        return Ok(PinOutcome::Conflict(PinRow { performance, bucket: pin.bucket, node }));
                    }
                    if !has_joined {
                        return Ok(PinOutcome::NoSuchNode);
                    }
                    let put = sqlx::query_as(include_str!(concat!("../../sql/", dialect!(), "/put_pin.sql")))
                        .bind(pin.performance.as_str())
                        .bind(i64::from(pin.bucket.number()))
                        .bind(pin.node.as_str())
                        .bind(version);
                    if !queries::changed::<(String,)>(connection, put).await?.is_empty() {
                        return Ok(PinOutcome::Pinned);
                    }
                }
            })
        }

        async fn unpin(&self, performance: &PerformanceId) -> Result<bool, StoreError> {
            on!(self.workers, |connection| async {
                let query = sqlx::query_as(include_str!(concat!("../../sql/", dialect!(), "/unpin.sql")))
                    .bind(performance.as_str());
                Ok(!queries::changed::<(String,)>(connection, query).await?.is_empty())
            })
        }

        async fn lead(
            &self,
            node: &NodeId,
            incarnation: Incarnation,
            lease: Duration,
            lapsed: Option<&Leader>,
        ) -> Result<bool, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/lead.sql"))
                .bind(node.as_str())
                .bind(saturating(incarnation.0))
                .bind(rows::lease_ms(lease)?)
                .bind(lapsed.map(|lapsed| lapsed.node.as_str()))
                .bind(lapsed.map(|lapsed| saturating(lapsed.incarnation.0)))
                .bind(lapsed.map(|lapsed| lapsed.lease_until_ms));
            Ok(run!(self.leases, query.execute)?.rows_affected() > 0)
        }

        async fn leader(&self) -> Result<Option<Leader>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/leader.sql"));
            run!(self.leases, query.fetch_optional)?.map(rows::leader).transpose()
        }
    }

    async fn end_run(
        connection: &mut SqlConnection,
        statement: &'static str,
        last: &Renewal,
    ) -> Result<bool, StoreError> {
        let query = sqlx::query_as(statement)
            .bind(last.node.as_str())
            .bind(saturating(last.incarnation.0))
            .bind(saturating(last.count))
            .bind(last.lease_until_ms);
        Ok(!queries::changed::<(String,)>(connection, query).await?.is_empty())
    }
);
