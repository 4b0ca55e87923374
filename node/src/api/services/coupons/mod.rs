//! The `Coupons` service.

mod campaign;
mod coupon;
mod dry_run;
mod issue;
mod organiser;
mod promo_code;
mod quote;
mod update;

pub(super) use coupon::wire_coupon;

use earlybird_persistence::{CampaignId, Fingerprint};
use earlybird_proto::v1::{self, coupons_server::Coupons};
use prost::Message;
use tonic::{Request, Response, Status};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::jobs;
use crate::api::auth::{Caller, Role};
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::{names, validate};
use crate::api::{Api, Services};

const CAMPAIGNS: Listing = Listing { name: "campaigns", size_default: 50, size_max: 1_000 };
const COUPONS: Listing = Listing { name: "coupons", size_default: 50, size_max: 1_000 };

/// The method that a `request_id` was used with. The numbers are in stored fingerprints and must never change.
#[derive(Clone, Copy)]
#[repr(u64)]
enum CouponMethod {
    CreateCampaign = 1,
    IssueCoupon = 2,
    IssueCoupons = 3,
    ClaimCoupon = 4,
}

/// The fingerprint of a request without its `request_id` (I8). Fields are always encoded in the same order, so a retry
/// has the same fingerprint.
fn hash_request(method: CouponMethod, request: &impl Message) -> Fingerprint {
    Fingerprint(xxh3_64_with_seed(&request.encode_to_vec(), method as u64))
}

fn no_campaign() -> Problem {
    Problem::new(Reason::CampaignNotFound, "no such campaign")
}

fn no_coupon() -> Problem {
    Problem::new(Reason::CouponNotFound, "no such coupon")
}

impl Api {
    async fn get_campaign(&self, name: &str) -> Result<v1::Campaign, Problem> {
        let id = CampaignId::from(names::campaign("name", name)?);
        let row = self.node.store.campaign(&id).await?.ok_or_else(no_campaign)?;
        self.show_campaign(&row).await
    }

    async fn list_campaigns(
        &self,
        caller: &Caller,
        request: v1::ListCampaignsRequest,
    ) -> Result<v1::ListCampaignsResponse, Problem> {
        let (size, after) = CAMPAIGNS.check_page("", request.page_size, &request.page_token)?;
        let after = caller.list_after(after).map(CampaignId::from);
        let mut rows = self.node.store.list_campaigns(after.as_ref(), size + 1).await?;
        rows.retain(|row| caller.sees(row.campaign.id.as_str()));
        let next_page_token = CAMPAIGNS.cut_page("", &mut rows, size, |row| row.campaign.id.to_string());
        let mut campaigns = Vec::with_capacity(rows.len());
        for row in &rows {
            campaigns.push(self.show_campaign(row).await?);
        }
        Ok(v1::ListCampaignsResponse { campaigns, next_page_token })
    }

    async fn get_coupon(&self, caller: &Caller, name: &str) -> Result<v1::Coupon, Status> {
        let id = names::coupon("name", name)?;
        let found = self.node.store.coupon(id).await.map_err(Problem::from)?;
        let row = found.ok_or_else(no_coupon)?;
        caller.may_see(row.campaign.as_str())?;
        caller.may_act_for(row.member.as_str())?;
        Ok(wire_coupon(&row, self.node.clock.now()))
    }

    async fn list_coupons(
        &self,
        caller: &Caller,
        request: v1::ListCouponsRequest,
    ) -> Result<v1::ListCouponsResponse, Problem> {
        let member = validate::member(request.member_id)?;
        let (size, before) = COUPONS.check_page(member.as_str(), request.page_size, &request.page_token)?;
        let before = before.as_deref().and_then(earlybird_persistence::CouponId::parse);
        let mut rows = self.node.store.list_coupons(&member, before, size + 1).await?;
        let next_page_token = COUPONS.cut_page(member.as_str(), &mut rows, size, |row| row.id.to_string());
        rows.retain(|row| caller.sees(row.campaign.as_str()));
        let now = self.node.clock.now();
        let coupons = rows.iter().map(|row| wire_coupon(row, now)).collect();
        Ok(v1::ListCouponsResponse { coupons, next_page_token })
    }
}

/// Checks that a caller may see a campaign.
fn see_campaign(caller: &Caller, field: &'static str, name: &str) -> Result<(), Problem> {
    caller.may_see(names::campaign(field, name)?)
}

impl Coupons for Services {
    async fn create_campaign(
        &self,
        request: Request<v1::CreateCampaignRequest>,
    ) -> Result<Response<v1::Campaign>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        caller.may_see(&request.get_ref().campaign_id)?;
        self.0.create_campaign(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn get_campaign(
        &self,
        request: Request<v1::GetCampaignRequest>,
    ) -> Result<Response<v1::Campaign>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_bff()?;
        see_campaign(&caller, "name", &request.get_ref().name)?;
        Ok(Response::new(self.0.get_campaign(&request.get_ref().name).await?))
    }

