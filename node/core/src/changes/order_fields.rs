//! Adds the buyer, seats, amount and tax to `PAID` and `REFUNDED` changes, and the buyer and seat labels to `EXCHANGED` and the changes of
//! transfer, resale and the door.
//!
//! Their events name only an order and a refund, and a reader's cursor may lie after the earlier events of that order. So the fields come from
//! the `orders` table, which is written in the same transaction as the event. They never change there, except that an erasure replaces the buyer.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use earlybird_engine::SeatIndex;
use earlybird_persistence::{OrderId, OrderSummary, PerformanceId, StoreError};
use earlybird_proto::v1::Change;
use earlybird_proto::v1::change::Type;

use super::change::{ChangeRow, EncodedChange};
use super::scan::label_scan;
use super::taxes::sum_taxes;
use super::{ChangeFilter, Changes};
use crate::catalog::StoredVenue;

/// Orders that one query reads.
const ORDERS_AT_ONCE_MAX: usize = 500;

fn has_order_fields(kind: Type) -> bool {
    matches!(
        kind,
        Type::Paid | Type::Refunded | Type::Exchanged | Type::Listed | Type::ListingEnded | Type::Resold
    ) || matches!(
        kind,
        Type::TransferOffered | Type::TransferCancelled | Type::Transferred | Type::TransferReturned
    ) || is_of_door(kind)
}

fn is_of_door(kind: Type) -> bool {
    use Type::{CheckInUndone, CheckedIn, CheckedOut, ScanConflict, ScanRefused, TicketReissued};
    matches!(kind, TicketReissued | CheckedIn | CheckedOut | ScanRefused | CheckInUndone | ScanConflict)
}

impl Changes {
    /// Fills in the changes that have such fields. Without any, the store is not asked.
    ///
    /// A damaged order marks its changes as incomplete, and a damaged venue leaves their labels empty. Neither stops
    /// the feed of all performances.
    ///
    /// # Errors
    /// The store does not answer.
    pub(super) async fn add_order_fields(&self, mut changes: Vec<&mut Change>) -> Result<(), StoreError> {
        changes.retain(|change| has_order_fields(change.r#type()));
        self.read_order_fields(changes).await
    }

    /// As [`Changes::add_order_fields`]. Also adds the buyer to other changes of orders that lack it.
    pub(super) async fn add_history_fields(&self, changes: &mut [Change]) -> Result<(), StoreError> {
        let is_incomplete = |change: &&mut Change| {
            has_order_fields(change.r#type()) || (change.buyer_id.is_empty() && !change.order.is_empty())
        };
        self.read_order_fields(changes.iter_mut().filter(is_incomplete).collect()).await
    }

    async fn read_order_fields(&self, mut changes: Vec<&mut Change>) -> Result<(), StoreError> {
        for batch in changes.chunks_mut(ORDERS_AT_ONCE_MAX) {
            let keys: BTreeSet<_> =
                batch.iter().filter_map(|change| parse_order_name(&change.order)).collect();
            let orders = self.store.order_summaries(&keys).await?;
            let mut venues = BTreeMap::new();
            for change in batch {
                if !venues.contains_key(&change.performance) {
                    let performance = change.performance.trim_start_matches("performances/").into();
                    venues.insert(change.performance.clone(), self.find_venue(&performance).await?);
                }
                let venue = venues.get(&change.performance).and_then(Option::as_deref);
                if let Some((scan, venue)) = change.scan.as_mut().zip(venue) {
                    label_scan(scan, &venue.venue);
                }
                // The scan of a void code has a seat and no order.
                if change.order.is_empty() {
                    change.seat_labels = label_seats(&change.seats, venue);
                    continue;
                }
                let Some(order) = parse_order_name(&change.order).and_then(|key| orders.get(&key)) else {
                    tracing::warn!(order = change.order, "the order of a change is missing or damaged");
                    change.incomplete = true;
                    continue;
                };
                copy_order_fields(change, order, venue);
            }
        }
        Ok(())
    }

    /// As [`Changes::add_order_fields`], for encoded changes that pass `filter`. All others keep their bytes.
    pub(super) async fn add_order_fields_to_rows(
        &self,
        rows: &mut [ChangeRow],
        filter: &ChangeFilter,
    ) -> Result<(), StoreError> {
        let mut incomplete: Vec<&mut EncodedChange> = rows
            .iter_mut()
            .filter(|row| filter.wants_performance(&row.place.performance))
            .flat_map(|row| row.changes.iter_mut().flatten())
            .filter(|change| has_order_fields(change.kind) && filter.wants_type(change.kind))
            .collect();
        for batch in incomplete.chunks_mut(ORDERS_AT_ONCE_MAX) {
            let mut changes: Vec<Change> = batch.iter().map(|encoded| encoded.decode()).collect();
            self.add_order_fields(changes.iter_mut().collect()).await?;
            for (encoded, change) in batch.iter_mut().zip(&changes) {
                **encoded = EncodedChange::encode(encoded.place, change);
            }
        }
        Ok(())
    }

    async fn find_venue(&self, performance: &PerformanceId) -> Result<Option<Arc<StoredVenue>>, StoreError> {
        let found = match self.catalog.performance(performance).await {
            Ok(Some(info)) => self.catalog.venue(&info.venue).await,
            Ok(None) => Ok(None),
            Err(error) => Err(error),
        };
        match found {
            Err(error @ StoreError::Corrupt { .. }) => {
                tracing::warn!(%error, %performance, "changes are sent without seat labels");
                Ok(None)
            }
            found => found,
        }
    }
}

fn parse_order_name(name: &str) -> Option<(PerformanceId, OrderId)> {
    let (performance, order) = name.strip_prefix("performances/")?.split_once("/orders/")?;
    Some((performance.into(), OrderId(order.parse().ok()?)))
}

fn copy_order_fields(change: &mut Change, order: &OrderSummary, venue: Option<&StoredVenue>) {
    if change.r#type() == Type::Refunded {
        let Some(refund) = order.refunds.iter().find(|refund| refund.refund == change.refund) else {
            tracing::warn!(order = change.order, refund = change.refund, "the refund of a change is missing");
            change.incomplete = true;
            return;
        };
        change.seats.clone_from(&refund.seats);
        change.amount_minor = refund.amount_minor;
        change.taxes = sum_taxes(&refund.taxes);
    } else if change.r#type() == Type::Paid {
        change.seats = order.seats.iter().map(|seat| seat.0).collect();
        change.amount_minor = order.amount_minor;
        change.taxes = sum_taxes(&order.taxes);
    }
    if !matches!(change.r#type(), Type::Transferred | Type::TransferReturned) {
        change.buyer_id = order.buyer.to_string();
    }
    if !has_order_fields(change.r#type()) {
        return;
    }
    if !is_of_door(change.r#type()) {
        change.currency_code = order.currency.to_string();
    }
    change.seat_labels = label_seats(&change.seats, venue);
}

fn label_seats(seats: &[u32], venue: Option<&StoredVenue>) -> Vec<String> {
    let label = |seat: &u32| Some(venue?.venue.seat(SeatIndex(*seat))?.full_label());
    seats.iter().map(label).collect::<Option<_>>().unwrap_or_default()
}
