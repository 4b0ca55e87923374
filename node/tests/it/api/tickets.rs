//! Tickets with prices of their own, chosen after the seats and before the payment.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::seat_price::Price;
use tonic::Code;

use super::coupon_orders::{issue, spring};
use super::house::*;
use super::updating::update;

const CHILD_MINOR: i64 = 5_000;
const FEE_MINOR: i64 = 1_000;

/// A house that sells the stalls to children as well, with a booking fee for each ticket.
async fn house_with_tickets() -> House {
    let house = House::open().await;
    let prices = vec![v1::Price { category: "Stalls".into(), amount_minor: CHILD_MINOR }];
    let child =
        v1::TicketType { name: "child".into(), prices, box_office_only: Some(false), ..Default::default() };
    let terms =
        v1::Performance { ticket_types: vec![child], booking_fee_minor: FEE_MINOR, ..Default::default() };
    let shown =
        update(&house, terms.clone(), &["ticket_types", "booking_fee_minor"]).await.expect("good terms");
    assert_eq!((shown.ticket_types, shown.booking_fee_minor), (terms.ticket_types, FEE_MINOR));
    house
}

fn ticket(seat: u32, ticket_type: &str) -> v1::Ticket {
    v1::Ticket { seat, ticket_type: ticket_type.into() }
}

fn charge(seat: u32, category: &str, ticket_type: &str, price_minor: i64) -> v1::SeatCharge {
    let (category, ticket_type) = (category.into(), ticket_type.into());
    v1::SeatCharge {
        seat,
        category,
        ticket_type,
        price_minor,
        fee_minor: FEE_MINOR,
        discount_minor: 0,
        ..Default::default()
    }
}

/// Alice takes a child to the stalls, and somebody sits in the circle.
#[tokio::test]
async fn each_place_has_the_price_of_its_ticket_and_brings_it_back() {
    let mut house = house_with_tickets().await;
    let hold = house.hold("alice", &[0, 1, 10]).await.expect("free seats");
    let ordinary_minor = 2 * STALLS_MINOR + CIRCLE_MINOR + 3 * FEE_MINOR;
    assert_eq!(hold.amount_minor, ordinary_minor, "what it costs without a choice");

    let with = |tickets: &[v1::Ticket], amount_minor| v1::PayHoldRequest {
        tickets: tickets.into(),
        amount_minor,
        ..pay_request(&hold, &payment_key())
    };
    let mut orders = house.orders.clone();
    let child = [ticket(1, "child")];
    let amount_minor = ordinary_minor - STALLS_MINOR + CHILD_MINOR;
    for (tickets, expected) in [
        (vec![ticket(1, "dog")], Reason::TicketTypeUnknown),
        (vec![ticket(10, "child")], Reason::TicketTypeUnknown),
        (vec![ticket(2, "child")], Reason::InvalidSeats),
        (vec![], Reason::AmountMismatch),
    ] {
        let (status, reason, _) = failure(orders.pay_hold(with(&tickets, amount_minor)).await);
        assert_eq!(reason, expected, "{tickets:?}: {status:?}");
    }
    let pay = with(&child, amount_minor);
    let order = orders.pay_hold(pay.clone()).await.expect("it is paid").into_inner();
    let charges = [
        charge(0, "Stalls", "", STALLS_MINOR),
        charge(1, "Stalls", "child", CHILD_MINOR),
        charge(10, "Circle", "", CIRCLE_MINOR),
    ];
    assert_eq!((order.amount_minor, &order.charges[..]), (amount_minor, &charges[..]));
    assert_eq!(orders.pay_hold(pay.clone()).await.expect("the same answer").into_inner().name, order.name);
    let (status, reason, _) = failure(orders.pay_hold(v1::PayHoldRequest { tickets: vec![], ..pay }).await);
    assert_eq!((status.code(), reason), (Code::InvalidArgument, Reason::RequestIdReused));

    let back = orders.refund_order(refund(&order, &[1])).await.expect("it is paid").into_inner();
    assert_eq!(back.refunded_minor, CHILD_MINOR + FEE_MINOR);
    house.server.kill9().await;
    house.server.restart().await;
    let mut admin = v1::admin_client::AdminClient::new(house.server.channel());
    let audit = v1::AuditPerformanceRequest { name: NAME.into() };
    let report = admin.audit_performance(audit).await.expect("a report").into_inner();
    assert!(report.clean, "{report:?}");
    let mut orders = v1::orders_client::OrdersClient::new(house.server.channel());
    let get = v1::GetOrderRequest { name: order.name, with_actions: false };
    assert_eq!(orders.get_order(get).await.expect("it is kept").into_inner().charges, charges);
}

