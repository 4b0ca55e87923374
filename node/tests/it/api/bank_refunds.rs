//! Refunds of deposits whose bank transfer fails after the provider has accepted them.

use std::time::SystemTime;

use earlybird_persistence::{NewJob, UnixMillis};
use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::jobs_client::JobsClient;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::payment_difference::Kind;
use earlybird_proto::v1::payments_client::PaymentsClient;
use toss_sim::Behaviour;
use toss_sim::payment::RefundStatus;

use super::depositing::{open, open_untold};
use super::house::*;
use super::paying::Shop;
use super::reconciling::reconcile;

const KEY: &str = "sim.virtual-account.1";

async fn refund_to_bank(shop: &Shop, order: &v1::Order, seats: &[u32]) -> Result<v1::Order, tonic::Status> {
    let account = v1::RefundAccount {
        bank_code: "20".into(),
        account_number: "12345678901".into(),
        holder_name: "Ann".into(),
    };
    let request = v1::RefundOrderRequest { refund_account: Some(account), ..refund(order, seats) };
    shop.house.orders.clone().refund_order(request).await.map(tonic::Response::into_inner)
}

/// A shop without webhooks, and an order of two seats that is paid by deposit.
async fn paid_without_webhooks() -> (Shop, v1::Order) {
    let shop = open_untold(Behaviour::default(), None).await;
    let order = shop.await_deposit(&[0, 1], KEY).await;
    shop.simulator.provider().deposit(&KEY.into()).expect("it waits");
    reconcile(&shop, true).await;
    let order = shop.until_it_is(&order, State::Paid).await;
    (shop, order)
}

fn set_transfer(shop: &Shop, status: RefundStatus) {
    shop.simulator.provider().set_refund_status(&KEY.into(), status).expect("it has a transfer");
}

/// The kind, the provider's code and the amount that is owed, of each open difference.
async fn list_open(shop: &Shop) -> Vec<(Kind, String, i64)> {
    let mut payments = PaymentsClient::new(shop.house.server.channel());
    let page = payments.list_differences(v1::ListDifferencesRequest::default()).await.expect("a page");
    let describe = |it: v1::PaymentDifference| (it.kind(), it.provider_code, it.theirs_minor - it.ours_minor);
    page.into_inner().differences.into_iter().map(describe).collect()
}

async fn until_listed(shop: &Shop) -> Vec<(Kind, String, i64)> {
    eventually("a difference is listed", async || Some(list_open(shop).await).filter(|open| !open.is_empty()))
        .await
}

fn failed(code: &str, seats: i64) -> [(Kind, String, i64); 1] {
    [(Kind::BankRefundFailed, code.to_owned(), seats * STALLS_MINOR)]
}

#[tokio::test]
async fn webhook_lists_a_failed_transfer_and_the_operator_closes_it() {
    let shop = open(Behaviour::default()).await;
    let order = shop.deposited(&[0], KEY).await;
    assert_eq!(refund_to_bank(&shop, &order, &[]).await.unwrap().state(), State::Refunded);
    let url = format!("{}/sim/payments/{KEY}/refund-status/FAILED", shop.simulator.url());
    let client = reqwest::Client::builder().no_proxy().build().unwrap();
    client.post(url).send().await.unwrap().error_for_status().unwrap();
    assert_eq!(until_listed(&shop).await, failed("FAILED", 1));

    let close = v1::CloseDifferenceRequest { payment_key: KEY.into(), reason: "paid by transfer".into() };
    PaymentsClient::new(shop.house.server.channel()).close_difference(close).await.unwrap();
    reconcile(&shop, true).await;
    assert_eq!(list_open(&shop).await, []);
}

#[tokio::test]
async fn reconciliation_lists_a_failed_transfer_until_its_repetition_completes() {
    let (shop, order) = paid_without_webhooks().await;
    refund_to_bank(&shop, &order, &[0]).await.unwrap();
    assert_eq!(reconcile(&shop, true).await.0, []);
    for status in [RefundStatus::Failed, RefundStatus::Pending] {
        set_transfer(&shop, status);
        reconcile(&shop, true).await;
        assert_eq!(list_open(&shop).await, failed("PARTIAL_FAILED", 1), "{status:?}");
    }
    set_transfer(&shop, RefundStatus::Completed);
    reconcile(&shop, true).await;
    assert_eq!(list_open(&shop).await, []);
}