    async fn list_campaigns(
        &self,
        request: Request<v1::ListCampaignsRequest>,
    ) -> Result<Response<v1::ListCampaignsResponse>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_bff()?;
        Ok(Response::new(self.0.list_campaigns(&caller, request.into_inner()).await?))
    }

    async fn validate_campaign(
        &self,
        request: Request<v1::ValidateCampaignRequest>,
    ) -> Result<Response<v1::ValidateCampaignResponse>, Status> {
        self.0.dry_run_campaign(&Caller::of_request(&request), request.into_inner()).await?;
        Ok(Response::new(v1::ValidateCampaignResponse {}))
    }

    async fn find_promo_code(
        &self,
        request: Request<v1::FindPromoCodeRequest>,
    ) -> Result<Response<v1::Campaign>, Status> {
        let (caller, v1::FindPromoCodeRequest { performance, member_id, promo_code }) =
            (Caller::of_request(&request), request.into_inner());
        let claim = v1::ClaimCouponRequest { performance, promo_code, ..Default::default() };
        let id = self.0.find_promo_campaign(&caller, &validate::member(member_id)?, &claim).await?;
        Ok(Response::new(self.0.get_campaign(&names::of_campaign(&id)).await?))
    }

    async fn update_campaign(
        &self,
        request: Request<v1::UpdateCampaignRequest>,
    ) -> Result<Response<v1::Campaign>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        if let Some(campaign) = &request.get_ref().campaign {
            see_campaign(&caller, "campaign.name", &campaign.name)?;
        }
        self.0.update_campaign(&caller, request.into_inner()).await.map(Response::new)
    }

    async fn end_campaign(
        &self,
        request: Request<v1::EndCampaignRequest>,
    ) -> Result<Response<v1::Campaign>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        see_campaign(&caller, "name", &request.get_ref().name)?;
        Ok(Response::new(self.0.end_campaign(request.into_inner()).await?))
    }

    async fn issue_coupon(
        &self,
        request: Request<v1::IssueCouponRequest>,
    ) -> Result<Response<v1::Coupon>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        see_campaign(&caller, "campaign", &request.get_ref().campaign)?;
        Ok(Response::new(self.0.issue_coupon(&caller, request.into_inner()).await?))
    }

    async fn issue_coupons(
        &self,
        request: Request<v1::IssueCouponsRequest>,
    ) -> Result<Response<v1::Job>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        see_campaign(&caller, "campaign", &request.get_ref().campaign)?;
        let row = self.0.issue_coupons(caller.organiser(), request.into_inner()).await?;
        Ok(Response::new(jobs::wire_job(&row)))
    }

    async fn claim_coupon(
        &self,
        request: Request<v1::ClaimCouponRequest>,
    ) -> Result<Response<v1::Coupon>, Status> {
        let caller = Caller::of_request(&request);
        let has_code = !request.get_ref().promo_code.is_empty();
        // A cashier types the promo code for the customer at the counter.
        if !has_code || caller.require_role(Role::Cashier).is_err() {
            caller.may_act_for(&request.get_ref().member_id)?;
        }
        if !has_code {
            see_campaign(&caller, "campaign", &request.get_ref().campaign)?;
        }
        Ok(Response::new(self.0.claim_coupon(&caller, request.into_inner()).await?))
    }

    async fn revoke_coupon(
        &self,
        request: Request<v1::RevokeCouponRequest>,
    ) -> Result<Response<v1::Coupon>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        if caller.organiser().is_some() {
            self.0.get_coupon(&caller, &request.get_ref().name).await?;
        }
        Ok(Response::new(self.0.revoke_coupon(&caller, request.into_inner()).await?))
    }

    async fn get_coupon(
        &self,
        request: Request<v1::GetCouponRequest>,
    ) -> Result<Response<v1::Coupon>, Status> {
        let caller = Caller::of_request(&request);
        self.0.get_coupon(&caller, &request.get_ref().name).await.map(Response::new)
    }

    async fn list_coupons(
        &self,
        request: Request<v1::ListCouponsRequest>,
    ) -> Result<Response<v1::ListCouponsResponse>, Status> {
        let caller = Caller::of_request(&request);
        caller.may_act_for(&request.get_ref().member_id)?;
        Ok(Response::new(self.0.list_coupons(&caller, request.into_inner()).await?))
    }

    async fn quote_price(
        &self,
        request: Request<v1::QuotePriceRequest>,
    ) -> Result<Response<v1::PriceQuote>, Status> {
        let caller = Caller::of_request(&request);
        caller.may_see(names::performance_in(&request.get_ref().hold).unwrap_or_default())?;
        if caller.require_role(Role::Cashier).is_err() {
            caller.may_act_for(&request.get_ref().buyer_id)?;
        }
        Ok(Response::new(self.0.quote_price(&caller, request.into_inner()).await?))
    }
}
