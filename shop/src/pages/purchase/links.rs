//! The address to which each state of a checkout or a payment leads.

use earlybird_proto::v1;
use earlybird_proto::v1::order::{DeclineCause, State};

use super::choice::Choice;
use super::form::GUEST_ORDERS;
use crate::answer::Answer;
use crate::cookies::derive_uuid;
use crate::values::now_ms;
use crate::visit::Visit;

/// A call that has timed out may reach the node this much later.
const ARRIVAL_MS_MAX: u64 = 5_000;

pub(in crate::pages) fn is_at_provider(order: &v1::Order) -> bool {
    order.state() == State::Paying && order.settle_deadline.is_none()
}

/// The page of the form's payment, which the node has not answered. It must not take an earlier decline for that answer.
pub(super) fn link_to_attempt(visit: &Visit) -> String {
    let page = Choice::of_form(&visit.form).link_to("payment", visit.name(), "");
    let (attempt, until) = (derive_uuid(visit.form.text("paymentKey")), now_ms() + ARRIVAL_MS_MAX);
    format!("{page}{}attempt={attempt}&until={until}", if page.contains('?') { '&' } else { '?' })
}

pub(in crate::pages) fn link_to_outcome(order: &v1::Order) -> String {
    match (order.state(), order.decline_cause()) {
        (State::Declined, _) if order.deposit_deadline.is_some() => format!("/{}", order.name),
        (State::Declined, _) if order.decline_reason == "amount_too_small" => {
            link_to_retry(order, "PAYMENT_TOO_SMALL")
        }
        (State::Declined, DeclineCause::Unspecified | DeclineCause::Other) => {
            link_to_retry(order, "PAYMENT_DECLINED")
        }
        (State::Declined, cause) => link_to_retry(order, &format!("PAYMENT_{}", cause.as_str_name())),
        _ if is_at_provider(order) => format!("/payment/{}", order.hold),
        _ => format!("/{}", order.name),
    }
}

/// The checkout with the coupon and the ticket types of a declined order.
pub(super) fn link_to_retry(order: &v1::Order, failure: &str) -> String {
    let typed = order.charges.iter().filter(|charge| !charge.ticket_type.is_empty());
    let tickets = typed
        .map(|charge| v1::Ticket { seat: charge.seat, ticket_type: charge.ticket_type.clone() })
        .collect();
    Choice { coupon: order.coupon.clone(), tickets }.link_to("pay", &order.hold, failure)
}

/// The page on which the buyer goes on after a failure, or after none: mostly the checkout of the hold in the path.
pub(super) fn link_to_remedy(visit: &Visit, mut choice: Choice, failure: &str) -> String {
    if failure == "MAILBOX_COUPON" {
        choice.coupon.clear();
    }
    choice.keep(visit);
    match failure {
        GUEST_ORDERS => choice.link_to("disown", visit.name(), ""),
        _ => choice.link_to("pay", visit.name(), failure),
    }
}

/// Leads back to the checkout, with the choice of the form.
pub(super) fn return_to_checkout(visit: &Visit, failure: &str) -> Answer {
    Answer::go_to(&link_to_remedy(visit, Choice::of_form(&visit.form), failure))
}
