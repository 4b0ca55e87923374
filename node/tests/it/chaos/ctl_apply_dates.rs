//! An edited sale file and the dates that are on sale: no seat is sold twice, and no newer change is undone.

use std::process::Stdio;

use earlybird_proto::v1;
use earlybird_proto::v1::admin_client::AdminClient;
use prost_types::FieldMask;
use tokio::io::AsyncWriteExt as _;
use uuid::Uuid;

use super::ctl_office::{CREATED, FAR_DATES, Office, UNCHANGED};
use super::eventually;
use crate::support::workspace_program;

const PREMIERE: &str = "carmen-20990501-1930";
const ONE_UPDATED: &str = "Applied; updated 1 performance; unchanged: 1 venue, 2 performances, 1 show.";
const LATER: (&str, &str) = ("2099-05-01 19:30", "2099-05-01 20:00");

fn edit<'e>(edits: &[(&'e str, &'e str)]) -> Vec<(&'e str, &'e str)> {
    [&FAR_DATES, edits].concat()
}

async fn open_sale() -> Office {
    let office = Office::open().await;
    office.succeed(&FAR_DATES, "--yes", CREATED).await;
    office
}

#[tokio::test]
async fn new_time_in_a_list_of_dates_is_refused_until_the_file_says_that_the_date_moves() {
    let office = open_sale().await;
    let line = format!("{{ id = \"{PREMIERE}\", start_time = 2099-05-01 20:00 }}");
    office.refuse(&edit(&[LATER]), 1, &[("2027-05-01 19:30", &line)]).await;
    office.succeed(&edit(&[(LATER.0, &line)]), "--yes", ONE_UPDATED).await;
    office.succeed(&edit(&[LATER]), "--yes", UNCHANGED).await;
    assert_eq!(office.count_dates().await, 3);
}

#[tokio::test]
async fn terminal_offers_the_move() {
    let office = open_sale().await;
    let mut terminal = tokio::process::Command::new("python3")
        .args(["-c", "import pty, sys; pty.spawn(sys.argv[1:])"])
        .arg(workspace_program("earlybirdctl").as_std().get_program())
        .args([
            "--endpoint",
            &office.endpoint(),
            "apply",
            &office.write_example("sale.toml", &edit(&[LATER])),
        ])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("it starts");
    let mut keys = terminal.stdin.take().expect("a pipe");
    keys.write_all(b"y\ny\n").await.expect("it reads");
    let shown = String::from_utf8(terminal.wait_with_output().await.expect("it ends").stdout).expect("text");
    assert!(shown.contains("Move these dates?") && shown.contains(ONE_UPDATED), "{shown}");
    office.succeed(&edit(&[LATER]), "--yes", UNCHANGED).await;
}

#[tokio::test]
async fn new_ids_for_a_venue_and_its_dates_do_not_sell_an_evening_twice() {
    let office = open_sale().await;
    let new_venue = ("early-bird-club", "new-club");
    let new_dates = [("id = \"carmen\"\ndates", "id = \"again\"\ndates"), ("carmen-gala", "again-gala")];
    let new_show = ("id = \"carmen\"\ntitle", "id = \"other\"\ntitle");
    for (edits, cause) in [
        (edit(&[new_venue]), "venues/early-bird-club and cannot change"),
        (edit(&[new_venue, new_dates[0], new_dates[1]]), "--keep-omitted-dates"),
        (edit(&[new_show, new_dates[0], new_dates[1]]), "has this hall and start"),
    ] {
        let (code, said) = office.apply(&edits, "--yes").await;
        assert!(code == 1 && said.contains(cause), "{said}");
    }
    assert_eq!((office.count_dates().await, office.list_venues().await.len()), (3, 1));
    let (code, said) =
        office.attempt(&format!("copy {PREMIERE} --to 2099-05-02T14:00 --id twin --yes")).await;
    assert!(code == 1 && said.contains("carmen-20990502-1400"), "{said}");
}

