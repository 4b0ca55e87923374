//! `earlybirdctl` with waiting rooms: sale files, the operator's commands, and the examples of the manual.

use serde_json::{Value, json};

use super::ctl::{run, told};
use super::eventually;
use crate::pages;
use crate::support::Server;

/// The sale is in the future. The id of the room and of the first date are those of the manual.
const SALE: &str = r#"[venue]
id = "field"
time_zone = "UTC"
standing_areas = [{ zone = "Floor", category = "Standing", capacity = 200 }]

[[waiting_rooms]]
id = "on-sale"
tick = "50ms"

[defaults]
display_name = "Carmen"
currency_code = "KRW"
prices = [{ category = "Standing", amount_minor = 20000 }]
waiting_room = "on-sale"
phases = [{ kind = "GENERAL", open_time = 2098-01-01 10:00, close_time = "start" }]
sign_in_required = false

[[performances]]
id = "carmen"
dates = [{ id = "opening-night", start_time = 2099-05-01 19:30 }, 2099-05-02 19:30]
"#;
const OPEN_NOW: (&str, &str) = ("2098-01-01", "2020-01-01");
const TICK: &str = "tick = \"50ms\"";

struct Operator {
    server: Server,
    endpoint: String,
}

impl Operator {
    async fn start() -> Self {
        let server = Server::start().await;
        Self { endpoint: format!("http://{}", server.grpc()), server }
    }

    /// The command that applies the sale with these replacements.
    fn write_sale(&self, edits: &[(&str, &str)]) -> String {
        let text = edits.iter().fold(SALE.to_owned(), |text, (from, to)| text.replacen(from, to, 1));
        let file = self.server.file("sale.toml");
        std::fs::write(&file, text).expect("a file");
        format!("apply {}", file.display())
    }

    async fn json(&self, line: &str) -> Value {
        told(&self.endpoint, &Vec::from_iter(line.split(' ').chain(["--yes"]))).await
    }

    async fn assert_says(&self, line: &str, code: i32, expected: &str) {
        let output = run(&self.endpoint, &Vec::from_iter(line.split(' ').chain(["--yes"]))).await;
        let said = String::from_utf8([output.stdout, output.stderr].concat()).expect("text");
        assert_eq!(output.status.code(), Some(code), "{line}: {said}");
        assert!(said.contains(expected), "{line}: {said}");
    }

    async fn room(&self) -> Value {
        self.json("waiting-rooms list").await[0].clone()
    }
}

#[tokio::test]
async fn room_is_applied_once_and_keeps_the_operators_pause_and_cap() {
    let operator = Operator::start().await;
    let apply = operator.write_sale(&[]);
    operator
        .assert_says(&format!("{apply} --dry-run"), 0, "create 1 venue, 1 waiting room, 2 performances")
        .await;
    assert_eq!(operator.json("waiting-rooms list").await, json!([]));
    operator.json(&apply).await;
    operator.json("waiting-rooms pause on-sale").await;
    operator.json("waiting-rooms cap on-sale 60").await;
    assert_eq!(operator.json(&apply).await, json!([]));

    operator.json(&operator.write_sale(&[("2098-01-01", "2098-02-01")])).await;
    let room = operator.room().await;
    assert_eq!(room["draw_time"], "2098-02-01T10:00:00Z", "the draw follows the opening");
    assert_eq!([&room["paused"], &room["admissions_per_minute_max"]], [&json!(true), &json!(60)]);
    assert_eq!(room["performances"].as_array().map(Vec::len), Some(2));

    operator.json(&operator.write_sale(&[(TICK, "draw_time = \"none\"")])).await;
    assert_eq!(operator.room().await["draw_time"], "");
}

