//! `earlybird doctor`: checks a node's settings against the services that they name.

mod diagnosis;
mod refusals;
mod services;
mod shop_keys;
mod websites;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Args;
use earlybird_core::config::load;

use super::check_files::find_file_faults;
use super::serve::add_environment;
use diagnosis::{Diagnosis, Severity};

#[derive(Debug, Args)]
#[command(
    after_help = "Run it as the node's user and in the node's folder. It exits with 1 if it finds a problem."
)]
pub(super) struct DoctorArgs {
    /// The node's configuration file; EARLYBIRD_SECTION__KEY variables override it
    #[arg(long, value_name = "FILE", env = "EARLYBIRD_CONFIG")]
    config: Option<PathBuf>,
}

pub(super) fn run(args: DoctorArgs) -> ExitCode {
    let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => {
            eprintln!("earlybird: {error}");
            return ExitCode::FAILURE;
        }
    };
    let found = runtime.block_on(diagnose(args.config));
    // A name lookup that has not ended must not delay the exit.
    runtime.shutdown_background();
    for diagnosis in &found {
        println!("{diagnosis}");
    }
    let count = |severity| found.iter().filter(|diagnosis| diagnosis.severity == severity).count();
    println!("\nProblems: {}. Warnings: {}.", count(Severity::Problem), count(Severity::Warning));
    if count(Severity::Problem) == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

async fn diagnose(file: Option<PathBuf>) -> Vec<Diagnosis> {
    let source = file
        .as_ref()
        .map_or("the defaults, because --config names no file".into(), |file| file.display().to_string());
    let config = match load(&add_environment(file, Vec::new())) {
        Ok(config) => config,
        Err(error) => {
            let fix = "Correct the setting. earlybird.example.toml explains each key.";
            return error.faults.iter().map(|fault| Diagnosis::problem("settings", fault, fix)).collect();
        }
    };
    let faults = find_file_faults(&config).await;
    if !faults.is_empty() {
        let fix = "Correct the setting or its file, which the node's user must be able to read.";
        return faults.iter().map(|fault| Diagnosis::problem("settings", fault, fix)).collect();
    }
    let mut found = vec![Diagnosis::ok("settings", source)];
    let (services, websites) =
        tokio::join!(services::check_services(&config), websites::check_websites(&config));
    found.extend(services.into_iter().chain(websites));
    found.extend(refusals::check_refusals(&config).await);
    found
}
