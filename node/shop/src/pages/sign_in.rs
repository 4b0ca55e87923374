//! Sign-in by a mailed code or by OpenID Connect, and sign-out.

use std::time::Duration;

use earlybird_proto::v1;
use http::StatusCode;
use minijinja::context;

use super::access_codes::remember_redeemer;
use super::contact::{read_email, update_contact};
use crate::access::list_orders;
use crate::answer::Answer;
use crate::cookies::Signer;
use crate::form::add_query;
use crate::node::{Outcome, ShopError};
use crate::openid::{IdentityProvider, SignInAttempt};
use crate::visit::Visit;

/// The cookies of a sign-in that is under way outlast its code, so that the page can say why the code fails.
pub(super) const ATTEMPT_LASTS_S: u64 = 3_600;
const EVENTS_TIME_MAX: Duration = Duration::from_secs(2);

pub(crate) async fn show_form(visit: &Visit) -> Outcome<Answer> {
    if visit.account.is_some() {
        return Ok(Answer::go_to(visit.form.next_page()));
    }
    render_form(visit, "", visit.form.text("failure"), false)
}

pub(crate) async fn send_code(visit: &Visit) -> Outcome<Answer> {
    let (signer, typed) = (require_codes(visit)?, visit.form.text("email"));
    let Some(email) = read_email(visit) else {
        return render_form(visit, typed, "EMAIL_INVALID", false);
    };
    let request = v1::BeginSignInRequest {
        email: email.clone(),
        language: visit.language.tag.clone(),
        ..Default::default()
    };
    match visit.shop.node.call_once(request).await {
        Ok(_) => {
            visit.cookies.set("address", &signer.sign("address", &email, ATTEMPT_LASTS_S), ATTEMPT_LASTS_S);
            Ok(Answer::go_to(&add_query("/sign-in/code", &[("next", visit.form.next_page())])))
        }
        Err(error) if error.reason == "LIMIT_REACHED" => {
            render_form(visit, typed, "TOO_MANY_SIGN_INS", false)
        }
        Err(error) => Err(error),
    }
}

pub(crate) async fn show_code_form(visit: &Visit) -> Outcome<Answer> {
    let email = read_address(visit)?;
    if visit.account.is_some() || email.is_empty() {
        show_form(visit).await
    } else {
        render_form(visit, &email, "", true)
    }
}

pub(crate) async fn check_code(visit: &Visit) -> Outcome<Answer> {
    let email = read_address(visit)?;
    if visit.account.is_some() || email.is_empty() {
        return show_form(visit).await;
    }
    let request = v1::CompleteSignInRequest {
        email: email.clone(),
        code: visit.form.text("code").into(),
        ..Default::default()
    };
    match visit.shop.node.call_once(request).await {
        Ok(signed_in) => finish(visit, signed_in, visit.form.next_page()).await,
        Err(error) if error.reason == "SIGN_IN_CODE_INVALID" || error.reason == "INVALID_FIELD" => {
            render_form(visit, &email, "SIGN_IN_CODE_INVALID", true)
        }
        Err(error) => Err(error),
    }
}

pub(crate) async fn go_to_provider(visit: &Visit) -> Outcome<Answer> {
    let (provider, signer) = require_provider(visit)?;
    match provider.begin(visit.form.next_page()).await {
        Ok((url, attempt)) => {
            visit.cookies.set("openid", &signer.sign("openid", &attempt, ATTEMPT_LASTS_S), ATTEMPT_LASTS_S);
            Ok(Answer::go_to(&url))
        }
        Err(error) => Ok(fail_at_provider(visit.form.next_page(), &error)),
    }
}

pub(crate) async fn return_from_provider(visit: &Visit) -> Outcome<Answer> {
    let (provider, signer) = require_provider(visit)?;
    let attempt: Option<SignInAttempt> =
        visit.cookies.get("openid").and_then(|cookie| signer.verify("openid", cookie));
    let Some(attempt) = attempt.filter(|attempt| attempt.state == visit.form.text("state")) else {
        return Ok(fail_at_provider("", &"this browser has not begun the sign-in"));
    };
    let identity = match visit.form.find("code") {
        Some(code) => provider.complete(&attempt, code).await,
        None => Err(anyhow::anyhow!("the provider says {:?}", visit.form.text("error"))),
    };
    let request = match identity {
        Ok(identity) => v1::SignInWithIdentityRequest {
            issuer: identity.issuer,
            subject: identity.subject,
            verified_email: identity.email,
        },
        Err(error) => return Ok(fail_at_provider(&attempt.next, &error)),
    };
    finish(visit, visit.shop.node.call(request).await?, &attempt.next).await
}

