//! Faults during the upgrade of a released store. Afterwards, the store must have what an undisturbed upgrade leaves.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Stdio;

use earlybird_persistence::testing::{DiskFault, FaultyDisk, TempPostgres};
use earlybird_persistence::{JournalRecord, OpenError, PerformanceId, Sequence};
use tokio::io::{AsyncBufReadExt as _, BufReader};

use super::stores::{ReleasedStore, open_upgraded};
use super::{RELEASES, unpack};
use crate::support::{program, run};

/// The oldest release needs every step.
const OLDEST: &str = RELEASES[0];
const LATEST: &str = RELEASES[RELEASES.len() - 1];

async fn read_journals(url: &str) -> Vec<(PerformanceId, Vec<JournalRecord>)> {
    let store = open_upgraded(url).await;
    let mut journals = Vec::new();
    for row in store.list_performances(None, 1_000).await.expect("the performances") {
        let records = store.journal(&row.id, Sequence::NONE, 10_000).await.expect("a journal");
        journals.push((row.id, records));
    }
    store.close().await;
    assert!(journals.iter().any(|(_, records)| !records.is_empty()));
    journals
}

async fn assert_whole(url: &str, undisturbed: &ReleasedStore) {
    assert!(read_journals(url).await == read_journals(&undisturbed.url).await, "{}", undisturbed.recording);
    let audit = run(&["audit", "--store", url]).await;
    assert!(audit.status.success(), "{audit:?}");
}

/// Kills the migration when it begins a step that no earlier attempt has reached. Returns the number of kills.
async fn kill_at_each_step(url: &str) -> usize {
    let mut reached = BTreeSet::new();
    'attempts: loop {
        let mut command = program(&["migrate", "--store", url]);
        command.env("EARLYBIRD_LOG__FORMAT", "json").stdout(Stdio::null()).stderr(Stdio::piped());
        let mut migration = command.spawn().expect("it starts");
        let mut log = BufReader::new(migration.stderr.take().expect("its log")).lines();
        let mut last_line = String::new();
        while let Some(line) = log.next_line().await.expect("a line of text") {
            let step = line.split_once("\"step\":\"").and_then(|(_, rest)| rest.split_once('"'));
            if step.is_some_and(|(step, _)| reached.insert(step.to_owned())) {
                migration.kill().await.expect("SIGKILL is sent");
                continue 'attempts;
            }
            last_line = line;
        }
        assert!(migration.wait().await.expect("it ends").success(), "{last_line}");
        return reached.len();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_killed_migration_resumes_on_sqlite() {
    let store = ReleasedStore::on_sqlite(OLDEST).await;
    assert!(kill_at_each_step(&store.url).await > 1);
    assert_whole(&store.url, &ReleasedStore::on_sqlite(OLDEST).await).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_killed_migration_resumes_on_postgres() {
    let Some(store) = ReleasedStore::on_postgres(OLDEST).await else { return };
    assert!(kill_at_each_step(&store.url).await > 1);
    assert_whole(&store.url, &ReleasedStore::on_postgres(OLDEST).await.unwrap()).await;
}

/// The disk fills up after ever more writes, until the migration has room for all of them.
#[tokio::test(flavor = "multi_thread")]
async fn a_full_disk_leaves_a_file_in_its_old_format() {
    let store = ReleasedStore::on_sqlite(LATEST).await;
    let folder = Path::new(store.url.strip_prefix("sqlite://").unwrap()).parent().unwrap();
    let disk = FaultyDisk::new().unwrap();
    let mut failures = Vec::new();
    for writes in std::iter::successors(Some(0), |writes| Some(writes + 1 + writes / 8)) {
        disk.switch().fail(DiskFault::Full, writes, i32::MAX).unwrap();
        let mut migration = program(&["migrate", "--store", &store.url]);
        let output = migration.envs(disk.environment(folder)).output().await.unwrap();
        if output.status.success() {
            break;
        }
        failures.push(String::from_utf8(output.stderr).unwrap());
        assert!(!folder.join("store.db.format-11.partial").exists());
        match earlybird_persistence::open(&store.url).await {
            Err(OpenError::TooOld { .. }) => {}
            // The disk was full only after the migration's commit.
            opened => {
                opened.unwrap().close().await;
                break;
            }
        }
    }
    let is_about_the_copy =
        |said: &String| said.contains("cannot copy the database") && said.contains("full");
    assert!(failures.iter().any(is_about_the_copy), "{failures:#?}");
    assert_whole(&store.url, &ReleasedStore::on_sqlite(LATEST).await).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_migration_resumes_after_a_full_disk_on_postgres() {
    let Some(undisturbed) = ReleasedStore::on_postgres(OLDEST).await else { return };
    let disk = FaultyDisk::new().unwrap();
    let server = TempPostgres::start_on_disk(&disk).unwrap();
    let url = server.new_database().await.unwrap();
    let dump = String::from_utf8(unpack(&format!("{OLDEST}/postgres/store.sql.gz"))).unwrap();
    server.execute(&url, &dump).await.unwrap();
    let mut failures = Vec::new();
    for writes in std::iter::successors(Some(0), |writes| Some(2 * writes + 1)) {
        disk.switch().fail(DiskFault::Full, writes, i32::MAX).unwrap();
        let output = run(&["migrate", "--store", &url]).await;
        disk.switch().heal().unwrap();
        // PostgreSQL stops when it cannot write its log.
        server.crash();
        server.start().unwrap();
        if output.status.success() {
            break;
        }
        failures.push(String::from_utf8(output.stderr).unwrap());
    }
    assert!(failures.iter().any(|said| said.contains("No space left on device")), "{failures:#?}");
    assert_whole(&url, &undisturbed).await;
}

/// Such a command could lock out a cluster that is only stopped for a moment.
#[tokio::test(flavor = "multi_thread")]
async fn other_commands_leave_the_format_alone() {
    for store in ReleasedStore::list_since(LATEST).await {
        for command in [&["audit"][..], &["keys", "create", "second", "--role", "admin"]] {
            let output = run(&[command, &["--store", &store.url]].concat()).await;
            let said = String::from_utf8(output.stderr).unwrap();
            assert!(!output.status.success() && said.contains("earlybird migrate"), "{said}");
        }
    }
}
