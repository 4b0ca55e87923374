//! Plays a crowd on a temporary node, which has no connection to the operator's own.

use std::path::{Path, PathBuf};
use std::process::{ExitCode, Stdio};

use anyhow::{Context, bail, ensure};
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::{ListPerformancesRequest, Performance};
use rush::connect::{Dialer, catalog};
use rush::crowd::terms::SaleTerms;
use rush::crowd::{self, Comparison, CrowdOptions};
use tempfile::TempDir;
use tokio::process::Command;

use crate::server::{self, Server};

const CTL: &str = "earlybirdctl";
const IDS_LISTED_MAX: usize = 10;

/// The node and its files last until this is dropped.
pub(crate) struct Rehearsal {
    server: Server,
    pub(crate) dialer: Dialer,
    _folder: TempDir,
}

impl Rehearsal {
    pub(crate) async fn start(program: Option<&Path>) -> anyhow::Result<Self> {
        let program = server::find_program(program)?;
        let folder =
            TempDir::with_prefix("earlybird-rehearsal-").context("cannot make a temporary folder")?;
        let store_url = format!("sqlite://{}", folder.path().join("earlybird.db").display());
        match Server::start(isolate(&program), &store_url, folder.path(), []).await {
            Ok(server) => {
                let dialer = Dialer::new(std::slice::from_ref(&server.endpoint), None)?;
                Ok(Self { server, dialer, _folder: folder })
            }
            Err(error) => {
                // The error points to the node's log.
                let _ = folder.keep();
                Err(error)
            }
        }
    }

    /// Applies a sale file, and returns the terms of the performance with the id `wanted`, or of the earliest.
    pub(crate) async fn apply(&self, file: &Path, wanted: Option<&str>) -> anyhow::Result<SaleTerms> {
        let mut command = isolate(&find_ctl());
        command.args(["apply", "--yes", "--endpoint", &self.server.endpoint, "--"]).arg(file);
        let output = command.stdin(Stdio::null()).kill_on_drop(true).output().await;
        let output =
            output.with_context(|| format!("cannot run {CTL}: install it beside rush, or on the PATH"))?;
        let said = String::from_utf8_lossy(&output.stderr);
        ensure!(output.status.success(), "{} cannot be applied:\n{}", file.display(), said.trim_end());

        let performances = self.list_performances().await?;
        let is_wanted = |each: &&Performance| wanted.is_none_or(|id| id == id_of(each) || id == each.name);
        let Some(performance) = performances.iter().find(is_wanted) else {
            let Some(wanted) = wanted.filter(|_| !performances.is_empty()) else {
                bail!("{} has no performance", file.display())
            };
            let ids: Vec<_> = performances.iter().take(IDS_LISTED_MAX).map(id_of).collect();
            bail!("--performance: {} has no {wanted:?}; it begins with {}", file.display(), ids.join(", "));
        };
        let terms = SaleTerms::read(&self.dialer.channel(0), performance.clone()).await?;
        println!("Rehearsal of {}, with all its public seats on sale at once.", id_of(performance));
        if performances.len() > 1 {
            println!(
                "The file has {} performances. All buyers want this one; --performance chooses another.",
                performances.len()
            );
        }
        if !terms.has_own_room {
            println!("Its sale has no waiting room, so the rehearsal adds one with the default settings.");
        }
        Ok(terms)
    }

    /// The earliest first.
    async fn list_performances(&self) -> anyhow::Result<Vec<Performance>> {
        let (mut client, mut performances) = (catalog(&self.dialer.channel(0)), Vec::new());
        let mut request = ListPerformancesRequest::default();
        loop {
            let page = client
                .list_performances(request.clone())
                .await
                .context("cannot list the performances")?
                .into_inner();
            performances.extend(page.performances);
            if page.next_page_token.is_empty() {
                break;
            }
            request.page_token = page.next_page_token;
        }
        performances.sort_by_key(|performance| performance.start_time.as_ref().map(unix_ms));
        Ok(performances)
    }

    pub(crate) async fn play(self, terms: &SaleTerms, options: CrowdOptions) -> anyhow::Result<Comparison> {
        let comparison = crowd::compare(&self.dialer, terms, options, &|line| eprintln!("{line}")).await?;
        self.server.stop().await.context("the node did not stop cleanly")?;
        Ok(comparison)
    }
}

/// Prints a comparison, writes it to `json`, and returns the exit code.
pub(crate) fn report(comparison: &Comparison, json: Option<&Path>) -> anyhow::Result<ExitCode> {
    println!("\n{comparison}");
    let faults = comparison.faults();
    faults.iter().for_each(|fault| println!("VIOLATION: {fault}"));
    if let Some(path) = json {
        std::fs::write(path, serde_json::to_vec_pretty(comparison)?)
            .with_context(|| format!("cannot write {}", path.display()))?;
    }
    Ok(if faults.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn id_of(performance: &Performance) -> &str {
    performance.name.trim_start_matches("performances/")
}

/// The operator's shell may have the settings and credentials of a real cluster.
fn isolate(program: &Path) -> Command {
    let mut command = Command::new(program);
    for (name, _) in std::env::vars_os() {
        if ["EARLYBIRD_", "OTEL_"].iter().any(|prefix| name.to_string_lossy().starts_with(prefix)) {
            command.env_remove(name);
        }
    }
    command
}

/// Beside this program, or else on the `PATH`.
fn find_ctl() -> PathBuf {
    let beside = std::env::current_exe().map(|own| own.with_file_name(CTL));
    beside.ok().filter(|path| path.is_file()).unwrap_or_else(|| CTL.into())
}
