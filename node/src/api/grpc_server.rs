//! The gRPC server: every service of the API, health, reflection, gRPC-Web and Connect on one port.
//!
//! ```text
//!  listener/serve.rs ► listener/gate.rs ───────► admin_log/ ───────────► forwarding/ ────────────► services/
//!  a limited number    draining, too many calls, what administrators     owned by another node:
//!  of connections, TLS authentication, role      change is recorded      forwarded
//! ```

use std::sync::Arc;

use earlybird_core::cluster::peer_service::PeerService;
use earlybird_core::config::{Config, GrpcConfig};
use earlybird_core::node::Node;
use earlybird_proto::FILE_DESCRIPTOR_SET;
use earlybird_proto::cluster::peer_server::PeerServer;
use earlybird_proto::v1::browsers_server::BrowsersServer;
use earlybird_proto::v1::catalog_server::CatalogServer;
use earlybird_proto::v1::productions_server::ProductionsServer;
use earlybird_proto::v1::shows_server::ShowsServer;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;
use tonic::server::NamedService;
use tonic::service::Routes;
use tonic_health::ServingStatus;
use tonic_health::server::HealthReporter;

use super::Services;
use super::admin_log::recorder::Recorder;
use super::auth::BrowserSessions;
use super::forwarding::router::Router;
use super::listener::connect::Protocols;
use super::listener::connection::Connection;
use super::listener::gate::{Gate, IMPORT_BYTES_MAX, PUBLIC_BYTES_MAX};
use super::listener::serve::ConnectionServer;
use super::pipeline::{Pipeline, ServiceRoutes};
use super::services::browsers::BrowsersService;
use super::services::catalog::CatalogService;
use super::services::seating::{SeatingCalls, seating_service};
use super::viewers::Viewers;
use crate::tls::Tls;

/// The prefix of a gRPC message: a flag for compression, and the length.
const FRAME_BYTES: usize = 5;

/// The statuses of the gRPC health service.
#[derive(Clone)]
pub(crate) struct Health {
    reporter: HealthReporter,
    names: Vec<&'static str>,
}

impl Health {
    /// Reports every service as `SERVING`.
    pub(crate) async fn report_serving(&self) {
        self.set_status(ServingStatus::Serving).await;
    }

    /// Reports every service as `NOT_SERVING`.
    pub(crate) async fn report_not_serving(&self) {
        self.set_status(ServingStatus::NotServing).await;
    }

    async fn set_status(&self, status: ServingStatus) {
        for name in &self.names {
            self.reporter.set_service_status(name, status).await;
        }
    }
}

/// The gRPC server, ready to run.
pub(crate) struct GrpcServer {
    pub(super) config: GrpcConfig,
    /// See [`Config::is_local_only`].
    pub(super) is_local_only: bool,
    pub(super) pipeline: Pipeline,
    pub(super) viewers: Arc<Viewers>,
    health: Health,
}

impl GrpcServer {
    /// The server of `node`. Its watches and sessions end once `draining` is cancelled.
    pub(crate) fn new(
        config: &Config,
        node: Arc<Node>,
        gate: Arc<Gate>,
        sessions: Arc<BrowserSessions>,
        draining: CancellationToken,
    ) -> Self {
        let (reporter, health_service) = tonic_health::server::health_reporter();
        let browsers = BrowsersService::new(Arc::clone(&node), sessions, config.browsers.clone());
        let viewers = Arc::clone(&browsers.viewers);
        let services = Services::new(Arc::clone(&node), config.grpc.clone(), browsers.clone(), draining);
        let max = config.grpc.max_message_bytes;
        let router = Arc::new(Router::new(Arc::clone(&node.cluster), max + FRAME_BYTES));
        let recorder = Arc::new(Recorder::new(node.store.clone(), Arc::clone(&node.clock)));
        let peer = PeerService::new(
            Arc::clone(&node.cluster),
            Arc::clone(&node.directory),
            node.waiting_rooms.clone(),
        );
        let catalog = CatalogService::new(node);
        let shows = ShowsServer::new(catalog.clone());
        let catalog = CatalogServer::new(catalog);
        let mut api = NamedRoutes {
            routes: Routes::new(health_service.max_decoding_message_size(PUBLIC_BYTES_MAX)),
            // The empty name stands for the whole server.
            names: vec!["", SeatingCalls::NAME],
        };
        api.add(catalog.max_decoding_message_size(IMPORT_BYTES_MAX));
        api.add(ProductionsServer::new(services.clone()).max_decoding_message_size(IMPORT_BYTES_MAX));
        api.add(shows.max_decoding_message_size(max));
        let seating = seating_service(&services);
        add_services(&mut api, &services, max);
        api.add(BrowsersServer::new(browsers).max_decoding_message_size(max));
        // For nodes of the cluster, so it has no entry in the health service.
        let others = api.routes.add_service(PeerServer::new(peer)).prepare();
        let routes = ServiceRoutes { seating, others };
        Self {
            config: config.grpc.clone(),
            is_local_only: config.is_local_only(),
            pipeline: Pipeline { gate, recorder, router, routes },
            viewers,
            health: Health { reporter, names: api.names },
        }
    }

    pub(crate) fn with_reflection(mut self) -> Self {
        self.pipeline.routes.others = add_reflection(self.pipeline.routes.others).prepare();
        self
    }

    pub(crate) fn health(&self) -> Health {
        self.health.clone()
    }

    /// Serves until `stop` is cancelled and the calls in progress have ended. With `tls` every connection is encrypted.
    pub(crate) async fn run(self, listener: TcpListener, tls: Option<Arc<Tls>>, stop: CancellationToken) {
        let make_service = |connection: Arc<Connection>| {
            Protocols::new(self.pipeline.open(Arc::clone(&connection)), connection)
        };
        ConnectionServer::new(&self.config, tls, self.is_local_only).run(listener, make_service, stop).await;
    }
}

// `add_services`, which adds all that `Services` implements.
include!("../../../proto/src/generated/routes.rs");

/// Services, with the names by which the health service knows them.
struct NamedRoutes {
    routes: Routes,
    names: Vec<&'static str>,
}

impl NamedRoutes {
    fn add<S>(&mut self, service: S)
    where
        S: tower::Service<http::Request<tonic::body::Body>, Error = std::convert::Infallible>
            + NamedService
            + Clone
            + Send
            + Sync
            + 'static,
        S::Response: axum::response::IntoResponse,
        S::Future: Send + 'static,
    {
        self.names.push(S::NAME);
        self.routes = std::mem::take(&mut self.routes).add_service(service);
    }
}

/// Adds the reflection service in both versions that clients use.
fn add_reflection(routes: Routes) -> Routes {
    let builder = || {
        tonic_reflection::server::Builder::configure()
            .register_encoded_file_descriptor_set(FILE_DESCRIPTOR_SET)
            .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
            // The details of errors: tools show none that are not described.
            .register_encoded_file_descriptor_set(tonic_types::pb::FILE_DESCRIPTOR_SET)
    };
    match (builder().build_v1(), builder().build_v1alpha()) {
        (Ok(v1), Ok(v1alpha)) => routes
            .add_service(v1.max_decoding_message_size(PUBLIC_BYTES_MAX))
            .add_service(v1alpha.max_decoding_message_size(PUBLIC_BYTES_MAX)),
        (Err(error), _) | (_, Err(error)) => {
            tracing::error!(%error, "serving without reflection");
            routes
        }
    }
}
