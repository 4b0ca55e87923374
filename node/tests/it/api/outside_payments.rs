//! Money that a service of the business moves: what it says decides, once, whatever is killed and however often it is said.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::MoneyOutcome::{Moved, Refused, Unspecified};
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::job::State as JobState;
use earlybird_proto::v1::jobs_client::JobsClient;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::payments_client::PaymentsClient;
use tonic::{Response, Status};

use super::coupon_orders::{issue, spring};
use super::house::*;
use super::paying::Shop;
use super::reconciling::reconcile;

#[expect(dead_code, reason = "its main is for the command line")]
#[path = "../../../examples/own_payments.rs"]
mod own_payments;

/// A house without a payment provider.
async fn open(plan: Plan) -> House {
    House::build(plan.with("EARLYBIRD_PAYMENTS__GATEWAY", "off")).await
}

fn begin_request(hold: &v1::Hold) -> v1::BeginPaymentRequest {
    v1::BeginPaymentRequest {
        hold: hold.name.clone(),
        buyer_id: hold.buyer_id.clone(),
        amount_minor: hold.amount_minor,
        payment_key: "till-1".into(),
        request_id: request_id(),
        settle_within: Some(prost_types::Duration { seconds: 1, nanos: 0 }),
        ..Default::default()
    }
}

async fn begin(house: &House, buyer: &str, seats: &[u32]) -> v1::Order {
    let hold = house.hold(buyer, seats).await.expect("free seats");
    house.orders.clone().begin_payment(begin_request(&hold)).await.expect("it is held").into_inner()
}

async fn settle(house: &House, order: &v1::Order, outcome: v1::MoneyOutcome) -> Result<v1::Order, Status> {
    let request = v1::SettlePaymentRequest {
        name: order.name.clone(),
        outcome: outcome.into(),
        reason: "no cash".into(),
        merchant_account: "box-office".into(),
        receipt_url: "https://receipts.example/1".into(),
    };
    house.orders.clone().settle_payment(request).await.map(Response::into_inner)
}

async fn settle_refund(
    house: &House,
    order: &v1::Order,
    refund: u64,
    outcome: v1::MoneyOutcome,
) -> Result<v1::Order, Status> {
    let (name, outcome, reason) = (order.name.clone(), outcome.into(), "no such account".into());
    let request = v1::SettleRefundRequest { name, refund, outcome, reason, ..Default::default() };
    house.orders.clone().settle_refund(request).await.map(Response::into_inner)
}

async fn until(house: &House, order: &v1::Order, state: State) -> v1::Order {
    let get = v1::GetOrderRequest { name: order.name.clone(), with_actions: false };
    eventually(&format!("{} is {state:?}", order.name), async || {
        let order = house.orders.clone().get_order(get.clone()).await.ok()?.into_inner();
        (order.state() == state).then_some(order)
    })
    .await
}

/// What people are to look at: the order, and why its money has not gone back.
async fn owed(house: &House) -> Vec<(String, String, i64)> {
    let mut payments = PaymentsClient::new(house.server.channel());
    let listed = payments.list_differences(v1::ListDifferencesRequest::default()).await.expect("a list");
    let differences = listed.into_inner().differences.into_iter();
    differences.map(|it| (it.order, it.provider_code, it.theirs_minor - it.ours_minor)).collect()
}

/// Nothing in the journal contradicts anything else.
async fn assert_sound(house: &House) {
    let audit = v1::AuditPerformanceRequest { name: NAME.into() };
    let report = house.admin.clone().audit_performance(audit).await.expect("a report").into_inner();
    assert!(report.clean, "{report:?}");
}

