//! What waits for what on PostgreSQL, step by step: a second connection holds a call at a chosen point.

use earlybird_persistence::{
    AppendError, CommitPlace, Epoch, MemberRow, PEOPLE, Sequence, Store, StoreError, UnixMillis, open,
    open_with,
};
use sqlx::{Connection, PgConnection};

use crate::cluster::LONG;
use crate::snapshots::snapshot;
use crate::support::{Fixture, Writer, append_for_certain, assert_fenced, bucket, eventually, impatient};

/// A transaction beside the store's, and a connection that watches: within a transaction, the server's activity would
/// be shown as it was at the first look.
pub(crate) struct Beside {
    transaction: PgConnection,
    watcher: PgConnection,
}

impl Beside {
    pub(crate) async fn begin(fixture: &Fixture, sql: &str) -> Self {
        let watcher = PgConnection::connect(&fixture.url).await.unwrap();
        let transaction = PgConnection::connect(&fixture.url).await.unwrap();
        let mut beside = Self { transaction, watcher };
        beside.run("BEGIN").await;
        beside.run(sql).await;
        beside
    }

    pub(crate) async fn run(&mut self, sql: &str) {
        sqlx::raw_sql(sqlx::AssertSqlSafe(sql)).execute(&mut self.transaction).await.unwrap();
    }

    /// Waits until so many of the store's statements wait for a lock.
    pub(crate) async fn sees_waiting(&mut self, count: i64) {
        let sql = "SELECT count(*) FROM pg_stat_activity
            WHERE datname = current_database() AND application_name = 'earlybird' AND wait_event_type = 'Lock'";
        eventually(async || {
            sqlx::query_scalar::<_, i64>(sql).fetch_one(&mut self.watcher).await.unwrap() == count
        })
        .await;
    }
}

/// An append of entry 1 of "a" in the background.
fn appending(fixture: &Fixture, writer: Writer) -> tokio::task::JoinHandle<Result<(), AppendError>> {
    let store = fixture.store.clone();
    tokio::spawn(async move { store.append(&writer.batch("a", 1, 1)).await })
}

#[tokio::test]
async fn a_takeover_waits_for_an_append_under_way() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let writer = fixture.writer(5).await;
    // The same key, uncommitted: the append stops behind its fence.
    let mut beside = Beside::begin(&fixture, "INSERT INTO journal VALUES ('a', 1, 1, 1, 'x', '')").await;
    let append = appending(&fixture, writer);
    beside.sees_waiting(1).await;
    let (store, (node, next)) = (fixture.store.clone(), fixture.join("node-a").await);
    let claim = tokio::spawn(async move { store.claim_free(&node, next, &[bucket(5)]).await });
    beside.sees_waiting(2).await;
    beside.run("ROLLBACK").await;
    append.await.unwrap().unwrap();
    assert_eq!(claim.await.unwrap().unwrap()[0].1.0, writer.epoch.0 + 1);
    assert_eq!(fixture.head("a").await, 1);
    assert_fenced(fixture.store.append(&writer.batch("a", 2, 2)).await, &[5]);
}

#[tokio::test]
async fn an_append_that_waited_for_a_takeover_is_fenced() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let writer = fixture.writer(5).await;
    let takeover = "UPDATE bucket_owner SET epoch = epoch + 1, node = 'node-b' WHERE bucket = 5";
    let mut beside = Beside::begin(&fixture, takeover).await;
    let append = appending(&fixture, writer);
    beside.sees_waiting(1).await;
    beside.run("COMMIT").await;
    assert_fenced(append.await.unwrap(), &[5]);
    assert_eq!(fixture.head("a").await, 0);
}

#[tokio::test]
async fn an_abandoned_append_is_not_committed_behind_a_read_back() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let writer = fixture.writer(5).await;
    let mut beside = Beside::begin(&fixture, "SELECT FROM bucket_owner WHERE bucket = 5 FOR UPDATE").await;
    let append = appending(&fixture, writer);
    beside.sees_waiting(1).await;
    append.abort();
    assert!(append.await.unwrap_err().is_cancelled());
    // The server does not know yet that nobody waits: the statement goes on until the read-back ends it.
    beside.sees_waiting(1).await;
    assert_eq!(fixture.head("a").await, 0);
    beside.sees_waiting(0).await;
    beside.run("ROLLBACK").await;
    assert_eq!(fixture.head("a").await, 0);
    fixture.store.append(&writer.batch("a", 1, 1)).await.unwrap();
}

