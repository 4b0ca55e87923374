//! Why a coupon cannot be used for a hold.

use earlybird_persistence::{StoreError, UnixMillis};

#[derive(Debug, thiserror::Error)]
pub enum CouponError {
    #[error("no such coupon")]
    NotFound,
    #[error("no such campaign")]
    CampaignNotFound,
    #[error("the coupon belongs to another member")]
    NotOwner,
    #[error("the coupon has expired")]
    Expired,
    #[error("the coupon is not valid yet")]
    NotYetValid { valid_from: UnixMillis },
    #[error("the coupon was used")]
    Used,
    /// Another hold is being paid with it.
    #[error("the coupon is reserved by another payment")]
    Reserved,
    #[error("the coupon's campaign has as many orders as it allows")]
    OutOfOrders,
    #[error("the orders of the payer's mailbox would exceed per_member_max, which is {max}")]
    MailboxLimit { max: u32 },
    /// Its terms exclude the seats, with the reason.
    #[error("{0}")]
    NotApplicable(&'static str),
    #[error("the coupon requires a minimum spend of {minimum_minor} {currency}")]
    MinimumSpend {
        /// Lowest price that the coupon is valid for, in minor units.
        minimum_minor: i64,
        /// ISO 4217 code.
        currency: Box<str>,
    },
    #[error("the sum of the prices is too large")]
    AmountOverflow,
    #[error(transparent)]
    Store(#[from] StoreError),
}
