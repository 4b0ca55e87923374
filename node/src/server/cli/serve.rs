//! `earlybird serve`.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Args;
use earlybird_core::config::{Config, Sources, load};

use super::check_files::find_file_faults;
use crate::server;
use crate::server::{logs, trace_export};

/// The exit code for an invalid configuration.
const EXIT_CODE_CONFIG: u8 = 2;

/// Options of `earlybird serve`. Flags override EARLYBIRD_SECTION__KEY variables, which override the file.
#[derive(Debug, Args)]
pub(super) struct ServeArgs {
    /// Configuration file (TOML); --check-config prints every key, and earlybird.example.toml explains them
    #[arg(long, value_name = "FILE", env = "EARLYBIRD_CONFIG")]
    config: Option<PathBuf>,
    /// Prints the effective configuration and exits; if it or a file it names is invalid, prints the errors (exit code 2)
    #[arg(long)]
    check_config: bool,
    /// Listen address of the gRPC API [grpc.listen]
    #[arg(long, value_name = "ADDRESS:PORT")]
    grpc_listen: Option<String>,
    /// Listen address for metrics and health probes [http.listen]
    #[arg(long, value_name = "ADDRESS:PORT")]
    http_listen: Option<String>,
    /// Database: sqlite://FILE or postgres://… [store.url]
    #[arg(long, value_name = "URL", hide_env_values = true)]
    store: Option<String>,
    /// Accepts calls from other machines and from proxies without authentication [auth.allow_insecure]
    #[arg(long)]
    insecure: bool,
    /// Writes the bound addresses and the process id to this file as JSON when the node is ready
    #[arg(long, value_name = "FILE")]
    ready_file: Option<PathBuf>,
}

impl ServeArgs {
    fn sources(&self) -> Sources {
        let mut overrides = Vec::new();
        let texts = [
            ("grpc.listen", &self.grpc_listen),
            ("http.listen", &self.http_listen),
            ("store.url", &self.store),
        ];
        for (key, text) in texts {
            overrides.extend(text.clone().map(|text| (key, text)));
        }
        if self.insecure {
            overrides.push(("auth.allow_insecure", "true".into()));
        }
        add_environment(self.config.clone(), overrides)
    }
}

pub(super) fn add_environment(file: Option<PathBuf>, overrides: Vec<(&'static str, String)>) -> Sources {
    let environment = std::env::vars_os()
        .filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)))
        .collect();
    Sources { file, environment, overrides }
}

pub(super) fn run(args: ServeArgs) -> ExitCode {
    let config = match load(&args.sources()) {
        Ok(config) => config,
        Err(error) => {
            eprintln!("{error}");
            return ExitCode::from(EXIT_CODE_CONFIG);
        }
    };
    let result = if args.check_config {
        check_config(&config)
    } else {
        run_server(config, args.ready_file).map(|()| ExitCode::SUCCESS)
    };
    match result {
        Ok(code) => code,
        Err(error) => {
            eprintln!("earlybird: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn check_config(config: &Config) -> anyhow::Result<ExitCode> {
    for warning in trace_export::find_ignored_variables(config) {
        eprintln!("{warning}");
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let faults = runtime.block_on(find_file_faults(config));
    if !faults.is_empty() {
        eprintln!("{}", faults.join("\n"));
        return Ok(ExitCode::from(EXIT_CODE_CONFIG));
    }
    print!("{}", config.to_toml()?);
    Ok(ExitCode::SUCCESS)
}

fn run_server(config: Config, ready_file: Option<PathBuf>) -> anyhow::Result<()> {
    logs::start_logging(&config.log)?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let result = runtime.block_on(server::serve(config, ready_file));
    // A blocking read of the store that is still running must not delay the end of the process.
    runtime.shutdown_background();
    result
}
