//! Counts seats and coupons by the payer's mailbox. The engine and the campaigns count them only for each buyer id.
//!
//! A performance has one owner, so a lock in its memory decides about seats. A campaign spans performances, so the
//! store counts its coupons again when it reserves one.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use earlybird_engine::{HoldId, State};
use earlybird_persistence::{
    CouponId, CouponRow, CouponState, MailboxLimit, OrderContactKey, OrderContactRow, StoreError,
};
use tokio::sync::MutexGuard;
use tokio::time::Instant;

use super::checkout::LockedCheckout;
use crate::contacts::{PayerMailbox, PayingAccount, Visitor};
use crate::sale::shard::ShareClaim;

/// The actor may have begun to decide a command just before its deadline.
const CLAIM_MARGIN: Duration = Duration::from_secs(1);

#[derive(Debug, thiserror::Error)]
pub enum ShareError {
    #[error("the orders of the payer's mailbox would exceed {limit}, which is {max}")]
    LimitReached {
        limit: &'static str,
        max: usize,
        /// Whether only payments that have not ended are in the way.
        has_open_payments: bool,
        /// Whether the visitor could disown the orders that are in the way.
        has_guest_orders: bool,
    },
    #[error(transparent)]
    Store(#[from] StoreError),
}

#[derive(Clone, Copy, Default)]
pub struct ShareQuery<'q> {
    pub coupon: Option<CouponId>,
    /// If it is the paying account, it saves a read, and may disown the orders of guests.
    pub visitor: Option<&'q Visitor>,
    pub disowns_guest_orders: bool,
}

/// The permission for one payment.
#[derive(Default)]
pub struct GrantedShare {
    /// None for a hold without a mailbox.
    pub claim: Option<ShareClaim>,
    /// For the reservation of the coupon.
    pub coupon_limit: Option<MailboxLimit>,
}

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
    coupon: Option<CouponId>,
    /// Whether its payment has not ended.
    is_open: bool,
}

impl Tally<'_> {
    fn fits_without(&self, is_ignored: impl Fn(&OtherUse<'_>) -> bool) -> bool {
        let used: usize = self.others.iter().filter(|other| !is_ignored(other)).map(|other| other.part).sum();
        used == 0 || used + self.wanted <= self.max
    }

    fn refuse(&self, has_guest_orders: bool) -> ShareError {
        let has_open_payments = self.fits_without(|other| other.is_open);
        ShareError::LimitReached { limit: self.limit, max: self.max, has_open_payments, has_guest_orders }
    }
}

impl<'c> LockedCheckout<'c> {
    /// Checks the limits without a payment.
    ///
    /// # Errors
    /// A limit is reached, or the store does not answer.
    pub async fn check_share(&self, query: ShareQuery<'_>) -> Result<(), ShareError> {
        self.count_share(query).await.map(drop)
    }

    /// Checks the limits, and counts the hold for a payment that the actor decides before `expires_at`.
    ///
    /// # Errors
    /// As for [`Self::check_share`].
    pub async fn claim_share(
        self,
        query: ShareQuery<'_>,
        expires_at: Instant,
    ) -> Result<GrantedShare, ShareError> {
        let Some((_counting, coupon_limit)) = self.count_share(query).await? else {
            return Ok(GrantedShare::default());
        };
        Ok(GrantedShare {
            claim: Some(self.shard.claim_share(self.hold(), expires_at + CLAIM_MARGIN)),
            coupon_limit,
        })
    }

