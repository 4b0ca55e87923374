//! Runs many seeds, each in a process of its own, on all cores.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use indicatif::{ProgressBar, ProgressStyle};
use parking_lot::Mutex;

use crate::run::RunOutcome;

/// The sums of a search.
#[derive(Default)]
pub(crate) struct SearchTotals {
    pub seeds_passed: u64,
    /// The failure with the lowest seed.
    pub failure: Option<RunOutcome>,
    /// By the description of each recovery path and rare situation.
    pub reached: BTreeMap<String, SeedCounts>,
    /// The methods that have succeeded in any seed.
    pub answered_methods: BTreeSet<String>,
    pub simulated: Duration,
    /// The real time of all runs added up, including the start of their processes.
    pub spent: Duration,
}

/// The seeds that reached something.
#[derive(Clone, Copy, Default)]
pub(crate) struct SeedCounts {
    pub all: u64,
    /// With other work in flight.
    pub busy: u64,
}

/// Runs one seed in a new process of this program.
pub(crate) fn run_in_child(seed: u64, keeps_history: bool) -> anyhow::Result<RunOutcome> {
    let mut command = Command::new(std::env::current_exe()?);
    command.args(["run", &seed.to_string()]).args(keeps_history.then_some("--history"));
    let output = command.output().context("cannot start a run")?;
    Ok(serde_json::from_slice(&output.stdout).unwrap_or_else(|_| {
        let said = String::from_utf8_lossy(&output.stderr);
        RunOutcome {
            seed,
            violations: vec![format!("the run ended with {}: {}", output.status, said.trim())],
            ..RunOutcome::default()
        }
    }))
}

/// Tries the seeds in order, until one fails or the time is over.
pub(crate) fn search_seeds(seeds: Range<u64>, time_max: Option<Duration>) -> anyhow::Result<SearchTotals> {
    let style = ProgressStyle::with_template("{pos} of {len} seeds, {elapsed} {wide_bar} {eta} left")?;
    let progress = ProgressBar::new(seeds.end - seeds.start).with_style(style);
    let (left, totals, began) = (Mutex::new(seeds), Mutex::new(SearchTotals::default()), stopwatch());
    let work = || -> anyhow::Result<()> {
        while totals.lock().failure.is_none() && time_max.is_none_or(|max| began.elapsed() < max) {
            let Some(seed) = left.lock().next() else { break };
            let started = stopwatch();
            let outcome = run_in_child(seed, false)?;
            let mut totals = totals.lock();
            totals.add(outcome, started.elapsed());
            progress.inc(1);
            if progress.is_hidden() && progress.position().is_multiple_of(1_000) {
                eprintln!("{} seeds have passed", totals.seeds_passed);
            }
        }
        Ok(())
    };
    let cores = std::thread::available_parallelism()?.get();
    std::thread::scope(|scope| {
        let workers: Vec<_> = (0..cores).map(|_| scope.spawn(work)).collect();
        workers.into_iter().try_for_each(|worker| worker.join().expect("a worker does not panic"))
    })?;
    progress.finish_and_clear();
    Ok(totals.into_inner())
}

#[expect(clippy::disallowed_methods, reason = "the search measures real time, outside any simulated host")]
fn stopwatch() -> Instant {
    Instant::now()
}

impl SearchTotals {
    fn add(&mut self, outcome: RunOutcome, took: Duration) {
        self.simulated += Duration::from_millis(outcome.simulated_ms);
        self.spent += took;
        for (description, is_busy) in &outcome.reached {
            let counts = self.reached.entry(description.clone()).or_default();
            counts.all += 1;
            counts.busy += u64::from(*is_busy);
        }
        self.answered_methods.extend(outcome.answered_methods.iter().cloned());
        if outcome.violations.is_empty() {
            self.seeds_passed += 1;
        } else if self.failure.as_ref().is_none_or(|first| outcome.seed < first.seed) {
            self.failure = Some(outcome);
        }
    }
}
