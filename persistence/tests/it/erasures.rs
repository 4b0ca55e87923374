//! Names of buyers: beside the journal, so that one can be erased, and everything else stays what it was.

use bytes::Bytes;
use earlybird_persistence::testing::insert_row_of_format_4;
use earlybird_persistence::{
    AdminCallRow, AppendBatch, BuyerId, CreateOutcome, Erasure, Fingerprint, Form, JobEnd, MemberRow, NewJob,
    OrderFilter, OrderRow, PerformanceId, Sequence, SnapshotRow, StateHash, Store, StoreError, UnixMillis,
    new_alias, open,
};
use sqlx::Connection;

use crate::snapshots::snapshot;
use crate::support::{Fixture, Writer, order, performance, request_id, venue};

/// What a node writes: the form, who the buyers are, and the rest.
fn body(names: &[&str], rest: &str) -> Bytes {
    let mut body = vec![Form::NEWEST.0, names.len() as u8];
    for name in names {
        body.push(name.len() as u8);
        body.extend(name.bytes());
    }
    body.extend(rest.bytes());
    body.into()
}

/// Two commits and a snapshot of the second, in which ann has this name.
fn sale(writer: Writer, ann: &str) -> ([AppendBatch; 2], SnapshotRow) {
    let [mut first, mut second] = [writer.batch("a", 1, 3), writer.batch("a", 4, 5)];
    first.entries[0].body = body(&[ann], "holds");
    first.entries[1].body = body(&["ben", ann], "wait");
    second.entries[1].body = body(&[ann], "leaves");
    second.orders.push(OrderRow { buyer: ann.into(), ..order("a", 1, 1) });
    let state = body(&["ben", ann, "annabel"], "state");
    let state_hash = Some(StateHash::new(&state, "1.2.3"));
    ([first, second], SnapshotRow { body: state, state_hash, ..snapshot(writer, 5, "") })
}

async fn sell(fixture: &Fixture) -> (Writer, SnapshotRow) {
    fixture.store.create_venue(&venue("hall", 1, 1)).await.unwrap();
    fixture.store.create_performance(&performance("a", "hall", 2, 1)).await.unwrap();
    let writer = fixture.writer(1023).await;
    let (commits, snapshot) = sale(writer, "ann");
    for commit in &commits {
        fixture.store.append(commit).await.unwrap();
    }
    fixture.store.put_snapshot(&snapshot, writer.run).await.unwrap();
    (writer, snapshot)
}

async fn bodies(store: &dyn Store) -> Vec<Bytes> {
    let records = store.journal(&"a".into(), Sequence::NONE, 100).await.unwrap();
    records.into_iter().map(|record| record.body).collect()
}

fn bodies_of(commits: &[AppendBatch]) -> Vec<Bytes> {
    commits.iter().flat_map(|commit| &commit.entries).map(|entry| entry.body.clone()).collect()
}

/// The first entry of a row that names ann, with all of them if names are among their bytes.
type NamingRow = (Sequence, Option<Vec<Bytes>>);

/// The rows of all journals that name ann.
async fn rows_of_ann(store: &dyn Store) -> Vec<NamingRow> {
    let (mut rows, mut after) = (Vec::new(), (PerformanceId::from(""), Sequence::NONE));
    loop {
        let found = store.rows_of_buyer(&"ann".into(), (&after.0, after.1)).await.unwrap();
        rows.extend(found.rows.into_iter().map(|row| (row.first, row.entries)));
        let Some(last) = found.last else { return rows };
        after = last;
    }
}

fn erasure(writer: Writer, alias: &BuyerId, rows: Vec<NamingRow>) -> Erasure {
    let owner = (writer.bucket, writer.epoch, writer.run);
    Erasure { performance: "a".into(), owner, buyer: "ann".into(), alias: alias.clone(), rows }
}

/// How many rows have ann's name in this column of bytes.
async fn count_named(fixture: &Fixture, table: &str, column: &str) -> i64 {
    let name = &b"ann"[..];
    if fixture.url.starts_with("sqlite") {
        let sql = format!("SELECT count(*) FROM {table} WHERE instr({column}, $1) > 0");
        let mut database = sqlx::SqliteConnection::connect(&fixture.url).await.unwrap();
        return sqlx::query_scalar(sqlx::AssertSqlSafe(sql))
            .bind(name)
            .fetch_one(&mut database)
            .await
            .unwrap();
    }
    let sql = format!("SELECT count(*) FROM {table} WHERE position($1 IN {column}) > 0");
    let mut database = sqlx::PgConnection::connect(&fixture.url).await.unwrap();
    sqlx::query_scalar(sqlx::AssertSqlSafe(sql)).bind(name).fetch_one(&mut database).await.unwrap()
}

