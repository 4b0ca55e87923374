//! Late money on a node: its capture outlives who asked for it, and buys nothing once the performance has begun.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{Action, BuyerId, HoldId, OrderId, OrderStateName, Rejection, Timestamp};
use earlybird_persistence as store;
use earlybird_persistence::{CouponId, Fingerprint, HoldToken, NewCampaign, RequestId, UnixMillis};
use tokio::time::Instant;

use crate::coupons::{ClaimKind, ClaimableBy, Discount, Terms, Validity};
use crate::node::Node;
use crate::node::node_tests::{House, command, held, hold, provider, until};
use crate::payments::PaymentOutcome;
use crate::payments::tasks::Task;
use crate::sale::reply::Failure;
use crate::sale::shard::Shard;

async fn issue_coupon(node: &Node) -> CouponId {
    let terms = Terms {
        discount: Discount::Percent { basis_points: 1_000 },
        currency: None,
        discount_max_minor: None,
        spend_min_minor: 0,
        valid_from: None,
        validity: Validity::Days(1),
        categories: Vec::new(),
        performances: Vec::new(),
        claimable_by: ClaimableBy::Nobody,
        promo_code: None,
        show: None,
        discounted_seats_max: 0,
        waives_booking_fee: false,
        is_for_house_alone: false,
        orders_max: None,
    };
    let campaign = NewCampaign {
        id: "spring".into(),
        request_id: RequestId([1; 16]),
        fingerprint: Fingerprint(1),
        display_name: "Spring".into(),
        terms: serde_json::to_vec(&terms).expect("terms serialise").into(),
        stock: None,
        per_member_max: None,
        opens_at: UnixMillis(0),
        ends_at: None,
        returns_on_refund: false,
        is_birthday: false,
        promo_key: None,
        created_at: UnixMillis(0),
    };
    node.store.create_campaign(&campaign).await.expect("it is stored");
    let request = (RequestId([2; 16]), Fingerprint(2));
    node.coupons
        .claim_coupon("spring".into(), "ann".into(), request, "caller", ClaimKind::Granted)
        .await
        .expect("a coupon")
        .id
}

/// Has the provider say no to a payment, and take the money all the same.
const CAPTURED: &str = "sim.done-REJECT_CARD_PAYMENT.1";

/// Ann's payment, which is captured after it was declined.
async fn declined_and_captured(
    node: &Node,
    shard: &Arc<Shard>,
    coupon: Option<CouponId>,
    payment_key: &str,
) -> HoldId {
    let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let payment = Action::BeginPayment {
        buyer: BuyerId::from("ann"),
        hold: id,
        tickets: Box::default(),
        amount_minor: if coupon.is_some() { 900 } else { 1_000 },
        payment_key: payment_key.into(),
        coupon: None,
        reference: None,
        route: None,
    };
    let expires_at = Instant::now() + Duration::from_secs(20);
    let begun = match coupon {
        Some(coupon) => node
            .payments
            .pay_with_coupon(shard, command(2, payment), coupon.into(), expires_at)
            .await
            .expect("it fits"),
        None => shard.submit_and_wait(command(2, payment), None).await,
    };
    begun.expect("the payment begins");
    let settled = node.payments.settle_payment(shard, OrderId(1)).await;
    assert!(matches!(settled, PaymentOutcome::Declined { .. }), "{settled:?}");
    id
}

fn state(shard: &Shard) -> Option<OrderStateName> {
    shard.read_state(|state| state.order(OrderId(1)).map(|order| order.state))
}

/// A review has a time limit, and ends with the node's interest in it. The money under way does not.
#[tokio::test(flavor = "multi_thread")]
async fn a_late_capture_goes_on_when_its_review_is_dropped() {
    let (_simulator, config) = provider().await;
    let house = House::new();
    let (node, shard) = house.start(&config).await;
    let coupon = issue_coupon(&node).await;
    let id = declined_and_captured(&node, &shard, Some(coupon), CAPTURED).await;
    until("the payment has ended", || node.payments.tasks_under_way() == 0).await;

    let performance = shard.performance().id.clone();
    let token = HoldToken { performance: performance.clone(), hold: store::HoldId(id.0) };
    let hold_lock = node.coupons.lock_hold(&token).await;
    let payments = Arc::clone(&node.payments);
    let review = tokio::spawn(async move { payments.review_order(&performance, OrderId(1), true).await });
    until("the capture waits for the hold", || node.payments.tasks_under_way() == 1).await;
    review.abort();
    assert!(review.await.is_err_and(|error| error.is_cancelled()));
    drop(hold_lock);
    until("the seats are sold", || state(&shard) == Some(OrderStateName::Paid)).await;
    node.drain().await;
}

/// The webhook that told of the money counts as settled while the capture asks the provider again.
#[tokio::test(flavor = "multi_thread")]
async fn a_late_capture_asks_until_the_provider_answers() {
    let (_simulator, config) = provider().await;
    let house = House::new();
    let (node, shard) = house.start(&config).await;
    let key = "sim.done-REJECT_CARD_PAYMENT.find-PROVIDER_ERROR.1";
    declined_and_captured(&node, &shard, None, key).await;
    let task = Task::LateCapture(shard.performance().id.clone(), OrderId(1));
    drop(node.payments.start_task(task, true));
    until("the seats are sold", || state(&shard) == Some(OrderStateName::Paid)).await;
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn late_money_goes_back_once_the_performance_has_begun_and_the_hold_is_gone() {
    let (simulator, config) = provider().await;
    let mut house = House::new();
    house.starts_at = Some(Timestamp(1));
    let (node, shard) = house.start(&config).await;
    let hold = declined_and_captured(&node, &shard, None, CAPTURED).await;
    let release = Action::ReleaseHold { buyer: BuyerId::from("ann"), hold };
    shard.submit_and_wait(command(3, release), None).await.expect("the hold is given back");
    let performance = &shard.performance().id;
    node.payments.review_order(performance, OrderId(1), true).await.expect("the provider answers");
    until("the money went back", || state(&shard) == Some(OrderStateName::Refunded)).await;
    let totals = simulator.provider().read(toss_sim::ledger::Ledger::totals);
    assert_eq!((totals.captured_amount, totals.refunded_amount), (1_000, 1_000));
    node.drain().await;
}

/// One thread, so that the decline is queued but not yet decided when the second payment looks at the hold.
#[tokio::test]
async fn payment_behind_a_decline_gets_no_unreserved_coupon() {
    let (_simulator, config) = provider().await;
    let house = House::new();
    let (node, shard) = house.start(&config).await;
    let coupon = issue_coupon(&node).await;
    let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let pay = |payment_key: &str| Action::BeginPayment {
        buyer: BuyerId::from("ann"),
        hold: id,
        tickets: Box::default(),
        amount_minor: 1_000,
        payment_key: payment_key.into(),
        coupon: None,
        reference: None,
        route: None,
    };
    shard.submit_and_wait(command(2, pay("sim.delay-5000.1")), None).await.expect("the payment begins");

    let decline = Action::DeclinePayment { order: OrderId(1), reason: "no funds".into() };
    let expires_at = Instant::now() + Duration::from_secs(20);
    let (declined, second) = tokio::join!(
        shard.submit_and_wait(decline.into(), None),
        node.payments.pay_with_coupon(&shard, command(3, pay("second")), coupon.into(), expires_at)
    );
    declined.expect("the payment is under way");
    assert_eq!(second.expect("it fits"), Err(Failure::Rejected(Rejection::PaymentInProgress(OrderId(1)))));
    assert!(shard.read_state(|state| state.order(OrderId(2)).is_none()));
}
