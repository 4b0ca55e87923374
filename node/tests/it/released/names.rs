//! Every command, flag, config key, metric, route and reason that the manual of the last release shows still exists.

use std::collections::BTreeSet;

use reqwest::Method;
use serde_json::json;

use super::calls::{API, buy, call};
use super::stores::ReleasedStore;
use super::{RELEASES, recorded};
use crate::support::{Server, program, workspace_program};

/// Its store has each kind of resource that a route needs.
const NEWEST_RELEASE: &str = RELEASES[RELEASES.len() - 1];

/// The names of one kind in `names.txt`.
fn documented(kind: &str) -> BTreeSet<String> {
    let list = std::fs::read_to_string(recorded("names.txt")).expect("a list");
    let names = list.lines().filter_map(|line| line.strip_prefix(kind)?.strip_prefix(' '));
    let names: BTreeSet<String> = names.map(str::to_owned).collect();
    assert!(!names.is_empty(), "the list has no {kind}");
    names
}

#[track_caller]
fn assert_none_missing(missing: &[String]) {
    assert!(missing.is_empty(), "documented, and missing today:\n{}", missing.join("\n"));
}

#[tokio::test]
async fn commands_flags_and_variables_still_exist() {
    let mut today = BTreeSet::new();
    // The manual may show a flag of a command that has no line of its own.
    let owners = documented("flag").into_iter().chain(documented("variable"));
    let mut commands = documented("command");
    commands.extend(owners.filter_map(|name| Some(name.rsplit_once(' ')?.0.to_owned())));
    for command in commands {
        let words: Vec<&str> = command.split(' ').collect();
        let help =
            workspace_program(words[0]).args(&words[1..]).arg("--help").output().await.expect("it starts");
        if !help.status.success() {
            continue;
        }
        let help = String::from_utf8(help.stdout).expect("text");
        // A description may mention a flag as well, but is indented further.
        let options = help.lines().filter(|line| line.starts_with("  -") || line.starts_with("      --"));
        let flags = options.flat_map(|line| line.split_whitespace().take_while(|word| word.starts_with('-')));
        // A flag with an optional value is written `--flag[=<VALUE>]`.
        let flags = flags.filter_map(|word| word.split('[').next());
        let variables =
            help.split("[env:").skip(1).filter_map(|rest| rest.trim_start().split(['=', ']']).next());
        today.extend(
            flags.chain(variables).map(|name| format!("{command} {}", name.trim_end_matches([',', '.']))),
        );
        today.insert(command);
    }
    let names = ["command", "flag", "variable"].into_iter().flat_map(documented);
    assert_none_missing(&names.filter(|name| !today.contains(name)).collect::<Vec<_>>());
}

/// Whether the node knows a key. It may refuse the value.
async fn is_known_key(key: &str) -> bool {
    let variable = format!("EARLYBIRD_{}", key.to_uppercase().replace('.', "__"));
    let check = program(&["serve", "--check-config"]).env(variable, "x").output().await.expect("it starts");
    !String::from_utf8_lossy(&check.stderr).contains("no such")
}

#[tokio::test]
async fn config_keys_still_exist() {
    let check = program(&["serve", "--check-config"]).output().await.expect("it starts");
    let printed: toml::Value = toml::from_str(&String::from_utf8_lossy(&check.stdout)).expect("TOML");
    let is_printed = |key: &str| key.split('.').try_fold(&printed, |table, part| table.get(part)).is_some();
    let mut missing = Vec::from_iter(documented("config"));
    missing.retain(|key| !is_printed(key));

    assert!(!is_known_key("tls.made_up").await && !is_known_key("made_up.listen").await);
    for key in documented("optional-config") {
        if !is_known_key(&key).await {
            missing.push(key);
        }
    }
    assert_none_missing(&missing);
}

#[tokio::test]
async fn metrics_keep_their_types_and_labels() {
    let store = ReleasedStore::on_sqlite(RELEASES[0]).await;
    let server = Server::start_with(store.options()).await;
    // Some series begin with their first event.
    buy(&server, "performances/gala", "newcomer", 30).await;
    call(&server, "Admin/AuditPerformance", json!({"name": "performances/gala"})).await;

    let (_, metrics) = server.get("/metrics").await;
    let mut today = BTreeSet::new();
    for line in metrics.lines() {
        if let Some(name_and_type) = line.strip_prefix("# TYPE ") {
            today.insert(name_and_type.to_owned());
        } else if let Some((series, labels)) = line.split_once('{') {
            let labels = labels.split(',').filter_map(|label| Some(label.split_once('=')?.0));
            today.extend(labels.map(|label| format!("{series} {label}")));
        }
    }
    let names = ["metric", "label"].into_iter().flat_map(documented);
    assert_none_missing(&names.filter(|name| !today.contains(name)).collect::<Vec<_>>());
}

/// A route answers GET with 200, or names its methods when it refuses DELETE, which no route has.
async fn has_route(url: &str, method: &str) -> bool {
    let client = reqwest::Client::new();
    let refusal = client.request(Method::DELETE, url).send().await.expect("an answer");
    let allowed =
        refusal.headers().get("allow").and_then(|methods| methods.to_str().ok()).unwrap_or_default();
    allowed.contains(method)
        || (method == "GET" && client.get(url).send().await.expect("an answer").status() == 200)
}

#[tokio::test]
async fn routes_are_still_served() {
    let store = ReleasedStore::on_sqlite(NEWEST_RELEASE).await;
    let options = store
        .options()
        .with("EARLYBIRD_CONSOLE__LISTEN", "127.0.0.1:0")
        .with("EARLYBIRD_BROWSERS__LISTEN", "127.0.0.1:0")
        .with("EARLYBIRD_BROWSERS__ORIGINS", r#"["https://shop.example"]"#);
    let server = Server::start_with(options).await;
    let mut missing = Vec::new();
    for route in documented("route") {
        let [port, method, path] = route.split(' ').collect::<Vec<_>>()[..] else { panic!("{route}") };
        let origin = match port {
            "http" => format!("http://{}", server.http()),
            "browsers" => format!("http://{}", server.browsers()),
            "console" => format!("http://{}", server.console()),
            "toss-sim" => store.provider.url(),
            _ => panic!("unknown port in {route}"),
        };
        let path =
            path.replace("{performance}", "gala").replace("{venue}", "club").replace("{room}", "queue");
        if !has_route(&format!("{origin}{path}"), method).await {
            missing.push(route);
        }
    }
    assert_none_missing(&missing);
}

#[test]
fn reasons_keep_their_status_codes() {
    let option = API.get_extension_by_name("earlybird.v1.code").expect("the option of a reason");
    let reasons = API.get_enum_by_name("earlybird.v1.Reason").expect("the reasons");
    let today: BTreeSet<String> = reasons
        .values()
        .map(|reason| {
            format!("{} {}", reason.name(), reason.options().get_extension(&option).as_str().expect("a code"))
        })
        .collect();
    assert_none_missing(&documented("reason").difference(&today).cloned().collect::<Vec<_>>());
}
