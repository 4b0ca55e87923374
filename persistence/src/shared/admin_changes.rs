//! Changes of venues, campaigns and coupons.

use async_trait::async_trait;

use crate::admin_changes::queries;
use crate::admin_changes::{AdminChangeStore, ChangeOutcome, ChangeRequest, VenueChangesRow};
use crate::base::error::StoreError;
use crate::base::ids::{CouponId, PerformanceId, UnixMillis, VenueId};
use crate::base::requests::RequestId;
use crate::coupons::CampaignRow;
use crate::shared::replays::confirm_change;

for_both_stores!(
    #[async_trait]
    impl AdminChangeStore for SqlStore {
        async fn earlier_change(&self, request: &ChangeRequest) -> Result<Option<ChangeOutcome>, StoreError> {
            match on!(self.workers, |connection| queries::earlier_change(connection, request))? {
                Some(outcome) => confirm_change(self, outcome).await.map(Some),
                None => Ok(None),
            }
        }

        async fn change_answer(&self, request: RequestId) -> Result<Option<Vec<u8>>, StoreError> {
            on!(self.readers, |connection| queries::change_answer(connection, request))
        }

        async fn keep_change_answer(&self, request: RequestId, answer: &[u8]) -> Result<(), StoreError> {
            on!(self.workers, |connection| queries::keep_change_answer(connection, request, answer))
        }

        async fn venue_changes(
            &self,
            first: &VenueId,
            last: &VenueId,
        ) -> Result<Vec<VenueChangesRow>, StoreError> {
            on!(self.readers, |connection| queries::venue_changes(connection, first, last))
        }

        async fn change_venue(
            &self,
            request: &ChangeRequest,
            venue: &VenueChangesRow,
        ) -> Result<ChangeOutcome, StoreError> {
            let outcome = on!(self.workers, |connection| queries::change_venue(connection, request, venue))?;
            confirm_change(self, outcome).await
        }

        async fn performances_of_venue(
            &self,
            venue: &VenueId,
            after: Option<&PerformanceId>,
            limit: usize,
        ) -> Result<Vec<PerformanceId>, StoreError> {
            on!(self.readers, |connection| queries::performances_of_venue(connection, venue, after, limit))
        }

        async fn delete_venue(
            &self,
            request: &ChangeRequest,
            venue: &VenueChangesRow,
            performances: usize,
        ) -> Result<ChangeOutcome, StoreError> {
            let outcome = on!(self.workers, |connection| {
                queries::delete_venue(connection, request, venue, performances)
            })?;
            confirm_change(self, outcome).await
        }

        async fn update_campaign(
            &self,
            request: &ChangeRequest,
            campaign: &CampaignRow,
            read_at: UnixMillis,
            answer: &[u8],
        ) -> Result<ChangeOutcome, StoreError> {
            let outcome = on!(self.workers, |connection| {
                queries::update_campaign(connection, request, campaign, read_at, answer)
            })?;
            confirm_change(self, outcome).await
        }

        async fn revoke_coupon(
            &self,
            request: &ChangeRequest,
            coupon: CouponId,
            by: &str,
        ) -> Result<ChangeOutcome, StoreError> {
            let outcome =
                on!(self.workers, |connection| queries::revoke_coupon(connection, request, coupon, by))?;
            confirm_change(self, outcome).await
        }
    }
);
