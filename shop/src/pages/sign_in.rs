//! Sign-in by a mailed code or by OpenID Connect, and sign-out.

use std::time::Duration;

use earlybird_proto::v1;
use earlybird_text::contacts::email_key;
use http::StatusCode;
use http::header::RETRY_AFTER;
use minijinja::{Value, context};

use super::contact::{read_email, update_contact};
use crate::access::list_orders;
use crate::answer::Answer;
use crate::budgets::record_refusal;
use crate::cookies::{Signer, derive_uuid};
use crate::form::add_query;
use crate::node::{Outcome, ShopError};
use crate::openid::{Identity, IdentityProvider, SignInAttempt};
use crate::visit::Visit;

/// The cookies of a sign-in that is under way outlast its code, so that the page can say why the code fails.
const ATTEMPT_LASTS_S: u64 = 3_600;
const EVENTS_TIME_MAX: Duration = Duration::from_secs(2);
/// The log gets this much of the provider's error code, which comes through the browser.
const ERROR_CHARS_MAX: usize = 100;

pub(crate) async fn show_form(visit: &Visit) -> Outcome<Answer> {
    if let Some(account) = &visit.account {
        // A sign-in that has brought the guest along has given the browser a new id.
        for guest in account.guests.first().into_iter().chain([&visit.guest]) {
            give_address_to_orders(visit, guest, &account.email).await?;
        }
        return Ok(Answer::go_to(visit.form.next_page()));
    }
    render_form(visit, "", visit.form.text("failure"), false)
}

pub(crate) async fn send_code(visit: &Visit) -> Outcome<Answer> {
    let (signer, typed) = (require_codes(visit)?, visit.form.text("email"));
    let Some(email) = read_email(visit) else {
        return render_form(visit, typed, "EMAIL_INVALID", false);
    };
    // This code must not prove the address for an identity that the browser's last user has left.
    visit.cookies.remove("openid");
    lead_to_code(visit, signer, &email, visit.form.next_page()).await
}

async fn lead_to_code(visit: &Visit, signer: &Signer, email: &str, next: &str) -> Outcome<Answer> {
    match request_code(visit, signer, email, v1::SignInPurpose::SignInBuyer).await {
        Ok(wait_minutes) => {
            let wait = wait_minutes.map(|minutes| minutes.to_string()).unwrap_or_default();
            Ok(Answer::go_to(&add_query("/sign-in/code", &[("next", next), ("wait", &wait)])))
        }
        Err(error) if error.reason == "LIMIT_REACHED" => {
            let wait_s = error.retry_after.unwrap_or_default().as_millis().div_ceil(1_000).max(1) as u64;
            let form = describe_form(visit, email, "TOO_MANY_SIGN_INS", false);
            let values = context! { retry_minutes => wait_s.div_ceil(60), next, ..form };
            Ok(visit
                .render("sign-in.html", values)?
                .with_status(StatusCode::TOO_MANY_REQUESTS)
                .with(RETRY_AFTER, &wait_s.to_string()))
        }
        Err(error) => Err(error),
    }
}

/// Has a code mailed within the client's budget, and remembers its address in a cookie. Returns the minutes of a long wait.
pub(super) async fn request_code(
    visit: &Visit,
    signer: &Signer,
    email: &str,
    purpose: v1::SignInPurpose,
) -> Outcome<Option<u64>> {
    let browser_proofs = visit.read_browser_proofs();
    if let Some(Err(wait)) =
        visit.client.map(|client| visit.shop.budgets.count_code(client, !browser_proofs.is_empty()))
    {
        record_refusal("codes");
        return Err(ShopError { retry_after: Some(wait), ..ShopError::refused("LIMIT_REACHED") });
    }
    let request = v1::BeginSignInRequest {
        email: email.into(),
        purpose: purpose.into(),
        language: visit.language.tag.clone(),
        browser_proofs,
    };
    let wait = visit.shop.node.call_once(request).await?.expected_wait;
    visit.cookies.set("address", &signer.sign("address", &email, ATTEMPT_LASTS_S), ATTEMPT_LASTS_S);
    Ok(wait.map(|wait| wait.seconds.unsigned_abs().div_ceil(60)))
}

pub(crate) async fn show_code_form(visit: &Visit) -> Outcome<Answer> {
    let email = read_address(visit)?;
    if visit.account.is_some() || email.is_empty() {
        show_form(visit).await
    } else if visit.form.find("check").is_some() && is_undeliverable(visit, &email).await? {
        render_form(visit, &email, "SIGN_IN_UNDELIVERABLE", false)
    } else {
        render_form(visit, &email, "", true)
    }
}

