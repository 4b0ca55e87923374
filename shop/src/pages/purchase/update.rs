//! Sends the checkout's form before its payment: for a code or a coupon, and before Toss's window opens.

use earlybird_proto::{Reason, v1};
use http::StatusCode;
use http::header::{HeaderName, LOCATION};

use super::access_codes::keep_redeemed_code;
use super::choice::Choice;
use super::form::{list_required, name_code_problem, name_problem, read_accepted_terms, read_contact};
use super::links::link_to_remedy;
use super::promo_code::forget_kept_code;
use crate::answer::Answer;
use crate::catalogue::performance_of;
use crate::filters::explain;
use crate::node::{Outcome, ShopError};
use crate::pages::contact::name_wrong_field;
use crate::visit::Visit;

/// Applies a coupon or a code, and shows the checkout again.
pub(crate) async fn choose(visit: &Visit) -> Outcome<Answer> {
    let (mut choice, mut request) = (Choice::of_form(&visit.form), v1::UpdateCheckoutRequest::default());
    match visit.form.find("use") {
        Some(pressed) => choice.coupon = pressed.into(),
        None => request.code = visit.form.text("promo").into(),
    }
    if visit.form.find("email").or(visit.form.find("terms")).is_some() {
        (request.contact, request.terms_version) =
            (Some(read_contact(visit).await?), read_accepted_terms(visit)?);
    }
    apply_choice(visit, choice, request).await
}

/// Applies the promo code that was typed on the seat map.
pub(super) async fn apply_kept_code(visit: &Visit, choice: Choice, code: String) -> Outcome<Answer> {
    let answer =
        apply_choice(visit, choice, v1::UpdateCheckoutRequest { code, ..Default::default() }).await?;
    forget_kept_code(visit);
    Ok(answer)
}

async fn apply_choice(visit: &Visit, choice: Choice, request: v1::UpdateCheckoutRequest) -> Outcome<Answer> {
    let has_code = !request.code.is_empty();
    let Some((part, problem)) = update_checkout(visit, &choice, request).await? else {
        return Ok(Answer::go_to(&choice.link_to("pay", visit.name(), "")));
    };
    if let Some(hold) = part.hold.as_ref().filter(|_| !part.access_code.is_empty()) {
        keep_redeemed_code(visit, &hold.buyer_id, &part.access_code);
    }
    let refusal = part
        .problem
        .as_ref()
        .map(|problem| if has_code { name_code_problem(problem) } else { &problem.reason });
    // A limit is told at the payment, because the address may not be the final one yet.
    let mistake = problem.as_ref().filter(|problem| problem.reason == Reason::InvalidField).map(name_problem);
    let choice = Choice { coupon: part.coupon.clone(), ..choice };
    Ok(Answer::go_to(&link_to_remedy(visit, choice, refusal.or(mistake).unwrap_or_default())))
}

/// The checkout's script calls this before it opens the provider's window, whose return address must not have personal data.
pub(crate) async fn send_contact(visit: &Visit) -> Outcome<Answer> {
    let choice = Choice::of_form(&visit.form);
    let request = v1::UpdateCheckoutRequest {
        contact: Some(read_contact(visit).await?),
        terms_version: read_accepted_terms(visit)?,
        // The return from the provider checks the terms.
        required: list_required(visit, false),
        ..Default::default()
    };
    let Some((part, problem)) = update_checkout(visit, &choice, request).await? else {
        return Ok(
            refuse_contact(visit, "HOLD_NOT_FOUND")?.with(LOCATION, &choice.link_to("pay", visit.name(), ""))
        );
    };
    match problem.as_ref().or(part.problem.as_ref()) {
        None => Ok(Answer::new("text/plain", "")),
        Some(problem) if problem.reason == Reason::InvalidField => {
            refuse_contact(visit, name_problem(problem))
        }
        Some(problem) => {
            let failure = name_problem(problem);
            Ok(refuse_contact(visit, failure)?.with(LOCATION, &link_to_remedy(visit, choice, failure)))
        }
    }
}

fn refuse_contact(visit: &Visit, failure: &str) -> Outcome<Answer> {
    let text = explain(&visit.language.templates, failure).map_err(ShopError::internal)?;
    let answer = Answer::new("text/plain; charset=utf-8", text).with_status(StatusCode::UNPROCESSABLE_ENTITY);
    Ok(answer.with(HeaderName::from_static("earlybird-field"), name_wrong_field(failure)))
}

/// Returns the priced part, and what would stop the payment. None for a hold that has ended or is being paid, which
/// the checkout's page explains.
pub(super) async fn update_checkout(
    visit: &Visit,
    choice: &Choice,
    request: v1::UpdateCheckoutRequest,
) -> Outcome<Option<(v1::PricedPart, Option<v1::CheckoutProblem>)>> {
    let performance = visit.shop.catalogue.read_performance(performance_of(visit.name())).await?;
    let request = v1::UpdateCheckoutRequest {
        performance: performance.name.clone(),
        parts: choice.write_parts(visit, &performance),
        visitor: visit.describe_visitor(),
        request_id: uuid::Uuid::new_v4().to_string(),
        ..request
    };
    match visit.shop.node.call(request).await {
        Ok(mut checkout) => {
            visit.keep_token(checkout.account.as_ref());
            Ok(Some((checkout.parts.pop().unwrap_or_default(), checkout.problem)))
        }
        Err(error) if error.reason == Reason::HoldNotFound || error.reason == Reason::PaymentInProgress => {
            Ok(None)
        }
        Err(error) => Err(error),
    }
}
