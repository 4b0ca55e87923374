//! The API of a running node, and the order in which both are drained.

use std::sync::Arc;
use std::time::Duration;

use anyhow::bail;
use earlybird_core::config::Config;
use earlybird_core::node::Node;
use tokio::time::{Instant, timeout_at};
use tokio_util::sync::CancellationToken;

use super::auth::{BrowserSessions, Verifier};
use super::grpc_server::{GrpcServer, Health};
use super::listener::gate::Gate;

/// How long clients have to read their last replies, once the node has drained.
const FAREWELL: Duration = Duration::from_secs(1);

/// Controls the gRPC server, with the ports for browsers and for the console.
pub(crate) struct RunningApi {
    gate: Arc<Gate>,
    health: Health,
    /// Cancelled to end watches and sessions.
    draining: CancellationToken,
    /// Cancelled to end the server after the calls in progress.
    pub(crate) stop: CancellationToken,
    /// Cancelled by the server when it has ended.
    pub(crate) ended: CancellationToken,
}

impl RunningApi {
    /// Also returns the server, which the caller runs. Callers are authenticated if there is a `verifier`.
    pub(crate) fn new(
        config: &Config,
        node: &Arc<Node>,
        verifier: Option<Arc<Verifier>>,
        sessions: &Arc<BrowserSessions>,
    ) -> (Self, GrpcServer) {
        let gate = Gate::new(verifier, node.cluster.key().cloned(), &config.grpc);
        let gate = Arc::new(gate.with_own_tokens(Arc::clone(sessions), Arc::clone(&node.scanner_tokens)));
        let (draining, stop, ended) =
            (CancellationToken::new(), CancellationToken::new(), CancellationToken::new());
        let server = GrpcServer::new(
            config,
            Arc::clone(node),
            Arc::clone(&gate),
            Arc::clone(sessions),
            draining.clone(),
        );
        (Self { gate, health: server.health(), draining, stop, ended }, server)
    }

    /// Drains the node and stops the server. Calls `on_refusal` just before new calls are refused.
    pub(crate) async fn drain_and_stop(
        &self,
        node: &Node,
        timeout: Duration,
        on_refusal: impl FnOnce(),
    ) -> anyhow::Result<()> {
        tracing::info!("draining");
        let begun = Instant::now();
        let deadline = begun + timeout;
        // 1. Hand the performances over to other nodes, which go on with the sale.
        match timeout_at(begun + timeout / 2, node.cluster.hand_over_all_buckets()).await {
            Ok(Ok(())) => {}
            Ok(Err(error)) => tracing::warn!(%error, "cannot hand the performances over"),
            Err(_) => tracing::warn!("not all performances were handed over in time"),
        }
        // 2. Refuse new calls, and end watches and sessions.
        on_refusal();
        self.gate.refuse_new_calls();
        self.health.report_not_serving().await;
        self.draining.cancel();
        // 3. Wait for the calls in progress, which may still need a shard and the store. Those that take longer than
        //    half of the remaining time get an error when the node drains.
        let answered_by = Instant::now() + (deadline - Instant::now()) / 2;
        if timeout_at(answered_by, self.gate.wait_until_idle()).await.is_err() {
            tracing::warn!(calls = self.gate.in_flight(), "calls are still under way");
        }
        // 4. Drain the node: everything that was acknowledged must be durable.
        let flushed = timeout_at(deadline, node.drain()).await;
        // 5. Stop the gRPC server, and give clients a moment to read their last replies.
        self.stop.cancel();
        let farewell = timeout_at(deadline.min(Instant::now() + FAREWELL), self.ended.cancelled()).await;
        if farewell.is_err() {
            tracing::debug!("some clients kept their connections");
        }
        if flushed.is_err() {
            bail!(
                "the drain did not finish within {}: what was not durable was not acknowledged, \
                 except holds acknowledged from memory",
                humantime::format_duration(timeout)
            );
        }
        tracing::info!(took_ms = begun.elapsed().as_millis() as u64, "drained");
        Ok(())
    }
}
