//! `earlybirdctl` at a box office: lists, orders, refunds, shows, coupons and jobs.

use earlybird_persistence::testing::{TempPostgres, skips_postgres};
use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::orders_client::OrdersClient;
use earlybird_proto::v1::seating_client::SeatingClient;
use serde_json::{Value, json};
use toss_sim::Simulator;
use uuid::Uuid;

use super::ctl::{refused, run, told};
use super::eventually;
use crate::pages;
use crate::support::{Options, Server, provider};

/// The show `carmen` on sale. Ann has bought Stalls A 1 and 2 of the premiere, and Bob Stalls A 1 of the second night.
struct BoxOffice {
    server: Server,
    endpoint: String,
    _provider: Simulator,
}

impl BoxOffice {
    /// `nights`: the id and the start of each performance.
    async fn with_nights(nights: &[(&str, &str)]) -> Self {
        let provider = provider(1.0).await;
        let server = Server::start_with(Options::default().paying_through(&provider)).await;
        let plan = concat!(env!("CARGO_MANIFEST_DIR"), "/../venues/club.json");
        let mut sale = format!(
            "venue = {{ id = 'club', time_zone = 'Europe/Berlin', seating_plan = '{plan}' }}
            show = {{ id = 'carmen', title = 'Carmen', running_time = '2h' }}\n"
        );
        let prices =
            ["VIP", "R", "S", "A"].map(|name| format!("{{ category = '{name}', amount_minor = 50000 }}"));
        for (id, start) in nights {
            sale += &format!(
                "[[performances]]
                id = '{id}'
                display_name = 'Carmen'
                start_time = {start}
                currency_code = 'KRW'
                prices = [{}]
                phases = [{{ kind = 'GENERAL', open_time = 2020-01-01T10:00:00, close_time = {start} }}]
                refund_policy = {{ fee_basis_points = 1000 }}\n",
                prices.join(", ")
            );
        }
        let office = Self { endpoint: format!("http://{}", server.grpc()), server, _provider: provider };
        let members = "member_id,grade\nann,vip\nbob,vip\ncy,\n";
        for (command, name, text) in
            [("apply", "sale.toml", sale.as_str()), ("members import", "members.csv", members)]
        {
            let file = office.server.file(name);
            std::fs::write(&file, text).expect("a file");
            office.json(&format!("{command} {} --yes", file.display())).await;
        }
        office.buy("carmen-premiere", "ann", &[0, 1], "A-1001").await;
        office.buy("carmen-second", "bob", &[0], "A-1002").await;
        office
    }

    async fn open() -> Self {
        Self::with_nights(&[
            ("carmen-second", "2099-05-02T19:30:00"),
            ("carmen-premiere", "2099-05-01T19:30:00"),
            ("carmen-preview", "2021-05-01T19:30:00"),
        ])
        .await
    }

    async fn buy(&self, performance: &str, buyer: &str, seats: &[u32], reference: &str) {
        let hold = v1::HoldSeatsRequest {
            performance: format!("performances/{performance}"),
            buyer_id: buyer.into(),
            seats: seats.into(),
            request_id: Uuid::new_v4().to_string(),
            ..Default::default()
        };
        let hold =
            SeatingClient::new(self.server.channel()).hold_seats(hold).await.expect("a hold").into_inner();
        let pay = v1::PayHoldRequest {
            hold: hold.name,
            buyer_id: buyer.into(),
            amount_minor: hold.amount_minor,
            payment_key: format!("key-{reference}"),
            reference: reference.into(),
            request_id: Uuid::new_v4().to_string(),
            ..Default::default()
        };
        OrdersClient::new(self.server.channel()).pay_hold(pay).await.expect("it is paid");
    }

    async fn json(&self, line: &str) -> Value {
        told(&self.endpoint, &Vec::from_iter(line.split(' '))).await
    }

    /// One field of each row that a command prints.
    async fn column(&self, line: &str, field: &str) -> Value {
        self.json(line).await.as_array().expect("rows").iter().map(|row| row[field].clone()).collect()
    }

    /// The error stream of a command that fails.
    async fn failure(&self, line: &str) -> String {
        let output = run(&self.endpoint, &Vec::from_iter(line.split(' '))).await;
        let said = String::from_utf8(output.stderr).expect("text");
        assert_eq!(output.status.code(), Some(1), "{line}: {said}");
        said
    }
}

#[tokio::test]
async fn performances_are_listed_by_date_with_their_seats() {
    let office = BoxOffice::open().await;
    eventually("the sales are counted", async || {
        (office.column("list", "sold").await == json!([2, 1])).then_some(())
    })
    .await;
    assert_eq!(office.column("list", "free").await, json!([58, 59]));
    for line in ["list --all", "list carmen", "list carmen-second shows/carmen"] {
        assert_eq!(office.column(line, "sale").await, json!(["CLOSED", "ON_SALE", "ON_SALE"]), "{line}");
    }
    let table = String::from_utf8(run(&office.endpoint, &["list"]).await.stdout).expect("text");
    assert!(table.contains("carmen-premiere ┆ Carmen ┆ 2099-05-01 19:30 CEST"), "{table}");
}

