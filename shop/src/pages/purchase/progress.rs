//! The page of a payment until it ends: the wait, or the step at the bank. Its address names the hold, because the shop may not have
//! learnt the order's name.

use earlybird_proto::v1::{self, order::State};
use minijinja::context;

use super::links::{is_at_provider, link_to_outcome, link_to_retry, return_to_checkout};
use super::payment::point_to_own_browser;
use crate::access::{find_order_of_hold, read_order_as_payer};
use crate::answer::Answer;
use crate::catalogue::performance_of;
use crate::cookies::derive_uuid;
use crate::node::Outcome;
use crate::values::{now_ms, show};
use crate::visit::Visit;

pub(crate) async fn show_payment(visit: &Visit) -> Outcome<Answer> {
    let attempt = visit.form.find("attempt");
    let is_earlier = |order: &v1::Order| {
        order.state() == State::Declined
            && attempt.is_some_and(|attempt| attempt != derive_uuid(&order.payment_key))
    };
    let order = match find_order_of_hold(visit).await.map(|order| order.filter(|order| !is_earlier(order))) {
        Ok(Some(order)) if is_at_provider(&order) => order,
        Ok(Some(order)) => return Ok(Answer::go_to(&link_to_outcome(&order))),
        Ok(None) if attempt.is_none() => return point_to_own_browser(visit, "return_to_browser"),
        Ok(None) if visit.form.text("until").parse().unwrap_or(0) <= now_ms() => {
            return Ok(return_to_checkout(visit, "PAYMENT_NOT_STARTED"));
        }
        Err(error) if !error.is_unanswered() => return Err(error),
        // The page goes on asking while the node is busy or restarts.
        _ => return visit.render("payment.html", context! { order => (), event => () }),
    };
    let event = visit.shop.catalogue.read_event(performance_of(visit.name())).await.ok();
    let values = context! {
        order => show("Order", &v1::Order { buyer_id: visit.choose_alias(&order.buyer_id).to_owned(), ..order }),
        event => event.map(|event| event.show()),
        is_back => visit.form.find("back").is_some(),
    };
    visit.render("payment.html", values)
}

/// The `return_url` of a Stripe payment. Stripe adds the intent's secret, which must not stay in the address.
pub(crate) async fn return_from_bank(visit: &Visit) -> Outcome<Answer> {
    Ok(Answer::go_to(&format!("/payment/{}?back=1", visit.name())))
}

pub(crate) async fn cancel_payment(visit: &Visit) -> Outcome<Answer> {
    let name = read_order_as_payer(visit).await?.0.into_order().name;
    // The buyer may have completed the action in another tab.
    let order = visit.shop.node.call(v1::CancelPaymentRequest { name }).await?;
    Ok(Answer::go_to(&match order.state() {
        State::Declined => link_to_retry(&order, ""),
        _ => format!("/payment/{}?back=1", order.hold),
    }))
}
