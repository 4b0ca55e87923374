//! Changes campaigns while they run, and takes coupons back.

use earlybird_core::coupons::CouponError;
use earlybird_core::runtime::time::to_store;
use earlybird_persistence::{
    CampaignId, CampaignRow, ChangeOutcome, ChangeRequest, CouponState, NewCampaign, UnixMillis,
};
use earlybird_proto::names::belongs_to_organiser;
use earlybird_proto::v1;
use prost::Message as _;
use prost_types::FieldMask;
use uuid::Uuid;

use super::campaign::{build_campaign, check_order_limit, is_unlimited, wire_campaign};
use super::coupon::wire_coupon;
use super::organiser::{check_own_performances, confine_campaign};
use super::{no_campaign, no_coupon, see_campaign};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::changes::{self, ChangeMethod};
use crate::api::services::show_scope::{add_missing, add_stored_dates, catch_up};
use crate::api::wire::time::parse_time;
use crate::api::wire::violations::Violations;
use crate::api::wire::{names, validate};

/// What the mask may name.
pub(in crate::api::services) const FIELDS: [&str; 14] = [
    "display_name",
    "valid_until",
    "valid_days",
    "stock",
    "per_member_max",
    "performances",
    "open_time",
    "end_time",
    "claimable",
    "claim_grades",
    "promo_code",
    "orders_max",
    "show",
    "covers_organisers",
];

impl Api {
    pub(in crate::api::services) async fn update_campaign(
        &self,
        caller: &Caller,
        mut sent: v1::UpdateCampaignRequest,
    ) -> Result<v1::Campaign, Problem> {
        if let Some(campaign) = &mut sent.campaign {
            see_campaign(caller, "campaign.name", &campaign.name)?;
            drop_unnamed_scope(campaign, sent.update_mask.as_ref());
        }
        let (request_id, now) = (std::mem::take(&mut sent.request_id), self.node.clock.now());
        let name = sent.campaign.as_ref().map(|campaign| campaign.name.clone()).unwrap_or_default();
        let id = names::campaign("campaign.name", &name)?;
        let mut confined = sent.clone();
        confine_campaign(id, confined.campaign.as_mut());
        let read = |request: &v1::UpdateCampaignRequest| {
            changes::read_request(ChangeMethod::UpdateCampaign, &request_id, request, now)
        };
        if let Some(answer) = self.find_first_answer(&name, &[read(&confined)?, read(&sent)?]).await? {
            return Ok(answer);
        }
        let is_confined = caller.organiser().is_some() || !self.predates_organisers(id).await?;
        let request = if is_confined { confined } else { sent };
        let change = read(&request)?;
        let mut wanted = request.campaign.unwrap_or_default();
        add_stored_dates(&self.node, caller, ("campaign.show", &wanted.show), &mut wanted.performances)
            .await?;
        if is_confined {
            check_own_performances(caller, id, Some(&wanted))?;
        }
        let fields = validate::update_mask(request.update_mask, &FIELDS)?;
        let apply = |present: &CampaignRow| {
            changes::check_etag(&name, &wanted.etag, &wire_campaign(present)?.etag)?;
            change_fields(present, &wanted, &fields, change.at)
        };
        let changed = self.change_campaign(&name, &change, apply).await?;
        catch_up(&self.node, &wanted.show, &changed.performances).await?;
        Ok(changed)
    }

