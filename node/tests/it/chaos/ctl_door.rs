//! `earlybirdctl` at the door: scanners, scans, conflicts, tickets and keys.

use serde_json::{Value, json};
use uuid::Uuid;

use super::ctl::{run, told};
use super::eventually;
use crate::pages;
use crate::support::{Options, Server};

const SALE: &str = r#"
[venue]
id = "club"
time_zone = "Asia/Seoul"
seating_plan = 'PLAN'
standing_areas = [{ zone = "Floor", category = "Standing", capacity = 200 }]

[defaults]
display_name = "Carmen"
currency_code = "KRW"
prices = [
    { category = "VIP", amount_minor = 50000 }, { category = "R", amount_minor = 50000 },
    { category = "S", amount_minor = 50000 }, { category = "A", amount_minor = 50000 },
    { category = "Standing", amount_minor = 20000 },
]
phases = [{ kind = "GENERAL", open_time = 2020-01-01 10:00, close_time = "start" }]
reveal_before_start = "3h"

[[performances]]
id = "carmen"
dates = [{ id = "carmen", start_time = 2099-05-01 19:30 }, { id = "tosca", start_time = 2099-05-02 19:30 }]
"#;

/// A node on which Ann has bought Stalls/B/1-4 of `carmen`.
struct Entrance {
    server: Server,
    endpoint: String,
}

impl Entrance {
    async fn open() -> Self {
        let options = Options::default()
            .with("EARLYBIRD_BROWSERS__LISTEN", "127.0.0.1:0")
            .with("EARLYBIRD_BROWSERS__PUBLIC_URL", "https://door.example");
        let server = Server::start_with(options).await;
        let entrance = Self { endpoint: format!("http://{}", server.grpc()), server };
        entrance.apply(SALE).await;
        entrance.json("sell carmen --seat Stalls/B/1-4 --buyer ann --cash").await;
        entrance
    }

    async fn apply(&self, sale: &str) -> Value {
        let (file, plan) =
            (self.server.file("sale.toml"), concat!(env!("CARGO_MANIFEST_DIR"), "/../venues/club.json"));
        std::fs::write(&file, sale.replace("PLAN", plan)).expect("a file");
        self.json(&format!("apply {}", file.display())).await
    }

    async fn json(&self, line: &str) -> Value {
        told(&self.endpoint, &Vec::from_iter(line.split(' ').chain(["--yes"]))).await
    }

    async fn column(&self, line: &str, field: &str) -> Value {
        self.json(line).await.as_array().expect("rows").iter().map(|row| row[field].clone()).collect()
    }

    async fn assert_says(&self, line: &str, code: i32, expected: &str) {
        let output = run(&self.endpoint, &Vec::from_iter(line.split(' ').chain(["--yes"]))).await;
        let said = String::from_utf8([output.stdout, output.stderr].concat()).expect("text");
        assert!(
            output.status.code() == Some(code) && said.contains(expected),
            "{line}: {}: {said}",
            output.status
        );
    }

    async fn read_codes(&self, parent: &str) -> Vec<String> {
        serde_json::from_value(self.column(&format!("tickets list {parent} --codes"), "code").await)
            .expect("codes")
    }

    /// Uploads a code that the scanner has admitted offline.
    async fn upload(&self, scanner: &Value, code: &str) {
        let scan = json!({"id": Uuid::new_v4().to_string(), "code": code, "offline_verdict": "VALID"});
        let body = json!({"performance": "performances/carmen", "scans": [scan]});
        let request = self.server.post_json("CheckIns/CheckIn", body.to_string());
        let response =
            request.bearer_auth(scanner["token"].as_str().expect("a token")).send().await.expect("an answer");
        assert!(response.status().is_success(), "{:?}", response.text().await);
    }
}

#[tokio::test]
async fn ticket_enters_once_and_again_after_an_exit_or_an_undo() {
    let door = Entrance::open().await;
    let by_code = format!("carmen --code {}", door.read_codes("carmen/1").await[0].to_lowercase());
    for (line, code, expected) in [
        ("door undo carmen --seat B/1".to_owned(), 1, "no entry or exit to undo"),
        ("door exit carmen --seat B/1".to_owned(), 1, "not inside"),
        (format!("door check-in {by_code}"), 0, "valid"),
        ("door check-in carmen --seat B/1-2".to_owned(), 1, "refused 1 of 2 tickets"),
        (format!("door exit {by_code}"), 0, "valid"),
        ("door status carmen".to_owned(), 0, "tickets: 4, inside: 1, exited: 1, not entered: 2"),
        ("door check-in carmen --seat B/1".to_owned(), 0, "by hand"),
        (format!("door undo {by_code}"), 0, "undone"),
        (format!("door check-in {by_code}"), 0, "valid"),
        ("door undo carmen --seat B/2".to_owned(), 0, "undone"),
    ] {
        door.assert_says(&line, code, expected).await;
    }
    let last = &door.json("door scans carmen --seat B/1 --limit 1").await[0];
    door.json(&format!("door undo carmen --scan {}", last["id"].as_str().expect("an id"))).await;
    assert_eq!(door.json("door status carmen").await["inside"], 0);

    let history = door.column("history carmen --row B --seat 2", "type").await;
    assert!(
        history.as_array().expect("types").ends_with(&[json!("CHECKED_IN"), json!("CHECK_IN_UNDONE")]),
        "{history}"
    );
    door.assert_says("history carmen --row B --seat 1", 0, "already inside; by hand").await;
    let feed = run(&door.endpoint, &["changes", "carmen", "--type", "checked-out"]).await;
    let change: Value = serde_json::from_slice(&feed.stdout).expect("one change");
    assert_eq!([&change["type"], &change["scan"]["direction"]], ["CHECKED_OUT", "EXIT"]);
}

