//! Ballots through a node, with their messages, their record and `earlybirdctl`.

use std::path::Path;
use std::time::Duration;

use serde_json::{Value, json};

use super::{CARMEN, Theatre, column_of, text_of};
use crate::chaos::beacon::LoopbackBeacon;
use crate::chaos::eventually;
use crate::released::calls::try_call;
use crate::support::{Options, workspace_program};

const BALLOT: &str = "ballots/fans";
const AIDA: &str = "performances/aida";
const SALE_FILE: &str = r#"
[venue]
id = "hall"
time_zone = "Asia/Seoul"

[defaults]
sign_in_required = false
currency_code = "KRW"
prices = [{ category = "Stalls", amount_minor = 50_000 }]
allotments = [{ id = "fans", seats = ["A/1-4"] }]
phases = [{ kind = "GENERAL", open_time = "2020-01-01 10:00", close_time = "2099-01-01 10:00" }]

[[performances]]
id = "carmen"
start_time = "2100-01-01 19:30"

[[performances]]
id = "aida"
display_name = "Aida"
start_time = "2100-01-02 19:30"

[[ballots]]
id = "fans"
display_name = "Fans <first>"
allotment = "fans"
close_time = "2099-01-01 10:00"
"#;

fn choose(performances: &[&str]) -> Value {
    performances.iter().map(|performance| json!({"performance": performance, "category": "stalls"})).collect()
}

impl Theatre {
    /// Carmen and Aida have four seats each in the ballot. `keys` are further ones of its table.
    async fn open_ballot(options: Options, keys: &str) -> Option<Self> {
        let mut theatre =
            Self::open_from(options, &[("BALLOT_URL", "https://tickets.example/ballots/{ballot}")]).await?;
        theatre.inbox.start(&[]).await;
        theatre.write_file("sale.toml", format!("{SALE_FILE}{keys}\n").as_bytes());
        theatre.run_ctl("apply|sale.toml").await;
        Some(theatre)
    }

    fn write_file(&self, name: &str, content: &[u8]) {
        std::fs::write(self.server.file(name), content).expect("the folder takes files");
    }

    async fn apply_for(&self, buyer: &str, seats: u32, performances: &[&str]) -> Value {
        self.update_contact(json!({"buyer_id": buyer, "email": format!("{buyer}@example.com")})).await;
        self.call(
            "Ballots/Apply",
            json!({"ballot": BALLOT, "buyer_id": buyer, "seats": seats, "choices": choose(performances)}),
        )
        .await
    }

    async fn close_ballot(&self) {
        let ballot = json!({"close_time": (jiff::Timestamp::now() + Duration::from_secs(2)).to_string()});
        self.call(
            "Ballots/UpdateBallot",
            json!({"name": BALLOT, "ballot": ballot, "update_mask": "closeTime"}),
        )
        .await;
    }

    async fn wait_for_ballot(&self, is_reached: impl Fn(&Value) -> bool) -> Value {
        eventually("the ballot has gone on", async || {
            Some(self.call("Ballots/GetBallot", json!({"name": BALLOT, "with_payments": true})).await["status"].clone()).filter(&is_reached)
        })
        .await
    }

    async fn read_application(&self, buyer: &str) -> Value {
        self.call("Ballots/GetApplication", json!({"ballot": BALLOT, "buyer_id": buyer})).await
    }

    async fn pay_win(&self, buyer: &str) {
        let claims = async || {
            self.call("Contacts/ListBuyerClaims", json!({"buyer_id": buyer})).await["holds"].get(0).cloned()
        };
        let hold = eventually("the winner is seated", claims).await;
        assert_eq!(hold["ballot"], BALLOT);
        self.pay_with(
            &self.call("Seating/GetHold", json!({"name": hold["name"], "buyer_id": buyer})).await,
            buyer,
        )
        .await;
    }
}

/// The lines that the second implementation prints; none if it refuses the record.
fn verify_in_python(record: &Path) -> Option<String> {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/it/mail/verify_ballot.py");
    let output = std::process::Command::new("python3")
        .args(["-B", script])
        .arg(record)
        .output()
        .expect("Python starts");
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).into_owned())
}

