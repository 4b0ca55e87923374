//! `rush onsale`.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, ensure};
use clap::Args;
use clap::builder::ArgPredicate;
use rush::onsale::{House, OnsaleOptions, run_until};
use rush::progress::{Bar, Progress, Quiet};
use rush::report;
use rush::transport::Mode;
use rush::website::{self, WebsiteOptions};

use crate::signals::until_signal;

#[derive(Args, Debug)]
#[command(group = clap::ArgGroup::new("house").required(true))]
pub(super) struct OnsaleFlags {
    #[command(flatten)]
    server: ServerFlags,
    #[command(flatten)]
    sold: Sold,
    #[command(flatten)]
    traffic: TrafficFlags,
    #[command(flatten)]
    people: People,
    #[command(flatten)]
    output: Output,
    #[command(flatten)]
    website: WebsiteOptions,
}

#[derive(Args, Debug)]
#[command(next_help_heading = "Server")]
struct ServerFlags {
    /// URI of a node; may be repeated.
    #[arg(long = "endpoint", value_name = "URI", default_value = "http://127.0.0.1:50051")]
    endpoints: Vec<String>,
    /// File with an API key or a JWT, sent with every call.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// How requests are sent, and which service takes the payments.
    #[arg(long, value_enum, default_value = "session")]
    mode: Mode,
    /// Number of sessions; the buyers are divided among them.
    #[arg(long, default_value_t = 16)]
    sessions: usize,
    /// Interval for sending requests in batches; the wait counts as latency; 0s disables batching.
    #[arg(long, value_parser = super::duration, default_value = "2ms")]
    send_tick: Duration,
    /// Timeout for one attempt.
    #[arg(long, value_parser = super::duration, default_value = "10s")]
    timeout: Duration,
    /// How long to keep retrying while the server is unavailable.
    #[arg(long, value_parser = super::duration, default_value = "60s")]
    patience: Duration,
}

#[derive(Args, Debug)]
#[command(next_help_heading = "Performance")]
struct Sold {
    /// Existing performance, by id or name.
    #[arg(long, group = "house", value_name = "NAME")]
    performance: Option<String>,
    /// Existing venue, by id or name; rush creates a performance there.
    #[arg(long, group = "house", value_name = "NAME")]
    venue: Option<String>,
    /// Seating plan to import as a venue; rush creates a performance there.
    #[arg(long, group = "house", value_name = "FILE")]
    plan: Option<PathBuf>,
    /// Time until a hold expires (only if rush creates the performance); 60s with --shop.
    #[arg(long, value_parser = super::duration, default_value = "5s", default_value_if("shop", ArgPredicate::IsPresent, "60s"))]
    hold_ttl: Duration,
    /// Price of the cheapest category in minor units (only if rush creates the performance).
    #[arg(long, default_value_t = 50_000)]
    price: i64,
    /// Use a resale delay for released seats, and a waitlist lottery (only if rush creates the performance).
    #[arg(long)]
    draw: bool,
    /// Raise all prices by 1,000 minor units this long after the opening, and check that each hold keeps its price. Needs the role `admin`.
    #[arg(long, value_parser = super::duration, value_name = "DURATION")]
    dearer_after: Option<Duration>,
    /// Acknowledge holds before they are on disk (only if rush creates the performance).
    #[arg(long)]
    memory_ack: bool,
}

#[derive(Args, Debug)]
#[command(next_help_heading = "Traffic")]
struct TrafficFlags {
    /// Seat count used to calculate the number of buyers; with --shop, the other seats are blocked [default: the capacity].
    #[arg(long)]
    seats: Option<u32>,
    /// Number of buyers [default: ten per seat].
    #[arg(long)]
    buyers: Option<u32>,
    /// Average attempts per buyer, not counting follow-up requests such as payments.
    #[arg(long, default_value_t = 20.0)]
    tries: f64,
    /// Fraction of attempts that arrive in the opening burst.
    #[arg(long, default_value_t = 0.2)]
    burst_share: f64,
    /// Duration of the opening burst.
    #[arg(long, value_parser = super::duration, default_value = "10s")]
    burst: Duration,
    /// Duration of the whole traffic curve.
    #[arg(long, value_parser = super::duration, default_value = "5m")]
    duration: Duration,
    /// Duration of a members-only presale at the start of the burst (only if rush creates the performance).
    #[arg(long, value_parser = super::duration, default_value = "2s")]
    presale: Duration,
    /// Speed-up factor for the traffic curve and think times.
    #[arg(long, default_value_t = 5.0)]
    compress: f64,
    /// Random seed for the buyers' choices.
    #[arg(long, default_value_t = 1)]
    seed: u64,
}

