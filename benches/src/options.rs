//! The command line.

use std::path::PathBuf;

use clap::{Parser, Subcommand};

/// Measures earlybird and its peers side by side and prints one table.
///
/// Exits with an error when something could not be measured; a missed target is shown, not an error.
#[derive(Clone, Debug, Parser)]
#[command(name = "side-by-side")]
pub struct Options {
    /// Only benchmarks with this name; may be given several times.
    #[arg(long, value_name = "NAME")]
    pub only: Vec<String>,
    /// Short runs with fewer holds. Use it to check the setup, not to record figures.
    #[arg(long)]
    pub quick: bool,
    /// The program of an older release, to be measured beside this one.
    #[arg(long, value_name = "PROGRAM")]
    pub old: Option<PathBuf>,
    /// Also writes the figures to this file.
    #[arg(long, value_name = "FILE")]
    pub json: Option<PathBuf>,
    /// Also writes the table into this Markdown page, between its result markers. Needs a full run.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["only", "quick"])]
    pub page: Option<PathBuf>,
    /// Another task than the timed benchmarks.
    #[command(subcommand)]
    pub role: Option<Role>,
}

/// The other tasks of this program, most of them for its child processes.
#[derive(Clone, Debug, Subcommand)]
pub enum Role {
    /// Counts instructions with callgrind, instead of measuring time.
    Instructions {
        /// Counts this `earlybird` instead of the one beside this program, and leaves out the engine's own counts.
        #[arg(long, value_name = "PROGRAM")]
        program: Option<PathBuf>,
        /// Keeps callgrind's profiles of the node in this folder, for `callgrind_annotate`.
        #[arg(long, value_name = "FOLDER")]
        profiles: Option<PathBuf>,
    },
    /// Runs a fixed amount of the engine's work, for callgrind to count.
    #[command(hide = true)]
    EngineWork {
        /// Pairs of hold and release, instead of rejected holds.
        #[arg(long)]
        pairs: bool,
        /// Offers while so many groups wait, instead of rejected holds.
        #[arg(long)]
        groups: Option<u32>,
        /// Whether those offers are drawn.
        #[arg(long)]
        draw: bool,
        #[arg(long)]
        batches: u32,
    },
    /// Serves the echo until standard input ends.
    #[command(hide = true)]
    Echo {
        /// Where to write the address once it listens.
        #[arg(long)]
        ready_file: PathBuf,
        /// An encoded `SessionResponse`: what every command of a session is answered with.
        #[arg(long)]
        reply: PathBuf,
    },
}
