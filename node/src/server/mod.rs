//! `earlybird serve`: starts a node from its configuration, and drains it when the process is told to stop.
//!
//! ```text
//! bind ports ──► open store ──► node claims buckets ──► gRPC serves ──► ready file
//! signal ──► /readyz 503, health NOT_SERVING, new calls DRAINING, watches end ──► calls answered ──► lanes flushed ──► exit 0
//! ```
//!
//! Ports are bound first: a second process that is started by mistake fails there, before it takes the buckets of the
//! first. The API's ports refuse connections until the store is open, so clients turn to other nodes during an upgrade.

mod api_runtime;
pub mod cli;
mod http;
pub mod logs;
pub mod metrics;
mod ports;
mod provider_webhooks;
pub mod readiness;
mod ready_file;
mod signals;
mod trace_export;

use std::path::PathBuf;
use std::sync::Arc;

use anyhow::{Context, bail};
use earlybird_core::config::Config;
use earlybird_core::node::{Env, Node};
use earlybird_core::payments::open_gateway;
use earlybird_core::runtime::real_machine::RealMachine;
use earlybird_persistence::open_and_upgrade;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use metrics_exporter_prometheus::PrometheusHandle;
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

use crate::api::auth::{BrowserSessions, IssuerClient, StaffTokens, TokenKeys, Verifier};
use crate::api::running::RunningApi;
use crate::api::web::{BrowserServer, ConsoleServer};
use crate::clients::mailer::open_mailer;
use crate::clients::{PeerConnections, ReceiverConnections, connect_beacon, connect_provider};
use crate::tls::Tls;
use api_runtime::ApiRuntime;
use ports::{ApiPorts, Ports};
use provider_webhooks::Endpoint;
use readiness::Readiness;
use signals::Signals;

/// Serves until SIGTERM or SIGINT, and then drains. A second signal ends the process at once.
///
/// # Errors
/// The node cannot start, or did not drain in time.
pub async fn serve(config: Config, ready_file: Option<PathBuf>) -> anyhow::Result<()> {
    let mut signals = Signals::listen().context("cannot listen for signals")?;
    let drain_timeout = config.grpc.drain_timeout;
    tokio::select! {
        // A node that has not started has nothing to drain.
        () = signals.next_signal() => Ok(()),
        started = start_server(config, ready_file) => {
            let running = started?;
            tokio::select! {
                () = signals.next_signal() => {}
                () = running.api.ended.cancelled() => bail!("the gRPC server stopped unexpectedly"),
                () = running.over.cancelled() => bail!(
                    "this run of the node is over: it was declared dead, or another process runs as node {}",
                    running.node.cluster.node()
                ),
            }
            signals.exit_on_second();
            running.api.drain_and_stop(&running.node, drain_timeout, || running.readiness.set_draining()).await
        }
    }
}

struct RunningServer {
    node: Arc<Node>,
    readiness: Arc<Readiness>,
    api: RunningApi,
    /// Cancelled by the node when it is no longer part of its cluster.
    over: CancellationToken,
    /// Aborted when the server is dropped.
    _tasks: Tasks,
    _api_runtime: ApiRuntime,
}