    pub(in crate::api::services) async fn end_campaign(
        &self,
        caller: &Caller,
        mut request: v1::EndCampaignRequest,
    ) -> Result<v1::Campaign, Problem> {
        see_campaign(caller, "name", &request.name)?;
        let request_id = match std::mem::take(&mut request.request_id) {
            none if none.is_empty() => Uuid::new_v4().to_string(),
            given => given,
        };
        let change =
            changes::read_request(ChangeMethod::EndCampaign, &request_id, &request, self.node.clock.now())?;
        if let Some(answer) = self.find_first_answer(&request.name, &[change]).await? {
            return Ok(answer);
        }
        let ends_at = request.end_time.as_ref().map(parse_time).transpose();
        let ends_at = ends_at.map_err(|what| Problem::invalid_field("end_time", what))?.map(to_store);
        let apply = |present: &CampaignRow| {
            let mut changed = present.clone();
            // A repetition without a request id leaves the etag as it is.
            if present.campaign.ends_at != ends_at {
                (changed.campaign.ends_at, changed.updated_at) =
                    (ends_at, present.next_update_time(change.at));
            }
            Ok(changed)
        };
        self.change_campaign(&request.name, &change, apply).await
    }

    /// The answer to the change of a campaign that was made before, under one of the fingerprints that its request can have.
    async fn find_first_answer(
        &self,
        name: &str,
        forms: &[ChangeRequest],
    ) -> Result<Option<v1::Campaign>, Problem> {
        for change in forms {
            match self.node.store.earlier_change(change).await? {
                None => return Ok(None),
                Some(ChangeOutcome::Repeated) => return self.read_answer(name, change).await.map(Some),
                Some(_) => {}
            }
        }
        Err(Problem::request_id_reused())
    }

    async fn read_answer(&self, name: &str, change: &ChangeRequest) -> Result<v1::Campaign, Problem> {
        changes::answer_once(&*self.node.store, change, async { self.read_campaign(name).await }).await
    }

    /// Stores what `apply` makes of a campaign, together with the answer. If another change comes first, it starts again.
    async fn change_campaign(
        &self,
        name: &str,
        change: &ChangeRequest,
        apply: impl Fn(&CampaignRow) -> Result<CampaignRow, Problem>,
    ) -> Result<v1::Campaign, Problem> {
        let (id, store) = (CampaignId::from(names::campaign("name", name)?), &self.node.store);
        loop {
            let present = store.campaign(&id).await?.ok_or_else(no_campaign)?;
            let changed = apply(&present);
            // The first attempt of a retry may have changed the etag just now.
            if changed.is_err() && changes::is_repeated(&**store, change).await? {
                return self.read_answer(name, change).await;
            }
            let changed = changed?;
            self.check_code_is_free(&changed.campaign).await?;
            self.check_code_is_no_access_code(&changed.campaign, Some(&present.campaign)).await?;
            let answer = self.show_campaign(&changed).await?.encode_to_vec();
            let outcome = store.update_campaign(change, &changed, present.updated_at, &answer).await;
            self.node.coupons.forget_open_campaigns();
            if changes::is_made(outcome?)? {
                return self.read_answer(name, change).await;
            }
        }
    }

    pub(in crate::api::services) async fn revoke_coupon(
        &self,
        caller: &Caller,
        mut request: v1::RevokeCouponRequest,
    ) -> Result<v1::Coupon, Problem> {
        if caller.organiser().is_some() {
            self.read_coupon(caller, &request.name).await?;
        }
        let request_id = std::mem::take(&mut request.request_id);
        let now = self.node.clock.now();
        let change = changes::read_request(ChangeMethod::RevokeCoupon, &request_id, &request, now)?;
        let id = names::coupon("name", &request.name)?;
        loop {
            let outcome = self.node.store.revoke_coupon(&change, id, caller.name_as_cause(None)).await?;
            if outcome == ChangeOutcome::RequestIdReused {
                return Err(Problem::request_id_reused());
            }
            let row = self.node.store.coupon(id).await?.ok_or_else(no_coupon)?;
            match row.state {
                CouponState::Reserved => return Err(CouponError::Reserved.into()),
                CouponState::Redeemed => return Err(CouponError::Used.into()),
                // A payment has had it until a moment ago.
                CouponState::Issued if outcome == ChangeOutcome::Outdated => {}
                CouponState::Issued | CouponState::Expired => return Ok(wire_coupon(&row, now)),
            }
        }
    }
}

