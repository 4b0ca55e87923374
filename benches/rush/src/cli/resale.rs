//! `rush resale`.

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Context;
use clap::Args;
use rush::resale::{ResaleOptions, run};

#[derive(Args, Debug)]
#[command(group = clap::ArgGroup::new("provider").required(true))]
pub(super) struct Resale {
    /// URI of a node.
    #[arg(long, value_name = "URI", default_value = "http://127.0.0.1:50051")]
    endpoint: String,
    /// File with an administrator's JWT, sent with every call.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Seating plan to import as a venue; rush creates a performance there.
    #[arg(long, value_name = "FILE")]
    plan: PathBuf,
    /// Least number of seats that are listed for resale.
    #[arg(long, default_value_t = 2_000)]
    seats: u32,
    /// Number of waiting groups.
    #[arg(long, default_value_t = 20_000)]
    groups: u32,
    /// URL of the toss-sim that the node pays through.
    #[arg(long, group = "provider", value_name = "URL")]
    toss_sim: Option<String>,
    /// URL of the stripe-sim that the node pays through.
    #[arg(long, group = "provider", value_name = "URL")]
    stripe_sim: Option<String>,
}

impl Resale {
    pub(super) async fn run(self) -> anyhow::Result<ExitCode> {
        let Self { endpoint, token_file, plan, seats, groups, toss_sim, stripe_sim } = self;
        let (token, is_stripe) = (super::read_token(token_file.as_deref())?, stripe_sim.is_some());
        let simulator = toss_sim.or(stripe_sim).context("--toss-sim or --stripe-sim is needed")?;
        let found = tokio::select! {
            found = run(ResaleOptions { endpoint, token, plan, seats, groups, simulator, is_stripe }) => found?,
            () = super::wait_for_interrupt() => anyhow::bail!("interrupted"),
        };
        println!(
            "{} seats were sold, {} listed and {} resold, by {} offers",
            found.seats_sold, found.seats_listed, found.seats_resold, found.offers
        );
        println!(
            "buyers paid {}, and sellers got {} back, in minor units",
            found.captured_minor, found.payouts_minor
        );
        Ok(super::report_faults(&found.faults))
    }
}
