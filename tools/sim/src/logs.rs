//! Puts the nodes' logs into the history, and collects their complaints, recovery paths and panics.

use std::fmt::Write as _;
use std::sync::atomic::{AtomicUsize, Ordering};

use parking_lot::Mutex;
use tracing::field::Field;
use tracing::level_filters::LevelFilter;
use tracing::{Event, Level, Subscriber};
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::{Context, Layer, SubscriberExt as _};

use crate::conditions::OUTSIDE;
use crate::process::{has_host_ended, name_node};
use crate::recovery_paths::find_paths_in_log;
use crate::world::World;

/// The host that is being stepped.
static RUNNING_HOST: AtomicUsize = AtomicUsize::new(OUTSIDE);
static PANICS: Mutex<Vec<String>> = Mutex::new(Vec::new());
static COMPLAINTS: Mutex<Vec<Complaint>> = Mutex::new(Vec::new());

/// A warning or an error in a node's log.
pub(crate) struct Complaint {
    pub ms: u64,
    pub is_error: bool,
    /// Without its fields.
    pub message: String,
}

struct HistoryLayer(World);

pub(crate) fn set_running_host(host: usize) {
    RUNNING_HOST.store(host, Ordering::Relaxed);
}

pub(crate) fn is_node_running() -> bool {
    RUNNING_HOST.load(Ordering::Relaxed) != OUTSIDE
}

pub(crate) fn name_running_host() -> String {
    if is_node_running() { name_node(RUNNING_HOST.load(Ordering::Relaxed)) } else { "outside".to_owned() }
}

impl<S: Subscriber> Layer<S> for HistoryLayer {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        let level = *event.metadata().level();
        let mut line = format!("log {level}:");
        event.record(&mut |field: &Field, value: &dyn std::fmt::Debug| {
            // The hash of a seal covers salts that the seed does not decide.
            if field.name() == "hash" {
                return;
            }
            if field.name() == "message" && level <= Level::WARN {
                let (ms, is_error) = (self.0.elapsed_ms(), level == Level::ERROR);
                COMPLAINTS.lock().push(Complaint { ms, is_error, message: format!("{value:?}") });
            }
            let name = if field.name() == "message" { String::new() } else { format!("{field}=") };
            write!(line, " {name}{value:?}").expect("a string takes any text");
        });
        let mut is_shown = level <= Level::INFO;
        // A process that has ended runs until the end of its step, and its tasks log errors that no real node would see.
        if !has_host_ended(RUNNING_HOST.load(Ordering::Relaxed)) {
            for path in find_paths_in_log(&line) {
                self.0.count_at(path, self.0.elapsed_ms());
                is_shown = true;
            }
        }
        if is_shown {
            self.0.note(name_running_host(), line);
        }
    }
}

/// Sends the logs of this process to the history of `world`. Of the debug lines, it keeps those that show a recovery path.
pub(crate) fn record_logs(world: &World, keeps_history: bool) {
    let level = if keeps_history { LevelFilter::INFO } else { LevelFilter::WARN };
    let levels = Targets::new().with_default(level).with_target("earlybird", LevelFilter::DEBUG);
    let subscriber = tracing_subscriber::registry().with(levels).with(HistoryLayer(world.clone()));
    tracing::subscriber::set_global_default(subscriber).expect("a process runs one seed");
}

/// A node survives some panics, but each one is a bug.
pub(crate) fn collect_panics() {
    std::panic::set_hook(Box::new(|panic| {
        PANICS.lock().push(format!("{} {panic}", name_running_host()).replace('\n', " "))
    }));
}

pub(crate) fn take_panics() -> Vec<String> {
    std::mem::take(&mut PANICS.lock())
}

pub(crate) fn take_complaints() -> Vec<Complaint> {
    std::mem::take(&mut COMPLAINTS.lock())
}

/// Forgets the panics of this work. The engine panics at an entry that contradicts its state, and the audit catches that.
pub(crate) async fn expecting_panics<T>(work: impl Future<Output = T>) -> T {
    let known = PANICS.lock().len();
    let result = work.await;
    PANICS.lock().truncate(known);
    result
}

/// A node that reads a performance ahead during an erasure may find entries that contradict each other. It then loads it anew.
pub(crate) fn forget_panics_of_replays() {
    PANICS.lock().retain(|panic| !panic.contains("node/engine/src/evolve"));
}
