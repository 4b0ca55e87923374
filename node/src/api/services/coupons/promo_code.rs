//! Checks the promo code of a campaign, and claims coupons by it.

use std::collections::HashMap;

use earlybird_core::access_codes::stored_code_key;
use earlybird_core::coupons::IssueError;
use earlybird_core::node::Node;
use earlybird_persistence::{AccessCodeKey, BuyerId, CampaignId, CampaignRow, NewCampaign, StoreError};
use earlybird_proto::v1;
use earlybird_text::codes::{code_key, fold_code_key};

use super::select::select_campaigns;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::violations::Violations;
use crate::api::wire::{names, validate};

const CODE_CHARS_MIN: usize = 3;
const CODE_CHARS_MAX: usize = 64;

/// The promo code of a campaign, without spaces around it. The result may be used only if `wrong` stays empty.
pub(super) fn check_promo_code(wire: &v1::Campaign, wrong: &mut Violations) -> Option<Box<str>> {
    if wire.promo_code.is_empty() {
        return None;
    }
    let (field, code) = ("campaign.promo_code", wire.promo_code.trim());
    if code.chars().count() > CODE_CHARS_MAX || code_key(code).chars().count() < CODE_CHARS_MIN {
        let what = format!(
            "must have {CODE_CHARS_MIN} to {CODE_CHARS_MAX} characters; spaces and hyphens do not count towards the minimum"
        );
        wrong.add(field, what);
    } else if validate::display_name(field, code).is_err() {
        wrong.add(field, "must not have control characters");
    }
    if !wire.claimable {
        wrong.add(field, "must be empty unless claimable is true");
    }
    Some(code.into())
}

/// The key of an access code that equals the promo code of a campaign, and has its organiser. Buyers type both kinds
/// of code into one field, so such an access code would hide the discount.
pub(in crate::api::services) fn find_access_key(campaign: &NewCampaign) -> Option<AccessCodeKey> {
    let (organiser, key) = campaign.promo_key.as_deref()?.split_once('/')?;
    Some(stored_code_key(if organiser.is_empty() { "" } else { campaign.id.as_str() }, key))
}

/// The name of each campaign with a promo code, by the folded form of its [`find_access_key`].
pub(in crate::api::services) async fn list_promo_codes(
    node: &Node,
) -> Result<HashMap<String, String>, StoreError> {
    let select = |CampaignRow { campaign, .. }: &CampaignRow| {
        Ok(find_access_key(campaign).map(|key| (fold_code_key(&key.0), names::of_campaign(&campaign.id))))
    };
    Ok(select_campaigns(node, select).await?.into_iter().collect())
}

/// The violation of a promo code that this set has as an access code.
pub(in crate::api::services) fn describe_access_clash(set: &str) -> String {
    format!("is also an access code in accessCodeSets/{set}, which would hide the discount")
}

impl Api {
    /// Refuses a new promo code that equals a valid access code. A campaign may keep the code that it had `before`.
    pub(super) async fn check_code_is_no_access_code(
        &self,
        campaign: &NewCampaign,
        before: Option<&NewCampaign>,
    ) -> Result<(), Problem> {
        let is_new = before.is_none_or(|before| before.promo_key != campaign.promo_key);
        let Some(key) = find_access_key(campaign).filter(|_| is_new) else { return Ok(()) };
        match self.node.store.find_access_codes(&[key]).await?.iter().find(|row| row.revoked_at.is_none()) {
            Some(row) => Err(Problem::new(Reason::CodeExists, "")
                .with_field("campaign.promo_code", describe_access_clash(row.set.as_str()))),
            None => Ok(()),
        }
    }

    /// Refuses a promo code that another campaign of the same organiser has.
    pub(super) async fn check_code_is_free(&self, campaign: &NewCampaign) -> Result<(), Problem> {
        let Some(key) = &campaign.promo_key else { return Ok(()) };
        match self.node.store.campaign_by_promo_key(key).await? {
            Some(other) if other.campaign.id != campaign.id => {
                let other = names::of_campaign(&other.campaign.id);
                Err(Problem::new(Reason::CodeExists, format!("{other} already has this promo code")))
            }
            _ => Ok(()),
        }
    }

    /// The campaign whose promo code a claim names.
    pub(super) async fn find_promo_campaign(
        &self,
        caller: &Caller,
        member: &BuyerId,
        request: &v1::ClaimCouponRequest,
    ) -> Result<CampaignId, Problem> {
        if !request.campaign.is_empty() {
            return Err(Problem::invalid_field("campaign", "must be empty when promo_code is set"));
        }
        let performance = caller.see_performance("performance", &request.performance)?;
        let key = validate::access_code("promo_code", &request.promo_code)?;
        let key = key.ok_or_else(|| Problem::invalid_field("promo_code", "must not be blank"))?;
        let search =
            self.node.coupons.find_promo_code(performance, &request.promo_code, |id| caller.sees(id));
        let (id, search) = (performance.into(), tokio::time::timeout(self.config.request_timeout, search));
        let limited =
            self.node.access_codes.limit_promo_search(&id, member.as_str(), &key, search, |found| {
                matches!(found, Ok(Ok(None)))
            });
        match limited.await?.map_err(|_| IssueError::Unavailable)?? {
            Some(row) => Ok(row.campaign.id),
            None => Err(Problem::new(
                Reason::PromoCodeInvalid,
                "no campaign for this performance has the promo code",
            )),
        }
    }
}