/// The mail server answers after the page is shown, so the page's script asks later.
async fn is_undeliverable(visit: &Visit, email: &str) -> Outcome<bool> {
    let request = v1::GetSignInDeliveryRequest {
        email: email.into(),
        browser_proofs: visit.read_browser_proofs(),
        ..Default::default()
    };
    Ok(visit.shop.node.call(request).await?.undeliverable)
}

pub(crate) async fn check_code(visit: &Visit) -> Outcome<Answer> {
    let email = read_address(visit)?;
    if visit.account.is_some() || email.is_empty() {
        return show_form(visit).await;
    }
    let request = v1::CompleteSignInRequest {
        email: email.clone(),
        code: visit.form.text("code").into(),
        browser_proofs: visit.read_browser_proofs(),
        guest_id: visit.name_active_guest(),
        // A sign-out replaces the guest's secret, so the next user of the browser cannot send the form again.
        retry_secret: visit
            .form
            .find("request")
            .map(|id| derive_uuid(&format!("sign-in {} {id}", visit.guest_secret)))
            .unwrap_or_default(),
        ..Default::default()
    };
    match visit.shop.node.call_once(request).await {
        Ok(mut signed_in) => {
            if let Some(identity) = find_waiting_identity(visit, &email) {
                let proven = describe_identity(visit, Identity { is_vouched: true, ..identity });
                let v1::CompleteSignInResponse { browser_proof, guest_brought_along, .. } = signed_in;
                let proven = v1::SignInWithIdentityRequest { guest_id: String::new(), ..proven };
                signed_in = v1::CompleteSignInResponse {
                    browser_proof,
                    guest_brought_along,
                    ..visit.shop.node.call(proven).await?
                };
            }
            Ok(finish(visit, signed_in, visit.form.next_page()).await)
        }
        Err(error) if error.reason == "SIGN_IN_CODE_INVALID" || error.reason == "INVALID_FIELD" => {
            render_form(visit, &email, "SIGN_IN_CODE_INVALID", true)
        }
        Err(error) => Err(error),
    }
}

pub(crate) async fn go_to_provider(visit: &Visit) -> Outcome<Answer> {
    let (provider, signer) = require_provider(visit, visit.form.text("provider"))?;
    match provider.begin(visit.form.next_page()).await {
        Ok((url, attempt)) => {
            keep_attempt(visit, signer, &attempt);
            Ok(Answer::go_to(&url))
        }
        Err(error) => Ok(fail_at_provider(visit.form.next_page(), &error)),
    }
}

pub(crate) async fn return_from_provider(visit: &Visit) -> Outcome<Answer> {
    let has_providers = !visit.shop.identity_providers.is_empty();
    let signer = visit.shop.signer.as_ref().filter(|_| has_providers).ok_or_else(ShopError::not_found)?;
    let Some(mut attempt) = read_attempt(visit).filter(|attempt| attempt.state == visit.form.text("state"))
    else {
        return Ok(fail_at_provider("", &"this browser has not begun the sign-in"));
    };
    let identity = match (&attempt.identity, visit.form.find("code")) {
        (Some(identity), _) => Ok(identity.clone()),
        (None, Some(code)) => require_provider(visit, &attempt.provider)?.0.complete(&attempt, code).await,
        (None, None) => {
            let error: String = visit.form.text("error").chars().take(ERROR_CHARS_MAX).collect();
            Err(anyhow::anyhow!("the provider says {error:?}"))
        }
    };
    let identity = match identity {
        Ok(identity) => identity,
        Err(error) => return Ok(fail_at_provider(&attempt.next, &error)),
    };
    attempt.identity = Some(identity.clone());
    keep_attempt(visit, signer, &attempt);
    let mut signed_in = visit.shop.node.call(describe_identity(visit, identity.clone())).await?;
    // The identity is new, and its provider does not vouch for its address.
    if signed_in.buyer_id.is_empty() {
        if visit.shop.settings.mailed_codes {
            return lead_to_code(visit, signer, &identity.email, &attempt.next).await;
        }
        signed_in = visit
            .shop
            .node
            .call(describe_identity(visit, Identity { email: String::new(), ..identity }))
            .await?;
    }
    Ok(finish(visit, signed_in, &attempt.next).await)
}

fn describe_identity(
    visit: &Visit,
    Identity { issuer, subject, email, is_vouched }: Identity,
) -> v1::SignInWithIdentityRequest {
    let (verified_email, unverified_email) =
        if is_vouched { (email, String::new()) } else { (String::new(), email) };
    v1::SignInWithIdentityRequest {
        issuer,
        subject,
        verified_email,
        unverified_email,
        guest_id: visit.name_active_guest(),
    }
}

