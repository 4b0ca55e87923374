//! The page of the checkout: ticket types, coupons, the payer's details and the way to pay.

use earlybird_proto::v1::{self, order};
use earlybird_text::money::currency_decimals;
use http::StatusCode;
use minijinja::context;

use super::choice::Choice;
use super::links::link_to_outcome;
use super::promo_code::read_kept_code;
use super::seal::write_seal;
use crate::answer::Answer;
use crate::catalogue::performance_of;
use crate::documents::read_version;
use crate::node::Outcome;
use crate::pages::contact::show_details;
use crate::settings::SignInRule;
use crate::values::show;
use crate::visit::Visit;

/// A remembered coupon that fails for another reason has been used or has ended, which is no news.
const NEWS_OF_COUPONS: [&str; 2] = ["MINIMUM_SPEND", "COUPON_NOT_APPLICABLE"];

pub(crate) async fn show_checkout(visit: &Visit) -> Outcome<Answer> {
    let (shop, recalled) = (&visit.shop, Choice::recall(visit));
    let (is_recalled, choice) =
        (recalled.is_some(), recalled.unwrap_or_else(|| Choice::of_form(&visit.form)));
    if let Some(code) = read_kept_code(visit) {
        return super::update::apply_kept_code(visit, choice, code).await;
    }
    let event = shop.catalogue.read_event(performance_of(visit.name())).await?;
    let performance = &*event.performance;
    let parts = choice.write_parts(visit, performance);
    let access_code = parts[0].access_code.clone();
    let (checkout, part) = open_checkout(visit, parts).await?;
    let (Some(hold), Some(quote)) = (&part.hold, &part.quote) else {
        return show_ended_hold(visit, part).await;
    };
    if let Some(refusal) = refuse_unpayable(visit, performance, quote)? {
        return Ok(refusal);
    }
    Choice { coupon: part.coupon.clone(), ..choice }.keep(visit);
    let refusal = part.problem.as_ref().map(|problem| problem.reason.as_str());
    let failure = refusal
        .filter(|reason| !is_recalled || NEWS_OF_COUPONS.contains(reason))
        .unwrap_or_else(|| read_failure(visit));

    let (account, currency) = (shop.choose_account(&visit.path), performance.currency_code.as_str());
    let uses_toss_window = !account.uses_stripe && !shop.is_simulated && account.takes_online(currency);
    let toss = uses_toss_window.then(|| {
        context! { client_key => account.keys.toss_client_key.as_str(), order_id => checkout.payment_order_id.as_str() }
    });
    let v1::CheckoutContact { name, email, phone, language, recipient } =
        checkout.contact.unwrap_or_default();
    let (alias, recipient) = (visit.choose_alias(&hold.buyer_id), recipient.unwrap_or_default());
    let as_typed = |field, stored: &str| {
        visit.typed.find(field).filter(|typed| !typed.is_empty()).unwrap_or(stored).to_owned()
    };
    let describe_offer = |offer: &v1::priced_part::Offer| {
        context! { name => offer.name.as_str(), title => offer.display_name.as_str() }
    };
    let payer = v1::ContactDetails { name, email, phone, language: language.clone() };
    let values = context! {
        event => event.show(),
        hold => show("Hold", &v1::Hold { buyer_id: alias.into(), ..hold.clone() }),
        quote => show("PriceQuote", quote),
        mail_language => visit.account.as_ref().map(|_| language.as_str()),
        contact => (shop.settings.sign_in != SignInRule::Off).then(|| {
            context! { is_payer => true, ..show_details(visit, alias, payer) }
        }),
        recipient => context! {
            name => as_typed("recipientName", &recipient.name),
            email => as_typed("recipientEmail", &recipient.email),
        },
        coupons => Vec::from_iter(part.coupons.iter().map(describe_offer)),
        own_price_seats => performance.seat_prices.iter().flat_map(|own| own.seats.clone()).collect::<Vec<_>>(),
        sign_in => visit.offer_sign_in(&visit.link_back()).filter(|_| failure.starts_with("MAILBOX_")),
        seal => write_seal(visit),
        terms_version => visit.find_document("terms").as_ref().map(read_version).transpose()?,
        accepted_terms => checkout.terms_version,
        stripe => context! { methods => shop.settings.stripe_methods.as_str(), decimals => count_stripe_decimals(currency) },
        coupon => part.coupon.as_str(),
        access_code,
        failure,
        toss,
    };
    visit.render("checkout.html", values)
}

