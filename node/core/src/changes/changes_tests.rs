use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{
    BuyerId, Draw, Entry, Event, Form, HoldId, OrderId, Receipt, RefundId, RefundReason, RequestId,
    RequestStamp, SeatIndex, Seats, Timestamp, encode_entry,
};
use earlybird_persistence as store;
use earlybird_persistence::testing::{execute_on_file, insert_old_entry};
use earlybird_persistence::{
    AppendBatch, Bucket, Epoch, Incarnation, JournalRow, MemberRow, NewNode, PEOPLE, PerformanceId, Store,
    UnixMillis,
};
use earlybird_proto::v1::Change;
use earlybird_proto::v1::change::Type;
use prost::Message as _;
use tempfile::TempDir;

use super::cursor::{Cursor, LastRow};
use super::page::ChangePage;
use super::reader::ChangeBatch;
use super::*;
use crate::runtime::real_machine::RealMachine;

/// Journals in a store of their own, which grow by what a test says.
struct Journals {
    store: Arc<dyn Store>,
    run: Incarnation,
    owned: (Bucket, Epoch),
    lengths: HashMap<&'static str, u64>,
    folder: TempDir,
}

impl Journals {
    async fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let url = format!("sqlite://{}", folder.path().join("store.db").display());
        let store = earlybird_persistence::open(&url).await.unwrap();
        let node = NewNode { id: "node-a".into(), address: "http://node-a:7000".into(), weight: 100 };
        let run = store.join(&node, Duration::from_secs(600)).await.unwrap();
        let claimed = store.claim_free(&node.id, run, &[Bucket::new(5).unwrap()]).await.unwrap();
        Self { store, run, owned: claimed[0], lengths: HashMap::new(), folder }
    }

    fn changes(&self) -> Arc<Changes> {
        let catalog = Arc::new(Catalog::new(self.store.clone(), RealMachine::shared()));
        Arc::new(Changes::new(self.store.clone(), catalog, RealMachine::shared()))
    }

    /// Commits an entry for each of these events in one go.
    async fn write(&mut self, performance: &'static str, events: impl IntoIterator<Item = Event>) {
        let length = self.lengths.entry(performance).or_default();
        let (bucket, epoch) = self.owned;
        let entries = events.into_iter().map(|event| {
            *length += 1;
            let entry = Entry {
                form: Form::NEWEST,
                sequence: earlybird_engine::Sequence(*length),
                at: Timestamp(1_000 + *length),
                request: Some(RequestStamp { id: RequestId([1; 16]), fingerprint: 0 }),
                by: "".into(),
                store_away_since: None,
                extension: None,
                events: [event].into_iter().collect(),
            };
            JournalRow {
                performance: performance.into(),
                bucket,
                epoch,
                sequence: store::Sequence(*length),
                at: UnixMillis(entry.at.0),
                body: encode_entry(&entry).into(),
            }
        });
        let batch = AppendBatch { writer: self.run, entries: entries.collect(), ..AppendBatch::default() };
        self.store.append(&batch).await.unwrap();
    }
}

fn held(hold: u64, buyer: &str, seats: &[u32]) -> Event {
    let seats: Seats = seats.iter().copied().map(SeatIndex).collect();
    let deadline = Timestamp(9_000);
    Event::Held { hold: HoldId(hold), buyer: buyer.into(), seats, deadline, together: None }
}

fn released(hold: u64) -> Event {
    Event::Released { hold: HoldId(hold) }
}

fn begun(order: u64, hold: u64) -> Event {
    let (order, hold, payment_key) = (OrderId(order), HoldId(hold), "key".into());
    Event::PaymentBegun { order, hold, amount_minor: 100, payment_key, coupon: None, charges: Box::default() }
}

fn paid(order: u64) -> Event {
    Event::PaymentConfirmed { order: OrderId(order), receipt: Receipt::default() }
}

fn declined(order: u64) -> Event {
    Event::PaymentDeclined { order: OrderId(order), reason: "no money".into(), freed: false }
}

