//! Performances at rest: nothing is due after the last entry of their journal, and a start need not load them.

use bytes::Bytes;
use earlybird_persistence::{Bucket, PerformanceId, Sequence, SnapshotRow, Store};

use crate::support::{Fixture, Writer, assert_fenced, performance, venue};

/// Performances of these names, and a writer to their journals.
async fn create(fixture: &Fixture, names: &[&str]) -> Writer {
    fixture.store.create_venue(&venue("hall", 1, 1)).await.unwrap();
    for (request, name) in (2..).zip(names) {
        fixture.store.create_performance(&performance(name, "hall", request, 1)).await.unwrap();
    }
    fixture.writer(1023).await
}

/// The performances that a start loads which asks for so many at a time.
async fn awake(store: &dyn Store, limit: usize) -> Vec<String> {
    let buckets: Vec<Bucket> = Bucket::all().collect();
    let (mut awake, mut after) = (Vec::new(), None::<PerformanceId>);
    loop {
        let page = store.awake_performances(&buckets, after.as_ref(), limit).await.unwrap();
        awake.extend(page.awake.into_iter().map(|id| id.as_str().to_owned()));
        let Some(last) = page.last else { return awake };
        assert!(after < Some(last.clone()), "it goes on behind the last");
        after = Some(last);
    }
}

impl Writer {
    /// The last snapshot of a performance that goes to rest after this entry.
    fn rest(self, name: &str, sequence: u64) -> SnapshotRow {
        SnapshotRow {
            performance: name.into(),
            bucket: self.bucket,
            epoch: self.epoch,
            sequence: Sequence(sequence),
            at: self.entry(name, sequence).at,
            rests: true,
            body: Bytes::from_static(b"all is sold"),
            state_hash: None,
            erasures: 0,
        }
    }

    async fn put_to_rest(self, fixture: &Fixture, name: &str, last: u64) {
        fixture.store.put_snapshot(&self.rest(name, last), self.run).await.unwrap();
    }

    async fn append(self, fixture: &Fixture, name: &str, first: u64, last: u64) {
        fixture.store.append(&self.batch(name, first, last)).await.unwrap();
    }
}

pub(crate) async fn a_later_entry_ends_a_rest(fixture: &Fixture) {
    let writer = create(fixture, &["a", "b", "c", "never-sold"]).await;
    for name in ["a", "b", "c"] {
        writer.append(fixture, name, 1, 5).await;
    }
    assert_eq!(awake(&*fixture.store, 10).await, ["a", "b", "c"]);
    writer.put_to_rest(fixture, "b", 5).await;
    writer.put_to_rest(fixture, "c", 5).await;
    for limit in [1, 2, 3, 10] {
        assert_eq!(awake(&*fixture.store, limit).await, ["a"], "{limit} at a time");
    }
    let elsewhere: Vec<Bucket> = Bucket::all().filter(|other| *other != writer.bucket).collect();
    for (buckets, awake) in [(&[writer.bucket][..], &["a".into()][..]), (&elsewhere, &[])] {
        assert_eq!(fixture.store.awake_performances(buckets, None, 10).await.unwrap().awake, awake);
    }
    writer.append(fixture, "c", 6, 6).await;
    assert_eq!(awake(&*fixture.store, 10).await, ["a", "c"]);
    writer.put_to_rest(fixture, "c", 6).await;
    assert_eq!(awake(&*fixture.store, 10).await, ["a"]);
}

/// It writes entries as every release does, and snapshots without a word about rest.
pub(crate) async fn a_release_that_knows_no_rest_ends_it(fixture: &Fixture) {
    let writer = create(fixture, &["a"]).await;
    writer.append(fixture, "a", 1, 5).await;
    writer.put_to_rest(fixture, "a", 5).await;
    writer.append(fixture, "a", 6, 7).await;
    fixture.store.close().await;
    let insert = "INSERT INTO snapshot (performance_id, sequence, bucket, epoch, at_ms, body)";
    fixture
        .run(&format!("{insert} SELECT performance_id, 7, bucket, epoch, at_ms, body FROM snapshot"))
        .await;
    let store = earlybird_persistence::open(&fixture.url).await.unwrap();
    assert_eq!(awake(&*store, 10).await, ["a"]);
    assert!(!store.latest_snapshot(&"a".into()).await.unwrap().unwrap().rests);
    store.close().await;
}

/// Its snapshot was made before the last entries, and arrives after them.
pub(crate) async fn a_rest_that_is_over_is_none(fixture: &Fixture) {
    let writer = create(fixture, &["a"]).await;
    writer.append(fixture, "a", 1, 5).await;
    writer.append(fixture, "a", 6, 6).await;
    writer.put_to_rest(fixture, "a", 5).await;
    assert_eq!(awake(&*fixture.store, 10).await, ["a"]);
}

/// A failover took back the entry after which nothing was due, and another has its place.
pub(crate) async fn a_rest_after_a_lost_entry_is_none(fixture: &Fixture) {
    let writer = create(fixture, &["a"]).await;
    writer.append(fixture, "a", 1, 6).await;
    let mut lost = writer.rest("a", 6);
    lost.at.0 -= 1;
    fixture.store.put_snapshot(&lost, writer.run).await.unwrap();
    writer.put_to_rest(fixture, "a", 7).await;
    assert_eq!(awake(&*fixture.store, 10).await, ["a"]);
}

pub(crate) async fn who_lost_a_performance_puts_it_to_no_rest(fixture: &Fixture) {
    let old = create(fixture, &["a"]).await;
    old.append(fixture, "a", 1, 6).await;
    fixture.writer(1023).await;
    assert_fenced(fixture.store.put_snapshot(&old.rest("a", 6), old.run).await, &[1023]);
    assert_eq!(awake(&*fixture.store, 10).await, ["a"]);
}

pub(crate) async fn a_rest_keeps_one_snapshot(fixture: &Fixture) {
    let writer = create(fixture, &["a"]).await;
    for first in [1, 11, 21] {
        writer.append(fixture, "a", first, first + 9).await;
    }
    for sequence in [10, 20] {
        let going_on = SnapshotRow { rests: false, ..writer.rest("a", sequence) };
        fixture.store.put_snapshot(&going_on, writer.run).await.unwrap();
    }
    writer.put_to_rest(fixture, "a", 30).await;
    assert_eq!(fixture.snapshots("a").await, [30]);
}
