//! What comes back of an order: the policy, the fee, the quote, and the history.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::refund::{Reason as RefundReason, State as RefundState};
use earlybird_proto::v1::refund_policy::Fee;
use tonic::Code;

use super::house::*;
use super::updating::update;

async fn house_with(policy: v1::RefundPolicy) -> House {
    House::build(Plan { refund_policy: Some(policy), ..Plan::default() }).await
}

/// Alice's order of seats 0, 1 and 10.
async fn bought(house: &House) -> v1::Order {
    let hold = house.hold("alice", &[0, 1, 10]).await.expect("free seats");
    house.pay(&hold).await.expect("it is paid")
}

fn quote(order: &v1::Order, seats: &[u32]) -> v1::QuoteRefundRequest {
    let (name, buyer_id) = (order.name.clone(), order.buyer_id.clone());
    v1::QuoteRefundRequest { name, buyer_id, seats: seats.into(), fee_minor: None }
}

/// I3: what goes back and what is kept adds up to what was paid, and the quote says so before.
#[tokio::test]
async fn the_fee_of_the_policy_is_kept_and_all_of_it_shows() {
    let fee = Some(Fee::FeeBasisPoints(1_250));
    let house = house_with(v1::RefundPolicy { fee, ..Default::default() }).await;
    let mut orders = house.orders.clone();
    let order = bought(&house).await;
    let quoted = orders.quote_refund(quote(&order, &[10])).await.expect("a quote").into_inner();
    assert_eq!((quoted.paid_minor, quoted.fee_minor, quoted.amount_minor), (7_000, 875, 6_125));
    assert_eq!((&quoted.seats[..], quoted.currency_code.as_str()), (&[10][..], "KRW"));

    let part = orders.refund_order(refund(&order, &[10])).await.expect("it is paid").into_inner();
    assert_eq!((part.state(), part.refunded_minor, part.fees_minor), (State::PartiallyRefunded, 6_125, 875));
    let rest = orders.refund_order(refund(&order, &[])).await.expect("the rest").into_inner();
    assert_eq!(rest.state(), State::Refunded);
    assert_eq!(rest.refunded_minor + rest.fees_minor, order.amount_minor);
    let shown: Vec<_> = rest.refunds.iter().map(|refund| (refund.reason(), refund.state())).collect();
    assert_eq!(shown, [(RefundReason::Buyer, RefundState::Completed); 2]);
    assert_eq!((rest.refunds[0].note.as_str(), rest.refunds[1].seats.as_slice()), ("ill", &[0, 1][..]));
    assert!(rest.refunds.iter().all(|refund| refund.create_time.is_some() && refund.settle_time.is_some()));
    // The list is read from the store: it says the same.
    let list = v1::ListOrdersRequest { parent: NAME.into(), ..Default::default() };
    assert_eq!(orders.list_orders(list).await.expect("a page").into_inner().orders, [rest]);
}

#[tokio::test]
async fn days_are_those_of_the_venue() {
    let house = House::open().await;
    let mut catalog = v1::catalog_client::CatalogClient::new(house.server.channel());
    let get = v1::GetPerformanceRequest { name: NAME.into() };
    let present = catalog.get_performance(get).await.expect("it exists").into_inner();
    let in_berlin = v1::UpdateVenueRequest {
        venue: Some(v1::Venue {
            name: present.venue.clone(),
            time_zone: "Europe/Berlin".into(),
            ..Default::default()
        }),
        update_mask: Some(prost_types::FieldMask { paths: vec!["time_zone".into()] }),
        request_id: request_id(),
        ..Default::default()
    };
    catalog.update_venue(in_berlin).await.expect("a good time zone");
    for (number, (time_zone, expected)) in
        [("", Some("Europe/Berlin")), ("Asia/Seoul", None)].into_iter().enumerate()
    {
        let steps = vec![v1::RefundStep::default()];
        let terms = v1::Performance {
            start_time: Some(from_now(86_400)),
            refund_policy: Some(v1::RefundPolicy {
                steps,
                time_zone: time_zone.into(),
                ..Default::default()
            }),
            etag: String::new(),
            ..present.clone()
        };
        let create = v1::CreatePerformanceRequest {
            performance_id: format!("night-{number}"),
            performance: Some(terms.clone()),
            request_id: request_id(),
        };
        let created = catalog.create_performance(create).await.map(tonic::Response::into_inner);
        let next_day = v1::Performance { start_time: Some(from_now(2 * 86_400)), ..terms };
        for answer in [created, update(&house, next_day, &["start_time", "refund_policy"]).await] {
            match expected {
                Some(zone) => {
                    assert_eq!(answer.expect("good terms").refund_policy.expect("a policy").time_zone, zone)
                }
                None => {
                    assert!(failure(answer).0.message().contains("must be that of the venue, Europe/Berlin"))
                }
            }
        }
    }
}

