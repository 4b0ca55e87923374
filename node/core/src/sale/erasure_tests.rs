//! A buyer is erased while others buy.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{
    Action, BuyerId, Decision, Entry, Form, HoldId, Millis, OrderId, Receipt, RefundId, SeatIndex, State,
    Timestamp, decide, encode_entry, evolve,
};
use earlybird_persistence::testing::{execute_on_file, insert_row_of_format_4};
use earlybird_persistence::{Fingerprint, JobRow, JobState, JournalRow, RequestId, Sequence};
use tokio::time::timeout;

use super::{ErasureOutcome, erase_suspended, plan_erasure};
use crate::changes::HistorySubject;
use crate::config::{Config, NodeConfig, ShardConfig};
use crate::jobs::{Arguments, StepError};
use crate::node::Node;
use crate::node::node_tests::{House, command, held, hold, provider, until_snapshot};
use crate::payments::PaymentOutcome;
use crate::runtime::time::to_store;
use crate::sale::directory::recovery::{complete_state, recover_state};
use crate::sale::reply::{Failure, Unavailable};
use crate::sale::shard::Shard;

const GUEST: &str = "somebody-who-leaves";

/// Where names are kept.
const COLUMNS: [(&str, &str); 6] = [
    ("journal", "body"),
    ("journal_names", "names"),
    ("snapshot", "body"),
    ("orders", "buyer_id"),
    ("job", "arguments"),
    ("admin_call", "request"),
];

