//! `earlybird keys create`: makes a key without a running node, since no caller can authenticate before the first one.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context as _, anyhow};
use clap::{Args, Subcommand};
use earlybird_core::config::load;
use earlybird_core::runtime::clock::millis;
use earlybird_core::runtime::time::from_store;
use earlybird_engine::Millis;
use earlybird_persistence::open_with;
use earlybird_proto::{time, v1};

use super::serve::add_environment;
use crate::api::auth::Caller;
use crate::api::services::api_keys::create_key;

#[derive(Debug, Subcommand)]
pub(super) enum KeysCommand {
    /// Creates an API key and prints its secret. With SQLite, stop the node first. earlybirdctl keys manages further keys
    Create(CreateKeyArgs),
}

#[derive(Debug, Args)]
pub(super) struct CreateKeyArgs {
    /// Name of the key, such as first-admin
    name: String,
    /// Role of the key; may be repeated
    #[arg(long = "role", value_name = "ROLE", required = true, value_parser = ["bff", "cashier", "admin"])]
    roles: Vec<String>,
    /// The one organiser that the key is for [default: all]
    #[arg(long, value_name = "NAME")]
    organiser: Option<String>,
    /// Time until the key stops working, such as 90d [default: never]
    #[arg(long, value_name = "DURATION", value_parser = humantime::parse_duration)]
    expires: Option<Duration>,
    /// The node's configuration file
    #[arg(long, value_name = "FILE", env = "EARLYBIRD_CONFIG")]
    config: Option<PathBuf>,
    /// Database: sqlite://FILE or postgres://… [store.url]
    #[arg(long, value_name = "URL")]
    store: Option<String>,
}

pub(super) fn run(KeysCommand::Create(args): KeysCommand) -> ExitCode {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    match runtime.map_err(Into::into).and_then(|runtime| runtime.block_on(create_first_key(args))) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("earlybird: {error:#}");
            ExitCode::FAILURE
        }
    }
}

async fn create_first_key(args: CreateKeyArgs) -> anyhow::Result<()> {
    let config =
        load(&add_environment(args.config, Vec::from_iter(args.store.map(|url| ("store.url", url)))))?;
    let store = open_with(config.store.clone())
        .await
        .with_context(|| format!("store.url {}", config.masked_store_url()))?;
    let now = from_store(store.now().await?);
    let request = v1::CreateApiKeyRequest {
        api_key_id: args.name,
        roles: args.roles,
        organiser: args.organiser.unwrap_or_default(),
        expire_time: args.expires.map(|span| time::timestamp(now.plus(Millis(millis(span))).0)),
    };
    let created = create_key(&*store, &Caller::default(), request, now).await;
    store.close().await;
    let key = created.map_err(|problem| anyhow!(problem.message))?;
    eprintln!("Created {} in {}. Its secret is shown only now:", key.name, config.masked_store_url());
    println!("{}", key.secret);
    Ok(())
}
