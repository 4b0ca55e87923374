//! The order of commits, in which others follow the journals.

use std::collections::HashMap;

use earlybird_persistence::CouponStep::{Bind, Redeem};
use earlybird_persistence::{
    AppendBatch, CommitPlace, CommittedRow, CouponChange, HoldId, HoldToken, MemberRow, OrderId, PEOPLE,
    Sequence, Store, UnixMillis, new_alias, open,
};

use crate::coupons::{NOW, coupon};
use crate::support::{Fixture, eventually};

/// Where a row is: its performance and its first entry.
type Found = (String, u64);

fn places(rows: &[CommittedRow]) -> Vec<Found> {
    rows.iter().map(|row| (row.place.performance.to_string(), row.place.first.0)).collect()
}

fn expected(places: &[(&str, u64)]) -> Vec<Found> {
    places.iter().map(|(performance, first)| ((*performance).to_owned(), *first)).collect()
}

async fn behind(store: &dyn Store, after: &CommitPlace) -> Vec<CommittedRow> {
    let before = store.next_commit().await.unwrap();
    let mut rows = Vec::new();
    loop {
        let last = rows.last().map_or(after, |row: &CommittedRow| &row.place);
        let page = store.committed_rows(last, before).await.unwrap();
        if page.is_empty() {
            return rows;
        }
        rows.extend(page);
    }
}

/// All rows, once there are so many: tests beside this one use the same server, and their transactions delay what comes after them.
async fn all_rows(store: &dyn Store, count: usize) -> Vec<CommittedRow> {
    eventually(async || behind(store, &CommitPlace::before(0)).await.len() >= count).await;
    behind(store, &CommitPlace::before(0)).await
}

pub(crate) async fn rows_are_read_in_the_order_of_their_commits(fixture: &Fixture) {
    let (store, writer) = (&*fixture.store, fixture.writer(5).await);
    let mut both = writer.batch("b", 1, 3);
    both.entries.extend(writer.batch("a", 1, 2).entries);
    store.append(&both).await.unwrap();
    store.append(&writer.batch("c", 1, 1)).await.unwrap();
    store.append(&writer.batch("a", 3, 3)).await.unwrap();

    let rows = all_rows(store, 4).await;
    assert_eq!(places(&rows), expected(&[("a", 1), ("b", 1), ("c", 1), ("a", 3)]));
    assert!(rows.is_sorted_by(|row, next| row.place < next.place), "{rows:?}");
    let entries = rows[1].entries.as_ref().unwrap();
    assert!(entries.iter().map(|entry| &entry.body).eq(["b/1", "b/2", "b/3"]));
    for (read, row) in rows.iter().enumerate() {
        assert_eq!(behind(store, &row.place).await, rows[read + 1..]);
        assert_eq!(store.committed_row(&row.place).await.unwrap().as_ref(), Some(row));
        let earlier = store.committed_rows(&CommitPlace::before(0), row.place.commit).await.unwrap();
        assert_eq!(earlier.len(), [0, 0, 2, 3][read]);
    }
    let marks: Vec<Option<u64>> = rows.iter().map(|row| row.mark).collect();
    assert!(marks.iter().all(|mark| marks.iter().filter(|other| *other == mark).count() == 1), "{marks:?}");
}

/// Who begins reads what there is journal by journal, and then what was committed since.
pub(crate) async fn the_past_is_read_by_performance(fixture: &Fixture) {
    let (store, writer) = (&*fixture.store, fixture.writer(5).await);
    store.append(&writer.batch("b", 1, 3)).await.unwrap();
    store.append(&writer.batch("a", 1, 2)).await.unwrap();
    store.append(&writer.batch("b", 4, 4)).await.unwrap();
    let since = all_rows(store, 3).await[2].place.commit + 1;
    store.append(&writer.batch("b", 5, 5)).await.unwrap();
    store.append(&writer.batch("a", 3, 3)).await.unwrap();

    let past = async |performance: &str, entry| {
        places(&store.past_rows((&performance.into(), Sequence(entry)), since).await.unwrap())
    };
    assert_eq!(past("", 0).await, expected(&[("a", 1), ("b", 1), ("b", 4)]));
    assert_eq!(past("a", 1).await, expected(&[("b", 1), ("b", 4)]));
    assert_eq!(past("b", 1).await, expected(&[("b", 4)]));
    assert_eq!(past("b", 4).await, []);
    all_rows(store, 5).await;
    assert_eq!(places(&behind(store, &CommitPlace::before(since)).await), expected(&[("b", 5), ("a", 3)]));
}

