//! A simulated computer: a tokio runtime whose clock moves only while the host is stepped.
//!
//! Each node has its own, so that it can crash, freeze and drift alone. The library turmoil works the same way, but cannot freeze a host
//! or let its clock drift.

use std::task::Poll;
use std::time::Duration;

use rand::RngExt as _;
use rand::rngs::StdRng;
use tokio::runtime::{Builder, Handle, Runtime};

const NANOS_PER_MS: i64 = 1_000_000;

pub(crate) struct Host {
    runtime: Runtime,
    /// Time that has passed for the world but not yet here, since tokio's timers count whole milliseconds.
    owed_ns: i64,
}

impl Host {
    pub(crate) fn new(rng: &mut StdRng) -> Self {
        // These decide when tasks that a timer or another host has woken get their turn among the others.
        let (event_interval, queue_interval) = (rng.random_range(1..=61), rng.random_range(1..=31));
        let mut builder = Builder::new_current_thread();
        builder
            .enable_time()
            .start_paused(true)
            .event_interval(event_interval)
            .global_queue_interval(queue_interval);
        Self { runtime: builder.build().expect("a runtime without threads or IO cannot fail"), owed_ns: 0 }
    }

    pub(crate) fn handle(&self) -> &Handle {
        self.runtime.handle()
    }

    /// Runs the host's tasks for `ms` of true time.
    pub(crate) fn step(&mut self, ms: u64, drift_parts_per_million: i64) {
        self.owed_ns += ms.cast_signed() * (NANOS_PER_MS + drift_parts_per_million);
        let span = Duration::from_millis((self.owed_ns / NANOS_PER_MS).cast_unsigned());
        self.owed_ns %= NANOS_PER_MS;
        self.runtime.block_on(async { tokio::time::sleep(span).await });
    }

    /// Moves the clock at once, as a process finds it after a freeze.
    pub(crate) fn skip(&self, ms: u64) {
        self.runtime.block_on(tokio::time::advance(Duration::from_millis(ms)));
    }
}

/// Sends the calling task to the end of its host's run queue so many times, so that tasks which were woken later overtake it.
pub(crate) async fn fall_behind(mut turns: u32) {
    std::future::poll_fn(|context| {
        let Some(left) = turns.checked_sub(1) else { return Poll::Ready(()) };
        turns = left;
        context.waker().wake_by_ref();
        Poll::Pending
    })
    .await;
}
