//! One run: a sale under the faults of one seed, and its checks.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, mpsc};
use std::time::Duration;

use earlybird_persistence::MemoryDatabase;
use earlybird_persistence::UnixMillis;
use rand::RngExt as _;
use rand::seq::SliceRandom as _;
use serde::{Deserialize, Serialize};

use crate::aimed_faults::inject_aimed_faults;
use crate::bank::run_bank;
use crate::clients::Crowd;
use crate::conditions::{OUTSIDE, SharedConditions};
use crate::host::Host;
use crate::mail_server::MailServer;
use crate::network::Network;
use crate::node::Surroundings;
use crate::plan::draw_rounds;
use crate::provider::Provider;
use crate::receiver::Receiver;
use crate::settings::COUPON_RESERVED_MS;
use crate::supervisor::Supervisor;
use crate::world::{DAY_MS, World};
use crate::{checks, entropy, faults, logs, set_up, watchdog};

/// Every wait of the clients and the checks is bounded, so a run that gets this far is stuck. Leaps do not count.
const STEPPED_MS_MAX: u64 = 400_000;
/// How often a node looks for declined orders to evict.
const OLD_ORDERS_EVERY_MS: u64 = 60_000;
const STACK_BYTES: usize = 64 << 20;

static STEPPED_MS: AtomicU64 = AtomicU64::new(0);

#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct RunOutcome {
    pub seed: u64,
    pub violations: Vec<String>,
    /// The recovery paths and rare situations by their descriptions, each with whether other work was in flight.
    pub reached: BTreeMap<String, bool>,
    /// The methods that have succeeded.
    pub answered_methods: BTreeSet<String>,
    /// Without leaps.
    pub simulated_ms: u64,
    /// The number of moments that were taken, which differs if two runs of a seed differ at all in their calls.
    pub moments: u64,
    pub history: Vec<String>,
}

/// Runs a seed. Call it once per process.
pub(crate) fn run_seed(seed: u64, keeps_history: bool) -> anyhow::Result<RunOutcome> {
    let world = World::new(seed, keeps_history);
    logs::record_logs(&world, keeps_history);
    logs::collect_panics();
    // The simulation needs a new thread, whose hash maps are not seeded yet. This thread only waits.
    let (finish, finished) = mpsc::channel();
    let simulated = world.clone();
    let thread = std::thread::Builder::new().stack_size(STACK_BYTES).spawn(move || {
        entropy::seed_entropy(seed);
        step_hosts(&simulated, finish)
    })?;
    let found = watchdog::watch_run(&world, &thread, &finished);
    let end = world.now();
    Ok(RunOutcome {
        seed,
        violations: [logs::take_panics(), world.take_violations(), found].concat(),
        reached: world.list_reached(),
        answered_methods: world.answered_methods().into_iter().map(str::to_owned).collect(),
        simulated_ms: STEPPED_MS.load(Ordering::Relaxed),
        moments: end.order,
        history: world.take_history(),
    })
}

