//! Lets a visitor take part in a sale, or asks for a sign-in. A browser token queues and holds seats, so each one passes here.

use std::time::{Duration, Instant};

use earlybird_proto::time::duration_ms;
use earlybird_proto::v1;
use earlybird_text::buyers::is_guest_id;
use http::StatusCode;
use minijinja::context;
use serde_json::json;

use crate::answer::Answer;
use crate::budgets::{BudgetOwner, record_refusal};
use crate::catalogue::performance_of;
use crate::form::add_query;
use crate::node::{Outcome, ShopError};
use crate::settings::SignInRule;
use crate::visit::Visit;

/// The client's other guests wait while the node lists a guest's claims.
const CLAIMS_TIME_MAX: Duration = Duration::from_secs(3);
const SIGN_IN_REQUIRED: &str = "SIGN_IN_REQUIRED";
const MANY_GUESTS: &str = "MANY_GUESTS";
const DUPLICATE_ACCOUNT: &str = "DUPLICATE_ACCOUNT";

pub(in crate::pages) fn requires_sign_in(visit: &Visit, performance: &v1::Performance) -> bool {
    performance.sign_in_required || visit.shop.settings.sign_in == SignInRule::Required
}

/// Refuses a guest, and the second account of a mailbox.
pub(in crate::pages) fn require_person(visit: &Visit) -> Outcome<()> {
    match &visit.account {
        None => Err(ShopError::refused(SIGN_IN_REQUIRED)),
        Some(account) if account.first_email.is_some() => Err(ShopError::refused(DUPLICATE_ACCOUNT)),
        Some(_) => Ok(()),
    }
}

/// Checks that the visitor may act under one of their ids.
pub(in crate::pages) async fn admit_buyer(
    visit: &Visit,
    buyer: &str,
    performance: &v1::Performance,
) -> Outcome<()> {
    if requires_sign_in(visit, performance) {
        return if is_guest_id(buyer) {
            Err(ShopError::refused(SIGN_IN_REQUIRED))
        } else {
            require_person(visit)
        };
    }
    if spend_budget(visit, buyer, performance, 0).await? {
        return Ok(());
    }
    record_refusal("guests");
    Err(ShopError::refused(if visit.account.is_some() { DUPLICATE_ACCOUNT } else { MANY_GUESTS }))
}

/// A guest counts until the last hold that its token can make has ended. A duplicate account counts like a guest.
async fn spend_budget(
    visit: &Visit,
    buyer: &str,
    performance: &v1::Performance,
    token_ms: i64,
) -> Outcome<bool> {
    let owner = match (visit.client, require_person(visit)) {
        (Some(client), Err(_)) => BudgetOwner::Client(client),
        (Some(_), Ok(())) if is_guest_id(buyer) => BudgetOwner::Account(visit.buyer().into()),
        _ => return Ok(true),
    };
    let hold_ms =
        duration_ms(&performance.limits.and_then(|limits| limits.hold_total_max).unwrap_or_default());
    let (now, lasts) = (Instant::now(), Duration::from_millis((token_ms + hold_ms).unsigned_abs()));
    visit.shop.budgets.count_guest(&owner, buyer, now..now + lasts, |other| has_no_claims(visit, other)).await
}

async fn has_no_claims(visit: &Visit, buyer_id: String) -> Outcome<bool> {
    let claims =
        visit.shop.node.call_within(v1::ListBuyerClaimsRequest { buyer_id }, CLAIMS_TIME_MAX).await?;
    Ok(claims.holds.is_empty() && claims.waitlist_entries.is_empty() && claims.group_entries.is_empty())
}

/// With this token a page acts for an admitted buyer, in this performance, for some minutes.
pub(in crate::pages) async fn open_session(
    visit: &Visit,
    buyer: &str,
    performance: &v1::Performance,
) -> Outcome<serde_json::Value> {
    let request = v1::CreateBrowserSessionRequest {
        performance: performance.name.clone(),
        buyer_id: buyer.into(),
        origin: visit.shop.settings.url.clone(),
    };
    show_session(visit, buyer, performance, visit.shop.node.call(request).await?).await
}

/// Hands a token to a buyer whom [`admit_buyer`] has admitted.
pub(super) async fn show_session(
    visit: &Visit,
    buyer: &str,
    performance: &v1::Performance,
    session: v1::BrowserSession,
) -> Outcome<serde_json::Value> {
    if buyer == visit.guest {
        visit.mark_guest_as_active();
    }
    let remaining = session.remaining.unwrap_or_default();
    spend_budget(visit, buyer, performance, duration_ms(&remaining)).await?;
    Ok(json!({"buyer": buyer, "token": session.token, "lastsS": remaining.seconds}))
}

/// The answer for a refusal by this module. It redirects, which makes a script that asked for a token reload its page.
pub(crate) fn explain_refusal(visit: &Visit, reason: &str) -> Option<Outcome<Answer>> {
    let next = if visit.name().is_empty() { visit.path.clone() } else { format!("/{}", visit.name()) };
    Some(match reason {
        SIGN_IN_REQUIRED if visit.shop.settings.sign_in == SignInRule::Off => {
            // The path of a transfer has its secret.
            tracing::error!(
                "{} has sign_in_required, but sign_in is off in this shop",
                performance_of(&next[1..])
            );
            visit.tell(StatusCode::FORBIDDEN, "not_sold_here", context! { note => "no_sign_in" })
        }
        SIGN_IN_REQUIRED | MANY_GUESTS => {
            Ok(Answer::go_to(&add_query("/sign-in", &[("next", &next), ("reason", reason)])))
        }
        DUPLICATE_ACCOUNT => Ok(Answer::go_to(&add_query("/account/duplicate", &[("next", &next)]))),
        _ => return None,
    })
}

pub(crate) async fn show_duplicate(visit: &Visit) -> Outcome<Answer> {
    let next = visit.form.next_page();
    match visit.account.as_ref().and_then(|account| account.first_email.as_deref()) {
        Some(first_email) => {
            visit.render("duplicate.html", context! { email => visit.verified_email(), first_email, next })
        }
        None => Ok(Answer::go_to(next)),
    }
}
