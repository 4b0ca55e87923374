//! Snapshots: the newest two, under the fence.

use bytes::Bytes;
use earlybird_persistence::{AppendError, Sequence, SnapshotRow, StateHash, StoreError, open};

use crate::support::{Fixture, Writer, assert_fenced};

/// A snapshot after an entry of the journal.
pub(crate) fn snapshot(writer: Writer, sequence: u64, body: &'static str) -> SnapshotRow {
    SnapshotRow {
        performance: "a".into(),
        bucket: writer.bucket,
        epoch: writer.epoch,
        sequence: Sequence(sequence),
        at: writer.entry("a", sequence).at,
        rests: false,
        body: Bytes::from_static(body.as_bytes()),
        state_hash: Some(StateHash::new(body.as_bytes(), "1.2.3")),
        erasures: 0,
    }
}

async fn put(
    fixture: &Fixture,
    writer: Writer,
    sequence: u64,
    body: &'static str,
) -> Result<(), AppendError> {
    fixture.store.put_snapshot(&snapshot(writer, sequence, body), writer.run).await
}

/// A writer to a journal of thirty entries, committed five at a time. A snapshot is made after a commit.
async fn writer_of_journal(fixture: &Fixture) -> Writer {
    let writer = fixture.writer(5).await;
    for first in (1..30).step_by(5) {
        fixture.store.append(&writer.batch("a", first, first + 4)).await.unwrap();
    }
    writer
}

pub(crate) async fn the_newest_snapshot_is_the_latest(fixture: &Fixture) {
    let writer = writer_of_journal(fixture).await;
    assert_eq!(fixture.store.latest_snapshot(&"a".into()).await.unwrap(), None);
    for sequence in [10, 20, 30] {
        put(fixture, writer, sequence, "state").await.unwrap();
        let latest = fixture.store.latest_snapshot(&"a".into()).await.unwrap();
        assert_eq!(latest, Some(snapshot(writer, sequence, "state")));
    }
    assert_eq!(fixture.store.latest_snapshot(&"b".into()).await.unwrap(), None);
    assert_eq!(fixture.snapshots("a").await, [20, 30]);
}

pub(crate) async fn a_snapshot_may_be_repeated(fixture: &Fixture) {
    let writer = writer_of_journal(fixture).await;
    put(fixture, writer, 5, "first").await.unwrap();
    put(fixture, writer, 10, "first").await.unwrap();
    put(fixture, writer, 10, "again").await.unwrap();
    let latest = fixture.store.latest_snapshot(&"a".into()).await.unwrap();
    assert_eq!(latest, Some(snapshot(writer, 10, "again")));
    assert_eq!(fixture.snapshots("a").await, [5, 10]);
}

/// Whoever replays the whole journal compares them.
pub(crate) async fn a_hash_of_a_state_outlives_its_snapshot(fixture: &Fixture) {
    let writer = writer_of_journal(fixture).await;
    for sequence in [10, 20, 15, 30] {
        put(fixture, writer, sequence, "state").await.unwrap();
    }
    for (after, last, found) in [(0, 30, &[10, 20, 30][..]), (10, 29, &[20]), (30, 40, &[])] {
        let hashes = fixture.store.state_hashes(&"a".into(), Sequence(after), Sequence(last)).await.unwrap();
        assert!(hashes.iter().map(|(sequence, _)| sequence.0).eq(found.iter().copied()), "{hashes:?}");
        assert!(hashes.iter().all(|(_, hash)| hash.is_of(b"state") && !hash.is_of(b"others")));
    }
    assert_eq!(fixture.snapshots("a").await, [20, 30]);
}

/// What the store says of the snapshot of a performance, after that of "a" was damaged.
async fn read_damaged(fixture: &Fixture, damage: &str, performance: &str) -> String {
    let writer = writer_of_journal(fixture).await;
    put(fixture, writer, 10, "\x07\x00 of form 7").await.unwrap();
    fixture.store.close().await;
    fixture.run(&format!("UPDATE snapshot SET {damage}")).await;
    let store = open(&fixture.url).await.unwrap();
    let found = store.latest_snapshot(&performance.into()).await;
    store.close().await;
    let Err(StoreError::Corrupt { what }) = found else { panic!("{found:?}") };
    what
}

/// Whoever started from it would go on with that time.
pub(crate) async fn a_damaged_time_of_a_snapshot_is_named(fixture: &Fixture) {
    let what = read_damaged(fixture, "at_ms = at_ms + 4294967296", "a").await;
    assert!(what.starts_with("a has a damaged time in its snapshot 10"), "{what}");
}

pub(crate) async fn a_snapshot_that_has_come_to_another_performance_is_named(fixture: &Fixture) {
    assert_eq!(read_damaged(fixture, "performance_id = 'c'", "c").await, "c has no hash for its snapshot 10");
}

pub(crate) async fn an_older_snapshot_is_not_kept(fixture: &Fixture) {
    let writer = writer_of_journal(fixture).await;
    for sequence in [10, 20, 5, 15] {
        put(fixture, writer, sequence, "state").await.unwrap();
    }
    assert_eq!(fixture.snapshots("a").await, [10, 20]);
}

/// It was made before a failover that took its last entries back.
pub(crate) async fn a_snapshot_of_lost_entries_is_not_kept(fixture: &Fixture) {
    let writer = writer_of_journal(fixture).await;
    put(fixture, writer, 31, "ahead of the journal").await.unwrap();
    let mut replaced = snapshot(writer, 30, "another entry has its place");
    replaced.at.0 -= 1;
    fixture.store.put_snapshot(&replaced, writer.run).await.unwrap();
    assert_eq!(fixture.snapshots("a").await, [0_i64; 0]);
}

pub(crate) async fn a_stale_epoch_keeps_no_snapshot(fixture: &Fixture) {
    let old = writer_of_journal(fixture).await;
    let new = fixture.writer(5).await;
    put(fixture, new, 10, "new").await.unwrap();
    put(fixture, new, 20, "new").await.unwrap();
    assert_fenced(put(fixture, old, 30, "old").await, &[5]);
    // One that would not be kept is fenced all the same.
    assert_fenced(put(fixture, old, 15, "old").await, &[5]);
    // So is another run under the same epoch.
    assert_fenced(put(fixture, Writer { run: old.run, ..new }, 30, "old").await, &[5]);
    assert_eq!(fixture.snapshots("a").await, [10, 20]);
}