/// Has the guest erased. Returns the job at its end.
async fn erase(node: &Node, request: u8) -> JobRow {
    let arguments: Arguments = [("buyer".to_owned(), GUEST.to_owned())].into();
    let request = (RequestId([request; 16]), Fingerprint(1));
    let started = node.jobs.start("buyer-erasure", &arguments, request).await.expect("it starts");
    let ending = async {
        loop {
            let job = node.jobs.get(&started.job.id).await.expect("the store answers").expect("it is there");
            if matches!(job.state, JobState::Succeeded | JobState::Failed) {
                return job;
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(20), ending).await.expect("it ends")
}

/// Looks for the guest in the file of a store that is closed.
async fn check_forgotten(house: &House) {
    for (table, column) in COLUMNS {
        let is_named = format!("instr(CAST({column} AS BLOB), CAST('{GUEST}' AS BLOB)) > 0");
        let count = format!(
            "CREATE TEMP TABLE named (found INTEGER CHECK (found = 0));
            INSERT INTO named SELECT count(*) FROM {table} WHERE {is_named}"
        );
        execute_on_file(&house.file(), &count).await.unwrap_or_else(|error| panic!("{table}: {error}"));
    }
}

async fn release(shard: &Shard, number: u8, hold: HoldId) {
    let release = Action::ReleaseHold { buyer: BuyerId::from(GUEST), hold };
    shard.submit_and_wait(command(number, release), None).await.expect("it is released");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_is_erased_and_the_sale_goes_on() {
    let (_simulator, config) = provider().await;
    let mut house = House::new();
    house.starts_at = Some(Timestamp(1));
    let (node, shard) = house.start(&config).await;
    let id = shard.performance().id.clone();
    let kept = held(shard.submit_and_wait(hold(1, "ben", 1), None).await);
    let bought = held(shard.submit_and_wait(hold(2, GUEST, 2), None).await);
    let payment = Action::BeginPayment {
        buyer: BuyerId::from(GUEST),
        hold: bought,
        tickets: Box::default(),
        amount_minor: 1_000,
        payment_key: "key".into(),
        coupon: None,
        reference: None,
        route: None,
    };
    shard.submit_and_wait(command(3, payment), None).await.expect("the payment begins");
    assert_eq!(node.payments.settle_payment(&shard, OrderId(1)).await, PaymentOutcome::Paid);
    let join = Action::JoinWaitlist { buyer: BuyerId::from(GUEST), grade: None, seat: SeatIndex(1) };
    shard.submit_and_wait(command(4, join), None).await.expect("the guest queues");
    let ahead = recover_state(&*node.store, shard.performance(), 1).await.expect("the journal is read");

    let job = erase(&node, 1).await;
    assert_eq!((job.state, job.progress.done, &*job.job.arguments), (JobState::Succeeded, 1, "{}"));
    assert!(shard.is_open(), "sessions and watches go on");
    shard.read_state(|state| {
        assert_eq!(state.hold(kept).expect("it lives").buyer, &BuyerId::from("ben"));
        assert!(state.order(OrderId(1)).expect("it is paid").buyer.0.starts_with("erased-"));
    });
    let of_seat = node.changes.history(&id, HistorySubject::Seat(SeatIndex(2)), None, 10).await;
    let paid = of_seat.expect("a history").pop().expect("the payment");
    assert!(paid.amount_minor == 1_000 && paid.buyer_id.starts_with("erased-"), "{paid:?}");
    // Another node may have read the state ahead, with the name.
    let completed = complete_state(&*node.store, shard.machine(), shard.performance(), ahead)
        .await
        .expect("it is read anew");
    assert!(shard.read_state(|state| completed.state == *state));
    assert_eq!(completed.erasures, 1, "what is read from now on is of use, though there is no snapshot");
    let report = node.audit_performance(&id).await.expect("the journal is read");
    assert!(report.clean, "{report:?}");
    node.drain().await;
    drop((node, shard));

    check_forgotten(&house).await;
    let (node, shard) = house.start(&config).await;
    held(shard.submit_and_wait(hold(5, GUEST, 3), None).await);
    let report = node.audit_performance(&id).await.expect("the journal is read");
    assert!(report.clean, "{report:?}");
    node.drain().await;
}

/// Each does its part, whoever begins, and passes the job on to the other.
#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_is_erased_in_performances_of_two_nodes() {
    let house = House::new();
    let (node, carmen) = house.start(&Config::default()).await;
    let later = house.create(&*node.store, "carmen-2026-11-22").await;
    let later = node.directory.get_shard(&later).await.expect("the performance activates");
    for shard in [&carmen, &later] {
        let hold = held(shard.submit_and_wait(hold(1, GUEST, 1), None).await);
        release(shard, 2, hold).await;
    }
    let config = Config { node: NodeConfig { id: "node-2".into() }, ..Config::default() };
    let other = Node::start_for_tests(&config, Arc::clone(&node.store)).await.expect("the other node starts");
    let (bucket, epoch, run) = later.owner();
    let given = node.store.transfer(bucket, (run, epoch), other.cluster.node()).await;
    assert!(given.expect("the store answers").is_some());
    for node in [&node, &other] {
        node.cluster.refresh_view().await.expect("the store answers");
    }
    let job = erase(&node, 1).await;
    assert_eq!((job.state, job.progress.done, job.attempt), (JobState::Succeeded, 2, 2), "{:?}", job.error);
    drop(other);
    node.drain().await;
}

/// A single node has nobody who could answer in its place.
#[tokio::test(flavor = "multi_thread")]
async fn callers_wait_while_a_performance_is_suspended() {
    let house = House::new();
    let (node, shard) = house.start(&Config::default()).await;
    let info = shard.performance();
    let suspend = || node.directory.suspend_performance(&info.id).expect("it is active");
    let suspended = suspend();
    assert!(suspended.settled_shard().await.is_some());
    assert!(node.directory.begin_bucket_move(info.bucket).is_none(), "it stays here");
    let mut waiting = pin!(shard.submit_and_wait(hold(1, "ben", 1), None));
    let early = timeout(Duration::from_millis(100), waiting.as_mut()).await;
    assert!(early.is_err(), "{early:?}");
    drop(suspended);
    held(waiting.await);

    // The store takes long.
    let suspended = suspend();
    let mut waiting = pin!(shard.submit_and_wait(hold(2, "cleo", 2), None));
    assert!(futures::poll!(waiting.as_mut()).is_pending());
    shard.end_waiting(Unavailable::Store);
    let refused = Err(Failure::Unavailable(Unavailable::Store));
    assert_eq!(waiting.await, refused);
    assert_eq!(shard.submit_and_wait(hold(3, "cleo", 2), None).await, refused);
    drop(suspended);
    held(shard.submit_and_wait(hold(4, "cleo", 2), None).await);
    node.drain().await;
}

/// A batch that has found the state sealed refuses all commands that it gets.
#[tokio::test(flavor = "multi_thread")]
async fn suspension_does_not_end_in_the_middle_of_a_batch() {
    let house = House::new();
    let (node, shard) = house.start(&Config::default()).await;
    let suspended = node.directory.suspend_performance(&shard.performance().id).expect("it is active");
    std::thread::scope(|scope| {
        let _batch = shard.state.write();
        scope.spawn(|| drop(suspended));
        std::thread::sleep(Duration::from_millis(100));
        assert!(shard.is_sealed());
    });
    held(shard.submit_and_wait(hold(1, "ben", 1), None).await);
    node.drain().await;
}

/// Snapshots are made of the live state, which has the name a moment longer than the store.
#[tokio::test(flavor = "multi_thread")]
async fn no_snapshot_brings_a_name_back() {
    let mut house = House::new();
    house.starts_at = Some(Timestamp(1));
    let shard = ShardConfig { snapshot_every_entries: 1, ..ShardConfig::default() };
    let (node, shard) = house.start(&Config { shard, ..Config::default() }).await;
    let id = shard.performance().id.clone();
    release(&shard, 2, held(shard.submit_and_wait(hold(1, GUEST, 2), None).await)).await;

    let suspended = node.directory.suspend_performance(&id).expect("it is not on the move");
    suspended.settled_shard().await.expect("it is active");
    assert!(shard.copy_for_snapshot(0).is_none(), "the name may be gone from the store by now");
    drop(suspended);
    assert!(shard.copy_for_snapshot(0).is_some());

    assert_eq!(erase(&node, 1).await.state, JobState::Succeeded);
    assert!(shard.copy_for_snapshot(1).is_some());
    assert!(shard.copy_for_snapshot(0).is_none(), "a store that has lost the erasure has the name");
    for number in 3..30 {
        held(shard.submit_and_wait(hold(number, &format!("buyer-{number}"), number.into()), None).await);
    }
    until_snapshot(&node, &shard, 3).await;
    let report = node.audit_performance(&id).await.expect("the journal is read");
    assert!(report.clean, "{report:?}");
    node.drain().await;
    assert!(shard.copy_for_snapshot(1).is_none(), "nobody would erase a name in a shard that is closed");
    drop((node, shard));
    check_forgotten(&house).await;
}

/// In memory the buyer has an alias, which the next erasure would not find.
#[tokio::test(flavor = "multi_thread")]
async fn a_state_is_loaded_anew_if_the_store_has_lost_an_erasure() {
    let house = House::new();
    let (node, shard) = house.start(&Config::default()).await;
    release(&shard, 2, held(shard.submit_and_wait(hold(1, GUEST, 2), None).await)).await;
    shard.lock_state().rename_buyer(&GUEST.into(), &"erased-in-vain".into());
    shard.set_erasures(1);
    assert_eq!(erase(&node, 1).await.state, JobState::Succeeded);
    assert!(!shard.is_open());
    let report = node.audit_performance(&shard.performance().id).await.expect("the journal is read");
    assert!(report.clean, "{report:?}");
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_who_still_holds_a_seat_keeps_the_name() {
    let house = House::new();
    let (node, shard) = house.start(&Config::default()).await;
    let hold = held(shard.submit_and_wait(hold(1, GUEST, 1), None).await);
    let refused = erase(&node, 1).await;
    assert_eq!(refused.state, JobState::Failed);
    assert!(refused.error.expect("it says why").starts_with("carmen: the buyer has a ticket, a hold"));
    release(&shard, 2, hold).await;
    assert_eq!(erase(&node, 2).await.state, JobState::Succeeded);
    let report = node.audit_performance(&shard.performance().id).await.expect("the journal is read");
    assert!(report.clean, "{report:?}");
    node.drain().await;
}

/// Nobody knows that it is over.
#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_keeps_the_name_where_a_performance_has_no_start_time() {
    let (_simulator, config) = provider().await;
    let house = House::new();
    let (node, shard) = house.start(&config).await;
    held(shard.submit_and_wait(hold(1, "ben", 1), None).await);
    let payment = Action::BeginPayment {
        buyer: BuyerId::from(GUEST),
        hold: held(shard.submit_and_wait(hold(2, GUEST, 2), None).await),
        tickets: Box::default(),
        amount_minor: 1_000,
        payment_key: "key".into(),
        coupon: None,
        reference: None,
        route: None,
    };
    shard.submit_and_wait(command(3, payment), None).await.expect("the payment begins");
    assert_eq!(node.payments.settle_payment(&shard, OrderId(1)).await, PaymentOutcome::Paid);
    let join = Action::JoinWaitlist { buyer: BuyerId::from(GUEST), grade: None, seat: SeatIndex(1) };
    shard.submit_and_wait(command(4, join), None).await.expect("the guest queues");
    let later = house.create(&*node.store, "carmen-2026-11-22").await;
    let later = node.directory.get_shard(&later).await.expect("the performance activates");
    release(&later, 2, held(later.submit_and_wait(hold(1, GUEST, 1), None).await)).await;
    let refused = erase(&node, 1).await;
    assert_eq!((refused.state, later.erasures()), (JobState::Failed, 0), "no other date is erased");
    assert!(refused.error.expect("it says why").starts_with("carmen: the buyer has a ticket"));
    assert_eq!(
        shard.read_state(|state| state.waiter_count(SeatIndex(1))),
        1,
        "a refused erasure ends no entry"
    );
    node.drain().await;
}

/// A house whose journal has format 4, where names are in the entries, which share a row with a checksum.
/// Ben holds a seat, and the guest has released one.
async fn house_with_old_journal() -> House {
    let house = House::new();
    let (node, shard) = house.start(&Config::default()).await;
    let (info, now) = (Arc::clone(shard.performance()), shard.now());
    let epoch = node.directory.epoch(info.bucket).expect("the node owns everything");
    node.drain().await;
    drop((node, shard));

    let mut rows = Vec::new();
    let mut state = State::new(Arc::clone(&info.layout), Arc::clone(&info.settings));
    let release = Action::ReleaseHold { buyer: BuyerId::from(GUEST), hold: HoldId(2) };
    for command in [hold(1, "ben", 1), hold(2, GUEST, 2), command(3, release)] {
        let Ok(Decision::Commit(decided)) = decide(&state, now, &command) else {
            panic!("{command:?} is accepted")
        };
        let entry = Entry { form: Form::V4, ..decided };
        evolve(&mut state, &entry, &mut Vec::new());
        rows.push(JournalRow {
            performance: info.id.clone(),
            bucket: info.bucket,
            epoch,
            sequence: Sequence(entry.sequence.0),
            at: to_store(entry.at),
            body: encode_entry(&entry).into(),
        });
    }
    insert_row_of_format_4(&format!("sqlite://{}", house.file().display()), &rows).await;
    house
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_is_erased_in_what_an_older_release_has_written() {
    let house = house_with_old_journal().await;
    let (node, shard) = house.start(&Config::default()).await;
    let id = shard.performance().id.clone();
    assert_eq!(shard.read_state(State::form), Form::V4);
    drop(shard);
    let job = erase(&node, 1).await;
    assert_eq!((job.state, job.progress.done), (JobState::Succeeded, 1), "{:?}", job.error);
    let report = node.audit_performance(&id).await.expect("the journal is read");
    assert!(report.clean, "{report:?}");
    node.drain().await;
    drop(node);
    check_forgotten(&house).await;
}

/// Two jobs have read the same old row. The second would write back what the first has erased, or give the buyer a second alias.
#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_does_not_write_over_another() {
    let house = house_with_old_journal().await;
    let (node, shard) = house.start(&Config::default()).await;
    let plan = async || plan_erasure(&*node.store, &shard, &GUEST.into()).await.expect("the journal is read");
    let (first, second) = (plan().await, plan().await);
    let first = erase_suspended(&node.directory, &*node.store, first).await;
    assert!(matches!(first, Ok(ErasureOutcome::Erased)), "{first:?}");
    let second = erase_suspended(&node.directory, &*node.store, second).await;
    assert!(matches!(second, Err(StepError::Retry(_))), "{second:?}");
    let report = node.audit_performance(&shard.performance().id).await.expect("the journal is read");
    assert!(report.clean, "{report:?}");
    node.drain().await;
}

/// The money came when the seat was gone, and the guest's card was closed: without the name nobody would know whom to pay.
#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_who_is_owed_money_keeps_the_name() {
    let mut house = House::new();
    house.starts_at = Some(Timestamp(1));
    let (node, shard) = house.start(&Config::default()).await;
    let held_before = held(shard.submit_and_wait(hold(1, GUEST, 1), None).await);
    let payment = Action::BeginOutsidePayment {
        buyer: BuyerId::from(GUEST),
        hold: held_before,
        tickets: Box::default(),
        amount_minor: 1_000,
        payment_key: "till".into(),
        coupon: None,
        reference: None,
        settle_within: Millis(60_000),
    };
    shard.submit_and_wait(command(2, payment), None).await.expect("the payment begins");
    let payments = &node.payments;
    let declined = payments.settle_outside_payment(&shard, OrderId(1), "", &Err("no cover".into())).await;
    declined.expect("it is noted");
    release(&shard, 3, held_before).await;
    held(shard.submit_and_wait(hold(4, "ben", 1), None).await);
    let paid = payments.settle_outside_payment(&shard, OrderId(1), "", &Ok(Receipt::default())).await;
    paid.expect("the money goes back");
    let refuse = Err("closed card".into());
    payments.settle_outside_refund(&shard, RefundId(1), "", None, &refuse).await.expect("it is noted");
    assert_eq!(erase(&node, 1).await.state, JobState::Failed);
    payments
        .settle_outside_refund(&shard, RefundId(1), "", None, &Ok(()))
        .await
        .expect("it went back after all");
    assert_eq!(erase(&node, 2).await.state, JobState::Succeeded);
    node.drain().await;
}