#[derive(Args, Debug)]
#[command(next_help_heading = "Buyer behaviour (fractions from 0 to 1)")]
struct People {
    /// Buyers who are members: they start first, and join the waitlist for seats they missed.
    #[arg(long, default_value_t = 0.02)]
    vip_share: f64,
    /// Holds that are paid.
    #[arg(long, default_value_t = 0.8)]
    pay: f64,
    /// Holds that are left to expire.
    #[arg(long, default_value_t = 0.1)]
    abandon: f64,
    /// Holds that are released; holds that are not paid, abandoned or released are extended and then paid.
    #[arg(long, default_value_t = 0.05)]
    release: f64,
    /// Payments that the provider's simulator is asked to decline.
    #[arg(long, default_value_t = 0.03)]
    decline: f64,
    /// Payments with a half-price ticket; 0 creates a performance without such tickets and without fees.
    #[arg(long, default_value_t = 0.1)]
    reduced: f64,
    /// Orders that are refunded.
    #[arg(long, default_value_t = 0.01)]
    refund: f64,
    /// Attempts that ask for the best available seats instead of specific seats.
    #[arg(long, default_value_t = 0.1)]
    best_available: f64,
    /// Attempts that read the whole seat map instead of holding seats.
    #[arg(long, default_value_t = 0.0005)]
    looks: f64,
    /// Weights of holds of 1, 2, 3 and 4 seats.
    #[arg(long, value_delimiter = ',', default_value = "0.5,0.35,0.1,0.05")]
    multi: Vec<f64>,
    /// How long buyers ask only for the most expensive seats; with 0s they accept any seat from the start.
    #[arg(long, value_parser = super::duration, default_value = "0s")]
    dearest_first: Duration,
    /// Mean think time between a hold and the buyer's next action.
    #[arg(long, value_parser = super::duration, default_value = "2s")]
    think_time: Duration,
}

#[derive(Args, Debug)]
#[command(next_help_heading = "Checks and reports")]
struct Output {
    /// Do not sell the seats that remain when the traffic curve ends.
    #[arg(long)]
    no_settle: bool,
    /// Time limit for selling the remaining seats [default: long enough after the last sale for holds and offers to expire twice].
    #[arg(long, value_parser = super::duration)]
    settle: Option<Duration>,
    /// Compare the replies with the server's final state; this is the default.
    #[arg(long, overrides_with = "no_check")]
    check: bool,
    /// Skip the comparison with the final state.
    #[arg(long)]
    no_check: bool,
    /// Highest accepted fraction of requests that end in an error; above it the exit code is 1.
    #[arg(long, default_value_t = 0.01)]
    max_error_share: f64,
    /// Write the report as JSON.
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,
    /// Write the report as an HTML page with charts.
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,
    /// URL of the payment simulator, such as http://127.0.0.1:8090. Checks that its records, the orders and the journal
    /// agree. Needs an administrator's token if the server requires authentication.
    #[arg(long, value_name = "URL")]
    toss_sim: Option<String>,
    /// As --toss-sim, for a node that pays through stripe-sim, such as http://127.0.0.1:8091. Buyers then pay with its tokens.
    #[arg(long, value_name = "URL", conflicts_with = "toss_sim")]
    stripe_sim: Option<String>,
    /// Hide the progress bar.
    #[arg(long, short)]
    quiet: bool,
}

