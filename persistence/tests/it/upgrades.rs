//! A database of an older format, and the nodes that still use it.

use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::testing::execute_on_file;
use earlybird_persistence::{
    Form, LEASE_MAX, OpenError, Sequence, SnapshotRow, Store, StoreOptions, open, open_and_upgrade,
    upgrade_store,
};

use crate::cluster::node;
use crate::snapshots::snapshot;
use crate::support::{Fixture, assert_fenced, eventually};

/// How a node of format 11 joins.
const OLD_JOIN: &str =
    "INSERT INTO node (node_id, incarnation, address, weight, state, lease_until_ms, form_max)
    VALUES ('old', 1, 'http://old:7000', 100, 'ACTIVE', 0, 11)";

const SHORT_LEASE: Duration = Duration::from_millis(1);

impl Fixture {
    /// Takes the tables back to format 11. On PostgreSQL the store stays open, and plays the older nodes.
    async fn go_back_to_format_11(&self) {
        let (version, flag) = if self.url.starts_with("sqlite") {
            self.store.close().await;
            ("PRAGMA user_version = 18", "INTEGER")
        } else {
            ("DELETE FROM earlybird_schema WHERE version > 18", "boolean")
        };
        self.run(version).await;
        self.run("DELETE FROM earlybird_addition WHERE name = 'old_snapshots'").await;
        self.run(&format!("ALTER TABLE state_hash ADD COLUMN has_names {flag}")).await;
    }

    fn upgrade(&self) -> impl Future<Output = Result<Arc<dyn Store>, OpenError>> + use<> {
        open_and_upgrade(StoreOptions { url: self.url.clone(), ..StoreOptions::default() }, SHORT_LEASE)
    }

    async fn assert_format_11(&self) {
        let error = open(&self.url).await.unwrap_err();
        assert!(matches!(error, OpenError::TooOld { found: Form(11) }), "{error:?}");
    }

    /// Returns once a new node has looked at the older ones, and then looked again.
    async fn see_two_looks(&self) {
        let find_look = "SELECT query_start::text FROM pg_stat_activity
            WHERE datname = current_database() AND pid <> pg_backend_pid() AND query LIKE '%to_jsonb(node)%'";
        let mut database = <sqlx::PgConnection as sqlx::Connection>::connect(&self.url).await.unwrap();
        let mut looks: Vec<String> = Vec::new();
        eventually(async || {
            looks.extend(sqlx::query_scalar(find_look).fetch_optional(&mut database).await.unwrap());
            looks.dedup();
            looks.len() > 2
        })
        .await;
    }
}

pub(crate) async fn an_upgrade_keeps_the_journal_and_drops_only_old_snapshots(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    for (performance, body) in [("a", "\u{4}old"), ("b", "\u{5}\u{0}kept")] {
        fixture.store.append(&writer.batch(performance, 1, 3)).await.unwrap();
        let row = SnapshotRow { performance: performance.into(), ..snapshot(writer, 3, body) };
        fixture.store.put_snapshot(&row, writer.run).await.unwrap();
    }
    fixture.store.leave(&"node-a".into(), writer.run).await.unwrap();
    fixture.go_back_to_format_11().await;
    fixture.run("UPDATE state_hash SET has_names = (performance_id = 'a')").await;
    fixture.assert_format_11().await;

    let store = fixture.upgrade().await.unwrap();
    for (performance, is_kept) in [("a".into(), false), ("b".into(), true)] {
        assert_eq!(store.journal(&performance, Sequence::NONE, 10).await.unwrap().len(), 3);
        assert_eq!(store.latest_snapshot(&performance).await.unwrap().is_some(), is_kept);
        let hashes = store.state_hashes(&performance, Sequence::NONE, Sequence(3)).await.unwrap();
        assert_eq!(hashes.len(), usize::from(is_kept));
    }
    store.close().await;
    open(&fixture.url).await.unwrap().close().await;
}

#[tokio::test]
async fn new_nodes_wait_until_the_last_older_node_has_left() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let writer = fixture.writer(5).await;
    let other = fixture.store.join(&node("other"), LEASE_MAX).await.unwrap();
    fixture.go_back_to_format_11().await;
    let upgrades = [(); 2].map(|()| tokio::spawn(fixture.upgrade()));
    fixture.store.leave(&"other".into(), other).await.unwrap();
    fixture.see_two_looks().await;

    fixture.store.append(&writer.batch("a", 1, 1)).await.unwrap();
    fixture.assert_format_11().await;
    fixture.store.leave(&"node-a".into(), writer.run).await.unwrap();
    for upgrade in upgrades {
        upgrade.await.unwrap().unwrap().close().await;
    }
}

