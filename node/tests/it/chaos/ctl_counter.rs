//! `earlybirdctl` at the counter: sale files with allotments and codes, sales, complimentary tickets, exchanges and refunds.

use serde_json::{Value, json};

use super::ctl::{run, told};
use super::eventually;
use crate::pages;
use crate::support::Server;

/// Row A of the club is VIP, and has eight seats.
const SALE: &str = r#"
[venue]
id = "club"
time_zone = "Asia/Seoul"
seating_plan = 'PLAN'
standing_areas = [{ zone = "Floor", category = "Standing", capacity = 200 }]

[show]
id = "carmen"
title = "Carmen"

[defaults]
display_name = "Carmen"
currency_code = "KRW"
prices = [
    { category = "VIP", amount_minor = 50000 }, { category = "R", amount_minor = 50000 },
    { category = "S", amount_minor = 50000 }, { category = "A", amount_minor = 50000 },
    { category = "Standing", amount_minor = 20000 },
]
ticket_types = [{ name = "Child", box_office_only = true, prices = [{ category = "R", amount_minor = 10000 }] }]
phases = [{ kind = "GENERAL", open_time = 2020-01-01 10:00, close_time = "start" }]
companion_release_time = "2days before start"
exchanges_max = 1

[[defaults.allotments]]
id = "fan-club"
seats = [{ zone = "floor", numbers = "1-50" }]
grades = ["Fan"]
release_time = "14days before start"

[[defaults.allotments]]
id = "house"
seats = [{ zone = "Stalls", row = "A", numbers = "1-4" }, "Stalls/A/6"]

[[performances]]
id = "carmen"
dates = [{ id = "carmen-premiere", start_time = 2099-05-01 19:30 }, 2099-05-02 19:30]

[[access_codes]]
id = "partner"
grade = "fan"
codes = ["PARTNER-1"]
buyers_max = 500
performances = ["carmen"]

[[campaigns]]
id = "spring"
promo_code = "SPRING10"
percent_basis_points = 1000
discounted_seats_max = 1
valid_days = 30
performances = ["carmen"]
"#;

struct Counter {
    server: Server,
    endpoint: String,
}

impl Counter {
    async fn empty() -> Self {
        let server = Server::start().await;
        Self { endpoint: format!("http://{}", server.grpc()), server }
    }

    async fn open() -> Self {
        let counter = Self::empty().await;
        counter.json(&counter.apply(SALE)).await;
        counter
    }

    fn write(&self, name: &str, text: &str) -> String {
        let file = self.server.file(name);
        std::fs::write(&file, text).expect("a file");
        file.display().to_string()
    }

    /// The command that applies this text.
    fn apply(&self, sale: &str) -> String {
        let plan = concat!(env!("CARGO_MANIFEST_DIR"), "/../venues/club.json");
        format!("apply {}", self.write("sale.toml", &sale.replace("PLAN", plan)))
    }

    async fn json(&self, line: &str) -> Value {
        told(&self.endpoint, &Vec::from_iter(line.split(' ').chain(["--yes"]))).await
    }

    async fn column(&self, line: &str, field: &str) -> Value {
        column(&self.json(line).await, field)
    }

    /// Both streams of a command that ends with this exit code.
    async fn text(&self, line: &str, code: i32) -> String {
        let output = run(&self.endpoint, &Vec::from_iter(line.split(' ').chain(["--yes"]))).await;
        let said = String::from_utf8([output.stdout, output.stderr].concat()).expect("text");
        assert_eq!(output.status.code(), Some(code), "{line}: {said}");
        said
    }

    async fn assert_says(&self, line: &str, code: i32, expected: &str) {
        let said = self.text(line, code).await;
        assert!(said.contains(expected), "{line}: {said}");
    }
}

fn column(rows: &Value, field: &str) -> Value {
    rows.as_array().expect("rows").iter().map(|row| row[field].clone()).collect()
}

#[tokio::test]
async fn a_sale_file_with_allotments_and_codes_is_applied_once() {
    let counter = Counter::empty().await;
    let apply = counter.apply(SALE);
    let planned = counter.text(&format!("{apply} --dry-run"), 0).await;
    for expected in
        ["50 (Floor, standing: 1-50)", "5 (Stalls, row A: 1-4, 6)", "1 show, 1 code set, 1 campaign."]
    {
        assert!(planned.contains(expected), "{planned}");
    }
    assert_eq!(counter.json("list --all").await, json!([]));
    counter.json(&apply).await;
    assert_eq!(counter.json(&apply).await, json!([]));
    let releases = counter.column("allotments list carmen", "release_time").await;
    assert_eq!(releases, json!(["2099-04-18T10:30:00Z", "", "2099-04-17T10:30:00Z", ""]));

    counter.json("allotments release carmen fan-club").await;
    counter.json("allotments release carmen-premiere house").await;
    assert_eq!(counter.json(&apply).await, json!([]), "a release is no difference");
    assert_eq!(counter.column("allotments list carmen", "released").await, json!([true, false, true, true]));
}