impl OnsaleFlags {
    fn options(&self) -> anyhow::Result<OnsaleOptions> {
        let OnsaleFlags { server, sold, traffic, people, output, .. } = self;
        let house = match (&sold.performance, &sold.venue, &sold.plan) {
            (Some(name), _, _) => House::Performance(name.clone()),
            (_, Some(name), _) => House::Venue(name.clone()),
            (_, _, Some(path)) => House::Plan(path.clone()),
            (None, None, None) => anyhow::bail!("one of --performance, --venue and --plan is needed"),
        };
        Ok(OnsaleOptions {
            endpoints: server.endpoints.clone(),
            token: super::read_token(server.token_file.as_deref())?,
            house,
            seats: traffic.seats,
            buyers: traffic.buyers,
            tries: traffic.tries,
            burst_share: traffic.burst_share,
            burst: traffic.burst,
            duration: traffic.duration,
            presale: traffic.presale,
            compress: traffic.compress,
            vip_share: people.vip_share,
            pay: people.pay,
            abandon: people.abandon,
            release: people.release,
            decline: people.decline,
            reduced: people.reduced,
            refund: people.refund,
            best_available: people.best_available,
            looks: people.looks,
            multi: people.multi.clone(),
            dearest_first: people.dearest_first,
            think_time: people.think_time,
            hold_ttl: sold.hold_ttl,
            draw: sold.draw,
            dearer_after: sold.dearer_after,
            memory_ack: sold.memory_ack,
            price_minor: sold.price,
            mode: server.mode,
            sessions: server.sessions,
            send_tick: server.send_tick,
            timeout: server.timeout,
            patience: server.patience,
            seed: traffic.seed,
            settle: !output.no_settle,
            settle_max: output.settle,
            check: !output.no_check,
            toss_sim: output.toss_sim.clone(),
            stripe_sim: output.stripe_sim.clone(),
        })
    }
}

async fn run_through_website(
    options: OnsaleOptions,
    OnsaleFlags { website, output, .. }: OnsaleFlags,
) -> anyhow::Result<ExitCode> {
    let say = |stage: &str| {
        if !output.quiet {
            eprintln!("{stage}");
        }
    };
    let report =
        until_signal(website::run(options, website, &say)).await.context("the on-sale could not be run")?;
    print!("{report}");
    if let Some(path) = &output.report {
        std::fs::write(path, serde_json::to_vec_pretty(&report)?)
            .with_context(|| format!("cannot write {}", path.display()))?;
    }
    let has_failed = !report.violations.is_empty()
        || report.gave_up as f64 > output.max_error_share * f64::from(report.buyers);
    Ok(ExitCode::from(u8::from(has_failed)))
}

/// Runs an on-sale, prints and writes its report.
pub(super) async fn run(flags: OnsaleFlags) -> anyhow::Result<ExitCode> {
    let options = flags.options()?;
    let max_error_share = flags.output.max_error_share;
    ensure!(
        (0.0..=1.0).contains(&max_error_share),
        "--max-error-share: {max_error_share} is not a share; 0 to 1 is accepted"
    );
    if flags.website.shop.is_some() {
        return run_through_website(options, flags).await;
    }
    let bar = (!flags.output.quiet).then(Bar::new);
    let progress: &dyn Progress = bar.as_ref().map_or(&Quiet, |bar| bar);
    let outcome = run_until(options, progress, Box::pin(super::wait_for_interrupt())).await;
    if let Some(bar) = &bar {
        bar.clear();
    }
    let outcome = outcome.context("the on-sale could not be run")?;
    let found = &outcome.report;
    report::print_table(found);
    if let Some(path) = &flags.output.report {
        report::write_json(found, path)?;
    }
    if let Some(path) = &flags.output.html {
        report::write_html(found, None, path)?;
    }
    Ok(match () {
        () if found.check_error.is_some() || found.gave_up => ExitCode::from(2),
        () if !outcome.violations.is_empty() || found.requests.error_share > max_error_share => {
            ExitCode::from(1)
        }
        () => ExitCode::SUCCESS,
    })
}
