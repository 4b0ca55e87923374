//! `rush crowd` and `rush rehearse`.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context;
use clap::Args;
use rush::connect::Dialer;
use rush::crowd::terms::SaleTerms;
use rush::crowd::{self, CrowdOptions};

use crate::rehearsal::{self, Rehearsal};
use crate::signals::until_signal;

#[derive(Args, Debug)]
struct CrowdFlags {
    /// Number of buyers who wait for the opening; 30% of them do not show up.
    #[arg(long, default_value_t = 100_000)]
    buyers: u32,
    /// Speed-up factor, from 1 to 100 [default: from 4 to 50, by the number of seats and buyers]
    #[arg(long)]
    compress: Option<f64>,
    /// Sale time after which a sale that is not sold out ends.
    #[arg(long, value_name = "DURATION", default_value = "90m", value_parser = super::duration)]
    until: Duration,
    /// Payments per second that the provider accepts, such as 25 for Stripe; further payments queue [default: no limit]
    #[arg(long, value_name = "NUMBER")]
    payment_rate: Option<u32>,
    /// Messages per second that the mail server accepts; reports how long sign-in codes and tickets then take [default: no limit]
    #[arg(long, value_name = "NUMBER")]
    mail_rate: Option<f64>,
    /// Random seed; the draw and timing still differ between runs.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Also writes the figures to this file.
    #[arg(long, value_name = "FILE")]
    json: Option<PathBuf>,
}

impl CrowdFlags {
    fn to_options(&self) -> anyhow::Result<CrowdOptions> {
        let Self { buyers, compress, until, payment_rate, mail_rate, seed, .. } = *self;
        let options = CrowdOptions { buyers, compress, until, payment_rate, mail_rate, seed };
        options.validate()?;
        Ok(options)
    }
}

#[derive(Args, Debug)]
pub(super) struct Crowd {
    /// URI of a node.
    #[arg(long, value_name = "URI", default_value = "http://127.0.0.1:50051")]
    endpoint: String,
    /// File with an administrator's JWT.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Number of seats, rounded to rows of 25 in five categories.
    #[arg(long, default_value_t = 10_000)]
    seats: u32,
    #[command(flatten)]
    flags: CrowdFlags,
}

impl Crowd {
    pub(super) async fn run(self) -> anyhow::Result<ExitCode> {
        let options = self.flags.to_options()?;
        let token = super::read_token(self.token_file.as_deref())?;
        let dialer = Dialer::new(&[self.endpoint], token.as_deref())?;
        let comparison = until_signal(async {
            let terms = SaleTerms::import_hall(&dialer.channel(0), self.seats).await?;
            crowd::compare(&dialer, &terms, options, &|line| eprintln!("{line}")).await
        });
        rehearsal::report(&comparison.await?, self.flags.json.as_deref())
    }
}

#[derive(Args, Debug)]
pub(super) struct Rehearse {
    /// Sale file, as for `earlybirdctl apply`.
    #[arg(value_name = "SALE.toml")]
    file: PathBuf,
    /// Id of the performance to sell [default: the earliest in the file]
    #[arg(long, value_name = "ID")]
    performance: Option<String>,
    /// Path of the server binary [default: the `earlybird` beside this program]
    #[arg(long, value_name = "PATH")]
    server: Option<PathBuf>,
    #[command(flatten)]
    flags: CrowdFlags,
}

impl Rehearse {
    pub(super) async fn run(self) -> anyhow::Result<ExitCode> {
        let options = self.flags.to_options()?;
        let file = &self.file;
        std::fs::File::open(file).with_context(|| format!("cannot read {}", file.display()))?;
        let comparison = until_signal(async {
            let rehearsal = Rehearsal::start(self.server.as_deref()).await?;
            let terms = rehearsal.apply(file, self.performance.as_deref()).await?;
            rehearsal.play(&terms, options).await
        });
        rehearsal::report(&comparison.await?, self.flags.json.as_deref())
    }
}
