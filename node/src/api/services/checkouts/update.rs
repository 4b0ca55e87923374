//! `UpdateCheckout`: stores the form, applies a code or a campaign, and says what would stop the payment.

use earlybird_core::payments::ShareQuery;
use earlybird_engine::Rejection;
use earlybird_proto::v1;

use super::form::{TypedForm, check_required, require_complete, wire_form};
use super::part::CheckedPart;
use super::price::write_checkout;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason, require_answer};
use crate::api::services::order_contacts::find::reject;
use crate::api::services::order_contacts::hold::is_own_row;
use crate::api::services::order_contacts::set::find_unpaid_deadline;
use crate::api::wire::validate;

/// What a typed code or a chosen campaign has given.
enum Applied {
    Nothing,
    Coupon(String),
    AccessCode(String),
}

impl Api {
    pub(in crate::api::services) async fn update_checkout(
        &self,
        caller: &Caller,
        request: v1::UpdateCheckoutRequest,
    ) -> Result<v1::Checkout, Problem> {
        let mut part = self.check_part(caller, &request.performance, request.parts, request.visitor).await?;
        validate::stored_request_id(&request.request_id)?;
        let (form, required) =
            (TypedForm::read(request.contact, request.terms_version)?, check_required(&request.required)?);
        if part.visitor.is_none() && form.is_some() {
            return Err(Problem::invalid_field(
                "contact",
                "needs a visitor; a till sends it with the payment",
            ));
        }
        // 1. Store the form. The hold stays locked, so that the limits are checked for this form.
        let shard = std::sync::Arc::clone(&part.shard);
        let mut checkout = self.lock_live_hold(&shard, part.hold).await?;
        if let Some(visitor) = &part.visitor {
            self.require_payer(&shard, part.hold, checkout.stored(), visitor).await?;
            if let Some(form) = &form {
                let row = form.fill_row(checkout.draft_row(), visitor);
                self.store_checkout(&shard, &mut checkout, row).await?;
            }
        }
        find_unpaid_deadline(self, &shard, part.hold).await?;
        let hold =
            self.read_open_hold(&part).await?.ok_or_else(|| reject(&shard, Rejection::HoldNotFound))?;
        // 2. Apply the code. If it is refused, or gives nothing for these tickets, the earlier coupon stays.
        let applied = require_answer(
            self.apply_code(caller, &part, &hold.buyer_id, &request.code, request.request_id).await,
        )?;
        let (mut claimed, mut access_code, mut refusal) = (String::new(), String::new(), None);
        match applied {
            Ok(Applied::Nothing) => {}
            Ok(Applied::Coupon(name)) => claimed = name,
            Ok(Applied::AccessCode(code)) => (access_code, part.choice.access_code) = (code.clone(), code),
            Err(problem) => refusal = Some(problem.into()),
        }
        let earlier = if is_campaign(&part.choice.coupon) { "" } else { &part.choice.coupon };
        let priced = self.price_part(caller, &part, hold, &[&claimed, earlier]).await?;
        part.choice.coupon.clone_from(&priced.coupon);
        let priced = v1::PricedPart { problem: refusal.or(priced.problem), access_code, ..priced };
        let Some(visitor) = &part.visitor else { return Ok(write_checkout(&part, priced)) };
        // 3. Check the form and the limits, as the payment will.
        let own = checkout.stored().filter(|row| is_own_row(visitor, row));
        let blank = checkout.draft_blank_row();
        let mut verdict = require_complete(form.as_ref(), own.unwrap_or(&blank), &required);
        if own.is_some() && (verdict.is_ok() || request.disown_guest_orders) {
            let (coupon, disowns_guest_orders) = (part.read_coupon()?, request.disown_guest_orders);
            let share = checkout
                .check_share(ShareQuery { coupon, visitor: Some(visitor), disowns_guest_orders })
                .await;
            verdict = verdict.and(require_answer(share.map_err(Problem::from))?);
        }
        Ok(v1::Checkout {
            contact: own.map(|row| wire_form(row.payer_contact(), own)),
            terms_version: own.map(|row| row.terms_version.clone()).unwrap_or_default(),
            problem: verdict.err().map(Into::into),
            ..write_checkout(&part, priced)
        })
    }

    /// Claims a coupon for the payer. A code that is no promo code is tried as an access code of the hold's buyer.
    async fn apply_code(
        &self,
        caller: &Caller,
        part: &CheckedPart,
        buyer: &str,
        code: &str,
        request_id: String,
    ) -> Result<Applied, Problem> {
        let (performance, code) = (part.shard.performance().name.to_string(), code.trim().to_owned());
        let payer = part.visitor.as_ref().and_then(|visitor| visitor.as_payer());
        let member_id = payer.map_or_else(|| buyer.to_owned(), |payer| payer.id.to_string());
        let mut claim = v1::ClaimCouponRequest { member_id, request_id, ..Default::default() };
        if !code.is_empty() {
            (claim.promo_code, claim.performance) = (code.clone(), performance.clone());
        } else if is_campaign(&part.choice.coupon) {
            claim.campaign.clone_from(&part.choice.coupon);
        } else {
            return Ok(Applied::Nothing);
        }
        let no_promo_code = match self.claim_coupon(caller, claim).await {
            Err(problem) if problem.reason == Reason::PromoCodeInvalid && part.visitor.is_some() => problem,
            claimed => return claimed.map(|coupon| Applied::Coupon(coupon.name)),
        };
        let redeem = v1::RedeemAccessCodeRequest { performance, buyer_id: buyer.into(), code: code.clone() };
        match require_answer(self.redeem_access_code(caller, redeem).await)? {
            Ok(_) => Ok(Applied::AccessCode(code)),
            Err(problem) if problem.reason == Reason::AccessCodeUsed => Err(problem),
            Err(_) => Err(no_promo_code),
        }
    }
}

fn is_campaign(coupon: &str) -> bool {
    coupon.starts_with("campaigns/")
}
