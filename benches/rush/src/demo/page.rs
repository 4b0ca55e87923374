//! Serves the page on which one watches the demo, on this machine alone. It is built from `web/src/demo`.

use std::sync::Arc;

use anyhow::Context;
use axum::Router;
use axum::body::Body;
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use axum::routing::get;
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;

use super::ARENA;
use super::recording::Recording;

/// The page loads nothing from elsewhere, and nothing that is not in its files.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; \
                      base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

macro_rules! built {
    ($file:literal) => {
        include_bytes!(concat!("../../../../web/dist/demo/", $file))
    };
}

/// Path, type and content of each file.
const FILES: [(&str, &str, &[u8]); 5] = [
    ("/", "text/html; charset=utf-8", built!("index.html")),
    ("/demo.js", "text/javascript; charset=utf-8", built!("demo.js")),
    ("/demo.css", "text/css; charset=utf-8", built!("demo.css")),
    ("/icon.svg", "image/svg+xml", built!("icon.svg")),
    ("/arena.json", "application/json", ARENA),
];

/// The page, served until this is dropped.
pub(super) struct Page {
    pub(super) url: String,
    _server: AbortOnDropHandle<()>,
}

impl Page {
    pub(super) async fn serve(recording: Arc<Recording>) -> anyhow::Result<Page> {
        let listener = TcpListener::bind("127.0.0.1:0").await.context("cannot serve the page of the demo")?;
        let url = format!("http://{}", listener.local_addr()?);
        let sale = move || {
            let body = Body::from_stream(recording.read());
            async { ([(CONTENT_TYPE, "application/x-ndjson"), (CACHE_CONTROL, "no-store")], body) }
        };
        let router =
            FILES.iter().fold(Router::new().route("/sale", get(sale)), |router, &(path, kind, content)| {
                let headers = [
                    (CONTENT_TYPE, kind),
                    (CONTENT_SECURITY_POLICY, POLICY),
                    (X_CONTENT_TYPE_OPTIONS, "nosniff"),
                    (CACHE_CONTROL, "no-cache"),
                ];
                router.route(path, get(async move || (headers, content)))
            });
        let server = tokio::spawn(async move {
            if let Err(error) = axum::serve(listener, router).await {
                eprintln!("rush: the page of the demo is gone: {error}");
            }
        });
        Ok(Page { url, _server: AbortOnDropHandle::new(server) })
    }
}
