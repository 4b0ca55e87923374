//! `ExchangeSeats`: the order, its row, its money and its history after an exchange.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::order::State;
use tonic::{Response, Status};

use super::box_office::{audited_report, history, list, update};
use super::house::*;
use crate::support::Options;

/// An exchange by the box office.
fn request(order: &v1::Order, old_seats: &[u32], new_seats: &[u32]) -> v1::ExchangeSeatsRequest {
    v1::ExchangeSeatsRequest {
        name: order.name.clone(),
        old_seats: old_seats.into(),
        new_seats: new_seats.into(),
        request_id: request_id(),
        ..Default::default()
    }
}

async fn exchange(house: &House, request: v1::ExchangeSeatsRequest) -> Result<v1::Order, Status> {
    house.orders.clone().exchange_seats(request).await.map(Response::into_inner)
}

async fn buy(house: &House, buyer: &str, seats: &[u32]) -> v1::Order {
    house.pay(&house.hold(buyer, seats).await.expect("free seats")).await.expect("it is paid")
}

#[tokio::test]
async fn exchange_survives_a_kill_and_keeps_the_sums() {
    check_exchange(Plan::default()).await;
}

#[tokio::test]
async fn so_it_does_on_postgresql() {
    if let Some(server) = Options::on_postgres().await {
        check_exchange(Plan { server, ..Plan::default() }).await;
    }
}

async fn check_exchange(plan: Plan) {
    let house = House::build(plan).await;
    let order = buy(&house, "alice", &[0, 1]).await;
    let report = audited_report(&house).await;
    let to_circle = request(&order, &[0], &[12]);
    let moved = exchange(&house, to_circle.clone()).await.expect("a free seat");
    assert_eq!((&*moved.seats, &*moved.seats_left), (&[12, 1][..], &[12, 1][..]));
    assert_eq!((moved.pay_time, moved.amount_minor), (order.pay_time, order.amount_minor));
    let charge = &moved.charges[0];
    assert_eq!((charge.seat, &*charge.category, charge.price_minor), (12, "Circle", STALLS_MINOR));

    let house = house.kill_and_restart().await;
    assert_eq!(exchange(&house, to_circle).await.expect("a retry"), moved);
    assert_eq!(list(&house, &[]).await, [moved]);
    assert_eq!(audited_report(&house).await, report);

    // The store would refuse this sale if `order_seat` still had the old seat.
    buy(&house, "bob", &[0]).await;
    let partly =
        house.orders.clone().refund_order(refund(&order, &[12])).await.expect("a refund").into_inner();
    assert_eq!((partly.state(), partly.refunded_minor), (State::PartiallyRefunded, STALLS_MINOR));
    let [line] = &audited_report(&house).await[..] else { panic!("only stalls were sold") };
    assert_eq!((line.seats_sold, line.seats_returned, line.kept_minor), (3, 1, 2 * STALLS_MINOR));
}

