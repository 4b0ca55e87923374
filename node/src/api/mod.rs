//! The gRPC API: checks the fields of a request, finds the owner of its performance, and turns the engine's answer into
//! a reply.
//!
//! ```text
//!  pipeline.rs ────► services/ ──► mutation.rs ──► shard of the performance ──► response.rs ──► message
//!  listener/,        one file for    │ commands/: one per method              └► errors/ ──► status with a reason
//!  admin_log/,       each service    └ the same in batches: session/
//!  forwarding/         └ streams of changes: watch/
//! ```
//!
//! A method begins in `services/`, in the file of its service. `mutation.rs` takes a command from there to its shard;
//! `commands/` and `wire/` check fields, and `errors/` turns refusals into statuses. All reasons for an error are
//! listed in `proto/earlybird/v1/reason.proto`. `CONTRIBUTING.md` has the steps to a new method, under *Adding a gRPC method*.
//!
//! Invariant: a session and a unary call get the same reply to the same command, since they share all code but the
//! transport.

mod admin_log;
mod audits;
pub mod auth;
mod code_reservation;
mod commands;
mod durable_reads;
pub mod errors;
mod forwarding;
mod grade;
pub(crate) mod grpc_server;
mod handover;
pub mod in_process;
mod issued_tickets;
pub(crate) mod listener;
pub mod metrics;
mod mutation;
mod owner;
mod pipeline;
mod request;
mod response;
pub(crate) mod running;
pub mod services;
mod session;
mod share;
mod stream_end;
mod viewers;
mod watch;
pub(crate) mod web;
pub mod wire;

use std::sync::Arc;

use earlybird_core::config::GrpcConfig;
use earlybird_core::node::Node;
use tokio_util::sync::CancellationToken;

use audits::Audits;
use metrics::Meters;
use services::browsers::BrowsersService;
use services::catalog::ApplyShowJob;
use services::order_contacts::TicketReissueJob;
#[cfg(any(test, feature = "fuzzing"))]
pub use session::fuzz::check_session_message;

/// The state that all services share.
pub struct Api {
    node: Arc<Node>,
    config: GrpcConfig,
    /// Ends watches and sessions when the node shuts down.
    draining: CancellationToken,
    meters: Meters,
    audits: Audits,
    browsers: BrowsersService,
}

/// One handle that implements every service but `Catalog`.
#[derive(Clone)]
pub struct Services(Arc<Api>);

impl Services {
    /// The services of `node`. Cancel `draining` when the node begins to shut down: watches then end with `DRAINING`, and
    /// sessions after the replies to all commands that they had read.
    #[must_use]
    pub(crate) fn new(
        node: Arc<Node>,
        config: GrpcConfig,
        browsers: BrowsersService,
        draining: CancellationToken,
    ) -> Self {
        let meters = Meters::new(commands::MUTATIONS.iter().map(|&(kind, label, _)| (kind, label)));
        let api = Arc::new(Api { node, config, draining, meters, audits: Audits::default(), browsers });
        api.node.jobs.add_kind(Arc::new(ApplyShowJob(Arc::downgrade(&api))));
        api.node.jobs.add_kind(Arc::new(TicketReissueJob(Arc::downgrade(&api))));
        Self(api)
    }
}