#[tokio::test]
async fn what_is_said_twice_counts_once() {
    let house = open(Plan::default()).await;
    let hold = house.hold("alice", &[0, 1]).await.expect("free seats");
    let request = begin_request(&hold);
    let mut orders = house.orders.clone();
    let begun = orders.begin_payment(request.clone()).await.expect("it is held").into_inner();
    let again = orders.begin_payment(request).await.expect("the same request").into_inner();
    assert_eq!((&again, begun.state()), (&begun, State::Paying));
    assert_eq!(begun.settle_deadline, hold.expire_time, "no sooner than the hold would have lapsed");
    assert_eq!(failure(orders.begin_payment(begin_request(&hold)).await).1, Reason::PaymentInProgress);

    for _ in 0..2 {
        let paid = settle(&house, &begun, Moved).await.expect("it is awaited");
        assert_eq!((paid.state(), paid.seats_left.len()), (State::Paid, 2));
        assert_eq!(
            (&*paid.merchant_account, &*paid.receipt_url),
            ("box-office", "https://receipts.example/1")
        );
    }
    assert_eq!(failure(settle(&house, &begun, Refused).await).1, Reason::OrderState);

    // A late repetition of what was said of the first refund says nothing of the second.
    let refunding = orders.refund_order(refund(&begun, &[0])).await.expect("it is paid").into_inner();
    assert_eq!(refunding.state(), State::Refunding);
    for _ in 0..2 {
        let partly = settle_refund(&house, &begun, 1, Moved).await.expect("it is awaited");
        assert_eq!((partly.state(), partly.refunded_minor), (State::PartiallyRefunded, STALLS_MINOR));
    }
    orders.refund_order(refund(&begun, &[1])).await.expect("it is paid");
    let waits = settle_refund(&house, &begun, 1, Moved).await.expect("the same as before");
    assert_eq!(waits.state(), State::Refunding);
    assert_eq!(failure(settle_refund(&house, &begun, 1, Refused).await).1, Reason::OrderState);
    for _ in 0..2 {
        let failed = settle_refund(&house, &begun, 2, Refused).await.expect("it is awaited");
        assert_eq!(failed.state(), State::PartiallyRefunded);
        assert_eq!(failed.refunds[1].failure, "no such account");
    }
    assert_sound(&house).await;
}

/// Then the money comes after all: for a seat that is free, and for one that bob has by now.
#[tokio::test]
async fn seats_go_free_when_nobody_says_anything_in_time() {
    let house = open(Plan::default().with_short_holds()).await;
    let (free, taken) = (begin(&house, "alice", &[0]).await, begin(&house, "anna", &[1]).await);
    for order in [&free, &taken] {
        assert_eq!(until(&house, order, State::Declined).await.decline_reason, "NOT_SETTLED");
    }
    let bought = begin(&house, "bob", &[1]).await;
    settle(&house, &bought, Moved).await.expect("it is free");

    let sold = settle(&house, &free, Moved).await.expect("it came late");
    assert_eq!((sold.state(), sold.captured_late), (State::Paid, true));
    for _ in 0..2 {
        let late = settle(&house, &taken, Moved).await.expect("it came late");
        assert_eq!((late.state(), late.refunds.len()), (State::Refunding, 1));
    }
    let back = settle_refund(&house, &taken, 1, Moved).await.expect("it is awaited");
    assert_eq!((back.state(), back.refunded_minor), (State::Refunded, STALLS_MINOR));
    assert_eq!(settle(&house, &taken, Moved).await.expect("said before").state(), State::Refunded);
    assert_sound(&house).await;
}

/// A service without memory says every second what it knows: it has the money, and cannot give it back.
#[tokio::test]
async fn late_money_that_will_not_go_back_is_not_asked_for_again() {
    let house = open(Plan::default().with_short_holds()).await;
    let late = begin(&house, "alice", &[0]).await;
    until(&house, &late, State::Declined).await;
    let bought = begin(&house, "bob", &[0]).await;
    settle(&house, &bought, Moved).await.expect("it is free");

    let refunding = settle(&house, &late, Moved).await.expect("it came late");
    assert_eq!(refunding.state(), State::Refunding);
    let refused = settle_refund(&house, &late, refunding.refunds[0].number, Refused).await;
    let refused = refused.expect("it is awaited");
    assert_eq!((refused.state(), refused.refunds.len()), (State::Declined, 1));
    assert_eq!(settle(&house, &late, Moved).await.expect("said before"), refused);
    assert_eq!(owed(&house).await, [(late.name.clone(), "no such account".to_owned(), STALLS_MINOR)]);

    // Somebody finds the account.
    for _ in 0..2 {
        let back = settle_refund(&house, &late, refunding.refunds[0].number, Moved).await;
        let back = back.expect("it was refused");
        assert_eq!((back.state(), back.refunded_minor), (State::Refunded, STALLS_MINOR));
    }
    assert_eq!(owed(&house).await, []);
    assert_sound(&house).await;
}

/// The payment service was killed after each step and has forgotten everything; so was the node.
#[tokio::test]
async fn a_service_without_memory_finds_what_waits_for_it() {
    let mut house = open(Plan::default()).await;
    let order = begin(&house, "alice", &[0]).await;
    house.server.kill9().await;
    house.server.restart().await;
    assert_eq!(until(&house, &order, State::Paying).await.settle_deadline, order.settle_deadline);

    let mut orders = house.orders.clone();
    own_payments::settle_all(&mut orders).await.expect("it goes through");
    let paid = until(&house, &order, State::Paid).await;
    orders.refund_order(refund(&paid, &[])).await.expect("it is paid");
    for _ in 0..2 {
        own_payments::settle_all(&mut orders).await.expect("it goes through");
    }
    assert_eq!(until(&house, &order, State::Refunded).await.refunded_minor, STALLS_MINOR);
    assert_sound(&house).await;
}

