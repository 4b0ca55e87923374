//! `earlybirdctl`: what operators of a cluster ask and do. A client of the API, which it knows and nothing else.
//!
//! ```text
//! cli ──► commands ──connect──► a node: Cluster, Admin, Catalog, Changes, Orders, Payments
//!             │
//!             ├──► rows ──► output: a table for people, JSON for programs
//!             └──► kafka: a topic
//! ```

mod cli;
mod code_list;
mod commands;
mod confirm;
mod connect;
mod credential_file;
mod failure;
mod help;
mod kafka;
mod list_flags;
mod member_list;
mod names;
mod output;
mod period;
mod plan_picture;
mod rows;
mod sale_file;
mod seat_names;
mod spelling;

use std::process::ExitCode;

use clap::CommandFactory as _;

use crate::cli::Cli;
use crate::failure::Failure;

fn main() -> ExitCode {
    if let Some(code) = earlybird_manuals::generate_if_asked(Cli::command) {
        return code;
    }
    let cli = Cli::read();
    let endpoint = cli.connection.endpoint.clone();
    let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => return Failure::failed(error).report(&endpoint),
    };
    match runtime.block_on(commands::run(cli)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => failure.report(&endpoint),
    }
}
