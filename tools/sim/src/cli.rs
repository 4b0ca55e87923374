//! The commands of `simulate`, and what they print.

use std::io::{Write as _, stdout};
use std::time::Duration;

use clap::Parser;
use serde_json::json;

use crate::reach::find_unreached_methods;
use crate::recovery_paths::RECOVERY_PATHS;
use crate::run::{RunOutcome, run_seed};
use crate::search::{SearchTotals, SeedCounts, run_in_child, search_seeds};
use crate::settings::FIRST_STRIPE_SEED;
use crate::situations::Situation;

/// A search of so many seeds must reach every mutating method, recovery path and rare situation.
const FULL_SEARCH_SEEDS: u64 = 300;
/// So many of its seeds must reach each path and situation with other work in flight.
const BUSY_SEEDS_MIN: u64 = 3;
/// A failed search prints only the end of the history.
const HISTORY_TAIL_LINES: usize = 60;

/// Runs real nodes, their store, a payment provider and clients under simulated time. One seed decides everything.
#[derive(Parser)]
#[command(name = "simulate")]
pub(crate) enum Cli {
    /// Tries seeds in order on all cores, and stops at the first failure
    Search {
        /// How many seeds to try
        #[arg(long, default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..))]
        seeds: u32,
        /// The first seed
        #[arg(long, default_value_t = 1)]
        first: u32,
        /// Starts no further seed after so many seconds
        #[arg(long, value_parser = clap::value_parser!(u64).range(1..))]
        seconds: Option<u64>,
        /// Prints only the first failure, as JSON, and does not check what the seeds have reached
        #[arg(long)]
        json: bool,
    },
    /// Prints the history of one seed, and its violations
    Replay {
        /// The seed to replay
        seed: u64,
    },
    /// Runs each seed in several processes, and fails if it has a violation or if the runs differ
    Compare {
        /// The seeds to compare
        #[arg(required = true)]
        seeds: Vec<u64>,
    },
    /// Runs one seed for another command, and prints its outcome as JSON
    #[command(hide = true)]
    Run {
        seed: u64,
        #[arg(long)]
        history: bool,
    },
}

impl Cli {
    /// Returns whether everything passed.
    pub(crate) fn run(self) -> anyhow::Result<bool> {
        match self {
            Self::Search { seeds, first, seconds, json } => {
                let first = u64::from(first);
                let totals = search_seeds(first..first + u64::from(seeds), seconds.map(Duration::from_secs))?;
                if json { print_json(&totals) } else { print_search(&totals, first < FIRST_STRIPE_SEED) }
            }
            Self::Replay { seed } => {
                let outcome = run_seed(seed, true)?;
                print_lines(&outcome.history)?;
                print_verdict(&outcome)
            }
            Self::Compare { seeds } => {
                for &seed in &seeds {
                    if !compare_runs(seed)? {
                        return Ok(false);
                    }
                }
                writeln!(stdout(), "Every seed passed, with the same history in two processes.")?;
                Ok(true)
            }
            Self::Run { seed, history } => {
                print_lines(&[serde_json::to_string(&run_seed(seed, history)?)?])?;
                Ok(true)
            }
        }
    }
}

/// Unlike `println!`, it does not panic when a pager is closed.
fn print_lines(lines: &[String]) -> std::io::Result<()> {
    let mut output = stdout().lock();
    lines.iter().try_for_each(|line| writeln!(output, "{line}"))
}

fn print_verdict(outcome: &RunOutcome) -> anyhow::Result<bool> {
    let seed = outcome.seed;
    if outcome.violations.is_empty() {
        print_lines(&[format!("\nSeed {seed} passes.")])?;
    } else {
        print_lines(&[format!("\nSeed {seed} FAILS:")])?;
        print_lines(
            &outcome.violations.iter().map(|violation| format!("- {violation}")).collect::<Vec<_>>(),
        )?;
        print_lines(&[format!("\nTo replay it with its whole history: make simulate SEED={seed}")])?;
    }
    Ok(outcome.violations.is_empty())
}