#[tokio::test]
async fn a_coupon_comes_back_with_a_refused_payment() {
    let house = open(Plan::default()).await;
    let mut coupons = spring(&house, Discount::AmountMinor(2_000)).await;
    let coupon = issue(&mut coupons, "alice").await;
    let hold = house.hold("alice", &[0]).await.expect("a free seat");
    for outcome in [Refused, Moved] {
        let (coupon, amount_minor) = (coupon.clone(), STALLS_MINOR - 2_000);
        let request = v1::BeginPaymentRequest { coupon, amount_minor, ..begin_request(&hold) };
        let begun = house.orders.clone().begin_payment(request).await.expect("it is alice's").into_inner();
        let settled = settle(&house, &begun, outcome).await.expect("it is awaited");
        let expected = if outcome == Moved { State::Paid } else { State::Declined };
        assert_eq!((settled.state(), settled.discount_minor), (expected, 2_000));
    }
    assert_sound(&house).await;
}

#[tokio::test]
async fn the_money_of_a_cancelled_performance_is_given_back_by_who_has_it() {
    let house = open(Plan::default().with("EARLYBIRD_JOBS__LEASE", "1s")).await;
    let (paid, paying) = (begin(&house, "alice", &[0]).await, begin(&house, "bob", &[1]).await);
    settle(&house, &paid, Moved).await.expect("it is awaited");
    let cancel = v1::CancelPerformanceRequest { name: NAME.into(), reason: "the tenor is ill".into() };
    let job = house.admin.clone().cancel_performance(cancel).await.expect("it exists").into_inner().job;
    let first = until(&house, &paid, State::Refunding).await;
    let mut jobs = JobsClient::new(house.server.channel());
    eventually("the job says whom it waits for", async || {
        let job = jobs.get_job(v1::GetJobRequest { name: job.clone() }).await.expect("it exists");
        job.into_inner().error.ends_with("SettleRefund is awaited for the orders 1").then_some(())
    })
    .await;
    let second = settle(&house, &paying, Moved).await.expect("it is awaited");
    assert_eq!(
        (second.state(), second.refunds[0].number),
        (State::Refunding, 2),
        "numbers are the performance's"
    );
    assert_eq!(failure(settle_refund(&house, &second, 1, Moved).await).1, Reason::InvalidField);
    for order in [&first, &second] {
        let back = settle_refund(&house, order, order.refunds[0].number, Moved).await.expect("it is awaited");
        assert_eq!((back.state(), back.refunded_minor), (State::Refunded, STALLS_MINOR));
    }
    eventually("the job has seen it", async || {
        let job = jobs.get_job(v1::GetJobRequest { name: job.clone() }).await.expect("it exists");
        (job.into_inner().state() == JobState::Succeeded).then_some(())
    })
    .await;
    assert_sound(&house).await;
}

/// Else somebody would pay it once more.
#[tokio::test]
async fn a_debt_that_was_paid_in_cash_is_listed_no_longer() {
    let house = House::open().await;
    let order = begin(&house, "alice", &[0]).await;
    settle(&house, &order, Moved).await.expect("it is awaited");
    super::cancellation::cancel(&house).await;
    let refunding = until(&house, &order, State::Refunding).await;
    settle_refund(&house, &order, refunding.refunds[0].number, Refused).await.expect("it is awaited");
    assert_eq!(owed(&house).await.len(), 1);
    let in_cash =
        v1::RefundOrderRequest { buyer_id: String::new(), paid_outside: true, ..refund(&order, &[]) };
    house.orders.clone().refund_order(in_cash).await.expect("it is booked");
    assert_eq!(owed(&house).await, []);
}

