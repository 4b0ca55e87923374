//! Refunds that people have to do with: made by hand at the provider, refused by it without end, or paid back by another way.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::payment_difference::Kind;
use earlybird_proto::v1::payments_client::PaymentsClient;
use earlybird_proto::v1::refund::{Reason as RefundReason, State as RefundState};
use tonic::Code;
use toss_sim::Behaviour;

use super::cancellation::{cancel, finished};
use super::depositing;
use super::house::*;
use super::paying::Shop;
use super::reconciling::reconcile;

/// The provider refuses every refund with a code that says nothing definite.
const NEVER_REFUNDED: &str = "sim.cancel-COMMON_ERROR-always.1";

async fn bought(shop: &Shop, key: &str) -> v1::Order {
    let hold = shop.house.hold("alice", &[0, 1]).await.expect("free seats");
    shop.pay(&hold, key).await.expect("it is paid")
}

/// An administrator books what was paid back in the provider's console.
fn by_provider(order: &v1::Order, seats: &[u32]) -> v1::RefundOrderRequest {
    v1::RefundOrderRequest { buyer_id: String::new(), paid_by_provider: true, ..refund(order, seats) }
}

/// Why a refund fails.
async fn refusal(shop: &Shop, request: v1::RefundOrderRequest) -> String {
    let (status, reason, details) = failure(shop.house.orders.clone().refund_order(request).await);
    assert_eq!((status.code(), reason), (Code::FailedPrecondition, Reason::RefundFailed));
    details.error_info().expect("ErrorInfo").metadata["provider_reason"].clone()
}

/// An administrator books what was paid back in cash.
fn outside(order: &v1::Order, seats: &[u32]) -> v1::RefundOrderRequest {
    v1::RefundOrderRequest { buyer_id: String::new(), paid_outside: true, ..refund(order, seats) }
}

/// The differences that are open.
async fn differences(shop: &Shop) -> Vec<v1::PaymentDifference> {
    let mut payments = PaymentsClient::new(shop.house.server.channel());
    let page = payments.list_differences(v1::ListDifferencesRequest::default()).await;
    page.expect("a page").into_inner().differences
}

/// Closes the only difference that is open.
async fn close_difference(shop: &Shop, order: &v1::Order, kind: Kind) {
    let open: Vec<_> = differences(shop).await.iter().map(v1::PaymentDifference::kind).collect();
    assert_eq!(open, [kind]);
    let close =
        v1::CloseDifferenceRequest { payment_key: order.payment_key.clone(), reason: "looked into".into() };
    PaymentsClient::new(shop.house.server.channel()).close_difference(close).await.expect("it is open");
}

async fn end_refund(shop: &Shop, order: &v1::Order) -> Result<v1::Order, tonic::Status> {
    let request = v1::EndRefundRequest { name: order.name.clone(), reason: "closed card".into() };
    shop.house.admin.clone().end_refund(request).await.map(tonic::Response::into_inner)
}

