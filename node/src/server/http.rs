//! The HTTP port: `/metrics` for Prometheus, `/healthz` and `/readyz` for probes, and `/webhooks/{provider}` for the payment
//! providers.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::{StatusCode, header};
use axum::middleware::{self, Next};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use hyper::server::conn::http1;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use metrics_exporter_prometheus::PrometheusHandle;
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;

use super::provider_webhooks::Endpoint;
use super::readiness::Readiness;
use crate::api::listener::proxies::{is_from_proxy, refuse_proxy};
use crate::net::accept::{HTTP1_BUFFER_BYTES_MAX, accept_connection};

/// Connections at once. A further one closes the oldest: probes must get through, whatever strangers do.
const CONNECTIONS_MAX: usize = 1_000;
/// How long a connection may take for the headers of its next request.
const HEADERS_TIMEOUT: Duration = Duration::from_secs(5);

/// The state of the handlers.
#[derive(Clone)]
struct Views {
    readiness: Arc<Readiness>,
    metrics: PrometheusHandle,
}

/// Serves until the process ends, since probes need a response during a drain as well.
pub(super) async fn serve_http(
    listener: TcpListener,
    readiness: Arc<Readiness>,
    metrics: PrometheusHandle,
    webhooks: &Endpoint,
    refuses_proxies: bool,
) {
    let mut router = Router::new()
        .route("/metrics", get(render_metrics))
        .route("/healthz", get(async || "ok\n"))
        .route("/readyz", get(check_readiness))
        .with_state(Views { readiness, metrics })
        .merge(webhooks.router());
    if refuses_proxies {
        router = router.layer(middleware::from_fn(require_direct_client));
    }
    let mut http = http1::Builder::new();
    http.timer(TokioTimer::new()).header_read_timeout(HEADERS_TIMEOUT).max_buf_size(HTTP1_BUFFER_BYTES_MAX);
    let mut connections = VecDeque::new();
    loop {
        let stream = accept_connection(&listener).await;
        if connections.len() >= CONNECTIONS_MAX {
            connections.retain(|connection: &AbortOnDropHandle<()>| !connection.is_finished());
        }
        if connections.len() >= CONNECTIONS_MAX {
            connections.pop_front();
        }
        let served = http.serve_connection(TokioIo::new(stream), TowerToHyperService::new(router.clone()));
        connections.push_back(AbortOnDropHandle::new(tokio::spawn(async {
            if let Err(error) = served.await {
                tracing::debug!(%error, "an HTTP connection failed");
            }
        })));
    }
}

async fn require_direct_client(request: Request, next: Next) -> Response {
    if is_from_proxy(&request) {
        return refuse_proxy(&request).into_response();
    }
    next.run(request).await
}

async fn render_metrics(State(views): State<Views>) -> impl IntoResponse {
    metrics::gauge!("earlybird_ready").set(if views.readiness.check().is_ok() { 1.0 } else { 0.0 });
    ([(header::CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")], views.metrics.render())
}

async fn check_readiness(State(views): State<Views>) -> (StatusCode, String) {
    match views.readiness.check() {
        Ok(()) => (StatusCode::OK, "ready\n".into()),
        Err(reason) => (StatusCode::SERVICE_UNAVAILABLE, format!("{reason}\n")),
    }
}
