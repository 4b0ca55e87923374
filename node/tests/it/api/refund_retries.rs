//! Refunds whose first attempt at the provider has no definite outcome.

use earlybird_proto::Reason;
use earlybird_proto::v1::order::State;
use toss_sim::Behaviour;

use super::cancellation::cancel;
use super::house::*;
use super::paying::Shop;

/// Refunds two seats one after the other. The first refund succeeds at once, and the second meets these faults.
async fn check_last_refund(behaviour: Behaviour, faults: &str) {
    let shop = Shop::build(behaviour, Plan::default()).await;
    let hold = shop.house.hold("ann", &[0, 1]).await.expect(faults);
    let order = shop.pay(&hold, &format!("sim.cancel-reset-done.{faults}.1")).await.expect(faults);
    shop.house.orders.clone().refund_order(refund(&order, &[0])).await.expect(faults);
    shop.house.orders.clone().refund_order(refund(&order, &[1])).await.expect(faults);
    let order = shop.until(1, State::Refunded).await;
    assert_eq!((order.refunds.len(), shop.books()), (2, (2 * STALLS_MINOR, 2 * STALLS_MINOR)), "{faults}");
}

#[tokio::test]
async fn refusal_of_a_retry_is_checked_against_the_record() {
    for faults in [
        // The money is back by the time at which the retry is refused.
        "cancel-COMMON_ERROR.cancel-done-NOT_CANCELABLE_AMOUNT",
        "cancel-silent.cancel-done-NOT_CANCELABLE_PAYMENT",
        "delay-100.cancel-late-170-COMMON_ERROR",
    ] {
        for partial_refunds_end_cancelled in [false, true] {
            check_last_refund(Behaviour { partial_refunds_end_cancelled, ..Behaviour::default() }, faults)
                .await;
        }
    }
}

#[tokio::test]
async fn refusal_of_a_retry_counts_if_the_record_shows_no_refund() {
    let shop = Shop::open().await;
    let hold = shop.house.hold("ann", &[0]).await.unwrap();
    let order = shop.pay(&hold, "sim.cancel-COMMON_ERROR.cancel-NOT_CANCELABLE_AMOUNT.1").await.unwrap();
    let (_, reason, details) = failure(shop.house.orders.clone().refund_order(refund(&order, &[])).await);
    assert_eq!(reason, Reason::RefundFailed);
    assert_eq!(details.error_info().unwrap().metadata["provider_reason"], "NOT_CANCELABLE_AMOUNT");
    assert_eq!(shop.books(), (STALLS_MINOR, 0));
}

fn repeating_errors() -> Behaviour {
    Behaviour { repeats_server_errors: true, ..Behaviour::default() }
}

#[tokio::test]
async fn repeated_server_error_gets_a_new_key() {
    check_last_refund(repeating_errors(), "cancel-COMMON_ERROR-2").await;

    let shop = Shop::build(repeating_errors(), Plan::default()).await;
    let hold = shop.house.hold("ann", &[0]).await.unwrap();
    shop.pay(&hold, "sim.COMMON_ERROR.cancel-COMMON_ERROR.1").await.unwrap();
    cancel(&shop.house).await;
    shop.until(1, State::Refunded).await;
    assert_eq!(shop.books(), (STALLS_MINOR, STALLS_MINOR));
}

#[tokio::test]
async fn partial_refund_under_a_new_key_is_guarded_by_the_balance() {
    let shop = Shop::build(repeating_errors(), Plan::default()).await;
    let hold = shop.house.hold("ann", &[0, 1, 2]).await.unwrap();
    let key = "sim.cancel-late-300-COMMON_ERROR.1";
    let order = shop.pay(&hold, key).await.unwrap();
    shop.house.orders.clone().refund_order(refund(&order, &[0])).await.unwrap();
    // The provider's timers end in order, so the first attempt has been carried out when this payment is captured.
    let later = shop.house.hold("bob", &[10]).await.unwrap();
    shop.pay(&later, "sim.silent-late-400.2").await.unwrap();
    assert_eq!(shop.books(), (3 * STALLS_MINOR + CIRCLE_MINOR, STALLS_MINOR));
}
