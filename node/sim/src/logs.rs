//! Puts the nodes' logs into the history, and collects their panics.

use std::fmt::Write as _;
use std::sync::atomic::{AtomicUsize, Ordering};

use parking_lot::Mutex;
use tracing::field::Field;
use tracing::level_filters::LevelFilter;
use tracing::{Event, Subscriber};
use tracing_subscriber::layer::{Context, Layer, SubscriberExt as _};

use crate::conditions::OUTSIDE;
use crate::process::name_node;
use crate::world::World;

/// The host that is being stepped.
static RUNNING_HOST: AtomicUsize = AtomicUsize::new(OUTSIDE);
static PANICS: Mutex<Vec<String>> = Mutex::new(Vec::new());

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
        let mut line = format!("log {}:", event.metadata().level());
        event.record(&mut |field: &Field, value: &dyn std::fmt::Debug| {
            let name = if field.name() == "message" { String::new() } else { format!("{field}=") };
            write!(line, " {name}{value:?}").expect("a string takes any text");
        });
        self.0.note(name_running_host(), line);
    }
}

/// Sends all logs of this process to the history of `world`.
pub(crate) fn record_logs(world: &World) {
    let subscriber = tracing_subscriber::registry().with(LevelFilter::INFO).with(HistoryLayer(world.clone()));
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