/// The performance is five days away: a fifth is kept, as on all days from the third before it on.
#[tokio::test]
async fn the_fee_depends_on_the_day() {
    let house = House::open().await;
    let step = |days_before_start_min, fee_basis_points| v1::RefundStep {
        days_before_start_min,
        fee_basis_points: Some(fee_basis_points),
        ..Default::default()
    };
    let policy = v1::RefundPolicy {
        steps: vec![step(7, 1_000), step(3, 2_000)],
        time_zone: "Asia/Seoul".into(),
        ..Default::default()
    };
    let start_time = Some(from_now(5 * 24 * 3_600));
    let terms = v1::Performance { start_time, refund_policy: Some(policy), ..Default::default() };
    let shown = update(&house, terms, &["start_time", "refund_policy"]).await.expect("good terms");
    assert_eq!(shown.refund_policy.expect("a policy").close_time, shown.start_time);
    let order = bought(&house).await;
    let mut orders = house.orders.clone();
    let quoted = orders.quote_refund(quote(&order, &[10])).await.expect("a quote").into_inner();
    assert_eq!((quoted.paid_minor, quoted.fee_minor), (7_000, 1_400));
    let back = orders.refund_order(refund(&order, &[])).await.expect("it is paid").into_inner();
    assert_eq!((back.refunded_minor, back.fees_minor), (24_800, 6_200));
    let audit = v1::AuditPerformanceRequest { name: NAME.into() };
    let report = house.admin.clone().audit_performance(audit).await.expect("a report").into_inner();
    assert!(report.clean, "{report:?}");
}

#[tokio::test]
async fn buyers_are_bound_by_the_policy_and_administrators_are_not() {
    let forbidden = v1::RefundPolicy { buyers_forbidden: true, ..Default::default() };
    let over = v1::RefundPolicy { close_time: Some(from_now(-60)), ..Default::default() };
    for (policy, expected) in [(forbidden, Reason::RefundNotAllowed), (over, Reason::RefundDeadlinePassed)] {
        let house = house_with(policy.clone()).await;
        let mut orders = house.orders.clone();
        let order = bought(&house).await;
        let (status, reason, details) = failure(orders.refund_order(refund(&order, &[])).await);
        assert_eq!((status.code(), reason), (Code::FailedPrecondition, expected));
        assert_eq!(failure(orders.quote_refund(quote(&order, &[])).await).1, expected);
        let close_time = &details.error_info().expect("ErrorInfo").metadata.get("close_time").cloned();
        assert_eq!(close_time.is_some(), policy.close_time.is_some());
        let all = v1::RefundOrderRequest { buyer_id: String::new(), ..refund(&order, &[]) };
        let back = orders.refund_order(all).await.expect("by an administrator").into_inner();
        assert_eq!((back.refunded_minor, back.fees_minor), (order.amount_minor, 0));
        assert_eq!(back.refunds[0].reason(), RefundReason::Admin);
    }
}