fn keep_attempt(visit: &Visit, signer: &Signer, attempt: &SignInAttempt) {
    visit.cookies.set("openid", &signer.sign("openid", attempt, ATTEMPT_LASTS_S), ATTEMPT_LASTS_S);
}

fn read_attempt(visit: &Visit) -> Option<SignInAttempt> {
    visit.shop.signer.as_ref()?.verify("openid", visit.cookies.get("openid")?)
}

/// The identity for which this browser has to prove the address.
fn find_waiting_identity(visit: &Visit, email: &str) -> Option<Identity> {
    let identity = read_attempt(visit)?.identity?;
    (!identity.is_vouched && email_key(&identity.email) == email_key(email)).then_some(identity)
}

pub(crate) async fn ask_to_forget(visit: &Visit) -> Outcome<Answer> {
    visit.render("forget.html", context! {})
}

pub(crate) async fn forget_browser(visit: &Visit) -> Outcome<Answer> {
    visit.cookies.remove("known");
    sign_out(visit).await
}

pub(crate) async fn sign_out(visit: &Visit) -> Outcome<Answer> {
    visit.clear_browser();
    if let Some(sign_in) = visit.form.find("next").and_then(|_| visit.offer_sign_in(visit.form.next_page())) {
        return Ok(Answer::go_to(&sign_in));
    }
    // The list of events needs the node, and its failure must not look like that of the sign-out.
    if !matches!(
        tokio::time::timeout(EVENTS_TIME_MAX, visit.shop.read_programme(visit.shop.cache_age_max)).await,
        Ok(Ok(_))
    ) {
        return visit.tell(StatusCode::OK, "forgotten", context! {});
    }
    Ok(Answer::go_to("/"))
}

/// Opens the session. If the rest fails, the sign-in page retries it, because the code is spent.
async fn finish(visit: &Visit, signed_in: v1::CompleteSignInResponse, next: &str) -> Answer {
    let email = signed_in.email.clone();
    visit.open_session(signed_in);
    match give_address_to_orders(visit, &visit.guest, &email).await {
        Ok(()) => Answer::go_to(next),
        Err(_) => Answer::go_to(&add_query("/sign-in", &[("next", next)])),
    }
}

/// Earlier orders of this browser that have no address get the verified one, or a sign-out would lose them.
async fn give_address_to_orders(visit: &Visit, guest: &str, email: &str) -> Outcome<()> {
    let of_guest = v1::ListOrdersRequest {
        parent: "performances/-".into(),
        buyer_id: guest.into(),
        page_size: 1,
        ..Default::default()
    };
    // Most browsers have no order, and this call asks only one node.
    if email.is_empty() || visit.shop.node.call(of_guest).await?.orders.is_empty() {
        return Ok(());
    }
    let has_tickets =
        |access: &v1::OrderAccess| access.order.as_ref().is_some_and(|order| !order.seats_left.is_empty());
    let mut contacts =
        list_orders(visit).await?.orders.into_iter().filter(has_tickets).filter_map(|access| access.contact);
    if contacts.any(|contact| {
        contact.buyer_id == guest && contact.details.is_none_or(|details| details.email.is_empty())
    }) {
        update_contact(
            visit,
            v1::Contact { buyer_id: guest.into(), email: email.into(), ..Default::default() },
            vec!["email"],
        )
        .await?;
    }
    Ok(())
}

fn render_form(visit: &Visit, email: &str, failure: &str, has_code: bool) -> Outcome<Answer> {
    visit.render("sign-in.html", describe_form(visit, email, failure, has_code))
}

fn describe_form(visit: &Visit, email: &str, failure: &str, has_code: bool) -> Value {
    let (settings, next) = (&visit.shop.settings, visit.form.next_page());
    let describe_provider = |name: &str| context! { name, link => add_query("/sign-in/openid", &[("next", next), ("provider", name)]) };
    let providers: Vec<Value> =
        settings.openid.iter().map(|openid| describe_provider(&openid.name)).collect();
    context! {
        is_for_identity => has_code && find_waiting_identity(visit, email).is_some(),
        mails_codes => settings.mailed_codes,
        providers,
        reason => visit.form.text("reason"),
        wait_minutes => visit.form.text("wait").parse::<u8>().ok(),
        check => add_query("/sign-in/code", &[("next", next), ("check", "1")]),
        restart => add_query("/sign-in", &[("next", next)]),
        email,
        failure,
        has_code,
        next,
    }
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

fn require_provider<'v>(visit: &'v Visit, name: &str) -> Outcome<(&'v IdentityProvider, &'v Signer)> {
    let provider = visit.shop.identity_providers.iter().find(|provider| provider.name == name);
    provider.zip(visit.shop.signer.as_ref()).ok_or_else(ShopError::not_found)
}