#[tokio::test]
async fn a_silent_older_node_can_neither_renew_nor_write_nor_join_again() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let writer = fixture.writer(5).await;
    let frozen = "node-a".into();
    fixture.store.renew(&frozen, writer.run, Duration::from_millis(200)).await.unwrap();
    fixture.go_back_to_format_11().await;
    fixture.upgrade().await.unwrap().close().await;

    assert_eq!(fixture.store.renew(&frozen, writer.run, LEASE_MAX).await.unwrap(), None);
    assert_fenced(fixture.store.append(&writer.batch("a", 1, 1)).await, &[5]);
    let refused = fixture.try_run(OLD_JOIN).await.unwrap_err();
    assert!(refused.to_string().contains("start a newer release"), "{refused}");
}

#[tokio::test]
async fn a_renewal_that_commits_during_the_lock_out_prevents_it() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let run = fixture.store.join(&node("slow"), SHORT_LEASE).await.unwrap();
    fixture.go_back_to_format_11().await;
    let renewal = "UPDATE node SET renewals = renewals + 1, lease_ms = 600000";
    let mut beside = crate::postgres_locks::Beside::begin(&fixture, renewal).await;
    let upgrade = tokio::spawn(fixture.upgrade());
    beside.sees_waiting(1).await;
    beside.run("COMMIT").await;
    fixture.see_two_looks().await;

    fixture.assert_format_11().await;
    fixture.store.leave(&"slow".into(), run).await.unwrap();
    upgrade.await.unwrap().unwrap().close().await;
}

/// The later steps would wait for the dump, when the older release can no longer start.
#[tokio::test]
async fn the_format_stays_while_a_dump_runs() {
    let Some(fixture) = Fixture::postgres().await else { return };
    fixture.go_back_to_format_11().await;
    let locks_of_a_dump = "LOCK TABLE earlybird_schema, node, state_hash IN ACCESS SHARE MODE";
    let mut dump = crate::postgres_locks::Beside::begin(&fixture, locks_of_a_dump).await;
    let upgrade = tokio::spawn(fixture.upgrade());
    dump.sees_waiting(1).await;
    fixture.run(OLD_JOIN).await;
    dump.run("COMMIT").await;
    upgrade.await.unwrap().unwrap().close().await;
}

#[tokio::test]
async fn an_empty_database_is_not_taken_for_an_upgraded_one() {
    let folder = tempfile::tempdir().unwrap();
    let mut urls = vec![format!("sqlite://{}/empty.db", folder.path().display())];
    if let Some(fixture) = Fixture::postgres().await {
        fixture.run("DROP SCHEMA public CASCADE; CREATE SCHEMA public").await;
        urls.push(fixture.url);
    }
    for url in urls {
        let error =
            upgrade_store(StoreOptions { url, ..StoreOptions::default() }, SHORT_LEASE).await.unwrap_err();
        assert!(matches!(error, OpenError::Empty), "{error:?}");
    }
}

#[tokio::test]
async fn a_file_is_copied_first_and_not_upgraded_without_its_copy() {
    let fixture = Fixture::sqlite().await.unwrap();
    let writer = fixture.writer(5).await;
    fixture.store.append(&writer.batch("a", 1, 3)).await.unwrap();
    fixture.go_back_to_format_11().await;
    let file = fixture.url.strip_prefix("sqlite://").unwrap();
    let copy = format!("{file}.format-11");
    std::fs::set_permissions(file, std::fs::Permissions::from_mode(0o600)).unwrap();

    // Only root can do this, and only root could make a copy that belongs to another user.
    drop(std::os::unix::fs::chown(file, Some(4_321), None));

    std::fs::create_dir(&copy).unwrap();
    let error = fixture.upgrade().await.unwrap_err();
    assert!(matches!(&error, OpenError::NotCopied { path, .. } if *path == copy), "{error:?}");
    assert!(!std::fs::exists(format!("{copy}.partial")).unwrap());
    fixture.assert_format_11().await;

    std::fs::remove_dir(&copy).unwrap();
    fixture.upgrade().await.unwrap().close().await;
    assert_eq!(std::fs::metadata(&copy).unwrap().permissions().mode() & 0o777, 0o600);
    let [owner, copy_owner] = [file, &copy].map(|path| std::fs::metadata(path).unwrap().uid());
    assert_eq!(copy_owner, owner);
    execute_on_file(copy.as_ref(), "SELECT has_names FROM state_hash").await.unwrap();
    std::fs::rename(&copy, file).unwrap();
    fixture.assert_format_11().await;
    let restored = fixture.upgrade().await.unwrap();
    assert_eq!(restored.journal(&"a".into(), Sequence::NONE, 10).await.unwrap().len(), 3);
}
