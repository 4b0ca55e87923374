//! The port for browsers.
//!
//! ```text
//!  a page ──► CORS ──┬─ POST ──► connect/ ──► entrance.rs ──────────► gate.rs ──► router.rs ──► services/
//!                    │                        the session, and what
//!                    │                        browsers may call
//!                    └─ GET ───► resources.rs: venues ────────────────┘
//!                                performances.rs
//!                                room_status.rs
//!                                scanner_page.rs
//! ```

mod entrance;
mod found;
mod performances;
mod places;
mod resources;
mod room_status;
mod scanner_page;
mod shared_read;

use std::sync::Arc;
use std::time::Duration;

use earlybird_core::config::{BrowsersConfig, GrpcConfig};
use earlybird_core::node::Node;
use futures::future::Either;
use http::header::{AUTHORIZATION, CONTENT_TYPE, ETAG};
use http::{HeaderName, HeaderValue, Method, Request};
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;
use tonic::body::Body;
use tower::{Layer as _, Service as _, service_fn};
use tower_http::cors::CorsLayer;

use super::pages::serve_pages;
use crate::api::auth::BrowserSessions;
use crate::api::grpc_server::GrpcServer;
use crate::api::listener::connection::Connection;
use crate::api::listener::memory::ResourceMemory;
use crate::api::listener::places::Visitor;
use crate::api::listener::serve::ConnectionServer;
use crate::api::pipeline::Pipeline;
use crate::api::viewers::Viewers;
use crate::tls::Tls;
use entrance::Entrance;
use found::send_found;
use performances::{PublicPerformances, part_in_path};
use resources::Resources;
use room_status::{RoomStatuses, room_in_path};
use scanner_page::find_scanner_file;

/// How long a browser remembers what it may send. Chromium does so for two hours at most.
const PREFLIGHT_MAX_AGE: Duration = Duration::from_secs(7200);
/// Streams on one connection: more than a page opens, and a proxy opens further connections. Each takes memory before anybody knows whose it is.
const STREAMS_MAX: u32 = 256;
/// What pages send besides `authorization` and `content-type`, and what they may read.
const REQUEST_HEADERS: [&str; 5] =
    ["x-grpc-web", "x-user-agent", "grpc-timeout", "connect-protocol-version", "connect-timeout-ms"];
const RESPONSE_HEADERS: [&str; 3] = ["grpc-status", "grpc-message", "grpc-status-details-bin"];

pub(crate) struct BrowserServer {
    /// With the limits of this port for connections.
    config: GrpcConfig,
    is_local_only: bool,
    cors: CorsLayer,
    pipeline: Pipeline,
    sessions: Arc<BrowserSessions>,
    resources: Arc<Resources>,
    rooms: Arc<RoomStatuses>,
    performances: Arc<PublicPerformances>,
    viewers: Arc<Viewers>,
}

impl BrowserServer {
    /// A second way to the services of `server`.
    pub(crate) fn new(
        config: &BrowsersConfig,
        server: &GrpcServer,
        node: &Node,
        sessions: Arc<BrowserSessions>,
    ) -> Self {
        let viewers = Arc::clone(&server.viewers);
        let memory = ResourceMemory::new(&server.pipeline.gate.memory);
        let resources = Arc::new(Resources::new(Arc::clone(&node.catalog), Arc::clone(&sessions), memory));
        Self {
            config: limit_connections(&server.config, config),
            is_local_only: server.is_local_only,
            cors: allow_origins(&config.origins),
            pipeline: server.pipeline.clone(),
            rooms: Arc::new(RoomStatuses::new(Arc::clone(&resources), node.store.clone())),
            performances: Arc::new(PublicPerformances::new(Arc::clone(&resources), Arc::clone(&viewers))),
            viewers,
            resources,
            sessions,
        }
    }

    /// Serves until `stop` is cancelled and the calls in progress have ended. With `tls` every connection is encrypted.
    pub(crate) async fn run(self, listener: TcpListener, tls: Option<Arc<Tls>>, stop: CancellationToken) {
        let make_service = |connection: Arc<Connection>| {
            let calls = self.pipeline.open(Arc::clone(&connection));
            let entrance = Entrance {
                sessions: Arc::clone(&self.sessions),
                calls: calls.clone(),
                viewers: Arc::clone(&self.viewers),
            };
            let (resources, reader) = (Arc::clone(&self.resources), Arc::clone(&connection));
            let (rooms, performances) = (Arc::clone(&self.rooms), Arc::clone(&self.performances));
            let read = move |request: Request<()>| {
                // Who waits for what another reads makes no call. If there is no place for it, it is closed as strangers are.
                reader.admit(Visitor::Client);
                let (resources, rooms, calls) = (Arc::clone(&resources), Arc::clone(&rooms), calls.clone());
                let performances = Arc::clone(&performances);
                async move {
                    if let Some((id, part)) = part_in_path(request.uri().path()) {
                        return send_found(performances.read_part(id, part, calls).await, request.headers());
                    }
                    if let Some(room) = room_in_path(request.uri().path()) {
                        return send_found(rooms.read_status(room, calls).await, request.headers());
                    }
                    match find_scanner_file(&request) {
                        Some(file) => file,
                        None => resources.find_resource(&request, calls).await,
                    }
                }
            };
            let mut pages = self.cors.layer(serve_pages(connection, entrance, read));
            // Public resources allow any origin themselves, so that a cache keeps one copy. Both services are always ready.
            service_fn(move |request: Request<Body>| {
                if request.method() == Method::GET && request.uri().path().starts_with("/v1/") {
                    Either::Left(pages.get_mut().call(request))
                } else {
                    Either::Right(pages.call(request))
                }
            })
        };
        let server = ConnectionServer::new(&self.config, tls, self.is_local_only).for_browsers();
        server.run(listener, make_service, stop).await;
    }
}

/// The limits of `[grpc]`, but for those of connections.
fn limit_connections(grpc: &GrpcConfig, browsers: &BrowsersConfig) -> GrpcConfig {
    GrpcConfig {
        connections_max: browsers.connections_max,
        connections_per_address_max: browsers.connections_per_address_max,
        streams_per_connection_max: grpc.streams_per_connection_max.min(STREAMS_MAX),
        ..grpc.clone()
    }
}

/// Lets pages of these origins call, and no others.
fn allow_origins(origins: &[String]) -> CorsLayer {
    let origins = origins.iter().filter_map(|origin| HeaderValue::from_str(origin).ok());
    CorsLayer::new()
        .allow_origin(origins.collect::<Vec<_>>())
        .allow_methods([Method::GET, Method::POST])
        .allow_headers(
            [&REQUEST_HEADERS.map(HeaderName::from_static)[..], &[AUTHORIZATION, CONTENT_TYPE]].concat(),
        )
        .expose_headers([&RESPONSE_HEADERS.map(HeaderName::from_static)[..], &[ETAG]].concat())
        .max_age(PREFLIGHT_MAX_AGE)
}
