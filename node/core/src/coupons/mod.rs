//! Coupons: issued by campaigns, used with orders.
//!
//! ```text
//!  claim by a member ──► claims.rs ──┐
//!  job for many ───────► bulk.rs ────┼─► ISSUED ──PayHold──► RESERVED for the hold ──BeginPayment, durable──► used (I14)
//!  birthdays ──────────► birthday.rs ┘      ▲──────payment refused──────┘
//! ```
//!
//! Invariant: no coupon is issued beyond its campaign's stock, and none is used by two orders. The store enforces both; the
//! checks here find the reason for an error message.

mod birthday;
mod bulk;
mod claims;
mod error;
mod expiry;
mod offers;
mod old_campaigns;
mod price;
mod promo_codes;
mod terms;

use std::sync::Arc;

use earlybird_engine::{CouponUse, ReservedCoupon, Timestamp};
use earlybird_persistence::{
    BuyerId, CampaignId, CampaignRow, CouponExpiryStore, CouponId, CouponLimits, CouponRow, CouponState,
    HoldToken, MailboxLimit, MemberCouponStore, StoreError, UnixMillis,
};
use parking_lot::Mutex;
use tokio::sync::MutexGuard;

pub(crate) use birthday::BirthdayAnnouncer;
use birthday::BirthdayJob;
pub use bulk::{AUDIENCE_EVERYONE, AUDIENCE_GRADE, AUDIENCE_MEMBERS};
use bulk::{BulkIssueJob, Issuer};
use claims::ClaimQueue;
pub use claims::{ClaimKind, IssueError};
pub use error::CouponError;
use expiry::CouponExpiryJob;
pub use offers::CouponOffer;
use offers::OpenCampaigns;
pub use price::price_seats;
pub use terms::{ClaimableBy, Discount, Price, PriceLine, Terms, Validity};
pub use terms::{is_organiser_prefix, organiser_of_campaign};

use crate::config::{Config, CouponsConfig};
use crate::jobs::JobKind;
use crate::runtime::clock::Clock;
use crate::runtime::striped_locks::StripedLocks;
use crate::runtime::time::to_store;

pub struct Coupons {
    store: Arc<dyn MemberCouponStore>,
    clock: Arc<Clock>,
    claims: ClaimQueue,
    hold_locks: StripedLocks,
    open_campaigns: OpenCampaigns,
    config: CouponsConfig,
}

impl Coupons {
    /// Claims wait until [`Coupons::decide_claims`] runs.
    #[must_use]
    pub fn new(store: Arc<dyn MemberCouponStore>, clock: Arc<Clock>, config: &CouponsConfig) -> Arc<Self> {
        let claims = ClaimQueue::new(config.claims_waiting_max);
        Arc::new(Self {
            store,
            clock,
            claims,
            hold_locks: StripedLocks::default(),
            open_campaigns: OpenCampaigns::default(),
            config: config.clone(),
        })
    }

    /// The jobs that issue and expire coupons.
    pub(crate) fn job_kinds(
        self: &Arc<Self>,
        expiry_store: Arc<dyn CouponExpiryStore>,
        announcer: Option<Arc<dyn BirthdayAnnouncer>>,
        config: &Config,
    ) -> [Arc<dyn JobKind>; 3] {
        let (store, clock) = (|| Arc::clone(&self.store), || Arc::clone(&self.clock));
        let (chunk_rows, config) = (config.jobs.chunk_rows, || config.coupons.clone());
        let issuer = || Issuer { store: store(), coupons: Arc::clone(self), clock: clock(), chunk_rows };
        [
            Arc::new(BulkIssueJob { issuer: issuer() }),
            Arc::new(BirthdayJob {
                announcer,
                issuer: issuer(),
                config: config(),
                looked_at: Mutex::new(Timestamp(0)),
            }),
            Arc::new(CouponExpiryJob { store: expiry_store, clock: clock(), config: config(), chunk_rows }),
        ]
    }

    /// The terms of a campaign, which an administrator may have changed a moment ago; none when there is no such campaign.
    ///
    /// # Errors
    /// The store does not answer, or the stored terms cannot be read.
    pub async fn terms(&self, id: &CampaignId) -> Result<Option<Terms>, StoreError> {
        self.store.campaign(id).await?.as_ref().map(decode_terms).transpose()
    }

