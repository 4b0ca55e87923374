//! Today's node opens the store of each release, answers as the release did, and sells on.

use earlybird_persistence::JobId;
use earlybird_proto::v1;
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::changes_client::ChangesClient;
use prost::Message as _;
use serde::Deserialize;
use serde_json::{Value, json};
use tonic_types::StatusExt as _;

use super::calls::{buy, call, hold, try_call};
use super::stores::{ReleasedStore, open_upgraded};
use super::{RELEASES, find_differences, unpack};
use crate::support::{Server, run};

const GALA: &str = "performances/gala";

/// Fields that differ from one call or day to the next, by method.
const CHANGING: [(&str, &[&str]); 7] = [
    // A new owner begins a new series of versions.
    ("Seating/GetSeatMap", &["generation", "version"]),
    // `clean` has the result of the checks, whose list grows with the product.
    ("Admin/AuditPerformance", &["audit_time", "checks"]),
    ("CheckIns/GetDoorStatus", &["server_time"]),
    ("CheckIns/GetScannerTable", &["version", "table_time"]),
    // The forecast counts the buyers whose admissions have not ended yet.
    ("WaitingRooms/GetWaitingRoomStatus", &["update_time", "choosing", "unlikely_from"]),
    // The recording node had a mail server.
    ("OrderContacts/GetOrderContact", &["mail_off"]),
    ("OrderContacts/OpenOrder", &["mail_off"]),
];

/// Fields that depend on the clock, by the resource that a request names. The sale `running` was recorded with live holds, an offer,
/// a payment, a refund and an awaited deposit, whose deadlines pass. The coupon of `rex` is reserved for that deposit.
const BY_THE_CLOCK: [(&str, &[&str]); 4] = [
    (
        "performances/running",
        &[
            "states",
            "counts",
            "free_seats",
            "entries",
            "last_sequence",
            "events",
            "state",
            "update_time",
            "decline_reason",
            "decline_cause",
            "owed_minor",
            "failure",
            "virtual_account",
        ],
    ),
    // The close of resale ends a listing.
    ("performances/running-resale", &["resales", "seats_left"]),
    ("rex", &["state", "order"]),
    // A member gets another coupon every year.
    ("campaigns/birthday", &["issued"]),
];

/// A call, and the release's answer to it.
#[derive(Deserialize)]
struct Recorded {
    method: String,
    request: Value,
    answer: Value,
}

impl Recorded {
    fn may_differ_in(&self, path: &str) -> bool {
        let request = self.request.to_string();
        let changing = CHANGING.iter().filter(|(method, _)| *method == self.method);
        let by_the_clock = BY_THE_CLOCK.iter().filter(|(name, _)| request.contains(&format!("\"{name}")));
        let mut fields = changing.chain(by_the_clock).flat_map(|(_, fields)| fields.iter());
        fields.any(|field| path.split('.').any(|part| part == *field))
    }
}

#[tokio::test]
async fn sqlite_stores_answer_as_before_and_sell_on() {
    for release in RELEASES {
        check_store(&ReleasedStore::on_sqlite(release).await).await;
    }
}

#[tokio::test]
async fn postgres_stores_answer_as_before_and_sell_on() {
    for release in RELEASES {
        let Some(store) = ReleasedStore::on_postgres(release).await else { return };
        check_store(&store).await;
    }
}

async fn check_store(store: &ReleasedStore) {
    let recorded = unpack(&format!("{}/answers.json.gz", store.recording));
    let recorded: Vec<Recorded> = serde_json::from_slice(&recorded).expect("recorded answers");
    let (jobs, others): (Vec<_>, Vec<_>) =
        recorded.into_iter().partition(|call| call.method == "Jobs/GetJob");
    assert_jobs_are_stored(store, &jobs).await;
    assert_differences_are_stored(store, &others).await;
    assert_audit_is_clean(store).await;

    let mut server = Server::start_with(store.options()).await;
    assert_same_answers(store, &server, &others).await;
    assert_changes_have_order_fields(&server, &others).await;
    sell_on(&mut server).await;
    server.kill9().await;
    assert_audit_is_clean(store).await;
}

