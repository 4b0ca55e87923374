//! The `Coupons` service.

mod campaign;
mod coupon;
mod dry_run;
mod issue;
mod organiser;
mod promo_code;
mod quote;
mod select;
mod update;

pub(super) use campaign::{is_unlimited, lacks_order_limit, new_campaign, normalize_campaign, wire_campaign};
pub(super) use coupon::wire_coupon;
pub(super) use organiser::{check_own_performances, confine_campaign};
pub(super) use promo_code::{describe_access_clash, find_access_key, list_promo_codes};
pub(super) use quote::QuotedPayer;
pub(super) use select::select_campaigns;
pub(super) use update::{FIELDS as CAMPAIGN_FIELDS, change_fields};

use earlybird_persistence::{CampaignId, Fingerprint};
use earlybird_proto::v1;
use prost::Message;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::{names, validate};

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
    async fn read_campaign(&self, name: &str) -> Result<v1::Campaign, Problem> {
        let id = CampaignId::from(names::campaign("name", name)?);
        let row = self.node.store.campaign(&id).await?.ok_or_else(no_campaign)?;
        self.show_campaign(&row).await
    }

    async fn read_coupon(&self, caller: &Caller, name: &str) -> Result<v1::Coupon, Problem> {
        let id = names::coupon("name", name)?;
        let found = self.node.store.coupon(id).await?;
        let row = found.ok_or_else(no_coupon)?;
        caller.may_see(row.campaign.as_str())?;
        if caller.may_act_for(row.member.as_str()).is_err() {
            // A member import may have given the coupon's account another id.
            caller.may_act_for(self.node.contacts.find_account(&row.member).await?.ids[0].as_str())?;
        }
        Ok(wire_coupon(&row, self.node.clock.now()))
    }
}

/// Checks that a caller may see a campaign.
fn see_campaign(caller: &Caller, field: &'static str, name: &str) -> Result<(), Problem> {
    caller.may_see(names::campaign(field, name)?)
}

impl Api {
    pub(super) async fn get_campaign(
        &self,
        caller: &Caller,
        request: v1::GetCampaignRequest,
    ) -> Result<v1::Campaign, Problem> {
        see_campaign(caller, "name", &request.name)?;
        self.read_campaign(&request.name).await
    }

    pub(super) async fn list_campaigns(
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

    pub(super) async fn find_promo_code(
        &self,
        caller: &Caller,
        request: v1::FindPromoCodeRequest,
    ) -> Result<v1::Campaign, Problem> {
        let v1::FindPromoCodeRequest { performance, member_id, promo_code } = request;
        let claim = v1::ClaimCouponRequest { performance, promo_code, ..Default::default() };
        let id = self.find_promo_campaign(caller, &validate::member(member_id)?, &claim).await?;
        self.read_campaign(&names::of_campaign(&id)).await
    }

    pub(super) async fn get_coupon(
        &self,
        caller: &Caller,
        request: v1::GetCouponRequest,
    ) -> Result<v1::Coupon, Problem> {
        self.read_coupon(caller, &request.name).await
    }

    pub(super) async fn list_coupons(
        &self,
        caller: &Caller,
        request: v1::ListCouponsRequest,
    ) -> Result<v1::ListCouponsResponse, Problem> {
        caller.may_act_for(&request.member_id)?;
        let member = validate::member(request.member_id)?;
        let (size, before) = COUPONS.check_page(member.as_str(), request.page_size, &request.page_token)?;
        let before = before.as_deref().and_then(earlybird_persistence::CouponId::parse);
        let mut rows = self.node.store.list_coupons(&member, before, size + 1).await?;
        if let [present, former] = &self.node.contacts.find_account(&member).await?.ids[..]
            && *present == member
        {
            rows.extend(self.node.store.list_coupons(former, before, size + 1).await?);
            rows.sort_by_key(|row| std::cmp::Reverse(row.id));
        }
        let next_page_token = COUPONS.cut_page(member.as_str(), &mut rows, size, |row| row.id.to_string());
        rows.retain(|row| caller.sees(row.campaign.as_str()));
        let now = self.node.clock.now();
        let coupons = rows.iter().map(|row| wire_coupon(row, now)).collect();
        Ok(v1::ListCouponsResponse { coupons, next_page_token })
    }
}