    /// The discount that a coupon would give on the price of a hold, with its row and its campaign's terms. Reserves nothing.
    ///
    /// # Errors
    /// See [`CouponError`].
    pub async fn quote_coupon(
        &self,
        coupon: CouponId,
        owners: &[BuyerId],
        token: &HoldToken,
        price: &Price<'_>,
        now: Timestamp,
    ) -> Result<(ReservedCoupon, CouponRow, Terms), CouponError> {
        let row = self.store.coupon(coupon).await?.ok_or(CouponError::NotFound)?;
        if !self.is_owner(owners, &row).await? {
            return Err(CouponError::NotOwner);
        }
        check_usable(&row, token, to_store(now))?;
        let terms = self.terms(&row.campaign).await?.ok_or(CouponError::CampaignNotFound)?;
        match terms.valid_from {
            // A coupon that is reserved for the hold has passed this check before.
            Some(valid_from) if now.0 < valid_from && row.state == CouponState::Issued => {
                return Err(CouponError::NotYetValid { valid_from: UnixMillis(valid_from) });
            }
            _ => {}
        }
        let discount_minor = terms.discount_minor(price)?;
        if row.state == CouponState::Issued && self.is_out_of_orders(&row.campaign, &terms).await? {
            return Err(CouponError::OutOfOrders);
        }
        let categories = terms.eligible_lines(price).map(|line| line.index).collect();
        let applied = CouponUse { coupon: coupon.to_string().into(), discount_minor };
        let (seats_max, waives_booking_fee) = (terms.discounted_seats_max, terms.waives_booking_fee);
        let spend_min_minor = terms.spend_min_minor;
        Ok((
            ReservedCoupon { applied, categories, seats_max, waives_booking_fee, spend_min_minor },
            row,
            terms,
        ))
    }

    /// A member also owns the coupons of the id that its account had before a member import.
    async fn is_owner(&self, owners: &[BuyerId], coupon: &CouponRow) -> Result<bool, StoreError> {
        if owners.contains(&coupon.member) {
            return Ok(true);
        }
        let addresses = self.store.address_rows(owners, None).await?;
        Ok(addresses.iter().any(|address| address.former.as_ref() == Some(&coupon.member)))
    }

    /// Whether a campaign has `orders_max` orders at the moment. The store enforces the limit when it reserves a coupon.
    async fn is_out_of_orders(&self, campaign: &CampaignId, terms: &Terms) -> Result<bool, StoreError> {
        let Some(max) = terms.orders_max else { return Ok(false) };
        Ok(self.store.count_coupon_orders(campaign).await? >= u64::from(max))
    }

    async fn reserve_row(
        &self,
        row: &CouponRow,
        limits: CouponLimits<'_>,
        token: &HoldToken,
        now: UnixMillis,
    ) -> Result<Option<CouponRow>, StoreError> {
        if limits.orders_max.is_none() && limits.mailbox.is_none() {
            return self.store.reserve_coupon(row.id, &row.member, token, now).await;
        }
        self.store.reserve_limited_coupon(row, limits, token, now).await
    }

    /// The `per_member_max` of a coupon's campaign, with its other coupons that may count for a mailbox. None without
    /// that limit, and for a coupon that only staff can issue.
    pub(crate) async fn list_spent(
        &self,
        coupon: CouponId,
        accounts: &[BuyerId],
        mailbox_key: Option<&str>,
    ) -> Result<Option<(u32, Vec<CouponRow>)>, StoreError> {
        let Some(row) = self.store.coupon(coupon).await? else { return Ok(None) };
        let Some(stored) = self.store.campaign(&row.campaign).await? else { return Ok(None) };
        let is_claimable = decode_terms(&stored)?.claimable_by != ClaimableBy::Nobody;
        let Some(max) = stored.campaign.per_member_max.filter(|_| is_claimable) else { return Ok(None) };
        let mut near = self.store.coupons_near_mailbox(&row.campaign, accounts, mailbox_key).await?;
        near.retain(|other| other.id != coupon);
        Ok(Some((max, near)))
    }

