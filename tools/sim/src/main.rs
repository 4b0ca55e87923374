//! `simulate`: real nodes under simulated time. `docs/internals/simulation.md` explains what is simulated.
//!
//! ```text
//!  cli.rs ──► search.rs ──► run.rs, one process for each seed
//!                             ├─ supervisors, each with a host that runs node.rs ──store_link.rs──► the store in memory
//!                             │                                        ▲ network.rs
//!                             ├─ one host with set_up/, clients/, provider.rs, bank.rs and receiver.rs
//!                             ├─ faults.rs, which follows plan.rs and aims.rs, and sets conditions.rs
//!                             └─ checks/, which compare the clients' record with model/, and then run clients/drills/
//! ```

mod aimed_faults;
mod aims;
mod bank;
mod checks;
mod cli;
mod clients;
mod conditions;
mod describe;
mod dice;
mod entropy;
mod faults;
mod host;
mod letter;
mod logs;
mod mail_server;
mod methods;
mod model;
mod network;
mod node;
mod plan;
mod process;
mod provider;
mod reach;
mod receiver;
mod recovery_paths;
mod run;
mod sale;
mod search;
mod season;
mod set_up;
mod settings;
mod situations;
mod store_link;
mod stripe;
mod supervisor;
mod tally;
mod told;
mod traps;
mod watchdog;
mod wire;
mod world;

use std::io;
use std::process::ExitCode;

use clap::Parser as _;
use mimalloc::MiMalloc;

/// The exit code that a shell reports for a program whose reader has gone.
const ENDED_BY_SIGPIPE: u8 = 141;

#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

fn main() -> anyhow::Result<ExitCode> {
    let is_pipe_closed = |error: &anyhow::Error| {
        error.downcast_ref::<io::Error>().is_some_and(|error| error.kind() == io::ErrorKind::BrokenPipe)
    };
    match cli::Cli::parse().run() {
        Ok(has_passed) => Ok(if has_passed { ExitCode::SUCCESS } else { ExitCode::FAILURE }),
        Err(error) if is_pipe_closed(&error) => Ok(ExitCode::from(ENDED_BY_SIGPIPE)),
        Err(error) => Err(error),
    }
}
