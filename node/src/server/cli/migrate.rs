//! `earlybird migrate`: upgrades a database without a node, which would send its mail and settle its payments.

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Context as _;
use clap::Args;
use earlybird_core::config::load;
use earlybird_persistence::{Form, upgrade_store};

use super::audit::require_existing_file;
use super::serve::add_environment;
use crate::server::logs::start_logging;

#[derive(Debug, Args)]
#[command(after_help = "It waits until all nodes of the older release have stopped. Make a backup first: \
                        afterwards, that release cannot open the database.")]
pub(super) struct MigrateArgs {
    /// The node's configuration file
    #[arg(long, value_name = "FILE", env = "EARLYBIRD_CONFIG")]
    config: Option<PathBuf>,
    /// Database: sqlite://FILE or postgres://… [store.url]
    #[arg(long, value_name = "URL")]
    store: Option<String>,
}

pub(super) fn run(args: MigrateArgs) -> ExitCode {
    match migrate(args) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("earlybird: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn migrate(args: MigrateArgs) -> anyhow::Result<()> {
    let config =
        load(&add_environment(args.config, Vec::from_iter(args.store.map(|url| ("store.url", url)))))?;
    require_existing_file(&config.store.url)?;
    start_logging(&config.log)?;
    let url = config.masked_store_url();
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async {
        let opened = upgrade_store(config.store, config.cluster.lease).await;
        opened.with_context(|| format!("store.url {url}"))?.close().await;
        println!("{url} is in format {}.", Form::NEWEST);
        Ok(())
    })
}