#[tokio::test]
async fn failed_transfer_is_owed_until_its_repetition_completes() {
    let (shop, order) = paid_without_webhooks().await;
    refund_to_bank(&shop, &order, &[0]).await.unwrap();
    let mut payments = PaymentsClient::new(shop.house.server.channel());
    let mut counter = v1::box_office_client::BoxOfficeClient::new(shop.house.server.channel());
    for (status, owed_minor) in [(RefundStatus::Failed, STALLS_MINOR), (RefundStatus::Completed, 0)] {
        set_transfer(&shop, status);
        reconcile(&shop, true).await;
        let request = v1::GetReportRequest { compare: true, ..Default::default() };
        let report = payments.get_report(request).await.unwrap().into_inner();
        assert_eq!(report.totals[0].owed_minor, Some(owed_minor));
        assert_eq!(report.comparison.unwrap().differing, u64::from(owed_minor > 0));

        let request = v1::GetSettlementRequest { performance: "performances/tosca".into() };
        assert_eq!(payments.get_settlement(request).await.unwrap().into_inner().owed_minor, owed_minor);
        let [first_day, last_day, time_zone] = ["2020-01-01", "2020-01-01", "UTC"].map(String::from);
        let request = v1::GetCashUpRequest { first_day, last_day, time_zone, ..Default::default() };
        let owed = counter.get_cash_up(request).await.unwrap().into_inner().owed;
        assert_eq!(owed.iter().map(|sum| sum.owed_minor).sum::<i64>(), owed_minor);
    }
}

#[tokio::test]
async fn erasure_waits_until_a_failed_transfer_is_settled() {
    let (shop, order) = paid_without_webhooks().await;
    refund_to_bank(&shop, &order, &[]).await.unwrap();
    let jobs = || JobsClient::new(shop.house.server.channel());
    for (status, expected) in
        [(RefundStatus::Failed, v1::job::State::Failed), (RefundStatus::Completed, v1::job::State::Succeeded)]
    {
        set_transfer(&shop, status);
        reconcile(&shop, true).await;
        let arguments = [("buyer".to_owned(), order.buyer_id.clone())].into();
        let start = v1::StartJobRequest { kind: "buyer-erasure".into(), arguments, request_id: request_id() };
        let name = jobs().start_job(start).await.unwrap().into_inner().name;
        let ended = eventually("the erasure ends", async || {
            let state =
                jobs().get_job(v1::GetJobRequest { name: name.clone() }).await.ok()?.into_inner().state();
            [v1::job::State::Failed, v1::job::State::Succeeded].contains(&state).then_some(state)
        });
        assert_eq!(ended.await, expected);
    }
}

#[tokio::test]
async fn later_refund_does_not_hide_a_failed_transfer() {
    let (shop, order) = paid_without_webhooks().await;
    refund_to_bank(&shop, &order, &[0]).await.unwrap();
    set_transfer(&shop, RefundStatus::Failed);
    assert_eq!(refund_to_bank(&shop, &order, &[1]).await.unwrap().state(), State::Refunded);
    set_transfer(&shop, RefundStatus::Completed);
    reconcile(&shop, true).await;
    assert_eq!(list_open(&shop).await, failed("PARTIAL_FAILED", 1));
}

#[tokio::test]
async fn daily_run_finds_a_transfer_that_failed_days_after_the_refund() {
    let (mut shop, order) = paid_without_webhooks().await;
    refund_to_bank(&shop, &order, &[]).await.unwrap();
    set_transfer(&shop, RefundStatus::Failed);
    shop.house.server.kill9().await;
    // The id of a run gives its time: midnight in five days.
    let today = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap().as_secs() / 86_400;
    let job = NewJob {
        id: format!("reconcile-{}", (today + 5) * 86_400_000).as_str().into(),
        kind: "reconcile".into(),
        arguments: "{}".into(),
        request: None,
        created_at: UnixMillis(0),
    };
    let store = earlybird_persistence::open(&shop.house.server.store()).await.unwrap();
    store.create_job(&job).await.unwrap();
    store.close().await;
    shop.house.server.restart().await;
    assert_eq!(until_listed(&shop).await, failed("FAILED", 2));
}

#[tokio::test]
async fn closed_bank_account_fails_the_refund_and_another_account_works() {
    let shop = open(Behaviour::default()).await;
    let order = shop.deposited(&[0], "sim.virtual-account.cancel-FAILED_CLOSED_ACCOUNT_REFUND.1").await;
    let (_, reason, details) = failure(refund_to_bank(&shop, &order, &[]).await);
    assert_eq!(reason, Reason::RefundFailed);
    assert_eq!(details.error_info().unwrap().metadata["provider_reason"], "FAILED_CLOSED_ACCOUNT_REFUND");
    assert_eq!(refund_to_bank(&shop, &order, &[]).await.unwrap().state(), State::Refunded);
}