#[tokio::test]
async fn orders_are_found_by_each_filter() {
    let office = BoxOffice::open().await;
    for (line, buyers) in [
        ("orders", json!(["bob", "ann"])),
        ("orders carmen --oldest-first", json!(["ann", "bob"])),
        ("orders --limit 1", json!(["bob"])),
        ("orders carmen-premiere", json!(["ann"])),
        ("orders --buyer ann --state paid", json!(["ann"])),
        ("orders --reference A-1002", json!(["bob"])),
        ("orders --search key-a-1001", json!(["ann"])),
        ("orders --state refunded", json!([])),
        ("orders carmen --month 2020-01", json!([])),
    ] {
        assert_eq!(office.column(line, "buyer_id").await, buyers, "{line}");
    }
}

#[tokio::test]
async fn an_order_is_refunded_seat_by_seat() {
    let office = BoxOffice::open().await;
    let amounts = async |more: &str| {
        let refund = office.json(&format!("refund carmen-premiere/1 {more}")).await;
        json!([refund["state"], refund["amount_minor"], refund["fee_minor"]])
    };
    assert_eq!(amounts("--dry-run").await, json!(["QUOTED", 100_000, 0]));
    assert_eq!(amounts("--dry-run --apply-policy").await, json!(["QUOTED", 90_000, 10_000]));
    let said = office.failure("refund carmen-premiere/1 --seat A/1 --seat A/3 --yes").await;
    assert!(said.contains("no seat A/3 to refund; it has Stalls/A/1, Stalls/A/2"), "{said}");
    assert_eq!(amounts("--seat stalls/a/2 --fee 2000 --yes").await, json!(["COMPLETED", 48_000, 2_000]));
    assert_eq!(office.column("orders --buyer ann", "labels_left").await, json!([["Stalls, row A: 1"]]));
    assert_eq!(amounts("--yes").await, json!(["COMPLETED", 50_000, 0]));
    refused(&office.endpoint, &["refund", "carmen-premiere/1", "--yes"], Reason::OrderState).await;
}

#[tokio::test]
async fn a_show_stands_for_its_performances() {
    let office = BoxOffice::open().await;
    assert_eq!(office.json("pause carmen-second --reason x --yes").await["paused"], true);
    assert_eq!(office.column("pause carmen --reason x --yes", "paused").await, json!([true, true]));
    assert_eq!(office.column("resume carmen", "paused").await, json!([false, false, false]));
    assert_eq!(office.column("audit carmen", "clean").await, json!([true, true, true]));
    let report = office.json("report carmen").await;
    assert_eq!([&report["totals"][0]["kept_minor"], &report["provider"]["payments"]], [150_000, 2]);
    let changes = run(&office.endpoint, &["changes", "carmen", "--type", "paid"]).await.stdout;
    assert_eq!(String::from_utf8_lossy(&changes).lines().count(), 2);

    // Only the premiere has sold this seat.
    let said = office.failure("block carmen --zone Stalls --row A --seat 2 --yes").await;
    assert!(said.contains("failed for carmen-premiere") && said.contains("1 of 3"), "{said}");
    assert_eq!(
        office.json("unblock carmen-second --zone Stalls --row A --seat 2").await["seats"],
        json!([1])
    );
}

#[tokio::test]
async fn cancelling_a_show_spares_the_dates_that_were_played() {
    let office = BoxOffice::open().await;
    let output = run(&office.endpoint, &["cancel", "carmen", "--reason", "ill", "--yes", "--wait"]).await;
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success() && said.contains("skipped carmen-preview"), "{said}");
    assert_eq!(said.matches("succeeded, 1 of 1 done").count(), 2, "{said}");
    assert_eq!(office.column("orders", "state").await, json!(["REFUNDED", "REFUNDED"]));
    assert_eq!(office.column("list carmen", "sale").await, json!(["CLOSED", "CANCELLED", "CANCELLED"]));
}

#[tokio::test]
async fn a_performance_wins_over_a_show_with_its_id() {
    let nights = [
        ("carmen", "2099-05-01T19:30:00"),
        ("carmen-premiere", "2099-05-02T19:30:00"),
        ("carmen-second", "2099-05-03T19:30:00"),
    ];
    let office = BoxOffice::with_nights(&nights).await;
    assert_eq!(office.json("pause carmen --reason x --yes").await["performance"], "carmen");
    assert_eq!(office.column("list shows/carmen", "sale").await, json!(["PAUSED", "ON_SALE", "ON_SALE"]));
}

