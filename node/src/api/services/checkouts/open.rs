//! `OpenCheckout`: everything that the page of a checkout shows.

use earlybird_core::contacts::TicketHolder;
use earlybird_core::coupons::CouponOffer;
use earlybird_engine::{OrderStateName, Rejection, State};
use earlybird_proto::v1;

use super::form::wire_form;
use super::part::{CheckedPart, describe_payer};
use super::price::write_checkout;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::order_contacts::find::reject;
use crate::api::services::order_contacts::hold::is_own_row;
use crate::api::wire::names;

impl Api {
    pub(in crate::api::services) async fn open_checkout(
        &self,
        caller: &Caller,
        request: v1::OpenCheckoutRequest,
    ) -> Result<v1::Checkout, Problem> {
        let part = self.check_part(caller, &request.performance, request.parts, request.visitor).await?;
        if let Some(hold) = self.read_open_hold(&part).await? {
            match self.show_open_hold(caller, &part, hold).await {
                Err(problem) if problem.reason == Reason::HoldNotFound => {}
                outcome => return outcome,
            }
        }
        self.show_ended_hold(caller, &part).await
    }

    async fn show_open_hold(
        &self,
        caller: &Caller,
        part: &CheckedPart,
        hold: v1::Hold,
    ) -> Result<v1::Checkout, Problem> {
        let (shard, contacts) = (&part.shard, &self.node.contacts);
        let holder = TicketHolder::of_hold(&shard.performance().id, part.hold, &hold.buyer_id);
        let Some(visitor) = &part.visitor else {
            let found = contacts.of_holder(holder).await?;
            let contact = Some(wire_form(found.show_to(caller.as_reader()), None));
            let priced = self.price_part(caller, part, hold, &[&part.choice.coupon]).await?;
            return Ok(v1::Checkout { contact, ..write_checkout(part, priced) });
        };
        let stored =
            if shard.may_have_contact(part.hold) { contacts.read_own_row(&holder).await? } else { None };
        let waiter = self.require_payer(shard, part.hold, stored.as_ref(), visitor).await?;
        let details = self.suggest_details(caller, visitor, stored.as_ref(), waiter.as_ref()).await?;
        let own = stored.filter(|row| is_own_row(visitor, row));
        let mut priced = self.price_part(caller, part, hold, &[&part.choice.coupon]).await?;
        let offers = self
            .node
            .coupons
            .list_offers(&describe_payer(visitor).coupon_owners, shard.performance())
            .await?;
        priced.coupons =
            offers.into_iter().filter(|offer| caller.sees(offer.campaign.as_str())).map(wire_offer).collect();
        Ok(v1::Checkout {
            contact: Some(wire_form(&details, own.as_ref())),
            terms_version: own.map(|row| row.terms_version).unwrap_or_default(),
            ..write_checkout(part, priced)
        })
    }

    /// After the back button or in a second tab, the hold has become an order.
    async fn show_ended_hold(&self, caller: &Caller, part: &CheckedPart) -> Result<v1::Checkout, Problem> {
        let order = match &part.visitor {
            Some(visitor) => self.open_order_of_hold(caller, &part.choice.hold, visitor).await?,
            None => None,
        };
        let is_booked = |state: &State| {
            state.orders_of_hold(part.hold).any(|order| order.state != OrderStateName::Declined)
        };
        let booked = self.read_durably(&part.shard, is_booked).await?;
        let problem = Some(reject(&part.shard, Rejection::HoldNotFound).into());
        Ok(write_checkout(part, v1::PricedPart { order, booked, problem, ..Default::default() }))
    }
}

fn wire_offer(CouponOffer { campaign, coupon, display_name }: CouponOffer) -> v1::priced_part::Offer {
    let name = coupon.map_or_else(|| names::of_campaign(&campaign), names::of_coupon);
    v1::priced_part::Offer { name, display_name: display_name.into() }
}
