//! The page of a payment until it ends: the wait, or the step at the bank. Its address names the hold, because the shop may not have
//! learnt the order's name.

use earlybird_proto::v1::order::{DeclineCause, State};
use earlybird_proto::{Reason, v1};
use minijinja::context;

use super::checkout::return_to_checkout;
use super::payment::point_to_own_browser;
use super::share::link_with_choice;
use crate::access::{find_order_of_hold, read_order_as_payer};
use crate::answer::Answer;
use crate::catalogue::performance_of;
use crate::cookies::derive_uuid;
use crate::form::add_query;
use crate::node::Outcome;
use crate::values::{now_ms, show};
use crate::visit::Visit;

/// A call that has timed out may reach the node this much later.
const ARRIVAL_MS_MAX: u64 = 5_000;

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
            return Ok(return_to_checkout(visit, visit.form.text("coupon"), "PAYMENT_NOT_STARTED"));
        }
        Err(error) if !error.is_outcome_unknown() && error.reason != Reason::Overloaded => return Err(error),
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

pub(super) fn is_at_provider(order: &v1::Order) -> bool {
    order.state() == State::Paying && order.settle_deadline.is_none()
}

/// The page of the form's payment, which the node has not answered. It must not take an earlier decline for that answer.
pub(super) fn link_to_attempt(visit: &Visit) -> String {
    let page = link_with_choice(visit, "payment", visit.form.text("coupon"), "");
    let (attempt, until) = (derive_uuid(visit.form.text("paymentKey")), now_ms() + ARRIVAL_MS_MAX);
    format!("{page}{}attempt={attempt}&until={until}", if page.contains('?') { '&' } else { '?' })
}

pub(super) fn link_to_outcome(order: &v1::Order) -> String {
    match (order.state(), order.decline_cause()) {
        (State::Declined, DeclineCause::Unspecified | DeclineCause::Other) => {
            link_to_retry(order, "PAYMENT_DECLINED")
        }
        (State::Declined, cause) => link_to_retry(order, &format!("PAYMENT_{}", cause.as_str_name())),
        _ if is_at_provider(order) => format!("/payment/{}", order.hold),
        _ => format!("/{}", order.name),
    }
}

/// The checkout with the coupon and the ticket types of a declined order.
fn link_to_retry(order: &v1::Order, failure: &str) -> String {
    let typed = order.charges.iter().filter(|charge| !charge.ticket_type.is_empty());
    let tickets: Vec<_> = typed.map(|charge| format!("{}:{}", charge.seat, charge.ticket_type)).collect();
    let mut fields = vec![("coupon", order.coupon.as_str()), ("failure", failure)];
    fields.extend(tickets.iter().map(|ticket| ("ticket", ticket.as_str())));
    add_query(&format!("/pay/{}", order.hold), &fields)
}