fn refund_begun(refund: u64, order: u64, seat: u32) -> Event {
    Event::RefundBegun {
        refund: RefundId(refund),
        order: OrderId(order),
        seats: [SeatIndex(seat)].into_iter().collect(),
        amount_minor: 50,
        fee_minor: 0,
        reason: RefundReason::Buyer,
        note: "ill".into(),
    }
}

fn refunded(refund: u64, order: u64) -> Event {
    Event::Refunded { refund: RefundId(refund), order: OrderId(order) }
}

/// What a message tells, such as `a/1-0 HELD`, without the times in the ids.
fn tell(batch: &ChangeBatch) -> Vec<String> {
    let tell = |message: &bytes::Bytes| {
        let change = Change::decode(message.clone()).unwrap();
        let id = change.id.trim_start_matches("performances/").replace("/changes/", "/");
        let place: Vec<&str> = id.split('-').take(2).collect();
        format!("{} {}", place.join("-"), change.r#type().as_str_name())
    };
    batch.changes.iter().map(tell).collect()
}

/// All messages behind a cursor.
async fn read(changes: &Arc<Changes>, cursor: &str, filter: &ChangeFilter) -> Vec<ChangeBatch> {
    let mut reader = changes.read(cursor, filter.clone(), false).await.unwrap();
    let mut batches = Vec::new();
    while let Some(batch) = reader.next().await.unwrap() {
        batches.push(batch);
    }
    assert_eq!(reader.next().await.unwrap(), None);
    batches
}

fn tell_all(batches: &[ChangeBatch]) -> Vec<String> {
    batches.iter().flat_map(tell).collect()
}

#[tokio::test]
async fn a_reader_goes_on_where_it_was() {
    let mut journals = Journals::new().await;
    let (changes, all) = (journals.changes(), ChangeFilter::default());
    let nothing = read(&changes, "", &all).await;
    assert_eq!((nothing.len(), tell_all(&nothing)), (1, vec![]), "a cursor comes in any case");

    journals.write("b", [held(1, "ann", &[1]), released(1)]).await;
    journals.write("a", [held(1, "ben", &[1]), begun(1, 1)]).await;
    journals.write("b", [held(2, "ben", &[1])]).await;
    let past = ["a/1-0 HELD", "a/2-0 PAYING", "b/1-0 HELD", "b/2-0 RELEASED", "b/3-0 HELD"];
    let first = read(&changes, "", &all).await;
    assert_eq!(tell_all(&first), past);
    let since_nothing = tell_all(&read(&changes, &nothing[0].cursor, &all).await);
    assert_eq!(since_nothing, ["b/1-0 HELD", "b/2-0 RELEASED", "a/1-0 HELD", "a/2-0 PAYING", "b/3-0 HELD"]);

    let cursor = &first.last().unwrap().cursor;
    assert!(read(&changes, cursor, &all).await.is_empty());
    journals.write("b", [released(2)]).await;
    journals.write("a", [paid(1)]).await;
    // Another node, or this one after a restart.
    let next = read(&journals.changes(), cursor, &all).await;
    assert_eq!(tell_all(&next), ["b/4-0 RELEASED", "a/3-0 PAID"]);
    assert!(read(&changes, &next.last().unwrap().cursor, &all).await.is_empty());
}

#[tokio::test]
async fn a_reader_gets_what_it_asks_for() {
    let mut journals = Journals::new().await;
    for performance in ["a", "b", "c", "d"] {
        journals.write(performance, [held(1, "ann", &[1]), begun(1, 1), paid(1)]).await;
    }
    let changes = journals.changes();
    let some = ChangeFilter {
        types: vec![Type::Paid, Type::Released],
        performances: ["b", "d", "x"].map(PerformanceId::from).into(),
    };
    let found = read(&changes, "", &some).await;
    assert_eq!(tell_all(&found), ["b/3-0 PAID", "d/3-0 PAID"]);
    let cursor = &found.last().unwrap().cursor;
    for performance in ["a", "b", "d"] {
        journals.write(performance, [held(2, "ann", &[1]), released(2)]).await;
    }
    assert_eq!(tell_all(&read(&changes, cursor, &some).await), ["b/5-0 RELEASED", "d/5-0 RELEASED"]);
}

/// They have no performance, and come among the rows of those that there are.
#[tokio::test]
async fn a_reader_hears_of_members() {
    let mut journals = Journals::new().await;
    let (changes, all) = (journals.changes(), ChangeFilter::default());
    let nothing = read(&changes, "", &all).await.remove(0).cursor;
    let member = |id: &str| MemberRow { id: id.into(), grade: None, birth: None, updated_at: UnixMillis(1) };
    journals.write("a", [held(1, "ann", &[1])]).await;
    journals.store.put_members(&[member("ann"), member("ben")], "admin:kim").await.unwrap();
    journals.write("a", [released(1)]).await;
    let [seats, people] =
        [["a/1-0 HELD", "a/2-0 RELEASED"], ["people/1-0 MEMBER_CHANGED", "people/2-0 MEMBER_CHANGED"]];
    let past = read(&changes, "", &all).await;
    assert_eq!(tell_all(&past), [seats, people].concat());
    let in_order = [seats[0], people[0], people[1], seats[1]];
    assert_eq!(tell_all(&read(&changes, &nothing, &all).await), in_order);
    let of_a = ChangeFilter { performances: ["a".into()].into(), ..ChangeFilter::default() };
    for cursor in ["", &nothing] {
        assert_eq!(tell_all(&read(&changes, cursor, &of_a).await), seats);
    }

    journals.store.delete_member(&"ben".into(), "admin:kim").await.unwrap();
    let next = read(&changes, &past.last().unwrap().cursor, &all).await;
    assert_eq!(tell_all(&next), ["people/3-0 MEMBER_DELETED"]);
    assert!(read(&changes, &next[0].cursor, &all).await.is_empty());
    for (first, last, expected) in
        [((1, 0), (2, 0), vec![1, 2]), ((1, 1), (3, 0), vec![2, 3]), ((4, 0), (4, 0), vec![])]
    {
        let page = changes.read_page(&PEOPLE.into(), first, last, &ChangeFilter::default()).await.unwrap();
        let numbers: Vec<u64> = page.changes.iter().map(|((number, _), _)| *number).collect();
        assert_eq!((numbers, page.next), (expected, None));
    }
    let id = "people/changes/3-0";
    assert_eq!(parse_change_id(id).map(|(of, place)| change_id(&of, place)).as_deref(), Some(id));
}

/// What one commit has may be more than clients take in a message.
#[tokio::test]
async fn a_long_row_is_sent_in_parts() {
    const HOLDS: u64 = 8_000;
    let mut journals = Journals::new().await;
    journals.write("a", (1..=HOLDS).map(|hold| held(hold, "ann", &[1]))).await;
    let (changes, all) = (journals.changes(), ChangeFilter::default());
    let batches = read(&changes, "", &all).await;
    let told = tell_all(&batches);
    assert!(batches.len() > 2 && told.len() as u64 == HOLDS, "{} of {}", batches.len(), told.len());
    let mut count = 0;
    for batch in &batches {
        assert!(batch.changes.iter().map(bytes::Bytes::len).sum::<usize>() < 300_000);
        count += batch.changes.len();
        assert_eq!(tell_all(&read(&changes, &batch.cursor, &all).await), told[count..]);
    }
}

#[tokio::test]
async fn entries_that_cannot_be_read_are_told_as_damage() {
    let read = read_in_thread(&RealMachine::shared(), "reading", || -> u32 { panic!("as it should") }).await;
    assert!(matches!(read, Err(StoreError::Corrupt { .. })), "{read:?}");
}

#[tokio::test]
async fn all_who_follow_hear_everything_once() {
    let mut journals = Journals::new().await;
    journals.write("a", [held(1, "ann", &[1])]).await;
    let (changes, all) = (journals.changes(), ChangeFilter::default());
    let cursor = read(&changes, "", &all).await.pop().unwrap().cursor;
    let mut followers = Vec::new();
    for (cursor, begins_at) in [("", 0), ("now", 1), (cursor.as_str(), 1), ("now", 1)] {
        let mut reader = changes.read(cursor, all.clone(), true).await.unwrap();
        let follower = tokio::spawn(async move {
            let mut told: Vec<String> = Vec::new();
            while told.last().is_none_or(|last| last != "a/41-0 HELD") {
                told.extend(tell(&reader.next().await.unwrap().unwrap()));
            }
            told
        });
        followers.push((follower, begins_at));
    }
    for hold in 2..=41 {
        journals.write("a", [held(hold, "ann", &[1])]).await;
    }
    let expected: Vec<String> = (1..=41).map(|hold| format!("a/{hold}-0 HELD")).collect();
    for (follower, begins_at) in followers {
        let told = tokio::time::timeout(Duration::from_secs(60), follower).await.unwrap().unwrap();
        assert_eq!(told, expected[begins_at..]);
    }
}

#[tokio::test]
async fn who_follows_from_now_does_not_wait_for_those_who_are_behind() {
    let mut journals = Journals::new().await;
    journals.write("a", [held(1, "ann", &[1])]).await;
    let changes = journals.changes();
    // They read for ever.
    changes.catching_up.forget_permits(CATCHING_UP_MAX);
    let mut reader = changes.read("now", ChangeFilter::default(), true).await.unwrap();
    assert!(reader.next().await.unwrap().unwrap().changes.is_empty(), "it has a cursor first");
    for hold in 2..=3 {
        journals.write("a", [held(hold, "ann", &[1])]).await;
        let next = tokio::time::timeout(Duration::from_secs(20), reader.next()).await;
        assert_eq!(tell(&next.unwrap().unwrap().unwrap()), [format!("a/{hold}-0 HELD")]);
    }
}

#[tokio::test]
async fn a_cursor_that_is_not_of_these_journals_is_refused() {
    let (mut journals, mut others) = (Journals::new().await, Journals::new().await);
    journals.write("a", [held(1, "ann", &[1])]).await;
    others.write("a", [held(1, "ben", &[1])]).await;
    let (changes, all) = (journals.changes(), ChangeFilter::default());
    let cursor = read(&changes, "", &all).await.pop().unwrap().cursor;
    let refusal = async |changes: &Arc<Changes>, cursor: &str| {
        changes.read(cursor, ChangeFilter::default(), true).await.err().map(|error| error.to_string())
    };
    assert_eq!(refusal(&changes, &cursor).await, None);
    let lost = ChangesError::Lost.to_string();
    assert_eq!(refusal(&others.changes(), &cursor).await, Some(lost.clone()), "another has this place");
    assert_eq!(refusal(&Journals::new().await.changes(), &cursor).await, Some(lost.clone()));
    let now = changes.cursor_of_now().await.unwrap();
    assert_eq!(
        [refusal(&changes, &now).await, refusal(&others.changes(), &now).await],
        [None, Some(lost.clone())]
    );
    let of_nothing = Journals::new().await.changes().cursor_of_now().await.unwrap();
    assert_eq!(tell_all(&read(&changes, &of_nothing, &all).await), ["a/1-0 HELD"], "nothing is left out");
    journals.write("a", [released(1)]).await;
    let later = read(&changes, "", &all).await.remove(0).cursor;
    assert_eq!(refusal(&others.changes(), &later).await, Some(lost), "it is ahead");
    assert!(
        refusal(&changes, "yesterday")
            .await
            .is_some_and(|what| what.contains("not a valid change feed cursor"))
    );
}

/// A row of format 2 or 3 has no checksum. Its mark is made of its body, which changes when a name is erased in it.
#[tokio::test]
async fn a_cursor_at_a_row_of_an_old_form_outlives_an_erasure() {
    let mut journals = Journals::new().await;
    let (bucket, epoch) = journals.owned;
    let (performance, sequence) = (PerformanceId::from("a"), store::Sequence(1));
    let (at, body) = (UnixMillis(1), "written long ago".into());
    let row = JournalRow { performance: performance.clone(), bucket, epoch, sequence, at, body };
    let url = format!("sqlite://{}", journals.folder.path().join("store.db").display());
    journals.store.close().await;
    insert_old_entry(&url, &row, "").await;
    journals.store = earlybird_persistence::open(&url).await.unwrap();
    let before = journals.store.next_commit().await.unwrap();
    let row = journals.store.committed_rows(&CommitPlace::before(0), before).await.unwrap().remove(0);
    let mark = 0x0007_d6f4_141a_1e2a;
    assert_eq!(row.mark, Some(mark), "the beginning of its SHA-256");
    let is_taken = async |mark| {
        let last = Some(LastRow { place: row.place.clone(), mark, part: None });
        let cursor = Cursor { since: 1, reads_past: false, last }.write();
        journals.changes().read(&cursor, ChangeFilter::default(), false).await.is_ok()
    };
    assert!(is_taken(mark).await && !is_taken(mark + 1).await);
    let (buyer, alias, rows) = ("ann".into(), "x".into(), vec![(sequence, Some(vec!["anew".into()]))]);
    let erasure = store::Erasure { performance, owner: (bucket, epoch, journals.run), buyer, alias, rows };
    assert!(journals.store.erase_buyer(&erasure).await.unwrap() && is_taken(mark).await);
}

#[tokio::test]
async fn a_node_has_places_for_so_many_readers() {
    let journals = Journals::new().await;
    let changes = journals.changes();
    let read = async || changes.read("now", ChangeFilter::default(), true).await;
    let mut readers = Vec::new();
    for _ in 0..READERS_MAX {
        readers.push(read().await.unwrap());
    }
    assert!(matches!(read().await, Err(ChangesError::TooManyReaders)));
    assert!(changes.follow_for_node("now", ChangeFilter::default()).await.is_ok(), "webhooks go on");
    drop(readers.pop());
    assert!(read().await.is_ok());
}

#[tokio::test]
async fn a_payment_whose_order_cannot_be_read_is_incomplete() {
    let mut journals = Journals::new().await;
    journals.write("a", [held(1, "ann", &[1]), begun(1, 1), paid(1)]).await;
    let mut reader = journals.changes().read("", ChangeFilter::default(), false).await.unwrap();
    let mut incomplete = Vec::new();
    while let Some(batch) = reader.next().await.unwrap() {
        let changes = batch.changes.into_iter().map(|message| Change::decode(message).unwrap());
        incomplete.extend(changes.filter(|change| change.incomplete).map(|change| change.r#type()));
    }
    assert_eq!(incomplete, [Type::Paid]);
}

/// The webhooks of that performance wait, and no others.
#[tokio::test]
async fn the_node_reads_past_a_damaged_row() {
    let mut journals = Journals::new().await;
    for performance in ["a", "b"] {
        journals.write(performance, [held(1, "ann", &[1])]).await;
    }
    journals.store.close().await;
    let file = journals.folder.path().join("store.db");
    let damage = "UPDATE journal SET epoch = epoch + 1 WHERE performance_id = 'a'";
    execute_on_file(&file, damage).await.unwrap();
    journals.store = earlybird_persistence::open(&format!("sqlite://{}", file.display())).await.unwrap();
    let (changes, all) = (journals.changes(), ChangeFilter::default());
    let mut reader = changes.read("", all.clone(), true).await.unwrap();
    assert!(reader.next().await.unwrap().unwrap().changes.is_empty(), "it has a cursor first");
    assert!(matches!(reader.next().await, Err(ChangesError::Damaged(_))));

    let mut reader = changes.follow_for_node("", all).await.unwrap();
    let mut told = Vec::new();
    while told.len() < 2 {
        told.extend(tell(&reader.next().await.unwrap().unwrap()));
    }
    assert_eq!(told, ["a/1-0 TYPE_UNSPECIFIED", "b/1-0 HELD"]);
    assert!(changes.read_page(&"a".into(), (1, 0), (1, 0), &ChangeFilter::default()).await.is_err());
}

#[tokio::test]
async fn a_page_has_what_is_between_two_places() {
    let mut journals = Journals::new().await;
    journals.write("a", (1..=300).map(|hold| held(hold, "ann", &[1]))).await;
    journals.write("a", [released(300), Event::RequestsForgotten]).await;
    let changes = journals.changes();
    let read =
        async |first, last| changes.read_page(&"a".into(), first, last, &ChangeFilter::default()).await;
    let entries = |page: &ChangePage| page.changes.iter().map(|((entry, _), _)| *entry).collect::<Vec<_>>();

    let all: Vec<u64> = (1..=301).collect();
    let page = read((1, 0), (302, 0)).await.unwrap();
    assert_eq!((entries(&page), page.next), (all[..200].to_vec(), Some((201, 0))));
    let page = read((201, 0), (302, 0)).await.unwrap();
    assert_eq!((entries(&page), page.next), (all[200..].to_vec(), None));
    let page = read((301, 0), (301, 0)).await.unwrap();
    assert_eq!(page.changes[0].1.id, "performances/a/changes/301-0-1301");
    assert_eq!(parse_change_id(&page.changes[0].1.id), Some(("a".into(), (301, 0))));

    for (place, what) in [((301, 1), "no part of the entry"), ((302, 0), "nothing that is told")] {
        assert!(read(place, place).await.unwrap().changes.is_empty(), "{what}");
    }
    assert!(matches!(read((303, 0), (303, 0)).await, Err(ChangesError::Lost)));
}

/// The changes of a history in the journal of `a`, such as `1 HELD ann [1, 2]`.
async fn tell_history(
    changes: &Changes,
    subject: HistorySubject,
    after: Option<ChangePlace>,
    limit: usize,
) -> Vec<String> {
    let tell = |change: Change| {
        let entry = change.id.trim_start_matches("performances/a/changes/").split('-').next().unwrap();
        format!("{entry} {} {} {:?}", change.r#type().as_str_name(), change.buyer_id, change.seats)
    };
    changes.history(&"a".into(), subject, after, limit).await.unwrap().into_iter().map(tell).collect()
}

#[tokio::test]
async fn a_history_tells_of_its_subject_alone() {
    let mut journals = Journals::new().await;
    journals.write("a", [held(1, "ann", &[1, 2]), held(2, "ben", &[3]), begun(1, 1), declined(1)]).await;
    journals.write("a", [begun(2, 1), paid(2), begun(3, 2), refund_begun(1, 2, 1), refunded(1, 2)]).await;
    let seat = SeatIndex(1);
    let waiting = Event::WaitlistJoined { seat, buyer: "ben".into() };
    journals.write("a", [refund_begun(2, 2, 2), refunded(2, 2), held(3, "cid", &[1]), waiting]).await;
    journals.write("a", [Event::Blocked { seats: [seat].into_iter().collect() }]).await;
    journals.write("a", [Event::PerformanceCancelled]).await;

    let changes = journals.changes();
    let history = async |subject, after, limit| tell_history(&changes, subject, after, limit).await;
    let of_seat = [
        "1 HELD ann [1, 2]",
        "3 PAYING ann [1, 2]",
        "4 DECLINED ann [1, 2]",
        "5 PAYING ann [1, 2]",
        "6 PAID ann [1, 2]",
        "8 REFUNDING ann [1]",
        "9 REFUNDED ann [1]",
        "12 HELD cid [1]",
        "13 WAITING ben [1]",
        "14 BLOCKED  [1]",
        "15 CANCELLED  []",
    ];
    assert_eq!(history(HistorySubject::Seat(seat), None, 100).await, of_seat);
    assert_eq!(history(HistorySubject::Seat(seat), None, 4).await, of_seat[..4]);
    assert_eq!(history(HistorySubject::Seat(seat), Some((5, 0)), 3).await, of_seat[4..7]);
    let of_order = [
        "1 HELD ann [1, 2]",
        "5 PAYING ann [1, 2]",
        "6 PAID ann [1, 2]",
        "8 REFUNDING ann [1]",
        "9 REFUNDED ann [1]",
        "10 REFUNDING ann [2]",
        "11 REFUNDED ann [2]",
        "15 CANCELLED  []",
    ];
    assert_eq!(history(HistorySubject::Order(OrderId(2), HoldId(1)), None, 100).await, of_order);
    let of_ben = ["2 HELD ben [3]", "7 PAYING ben [3]", "13 WAITING ben [1]", "15 CANCELLED  []"];
    assert_eq!(history(HistorySubject::Buyer(BuyerId::from("ben")), None, 100).await, of_ben);
    assert_eq!(history(HistorySubject::Buyer("dan".into()), None, 100).await, ["15 CANCELLED  []"]);
}

#[tokio::test]
async fn seat_that_returns_to_its_seller_is_not_freed_with_its_rest() {
    let mut journals = Journals::new().await;
    let seats = [SeatIndex(1), SeatIndex(2)].into_iter().collect();
    let rested = Event::Rested { hold: HoldId(1), seats, deadline: Timestamp(9_000) };
    let listing = earlybird_engine::Listing { order: 1, seats: vec![2], payouts_minor: Vec::new() };
    journals
        .write("a", [rested, Event::ListingEnded(listing.into()), Event::RestEnded { hold: HoldId(1) }])
        .await;

    let changes = journals.changes();
    let history = async |seat| tell_history(&changes, HistorySubject::Seat(SeatIndex(seat)), None, 100).await;
    assert_eq!(history(1).await, ["1 RESTING  [1, 2]", "3 FREED  [1]"]);
    assert_eq!(history(2).await, ["1 RESTING  [1, 2]", "2 LISTING_ENDED  [2]"]);
}

/// Nobody has them, and nobody is told until when. Ben is drawn for a seat that he does not wait for.
#[tokio::test]
async fn seats_that_rest_are_free_only_afterwards() {
    let mut journals = Journals::new().await;
    let (seat, waited_for, deadline) = (SeatIndex(1), SeatIndex(2), Timestamp(9_000));
    let rested = Event::Rested { hold: HoldId(2), seats: [seat].into_iter().collect(), deadline };
    let waiting = Event::WaitlistJoined { seat: waited_for, buyer: "ben".into() };
    let rest_ended = Event::RestEnded { hold: HoldId(2) };
    let draw = Some(Draw { waited_for, waiters: 1 });
    let offered = Event::Offered { hold: HoldId(3), buyer: "ben".into(), seat, deadline, draw };
    journals.write("a", [held(1, "ann", &[1]), released(1), rested, waiting, rest_ended, offered]).await;

    let changes = journals.changes();
    let told = changes.history(&"a".into(), HistorySubject::Seat(seat), None, 100).await.unwrap();
    assert_eq!(told[2].expire_time, None, "nobody is to stand ready");
    assert_eq!(told[4].waited_for, Some(2));
    let of_seat =
        ["1 HELD ann [1]", "2 RELEASED ann [1]", "3 RESTING  [1]", "5 FREED  [1]", "6 OFFERED ben [1]"];
    assert_eq!(tell_history(&changes, HistorySubject::Seat(seat), None, 100).await, of_seat);
    for subject in [HistorySubject::Seat(waited_for), HistorySubject::Buyer("ben".into())] {
        let told = tell_history(&changes, subject, None, 100).await;
        assert_eq!(told, ["4 WAITING ben [2]", "6 OFFERED ben [1]"]);
    }
}
