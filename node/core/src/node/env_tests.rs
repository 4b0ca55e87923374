//! A node on a machine that starts no threads.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{Millis, SeatIndex, SeatStatus};
use futures::future::BoxFuture;
use parking_lot::Mutex;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use tokio::task::JoinHandle;
use tokio::time::Instant;
use tokio_util::task::AbortOnDropHandle;

use super::node_tests::{House, held, hold, until, until_snapshot};
use super::{Env, Node};
use crate::config::{Config, ShardConfig};
use crate::runtime::machine::{Machine, TickerGuard};

/// Runs all work as tasks of the caller's runtime, and draws from a seed.
#[derive(Debug)]
struct InlineMachine {
    started_at: Instant,
    rng: Mutex<StdRng>,
    /// The failpoints that were passed, and the kinds of work that were started.
    seen: Mutex<Vec<String>>,
}

impl InlineMachine {
    fn record(&self, name: &str) {
        self.seen.lock().push(name.to_owned());
    }

    fn has_seen(&self, name: &str) -> bool {
        self.seen.lock().iter().any(|seen| seen == name)
    }
}

impl Machine for InlineMachine {
    fn uptime(&self) -> Duration {
        self.started_at.elapsed()
    }

    fn draw_u64(&self) -> u64 {
        self.record("draw");
        self.rng.lock().next_u64()
    }

    fn count_cores(&self) -> usize {
        1
    }

    fn start_ticker(&self, period: Duration, mut tick: Box<dyn FnMut() + Send>) -> io::Result<TickerGuard> {
        self.record("ticker");
        Ok(Box::new(AbortOnDropHandle::new(tokio::spawn(async move {
            super::run_every(period, &mut tick).await;
        }))))
    }

    fn spawn_isolated(&self, name: &str, task: BoxFuture<'static, ()>) -> io::Result<TickerGuard> {
        self.record(name);
        Ok(Box::new(AbortOnDropHandle::new(tokio::spawn(task))))
    }

    fn spawn_low_priority(&self, name: &str, task: BoxFuture<'static, ()>) -> io::Result<()> {
        self.record(name);
        tokio::spawn(task);
        Ok(())
    }

    fn spawn_blocking(&self, task: BoxFuture<'static, ()>) -> JoinHandle<()> {
        self.record("blocking");
        tokio::spawn(task)
    }

    fn block_in_place(&self, work: &mut dyn FnMut()) {
        work();
    }

    fn pause_thread(&self, _: Duration) {}

    fn drop_in_background(&self, _: Box<dyn Send>) {}

    fn pass_failpoint(&self, name: &str) {
        self.record(name);
    }

    fn abort(&self) {
        self.record("abort");
    }
}

#[tokio::test(flavor = "current_thread")]
async fn node_on_one_thread_expires_a_hold_takes_a_snapshot_and_recovers() {
    let mut house = House::new();
    house.limits.hold_ttl_ms = Millis(500);
    let start = async |snapshot_every_entries: u64| {
        let rng = Mutex::new(StdRng::seed_from_u64(7));
        let machine = Arc::new(InlineMachine { started_at: Instant::now(), rng, seen: Mutex::default() });
        let store = house.open().await;
        let id = house.create(&*store, "carmen").await;
        let shard = ShardConfig { snapshot_every_entries, ..ShardConfig::default() };
        let config = Config { shard, ..Config::default() };
        let env = Env { machine: machine.clone(), ..Env::for_tests(&config, store).await };
        let node = Node::start(&config, env).await.unwrap();
        let shard = node.directory.get_shard(&id).await.unwrap();
        (machine, node, shard)
    };

    let (first, node, shard) = start(1_000).await;
    let expired = held(shard.submit_and_wait(hold(1, "ann", 5), None).await);
    let is_free = || shard.read_state(|state| state.seat_status(SeatIndex(5))) == Some(SeatStatus::Free);
    until("the hold expires", is_free).await;
    let last = shard.read_state(|state| state.sequence().0);
    node.drain().await;
    drop((node, shard));
    for name in ["draw", "ticker", "blocking", "earlybird-snapshots", "shard-handle", "lane-committed"] {
        assert!(first.has_seen(name), "{name} bypassed the machine");
    }

    // The second run replays the journal and takes a snapshot. The third run starts from that snapshot.
    for _ in 0..2 {
        let (machine, node, shard) = start(1).await;
        let recovered =
            shard.read_state(|state| (state.next_hold() > expired, state.seat_status(SeatIndex(5))));
        assert_eq!(recovered, (true, Some(SeatStatus::Free)));
        until_snapshot(&node, &shard, last).await;
        let report = node.audit_performance(&shard.performance().id).await.unwrap();
        assert!(report.clean, "{report:?}");
        node.drain().await;
        assert!(!machine.has_seen("abort"));
    }
}
