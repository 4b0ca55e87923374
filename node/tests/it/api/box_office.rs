//! `SellHold` and `IssueComplimentary`, on a node without a payment provider.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::SalesChannel::{BoxOfficeCard, BoxOfficeCash, Complimentary, Online};
use earlybird_proto::v1::box_office_client::BoxOfficeClient;
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::changes_client::ChangesClient;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::payments_client::PaymentsClient;
use tonic::{Response, Status};

use super::coupon_orders::{issue, spring};
use super::house::*;
use super::paying::Shop;
use super::reconciling::reconcile;

async fn open() -> House {
    House::build(Plan::default().with("EARLYBIRD_PAYMENTS__GATEWAY", "off")).await
}

fn sell_request(hold: &v1::Hold, channel: v1::SalesChannel) -> v1::SellHoldRequest {
    v1::SellHoldRequest {
        hold: hold.name.clone(),
        buyer_id: hold.buyer_id.clone(),
        amount_minor: hold.amount_minor,
        channel: channel.into(),
        request_id: request_id(),
        ..Default::default()
    }
}

async fn sell(house: &House, request: v1::SellHoldRequest) -> Result<v1::Order, Status> {
    BoxOfficeClient::new(house.server.channel()).sell_hold(request).await.map(Response::into_inner)
}

fn gift_request(seats: &[u32], count: u32) -> v1::IssueComplimentaryRequest {
    v1::IssueComplimentaryRequest {
        performance: NAME.into(),
        buyer_id: "critic".into(),
        seats: seats.into(),
        count,
        note: "press".into(),
        request_id: request_id(),
        ..Default::default()
    }
}

async fn give(house: &House, request: v1::IssueComplimentaryRequest) -> Result<v1::Order, Status> {
    BoxOfficeClient::new(house.server.channel()).issue_complimentary(request).await.map(Response::into_inner)
}

/// Sets fields of the performance's terms.
pub(super) async fn update(house: &House, field: &str, performance: v1::Performance) {
    let request = v1::UpdatePerformanceRequest {
        performance: Some(v1::Performance { name: NAME.into(), ..performance }),
        update_mask: Some(prost_types::FieldMask { paths: vec![field.into()] }),
        request_id: request_id(),
        ..Default::default()
    };
    house.admin.clone().update_performance(request).await.expect("valid terms");
}

pub(super) async fn list(house: &House, channels: &[v1::SalesChannel]) -> Vec<v1::Order> {
    let channels = channels.iter().map(|&channel| channel.into()).collect();
    let request =
        v1::ListOrdersRequest { parent: NAME.into(), channels, oldest_first: true, ..Default::default() };
    house.orders.clone().list_orders(request).await.expect("a page").into_inner().orders
}

/// The report's lines, after a comparison with the audited journal.
pub(super) async fn audited_report(house: &House) -> Vec<v1::ReportLine> {
    let audit = v1::AuditPerformanceRequest { name: NAME.into() };
    let audit = house.admin.clone().audit_performance(audit).await.expect("an audit").into_inner();
    assert!(audit.clean, "{audit:?}");
    let request = v1::GetReportRequest {
        performance: NAME.into(),
        to_time: Some(from_now(60)),
        compare_journals: true,
        ..Default::default()
    };
    let report = PaymentsClient::new(house.server.channel()).get_report(request).await;
    let report = report.expect("a report").into_inner();
    assert_eq!(report.journals.expect("a comparison").differing, Vec::<String>::new());
    report.lines
}

pub(super) async fn history(house: &House, parent: &str, seat: Option<u32>) -> Vec<v1::Change> {
    let request = v1::ListHistoryRequest { parent: parent.into(), seat, ..Default::default() };
    ChangesClient::new(house.server.channel())
        .list_history(request)
        .await
        .expect("a page")
        .into_inner()
        .changes
}