pub(crate) async fn a_page_of_long_rows_is_short(fixture: &Fixture) {
    let (store, writer) = (&*fixture.store, fixture.writer(5).await);
    for entry in 1..=4 {
        let mut batch = writer.batch("a", entry, entry);
        batch.entries[0].body = vec![7; 200_000].into();
        store.append(&batch).await.unwrap();
    }
    let rows = all_rows(store, 4).await;
    let before = store.next_commit().await.unwrap();
    let page = async |after: &CommitPlace| places(&store.committed_rows(after, before).await.unwrap());
    assert_eq!(page(&CommitPlace::before(0)).await, expected(&[("a", 1), ("a", 2)]));
    assert_eq!(page(&rows[1].place).await, expected(&[("a", 3), ("a", 4)]));
    let past = store.past_rows((&"a".into(), Sequence(1)), u64::MAX).await.unwrap();
    assert_eq!(places(&past), expected(&[("a", 2), ("a", 3)]));
}

pub(crate) async fn rows_of_old_forms_have_their_place(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    fixture.store.close().await;
    fixture.insert_old_entries(&[writer.entry("a", 1), writer.entry("b", 1), writer.entry("a", 2)]).await;
    let store = open(&fixture.url).await.unwrap();
    store.append(&writer.batch("b", 2, 2)).await.unwrap();
    let rows = all_rows(&*store, 4).await;
    assert_eq!(places(&rows), expected(&[("a", 1), ("b", 1), ("a", 2), ("b", 2)]));
    store.close().await;
}

/// The numbers of commits that a failover has lost are given again: who went on from there would miss what has them now.
pub(crate) async fn nothing_comes_after_a_row_that_is_gone(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    fixture.store.append(&writer.batch("a", 1, 1)).await.unwrap();
    fixture.store.append(&writer.batch("b", 1, 1)).await.unwrap();
    let rows = all_rows(&*fixture.store, 2).await;
    fixture.store.close().await;
    fixture.run("DELETE FROM journal WHERE performance_id = 'a'").await;
    let store = open(&fixture.url).await.unwrap();
    assert_eq!(behind(&*store, &rows[0].place).await, []);
    assert_eq!(store.committed_row(&rows[0].place).await.unwrap(), None);
    assert_eq!(behind(&*store, &CommitPlace::before(0)).await, rows[1..]);
    let elsewhere = CommitPlace { commit: rows[1].place.commit + 1, ..rows[1].place.clone() };
    assert_eq!(store.committed_row(&elsewhere).await.unwrap(), None);
    store.close().await;
}

pub(crate) async fn a_damaged_row_keeps_no_other_from_being_read(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    for performance in ["a", "b", "c"] {
        fixture.store.append(&writer.batch(performance, 1, 2)).await.unwrap();
    }
    all_rows(&*fixture.store, 3).await;
    fixture.store.close().await;
    fixture.run("UPDATE journal SET at_ms = at_ms + 1 WHERE performance_id = 'b'").await;
    let store = open(&fixture.url).await.unwrap();
    for rows in [
        behind(&*store, &CommitPlace::before(0)).await,
        store.past_rows((&"".into(), Sequence::NONE), u64::MAX).await.unwrap(),
    ] {
        let [a, b, c] = &rows[..] else { panic!("{rows:?}") };
        assert!(a.entries.is_ok() && c.entries.is_ok(), "{rows:?}");
        let what = b.entries.as_ref().unwrap_err();
        assert!(what.contains("b has a damaged row in its journal, of the entries 1 to 2"), "{what}");
    }
    store.close().await;
}

/// Some commits take longer than others, and are seen after those that began later.
pub(crate) async fn no_commit_is_missed_by_who_follows(fixture: &Fixture) {
    const ENTRIES: u64 = 40;
    let mut writers = Vec::new();
    let writer = fixture.writer(5).await;
    for number in 0..6 {
        let store = fixture.store.clone();
        writers.push(tokio::spawn(async move {
            let performance = format!("p{number}");
            for entry in 1..=ENTRIES {
                store.append(&writer.batch(&performance, entry, entry)).await.unwrap();
            }
        }));
    }
    let (mut last, mut after) = (HashMap::new(), CommitPlace::before(0));
    eventually(async || {
        let rows = behind(&*fixture.store, &after).await;
        for row in rows {
            let before = last.insert(row.place.performance.clone(), row.place.first.0).unwrap_or(0);
            assert_eq!(row.place.first.0, before + 1, "{row:?}");
            after = row.place;
        }
        last.values().sum::<u64>() == 6 * ENTRIES
    })
    .await;
    for writer in writers {
        writer.await.unwrap();
    }
}