fn print_json(totals: &SearchTotals) -> anyhow::Result<bool> {
    let failure = totals
        .failure
        .as_ref()
        .map(|failure| json!({ "seed": failure.seed, "violations": failure.violations }));
    print_lines(&[json!({ "seeds_passed": totals.seeds_passed, "failure": failure }).to_string()])?;
    Ok(totals.failure.is_none())
}

fn print_search(totals: &SearchTotals, has_toss: bool) -> anyhow::Result<bool> {
    if let Some(failure) = &totals.failure {
        let history = run_in_child(failure.seed, true)?.history;
        writeln!(stdout(), "The faults of seed {}:", failure.seed)?;
        print_lines(&history.iter().filter(|line| line.contains(" FAULT ")).cloned().collect::<Vec<_>>())?;
        writeln!(stdout(), "\nThe end of its history:")?;
        print_lines(&history[history.len().saturating_sub(HISTORY_TAIL_LINES)..])?;
        return print_verdict(failure);
    }
    let paths = RECOVERY_PATHS.iter().filter(|path| has_toss || !path.needs_toss);
    let situations = Situation::ALL.iter().filter(|situation| has_toss || !situation.needs_toss());
    print_lines(&[
        "Busy seeds had other work in flight: at least two clients waited for an answer.".to_owned()
    ])?;
    let mut scarce = print_counts(totals, "recovery path", paths.map(|path| path.description))?;
    scarce.extend(print_counts(totals, "situation", situations.map(|situation| situation.describe()))?);
    let (passed, hours) = (totals.seeds_passed, totals.simulated.as_secs_f64() / 3_600.0);
    let speed = totals.simulated.div_duration_f64(totals.spent);
    writeln!(
        stdout(),
        "\n{passed} seeds passed: {hours:.1} simulated hours, {speed:.0} times faster than real time on each core."
    )?;
    if passed < FULL_SEARCH_SEEDS {
        return Ok(true);
    }
    for description in &scarce {
        writeln!(
            stdout(),
            "FAILED: fewer than {BUSY_SEEDS_MIN} busy seeds reached this: {description}. Aim a fault or a client at it."
        )?;
    }
    let unreached = find_unreached_methods(&totals.answered_methods, has_toss);
    if !unreached.is_empty() {
        let methods = unreached.join(", ");
        writeln!(
            stdout(),
            "FAILED: no call of these methods succeeded: {methods}. Add a client's call, or a reason in reach.rs."
        )?;
    }
    Ok(scarce.is_empty() && unreached.is_empty())
}

/// Prints one table, and returns the descriptions that too few seeds have reached.
fn print_counts(
    totals: &SearchTotals,
    heading: &str,
    descriptions: impl Iterator<Item = &'static str>,
) -> std::io::Result<Vec<&'static str>> {
    let mut scarce = Vec::new();
    writeln!(stdout(), "\n  seeds   busy  {heading}")?;
    for description in descriptions {
        let SeedCounts { all, busy } = totals.reached.get(description).copied().unwrap_or_default();
        writeln!(stdout(), "{all:7}{busy:7}  {description}")?;
        scarce.extend((busy < BUSY_SEEDS_MIN).then_some(description));
    }
    Ok(scarce)
}

/// Compares two runs with their histories, and a third without, as a search runs it.
fn compare_runs(seed: u64) -> anyhow::Result<bool> {
    let (first, second) = (run_in_child(seed, true)?, run_in_child(seed, true)?);
    if let Some(line) = first.history.iter().zip(&second.history).position(|(one, other)| one != other) {
        writeln!(stdout(), "Two runs of seed {seed} differ from line {} on:", line + 1)?;
        print_lines(&first.history[line.saturating_sub(10)..line])?;
        writeln!(stdout(), "first run:\n{}\nsecond run:\n{}", first.history[line], second.history[line])?;
        return Ok(false);
    }
    let searched = RunOutcome { history: first.history.clone(), ..run_in_child(seed, false)? };
    if first != second || first != searched {
        writeln!(stdout(), "The runs of seed {seed} have different outcomes.")?;
        return Ok(false);
    }
    Ok(first.violations.is_empty() || print_verdict(&first)?)
}
