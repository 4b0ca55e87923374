//! An order keeps the shop's own reference, and is found by it.

use earlybird_proto::v1::jobs_client::JobsClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Message;
use earlybird_proto::{Reason, v1};
use tonic::{Response, Status};

use super::house::*;
use super::session::HouseSession;
use crate::support::{Options, run};

async fn pay_request_for(house: &House, buyer: &str, seat: u32, reference: &str) -> v1::PayHoldRequest {
    let hold = house.hold(buyer, &[seat]).await.expect("a free seat");
    v1::PayHoldRequest { reference: reference.into(), ..pay_request(&hold, &payment_key()) }
}

async fn pay(house: &House, request: &v1::PayHoldRequest) -> Result<v1::Order, Status> {
    house.orders.clone().pay_hold(request.clone()).await.map(Response::into_inner)
}

async fn begin(house: &House, request: &v1::PayHoldRequest) -> Result<v1::Order, Status> {
    let v1::PayHoldRequest { hold, buyer_id, amount_minor, payment_key, request_id, reference, .. } =
        request.clone();
    let begin = v1::BeginPaymentRequest {
        hold,
        buyer_id,
        amount_minor,
        payment_key,
        request_id,
        reference,
        ..Default::default()
    };
    house.orders.clone().begin_payment(begin).await.map(Response::into_inner)
}

async fn find(house: &House, reference: &str) -> Vec<v1::Order> {
    let (parent, reference) = ("performances/-".into(), reference.into());
    let list = v1::ListOrdersRequest { parent, reference, oldest_first: true, ..Default::default() };
    house.orders.clone().list_orders(list).await.expect("a page").into_inner().orders
}

async fn stop_and_audit(house: &mut House) {
    house.server.sigterm();
    assert!(house.server.ended().await.success());
    let audit = run(&["audit", "--store", &house.server.store()]).await;
    assert!(audit.status.success(), "{}", String::from_utf8_lossy(&audit.stdout));
}

async fn reference_survives_restarts(plan: Plan) {
    let mut house = House::build(plan).await;
    let references = ["A-1", "주문 \"2\"", &"é".repeat(200), ""];
    let unary = pay_request_for(&house, "ann", 0, references[0]).await;
    let outside = pay_request_for(&house, "ben", 1, references[1]).await;
    let streamed = Command::PayHold(pay_request_for(&house, "cat", 2, references[2]).await);
    let plain = pay_request_for(&house, "dan", 3, references[3]).await;
    let Message::Order(streamed) = HouseSession::open(&house).await.send(streamed).await else { panic!() };
    let orders = [
        pay(&house, &unary).await.expect("it is paid"),
        begin(&house, &outside).await.expect("it is begun"),
        *streamed,
        pay(&house, &plain).await.expect("it is paid"),
    ];
    assert_eq!(orders.each_ref().map(|order| order.reference.as_str()), references);

    // After a kill the node replays the journal. After an orderly stop it reads a snapshot.
    house = house.kill_and_restart().await;
    assert_found(&house, &orders).await;
    stop_and_audit(&mut house).await;
    house = house.restart().await;
    assert_found(&house, &orders).await;
    house.orders.clone().refund_order(refund(&orders[0], &[])).await.expect("it is refunded");
    assert_eq!(find(&house, "A-1").await[0].state(), v1::order::State::Refunded);
    stop_and_audit(&mut house).await;
}

async fn assert_found(house: &House, orders: &[v1::Order]) {
    for order in orders {
        let get = v1::GetOrderRequest { name: order.name.clone(), with_actions: false };
        let read = eventually("the performance is served", async || {
            house.orders.clone().get_order(get.clone()).await.ok()
        });
        assert_eq!(read.await.get_ref(), order);
        if !order.reference.is_empty() {
            assert_eq!(find(house, &order.reference).await, std::slice::from_ref(order));
        }
    }
    assert_eq!(find(house, "A-").await, []);
}

#[tokio::test]
async fn reference_survives_restarts_on_sqlite() {
    reference_survives_restarts(Plan::default()).await;
}

#[tokio::test]
async fn reference_survives_restarts_on_postgresql() {
    let Some(server) = Options::on_postgres().await else { return };
    reference_survives_restarts(Plan { server, ..Plan::default() }).await;
}

#[tokio::test]
async fn retry_with_another_reference_is_refused() {
    let house = House::open().await;
    let other =
        |request: &v1::PayHoldRequest| v1::PayHoldRequest { reference: "B".into(), ..request.clone() };
    let request = pay_request_for(&house, "ann", 0, "A").await;
    let order = pay(&house, &request).await.expect("it is paid");
    assert_eq!(pay(&house, &request).await.expect("a replay"), order);
    assert_eq!(failure(pay(&house, &other(&request)).await).1, Reason::RequestIdReused);

    let request = pay_request_for(&house, "ben", 1, "A").await;
    begin(&house, &request).await.expect("a reference need not be unique");
    assert_eq!(failure(begin(&house, &other(&request)).await).1, Reason::RequestIdReused);
    assert_eq!(find(&house, "A").await.len(), 2);
}

#[tokio::test]
async fn invalid_reference_is_named() {
    let house = House::open().await;
    let good = pay_request_for(&house, "ann", 0, "").await;
    for reference in ["r".repeat(201), "a\0b".into(), "a\nb".into()] {
        let request = v1::PayHoldRequest { reference, ..good.clone() };
        for refusal in [pay(&house, &request).await, begin(&house, &request).await] {
            let (_, reason, details) = failure(refusal);
            assert_eq!(reason, Reason::InvalidField);
            assert_eq!(details.bad_request().expect("BadRequest").field_violations[0].field, "reference");
        }
    }
}

#[tokio::test]
async fn erasure_keeps_the_reference() {
    let mut house = House::open().await;
    let order = pay(&house, &pay_request_for(&house, "ann", 0, "A-1").await).await.expect("it is paid");
    house.orders.clone().refund_order(refund(&order, &[])).await.expect("it is refunded");
    let arguments = [("buyer".to_owned(), "ann".to_owned())].into();
    let start = v1::StartJobRequest { kind: "buyer-erasure".into(), arguments, request_id: request_id() };
    let jobs = JobsClient::new(house.server.channel());
    let name = jobs.clone().start_job(start).await.expect("a job").into_inner().name;
    eventually("the job is done", async || {
        let job = jobs.clone().get_job(v1::GetJobRequest { name: name.clone() }).await.ok()?.into_inner();
        (job.state() == v1::job::State::Succeeded).then_some(())
    })
    .await;
    let found = find(&house, "A-1").await;
    assert_eq!(found.len(), 1);
    assert_ne!(found[0].buyer_id, "ann");
    assert_found(&house, &found).await;
    stop_and_audit(&mut house).await;
}