pub(crate) async fn ask_to_forget(visit: &Visit) -> Outcome<Answer> {
    visit.render("forget.html", context! {})
}

pub(crate) async fn sign_out(visit: &Visit) -> Outcome<Answer> {
    visit.clear_browser();
    // The list of events needs the node, and its failure must not look like that of the sign-out.
    if !matches!(
        tokio::time::timeout(EVENTS_TIME_MAX, visit.shop.catalogue.list_performances()).await,
        Ok(Ok(_))
    ) {
        return visit.tell(StatusCode::OK, "forgotten", context! {});
    }
    Ok(Answer::go_to("/"))
}

/// Opens the session. Earlier orders of this browser that have no address get the verified one, or a sign-out would lose them.
async fn finish(visit: &Visit, signed_in: v1::CompleteSignInResponse, next: &str) -> Outcome<Answer> {
    let email = signed_in.email.clone();
    visit.open_session(signed_in);
    if visit.cookies.get("codes").is_some() && visit.cookies.get("redeemer").is_none() {
        remember_redeemer(visit, &visit.guest);
    }
    let of_guest = v1::ListOrdersRequest {
        parent: "performances/-".into(),
        buyer_id: visit.guest.clone(),
        page_size: 1,
        ..Default::default()
    };
    // Most browsers have no order, and this call asks only one node.
    if email.is_empty() || visit.shop.node.call(of_guest).await?.orders.is_empty() {
        return Ok(Answer::go_to(next));
    }
    let has_tickets =
        |access: &v1::OrderAccess| access.order.as_ref().is_some_and(|order| !order.seats_left.is_empty());
    let mut contacts =
        list_orders(visit).await?.orders.into_iter().filter(has_tickets).filter_map(|access| access.contact);
    if contacts.any(|contact| {
        contact.buyer_id == visit.guest && contact.details.is_none_or(|details| details.email.is_empty())
    }) {
        update_contact(
            visit,
            v1::Contact { buyer_id: visit.guest.clone(), email, ..Default::default() },
            vec!["email"],
        )
        .await?;
    }
    Ok(Answer::go_to(next))
}

fn render_form(visit: &Visit, email: &str, failure: &str, has_code: bool) -> Outcome<Answer> {
    let (settings, next) = (&visit.shop.settings, visit.form.next_page());
    let values = context! {
        mails_codes => settings.mailed_codes,
        provider => settings.openid.as_ref().map(|openid| context! { name => openid.name.as_str(), link => add_query("/sign-in/openid", &[("next", next)]) }),
        restart => add_query("/sign-in", &[("next", next)]),
        email,
        failure,
        has_code,
        next,
    };
    visit.render("sign-in.html", values)
}

fn fail_at_provider(next: &str, cause: &impl std::fmt::Display) -> Answer {
    tracing::warn!("a sign-in by OpenID Connect has failed: {cause:#}");
    Answer::go_to(&add_query("/sign-in", &[("next", next), ("failure", "PROVIDER_FAILED")]))
}

/// The address that a code was sent to from this browser, or an empty text.
pub(super) fn read_address(visit: &Visit) -> Outcome<String> {
    let signer = require_codes(visit)?;
    Ok(visit.cookies.get("address").and_then(|cookie| signer.verify("address", cookie)).unwrap_or_default())
}

pub(super) fn require_codes(visit: &Visit) -> Outcome<&Signer> {
    visit.shop.signer.as_ref().filter(|_| visit.shop.settings.mailed_codes).ok_or_else(ShopError::not_found)
}

fn require_provider(visit: &Visit) -> Outcome<(&IdentityProvider, &Signer)> {
    visit.shop.identity_provider.as_ref().zip(visit.shop.signer.as_ref()).ok_or_else(ShopError::not_found)
}