#[tokio::test]
async fn date_that_leaves_the_file_is_named_until_it_is_cancelled() {
    let office = Office::open().await;
    let campaign = "[[campaigns]]\nid = 'spring'\npercent_basis_points = 1\nvalid_days = 9\n\
                    performances = ['carmen']\n[show]";
    let dropped = async |edits: &[(&str, &str)], flags: &str| -> Vec<String> {
        let (code, said) = office.apply(&[&edit(&[("[show]", campaign)]), edits].concat(), flags).await;
        assert_eq!(code, 0, "{said}");
        let names = said.lines().filter_map(|line| {
            line.strip_prefix("warning: performances/")?.split_once(" is not in the file")
        });
        names.map(|(id, _)| id.to_owned()).collect()
    };
    assert_eq!(dropped(&[], "--yes").await, [""; 0]);
    let edits =
        [("14:00", "15:00"), ("2099-05-02 19:30, id = \"carmen-gala", "2099-05-03 19:30, id = \"finale")];
    let both = ["carmen-20990502-1400", "carmen-gala"];
    assert_eq!(dropped(&edits, "--yes --keep-omitted-dates").await, both);
    assert_eq!(dropped(&edits, "--yes").await, both, "without a new date, no flag is needed");
    office.command("cancel carmen-20990502-1400 --reason moved --yes").await;
    assert_eq!(dropped(&edits, "--yes").await, ["carmen-gala"]);
}

#[tokio::test]
async fn old_file_keeps_a_postponement_and_a_newer_price() {
    let office = open_sale().await;
    office.command(&format!("postpone {PREMIERE} --to 2099-06-01T19:30 --reason illness --yes")).await;
    let mut changed = office.performance(PREMIERE).await;
    changed.prices[0].amount_minor = 1_000;
    let request = v1::UpdatePerformanceRequest {
        performance: Some(changed.clone()),
        update_mask: Some(FieldMask { paths: vec!["prices".into()] }),
        request_id: Uuid::new_v4().to_string(),
        ..Default::default()
    };
    AdminClient::new(office.server.channel()).update_performance(request).await.expect("it is changed");

    let title = ("display_name = \"Carmen\"", "display_name = \"Carmen!\"");
    let all_updated = "Applied; updated 3 performances; unchanged: 1 venue, 1 show.";
    let said = office.succeed(&edit(&[title]), "--yes", all_updated).await;
    assert!(
        said.contains("prices: was changed elsewhere") && said.contains("start_time: was changed"),
        "{said}"
    );
    let kept = office.performance(PREMIERE).await;
    assert_eq!((kept.display_name.as_str(), kept.start_time), ("Carmen!", changed.start_time));
    assert_eq!(kept.prices, changed.prices);

    let dearer = edit(&[title, ("90_000", "95_000")]);
    office.refuse(&dearer, 1, &[("prices = [", "pass --overwrite")]).await;
    office.succeed(&dearer, "--yes --overwrite", all_updated).await;
    assert_eq!(office.performance(PREMIERE).await.prices[0].amount_minor, 95_000);
}

#[tokio::test]
async fn move_of_a_sold_date_is_a_postponement_unless_it_is_a_correction() {
    let office = open_sale().await;
    let moved = edit(&[("2099-05-02 19:30", "2099-06-02 19:30")]);
    assert!(!office.apply(&moved, "--dry-run").await.1.contains("warning"));
    office.command("sell carmen-gala --count 2 --cash --yes").await;
    let said = eventually("the dry run counts the buyers", async || {
        Some(office.apply(&moved, "--dry-run").await.1)
            .filter(|said| said.contains("this postpones carmen-gala"))
    })
    .await;
    assert!(said.contains("the buyers of 2 seats of carmen-gala get a mail"), "{said}");
    assert_eq!(
        office.read_table(&moved).await,
        ["performances/carmen-gala|start_time|2099-05-02 19:30|2099-06-02 19:30"]
    );
    office.succeed(&moved, "--yes", ONE_UPDATED).await;

    let corrected = edit(&[("2099-05-02 19:30", "2099-06-02 20:00")]);
    assert!(!office.succeed(&corrected, "--yes --correction", ONE_UPDATED).await.contains("postpones"));
    let former = office.performance("carmen-gala").await.former_starts;
    assert_eq!(
        Vec::from_iter(former.iter().map(|start| start.full_refund_close_time.is_some())),
        [true, false]
    );
}

