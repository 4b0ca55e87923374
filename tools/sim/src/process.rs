//! One run of a node, from its start to its crash or exit. It is the node's `Machine`.

use std::io;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use earlybird_core::runtime::clock::interval;
use earlybird_core::runtime::machine::{Machine, TickerGuard};
use earlybird_core::runtime::transport::Transport;
use futures::future::BoxFuture;
use parking_lot::Mutex;
use rand::rngs::StdRng;
use rand::{Rng as _, RngExt as _};
use tokio::runtime::Handle;
use tokio::task::JoinHandle;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

use crate::host::fall_behind;
use crate::situations::Situation;
use crate::world::{NODES_MAX, World};

/// Work that a real node gives to another thread starts up to this much later.
const THREAD_DELAY_MS_MAX: u64 = 20;

/// Whether the last process of each node, and of the outside host, has ended. The logs read it, and cannot reach a `Process`.
static HAS_ENDED: [AtomicBool; NODES_MAX + 1] = [const { AtomicBool::new(false) }; NODES_MAX + 1];

pub(crate) struct Process {
    pub node: usize,
    pub runtime: Handle,
    /// Set once the node serves.
    pub api: OnceLock<Transport>,
    /// Cancelled for SIGTERM.
    pub terminate: CancellationToken,
    world: World,
    started_at: Instant,
    rng: Mutex<StdRng>,
    has_ended: AtomicBool,
    has_drained: AtomicBool,
    /// The node crashes at the next failpoint whose name starts with this.
    fatal_failpoint: Mutex<Option<&'static str>>,
}

pub(crate) fn name_node(node: usize) -> String {
    format!("node-{node}")
}

pub(crate) fn has_host_ended(host: usize) -> bool {
    HAS_ENDED[host].load(Ordering::Relaxed)
}

fn set_ended(node: usize, has_ended: bool) {
    HAS_ENDED[node].store(has_ended, Ordering::Relaxed);
}

impl Process {
    pub(crate) fn new(world: World, node: usize, runtime: Handle, rng: StdRng) -> Self {
        let started_at = {
            let _on_host = runtime.enter();
            Instant::now()
        };
        set_ended(node, false);
        Self {
            node,
            runtime,
            api: OnceLock::new(),
            terminate: CancellationToken::new(),
            world,
            started_at,
            rng: Mutex::new(rng),
            has_ended: AtomicBool::new(false),
            has_drained: AtomicBool::new(false),
            fatal_failpoint: Mutex::new(None),
        }
    }

    /// Ends the process. Its tasks run until the end of the step, but the network and the store ignore them from now on.
    pub(crate) fn end(&self, cause: impl std::fmt::Display) {
        if !self.has_ended.swap(true, Ordering::Relaxed) {
            set_ended(self.node, true);
            self.world.note(name_node(self.node), cause);
        }
    }

    pub(crate) fn end_drained(&self) {
        self.has_drained.store(!self.has_ended(), Ordering::Relaxed);
        self.end("exits after its drain");
    }

    pub(crate) fn has_ended(&self) -> bool {
        self.has_ended.load(Ordering::Relaxed)
    }

    pub(crate) fn has_drained(&self) -> bool {
        self.has_drained.load(Ordering::Relaxed)
    }

    /// Never returns in a process that has ended.
    pub(crate) async fn stop_if_ended(&self) {
        if self.has_ended() {
            std::future::pending::<()>().await;
        }
    }

    pub(crate) fn crash_at(&self, failpoint: Option<&'static str>) {
        *self.fatal_failpoint.lock() = failpoint;
    }

    fn spawn_delayed(&self, task: BoxFuture<'static, ()>, delay_ms_max: u64) -> JoinHandle<()> {
        let mut rng = self.rng.lock();
        let (delay_ms, turns) = (rng.random_range(0..=delay_ms_max), rng.random_range(0..4));
        self.runtime.spawn(async move {
            tokio::time::sleep(Duration::from_millis(delay_ms)).await;
            fall_behind(turns).await;
            task.await;
        })
    }
}

impl std::fmt::Debug for Process {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str(&name_node(self.node))
    }
}

impl Machine for Process {
    fn uptime(&self) -> Duration {
        self.started_at.elapsed()
    }

    fn draw_u64(&self) -> u64 {
        self.rng.lock().next_u64()
    }

    fn count_cores(&self) -> usize {
        2
    }

    fn start_ticker(&self, period: Duration, mut tick: Box<dyn FnMut() + Send>) -> io::Result<TickerGuard> {
        Ok(Box::new(AbortOnDropHandle::new(self.runtime.spawn(async move {
            let mut ticks = interval(period);
            loop {
                ticks.tick().await;
                tick();
            }
        }))))
    }

    fn spawn_isolated(&self, _: &str, task: BoxFuture<'static, ()>) -> io::Result<TickerGuard> {
        Ok(Box::new(AbortOnDropHandle::new(self.runtime.spawn(task))))
    }

    fn spawn_low_priority(&self, _: &str, task: BoxFuture<'static, ()>) -> io::Result<()> {
        self.spawn_delayed(task, THREAD_DELAY_MS_MAX);
        Ok(())
    }

    fn spawn_blocking(&self, task: BoxFuture<'static, ()>) -> JoinHandle<()> {
        self.spawn_delayed(task, 2)
    }

    fn block_in_place(&self, work: &mut dyn FnMut()) {
        work();
    }

    fn pause_thread(&self, _: Duration) {}

    fn drop_in_background(&self, _: Box<dyn Send>) {}

    fn pass_failpoint(&self, name: &str) {
        if self.fatal_failpoint.lock().take_if(|prefix| name.starts_with(*prefix)).is_some() {
            self.world.count(Situation::CrashAtFailpoint);
            self.end(format_args!("CRASHES at the failpoint {name}"));
        }
    }

    fn abort(&self) {
        self.end("aborts");
    }
}