pub(crate) async fn an_erased_buyer_has_an_alias_everywhere(fixture: &Fixture) {
    let store = &*fixture.store;
    let (writer, made_before) = sell(fixture).await;
    assert_eq!(bodies(store).await, bodies_of(&sale(writer, "ann").0));
    let chain = store.journal_hash(&"a".into(), Sequence(5)).await.unwrap();

    let rows = rows_of_ann(store).await;
    assert_eq!(rows, [(Sequence(1), None), (Sequence(4), None)]);
    let alias = new_alias(uuid::Uuid::new_v4());
    let erased = erasure(writer, &alias, rows);
    let stale = Writer { epoch: earlybird_persistence::Epoch(writer.epoch.0 + 1), ..writer };
    assert!(!store.erase_buyer(&erasure(stale, &alias, erased.rows.clone())).await.unwrap());
    assert_eq!(store.erasures(&"a".into()).await.unwrap(), 0);
    assert!(store.erase_buyer(&erased).await.unwrap());
    assert_eq!(store.erasures(&"a".into()).await.unwrap(), 1);

    let (commits, snapshot) = sale(writer, alias.as_str());
    assert_eq!(bodies(store).await, bodies_of(&commits));
    assert_eq!(store.journal_hash(&"a".into(), Sequence(5)).await.unwrap(), chain);
    let latest = store.latest_snapshot(&"a".into()).await.unwrap().unwrap();
    assert_eq!(latest, SnapshotRow { erasures: 1, ..snapshot });
    let hashes = store.state_hashes(&"a".into(), Sequence::NONE, Sequence(5)).await.unwrap();
    assert!(hashes.len() == 1 && hashes[0].1.is_of(&made_before.body) && hashes[0].1.is_of(&latest.body));
    let filter = OrderFilter { buyer: Some(alias.clone()), ..OrderFilter::default() };
    assert_eq!(store.list_orders(&filter, None, 10).await.unwrap().orders.len(), 1);

    assert_eq!(rows_of_ann(store).await, []);
    // Whoever read the journal before knows her by her name.
    store.put_snapshot(&made_before, writer.run).await.unwrap();
    assert_eq!(store.latest_snapshot(&"a".into()).await.unwrap(), Some(latest));
    if fixture.memory.is_some() {
        return;
    }
    fixture.store.close().await;
    // annabel is somebody else.
    for (table, column, count) in
        [("journal", "body", 0), ("journal_names", "names", 0), ("snapshot", "body", 1)]
    {
        assert_eq!(count_named(fixture, table, column).await, count, "{table}");
    }
}

/// The engine reads them, and writes them anew. Those of form 4 share a row, which keeps its checksum.
pub(crate) async fn a_buyer_is_erased_in_entries_of_old_forms(fixture: &Fixture) {
    fixture.store.create_venue(&venue("hall", 1, 1)).await.unwrap();
    fixture.store.create_performance(&performance("a", "hall", 2, 1)).await.unwrap();
    let writer = fixture.writer(1023).await;
    let named = |form: u8, name: &str| -> Bytes {
        [&[form, 1, name.len() as u8][..], name.as_bytes(), b" holds"].concat().into()
    };
    let mut batch = writer.batch("a", 1, 5);
    let old = [(2, "ben"), (2, "ann"), (4, "ben"), (4, "ann"), (4, "ben")];
    for (entry, (form, name)) in batch.entries.iter_mut().zip(old) {
        entry.body = named(form, name);
    }
    fixture.store.close().await;
    fixture.insert_old_entries(&batch.entries[..2]).await;
    insert_row_of_format_4(&fixture.url, &batch.entries[2..]).await;
    let store = &*open(&fixture.url).await.unwrap();
    store.append(&writer.batch("a", 6, 7)).await.unwrap();
    let chain = store.journal_hash(&"a".into(), Sequence(7)).await.unwrap();

    let mut bodies_then = bodies(store).await;
    let rows = rows_of_ann(store).await;
    let [alone, shared] = [1..2, 2..5].map(|entries| Some(bodies_then[entries].to_vec()));
    assert_eq!(rows, [(Sequence(2), alone), (Sequence(3), shared)]);
    (bodies_then[1], bodies_then[3]) = (named(2, "X"), named(4, "somebody"));
    let [alone, shared] = [1..2, 2..5].map(|entries| Some(bodies_then[entries].to_vec()));
    let erased =
        erasure(writer, &new_alias(uuid::Uuid::new_v4()), vec![(Sequence(2), alone), (Sequence(3), shared)]);
    assert!(store.erase_buyer(&erased).await.unwrap());

    assert_eq!(bodies(store).await, bodies_then);
    assert_eq!(rows_of_ann(store).await, []);
    assert_eq!(store.journal_hash(&"a".into(), Sequence(7)).await.unwrap(), chain);

    // Another one finds what the first has left, and what is damaged is not made sound by it.
    assert!(store.erase_buyer(&erased).await.unwrap());
    store.close().await;
    fixture.run("UPDATE journal SET at_ms = at_ms + 1 WHERE sequence = 3").await;
    let store = open(&fixture.url).await.unwrap();
    let refused = store.erase_buyer(&erased).await;
    assert!(matches!(refused, Err(StoreError::Corrupt { .. })), "{refused:?}");
    store.close().await;
}

