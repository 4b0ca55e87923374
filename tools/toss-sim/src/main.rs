//! The program `toss-sim`: see `toss-sim --help`.

mod cli;

use std::process::ExitCode;

use clap::{CommandFactory as _, Parser as _};

/// Thousands of small messages a second are made and dropped.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    if let Some(code) = earlybird_manuals::generate_if_asked(cli::Arguments::command) {
        return code;
    }
    provider_sim::run_program("toss-sim", cli::serve(cli::Arguments::parse()))
}
