//! The frame of a simulator's program.

use std::net::SocketAddr;
use std::path::Path;
use std::process::ExitCode;

use anyhow::Context as _;
use serde_json::json;
use tokio::signal::unix::{SignalKind, signal};
use tracing_subscriber::filter::Targets;
use tracing_subscriber::fmt;
use tracing_subscriber::prelude::*;

/// Sets up the log and the runtime, and prints the error if `serve` has one.
pub fn run_program(name: &str, serve: impl Future<Output = anyhow::Result<()>>) -> ExitCode {
    let directives = std::env::var("RUST_LOG").ok().and_then(|text| text.parse().ok());
    let filter = directives.unwrap_or_else(|| Targets::new().with_default(tracing::Level::INFO));
    tracing_subscriber::registry().with(filter).with(fmt::layer().with_writer(std::io::stderr)).init();
    let run = || {
        let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
        let result = runtime.block_on(serve);
        // Callers that are kept without an answer must not keep the program.
        runtime.shutdown_background();
        result
    };
    match run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{name}: {error:#}");
            ExitCode::FAILURE
        }
    }
}

/// Announces that a provider is simulated at an address, and returns at SIGTERM or SIGINT.
///
/// # Errors
/// The ready file cannot be written.
pub async fn serve_until_signal(
    provider: &str,
    address: SocketAddr,
    ready_file: Option<&Path>,
) -> anyhow::Result<()> {
    let (mut terminate, mut interrupt) = (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
    tracing::info!(url = format!("http://{address}"), "{provider} is simulated");
    if let Some(path) = ready_file {
        write_ready_file(path, address).with_context(|| format!("cannot write {}", path.display()))?;
    }
    tokio::select! {
        _ = terminate.recv() => {}
        _ = interrupt.recv() => {}
    }
    Ok(())
}

/// The file appears whole or not at all.
fn write_ready_file(path: &Path, address: SocketAddr) -> std::io::Result<()> {
    let content = json!({"url": format!("http://{address}"), "pid": std::process::id()});
    let mut partial = path.as_os_str().to_owned();
    partial.push(".partial");
    std::fs::write(&partial, format!("{content}\n"))?;
    std::fs::rename(&partial, path)
}
