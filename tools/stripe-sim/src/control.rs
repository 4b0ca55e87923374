//! The routes under `/sim` that Stripe does not have: the books, the behaviour, and what banks do.

use std::sync::Arc;

use axum::extract::{Path, State};
use axum::routing::{get, post};
use axum::{Json, Router};
use http::StatusCode;
use provider_sim::merge_settings;
use serde_json::Value;

use crate::{Account, Behaviour, Provider};

type SharedProvider = State<Arc<Provider>>;

pub(crate) fn list_routes() -> Router<Arc<Provider>> {
    Router::new()
        .route(
            "/ledger",
            get(async |State(provider): SharedProvider| Json(provider.read(Account::list_books))),
        )
        .route("/counts", get(async |State(provider): SharedProvider| Json(provider.counts())))
        .route(
            "/behaviour",
            get(async |State(provider): SharedProvider| Json(provider.behaviour())).patch(change_behaviour),
        )
        .route("/top-up", post(top_up))
        .route("/refunds/{refund}/fail", post(fail_refund))
        .route("/intents/{intent}/dispute/{status}", post(set_dispute))
}

/// Changes what the body names, and nothing else.
async fn change_behaviour(
    State(provider): SharedProvider,
    Json(changes): Json<Value>,
) -> Result<Json<Behaviour>, (StatusCode, String)> {
    let changed =
        merge_settings(&provider.behaviour(), changes).and_then(|behaviour| provider.behave(behaviour));
    changed
        .map(|()| Json(provider.behaviour()))
        .map_err(|error| (StatusCode::BAD_REQUEST, format!("{error}\n")))
}

async fn top_up(State(provider): SharedProvider) -> (StatusCode, &'static str) {
    let is_changed = provider.behave(Behaviour { lacks_funds: false, ..provider.behaviour() }).is_ok();
    provider.change(Account::top_up);
    report_change(is_changed)
}

async fn fail_refund(
    State(provider): SharedProvider,
    Path(refund): Path<String>,
) -> (StatusCode, &'static str) {
    report_change(provider.change(|account| account.fail_refund(&refund)))
}

async fn set_dispute(
    State(provider): SharedProvider,
    Path((intent, status)): Path<(String, String)>,
) -> (StatusCode, &'static str) {
    report_change(provider.change(|account| account.set_dispute(&intent, &status)))
}

fn report_change(is_changed: bool) -> (StatusCode, &'static str) {
    if is_changed {
        (StatusCode::OK, "ok\n")
    } else {
        (StatusCode::CONFLICT, "no such object, or its state does not allow that\n")
    }
}