#[tokio::test]
async fn what_was_paid_back_by_hand_is_not_paid_again() {
    let shop = Shop::open().await;
    let mut orders = shop.house.orders.clone();
    let order = bought(&shop, "key").await;
    assert!(!order.merchant_account.is_empty() && order.receipt_url.ends_with("/key"), "{order:?}");
    let by_hand = serde_json::json!({ "cancelReason": "by hand", "cancelAmount": STALLS_MINOR });
    shop.by_hand("key/cancel", &by_hand).await;
    let books = shop.books();

    let by_admin = v1::RefundOrderRequest { buyer_id: String::new(), ..refund(&order, &[0]) };
    for request in [refund(&order, &[0]), by_admin, outside(&order, &[0])] {
        assert_eq!(refusal(&shop, request).await, "PAID_BACK_BY_HAND");
    }
    let open: Vec<_> = differences(&shop).await.iter().map(|open| (open.kind(), open.theirs_minor)).collect();
    assert_eq!(open, [(Kind::RefundUnknownToUs, STALLS_MINOR)], "a refusal is remembered");
    for wrong in [
        v1::RefundOrderRequest { paid_outside: true, ..refund(&order, &[0]) },
        v1::RefundOrderRequest { paid_by_provider: true, ..refund(&order, &[0]) },
        v1::RefundOrderRequest { paid_by_provider: true, ..outside(&order, &[0]) },
    ] {
        assert_eq!(failure(orders.refund_order(wrong).await).1, Reason::InvalidField);
    }
    assert_eq!(refusal(&shop, by_provider(&order, &[])).await, "NOT_PAID_BACK", "only one seat was");
    let refused = orders.refund_order(by_provider(&order, &[])).await.expect_err("it is refused again");
    assert!(refused.message().contains("name the seats and the fee"), "{refused}");
    let part = orders.refund_order(by_provider(&order, &[0])).await.expect("it is booked").into_inner();
    assert_eq!((part.state(), part.refunded_minor), (State::PartiallyRefunded, STALLS_MINOR));
    let last = part.refunds.last().expect("a refund");
    assert_eq!((last.reason(), last.state()), (RefundReason::PaidByProvider, RefundState::Completed));
    assert_eq!(shop.books(), books, "no money moves");
    shop.house.hold("bob", &[0]).await.expect("the seat is free");
    // Both sides agree again, so the rest goes back by itself.
    let rest = orders.refund_order(refund(&order, &[])).await.expect("the rest").into_inner();
    assert_eq!((rest.state(), shop.books().1), (State::Refunded, 2 * STALLS_MINOR));
}

/// The provider has as much less as the order says was refunded, but for another seat.
#[tokio::test]
async fn a_seat_paid_back_in_cash_hides_none_that_was_paid_back_in_the_console() {
    let shop = Shop::open().await;
    let mut orders = shop.house.orders.clone();
    let order = bought(&shop, "key").await;
    orders.refund_order(outside(&order, &[0])).await.expect("it is booked");
    reconcile(&shop, true).await;
    assert_eq!(differences(&shop).await, [], "the provider is to keep what went back in cash");
    assert_eq!(refusal(&shop, by_provider(&order, &[1])).await, "NOT_PAID_BACK");

    let by_hand = serde_json::json!({ "cancelReason": "by hand", "cancelAmount": STALLS_MINOR });
    shop.by_hand("key/cancel", &by_hand).await;
    let books = shop.books();
    assert_eq!(refusal(&shop, refund(&order, &[1])).await, "PAID_BACK_BY_HAND");
    reconcile(&shop, true).await;
    let open: Vec<_> = differences(&shop).await.iter().map(v1::PaymentDifference::kind).collect();
    assert_eq!(open, [Kind::RefundUnknownToUs]);

    let booked = orders.refund_order(by_provider(&order, &[1])).await.expect("it is booked");
    assert_eq!((booked.into_inner().state(), shop.books()), (State::Refunded, books));
    reconcile(&shop, true).await;
    assert_eq!(differences(&shop).await, []);
}

/// Support has given a third of a seat back in the console, and the rest in cash.
#[tokio::test]
async fn cash_is_booked_once_people_have_closed_what_the_provider_paid_back() {
    let shop = Shop::open().await;
    let order = bought(&shop, "key").await;
    let by_hand = serde_json::json!({ "cancelReason": "by hand", "cancelAmount": STALLS_MINOR / 3 });
    shop.by_hand("key/cancel", &by_hand).await;
    reconcile(&shop, true).await;
    assert_eq!(refusal(&shop, outside(&order, &[0])).await, "PAID_BACK_BY_HAND");
    let close =
        v1::CloseDifferenceRequest { payment_key: "key".into(), reason: "the rest went back in cash".into() };
    PaymentsClient::new(shop.house.server.channel()).close_difference(close).await.expect("it is open");
    shop.house.orders.clone().refund_order(outside(&order, &[0])).await.expect("it is booked");
}

