//! Begins the payment of a hold.

use std::time::Duration;

use earlybird_proto::Reason;
use earlybird_proto::v1::{self, order::State};
use earlybird_text::money::parse_amount;
use http::StatusCode;
use minijinja::context;

use super::access_codes::find_access;
use super::checkout::{choose, has_way_to_pay, leave_hold, return_to_checkout};
use super::contact::{choose_mail_language, save_checkout, store_for_hold};
use super::payment_links::{link_to_attempt, link_to_outcome};
use super::seal::read_seal;
use super::share::{claim_share, link_to_remedy};
use crate::access::find_order_of_hold;
use crate::answer::Answer;
use crate::catalogue::performance_of;
use crate::cookies::derive_uuid;
use crate::node::Outcome;
use crate::settings::SignInRule;
use crate::visit::Visit;

/// Buyers wait no longer for their bank. The payment goes on, and its page tells the end.
const PAYMENT_TIME_MAX: Duration = Duration::from_secs(3);

/// Takes the form of the checkout, or the link by which Toss's window returns.
pub(crate) async fn pay(visit: &Visit) -> Outcome<Answer> {
    let Some(payer_id) = read_seal(visit) else {
        return visit.tell(StatusCode::FORBIDDEN, "foreign", context! {});
    };
    let coupon = visit.form.text("coupon");
    // A promo code that was not tried yet may change the price, which the buyer has to see first.
    if !["", visit.form.text("triedPromo")].contains(&visit.form.text("promo")) {
        return choose(visit).await;
    }
    let performance = visit.shop.catalogue.read_performance(performance_of(visit.name())).await?;
    let is_return = visit.path.starts_with("/paid/");
    let is_own_browser = !is_return || visit.buyers().contains(&payer_id.as_str());
    let checked = if is_return {
        check_return(visit, &payer_id, is_own_browser).await?
    } else {
        save_checkout(visit).await?
    };
    let buyer = match checked {
        Ok(buyer) => buyer,
        Err(_) if !is_own_browser => return point_to_own_browser(visit, "return_to_browser"),
        Err("HOLD_NOT_FOUND" | "PAYMENT_IN_PROGRESS") => return leave_hold(visit).await,
        Err(failure) => return Ok(return_to_checkout(visit, coupon, failure)),
    };
    let Ok(amount_minor @ 0..) = parse_amount(visit.form.text("amount"), &performance.currency_code) else {
        return Ok(return_to_checkout(visit, coupon, "AMOUNT_MISMATCH"));
    };
    if amount_minor > 0 && !has_way_to_pay(visit, &performance.currency_code)? {
        return Ok(return_to_checkout(visit, coupon, ""));
    }
    match claim_share(visit, false).await? {
        Err(_) if !is_own_browser => return point_to_own_browser(visit, "return_to_browser"),
        Err(failure) => return Ok(Answer::go_to(&link_to_remedy(visit, failure))),
        Ok(()) => {}
    }
    let access_code = if visit.form.tickets().is_empty() {
        String::new()
    } else {
        find_access(visit, &buyer, &performance).await?.code
    };
    match begin_payment(visit, buyer, &performance, amount_minor, access_code).await {
        Ok(order) if !is_own_browser && order.state() == State::Paid => {
            point_to_own_browser(visit, "states.PAID")
        }
        // Only this browser has the payment key, so it has to retry.
        Err(error) if !is_own_browser && error.is_temporary() => Err(error),
        _ if !is_own_browser => point_to_own_browser(visit, "return_to_browser"),
        Ok(order) => Ok(Answer::go_to(&link_to_outcome(&order))),
        Err(error) if error.is_outcome_unknown() || error.reason == Reason::PaymentInProgress => {
            Ok(Answer::go_to(&link_to_attempt(visit)))
        }
        Err(error) if error.reason == Reason::HoldNotFound => leave_hold(visit).await,
        // The page that retries keeps the payment key.
        Err(error) if error.reason == Reason::Overloaded => Err(error),
        // The order has the cause.
        Err(error)
            if error.reason == Reason::PaymentDeclined
                && let Ok(Some(order)) = find_order_of_hold(visit).await =>
        {
            Ok(Answer::go_to(&link_to_outcome(&order)))
        }
        Err(error) => Ok(return_to_checkout(visit, coupon, &error.reason)),
    }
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

/// Checks that the checkout of `payer_id` has stored its form before it opened the provider's window. Returns the
/// hold's buyer, or the failure.
async fn check_return(
    visit: &Visit,
    payer_id: &str,
    is_own_browser: bool,
) -> Outcome<Result<String, &'static str>> {
    let stored = match visit
        .shop
        .node
        .call(v1::GetOrderContactRequest { name: visit.name().into(), ..Default::default() })
        .await
    {
        Err(error) if error.reason == Reason::HoldNotFound => return Ok(Err("HOLD_NOT_FOUND")),
        stored => stored?,
    };
    // Two people may have opened one offer.
    let is_stored =
        stored.payer_id == payer_id || is_own_browser && visit.buyers().contains(&stored.payer_id.as_str());
    let (mut details, terms_version) = if is_stored {
        (stored.details.unwrap_or_default(), stored.terms_version)
    } else {
        Default::default()
    };
    let asks_for_contact = visit.shop.settings.sign_in != SignInRule::Off;
    let gaps = [
        (asks_for_contact && details.name.is_empty(), "NAME_INVALID"),
        (asks_for_contact && details.email.is_empty(), "EMAIL_INVALID"),
        (visit.find_document("terms").is_some() && terms_version.is_empty(), "TERMS_NOT_ACCEPTED"),
        (!is_stored && !is_own_browser, "FAILED"),
    ];
    match gaps.into_iter().find(|(is_missing, _)| *is_missing) {
        Some((_, failure)) => Ok(Err(failure)),
        // There was nothing to type, or the guest has signed in while the window was open.
        None if is_own_browser && stored.payer_id != visit.buyer() => {
            details.language = choose_mail_language(visit).await?;
            store_for_hold(visit, details, terms_version).await
        }
        None => Ok(Ok(stored.buyer_id)),
    }
}

