//! The node of the demo or of a rehearsal: the real program, as a process of its own.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde::Deserialize;
use tokio::process::{Child, Command};

/// How long the node may take to start, and to drain.
const START_MAX: Duration = Duration::from_secs(30);
const STOP_MAX: Duration = Duration::from_secs(30);
/// How long it may take to show its metrics.
const METRICS_MAX: Duration = Duration::from_secs(10);

/// What a node writes to its ready file.
#[derive(Deserialize)]
struct Ready {
    grpc: String,
    http: String,
}

/// The server's program: the one that is named, or else the one beside this program.
pub(crate) fn find_program(named: Option<&Path>) -> anyhow::Result<PathBuf> {
    let program = match named {
        Some(path) => path.to_owned(),
        None => std::env::current_exe()
            .context("cannot find this program's own file")?
            .with_file_name("earlybird"),
    };
    ensure!(
        program.is_file(),
        "the server is not at {}: install earlybird beside rush, or give its path with --server",
        program.display()
    );
    Ok(program)
}

/// A node that runs until it is stopped, or until this is dropped.
pub(crate) struct Server {
    child: Child,
    pub(crate) endpoint: String,
    metrics_url: String,
}

impl Server {
    /// Starts a node on free ports, with its store and its log in `folder` and these variables.
    pub(crate) async fn start(
        mut program: Command,
        store_url: &str,
        folder: &Path,
        settings: impl IntoIterator<Item = (&'static str, String)>,
    ) -> anyhow::Result<Self> {
        let ready_file = folder.join("ready.json");
        let log_file = folder.join("node.log");
        let log = File::create(&log_file).with_context(|| format!("cannot write {}", log_file.display()))?;
        let mut child = program
            .args([
                "serve",
                "--grpc-listen",
                "127.0.0.1:0",
                "--http-listen",
                "127.0.0.1:0",
                "--store",
                store_url,
            ])
            .arg("--ready-file")
            .arg(&ready_file)
            .envs(settings)
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .kill_on_drop(true)
            .spawn()
            .with_context(|| format!("cannot start {}", program.as_std().get_program().display()))?;
        let ready = wait_until_ready(&mut child, &ready_file)
            .await
            .with_context(|| format!("the node did not start; see {}", log_file.display()))?;
        let metrics_url = format!("http://{}/metrics", ready.http);
        Ok(Self { child, endpoint: format!("http://{}", ready.grpc), metrics_url })
    }

    /// How late the machine has woken the thread of the node that expires holds, at most.
    pub(crate) async fn woken_late_ms(&self) -> anyhow::Result<u64> {
        let client = reqwest::Client::builder().no_proxy().timeout(METRICS_MAX).build()?;
        let shown = client.get(&self.metrics_url).send().await?.text().await?;
        let late = shown.lines().find_map(|line| line.strip_prefix("earlybird_ticker_late_seconds "));
        let late_s: f64 = late.context("the metrics do not include the timer delay")?.parse()?;
        Ok((late_s * 1e3) as u64)
    }

    /// Asks the node to drain, and waits until it has.
    pub(crate) async fn stop(mut self) -> anyhow::Result<()> {
        let id = self.child.id().and_then(|id| i32::try_from(id).ok()).and_then(Pid::from_raw);
        kill_process(id.context("the node has already exited")?, Signal::TERM)
            .context("cannot signal the node")?;
        let status =
            tokio::time::timeout(STOP_MAX, self.child.wait()).await.context("the node does not drain")??;
        if !status.success() {
            bail!("the node ended with {status}");
        }
        Ok(())
    }
}

async fn wait_until_ready(child: &mut Child, ready_file: &Path) -> anyhow::Result<Ready> {
    let deadline = tokio::time::Instant::now() + START_MAX;
    loop {
        if let Ok(text) = std::fs::read_to_string(ready_file)
            && let Ok(ready) = serde_json::from_str(&text)
        {
            return Ok(ready);
        }
        if let Some(status) = child.try_wait()? {
            bail!("it ended with {status}");
        }
        if tokio::time::Instant::now() >= deadline {
            bail!("no answer within {} s", START_MAX.as_secs());
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}