/// The provider's console works, and nobody knows what was done there.
#[tokio::test]
async fn cash_is_not_booked_unseen_while_the_key_is_refused() {
    let shop = Shop::open().await;
    let order = bought(&shop, "sim.find-UNAUTHORIZED_KEY-always.1").await;
    assert_eq!(refusal(&shop, outside(&order, &[])).await, "NOT_COMPARED");
    close_difference(&shop, &order, Kind::NotCompared).await;
    shop.house.orders.clone().refund_order(outside(&order, &[])).await.expect("it is booked");
}

/// So it answers to the valid key of another merchant account.
#[tokio::test]
async fn cash_is_not_booked_unseen_while_the_provider_does_not_find_the_payment() {
    let shop = Shop::open().await;
    let order = bought(&shop, "sim.find-NOT_FOUND_PAYMENT-always.1").await;
    assert_eq!(refusal(&shop, outside(&order, &[])).await, "NOT_COMPARED");
    close_difference(&shop, &order, Kind::OrderWithoutCapture).await;
    shop.house.orders.clone().refund_order(outside(&order, &[])).await.expect("it is booked");
}

#[tokio::test]
async fn closing_a_refused_refund_does_not_stand_for_a_missing_key() {
    let shop = Shop::open().await;
    let order =
        bought(&shop, "sim.find-UNAUTHORIZED_KEY-always.cancel-NOT_CANCELABLE_PAYMENT-always.1").await;
    finished(&shop.house, &cancel(&shop.house).await.job).await;
    close_difference(&shop, &order, Kind::RefundRefused).await;
    assert_eq!(refusal(&shop, outside(&order, &[])).await, "NOT_COMPARED");
    close_difference(&shop, &order, Kind::NotCompared).await;
    shop.house.orders.clone().refund_order(outside(&order, &[])).await.expect("it is booked");
}

/// While the provider does not answer, that difference is all that keeps the same money from going back in cash.
#[tokio::test]
async fn a_refused_refund_hides_none_that_was_made_in_the_console() {
    for is_known_before in [true, false] {
        let shop = Shop::open().await;
        bought(&shop, "key").await;
        let by_hand = serde_json::json!({ "cancelReason": "by hand", "cancelAmount": STALLS_MINOR / 3 });
        shop.by_hand("key/cancel", &by_hand).await;
        if is_known_before {
            reconcile(&shop, true).await;
        }
        finished(&shop.house, &cancel(&shop.house).await.job).await;
        let open: Vec<_> =
            differences(&shop).await.iter().map(|open| (open.kind(), open.theirs_minor)).collect();
        assert_eq!(
            open,
            [(Kind::RefundUnknownToUs, 2 * STALLS_MINOR - STALLS_MINOR / 3)],
            "{is_known_before}"
        );
    }
}

/// That is when people pay in cash.
#[tokio::test]
async fn cash_is_booked_while_the_provider_does_not_answer() {
    let shop = Shop::open().await;
    let order = bought(&shop, "sim.find-COMMON_ERROR-always.1").await;
    let booked = shop.house.orders.clone().refund_order(outside(&order, &[])).await.expect("it is booked");
    assert_eq!((booked.into_inner().state(), shop.books().1), (State::Refunded, 0));
}

/// The provider has nothing any more: no refund of it is booked, and all seats go free.
#[tokio::test]
async fn a_deposit_that_the_bank_took_back_was_not_paid_back() {
    let shop = depositing::open(Behaviour::default()).await;
    let order = shop.deposited(&[0, 1], "sim.virtual-account.1").await;
    shop.simulator.provider().revert(&"sim.virtual-account.1".into()).expect("it was paid");
    shop.house.orders.clone().refund_order(by_provider(&order, &[0])).await.expect_err("nothing went back");
    assert_eq!(shop.until_it_is(&order, State::Refunded).await.refunded_minor, 0);
}

