//! A refund of a cancelled performance that was refused, or ended by a person: the job does not begin it again, and people hear of it.

use earlybird_engine::{BuyerId, Millis, Receipt};
use earlybird_persistence::{DifferenceRow, JobState, NewJob};

use super::*;
use crate::config::Config;
use crate::node::Node;
use crate::node::node_tests::{House, command, held, hold, provider};

async fn begin_payment(shard: &Shard, payment_key: &str) {
    let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let (buyer, amount_minor, payment_key) = (BuyerId::from("ann"), 1_000, payment_key.into());
    let (tickets, coupon) = (Box::default(), None);
    let pay = Action::BeginPayment {
        buyer,
        hold: id,
        tickets,
        amount_minor,
        payment_key,
        coupon,
        reference: None,
        route: None,
    };
    shard.submit_and_wait(command(2, pay), None).await.expect("the payment begins");
}

/// Has ann pay for a seat, and ask for her money if the performance is to be cancelled only then.
async fn buy(shard: &Shard, asks: bool) {
    begin_payment(shard, "key").await;
    act(shard, Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() }).await;
    if asks {
        act(shard, refund(RefundBy::Buyer("ann".into()))).await;
    }
    act(shard, Action::CancelPerformance).await;
    if !asks {
        act(shard, refund(RefundBy::Cancellation)).await;
    }
}

fn refund(by: RefundBy) -> Action {
    Action::BeginRefund {
        by,
        order: OrderId(1),
        seats: Seats::new(),
        note: "".into(),
        to_account: false,
        confirmed_minor: None,
    }
}

async fn act(shard: &Shard, action: Action) {
    shard.submit_and_wait(Command::from(action), None).await.expect("it is accepted");
}

/// The job has passed the only order, whose refund had no definite answer then.
fn passed(node: &Node) -> JobRow {
    let created_at = to_store(node.clock.now());
    let job = NewJob { id: "job".into(), kind: KIND.into(), arguments: "".into(), request: None, created_at };
    JobRow {
        job,
        state: JobState::Running,
        holder: None,
        attempt: 1,
        lease_until: created_at,
        progress: JobProgress { cursor: "1 0 0 1".into(), done: 1, total: Some(1) },
        error: None,
        cancel_requested: false,
        updated_at: created_at,
    }
}

/// Ends the order's refund for this reason, and returns what the job does next.
async fn step_after(asks: bool, reason: &str) -> Result<Step, StepError> {
    // Without a provider the refund stays under way until the test ends it.
    let (node, shard) = House::new().start(&Config::default()).await;
    let row = passed(&node);
    buy(&shard, asks).await;
    act(&shard, Action::FailRefund { refund: RefundId(1), reason: reason.into() }).await;
    let job = PerformanceCancellationJob {
        directory: Arc::downgrade(&node.directory),
        store: node.store.clone(),
        payments: Arc::clone(&node.payments),
    };
    let step = job.do_step(&row, &job_arguments(&shard.performance().id, "", "")).await;
    assert_eq!(shard.read_state(|state| state.refunds_of(OrderId(1)).count()), 1);

    // A job that is started afterwards tries again.
    let later = shard.now().plus(Millis(1));
    let (owed, last) = job.find_owed(&shard, CancellationCursor::default(), later).await;
    assert_eq!((owed.len(), last), (1, 1));
    node.drain().await;
    step
}

/// The house may have paid by bank transfer since.
#[tokio::test(flavor = "multi_thread")]
async fn what_was_refused_or_ended_is_left_to_people() {
    for (asks, reason) in [(false, "EXCEED_MAX_REFUND_DUE"), (true, "ENDED_BY_HAND: paid by bank transfer")] {
        match step_after(asks, reason).await {
            Err(StepError::Fatal(left)) => assert!(left.contains("the provider refused: 1"), "{left}"),
            other => panic!("{reason}: {other:?}"),
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_a_buyer_asked_for_in_vain_is_refunded_by_the_house() {
    let step = step_after(true, "NOT_ALLOWED_PARTIAL_REFUND").await;
    let Ok(Step::More(progress)) = step else { panic!("{step:?}") };
    assert_eq!((&*progress.cursor, progress.done), ("0 0 0 0", 0));
}

/// The kind, the code, and the amounts of both sides.
async fn open_differences(node: &Node) -> Vec<(String, String, i64, i64)> {
    let open = node.store.list_differences(false, None, 10).await.expect("the store answers");
    let tell = |it: DifferenceRow| (it.kind.into(), it.provider_code.into(), it.ours_minor, it.theirs_minor);
    open.into_iter().map(tell).collect()
}

/// The refusal of ann's refund is listed, however often it is looked at.
async fn check_listed(node: &Node, code: &str) {
    let refused = [("REFUND_REFUSED".to_owned(), code.to_owned(), 0, 1_000)];
    assert_eq!(open_differences(node).await, refused);
    for _ in 0..2 {
        node.reconciliation.review_differences(node.clock.now()).await.expect("the store answers");
        assert_eq!(open_differences(node).await, refused);
    }
}

/// The amounts of both sides agree, so they do not tell that ann is owed her money.
#[tokio::test(flavor = "multi_thread")]
async fn a_refusal_is_listed_until_the_money_is_back() {
    let (_simulator, config) = provider().await;
    let (node, shard) = House::new().start(&config).await;
    begin_payment(&shard, "sim.cancel-EXCEED_MAX_REFUND_DUE.1").await;
    node.payments.settle_payment(&shard, OrderId(1)).await;
    act(&shard, Action::CancelPerformance).await;
    act(&shard, refund(RefundBy::Cancellation)).await;
    let settled = node.payments.settle_refund(&shard, RefundId(1)).await;
    assert!(matches!(settled, RefundOutcome::Failed { .. }), "{settled:?}");
    check_listed(&node, "EXCEED_MAX_REFUND_DUE").await;

    act(&shard, refund(RefundBy::Cancellation)).await;
    assert_eq!(node.payments.settle_refund(&shard, RefundId(2)).await, RefundOutcome::Refunded);
    assert_eq!(open_differences(&node).await, []);
    node.drain().await;
}

/// Ann had asked before the performance was cancelled.
#[tokio::test(flavor = "multi_thread")]
async fn a_refund_that_a_person_has_ended_is_listed_as_well() {
    let (_simulator, config) = provider().await;
    let (node, shard) = House::new().start(&config).await;
    begin_payment(&shard, "sim.cancel-COMMON_ERROR-always.1").await;
    node.payments.settle_payment(&shard, OrderId(1)).await;
    act(&shard, refund(RefundBy::Buyer("ann".into()))).await;
    act(&shard, Action::CancelPerformance).await;
    node.payments.end_refund(&shard, OrderId(1), "closed card").await.expect("it is under way");
    check_listed(&node, "ENDED_BY_HAND: closed card").await;
    node.drain().await;
}
