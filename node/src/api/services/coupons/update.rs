//! Changes campaigns while they run, and takes coupons back.

use earlybird_core::coupons::CouponError;
use earlybird_core::runtime::time::to_store;
use earlybird_persistence::{
    CampaignId, CampaignRow, ChangeOutcome, ChangeRequest, CouponState, NewCampaign, PAGE_ROWS_MAX,
    PerformanceId, UnixMillis,
};
use earlybird_proto::v1;
use prost::Message as _;
use uuid::Uuid;

use super::campaign::{new_campaign, wire_campaign};
use super::coupon::wire_coupon;
use super::organiser::{check_own_performances, confine_campaign};
use super::{no_campaign, no_coupon, see_campaign};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::changes::{self, ChangeMethod};
use crate::api::wire::time::parse_time;
use crate::api::wire::violations::Violations;
use crate::api::wire::{names, validate};

/// What the mask may name.
pub(super) const FIELDS: [&str; 12] = [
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
];

impl Api {
    pub(in crate::api::services) async fn update_campaign(
        &self,
        caller: &Caller,
        mut sent: v1::UpdateCampaignRequest,
    ) -> Result<v1::Campaign, Problem> {
        if let Some(campaign) = &sent.campaign {
            see_campaign(caller, "campaign.name", &campaign.name)?;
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
        let request = if caller.organiser().is_some() || !self.predates_organisers(id).await? {
            check_own_performances(caller, id, sent.campaign.as_ref())?;
            confined
        } else {
            sent
        };
        let change = read(&request)?;
        let fields = validate::update_mask(request.update_mask, &FIELDS)?;
        let wanted = request.campaign.unwrap_or_default();
        let apply = |present: &CampaignRow| {
            changes::check_etag(&name, &wanted.etag, &wire_campaign(present)?.etag)?;
            change_fields(present, &wanted, &fields, change.at)
        };
        self.change_campaign(&name, &change, apply).await
    }

    /// Adds a date to the caller's campaigns that name each of `covered`.
    pub(in crate::api::services) async fn extend_campaigns(
        &self,
        caller: &Caller,
        covered: &[PerformanceId],
        added: &PerformanceId,
    ) -> Result<(), Problem> {
        let (added, mut after) =
            (names::of_performance(added), caller.list_after(None).map(CampaignId::from));
        let extend = |present: &CampaignRow| {
            let mut wanted = wire_campaign(present)?;
            if !wanted.performances.is_empty() && !wanted.performances.contains(&added) {
                wanted.performances.push(added.clone());
            }
            change_fields(present, &wanted, &["performances".to_owned()], to_store(self.node.clock.now()))
        };
        loop {
            let mut page = self.node.store.list_campaigns(after.as_ref(), PAGE_ROWS_MAX).await?;
            page.retain(|row| caller.sees(row.campaign.id.as_str()));
            let Some(last) = page.last().filter(|_| !covered.is_empty()) else { return Ok(()) };
            after = Some(last.campaign.id.clone());
            for row in &page {
                let v1::Campaign { name, performances, .. } = wire_campaign(row)?;
                if !performances.contains(&added)
                    && covered.iter().all(|id| performances.contains(&names::of_performance(id)))
                {
                    let change = changes::read_request(
                        ChangeMethod::UpdateCampaign,
                        &Uuid::new_v4().to_string(),
                        &added,
                        self.node.clock.now(),
                    )?;
                    self.change_campaign(&name, &change, extend).await?;
                }
            }
        }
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
                    (ends_at, next_update_time(present, change.at));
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
            let answer = self.show_campaign(&changed).await?.encode_to_vec();
            let outcome = store.update_campaign(change, &changed, present.updated_at, &answer).await;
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

/// The campaign after its next change, with these fields of `wanted`.
pub(super) fn change_fields(
    present: &CampaignRow,
    wanted: &v1::Campaign,
    fields: &[String],
    now: UnixMillis,
) -> Result<CampaignRow, Problem> {
    let shown = wire_campaign(present)?;
    let mut changed = shown.clone();
    changed.copy_fields(wanted, fields);
    check_promises(&shown, &changed)?;
    // `EndCampaign` ends a campaign at any time, also before it has opened. That stays so if the times are not to change.
    let keeps_times = !fields.iter().any(|field| field == "open_time" || field == "end_time");
    if keeps_times {
        changed.end_time = None;
    }
    let NewCampaign { id, request_id, fingerprint, created_at, ends_at, .. } = &present.campaign;
    let checked = v1::CreateCampaignRequest {
        campaign_id: id.to_string(),
        campaign: Some(changed),
        request_id: String::new(),
    };
    let mut campaign = new_campaign(checked, (*request_id, *fingerprint), *created_at)?;
    if keeps_times {
        campaign.ends_at = *ends_at;
    }
    Ok(CampaignRow { campaign, issued: present.issued, updated_at: next_update_time(present, now) })
}

/// The time of the last change is the etag, so it grows even if the clock does not.
fn next_update_time(present: &CampaignRow, now: UnixMillis) -> UnixMillis {
    now.max(UnixMillis(present.updated_at.0 + 1))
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
    if !is_for_all && (before.performances.is_empty() || !before.performances.iter().all(is_kept)) {
        wrong.add(
            "campaign.performances",
            "must include all current values, because issued coupons are valid for them",
        );
    }
    wrong.into_result(Reason::InvalidCampaign)
}

#[cfg(test)]
#[path = "update_tests.rs"]
mod tests;