/// They have no journal, and come among the rows of those that there are.
pub(crate) async fn members_and_coupons_are_told_of(fixture: &Fixture) {
    let (store, writer) = (&*fixture.store, fixture.writer(5).await);
    let ann = MemberRow { id: "ann".into(), grade: None, birth: None, updated_at: UnixMillis(1) };
    store.put_members(std::slice::from_ref(&ann), "admin:kim").await.unwrap();
    store.append(&writer.batch("a", 1, 1)).await.unwrap();
    let id = coupon(fixture, "ann", false).await.id;
    let (performance, hold) = ("a".into(), HoldId(1));
    let token = HoldToken { performance, hold };
    store.reserve_coupon(id, &"ann".into(), &token, NOW).await.unwrap().unwrap();
    let change = |step| {
        let (performance, order) = (token.performance.clone(), OrderId(1));
        CouponChange { performance, order, hold, coupon: id, step }
    };
    let coupon_changes = vec![change(Bind), change(Redeem)];
    store.append(&AppendBatch { coupon_changes, ..writer.batch("a", 2, 2) }).await.unwrap();
    store.put_members(&[ann], "admin:nobody").await.unwrap();
    store.delete_member(&"ann".into(), "admin:ann").await.unwrap();

    let rows = all_rows(store, 6).await;
    let tell = |row: &CommittedRow| match &row.person {
        Some(person) => {
            format!("{} {} {:?}", person.kind, person.member, person.coupon.map(|coupon| coupon.0))
        }
        None => format!("{} {}", row.place.performance, row.place.first),
    };
    let used = format!("COUPON_USED ann Some({id})");
    let issued = format!("COUPON_ISSUED ann Some({id})");
    let told: Vec<String> = rows.iter().map(tell).collect();
    assert_eq!(told, ["MEMBER_CHANGED ann None", "a 1", &issued, "a 2", &used, "MEMBER_DELETED ann None"]);
    let causes: Vec<&str> = rows.iter().filter_map(|row| Some(&*row.person.as_ref()?.by)).collect();
    assert_eq!(causes, ["admin:kim", "bff:web", "", "admin:ann"]);
    for (read, row) in rows.iter().enumerate() {
        assert_eq!(behind(store, &row.place).await, rows[read + 1..]);
        assert_eq!(store.committed_row(&row.place).await.unwrap().as_ref(), Some(row));
    }
    let past = async |performance: &str, entry| {
        places(&store.past_rows((&performance.into(), Sequence(entry)), u64::MAX).await.unwrap())
    };
    assert_eq!(past("", 0).await, expected(&[("a", 1), ("a", 2)]));
    let people = past("a", 2).await;
    assert_eq!((people.len(), past(PEOPLE, people[1].1).await), (4, people[2..].to_vec()));

    // Whoever stands behind a row goes on, also if the name in it was erased.
    let alias = new_alias(uuid::Uuid::new_v4());
    store.erase_person(&"ann".into(), &alias, &"job".into()).await.unwrap();
    for row in rows.iter().filter(|row| row.person.is_some()) {
        let found = store.committed_row(&row.place).await.unwrap().unwrap();
        let person = found.person.unwrap();
        assert_eq!((found.mark, person.member), (row.mark, alias.clone()));
        assert_ne!(&*person.by, "admin:ann");
    }
}

/// Such a row is not where readers expect it. They hear of that at the next row of its journal, or at the row itself.
pub(crate) async fn a_damaged_number_of_a_commit_is_named(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    for (performance, sequence) in ["early", "late"].into_iter().flat_map(|name| [(name, 1), (name, 2)]) {
        fixture.store.append(&writer.batch(performance, sequence, sequence)).await.unwrap();
    }
    fixture.store.close().await;
    for (performance, sequence, number) in [("early", 2, 1), ("late", 1, -1)] {
        let which = format!("performance_id = '{performance}' AND sequence = {sequence}");
        fixture.run(&format!("UPDATE journal SET commit_number = {number} WHERE {which}")).await;
    }
    let store = open(&fixture.url).await.unwrap();
    let rows = all_rows(&*store, 3).await;
    let mut faults: Vec<&str> =
        rows.iter().filter_map(|row| row.entries.as_ref().err()).map(|what| &**what).collect();
    faults.sort_unstable();
    let late = "late has entries 2 to 2 in its journal that do not follow the row before: one is missing, or was changed";
    assert_eq!(faults, ["early has a damaged row in its journal, of the entries 2 to 2", late]);
    store.close().await;
}

