//! Prepares the rows of coupons that a batch issues or changes.

use std::collections::HashMap;

use serde_json::json;

use crate::base::error::StoreError;
use crate::base::ids::CouponId;
use crate::base::requests::RequestId;
use crate::coupons::issue::Verdict;
use crate::coupons::{CouponRow, CouponState, ISSUE_MAX, IssueBatch, IssueOutcome, IssueWish};
use crate::journal::coupon_changes::CouponPlan;

/// The coupon that a wish becomes.
pub(crate) fn issued(
    batch: &IssueBatch,
    returns_on_refund: bool,
    wish: &IssueWish,
    id: CouponId,
) -> CouponRow {
    CouponRow {
        id,
        campaign: batch.campaign.clone(),
        member: wish.member.clone(),
        request: wish.request,
        state: CouponState::Issued,
        returns_on_refund,
        issued_at: batch.now,
        expires_at: wish.expires_at,
        reserved_for: None,
        reserved_at: None,
        order: None,
    }
}

pub(crate) fn check_batch(batch: &IssueBatch) -> Result<(), StoreError> {
    let (count, max) = (batch.wishes.len(), ISSUE_MAX);
    let numbers = batch.wishes.iter().map(|wish| wish.expires_at.0).chain([batch.now.0]);
    let what = if count > max {
        format!("{count} coupons, the most is {max}")
    } else if numbers.into_iter().any(|number| i64::try_from(number).is_err()) {
        "a time is over i64::MAX".to_owned()
    } else {
        return Ok(());
    };
    Err(StoreError::Invalid { what })
}

/// The wishes that are granted, as the statement takes them; none if there are none.
pub(crate) fn granted(batch: &IssueBatch, verdicts: &[Verdict]) -> Option<String> {
    let row = |wish: &IssueWish| {
        json!([
            wish.member.as_str(),
            wish.occasion,
            wish.request.map(|(request, _)| hexadecimal(request)),
            wish.request.map(|(_, fingerprint)| fingerprint.0.cast_signed()),
            wish.expires_at.0,
            wish.by,
        ])
    };
    let granted = batch.wishes.iter().zip(verdicts).filter(|(_, verdict)| **verdict == Verdict::Issue);
    let rows: Vec<serde_json::Value> = granted.map(|(wish, _)| row(wish)).collect();
    (!rows.is_empty()).then(|| serde_json::Value::from(rows).to_string())
}

/// The requests that got the coupon of another request, as the statement takes them; none if there are none.
pub(crate) fn reusing_claims(batch: &IssueBatch, outcomes: &[IssueOutcome]) -> Option<String> {
    let row = |(wish, outcome): (&IssueWish, &IssueOutcome)| match (wish.request, outcome) {
        (Some((request, fingerprint)), IssueOutcome::Repeated(coupon)) if coupon.request != wish.request => {
            Some(json!([hexadecimal(request), fingerprint.0.cast_signed(), coupon.id.0, coupon.expires_at.0]))
        }
        _ => None,
    };
    let rows: Vec<serde_json::Value> = batch.wishes.iter().zip(outcomes).filter_map(row).collect();
    (!rows.is_empty()).then(|| serde_json::Value::from(rows).to_string())
}

/// Changes as the group commit takes them.
pub(crate) fn changes(plans: &[CouponPlan<'_>]) -> String {
    let row = |plan: &CouponPlan<'_>| {
        let CouponPlan { coupon, before, returns_on_refund, after, valid_until } = plan;
        json!([
            coupon.0,
            before.hold.map(|(performance, _)| performance.as_str()),
            before.hold.map(|(_, hold)| hold.0),
            before.order.map(|order| order.0),
            before.is_redeemed,
            returns_on_refund,
            after.state(),
            after.hold.map(|(performance, _)| performance.as_str()),
            after.hold.map(|(_, hold)| hold.0),
            after.order.map(|order| order.0),
            valid_until.0,
        ])
    };
    serde_json::Value::from_iter(plans.iter().map(row)).to_string()
}

/// A request id in hexadecimal digits: JSON has no bytes.
pub(crate) fn hexadecimal(RequestId(bytes): RequestId) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// The outcome of each wish. `ids` holds the coupons that were inserted.
pub(crate) fn outcomes(
    batch: &IssueBatch,
    returns_on_refund: bool,
    verdicts: Vec<Verdict>,
    ids: &HashMap<(String, String), CouponId>,
) -> Vec<IssueOutcome> {
    let mut told: Vec<IssueOutcome> = Vec::with_capacity(verdicts.len());
    for (wish, verdict) in batch.wishes.iter().zip(verdicts) {
        let outcome = match verdict {
            Verdict::Done(outcome) => outcome,
            Verdict::As(place) => match &told[place] {
                IssueOutcome::Issued(row) => IssueOutcome::Repeated(row.clone()),
                other => other.clone(),
            },
            Verdict::Issue => {
                let key = (wish.member.as_str().to_owned(), wish.occasion.to_string());
                // The insert skips a coupon whose request id a concurrent transaction has used for another campaign.
                ids.get(&key).map_or(IssueOutcome::RequestIdReused, |id| {
                    IssueOutcome::Issued(Box::new(issued(batch, returns_on_refund, wish, *id)))
                })
            }
        };
        told.push(outcome);
    }
    told
}
