//! The provider's HTTP interface (`/v1`), and one to play with it (`/sim`).

mod auth;
mod get;
mod post;
mod sim;

use std::sync::Arc;

use axum::Router;
use axum::response::{IntoResponse as _, Response};
use axum::routing::{get, post};
use provider_sim::Hangup;

use crate::answer::{Answer, Outcome};
use crate::code::ErrorCode;
use crate::provider::Provider;

pub use sim::Books;

/// What the handlers share.
#[derive(Clone)]
pub(crate) struct Shop {
    pub(crate) provider: Arc<Provider>,
    /// The key that the shop must show.
    pub(crate) secret_key: Arc<str>,
}

pub(crate) fn router(shop: Shop) -> Router {
    Router::new()
        .route("/v1/payments/confirm", post(post::confirm))
        .route("/v1/payments/{key}", get(get::by_key))
        .route("/v1/payments/orders/{order}", get(get::by_order))
        .route("/v1/payments/{key}/cancel", post(post::cancel))
        .route("/v1/transactions", get(get::transactions))
        .nest("/sim", sim::router())
        .fallback(async || Answer::refusal(ErrorCode::NOT_FOUND))
        .with_state(shop)
}

/// Lets the caller see what it is to see.
async fn show_outcome(outcome: Outcome, hangup: &Hangup) -> Response {
    match outcome {
        Outcome::Answer(answer) => answer.into_response(),
        Outcome::Silence => hangup.hang_up(true).await,
        Outcome::Reset => hangup.hang_up(false).await,
    }
}
