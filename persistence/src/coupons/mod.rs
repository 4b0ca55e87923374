//! Coupons and the campaigns that they come from.

pub(crate) mod issue;
pub(crate) mod rows;

use std::fmt::Debug;

use async_trait::async_trait;
use bytes::Bytes;
use strum::EnumString;

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, CampaignId, CouponId, HoldId, OrderId, PerformanceId, UnixMillis};
use crate::base::requests::{CreateOutcome, Fingerprint, RequestId};

/// The most coupons of one [`CouponStore::issue_coupons`].
pub const ISSUE_MAX: usize = 10_000;

/// A campaign to create.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NewCampaign {
    /// Its name, unique among campaigns.
    pub id: CampaignId,
    /// The request that creates it.
    pub request_id: RequestId,
    /// The hash of that request's body.
    pub fingerprint: Fingerprint,
    /// The name shown to people.
    pub display_name: Box<str>,
    /// What its coupons are good for, opaque to the store.
    pub terms: Bytes,
    /// The most coupons that are ever issued; none is no limit.
    pub stock: Option<u64>,
    /// The most coupons that one member is ever issued; none is no limit.
    pub per_member_max: Option<u32>,
    /// Nothing is issued before.
    pub opens_at: UnixMillis,
    /// Nothing is issued from here on; coupons that were issued keep their own dates.
    pub ends_at: Option<UnixMillis>,
    /// Whether a full refund of the order returns a coupon that was used.
    pub returns_on_refund: bool,
    /// Whether members are issued one on their birthday.
    pub is_birthday: bool,
    /// Finds the campaign by its promo code. It is unique among campaigns.
    pub promo_key: Option<Box<str>>,
    /// When it was created.
    pub created_at: UnixMillis,
}

/// A stored campaign.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CampaignRow {
    /// What it was created with, as far as nobody has changed it since.
    pub campaign: NewCampaign,
    /// How many coupons were issued.
    pub issued: u64,
    /// When it changed last, issues aside. It grows with each change.
    pub updated_at: UnixMillis,
}

impl CampaignRow {
    /// The time of the last change is the etag, so it grows even if the clock does not.
    #[must_use]
    pub fn next_update_time(&self, now: UnixMillis) -> UnixMillis {
        now.max(UnixMillis(self.updated_at.0 + 1))
    }
}

/// Where a coupon stands.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, EnumString)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub enum CouponState {
    /// It may be used, if its date is to come.
    Issued,
    /// A payment with it is under way.
    Reserved,
    /// It was used.
    Redeemed,
    /// Its date passed.
    Expired,
}

/// The hold that a coupon is reserved for.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct HoldToken {
    /// The hold's performance.
    pub performance: PerformanceId,
    pub hold: HoldId,
}

/// A stored coupon.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CouponRow {
    pub id: CouponId,
    /// Where it comes from.
    pub campaign: CampaignId,
    /// Whose it is.
    pub member: BuyerId,
    /// The request that asked for it, if it was asked for by one.
    pub request: Option<(RequestId, Fingerprint)>,
    /// Where it stands.
    pub state: CouponState,
    /// Whether a full refund returns it.
    pub returns_on_refund: bool,
    /// When it was issued.
    pub issued_at: UnixMillis,
    /// First moment at which it cannot be used any more.
    pub expires_at: UnixMillis,
    /// What it is reserved for, or was used by.
    pub reserved_for: Option<HoldToken>,
    /// When it was reserved.
    pub reserved_at: Option<UnixMillis>,
    /// The order that has it.
    pub order: Option<(PerformanceId, OrderId)>,
}

/// A member's coupon with what a checkout needs of its campaign.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CouponOffer {
    pub coupon: CouponRow,
    /// That of the campaign.
    pub display_name: Box<str>,
    /// Those of the campaign.
    pub terms: Bytes,
}

/// The limits that a reservation checks under its campaign's lock.
#[derive(Clone, Copy, Default, Debug)]
pub struct CouponLimits<'l> {
    /// The most coupons of the campaign that are reserved or used.
    pub orders_max: Option<u32>,
    pub mailbox: Option<&'l MailboxLimit>,
}