    /// Locks a hold against other requests that reserve or give back its coupon, or name the account of a refund. Keep the lock
    /// from the reservation to the shard's answer: otherwise a request that is rejected could give back the coupon of one that is
    /// just being accepted (I14).
    pub(crate) async fn lock_hold(&self, token: &HoldToken) -> MutexGuard<'_, ()> {
        self.hold_locks.lock((token.performance.as_str(), token.hold.0)).await
    }

    /// Reserves a coupon for a hold, and returns its discount. Repeated for the same hold, it returns the same.
    ///
    /// When the payment then does not begin, call [`Coupons::give_back_coupon`], unless it did not because another payment
    /// of the hold is under way: that one has the coupon.
    ///
    /// # Errors
    /// See [`CouponError`]; then nothing was reserved.
    pub async fn reserve_coupon(
        &self,
        coupon: CouponId,
        owners: &[BuyerId],
        mailbox: Option<&MailboxLimit>,
        token: &HoldToken,
        price: &Price<'_>,
        now: Timestamp,
    ) -> Result<ReservedCoupon, CouponError> {
        let (reserved, row, terms) = self.quote_coupon(coupon, owners, token, price, now).await?;
        let now = to_store(now);
        if self
            .reserve_row(&row, CouponLimits { orders_max: terms.orders_max, mailbox }, token, now)
            .await?
            .is_some()
        {
            return Ok(reserved);
        }
        // Another hold has reserved it since the quote, or has taken the last use of the campaign or of the mailbox.
        let row = self.store.coupon(coupon).await?.ok_or(CouponError::NotFound)?;
        check_usable(&row, token, now)?;
        if let Some(limit) = mailbox
            && !self.is_out_of_orders(&row.campaign, &terms).await?
        {
            return Err(CouponError::MailboxLimit { max: limit.max });
        }
        Err(if terms.orders_max.is_some() { CouponError::OutOfOrders } else { CouponError::Reserved })
    }

    /// Reserves a coupon once more for the hold of a declined order whose money was captured late. Returns false when
    /// another order uses it, when it has expired, or when its campaign has `orders_max` orders.
    ///
    /// # Errors
    /// The store does not answer; it may be repeated.
    pub(crate) async fn reserve_again(
        &self,
        coupon: CouponId,
        owners: &[BuyerId],
        token: &HoldToken,
    ) -> Result<bool, StoreError> {
        let now = to_store(self.clock.now());
        let Some(row) = self.store.coupon(coupon).await? else { return Ok(false) };
        if !self.is_owner(owners, &row).await? {
            return Ok(false);
        }
        let Some(terms) = self.terms(&row.campaign).await? else { return Ok(false) };
        let row = self
            .reserve_row(&row, CouponLimits { orders_max: terms.orders_max, mailbox: None }, token, now)
            .await?;
        Ok(row.is_some_and(|row| row.order.is_none()))
    }

    /// Gives back a coupon that was reserved for a hold whose payment did not begin. If this fails, the expiry job does it
    /// later.
    pub async fn give_back_coupon(&self, coupon: CouponId, token: &HoldToken) {
        if let Err(error) = self.store.give_back_coupon(coupon, token).await {
            tracing::debug!(%error, %coupon, "cannot give a coupon back yet");
        }
    }
}

/// Checks from a coupon's row whether a hold of its owner may use it.
fn check_usable(row: &CouponRow, token: &HoldToken, now: UnixMillis) -> Result<(), CouponError> {
    match row.state {
        CouponState::Issued if now < row.expires_at => Ok(()),
        CouponState::Issued | CouponState::Expired => Err(CouponError::Expired),
        // The hold has the coupon already, so this is a repeated payment. The shard tells what became of the first.
        CouponState::Reserved | CouponState::Redeemed if row.reserved_for.as_ref() == Some(token) => Ok(()),
        CouponState::Reserved => Err(CouponError::Reserved),
        CouponState::Redeemed => Err(CouponError::Used),
    }
}

/// Parses the stored terms of a campaign.
///
/// # Errors
/// [`StoreError::Corrupt`].
pub fn decode_terms(row: &CampaignRow) -> Result<Terms, StoreError> {
    parse_terms(&row.campaign.id, &row.campaign.terms)
}

fn parse_terms(campaign: &CampaignId, terms: &[u8]) -> Result<Terms, StoreError> {
    serde_json::from_slice(terms)
        .map_err(|error| StoreError::Corrupt { what: format!("the terms of campaign {campaign}: {error}") })
}

#[cfg(test)]
#[path = "coupons_tests.rs"]
mod tests;
