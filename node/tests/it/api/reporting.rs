//! What the accountant gets: sums of sales and refunds that agree with the provider's books, or say that they do not.

use earlybird_persistence::testing::TempPostgres;
use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::payments_client::PaymentsClient;
use tokio_util::task::AbortOnDropHandle;
use toss_sim::Behaviour;

use super::depositing;
use super::house::*;
use super::paying::Shop;
use super::reconciling::reconcile;
use crate::support::{Options, workspace_program};

async fn report(shop: &Shop, request: v1::GetReportRequest) -> v1::Report {
    let report = PaymentsClient::new(shop.house.server.channel()).get_report(request).await;
    report.expect("a report").into_inner()
}

#[tokio::test]
async fn what_is_kept_agrees_with_the_providers_books() {
    let shop = Shop::open().await;
    let hold = shop.house.hold("alice", &[0, 1]).await.expect("free seats");
    let order = shop.pay(&hold, "key").await.expect("it is paid");
    shop.house.orders.clone().refund_order(refund(&order, &[0])).await.expect("one goes back");

    let all = v1::GetReportRequest { performance: NAME.into(), compare: true, ..Default::default() };
    let made = report(&shop, all.clone()).await;
    let [line] = &made.lines[..] else { panic!("one category was sold: {made:?}") };
    assert_eq!((line.seats_sold, line.seats_returned), (2, 1));
    let (captured, given_back) = shop.books();
    let received = line.price_minor + line.fee_minor - line.discount_minor;
    assert_eq!((received, line.refunded_minor), (captured, given_back));
    assert_eq!(line.kept_minor, captured - given_back);
    let books = made.comparison.expect("the provider has books");
    assert_eq!((books.payments, books.differing, books.other_sums), (1, 0, 0));

    // Yesterday nothing was sold.
    let yesterday = v1::GetReportRequest {
        from_time: Some(from_now(-2 * 86_400)),
        to_time: Some(from_now(-86_400)),
        ..all.clone()
    };
    assert_eq!(report(&shop, yesterday).await.lines, []);

    let by_hand = serde_json::json!({ "cancelReason": "by hand", "cancelAmount": 1 });
    shop.by_hand("key/cancel", &by_hand).await;
    let books = report(&shop, all).await.comparison.expect("the provider has books");
    assert_eq!((books.differing, &books.payment_keys[..]), (1, &["key".to_owned()][..]));
}

#[tokio::test]
async fn the_accountant_is_told_whether_all_three_books_agree() {
    let shop = Shop::open().await;
    let hold = shop.house.hold("alice", &[0, 1]).await.expect("free seats");
    let order = shop.pay(&hold, "key").await.expect("it is paid");
    shop.house.orders.clone().refund_order(refund(&order, &[0])).await.expect("one goes back");
    let endpoint = format!("http://{}", shop.house.server.grpc());
    let print_report = async || {
        let mut command = workspace_program("earlybirdctl");
        let output = command.args(["--endpoint", &endpoint, "report"]).output().await.expect("it runs");
        (output.status.success(), String::from_utf8_lossy(&output.stdout).into_owned())
    };
    let (agrees, printed) = print_report().await;
    let verdicts = [
        "agrees with the journals of 1 performances",
        "agrees with the payment provider's books: 1 payments",
    ];
    assert!(agrees && verdicts.iter().all(|verdict| printed.contains(verdict)), "{printed}");

    shop.by_hand("key/cancel", &serde_json::json!({ "cancelReason": "by hand", "cancelAmount": 1 })).await;
    let (agrees, printed) = print_report().await;
    assert!(!agrees && printed.contains("DIFFERS from the payment provider's books in 1 of 1"), "{printed}");
}

