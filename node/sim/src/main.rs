//! `simulate`: three real nodes under simulated time. `docs/internals/simulation.md` explains what is simulated.
//!
//! ```text
//!  cli.rs ──► search.rs ──► run.rs, one process for each seed
//!                             ├─ three supervisors, each with a host that runs node.rs ──store_link.rs──► the store in memory
//!                             │                                              ▲ network.rs
//!                             └─ one host with buyers/, provider.rs, checks/ ┘, and faults.rs, which follows plan.rs and sets conditions.rs
//! ```

mod buyers;
mod checks;
mod cli;
mod conditions;
mod entropy;
mod faults;
mod host;
mod logs;
mod network;
mod node;
mod plan;
mod process;
mod provider;
mod run;
mod sale;
mod search;
mod situations;
mod store_link;
mod supervisor;
mod told;
mod world;

use std::process::ExitCode;

use clap::Parser as _;
use mimalloc::MiMalloc;

#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

fn main() -> anyhow::Result<ExitCode> {
    Ok(if cli::Cli::parse().run()? { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}
