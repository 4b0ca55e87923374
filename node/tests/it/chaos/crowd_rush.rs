//! `rush crowd` against a real node, and `rush rehearse` on its own.

use std::process::Output;

use serde_json::Value;
use tempfile::TempDir;

use super::server::Site;
use crate::support::workspace_program;

const SALE: &str = r#"
[venue]
id = "barn"
time_zone = "UTC"
seating_plan = "barn.csv"
standing_areas = [{ zone = "Floor", category = "Standing", capacity = 20 }]

[[performances]]
id = "gala"
display_name = "Gala"
start_time = 2099-05-01 19:30
currency_code = "KRW"
prices = [{ category = "A", amount_minor = 50_000 }, { category = "Standing", amount_minor = 30_000 }]
phases = [{ kind = "GENERAL", open_time = 2099-04-01 10:00, close_time = "start" }]
limits = { seats_per_buyer_max = 1 }
allotments = [{ id = "house", seats = [{ zone = "Floor", numbers = "1-5" }] }]
"#;
const SHORT_RUN: [&str; 6] = ["--compress", "50", "--until", "3m", "--json", "figures.json"];

async fn run_rush(folder: &TempDir, arguments: &[&str]) -> Output {
    let mut rush = workspace_program("rush");
    // The temporary node and `earlybirdctl` would fail if they read the operator's settings.
    rush.env("EARLYBIRD_TOKEN_FILE", "missing").env("EARLYBIRD_SHARD__TICK", "never");
    rush.current_dir(folder).args(arguments).args(SHORT_RUN).output().await.expect("it starts")
}

async fn rehearse(folder: &TempDir, sale: &str, arguments: &[&str]) -> Output {
    let seats: String =
        (0..30).map(|seat| format!("Stalls,{},{},A\n", seat / 10 + 1, seat % 10 + 1)).collect();
    std::fs::write(folder.path().join("barn.csv"), format!("zone,row,seat,category\n{seats}"))
        .expect("a file");
    std::fs::write(folder.path().join("sale.toml"), sale).expect("a file");
    run_rush(folder, &[&["rehearse", "sale.toml"], arguments].concat()).await
}

/// Asserts that the run found no violation, and returns its text and its figures.
fn read_results(folder: &TempDir, output: &Output) -> (String, Value) {
    let shown = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(output.status.success(), "{shown}{}", String::from_utf8_lossy(&output.stderr));
    let json = std::fs::read(folder.path().join("figures.json")).expect("the figures");
    (shown, serde_json::from_slice(&json).expect("JSON"))
}

fn count(sale: &Value, name: &str) -> u64 {
    sale[name].as_u64().expect("a count")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_room_spares_most_of_a_crowd_the_empty_seat_map() {
    let (site, folder) = (Site::on_sqlite(), TempDir::new().expect("a folder"));
    let _server = site.start().await;
    let arguments = ["crowd", "--endpoint", &site.endpoint(), "--seats", "500", "--buyers", "3000"];
    let (shown, figures) = read_results(&folder, &run_rush(&folder, &arguments).await);
    let (with, without) = (&figures["with_room"], &figures["without_room"]);
    assert!(count(with, "holds") > 0 && count(with, "unadmitted_refused") > 0, "{shown}");
    assert!((2_000..2_200).contains(&count(without, "admitted")), "30% do not show up: {shown}");
    assert!(count(with, "found_nothing") * 10 < count(without, "found_nothing"), "{shown}");
}

#[tokio::test]
async fn a_rehearsal_plays_the_hall_and_limits_of_a_future_sale() {
    let folder = TempDir::new().expect("a folder");
    let (shown, figures) = read_results(&folder, &rehearse(&folder, SALE, &["--buyers", "300"]).await);
    assert!(shown.contains("Rehearsal of gala") && shown.contains("has no waiting room"), "{shown}");
    assert_eq!(figures["seats"], 45, "five places are allotted");
    for sale in [&figures["with_room"], &figures["without_room"]] {
        assert!((1..=count(sale, "holds")).contains(&count(sale, "seats_sold")), "one seat each: {shown}");
    }
}

#[tokio::test]
async fn a_rehearsal_keeps_the_cap_of_the_files_room() {
    let folder = TempDir::new().expect("a folder");
    let sale = format!(
        "{SALE}waiting_room = \"gala\"\nsign_in_required = false\n\
         [[waiting_rooms]]\nid = \"gala\"\nadmissions_per_minute_max = 4\n"
    );
    let (shown, figures) = read_results(&folder, &rehearse(&folder, &sale, &["--buyers", "300"]).await);
    assert!(!shown.contains("has no waiting room"), "{shown}");
    assert!((1..=13).contains(&count(&figures["with_room"], "admitted")), "{shown}");
}

#[tokio::test]
async fn a_rehearsal_names_the_fault_in_its_input() {
    let folder = TempDir::new().expect("a folder");
    let outputs = [
        (run_rush(&folder, &["rehearse", "nowhere.toml"]).await, "cannot read nowhere.toml"),
        (rehearse(&folder, &SALE.replace("50_000", "\"dear\""), &[]).await, "sale.toml:13"),
        (rehearse(&folder, SALE, &["--performance", "aida"]).await, "has no \"aida\""),
        (rehearse(&folder, SALE, &["--buyers", "0"]).await, "--buyers: must be from 1"),
        (
            rehearse(&folder, &SALE.replace("seats_per_buyer_max = 1", "hold_ttl = \"30s\""), &[]).await,
            "--compress: at most 30",
        ),
    ];
    for (output, expected) in outputs {
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(2) && said.contains(expected), "{expected}: {said}");
    }
}
