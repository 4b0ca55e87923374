//! `rush door`.

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Context;
use clap::Args;
use rush::door::{DoorOptions, run};

#[derive(Args, Debug)]
pub(super) struct Door {
    /// URI of a node.
    #[arg(long, value_name = "URI", default_value = "http://127.0.0.1:50051")]
    endpoint: String,
    /// File with an administrator's JWT. Scanners use their own tokens.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Number of tickets that are sold and admitted.
    #[arg(long, default_value_t = 50_000)]
    people: u32,
    /// Number of scanners, each with its own connection.
    #[arg(long, default_value_t = 40)]
    scanners: usize,
    /// Number of scanners that are offline for a third of their queue.
    #[arg(long, default_value_t = 10)]
    offline: usize,
}

impl Door {
    pub(super) async fn run(self) -> anyhow::Result<ExitCode> {
        let Self { endpoint, token_file, people, scanners, offline } = self;
        let token = super::read_token(token_file.as_deref())?;
        let found = tokio::select! {
            found = run(DoorOptions { endpoint, token, people, scanners, offline }) => {
                found.context("the house could not be admitted")?
            }
            () = super::wait_for_interrupt() => anyhow::bail!("interrupted"),
        };
        println!(
            "{} people are inside after {} scans in {:.1} s, {} of them offline",
            found.inside,
            found.scans,
            found.duration.as_secs_f64(),
            found.offline_scans
        );
        println!("{} copies got in; the node reports {} conflicts", found.double_entries, found.conflicts);
        Ok(super::report_faults(&found.faults))
    }
}
