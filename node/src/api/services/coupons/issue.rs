//! Issues coupons to members, and lets members claim them.

use std::collections::HashSet;
use std::time::Duration;

use earlybird_core::coupons::{AUDIENCE_EVERYONE, AUDIENCE_GRADE, AUDIENCE_MEMBERS, ClaimKind, IssueError};
use earlybird_core::jobs::Arguments;
use earlybird_core::members::stored_buyer_id;
use earlybird_core::runtime::time::from_store;
use earlybird_persistence::{BuyerId, CampaignId, CouponRow};
use earlybird_proto::names::organiser_prefix;
use earlybird_proto::v1::{self, issue_coupons_request::Audience};

use super::{CouponMethod, hash_request, no_campaign, see_campaign, wire_coupon};
use crate::api::Api;
use crate::api::auth::{Caller, Role};
use crate::api::errors::{Problem, Reason};
use crate::api::services::jobs::wire_job;
use crate::api::wire::{names, validate};

/// Most members in one request.
const MEMBERS_NAMED_MAX: usize = 10_000;
/// Coupon jobs of one organiser that have not ended. All jobs share one queue, so more would delay the refunds of a cancelled performance.
const OPEN_JOBS_PER_ORGANISER_MAX: u64 = 4;
const KIND: &str = "issue-coupons";

impl Api {
    pub(in crate::api::services) async fn issue_coupon(
        &self,
        caller: &Caller,
        mut request: v1::IssueCouponRequest,
    ) -> Result<v1::Coupon, Problem> {
        see_campaign(caller, "campaign", &request.campaign)?;
        let request_id = validate::stored_request_id(&std::mem::take(&mut request.request_id))?;
        let stamp = (request_id, hash_request(CouponMethod::IssueCoupon, &request));
        let (campaign, member) = check_receiver(&request.campaign, request.member_id)?;
        let by = caller.name_as_cause(Some(member.as_str()));
        self.await_coupon(self.node.coupons.claim_coupon(campaign, member, stamp, by, ClaimKind::Granted))
            .await
    }

    pub(in crate::api::services) async fn claim_coupon(
        &self,
        caller: &Caller,
        mut request: v1::ClaimCouponRequest,
    ) -> Result<v1::Coupon, Problem> {
        let has_code = !request.promo_code.is_empty();
        // A cashier types the promo code for the customer at the counter.
        if !has_code || caller.require_role(Role::Cashier).is_err() {
            caller.may_act_for(&request.member_id)?;
        }
        if !has_code {
            see_campaign(caller, "campaign", &request.campaign)?;
        }
        let request_id = validate::stored_request_id(&std::mem::take(&mut request.request_id))?;
        let stamp = (request_id, hash_request(CouponMethod::ClaimCoupon, &request));
        if !request.promo_code.is_empty() {
            let member = validate::member(request.member_id.clone())?;
            // The code may have moved since the first attempt, so a retry goes to the campaign that has answered it (I8).
            let earlier = self.node.store.campaign_of_claim(request_id);
            let earlier = tokio::time::timeout(self.config.request_timeout, earlier).await;
            let campaign = match earlier.map_err(|_| IssueError::Unavailable)?? {
                Some(campaign) if caller.sees(campaign.as_str()) => campaign,
                _ => self.find_promo_campaign(caller, &member, &request).await?,
            };
            let by = caller.name_as_cause(Some(member.as_str()));
            return self
                .await_coupon(self.node.coupons.claim_coupon(campaign, member, stamp, by, ClaimKind::Typed))
                .await;
        }
        let (campaign, member) = check_receiver(&request.campaign, request.member_id)?;
        let by = caller.name_as_cause(Some(member.as_str()));
        self.await_coupon(self.node.coupons.claim_coupon(campaign, member, stamp, by, ClaimKind::Named)).await
    }

