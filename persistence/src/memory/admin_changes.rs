//! Changes of venues, campaigns and coupons, each made once for its request.

use std::collections::BTreeMap;

use async_trait::async_trait;

use crate::admin_changes::{AdminChangeStore, ChangeOutcome, ChangeRequest, VenueChangesRow};
use crate::base::columns::PAGE_ROWS_MAX;
use crate::base::error::StoreError;
use crate::base::ids::{CouponId, PerformanceId, UnixMillis, VenueId};
use crate::base::requests::{Fingerprint, RequestId};
use crate::coupons::{CampaignRow, CouponState};

use super::MemoryStore;
use super::catalog::CatalogTables;
use super::coupons::expire_coupon;
use super::pages::{rows_after, rows_between, take_page};

/// The requests that have made a change, by request id, each with its answer if that was recorded.
#[derive(Clone, Default)]
pub(super) struct ChangeRequests(BTreeMap<[u8; 16], (Fingerprint, Option<Vec<u8>>)>);

impl ChangeRequests {
    pub(super) fn find_outcome(&self, request: &ChangeRequest) -> Option<ChangeOutcome> {
        let is_same = self.0.get(&request.id.0)?.0 == request.fingerprint;
        Some(if is_same { ChangeOutcome::Repeated } else { ChangeOutcome::RequestIdReused })
    }

    /// Runs `change` unless the request is known. `change` returns false if it has changed nothing.
    pub(super) fn change_once(
        &mut self,
        request: &ChangeRequest,
        change: impl FnOnce() -> Result<bool, StoreError>,
    ) -> Result<ChangeOutcome, StoreError> {
        if let Some(outcome) = self.find_outcome(request) {
            return Ok(outcome);
        }
        if !change()? {
            return Ok(ChangeOutcome::Outdated);
        }
        self.0.insert(request.id.0, (request.fingerprint, None));
        Ok(ChangeOutcome::Made)
    }

    pub(super) fn keep_answer(&mut self, request: RequestId, answer: &[u8]) {
        if let Some((_, kept)) = self.0.get_mut(&request.0) {
            kept.get_or_insert_with(|| answer.to_vec());
        }
    }

    pub(super) fn forget(&mut self, request: RequestId) {
        self.0.remove(&request.0);
    }
}

/// Returns false if the venue is deleted, or if `new` does not follow its revision.
fn put_venue_changes(catalog: &mut CatalogTables, new: &VenueChangesRow) -> Result<bool, StoreError> {
    catalog.require_venue(&new.venue)?;
    let old = catalog.venue_changes.get(&new.venue);
    let follows = old.is_none_or(|old| old.revision + 1 == new.revision && !old.is_deleted);
    if follows {
        catalog.venue_changes.insert(new.venue.clone(), new.clone());
    }
    Ok(follows)
}

#[async_trait]
impl AdminChangeStore for MemoryStore {
    async fn earlier_change(&self, request: &ChangeRequest) -> Result<Option<ChangeOutcome>, StoreError> {
        self.read("earlier_change", |tables, _| Ok(tables.change_requests.find_outcome(request))).await
    }

    async fn change_answer(&self, request: RequestId) -> Result<Option<Vec<u8>>, StoreError> {
        self.read("change_answer", |tables, _| {
            Ok(tables.change_requests.0.get(&request.0).and_then(|(_, answer)| answer.clone()))
        })
        .await
    }

    async fn keep_change_answer(&self, request: RequestId, answer: &[u8]) -> Result<(), StoreError> {
        self.write("keep_change_answer", |tables, _| {
            tables.change_requests.keep_answer(request, answer);
            Ok(())
        })
        .await
    }

    async fn venue_changes(
        &self,
        first: &VenueId,
        last: &VenueId,
    ) -> Result<Vec<VenueChangesRow>, StoreError> {
        self.read("venue_changes", |tables, _| {
            let rows = rows_between(&tables.catalog.venue_changes, first, last);
            Ok(take_page(rows.map(|(_, row)| row.clone()), PAGE_ROWS_MAX))
        })
        .await
    }

    async fn change_venue(
        &self,
        request: &ChangeRequest,
        venue: &VenueChangesRow,
    ) -> Result<ChangeOutcome, StoreError> {
        self.write("change_venue", |tables, _| {
            tables.change_requests.change_once(request, || put_venue_changes(&mut tables.catalog, venue))
        })
        .await
    }

    async fn performances_of_venue(
        &self,
        venue: &VenueId,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<Vec<PerformanceId>, StoreError> {
        self.read("performances_of_venue", |tables, _| {
            let rows = rows_after(&tables.catalog.performances, after).filter(|row| row.venue == *venue);
            Ok(take_page(rows.map(|row| row.id.clone()), limit))
        })
        .await
    }

    async fn delete_venue(
        &self,
        request: &ChangeRequest,
        venue: &VenueChangesRow,
        performances: usize,
    ) -> Result<ChangeOutcome, StoreError> {
        self.write("delete_venue", |tables, _| {
            let catalog = &mut tables.catalog;
            let found = catalog.performances.values().filter(|row| row.venue == venue.venue).count();
            tables
                .change_requests
                .change_once(request, || Ok(found == performances && put_venue_changes(catalog, venue)?))
        })
        .await
    }

    async fn update_campaign(
        &self,
        request: &ChangeRequest,
        campaign: &CampaignRow,
        read_at: UnixMillis,
        answer: &[u8],
    ) -> Result<ChangeOutcome, StoreError> {
        self.write("update_campaign", |tables, _| {
            let outcome = tables
                .change_requests
                .change_once(request, || Ok(tables.campaigns.update(campaign, read_at)))?;
            if outcome == ChangeOutcome::Made {
                tables.change_requests.keep_answer(request.id, answer);
            }
            Ok(outcome)
        })
        .await
    }

    async fn revoke_coupon(
        &self,
        request: &ChangeRequest,
        coupon: CouponId,
        by: &str,
    ) -> Result<ChangeOutcome, StoreError> {
        self.write("revoke_coupon", |tables, now| {
            tables.change_requests.change_once(request, || {
                let Some(row) = tables.coupons.find_unused(coupon) else { return Ok(false) };
                if row.state == CouponState::Issued {
                    row.expires_at = row.expires_at.min(request.at);
                    tables.outbox.add(tables.journals.begin_commit(), expire_coupon(row, now, by));
                }
                Ok(true)
            })
        })
        .await
    }
}
