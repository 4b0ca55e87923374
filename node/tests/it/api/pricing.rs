//! Restricted ticket types, waived booking fees, and coupons for a limited number of seats.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::coupons_client::CouponsClient;
use earlybird_proto::v1::members_client::MembersClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use tonic::{Response, Status};

use super::coupon_orders::{issue, pay};
use super::house::*;
use super::promo_codes::create;
use super::session::HouseSession;
use super::updating::update;

const FEE_MINOR: i64 = 1_000;
const MEMBER_MINOR: i64 = 5_000;

fn stalls_ticket(name: &str, amount_minor: i64) -> v1::TicketType {
    let prices = vec![v1::Price { category: "Stalls".into(), amount_minor }];
    v1::TicketType { name: name.into(), prices, box_office_only: Some(false), ..Default::default() }
}

async fn sell_as(house: &House, ticket_types: Vec<v1::TicketType>) -> Result<v1::Performance, Status> {
    let terms = v1::Performance { ticket_types, booking_fee_minor: FEE_MINOR, ..Default::default() };
    update(house, terms, &["ticket_types", "booking_fee_minor"]).await
}

/// `guest` is free and only for the box office. `member` is for the grade `vip`, and has no booking fee.
async fn open_house() -> House {
    let house = House::open().await;
    let types = vec![
        v1::TicketType { box_office_only: Some(true), waives_booking_fee: true, ..stalls_ticket("guest", 0) },
        v1::TicketType {
            grades: vec!["vip".into()],
            waives_booking_fee: true,
            ..stalls_ticket("member", MEMBER_MINOR)
        },
    ];
    assert_eq!(sell_as(&house, types.clone()).await.expect("good terms").ticket_types, types);
    house
}

fn tickets(hold: &v1::Hold, ticket_type: &str) -> Vec<v1::Ticket> {
    hold.seats.iter().map(|&seat| v1::Ticket { seat, ticket_type: ticket_type.into() }).collect()
}

fn pay_as(hold: &v1::Hold, ticket_type: &str, amount_minor: i64) -> v1::PayHoldRequest {
    v1::PayHoldRequest { tickets: tickets(hold, ticket_type), ..pay(hold, amount_minor, "", &payment_key()) }
}

async fn quote(
    house: &House,
    hold: &v1::Hold,
    ticket_type: &str,
    coupon: &str,
) -> Result<v1::PriceQuote, Status> {
    let request = v1::QuotePriceRequest {
        hold: hold.name.clone(),
        buyer_id: hold.buyer_id.clone(),
        tickets: tickets(hold, ticket_type),
        coupon: coupon.into(),
        ..Default::default()
    };
    CouponsClient::new(house.server.channel()).quote_price(request).await.map(Response::into_inner)
}

async fn list_types(house: &House, hold: &v1::Hold) -> Vec<String> {
    let quote = quote(house, hold, "", "").await.expect("a quote");
    quote.ticket_types.into_iter().map(|listed| listed.name).collect()
}

async fn assert_audit_is_clean(house: &House) {
    let request = v1::AuditPerformanceRequest { name: NAME.into() };
    let report = house.admin.clone().audit_performance(request).await.expect("a report").into_inner();
    assert!(report.clean, "{report:?}");
}

#[tokio::test]
async fn guest_cannot_take_a_restricted_ticket_in_any_way_also_after_a_kill() {
    let house = open_house().await.kill_and_restart().await;
    let hold = house.hold("alice", &[0]).await.expect("a free seat");
    assert_eq!(list_types(&house, &hold).await, [""]);
    let mut session = HouseSession::open(&house).await;
    for (name, amount_minor) in [("guest", 0), ("GUEST", 0), ("member", MEMBER_MINOR)] {
        let request = pay_as(&hold, name, amount_minor);
        let begin = v1::BeginPaymentRequest {
            hold: hold.name.clone(),
            buyer_id: "alice".into(),
            amount_minor,
            payment_key: payment_key(),
            tickets: request.tickets.clone(),
            request_id: request_id(),
            ..Default::default()
        };
        let reasons = [
            failure(quote(&house, &hold, name, "").await).1,
            failure(house.orders.clone().pay_hold(request.clone()).await).1,
            failure(house.orders.clone().begin_payment(begin).await).1,
        ];
        assert_eq!(reasons, [Reason::TicketTypeRestricted; 3], "{name}");
        let Reply::Error(error) = session.send(Command::PayHold(request)).await else {
            panic!("{name} was sold")
        };
        assert_eq!(error.reason, "TICKET_TYPE_RESTRICTED");
    }
    // The code is not looked at, because no chosen ticket asks for a grade.
    let ordinary = v1::PayHoldRequest { access_code: "WRONG".into(), ..pay_request(&hold, &payment_key()) };
    house.orders.clone().pay_hold(ordinary).await.expect("an ordinary ticket is sold");
}

