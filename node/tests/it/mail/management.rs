//! A manager's tasks: postponing, reservations by telephone, and the sheets.

use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use super::{ANN, CARMEN, Theatre, column_of, text_of};
use crate::chaos::eventually;

fn in_hours(hours: i64) -> String {
    (Timestamp::now() + SignedDuration::from_hours(hours)).to_string()
}

impl Theatre {
    async fn reserve(&self, seats: Value, until: &str) -> Value {
        let request = json!({"performance": CARMEN, "buyer_id": "ann", "seats": seats, "expire_time": until});
        self.call("BoxOffice/CreateLongHold", request).await
    }

    async fn list_reservations(&self) -> Value {
        self.call("BoxOffice/ListLongHolds", json!({"parent": CARMEN})).await["long_holds"].clone()
    }

    async fn sell_for_cash(&self, hold: &Value) -> Value {
        let sale = json!({"hold": hold["name"], "buyer_id": hold["buyer_id"], "amount_minor": hold["amount_minor"], "channel": "BOX_OFFICE_CASH"});
        self.call("BoxOffice/SellHold", sale).await
    }

    async fn assert_sound(&self) {
        let audit = self.call("Admin/AuditPerformance", json!({"name": CARMEN})).await;
        assert_eq!(audit["clean"], true, "{audit}");
    }
}

#[tokio::test]
async fn postponement_moves_the_times_tells_the_buyers_and_refunds_earlier_orders_in_full() {
    let Some(mut theatre) = Theatre::open().await else { return };
    let terms = json!({
        "refund_policy": {"buyers_forbidden": true}, "booking_fee_minor": 1_000,
        "allotments": [{"id": "house", "seats": [50], "release_time": "2100-01-01T09:30:00Z"}],
    });
    theatre.update_performance("refundPolicy,bookingFeeMinor,allotments", terms).await;
    let earlier = theatre.buy_as(ANN, 0).await;
    theatre.run_ctl("postpone|carmen|--to|2100-03-01 19:30|--reason|The tenor is <ill>").await;
    theatre.inbox.take(ANN, "New date").await.assert_says(&["The tenor is <ill>", "March", "refund"]);
    let later = theatre.buy_as("bob@example.com", 1).await;
    theatre.server.kill9().await;
    theatre.server.restart().await;

    let moved = theatre.call("Catalog/GetPerformance", json!({"name": CARMEN})).await;
    assert_eq!(moved["allotments"][0]["release_time"], "2100-03-01T09:30:00Z");
    assert_eq!(moved["former_starts"][0]["reason"], "The tenor is <ill>");
    let refund = |order: &Value| json!({"name": order["name"], "buyer_id": order["buyer_id"]});
    assert_eq!(theatre.refusal_of("Orders/RefundOrder", refund(&later)).await, "REFUND_NOT_ALLOWED");
    assert_eq!(theatre.call("Orders/RefundOrder", refund(&earlier)).await["refunded_minor"], "51000");
    theatre.assert_prints("changes|carmen", &["POSTPONED"]).await;
    theatre.assert_sound().await;

    let past = json!({"name": CARMEN, "start_time": in_hours(-1)});
    assert_eq!(theatre.refusal_of("Admin/PostponePerformance", past).await, "INVALID_FIELD");
    theatre.call("Admin/CancelPerformance", json!({"name": CARMEN})).await;
    let again = json!({"name": CARMEN, "start_time": in_hours(1)});
    assert_eq!(theatre.refusal_of("Admin/PostponePerformance", again).await, "PERFORMANCE_CANCELLED");
}

#[tokio::test]
async fn reservation_outlasts_a_crash_and_is_sold_or_lapses() {
    let Some(mut theatre) = Theatre::open_unreachable(&[]).await else { return };
    theatre.update_contact(json!({"buyer_id": "ann", "name": "Ann Müller"})).await;
    let hold = theatre.reserve(json!([0, 1]), &in_hours(13 * 24)).await;
    let mut terms = theatre.call("Catalog/GetPerformance", json!({"name": CARMEN})).await;
    terms["hold_ack"] = json!("MEMORY");
    let quick = theatre
        .call("Catalog/CreatePerformance", json!({"performance_id": "quick", "performance": terms}))
        .await;
    let request =
        json!({"performance": quick["name"], "buyer_id": "bob", "count": 1, "expire_time": in_hours(1)});
    let of_quick = theatre.call("BoxOffice/CreateLongHold", request).await;
    theatre.server.kill9().await;
    theatre.server.restart().await;
    theatre.call("Seating/GetHold", json!({"name": of_quick["name"], "buyer_id": "bob"})).await;
    assert_eq!(column_of(&theatre.list_reservations().await, "buyer_name"), json!(["Ann Müller"]));
    let extension = json!({"name": hold["name"], "buyer_id": "ann"});
    assert_eq!(theatre.refusal_of("Seating/ExtendHold", extension).await, "LIMIT_REACHED");
    for (hours, reason) in [(15 * 24, "LIMIT_REACHED"), (-1, "HOLD_EXPIRED")] {
        let request =
            json!({"performance": CARMEN, "buyer_id": "bob", "count": 1, "expire_time": in_hours(hours)});
        assert_eq!(theatre.refusal_of("BoxOffice/CreateLongHold", request).await, reason);
    }
    assert_eq!(theatre.sell_for_cash(&hold).await["state"], "PAID");

    theatre.reserve(json!([2]), &(Timestamp::now() + SignedDuration::from_secs(5)).to_string()).await;
    eventually("it lapses", async || (theatre.list_reservations().await == json!([])).then_some(())).await;
    theatre.assert_sound().await;
}

