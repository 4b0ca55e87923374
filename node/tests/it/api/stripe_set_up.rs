//! Stripe with wrong keys, other methods, a shared account and a restored store.

use serde_json::{Value, json};
use stripe_sim::{Behaviour, SECRET_KEY};

use super::house::*;
use super::stripe::{StripeShop, list_differences, read_decline};
use crate::released::calls::{call, try_call};
use crate::support::run;

async fn reconcile(house: &House) {
    let soon = (jiff::Timestamp::now() + std::time::Duration::from_secs(60)).to_string();
    let output =
        run(&["reconcile", "--repair", "--to", &soon, "--node", &format!("http://{}", house.server.grpc())])
            .await;
    assert!(matches!(output.status.code(), Some(0 | 1)) && !output.stdout.is_empty(), "{output:?}");
}

#[tokio::test]
async fn fault_of_the_set_up_is_logged_and_counted_and_no_decline_of_the_card() {
    let shop = StripeShop::open(Plan::default()).await;
    let cases = [
        (Behaviour::default(), "expired_card", "CARD_EXPIRED"),
        (Behaviour { forbidden: vec!["create".into()], ..Behaviour::default() }, "card", "SET_UP"),
        (Behaviour::default(), "foreign", "SET_UP"),
        (Behaviour { is_inactive: true, ..Behaviour::default() }, "card", "SET_UP"),
    ];
    for (seat, (behaviour, steps, cause)) in (0..).zip(cases) {
        shop.stripe.provider().behave(behaviour).unwrap();
        read_decline(shop.pay(seat, steps).await);
        let order = call(
            &shop.house.server,
            "Orders/GetOrder",
            json!({"name": format!("{NAME}/orders/{}", seat + 1)}),
        )
        .await;
        assert_eq!(order["decline_cause"], cause, "{order}");
        assert_eq!(shop.house.metric("earlybird_payments_misconfigured_total").await as u32, seat);
    }
    assert!(shop.house.server.log().contains("rak_create"), "{}", shop.house.server.log());
}

#[tokio::test]
async fn intent_names_the_title_and_the_booking_reference() {
    let shop = StripeShop::open(Plan::default()).await;
    let order = shop.pay(0, "card").await.unwrap();
    let order = call(&shop.house.server, "Orders/GetOrder", json!({"name": order.name})).await;
    let title =
        call(&shop.house.server, "Catalog/GetPerformance", json!({"name": NAME})).await["display_name"]
            .clone();
    let [title, reference, id] =
        [&title, &order["booking_reference"], &order["payment_intent"]].map(|text| text.as_str().unwrap());
    let request = reqwest::Client::builder()
        .no_proxy()
        .build()
        .unwrap()
        .get(format!("{}/v1/payment_intents/{id}", shop.stripe.url()));
    let intent: Value =
        serde_json::from_str(&request.bearer_auth(SECRET_KEY).send().await.unwrap().text().await.unwrap())
            .unwrap();
    assert_eq!(intent["description"], format!("{title} ({reference})"));
}

#[tokio::test]
async fn seat_is_listed_only_if_its_method_can_still_be_refunded_at_the_close() {
    let shop = StripeShop::open(Plan::default()).await;
    let start = (jiff::Timestamp::now() + std::time::Duration::from_secs(300 * 86_400)).to_string();
    let phases = json!([{"kind": "GENERAL", "open_time": "2020-01-01T00:00:00Z", "close_time": start}]);
    let terms = json!({"name": NAME, "resale_policy": {}, "start_time": start, "phases": phases});
    call(
        &shop.house.server,
        "Admin/UpdatePerformance",
        json!({"performance": terms, "update_mask": "resalePolicy,startTime,phases"}),
    )
    .await;
    for (seat, method) in (0..).zip(["card", "klarna", "unheard_of"]) {
        let order = shop.pay(seat, &format!("method-{method}")).await.unwrap();
        let listing = json!({"name": order.name, "buyer_id": order.buyer_id, "seats": [seat]});
        assert_eq!(
            try_call(&shop.house.server, "Orders/ListForResale", listing).await.is_ok(),
            method == "card",
            "{method}"
        );
    }
}

#[tokio::test]
async fn installation_ignores_the_payments_of_another() {
    let named = |name| Plan::default().with("EARLYBIRD_PAYMENTS__STRIPE__INSTALLATION", name);
    let north = StripeShop::open(named("north")).await;
    let south =
        StripeShop::open(named("south").with("EARLYBIRD_PAYMENTS__STRIPE__BASE_URL", &north.stripe.url()))
            .await;
    north.pay(0, "north").await.unwrap();
    south.pay(0, "south").await.unwrap();
    reconcile(&south.house).await;
    assert_eq!((list_differences(&south.house).await, north.books().0), (Vec::new(), 2 * STALLS_MINOR));
}

#[tokio::test]
async fn hold_whose_order_a_restore_has_lost_is_not_charged_again() {
    let StripeShop { mut house, stripe } = StripeShop::open(Plan::default()).await;
    let hold = house.hold("alice", &[0]).await.unwrap();
    house.server.kill9().await;
    let files = ["earlybird.db", "earlybird.db-wal"].map(|name| house.server.file(name));
    let backup = files.each_ref().map(|file| std::fs::read(file).unwrap());
    let mut house = house.restart().await;
    house.orders.clone().pay_hold(pay_request(&hold, "ctoken_1")).await.unwrap();
    house.server.kill9().await;
    files.iter().zip(backup).for_each(|(file, content)| std::fs::write(file, content).unwrap());
    house.server.set_variable("EARLYBIRD_SHARD__FIRST_NUMBER", "1000000000");
    let shop = StripeShop { house: house.restart().await, stripe };
    reconcile(&shop.house).await;
    let again = shop.house.orders.clone().pay_hold(pay_request(&hold, "ctoken_2")).await;
    assert_eq!(read_decline(again.map(tonic::Response::into_inner)), "ALREADY_PAID");
    assert_eq!(shop.books(), (STALLS_MINOR, 0));
}
