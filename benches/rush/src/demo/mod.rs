//! `rush demo`, the whole on-sale in one command: a node, an arena, a hundred thousand buyers, and the proof.
//!
//! ```text
//! payment provider ◄──pays── node ◄──buys── rush ──compares──► what buyers were told, orders, provider's books, journal
//!                              └──seats──► recording.rs ──► page.rs ──► your browser
//! ```
//!
//! It is a client and a referee: it knows the server by its command line and its API, as anybody does.

mod audit;
mod moments;
mod page;
mod provider;
mod recording;

use std::io::IsTerminal as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use clap::Args;
use rush::crowd::CrowdOptions;
use rush::crowd::terms::SaleTerms;
use rush::onsale::{House, OnsaleOptions, OnsaleOutcome};
use rush::progress::{Bar, Progress as _, Update};
use tokio::process::Command;
use tokio::sync::oneshot;
use tokio_util::task::AbortOnDropHandle;

use audit::Audit;
use page::Page;
use recording::Recording;

use crate::rehearsal::{self, Rehearsal};
use crate::server::{self, Server};
use crate::signals::until_signal;

/// The arena that comes with the program: 10,000 seats in four categories.
const ARENA: &[u8] = include_bytes!("../../../../venues/arena.json");

/// So many buyers leave no seat.
const BUYERS: u32 = 100_000;
const COMPRESS: f64 = 6.0;

/// How long buyers hope for the dearest seats, and think before they pay, in the time of the five minutes.
const DEAREST_FIRST: Duration = Duration::from_secs(150);
const THINK_TIME: Duration = Duration::from_secs(15);

/// Sells an arena of 10,000 seats to 100,000 buyers, and verifies seats, orders and payments.
///
/// Starts a node with SQLite on free ports, and a payment simulator that injects declines, timeouts and errors. Imports the
/// bundled arena and runs a five-minute on-sale in one minute, with a presale, a burst, waitlists, payments and expiring holds.
/// Prints a URL where you can watch the sale. Then it compares the replies with the node's state, reconciles the provider's
/// records with the orders and the journal, stops the node, and audits the journal. Exits with 0 only if all checks pass.
#[derive(Args, Debug)]
pub(crate) struct DemoArgs {
    /// Path of the server binary [default: the `earlybird` beside this program]
    #[arg(long, value_name = "PATH")]
    server: Option<PathBuf>,
    /// Directory for the node's files and the reports; the database in it is recreated
    /// [default: earlybird-demo, or target/demo if the directory target exists]
    #[arg(long, default_value_os_t = choose_default_folder(), hide_default_value = true, value_name = "FOLDER")]
    dir: PathBuf,
    /// Number of buyers.
    #[arg(long, default_value_t = BUYERS)]
    buyers: u32,
    /// Average requests per buyer.
    #[arg(long, default_value_t = 20.0)]
    tries: f64,
    /// Speed-up factor for the sale [default: 6, or about 20 with --room]
    #[arg(long)]
    compress: Option<f64>,
    /// Shows the waiting room instead: sells the arena to buyers who behave like people, with a room and without.
    #[arg(long, conflicts_with = "tries")]
    room: bool,
    /// Random seed; timing can still differ between runs.
    #[arg(long, default_value_t = 1)]
    seed: u64,
}

/// In a checkout, the files go among the build's outputs, which git ignores.
fn choose_default_folder() -> PathBuf {
    if Path::new("target").is_dir() { "target/demo" } else { "earlybird-demo" }.into()
}

/// Runs the demo until it is over or told to end. The node ends with it, whatever happens.
///
/// # Errors
/// When a part of it cannot run; what it finds wrong is printed, and told by the exit code.
pub(crate) async fn run(args: &DemoArgs) -> anyhow::Result<ExitCode> {
    if args.room { until_signal(show_room(args)).await } else { until_signal(play_onsale(args)).await }
}

async fn show_room(args: &DemoArgs) -> anyhow::Result<ExitCode> {
    let options = CrowdOptions { compress: args.compress, seed: args.seed, ..CrowdOptions::new(args.buyers) };
    options.validate()?;
    let folder = &args.dir;
    std::fs::create_dir_all(folder)
        .with_context(|| format!("cannot make the folder {}", folder.display()))?;
    let rehearsal = Rehearsal::start(args.server.as_deref()).await?;
    let terms = SaleTerms::import_plan(&rehearsal.dialer.channel(0), ARENA.to_vec()).await?;
    rehearsal::report(&rehearsal.play(&terms, options).await?, Some(&folder.join("room.json")))
}

