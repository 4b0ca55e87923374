//! How entries are kept: what a performance commits in one go shares a row, and each row follows from the one before.

use earlybird_persistence::testing::insert_row_of_format_4;
use earlybird_persistence::{Form, JournalRecord, JournalRow, Sequence, Store, StoreError, UnixMillis, open};

use crate::support::{Fixture, Writer, assert_conflict, performance, venue};

async fn journal(fixture: &Fixture, after: u64) -> Vec<JournalRecord> {
    fixture.store.journal(&"a".into(), Sequence(after), 100).await.unwrap()
}

#[track_caller]
fn assert_same(records: &[JournalRecord], entries: &[JournalRow]) {
    let records = records.iter().map(|record| (record.sequence, record.epoch, record.at, &record.body));
    assert!(records.eq(entries.iter().map(|entry| (entry.sequence, entry.epoch, entry.at, &entry.body))));
}

/// What is wrong with the entries of a journal after this one.
async fn fault(store: &dyn Store, performance: &str, after: u64) -> String {
    let read = store.journal(&performance.into(), Sequence(after), 3).await;
    let Err(StoreError::Corrupt { what }) = read else { panic!("{performance} after {after}: {read:?}") };
    what
}

pub(crate) async fn what_is_committed_together_shares_a_row(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let mut batch = writer.batch("a", 1, 9);
    // A clock may go back.
    batch.entries[4].at = UnixMillis(7);
    batch.entries.extend(writer.batch("b", 1, 2).entries);
    batch.entries.push(writer.entry("a", 10));
    fixture.store.append(&batch).await.unwrap();
    let next = writer.batch("a", 11, 12);
    fixture.store.append(&next).await.unwrap();
    let mut entries: Vec<JournalRow> = batch.entries.into_iter().chain(next.entries).collect();
    entries.retain(|entry| entry.performance.as_str() == "a");
    for after in 0..=12 {
        assert_same(&journal(fixture, after).await, &entries[after as usize..]);
    }
    assert_eq!(fixture.stored("journal", "a").await, [1, 11]);
}

pub(crate) async fn a_journal_of_an_old_form_is_read_on(fixture: &Fixture) {
    fixture.store.create_venue(&venue("hall", 1, 1)).await.unwrap();
    fixture.store.create_performance(&performance("a", "hall", 2, 1)).await.unwrap();
    let writer = fixture.writer(1023).await;
    let entries = writer.batch("a", 1, 9).entries;
    fixture.store.close().await;
    fixture.insert_old_entries(&entries[..5]).await;
    let store = open(&fixture.url).await.unwrap();
    assert_eq!(store.journal_heads(UnixMillis(0), None, 10).await.unwrap().heads, [], "it has no chain yet");
    assert_conflict(store.append(&writer.batch("a", 5, 6)).await);
    store.append(&writer.batch("a", 6, 7)).await.unwrap();
    store.append(&writer.batch("a", 8, 9)).await.unwrap();
    let read = async |after| store.journal(&"a".into(), Sequence(after), 100).await.unwrap();
    for after in 0..=9 {
        assert_same(&read(after).await, &entries[after as usize..]);
    }
    let records = read(4).await;
    let kinds: Vec<&str> = records.iter().map(|record| record.kind.as_deref().unwrap_or("none")).collect();
    assert_eq!(kinds, ["seats_held", "none", "none", "none", "none"]);
    store.close().await;
}

/// They follow the same entry and end with different ones, or begin where another has its middle.
pub(crate) async fn of_appends_that_overlap_one_wins(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let mut head = 0;
    for _ in 0..20 {
        let (short, long) = (writer.batch("a", head + 1, head + 2), writer.batch("a", head + 1, head + 4));
        let (first, second) = tokio::join!(fixture.store.append(&short), fixture.store.append(&long));
        let (won, lost, length) = if first.is_ok() { (first, second, 2) } else { (second, first, 4) };
        won.unwrap();
        assert_conflict(lost);
        head += length;
        assert_eq!(fixture.head("a").await, head);
        assert_conflict(fixture.store.append(&writer.batch("a", head, head + 5)).await);
    }
    let records = journal(fixture, 0).await;
    assert!(records.iter().map(|record| record.sequence.0).eq(1..=head));
}

/// A reader that was given less than it asked for would take it for the end.
pub(crate) async fn a_missing_row_is_not_the_end(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    for first in [1, 11, 21, 31] {
        fixture.store.append(&writer.batch("new", first, first + 9)).await.unwrap();
    }
    fixture.store.close().await;
    fixture.insert_old_entries(&writer.batch("old", 1, 40).entries).await;
    fixture.run("DELETE FROM journal WHERE sequence BETWEEN 11 AND 30").await;
    let store = open(&fixture.url).await.unwrap();
    for after in [9, 10, 15] {
        let records = store.journal(&"old".into(), Sequence(after), 3).await.unwrap();
        assert!(records.iter().any(|record| record.sequence.0 > 30), "after {after}: {records:?}");
        let what = fault(&*store, "new", after).await;
        assert!(what.contains("entries 31 to 40 in its journal that do not follow the row before"), "{what}");
    }
    store.close().await;
}

/// Three commits of ten entries. Somebody gets a seat with the second.
async fn sell(store: &dyn Store, writer: Writer, buyer: &'static str) {
    for first in [1, 11, 21] {
        let mut batch = writer.batch("a", first, first + 9);
        if first == 11 {
            batch.entries[0].body = buyer.into();
        }
        store.append(&batch).await.unwrap();
    }
}

