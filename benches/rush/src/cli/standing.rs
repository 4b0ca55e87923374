//! `rush standing`.

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Context;
use clap::Args;
use rush::standing::{StandingOptions, run};

#[derive(Args, Debug)]
pub(super) struct Standing {
    /// URI of a node.
    #[arg(long, value_name = "URI", default_value = "http://127.0.0.1:50051")]
    endpoint: String,
    /// File with an administrator's JWT, sent with every call.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Number of standing places, and of seats in the house that they are compared with.
    #[arg(long, default_value_t = 50_000)]
    places: u32,
    /// How often each house is filled; the median counts.
    #[arg(long, default_value_t = 9)]
    rounds: u32,
}

impl Standing {
    pub(super) async fn run(self) -> anyhow::Result<ExitCode> {
        let token = super::read_token(self.token_file.as_deref())?;
        let options =
            StandingOptions { endpoint: self.endpoint, token, places: self.places, rounds: self.rounds };
        let found = tokio::select! {
            found = run(options) => found.context("the standing area could not be sold")?,
            () = super::wait_for_interrupt() => anyhow::bail!("interrupted"),
        };
        println!(
            "holds a second: {:.0} of standing places, {:.0} of named seats, ratio {:.2}",
            found.standing_per_s,
            found.seated_per_s,
            found.standing_per_s / found.seated_per_s
        );
        println!("{} entry numbers were sold", found.entry_numbers_sold);
        Ok(super::report_faults(&found.faults))
    }
}
