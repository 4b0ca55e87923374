//! Checks the performance, the parts and the visitor of a checkout's request.

use std::sync::Arc;

use earlybird_core::contacts::Visitor;
use earlybird_core::sale::shard::Shard;
use earlybird_engine::HoldId;
use earlybird_persistence::{BuyerId, CouponId};
use earlybird_proto::v1;
use earlybird_text::buyers::is_guest_id;

use crate::api::Api;
use crate::api::auth::{Caller, Role};
use crate::api::errors::Problem;
use crate::api::services::coupons::QuotedPayer;
use crate::api::wire::names;

/// The one part of a request, on the node that owns its performance.
pub(super) struct CheckedPart {
    pub(super) shard: Arc<Shard>,
    pub(super) hold: HoldId,
    pub(super) choice: v1::CheckoutPart,
    /// None for a till.
    pub(super) visitor: Option<Visitor>,
    /// For the response.
    pub(super) account: Option<v1::CheckSessionResponse>,
}

impl CheckedPart {
    pub(super) fn read_coupon(&self) -> Result<Option<CouponId>, Problem> {
        Some(&self.choice.coupon)
            .filter(|name| !name.is_empty())
            .map(|name| names::coupon("coupon", name))
            .transpose()
    }

    /// None for a till, which prices for the hold's buyer.
    pub(super) fn describe_payer(&self) -> Option<QuotedPayer> {
        self.visitor.as_ref().map(describe_payer)
    }
}

/// The payer has the coupons and the grade, whichever id the hold was made under.
pub(super) fn describe_payer(visitor: &Visitor) -> QuotedPayer {
    let own = visitor.list_ids().filter(|id| !visitor.former_guests.contains(id));
    let coupon_owners: Vec<BuyerId> = own.cloned().collect();
    QuotedPayer {
        member: coupon_owners.first().filter(|id| !is_guest_id(id.as_str())).cloned(),
        coupon_owners,
    }
}

pub(super) fn require_buyer_id(visitor: &Visitor) -> Result<(), Problem> {
    if visitor.is_signed_in() || visitor.guest.is_some() {
        return Ok(());
    }
    Err(Problem::invalid_field("visitor", "needs a session_token, an account_id or a guest_id"))
}

impl Api {
    pub(super) async fn check_part(
        &self,
        caller: &Caller,
        performance: &str,
        parts: Vec<v1::CheckoutPart>,
        visitor: Option<v1::Visitor>,
    ) -> Result<CheckedPart, Problem> {
        match &visitor {
            // A shop that has forgotten its visitor learns that, and not that it is no till.
            None if caller.require_role(Role::Cashier).is_err() && caller.require_bff().is_ok() => {
                return Err(Problem::invalid_field(
                    "visitor",
                    "required, unless the token has the role cashier",
                ));
            }
            None => caller.require_role(Role::Cashier)?,
            Some(_) => caller.require_bff()?,
        }
        let id = caller.see_performance("performance", performance)?;
        let [choice] =
            parts.try_into().map_err(|_| Problem::invalid_field("parts", "must have exactly one part"))?;
        let (of_hold, hold) = names::hold("parts.hold", &choice.hold)?;
        if of_hold != id {
            return Err(Problem::invalid_field("performance", "must be that of the first part's hold"));
        }
        let shard = self.find_shard(id).await?;
        if visitor.is_none() {
            return Ok(CheckedPart { shard, hold, choice, visitor: None, account: None });
        }
        let (visitor, session) = self.check_visitor_session(visitor).await?;
        require_buyer_id(&visitor)?;
        let account = session.map(|session| self.show_account(&session));
        Ok(CheckedPart { shard, hold, choice, visitor: Some(visitor), account })
    }
}