/// The job has passed bob's order when his money comes, and cannot go back.
#[tokio::test]
async fn the_job_of_a_cancelled_performance_tells_of_money_that_came_later() {
    let house = open(Plan::default()).await;
    let paying = begin(&house, "bob", &[1]).await;
    let cancel = v1::CancelPerformanceRequest { name: NAME.into(), reason: "the tenor is ill".into() };
    let job = house.admin.clone().cancel_performance(cancel).await.expect("it exists").into_inner().job;
    let mut jobs = JobsClient::new(house.server.channel());
    let get = v1::GetJobRequest { name: job };
    eventually("the job waits for the payment", async || {
        let job = jobs.get_job(get.clone()).await.expect("it exists").into_inner();
        assert_ne!(job.state(), JobState::Succeeded);
        job.error.contains("1 payments").then_some(())
    })
    .await;

    let refunding = settle(&house, &paying, Moved).await.expect("it is awaited");
    let refused = settle_refund(&house, &paying, refunding.refunds[0].number, Refused).await;
    assert_eq!(refused.expect("it is awaited").state(), State::Paid);
    assert_eq!(owed(&house).await, [(paying.name.clone(), "no such account".to_owned(), STALLS_MINOR)]);
    eventually("the job has failed", async || {
        let job = jobs.get_job(get.clone()).await.expect("it exists").into_inner();
        (job.state() == JobState::Failed).then_some(())
    })
    .await;
    assert_sound(&house).await;
}

/// A node with a provider as well: neither has a part in the money of the other.
#[tokio::test]
async fn the_providers_books_are_about_its_own_payments() {
    let shop = Shop::open().await;
    let hold = shop.house.hold("alice", &[0]).await.expect("a free seat");
    let order = shop.pay(&hold, "till-1").await.expect("it is paid");
    assert_eq!(failure(settle(&shop.house, &order, Refused).await).1, Reason::OrderState);
    let outside = begin(&shop.house, "bob", &[1]).await;
    settle(&shop.house, &outside, Moved).await.expect("it is awaited");
    assert_eq!(shop.books(), (STALLS_MINOR, 0));

    let (differences, summary) = reconcile(&shop, true).await;
    assert_eq!((differences, summary.left), (vec![], 0));
    let request = v1::GetReportRequest { compare: true, ..Default::default() };
    let report = PaymentsClient::new(shop.house.server.channel()).get_report(request).await;
    let report = report.expect("a report").into_inner();
    assert_eq!((report.lines[0].seats_sold, report.lines[0].kept_minor), (2, 2 * STALLS_MINOR));
    let books = report.comparison.expect("the provider has books");
    assert_eq!((books.payments, books.differing, books.other_sums), (1, 0, 0));
}

#[tokio::test]
async fn what_makes_no_sense_is_refused() {
    let house = open(Plan::default()).await;
    let order = begin(&house, "alice", &[0]).await;
    let unknown = v1::Order { name: format!("{NAME}/orders/2"), ..order.clone() };
    assert_eq!(failure(settle(&house, &order, Unspecified).await).1, Reason::InvalidField);
    assert_eq!(failure(settle(&house, &unknown, Moved).await).1, Reason::OrderNotFound);
    for refund in [0, 1, u64::MAX] {
        assert_eq!(failure(settle_refund(&house, &order, refund, Moved).await).1, Reason::InvalidField);
    }
    let hold = house.hold("bob", &[1]).await.expect("a free seat");
    let good = begin_request(&hold);
    let forever = Some(prost_types::Duration { seconds: i64::MAX, nanos: 0 });
    for (request, reason) in [
        (v1::BeginPaymentRequest { settle_within: forever, ..good.clone() }, Reason::InvalidField),
        (v1::BeginPaymentRequest { amount_minor: 1, ..good.clone() }, Reason::AmountMismatch),
        (v1::BeginPaymentRequest { buyer_id: "eve".into(), ..good.clone() }, Reason::NotHolder),
    ] {
        assert_eq!(failure(house.orders.clone().begin_payment(request).await).1, reason);
    }
    assert_eq!(settle(&house, &order, Refused).await.expect("it is awaited").decline_reason, "no cash");
}

#[tokio::test]
async fn cancelled_performance_refunds_an_order_while_another_one_waits() {
    for outcome in [Moved, Refused] {
        let house = open(Plan::default()).await;
        let ann = settle(&house, &begin(&house, "ann", &[0, 1, 2]).await, Moved).await.unwrap();
        let bob = settle(&house, &begin(&house, "bob", &[3]).await, Moved).await.unwrap();
        house.orders.clone().refund_order(refund(&ann, &[0])).await.unwrap();
        super::cancellation::cancel(&house).await;
        // Nobody settles Bob's refund.
        until(&house, &bob, State::Refunding).await;
        settle_refund(&house, &ann, 1, outcome).await.unwrap();
        eventually("the rest is being refunded", async || {
            let refunds = until(&house, &ann, State::Refunding).await.refunds;
            let mut rest: Vec<u32> = refunds.into_iter().skip(1).flat_map(|refund| refund.seats).collect();
            rest.sort_unstable();
            (rest == if outcome == Moved { &[1, 2][..] } else { &[0, 1, 2] }).then_some(())
        })
        .await;
    }
}
