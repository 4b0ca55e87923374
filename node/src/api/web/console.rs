//! The port of the console. It serves the page, which is built from `web/src/console`, the API, and the node's metrics.
//!
//! ```text
//!  GET  ──► a file of the page, or /metrics
//!  POST ──► gRPC-Web or Connect ──► gate.rs ──► router.rs ──► services/
//! ```
//!
//! The port allows no cross-origin requests, so no other page can call it.

use std::sync::Arc;

use bytes::Bytes;
use earlybird_core::config::GrpcConfig;
use http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use http::{HeaderValue, Request, Response, StatusCode};
use metrics_exporter_prometheus::PrometheusHandle;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;
use tonic::{Code, Status};

use super::pages::serve_pages;
use crate::api::grpc_server::GrpcServer;
use crate::api::listener::challenge::set_status;
use crate::api::listener::connection::Connection;
use crate::api::listener::gate::Gate;
use crate::api::listener::serve::ConnectionServer;
use crate::api::pipeline::Pipeline;
use crate::tls::Tls;

/// The page loads nothing from elsewhere.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; \
                      base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

macro_rules! built {
    ($file:literal) => {
        include_bytes!(concat!("../../../../web/dist/console/", $file))
    };
}

/// Path, type and content of each file.
const FILES: [(&str, &str, &[u8]); 4] = [
    ("/", "text/html; charset=utf-8", built!("index.html")),
    ("/console.js", "text/javascript; charset=utf-8", built!("console.js")),
    ("/console.css", "text/css; charset=utf-8", built!("console.css")),
    ("/icon.svg", "image/svg+xml", built!("icon.svg")),
];

pub(crate) struct ConsoleServer {
    config: GrpcConfig,
    pipeline: Pipeline,
    metrics: PrometheusHandle,
}

impl ConsoleServer {
    /// Serves the same services as `server`, on a port for operators.
    pub(crate) fn new(server: &GrpcServer, metrics: PrometheusHandle) -> Self {
        Self { config: server.config.clone(), pipeline: server.pipeline.clone(), metrics }
    }

    /// Serves until `stop` is cancelled and the calls in progress have ended. With `tls` every connection is encrypted.
    pub(crate) async fn run(self, listener: TcpListener, tls: Option<Arc<Tls>>, stop: CancellationToken) {
        let make_service = |connection: Arc<Connection>| {
            let (gate, metrics) = (Arc::clone(&self.pipeline.gate), self.metrics.clone());
            let reader = Arc::clone(&connection);
            let read = move |request: Request<()>| {
                let (reader, gate, metrics) = (Arc::clone(&reader), Arc::clone(&gate), metrics.clone());
                async move {
                    if let Some(key_fetched) = gate.wait_for_key(request.headers())
                        && let Err(status) = key_fetched.await
                    {
                        return send_error(&status);
                    }
                    read_page(&request, &reader, &gate, &metrics)
                }
            };
            serve_pages(Arc::clone(&connection), self.pipeline.open(connection), read)
        };
        // Not even `auth.allow_insecure` opens the console to other machines.
        let refuses_proxies = !self.pipeline.gate.checks_tokens();
        let server = ConnectionServer::new(&self.config, tls, refuses_proxies).for_browsers();
        server.run(listener, make_service, stop).await;
    }
}

/// A file of the page, or the metrics.
fn read_page(
    request: &Request<()>,
    connection: &Connection,
    gate: &Gate,
    metrics: &PrometheusHandle,
) -> Response<Bytes> {
    let path = request.uri().path();
    if path == "/metrics" {
        return match gate.require_operator(connection, request) {
            Ok(()) => send_content("text/plain; charset=utf-8", metrics.render()),
            Err(status) => send_error(&status),
        };
    }
    match FILES.iter().find(|(name, ..)| *name == path) {
        Some(&(_, kind, content)) => send_content(kind, content),
        None => send_error(&Status::not_found("there is no such page")),
    }
}

fn send_content(kind: &'static str, content: impl Into<Bytes>) -> Response<Bytes> {
    let mut response = Response::new(content.into());
    for (name, value) in [
        (CONTENT_TYPE, kind),
        (CACHE_CONTROL, "no-cache"),
        (CONTENT_SECURITY_POLICY, POLICY),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ] {
        response.headers_mut().insert(name, HeaderValue::from_static(value));
    }
    response
}

fn send_error(status: &Status) -> Response<Bytes> {
    let mut response = send_content("text/plain; charset=utf-8", format!("{}\n", status.message()));
    let http_status = match status.code() {
        Code::NotFound => StatusCode::NOT_FOUND,
        Code::Unauthenticated => StatusCode::UNAUTHORIZED,
        _ => StatusCode::FORBIDDEN,
    };
    set_status(&mut response, http_status);
    response
}