async fn play_onsale(args: &DemoArgs) -> anyhow::Result<ExitCode> {
    let program = server::find_program(args.server.as_deref())?;
    let folder = &args.dir;
    let database = fresh_database(folder)?;
    let plan = folder.join("arena.json");
    std::fs::write(&plan, ARENA).with_context(|| format!("cannot write {}", plan.display()))?;

    let store_url = format!("sqlite://{}", database.display());
    let provider = provider::start(args.seed).await?;
    let server =
        Server::start(Command::new(&program), &store_url, folder, provider::settings(&provider)).await?;
    let recording = Arc::new(Recording::new(args.buyers));
    let page = Page::serve(Arc::clone(&recording)).await?;
    eprintln!("Watch the seats go: {}", page.url);
    eprintln!("A node is up at {}; its log is {}.", server.endpoint, folder.join("node.log").display());
    eprintln!("It takes money through a payment provider that is simulated at {}.", provider.url());
    let bar = Bar::new();
    let progress = |update: &Update| {
        bar.on_progress(update);
        recording.on_progress(update);
    };
    let recorder = tokio::spawn(Arc::clone(&recording).record_seats(server.endpoint.clone()));
    let recorder = AbortOnDropHandle::new(recorder);
    let outcome = rush::onsale::run(options(args, &server.endpoint, &provider.url(), plan), &progress).await;
    bar.clear();
    drop(recorder);
    let outcome = outcome?;
    let woken_late_ms = server.woken_late_ms().await.context("cannot read the node's metrics")?;
    server.stop().await.context("the node did not stop cleanly")?;

    rush::report::print_table(&outcome.report);
    rush::report::write_json(&outcome.report, &folder.join("report.json"))?;
    let hall = moments::pick_moments(ARENA, &recording.changes())?;
    rush::report::write_html(&outcome.report, Some(&hall), &folder.join("report.html"))?;
    let audit =
        audit::replay_journal(&program, &store_url, &outcome.report.performance, &folder.join("audit.json"))
            .await?;
    audit.print();
    let verdict = print_verdict(&outcome, &audit, woken_late_ms, args);
    recording.complete(&outcome, verdict);
    wait_for_enter(&page).await;
    Ok(if verdict.is_proven { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Leaves the page up for as long as somebody at a terminal likes to look at it.
async fn wait_for_enter(page: &Page) {
    if !(std::io::stdin().is_terminal() && std::io::stdout().is_terminal()) {
        return;
    }
    println!("Watch it again: {}. Press Enter to end.", page.url);
    let (pressed, is_pressed) = oneshot::channel();
    // The runtime would wait for its own threads, also when the demo is told to end.
    std::thread::spawn(move || pressed.send(std::io::stdin().read_line(&mut String::new()).is_ok()));
    let _ = is_pressed.await;
}

/// Makes the folder, and removes what an earlier run left in it.
fn fresh_database(folder: &Path) -> anyhow::Result<PathBuf> {
    std::fs::create_dir_all(folder)
        .with_context(|| format!("cannot make the folder {}", folder.display()))?;
    let names = [
        "earlybird.db",
        "earlybird.db-wal",
        "earlybird.db-shm",
        "ready.json",
        "report.json",
        "report.html",
        "audit.json",
    ];
    for name in names {
        let path = folder.join(name);
        if path.exists() {
            std::fs::remove_file(&path).with_context(|| format!("cannot remove {}", path.display()))?;
        }
    }
    Ok(folder.join("earlybird.db"))
}

fn options(args: &DemoArgs, endpoint: &str, provider: &str, plan: PathBuf) -> OnsaleOptions {
    OnsaleOptions {
        buyers: Some(args.buyers),
        tries: args.tries,
        compress: args.compress.unwrap_or(COMPRESS),
        seed: args.seed,
        hold_ttl: Duration::from_secs(5),
        // Buyers take their time, so that there is something to watch: they hope for good seats, and think before they pay.
        dearest_first: DEAREST_FIRST,
        think_time: THINK_TIME,
        // Who takes the best of all seats does not hope.
        best_available: 0.000_5,
        // The provider declines by itself.
        decline: 0.0,
        toss_sim: Some(provider.to_owned()),
        ..OnsaleOptions::new(endpoint, House::Plan(plan))
    }
}

/// Whether the three ledgers agree, and with the journal as it is on disk.
fn do_ledgers_agree(outcome: &OnsaleOutcome, audit: &Audit) -> bool {
    outcome.report.ledgers.is_some_and(|ledgers| ledgers.agree() && ledgers.journal == audit.money)
}

/// What the checks came to.
#[derive(Clone, Copy)]
struct Verdict {
    /// Whether all of them hold.
    is_proven: bool,
    do_ledgers_agree: bool,
}

/// Says what holds and what does not. `woken_late_ms`: see [`Server::woken_late_ms`].
fn print_verdict(outcome: &OnsaleOutcome, audit: &Audit, woken_late_ms: u64, args: &DemoArgs) -> Verdict {
    let do_ledgers_agree = do_ledgers_agree(outcome, audit);
    let sold_out = if outcome.sold_out || args.buyers >= BUYERS {
        "every seat that can be sold is sold"
    } else {
        "every seat that can be sold is sold: so few buyers may leave some, which is no fault of the node"
    };
    let plain = [
        (outcome.sold_out, sold_out),
        (outcome.violations.is_empty(), "what the buyers were told is what the node has"),
        (audit.breaks_nothing_but_time(), "the journal replays to it, and breaks no invariant"),
        (do_ledgers_agree, "provider, orders and journal have the same money, to the last unit"),
    ];
    let mut findings: Vec<_> = plain.into_iter().map(|(holds, what)| (holds, what.to_owned())).collect();
    findings.push(audit.judge_expiries(woken_late_ms));
    println!();
    for (holds, what) in &findings {
        println!("{} {what}", if *holds { "✔" } else { "✘" });
    }
    println!("Reports: {} and report.json beside it.", args.dir.join("report.html").display());
    Verdict { is_proven: findings.iter().all(|(holds, _)| *holds), do_ledgers_agree }
}