#[tokio::test]
async fn bad_input_names_its_cause() {
    let door = Entrance::open().await;
    door.json("sell tosca --seat B/1 --cash").await;
    let (codes, other) = (door.read_codes("carmen").await, door.read_codes("tosca").await);
    door.json("refund carmen/1 --seat B/2").await;
    let reissued = door.json("tickets reissue carmen --seat B/3").await;
    let new_code = reissued[0]["code"].as_str().expect("a code");
    for (line, code, expected) in [
        ("door check-in carmen --code -hello".to_owned(), 1, "not a ticket"),
        (format!("door check-in carmen --code {}", other[0]), 1, "other performance"),
        (format!("door check-in carmen --code {}", codes[1]), 1, "void"),
        (format!("door check-in carmen --code {}", codes[2]), 1, "void"),
        (format!("door check-in carmen --code {new_code}"), 0, "valid"),
        (format!("door undo carmen --code {}", codes[2]), 1, "no valid ticket of carmen has this code"),
        ("door undo carmen --code é".to_owned(), 1, "no valid ticket of carmen has this code"),
        ("door undo carmen --seat B/1-2".to_owned(), 2, "takes one seat"),
        ("door check-in carmen --seat D/1".to_owned(), 1, "the seat has no valid ticket"),
        ("door check-in carmen --seat Z/9".to_owned(), 1, "the venue has no seat Z/9"),
        ("door check-in carmen --seat Floor/1-200 --seat B/1".to_owned(), 2, "at most 200"),
        ("door check-in carmen".to_owned(), 2, "--seat"),
        ("door status carmn".to_owned(), 1, "did you mean carmen?"),
        ("door pair carmen --name North --zone Flor".to_owned(), 1, "did you mean Floor?"),
        ("door pair carmen --name North --ttl 32days".to_owned(), 1, "ttl"),
        ("door revoke carmen 9".to_owned(), 1, "SCANNER_NOT_FOUND"),
        ("tickets reissue carmen --seat B/2".to_owned(), 1, "B/2 has no valid ticket"),
        ("tickets list carmen/9".to_owned(), 1, "ORDER_NOT_FOUND"),
        ("tickets rotate-key --start-after 1s".to_owned(), 1, "start_after"),
    ] {
        door.assert_says(&line, code, expected).await;
    }
}

#[tokio::test]
async fn offline_scans_of_paired_and_revoked_scanners_are_listed_as_conflicts() {
    let door = Entrance::open().await;
    let codes = door.read_codes("carmen").await;
    let north = door.json("door pair carmen --name North --zone stalls").await;
    let south = door.json("door pair carmen --name South").await;
    let link = north["pairing_link"].as_str().expect("a link");
    assert!(link.starts_with("https://door.example/scanner/#performance=carmen&token="), "{link}");
    door.upload(&north, &codes[0]).await;
    door.upload(&south, &codes[0]).await;
    door.json("door revoke carmen 2").await;
    door.upload(&south, &codes[1]).await;

    assert_eq!(
        door.column("door conflicts carmen", "conflict").await,
        json!(["REVOKED_SCANNER", "DOUBLE_ENTRY"])
    );
    door.assert_says("door conflicts carmen --seat B/1", 0, "by scanner 1 (North)").await;
    let status = door.json("door status carmen").await;
    assert_eq!([&status["inside"], &status["scans"], &status["conflicts"]], [1, 3, 2]);
    assert_eq!(status["people_inside"], 3);
    let [north, south] = [0, 1].map(|index| &status["scanners"][index]);
    assert_eq!(
        (&north["zones"], &north["state"], &south["state"]),
        (&json!(["Stalls"]), &json!("ACTIVE"), &json!("REVOKED"))
    );
    assert_ne!(north["contact_time"], "");
}

