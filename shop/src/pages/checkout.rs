//! The checkout: ticket types, coupons, the buyer's contact and the way to pay.

use earlybird_proto::Reason;
use earlybird_proto::v1::{self, hold, order};
use earlybird_text::money::currency_decimals;
use http::StatusCode;
use minijinja::context;

use super::access_codes::{apply_access_code, find_access};
use super::contact::{find_mistyped, save_checkout, show_details};
use super::coupons::{forget_kept_code, list_coupons, read_kept_code};
use super::payment_links::link_to_outcome;
use super::seal::write_seal;
use super::share::link_with_choice;
use crate::access::{find_order_of_hold, open_hold};
use crate::answer::Answer;
use crate::catalogue::{id_of, performance_of};
use crate::documents::read_version;
use crate::node::{Outcome, require_answer};
use crate::settings::SignInRule;
use crate::values::show;
use crate::visit::Visit;

pub(crate) async fn show_checkout(visit: &Visit) -> Outcome<Answer> {
    let read_hold = async {
        let v1::OrderContact { name, buyer_id, details, .. } = open_hold(visit).await?;
        Outcome::Ok((
            visit.shop.node.call(v1::GetHoldRequest { name, buyer_id }).await?,
            details.unwrap_or_default(),
        ))
    };
    let (hold, details) = match read_hold.await {
        Ok((hold, details)) if hold.state() == hold::State::Active => (hold, details),
        Err(error) if error.reason != Reason::HoldNotFound => return Err(error),
        _ => return leave_hold(visit).await,
    };
    if let Some(code) = read_kept_code(visit) {
        return claim_coupon(visit, &hold.buyer_id, "", &code).await.inspect(|_| forget_kept_code(visit));
    }
    let (shop, buyer) = (&visit.shop, hold.buyer_id.as_str());
    let event = shop.catalogue.read_event(performance_of(&hold.name)).await?;
    let (performance, currency) = (&*event.performance, event.performance.currency_code.as_str());
    let access = find_access(visit, buyer, performance).await?;
    let plain = v1::QuotePriceRequest {
        hold: hold.name.clone(),
        buyer_id: buyer.into(),
        access_code: access.code.clone(),
        ..Default::default()
    };
    let mut coupon = visit.form.text("coupon");
    let mut failure = match visit.form.text("code") {
        "" => visit.form.text("failure"),
        cancelled @ "PAY_PROCESS_CANCELED" => cancelled,
        _ => "PAYMENT_DECLINED",
    };
    let chosen = shop
        .node
        .ask(v1::QuotePriceRequest { coupon: coupon.into(), tickets: visit.form.tickets(), ..plain.clone() })
        .await?;
    let mut quote = match &chosen {
        Ok(quote) => quote.clone(),
        // A choice that is no longer possible is left out.
        Err(error) => {
            (coupon, failure) = ("", &error.reason);
            shop.node.call(plain).await?
        }
    };
    quote.ticket_types.retain(|kind| {
        !kind.box_office_only() && (kind.grades.is_empty() || kind.grades.contains(&access.grade))
    });
    let alias = visit.choose_alias(buyer);
    let account = shop.choose_account(&visit.path);
    let needs_key = quote.payable_minor > 0
        && (account.takes_online(currency)
            || quote.payment_provider == "stripe" && !shop.settings.organisers.is_empty());
    if let Some(setting) = shop.find_missing_key(&account, &quote).filter(|_| needs_key) {
        tracing::error!(
            "{} cannot be paid: the node's account needs {setting} as the only key for it",
            performance.name
        );
        metrics::counter!("earlybird_shop_missing_keys_total").increment(1);
        return visit.tell(
            StatusCode::SERVICE_UNAVAILABLE,
            "payment_unavailable",
            context! { note => "failures.PAYMENT_SET_UP" },
        );
    }
    if quote.payable_minor > 0 && !has_way_to_pay(visit, currency)? {
        tracing::error!(
            "{} cannot be paid: the provider takes no {currency}, and how_to_pay is empty",
            performance.name
        );
        let values = context! { note => "no_way_to_pay" };
        return visit.tell(StatusCode::SERVICE_UNAVAILABLE, "payment_unavailable", values);
    }
    let uses_toss_window = !account.uses_stripe && !shop.is_simulated && account.takes_online(currency);
    let toss = uses_toss_window.then(|| {
        context! { client_key => account.keys.toss_client_key.as_str(), order_id => format!("{}{}", performance.payment_order_id_prefix, id_of(&hold.name)) }
    });
    let values = context! {
        event => event.show(),
        hold => show("Hold", &v1::Hold { buyer_id: alias.into(), ..hold.clone() }),
        quote => show("PriceQuote", &quote),
        contact => (shop.settings.sign_in != SignInRule::Off).then(|| show_details(visit, alias, details)),
        coupons => list_coupons(visit, buyer, performance, coupon).await?,
        own_price_seats => performance.seat_prices.iter().flat_map(|own| own.seats.clone()).collect::<Vec<_>>(),
        sign_in => visit.offer_sign_in(&visit.link_back()).filter(|_| failure.starts_with("MAILBOX_")),
        seal => write_seal(visit),
        access_code => access.code,
        terms_version => visit.find_document("terms").as_ref().map(read_version).transpose()?,
        stripe => context! { methods => shop.settings.stripe_methods.as_str(), decimals => count_stripe_decimals(currency) },
        coupon,
        failure,
        toss,
    };
    visit.render("checkout.html", values)
}

