//! What a sale file gets without asking for it, what it may not ask for, and the samples that come with earlybird.

use serde_json::json;

use super::ctl_office::{CREATED, FAR_DATES, Office, UNCHANGED};

const CODES: &str =
    "[[campaigns]]\nid = 'half'\npromo_code = 'HALF'\npercent_basis_points = 5_000\nvalid_days = 9
    [[access_codes]]\nid = 'fans'\ngrade = 'fan'\ncodes = ['FAN-1']\n[show]";
const BALLOT: &str = "[[ballots]]\nid = 'fans'\nallotment = 'fans'\nclose_time = 2099-04-01 12:00\n[show]";
const ALLOTMENT: &str = "[defaults]\nallotments = [{ id = 'fans', seats = ['Stalls/A/1-4'] }]";
const SIGN_IN: (&str, &str) = ("[defaults]", "[defaults]\nsign_in_required = true");

fn edit<'e>(edits: &[(&'e str, &'e str)]) -> Vec<(&'e str, &'e str)> {
    [&FAR_DATES, edits].concat()
}

async fn assert_refused(office: &Office, edits: &[(&str, &str)], cause: &str) {
    let (code, said) = office.apply(&edit(edits), "--yes").await;
    assert!(code == 1 && said.contains(cause), "{cause}: {said}");
}

#[tokio::test]
async fn codes_of_a_file_work_for_its_show_alone() {
    let office = Office::open().await;
    let with_codes = edit(&[("[show]", CODES)]);
    let rows = office.read_table(&with_codes).await;
    assert!(rows.iter().any(|row| row == "campaigns/half|show||shows/carmen"), "{rows:#?}");
    assert!(rows.iter().any(|row| row.contains("FAN-1") && row.contains("for shows/carmen")), "{rows:#?}");
    assert_eq!(office.apply(&with_codes, "--yes").await.0, 0);
    let ids = [("\"carmen\"", "\"tosca\""), ("\"carmen\"", "\"tosca\""), ("carmen-gala", "tosca-gala")];
    let (code, said) = office.apply(&edit(&[ids, [("2099-05", "2099-07"); 3]].concat()), "--yes").await;
    assert_eq!(code, 0, "{said}");

    let sell = "--count 1 --category S --cash --promo-code HALF --yes";
    assert_eq!(office.command(&format!("sell carmen-20990501-1930 {sell}")).await["amount_minor"], 25_000);
    assert_eq!(office.attempt(&format!("sell tosca-gala {sell}")).await.0, 1);
    for (date, is_open) in [("carmen-gala", true), ("tosca-gala", false)] {
        let request =
            json!({"performance": format!("performances/{date}"), "buyer_id": "ann", "code": "FAN-1"});
        let answer =
            office.server.post_json("AccessCodes/RedeemAccessCode", request.to_string()).send().await;
        assert_eq!(answer.unwrap().status().is_success(), is_open, "{date}");
    }
}

#[tokio::test]
async fn late_ballot_and_ambiguous_code_are_refused() {
    let office = Office::open().await;
    let ballot = [("[show]", BALLOT), ("[defaults]", ALLOTMENT), SIGN_IN];
    assert_refused(
        &office,
        &[&ballot[..], &[("2099-04-01", "2099-05-16")]].concat(),
        "sale.toml:9: close_time",
    )
    .await;
    assert_refused(&office, &[("[show]", CODES), ("'FAN-1'", "'half'")], "promo_code").await;
    assert_eq!(office.list_venues().await, []);

    assert_eq!(office.apply(&edit(&ballot), "--yes").await.0, 0);
    assert_refused(&office, &[("[defaults]", "[defaults]\nallotments = []")], "has no allotment").await;
    let (code, said) = office.attempt("copy carmen-gala --to 2099-06-01T19:30 --yes").await;
    assert!(code == 0 && said.contains("the copy is in no ballot"), "{said}");
}

