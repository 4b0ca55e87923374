//! Coupons and campaigns.

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, CampaignId, CouponId, UnixMillis};
use crate::base::requests::{CreateOutcome, RequestId};
use crate::coupons::queries;
use crate::coupons::{CampaignRow, CouponRow, CouponStore, HoldToken, IssueBatch, IssueOutcome, NewCampaign};

for_both_stores!(
    #[async_trait]
    impl CouponStore for SqlStore {
        async fn create_campaign(
            &self,
            campaign: &NewCampaign,
        ) -> Result<CreateOutcome<CampaignRow>, StoreError> {
            on!(self.workers, |connection| queries::create_campaign(connection, campaign))
        }

        async fn campaign(&self, id: &CampaignId) -> Result<Option<CampaignRow>, StoreError> {
            on!(self.readers, |connection| queries::campaign(connection, id))
        }

        async fn campaign_by_promo_key(&self, key: &str) -> Result<Option<CampaignRow>, StoreError> {
            on!(self.readers, |connection| queries::campaign_by_promo_key(connection, key))
        }

        async fn list_campaigns(
            &self,
            after: Option<&CampaignId>,
            limit: usize,
        ) -> Result<Vec<CampaignRow>, StoreError> {
            on!(self.readers, |connection| queries::list_campaigns(connection, after, limit))
        }

        async fn birthday_campaigns(
            &self,
            now: UnixMillis,
            after: Option<&CampaignId>,
            limit: usize,
        ) -> Result<Vec<CampaignRow>, StoreError> {
            on!(self.readers, |connection| queries::birthday_campaigns(connection, now, after, limit))
        }

        async fn campaign_by_request(&self, request: RequestId) -> Result<Option<CampaignRow>, StoreError> {
            on!(self.readers, |connection| queries::campaign_by_request(connection, request))
        }

        async fn campaign_of_claim(&self, request: RequestId) -> Result<Option<CampaignId>, StoreError> {
            on!(self.readers, |connection| queries::campaign_of_claim(connection, request))
        }

        async fn issue_coupons(&self, batch: &IssueBatch) -> Result<Vec<IssueOutcome>, StoreError> {
            on!(self.workers, |connection| queries::issue_coupons(connection, batch))
        }

        async fn number_coupons_from(&self, first: CouponId) -> Result<(), StoreError> {
            on!(self.workers, |connection| queries::number_coupons_from(connection, first))
        }

        async fn coupon(&self, id: CouponId) -> Result<Option<CouponRow>, StoreError> {
            on!(self.readers, |connection| queries::coupon(connection, id))
        }

        async fn list_coupons(
            &self,
            member: &BuyerId,
            before: Option<CouponId>,
            limit: usize,
        ) -> Result<Vec<CouponRow>, StoreError> {
            on!(self.readers, |connection| queries::list_coupons(connection, member, before, limit))
        }

        async fn reserve_coupon(
            &self,
            id: CouponId,
            member: &BuyerId,
            token: &HoldToken,
            now: UnixMillis,
        ) -> Result<Option<CouponRow>, StoreError> {
            on!(self.workers, |connection| queries::reserve_coupon(connection, id, member, token, now))
        }

        async fn count_coupon_orders(&self, campaign: &CampaignId) -> Result<u64, StoreError> {
            on!(self.readers, |connection| queries::count_coupon_orders(connection, campaign))
        }

        async fn reserve_limited_coupon(
            &self,
            coupon: &CouponRow,
            orders_max: u32,
            token: &HoldToken,
            now: UnixMillis,
        ) -> Result<Option<CouponRow>, StoreError> {
            on!(self.workers, |connection| {
                queries::reserve_limited_coupon(connection, coupon, orders_max, token, now)
            })
        }

        async fn give_back_coupon(&self, id: CouponId, token: &HoldToken) -> Result<bool, StoreError> {
            on!(self.workers, |connection| queries::give_back_coupon(connection, id, token))
        }

        async fn expire_coupons(&self, now: UnixMillis, limit: usize, by: &str) -> Result<u64, StoreError> {
            on!(self.workers, |connection| queries::expire_coupons(connection, now, limit, by))
        }

        async fn give_back_stale_coupons(&self, before: UnixMillis, limit: usize) -> Result<u64, StoreError> {
            on!(self.workers, |connection| queries::give_back_stale_coupons(connection, before, limit))
        }
    }
);
