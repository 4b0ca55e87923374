//! What the accountant gets: sums of sales and refunds that agree with the provider's books, or say that they do not.

use earlybird_persistence::testing::TempPostgres;
use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::payments_client::PaymentsClient;
use toss_sim::Behaviour;

use super::depositing;
use super::house::*;
use super::paying::Shop;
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
