//! The `earlybird` program.

use std::process::ExitCode;

use clap::{CommandFactory as _, Parser};
use earlybird::server::cli::Cli;
use mimalloc::MiMalloc;

/// Commands allocate on one thread and are freed on another, which the system's allocator is slow at.
#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

fn main() -> ExitCode {
    if let Some(code) = earlybird_manuals::generate_if_asked(Cli::command) {
        return code;
    }
    // Only a build for tests has any, and obeys the variable FAILPOINTS; they hold until the end of the process.
    let _failpoints = fail::has_failpoints().then(fail::FailScenario::setup);
    Cli::parse().run()
}