pub(crate) async fn nobody_waits_for_a_damaged_number(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    fixture.store.append(&writer.batch("a", 1, 1)).await.unwrap();
    fixture.store.close().await;
    fixture.run(&format!("UPDATE journal SET commit_number = {}", i64::MAX)).await;
    let store = open(&fixture.url).await.unwrap();
    store.append(&writer.batch("b", 1, 1)).await.unwrap();
    let behind = store.behind_last_commit().await.unwrap();
    eventually(async || store.next_commit().await.unwrap() >= behind).await;
    assert_eq!(places(&all_rows(&*store, 1).await), expected(&[("b", 1)]));
    store.close().await;
}

pub(crate) async fn a_damaged_row_of_the_outbox_is_named(fixture: &Fixture) {
    const DAMAGES: [&str; 13] = [
        "commit_number = 9223372036854775807",
        "at_ms = at_ms + 1",
        "kind = 'MEMBER_CHANGEE'",
        "member_id = 'anm'",
        "coupon_id = 1",
        "expires_at_ms = 1",
        "caused_by = 'admin:kin'",
        "commit_copy = commit_copy + 1",
        "member_copy = 'anm'",
        "cause_copy = 'admin:kin'",
        "rest_copy = '1' || rest_copy",
        "commit_number = 1",
        "commit_number = -1",
    ];
    let add_member = async |store: &dyn Store, number: usize| {
        let id = format!("ann-{number}").into();
        let member = MemberRow { id, grade: None, birth: None, updated_at: UnixMillis(1) };
        store.put_members(&[member], "admin:kim").await.unwrap();
    };
    for number in 0..DAMAGES.len() {
        add_member(&*fixture.store, number).await;
    }
    fixture.store.close().await;
    for (number, damage) in DAMAGES.iter().enumerate() {
        fixture.run(&format!("UPDATE outbox SET {damage} WHERE member_id = 'ann-{number}'")).await;
    }
    let store = open(&fixture.url).await.unwrap();
    add_member(&*store, DAMAGES.len()).await;
    store.erase_person(&"ann-6".into(), &new_alias(uuid::Uuid::new_v4()), &"job".into()).await.unwrap();
    let behind = store.behind_last_commit().await.unwrap();
    eventually(async || store.next_commit().await.unwrap() >= behind).await;

    let rows = store.past_rows((&PEOPLE.into(), Sequence::NONE), behind).await.unwrap();
    let (damaged, sound) = rows.split_at(DAMAGES.len());
    assert!(sound.len() == 2 && sound.iter().all(|row| row.person.is_some()), "{sound:?}");
    for (row, damage) in damaged.iter().zip(DAMAGES) {
        let what = format!(
            "the outbox of members and coupons has a damaged row, with the number {}",
            row.place.first
        );
        assert_eq!((&row.entries, &row.person), (&Err(what.into()), &None), "{damage}");
    }
    store.close().await;
}

#[tokio::test]
async fn poll_at_the_end_of_the_feed_does_not_scan_the_journal_on_sqlite() {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicU64, Ordering};

    use sqlx::Connection as _;

    const COMMITS: u64 = 300;
    let fixture = Fixture::sqlite().await.unwrap();
    let writer = fixture.writer(1023).await;
    for sequence in 1..=COMMITS {
        fixture.store.append(&writer.batch("a", sequence, sequence)).await.unwrap();
    }
    let next = fixture.store.next_commit().await.unwrap() as i64;
    fixture.store.close().await;

    let mut database = sqlx::SqliteConnection::connect(&fixture.url).await.unwrap();
    let steps = Arc::new(AtomicU64::new(0));
    let counted = Arc::clone(&steps);
    sqlx::query("SELECT 1 FROM journal LIMIT 1").execute(&mut database).await.unwrap();
    database.lock_handle().await.unwrap().set_progress_handler(1, move || {
        counted.fetch_add(1, Ordering::Relaxed);
        true
    });
    let poll = sqlx::query(include_str!("../../sql/shared/committed_rows.sql"));
    assert!(
        poll.bind(next).bind("").bind(0).bind(next + 1).fetch_all(&mut database).await.unwrap().is_empty()
    );
    assert!(steps.load(Ordering::Relaxed) < COMMITS, "{steps:?}");
}