fn assert_same_winners(record: &Path) {
    let text = std::fs::read_to_string(record).expect("it was saved");
    let rounds = earlybird_draw::verify::verify_record(&text).expect("it passes").rounds;
    let wins = (1..).zip(&rounds).flat_map(|(round, played)| {
        played.wins.iter().map(move |win| format!("{round} {} {}\n", win.receipt, win.option))
    });
    assert_eq!(verify_in_python(record), Some(wins.collect()));
}

#[test]
fn both_implementations_pass_the_test_vector_of_the_manual() {
    let vector = include_str!("../../../../docs/api/ballot-record.md")
        .split("```")
        .find_map(|block| block.strip_prefix("text\n"))
        .unwrap();
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, vector).unwrap();
    assert_same_winners(file.path());
    std::fs::write(&file, vector.replace("supply 3 2", "supply 3 3")).unwrap();
    assert_eq!(verify_in_python(file.path()), None);
}

#[tokio::test]
async fn draw_waits_for_the_beacon_and_its_record_passes_both_implementations() {
    let beacon = LoopbackBeacon::start().await;
    let options = beacon
        .list_settings()
        .iter()
        .fold(Options::default(), |options, (key, value)| options.with(&format!("EARLYBIRD_{key}"), value));
    let Some(theatre) = Theatre::open_ballot(options, "rounds = 3\npay_within = \"1s\"").await else {
        return;
    };
    let mut receipt = Value::Null;
    for number in 0..30 {
        receipt = theatre
            .apply_for(
                &format!("fan{number}"),
                1 + number % 2,
                if number % 3 == 0 { &[AIDA, CARMEN] } else { &[CARMEN] },
            )
            .await["receipt"]
            .clone();
    }
    beacon.go_down();
    theatre.close_ballot().await;
    theatre.wait_for_ballot(|status| text_of(&status["obstacle"]).contains("beacon")).await;
    assert_eq!(theatre.refusal_of("Ballots/GetBallotRecord", json!({"name": BALLOT})).await, "DRAW_NOT_DUE");
    let hold = json!({"performance": CARMEN, "buyer_id": "ann", "seats": [0], "allotment": "fans", "box_office": true});
    assert_eq!(theatre.refusal_of("Seating/HoldSeats", hold).await, "ALLOTMENT_CLOSED");
    let count_failures = async || theatre.server.metric("earlybird_ballot_steps_failed_total").await;
    eventually("a failed step", async || (count_failures().await > 0.0).then_some(())).await;
    beacon.come_back();
    let digest = theatre.wait_for_ballot(|status| status["list_digest"] != "").await["list_digest"].clone();
    theatre.run_ctl("ballots|record|fans|list.txt").await;
    theatre.wait_for_ballot(|status| status["state"] == "FINISHED").await;
    theatre.run_ctl("ballots|record|fans|record.txt").await;
    let record = std::fs::read_to_string(theatre.server.file("record.txt")).unwrap();
    assert!(
        record.starts_with(&std::fs::read_to_string(theatre.server.file("list.txt")).unwrap())
            && !record.contains("fan1")
    );
    assert_same_winners(&theatre.server.file("record.txt"));

    theatre.write_file("notepad.txt", format!("\u{feff}{}", record.replace('\n', "\r\n")).as_bytes());
    let verify = format!(
        "verify-ballot|notepad.txt|--public-key|{}|--receipt|{}",
        beacon.public_key(),
        text_of(&receipt)
    );
    theatre
        .assert_prints(
            &verify,
            &["Applications: 30", "Winners in round 3", text_of(&digest), "Its place in the draw"],
        )
        .await;
    theatre.write_file("changed.txt", record.replacen("supply 4 4", "supply 4 5", 1).as_bytes());
    for (file, cause) in [("changed.txt", "the file was changed"), ("record.txt", "another beacon")] {
        let output = workspace_program("earlybirdctl")
            .arg("verify-ballot")
            .arg(theatre.server.file(file))
            .output()
            .await
            .unwrap();
        assert!(
            output.status.code() == Some(1) && String::from_utf8_lossy(&output.stderr).contains(cause),
            "{output:?}"
        );
    }
    theatre.call("Seating/HoldSeats", json!({"performance": CARMEN, "buyer_id": "ann", "seats": [0]})).await;
    theatre.assert_clean().await;
}