/// No webhook has told of it.
#[tokio::test]
async fn no_cash_is_booked_for_a_deposit_that_the_bank_took_back() {
    let (shop, key) = (depositing::open_untold(Behaviour::default(), None).await, "sim.virtual-account.1");
    let order = shop.await_deposit(&[0, 1], key).await;
    shop.simulator.provider().deposit(&key.into()).expect("it waits");
    reconcile(&shop, true).await;
    shop.simulator.provider().revert(&key.into()).expect("it was paid");
    assert_eq!(refusal(&shop, outside(&order, &[])).await, "DEPOSIT_REVERTED");
    assert_eq!(shop.until_it_is(&order, State::Refunded).await.refunded_minor, 0);
}

/// The provider still has as much as the house would send, so it would not refuse.
#[tokio::test]
async fn a_cancelled_performance_does_not_pay_again_what_was_paid_back_in_the_console() {
    let shop = Shop::open().await;
    let order = bought(&shop, "key").await;
    shop.house.orders.clone().refund_order(outside(&order, &[0])).await.expect("it is booked");
    let by_hand = serde_json::json!({ "cancelReason": "by hand", "cancelAmount": STALLS_MINOR });
    shop.by_hand("key/cancel", &by_hand).await;
    let books = shop.books();
    let job = finished(&shop.house, &cancel(&shop.house).await.job).await;
    assert_eq!((job.state(), shop.books()), (v1::job::State::Failed, books));
}

/// Support has given back all of the money, and books one of two seats.
#[tokio::test]
async fn a_refund_leaves_open_what_differs_still() {
    let shop = Shop::open().await;
    let order = bought(&shop, "key").await;
    shop.by_hand("key/cancel", &serde_json::json!({ "cancelReason": "by hand" })).await;
    reconcile(&shop, true).await;
    assert_eq!(refusal(&shop, refund(&order, &[0])).await, "PAID_BACK_BY_HAND", "more went back than that");
    let part = shop.house.orders.clone().refund_order(by_provider(&order, &[0])).await;
    assert_eq!(part.expect("its money is back").into_inner().state(), State::PartiallyRefunded);
    let open = differences(&shop).await;
    let [left] = open.as_slice() else { panic!("{open:?}") };
    assert_eq!((left.payment_key.as_str(), left.ours_minor, left.theirs_minor), ("key", STALLS_MINOR, 0));
    // Once the other seat is booked as well, both sides agree.
    shop.house.orders.clone().refund_order(refund(&order, &[])).await.expect("its money is back");
    assert_eq!(differences(&shop).await, []);
}

#[tokio::test]
async fn a_refund_that_is_refused_without_end_can_be_ended() {
    let shop = Shop::open().await;
    let order = bought(&shop, NEVER_REFUNDED).await;
    assert_eq!(failure(end_refund(&shop, &order).await).1, Reason::OrderState);
    let refunding = tokio::spawn({
        let (mut orders, refund) = (shop.house.orders.clone(), refund(&order, &[]));
        async move { orders.refund_order(refund).await }
    });
    // People are told of it.
    let mut payments = PaymentsClient::new(shop.house.server.channel());
    let difference = eventually("it is reported", async || {
        let page = payments.list_differences(v1::ListDifferencesRequest::default()).await.ok()?;
        page.into_inner().differences.pop()
    })
    .await;
    assert_eq!(difference.kind(), Kind::RefundRefused);
    assert_eq!((difference.provider_code.as_str(), &difference.order), ("COMMON_ERROR", &order.name));

    let ended = end_refund(&shop, &order).await.expect("it ends");
    assert_eq!((ended.state(), ended.refunded_minor), (State::Paid, 0));
    let last = ended.refunds.last().expect("a refund");
    assert_eq!((last.state(), last.failure.as_str()), (RefundState::Failed, "ENDED_BY_HAND: closed card"));
    assert_eq!(failure(refunding.await.expect("no panic")).1, Reason::RefundFailed);
    let booked = shop.house.orders.clone().refund_order(outside(&order, &[])).await;
    assert_eq!(booked.expect("it was paid back in cash").into_inner().state(), State::Refunded);
    assert_eq!(shop.books().1, 0);
}
