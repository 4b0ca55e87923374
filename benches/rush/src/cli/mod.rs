//! The command line.

mod ballot;
mod crowd;
mod door;
mod loops;
mod onsale;
mod postpone;
mod resale;
mod standing;

use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context;
use clap::{Parser, Subcommand};

use crate::demo;

const EXAMPLES: &str = "\
Exit codes:
  0  the run finished and all checks passed
  1  a violation was found, or more errors than --max-error-share
  2  the run or the check could not be completed

Examples:
  rush demo
  rush onsale --plan arena.json --report out.json --html out.html
  rush onsale --venue hall --buyers 2000 --duration 30s --compress 1
  rush onsale --performance gala --endpoint http://node-1:50051 --endpoint http://node-2:50051
  rush onsale --plan arena.json --shop http://127.0.0.1:8000 --seats 100
  rush postpone --plan arena.json --buyers 100000 --by 10m
  rush resale --plan arena.json --toss-sim http://127.0.0.1:8090
  rush ballot --applications 1000000 --seats 100000 --dates 10
  rush standing --places 50000
  rush door --people 50000 --scanners 40 --offline 10
  rush crowd --seats 10000 --buyers 100000 --json crowd.json
  rush rehearse sale.toml --buyers 30000
  rush churn --plan arena.json --in-flight 1024
  rush mix --venue hall --reject-share 0.995 --rate 50000 --json mix.json";

/// Open-loop load generator for earlybird that also verifies the results through the API.
#[derive(Debug, Parser)]
#[command(name = "rush", version, after_help = EXAMPLES)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    scenario: Scenario,
}

#[derive(Debug, Subcommand)]
enum Scenario {
    /// Simulates an on-sale with ten buyers per seat, then compares the replies with the server's final state.
    Onsale(Box<onsale::OnsaleFlags>),
    /// Postpones a sale just before it opens; checks that no buyer holds seats early and all receive the new time.
    Postpone(postpone::Postpone),
    /// Sells out a house and resells seats to waiting groups; checks the order of the offers and the books.
    Resale(resale::Resale),
    /// Plays a ballot in which a fifth of the winners do not pay; checks its record against the applications and the holds.
    Ballot(ballot::Ballot),
    /// Sells out a standing area; checks that each entry number is given once, and compares the rate with seat holds.
    Standing(standing::Standing),
    /// Admits a sold-out house through scanners, some offline; checks that no scan is lost and every double entry is reported.
    Door(door::Door),
    /// Plays buyers who behave like people, with a waiting room and without; checks queue numbers and admissions.
    Crowd(crowd::Crowd),
    /// Plays the hall and terms of a sale file on a temporary node; reports how the sale would go with a waiting room and without.
    Rehearse(crowd::Rehearse),
    /// Holds and releases seats in a loop.
    Churn(loops::Churn),
    /// Requests seats that are already taken, in a loop.
    Reject(loops::Reject),
    /// Mixes churn and reject in one loop.
    Mix(loops::Mix),
    /// Sells an arena of 10,000 seats to 100,000 buyers, and verifies seats, orders and payments.
    Demo(demo::DemoArgs),
}

pub(crate) fn run(arguments: Arguments) -> anyhow::Result<ExitCode> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build().context("no runtime")?;
    match arguments.scenario {
        Scenario::Onsale(flags) => runtime.block_on(onsale::run(*flags)),
        Scenario::Postpone(flags) => runtime.block_on(flags.run()),
        Scenario::Ballot(flags) => runtime.block_on(flags.run()),
        Scenario::Resale(flags) => runtime.block_on(flags.run()),
        Scenario::Standing(flags) => runtime.block_on(flags.run()),
        Scenario::Door(flags) => runtime.block_on(flags.run()),
        Scenario::Crowd(flags) => runtime.block_on(flags.run()),
        Scenario::Rehearse(flags) => runtime.block_on(flags.run()),
        Scenario::Churn(flags) => runtime.block_on(flags.run()),
        Scenario::Reject(flags) => runtime.block_on(flags.run()),
        Scenario::Mix(flags) => runtime.block_on(flags.run()),
        Scenario::Demo(args) => runtime.block_on(demo::run(&args)),
    }
}

/// A duration such as `5s`, `1m30s` or `250ms`.
fn duration(text: &str) -> Result<Duration, String> {
    humantime::parse_duration(text).map_err(|error| format!("{error}; such as 5s, 250ms or 1m30s"))
}

/// Resolves when the user presses Ctrl-C; never, where that cannot be known.
async fn wait_for_interrupt() {
    if tokio::signal::ctrl_c().await.is_err() {
        std::future::pending::<()>().await;
    }
}

/// Prints the faults of a run, and returns its exit code.
fn report_faults(faults: &[String]) -> ExitCode {
    for fault in faults {
        println!("VIOLATION: {fault}");
    }
    if faults.is_empty() { ExitCode::SUCCESS } else { ExitCode::from(1) }
}

/// Reads the token of `--token-file`.
fn read_token(path: Option<&std::path::Path>) -> anyhow::Result<Option<String>> {
    let Some(path) = path else { return Ok(None) };
    let token = std::fs::read_to_string(path)
        .with_context(|| format!("--token-file: {} cannot be read", path.display()))?;
    Ok(Some(token.trim().to_owned()))
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;

    #[test]
    fn the_command_line_is_sound() {
        Arguments::command().debug_assert();
    }

    #[test]
    fn durations_say_what_is_accepted() {
        assert_eq!(duration("1m30s"), Ok(Duration::from_secs(90)));
        assert!(duration("soon").is_err_and(|error| error.contains("such as 5s")));
    }
}
