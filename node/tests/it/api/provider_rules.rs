//! Rules of the provider's API: required fields, slow listings, final refusals and expired virtual accounts.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::order::State;
use toss_sim::Behaviour;

use super::depositing::{open, open_untold};
use super::house::*;
use super::paying::{READ_TIMEOUT, Shop};
use super::reconciling::reconcile;

/// Pays for three seats in a payment window that declares a tax-free part.
async fn pay_tax_free(shop: &Shop, tax_free_minor: i64) -> v1::Order {
    let hold = shop.house.hold("ann", &[0, 1, 10]).await.expect("free seats");
    let session = serde_json::json!({
        "paymentKey": "key", "orderId": shop.reference(&hold.name).await,
        "amount": hold.amount_minor, "taxFreeAmount": tax_free_minor,
    });
    shop.simulator.provider().open(serde_json::from_value(session).expect("a session")).expect("it opens");
    shop.pay(&hold, "key").await.expect("it is paid")
}

#[tokio::test]
async fn partial_refunds_share_the_tax_free_amount() {
    for tax_free_minor in [2 * STALLS_MINOR + CIRCLE_MINOR, 10_001] {
        let shop = Shop::open().await;
        let order = pay_tax_free(&shop, tax_free_minor).await;
        for seat in [0, 10, 1] {
            shop.house.orders.clone().refund_order(refund(&order, &[seat])).await.unwrap();
        }
        assert_eq!(shop.books(), (order.amount_minor, order.amount_minor));
    }
}

#[tokio::test]
async fn cancelled_performance_refunds_a_tax_free_payment() {
    let shop = Shop::open().await;
    let order = pay_tax_free(&shop, 10_001).await;
    let request = v1::CancelPerformanceRequest { name: NAME.into(), ..Default::default() };
    shop.house.admin.clone().cancel_performance(request).await.unwrap();
    let refunded = shop.until_it_is(&order, State::Refunded).await;
    assert_eq!(refunded.refunds.len(), 1);
    assert_eq!(shop.books(), (order.amount_minor, order.amount_minor));
}

#[tokio::test]
async fn partial_refund_in_dollars_names_its_currency() {
    let shop = Shop::open().await;
    let price = |category: &str| v1::Price { category: category.into(), amount_minor: 2_550 };
    let performance = v1::Performance {
        display_name: "Aida".into(),
        venue: "venues/opera".into(),
        currency_code: "USD".into(),
        prices: vec![price("Stalls"), price("Circle")],
        phases: vec![general(-3_600, 3_600)],
        ..Default::default()
    };
    let request = v1::CreatePerformanceRequest {
        performance_id: "aida".into(),
        performance: Some(performance),
        request_id: request_id(),
    };
    CatalogClient::new(shop.house.server.channel()).create_performance(request).await.unwrap();
    let request =
        v1::HoldSeatsRequest { performance: "performances/aida".into(), ..hold_request("ann", &[0, 1]) };
    let hold = shop.house.seating.clone().hold_seats(request).await.unwrap().into_inner();
    let order = shop.pay(&hold, "sim.USD.1").await.unwrap();
    shop.house.orders.clone().refund_order(refund(&order, &[0])).await.unwrap();
    assert_eq!(shop.books(), (5_100, 2_550));
}

#[tokio::test]
async fn listing_may_take_longer_than_the_read_timeout() {
    let read_timeout = humantime::parse_duration(READ_TIMEOUT).unwrap();
    let latency_median_ms = read_timeout.as_secs_f64() * 1_000.0 + 300.0;
    let shop = Shop::build(Behaviour { latency_median_ms, ..Behaviour::default() }, Plan::default()).await;
    assert_eq!(reconcile(&shop, false).await.1, v1::ReconcileSummary::default());
}

#[tokio::test]
async fn invalid_request_is_declined_after_one_confirm() {
    let shop = Shop::open().await;
    let hold = shop.house.hold("ann", &[0]).await.unwrap();
    let (_, reason, _) = failure(shop.pay(&hold, "sim.INVALID_REQUEST-always.1").await);
    assert_eq!(reason, Reason::PaymentDeclined);
    assert_eq!(shop.until(1, State::Declined).await.decline_reason, "INVALID_REQUEST");
    assert_eq!(shop.simulator.provider().counts()["confirm"], 1);
}

#[tokio::test]
async fn expired_account_frees_its_seats_whichever_status_it_has() {
    for expired_accounts_keep_status in [false, true] {
        let behaviour =
            Behaviour { deposit_within_ms: 2_000, expired_accounts_keep_status, ..Behaviour::default() };
        let shop = open_untold(behaviour, None).await;
        let order = shop.await_deposit(&[0], "sim.virtual-account.1").await;
        shop.bob_waits_for(0).await;
        shop.until_it_is(&order, State::Declined).await;
        shop.assert_closed("sim.virtual-account.1");
        shop.until_bob_has(0).await;
    }
}

#[tokio::test]
async fn issued_account_is_not_counted_as_a_refund() {
    let shop = open(Behaviour { lists_issued_accounts: true, ..Behaviour::default() }).await;
    shop.deposited(&[0], "sim.virtual-account.1").await;
    let (differences, summary) = reconcile(&shop, false).await;
    assert_eq!(differences, []);
    assert_eq!((summary.captured_minor, summary.cancelled_minor, summary.asked), (STALLS_MINOR, 0, 0));
}
