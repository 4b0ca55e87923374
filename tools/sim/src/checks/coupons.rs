//! A coupon serves at most one order, campaigns keep their limits, and refusals about either are true (I14).

use std::collections::BTreeMap;

use earlybird_persistence::{CouponRow, CouponState, JobState};
use earlybird_proto::v1::issue_coupons_request::Audience;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::refund::Reason as Cause;
use earlybird_proto::{Reason, names, v1};

use super::allowances::Allowances;
use super::evidence::names_buyer;
use super::records::Records;
use super::refusals::is_of_coupon_or_code;
use crate::describe::describe_attempt;
use crate::methods::Request;
use crate::model::orders::Purchase;
use crate::model::prices::Checkout;
use crate::model::{SaleModel, to_time};
use crate::sale::fold_code;
use crate::told::{Attempt, Call, Failure};
use crate::world::DAY_MS;

pub(super) fn check_coupons(records: &Records<'_>, allowances: &Allowances) -> Vec<String> {
    if records.sale().campaigns.is_empty() {
        return Vec::new();
    }
    let mut violations =
        Vec::from_iter(records.walk_commits().find_map(|states| check_uses(records, &states)));
    violations.extend(records.sale().campaigns.iter().filter_map(|campaign| check_stock(records, campaign)));
    violations.extend(
        records.outside.coupons.iter().filter_map(|(name, row)| check_last_state(records, name, row)),
    );
    if !records.sale().may_lose_commits {
        let judged = records
            .attempts()
            .filter(|(call, _)| !records.outside.erased.iter().any(|buyer| names_buyer(call, buyer)));
        let judge = CouponJudge { records, allowances };
        violations.extend(judged.filter_map(|(call, attempt)| {
            Some(format!("I14: {}: {}", judge.find_fault(call, attempt)?, describe_attempt(call, attempt)))
        }));
    }
    violations
}

/// Whether the order keeps its coupon. None where the documentation leaves it open.
fn keeps_coupon(state: &SaleModel, order: &Purchase) -> Option<bool> {
    let causes = || order.wire.refunds.iter().map(v1::Refund::reason);
    match order.wire.state() {
        State::Declined => Some(false),
        State::Refunding | State::Refunded if order.wire.pay_time.is_none() => Some(false),
        State::Refunded
            if order.campaign.as_ref()?.returns_on_refund
                || causes().next_back() == Some(Cause::PerformanceCancelled) =>
        {
            Some(false)
        }
        State::Refunded
            if state.cancelled_at.is_some() || causes().any(|cause| cause == Cause::DepositReverted) =>
        {
            None
        }
        _ => Some(true),
    }
}

fn list_uses<'m>(states: &[&'m SaleModel]) -> impl Iterator<Item = (&'m Purchase, Option<bool>)> {
    let with_coupon = |&state: &&'m SaleModel| {
        state
            .orders
            .values()
            .filter(|order| !order.wire.coupon.is_empty())
            .map(move |order| (&**order, keeps_coupon(state, order)))
    };
    states.iter().flat_map(with_coupon)
}

fn check_uses(records: &Records<'_>, states: &[&SaleModel]) -> Option<String> {
    let (mut users, mut counts) = (BTreeMap::new(), BTreeMap::new());
    for (order, _) in list_uses(states).filter(|(_, keeps)| *keeps == Some(true)) {
        let v1::Order { name, coupon, buyer_id, .. } = &order.wire;
        // A failover can lose a coupon or its reservation, and keep the order that follows.
        if records.sale().may_lose_commits {
            return None;
        }
        if let Some(other) = users.insert(coupon, name) {
            return Some(format!("I14: {coupon} serves both {other} and {name}"));
        }
        if records
            .outside
            .coupons
            .get(coupon)
            .is_none_or(|row| row.member.as_str() != buyer_id && !records.outside.is_erased(buyer_id))
        {
            return Some(format!("I14: {name} uses {coupon}, which is not its buyer's"));
        }
        let campaign = order.campaign.as_ref()?;
        let count = counts.entry(&campaign.name).and_modify(|count| *count += 1).or_insert(1);
        if campaign.orders_max > 0 && *count > campaign.orders_max {
            return Some(format!(
                "I14: {} has more than {} orders with {name}",
                campaign.name, campaign.orders_max
            ));
        }
    }
    None
}