pub(crate) async fn damaged_names_are_noticed(fixture: &Fixture) {
    sell(fixture).await;
    fixture.store.close().await;
    for damage in [
        "UPDATE journal_names SET names = (SELECT names FROM journal_names WHERE sequence = 4) WHERE sequence = 1",
        "DELETE FROM journal_names WHERE sequence = 1",
    ] {
        fixture.run(damage).await;
        let store = open(&fixture.url).await.unwrap();
        let read = store.journal(&"a".into(), Sequence::NONE, 100).await;
        let Err(StoreError::Corrupt { what }) = read else { panic!("{damage}: {read:?}") };
        assert_eq!(what, "a has a damaged row in its journal, of the entries 1 to 3");
        store.close().await;
    }
}

pub(crate) async fn what_is_kept_of_a_person_goes(fixture: &Fixture) {
    let store = &*fixture.store;
    let member = |id: &str| MemberRow { id: id.into(), grade: None, birth: None, updated_at: UnixMillis(1) };
    store.put_members(&[member("ann"), member("ben")], "admin:kim").await.unwrap();
    let call = AdminCallRow {
        called_at: UnixMillis(1),
        caller: "kim".into(),
        address: "::1".into(),
        method: "Orders/RefundOrder".into(),
        request: "buyer_id: ann".into(),
        outcome: "OK".into(),
    };
    store.add_admin_call(&call).await.unwrap();
    let job = NewJob {
        id: "job".into(),
        kind: "erasure".into(),
        arguments: r#"{"buyer":"ann"}"#.into(),
        request: Some((request_id(1), Fingerprint(u64::MAX - 1))),
        created_at: UnixMillis(1),
    };
    store.create_job(&job).await.unwrap();
    let failed = NewJob { id: "failed before".into(), request: None, ..job.clone() };
    store.create_job(&failed).await.unwrap();
    let arguments = |ann: &str| format!(r#"{{"campaign":"ann","members":"{ann}\nben"}}"#);
    let gifts = NewJob {
        id: "gifts".into(),
        kind: "gifts".into(),
        arguments: arguments("ann").into(),
        request: Some((request_id(2), Fingerprint(u64::MAX - 1))),
        ..job.clone()
    };
    store.create_job(&gifts).await.unwrap();
    let (node, later) = ("node".into(), UnixMillis(2));
    let mut held = store.take_job(&["gifts"], &node, later, later, None).await.unwrap().unwrap();
    held.progress.cursor = "0/ann".into();
    store.keep_job(&held, later, later).await.unwrap().unwrap();
    assert!(store.end_job(&held, &JobEnd::Succeeded, later).await.unwrap());

    let alias = new_alias(uuid::Uuid::new_v4());
    store.erase_person(&"ann".into(), &alias, &job.id).await.unwrap();
    assert_eq!(store.member(&"ann".into()).await.unwrap(), None);
    assert!(store.member(&"ben".into()).await.unwrap().is_some());
    let calls = store.list_admin_calls(None, 10).await.unwrap();
    assert_eq!(*calls[0].1.request, format!("buyer_id: {alias}"));
    for id in [&job.id, &failed.id] {
        assert_eq!(&*store.job(id).await.unwrap().unwrap().job.arguments, "{}");
    }
    let CreateOutcome::Replayed(again) = store.create_job(&job).await.unwrap() else {
        panic!("it is repeated")
    };
    assert_eq!(again.job.request, Some((request_id(1), Fingerprint(254))));
    let other = NewJob { request: Some((request_id(1), Fingerprint(u64::MAX))), ..job.clone() };
    assert_eq!(store.create_job(&other).await.unwrap(), CreateOutcome::RequestIdReused);
    let gifts = store.job(&gifts.id).await.unwrap().unwrap();
    assert_eq!((&*gifts.job.arguments, &*gifts.progress.cursor), (&*arguments(alias.as_str()), ""));
    assert_eq!(gifts.job.request, Some((request_id(2), Fingerprint(254))), "no name can be tried on it");
}