    async fn await_coupon(
        &self,
        issue: impl Future<Output = Result<CouponRow, IssueError>>,
    ) -> Result<v1::Coupon, Problem> {
        // After a time-out the coupon may be issued all the same. The same request sent again gets the outcome.
        let issued = tokio::time::timeout(self.config.request_timeout, issue)
            .await
            .unwrap_or(Err(IssueError::Unavailable));
        // A retry gets the first answer, in which the coupon had not expired.
        let coupon = issued?;
        Ok(wire_coupon(&coupon, from_store(coupon.issued_at)))
    }

    pub(in crate::api::services) async fn issue_coupons(
        &self,
        caller: &Caller,
        mut request: v1::IssueCouponsRequest,
    ) -> Result<v1::Job, Problem> {
        see_campaign(caller, "campaign", &request.campaign)?;
        let request_id = validate::stored_request_id(&std::mem::take(&mut request.request_id))?;
        let fingerprint = hash_request(CouponMethod::IssueCoupons, &request);
        let campaign = CampaignId::from(names::campaign("campaign", &request.campaign)?);
        let (audience, whom) = match request.audience {
            Some(Audience::Members(list)) => (AUDIENCE_MEMBERS, member_lines(&list.member_ids)?),
            Some(Audience::Grade(grade)) => {
                let grade =
                    validate::grade(grade)?.ok_or_else(|| Problem::invalid_field("grade", "required"))?;
                (AUDIENCE_GRADE, grade.0.into_string())
            }
            Some(Audience::Everyone(true)) => (AUDIENCE_EVERYONE, "true".to_owned()),
            Some(Audience::Everyone(false)) => {
                return Err(Problem::invalid_field("everyone", "must be true"));
            }
            None => return Err(Problem::invalid_field("audience", "required: members, grade or everyone")),
        };
        self.node.coupons.terms(&campaign).await?.ok_or_else(no_campaign)?;
        if let Some(organiser) = caller.organiser() {
            let jobs = &self.node.jobs;
            let open = jobs.count_open_jobs(KIND, "campaign", &organiser_prefix(organiser)).await?;
            if open >= OPEN_JOBS_PER_ORGANISER_MAX && !jobs.has_started(KIND, request_id).await? {
                let what = format!(
                    "{OPEN_JOBS_PER_ORGANISER_MAX} jobs of this organiser are issuing coupons; wait for one to end"
                );
                return Err(Problem::new(Reason::Overloaded, what).retry_after(Duration::from_secs(1)));
            }
        }
        let arguments: Arguments =
            [("campaign".to_owned(), campaign.to_string()), (audience.to_owned(), whom)].into();
        Ok(wire_job(&self.node.jobs.start(KIND, &arguments, (request_id, fingerprint)).await?))
    }
}

/// Checks the campaign of a coupon and the member who gets it.
fn check_receiver(campaign: &str, member: String) -> Result<(CampaignId, BuyerId), Problem> {
    Ok((names::campaign("campaign", campaign)?.into(), validate::member(member)?))
}

/// The members as the job's argument: one on each line, since no id contains a line feed.
fn member_lines(members: &[String]) -> Result<String, Problem> {
    if members.is_empty() || members.len() > MEMBERS_NAMED_MAX {
        let what = format!("has {} entries, 1 to {MEMBERS_NAMED_MAX} are accepted", members.len());
        return Err(Problem::invalid_field("members.member_ids", what));
    }
    let mut seen = HashSet::with_capacity(members.len());
    for (index, member) in members.iter().enumerate() {
        let wrong = |what: String| {
            Problem::invalid_field("members.member_ids", format!("number {}: {what}", index + 1))
        };
        validate::buyer_form(member).map_err(wrong)?;
        if !seen.insert(stored_buyer_id(member)) {
            return Err(wrong("is named twice".to_owned()));
        }
    }
    Ok(members.iter().map(stored_buyer_id).collect::<Vec<_>>().join("\n"))
}