/// A currency that the provider does not take needs the venue's own instructions.
pub(super) fn has_way_to_pay(visit: &Visit, currency: &str) -> Outcome<bool> {
    Ok(visit.shop.is_simulated
        || visit.shop.choose_account(&visit.path).takes_online(currency)
        || !visit.translate("how_to_pay", context! {})?.trim().is_empty())
}

/// Applies a coupon or a promo code, and shows the checkout again.
pub(crate) async fn choose(visit: &Visit) -> Outcome<Answer> {
    // Only for somebody who is about to pay, because the stock of coupons is limited.
    let hold = match open_hold(visit).await {
        Err(error) if error.reason == Reason::HoldNotFound => return leave_hold(visit).await,
        hold => hold?,
    };
    if visit.shop.settings.sign_in != SignInRule::Off && visit.form.find("email").is_some() {
        // The form need not be complete yet.
        save_checkout(visit).await?.ok();
    }
    match visit.form.find("use") {
        Some(pressed) => claim_coupon(visit, &hold.buyer_id, pressed, "").await,
        None => {
            claim_coupon(visit, &hold.buyer_id, visit.form.text("coupon"), visit.form.text("promo")).await
        }
    }
}

/// `coupon` may name a campaign. A code that is no promo code is tried as an access code.
async fn claim_coupon(visit: &Visit, buyer: &str, coupon: &str, promo_code: &str) -> Outcome<Answer> {
    let is_campaign = coupon.starts_with("campaigns/");
    let claim = match promo_code {
        "" if !is_campaign => return Ok(return_to_checkout(visit, coupon, "")),
        "" => v1::ClaimCouponRequest { campaign: coupon.into(), ..Default::default() },
        _ => v1::ClaimCouponRequest {
            promo_code: promo_code.into(),
            performance: performance_of(visit.name()).into(),
            ..Default::default()
        },
    };
    let claim = v1::ClaimCouponRequest {
        member_id: buyer.into(),
        request_id: uuid::Uuid::new_v4().to_string(),
        ..claim
    };
    Ok(match visit.shop.node.ask(claim).await? {
        Ok(claimed) => return_to_checkout(visit, &claimed.name, ""),
        Err(error) => {
            let failure = match (promo_code.is_empty(), error.reason.as_str()) {
                (false, "PROMO_CODE_INVALID") => {
                    match require_answer(apply_access_code(visit, buyer, promo_code).await)? {
                        Ok(()) => "",
                        Err(error) if error.reason == Reason::AccessCodeUsed => "ACCESS_CODE_USED",
                        Err(_) => "PROMO_CODE_INVALID",
                    }
                }
                (false, "INVALID_FIELD") => "PROMO_CODE_INVALID",
                (false, "LIMIT_REACHED") => "PROMO_CODE_USED",
                (_, "") => "FAILED",
                (_, reason) => reason,
            };
            return_to_checkout(visit, if is_campaign { "" } else { coupon }, failure)
        }
    })
}

/// The checkout with the ticket types of the form.
pub(super) fn return_to_checkout(visit: &Visit, coupon: &str, failure: &str) -> Answer {
    let failure = if failure.is_empty() { find_mistyped(visit).unwrap_or_default() } else { failure };
    Answer::go_to(&link_with_choice(visit, "pay", coupon, failure))
}

/// The page for a hold that cannot be paid any more. After the back button or in a second tab, that is its order.
pub(super) async fn leave_hold(visit: &Visit) -> Outcome<Answer> {
    let order = find_order_of_hold(visit).await?;
    // A payment may have been declined just now, which leaves its hold. The page of a bank transfer tells its end.
    if let Some(order) = &order
        && (order.state() != order::State::Declined
            || order.deposit_deadline.is_some()
            || is_active(visit, order).await?)
    {
        return Ok(Answer::go_to(&link_to_outcome(order)));
    }
    if require_answer(is_booked(visit).await)?.unwrap_or(false) {
        let values = context! { note => "find_booking", sign_in => visit.offer_sign_in("/orders") };
        return visit.tell(StatusCode::OK, "paid_elsewhere", values);
    }
    let (performance, note) = (performance_of(visit.name()), order.map(|_| "payment_failed"));
    if visit.shop.catalogue.read_performance(performance).await?.cancellation.is_some() {
        return visit.tell(StatusCode::OK, "failures.PERFORMANCE_CANCELLED", context! { note });
    }
    visit.tell(StatusCode::OK, "failures.HOLD_EXPIRED", context! { note, back => format!("/{performance}") })
}

/// Whether the order's hold can still be paid.
pub(super) async fn is_active(visit: &Visit, order: &v1::Order) -> Outcome<bool> {
    let request = v1::GetHoldRequest { name: order.hold.clone(), buyer_id: order.buyer_id.clone() };
    Ok(visit.shop.node.ask(request).await?.is_ok_and(|hold| hold.state() == hold::State::Active))
}

/// Whether the hold in the path has become an order, whoever may open that.
async fn is_booked(visit: &Visit) -> Outcome<bool> {
    let (node, name) = (&visit.shop.node, visit.name());
    let buyer_id =
        node.call(v1::GetOrderContactRequest { name: name.into(), ..Default::default() }).await?.buyer_id;
    let request =
        v1::ListOrdersRequest { parent: performance_of(name).into(), buyer_id, ..Default::default() };
    Ok(node
        .call(request)
        .await?
        .orders
        .iter()
        .any(|order| order.hold == name && order.state() != order::State::Declined))
}

/// Stripe differs from ISO 4217 in three currencies.
fn count_stripe_decimals(currency: &str) -> u32 {
    match currency {
        "ISK" | "UGX" => 2,
        "MGA" => 0,
        _ => currency_decimals(currency).unwrap_or(2),
    }
}
