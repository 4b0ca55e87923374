//! The `main` of a simulated node: its settings, its start with the simulated environment, and its exit.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use earlybird::api::in_process::InProcessApi;
use earlybird_core::config::{Config, PaymentsConfig, Rebalance};
use earlybird_core::deliveries::ReceiverNetwork;
use earlybird_core::node::{Env, Node};
use earlybird_core::payments::open_gateway;
use earlybird_core::runtime::transport::Transport;
use earlybird_persistence::MemoryDatabase;
use parking_lot::Mutex;
use rand::Rng as _;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use tokio::runtime::Handle;
use url::Url;

use crate::conditions::SharedConditions;
use crate::network::{Network, SimulatedPeers, address_of};
use crate::process::{Process, name_node};
use crate::provider::Provider;
use crate::situations::Situation;
use crate::store_link::FaultyLink;
use crate::world::{LEASE, World};

/// The parts of a run that every node is started with.
pub(crate) struct Surroundings {
    pub world: World,
    pub conditions: SharedConditions,
    pub network: Arc<Network>,
    pub database: MemoryDatabase,
    pub provider: Arc<Provider>,
    /// The runtime of the buyers and the provider.
    pub outside: Handle,
}

/// The settings of a node. All nodes of a run draw the same values, many of them extreme, so that rare paths are common.
fn draw_config(world: &World, node: usize) -> Config {
    let rng = &mut world.rng("config");
    let pick = |rng: &mut StdRng, values: &[u64]| *values.choose(rng).expect("there are values");
    let mut config = Config::default();
    config.node.id = name_node(node);
    config.cluster.address = address_of(node);
    config.cluster.key = Some("the key of the simulation".into());
    config.cluster.lease = LEASE;
    config.cluster.rebalance = if rng.random_bool(0.25) { Rebalance::Auto } else { Rebalance::Manual };
    config.shard.snapshot_every_entries = pick(rng, &[3, 10, 50_000]);
    config.shard.passivate_after = Duration::from_millis(pick(rng, &[500, 300_000]));
    config.lane.count = pick(rng, &[1, 2]) as usize;
    config.lane.flush_entries_max = pick(rng, &[1, 3, 1_024]) as usize;
    config.lane.ack_timeout = Duration::from_millis(pick(rng, &[700, 1_500]));
    config.store.call_timeout = Duration::from_millis(pick(rng, &[600, 2_000]));
    // A restarted node makes up 24 runs of the reconciliation, which are cheap if their periods are short. None reaches the sale,
    // since a run leaves out the last two minutes.
    config.payments.reconcile_every = Duration::from_secs(60);
    config.jobs.poll_every = Duration::from_secs(60);
    config.grpc.drain_timeout = Duration::from_secs(4);
    Provider::configure(&mut config.payments, pick(rng, &[500, 2_000]));
    config
}

/// Runs on the process's host until the process ends.
pub(crate) async fn run_node(around: Arc<Surroundings>, process: Arc<Process>, rng: StdRng) {
    let config = draw_config(&around.world, process.node);
    let node = match start_node(&around, &process, &config, rng).await {
        Ok(node) => node,
        Err(error) => return process.end(format_args!("cannot start: {error:#}")),
    };
    let api = InProcessApi::new(&config, Arc::clone(&node));
    process.api.get_or_init(|| api.connect());
    around.world.note(name_node(process.node), "serves");
    let run_ended = node.cluster.run_ended();
    tokio::select! {
        biased;
        () = run_ended.cancelled() => {
            around.world.count(Situation::RunEnded);
            process.end("exits, because its run is over");
        }
        () = process.terminate.cancelled() => match api.drain_and_stop(config.grpc.drain_timeout).await {
            Ok(()) => process.end_drained(),
            Err(error) => process.end(format_args!("exits: {error:#}")),
        },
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
        around.provider.transport(),
    );
    let gateway = open_gateway(
        &config.payments,
        move |_: &PaymentsConfig, _: &Url| Ok(provider.clone()),
        store.clone(),
    )
    .await?;
    let peers =
        Arc::new(SimulatedPeers { network: Arc::clone(&around.network), process: Arc::clone(process) });
    let env = Env {
        store,
        machine: process.clone(),
        peers,
        gateway,
        receivers: Arc::new(NoReceivers),
        beacon: None,
    };
    Node::start(config, env).await
}

struct NoReceivers;

#[async_trait]
impl ReceiverNetwork for NoReceivers {
    async fn connect(&self, url: &Url, _: bool) -> anyhow::Result<Transport> {
        anyhow::bail!("the simulation has no webhook receiver at {url}")
    }
}