    /// Returns the mailbox's lock. None for a hold whose contact no payer has stored.
    async fn count_share(
        &self,
        query: ShareQuery<'_>,
    ) -> Result<Option<(MutexGuard<'c, ()>, Option<MailboxLimit>)>, ShareError> {
        let Some(own @ OrderContactRow { payer: Some(payer), .. }) = &self.stored else { return Ok(None) };
        let (contacts, coupons) = (&self.payments.contacts, &self.payments.coupons);
        // 1. Find the mailbox.
        let paying_visitor = query.visitor.filter(|visitor| visitor.account_ids.contains(&payer.id));
        let account = match paying_visitor {
            Some(visitor) => {
                PayingAccount { ids: visitor.account_ids.clone(), address: visitor.account_address.clone() }
            }
            None if payer.is_account => {
                let account = contacts.find_account(&payer.id).await?;
                PayingAccount { address: account.email_key().map(str::to_owned), ids: account.ids }
            }
            None => PayingAccount::default(),
        };
        let mailbox = contacts.find_payer_mailbox(account, &own.payer_contact().email).await?;
        // 2. Read its coupons before its checkouts: a contact is stored before its coupon is reserved, so each of these
        //    coupons finds its checkout.
        let spent = match query.coupon {
            Some(coupon) => coupons.list_spent(coupon, &mailbox.account_ids, mailbox.key.as_deref()).await?,
            None => None,
        };
        let lock_key = (own.key.performance.as_str(), mailbox.key.as_deref().unwrap_or(payer.id.as_str()));
        let counting = self.payments.mailbox_locks.lock(lock_key).await;
        let checkouts = contacts.list_checkouts(&mailbox).await?;
        // 3. Count. The claims are read first, because one ends only when the state has its order.
        let here = Vec::from_iter(checkouts.iter().filter(|row| row.key.performance == own.key.performance));
        let claimed = here
            .iter()
            .map(|row| HoldId(row.key.hold.0))
            .filter(|&hold| self.shard.is_claimed(hold))
            .collect();
        let mut tallies = [
            self.shard.read_state(|state| count_seats(state, &mailbox, (&here, &claimed), &own.key)),
            spent.as_ref().map(|(max, near)| count_coupons(&mailbox, &checkouts, near, *max)),
        ];
        // 4. The owner of a mailbox may say that the guests who have typed its address are other people.
        let is_owner = mailbox.is_verified && paying_visitor.is_some();
        let may_disown = |other: &OtherUse<'_>| {
            is_owner && other.checkout.is_some_and(|row| !mailbox.is_paid_by_account(row))
        };
        if let Some(tally) = tallies.iter().flatten().find(|tally| !tally.fits_without(may_disown)) {
            return Err(tally.refuse(false));
        }
        for tally in tallies.iter_mut().flatten().filter(|tally| !tally.fits_without(|_| false)) {
            if !query.disowns_guest_orders {
                return Err(tally.refuse(true));
            }
            let disowned = Vec::from_iter(tally.others.extract_if(.., |other| may_disown(other)));
            for row in disowned.iter().filter_map(|other| other.checkout) {
                contacts.disown_checkout(&row.key).await?;
            }
        }
        let [_, coupon_tally] = &tallies;
        let limit = spent.as_ref().zip(coupon_tally.as_ref()).map(|((max, near), tally)| {
            let is_exempt = |id: &CouponId| tally.others.iter().all(|other| other.coupon != Some(*id));
            let exempt = near.iter().map(|coupon| coupon.id).filter(is_exempt).collect();
            MailboxLimit {
                max: *max,
                accounts: mailbox.account_ids.clone(),
                mailbox_key: mailbox.key.clone(),
                exempt,
            }
        });
        Ok(Some((counting, limit)))
    }
}

fn count_coupons<'r>(
    mailbox: &PayerMailbox,
    checkouts: &'r [OrderContactRow],
    near: &[CouponRow],
    max: u32,
) -> Tally<'r> {
    let count = |coupon: &CouponRow| {
        let checkout = checkouts.iter().find(|row| is_used_at(coupon, &row.key));
        let is_open = coupon.state != CouponState::Redeemed;
        (checkout.is_some() || mailbox.account_ids.contains(&coupon.member)).then_some(OtherUse {
            part: 1,
            checkout,
            coupon: Some(coupon.id),
            is_open,
        })
    };
    Tally {
        limit: "per_member_max",
        max: max as usize,
        wanted: 1,
        others: near.iter().filter_map(count).collect(),
    }
}

fn is_used_at(coupon: &CouponRow, checkout: &OrderContactKey) -> bool {
    match (&coupon.reserved_for, &coupon.order) {
        (Some(token), _) => token.performance == checkout.performance && token.hold == checkout.hold,
        (None, Some((performance, _))) => {
            *performance == checkout.performance && coupon.member == checkout.buyer
        }
        (None, None) => false,
    }
}

/// None for a reservation or a ballot's win, and if all purchases have the hold's buyer id, which the engine has checked.
fn count_seats<'r>(
    state: &State,
    mailbox: &PayerMailbox,
    (checkouts, claimed): (&[&'r OrderContactRow], &BTreeSet<HoldId>),
    own: &OrderContactKey,
) -> Option<Tally<'r>> {
    let hold = state
        .hold(HoldId(own.hold.0))
        .filter(|hold| state.long_holds().all(|long| long.hold != hold.hold))?;
    let mut holds = BTreeMap::new();
    for id in &mailbox.account_ids {
        holds.extend(state.orders_of(&id.as_str().into()).map(|order| (order.hold, (id, None))));
    }
    holds.extend(checkouts.iter().map(|&row| (HoldId(row.key.hold.0), (&row.key.buyer, Some(row)))));
    holds.remove(&hold.hold);
    let (mut others, mut has_other_id) = (Vec::new(), false);
    for (other, (buyer, checkout)) in holds {
        let paying = state.hold(other).filter(|held| claimed.contains(&other) || held.order.is_some());
        // A listed seat can return to its seller.
        let paid =
            state.orders_of_hold(other).map(|order| order.lines.sold_seats().len() + order.resales.len());
        let (is_open, part) = (paying.is_some(), paying.map_or_else(|| paid.sum(), |held| held.seats.len()));
        if part > 0 {
            others.push(OtherUse { part, checkout, coupon: None, is_open });
            has_other_id |= *buyer != own.buyer;
        }
    }
    let max = state.settings().limits.seats_per_buyer_max as usize;
    has_other_id.then_some(Tally { limit: "seats_per_buyer_max", max, wanted: hold.seats.len(), others })
}