#[tokio::test]
async fn coupons_are_issued_to_members() {
    let office = BoxOffice::open().await;
    assert_eq!(office.column("members list --grade vip", "member_id").await, json!(["ann", "bob"]));
    let campaign =
        office.json("coupons create spring --percent 12.5 --valid-days 9 --for carmen-second").await;
    assert_eq!(campaign["percent_basis_points"], 1_250);
    assert_eq!(campaign["performances"], json!(["performances/carmen-second"]));
    assert_eq!(office.json("coupons issue spring cy").await["member_id"], "cy");
    let said = office.failure("coupons issue spring --grade vpi --yes").await;
    assert!(said.contains("no member has the grade vpi"), "{said}");
    let job = office.json("coupons issue spring --grade vip --yes --wait").await;
    assert_eq!([&job["state"], &job["done"]], [&json!("SUCCEEDED"), &json!(2)]);
    assert!(office.json("jobs").await.as_array().expect("jobs").contains(&job));
    assert_eq!(office.column("coupons campaigns", "issued").await, json!([3]));
    assert_eq!(office.column("coupons list bob", "campaign").await, json!(["campaigns/spring"]));
}

#[tokio::test]
async fn coupon_for_an_unknown_id_is_refused() {
    let office = BoxOffice::open().await;
    office.json("coupons create spring --percent 10 --valid-days 9").await;
    office.json("contacts update dora --name Dora").await;
    office.buy("carmen-second", "eve", &[5], "A-1003").await;
    assert!(office.failure("coupons issue spring cy@example.com").await.contains("(1): cy@example.com."));
    assert!(office.failure("coupons issue spring cy dora eve fay --yes").await.contains("(1): fay."));
    assert_eq!(office.json("coupons issue spring fay --allow-unknown").await["member_id"], "fay");
}

#[tokio::test]
async fn list_for_a_file_or_a_program_is_complete() {
    let office = BoxOffice::open().await;
    for seat in 2..54 {
        office.buy("carmen-premiere", &format!("buyer-{seat}"), &[seat], &format!("B-{seat}")).await;
    }
    let count_lines = async |arguments: &[&str]| {
        let printed = String::from_utf8(run(&office.endpoint, arguments).await.stdout).expect("text");
        printed.lines().filter(|line| line.contains("buyer-")).count()
    };
    eventually("all orders are exported", async || {
        (count_lines(&["orders", "--csv"]).await == 52).then_some(())
    })
    .await;
    assert_eq!(count_lines(&["orders"]).await, 52);
    assert_eq!(count_lines(&["orders", "--csv", "--limit", "3"]).await, 3);
    for (line, count) in [("orders", 54), ("tickets list carmen-premiere", 54), ("find buyer- --search", 52)]
    {
        assert_eq!(office.json(line).await.as_array().expect("rows").len(), count, "{line}");
    }
}

#[tokio::test]
async fn mistyped_names_get_a_suggestion() {
    let office = BoxOffice::open().await;
    office.json("coupons create spring --percent 10 --valid-days 9").await;
    let node = office.json("status").await["nodes"][0]["node"].as_str().expect("a node").to_owned();
    eventually("the show is indexed", async || {
        office.failure("report carmne").await.ends_with("did you mean carmen?\n").then_some(())
    })
    .await;
    for (line, meant) in [
        ("pause carmen-premier --reason x --yes", "carmen-premiere"),
        ("audit carmen-premiere carmen-secnod", "carmen-second"),
        ("list Carmen", "carmen"),
        ("orders shows/karmen", "carmen"),
        ("refund carmen-secnd/1 --yes", "carmen-second"),
        ("block carmen-premiere --zone stals --yes", "Stalls"),
        ("coupons issue sprnig ann", "spring"),
        (&format!("undrain {node}x"), &node),
    ] {
        let said = office.failure(line).await;
        assert!(said.ends_with(&format!("did you mean {meant}?\n")), "{line}: {said}");
    }
    assert!(!office.failure("list tosca").await.contains("did you mean"));
}

#[tokio::test]
async fn port_of_another_service_gets_the_grpc_port_named() {
    let (server, web) = (Server::start().await, provider(1.0).await);
    let mut endpoints = vec![format!("http://{}", server.http()), web.url()];
    if !skips_postgres().expect("PostgreSQL may be left out") {
        let port = TempPostgres::shared().expect("PostgreSQL").port();
        endpoints.push(format!("http://127.0.0.1:{port}"));
    }
    for endpoint in endpoints {
        let output = run(&endpoint, &["list"]).await;
        let said = String::from_utf8_lossy(&output.stderr);
        let advice = format!("--endpoint {endpoint} is a node's gRPC port");
        assert!(!output.status.success() && said.contains(&advice), "{said}");
    }
}

#[tokio::test]
async fn the_commands_of_the_box_office_page_work() {
    let office = BoxOffice::open().await;
    let commands = pages::commands(&pages::read("docs/operations/box-office.md")).await;
    assert!(commands.len() > 20, "{commands:?}");
    for command in commands {
        told(&office.endpoint, &Vec::from_iter(command[1..].iter().map(String::as_str).chain(["--yes"])))
            .await;
    }
}