/// Steps all hosts until the checks are done, and sends their violations.
fn step_hosts(world: &World, finish: mpsc::Sender<Vec<String>>) {
    let mut rng = world.rng("steps");
    let mut outside = Host::new(&mut rng);
    let around = build_surroundings(world, &outside);
    let mut supervisors: Vec<_> =
        (0..world.nodes()).map(|node| Supervisor::new(Arc::clone(&around), node)).collect();
    let mut script = outside.handle().spawn(play_and_check(Arc::clone(&around)));
    let step_ms = [2, 5, 10, 10, 10, 10][rng.random_range(0..6)];
    while !script.is_finished() && STEPPED_MS.load(Ordering::Relaxed) < STEPPED_MS_MAX {
        outside.step(step_ms, 0);
        supervisors.shuffle(&mut rng);
        for supervisor in &mut supervisors {
            logs::set_running_host(supervisor.node);
            supervisor.step(step_ms);
        }
        logs::set_running_host(OUTSIDE);
        world.advance(step_ms);
        STEPPED_MS.fetch_add(step_ms, Ordering::Relaxed);
        let leap_ms = std::mem::take(&mut around.conditions.lock().leap_ms);
        if leap_ms > 0 {
            world.advance(leap_ms);
            supervisors.iter_mut().for_each(|supervisor| supervisor.leap(leap_ms));
            outside.skip(leap_ms);
        }
    }
    let found = futures::FutureExt::now_or_never(&mut script).and_then(Result::ok);
    // The hosts are not dropped: their tasks would add lines to the history while it is read.
    std::mem::forget((outside, supervisors));
    finish.send(found.unwrap_or_else(|| vec!["the clients or the checks did not finish".to_owned()])).ok();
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
        receiver: Receiver::new(world, Arc::clone(&conditions)),
        conditions,
        network,
        database: MemoryDatabase::new(Arc::new(move || UnixMillis(timed.store_unix_ms().cast_unsigned()))),
        provider: Arc::new(Provider::start(world)),
        mail_server: Arc::new(MailServer::new(world)),
        outside: outside.handle().clone(),
    })
}

async fn play_and_check(around: Arc<Surroundings>) -> Vec<String> {
    let (world, rounds) = (&around.world, draw_rounds(&around.world));
    let crowd = match set_up::set_up(world, &rounds).await {
        Ok((sale, told)) => Crowd::new(&around, sale, told),
        Err(error) => return vec![format!("the sale cannot be set up: {error:#}")],
    };
    if let Err(error) = crowd.open_ballot().await {
        return vec![format!("the ballot cannot be set up: {error:#}")];
    }
    if crowd.sale.has_season {
        if let Err(error) = crowd.open_season().await {
            return vec![format!("the season cannot be set up: {error:#}")];
        }
        tokio::spawn(checks::watch_season(crowd.clone()));
    }
    tokio::spawn(run_bank(Arc::clone(&around)));
    let (readers, mut violations) = (crowd.start_readers(), Vec::new());
    for (number, round) in rounds.iter().enumerate() {
        let faults_and_recovery = async {
            tokio::join!(
                faults::inject_faults(&around, &crowd.sale, round),
                inject_aimed_faults(&crowd, round)
            );
            world.note("fault", "all faults have ended");
            if number + 1 == rounds.len() {
                around.provider.calm_down();
            }
            checks::check_recovery(&crowd).await
        };
        violations.extend(tokio::join!(crowd.play(round), faults_and_recovery).1);
        if round.leap_ms > 0 {
            violations.extend(leap_and_check(&crowd, round.leap_ms).await);
        }
    }
    violations.extend(checks::check_run(&crowd, readers).await);
    violations
}

/// Lets time pass at once. Buyers then meet the work that has become due.
async fn leap_and_check(crowd: &Crowd, ms: u64) -> Vec<String> {
    let world = &crowd.around.world;
    faults::leap(&crowd.around, ms).await;
    let next_look_ms = world.elapsed_ms() + OLD_ORDERS_EVERY_MS;
    // The jobs of a longer leap take longer to start.
    let rushes = async {
        for _ in 0..if ms > COUPON_RESERVED_MS { 3 } else { 1 } {
            crowd.rush().await;
        }
    };
    let mut violations = tokio::join!(rushes, checks::check_recovery(crowd)).1;
    // The look for old orders that a leap makes due finds no valid lease. A second leap ends shortly before the next look.
    if let Some(left_ms) = next_look_ms.checked_sub(world.elapsed_ms() + 600).filter(|_| ms > DAY_MS) {
        faults::leap(&crowd.around, left_ms).await;
        tokio::time::sleep(Duration::from_millis(400)).await;
        violations.extend(tokio::join!(crowd.rush(), checks::check_recovery(crowd)).1);
    }
    violations
}