/// The most coupons of a campaign that one mailbox has reserved or used.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MailboxLimit {
    pub max: u32,
    /// The ids of the mailbox's accounts.
    pub accounts: Vec<BuyerId>,
    pub mailbox_key: Option<String>,
    /// The coupons of [`CouponStore::coupons_near_mailbox`] that the caller has found not to count. Any other counts.
    pub exempt: Vec<CouponId>,
}

impl MailboxLimit {
    pub(crate) fn is_reached_by(&self, near: &[CouponRow]) -> bool {
        near.iter().filter(|coupon| !self.exempt.contains(&coupon.id)).count() >= self.max.max(1) as usize
    }
}

/// A coupon that is wished for.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct IssueWish {
    /// For whom.
    pub member: BuyerId,
    /// The occasion: there is one coupon for each campaign, member and occasion.
    pub occasion: Box<str>,
    /// The request that asks for it, if one does.
    pub request: Option<(RequestId, Fingerprint)>,
    /// First moment at which it cannot be used any more.
    pub expires_at: UnixMillis,
    /// Whether the campaign lets the member have it. A repetition of a wish that was granted is answered as before (I8), even
    /// if it would not be granted now.
    pub is_allowed: bool,
    /// Whether an unused coupon that the member has of this campaign answers the wish, in place of a new one.
    pub reuses_unused: bool,
    /// See [`PersonChange::by`](crate::PersonChange::by).
    pub by: Box<str>,
}

/// Coupons that are wished for together, in their order: what is left of the stock goes to the first.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct IssueBatch {
    /// From which campaign.
    pub campaign: CampaignId,
    /// At most [`ISSUE_MAX`].
    pub wishes: Vec<IssueWish>,
    pub now: UnixMillis,
    /// When they were due: `now`, or earlier where an outage is made up for. The campaign must not have ended by then,
    /// nor may somebody have ended it since.
    pub due_at: UnixMillis,
}

/// What became of a wish.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum IssueOutcome {
    /// Here it is.
    Issued(Box<CouponRow>),
    /// It was issued before: for the same occasion, or to the same request. Or the wish [reuses](IssueWish::reuses_unused) it. A
    /// retry gets the coupon as it was in the first answer.
    Repeated(Box<CouponRow>),
    /// The request id belongs to another request.
    RequestIdReused,
    /// The wish was not [allowed](IssueWish::is_allowed).
    NotAllowed,
    /// The member has had as many as the campaign grants.
    LimitReached,
    /// All were issued.
    OutOfStock,
    /// The campaign has not begun.
    NotOpen {
        /// When it begins.
        opens_at: UnixMillis,
    },
    /// The campaign has ended, or the coupon could not be used any more.
    Ended,
    /// There is no such campaign.
    NoCampaign,
}

#[async_trait]
pub trait CouponStore: Debug + Send + Sync {
    /// Creates a campaign, once per request id (I8). [`CreateOutcome::AlreadyExists`] means that its name or its promo key is taken.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: repeat it with the same request id. [`StoreError::Invalid`].
    async fn create_campaign(&self, campaign: &NewCampaign)
    -> Result<CreateOutcome<CampaignRow>, StoreError>;

    /// The campaign of that name.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn campaign(&self, id: &CampaignId) -> Result<Option<CampaignRow>, StoreError>;

    /// The campaign that a request has created.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn campaign_by_request(&self, request: RequestId) -> Result<Option<CampaignRow>, StoreError>;

    /// The campaign with that [`NewCampaign::promo_key`], or else one whose key has the same folded form.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn campaign_by_promo_key(&self, key: &str) -> Result<Option<CampaignRow>, StoreError>;

