//! Refunds, and the cancellation of an order that awaits a deposit.

use earlybird_proto::Reason;
use earlybird_proto::v1::{self, order::State};
use minijinja::context;

use super::orders::describe_order;
use crate::access::read_order_as_payer;
use crate::answer::Answer;
use crate::cookies::derive_uuid;
use crate::form::{Form, add_query};
use crate::node::{Outcome, ShopError};
use crate::values::show;
use crate::visit::Visit;

const NOTE: &str = "by the buyer";

/// Asks once more, with the sum.
pub(crate) async fn quote_refund(visit: &Visit) -> Outcome<Answer> {
    let ((order, event), seats) = (read_order_as_payer(visit).await?, visit.form.seats("seat"));
    if seats.is_empty() {
        return Ok(return_to_order(visit, "REFUND_NONE"));
    }
    match visit
        .shop
        .node
        .ask(v1::QuoteRefundRequest {
            name: order.name.clone(),
            buyer_id: order.buyer_id.clone(),
            seats,
            fee_minor: None,
        })
        .await?
    {
        Ok(quote) => visit.render(
            "refund.html",
            context! { quote => show("QuoteRefundResponse", &quote), failure => name_account_failure(visit), ..describe_order(&order, &event) },
        ),
        Err(error) => Ok(return_to_order(visit, name_failure(&error))),
    }
}

/// Without seats, the form names the account for a refund that waits for one.
pub(crate) async fn refund(visit: &Visit) -> Outcome<Answer> {
    let (v1::Order { name, buyer_id, refunds, .. }, form) =
        (read_order_as_payer(visit).await?.0.into_order(), &visit.form);
    let seats = form.seats("seat");
    if seats.is_empty() && refunds.iter().all(|refund| refund.state() != v1::refund::State::AwaitingAccount) {
        return Ok(return_to_order(visit, if form.find("holder").is_some() { "" } else { "REFUND_NONE" }));
    }
    let (refund_account, request_id) = (read_account(form), derive_request_id(visit, &buyer_id));
    let request = v1::RefundOrderRequest {
        name,
        buyer_id,
        seats,
        reason: NOTE.into(),
        request_id,
        refund_account,
        ..Default::default()
    };
    match (visit.shop.node.call(request).await, &visit.shop.bank) {
        // The refund has begun, and the order's page follows it.
        (Err(error), _) if error.reason == Reason::PaymentUnknown => {}
        (Err(error), _) if error.is_unanswered() => return Err(error),
        (Err(error), _) if is_wrong_account(&error) && form.find("seat").is_some() => {
            return quote_refund(visit).await;
        }
        (Err(error), _) => return Ok(return_to_order(visit, name_failure(&error))),
        (Ok(order), Some(bank)) => drop(bank.settle(order).await),
        (Ok(_), None) => {}
    }
    Ok(return_to_order(visit, ""))
}

pub(crate) async fn ask_to_cancel(visit: &Visit) -> Outcome<Answer> {
    let (order, event) = read_order_as_payer(visit).await?;
    if order.state() == State::AwaitingDeposit {
        visit.render("cancel.html", describe_order(&order, &event))
    } else {
        Ok(return_to_order(visit, ""))
    }
}

pub(crate) async fn cancel_deposit(visit: &Visit) -> Outcome<Answer> {
    let v1::Order { name, buyer_id, .. } = read_order_as_payer(visit).await?.0.into_order();
    let request = v1::CancelDepositRequest {
        name,
        buyer_id,
        reason: NOTE.into(),
        request_id: uuid::Uuid::new_v4().to_string(),
    };
    match visit.shop.node.call(request).await {
        Err(error) if error.reason != Reason::OrderState => Err(error),
        Ok(order) if order.state() == State::AwaitingDeposit => {
            Ok(Answer::go_to(&format!("/{}?cancelling=1", order.name)))
        }
        // The deposit may have come first. The order's page says which.
        _ => Ok(return_to_order(visit, "")),
    }
}

pub(super) fn is_wrong_account(error: &ShopError) -> bool {
    error.detail("field").starts_with("refund_account")
}

/// A form with a bank account comes back only if that was refused.
pub(super) fn name_account_failure(visit: &Visit) -> Option<&'static str> {
    visit.form.find("holder").map(|_| "REFUND_ACCOUNT_REQUIRED")
}

pub(super) fn read_account(form: &Form) -> Option<v1::RefundAccount> {
    form.find("holder").map(|holder| v1::RefundAccount {
        bank_code: form.text("bank").into(),
        account_number: form.text("account").replace([' ', '-'], ""),
        holder_name: holder.trim().into(),
    })
}

/// The same for each click on one form, so that a second click changes nothing.
pub(super) fn derive_request_id(visit: &Visit, buyer_id: &str) -> String {
    derive_uuid(&format!("{buyer_id}{}{}", visit.name(), visit.form.text("request")))
}

pub(super) fn return_to_order(visit: &Visit, failure: &str) -> Answer {
    Answer::go_to(&add_query(&format!("/{}", visit.name()), &[("failure", failure)]))
}

fn name_failure(error: &ShopError) -> &str {
    match error.detail("cause") {
        cause @ ("TICKET_USED" | "REMAINING_SEATS") => cause,
        _ if is_wrong_account(error) => "REFUND_ACCOUNT_REQUIRED",
        _ => &error.reason,
    }
}
