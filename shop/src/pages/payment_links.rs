//! The address to which each state of a payment leads.

use earlybird_proto::v1;
use earlybird_proto::v1::order::{DeclineCause, State};

use super::share::link_with_choice;
use crate::cookies::derive_uuid;
use crate::form::add_query;
use crate::values::now_ms;
use crate::visit::Visit;

/// A call that has timed out may reach the node this much later.
const ARRIVAL_MS_MAX: u64 = 5_000;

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
    let tickets: Vec<_> = typed.map(|charge| format!("{}:{}", charge.seat, charge.ticket_type)).collect();
    let mut fields = vec![("coupon", order.coupon.as_str()), ("failure", failure)];
    fields.extend(tickets.iter().map(|ticket| ("ticket", ticket.as_str())));
    add_query(&format!("/pay/{}", order.hold), &fields)
}
