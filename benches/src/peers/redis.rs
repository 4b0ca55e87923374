//! Valkey, or Redis where Valkey is not installed, with a hold script, driven by its own benchmark: the client that costs it least.
//!
//! It keeps nothing on disk, which earlybird does: the comparison is in its favour. 0.5% of the seats are held with a
//! deadline that is over at once, so exactly the mission's share of holds succeeds, for as long as the run lasts.

use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, ensure};

use crate::process::{Process, run_program};

const HOUSE: &str = include_str!("house.lua");
const HOLD: &str = include_str!("hold.lua");
/// Seats, and those of them whose holds succeed: 0.5%.
const SEATS: u32 = 10_000;
const SEATS_FREE: u32 = 50;
/// What the script takes for the time, and a deadline that is not over then. One that equals the time is over.
const NOW_MS: &str = "1000000";
const FAR_DEADLINE_MS: &str = "9000000";

/// A running Redis with a house in it.
#[derive(Debug)]
pub struct Redis {
    _process: Process,
    port: String,
    script: String,
    /// `valkey` or `redis`, with which the names of its programs begin.
    family: &'static str,
    /// Its name and version, and its I/O threads if it has several.
    pub name: String,
}

/// How its client sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pipeline {
    pub connections: usize,
    /// Commands in flight on each.
    pub depth: usize,
}

impl Redis {
    /// Starts the servers to choose from: Valkey with one and with two I/O threads, or else Redis. Each gets a folder of its own.
    ///
    /// # Errors
    /// When neither is installed, or a server does not start.
    pub async fn start_all(make_folder: impl Fn() -> anyhow::Result<PathBuf>) -> anyhow::Result<Vec<Self>> {
        if run_program("valkey-server", ["--version"]).is_err() {
            return Ok(vec![Self::start("redis", 1, &make_folder()?).await?]);
        }
        Ok(vec![
            Self::start("valkey", 1, &make_folder()?).await?,
            Self::start("valkey", 2, &make_folder()?).await?,
        ])
    }

    /// Starts a server on a free port, without persistence, and fills it.
    async fn start(family: &'static str, io_threads: u32, directory: &Path) -> anyhow::Result<Self> {
        let program = format!("{family}-server");
        // Another program may take the port before Redis does; it says so then.
        let port = TcpListener::bind(("127.0.0.1", 0))?.local_addr()?.port().to_string();
        let mut command = Command::new(&program);
        command.args(["--bind", "127.0.0.1", "--port", &port, "--save", "", "--appendonly", "no", "--dir"]);
        command.arg(directory).args(["--io-threads", &io_threads.to_string()]);
        let mut process = Process::start(family, &mut command, directory.join("redis.log"))
            .context("`make bench` installs Valkey or Redis where it is missing")?;
        let ping = || run_cli(family, &port, &["PING"]).ok().filter(|answer| answer.trim() == "PONG");
        process.wait_until(ping).await?;
        let fields = run_cli(
            family,
            &port,
            &["EVAL", HOUSE, "0", &SEATS.to_string(), &SEATS_FREE.to_string(), FAR_DEADLINE_MS],
        )?;
        ensure!(fields.trim() == "13", "a seat has 13 fields, not {fields}");
        let script = run_cli(family, &port, &["SCRIPT", "LOAD", HOLD])?.trim().to_owned();
        let name =
            parse_name(&run_program(&program, ["--version"])?).context("the server tells no version")?;
        let name = if io_threads > 1 { format!("{name}, {io_threads} I/O threads") } else { name };
        Ok(Self { _process: process, port, script, family, name })
    }

    /// Sends so many holds and returns how many were answered a second, and the share that succeeded.
    ///
    /// # Errors
    /// When its benchmark fails, or says something else than expected.
    pub async fn measure_holds(&self, pipeline: Pipeline, count: u64) -> anyhow::Result<(f64, f64)> {
        let before = self.count_held()?;
        let arguments: Vec<String> = [
            "-p",
            &self.port,
            "-c",
            &pipeline.connections.to_string(),
            "-P",
            &pipeline.depth.to_string(),
            "-n",
            &count.to_string(),
            "-r",
            &SEATS.to_string(),
            "--csv",
            "EVALSHA",
            &self.script,
            "2",
            "seat:__rand_int__",
            "section:A",
            "buyer-__rand_int__",
            "5d1a7f5e-7c3b-4b8e-9d51-__rand_int__",
            NOW_MS,
            NOW_MS,
        ]
        .map(str::to_owned)
        .into();
        let program = format!("{}-benchmark", self.family);
        let said = tokio::task::spawn_blocking(move || run_program(&program, arguments)).await??;
        let rate = parse_rate(&said).with_context(|| format!("the peer's benchmark said:\n{said}"))?;
        Ok((rate, (self.count_held()? - before) as f64 / count as f64))
    }

    fn count_held(&self) -> anyhow::Result<u64> {
        let said = run_cli(self.family, &self.port, &["HGET", "section:A", "held"])?;
        Ok(said.trim().parse().unwrap_or(0))
    }
}

fn run_cli(family: &str, port: &str, arguments: &[&str]) -> anyhow::Result<String> {
    run_program(&format!("{family}-cli"), ["-p", port].iter().chain(arguments))
}

/// `Valkey 9.1.0` from `Valkey server v=9.1.0 sha=…`.
fn parse_name(version_line: &str) -> Option<String> {
    let version = version_line.split_whitespace().find_map(|word| word.strip_prefix("v="))?;
    Some(format!("{} {version}", version_line.split_whitespace().next()?))
}

/// The second field of the last line: `"EVALSHA …","123456.78",…`.
fn parse_rate(csv: &str) -> Option<f64> {
    let line = csv.lines().rev().find(|line| line.starts_with('"'))?;
    line.split("\",\"").nth(1)?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn name_and_version_are_read() {
        assert_eq!(
            parse_name("Redis server v=7.0.15 sha=00000000:0 bits=64").as_deref(),
            Some("Redis 7.0.15")
        );
        assert_eq!(parse_name("unknown option"), None);
    }

    #[test]
    fn the_rate_is_read() {
        let csv = "\"test\",\"rps\",\"avg_latency_ms\"\n\"EVALSHA x 2 a b\",\"83194.67\",\"9.1\"\n";
        assert_eq!(parse_rate(csv), Some(83_194.67));
        assert_eq!(parse_rate("Could not connect"), None);
    }
}
