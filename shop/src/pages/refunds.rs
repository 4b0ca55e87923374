//! Refunds, and the cancellation of an order that awaits a deposit.

use earlybird_proto::Reason;
use earlybird_proto::v1::{self, order::State};
use minijinja::context;

use super::orders::describe_order;
use super::quoted_sum::{create_id_function, read_quoted_sum};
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
    write_quote(visit, None).await
}

async fn write_quote(visit: &Visit, failure: Option<&str>) -> Outcome<Answer> {
    let ((order, event), seats) = (read_order_as_payer(visit).await?, visit.form.seats("seat"));
    if seats.is_empty() {
        return Ok(return_to_order(visit, "REFUND_NONE"));
    }
    let (name, buyer_id) = (order.name.clone(), order.buyer_id.clone());
    let quote =
        match visit.shop.node.ask(v1::QuoteRefundRequest { name, buyer_id, seats, fee_minor: None }).await? {
            Ok(quote) => quote,
            Err(error) => return Ok(return_to_order(visit, name_failure(&error))),
        };
    let values = context! {
        quote => show("QuoteRefundResponse", &quote),
        uuid => create_id_function(quote.amount_minor),
        failure,
        ..describe_order(&order, &event)
    };
    visit.render("refund.html", values)
}

/// Without seats, the form names the account for a refund that waits for one.
pub(crate) async fn refund(visit: &Visit) -> Outcome<Answer> {
    let (v1::Order { name, buyer_id, refunds, .. }, form) =
        (read_order_as_payer(visit).await?.0.into_order(), &visit.form);
    let seats = form.seats("seat");
    if seats.is_empty() && refunds.iter().all(|refund| refund.state() != v1::refund::State::AwaitingAccount) {
        return Ok(return_to_order(visit, if form.find("holder").is_some() { "" } else { "REFUND_NONE" }));
    }
    let amount_minor = read_quoted_sum(form);
    if amount_minor.is_none() && !seats.is_empty() {
        return write_quote(visit, None).await;
    }
    let (refund_account, request_id) = (read_account(form), derive_request_id(visit, &buyer_id));
    let request = v1::RefundOrderRequest {
        name,
        buyer_id,
        seats,
        reason: NOTE.into(),
        request_id,
        refund_account,
        amount_minor,
        ..Default::default()
    };
    match (visit.shop.node.call(request).await, &visit.shop.bank) {
        // The refund has begun, and the order's page follows it.
        (Err(error), _) if error.reason == Reason::PaymentUnknown => {}
        (Err(error), _) if error.is_unanswered() => return Err(error),
        (Err(error), _)
            if amount_minor.is_some()
                && let Some(failure) = name_correctable_failure(&error) =>
        {
            return write_quote(visit, Some(failure)).await;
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

fn is_wrong_account(error: &ShopError) -> bool {
    error.detail("field").starts_with("refund_account")
}

/// The failure of a confirmation, if its page must ask again.
pub(super) fn name_correctable_failure(error: &ShopError) -> Option<&'static str> {
    if error.reason == Reason::AmountMismatch {
        Some("REFUND_CHANGED")
    } else {
        is_wrong_account(error).then_some("REFUND_ACCOUNT_REQUIRED")
    }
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
