//! `side-by-side`: see the crate's description.

use std::process::ExitCode;

use clap::Parser;
use earlybird_benches::bench;
use earlybird_benches::machine::Machine;
use earlybird_benches::options::{Options, Role};
use earlybird_benches::peers::echo_server;
use earlybird_benches::world::World;
use earlybird_benches::{instructions, page, table};
use tokio::signal::unix::{SignalKind, signal};

/// The same allocator as the server, so that the echo and the client are not slower for their own reasons.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[tokio::main]
async fn main() -> ExitCode {
    let options = Options::parse();
    let done = tokio::select! {
        done = run(options) => done,
        // Leaving this function ends all child processes.
        () = told_to_stop() => Err(anyhow::anyhow!("interrupted")),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

async fn run(options: Options) -> anyhow::Result<()> {
    match &options.role {
        Some(Role::Echo { ready_file, reply }) => return echo_server::serve(ready_file, reply).await,
        Some(Role::EngineWork { groups: Some(groups), draw, batches, .. }) => {
            return instructions::run_offers(*groups, *draw, *batches);
        }
        Some(Role::EngineWork { pairs, batches, .. }) => {
            return instructions::run_engine_work(*pairs, *batches);
        }
        Some(Role::Instructions { program, profiles }) => {
            let world = World::new(false, options.old)?;
            return instructions::print_counts(&world, program.as_deref(), profiles.as_deref()).await;
        }
        None => {}
    }
    let machine = Machine::look();
    let world = World::new(options.quick, options.old)?;
    let measured = bench::run(&world, &options.only).await?;
    println!("{machine}{}\n", if options.quick { ", quick" } else { "" });
    let results = table::render(&measured.rows);
    println!("{results}");
    if let Some(path) = &options.json {
        table::write_json(path, &machine, &measured.rows)?;
    }
    measured.into_result()?;
    match &options.page {
        Some(path) => page::write_results(path, &format!("Hardware: {machine}.\n\n{results}")),
        None => Ok(()),
    }
}

/// Waits for SIGINT or SIGTERM.
async fn told_to_stop() {
    let terminated = async {
        match signal(SignalKind::terminate()) {
            Ok(mut signals) => drop(signals.recv().await),
            // Then only SIGINT is heard.
            Err(_) => std::future::pending().await,
        }
    };
    tokio::select! {
        _ = tokio::signal::ctrl_c() => {}
        () = terminated => {}
    }
}
