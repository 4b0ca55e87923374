//! Changes of venues, campaigns and coupons on SQLite.

use async_trait::async_trait;

use super::{SqliteStore, on};
use crate::admin_change_queries::sqlite as queries;
use crate::admin_changes::{AdminChangeStore, ChangeOutcome, ChangeRequest, VenueChangesRow};
use crate::coupons::CampaignRow;
use crate::error::StoreError;
use crate::ids::{CouponId, PerformanceId, UnixMillis, VenueId};

#[async_trait]
impl AdminChangeStore for SqliteStore {
    async fn earlier_change(&self, request: &ChangeRequest) -> Result<Option<ChangeOutcome>, StoreError> {
        on!(self, |connection| queries::earlier_change(connection, request))
    }

    async fn venue_changes(
        &self,
        first: &VenueId,
        last: &VenueId,
    ) -> Result<Vec<VenueChangesRow>, StoreError> {
        on!(self, |connection| queries::venue_changes(connection, first, last))
    }

    async fn change_venue(
        &self,
        request: &ChangeRequest,
        venue: &VenueChangesRow,
    ) -> Result<ChangeOutcome, StoreError> {
        on!(self, |connection| queries::change_venue(connection, request, venue))
    }

    async fn performances_of_venue(
        &self,
        venue: &VenueId,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<Vec<PerformanceId>, StoreError> {
        on!(self, |connection| queries::performances_of_venue(connection, venue, after, limit))
    }

    async fn delete_venue(
        &self,
        request: &ChangeRequest,
        venue: &VenueChangesRow,
        performances: usize,
    ) -> Result<ChangeOutcome, StoreError> {
        on!(self, |connection| queries::delete_venue(connection, request, venue, performances))
    }

    async fn update_campaign(
        &self,
        request: &ChangeRequest,
        campaign: &CampaignRow,
        read_at: UnixMillis,
    ) -> Result<ChangeOutcome, StoreError> {
        on!(self, |connection| queries::update_campaign(connection, request, campaign, read_at))
    }

    async fn revoke_coupon(
        &self,
        request: &ChangeRequest,
        coupon: CouponId,
        by: &str,
    ) -> Result<ChangeOutcome, StoreError> {
        on!(self, |connection| queries::revoke_coupon(connection, request, coupon, by))
    }
}