/// A node deletes a job 30 days after its end, so jobs are read from the upgraded store before a node runs.
async fn assert_jobs_are_stored(released: &ReleasedStore, jobs: &[Recorded]) {
    assert!(jobs.len() >= 4, "{} has {} jobs", released.recording, jobs.len());
    let store = open_upgraded(&released.url).await;
    for Recorded { answer, .. } in jobs {
        let id = answer["name"].as_str().and_then(|name| name.strip_prefix("jobs/")).expect("a job's name");
        let row = store.job(&JobId::new(id)).await.expect("a readable job").expect("the job");
        let arguments: Value = serde_json::from_str(&row.job.arguments).expect("JSON");
        let (done, state) = (row.progress.done.to_string(), format!("{:?}", row.state).to_uppercase());
        let stored = json!({"kind": row.job.kind, "arguments": arguments, "done": done, "state": state});
        assert_eq!(find_differences(&stored, answer, ""), [], "{id}");
    }
    store.close().await;
}

async fn assert_audit_is_clean(store: &ReleasedStore) {
    let audit = run(&["audit", "--store", &store.url]).await;
    let (report, errors) = (String::from_utf8_lossy(&audit.stdout), String::from_utf8_lossy(&audit.stderr));
    assert!(audit.status.success() && report.contains("gala"), "{}: {report}{errors}", store.recording);
}

async fn assert_same_answers(store: &ReleasedStore, server: &Server, calls: &[Recorded]) {
    assert!(calls.len() > 50, "{} has {} answers", store.recording, calls.len());
    let mut differences = Vec::new();
    for recorded in calls {
        let Recorded { method, request, answer } = recorded;
        let mut today = call(server, method, request.clone()).await;
        let lacks_amounts = store.recording.starts_with("7bf3f11");
        let mut expected = if lacks_amounts { add_amounts_of_changes(answer, calls) } else { answer.clone() };
        if method == "Payments/ListDifferences" {
            [&mut expected, &mut today].into_iter().for_each(remove_refused_refunds);
        }
        if method == "CheckIns/GetScannerTable" && expected["time_zone"] == "" {
            // A venue without a time zone now has the seller's.
            expected["time_zone"] = today["time_zone"].clone();
        }
        for (path, difference) in find_differences(&expected, &today, "") {
            if !recorded.may_differ_in(&path) {
                differences.push(format!("{method} {request}: {path} {difference}"));
            }
        }
    }
    assert!(differences.is_empty(), "{}:\n{}", store.recording, differences.join("\n"));
}

/// The refunds of `running` were refused for over a day, so the node gives them up, and its next reconciliation ends
/// their differences. [`assert_differences_are_stored`] reads those before a node runs.
fn remove_refused_refunds(answer: &mut Value) {
    let is_of_running = |order: &str| order.starts_with("performances/running/");
    let differences = answer["differences"].as_array_mut().expect("a list");
    differences.retain(|difference| !difference["order"].as_str().is_some_and(is_of_running));
}

async fn assert_differences_are_stored(released: &ReleasedStore, calls: &[Recorded]) {
    let store = open_upgraded(&released.url).await;
    let lists = calls.iter().filter(|call| call.method == "Payments/ListDifferences");
    for difference in lists.flat_map(|call| call.answer["differences"].as_array().expect("a list")) {
        let key = difference["payment_key"].as_str().expect("a key");
        let row = store.difference(key).await.expect("a readable difference").expect(key);
        assert_eq!(*row.kind, difference["kind"], "{key}");
    }
    store.close().await;
}