#[tokio::test]
async fn application_is_checked_changed_and_withdrawn_until_the_close() {
    let Some(theatre) = Theatre::open_ballot(Options::default(), "seats_max = 4\ngrades = [\"VIP\"]").await
    else {
        return;
    };
    assert!(!theatre.run_ctl("apply|sale.toml").await.contains("ballots/"));
    let request = |seats: u32, choices: Value| json!({"ballot": BALLOT, "buyer_id": "ann", "grade": "vip", "seats": seats, "choices": choices});
    for (wrong, field) in [
        (request(5, choose(&[CARMEN])), "seats"),
        (request(1, choose(&[])), "choices"),
        (request(1, choose(&[CARMEN, CARMEN])), "choices[1]"),
        (request(1, choose(&["performances/tosca"])), "choices[0].performance"),
        (
            request(1, json!([{"performance": CARMEN, "category": "Circle"}])),
            "choices[0].category: must be one of Stalls",
        ),
    ] {
        let status = try_call(&theatre.server, "Ballots/Apply", wrong).await.unwrap_err();
        assert!(status.message().starts_with(field), "{status:?}");
    }
    let stranger = json!({"ballot": BALLOT, "buyer_id": "bob", "seats": 1, "choices": choose(&[CARMEN])});
    assert_eq!(theatre.refusal_of("Ballots/Apply", stranger).await, "PRESALE_ONLY");
    let first = theatre.call("Ballots/Apply", request(1, choose(&[CARMEN]))).await;
    assert_eq!(theatre.erase("ann").await, "FAILED");
    assert_eq!(
        theatre.call("Ballots/WithdrawApplication", json!({"ballot": BALLOT, "buyer_id": "ann"})).await["state"],
        "WITHDRAWN"
    );
    let last = request(3, choose(&[AIDA, CARMEN]));
    assert_eq!(theatre.call("Ballots/Apply", last.clone()).await["receipt"], first["receipt"]);
    let options = theatre.wait_for_ballot(|status| status["applications"] == "1").await["options"].clone();
    assert_eq!(
        (column_of(&options, "first_choice_seats"), column_of(&options, "requested_seats")),
        (json!(["3", "0"]), json!(["3", "3"]))
    );
    let more_seats = json!({"name": BALLOT, "ballot": {"seats_max": 2}, "update_mask": "seatsMax"});
    assert_eq!(theatre.refusal_of("Ballots/UpdateBallot", more_seats).await, "INVALID_FIELD");

    theatre.close_ballot().await;
    theatre.wait_for_ballot(|status| status["state"] == "DRAWN").await;
    assert_eq!(theatre.refusal_of("Ballots/Apply", request(1, choose(&[CARMEN]))).await, "BALLOT_CLOSED");
    assert_eq!(theatre.refusal_of("Ballots/CancelBallot", json!({"name": BALLOT})).await, "BALLOT_CLOSED");
    assert_eq!(theatre.call("Ballots/Apply", last).await["wins"][0]["choice"]["performance"], AIDA);
    assert_eq!(
        theatre.call("Contacts/ExportBuyer", json!({"buyer_id": "ann"})).await["applications"][0]["receipt"],
        first["receipt"]
    );
}