/// One seat is behind a pillar, and the one beside it costs what a place in the circle does.
#[tokio::test]
async fn single_seats_have_prices_of_their_own() {
    let house = house_with_tickets().await;
    let pillar_minor = CHILD_MINOR - 1;
    let own = |seat, price| v1::SeatPrice { seats: vec![seat], price: Some(price) };
    let seat_prices =
        vec![own(0, Price::AmountMinor(pillar_minor)), own(1, Price::Category("Circle".into()))];
    let terms = v1::Performance { seat_prices: seat_prices.clone(), ..Default::default() };
    let shown = update(&house, terms, &["seat_prices"]).await.expect("good terms");
    assert_eq!(shown.seat_prices, seat_prices);

    let hold = house.hold("alice", &[0, 1, 2]).await.expect("free seats");
    assert_eq!(hold.amount_minor, pillar_minor + CIRCLE_MINOR + STALLS_MINOR + 3 * FEE_MINOR);
    let pay = v1::PayHoldRequest {
        tickets: vec![ticket(0, "child"), ticket(2, "child")],
        amount_minor: pillar_minor + CIRCLE_MINOR + CHILD_MINOR + 3 * FEE_MINOR,
        ..pay_request(&hold, &payment_key())
    };
    let order = house.orders.clone().pay_hold(pay).await.expect("it is paid").into_inner();
    let charges = [
        charge(0, "Stalls", "child", pillar_minor),
        charge(1, "Stalls", "", CIRCLE_MINOR),
        charge(2, "Stalls", "child", CHILD_MINOR),
    ];
    assert_eq!(order.charges, charges);
    let audit = v1::AuditPerformanceRequest { name: NAME.into() };
    let report = house.admin.clone().audit_performance(audit).await.expect("a report").into_inner();
    assert!(report.clean, "{report:?}");
}

/// A hold that was made before has neither the new tickets nor the fee.
#[tokio::test]
async fn a_hold_keeps_the_price_list_that_it_was_made_under() {
    let house = house_with_tickets().await;
    let hold = house.hold("alice", &[0]).await.expect("a free seat");
    let none = v1::Performance::default();
    update(&house, none, &["ticket_types", "booking_fee_minor"]).await.expect("good terms");
    let later = house.hold("bob", &[1]).await.expect("a free seat");
    assert_eq!((hold.amount_minor, later.amount_minor), (STALLS_MINOR + FEE_MINOR, STALLS_MINOR));
    let pay = |hold: &v1::Hold, amount_minor| v1::PayHoldRequest {
        tickets: vec![ticket(hold.seats[0], "child")],
        amount_minor,
        ..pay_request(hold, &payment_key())
    };
    let mut coupons = v1::coupons_client::CouponsClient::new(house.server.channel());
    for (hold, expected) in [(&hold, &["", "child"][..]), (&later, &[""][..])] {
        let (hold, buyer_id) = (hold.name.clone(), hold.buyer_id.clone());
        let quote = coupons.quote_price(v1::QuotePriceRequest { hold, buyer_id, ..Default::default() }).await;
        let sold_as = quote.expect("a quote").into_inner().ticket_types;
        assert_eq!(sold_as.iter().map(|known| &*known.name).collect::<Vec<_>>(), expected);
    }
    let mut orders = house.orders.clone();
    let refused = orders.pay_hold(pay(&later, CHILD_MINOR)).await;
    assert_eq!(failure(refused).1, Reason::TicketTypeUnknown);
    let paid = orders.pay_hold(pay(&hold, CHILD_MINOR + FEE_MINOR)).await.expect("it is paid").into_inner();
    assert_eq!(paid.charges, [charge(0, "Stalls", "child", CHILD_MINOR)]);
}

/// Alice's coupon pays for all tickets, and the booking fees are left.
#[tokio::test]
async fn a_coupon_takes_off_what_the_tickets_cost() {
    let house = house_with_tickets().await;
    let mut coupons = spring(&house, Discount::PercentBasisPoints(10_000)).await;
    let coupon = issue(&mut coupons, "alice").await;
    let hold = house.hold("alice", &[0, 1]).await.expect("free seats");
    let (price_minor, fees_minor) = (STALLS_MINOR + CHILD_MINOR, 2 * FEE_MINOR);
    for (coupon, discount_minor) in [("", 0), (&*coupon, price_minor)] {
        let request = v1::QuotePriceRequest {
            hold: hold.name.clone(),
            buyer_id: "alice".into(),
            coupon: coupon.into(),
            tickets: vec![ticket(1, "child")],
            ..Default::default()
        };
        let quote = coupons.quote_price(request).await.expect("a quote").into_inner();
        assert_eq!((quote.amount_minor, quote.discount_minor), (price_minor + fees_minor, discount_minor));
        assert_eq!(quote.payable_minor, quote.amount_minor - discount_minor);
        let charges = [charge(0, "Stalls", "", STALLS_MINOR), charge(1, "Stalls", "child", CHILD_MINOR)];
        let discounted = charges.map(|charge| v1::SeatCharge {
            discount_minor: if discount_minor == 0 { 0 } else { charge.price_minor },
            ..charge
        });
        assert_eq!(quote.charges, discounted);
    }
    let pay = v1::PayHoldRequest {
        tickets: vec![ticket(1, "child")],
        amount_minor: fees_minor,
        coupon,
        ..pay_request(&hold, &payment_key())
    };
    let order = house.orders.clone().pay_hold(pay).await.expect("it is paid").into_inner();
    let discounts: Vec<i64> = order.charges.iter().map(|charge| charge.discount_minor).collect();
    assert_eq!((order.amount_minor, discounts), (fees_minor, vec![STALLS_MINOR, CHILD_MINOR]));
}
