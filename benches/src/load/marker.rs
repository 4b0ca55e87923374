//! One seat that changes on the second, and how long after each change watchers see it.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::Context;
use earlybird_proto::v1::SeatState;
use hdrhistogram::Histogram;
use parking_lot::Mutex;
use rush::connect::{Dialer, Wire, seating};
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tokio::time::Instant;

use super::{Commands, latencies};

/// The seat: its change is the first of a delta, so that watchers need to decode no other.
pub(super) const MARKED_SEAT: u32 = 0;
const PERIOD: Duration = Duration::from_secs(1);

/// When the marked seat was last asked to change, and how long watchers waited to see it.
#[derive(Debug)]
pub struct Sight {
    start: Instant,
    /// Microseconds since `start`: when it was asked to be free, and when to be held.
    asked: [AtomicU64; 2],
    waited: Mutex<Histogram<u64>>,
}

impl Sight {
    /// # Errors
    /// None that the bounds of its histogram can cause.
    pub(super) fn new() -> anyhow::Result<Self> {
        Ok(Self { start: Instant::now(), asked: Default::default(), waited: Mutex::new(latencies()?) })
    }

    fn ask(&self, state: SeatState) {
        self.asked[state as usize].store(self.now(), Ordering::Relaxed);
    }

    /// A watcher sees the marked seat in this state.
    pub(super) fn see(&self, state: SeatState) {
        if let Some(asked) = self.asked.get(state as usize) {
            let waited = self.now().saturating_sub(asked.load(Ordering::Relaxed));
            self.waited.lock().saturating_record(waited);
        }
    }

    fn now(&self) -> u64 {
        u64::try_from(self.start.elapsed().as_micros()).unwrap_or(u64::MAX)
    }
}

/// Holds the marked seat and gives it back, in turn, until it is asked what watchers saw.
#[derive(Debug)]
pub struct Marker {
    sight: Arc<Sight>,
    stop: oneshot::Sender<()>,
    task: JoinHandle<anyhow::Result<()>>,
}

impl Marker {
    /// Begins after `warm_up`. The seat is free, and nobody else's.
    #[must_use]
    pub fn start(dialer: &Dialer, performance: &str, sight: Arc<Sight>, warm_up: Duration) -> Self {
        let (stop, stopped) = oneshot::channel();
        let (wire, commands) = (dialer.channel(0), Commands::new(performance));
        let task = tokio::spawn(mark(wire, commands, Arc::clone(&sight), Instant::now() + warm_up, stopped));
        Self { sight, stop, task }
    }

    /// Ends it. Returns how long watchers waited, in microseconds from the moment at which a change was asked for.
    ///
    /// # Errors
    /// When the seat could not be held or given back.
    pub async fn stop(self) -> anyhow::Result<Histogram<u64>> {
        // It may have ended by itself, on an error, which the task tells.
        let _ = self.stop.send(());
        self.task.await??;
        Ok(self.sight.waited.lock().clone())
    }
}

async fn mark(
    wire: Wire,
    mut commands: Commands,
    sight: Arc<Sight>,
    first: Instant,
    mut stopped: oneshot::Receiver<()>,
) -> anyhow::Result<()> {
    let mut client = seating(&wire);
    let mut ticks = tokio::time::interval_at(first, PERIOD);
    let mut held = None;
    loop {
        tokio::select! {
            _ = &mut stopped => return Ok(()),
            _ = ticks.tick() => {}
        }
        held = match held.take() {
            None => {
                sight.ask(SeatState::Held);
                let hold = client.hold_seats(commands.hold(vec![MARKED_SEAT])).await;
                Some(hold.context("the marked seat could not be held")?.into_inner())
            }
            Some(hold) => {
                let hold: earlybird_proto::v1::Hold = hold;
                sight.ask(SeatState::Free);
                let release = client.release_hold(commands.release(&hold.name, &hold.buyer_id)).await;
                release.context("the marked seat could not be given back")?;
                None
            }
        };
    }
}
