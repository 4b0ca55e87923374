//! Changes of venues, campaigns and coupons on SQLite.

use async_trait::async_trait;

use super::SqliteStore;
use crate::admin_change_queries::sqlite as queries;
use crate::admin_changes::{AdminChangeStore, ChangeOutcome, ChangeRequest, VenueChangesRow};
use crate::coupons::CampaignRow;
use crate::error::StoreError;
use crate::ids::{CouponId, PerformanceId, UnixMillis, VenueId};

#[async_trait]
impl AdminChangeStore for SqliteStore {
    async fn earlier_change(&self, request: &ChangeRequest) -> Result<Option<ChangeOutcome>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::earlier_change(&mut connection, request)).await
    }

    async fn venue_changes(
        &self,
        first: &VenueId,
        last: &VenueId,
    ) -> Result<Vec<VenueChangesRow>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::venue_changes(&mut connection, first, last)).await
    }

    async fn change_venue(
        &self,
        request: &ChangeRequest,
        venue: &VenueChangesRow,
    ) -> Result<ChangeOutcome, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::change_venue(&mut connection, request, venue)).await
    }

    async fn performances_of_venue(
        &self,
        venue: &VenueId,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<Vec<PerformanceId>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::performances_of_venue(&mut connection, venue, after, limit)).await
    }

    async fn delete_venue(
        &self,
        request: &ChangeRequest,
        venue: &VenueChangesRow,
        performances: usize,
    ) -> Result<ChangeOutcome, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::delete_venue(&mut connection, request, venue, performances)).await
    }

    async fn update_campaign(
        &self,
        request: &ChangeRequest,
        campaign: &CampaignRow,
        read_at: UnixMillis,
    ) -> Result<ChangeOutcome, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::update_campaign(&mut connection, request, campaign, read_at)).await
    }

    async fn revoke_coupon(
        &self,
        request: &ChangeRequest,
        coupon: CouponId,
        by: &str,
    ) -> Result<ChangeOutcome, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::revoke_coupon(&mut connection, request, coupon, by)).await
    }
}
