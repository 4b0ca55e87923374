//! `rush demo`, the first thing that many people see.

use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tempfile::TempDir;
use tokio::net::TcpStream;
use tokio::process::Command;

use crate::chaos::eventually;
use crate::chaos::server::Site;
use crate::support::{path_of_program, workspace_program};

/// A demo that leaves everything in `folder`.
fn demo(folder: &TempDir, arguments: &[&str]) -> Command {
    let mut command = workspace_program("rush");
    command.args(["demo", "--server"]).arg(path_of_program("earlybird")).arg("--dir").arg(folder.path());
    command.args(arguments).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

fn read_json(file: &Path) -> Option<Value> {
    std::fs::read(file).ok().and_then(|text| serde_json::from_slice(&text).ok())
}

#[tokio::test]
async fn a_demo_sells_an_arena_and_proves_it() {
    let folder = TempDir::new().expect("a folder");
    let short = ["--buyers", "20000", "--tries", "2", "--compress", "60"];
    let output = demo(&folder, &short).output().await.expect("it starts");
    let (shown, said) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    for proven in ["✔ what the buyers were told", "✔ provider, orders and journal have the same money"] {
        assert!(shown.contains(proven), "{shown}{said}");
    }
    let report = std::fs::read_to_string(folder.path().join("report.html")).expect("a report");
    assert!(report.matches("aria-label=\"The hall\"").count() > 1, "it shows the hall at some moments");
    assert!(folder.path().join("report.json").exists());

    // A machine that is busy with other tests may let holds expire too late (I5). The demo says so, and whose fault it is.
    let audit = read_json(&folder.path().join("audit.json")).expect("the report of the audit");
    let checks = audit[0]["checks"].as_array().expect("checks");
    let broken = checks.iter().filter(|check| check["violations"] != 0);
    let broken: Vec<&str> = broken.filter_map(|check| check["id"].as_str()).collect();
    assert!(broken.is_empty() || broken == ["I5"], "{shown}");
    let is_proven = !shown.contains('✘');
    assert_eq!(output.status.code(), Some(i32::from(!is_proven)), "{shown}{said}");
}

/// By that the demo knows whose fault it is. Here the node cannot run at all for a while.
#[tokio::test]
async fn a_node_says_how_late_the_machine_has_woken_it() {
    let site = Site::on_sqlite();
    let server = site.start().await;
    server.freeze();
    tokio::time::sleep(Duration::from_millis(500)).await;
    server.thaw();
    let is_told = async || (server.metric("earlybird_ticker_late_seconds").await > 0.4).then_some(());
    eventually("it says so", is_told).await;
}

#[tokio::test]
async fn a_demo_that_is_ended_leaves_no_node_behind() {
    for signal in [Signal::INT, Signal::TERM] {
        let folder = TempDir::new().expect("a folder");
        let demo = demo(&folder, &[]).spawn().expect("it starts");
        let ready = eventually("a node", async || read_json(&folder.path().join("ready.json"))).await;
        let address = ready["grpc"].as_str().expect("an address");
        TcpStream::connect(address).await.expect("the node serves");

        let id = demo.id().and_then(|id| i32::try_from(id).ok()).and_then(Pid::from_raw);
        kill_process(id.expect("it runs"), signal).expect("it runs");
        let output = demo.wait_with_output().await.expect("it ends");
        assert_eq!(output.status.code(), Some(2), "{}", String::from_utf8_lossy(&output.stderr));
        eventually("the end of the node", async || TcpStream::connect(address).await.err()).await;
    }
}

#[tokio::test]
async fn a_demo_without_a_server_says_what_is_missing() {
    let output = workspace_program("rush").args(["demo", "--server", "/nowhere"]).output().await;
    let output = output.expect("it starts");
    let said = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(2));
    assert!(said.contains("the server is not at /nowhere: install earlybird"), "{said}");
}
