//! Counts seats and coupons by the payer's mailbox. The engine and the campaigns count them only for each buyer id.

use std::collections::{BTreeMap, BTreeSet};

use earlybird_core::contacts::{PayerShare, ShareClaim};
use earlybird_core::coupons::{ClaimableBy, decode_terms};
use earlybird_engine::{HoldId, Millis, State};
use earlybird_persistence::{
    CouponId, CouponRow, CouponState, OrderContactFilter, OrderContactKey, OrderContactRow, PAGE_ROWS_MAX,
};
use earlybird_proto::v1;

use super::find::find_holder_of_hold;
use super::set::find_unpaid_deadline;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::names;

const CLAIM_LASTS: Millis = Millis(10_000);
/// Each costs a read of its buyer's coupons.
const COUPON_CHECKOUTS_MAX: usize = 200;

/// The use of one limit by a mailbox.
struct Tally<'r> {
    limit: &'static str,
    max: usize,
    /// The part that this payment needs.
    wanted: usize,
    others: Vec<OtherUse<'r>>,
}

/// The part of a limit that another purchase has.
struct OtherUse<'r> {
    part: usize,
    checkout: Option<&'r OrderContactRow>,
    /// Whether its payment has not ended.
    is_open: bool,
}

impl Tally<'_> {
    fn fits_without(&self, is_ignored: impl Fn(&OtherUse<'_>) -> bool) -> bool {
        let used: usize = self.others.iter().filter(|other| !is_ignored(other)).map(|other| other.part).sum();
        used == 0 || used + self.wanted <= self.max
    }

    fn refuse(&self) -> Problem {
        let description =
            format!("the orders of the payer's mailbox would exceed {}, which is {}", self.limit, self.max);
        let problem = Problem::limit_reached(self.limit, description).with_fact("max", self.max.to_string());
        if self.fits_without(|other| other.is_open) {
            problem.with_fact("open_payments", "true")
        } else {
            problem
        }
    }
}

impl Api {
    pub(in crate::api::services) async fn claim_share(
        &self,
        caller: &Caller,
        request: v1::ClaimShareRequest,
    ) -> Result<v1::ClaimShareResponse, Problem> {
        let (id, hold) = names::hold("name", &request.name)?;
        let coupon =
            (!request.coupon.is_empty()).then(|| names::coupon("coupon", &request.coupon)).transpose()?;
        let (shard, visitor) =
            (self.find_visible_shard(caller, id).await?, self.check_visitor(request.visitor).await?);
        find_unpaid_deadline(self, &shard, hold).await?;
        let own = self
            .node
            .store
            .order_contacts(OrderContactFilter::Keys(&[find_holder_of_hold(&shard, hold)?.key]), 1)
            .await?
            .pop();
        let Some(OrderContactRow { key, contact, payer: Some(payer), .. }) = own else {
            return Ok(v1::ClaimShareResponse {});
        };

        let mut share = self.node.contacts.lock_share(&payer, &contact.email).await?;
        share.claims.retain(|claim| claim.key != key && self.node.clock.now() < claim.until);
        let tallies = [
            shard.read_state(|state| count_seats(state, &share, &key)),
            self.count_coupons(&share, coupon).await?,
        ];
        let is_owner = share.is_verified && visitor.account_ids.contains(&payer.id);
        let may_disown = |other: &OtherUse<'_>| {
            is_owner && other.checkout.is_some_and(|row| !share.is_paid_by_account(row))
        };
        if let Some(tally) = tallies.iter().flatten().find(|tally| !tally.fits_without(may_disown)) {
            return Err(tally.refuse());
        }
        for tally in tallies.into_iter().flatten() {
            if tally.fits_without(|_| false) {
                continue;
            }
            if !request.disown_guest_orders {
                return Err(tally.refuse().with_fact("guest_orders", "true"));
            }
            for other in &tally.others {
                if let Some(row) = other.checkout.filter(|_| may_disown(other)) {
                    self.node.store.disown_order_contact(&row.key).await?;
                }
            }
        }
        share.claims.push(ShareClaim { key, coupon, until: self.node.clock.now().plus(CLAIM_LASTS) });
        Ok(v1::ClaimShareResponse {})
    }

    /// None for a coupon that only staff can issue.
    async fn count_coupons<'r>(
        &self,
        share: &'r PayerShare,
        coupon: Option<CouponId>,
    ) -> Result<Option<Tally<'r>>, Problem> {
        let store = &self.node.store;
        let Some(id) = coupon else { return Ok(None) };
        let Some(coupon) = store.coupon(id).await? else { return Ok(None) };
        let Some(stored) = store.campaign(&coupon.campaign).await? else { return Ok(None) };
        let is_claimable = decode_terms(&stored)?.claimable_by != ClaimableBy::Nobody;
        let Some(max) = stored.campaign.per_member_max.filter(|_| is_claimable) else { return Ok(None) };
        let checkouts = &share.checkouts[..share.checkouts.len().min(COUPON_CHECKOUTS_MAX)];
        let mut others = Vec::new();
        for buyer in
            checkouts.iter().map(|row| &row.key.buyer).chain(&share.account_ids).collect::<BTreeSet<_>>()
        {
            for other in store.list_coupons(buyer, None, PAGE_ROWS_MAX).await? {
                let checkout = checkouts.iter().find(|row| is_used_at(share, &other, &row.key));
                let is_counted = checkout.is_some() || is_spent(&other) && share.account_ids.contains(buyer);
                others.extend((is_counted && other.id != id && other.campaign == coupon.campaign).then_some(
                    OtherUse { part: 1, checkout, is_open: other.state != CouponState::Redeemed },
                ));
            }
        }
        Ok(Some(Tally { limit: "per_member_max", max: max as usize, wanted: 1, others }))
    }
}