#[tokio::test]
async fn an_edited_sale_file_changes_only_what_can_change() {
    let counter = Counter::open().await;
    for (old, new, expected) in [
        (
            "\"floor\"",
            "\"flor\"",
            "sale.toml:27: allotments[0].seats[0]: no seat has the zone flor there; did you mean Floor?",
        ),
        ("\"Stalls/A/6\"", "\"Floor/50\"", "Floor/50 is in the allotment fan-club already"),
        ("capacity = 200", "capacity = 300", "Floor has 200 places of the category Standing"),
        ("points = 1000", "points = 2000", "percent_basis_points: cannot change"),
        ("[\"carmen\"]", "[\"tosca\"]", "there is no performances/tosca"),
        ("PARTNER-1", "P", "must have at least 3 characters"),
    ] {
        counter.assert_says(&counter.apply(&SALE.replace(old, new)), 1, expected).await;
    }
    let edited = SALE
        .replace("1-4", "1-2")
        .replace("\"PARTNER-1\"", "\"partner 1\", \"PARTNER-2\"")
        .replace("= 30", "= 9");
    let apply = counter.apply(&edited);
    let fields = json!(["allotments house seats", "allotments house seats", "codes", "valid_days"]);
    assert_eq!(counter.column(&apply, "field").await, fields);
    assert_eq!(counter.json(&apply).await, json!([]));
    assert_eq!(counter.column("allotments list carmen-premiere", "free").await, json!([50, 3]));
}

#[tokio::test]
async fn a_standing_only_venue_needs_no_plan() {
    let counter = Counter::empty().await;
    let apply = counter.apply(
        "[venue]\nid = 'park'\ntime_zone = 'UTC'\nstanding_areas = [{ zone = 'Lawn', category = 'GA', capacity = 9 }]
        [[performances]]\nid = 'gig'\ndisplay_name = 'Gig'\nstart_time = 2099-05-01 19:30\ncurrency_code = 'USD'
        prices = [{ category = 'GA', amount_minor = 2550 }]
        phases = [{ kind = 'GENERAL', open_time = 2098-01-01 10:00, close_time = 'start' }]",
    );
    counter.json(&apply).await;
    assert_eq!(counter.json(&apply).await, json!([]));
    let sold = counter.json("sell gig --count 2 --cash").await;
    assert_eq!(column(&sold["charges"], "label"), json!(["Lawn/1", "Lawn/2"]));
    counter.assert_says("history gig --zone Lawn --seat 2", 0, "Lawn, standing: 1-2").await;
}

#[tokio::test]
async fn counter_sales_are_listed_and_reported_by_channel() {
    let counter = Counter::open().await;
    for (line, amount) in [
        ("sell carmen-premiere --count 3 --category R --ticket child=2 --cash", 70_000),
        ("sell carmen-premiere --count 30 --zone Floor --card --promo-code spring-10", 598_000),
        ("sell carmen-premiere --seat A/1-2 --allotment house --cash", 100_000),
        ("comp carmen-premiere --seat A/3 --allotment house --note press", 0),
    ] {
        assert_eq!(counter.json(line).await["amount_minor"], amount, "{line}");
    }
    eventually("the orders are listed", async || {
        (counter.column("orders --channel complimentary", "note").await == json!(["press"])).then_some(())
    })
    .await;
    assert_eq!(
        counter.column("orders --channel card", "labels_left").await,
        json!([["Floor, standing: 51-80"]])
    );

    let report = counter.json("report carmen-premiere --quick").await;
    assert_eq!(column(&report["lines"], "category").as_array().expect("lines").len(), 3);
    let csv = counter.text("report carmen-premiere --quick --csv --by-channel", 0).await;
    for line in [r#""VIP",KRW,1,0,0,0,0,0,0,0,COMPLIMENTARY,"house""#, r#"100000,BOX_OFFICE_CASH,"house""#] {
        assert!(csv.contains(line), "{csv}");
    }
}