/// A snapshot may have many megabytes, and during a handoff nobody is served.
#[tokio::test]
async fn a_handoff_does_not_wait_for_a_snapshot() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let (a, run) = fixture.join("a").await;
    let (b, _) = fixture.join("b").await;
    fixture.store.claim_free(&a, run, &[bucket(5)]).await.unwrap();
    let writer = Writer { run, bucket: bucket(5), epoch: Epoch(1) };
    fixture.store.append(&writer.batch("a", 1, 1)).await.unwrap();
    // The same key, uncommitted: the snapshot stops in the middle of its write.
    let insert = "INSERT INTO snapshot (performance_id, sequence, bucket, epoch, at_ms, body)";
    let mut beside = Beside::begin(&fixture, &format!("{insert} VALUES ('a', 1, 5, 1, 1, '')")).await;
    let (store, snapshot) = (fixture.store.clone(), snapshot(writer, 1, "state"));
    let putting = tokio::spawn(async move { store.put_snapshot(&snapshot, run).await });
    beside.sees_waiting(1).await;
    assert_eq!(fixture.store.transfer(bucket(5), (run, Epoch(1)), &b).await.unwrap(), Some(Epoch(2)));
    beside.sees_waiting(1).await;
    beside.run("ROLLBACK").await;
    putting.await.unwrap().unwrap();
    assert_eq!(fixture.snapshots("a").await, [1]);
}

#[tokio::test]
async fn a_terminated_append_is_unknown_and_may_be_repeated() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let writer = fixture.writer(5).await;
    let mut beside = Beside::begin(&fixture, "SELECT FROM bucket_owner WHERE bucket = 5 FOR UPDATE").await;
    let append = appending(&fixture, writer);
    beside.sees_waiting(1).await;
    beside
        .run(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event_type = 'Lock'
        AND datname = current_database()",
        )
        .await;
    let outcome = append.await.unwrap();
    assert!(matches!(outcome, Err(AppendError::Unknown { .. })), "{outcome:?}");
    beside.run("ROLLBACK").await;
    assert_eq!(fixture.head("a").await, 0);
    append_for_certain(&*fixture.store, &writer.batch("a", 1, 1)).await;
    assert_eq!(fixture.head("a").await, 1);
}

#[tokio::test]
async fn a_lock_that_nobody_releases_is_waited_for_in_bounds() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let writer = fixture.writer(5).await;
    let store = open_with(impatient(&fixture.url)).await.unwrap();
    let mut beside = Beside::begin(&fixture, "SELECT FROM bucket_owner WHERE bucket = 5 FOR UPDATE").await;
    let outcome = store.append(&writer.batch("a", 1, 1)).await;
    // The server's own time-out comes first and is definite; on a slow machine the client's may.
    let is_bounded = matches!(outcome, Err(AppendError::Unavailable { .. } | AppendError::Unknown { .. }));
    assert!(is_bounded, "{outcome:?}");
    let (node, next) = fixture.join("node-a").await;
    assert!(store.claim_free(&node, next, &[bucket(5)]).await.is_err());
    beside.run("ROLLBACK").await;
    append_for_certain(&*store, &writer.batch("a", 1, 1)).await;
    store.close().await;
}

#[tokio::test]
async fn a_claim_waits_for_a_dead_nodes_append_and_nobody_for_the_claim() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let (a, first_a) = fixture.join("a").await;
    let (b, first_b) = fixture.join("b").await;
    fixture.store.claim_free(&a, first_a, &[bucket(5)]).await.unwrap();
    let writer = Writer { run: first_a, bucket: bucket(5), epoch: Epoch(1) };
    let mut beside = Beside::begin(&fixture, "INSERT INTO journal VALUES ('a', 1, 1, 1, 'x', '')").await;
    let append = appending(&fixture, writer);
    beside.sees_waiting(1).await;
    fixture.store.leave(&a, first_a).await.unwrap();
    let (store, claimer) = (fixture.store.clone(), b.clone());
    let claim =
        tokio::spawn(async move { store.claim_free(&claimer, first_b, &[bucket(4), bucket(5)]).await });
    beside.sees_waiting(2).await;
    // Neither leases nor other changes wait for it.
    let before = fixture.renewal("b").await;
    assert!(fixture.store.renew(&b, first_b, LONG).await.unwrap().is_some());
    assert!(fixture.store.lead(&b, first_b, LONG, None).await.unwrap());
    assert!(fixture.store.set_draining(&b, true).await.unwrap());
    assert!(!fixture.store.declare_dead(&before).await.unwrap());
    beside.sees_waiting(2).await;
    beside.run("ROLLBACK").await;
    append.await.unwrap().unwrap();
    assert_eq!(claim.await.unwrap().unwrap(), [(bucket(4), Epoch(1)), (bucket(5), Epoch(2))]);
    assert_eq!(fixture.head("a").await, 1);
    assert_fenced(fixture.store.append(&writer.batch("a", 2, 2)).await, &[5]);
}

