//! Stripe's HTTP interface, under `/v1`.

use std::sync::Arc;

use axum::Router;
use axum::extract::{ConnectInfo, State};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use data_encoding::BASE64;
use http::request::Parts;
use http::{HeaderMap, StatusCode, header};
use provider_sim::Hangup;

use crate::account::{ApiRequest, CardFate, Endpoint};
use crate::error::{ApiError, Reply};
use crate::params::Params;
use crate::provider::{Outcome, Provider};
use crate::{control, page};

/// All routes of a simulator. Its handlers need the [`Hangup`] of their connection.
pub fn build_router(provider: &Arc<Provider>) -> Router {
    let simulated = control::list_routes().merge(page::list_routes());
    Router::new().nest("/sim", simulated).fallback(answer_request).with_state(Arc::clone(provider))
}

async fn answer_request(
    State(provider): State<Arc<Provider>>,
    ConnectInfo(hangup): ConnectInfo<Hangup>,
    head: Parts,
    body: Bytes,
) -> Response {
    let refuse =
        |status, message: &str| Reply::from(ApiError::refuse_request(status, None, message)).into_response();
    let Some((endpoint, id)) = find_endpoint(head.method.as_str(), head.uri.path()) else {
        return refuse(StatusCode::NOT_FOUND, "The simulator has no such endpoint.");
    };
    if !has_key(&head.headers, &provider.secret_key) {
        return refuse(StatusCode::UNAUTHORIZED, "The API key is missing or wrong.");
    }
    let behaviour = provider.behaviour();
    if behaviour.forbidden.iter().any(|name| name == endpoint.name()) {
        return refuse(
            StatusCode::FORBIDDEN,
            &format!("The key 'rk_***' lacks the permission 'rak_{}'.", endpoint.name()),
        );
    }
    if behaviour.is_inactive && endpoint == Endpoint::CreateIntent {
        return Reply::from(ApiError::refuse("testmode_charges_only", "The account is not activated."))
            .into_response();
    }
    let read_header =
        |name: &str| head.headers.get(name).and_then(|value| value.to_str().ok()).map(str::to_owned);
    let form = if endpoint.is_read() { head.uri.query().unwrap_or_default().as_bytes() } else { &body };
    let request = ApiRequest {
        endpoint,
        id: id.to_owned(),
        path: head.uri.path().to_owned(),
        params: Params::parse(form),
        host: read_header("host").unwrap_or_else(|| "stripe-sim".to_owned()),
        card: CardFate::Accepted,
    };
    match provider.answer(request, read_header("idempotency-key").filter(|_| !endpoint.is_read())).await {
        Outcome::Reply(reply) => reply.into_response(),
        Outcome::Silence => hangup.hang_up(true).await,
        Outcome::Reset => hangup.hang_up(false).await,
    }
}

/// The endpoint, and the id in its path.
fn find_endpoint<'p>(method: &str, path: &'p str) -> Option<(Endpoint, &'p str)> {
    let segments: Vec<&str> = path.strip_prefix("/v1/")?.split('/').collect();
    Some(match (method, &segments[..]) {
        ("POST", ["payment_intents"]) => (Endpoint::CreateIntent, ""),
        ("POST", ["payment_intents", id, "confirm"]) => (Endpoint::ConfirmIntent, id),
        ("POST", ["payment_intents", id, "cancel"]) => (Endpoint::CancelIntent, id),
        ("GET", ["payment_intents", id]) => (Endpoint::ReadIntent, id),
        ("POST", ["refunds"]) => (Endpoint::CreateRefund, ""),
        ("GET", ["refunds"]) => (Endpoint::ListRefunds, ""),
        ("GET", ["refunds", id]) => (Endpoint::ReadRefund, id),
        ("GET", ["account"]) => (Endpoint::ReadAccount, ""),
        ("GET", ["disputes"]) => (Endpoint::ListDisputes, ""),
        ("GET", ["balance_transactions"]) => (Endpoint::ListTransactions, ""),
        ("GET", ["confirmation_tokens", id]) => (Endpoint::ReadToken, id),
        ("POST", ["test_helpers", "confirmation_tokens"]) => (Endpoint::CreateToken, ""),
        _ => return None,
    })
}

/// The key is a bearer token, or the user of Basic authentication.
fn has_key(headers: &HeaderMap, secret_key: &str) -> bool {
    let basic = BASE64.encode(format!("{secret_key}:").as_bytes());
    let given = headers.get(header::AUTHORIZATION).and_then(|value| value.to_str().ok()?.split_once(' '));
    given == Some(("Bearer", secret_key)) || given == Some(("Basic", &basic))
}