async fn begin_payment(
    visit: &Visit,
    buyer_id: String,
    performance: &v1::Performance,
    amount_minor: i64,
    access_code: String,
) -> Outcome<v1::Order> {
    let (shop, hold, tickets) = (&visit.shop, visit.name().to_owned(), visit.form.tickets());
    let (payment_key, coupon) =
        (visit.form.text("paymentKey").to_owned(), visit.form.text("coupon").to_owned());
    let request_id = derive_uuid(&format!("{buyer_id}{hold}{payment_key}"));
    let account = shop.choose_account(&visit.path);
    let order = if account.takes_online(&performance.currency_code) {
        let return_url = if account.uses_stripe {
            format!("{}/returned/{hold}", shop.settings.url)
        } else {
            String::new()
        };
        let request = v1::PayHoldRequest {
            hold,
            buyer_id,
            amount_minor,
            payment_key,
            request_id,
            coupon,
            tickets,
            access_code,
            return_url,
            ..Default::default()
        };
        shop.node.call_within(request, PAYMENT_TIME_MAX).await?
    } else {
        let request = v1::BeginPaymentRequest {
            hold,
            buyer_id,
            amount_minor,
            payment_key,
            request_id,
            coupon,
            tickets,
            access_code,
            ..Default::default()
        };
        shop.node.call_within(request, PAYMENT_TIME_MAX).await?
    };
    Ok(match &shop.bank {
        Some(bank) => bank.settle(order).await,
        None => order,
    })
}

/// `earlybird doctor` compares these with the node's keys. The house has an empty name.
pub(crate) async fn send_keys(visit: &Visit) -> Outcome<Answer> {
    let mut keys = visit.shop.settings.organisers.clone();
    keys.insert(String::new(), visit.shop.house_keys.clone());
    Ok(Answer::json(&serde_json::json!((!visit.shop.is_simulated).then_some(keys))))
}
