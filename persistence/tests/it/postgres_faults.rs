//! PostgreSQL cut off, frozen, stopped and crashed. Each test that stops a server has one of its own.

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::testing::{TempPostgres, skips_postgres};
use earlybird_persistence::{
    AppendError, CommitPlace, CreateOutcome, MemberRow, Sequence, Store, StoreError, StoreOptions,
    UnixMillis, open, open_with,
};
use sqlx::Connection as _;

use crate::proxy::Proxy;
use crate::support::{
    Fixture, append_for_certain, assert_conflict, eventually, impatient, is_there, take_over, venue,
};
use crate::waiting_rooms;

async fn own_server() -> Option<(TempPostgres, Arc<dyn Store>)> {
    if skips_postgres().unwrap() {
        return None;
    }
    let server = tokio::task::spawn_blocking(TempPostgres::start_new).await.unwrap().unwrap();
    let store = open_with(impatient(&server.url())).await.unwrap();
    Some((server, store))
}

/// The journal of "a" is 1, 2, 3 … up to this: nothing missing, nothing twice.
async fn assert_whole(store: &dyn Store, last: u64) {
    let records = store.journal(&"a".into(), Sequence::NONE, 10_000).await.unwrap();
    assert!(records.iter().map(|record| record.sequence.0).eq(1..=last), "{} records", records.len());
}

#[tokio::test]
async fn an_answer_lost_behind_the_commit_is_unknown_and_found_by_a_read_back() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let server_port = TempPostgres::shared().unwrap().port();
    let proxy = Proxy::to(server_port).await;
    let url = fixture.url.replace(&format!(":{server_port}/"), &format!(":{}/", proxy.port));
    let store = open(&url).await.unwrap();
    let writer = take_over(&*store, 5).await;
    store.append(&writer.batch("a", 1, 1)).await.unwrap();

    proxy.let_answers_pass(false);
    let append = {
        let store = store.clone();
        tokio::spawn(async move { store.append(&writer.batch("a", 2, 3)).await })
    };
    // Seen by another store, so committed.
    eventually(async || fixture.head("a").await == 3).await;
    proxy.cut();
    let outcome = append.await.unwrap();
    assert!(matches!(outcome, Err(AppendError::Unknown { .. })), "{outcome:?}");

    proxy.let_answers_pass(true);
    assert_eq!(store.heads(&["a".into()]).await.unwrap()[0].1, Sequence(3));
    assert_conflict(store.append(&writer.batch("a", 2, 3)).await);
    store.append(&writer.batch("a", 4, 4)).await.unwrap();
    assert_whole(&*store, 4).await;
    store.close().await;
}

#[tokio::test]
async fn room_batch_is_repeated_after_a_lost_answer() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let server_port = TempPostgres::shared().unwrap().port();
    let proxy = Proxy::to(server_port).await;
    let url = fixture.url.replace(&format!(":{server_port}/"), &format!(":{}/", proxy.port));
    let store = open(&url).await.unwrap();
    let (writer, log) = (take_over(&*store, 5).await, waiting_rooms::create(&*store, "gala").await);
    let batches = [waiting_rooms::batch(1, &["ann"]), waiting_rooms::batch(2, &["ben"])];
    waiting_rooms::append(&*store, writer, log, &batches[0]).await.unwrap();

    proxy.let_answers_pass(false);
    let (outcome, ()) = tokio::join!(waiting_rooms::append(&*store, writer, log, &batches[1]), async {
        eventually(async || waiting_rooms::read_log(&*fixture.store, log).await == batches).await;
        proxy.cut();
    });
    assert!(matches!(outcome, Err(AppendError::Unknown { .. })), "{outcome:?}");

    proxy.let_answers_pass(true);
    eventually(async || waiting_rooms::append(&*store, writer, log, &batches[1]).await.is_ok()).await;
    assert_eq!(waiting_rooms::read_log(&*store, log).await, batches);
    store.close().await;
}

#[tokio::test]
async fn cut_connections_lose_and_double_nothing() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let writer = fixture.writer(5).await;
    let cutter = {
        let mut connection = sqlx::PgConnection::connect(&fixture.url).await.unwrap();
        let sql = "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
            WHERE datname = current_database() AND pid <> pg_backend_pid()";
        tokio::spawn(async move {
            loop {
                let connection: &mut sqlx::PgConnection = &mut connection;
                sqlx::query(sql).execute(connection).await.unwrap();
                // How often it cuts, which leaves a few batches time to get through in between.
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        })
    };
    for first in (1..=150).step_by(3) {
        append_for_certain(&*fixture.store, &writer.batch("a", first, first + 2)).await;
    }
    cutter.abort();
    assert!(cutter.await.unwrap_err().is_cancelled(), "the cutter failed");
    eventually(async || fixture.store.now().await.is_ok()).await;
    assert_whole(&*fixture.store, 150).await;
}

#[tokio::test]
async fn a_frozen_server_is_an_error_in_bounds_and_no_loss() {
    let Some((server, store)) = own_server().await else { return };
    let writer = take_over(&*store, 5).await;
    let mut head = 0;
    for _ in 0..2 {
        store.append(&writer.batch("a", head + 1, head + 1)).await.unwrap();
        head += 1;
        server.freeze().unwrap();
        let batch = writer.batch("a", head + 1, head + 2);
        let outcome = store.append(&batch).await;
        assert!(matches!(outcome, Err(AppendError::Unknown { .. })), "{outcome:?}");
        let read = store.heads(&["a".into()]).await;
        assert!(matches!(read, Err(StoreError::Unavailable { .. })), "{read:?}");
        assert!(store.now().await.is_err());
        server.thaw().unwrap();
        // The server goes on with what it had received; after the read-back, it is settled.
        if !is_there(&*store, &batch).await {
            append_for_certain(&*store, &batch).await;
        }
        head += 2;
        assert_whole(&*store, head).await;
    }
    store.close().await;
}