#[tokio::test]
async fn an_append_that_nobody_ends_is_waited_for_in_bounds() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let (a, first_a) = fixture.join("a").await;
    let (b, first_b) = fixture.join("b").await;
    fixture.store.claim_free(&a, first_a, &[bucket(5), bucket(6)]).await.unwrap();
    let before = fixture.store.view().await.unwrap();
    let store = open_with(impatient(&fixture.url)).await.unwrap();
    // What an append of a node that froze holds.
    let mut beside = Beside::begin(&fixture, "SELECT FROM bucket_owner WHERE bucket = 5 FOR SHARE").await;
    assert!(store.transfer(bucket(5), (first_a, Epoch(1)), &b).await.is_err());
    assert_eq!(store.view().await.unwrap().owners, before.owners);
    store.leave(&a, first_a).await.unwrap();
    assert!(store.claim_free(&b, first_b, &[bucket(4), bucket(5), bucket(6)]).await.is_err());
    // Of a claim that was given up nothing is taken, and the others may be taken without that one.
    let claimed = store.claim_free(&b, first_b, &[bucket(4), bucket(6)]).await.unwrap();
    assert_eq!(claimed, [(bucket(4), Epoch(1)), (bucket(6), Epoch(2))]);
    beside.run("ROLLBACK").await;
    assert_eq!(store.claim_free(&b, first_b, &[bucket(5)]).await.unwrap(), [(bucket(5), Epoch(2))]);
    store.close().await;
}

/// A claim that saw a free bucket, and waited while another took it, leaves it alone.
#[tokio::test]
async fn a_claim_that_came_second_takes_nothing() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let (a, first_a) = fixture.join("a").await;
    let (b, first_b) = fixture.join("b").await;
    fixture.store.claim_free(&a, first_a, &[bucket(5)]).await.unwrap();
    fixture.store.leave(&a, first_a).await.unwrap();
    let before = fixture.version().await;
    let other = "UPDATE bucket_owner SET epoch = 2, node = 'c', incarnation = 1 WHERE bucket = 5;
        INSERT INTO bucket_owner (bucket, epoch, node, incarnation) VALUES (6, 1, 'c', 1)";
    let mut beside = Beside::begin(&fixture, other).await;
    let store = fixture.store.clone();
    let claim = tokio::spawn(async move { store.claim_free(&b, first_b, &[bucket(5), bucket(6)]).await });
    beside.sees_waiting(1).await;
    beside.run("COMMIT").await;
    assert_eq!(claim.await.unwrap().unwrap(), []);
    let view = fixture.store.view().await.unwrap();
    assert!(view.owners.iter().all(|owner| owner.node.as_str() == "c"), "{view:?}");
    assert_eq!(view.version, before);
}

#[tokio::test]
async fn hanging_reads_do_not_hold_appends_up() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let writer = fixture.writer(5).await;
    let mut beside = Beside::begin(&fixture, "LOCK TABLE venue IN ACCESS EXCLUSIVE MODE").await;
    let reads: Vec<_> = (0..6)
        .map(|_| {
            let store = fixture.store.clone();
            tokio::spawn(async move { store.venue(&"hall".into()).await })
        })
        .collect();
    beside.sees_waiting(6).await;
    fixture.store.append(&writer.batch("a", 1, 1)).await.unwrap();
    // Still waiting: the append did not come after them.
    beside.sees_waiting(6).await;
    beside.run("ROLLBACK").await;
    for read in reads {
        assert!(matches!(read.await.unwrap(), Ok(None) | Err(StoreError::Unavailable { .. })));
    }
}

