//! `earlybirdctl` and a sale: what people bring about who write no code.

use std::path::{Path, PathBuf};

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::orders_client::OrdersClient;
use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::v1::shows_client::ShowsClient;
use serde_json::{Value, json};
use uuid::Uuid;

use super::ctl::{refused, run, told};
use crate::support::{Options, Server, provider};

const EXAMPLE: &str = include_str!("../../../../venues/carmen.toml");
const CLUB: &str = include_str!("../../../../venues/club.json");

fn endpoint(server: &Server) -> String {
    format!("http://{}", server.grpc())
}

/// Writes the example with these changes, beside the seating plan that it names.
fn write(folder: &Path, changes: &[(&str, &str)]) -> PathBuf {
    let mut text = EXAMPLE.to_owned();
    for (from, to) in changes {
        assert!(text.contains(from), "{from}");
        text = text.replacen(from, to, 1);
    }
    std::fs::write(folder.join("club.json"), CLUB).expect("the plan is written");
    let file = folder.join("carmen.toml");
    std::fs::write(&file, text).expect("the file is written");
    file
}

async fn apply(server: &Server, file: &Path, more: &[&str]) -> Value {
    let apply = ["apply", file.to_str().expect("a path"), "--yes"];
    told(&endpoint(server), &[&apply[..], more].concat()).await
}

/// Applies a file that is wrong, and returns what is said.
async fn fault(server: &Server, file: &Path) -> String {
    let output = run(&endpoint(server), &["apply", file.to_str().expect("a path"), "--yes"]).await;
    assert!(!output.status.success());
    String::from_utf8(output.stderr).expect("text")
}

async fn premiere(server: &Server) -> v1::Performance {
    let get = v1::GetPerformanceRequest { name: "performances/carmen-premiere".into() };
    CatalogClient::new(server.channel()).get_performance(get).await.expect("it is there").into_inner()
}

/// The title of the show, and its performances.
async fn show(server: &Server) -> (String, Vec<String>) {
    let get = v1::GetShowRequest { name: "shows/carmen".into() };
    let show = ShowsClient::new(server.channel()).get_show(get).await.expect("it is there").into_inner();
    (show.title, show.dates.into_iter().map(|date| date.performance).collect())
}

/// Has `ann` hold some seats of the premiere.
async fn hold(server: &Server, seats: &[u32]) -> Result<v1::Hold, tonic::Status> {
    let request = v1::HoldSeatsRequest {
        performance: "performances/carmen-premiere".into(),
        buyer_id: "ann".into(),
        seats: seats.into(),
        request_id: Uuid::new_v4().to_string(),
        ..Default::default()
    };
    SeatingClient::new(server.channel()).hold_seats(request).await.map(tonic::Response::into_inner)
}

#[tokio::test]
async fn a_file_says_what_is_on_sale() {
    let server = Server::start().await;
    let folder = tempfile::tempdir().expect("a folder");
    let file = write(folder.path(), &[]);
    let shown = apply(&server, &file, &["--dry-run"]).await;
    assert!(shown.as_array().is_some_and(|changes| changes.len() > 10), "{shown}");
    let list = v1::ListVenuesRequest::default();
    let venues = CatalogClient::new(server.channel()).list_venues(list).await.expect("a page");
    assert_eq!(venues.into_inner().venues, [], "a dry run changes nothing");

    assert_eq!(apply(&server, &file, &[]).await, shown);
    let get = v1::GetVenueRequest { name: "venues/early-bird-club".into() };
    let venue = CatalogClient::new(server.channel()).get_venue(get).await.expect("it is there").into_inner();
    assert_eq!((venue.capacity, venue.time_zone.as_str()), (60, "Asia/Seoul"));
    let created = premiere(&server).await;
    assert_eq!(created.start_time, Some(prost_types::Timestamp { seconds: 1_809_167_400, nanos: 0 }));
    assert_eq!(apply(&server, &file, &[]).await, json!([]), "everything is as the file says");

    let changes = [("amount_minor = 90_000", "amount_minor = 95_000"), ("Early Bird Club", "The Club")];
    let file = write(folder.path(), &changes);
    let expected = json!([
        {"name": "venues/early-bird-club", "field": "display_name", "before": "Early Bird Club", "after": "The Club"},
        {"name": "performances/carmen-premiere", "field": "prices VIP", "before": "amount_minor 90000", "after": "amount_minor 95000"},
    ]);
    assert_eq!(apply(&server, &file, &[]).await, expected);
    let changed = premiere(&server).await;
    assert_eq!(changed.prices[0].amount_minor, 95_000);
    let same = v1::Performance { prices: created.prices.clone(), etag: created.etag.clone(), ..changed };
    assert_eq!(same, created, "and nothing else");
}