async fn start_server(mut config: Config, ready_file: Option<PathBuf>) -> anyhow::Result<RunningServer> {
    // 1. What may be wrong with files and ports shows before the node takes part in its cluster.
    let mut token_keys = config.auth.enabled.then(|| TokenKeys::read(&config.auth)).transpose()?;
    let issuer = IssuerClient::new(&config.auth)?;
    let recorder = metrics::install_recorder()?;
    let tls = Tls::load(&config.tls).await?;
    let (mailer, mail_faults, mail_warnings) = open_mailer(&config.mail)?;
    mail_warnings.iter().for_each(|warning| tracing::warn!("{warning}"));
    for fault in mail_faults {
        ::metrics::counter!("earlybird_mail_warnings_total").increment(1);
        tracing::error!("{fault}");
    }
    let ports = Ports::bind(&config)?;
    let addresses = ports.addresses()?;
    // Port 0 has become one that was free, by which the node is reached.
    config.grpc.listen = addresses.grpc;
    config.browsers.listen = addresses.browsers;

    // 2. Probes and metrics are answered while the store opens.
    let readiness = Arc::new(Readiness::new(config.http.store_silence_max));
    let webhooks = Endpoint::default();
    let mut tasks = Tasks::default();
    tasks.spawn(metrics::run_upkeep(recorder.clone()));
    tasks.spawn({
        let (readiness, webhooks, recorder) = (Arc::clone(&readiness), webhooks.clone(), recorder.clone());
        let is_local_only = config.is_local_only();
        async move { http::serve_http(ports.http, readiness, recorder, &webhooks, is_local_only).await }
    });
    if let Some(tls) = &tls {
        let hangups = signal(SignalKind::hangup()).context("cannot listen for SIGHUP")?;
        tasks.spawn(Arc::clone(tls).watch_files(hangups));
    }
    if let (Some(keys), Some(issuer)) = (&mut token_keys, &issuer) {
        keys.add_issuer_keys(issuer).await;
    }

    // 3. The node upgrades an older database, joins its cluster, and claims its share of the performances.
    let store = open_and_upgrade(config.store.clone(), config.cluster.lease)
        .await
        .with_context(|| format!("store.url {}", config.masked_store_url()))?;
    let api_ports = ports.api.listen()?;
    let gateway = open_gateway(&config.payments, connect_provider, store.clone()).await?;
    let api_runtime = ApiRuntime::start().context("cannot start the threads of the API")?;
    let peers = Arc::new(PeerConnections::new(tls.clone(), api_runtime.handle.clone()));
    let receivers = Arc::new(ReceiverConnections);
    let beacon = connect_beacon(&config.waiting_rooms)?;
    let env = Env { store, machine: RealMachine::shared(), peers, gateway, receivers, beacon, mailer };
    let node = Node::start(&config, env).await?;
    webhooks.set_webhooks(Arc::clone(&node.webhooks));

    // 4. It takes calls.
    let verifier = token_keys.map(|keys| Verifier::new(&config.auth, keys, Arc::clone(&node.clock)));
    let verifier =
        verifier.map(|verifier| Arc::new(verifier.with_staff(StaffTokens::new(&node.ticket_keys))));
    if let Some(verifier) = &verifier {
        let hangups = signal(SignalKind::hangup()).context("cannot listen for SIGHUP")?;
        tasks.spawn(Arc::clone(verifier).watch_files(hangups));
        tasks.spawn(Arc::clone(verifier).watch_api_keys(node.store.clone()));
        tasks.spawn(Arc::clone(verifier).watch_staff(node.store.clone()));
        if let Some(issuer) = issuer {
            tasks.spawn(Arc::clone(verifier).watch_issuer(issuer));
        }
    }
    let (api, serving) = start_api(&config, &node, verifier, tls, api_ports, recorder).await;
    tasks.0.push(AbortOnDropHandle::new(api_runtime.handle.spawn(serving)));
    readiness.set_serving(node.cluster.store_contact());

    // 5. The process that started this one reads the addresses in the ready file.
    if let Some(path) = ready_file {
        ready_file::write_ready_file(&path, &addresses)
            .with_context(|| format!("cannot write the ready file {}", path.display()))?;
    }
    tracing::info!(
        grpc = %addresses.grpc,
        http = %addresses.http,
        browsers = addresses.browsers.map(tracing::field::display),
        console = addresses.console.map(tracing::field::display),
        store = %config.masked_store_url(),
        "serving"
    );
    let over = node.cluster.run_ended();
    Ok(RunningServer { node, readiness, api, over, _tasks: tasks, _api_runtime: api_runtime })
}

/// Also returns the task that serves gRPC on all of its ports.
async fn start_api(
    config: &Config,
    node: &Arc<Node>,
    verifier: Option<Arc<Verifier>>,
    tls: Option<Arc<Tls>>,
    ports: ApiPorts,
    recorder: PrometheusHandle,
) -> (RunningApi, impl Future<Output = ()> + Send + use<>) {
    let sessions = Arc::new(BrowserSessions::new(node.cluster.key(), Arc::clone(&node.clock)));
    let (api, server) = RunningApi::new(config, node, verifier, &sessions);
    let (server, stop) = (server.with_reflection(), &api.stop);
    server.health().report_serving().await;
    let mut running: Vec<BoxFuture<'static, ()>> = Vec::new();
    if let Some(listener) = ports.browsers {
        let browsers = BrowserServer::new(&config.browsers, &server, node, sessions);
        running.push(Box::pin(browsers.run(listener, tls.clone(), stop.clone())));
    }
    if let Some(listener) = ports.console {
        running.push(Box::pin(ConsoleServer::new(&server, recorder).run(
            listener,
            tls.clone(),
            stop.clone(),
        )));
    }
    running.push(Box::pin(server.run(ports.grpc, tls, stop.clone())));
    if let Some(export) = trace_export::start_export(config, stop.clone()).await {
        running.push(tokio::spawn(export).map(drop).boxed());
    }
    let ended = api.ended.clone();
    (api, async move {
        let _ended = ended.drop_guard();
        futures::future::join_all(running).await;
    })
}

/// Tasks that are aborted when this is dropped.
#[derive(Default)]
struct Tasks(Vec<AbortOnDropHandle<()>>);

impl Tasks {
    fn spawn(&mut self, task: impl Future<Output = ()> + Send + 'static) {
        self.0.push(AbortOnDropHandle::new(tokio::spawn(task.boxed())));
    }
}
