//! The page on which a buyer completes, fails or abandons an action.

use std::sync::Arc;

use axum::Router;
use axum::extract::{Path, State};
use axum::response::{Html, IntoResponse as _, Redirect, Response};
use axum::routing::get;
use bytes::Bytes;
use http::StatusCode;
use url::Url;

use crate::params::Params;
use crate::{ActionEnd, Provider};

const BUTTONS: &str = r#"<p>No money moves here. Choose how the authentication ends.</p>
<form method="post">
<button name="end" value="complete">Complete</button>
<button name="end" value="fail">Fail</button>
<button name="end" value="abandon">Abandon</button>
</form>"#;

pub(crate) fn list_routes() -> Router<Arc<Provider>> {
    Router::new().route("/actions/{intent}", get(show_page).post(end_action))
}

fn write_page(content: &str) -> Html<String> {
    Html(format!(
        r#"<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>Simulated bank</title><link rel="icon" href="data:,">
<style>body{{font:1rem/1.5 system-ui;max-width:30rem;margin:3rem auto;padding:0 1rem}}button{{font:inherit;padding:.6rem 1rem}}</style>
<main><h1>Simulated bank</h1>{content}</main></html>"#
    ))
}

async fn show_page(State(provider): State<Arc<Provider>>, Path(intent): Path<String>) -> Response {
    match provider.read(|account| account.find_return_url(&intent)) {
        Some(_) => write_page(BUTTONS).into_response(),
        None => (StatusCode::NOT_FOUND, write_page("<p>There is no such payment.</p>")).into_response(),
    }
}

/// Sends the browser back to the shop, with the parameters that Stripe adds.
async fn end_action(
    State(provider): State<Arc<Provider>>,
    Path(intent): Path<String>,
    form: Bytes,
) -> Response {
    let status = match Params::parse(&form).get("end") {
        Some("complete") if provider.change(|account| account.end_action(&intent, ActionEnd::Completed)) => {
            "succeeded"
        }
        Some("complete") => "failed",
        Some("fail") => {
            provider.change(|account| account.end_action(&intent, ActionEnd::Failed));
            "failed"
        }
        _ => "pending",
    };
    let Some(mut url) = provider.read(|account| Url::parse(&account.find_return_url(&intent)?).ok()) else {
        return write_page(&format!("<p>The authentication is {status}. You can close this page.</p>"))
            .into_response();
    };
    url.query_pairs_mut().append_pair("payment_intent", &intent).append_pair("redirect_status", status);
    Redirect::to(url.as_str()).into_response()
}