#[tokio::test]
async fn limits_that_no_file_has_set_follow_the_others() {
    let folder = tempfile::tempdir().expect("a folder");
    let wider =
        [("seats_per_buyer_max = 4, hold_ttl = \"7m\"", "seats_per_buyer_max = 20, hold_ttl = \"45m\"")];
    let (changed, created) = (Server::start().await, Server::start().await);
    for changes in [&[][..], &wider, &[], &wider] {
        apply(&changed, &write(folder.path(), changes), &[]).await;
    }
    apply(&created, &write(folder.path(), &wider), &[]).await;
    assert_eq!(premiere(&changed).await.limits, premiere(&created).await.limits);
}

/// Whoever searches for it finds all its evenings, also one that another file has added.
#[tokio::test]
async fn a_file_says_what_show_its_performances_belong_to() {
    let server = Server::start().await;
    let folder = tempfile::tempdir().expect("a folder");
    apply(&server, &write(folder.path(), &[]), &[]).await;
    let [premiere, second, third] =
        ["premiere", "second-night", "third-night"].map(|night| format!("performances/carmen-{night}"));
    assert_eq!(show(&server).await, ("Carmen".to_owned(), vec![premiere.clone(), second.clone()]));

    let changes = [
        ("title = \"Carmen\"", "title = \"카르멘\""),
        ("carmen-second-night", "carmen-third-night"),
        ("start_time = 2027-05-02", "start_time = 2027-05-03"),
    ];
    let applied = apply(&server, &write(folder.path(), &changes), &["--keep-omitted-dates"]).await;
    let applied = applied.as_array().expect("changes");
    let of_show = applied.iter().filter(|change| change["name"] == "shows/carmen").collect::<Vec<_>>();
    assert_eq!(
        json!(of_show),
        json!([
            {"name": "shows/carmen", "field": "title", "before": "Carmen", "after": "카르멘"},
            {"name": "shows/carmen", "field": format!("dates {third}"), "before": "", "after": third},
        ])
    );
    assert_eq!(show(&server).await, ("카르멘".to_owned(), vec![premiere, second, third]));
}

#[tokio::test]
async fn a_wrong_file_is_refused_with_its_line() {
    let server = Server::start().await;
    let folder = tempfile::tempdir().expect("a folder");
    let line = |part: &str| EXAMPLE.lines().position(|line| line.contains(part)).expect("a line") + 1;
    for (from, to, said) in [
        ("display_name = \"Carmen\"", "title = \"Carmen\"", "there is no field `title` here"),
        ("\"7m\"", "\"seven minutes\"", "a time such as \"10m\""),
        ("\"club.json\"", "\"barn.json\"", "barn.json: No such file"),
        // This one the node finds out.
        ("\"R\"", "\"Q\"", "prices[1].category: unknown category \"Q\""),
    ] {
        let file = write(folder.path(), &[(from, to)]);
        let told = fault(&server, &file).await;
        let place = format!("carmen.toml:{}: ", line(from));
        assert!(told.contains(&place) && told.contains(said), "{place} {said}: {told}");
        assert!(told.ends_with("; nothing was changed\n"), "{told}");
    }
    let file = write(folder.path(), &[]);
    apply(&server, &file, &[]).await;
    let file = write(folder.path(), &[("currency_code = \"KRW\"", "currency_code = \"USD\"")]);
    let told = fault(&server, &file).await;
    let place = format!("carmen.toml:{}: currency_code: is KRW and cannot change", line("currency_code = "));
    assert!(told.contains(&place), "{told}");
}