#[tokio::test]
async fn a_stopped_or_crashed_server_is_an_error_in_bounds_and_comes_back_by_itself() {
    let Some((server, store)) = own_server().await else { return };
    let writer = take_over(&*store, 5).await;
    for (round, stop) in [TempPostgres::stop, TempPostgres::crash].into_iter().enumerate() {
        let head = round as u64 * 2;
        store.append(&writer.batch("a", head + 1, head + 1)).await.unwrap();
        stop(&server);
        let outcome = store.append(&writer.batch("a", head + 2, head + 2)).await;
        let is_open = matches!(outcome, Err(AppendError::Unavailable { .. } | AppendError::Unknown { .. }));
        assert!(is_open, "{outcome:?}");
        // No server, no doubt: it cannot have been received.
        let outcome = store.append(&writer.batch("a", head + 2, head + 2)).await;
        assert!(matches!(outcome, Err(AppendError::Unavailable { .. })), "{outcome:?}");
        assert!(store.heads(&["a".into()]).await.is_err());
        server.start().unwrap();
        append_for_certain(&*store, &writer.batch("a", head + 2, head + 2)).await;
        assert_whole(&*store, head + 2).await;
    }
    store.close().await;
}

/// The first attempt was cut off while it waited for its standby, and stays on the primary alone.
#[tokio::test]
async fn what_no_synchronous_standby_has_is_not_told_to_who_asks_again() {
    let Some((server, store)) = own_server().await else { return };
    let hall = venue("hall", 1, 1);
    server.set_synchronous_standby("elsewhere").await.unwrap();
    store.create_venue(&hall).await.unwrap_err();
    store.heads(&[]).await.unwrap();
    assert!(store.venue(&hall.id).await.unwrap().is_some(), "it can be read");
    store.create_venue(&hall).await.unwrap_err();
    server.set_synchronous_standby("").await.unwrap();
    let created = store.create_venue(&hall).await.unwrap();
    assert!(matches!(created, CreateOutcome::Replayed(_)), "{created:?}");
    store.close().await;
}

/// The server's connections were used up in two minutes, and nobody could connect until the standby was back.
#[tokio::test]
async fn workers_that_give_up_leave_no_server_processes_behind() {
    let Some((server, store)) = own_server().await else { return };
    let mut connection = sqlx::PgConnection::connect(&server.url()).await.unwrap();
    server.set_synchronous_standby("elsewhere").await.unwrap();
    for id in ["ann", "ben", "cleo"] {
        let member = MemberRow { id: id.into(), grade: None, birth: None, updated_at: UnixMillis(1) };
        store.put_members(&[member], "admin:kim").await.unwrap_err();
    }
    let count_waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    eventually(async || {
        let waiting: i64 = sqlx::query_scalar(count_waiting).fetch_one(&mut connection).await.unwrap();
        // That of the last call.
        waiting == 1
    })
    .await;
    server.set_synchronous_standby("").await.unwrap();
    store.close().await;
}

/// Each page of who reads changes would delay the appends of its node.
#[tokio::test]
async fn who_follows_the_journals_takes_no_place_of_an_append() {
    let Some((server, store)) = own_server().await else { return };
    store.close().await;
    // There is a standby for whoever asks, and no commit waits for it.
    let set = "ALTER ROLE earlybird SET synchronous_commit = 'local'";
    server.execute(&server.url(), set).await.unwrap();
    server.set_synchronous_standby("elsewhere").await.unwrap();
    let lock_timeout = Duration::from_secs(4);
    let options = StoreOptions { url: server.url(), lanes: 1, lock_timeout, ..StoreOptions::default() };
    let store = open_with(options).await.unwrap();
    let writer = take_over(&*store, 5).await;
    store.append(&writer.batch("a", 1, 1)).await.unwrap();

    let mut beside = sqlx::PgConnection::connect(&server.url()).await.unwrap();
    let lock = "BEGIN; SELECT FROM bucket_owner WHERE bucket = 5 FOR UPDATE";
    sqlx::raw_sql(lock).execute(&mut beside).await.unwrap();
    let waiting = {
        let store = store.clone();
        tokio::spawn(async move { store.append(&writer.batch("a", 2, 2)).await })
    };
    let count_waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'";
    let mut watcher = sqlx::PgConnection::connect(&server.url()).await.unwrap();
    eventually(async || {
        sqlx::query_scalar::<_, i64>(count_waiting).fetch_one(&mut watcher).await.unwrap() == 1
    })
    .await;
    let before = store.next_commit().await.unwrap();
    let rows = store.committed_rows(&CommitPlace::before(0), before).await.unwrap();
    assert_eq!(rows.len(), 1);
    assert!(!waiting.is_finished(), "it has the only connection for appends");
    sqlx::raw_sql("ROLLBACK").execute(&mut beside).await.unwrap();
    waiting.await.unwrap().unwrap();
    store.close().await;
}