/// The campaign as it was created, and the fields of each update that was sent.
fn list_versions<'r>(
    records: &'r Records<'_>,
    campaign: &'r v1::Campaign,
) -> impl Iterator<Item = &'r v1::Campaign> + Clone {
    let updates = records.told.calls.iter().filter_map(|call| {
        if let Request::UpdateCampaign(sent) = &*call.request { sent.campaign.as_ref() } else { None }
    });
    updates.filter(|update| update.name == campaign.name).chain([campaign])
}

fn list_issued<'r>(
    records: &'r Records<'_>,
    campaign: &'r v1::Campaign,
) -> impl Iterator<Item = &'r CouponRow> + Clone {
    records.outside.coupons.values().filter(|row| names::of_campaign(&row.campaign) == campaign.name)
}

fn find_birth_date<'r>(records: &'r Records<'_>, member: &str) -> Option<&'r str> {
    let imports = records.told.calls.iter().filter_map(|call| {
        if let Request::ImportMembers(sent) = &*call.request { Some(&sent.members) } else { None }
    });
    imports.flatten().find(|known| known.member_id == member).map(|known| &*known.birth_date)
}

fn check_stock(records: &Records<'_>, campaign: &v1::Campaign) -> Option<String> {
    let (issued, versions) = (list_issued(records, campaign), list_versions(records, campaign));
    if versions
        .clone()
        .all(|version| version.stock.is_some_and(|stock| issued.clone().count() as u64 > stock))
    {
        return Some(format!("I14: {} has issued more than its stock", campaign.name));
    }
    let per_member_max = versions.map(|version| version.per_member_max).max()?.max(1) as usize;
    issued.clone().filter(|row| !records.outside.is_erased(row.member.as_str())).find_map(|row| {
        let has_too_many = issued.clone().filter(|other| other.member == row.member).count() > per_member_max;
        let has_birthday = find_birth_date(records, row.member.as_str())
            .is_some_and(|date| date.ends_with("-01-15") || date.ends_with("-01-16"));
        (has_too_many || campaign.birthday && !has_birthday)
            .then(|| format!("I14: {} must not have coupon {} of {}", row.member, row.id, campaign.name))
    })
}

/// A coupon is used or reserved exactly while an order keeps it. A payment with an unknown outcome may leave a reservation behind.
fn check_last_state(records: &Records<'_>, name: &str, row: &CouponRow) -> Option<String> {
    let states: Vec<_> = records.journals.iter().map(|journal| journal.last_state()).collect();
    let uses: Vec<_> = list_uses(&states).filter(|(order, _)| order.wire.coupon == name).collect();
    if records.sale().may_lose_commits || uses.iter().any(|(_, keeps)| keeps.is_none()) {
        return None;
    }
    let is_named = |call: &&Call| Checkout::of_request(&call.request).is_some_and(|sent| sent.coupon == name);
    let is_unclear = records
        .told
        .calls
        .iter()
        .filter(is_named)
        .flat_map(|call| &call.attempts)
        .any(|attempt| attempt.outcome.needs_retry());
    let order = row
        .order
        .as_ref()
        .map(|(performance, order)| names::of_order(&names::of_performance(performance), order));
    let is_right = match uses.iter().find(|(_, keeps)| *keeps == Some(true)) {
        Some((user, _)) => {
            order.as_ref() == Some(&user.wire.name)
                && row.state == if user.is_paying() { CouponState::Reserved } else { CouponState::Redeemed }
        }
        None => {
            order.is_none()
                && (row.state != CouponState::Reserved || is_unclear || records.sale().profile.has_faults)
                && row.state != CouponState::Redeemed
        }
    };
    (!is_right).then(|| {
        format!(
            "I14: {name} ends as {:?} with the order {order:?}, which its orders do not explain",
            row.state
        )
    })
}