#[tokio::test]
async fn winners_of_a_cancelled_date_win_again_and_a_postponed_date_keeps_its_wins() {
    let Some(theatre) = Theatre::open_ballot(Options::default(), "rounds = 2\npay_within = \"10s\"").await
    else {
        return;
    };
    theatre.apply_for("ann", 2, &[AIDA, CARMEN]).await;
    theatre.apply_for("bob", 2, &[AIDA]).await;
    theatre.apply_for("cat", 2, &[CARMEN]).await;
    theatre.close_ballot().await;
    theatre.pay_win("cat").await;
    let won = theatre.inbox.take("ann@example.com", "You have won").await;
    won.assert_says(&["Fans <first>", "Aida", "seat ", "₩100,000", "https://tickets.example/ballots/fans"]);
    theatre.call("Admin/CancelPerformance", json!({"name": AIDA, "reason": "The tenor is ill."})).await;
    theatre
        .call(
            "Admin/PostponePerformance",
            json!({"name": CARMEN, "start_time": "2100-02-01T10:30:00Z", "reason": "A storm"}),
        )
        .await;
    theatre.inbox.take("ann@example.com", "The date that you won").await.assert_says(&["The tenor is ill."]);
    theatre.inbox.take("ann@example.com", "You have won").await.assert_says(&["February 2100"]);
    theatre.inbox.take("ann@example.com", "not paid yet").await;
    assert_eq!(column_of(&theatre.read_application("ann").await["wins"], "cancelled"), json!([true, false]));
    let status = theatre.wait_for_ballot(|status| status["state"] == "FINISHED").await;
    let carmen =
        ["won_seats", "paid_seats", "leftover_seats"].map(|field| status["options"][1][field].clone());
    assert_eq!(json!(carmen), json!([4, 2, 2]));
    theatre
        .assert_prints(
            "ballots|show|fans",
            &["Winners in round 1: 3", "Winners in round 2: 1", "aida (cancelled)"],
        )
        .await;

    assert_eq!(theatre.erase("bob").await, "SUCCEEDED");
    assert_eq!(
        theatre.refusal_of("Ballots/GetApplication", json!({"ballot": BALLOT, "buyer_id": "bob"})).await,
        "APPLICATION_NOT_FOUND"
    );
    theatre.run_ctl("ballots|record|fans|record.txt").await;
    theatre.assert_prints("verify-ballot|record.txt", &["Applications: 3", "The draw is local"]).await;
    assert_same_winners(&theatre.server.file("record.txt"));
    theatre.assert_clean().await;
}

#[tokio::test]
async fn loser_is_told_once_and_so_is_the_applicant_of_a_cancelled_ballot() {
    let keys = "seats_max = 3\nrounds = 2\n[[ballots]]\nid = \"next\"\nallotment = \"fans\"\nclose_time = \"2099-01-01 10:00\"\nperformances = [\"aida\"]";
    let Some(theatre) =
        Theatre::open_ballot(Options::default(), &format!("performances = [\"carmen\"]\n{keys}")).await
    else {
        return;
    };
    for buyer in ["ann", "bob"] {
        theatre.apply_for(buyer, 3, &[CARMEN]).await;
    }
    theatre
        .call(
            "Ballots/Apply",
            json!({"ballot": "ballots/next", "buyer_id": "ann", "seats": 1, "choices": choose(&[AIDA])}),
        )
        .await;
    theatre.run_ctl("ballots|cancel|next").await;
    theatre.inbox.take("ann@example.com", "The ballot is cancelled").await;
    theatre.close_ballot().await;
    theatre.wait_for_ballot(|status| status["state"] == "DRAWN").await;
    let loser = if theatre.read_application("ann").await["state"] == "WAITING" { "ann" } else { "bob" };
    theatre
        .inbox
        .take(&format!("{loser}@example.com"), "Your ballot result")
        .await
        .assert_says(&["was not drawn", "stays in the draw"]);
    theatre.assert_prints("ballots|list", &["cancelled", "drawn", "1 of 2"]).await;
}

#[tokio::test]
async fn win_of_a_late_draw_ends_before_the_start_and_has_only_the_buyers_ticket_types() {
    let Some(theatre) = Theatre::open_ballot(Options::default(), "").await else { return };
    let start = jiff::Timestamp::now() + Duration::from_secs(86_400);
    let ballot = json!({"close_time": start.to_string()});
    theatre
        .call("Ballots/UpdateBallot", json!({"name": BALLOT, "ballot": ballot, "update_mask": "closeTime"}))
        .await;
    let types = json!([{"name": "staff", "box_office_only": true, "prices": [{"category": "Stalls", "amount_minor": 1_000}]}]);
    theatre
        .update_performance(
            "startTime,ticketTypes",
            json!({"start_time": start.to_string(), "ticket_types": types}),
        )
        .await;
    theatre.apply_for("ann", 1, &[CARMEN]).await;
    theatre.close_ballot().await;
    theatre.inbox.take("ann@example.com", "You have won").await;
    let win = theatre.call("Contacts/ListBuyerClaims", json!({"buyer_id": "ann"})).await["holds"][0].clone();
    assert!(text_of(&win["expire_time"]).parse::<jiff::Timestamp>().unwrap() < start, "{win}");
    let quote = theatre.call("Coupons/QuotePrice", json!({"hold": win["name"], "buyer_id": "ann"})).await;
    assert_eq!(column_of(&quote["ticket_types"], "name"), json!([""]));
}
