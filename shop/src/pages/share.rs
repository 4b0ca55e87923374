//! Has the node count a payment for the payer's mailbox, and lets an account disown the orders of guests who have typed its address.

use earlybird_proto::{Reason, v1};
use minijinja::context;

use crate::access::open_hold;
use crate::answer::Answer;
use crate::form::add_query;
use crate::node::{Outcome, require_answer};
use crate::visit::Visit;

const GUEST_ORDERS: &str = "GUEST_ORDERS";

/// Returns the failure that forbids the payment of the hold in the path.
pub(super) async fn claim_share(
    visit: &Visit,
    disown_guest_orders: bool,
) -> Outcome<Result<(), &'static str>> {
    let request = v1::ClaimShareRequest {
        name: visit.name().into(),
        coupon: visit.form.text("coupon").into(),
        visitor: visit.describe_visitor(),
        disown_guest_orders,
    };
    match visit.shop.node.call(request).await {
        Err(error) if error.reason == Reason::LimitReached => Ok(Err(match error.detail("limit") {
            _ if !error.detail("guest_orders").is_empty() => GUEST_ORDERS,
            _ if !error.detail("open_payments").is_empty() => "MAILBOX_PAYING",
            "per_member_max" => "MAILBOX_COUPON",
            _ => "MAILBOX_LIMIT",
        })),
        // The payment answers a repetition with its order.
        Err(error) if error.reason == Reason::HoldNotFound || error.reason == Reason::PaymentInProgress => {
            Ok(Ok(()))
        }
        claimed => claimed.map(|_| Ok(())),
    }
}

fn list_ticket_fields(visit: &Visit) -> Vec<String> {
    visit.form.tickets().iter().map(|ticket| format!("{}:{}", ticket.seat, ticket.ticket_type)).collect()
}

/// The address of a page of the hold in the path, with the ticket types of the form.
pub(super) fn link_with_choice(visit: &Visit, page: &str, coupon: &str, failure: &str) -> String {
    let tickets = list_ticket_fields(visit);
    let fields = [("coupon", coupon), ("failure", failure)]
        .into_iter()
        .chain(tickets.iter().map(|ticket| ("ticket", ticket.as_str())));
    add_query(&format!("/{page}/{}", visit.name()), &fields.collect::<Vec<_>>())
}

/// The page on which the buyer can go on after a failure of [`claim_share`].
pub(super) fn link_to_remedy(visit: &Visit, failure: &str) -> String {
    let coupon = visit.form.text("coupon");
    match failure {
        GUEST_ORDERS => link_with_choice(visit, "disown", coupon, ""),
        "MAILBOX_COUPON" => link_with_choice(visit, "pay", "", failure),
        _ => link_with_choice(visit, "pay", coupon, failure),
    }
}

pub(crate) async fn ask_to_disown(visit: &Visit) -> Outcome<Answer> {
    let tickets = list_ticket_fields(visit);
    let values = context! { hold => visit.name(), coupon => visit.form.text("coupon"), back => link_with_choice(visit, "pay", "", GUEST_ORDERS), tickets };
    visit.render("disown.html", values)
}

pub(crate) async fn disown_orders(visit: &Visit) -> Outcome<Answer> {
    // The checkout explains a hold that has ended, or is another person's.
    let is_open = require_answer(open_hold(visit).await)?.is_ok();
    let failure = if is_open { claim_share(visit, true).await?.err() } else { None };
    Ok(Answer::go_to(&link_to_remedy(visit, failure.unwrap_or_default())))
}
