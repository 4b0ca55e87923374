//! The faults that a simulation injects into the store in memory: lost and late calls, and failovers.

use std::future::pending;
use std::sync::Arc;

use async_trait::async_trait;
use earlybird_persistence::{
    AppendError, Cause, CommitPlace, Delivery, Epoch, LateWrite, Store, StoreCall, StoreError, StoreLink,
};
use parking_lot::Mutex;

use crate::cluster::{LONG, node};
use crate::support::{Fixture, Writer, assert_fenced, impatient};

#[derive(Clone, Copy, PartialEq, Debug)]
enum Fault {
    Refused,
    RequestLost,
    AnswerLost,
    Late,
    Frozen,
}

/// A link that fails one call when it is told to.
#[derive(Default)]
struct Link {
    fault: Mutex<Option<Fault>>,
    late: Arc<Mutex<Option<LateWrite>>>,
    /// The name of each executed call, whether it writes, and whether it was refused.
    executed: Mutex<Vec<(&'static str, bool, bool)>>,
}

impl Link {
    fn fail_next_call(&self, fault: Fault) {
        *self.fault.lock() = Some(fault);
    }

    fn run_late_write(&self) {
        self.late.lock().take().unwrap()();
    }
}

#[async_trait]
impl StoreLink for Link {
    async fn send(&self, _: &StoreCall) -> Delivery {
        let fault = self.fault.lock().take_if(|fault| *fault != Fault::AnswerLost);
        let late = Arc::clone(&self.late);
        match fault {
            None | Some(Fault::AnswerLost) => Delivery::Now,
            Some(Fault::Refused) => Delivery::Refused,
            Some(Fault::RequestLost) => Delivery::Lost,
            Some(Fault::Late) => Delivery::Late(Box::new(move |write| *late.lock() = Some(write))),
            Some(Fault::Frozen) => pending().await,
        }
    }

    async fn receive(&self, call: &StoreCall, is_refused: bool) -> bool {
        self.executed.lock().push((call.name, call.is_write, is_refused));
        self.fault.lock().take().is_none()
    }
}

/// A database, the owner of bucket 5, and a second client behind a link.
async fn connect() -> (Fixture, Writer, Arc<Link>, Arc<dyn Store>) {
    let (fixture, link) = (Fixture::memory().await.unwrap(), Arc::new(Link::default()));
    let store = fixture.memory.as_ref().unwrap().connect(link.clone(), &impatient(""));
    let writer = fixture.writer(5).await;
    (fixture, writer, link, store)
}

#[tokio::test]
async fn append_is_unknown_unless_its_connection_was_refused() {
    for (fault, is_unknown, head) in
        [(Fault::Refused, false, 0), (Fault::RequestLost, true, 0), (Fault::AnswerLost, true, 2)]
    {
        let (fixture, writer, link, store) = connect().await;
        link.fail_next_call(fault);
        match store.append(&writer.batch("a", 1, 2)).await {
            Err(AppendError::Unknown { .. }) if is_unknown => {}
            Err(AppendError::Unavailable { .. }) if !is_unknown => {}
            other => panic!("{fault:?}: {other:?}"),
        }
        assert_eq!(fixture.head("a").await, head, "{fault:?}");
        link.fail_next_call(fault);
        assert!(matches!(store.view().await, Err(StoreError::Unavailable { .. })), "{fault:?}");
    }
}

#[tokio::test]
async fn frozen_link_ends_with_the_call_timeout() {
    let (_, writer, link, store) = connect().await;
    link.fail_next_call(Fault::Frozen);
    let error = store.append(&writer.batch("a", 1, 1)).await.unwrap_err();
    assert!(matches!(error, AppendError::Unknown { source: Cause::TimedOut { .. } }), "{error:?}");
}

#[tokio::test]
async fn late_append_commits_unless_its_writer_has_read_back() {
    let (fixture, writer, link, store) = connect().await;
    link.fail_next_call(Fault::Late);
    assert!(matches!(store.append(&writer.batch("a", 1, 1)).await, Err(AppendError::Unknown { .. })));
    // Another client's read does not end it.
    assert_eq!(fixture.head("a").await, 0);
    link.run_late_write();
    assert_eq!(fixture.head("a").await, 1);

    link.fail_next_call(Fault::Late);
    store.append(&writer.batch("a", 2, 2)).await.unwrap_err();
    store.heads(&["a".into()]).await.unwrap();
    link.run_late_write();
    assert_eq!(fixture.head("a").await, 1);
}

#[tokio::test]
async fn late_append_is_fenced_by_a_new_owner() {
    let (fixture, writer, link, store) = connect().await;
    link.fail_next_call(Fault::Late);
    store.append(&writer.batch("a", 1, 1)).await.unwrap_err();
    fixture.writer(5).await;
    link.run_late_write();
    assert_eq!(fixture.head("a").await, 0);
}

#[tokio::test]
async fn late_transfer_fences_the_old_owner_and_the_link_sees_the_refusal() {
    let (fixture, writer, link, store) = connect().await;
    fixture.store.join(&node("b"), LONG).await.unwrap();
    link.fail_next_call(Fault::Late);
    store.transfer(writer.bucket, (writer.run, writer.epoch), &"b".into()).await.unwrap_err();
    store.append(&writer.batch("a", 1, 1)).await.unwrap();
    link.run_late_write();
    assert_fenced(store.append(&writer.batch("a", 2, 2)).await, &[5]);
    assert_eq!(store.view().await.unwrap().owners[0].epoch, Epoch(2));
    assert_eq!(
        *link.executed.lock(),
        [("append", true, false), ("append", true, true), ("view", false, false)]
    );
}

#[tokio::test]
async fn failover_loses_the_commits_after_its_copy() {
    let (fixture, first, _, store) = connect().await;
    let database = fixture.memory.as_ref().unwrap();
    store.append(&first.batch("a", 1, 1)).await.unwrap();
    let standby = database.copy();
    let lost = fixture.writer(5).await;
    store.append(&lost.seats("b", 1, &[(7, 1)])).await.unwrap();
    let rows = store.committed_rows(&CommitPlace::before(0), u64::MAX).await.unwrap();
    database.fail_over(standby);
    assert_eq!((fixture.head("a").await, fixture.head("b").await), (1, 0));

    // The epoch is given again, to another run. The seat of the lost order is free.
    let next = fixture.writer(5).await;
    assert_eq!(next.epoch, lost.epoch);
    assert_fenced(store.append(&lost.batch("b", 1, 1)).await, &[5]);
    store.append(&next.seats("c", 1, &[])).await.unwrap();
    store.append(&next.seats("b", 1, &[(8, 1)])).await.unwrap();
    // A reader whose last row is lost gets none after it.
    assert_eq!(store.committed_row(&rows[1].place).await.unwrap(), None);
    assert_eq!(store.committed_rows(&rows[1].place, u64::MAX).await.unwrap(), []);
    assert_eq!(store.committed_rows(&rows[0].place, u64::MAX).await.unwrap().len(), 2);
}
