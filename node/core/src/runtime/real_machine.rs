//! The machine that this process runs on. Only this module of the crate may use the system's clocks, randomness and threads.

#![allow(clippy::disallowed_methods, reason = "the rest of the crate reaches the system through this module")]

use std::io;
use std::num::NonZero;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Arc, LazyLock};
use std::thread;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use futures::future::BoxFuture;
use rand::distr::{Distribution, StandardUniform};
use rustix::time::{ClockId, clock_gettime};
use tokio::runtime::{Builder, Handle, RuntimeFlavor};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use super::machine::{Machine, TickerGuard};

/// Added to the niceness of a low-priority thread.
const NICENESS: i32 = 10;

#[derive(Debug)]
pub struct RealMachine;

impl RealMachine {
    pub fn shared() -> Arc<dyn Machine> {
        Arc::new(Self)
    }
}

impl Machine for RealMachine {
    fn uptime(&self) -> Duration {
        #[cfg(target_os = "linux")]
        let time = clock_gettime(ClockId::Boottime);
        #[cfg(not(target_os = "linux"))]
        let time = clock_gettime(ClockId::Monotonic);
        // Neither part is ever negative for these clocks.
        Duration::new(time.tv_sec.unsigned_abs(), time.tv_nsec.unsigned_abs() as u32)
    }

    fn draw_u64(&self) -> u64 {
        rand::random()
    }

    fn count_cores(&self) -> usize {
        static CORES: LazyLock<usize> =
            LazyLock::new(|| thread::available_parallelism().map_or(1, NonZero::get));
        *CORES
    }

    /// Uses a thread of its own. Busy workers of tokio check their timers only between many polls, which can delay every expiry by a
    /// tenth of a second. The kernel wakes a sleeping thread in time.
    fn start_ticker(&self, period: Duration, mut tick: Box<dyn FnMut() + Send>) -> io::Result<TickerGuard> {
        // The channel carries no messages. The thread ends when the sender is dropped.
        let (guard, dropped) = channel::<()>();
        let late_max_gauge = metrics::gauge!("earlybird_ticker_late_seconds");
        thread::Builder::new().name("earlybird-ticker".into()).spawn(move || {
            let (mut late_max, mut asleep_since) = (Duration::ZERO, Instant::now());
            while let Err(RecvTimeoutError::Timeout) = dropped.recv_timeout(period) {
                let late = asleep_since.elapsed().saturating_sub(period);
                if late > late_max {
                    late_max = late;
                    late_max_gauge.set(late.as_secs_f64());
                }
                if catch_unwind(AssertUnwindSafe(&mut tick)).is_err() {
                    tracing::error!("the ticker panicked; ending the process");
                    Self.abort();
                }
                asleep_since = Instant::now();
            }
        })?;
        Ok(Box::new(guard))
    }

    fn spawn_isolated(&self, name: &str, task: BoxFuture<'static, ()>) -> io::Result<TickerGuard> {
        let dropped = CancellationToken::new();
        let task = dropped.clone().run_until_cancelled_owned(task);
        thread::Builder::new().name(name.into()).spawn(move || {
            // A runtime must not be dropped inside another one, as it would be if the thread could not start.
            let run =
                || Builder::new_current_thread().enable_all().build().map(|runtime| runtime.block_on(task));
            if !matches!(catch_unwind(AssertUnwindSafe(run)), Ok(Ok(_))) {
                tracing::error!("a task that the node cannot do without has failed; ending the process");
                Self.abort();
            }
        })?;
        Ok(Box::new(dropped.drop_guard()))
    }

    /// The caller's runtime does the task's input and output.
    fn spawn_low_priority(&self, name: &str, task: BoxFuture<'static, ()>) -> io::Result<()> {
        let runtime = Handle::current();
        spawn_nice_thread(name, move || runtime.block_on(task))
    }

    fn spawn_blocking(&self, task: BoxFuture<'static, ()>) -> JoinHandle<()> {
        tokio::task::spawn_blocking(|| Handle::current().block_on(task))
    }

    fn block_in_place(&self, work: &mut dyn FnMut()) {
        match Handle::try_current().map(|runtime| runtime.runtime_flavor()) {
            Ok(RuntimeFlavor::MultiThread) => tokio::task::block_in_place(work),
            _ => work(),
        }
    }

    fn pause_thread(&self, span: Duration) {
        thread::sleep(span);
    }

    fn drop_in_background(&self, large: Box<dyn Send>) {
        // If no thread can be started, the value is dropped here.
        drop(spawn_nice_thread("earlybird-drop", move || drop(large)));
    }

    /// `FAILPOINTS=pay-answered=3*off->return` kills the process, as `kill -9` does, when `pay-answered` is passed for the fourth time.
    /// This needs the feature `failpoints` of the crate `fail`, which only tests enable.
    fn pass_failpoint(&self, name: &str) {
        fail::fail_point!(name, |_| {
            use rustix::process::{Signal, getpid, kill_process};
            // A process may always kill itself. If it did not die, the test would notice.
            let _ = kill_process(getpid(), Signal::KILL);
        });
        let _ = name;
    }

    fn abort(&self) {
        std::process::abort();
    }
}

fn spawn_nice_thread(name: &str, work: impl FnOnce() + Send + 'static) -> io::Result<()> {
    thread::Builder::new().name(name.into()).spawn(|| {
        if let Err(error) = rustix::process::nice(NICENESS) {
            tracing::debug!(%error, "long work is done at the priority of everything else");
        }
        work();
    })?;
    Ok(())
}

/// Draws from the system's source, also in a simulation. Only for secrets and traces, which decide nothing in a node.
pub(crate) fn draw_from_system<T>() -> T
where
    StandardUniform: Distribution<T>,
{
    rand::random()
}

/// The system's time of day. Spans use it because the log lines of the same trace do.
pub(super) fn read_clock_ns() -> u64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(now.as_nanos()).unwrap_or(u64::MAX)
}

#[cfg(test)]
#[path = "real_machine_tests.rs"]
mod tests;