/// 7bf3f11 left `amount_minor` of `PAID` and `REFUNDED` unset, which its recorded histories show as 0. Today it must be the amount that the
/// release recorded for the order or the refund.
fn add_amounts_of_changes(answer: &Value, calls: &[Recorded]) -> Value {
    let mut answer = answer.clone();
    for change in answer.get_mut("changes").and_then(Value::as_array_mut).into_iter().flatten() {
        if change["type"] == "PAID" || change["type"] == "REFUNDED" {
            assert_eq!(change["amount_minor"], "0");
            let order = find_recorded_order(calls, change["order"].as_str().expect("a name"));
            let mut refunds = order["refunds"].as_array().into_iter().flatten();
            let source = refunds.find(|refund| refund["number"] == change["refund"]).unwrap_or(order);
            change["amount_minor"] = source["amount_minor"].clone();
        }
    }
    answer
}

fn find_recorded_order<'c>(calls: &'c [Recorded], name: &str) -> &'c Value {
    let found = calls.iter().find(|call| call.method == "Orders/GetOrder" && call.answer["name"] == name);
    &found.expect("each order is recorded").answer
}

/// The feed has the buyer, seats and amount of every order and refund that the release stored.
async fn assert_changes_have_order_fields(server: &Server, calls: &[Recorded]) {
    let request = v1::ReadChangesRequest {
        types: vec![Type::Paid.into(), Type::Refunded.into()],
        ..Default::default()
    };
    let mut stream =
        ChangesClient::new(server.channel()).read_changes(request).await.expect("a stream").into_inner();
    let mut count = 0;
    while let Some(message) = stream.message().await.expect("the feed is readable") {
        for change in message.changes {
            let change = v1::Change::decode(change).expect("a change");
            let order = find_recorded_order(calls, &change.order);
            let sources = if change.r#type() == Type::Paid {
                std::slice::from_ref(order)
            } else {
                order["refunds"].as_array().expect("refunds")
            };
            let matches = |source: &Value| {
                seats_before_exchanges(source) == json!(change.seats)
                    && number(&source["amount_minor"]) == change.amount_minor
            };
            assert!(sources.iter().any(matches), "{change:?} {order}");
            assert_eq!(order["buyer_id"], change.buyer_id);
            assert_eq!(order["currency_code"], change.currency_code);
            assert_eq!(change.seat_labels.len(), change.seats.len(), "{change:?}");
            count += 1;
        }
    }
    assert!(count > 15, "{count}");
}

/// The seats that an order was bought with, or the seats of a refund.
fn seats_before_exchanges(source: &Value) -> Value {
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let mut seats = list(&source["seats"]);
    for exchange in list(&source["exchanges"]).iter().rev() {
        for seat in &mut seats {
            if let Some(position) = list(&exchange["new_seats"]).iter().position(|new| new == seat) {
                *seat = exchange["old_seats"][position].clone();
            }
        }
    }
    seats.into()
}

async fn order_of(server: &Server, performance: &str, buyer: &str) -> Value {
    call(server, "Orders/ListOrders", json!({"parent": performance, "buyer_id": buyer})).await["orders"][0]
        .take()
}

/// Sells a free seat, refunds an order of the release to the buyer who has waited for its seat since, and restarts.
async fn sell_on(server: &mut Server) {
    let sold = json!({"performance": GALA, "buyer_id": "newcomer", "seats": [0]});
    assert_eq!(reason_of(try_call(server, "Seating/HoldSeats", sold).await), "SEAT_TAKEN");
    let new = buy(server, GALA, "newcomer", 30).await;

    let old = order_of(server, GALA, "fay").await;
    let refunded = call(server, "Orders/RefundOrder", json!({"name": old["name"], "buyer_id": "fay"})).await;
    assert_eq!(refunded["state"], "REFUNDED");
    assert_eq!(
        number(&refunded["fees_minor"]),
        number(&old["amount_minor"]) / 10,
        "the stored fee is a tenth"
    );

    server.kill9().await;
    server.restart().await;
    for order in [new, refunded] {
        assert_eq!(call(server, "Orders/GetOrder", json!({"name": order["name"]})).await, order);
    }
    let offers = call(server, "Seating/ListHolds", json!({"parent": GALA, "buyer_id": "gus"})).await;
    assert_eq!((&offers["holds"][0]["seats"], &offers["holds"][0]["offer"]), (&json!([7]), &json!(true)));
}