#[tokio::test]
async fn new_time_zone_needs_a_choice_for_dates_outside_the_file() {
    let office = open_sale().await;
    let venue = office.write("venue.toml", "[venue]\nid = 'early-bird-club'\ntime_zone = 'Asia/Shanghai'\n");
    let apply = format!("apply {} --yes", venue.display());
    let (code, said) = office.attempt(&apply).await;
    assert!(code == 1 && said.contains("venue.toml:3: ") && said.contains("--zone-change"), "{said}");
    let before = office.performance(PREMIERE).await.start_time.unwrap().seconds;
    let (_, said) = office.attempt(&format!("{apply} --zone-change keep-local-times")).await;
    assert!(said.ends_with("Applied; updated 1 venue, 3 performances.\n"), "{said}");
    assert_eq!(office.performance(PREMIERE).await.start_time.unwrap().seconds, before + 3_600);
}

#[tokio::test]
async fn several_files_are_checked_together_before_the_first_is_applied() {
    let office = Office::open().await;
    let first = office.write_example("first.toml", &FAR_DATES);
    let own_ids = [("\"carmen\"", "\"tosca\""), ("\"carmen\"", "\"tosca\""), ("carmen-gala", "tosca-gala")];
    let other_days = [("2099-05", "2099-07"); 3];
    let apply = async |edits: &[(&str, &str)], flags: &str| {
        office
            .attempt(&format!("apply {first} {} {flags}", office.write_example("second.toml", &edit(edits))))
            .await
    };
    for (edits, cause) in [
        (vec![], "performances/carmen-gala is in"),
        (own_ids.to_vec(), "first.toml has this hall and start"),
        ([&own_ids[1..], &other_days[..]].concat(), "--keep-omitted-dates"),
        ([&own_ids[..], &other_days, &[("\"R\"", "\"Q\"")]].concat(), "unknown category"),
    ] {
        let (code, said) = apply(&edits, "--yes").await;
        assert!(code == 1 && said.contains(cause), "{cause}: {said}");
        assert_eq!(office.list_venues().await, []);
    }
    let without_plan = [("seating_plan = \"club.json\"", "")];
    let (code, said) = apply(&[&own_ids[..], &other_days, &without_plan].concat(), "--yes").await;
    assert_eq!(code, 0, "{said}");
    assert!(
        said.ends_with("second.toml: Applied; created 3 performances, 1 show; unchanged: 1 venue.\n"),
        "{said}"
    );
    assert_eq!(office.count_dates().await, 6);
}

#[tokio::test]
async fn two_runs_at_once_take_turns() {
    let office = open_sale().await;
    let price = office.write_example("price.toml", &edit(&[("90_000", "95_000")]));
    let hall = office.write("hall.toml", "[venue]\nid = 'early-bird-club'\naddress = '1 Quay Street'\n");
    let lines = [price, hall.display().to_string()].map(|file| format!("apply {file} --yes"));
    let (one, other) = tokio::join!(office.attempt(&lines[0]), office.attempt(&lines[1]));
    assert_eq!((one.0, other.0), (0, 0), "{one:?} {other:?}");
    assert_eq!(office.performance(PREMIERE).await.prices[0].amount_minor, 95_000);
    assert_eq!(office.list_venues().await[0].address, "1 Quay Street");
}