/// A job that has succeeded has served its members, and a birthday brings its coupon.
pub(super) fn find_owed_coupon(records: &Records<'_>) -> Option<String> {
    let sale = records.sale();
    let is_unlimited = |campaign: &&v1::Campaign| {
        let is_ended =
            records.told.calls.iter().any(
                |call| matches!(&*call.request, Request::EndCampaign(sent) if sent.name == campaign.name),
            );
        let has_times =
            campaign.open_time.is_some() || campaign.end_time.is_some() || campaign.valid_until.is_some();
        !is_ended
            && !has_times
            && list_versions(records, campaign).all(|version| version.stock.is_none())
            && !sale.may_lose_commits
    };
    sale.campaigns.iter().filter(is_unlimited).find_map(|campaign| {
        let has_next_day_begun =
            records.journals[0].last_state().began_at.is_some_and(|began| records.now > began + DAY_MS);
        let has_birthday = |member: &str| {
            campaign.birthday
                && has_next_day_begun
                && find_birth_date(records, member).is_some_and(|date| date.ends_with("-01-16"))
        };
        let is_served = |member: &String| {
            records.told.calls.iter().any(|call| {
                let Request::IssueCoupons(sent) = &*call.request else { return false };
                let job = call.first_reply().and_then(Attempt::reply::<v1::Job>).map(|job| job.name);
                let has_succeeded = records
                    .jobs
                    .iter()
                    .any(|row| row.state == JobState::Succeeded && Some(names::of_job(&row.job.id)) == job);
                has_succeeded
                    && sent.campaign == campaign.name
                    && match &sent.audience {
                        Some(Audience::Members(list)) => list.member_ids.contains(member),
                        Some(Audience::Grade(grade)) => sale.grades[member] == *grade,
                        _ => true,
                    }
            })
        };
        let mut owed = sale.grades.keys().filter(|member| {
            !records.outside.is_erased(member) && (has_birthday(member) || is_served(member))
        });
        let member =
            owed.find(|member| list_issued(records, campaign).all(|row| row.member.as_str() != *member))?;
        Some(format!("progress: {member} never gets a coupon of {}", campaign.name))
    })
}

struct CouponJudge<'a> {
    records: &'a Records<'a>,
    allowances: &'a Allowances,
}

