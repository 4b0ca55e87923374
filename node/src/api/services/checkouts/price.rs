//! Prices as much of a choice as is possible, and writes the response of a checkout.

use earlybird_core::payments::order_reference;
use earlybird_engine::{Rejection, State};
use earlybird_proto::v1;

use super::part::CheckedPart;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason, require_answer};
use crate::api::response::wire_hold;
use crate::api::services::order_contacts::find::reject;

impl Api {
    /// The hold, if it can be paid.
    pub(super) async fn read_open_hold(&self, part: &CheckedPart) -> Result<Option<v1::Hold>, Problem> {
        let (shard, now) = (&part.shard, part.shard.now());
        let read = |state: &State| {
            let open = state
                .hold(part.hold)
                .and_then(|view| state.live_hold(now, view))
                .filter(|view| view.order.is_none());
            (open.map(|view| wire_hold(shard, now, &view)), Some(part.hold))
        };
        self.read_holds_durably(shard, read).await
    }

    /// Tries the coupons in their order, and then none. The ticket types go only if they fail without a coupon too.
    pub(super) async fn price_part(
        &self,
        caller: &Caller,
        part: &CheckedPart,
        hold: v1::Hold,
        coupons: &[&str],
    ) -> Result<v1::PricedPart, Problem> {
        let (payer, mut tickets) = (part.describe_payer(), part.choice.tickets.clone());
        tickets.retain(|ticket| hold.seats.contains(&ticket.seat));
        let choices = [Some(tickets).filter(|tickets| !tickets.is_empty()), Some(Vec::new())];
        let mut first_refusal = None;
        for tickets in choices.into_iter().flatten() {
            for coupon in coupons.iter().filter(|coupon| !coupon.is_empty()).chain([&""]) {
                let request = v1::QuotePriceRequest {
                    hold: hold.name.clone(),
                    buyer_id: hold.buyer_id.clone(),
                    coupon: (*coupon).to_owned(),
                    tickets: tickets.clone(),
                    access_code: part.choice.access_code.clone(),
                    grade: String::new(),
                };
                match require_answer(self.quote_hold(caller, request, payer.as_ref()).await)? {
                    Ok(quote) => {
                        let (coupon, problem) = ((*coupon).to_owned(), first_refusal.map(Into::into));
                        return Ok(v1::PricedPart {
                            hold: Some(hold),
                            quote: Some(quote),
                            coupon,
                            problem,
                            ..Default::default()
                        });
                    }
                    Err(problem) if problem.reason == Reason::HoldNotFound => return Err(problem),
                    Err(problem) => drop(first_refusal.get_or_insert(problem)),
                }
            }
        }
        Err(first_refusal.unwrap_or_else(|| reject(&part.shard, Rejection::HoldNotFound)))
    }
}

/// The response without its form.
pub(super) fn write_checkout(part: &CheckedPart, priced: v1::PricedPart) -> v1::Checkout {
    let (info, mut checkout) =
        (part.shard.performance(), v1::Checkout { account: part.account.clone(), ..Default::default() });
    if let (Some(hold), Some(quote)) = (&priced.hold, &priced.quote) {
        let (provider, organiser) = (quote.payment_provider.clone(), quote.payment_organiser.clone());
        (checkout.total_minor, checkout.tax_free_minor) = (quote.payable_minor, quote.tax_free_minor);
        checkout.expire_time = hold.expire_time;
        checkout.payment_account = Some(v1::PaymentAccount { provider, organiser });
        checkout.payment_order_id = order_reference(&info.id, info.spec.settings.order_id_salt(), part.hold);
    }
    v1::Checkout { parts: vec![priced], ..checkout }
}