#[tokio::test]
async fn pairing_lasts_until_after_its_date_and_serves_the_next_dates_of_a_show() {
    let door = Entrance::open().await;
    for warning in ["and carmen starts at 2099-05-01 19:30 KST", "Safari deletes the pairing"] {
        door.assert_says("door pair carmen --name Early --ttl 31days", 0, warning).await;
    }
    let lasting = door.json("door pair carmen --name Early").await;
    assert!(lasting["expire_time"].as_str().is_some_and(|end| end.starts_with("2099-05-02")), "{lasting}");
    let day =
        |days: i64| (jiff::Timestamp::now() + jiff::SignedDuration::from_hours(24 * days)).strftime("%F");
    let dates = [("past", -3, 19), ("evening", 2, 19), ("matinee", 2, 14), ("later", 20, 19)]
        .map(|(id, days, hour)| format!("{{ id = \"{id}\", start_time = {} {hour}:00 }}", day(days)));
    let (head, _) = SALE.split_once("[[performances]]").expect("a section");
    let show = "[show]\nid = \"aida\"\ntitle = \"Aida\"\n";
    door.apply(&format!("{head}{show}[[performances]]\nid = \"aida\"\ndates = [{}]", dates.join(", "))).await;

    door.assert_says(
        "door pair shows/aida --name North --ttl 1h",
        1,
        "matinee, the next date of shows/aida, is more than 1h",
    )
    .await;
    door.assert_says("door pair shows/aida --name South --ttl 5days", 0, "from later on are more than 5days")
        .await;
    let paired = door.json("door pair shows/aida --name North --ttl 5days --zone stalls").await;
    let [first, second] = [0, 1].map(|index| paired["scanners"][index]["token"].as_str().expect("a token"));
    let link = format!(
        "https://door.example/scanner/#performance=matinee&token={first}&performance=evening&token={second}"
    );
    assert_eq!(paired["pairing_link"], link);

    door.assert_says("door revoke shows/aida 2", 2, "use --name").await;
    door.assert_says("door revoke shows/aida --name West", 1, "is named West").await;
    assert_eq!(
        door.column("door revoke shows/aida --name North", "state").await,
        json!(["REVOKED", "REVOKED"])
    );
    assert_eq!(door.json("door status evening").await["scanners"][0]["state"], "ACTIVE");
}

#[tokio::test]
async fn door_list_has_each_valid_ticket_as_text() {
    let door = Entrance::open().await;
    door.json("sell carmen --count 1 --zone Floor --buyer =1+1 --card --reference @김").await;
    door.json("refund carmen/1 --seat B/2 --seat B/3 --seat B/4").await;
    door.json("door check-in carmen --seat Floor/1").await;
    let csv = String::from_utf8(run(&door.endpoint, &["door", "list", "carmen"]).await.stdout).expect("text");
    let expected = [
        "\u{feff}seat,ticket type,order,buyer,reference,presence,name,booking reference",
        r#""Stalls, row B, seat 1","","carmen/1","ann","","not entered","","JZDD-1"#,
        r#""Floor, entry 1","","carmen/2","'=1+1","'@김","inside","","JZDD-2"#,
    ];
    // The last part of a booking reference is random.
    let lines = csv.lines().map(|line| line.rsplit_once('-').map_or(line, |(start, _)| start));
    assert_eq!(Vec::from_iter(lines), expected);
    assert_eq!(door.column("tickets list carmen --buyer ann", "code").await, json!([""]));
}

#[tokio::test]
async fn rotation_keeps_the_codes() {
    let door = Entrance::open().await;
    let codes = door.read_codes("carmen").await;
    assert_eq!(door.column("tickets rotate-key --start-after 10s", "number").await, json!([2]));
    let has_both = async || (door.column("tickets keys", "number").await == json!([1, 2])).then_some(());
    eventually("both keys are listed", has_both).await;
    assert_eq!(door.read_codes("carmen").await, codes);
}

#[tokio::test]
async fn sale_file_sets_and_changes_the_reveal_time() {
    let door = Entrance::open().await;
    assert_eq!(door.apply(SALE).await, json!([]));
    let edited = SALE.replace("\"3h\"", "\"2days\"");
    let change = &door.apply(&edited).await[0];
    assert_eq!(
        [&change["field"], &change["before"], &change["after"]],
        ["reveal_before_start", "3h", "2days"]
    );
    assert_eq!(door.apply(&edited).await, json!([]));
}

#[tokio::test]
async fn the_commands_of_the_door_page_work() {
    let door = Entrance::open().await;
    let commands = pages::commands(&pages::read("docs/operations/door.md")).await;
    assert!(commands.len() > 10, "{commands:?}");
    for command in commands {
        told(&door.endpoint, &Vec::from_iter(command[1..].iter().map(String::as_str).chain(["--yes"]))).await;
    }
}
