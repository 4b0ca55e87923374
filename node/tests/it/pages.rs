//! The commands of the pages work, one after the other, as a reader would type them: those in blocks that are marked `sh`.
//!
//! ```text
//!  page ──bash, where programs only write down how they are called──► commands ─┬─ curl, grpcurl: sent to a node
//!                                                                               ├─ earlybirdctl: run (chaos::ctl)
//!                                                                               └─ others: do they know these flags?
//! ```

use std::path::{Path, PathBuf};

use earlybird_proto::{FILE_DESCRIPTOR_SET, Reason};
use prost::Message;
use prost_reflect::{DescriptorPool, DynamicMessage};
use serde_json::Value;
use tokio::process::Command;

use crate::support::{Options, Server, provider, workspace_program};

/// What stands before the commands. A program's call is written at once, since those in the background write at the same
/// time.
const PRELUDE: &str = r#"
set -eu
write_down() { local command; printf -v command '%s\x1f' "$@"; printf '%s\x1e' "$command" >> "$COMMANDS"; }
for program in earlybird earlybirdctl curl grpcurl rush toss-sim; do
  eval "$program() { write_down $program \"\$@\"; }"
done
cargo() { :; }
"#;
/// A part of each call that a page says is refused, and how.
const REFUSED: [(&str, &str); 1] = [(r#""seats": [10], "request_id""#, "SEAT_TAKEN")];
/// Calls that end when the caller goes.
const ENDLESS: [&str; 1] = ["earlybird.v1.Waitlist/WatchOffers"];
/// The pages whose examples share one node, in the order that `docs/start.md` gives.
const API_PAGES: [&str; 15] = [
    "docs/start.md",
    "docs/api/seating-plans.md",
    "docs/api/shows.md",
    "docs/api/waitlists.md",
    "docs/api/purchases.md",
    "docs/api/members.md",
    "docs/api/contacts.md",
    "docs/api/access-codes.md",
    "docs/api/coupons.md",
    "docs/api/jobs.md",
    "docs/api/own-payments.md",
    "docs/api/refunds.md",
    "docs/api/catalog.md",
    "docs/api/change-feed.md",
    "docs/api/standing.md",
];

#[tokio::test]
async fn the_calls_of_the_api_pages_work() {
    run_on_a_new_node(&API_PAGES.map(read).join("\n")).await;
}

#[tokio::test]
async fn the_calls_of_a_checkout_work() {
    run_on_a_new_node(&["docs/start.md", "docs/api/checkouts.md"].map(read).join("\n")).await;
}

/// The README continues after the setup in `docs/start.md`.
#[tokio::test]
async fn the_calls_of_the_first_page_work() {
    let page = read("docs/start.md");
    let start = page.split("\n## ").find(|section| section.starts_with("Setup")).expect("the section");
    run_on_a_new_node(&format!("{start}\n{}", read("README.md"))).await;
}

/// These never end, and so stand in no block of `sh`.
#[tokio::test]
async fn the_commands_that_follow_changes_are_known() {
    let page = read("docs/operations/integrations.md");
    for start in ["earlybirdctl changes --follow", "earlybirdctl kafka"] {
        let line = page.lines().find(|line| line.starts_with(start)).expect("the command");
        let block = format!("\n```sh\necho now > cursor\ntickets() {{ :; }}\n{line}\n```");
        assert_known(&commands(&block).await[0]).await;
    }
}

#[test]
fn each_method_says_what_its_answer_promises() {
    let pool = DescriptorPool::decode(FILE_DESCRIPTOR_SET).expect("the API's description");
    let option = pool.get_extension_by_name("earlybird.v1.rules").expect("the option");
    let mut methods = 0;
    for service in pool.services() {
        for method in service.methods() {
            let rules = method.options().get_extension(&option).into_owned();
            let rules = rules.as_message().expect("a message");
            assert!(rules.has_field_by_name("guarantee"), "{}", method.full_name());
            methods += 1;
        }
    }
    assert!(methods > 40, "{methods}");
}

#[test]
fn the_api_page_knows_the_reasons_of_errors() {
    let page = read("docs/api/errors-and-retries.md");
    let section =
        |title: &str| page.split("\n## ").find(|section| section.starts_with(title)).expect("the section");
    let tables = [section("Safe retries"), section("Error reasons")].join("\n");
    let reasons = tables.lines().filter_map(|line| line.strip_prefix("| `")?.split(" |").next());
    let names: Vec<&str> =
        reasons.flat_map(|names| names.split(['`', ',', ' '])).filter(|name| !name.is_empty()).collect();
    assert!(names.len() > 20, "{names:?}");
    for name in names {
        assert!(Reason::from_str_name(name).is_some(), "{name}");
    }
}

/// A page, by its path in the repository.
pub(crate) fn read(page: &str) -> String {
    std::fs::read_to_string(repository().join(page)).expect("the page")
}

fn repository() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// The commands in the blocks of a page that are marked as `sh`: program and arguments.
pub(crate) async fn commands(page: &str) -> Vec<Vec<String>> {
    let blocks = page.split("\n```sh\n").skip(1).map(|block| block.split("\n```").next().unwrap_or(block));
    let script: Vec<&str> = [PRELUDE].into_iter().chain(blocks).chain(["wait"]).collect();
    // Pages may write files, which are not to stay in the repository.
    let folder = tempfile::tempdir().expect("a folder");
    std::os::unix::fs::symlink(repository().join("venues"), folder.path().join("venues")).expect("a link");
    let written = folder.path().join("commands");
    let shell = Command::new("bash")
        .args(["-c", &script.join("\n")])
        .current_dir(&folder)
        .env("COMMANDS", &written)
        .output();
    let output = shell.await.expect("bash");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let written = std::fs::read_to_string(written).expect("what was written down");
    let words = |command: &str| command.split_terminator('\x1f').map(str::to_owned).collect();
    written.split_terminator('\x1e').map(words).collect()
}

/// Asserts that a program of the workspace knows these flags, without doing what they ask for.
pub(crate) async fn assert_known(command: &[String]) {
    let (program, arguments) = command.split_first().expect("a program");
    let output = workspace_program(program).args(arguments).arg("--help").output().await.expect("it starts");
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
}

async fn run_on_a_new_node(page: &str) {
    let provider = provider(1.0).await;
    let server = Server::start_with(Options::default().paying_through(&provider)).await;
    let commands = commands(page).await;
    assert!(commands.len() > 5, "{commands:?}");
    for command in &commands {
        let words: Vec<&str> = command.iter().map(String::as_str).collect();
        match words[..] {
            ["curl", "-sS", "--json", json, url] => call(&server, url, json).await,
            ["grpcurl", "-plaintext", "-d", json, _, method] => open_stream(&server, method, json).await,
            ["curl" | "grpcurl", ..] => panic!("another form of call: {command:?}"),
            _ => assert_known(command).await,
        }
    }
}

/// Makes a call, and asserts that it ends as the page says.
async fn call(server: &Server, url: &str, json: &str) {
    let method = url.strip_prefix("localhost:50051/earlybird.v1.").expect("the address of a local node");
    let response = server.post_json(method, json.to_owned()).send().await.expect("a response");
    let is_refused = !response.status().is_success();
    let answer: Value = response.json().await.expect("JSON");
    let expected = REFUSED.iter().find(|(part, _)| json.contains(part)).map(|(_, reason)| *reason);
    let reason = is_refused.then(|| answer["reason"].as_str().unwrap_or_default());
    assert_eq!(reason, expected, "{method} {json}: {answer}");
}

async fn open_stream(server: &Server, method: &str, json: &str) {
    let pool = DescriptorPool::decode(FILE_DESCRIPTOR_SET).expect("the API's description");
    let (service, name) = method.split_once('/').expect("a service and a method");
    let service = pool.get_service_by_name(service).expect("a service of the API");
    let described = service.methods().find(|found| found.name() == name).expect("a method of it");
    let message =
        DynamicMessage::deserialize(described.input(), &mut serde_json::Deserializer::from_str(json));
    let message = message.unwrap_or_else(|error| panic!("{method} {json}: {error}"));
    let called = server.call(method, &message.encode_to_vec(), None).await;
    let refused = if ENDLESS.contains(&method) { called.refusal() } else { called.messages().await.err() };
    assert_eq!(refused, None, "{method} {json}");
}
