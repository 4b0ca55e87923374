//! `rush ballot`.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, value_parser};
use rush::ballot::{BallotOptions, run};

#[derive(Args, Debug)]
pub(super) struct Ballot {
    /// URI of a node.
    #[arg(long, value_name = "URI", default_value = "http://127.0.0.1:50051")]
    endpoint: String,
    /// File with an administrator's JWT, sent with every call.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Number of applications.
    #[arg(long, default_value_t = 1_000_000, value_parser = value_parser!(u32).range(1..=10_000_000))]
    applications: u32,
    /// Number of seats on all dates together.
    #[arg(long, default_value_t = 100_000)]
    seats: u32,
    /// Number of dates.
    #[arg(long, default_value_t = 10, value_parser = value_parser!(u32).range(1..=100))]
    dates: u32,
    /// Number of rounds.
    #[arg(long, default_value_t = 3, value_parser = value_parser!(u32).range(1..=10))]
    rounds: u32,
    /// Seconds that a winner has to pay.
    #[arg(long, default_value_t = 20, value_parser = value_parser!(u32).range(1..=3_600))]
    pay_within: u32,
}

impl Ballot {
    pub(super) async fn run(self) -> anyhow::Result<ExitCode> {
        let Self { endpoint, token_file, applications, seats, dates, rounds, pay_within } = self;
        let token = super::read_token(token_file.as_deref())?;
        let found = tokio::select! {
            found = run(BallotOptions { endpoint, token, applications, seats, dates, rounds, pay_within_s: pay_within }) => found?,
            () = super::wait_for_interrupt() => anyhow::bail!("interrupted"),
        };
        println!("{applications} applications; winners by round: {:?}", found.winners);
        println!(
            "{} seats were paid and {} released; {} payments came too late",
            found.seats_paid, found.seats_released, found.late_payments
        );
        let share = 100.0 * found.groups_together as f64 / found.groups.max(1) as f64;
        println!("{} of {} groups sit together ({share:.1}%)", found.groups_together, found.groups);
        Ok(super::report_faults(&found.faults))
    }
}