#[tokio::test]
async fn a_fee_of_an_administrator_is_checked() {
    let house = House::open().await;
    let mut orders = house.orders.clone();
    let order = bought(&house).await;
    let with = |buyer_id: &str, fee_minor| v1::RefundOrderRequest {
        buyer_id: buyer_id.into(),
        fee_minor: Some(fee_minor),
        ..refund(&order, &[])
    };
    for wrong in [with("alice", 0), with("", -1), with("", i64::MIN)] {
        let (status, reason, _) = failure(orders.refund_order(wrong).await);
        assert_eq!((status.code(), reason), (Code::InvalidArgument, Reason::InvalidField));
    }
    for wrong in [order.amount_minor + 1, i64::MAX] {
        let (status, reason, details) = failure(orders.refund_order(with("", wrong)).await);
        assert_eq!((status.code(), reason), (Code::FailedPrecondition, Reason::InvalidFee));
        let metadata = &details.error_info().expect("ErrorInfo").metadata;
        assert_eq!(metadata["paid_minor"], order.amount_minor.to_string());
    }
    // All of it kept: nobody has to be asked, and the seats are free.
    let kept = orders.refund_order(with("", order.amount_minor)).await.expect("it is paid").into_inner();
    assert_eq!((kept.state(), kept.refunded_minor), (State::Refunded, 0));
    house.hold("bob", &[0, 1, 10]).await.expect("they are free again");
}

/// I13: payments of one hold are limited.
#[tokio::test]
async fn declined_payments_of_a_hold_are_limited() {
    let limits = v1::Limits { payment_attempts_max: Some(1), ..Default::default() };
    let house = House::build(Plan { limits, ..Plan::default() }).await;
    let hold = house.hold("alice", &[0]).await.expect("a free seat");
    let declined = house.orders.clone().pay_hold(pay_request(&hold, "sim.REJECT_CARD_PAYMENT.1")).await;
    assert_eq!(failure(declined).1, Reason::PaymentDeclined);
    let (status, reason, _) = failure(house.pay(&hold).await);
    assert_eq!((status.code(), reason), (Code::ResourceExhausted, Reason::LimitReached));
}

#[tokio::test]
async fn free_seat_of_a_two_for_one_coupon_goes_back_with_the_paid_one() {
    let policy = v1::RefundPolicy { remaining_seats_must_qualify: Some(true), ..Default::default() };
    let house = house_with(policy).await;
    let campaign = Some(v1::Campaign {
        display_name: "Two for one".into(),
        discount: Some(v1::campaign::Discount::PercentBasisPoints(10_000)),
        discounted_seats_max: 1,
        spend_min_minor: 2 * STALLS_MINOR,
        currency_code: "KRW".into(),
        valid_days: 30,
        ..Default::default()
    });
    let mut coupons = v1::coupons_client::CouponsClient::new(house.server.channel());
    let create =
        v1::CreateCampaignRequest { campaign_id: "spring".into(), campaign, request_id: request_id() };
    coupons.create_campaign(create).await.unwrap();
    let coupon = super::coupon_orders::issue(&mut coupons, "ann").await;
    let hold = house.hold("ann", &[0, 1]).await.unwrap();
    let pay = v1::PayHoldRequest { coupon, amount_minor: STALLS_MINOR, ..pay_request(&hold, "key") };
    let order = house.orders.clone().pay_hold(pay).await.unwrap().into_inner();

    let house = house.kill_and_restart().await;
    let (_, reason, details) = failure(house.orders.clone().refund_order(refund(&order, &[1])).await);
    assert_eq!((reason, &*details.error_info().unwrap().metadata["seats"]), (Reason::RefundNotAllowed, "0"));
    let refunded = house.orders.clone().refund_order(refund(&order, &[0, 1])).await.unwrap().into_inner();
    assert_eq!(refunded.refunded_minor, STALLS_MINOR);
}