impl CouponJudge<'_> {
    fn find_fault(&self, call: &Call, attempt: &Attempt) -> Option<&'static str> {
        let (sale, coupons) = (self.records.sale(), &self.records.outside.coupons);
        let find_campaign = |name: &str| sale.campaigns.iter().find(|campaign| campaign.name == name);
        match &*call.request {
            Request::ClaimCoupon(sent) if sent.promo_code.is_empty() => {
                self.judge_issue(call, attempt, find_campaign(&sent.campaign)?, &sent.member_id)
            }
            Request::ClaimCoupon(sent) => {
                let is_for = |campaign: &v1::Campaign| {
                    campaign.performances.is_empty() || campaign.performances.contains(&sent.performance)
                };
                match sale.campaigns.iter().find(|campaign| {
                    fold_code(&campaign.promo_code) == fold_code(&sent.promo_code) && is_for(campaign)
                }) {
                    Some(campaign) => self.judge_issue(call, attempt, campaign, &sent.member_id),
                    None => attempt.is_replied().then_some("a wrong promo code is accepted"),
                }
            }
            Request::IssueCoupon(sent) => {
                self.judge_issue(call, attempt, find_campaign(&sent.campaign)?, &sent.member_id)
            }
            Request::RevokeCoupon(sent) => {
                let is_kept = coupons.get(&sent.name).is_none_or(|row| row.state != CouponState::Expired);
                (attempt.is_replied() && is_kept).then_some("a revoked coupon is not expired")
            }
            Request::ListCoupons(sent) => {
                let listed = attempt.reply::<v1::ListCouponsResponse>()?.coupons;
                let earliest = *self.allowances.find_clock_span(attempt).start();
                let is_listed = |name: &String| listed.iter().any(|coupon| coupon.name == *name);
                let own = || coupons.iter().filter(|(_, row)| row.member.as_str() == sent.member_id);
                let is_calm =
                    self.allowances.is_calm(attempt.sent.ms.saturating_sub(1_000), attempt.ended.ms);
                let lacks_one = own()
                    .any(|(name, row)| is_calm && row.issued_at.0 + 1_000 < earliest && !is_listed(name));
                let is_wrong = |coupon: &v1::Coupon| {
                    let is_over = coupon.state() == v1::coupon::State::Issued
                        && to_time(coupon.expire_time) < Some(earliest);
                    is_over || own().all(|(name, _)| *name != coupon.name)
                };
                (lacks_one || listed.iter().any(is_wrong)).then_some("the list of coupons is wrong")
            }
            Request::GetCampaign(sent) => {
                let (told, campaign) = (attempt.reply::<v1::Campaign>()?, find_campaign(&sent.name)?);
                let is_sent = list_versions(self.records, campaign).any(|version| {
                    (version.stock, version.per_member_max) == (told.stock, told.per_member_max)
                });
                let v1::Campaign {
                    stock,
                    per_member_max,
                    end_time,
                    issued,
                    orders,
                    create_time,
                    update_time,
                    etag,
                    ..
                } = told.clone();
                let expected = v1::Campaign {
                    open_time: campaign.open_time.or(create_time),
                    stock,
                    per_member_max,
                    end_time,
                    issued,
                    orders,
                    create_time,
                    update_time,
                    etag,
                    ..campaign.clone()
                };
                (!is_sent || expected != told || issued > list_issued(self.records, campaign).count() as u64)
                    .then_some("the campaign is not as it was sent")
            }
            request => {
                let sent = Checkout::of_request(request).filter(|sent| !sent.coupon.is_empty())?;
                self.judge_use(call, attempt, &sent, coupons.get(sent.coupon)?)
            }
        }
    }

    /// Each reason against the issue, with whether it may apply and whether it must.
    fn judge_issue(
        &self,
        call: &Call,
        attempt: &Attempt,
        campaign: &v1::Campaign,
        member: &str,
    ) -> Option<&'static str> {
        let (records, claim) =
            (self.records, if let Request::ClaimCoupon(sent) = &*call.request { Some(sent) } else { None });
        let (issued, versions) = (list_issued(records, campaign), list_versions(records, campaign));
        let grade = records.outside.find_grade(member, "", "");
        let is_for_member = campaign.claimable
            && (campaign.claim_grades.is_empty() || campaign.claim_grades.contains(&grade));
        let is_unclaimable = claim.is_some_and(|sent| {
            !is_for_member || sent.promo_code.is_empty() != campaign.promo_code.is_empty()
        });
        let is_ended_by_hand =
            records.told.calls.iter().any(
                |call| matches!(&*call.request, Request::EndCampaign(sent) if sent.name == campaign.name),
            );
        let ends_at = [campaign.end_time, campaign.valid_until]
            .into_iter()
            .filter_map(to_time)
            .min()
            .unwrap_or(u64::MAX);
        if let Some(coupon) = attempt.reply::<v1::Coupon>() {
            let row = records.outside.coupons.get(&coupon.name);
            let issued_at = to_time(coupon.create_time)?;
            let expires_at =
                to_time(campaign.valid_until).unwrap_or(issued_at + u64::from(campaign.valid_days) * DAY_MS);
            let is_stored = row
                .is_some_and(|row| (row.member.as_str(), row.issued_at.0) == (member, issued_at))
                && coupon.campaign == campaign.name;
            let is_in_time =
                to_time(campaign.open_time) <= Some(issued_at) && (issued_at < ends_at || is_ended_by_hand);
            let is_reused = claim.is_some_and(|sent| !sent.promo_code.is_empty());
            let has_date = is_reused
                || to_time(coupon.expire_time).is_some_and(|told| told.abs_diff(expires_at) <= 3_000);
            return (!is_stored || !is_in_time || !has_date || is_unclaimable && !is_reused)
                .then_some("a coupon is lost, or issued against the campaign's terms");
        }
        let (failure, span) = (
            attempt.refusal().filter(|failure| !failure.is_temporary())?,
            self.allowances.find_clock_span(attempt),
        );
        let is_true = match failure.reason {
            Reason::CampaignNotClaimable => is_unclaimable,
            Reason::CampaignNotOpen => to_time(campaign.open_time) > Some(*span.start()),
            Reason::CampaignEnded => is_ended_by_hand || ends_at <= *span.end(),
            Reason::CampaignOutOfStock => {
                self.may_be_full(campaign, attempt)
                    || versions
                        .filter_map(|version| version.stock)
                        .any(|stock| issued.clone().count() as u64 >= stock)
            }
            Reason::LimitReached => versions.clone().any(|version| {
                issued.clone().filter(|row| row.member.as_str() == member).count()
                    >= version.per_member_max as usize
            }),
            _ => false,
        };
        (!is_true).then_some("the refusal is untrue")
    }

    /// Whether so many coupons of the campaign were sent with payments that it may have `orders_max` orders.
    fn may_be_full(&self, campaign: &v1::Campaign, attempt: &Attempt) -> bool {
        let used = list_issued(self.records, campaign)
            .filter(|row| self.list_payments(&names::of_coupon(row.id), attempt).next().is_some());
        campaign.orders_max > 0 && used.count() >= campaign.orders_max as usize
    }

    /// The calls that may have paid with the coupon by the end of an attempt.
    fn list_payments(&self, coupon: &str, attempt: &Attempt) -> impl Iterator<Item = &Call> {
        let pays = move |call: &Call| {
            Checkout::of_request(&call.request)
                .is_some_and(|sent| sent.coupon == coupon && sent.amount_minor.is_some())
        };
        self.records.told.calls.iter().filter(move |call| call.first_sent < attempt.ended && pays(call))
    }

    fn judge_use(
        &self,
        call: &Call,
        attempt: &Attempt,
        sent: &Checkout<'_>,
        row: &CouponRow,
    ) -> Option<&'static str> {
        let (campaign, span) =
            (self.records.outside.find_campaign(sent.coupon)?, self.allowances.find_clock_span(attempt));
        let revocations = self.records.told.calls.iter().filter(
            |call| matches!(&*call.request, Request::RevokeCoupon(revoked) if revoked.name == sent.coupon),
        );
        let first_expiry = to_time(campaign.valid_until)
            .unwrap_or(row.issued_at.0 + u64::from(campaign.valid_days) * DAY_MS - 3_000);
        if attempt.is_acknowledged() && attempt.sent == call.first_sent {
            let is_revoked =
                revocations.filter_map(Call::first_reply).any(|revocation| revocation.ended < attempt.sent);
            let is_outside_dates = row.expires_at.0.max(first_expiry + 3_000) < *span.start()
                || to_time(campaign.valid_from) > Some(*span.end());
            return (is_revoked || is_outside_dates).then_some("a revoked or invalid coupon is accepted");
        }
        let failure: &Failure = attempt.refusal().filter(|failure| is_of_coupon_or_code(failure))?;
        let is_true = match failure.reason {
            Reason::CouponNotOwner => row.member.as_str() != sent.buyer,
            Reason::CouponUsed | Reason::CouponReserved => self
                .list_payments(sent.coupon, attempt)
                .any(|other| other.first_sent != call.first_sent || other.attempts.len() > 1),
            Reason::CouponExpired => first_expiry <= *span.end() || revocations.clone().next().is_some(),
            Reason::CouponNotYetValid => to_time(campaign.valid_from) > Some(*span.start()),
            Reason::CampaignOutOfStock => self.may_be_full(campaign, attempt),
            Reason::CouponNotFound => false,
            _ => true,
        };
        (!is_true).then_some("the refusal is untrue")
    }
}
