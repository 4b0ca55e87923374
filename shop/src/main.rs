//! The program `earlybird-shop`.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{CommandFactory as _, Parser};
use earlybird_shop::settings::{Settings, Simulator, VARIABLES};
use earlybird_shop::{ShopServer, list_routes, run_runtime, wait_for_stop};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// A restart does not repair wrong settings.
const WRONG_SETTINGS: u8 = 2;

/// Serves the website on which buyers sign in, choose seats and pay.
#[derive(Parser)]
#[command(name = "earlybird-shop", version, after_help = format!("These variables override the settings file: {}.", VARIABLES.join(", ")))]
struct Flags {
    /// The settings file, in TOML.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Gives tickets for simulated money. The node must pay through that provider's simulator.
    #[arg(long, value_name = "PROVIDER", num_args = 0..=1, default_missing_value = "toss")]
    simulate_payments: Option<Simulator>,
    /// Checks the settings and the venue's files, and ends.
    #[arg(long)]
    check_config: bool,
    /// Prints the routes, and ends.
    #[arg(long)]
    list_routes: bool,
}

fn main() -> ExitCode {
    run_runtime(run_command())
}

async fn run_command() -> ExitCode {
    if let Some(code) = earlybird_manuals::generate_if_asked(Flags::command) {
        return code;
    }
    let flags = Flags::parse();
    if flags.list_routes {
        println!("{}", list_routes().join("\n"));
        return ExitCode::SUCCESS;
    }
    tracing_subscriber::fmt().with_writer(std::io::stderr).with_ansi(false).init();
    let settings = Settings::load(flags.config.as_deref(), |name| std::env::var(name).ok());
    let server = match settings.and_then(|settings| ShopServer::new(settings, flags.simulate_payments)) {
        Ok(server) => server,
        Err(error) => return report(&error, ExitCode::from(WRONG_SETTINGS)),
    };
    server.warn_about_settings();
    let findings = server.check_files();
    findings.warnings.iter().for_each(|warning| tracing::warn!("{warning}"));
    if flags.check_config && !findings.faults.is_empty() {
        return report(
            &anyhow::anyhow!("files_dir: {}", findings.faults.join("\n")),
            ExitCode::from(WRONG_SETTINGS),
        );
    }
    findings.faults.iter().for_each(|fault| tracing::error!("{fault}"));
    if flags.check_config {
        println!("The settings are valid.");
        return ExitCode::SUCCESS;
    }
    let served = server.serve(|url| println!("The shop is open: {url}"), wait_for_stop()).await;
    served.map_or_else(|error| report(&error, ExitCode::FAILURE), |()| ExitCode::SUCCESS)
}

fn report(error: &anyhow::Error, code: ExitCode) -> ExitCode {
    eprintln!("earlybird-shop: {error:#}");
    code
}
