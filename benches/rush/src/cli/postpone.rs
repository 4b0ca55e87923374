//! `rush postpone`.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context;
use clap::Args;
use rush::onsale::House;
use rush::postpone::{PostponeOptions, run};

#[derive(Args, Debug)]
#[command(group = clap::ArgGroup::new("house").required(true))]
pub(super) struct Postpone {
    /// URI of a node; may be repeated.
    #[arg(long = "endpoint", value_name = "URI", default_value = "http://127.0.0.1:50051")]
    endpoints: Vec<String>,
    /// File with an administrator's JWT, sent with every call; it must stay valid for the whole run.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Existing venue, by id or name; rush creates a performance there.
    #[arg(long, group = "house", value_name = "NAME")]
    venue: Option<String>,
    /// Seating plan to import as a venue; rush creates a performance there.
    #[arg(long, group = "house", value_name = "FILE")]
    plan: Option<PathBuf>,
    /// Number of buyers waiting for the opening.
    #[arg(long, default_value_t = 100_000)]
    buyers: u32,
    /// Number of connections; each watches the seat map.
    #[arg(long, default_value_t = 300)]
    connections: usize,
    /// Time until the original opening; all buyers connect during it.
    #[arg(long, value_parser = super::duration, default_value = "30s")]
    lead: Duration,
    /// How long to postpone the opening.
    #[arg(long, value_parser = super::duration, default_value = "10m")]
    by: Duration,
    /// Time limit for a watch stream to report the new time.
    #[arg(long, value_parser = super::duration, default_value = "1s")]
    told_within: Duration,
}

impl Postpone {
    pub(super) async fn run(self) -> anyhow::Result<ExitCode> {
        let house = match (self.venue, self.plan) {
            (Some(name), _) => House::Venue(name),
            (None, Some(path)) => House::Plan(path),
            (None, None) => anyhow::bail!("--venue or --plan is needed"),
        };
        let options = PostponeOptions {
            endpoints: self.endpoints,
            token: super::read_token(self.token_file.as_deref())?,
            house,
            buyers: self.buyers,
            connections: self.connections,
            lead: self.lead,
            put_off_by: self.by,
        };
        println!("{} buyers wait; this takes {:?}", options.buyers, options.lead + options.put_off_by);
        let found = tokio::select! {
            found = run(options) => found.context("the opening could not be postponed")?,
            () = super::wait_for_interrupt() => anyhow::bail!("interrupted"),
        };
        println!(
            "{} watches told the new time, the last after {:?}; {} holds heard that the sale was not open",
            found.told, found.told_within, found.refused
        );
        Ok(super::report_faults(&found.faults(self.told_within)))
    }
}