/// Whoever changes a row with its checksum and its chain has to change all rows after it.
pub(crate) async fn a_rewritten_row_is_noticed(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    sell(&*fixture.store, writer, "ann").await;
    fixture.store.close().await;
    fixture.run("UPDATE journal SET performance_id = 'written before'").await;
    let store = open(&fixture.url).await.unwrap();
    sell(&*store, writer, "ben").await;
    store.close().await;
    let columns = ["body", "checksum", "chain"].map(|column| {
        let other = "FROM journal WHERE performance_id = 'written before' AND sequence = 11";
        format!("{column} = (SELECT {column} {other})")
    });
    let which = "WHERE performance_id = 'a' AND sequence = 11";
    fixture.run(&format!("UPDATE journal SET {} {which}", columns.join(", "))).await;
    let store = open(&fixture.url).await.unwrap();
    assert_eq!(store.journal(&"a".into(), Sequence(0), 1).await.unwrap()[10].body, "ann", "it is sound");
    for after in [10, 20] {
        let what = fault(&*store, "a", after).await;
        assert!(what.contains("entries 21 to 30 in its journal that do not follow the row before"), "{what}");
    }
    // So is a row that strays into the journal of another performance.
    let what = fault(&*store, "written before", 0).await;
    assert!(what.contains("a damaged row in its journal, of the entries 1 to 10"), "{what}");
    store.close().await;
}

/// Rows of form 4 are written over when a name is erased, and the chain stays. That is no way to change a later one.
pub(crate) async fn no_row_is_passed_off_as_one_whose_names_were_erased(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let mut forged = writer.batch("a", 1, 1);
    forged.entries[0].body = "\u{4}ben".into();
    fixture.store.close().await;
    insert_row_of_format_4(&fixture.url, &forged.entries).await;
    fixture.run("UPDATE journal SET performance_id = 'forged'").await;
    let store = open(&fixture.url).await.unwrap();
    store.append(&writer.batch("a", 1, 1)).await.unwrap();
    store.close().await;
    let forged = |column| format!("(SELECT {column} FROM journal WHERE performance_id = 'forged')");
    let columns = format!("body = {}, rewritten = {}", forged("body"), forged("checksum"));
    fixture.run(&format!("UPDATE journal SET {columns} WHERE performance_id = 'a'")).await;
    let store = open(&fixture.url).await.unwrap();
    let what = fault(&*store, "a", 0).await;
    assert!(what.contains("a damaged row in its journal, of the entries 1 to 1"), "{what}");
    store.close().await;
}

pub(crate) async fn a_damaged_row_is_named(fixture: &Fixture) {
    const DAMAGES: [&str; 14] = [
        "sequence = 3",
        "epoch = epoch + 1",
        "at_ms = at_ms + 1",
        "kind = 'held'",
        "body = checksum",
        "entries = entries - 1",
        "entries = 0",
        "checksum = body",
        "checksum = NULL",
        "rewritten = checksum",
        "commit_number = commit_number + 1000000000",
        "commit_copy = commit_copy - 1",
        "chain = checksum",
        "chain = NULL",
    ];
    let writer = fixture.writer(5).await;
    for damage in DAMAGES {
        fixture.store.append(&writer.batch(damage, 1, 1)).await.unwrap();
        fixture.store.append(&writer.batch(damage, 2, 9)).await.unwrap();
    }
    fixture.store.close().await;
    for damage in DAMAGES {
        let name = damage.replace('\'', "''");
        let which = format!("WHERE performance_id = '{name}' AND sequence = 2");
        fixture.run(&format!("UPDATE journal SET {damage} {which}")).await;
    }
    let store = open(&fixture.url).await.unwrap();
    for (damage, after) in DAMAGES.into_iter().flat_map(|damage| [(damage, 0), (damage, 1)]) {
        let what = fault(&*store, damage, after).await;
        let is_chain = damage.starts_with("chain");
        let expected =
            if is_chain { "entries 2 to 9 in its journal that do not" } else { "a damaged row in its" };
        assert!(what.starts_with(&format!("{damage} has {expected}")), "{what}");
    }
    store.close().await;
}

/// Entries of one commit are much alike.
pub(crate) async fn a_row_has_what_differs_of_each_entry(fixture: &Fixture) {
    let mut batch = fixture.writer(5).await.batch("a", 1, 100);
    for (number, entry) in (0_u8..).zip(&mut batch.entries) {
        let rest = vec![b'-'; 60 + usize::from(number % 3)];
        entry.body =
            [&[Form::NEWEST.0, 1, 3, b'a', b'n', b'0' + number % 10, number][..], &rest].concat().into();
    }
    fixture.store.append(&batch).await.unwrap();
    assert_same(&journal(fixture, 0).await, &batch.entries);
    fixture.store.close().await;
    fixture.run("DELETE FROM journal WHERE length(body) > 1500").await;
    fixture.run("DELETE FROM journal_names WHERE length(names) > 500").await;
    for table in ["journal", "journal_names"] {
        assert_eq!(fixture.stored(table, "a").await, [1], "{table}");
    }
}

/// No later row tells of it. Its seats would be sold again.
pub(crate) async fn a_last_row_with_names_is_missed(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    fixture.store.append(&writer.batch("a", 1, 2)).await.unwrap();
    let mut last = writer.batch("a", 3, 3);
    last.entries[0].body = b"\x07\x01\x03annrest"[..].into();
    fixture.store.append(&last).await.unwrap();
    fixture.store.close().await;
    fixture.run("UPDATE journal SET performance_id = 'b' WHERE sequence = 3").await;
    let store = open(&fixture.url).await.unwrap();
    for after in [0, 2] {
        assert_eq!(fault(&*store, "a", after).await, "a has lost the end of its journal, from entry 3 on");
    }
    store.close().await;
}