#[tokio::test]
async fn grade_opens_a_ticket_type() {
    let house = open_house().await;
    let member = |id: &str| v1::Member { member_id: id.into(), grade: "VIP".into(), ..Default::default() };
    let import = v1::ImportMembersRequest { members: vec![member("ann"), member("ben")] };
    let answers =
        MembersClient::new(house.server.channel()).import_members(tokio_stream::iter([import])).await;
    answers.expect("it is taken").into_inner().message().await.expect("an answer");

    let hold = house.hold("ann", &[0]).await.expect("a free seat");
    assert_eq!(list_types(&house, &hold).await, ["", "member"]);
    assert_eq!(quote(&house, &hold, "member", "").await.expect("a quote").payable_minor, MEMBER_MINOR);
    house.orders.clone().pay_hold(pay_as(&hold, "member", MEMBER_MINOR)).await.expect("ann is a member");

    let hold = house.hold("ben", &[1]).await.expect("a free seat");
    let command = Command::PayHold(pay_as(&hold, "member", MEMBER_MINOR));
    let reply = HouseSession::open(&house).await.send(command).await;
    assert!(matches!(reply, Reply::Order(_)), "{reply:?}");

    let hold = house.hold("cat", &[2]).await.expect("a free seat");
    let named = v1::PayHoldRequest { grade: "Vip".into(), ..pay_as(&hold, "member", MEMBER_MINOR) };
    house.orders.clone().pay_hold(named).await.expect("the shop has named the grade");
    assert_audit_is_clean(&house).await;
}

#[tokio::test]
async fn quote_lists_every_type_for_a_hold_of_the_box_office() {
    let house = open_house().await;
    let request = v1::HoldSeatsRequest { box_office: true, ..hold_request("alice", &[0]) };
    let hold = house.seating.clone().hold_seats(request).await.expect("a free seat").into_inner();
    assert_eq!(list_types(&house, &hold).await, ["", "guest", "member"]);
    assert_eq!(quote(&house, &hold, "guest", "").await.expect("a quote").payable_minor, 0);
}

#[tokio::test]
async fn wrong_rules_are_refused() {
    let house = House::build(Plan::default()).await;
    let for_grades = |grades: Vec<String>| v1::TicketType { grades, ..stalls_ticket("member", MEMBER_MINOR) };
    for wrong in [
        for_grades(vec![" ".into()]),
        for_grades(vec!["x".repeat(33)]),
        for_grades(vec!["vip".into(); 101]),
        v1::TicketType { box_office_only: Some(true), ..for_grades(vec!["vip".into()]) },
    ] {
        let (status, reason, _) = failure(sell_as(&house, vec![wrong]).await);
        assert!(
            reason == Reason::InvalidPerformance && status.message().contains("ticket_types[0].grades"),
            "{status:?}"
        );
    }
    sell_as(&house, vec![for_grades(vec!["vip".into()])]).await.expect("the rule is valid");
}

#[tokio::test]
async fn coupon_discounts_the_most_expensive_seat_and_a_refund_returns_its_charge() {
    let house = open_house().await;
    let discount = Some(Discount::PercentBasisPoints(5_000));
    let campaign =
        v1::Campaign { discount, discounted_seats_max: 1, waives_booking_fee: true, ..Default::default() };
    create(&house, "spring", campaign).await.expect("a good campaign");
    let coupon = issue(&mut CouponsClient::new(house.server.channel()), "alice").await;
    let hold = house.hold("alice", &[10, 0]).await.expect("free seats");
    let (stalls_minor, circle_minor) = (STALLS_MINOR / 2, CIRCLE_MINOR + FEE_MINOR);
    let quoted = quote(&house, &hold, "", &coupon).await.expect("a quote");
    assert_eq!((quoted.amount_minor, quoted.payable_minor), (hold.amount_minor, stalls_minor + circle_minor));
    let request = pay(&hold, quoted.payable_minor, &coupon, &payment_key());
    let order = house.orders.clone().pay_hold(request).await.expect("it is paid").into_inner();
    assert_eq!(order.charges, quoted.charges);

    let house = house.kill_and_restart().await;
    for (seat, refunded_minor) in [(0, stalls_minor), (10, stalls_minor + circle_minor)] {
        let back = house.orders.clone().refund_order(refund(&order, &[seat])).await.expect("it is paid");
        assert_eq!(back.into_inner().refunded_minor, refunded_minor);
    }
    assert_audit_is_clean(&house).await;
}

#[tokio::test]
async fn campaign_can_waive_the_fee_and_nothing_else() {
    let house = House::open().await;
    let without_fee = house.hold("alice", &[5]).await.expect("a free seat");
    sell_as(&house, Vec::new()).await.expect("good terms");
    let campaign = v1::Campaign { waives_booking_fee: true, ..Default::default() };
    assert_eq!(create(&house, "spring", campaign).await.expect("a good campaign").discount, None);
    let coupon = issue(&mut CouponsClient::new(house.server.channel()), "alice").await;
    assert_eq!(failure(quote(&house, &without_fee, "", &coupon).await).1, Reason::CouponNotApplicable);

    let hold = house.hold("alice", &[0, 1]).await.expect("free seats");
    assert_eq!(quote(&house, &hold, "", &coupon).await.expect("a quote").discount_minor, 2 * FEE_MINOR);
    let request = pay(&hold, 2 * STALLS_MINOR, &coupon, &payment_key());
    let order = house.orders.clone().pay_hold(request).await.expect("it is paid").into_inner();
    assert_eq!(order.coupon, coupon);
    let next = house.hold("alice", &[2]).await.expect("a free seat");
    assert_eq!(failure(quote(&house, &next, "", &coupon).await).1, Reason::CouponUsed);
    assert_audit_is_clean(&house).await;
}