#[tokio::test]
async fn a_refused_sale_names_its_cause_and_keeps_no_hold() {
    let counter = Counter::open().await;
    for (more, code, expected) in [
        ("--seat A/1", 1, "Stalls, row A: 1; a seat of an allotment needs --allotment house"),
        ("--seat A/1 --allotment hose", 1, "the allotments are fan-club, house"),
        ("--seat A/7-11", 1, "the venue has no seat A/9"),
        ("--seat A/8 --seat A/7-8", 2, "Stalls/A/8 is named twice"),
        ("--count 1 --zone flor", 1, "did you mean Floor?"),
        ("--count 101", 2, "1..=100"),
        ("--seat A/8 --ticket Kid=1", 1, "the performance has Child"),
        ("--seat A/8 --ticket Child=2", 2, "--ticket counts 2 seats"),
        ("--seat A/8 --ticket Child=1", 1, "the hold was released"),
        ("--seat A/8 --ticket Child=1", 1, "(TICKET_TYPE_UNKNOWN): Stalls, row A: 8"),
        ("--seat A/8 --promo-code WRONG", 1, "PROMO_CODE_INVALID"),
    ] {
        counter.assert_says(&format!("sell carmen-premiere --cash {more}"), code, expected).await;
    }
    assert_eq!(counter.json("sell carmen-premiere --cash --seat A/8").await["state"], "PAID");
    counter.assert_says("comp carmen-premiere --seat A/8", 1, "Stalls, row A: 8").await;
    counter.assert_says("allotments release carmen hose", 1, "ALLOTMENT_NOT_FOUND").await;
}

#[tokio::test]
async fn a_counter_sale_is_exchanged_and_handed_back() {
    let counter = Counter::open().await;
    counter.json("sell carmen-premiere --seat A/7-8 --cash").await;
    counter.assert_says("exchange carmen-premiere/1 --to B/1", 1, "each old seat needs one new seat").await;
    let exchanged = counter.json("exchange carmen-premiere/1 --seat 8 --to Stalls/A/1").await;
    assert_eq!(
        (&exchanged["amount_minor"], exchanged["charges"].as_array().map(Vec::len)),
        (&json!(100_000), Some(2))
    );
    counter.assert_says("history carmen-premiere/1", 0, "Stalls, row A: 8 → Stalls, row A: 1").await;
    counter.assert_says("refund carmen-premiere/1 --seat A/1", 0, "hand this amount back in cash").await;

    // The refund of a cancellation waits for the customer.
    counter.json("cancel carmen-premiere --reason ill").await;
    eventually("the refund begins", async || {
        (counter.column("find carmen-premiere/1", "state").await == json!(["REFUNDING"])).then_some(())
    })
    .await;
    let refund = counter.json("refund carmen-premiere/1").await;
    assert_eq!([&refund["state"], &refund["amount_minor"]], [&json!("COMPLETED"), &json!(50_000)]);
    assert_eq!(counter.column("find carmen-premiere/1", "refunded_minor").await, json!([100_000]));
}

#[tokio::test]
async fn code_is_freed_and_has_its_limits() {
    let counter = Counter::open().await;
    counter.json("codes add guests GUEST-2027 --grade fan --free-when-unused=false").await;
    let redeem = async |buyer: &str| {
        let body =
            json!({"performance": "performances/carmen-premiere", "buyerId": buyer, "code": "GUEST-2027"});
        let url = format!("{}/earlybird.v1.AccessCodes/RedeemAccessCode", counter.endpoint);
        reqwest::Client::new().post(url).json(&body).send().await.unwrap().status().is_success()
    };
    assert_eq!([redeem("ann").await, redeem("bob").await], [true, false]);
    assert_eq!(counter.column("codes free guests guest2027", "state").await, json!(["UNUSED"]));
    assert!(redeem("bob").await);

    let added = counter.json("codes add club KIRMIZI --grade fan --tickets 4 --free-when-unused").await;
    assert_eq!((&added[0]["tickets_max"], &added[0]["frees_when_unused"]), (&json!(4), &json!(true)));
    assert_eq!(counter.column("codes add club MAVI-2 --grade fan", "frees_when_unused").await, json!([true]));
    let list = counter.write("club.csv", "code,state\nkırmızı,REVOKED\nMAVI-1,UNUSED\n");
    assert_eq!(counter.json(&format!("codes import club {list} --grade fan")).await["newly_revoked"], 1);
}

