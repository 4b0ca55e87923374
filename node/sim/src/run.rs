//! One run: a sale under the faults of one seed, and its checks.

use std::collections::BTreeMap;
use std::sync::{Arc, mpsc};
use std::time::Duration;

use earlybird_persistence::MemoryDatabase;
use earlybird_persistence::UnixMillis;
use rand::Rng as _;
use rand::seq::SliceRandom as _;
use serde::{Deserialize, Serialize};

use crate::conditions::SharedConditions;
use crate::faults::inject_faults;
use crate::host::Host;
use crate::logs::{self, RUNNING_NODE};
use crate::network::Network;
use crate::node::Surroundings;
use crate::plan::draw_plan;
use crate::provider::Provider;
use crate::supervisor::Supervisor;
use crate::world::{NODES, World};
use crate::{buyers, checks, entropy};

/// Every wait of the buyers and the checks is bounded, so a run that gets this far is stuck.
const SIMULATED_MS_MAX: u64 = 300_000;
/// A task that never sleeps stops the simulated clock, so only the real one can end such a run.
const REAL_TIME_MAX: Duration = Duration::from_secs(120);
const STACK_BYTES: usize = 64 << 20;

#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct RunOutcome {
    pub seed: u64,
    pub violations: Vec<String>,
    /// How often each rare situation occurred, by its description.
    pub situations: BTreeMap<String, u64>,
    pub simulated_ms: u64,
    /// The number of moments that were taken, which differs if two runs of a seed differ at all in their calls.
    pub moments: u64,
    pub history: Vec<String>,
}

/// Runs a seed. Call it once per process.
pub(crate) fn run_seed(seed: u64, keeps_history: bool) -> anyhow::Result<RunOutcome> {
    let world = World::new(seed, keeps_history);
    if keeps_history {
        logs::record_logs(&world);
    }
    logs::collect_panics();
    entropy::seed_entropy(seed);
    // The simulation needs a new thread, whose hash maps are not seeded yet. This thread only waits.
    let (finish, finished) = mpsc::channel();
    let simulated = world.clone();
    std::thread::Builder::new().stack_size(STACK_BYTES).spawn(move || step_hosts(&simulated, finish))?;
    let found =
        finished.recv_timeout(REAL_TIME_MAX).unwrap_or_else(|_| vec!["the run did not finish".to_owned()]);
    let end = world.now();
    Ok(RunOutcome {
        seed,
        violations: [logs::take_panics(), found].concat(),
        situations: world
            .situations()
            .into_iter()
            .map(|(situation, count)| (situation.describe().to_owned(), count))
            .collect(),
        simulated_ms: end.ms,
        moments: end.order,
        history: world.take_history(),
    })
}

/// Steps all hosts until the checks are done, and sends their violations.
fn step_hosts(world: &World, finish: mpsc::Sender<Vec<String>>) {
    let mut rng = world.rng("steps");
    let mut outside = Host::new(&mut rng);
    let around = build_surroundings(world, &outside);
    let mut supervisors: Vec<_> = (0..NODES).map(|node| Supervisor::new(Arc::clone(&around), node)).collect();
    let mut script = outside.handle().spawn(play_and_check(around));
    let step_ms = [2, 5, 10, 10][rng.random_range(0..4)];
    while !script.is_finished() && world.now().ms < SIMULATED_MS_MAX {
        outside.step(step_ms, 0);
        supervisors.shuffle(&mut rng);
        for supervisor in &mut supervisors {
            RUNNING_NODE.set(Some(supervisor.node));
            supervisor.step(step_ms);
        }
        RUNNING_NODE.set(None);
        world.advance(step_ms);
    }
    let found = futures::FutureExt::now_or_never(&mut script).and_then(Result::ok);
    // The hosts are not dropped: their tasks would add lines to the history while it is read.
    std::mem::forget((outside, supervisors));
    finish.send(found.unwrap_or_else(|| vec!["the buyers or the checks did not finish".to_owned()])).ok();
    drop(finish);
}

fn build_surroundings(world: &World, outside: &Host) -> Arc<Surroundings> {
    let _on_host = outside.handle().enter();
    let conditions = SharedConditions::default();
    let network = Network::new(world, Arc::clone(&conditions));
    let dialed = Arc::clone(&network);
    world.set_dialer(Box::new(move |node| dialed.connect_node(None, node)));
    let timed = world.clone();
    Arc::new(Surroundings {
        world: world.clone(),
        conditions,
        network,
        database: MemoryDatabase::new(Arc::new(move || UnixMillis(timed.store_unix_ms().cast_unsigned()))),
        provider: Arc::new(Provider::start(world)),
        outside: outside.handle().clone(),
    })
}

async fn play_and_check(around: Arc<Surroundings>) -> Vec<String> {
    let world = &around.world;
    let sale = match buyers::set_up(world).await {
        Ok(sale) => sale,
        Err(error) => return vec![format!("the sale cannot be set up: {error:#}")],
    };
    let plan = draw_plan(&mut world.rng("faults"), sale.performances.len());
    let faults_and_recovery = async {
        inject_faults(&around, &sale, &plan).await;
        checks::check_recovery(world, &sale).await
    };
    let (told, mut violations) = tokio::join!(buyers::play(world, &sale, &plan), faults_and_recovery);
    let store = around.database.connect_directly();
    violations.extend(checks::check_run(world, &sale, &told, &store, &around.provider).await);
    violations
}
