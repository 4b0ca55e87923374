//! Payments in dollars and yen.

use reqwest::Method;
use serde_json::{Value, json};
use toss_sim::Behaviour;

use crate::support::{Answer, Shop, answer, assert_refused, start};

async fn confirm(shop: &Shop, key: &str, amount: Value) -> Answer {
    let body = json!({"paymentKey": key, "orderId": "order-1", "amount": amount});
    answer(shop.request(Method::POST, "/v1/payments/confirm").json(&body)).await
}

async fn cancel(shop: &Shop, key: &str, amount: f64) -> Answer {
    let body = json!({"cancelReason": "cannot come", "cancelAmount": amount, "currency": "USD"});
    answer(shop.request(Method::POST, &format!("/v1/payments/{key}/cancel")).json(&body)).await
}

#[tokio::test]
async fn dollars_are_captured_and_refunded_to_the_cent() {
    let (_simulator, shop) = start(Behaviour::default()).await;
    let key = "sim.USD.1";
    let (_, payment) = confirm(&shop, key, json!(25.3)).await;
    assert_eq!((&payment["currency"], &payment["totalAmount"]), (&json!("USD"), &json!(25.3)));
    assert_refused(&cancel(&shop, key, 0.005).await, "NOT_CANCELABLE_AMOUNT");
    // In floating point, 25.3 - 0.1 - 0.2 is not 25.
    assert_eq!(cancel(&shop, key, 0.1).await.1["balanceAmount"], json!(25.2));
    assert_eq!(cancel(&shop, key, 0.2).await.1["balanceAmount"], json!(25));
    assert_eq!(cancel(&shop, key, 25.0).await.1["balanceAmount"], json!(0));
    let totals = shop.totals().await;
    assert_eq!((totals.captured_amount, totals.refunded_amount), (2_530, 2_530));
}

#[tokio::test]
async fn amount_has_at_most_the_decimals_of_its_currency() {
    let (_simulator, shop) = start(Behaviour::default()).await;
    for (key, amount) in [("won", 25.5), ("sim.JPY.1", 25.5), ("sim.USD.1", 25.505), ("sim.USD.2", 1e300)] {
        assert_refused(&confirm(&shop, key, json!(amount)).await, "INVALID_REQUEST");
    }
    let (_, payment) = confirm(&shop, "sim.JPY.2", json!(3_000)).await;
    assert_eq!((&payment["currency"], &payment["totalAmount"]), (&json!("JPY"), &json!(3_000)));
}

#[tokio::test]
async fn partial_refund_in_dollars_needs_the_currency() {
    let (_simulator, shop) = start(Behaviour::default()).await;
    confirm(&shop, "sim.USD.1", json!(25)).await;
    assert_refused(&shop.cancel("sim.USD.1", Some(10)).await, "INVALID_REQUEST");
    assert_eq!(shop.cancel("sim.USD.1", None).await.1["status"], "CANCELED");
}

#[tokio::test]
async fn session_sets_the_currency() {
    let (_simulator, shop) = start(Behaviour::default()).await;
    let session = json!({"paymentKey": "key-1", "orderId": "order-1", "amount": 0.29, "currency": "USD"});
    shop.sim(Method::POST, "/sessions", Some(session)).await;
    let (_, payment) = confirm(&shop, "key-1", json!(0.29)).await;
    assert_eq!((&payment["status"], &payment["currency"]), (&json!("DONE"), &json!("USD")));
    assert_eq!(shop.totals().await.captured_amount, 29);
}