/// To people, and to a pipe, which goes on behind the last line.
async fn prints_what_happened(any: &str, order: &v1::Order) {
    let seat = ["history", "carmen-premiere", "--row", "A", "--seat", "1", "--zone", "Stalls"];
    let history = told(any, &seat).await;
    let types: Vec<&str> =
        history.as_array().expect("rows").iter().filter_map(|row| row["type"].as_str()).collect();
    assert_eq!(types, ["BLOCKED", "UNBLOCKED", "HELD", "PAYING", "PAID"]);
    assert_eq!(history[2]["labels"], json!(["Stalls, row A: 1, 2"]));
    assert_eq!(told(any, &["history", "carmen-premiere/1"]).await.as_array().map(Vec::len), Some(3));

    let changes = async |more: &[&str]| {
        let output = run(any, &[&["changes", "carmen-premiere"][..], more].concat()).await;
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let lines = String::from_utf8(output.stdout).expect("text");
        lines.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect::<Vec<Value>>()
    };
    let paid = changes(&["--type", "paid"]).await;
    assert_eq!((paid.len(), &paid[0]["order"]), (1, &json!(order.name)));
    assert_eq!(paid[0]["seat_labels"], json!(["Stalls, row A, seat 1", "Stalls, row A, seat 2"]));
    let cursor = paid[0]["cursor"].as_str().expect("the last line has one");
    assert_eq!(changes(&["--cursor", cursor]).await, [] as [Value; 0]);
    assert_eq!(changes(&["--type", "unblocked", "--type", "blocked"]).await.len(), 2);
}

#[tokio::test]
async fn seats_are_blocked_and_a_sale_is_cancelled() {
    let provider = provider(1.0).await;
    let server = Server::start_with(Options::default().paying_through(&provider)).await;
    let (folder, any) = (tempfile::tempdir().expect("a folder"), endpoint(&server));
    // The general sale is open already.
    let file = write(
        folder.path(),
        &[
            ("open_time = 2027-04-01", "open_time = 2020-04-01"),
            ("close_time = 2027-04-02", "close_time = 2020-04-02"),
            ("open_time = 2027-04-02", "open_time = 2020-04-02"),
            ("close_time = 2027-05-01", "close_time = 2099-05-01"),
        ],
    );
    apply(&server, &file, &[]).await;

    let row = ["carmen-premiere", "--zone", "Stalls", "--row", "A", "--seat", "1-2"];
    let blocked = told(&any, &[&["block"][..], &row, &["--yes"]].concat()).await;
    assert_eq!((&blocked["blocked"], &blocked["seats"]), (&json!(true), &json!([0, 1])));
    assert_eq!(blocked["labels"], json!(["Stalls, row A: 1, 2"]));
    hold(&server, &[1]).await.expect_err("it is out of the sale");
    refused(&any, &[&["block"][..], &row, &["--yes"]].concat(), Reason::SeatNotFree).await;
    assert_eq!(told(&any, &[&["unblock"][..], &row].concat()).await["blocked"], false);
    refused(&any, &[&["unblock"][..], &row].concat(), Reason::SeatNotBlocked).await;

    let hold = hold(&server, &[0, 1]).await.expect("they are free");
    let pay = v1::PayHoldRequest {
        hold: hold.name,
        buyer_id: "ann".into(),
        amount_minor: hold.amount_minor,
        payment_key: "key".into(),
        request_id: Uuid::new_v4().to_string(),
        ..Default::default()
    };
    let order = OrdersClient::new(server.channel()).pay_hold(pay).await.expect("it is paid").into_inner();
    let found = told(&any, &["find", "ann"]).await;
    assert_eq!((&found[0]["name"], &found[0]["state"]), (&json!(order.name), &json!("PAID")));
    assert_eq!(told(&any, &["find", "carmen-premiere/1"]).await, found);
    assert_eq!(told(&any, &["find", "bob"]).await, json!([]));
    refused(&any, &["find", "carmen-premiere/2"], Reason::OrderNotFound).await;
    prints_what_happened(&any, &order).await;

    let cancel = ["cancel", "carmen-premiere", "--reason", "the tenor is ill", "--yes"];
    let cancelled = told(&any, &cancel).await;
    assert_eq!(cancelled["job"], "jobs/performance-cancellation-carmen-premiere");
    super::eventually("the money is back", async || {
        (told(&any, &["find", "ann"]).await[0]["state"] == "REFUNDED").then_some(())
    })
    .await;
    let history = told(&any, &["history", "carmen-premiere/1"]).await;
    let mut rows = history.as_array().expect("rows").iter();
    let row = rows.find(|row| row["type"] == "CANCELLED").expect("it was cancelled");
    assert_eq!([&row["caused_by"], &row["reason"]], [&json!("caller"), &json!("the tenor is ill")]);
}
