//! Errors for coupons that cannot be used or issued.

use std::time::Duration;

use earlybird_core::coupons::{CouponError, IssueError};
use earlybird_core::runtime::time::{from_store, rfc3339};
use earlybird_core::sale::reply::Unavailable;

use super::{Problem, Reason};

/// The retry delay when the queue of claims is full. It is emptied several times a second.
const CLAIM_RETRY_DELAY: Duration = Duration::from_millis(200);

impl From<CouponError> for Problem {
    fn from(error: CouponError) -> Self {
        let message = error.to_string();
        match error {
            CouponError::NotFound => Self::new(Reason::CouponNotFound, message),
            CouponError::CampaignNotFound => Self::new(Reason::CampaignNotFound, message),
            CouponError::NotOwner => Self::new(Reason::CouponNotOwner, message),
            CouponError::Expired => Self::new(Reason::CouponExpired, message),
            CouponError::NotYetValid { valid_from } => Self::new(Reason::CouponNotYetValid, message)
                .with_fact("valid_from", rfc3339(from_store(valid_from))),
            CouponError::Used => Self::new(Reason::CouponUsed, message),
            CouponError::Reserved => Self::new(Reason::CouponReserved, message),
            CouponError::OutOfOrders => Self::new(Reason::CampaignOutOfStock, message),
            CouponError::MailboxLimit { max } => {
                Self::limit_reached("per_member_max", message).with_fact("max", max.to_string())
            }
            CouponError::NotApplicable(_) => Self::new(Reason::CouponNotApplicable, message),
            CouponError::MinimumSpend { minimum_minor, currency } => Self::new(Reason::MinimumSpend, message)
                .with_fact("minimum_minor", minimum_minor.to_string())
                .with_fact("currency_code", currency),
            CouponError::AmountOverflow => Self::new(Reason::AmountOverflow, message),
            CouponError::Store(error) => error.into(),
        }
    }
}

impl From<IssueError> for Problem {
    fn from(error: IssueError) -> Self {
        let message = error.to_string();
        match error {
            IssueError::CampaignNotFound => Self::new(Reason::CampaignNotFound, message),
            IssueError::NotClaimable(_) => Self::new(Reason::CampaignNotClaimable, message),
            IssueError::OutOfStock => Self::new(Reason::CampaignOutOfStock, message),
            IssueError::LimitReached => Self::limit_reached("per_member_max", message),
            IssueError::NotOpen { opens_at } => Self::new(Reason::CampaignNotOpen, message)
                .with_fact("open_time", rfc3339(from_store(opens_at))),
            IssueError::Ended => Self::new(Reason::CampaignEnded, message),
            IssueError::RequestIdReused => Self::request_id_reused(),
            IssueError::Overloaded => Self::new(Reason::Overloaded, message).retry_after(CLAIM_RETRY_DELAY),
            IssueError::Unavailable => Unavailable::Store.into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use earlybird_persistence::UnixMillis;

    use super::*;

    /// Metadata by name.
    type Facts = &'static [(&'static str, &'static str)];

    #[test]
    fn coupons_are_refused_with_the_facts_that_help() {
        let day = UnixMillis(86_400_000);
        let refused: [(CouponError, Reason, Facts); 9] = [
            (CouponError::NotFound, Reason::CouponNotFound, &[]),
            (CouponError::NotOwner, Reason::CouponNotOwner, &[]),
            (CouponError::Expired, Reason::CouponExpired, &[]),
            (
                CouponError::NotYetValid { valid_from: day },
                Reason::CouponNotYetValid,
                &[("valid_from", "1970-01-02T00:00:00.000Z")],
            ),
            (CouponError::Used, Reason::CouponUsed, &[]),
            (CouponError::Reserved, Reason::CouponReserved, &[]),
            (CouponError::NotApplicable("not for this performance"), Reason::CouponNotApplicable, &[]),
            (
                CouponError::MinimumSpend { minimum_minor: 5, currency: "KRW".into() },
                Reason::MinimumSpend,
                &[("minimum_minor", "5"), ("currency_code", "KRW")],
            ),
            (CouponError::AmountOverflow, Reason::AmountOverflow, &[]),
        ];
        for (error, reason, facts) in refused {
            let problem = Problem::from(error);
            let told: Vec<_> = problem.metadata.iter().map(|(name, value)| (*name, value.as_str())).collect();
            assert_eq!((problem.reason, told.as_slice()), (reason, facts));
        }
    }
}
