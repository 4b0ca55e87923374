//! Ends a run whose simulated time stands still, and names the task that keeps running.
//!
//! A paused clock moves only while every task waits. The watchdog therefore compares it with the CPU time of the process, which a busy
//! machine does not change. To find the task, it interrupts the simulation's thread with a signal whose handler takes a backtrace.

use std::backtrace::Backtrace;
use std::os::unix::thread::JoinHandleExt as _;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::thread::JoinHandle;
use std::time::Duration;

use parking_lot::Mutex;
use rustix::time::{ClockId, clock_gettime};

use crate::logs::{is_node_running, name_running_host};
use crate::world::World;

/// A step of a node takes some milliseconds.
const NODE_STEP_CPU_MAX: Duration = Duration::from_secs(2);
/// The checks run within one step of the clients' host.
const OUTSIDE_STEP_CPU_MAX: Duration = Duration::from_secs(30);
/// A deadlock uses no CPU time. A run at low priority on a busy machine uses little, but some.
const STILL_LOOKS_MAX: u32 = 1_200;
const STILL_CPU_MAX: Duration = Duration::from_millis(10);
const LOOK_EVERY: Duration = Duration::from_millis(100);
/// A sample of a task that yields in a loop can hit the scheduler instead.
const SAMPLES_MAX: usize = 200;

static SAMPLE: Mutex<Option<Backtrace>> = Mutex::new(None);

/// Waits for the violations that the simulation's thread sends.
pub(crate) fn watch_run(
    world: &World,
    thread: &JoinHandle<()>,
    finished: &Receiver<Vec<String>>,
) -> Vec<String> {
    let (mut last_ms, mut cpu_at_step, mut still_looks) = (0, measure_cpu_time(), 0);
    loop {
        match finished.recv_timeout(LOOK_EVERY) {
            Ok(violations) => return violations,
            Err(RecvTimeoutError::Disconnected) => {
                return vec!["the simulation's thread has ended".to_owned()];
            }
            Err(RecvTimeoutError::Timeout) => still_looks += 1,
        }
        if world.elapsed_ms() != last_ms {
            (last_ms, cpu_at_step, still_looks) = (world.elapsed_ms(), measure_cpu_time(), 0);
        }
        let cpu_max = if is_node_running() { NODE_STEP_CPU_MAX } else { OUTSIDE_STEP_CPU_MAX };
        let cpu_used = measure_cpu_time().saturating_sub(cpu_at_step);
        if cpu_used > cpu_max || (still_looks > STILL_LOOKS_MAX && cpu_used < STILL_CPU_MAX) {
            return vec![format!(
                "a busy loop on {} stops the time, in {}",
                name_running_host(),
                name_task(thread)
            )];
        }
    }
}

/// The CPU time of the process without that of the watchdog's thread.
#[expect(clippy::disallowed_methods, reason = "the watchdog runs outside any simulated host")]
fn measure_cpu_time() -> Duration {
    let read = |clock| Duration::try_from(clock_gettime(clock)).unwrap_or_default();
    read(ClockId::ProcessCPUTime).saturating_sub(read(ClockId::ThreadCPUTime))
}

/// The product's functions on the thread's stack, from the task inwards.
fn name_task(thread: &JoinHandle<()>) -> String {
    let samples = (0..SAMPLES_MAX).filter_map(|_| take_sample(thread));
    let mut functions = samples.map(|sample| list_own_functions(&sample.to_string()));
    functions
        .find(|functions| !functions.is_empty())
        .map_or_else(|| "an unknown task".to_owned(), |found| found.join(" > "))
}

fn list_own_functions(backtrace: &str) -> Vec<String> {
    let names = backtrace.lines().filter_map(|line| Some(line.split_once(": ")?.1.trim_start_matches('<')));
    let own = names.filter(|name| name.starts_with("earlybird"));
    let mut functions: Vec<String> = own.rev().map(|name| name.replace("::{{closure}}", "")).collect();
    functions.dedup();
    functions
}

extern "C" fn sample_stack(_: libc::c_int) {
    *SAMPLE.lock() = Some(Backtrace::force_capture());
}

/// The handler allocates, which is not safe in every place. At worst the process crashes, and the run has failed anyway.
#[allow(unsafe_code, reason = "only a signal can interrupt a thread that never waits")]
fn take_sample(thread: &JoinHandle<()>) -> Option<Backtrace> {
    // SAFETY: the handler has the type that `signal` expects, and the thread's id is valid while its handle exists.
    unsafe {
        libc::signal(libc::SIGUSR1, sample_stack as *const () as libc::sighandler_t);
        libc::pthread_kill(thread.as_pthread_t(), libc::SIGUSR1);
    }
    std::thread::sleep(Duration::from_millis(5));
    SAMPLE.try_lock()?.take()
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};

    use super::*;

    #[test]
    fn task_of_a_busy_loop_is_named() {
        static IS_OVER: AtomicBool = AtomicBool::new(false);
        let thread = std::thread::spawn(|| {
            let bucket_of = std::hint::black_box(earlybird_cluster::bucket_of as fn(&str) -> u16);
            while !IS_OVER.load(Ordering::Relaxed) {
                bucket_of("carmen");
            }
        });
        let task = name_task(&thread);
        IS_OVER.store(true, Ordering::Relaxed);
        thread.join().unwrap();
        assert!(task.starts_with("earlybird_cluster::bucket::bucket_of"), "{task}");
    }
}