#[tokio::test]
async fn codes_for_a_show_follow_it_and_the_stock_of_a_promo_code_counts_orders() {
    let counter = Counter::open().await;
    let create =
        "coupons create half --percent 50 --valid-days 9 --promo-code HALF --stock 3 --for shows/carmen";
    let created = counter.json(create).await;
    let fields = ["show", "stock", "orders_max"].map(|field| created[field].clone());
    assert_eq!(json!(fields), json!(["shows/carmen", null, 3]));
    let add = "codes add guests GUEST-1 --grade fan --for shows/carmen";
    assert_eq!(counter.column(add, "show").await, json!(["shows/carmen"]));
}

#[tokio::test]
async fn codes_are_imported_in_batches_and_exported_as_text() {
    let counter = Counter::open().await;
    let codes: String = (0..10_001).map(|number| format!("FAN-{number:05}\r\n")).collect();
    let import = format!(
        "codes import fans {} --grade fan",
        counter.write("codes.txt", &(codes + "=1+1\r\nfan00000"))
    );
    for _ in 0..2 {
        let imported = counter.json(&import).await;
        assert_eq!([&imported["codes"], &imported["repeated_rows"]], [10_002, 1]);
    }
    assert_eq!(counter.column("codes revoke fans fan00007", "state").await, json!(["REVOKED"]));
    let csv = counter.text("codes export fans", 0).await;
    assert_eq!(csv.lines().count(), 10_003);
    assert!(
        csv.contains("\n\"'=1+1\",\"fan\",UNUSED,0,1") && csv.contains("\n\"FAN-00007\",\"fan\",REVOKED")
    );

    counter.assert_says("codes add other FAN-00001 --grade fan", 1, "CODE_EXISTS").await;
    counter.assert_says("codes revoke fans wrong", 1, "ACCESS_CODE_NOT_FOUND").await;
    let wrong = counter.write("wrong.csv", "code\nGOOD-1\nx\n");
    counter.assert_says(&format!("codes import fans {wrong} --grade fan"), 2, "line 3").await;
    let generated = counter
        .column("codes generate new --grade fan --count 2 --for carmen-premiere", "performances")
        .await;
    assert_eq!(generated, json!([["performances/carmen-premiere"], ["performances/carmen-premiere"]]));
}

#[tokio::test]
async fn the_commands_of_the_counter_pages_work() {
    let counter = Counter::open().await;
    let text =
        ["docs/operations/counter-sales.md", "docs/operations/presale-codes.md"].map(pages::read).join("\n");
    let commands = pages::commands(&text).await;
    assert!(commands.len() > 12, "{commands:?}");
    for command in commands {
        told(&counter.endpoint, &Vec::from_iter(command[1..].iter().map(String::as_str).chain(["--yes"])))
            .await;
    }
}

/// A venue of an earlier release has no places, although its plan's area has a capacity.
#[tokio::test]
async fn venue_without_the_standing_areas_of_its_plan_is_kept() {
    let counter = Counter::empty().await;
    let write_plan = |area: Value| {
        let zone =
            json!({"areas": [area], "rows": [{"seats": [{"position": {"x": 0, "y": 0}, "category": "R"}]}]});
        counter.write("hall.json", &json!({"zones": [zone]}).to_string());
    };
    let apply = counter.apply("[venue]\nid = 'hall'\ntime_zone = 'UTC'\nseating_plan = 'hall.json'");
    write_plan(json!({"text": "Floor"}));
    counter.json(&apply).await;
    write_plan(json!({"text": "Floor", "capacity": 9, "category": "R"}));
    counter.assert_says(&apply, 0, "imported without the plan's standing areas").await;
}

#[tokio::test]
async fn a_campaign_may_waive_only_the_booking_fee() {
    let counter = Counter::empty().await;
    let sale = SALE
        .replace("percent_basis_points = 1000", "waives_booking_fee = true")
        .replace("exchanges_max = 1", "booking_fee_minor = 700");
    counter.json(&counter.apply(&sale)).await;
    counter
        .assert_says(
            "sell carmen-premiere --count 2 --zone Floor --cash --promo-code SPRING10",
            0,
            "40700 KRW",
        )
        .await;
    let create = "coupons create members --valid-days 9 --waive-booking-fee";
    counter
        .assert_says(&format!("{create} --percent 5 --amount 5 --currency KRW"), 2, "cannot be used with")
        .await;
    counter.assert_says(create, 0, "┆ booking fee ┆").await;
}
