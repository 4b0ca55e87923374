//! Begins the payment of a hold.

use std::time::Duration;

use earlybird_proto::Reason;
use earlybird_proto::v1::submit_checkout_request::{Own, Payment, Provider};
use earlybird_proto::v1::{self, order::State};
use earlybird_text::money::parse_amount;
use http::StatusCode;
use minijinja::context;

use super::checkout::has_way_to_pay;
use super::choice::{Choice, forget_choice};
use super::form::{list_required, name_failure, read_accepted_terms, read_contact};
use super::links::{link_to_attempt, link_to_outcome, return_to_checkout};
use super::seal::read_seal;
use super::update::choose;
use crate::access::find_order_of_hold;
use crate::answer::Answer;
use crate::catalogue::performance_of;
use crate::cookies::derive_uuid;
use crate::node::{Outcome, ShopError};
use crate::settings::SignInRule;
use crate::visit::Visit;

/// Buyers wait no longer for their bank. The payment goes on, and its page tells the end.
const PAYMENT_TIME_MAX: Duration = Duration::from_secs(3);

/// Takes the form of the checkout, or the link by which Toss's window returns.
pub(crate) async fn pay(visit: &Visit) -> Outcome<Answer> {
    let Some(payer_id) = read_seal(visit) else {
        return visit.tell(StatusCode::FORBIDDEN, "foreign", context! {});
    };
    // A promo code that was not tried yet may change the price, which the buyer has to see first.
    if !["", visit.form.text("triedPromo")].contains(&visit.form.text("promo")) {
        return choose(visit).await;
    }
    let performance = visit.shop.catalogue.read_performance(performance_of(visit.name())).await?;
    let Ok(amount_minor @ 0..) = parse_amount(visit.form.text("amount"), &performance.currency_code) else {
        return Ok(return_to_checkout(visit, "AMOUNT_MISMATCH"));
    };
    if amount_minor > 0 && !has_way_to_pay(visit, &performance.currency_code)? {
        return Ok(return_to_checkout(visit, ""));
    }
    let is_return = visit.path.starts_with("/paid/");
    let is_other_browser = is_return && !visit.buyers().contains(&payer_id.as_str());
    let mut request = v1::SubmitCheckoutRequest { amount_minor, ..describe_payment(visit, &performance) };
    if is_return {
        request.payer_id = payer_id;
    } else {
        (request.contact, request.terms_version) =
            (Some(read_contact(visit).await?), read_accepted_terms(visit)?);
    }
    match submit_checkout(visit, request).await {
        Err(error) if error.reason == Reason::SessionEnded => Err(error),
        // Only this browser has the payment key, so it has to retry.
        Err(error) if is_other_browser && error.is_temporary() => Err(error),
        Ok(order) if is_other_browser && order.state() == State::Paid => {
            point_to_own_browser(visit, "states.PAID")
        }
        _ if is_other_browser => point_to_own_browser(visit, "return_to_browser"),
        Ok(order) => Ok(Answer::go_to(&link_to_outcome(&order))),
        Err(error) => explain_failure(visit, error).await,
    }
}

/// The request without its amount and its form.
fn describe_payment(visit: &Visit, performance: &v1::Performance) -> v1::SubmitCheckoutRequest {
    let (account, hold) = (visit.shop.choose_account(&visit.path), visit.name());
    let payment_key = visit.form.text("paymentKey").to_owned();
    let request_id = derive_uuid(&format!("{hold} {payment_key}"));
    let payment = if !account.takes_online(&performance.currency_code) {
        Payment::Own(Own { payment_key, settle_within: None })
    } else if account.uses_stripe {
        Payment::Provider(Provider {
            payment_key,
            return_url: format!("{}/returned/{hold}", visit.shop.settings.url),
        })
    } else {
        Payment::Provider(Provider { payment_key, return_url: String::new() })
    };
    v1::SubmitCheckoutRequest {
        performance: performance.name.clone(),
        parts: Choice::of_form(&visit.form).write_parts(visit, performance),
        visitor: visit.describe_visitor(),
        required: list_required(visit, true),
        payment: Some(payment),
        request_id,
        ..Default::default()
    }
}

async fn submit_checkout(visit: &Visit, request: v1::SubmitCheckoutRequest) -> Outcome<v1::Order> {
    let mut checkout = visit.shop.node.call_within(request, PAYMENT_TIME_MAX).await?;
    visit.keep_token(checkout.account.as_ref());
    forget_choice(visit);
    let order = checkout.parts.pop().and_then(|part| part.order).unwrap_or_default();
    Ok(match &visit.shop.bank {
        Some(bank) => bank.settle(order).await,
        None => order,
    })
}

async fn explain_failure(visit: &Visit, error: ShopError) -> Outcome<Answer> {
    if error.is_outcome_unknown() {
        return Ok(Answer::go_to(&link_to_attempt(visit)));
    }
    // The page that retries keeps the payment key, and another person's hold is not found.
    if [Reason::Overloaded, Reason::NotHolder].iter().any(|reason| error.reason == *reason) {
        return Err(error);
    }
    // The checkout leads to the hold's order, or says that the hold has ended.
    if [Reason::HoldNotFound, Reason::PaymentInProgress].iter().any(|reason| error.reason == *reason) {
        return Ok(return_to_checkout(visit, ""));
    }
    // The order has the cause.
    if error.reason == Reason::PaymentDeclined
        && let Ok(Some(order)) = find_order_of_hold(visit).await
    {
        return Ok(Answer::go_to(&link_to_outcome(&order)));
    }
    Ok(return_to_checkout(visit, name_failure(&error.reason, &error.metadata)))
}

/// For a visitor who may not see the order: this is another browser, or the session has ended.
pub(super) fn point_to_own_browser(visit: &Visit, heading: &str) -> Outcome<Answer> {
    let may_sign_in = visit.account.is_none() && visit.shop.settings.sign_in != SignInRule::Off;
    visit.tell(
        StatusCode::OK,
        heading,
        context! { note => "other_browser", sign_in => may_sign_in.then_some("/sign-in") },
    )
}

/// `earlybird doctor` compares these with the node's keys. The house has an empty name.
pub(crate) async fn send_keys(visit: &Visit) -> Outcome<Answer> {
    let mut keys = visit.shop.settings.organisers.clone();
    keys.insert(String::new(), visit.shop.house_keys.clone());
    Ok(Answer::json(&serde_json::json!((!visit.shop.is_simulated).then_some(keys))))
}