#[tokio::test]
async fn nodes_that_open_at_once_prepare_the_database_once() {
    let Some(fixture) = Fixture::postgres().await else { return };
    fixture.run("DROP SCHEMA public CASCADE; CREATE SCHEMA public").await;
    let nodes: Vec<_> = (0..6)
        .map(|_| {
            let url = fixture.url.clone();
            tokio::spawn(async move { open(&url).await })
        })
        .collect();
    for node in nodes {
        let store = node.await.unwrap().unwrap();
        store.now().await.unwrap();
        store.close().await;
    }
}

/// The performances whose rows can be read, in the order of their commits.
async fn committed(store: &dyn Store) -> Vec<String> {
    let before = store.next_commit().await.unwrap();
    let rows = store.committed_rows(&CommitPlace::before(0), before).await.unwrap();
    rows.into_iter().map(|row| row.place.performance.to_string()).collect()
}

/// Whoever remembers the highest number that was seen would miss it.
#[tokio::test]
async fn a_row_that_is_committed_late_is_not_missed() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let writer = fixture.writer(5).await;
    let mut beside = Beside::begin(&fixture, "INSERT INTO journal VALUES ('late', 1, 1, 1, 'x', '')").await;
    fixture.store.append(&writer.batch("a", 1, 1)).await.unwrap();
    assert!(committed(&*fixture.store).await.is_empty());
    beside.run("COMMIT").await;
    eventually(async || committed(&*fixture.store).await == ["late", "a"]).await;
    // Nor what is told of a member.
    beside.run("BEGIN; INSERT INTO member (member_id, updated_at_ms) VALUES ('ann', 1)").await;
    fixture.store.append(&writer.batch("b", 1, 1)).await.unwrap();
    assert_eq!(committed(&*fixture.store).await, ["late", "a"]);
    beside.run("COMMIT").await;
    eventually(async || committed(&*fixture.store).await == ["late", "a", PEOPLE, "b"]).await;
}

/// The import has the earlier transaction, and the last word.
#[tokio::test]
async fn an_import_that_was_overtaken_is_told_last() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let store = &*fixture.store;
    let member = |id: &str| MemberRow { id: id.into(), grade: None, birth: None, updated_at: UnixMillis(1) };
    store.put_members(&[member("zoe")], "").await.unwrap();
    let mut beside =
        Beside::begin(&fixture, "INSERT INTO member (member_id, updated_at_ms) VALUES ('ben', 1)").await;
    let overtake = async {
        beside.sees_waiting(1).await;
        store.delete_member(&"zoe".into(), "").await.unwrap();
        beside.run("ROLLBACK").await;
    };
    let members = ["ann", "ben", "zoe"].map(member);
    tokio::join!(store.put_members(&members, ""), overtake).0.unwrap();

    let of_zoe = async || {
        let before = store.next_commit().await.unwrap();
        let rows = store.committed_rows(&CommitPlace::before(0), before).await.unwrap();
        let told = rows.into_iter().filter_map(|row| row.person).filter(|told| told.member.as_str() == "zoe");
        told.map(|told| told.kind.to_string()).collect::<Vec<_>>()
    };
    eventually(async || of_zoe().await.len() == 3).await;
    assert_eq!(of_zoe().await, ["MEMBER_CHANGED", "MEMBER_DELETED", "MEMBER_CHANGED"]);
}

/// All members look new when the import begins.
#[tokio::test]
async fn an_import_replaces_a_member_that_was_added_meanwhile() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let store = &*fixture.store;
    let members = ["ann", "ben", "zoe"].map(|id| MemberRow {
        id: id.into(),
        grade: Some("vip".into()),
        birth: None,
        updated_at: UnixMillis(2),
    });
    let mut beside =
        Beside::begin(&fixture, "INSERT INTO member (member_id, updated_at_ms) VALUES ('ben', 1)").await;
    let add = async {
        beside.sees_waiting(1).await;
        beside.run("COMMIT").await;
    };
    assert_eq!(tokio::join!(store.put_members(&members, "admin:kim"), add).0.unwrap(), 3);

    for member in &members {
        assert_eq!(store.member(&member.id).await.unwrap().as_ref(), Some(member));
    }
    let told =
        sqlx::query_scalar("SELECT member_id FROM outbox WHERE caused_by = 'admin:kim' ORDER BY member_id");
    let told: Vec<String> = told.fetch_all(&mut beside.watcher).await.unwrap();
    assert_eq!(told, ["ann", "ben", "zoe"]);
}