fn is_spent(coupon: &CouponRow) -> bool {
    matches!(coupon.state, CouponState::Reserved | CouponState::Redeemed)
}

fn is_used_at(share: &PayerShare, coupon: &CouponRow, checkout: &OrderContactKey) -> bool {
    let is_there = match (&coupon.reserved_for, &coupon.order) {
        (Some(token), _) => token.performance == checkout.performance && token.hold == checkout.hold,
        (None, order) => order.as_ref().is_some_and(|(performance, _)| *performance == checkout.performance),
    };
    is_spent(coupon) && is_there && coupon.member == checkout.buyer
        || share.claims.iter().any(|claim| claim.key == *checkout && claim.coupon == Some(coupon.id))
}

/// None for a reservation or a ballot's win, and if all purchases have the hold's buyer id, which the engine has checked.
fn count_seats<'r>(state: &State, share: &'r PayerShare, own: &OrderContactKey) -> Option<Tally<'r>> {
    let hold = state
        .hold(HoldId(own.hold.0))
        .filter(|hold| state.long_holds().all(|long| long.hold != hold.hold))?;
    let mut holds = BTreeMap::new();
    for id in &share.account_ids {
        holds.extend(state.orders_of(&id.as_str().into()).map(|order| (order.hold, (id, None))));
    }
    let checkouts = share.checkouts.iter().filter(|row| row.key.performance == own.performance);
    holds.extend(checkouts.map(|row| (HoldId(row.key.hold.0), (&row.key.buyer, Some(row)))));
    holds.remove(&hold.hold);
    let (mut others, mut has_other_id) = (Vec::new(), false);
    for (other, (buyer, checkout)) in holds {
        let is_claimed = checkout.is_some_and(|row| share.claims.iter().any(|claim| claim.key == row.key));
        let paying = state.hold(other).filter(|held| is_claimed || held.order.is_some());
        // A listed seat can return to its seller.
        let paid =
            state.orders_of_hold(other).map(|order| order.lines.sold_seats().len() + order.resales.len());
        let (is_open, part) = (paying.is_some(), paying.map_or_else(|| paid.sum(), |held| held.seats.len()));
        if part > 0 {
            others.push(OtherUse { part, checkout, is_open });
            has_other_id |= *buyer != own.buyer;
        }
    }
    let max = state.settings().limits.seats_per_buyer_max as usize;
    has_other_id.then_some(Tally { limit: "seats_per_buyer_max", max, wanted: hold.seats.len(), others })
}