#[tokio::test]
async fn room_and_ballot_need_a_word_on_sign_in_and_a_room_gets_a_draw() {
    let office = Office::open().await;
    let room = [
        ("[show]", "[[waiting_rooms]]\nid = 'queue'\n[show]"),
        ("[defaults]", "[defaults]\nwaiting_room = 'queue'"),
        ("2020-04-01", "2099-04-01"),
    ];
    let advice = "Add sign_in_required = true to [defaults]";
    assert_refused(&office, &room, advice).await;
    assert_refused(&office, &[("[show]", BALLOT), ("[defaults]", ALLOTMENT)], advice).await;
    assert_eq!(office.apply(&edit(&[&room[..], &[SIGN_IN]].concat()), "--yes").await.0, 0);
    assert_eq!(office.command("waiting-rooms list").await[0]["draw_time"], "2099-04-01T01:00:00Z");
}

#[tokio::test]
async fn address_and_seat_notes_are_applied_once() {
    let office = Office::open().await;
    let notes = "[defaults]\nseat_notes = [{ text = 'Behind a pillar', seats = ['Stalls/A/1-2'] }]";
    let edits = [("[venue]", "[venue]\naddress = '1 Quay Street'"), ("[defaults]", notes)];
    let (rows, row) =
        (office.read_table(&edits).await, "|seat_notes Behind a pillar seats||2 (Stalls, row A: 1-2)");
    assert!(rows.iter().any(|shown| shown.ends_with(row)), "{rows:#?}");
    office.succeed(&edits, "--yes", CREATED).await;
    office.succeed(&edits, "--yes", UNCHANGED).await;
    assert_eq!(office.performance("carmen-gala").await.seat_notes[0].seats, [0, 1]);
    assert_eq!(office.list_venues().await[0].address, "1 Quay Street");
}

#[tokio::test]
async fn sample_of_a_live_shop_gets_the_time_zone_of_the_seller() {
    let office = Office::open().await;
    let folder = office.folder.path().display().to_string();
    office.command(&format!("init {folder} --live")).await;
    let apply = format!("apply {folder}/sale.toml --yes");
    let (code, said) = office.attempt(&apply).await;
    assert!(code == 2 && said.contains("earlybirdctl seller --time-zone"), "{said}");

    office.command("seller --time-zone Pacific/Honolulu").await;
    office.command(&apply).await;
    assert_eq!(office.list_venues().await[0].time_zone, "Pacific/Honolulu");
    let start = office.performance("opening-night").await.start_time.unwrap();
    assert!(start.to_string().ends_with("T05:30:00Z"), "19:30 there, but it is {start}");
    office.command("seller --time-zone Europe/London").await;
    assert_eq!(office.command(&apply).await, json!([]), "an existing venue keeps its zone");
}

#[tokio::test]
async fn every_sample_applies_once() {
    let office = Office::open().await;
    let folder = office.folder.path().display().to_string();
    office.command(&format!("init {folder}")).await;
    let sample = std::fs::read_to_string(format!("{folder}/sale.toml")).unwrap();
    // Its optional keys and tables are comments. The poster is not among its files.
    let is_key = |line: &&str| {
        line.starts_with("[[") || line.split(' ').nth(1) == Some("=") && !line.contains("poster")
    };
    let lines = sample.lines().map(|line| line.strip_prefix("# ").filter(is_key).unwrap_or(line));
    office.write("sale.toml", &Vec::from_iter(lines).join("\n"));

    let apply = format!(
        "apply {folder}/sale.toml venues/carmen.toml venues/pop-concert.toml venues/theatre.toml --yes"
    );
    let (code, said) = office.attempt(&apply).await;
    assert!(
        code == 0 && said.contains("1 waiting room, 1 performance, 1 show, 1 code set, 1 campaign."),
        "{said}"
    );
    assert_eq!(office.command(&apply).await, json!([]));
}