async fn open_checkout(
    visit: &Visit,
    parts: Vec<v1::CheckoutPart>,
) -> Outcome<(v1::Checkout, v1::PricedPart)> {
    let performance = performance_of(visit.name()).into();
    let mut checkout = visit
        .shop
        .node
        .call(v1::OpenCheckoutRequest { performance, parts, visitor: visit.describe_visitor() })
        .await?;
    visit.confirm_account(checkout.account.as_ref())?;
    let part = checkout.parts.pop().unwrap_or_default();
    Ok((checkout, part))
}

/// The failure that has led to this page. Toss's window adds a `code` to its link.
fn read_failure(visit: &Visit) -> &str {
    match visit.form.text("code") {
        "" => visit.form.text("failure"),
        cancelled @ "PAY_PROCESS_CANCELED" => cancelled,
        _ => "PAYMENT_DECLINED",
    }
}

/// The page for a shop whose settings leave no way to pay.
fn refuse_unpayable(
    visit: &Visit,
    performance: &v1::Performance,
    quote: &v1::PriceQuote,
) -> Outcome<Option<Answer>> {
    let (shop, name, currency) = (&visit.shop, &performance.name, performance.currency_code.as_str());
    let account = shop.choose_account(&visit.path);
    let needs_key = account.takes_online(currency)
        || quote.payment_provider == "stripe" && !shop.settings.organisers.is_empty();
    let note = if quote.payable_minor == 0 {
        return Ok(None);
    } else if let Some(setting) = shop.find_missing_key(&account, quote).filter(|_| needs_key) {
        tracing::error!("{name} cannot be paid: the node's account needs {setting} as the only key for it");
        metrics::counter!("earlybird_shop_missing_keys_total").increment(1);
        "failures.PAYMENT_SET_UP"
    } else if has_way_to_pay(visit, currency)? {
        return Ok(None);
    } else {
        tracing::error!("{name} cannot be paid: the provider takes no {currency}, and how_to_pay is empty");
        "no_way_to_pay"
    };
    visit.tell(StatusCode::SERVICE_UNAVAILABLE, "payment_unavailable", context! { note }).map(Some)
}

/// A currency that the provider does not take needs the venue's own instructions.
pub(super) fn has_way_to_pay(visit: &Visit, currency: &str) -> Outcome<bool> {
    Ok(visit.shop.is_simulated
        || visit.shop.choose_account(&visit.path).takes_online(currency)
        || !visit.translate("how_to_pay", context! {})?.trim().is_empty())
}

/// The page for a hold that cannot be paid any more. After the back button or in a second tab, that is its order.
async fn show_ended_hold(visit: &Visit, part: v1::PricedPart) -> Outcome<Answer> {
    // The page of a bank transfer tells its end.
    if let Some(order) = &part.order
        && (order.state() != order::State::Declined || order.deposit_deadline.is_some())
    {
        return Ok(Answer::go_to(&link_to_outcome(order)));
    }
    if part.booked {
        let values = context! { note => "find_booking", sign_in => visit.offer_sign_in("/orders") };
        return visit.tell(StatusCode::OK, "paid_elsewhere", values);
    }
    let (performance, note) = (performance_of(visit.name()), part.order.map(|_| "payment_failed"));
    if visit.shop.catalogue.read_performance(performance).await?.cancellation.is_some() {
        return visit.tell(StatusCode::OK, "failures.PERFORMANCE_CANCELLED", context! { note });
    }
    visit.tell(StatusCode::OK, "failures.HOLD_EXPIRED", context! { note, back => format!("/{performance}") })
}

/// Stripe differs from ISO 4217 in three currencies.
fn count_stripe_decimals(currency: &str) -> u32 {
    match currency {
        "ISK" | "UGX" => 2,
        "MGA" => 0,
        _ => currency_decimals(currency).unwrap_or(2),
    }
}