#[tokio::test]
async fn errors_about_rooms_have_their_lines() {
    let operator = Operator::start().await;
    for (edit, code, expected) in [
        (("room = \"on-sale\"", "room = \"onsale\""), 1, ":14: phases[0].waiting_room: there is no"),
        (("room = \"on-sale\"", "room = \"onsale\""), 1, "did you mean on-sale?"),
        (("room = \"on-sale\"", "room = true"), 2, ":14: the id of a [[waiting_rooms]] table is needed"),
        (
            ("\"start\"", "\"start\", waiting_room = \"fans\""),
            1,
            ":15: phases[0].waiting_room: there is no waitingRooms/fans",
        ),
        ((TICK, "paused = false"), 2, ":8: there is no field `paused` here"),
        ((TICK, "admission_ttl = \"2days\""), 1, ":8: admission_ttl: must be"),
        ((TICK, "open_time = 2098-06-01 10:00"), 1, ":8: open_time: is after the draw"),
    ] {
        operator.assert_says(&operator.write_sale(&[edit]), code, expected).await;
    }
    assert_eq!(operator.json("waiting-rooms list").await, json!([]));
}

#[tokio::test]
async fn draw_stays_when_the_sale_is_postponed_after_it() {
    let operator = Operator::start().await;
    operator.json(&operator.write_sale(&[])).await;
    operator.assert_says("waiting-rooms draw-locally on-sale", 1, "DRAW_NOT_DUE").await;
    operator.json(&operator.write_sale(&[OPEN_NOW])).await;
    eventually("the draw", async || {
        let status = operator.json("waiting-rooms status on-sale").await;
        status["draw"]["randomness"].as_str().is_some_and(|bytes| !bytes.is_empty()).then_some(())
    })
    .await;
    operator.assert_says("waiting-rooms draw-locally on-sale", 0, "drawn locally").await;
    let saved = operator.server.file("status.json");
    std::fs::write(&saved, operator.json("waiting-rooms status on-sale").await.to_string()).expect("a file");
    operator.assert_says(&format!("verify-draw {}", saved.display()), 1, "the draw was local").await;

    operator.json(&operator.write_sale(&[])).await;
    assert_eq!(operator.room().await["draw_time"], "2020-01-01T10:00:00Z");
    let redrawn = operator.write_sale(&[(TICK, "draw_time = 2098-01-01 10:00")]);
    operator.assert_says(&redrawn, 1, ":8: draw_time: cannot change after the draw").await;
}

#[tokio::test]
async fn examples_of_the_page_work_and_an_unused_room_is_deleted() {
    let operator = Operator::start().await;
    operator.json(&operator.write_sale(&[OPEN_NOW])).await;
    let call = "\n```sh\ncall() { curl \"$1\" \"$2\"; }\n```\n";
    let commands =
        pages::commands(&(call.to_owned() + &pages::read("docs/operations/waiting-room.md"))).await;
    assert!(commands.len() > 8, "{commands:?}");
    for command in commands {
        if command[0] == "curl" {
            let response = operator.server.post_json(&command[1], command[2].clone()).send().await;
            assert!(response.expect("a response").status().is_success(), "{command:?}");
        } else {
            operator.json(&command[1..].join(" ")).await;
        }
    }
    // `apply` reads the room's status, which follows the entry with the next tick.
    let has_entrants = async || {
        let request = json!({"name": "waitingRooms/on-sale"}).to_string();
        let reply =
            operator.server.post_json("WaitingRooms/GetWaitingRoomStatus", request).send().await.ok()?;
        let status: Value = serde_json::from_str(&reply.text().await.ok()?).ok()?;
        (status["entered"].as_u64()? > 0).then_some(())
    };
    eventually("the status counts the buyers", has_entrants).await;
    let late_draw = operator.write_sale(&[OPEN_NOW, (TICK, "draw_time = 2098-01-01 10:00")]);
    operator.assert_says(&late_draw, 1, ":8: draw_time: cannot be set once buyers have numbers").await;
    operator.assert_says("waiting-rooms admit on-sale cem", 2, "--for").await;
    operator.assert_says("waiting-rooms status onsale", 1, "did you mean on-sale?").await;
    operator.assert_says("waiting-rooms delete on-sale", 1, "WAITING_ROOM_IN_USE").await;

    let without_room = operator.write_sale(&[OPEN_NOW, ("room = \"on-sale\"", "room = \"\"")]);
    operator.assert_says(&without_room, 0, "updated 2 performances").await;
    operator.json("waiting-rooms delete on-sale").await;
    assert_eq!(operator.json("waiting-rooms list").await, json!([]));
}