#[tokio::test]
async fn pair_moves_by_one_seat_within_its_row() {
    let Some(theatre) = Theatre::open_unreachable(&[]).await else { return };
    let order = theatre.sell_for_cash(&theatre.reserve(json!([4, 5]), &in_hours(1)).await).await;
    let exchange = json!({"name": order["name"], "old_seats": [4, 5], "new_seats": [5, 6]});
    let mut seats =
        theatre.call("Orders/ExchangeSeats", exchange).await["seats_left"].as_array().expect("seats").clone();
    seats.sort_by_key(Value::as_u64);
    assert_eq!(seats, [5, 6]);
    theatre.reserve(json!([4]), &in_hours(1)).await;
    theatre.assert_sound().await;
}

#[tokio::test]
async fn mail_about_a_cash_refund_names_the_box_office_and_no_card() {
    let Some(theatre) = Theatre::open().await else { return };
    theatre.update_contact(json!({"buyer_id": "ann", "email": ANN})).await;
    let order = theatre.sell_for_cash(&theatre.reserve(json!([1]), &in_hours(1)).await).await;
    theatre.call("Orders/RefundOrder", json!({"name": order["name"]})).await;
    theatre
        .call("Orders/SettleRefund", json!({"name": order["name"], "refund": 1, "outcome": "MOVED"}))
        .await;
    theatre.inbox.take(ANN, "Refund").await.assert_says(&["refunded ₩50,000 at the box office."]);
}

#[tokio::test]
async fn sheets_have_the_sums_of_the_report() {
    let Some(theatre) = Theatre::open_unreachable(&[]).await else { return };
    theatre.update_performance("bookingFeeMinor", json!({"booking_fee_minor": 1_000})).await;
    let online = theatre.buy_as("bob@example.com", 0).await;
    theatre.call("Orders/RefundOrder", json!({"name": online["name"], "fee_minor": 6_000})).await;
    theatre.update_contact(json!({"buyer_id": "ann", "name": "=Ann"})).await;
    let cash = theatre.sell_for_cash(&theatre.reserve(json!([1, 2, 3]), &in_hours(1)).await).await;
    for (seat, refund) in [(1, Some(2)), (2, None)] {
        theatre.call("Orders/RefundOrder", json!({"name": cash["name"], "seats": [seat]})).await;
        // The second refund is still in the drawer.
        if refund.is_some() {
            theatre
                .call(
                    "Orders/SettleRefund",
                    json!({"name": cash["name"], "refund": refund, "outcome": "MOVED"}),
                )
                .await;
        }
    }
    theatre
        .call("BoxOffice/IssueComplimentary", json!({"performance": CARMEN, "buyer_id": "cat", "seats": [9]}))
        .await;

    let period = json!({"from_time": in_hours(-1), "to_time": in_hours(1), "time_zone": "Asia/Seoul"});
    let cash_up = theatre.call("BoxOffice/GetCashUp", period).await;
    let settlement = theatre.call("Payments/GetSettlement", json!({"performance": CARMEN})).await;
    let report = theatre.call("Payments/GetReport", json!({"performance": CARMEN})).await;
    let add = |lines: &Value, field: &str| -> i64 {
        let amounts = column_of(lines, field);
        amounts
            .as_array()
            .expect("a list")
            .iter()
            .map(|amount| text_of(amount).parse::<i64>().expect("a number"))
            .sum()
    };
    assert_eq!(add(&report["lines"], "kept_minor"), 6_000 + 2 * 51_000);
    for field in ["seats_sold", "seats_returned", "price_minor", "fee_minor", "refunded_minor", "kept_minor"]
    {
        for sheet in [&cash_up, &settlement] {
            assert_eq!(
                add(&column_of(&sheet["lines"], "sums"), field),
                add(&report["lines"], field),
                "{field}: {sheet}"
            );
        }
    }
    theatre.assert_prints("cash-up|--day|2020-01-01|--time-zone|UTC", &["nothing was sold"]).await;
    theatre.assert_prints("report|carmen", &["not checked against any provider: 1 orders"]).await;
    theatre.assert_prints("settlement|carmen", &["complimentary", "108000"]).await;
    theatre.assert_prints("settlement|carmen|--csv", &[r#""carmen","Stalls","complimentary""#]).await;
    theatre.assert_prints("orders|carmen|--csv", &["'=Ann"]).await;
}
