//! The queue of mail.

use std::collections::BTreeSet;
use std::sync::Arc;

use earlybird_persistence::{MailBatch, MailFilter, MailProgress, MailRow, MailState, Store, UnixMillis};
use tokio::task::JoinSet;

use crate::support::Fixture;

fn row(id: &str, queue: u64, at: u64) -> MailRow {
    let progress =
        MailProgress { ready_at: UnixMillis(at), due_at: UnixMillis(at), ..MailProgress::default() };
    let (kind, performance, buyer) = ("TICKETS".into(), "a".into(), format!("buyer-{id}"));
    MailRow {
        id: id.into(),
        kind,
        performance,
        buyer,
        queue,
        created_at: UnixMillis(at),
        progress,
        ..MailRow::default()
    }
}

fn ids_of(rows: Vec<MailRow>) -> Vec<String> {
    rows.into_iter().map(|row| row.id).collect()
}

pub(crate) async fn rows_are_queued_once_and_only_with_the_stored_cursor(fixture: &Fixture) {
    let store = &*fixture.store;
    for (old, new, rows, is_written) in [
        ("", "1", vec![row("a", 0, 1)], true),
        ("", "2", vec![row("b", 0, 2)], false),
        ("1", "2", vec![row("a", 7, 3), row("c", 0, 4), row("c", 0, 4)], true),
    ] {
        let batch = MailBatch {
            cursor: Some((old.into(), new.into())),
            rows,
            waiters: vec![("ann".into(), "a".into())],
        };
        assert_eq!(store.queue_mail(&batch).await.unwrap(), is_written);
    }
    assert_eq!(store.mail_cursor().await.unwrap().as_deref(), Some("2"));
    assert_eq!(store.waitlisted_performances(&"ann".into()).await.unwrap(), ["a".into()]);
    let all = MailFilter::default();
    assert_eq!(
        store.list_mail(&all, (UnixMillis(u64::MAX), ""), 9).await.unwrap(),
        [row("c", 0, 4), row("a", 0, 1)]
    );
    assert_eq!(ids_of(store.list_mail(&all, (UnixMillis(4), "c"), 9).await.unwrap()), ["a"]);

    store.erase_person(&"buyer-a".into(), &"erased-1".into(), &"job".into()).await.unwrap();
    assert_eq!(store.mail("a").await.unwrap(), None);
}

pub(crate) async fn lease_hides_rows_and_only_its_holder_settles_them(fixture: &Fixture) {
    let store = &*fixture.store;
    let rows = vec![row("a", 5, 2), row("b", 5, 1), row("c", 5, 900), row("d", 3, 7)];
    store.queue_mail(&MailBatch { rows, ..MailBatch::default() }).await.unwrap();
    assert_eq!(store.mail_queues().await.unwrap(), [(3, UnixMillis(7)), (5, UnixMillis(1))]);
    let lease =
        async |now, until| ids_of(store.lease_mail(5, UnixMillis(now), UnixMillis(until), 1).await.unwrap());
    assert_eq!(
        [lease(10, 20).await, lease(10, 25).await, lease(10, 20).await],
        [vec!["b"], vec!["a"], vec![]]
    );
    assert_eq!(lease(20, 30).await, ["b"]);

    let sent =
        MailProgress { state: MailState::Sent, tries: 1, answer: "250 OK".into(), ..row("b", 5, 1).progress };
    for (until, state) in [(20, MailState::Waiting), (30, MailState::Sent)] {
        store.settle_mail(UnixMillis(until), &[("b".into(), sent.clone())]).await.unwrap();
        assert_eq!(store.mail("b").await.unwrap().unwrap().progress.state, state);
    }
    assert_eq!(store.mail_backlog(UnixMillis(10)).await.unwrap(), (2, Some(UnixMillis(2))));
    for (ready_by, count) in [(1, 0), (2, 1), (900, 2)] {
        assert_eq!(store.count_ready_mail(5, UnixMillis(ready_by)).await.unwrap(), count);
    }
    assert_eq!(store.prune_mail(UnixMillis(1_000), 9).await.unwrap(), 1);
    store.wake_mail(5, "a", "TICKETS", UnixMillis(11)).await.unwrap();
    assert_eq!(store.lease_mail(5, UnixMillis(11), UnixMillis(40), 9).await.unwrap().len(), 2);

    store
        .settle_mail(UnixMillis(40), &[("c".into(), MailProgress { state: MailState::Failed, ..sent })])
        .await
        .unwrap();
    for (performance, organiser, count) in [("other", "", 0), ("", "blue", 0), ("a", "", 1), ("", "", 0)] {
        assert_eq!(store.retry_failed_mail(performance, organiser, UnixMillis(12)).await.unwrap(), count);
    }
    assert_eq!(lease(12, 50).await, ["c"]);
}

pub(crate) async fn racing_senders_lease_each_row_once(fixture: &Fixture) {
    let rows = (0..60).map(|number| row(&number.to_string(), 1, number)).collect();
    fixture.store.queue_mail(&MailBatch { rows, ..MailBatch::default() }).await.unwrap();
    let mut leased = Vec::new();
    while leased.len() < 60 {
        let lease = |store: Arc<dyn Store>| async move {
            ids_of(store.lease_mail(1, UnixMillis(100), UnixMillis(200), 5).await.unwrap())
        };
        let racers: JoinSet<_> = (0..8).map(|_| lease(Arc::clone(&fixture.store))).collect();
        leased.extend(racers.join_all().await.concat());
    }
    assert_eq!(leased.iter().collect::<BTreeSet<_>>().len(), leased.len());
}