/// Clears a `show` that the mask does not name. If it names only the show, the show's dates alone are added.
pub(super) fn drop_unnamed_scope(wanted: &mut v1::Campaign, mask: Option<&FieldMask>) {
    let names = |field| mask.is_some_and(|mask| mask.paths.iter().any(|path| path == field));
    if !names("show") {
        wanted.show.clear();
    } else if !names("performances") {
        wanted.performances.clear();
    }
}

/// The campaign after its next change, with these fields of `wanted`. If they set a `show`, the `performances` of
/// `wanted` have its dates, and are added to the present ones.
pub(in crate::api::services) fn change_fields(
    present: &CampaignRow,
    wanted: &v1::Campaign,
    fields: &[String],
    now: UnixMillis,
) -> Result<CampaignRow, Problem> {
    let shown = wire_campaign(present)?;
    let mut changed = shown.clone();
    changed.copy_fields(wanted, fields);
    let names = |name| fields.iter().any(|field| field == name);
    if names("show") && !changed.show.is_empty() {
        changed.performances.clone_from(&shown.performances);
        add_missing(&mut changed.performances, &wanted.performances);
    } else if names("performances") && is_unlimited(&changed) {
        changed.show.clear();
    }
    check_promises(&shown, &changed)?;
    let mut wrong = Violations::default();
    check_order_limit(Some(&shown), &changed, &mut wrong);
    // `EndCampaign` ends a campaign at any time, also before it has opened. That stays so if the times are not to change.
    let keeps_times = !names("open_time") && !names("end_time");
    if keeps_times {
        changed.end_time = None;
    }
    let NewCampaign { id, request_id, fingerprint, created_at, ends_at, .. } = &present.campaign;
    let checked = v1::CreateCampaignRequest {
        campaign_id: id.to_string(),
        campaign: Some(changed),
        request_id: String::new(),
    };
    let mut campaign = build_campaign(checked, (*request_id, *fingerprint), *created_at, wrong)?;
    if keeps_times {
        campaign.ends_at = *ends_at;
    }
    Ok(CampaignRow { campaign, issued: present.issued, updated_at: present.next_update_time(now) })
}

/// Whoever has a coupon keeps what it is good for.
fn check_promises(before: &v1::Campaign, after: &v1::Campaign) -> Result<(), Problem> {
    let mut wrong = Violations::default();
    if after.stock.is_some_and(|stock| stock < before.issued) {
        wrong.add(
            "campaign.stock",
            format!("must be at least {}, the number of coupons already issued", before.issued),
        );
    }
    // `performances/blue--` stands for all of an organiser.
    let has = |kept: &String, performance: &String| {
        kept == performance || (kept.ends_with("--") && performance.starts_with(kept.as_str()))
    };
    let is_kept = |performance: &String| after.performances.iter().any(|kept| has(kept, performance));
    let is_for_all = after.performances.is_empty();
    if is_unlimited(before) && !after.show.is_empty() && after.show != before.show {
        let what = "cannot limit a campaign that is valid for all performances; end it, and create another";
        wrong.add("campaign.show", what);
    } else if !is_for_all && (before.performances.is_empty() || !before.performances.iter().all(is_kept)) {
        wrong.add(
            "campaign.performances",
            "must include all current values, because issued coupons are valid for them",
        );
    }
    let is_of_organiser = |name: &String| belongs_to_organiser(name.trim_start_matches("performances/"));
    let covered_organisers = before.covers_organisers || before.performances.iter().any(is_of_organiser);
    if is_for_all && covered_organisers && !after.covers_organisers {
        let what = "must be true, because issued coupons are valid for performances of organisers";
        wrong.add("campaign.covers_organisers", what);
    }
    wrong.into_result(Reason::InvalidCampaign)
}

#[cfg(test)]
#[path = "update_tests.rs"]
mod tests;