    /// Up to `limit` campaigns by id, those after the given one (exclusive).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_campaigns(
        &self,
        after: Option<&CampaignId>,
        limit: usize,
    ) -> Result<Vec<CampaignRow>, StoreError>;

    /// Up to `limit` of the campaigns whose coupons are issued on birthdays and that have not ended by `now`, by id, those
    /// after the given one (exclusive).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn birthday_campaigns(
        &self,
        now: UnixMillis,
        after: Option<&CampaignId>,
        limit: usize,
    ) -> Result<Vec<CampaignRow>, StoreError>;

    /// The campaign of the coupon that a request has got.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn campaign_of_claim(&self, request: RequestId) -> Result<Option<CampaignId>, StoreError>;

    /// Issues coupons: all that are due, in one transaction. One outcome for each wish, in their order.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: none or all were issued; it may be repeated. [`StoreError::Invalid`].
    async fn issue_coupons(&self, batch: &IssueBatch) -> Result<Vec<IssueOutcome>, StoreError>;

    /// Gives no new coupon a number before this one: a database that was restored from a backup has forgotten coupons that members were
    /// told of.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn number_coupons_from(&self, first: CouponId) -> Result<(), StoreError>;

    /// The coupon of that id.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn coupon(&self, id: CouponId) -> Result<Option<CouponRow>, StoreError>;

    /// Up to `limit` coupons of a member, newest first, those before the given one (exclusive).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_coupons(
        &self,
        member: &BuyerId,
        before: Option<CouponId>,
        limit: usize,
    ) -> Result<Vec<CouponRow>, StoreError>;

    /// Reserves a member's coupon for a hold. The same hold may ask again, also when its order has the coupon already. None
    /// when the coupon cannot be had: read it to see why.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated. [`StoreError::Corrupt`].
    async fn reserve_coupon(
        &self,
        id: CouponId,
        member: &BuyerId,
        token: &HoldToken,
        now: UnixMillis,
    ) -> Result<Option<CouponRow>, StoreError>;

    /// The number of a campaign's coupons that are reserved or used.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn count_coupon_orders(&self, campaign: &CampaignId) -> Result<u64, StoreError>;

    /// Up to `limit` campaigns that have neither ended by `now`, nor a promo code, nor birthday coupons, by id, those
    /// after the given one (exclusive).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn open_campaigns(
        &self,
        now: UnixMillis,
        after: Option<&CampaignId>,
        limit: usize,
    ) -> Result<Vec<CampaignRow>, StoreError>;

    /// Up to `limit` coupons of these members: the unused ones first, and then the newest first.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn coupon_offers(&self, members: &[BuyerId], limit: usize) -> Result<Vec<CouponOffer>, StoreError>;

    /// The reserved and used coupons of a campaign that may count for a mailbox, by id: those of its accounts, and of
    /// the buyers and payers of the rows of [`OrderContactFilter::Mailbox`](crate::OrderContactFilter::Mailbox).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn coupons_near_mailbox(
        &self,
        campaign: &CampaignId,
        accounts: &[BuyerId],
        mailbox_key: Option<&str>,
    ) -> Result<Vec<CouponRow>, StoreError>;

    /// Like [`CouponStore::reserve_coupon`], but none also if other coupons have reached a limit. It counts them while
    /// it holds the campaign's lock.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated. [`StoreError::Corrupt`].
    async fn reserve_limited_coupon(
        &self,
        coupon: &CouponRow,
        limits: CouponLimits<'_>,
        token: &HoldToken,
        now: UnixMillis,
    ) -> Result<Option<CouponRow>, StoreError>;

    /// Gives back a coupon that is reserved for this hold and bound to no order. Returns whether it was.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn give_back_coupon(&self, id: CouponId, token: &HoldToken) -> Result<bool, StoreError>;

    /// Ends up to `limit` coupons whose date has passed, but none that is reserved. Returns how many.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn expire_coupons(&self, now: UnixMillis, limit: usize, by: &str) -> Result<u64, StoreError>;

    /// Gives back up to `limit` coupons that were reserved at `before` or earlier, and that no order has. Returns how many.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn give_back_stale_coupons(&self, before: UnixMillis, limit: usize) -> Result<u64, StoreError>;
}
