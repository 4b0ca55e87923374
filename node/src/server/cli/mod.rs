//! The command line.

mod audit;
mod check_files;
mod demo;
mod doctor;
mod keys;
mod migrate;
mod reconcile;
mod serve;

use clap::{Parser, Subcommand};

use earlybird_engine::Form;

use std::process::ExitCode;
use std::sync::LazyLock;

/// The release on the first line, where scripts look for it, and its storage formats on the second.
static VERSION: LazyLock<String> = LazyLock::new(|| {
    let (oldest, newest) = (Form::OLDEST.number(), Form::NEWEST.number());
    format!("{}\nreads formats {oldest} to {newest}; writes format {newest}", env!("CARGO_PKG_VERSION"))
});

/// A seat reservation engine for ticket sales with far more buyers than seats.
#[derive(Debug, Parser)]
#[command(name = "earlybird", version = VERSION.as_str(), arg_required_else_help = true)]
pub struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Replays the journals of a database that no node is using, and checks their invariants
    Audit(audit::AuditArgs),
    /// Sells out an arena on this machine: runs `rush demo` with the same flags
    #[command(disable_help_flag = true)]
    Demo(demo::DemoArgs),
    /// Checks the settings, reaches each configured service, and says what to fix; it changes nothing
    Doctor(doctor::DoctorArgs),
    /// Creates the first API key directly in the database
    #[command(subcommand)]
    Keys(keys::KeysCommand),
    /// Upgrades a database of an older format without serving it; `serve` does the same when it starts
    Migrate(migrate::MigrateArgs),
    /// Runs a node: the gRPC API, and HTTP for metrics and health probes
    Serve(serve::ServeArgs),
    /// Reconciles orders with the payment provider's records, through a running node
    Reconcile(reconcile::ReconcileArgs),
}

impl Cli {
    /// Runs the command. Errors go to the standard error stream.
    pub fn run(self) -> ExitCode {
        match self.command {
            Command::Audit(args) => audit::run(&args),
            Command::Demo(args) => demo::run(&args),
            Command::Doctor(args) => doctor::run(args),
            Command::Keys(command) => keys::run(command),
            Command::Migrate(args) => migrate::run(args),
            Command::Reconcile(args) => reconcile::run(&args),
            Command::Serve(args) => serve::run(args),
        }
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        Cli::command().debug_assert();
    }
}
