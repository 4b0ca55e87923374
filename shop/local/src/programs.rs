//! Starts the other programs. They end with this one.

use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, bail};
use serde_json::Value;
use tokio::process::{Child, Command};

pub(crate) const CHECKOUT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
const POLL_EVERY: Duration = Duration::from_millis(20);
const POLLS_MAX: usize = 1_500;

pub(crate) struct Program {
    ready: Value,
    _child: Child,
}

impl Program {
    /// Waits until the program has written its addresses.
    pub(crate) async fn start(
        name: &str,
        flags: &[&str],
        variables: &[(&str, String)],
        folder: &Path,
    ) -> anyhow::Result<Self> {
        let ready_file = folder.join(format!("{name}.json"));
        let mut command = prepare_command(name)?;
        command
            .args(flags)
            .arg("--ready-file")
            .arg(&ready_file)
            .envs(variables.iter().cloned())
            .stdout(Stdio::null());
        let mut child = command.spawn().with_context(|| format!("cannot start {name}"))?;
        for _ in 0..POLLS_MAX {
            if let Some(ready) =
                std::fs::read(&ready_file).ok().and_then(|json| serde_json::from_slice(&json).ok())
            {
                return Ok(Self { ready, _child: child });
            }
            if let Some(status) = child.try_wait()? {
                bail!("{name} did not start: {status}");
            }
            tokio::time::sleep(POLL_EVERY).await;
        }
        bail!("{name} did not start: it says nothing")
    }

    pub(crate) fn read(&self, field: &str) -> String {
        self.ready[field].as_str().unwrap_or_default().to_owned()
    }
}

/// A program in `PROGRAMS`, or else beside this one.
pub(crate) fn prepare_command(name: &str) -> anyhow::Result<Command> {
    let path = match std::env::var_os("PROGRAMS") {
        Some(folder) => PathBuf::from(folder).join(name),
        None => std::env::current_exe()?.with_file_name(name),
    };
    let mut command = Command::new(path);
    command.stdin(Stdio::null()).kill_on_drop(true);
    Ok(command)
}
