//! A dropped or shared message loses no fact.

use serde_json::json;

use super::{ANN, CARMEN, Theatre};

impl Theatre {
    async fn postpone_to_february(&self) {
        self.call(
            "Admin/PostponePerformance",
            json!({"name": CARMEN, "start_time": "2100-02-01T10:30:00Z", "reason": "A storm"}),
        )
        .await;
    }
}

#[tokio::test]
async fn corrected_postponement_keeps_the_booked_date_the_reason_and_the_refund() {
    let Some(mut theatre) = Theatre::open_unreachable(&[]).await else { return };
    theatre.buy_as(ANN, 0).await;
    theatre.postpone_to_february().await;
    theatre.update_performance("startTime", json!({"start_time": "2100-02-01T11:00:00Z"})).await;
    theatre.inbox.start(&[]).await;
    theatre.inbox.take(ANN, "New date").await.assert_says(&[
        "January 2100",
        "20:00",
        "A storm",
        "full refund",
    ]);
}

#[tokio::test]
async fn cleared_start_is_not_mailed_and_the_next_start_is() {
    let Some(theatre) = Theatre::open().await else { return };
    let venue = json!({"name": "venues/hall", "address": "175 Sejong-daero\nSeoul"});
    theatre.call("Catalog/UpdateVenue", json!({"venue": venue, "update_mask": "address"})).await;
    theatre.update_performance("seatNotes", json!({"seat_notes": [{"seats": [0], "text": "Pillar"}]})).await;
    theatre.buy_as(ANN, 0).await;
    theatre.inbox.take(ANN, "Your booking").await.assert_says(&["175 Sejong-daero, Seoul", "Pillar"]);

    theatre.update_performance("startTime", json!({})).await;
    // The node reads the feed in order, so this confirmation shows that it has passed the update.
    theatre.buy_as("bob@example.com", 1).await;
    theatre.inbox.take("bob@example.com", "Your booking").await;
    theatre.wait_until_idle().await;
    theatre.update_performance("startTime", json!({"start_time": "2100-02-01T10:30:00Z"})).await;
    theatre.inbox.take(ANN, "New date").await.assert_says(&["1 January 2100", "1 February 2100"]);
}

#[tokio::test]
async fn seller_is_not_told_that_listed_tickets_stay_valid() {
    let Some(theatre) = Theatre::open_market().await else { return };
    theatre.list(&theatre.buy_with("ann", 0, "key").await, &[0]).await;
    theatre.postpone_to_february().await;
    let mail = theatre.inbox.take(ANN, "New date").await;
    mail.assert_says(&["stay on sale", "withdraw"]);
    assert!(!mail.text.contains("valid"), "{}", mail.text);
}

#[tokio::test]
async fn withheld_tickets_follow_although_their_seat_was_listed_at_a_change() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let reveal = async |span: &str| {
        theatre.update_performance("revealBeforeStart", json!({"reveal_before_start": span})).await
    };
    reveal("10800s").await;
    let order = theatre.buy_with("ann", 0, "key").await;
    theatre.inbox.take(ANN, "Your booking").await;
    theatre.list(&order, &[0]).await;
    reveal("7200s").await;
    // The message with the tickets is looked at again before this one leaves.
    theatre.postpone_to_february().await;
    theatre.inbox.take(ANN, "New date").await;
    theatre.update_performance("startTime", json!({"start_time": "2100-01-01T10:30:00Z"})).await;
    reveal("10800s").await;
    theatre.call("Orders/WithdrawFromResale", json!({"name": order, "buyer_id": "ann"})).await;
    theatre.inbox.take(ANN, "Your seats are back").await.assert_says(&["follow by mail"]);
    theatre.update_performance("revealBeforeStart", json!({})).await;
    assert!(theatre.inbox.take(ANN, "Your tickets for").await.read_file(".pdf").is_some());
}