#[tokio::test]
async fn a_report_says_when_an_order_differs_from_its_journal() {
    let Some(server) = Options::on_postgres().await else { return };
    let shop = Shop::build(Behaviour::default(), Plan { server, ..Plan::default() }).await;
    let hold = shop.house.hold("alice", &[0, 1]).await.expect("free seats");
    shop.pay(&hold, "key").await.expect("it is paid");
    let compare = async |compare_journals| {
        let made = report(&shop, v1::GetReportRequest { compare_journals, ..Default::default() }).await;
        made.journals.map(|journals| (journals.performances, journals.differing))
    };
    assert_eq!((compare(false).await, compare(true).await), (None, Some((1, vec![]))));
    let (postgres, store) = (TempPostgres::shared().expect("it runs"), shop.house.server.store());
    postgres
        .execute(&store, "UPDATE orders SET amount_minor = amount_minor - 1")
        .await
        .expect("it is changed");
    assert_eq!(compare(true).await, Some((1, vec![NAME.to_owned()])));

    // Without its only order the report has no line, and both other books still know of the sale.
    postgres.execute(&store, "DELETE FROM order_seat; DELETE FROM orders").await.expect("it is gone");
    assert_eq!(compare(true).await, Some((1, vec![NAME.to_owned()])));
    for from_time in [None, Some(from_now(-86_400))] {
        let made =
            report(&shop, v1::GetReportRequest { from_time, compare: true, ..Default::default() }).await;
        assert_eq!(made.comparison.map(|books| books.payments), Some(1), "{from_time:?}");
    }
}

#[tokio::test]
async fn a_report_says_when_a_journal_is_lost() {
    let Some(server) = Options::on_postgres().await else { return };
    let shop = Shop::build(Behaviour::default(), Plan { server, ..Plan::default() }).await;
    let hold = shop.house.hold("alice", &[0]).await.expect("a free seat");
    shop.pay(&hold, "key").await.expect("it is paid");
    let (postgres, store) = (TempPostgres::shared().expect("it runs"), shop.house.server.store());
    postgres.execute(&store, "DELETE FROM journal").await.expect("it is gone");
    let made = report(&shop, v1::GetReportRequest { compare_journals: true, ..Default::default() }).await;
    assert_eq!(made.journals.map(|journals| journals.differing), Some(vec![NAME.to_owned()]));
}

#[tokio::test]
async fn money_without_an_order_differs_until_somebody_closes_it() {
    let shop = Shop::open().await;
    let lost =
        earlybird_core::payments::order_reference(&"carmen".into(), Some(7), earlybird_engine::HoldId(999));
    shop.by_hand("confirm", &serde_json::json!({ "paymentKey": "lost", "orderId": lost, "amount": 500 }))
        .await;
    let compare = async || {
        let to_time = Some(from_now(60));
        let made = report(&shop, v1::GetReportRequest { to_time, compare: true, ..Default::default() }).await;
        made.comparison.map(|books| (books.differing, books.other_sums))
    };
    assert_eq!(compare().await, Some((1, 0)));
    reconcile(&shop, true).await;
    let close = v1::CloseDifferenceRequest { payment_key: "lost".into(), reason: "booked by hand".into() };
    PaymentsClient::new(shop.house.server.channel()).close_difference(close).await.expect("it is open");
    assert_eq!(compare().await, Some((0, 1)));
}

#[tokio::test]
async fn a_refund_that_is_stuck_hides_no_other_money() {
    let (shop, key) = (Shop::open().await, "sim.cancel-COMMON_ERROR-always.1");
    let hold = shop.house.hold("alice", &[0, 1]).await.expect("free seats");
    let order = shop.pay(&hold, key).await.expect("it is paid");
    let mut orders = shop.house.orders.clone();
    let request = refund(&order, &[0]);
    let _refund = AbortOnDropHandle::new(tokio::spawn(async move { orders.refund_order(request).await }));
    shop.until_it_is(&order, State::Refunding).await;
    let differing = async |shop: &Shop| {
        let made = report(shop, v1::GetReportRequest { compare: true, ..Default::default() }).await;
        made.comparison.map(|books| books.differing)
    };
    assert_eq!(differing(&shop).await, Some(0));
    // The node gets the key of a merchant account that does not know the payment.
    let other = toss_sim::Simulator::start(toss_sim::Options::default()).await.expect("it starts");
    let mut shop = shop;
    shop.house.server.set_variable("EARLYBIRD_PAYMENTS__TOSS__BASE_URL", &other.url());
    shop.house = shop.house.kill_and_restart().await;
    assert_eq!(differing(&shop).await, Some(1));
}