#[tokio::test]
async fn both_seats_have_the_exchange_in_their_history() {
    let house = House::open().await;
    let order = buy(&house, "alice", &[0, 1]).await;
    exchange(&house, request(&order, &[0], &[5])).await.unwrap();
    house.orders.clone().refund_order(refund(&order, &[5])).await.unwrap();
    let told = |changes: Vec<v1::Change>| -> Vec<_> {
        assert!(changes.iter().all(|change| change.buyer_id == "alice"), "{changes:?}");
        changes.into_iter().map(|change| (change.r#type(), change.seats, change.old_seats)).collect()
    };
    let sold = [Type::Held, Type::Paying, Type::Paid].map(|kind| (kind, vec![0, 1], vec![]));
    let moved = [(Type::Exchanged, vec![5], vec![0])];
    let refunded = [Type::Refunding, Type::Refunded].map(|kind| (kind, vec![5], vec![]));
    assert_eq!(told(history(&house, NAME, Some(0)).await), [&sold[..], &moved].concat());
    assert_eq!(told(history(&house, NAME, Some(1)).await), sold);
    assert_eq!(told(history(&house, NAME, Some(5)).await), [&moved[..], &refunded].concat());
    assert_eq!(told(history(&house, &order.name, None).await), [&sold[..], &moved, &refunded].concat());
}

#[tokio::test]
async fn buyer_is_told_why_an_exchange_is_not_allowed() {
    let house = House::open().await;
    let order = buy(&house, "alice", &[0]).await;
    let own =
        |old, new| v1::ExchangeSeatsRequest { buyer_id: "alice".into(), ..request(&order, &[old], &[new]) };
    let cause = async |request| {
        let (_, reason, details) = failure(exchange(&house, request).await);
        assert_eq!(reason, Reason::ExchangeNotAllowed);
        details.error_info().unwrap().metadata["cause"].clone()
    };
    assert_eq!(cause(own(0, 1)).await, "DISABLED");
    update(&house, "exchanges_max", v1::Performance { exchanges_max: 1, ..Default::default() }).await;
    assert_eq!(cause(own(0, 12)).await, "OTHER_PRICE");
    assert!(!exchange(&house, own(0, 1)).await.unwrap().exchanges[0].box_office);
    assert_eq!(cause(own(1, 2)).await, "LIMIT_REACHED");
    audited_report(&house).await;
}

#[tokio::test]
async fn bad_input_is_named_and_changes_nothing() {
    let house = House::open().await;
    let order = buy(&house, "alice", &[0, 1]).await;
    house.hold("bob", &[3]).await.unwrap();
    let good = || request(&order, &[0], &[2]);
    for (request, reason) in [
        (request(&order, &[], &[]), Reason::InvalidField),
        (request(&order, &[0, 1], &[2]), Reason::InvalidField),
        (request(&order, &[0, 0], &[2, 4]), Reason::InvalidSeats),
        (request(&order, &[4], &[2]), Reason::InvalidSeats),
        (request(&order, &[0], &[SEATS]), Reason::InvalidSeats),
        (request(&order, &[0, 1], &[2, 3]), Reason::SeatTaken),
        (v1::ExchangeSeatsRequest { buyer_id: "bob".into(), ..good() }, Reason::NotHolder),
        (v1::ExchangeSeatsRequest { name: format!("{NAME}/orders/9"), ..good() }, Reason::OrderNotFound),
    ] {
        assert_eq!(failure(exchange(&house, request.clone()).await).1, reason, "{request:?}");
    }
    assert_eq!(list(&house, &[]).await, [order]);
}

#[tokio::test]
async fn exchange_and_refund_of_one_seat_have_exactly_one_outcome() {
    let house = House::build(Plan::default().with_slow_payments(50.0)).await;
    let order = buy(&house, "alice", &[0]).await;
    let mut orders = house.orders.clone();
    let (refunded, moved) = tokio::join!(
        orders.refund_order(refund(&order, &[0])),
        exchange(&house, request(&order, &[0], &[1]))
    );
    if refunded.is_ok() {
        assert_eq!(failure(moved).1, Reason::OrderState);
    } else {
        assert_eq!((failure(refunded).1, moved.unwrap().seats_left), (Reason::InvalidSeats, vec![1]));
    }
    audited_report(&house).await;
}

#[tokio::test]
async fn cancellation_refunds_the_new_seats() {
    let house = House::open().await;
    let order = buy(&house, "alice", &[0, 1]).await;
    exchange(&house, request(&order, &[1], &[12])).await.unwrap();
    let cancel = v1::CancelPerformanceRequest { name: NAME.into(), reason: "a storm".into() };
    house.admin.clone().cancel_performance(cancel).await.unwrap();
    let refunded = eventually("the order is refunded", async || {
        list(&house, &[]).await.pop().filter(|order| order.state() == State::Refunded)
    })
    .await;
    assert_eq!((&*refunded.refunds[0].seats, refunded.refunded_minor), (&[0, 12][..], 2 * STALLS_MINOR));
    assert_eq!(audited_report(&house).await[0].kept_minor, 0);
}