#[tokio::test]
async fn counter_sale_is_paid_at_once_and_its_refund_is_settled_by_hand() {
    let house = open().await;
    let coupon = issue(&mut spring(&house, Discount::AmountMinor(2_000)).await, "alice").await;
    let hold = house.hold("alice", &[0]).await.unwrap();
    let amount_minor = STALLS_MINOR - 2_000;
    let request = v1::SellHoldRequest {
        coupon,
        amount_minor,
        reference: "till-7".into(),
        ..sell_request(&hold, BoxOfficeCard)
    };
    let order = sell(&house, request).await.unwrap();
    assert_eq!((order.state(), order.channel(), &*order.reference), (State::Paid, BoxOfficeCard, "till-7"));
    let changes = history(&house, &order.name, None).await;
    let told: Vec<_> = changes.iter().map(|change| (change.r#type(), change.channel())).collect();
    assert_eq!(told, [(Type::Held, Online), (Type::Paying, BoxOfficeCard), (Type::Paid, Online)]);

    let refunding = house.orders.clone().refund_order(refund(&order, &[])).await.unwrap().into_inner();
    assert_eq!(refunding.state(), State::Refunding);
    let settle = v1::SettleRefundRequest {
        name: order.name,
        refund: refunding.refunds[0].number,
        outcome: v1::MoneyOutcome::Moved.into(),
        ..Default::default()
    };
    let refunded = house.orders.clone().settle_refund(settle).await.unwrap().into_inner();
    assert_eq!((refunded.state(), refunded.refunded_minor), (State::Refunded, amount_minor));
    assert_eq!(audited_report(&house).await[0].kept_minor, 0);
}

#[tokio::test]
async fn orders_and_reports_show_channel_and_allotment() {
    let house = House::open().await;
    let allotment = v1::Allotment { id: "house".into(), seats: vec![4, 5], ..Default::default() };
    update(&house, "allotments", v1::Performance { allotments: vec![allotment], ..Default::default() }).await;
    let online = house.pay(&house.hold("alice", &[0]).await.unwrap()).await.unwrap();
    let hold = house.hold("bob", &[1]).await.unwrap();
    let cash = sell(&house, sell_request(&hold, BoxOfficeCash)).await.unwrap();
    let request =
        v1::HoldSeatsRequest { allotment: "house".into(), box_office: true, ..hold_request("cat", &[4]) };
    let hold = house.seating.clone().hold_seats(request).await.unwrap().into_inner();
    let allotted = house.pay(&hold).await.unwrap();
    let request = v1::IssueComplimentaryRequest { allotment: "house".into(), ..gift_request(&[], 1) };
    let gift = give(&house, request).await.unwrap();
    assert_eq!((&*gift.seats, &*gift.note, &*gift.charges[0].allotment), (&[5][..], "press", "house"));
    assert_eq!(allotted.charges[0].allotment, "house");

    assert_eq!(list(&house, &[Online]).await, [online, allotted]);
    assert_eq!(list(&house, &[BoxOfficeCash, Complimentary]).await, [cash, gift]);
    let lines = audited_report(&house).await;
    let lines: Vec<_> =
        lines.iter().map(|line| (line.channel(), &*line.allotment, line.kept_minor)).collect();
    let expected = [
        (Online, "", STALLS_MINOR),
        (Online, "house", STALLS_MINOR),
        (BoxOfficeCash, "", STALLS_MINOR),
        (Complimentary, "house", 0),
    ];
    assert_eq!(lines, expected);
}

#[tokio::test]
async fn reconciliation_ignores_the_box_office() {
    let shop = Shop::open().await;
    let hold = shop.house.hold("alice", &[0]).await.unwrap();
    sell(&shop.house, sell_request(&hold, BoxOfficeCash)).await.unwrap();
    give(&shop.house, gift_request(&[1], 0)).await.unwrap();
    let (differences, summary) = reconcile(&shop, true).await;
    assert_eq!((differences, summary.left, shop.books()), (vec![], 0, (0, 0)));
}

#[tokio::test]
async fn gift_is_refunded_and_voided_without_a_settlement() {
    let house = open().await;
    let request = v1::IssueComplimentaryRequest { category: "Circle".into(), ..gift_request(&[], 3) };
    let gift = give(&house, request).await.unwrap();
    assert_eq!((gift.state(), gift.amount_minor, &*gift.charges[0].category), (State::Paid, 0, "Circle"));
    let partly = house.orders.clone().refund_order(refund(&gift, &gift.seats[..1])).await.unwrap();
    assert_eq!(partly.into_inner().state(), State::PartiallyRefunded);
    let cancel = v1::CancelPerformanceRequest { name: NAME.into(), reason: "a storm".into() };
    house.admin.clone().cancel_performance(cancel).await.unwrap();
    eventually("the gift is void", async || {
        (list(&house, &[]).await[0].state() == State::Refunded).then_some(())
    })
    .await;
    let [line] = &audited_report(&house).await[..] else { panic!("one line") };
    assert_eq!((line.seats_sold, line.seats_returned), (3, 3));
}

#[tokio::test]
async fn retry_after_a_kill_has_no_second_effect() {
    let house = open().await;
    let hold = house.hold("alice", &[0]).await.unwrap();
    let (sale, gift) = (sell_request(&hold, BoxOfficeCash), gift_request(&[], 2));
    let first = [sell(&house, sale.clone()).await.unwrap(), give(&house, gift.clone()).await.unwrap()];
    let house = house.kill_and_restart().await;
    assert_eq!([sell(&house, sale).await.unwrap(), give(&house, gift).await.unwrap()], first);
    assert_eq!(failure(sell(&house, sell_request(&hold, BoxOfficeCash)).await).1, Reason::HoldNotFound);
    assert_eq!(list(&house, &[]).await, first);
    audited_report(&house).await;
}

#[tokio::test]
async fn bad_input_is_named_and_sells_nothing() {
    let house = open().await;
    let hold = house.hold("alice", &[0]).await.unwrap();
    let cash = || sell_request(&hold, BoxOfficeCash);
    for (request, reason) in [
        (sell_request(&hold, Online), Reason::InvalidField),
        (sell_request(&hold, Complimentary), Reason::InvalidField),
        (v1::SellHoldRequest { channel: 9, ..cash() }, Reason::InvalidField),
        (v1::SellHoldRequest { amount_minor: 0, ..cash() }, Reason::AmountMismatch),
        (v1::SellHoldRequest { buyer_id: "bob".into(), ..cash() }, Reason::NotHolder),
    ] {
        assert_eq!(failure(sell(&house, request.clone()).await).1, reason, "{request:?}");
    }
    let one = || gift_request(&[1], 0);
    for (request, reason) in [
        (gift_request(&[], 0), Reason::InvalidField),
        (gift_request(&[1], 1), Reason::InvalidField),
        (gift_request(&[1, 0], 0), Reason::SeatTaken),
        (gift_request(&[SEATS], 0), Reason::InvalidSeats),
        (gift_request(&[], SEATS), Reason::NotEnoughSeats),
        (gift_request(&[], 101), Reason::LimitReached),
        (v1::IssueComplimentaryRequest { zone: "Main".into(), ..one() }, Reason::InvalidField),
        (v1::IssueComplimentaryRequest { note: "n".repeat(201), ..one() }, Reason::InvalidField),
        (v1::IssueComplimentaryRequest { allotment: "none".into(), ..one() }, Reason::AllotmentNotFound),
    ] {
        assert_eq!(failure(give(&house, request.clone()).await).1, reason, "{request:?}");
    }
    assert_eq!(list(&house, &[]).await, []);
}
