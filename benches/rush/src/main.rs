//! The binary `rush`: see `rush --help`.

mod cli;
mod demo;
mod rehearsal;
mod server;
mod signals;

use std::process::ExitCode;

use clap::{CommandFactory as _, Parser};

/// Millions of small messages a minute are made and dropped; this allocator halves what they cost.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    if let Some(code) = earlybird_manuals::generate_if_asked(cli::Arguments::command) {
        return code;
    }
    let arguments = cli::Arguments::parse();
    match cli::run(arguments) {
        Ok(code) => code,
        Err(error) => {
            eprintln!("rush: {error:#}");
            ExitCode::from(2)
        }
    }
}
