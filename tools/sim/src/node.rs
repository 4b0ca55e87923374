//! The `main` of a simulated node: its start with the simulated environment, and its exit.

use std::sync::Arc;

use async_trait::async_trait;
use earlybird::api::in_process::InProcessApi;
use earlybird_core::config::{Config, Gateway};
use earlybird_core::deliveries::ReceiverNetwork;
use earlybird_core::node::{Env, Node};
use earlybird_core::payments::webhooks::WebhookOutcome;
use earlybird_core::payments::{ProviderPool, open_gateway};
use earlybird_core::runtime::transport::{Transport, TransportError};
use earlybird_persistence::MemoryDatabase;
use http::{Request, Response, StatusCode};
use http_body_util::BodyExt as _;
use parking_lot::Mutex;
use rand::RngExt as _;
use rand::rngs::StdRng;
use tokio::runtime::Handle;
use tonic::body::Body;
use tower::ServiceExt as _;
use url::Url;

use crate::conditions::SharedConditions;
use crate::mail_server::MailServer;
use crate::network::{Network, SimulatedPeers};
use crate::process::{Process, name_node};
use crate::provider::{Provider, WEBHOOK_PATH};
use crate::receiver::Receiver;
use crate::settings::draw_config;
use crate::situations::Situation;
use crate::store_link::FaultyLink;
use crate::world::{FaultKind, World};

/// The parts of a run that every node is started with.
pub(crate) struct Surroundings {
    pub world: World,
    pub conditions: SharedConditions,
    pub network: Arc<Network>,
    pub database: MemoryDatabase,
    pub provider: Arc<Provider>,
    pub receiver: Receiver,
    pub mail_server: Arc<MailServer>,
    /// The runtime of the clients, the provider and the receiver.
    pub outside: Handle,
}

/// Runs on the process's host until the process ends.
pub(crate) async fn run_node(around: Arc<Surroundings>, process: Arc<Process>, rng: StdRng) {
    let config = draw_config(&around.world, process.node).expect("the settings are valid");
    let node = match start_node(&around, &process, &config, rng).await {
        Ok(node) => node,
        Err(error) => return process.end(format_args!("cannot start: {error:#}")),
    };
    let api = InProcessApi::new(&config, Arc::clone(&node));
    process.api.get_or_init(|| add_webhook_route(api.connect(), Arc::clone(&node)));
    around.world.note(name_node(process.node), "serves");
    let run_ended = node.cluster.run_ended();
    tokio::select! {
        biased;
        () = run_ended.cancelled() => {
            around.world.count(Situation::RunEnded);
            check_witnesses(&around, &node, process.node).await;
            process.end("exits, because its run is over");
        }
        () = process.terminate.cancelled() => match api.drain_and_stop(config.grpc.drain_timeout).await {
            Ok(()) => process.end_drained(),
            Err(error) => process.end(format_args!("exits: {error:#}")),
        },
    }
}

/// A node that runs is declared crashed only if both witnesses were wrong.
async fn check_witnesses(around: &Surroundings, node: &Node, number: usize) {
    let Ok(view) = around.database.connect_directly().view().await else { return };
    let has_crashed =
        view.nodes.iter().any(|row| row.incarnation == node.cluster.incarnation() && row.has_crashed);
    let is_excused =
        around.world.faults().iter().any(|fault| fault.kind == FaultKind::FalseCrash { node: number });
    if has_crashed && !is_excused {
        around.world.report(format!("witnesses: {} runs, but was declared crashed", name_node(number)));
    }
}

async fn start_node(
    around: &Surroundings,
    process: &Arc<Process>,
    config: &Config,
    rng: StdRng,
) -> anyhow::Result<Arc<Node>> {
    let link = FaultyLink {
        world: around.world.clone(),
        conditions: Arc::clone(&around.conditions),
        process: Arc::clone(process),
        outside: around.outside.clone(),
        rng: Mutex::new(rng),
        latency_ms_max: [1, 4, 15][around.world.rng("store latency").random_range(0..3)],
    };
    let store = around.database.connect(Arc::new(link), &config.store);
    let provider = around.network.connect_outside(
        Arc::clone(process),
        around.outside.clone(),
        around.provider.transport(process.node),
    );
    let gateway =
        open_gateway(&config.payments, move |_: &ProviderPool| Ok(provider.clone()), store.clone()).await?;
    let receiver = around.network.connect_outside(
        Arc::clone(process),
        around.outside.clone(),
        around.receiver.transport(),
    );
    let peers = Arc::new(SimulatedPeers {
        network: Arc::clone(&around.network),
        process: Arc::clone(process),
        world: around.world.clone(),
        database: around.database.clone(),
    });
    let env = Env {
        store,
        machine: process.clone(),
        peers,
        gateway,
        receivers: Arc::new(OneReceiver(receiver)),
        beacon: None,
        mailer: Some(around.mail_server.clone()),
    };
    Node::start(config, env).await
}

/// Adds the route for the provider's webhooks, which a real node has on its HTTP port.
fn add_webhook_route(api: Transport, node: Arc<Node>) -> Transport {
    Transport::new(tower::service_fn(move |request: Request<Body>| {
        let (api, node) = (api.clone(), Arc::clone(&node));
        async move {
            let name = request.uri().path().strip_prefix(WEBHOOK_PATH);
            let Some(provider) =
                Gateway::PROVIDERS.into_iter().find(|provider| Some(provider.name()) == name)
            else {
                return api.oneshot(request).await;
            };
            let (head, body) = request.into_parts();
            let body = body.collect().await.map_err(|status| TransportError(status.into()))?.to_bytes();
            let mut response = Response::new(Body::empty());
            *response.status_mut() = match node.webhooks.receive_webhook(provider, &head.headers, &body).await
            {
                WebhookOutcome::Taken | WebhookOutcome::Repeated | WebhookOutcome::Ignored => StatusCode::OK,
                WebhookOutcome::Malformed(_) => StatusCode::BAD_REQUEST,
                WebhookOutcome::Forbidden => StatusCode::FORBIDDEN,
                WebhookOutcome::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
            };
            Ok(response)
        }
    }))
}

/// Every URL leads to the run's one receiver.
struct OneReceiver(Transport);

#[async_trait]
impl ReceiverNetwork for OneReceiver {
    async fn connect(&self, _: &Url, _: bool) -> anyhow::Result<Transport> {
        Ok(self.0.clone())
    }
}