/// JSON has 64-bit numbers as text.
fn number(value: &Value) -> i64 {
    value.as_str().and_then(|text| text.parse().ok()).expect("a number")
}

fn reason_of(answer: Result<Value, tonic::Status>) -> String {
    answer.expect_err("a refusal").get_details_error_info().expect("a reason").reason
}

/// The stores of the first release, on SQLite and PostgreSQL.
async fn first_stores() -> impl Iterator<Item = ReleasedStore> {
    [Some(ReleasedStore::on_sqlite(RELEASES[0]).await), ReleasedStore::on_postgres(RELEASES[0]).await]
        .into_iter()
        .flatten()
}

#[tokio::test]
async fn report_counts_an_order_of_the_first_release_that_was_captured_late() {
    for store in first_stores().await {
        let server = Server::start_with(store.options()).await;
        let late = order_of(&server, "performances/late", "bob").await;
        assert_eq!((&late["captured_late"], &late["seats_left"]), (&json!(true), &json!([1, 2])));

        for (performance, seats_sold) in [("performances/late", Some(3)), (GALA, None)] {
            let request = json!({"performance": performance, "compare_journals": true});
            let report = call(&server, "Payments/GetReport", request).await;
            let lines = report["lines"].as_array().expect("lines");
            let sum = |field: &str| lines.iter().map(|line| number(&line[field])).sum::<i64>();
            let money =
                call(&server, "Admin/AuditPerformance", json!({"name": performance})).await["money"].take();
            let kept = number(&money["captured_minor"]) - number(&money["refunded_minor"]);
            assert_eq!(sum("kept_minor"), kept, "{}: {report} {money}", store.recording);
            if let Some(seats_sold) = seats_sold {
                assert_eq!(
                    (sum("seats_sold"), sum("price_minor")),
                    (seats_sold, number(&money["captured_minor"]))
                );
            }
            assert_eq!(report["journals"]["differing"], json!([]));
        }
    }
}

#[tokio::test]
async fn campaign_of_the_first_release_with_two_hyphens_applies_to_any_performance() {
    for store in first_stores().await {
        let server = Server::start_with(store.options()).await;
        let coupon =
            call(&server, "Coupons/ListCoupons", json!({"member_id": "sam"})).await["coupons"][0].take();
        assert_eq!(coupon["campaign"], "campaigns/sale--2027");
        let hold = hold(&server, GALA, "sam", 30).await;
        let mut request = json!({"hold": hold["name"], "buyer_id": "sam", "coupon": coupon["name"]});
        let quote = call(&server, "Coupons/QuotePrice", request.clone()).await;
        request["amount_minor"] = quote["payable_minor"].clone();
        request["payment_key"] = json!("gala-sam");
        let order = call(&server, "Orders/PayHold", request).await;
        assert_eq!((&order["state"], number(&order["discount_minor"])), (&json!("PAID"), 7_000));
    }
}

#[tokio::test]
async fn campaign_of_the_first_release_can_be_claimed_only_with_the_setting() {
    let claim = async |server: &Server, campaign: &str| {
        try_call(server, "Coupons/ClaimCoupon", json!({"campaign": campaign, "member_id": "bob"})).await
    };
    for store in first_stores().await {
        let mut server = Server::start_with(store.options()).await;
        for campaign in ["campaigns/welcome", "campaigns/birthday"] {
            assert_eq!(reason_of(claim(&server, campaign).await), "CAMPAIGN_NOT_CLAIMABLE");
        }
        server.kill9().await;
        server.set_variable("EARLYBIRD_COUPONS__CLAIMABLE_BY_DEFAULT", "true");
        server.restart().await;
        assert_eq!(claim(&server, "campaigns/welcome").await.expect("a coupon")["state"], "ISSUED");
        assert_eq!(reason_of(claim(&server, "campaigns/birthday").await), "CAMPAIGN_NOT_CLAIMABLE");
    }
}