/// The provider's books have these otherwise than the orders: the bank took a deposit back, and support has refunded by hand.
#[tokio::test]
async fn refunds_that_the_node_did_not_make_agree_as_well() {
    let shop = depositing::open(Behaviour::default()).await;
    let deposit = "sim.virtual-account.1";
    let order = shop.deposited(&[0], deposit).await;
    shop.simulator.provider().revert(&deposit.into()).expect("it was paid");
    shop.until_it_is(&order, State::Refunded).await;

    let hold = shop.house.hold("alice", &[0, 1]).await.expect("free seats");
    let order = shop.pay(&hold, "key").await.expect("it is paid");
    let by_hand = serde_json::json!({ "cancelReason": "by hand", "cancelAmount": STALLS_MINOR });
    shop.by_hand("key/cancel", &by_hand).await;
    let booked =
        v1::RefundOrderRequest { buyer_id: String::new(), paid_by_provider: true, ..refund(&order, &[0]) };
    shop.house.orders.clone().refund_order(booked).await.expect("it is booked");

    let made = report(&shop, v1::GetReportRequest { compare: true, ..Default::default() }).await;
    let books = made.comparison.expect("the provider has books");
    assert_eq!((books.payments, books.differing, books.other_sums), (2, 0, 0), "{:?}", books.payment_keys);
}

/// Support refunds on one day and books it on the next: both sides agree, but not about the first day.
#[tokio::test]
async fn a_payment_with_another_sum_in_the_period_is_counted() {
    let shop = Shop::open().await;
    let hold = shop.house.hold("alice", &[0, 1]).await.expect("free seats");
    let order = shop.pay(&hold, "key").await.expect("it is paid");
    let by_hand = serde_json::json!({ "cancelReason": "by hand", "cancelAmount": STALLS_MINOR });
    shop.by_hand("key/cancel", &by_hand).await;
    let ends = from_now(1);
    eventually("the period is over", async || (from_now(0).seconds > ends.seconds).then_some(())).await;
    let booked =
        v1::RefundOrderRequest { buyer_id: String::new(), paid_by_provider: true, ..refund(&order, &[0]) };
    shop.house.orders.clone().refund_order(booked).await.expect("it is booked");

    let first = v1::GetReportRequest { to_time: Some(ends), compare: true, ..Default::default() };
    let second = v1::GetReportRequest { from_time: Some(ends), to_time: Some(from_now(60)), ..first.clone() };
    for (period, returned) in [(first, 0), (second, 1)] {
        let made = report(&shop, period).await;
        assert_eq!(made.lines[0].seats_returned, returned);
        let books = made.comparison.expect("the provider has books");
        assert_eq!((books.payments, books.differing, books.other_sums), (1, 0, 1), "{books:?}");
    }
}

#[tokio::test]
async fn a_report_is_of_a_time_and_a_performance_that_there_are() {
    let shop = Shop::open().await;
    let mut payments = PaymentsClient::new(shop.house.server.channel());
    let unknown = v1::GetReportRequest { performance: "performances/tosca".into(), ..Default::default() };
    assert_eq!(failure(payments.get_report(unknown).await).1, Reason::PerformanceNotFound);
    let (from_time, to_time) = (Some(from_now(0)), Some(from_now(-60)));
    let backwards = v1::GetReportRequest { from_time, to_time, ..Default::default() };
    assert_eq!(failure(payments.get_report(backwards).await).1, Reason::InvalidField);
}