/// Its rows have the numbers of another server, which may be far ahead of this one.
#[tokio::test]
async fn a_restored_dump_is_followed_by_new_commits() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let writer = fixture.writer(5).await;
    fixture.store.append(&writer.batch("a", 1, 1)).await.unwrap();
    fixture.store.close().await;
    fixture.run("INSERT INTO member (member_id, updated_at_ms) VALUES ('ann', 1)").await;
    for table in ["journal", "outbox"] {
        fixture.run(&format!("UPDATE {table} SET commit_number = 1000000000000")).await;
        fixture.run(&format!("UPDATE {table} SET commit_copy = commit_number")).await;
    }
    let store = open(&fixture.url).await.unwrap();
    store.append(&writer.batch("b", 1, 1)).await.unwrap();
    eventually(async || committed(&*store).await == ["a", PEOPLE, "b"]).await;
    let past =
        store.past_rows((&"".into(), Sequence::NONE), store.next_commit().await.unwrap()).await.unwrap();
    assert_eq!(past.iter().filter(|row| row.entries.is_ok()).count(), 2);
    assert_eq!(store.past_rows((&PEOPLE.into(), Sequence::NONE), u64::MAX).await.unwrap().len(), 1);
    store.close().await;
}

/// The cursor of a receiver, or of a reader that saw commits after the backup, may be ahead of all restored rows.
#[tokio::test]
async fn new_commits_are_numbered_above_all_cursors_of_another_server() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let writer = fixture.writer(5).await;
    fixture.store.append(&writer.batch("a", 1, 1)).await.unwrap();
    let first = fixture.store.past_rows((&"".into(), Sequence::NONE), u64::MAX).await.unwrap().remove(0);
    fixture.store.close().await;
    // A restore runs no triggers.
    let restore = "SET session_replication_role = replica; INSERT INTO receiver VALUES ('mails', 1, '', '', 1000000000000)";
    fixture.run(restore).await;
    let (store, other) = tokio::try_join!(open(&fixture.url), open(&fixture.url)).unwrap();
    let (next, other_next) = tokio::try_join!(store.next_commit(), other.next_commit()).unwrap();
    assert!(next.min(other_next) > 2_000_000_000_000, "{next}, {other_next}");
    store.append(&writer.batch("b", 1, 1)).await.unwrap();
    eventually(async || committed(&*other).await == ["a", "b"]).await;
    assert_eq!(other.committed_row(&first.place).await.unwrap().as_ref(), Some(&first));
    other.close().await;
    store.close().await;

    // An older release does this at its start, and then expects plain transaction ids.
    let reset = "UPDATE journal SET commit_number = 0 WHERE performance_id = 'b'; \
        UPDATE receiver SET commit_number = 0; UPDATE commit_era SET era = 7";
    fixture.run(reset).await;
    let store = open(&fixture.url).await.unwrap();
    assert!(store.next_commit().await.unwrap() < 1_000_000_000_000);
    assert_ne!(store.committed_row(&first.place).await.unwrap().unwrap().mark, first.mark);
    store.close().await;
}

/// A journal may have many gigabytes, and nobody could sell while its table was locked.
#[tokio::test]
async fn an_index_is_built_beside_the_sale() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let writer = fixture.writer(5).await;
    // As the release before leaves it.
    fixture.run("ALTER TABLE journal DROP COLUMN commit_number CASCADE").await;
    fixture.run("DELETE FROM earlybird_addition WHERE name = 'commits'").await;
    // The build waits for who reads the database as it was before.
    let reading = "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT FROM venue";
    let mut beside = Beside::begin(&fixture, reading).await;
    let url = fixture.url.clone();
    let opening = tokio::spawn(async move { open(&url).await });
    beside.sees_waiting(1).await;
    fixture.store.append(&writer.batch("a", 1, 1)).await.unwrap();
    beside.sees_waiting(1).await;
    beside.run("COMMIT").await;
    let store = opening.await.unwrap().unwrap();
    eventually(async || committed(&*store).await == ["a"]).await;
    store.close().await;

    // One that broke off is built anew.
    let index = "WHERE indexrelid = 'journal_by_commit'::regclass";
    fixture.run(&format!("UPDATE pg_index SET indisvalid = false {index}")).await;
    open(&fixture.url).await.unwrap().close().await;
    let sql = format!("SELECT indisvalid FROM pg_index {index}");
    let is_valid: bool =
        sqlx::query_scalar(sqlx::AssertSqlSafe(sql)).fetch_one(&mut beside.watcher).await.unwrap();
    assert!(is_valid);
}
