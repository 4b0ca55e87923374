//! Golden files of each released format version: a SQLite store that a release wrote, and the meaning of its records.
//!
//! Postcard stores no field names, so two fields of one type can change places and still decode and encode to the same bytes. The
//! meaning, as JSON with field names, shows such a change.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use earlybird_core::catalog::{Catalog, PerformanceInfo, Venue, VenueBytes as _};
use earlybird_core::runtime::real_machine::RealMachine;
use earlybird_engine::{
    Entry, Event, State, decode_entry, decode_snapshot, encode_entry, encode_snapshot, evolve,
};
use earlybird_persistence::testing::execute_on_file;
use earlybird_persistence::{
    AppendBatch, CommitPlace, CommittedRow, Form, JournalRow, NewNode, NodeId, PAGE_ROWS_MAX, PerformanceRow,
    Sequence, Store,
};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{find_differences, recorded, unpack};

/// Each format version, its store, and how many kinds of events the store has.
const FORMATS: [(u8, &str, usize); 9] = [
    (2, "557500f/sqlite/store.db.gz", 19),
    (3, "formats/3.db.gz", 19),
    (4, "formats/4.db.gz", 26),
    (5, "formats/5.db.gz", 26),
    (6, "formats/6.db.gz", 26),
    (7, "formats/7.db.gz", 26),
    (8, "7bf3f11/sqlite/store.db.gz", 28),
    (9, "03a1bfe4/sqlite/store.db.gz", 38),
    (10, "5f07d615/sqlite/store.db.gz", 54),
];

/// Decoded records by a name such as `entry gala 12`.
type Meaning = BTreeMap<String, Value>;

async fn open_copy(golden: &str, file: &Path) -> Arc<dyn Store> {
    std::fs::write(file, unpack(golden)).expect("a copy");
    open_file(file).await
}

async fn open_file(file: &Path) -> Arc<dyn Store> {
    earlybird_persistence::open(&format!("sqlite://{}", file.display())).await.expect("the store opens")
}

#[tokio::test]
async fn records_keep_their_bytes_and_their_meaning() {
    for (form, golden, kinds_expected) in FORMATS {
        let folder = TempDir::new().expect("a folder");
        let store = open_copy(golden, &folder.path().join("store.db")).await;
        let (mut meaning, mut kinds) = (Meaning::new(), BTreeSet::new());
        for row in store.list_performances(None, PAGE_ROWS_MAX).await.expect("performances") {
            let info = read_terms(&store, &row, form, &mut meaning).await;
            let entries = read_entries(&*store, &info, form, &mut meaning).await;
            replay_to_snapshot(&*store, &info, &entries, &mut meaning).await;
            kinds.extend(entries.iter().flat_map(|entry| &entry.events).map(Event::kind));
        }
        assert_eq!(kinds.len(), kinds_expected, "format {form} has {kinds:?}");
        assert!(meaning.contains_key("snapshot gala"), "format {form} has a snapshot");
        assert_same_meaning(form, &meaning);
    }
}

/// Reads the venue of a performance, the terms that it was created with, and their changes.
async fn read_terms(
    store: &Arc<dyn Store>,
    row: &PerformanceRow,
    form: u8,
    meaning: &mut Meaning,
) -> PerformanceInfo {
    let id = &row.id;
    let stored = store.venue(&row.venue).await.expect("a readable venue").expect("the venue");
    let venue = Venue::decode(&stored.body, &stored.areas).expect("the venue decodes");
    assert_eq!(venue.encode().expect("bytes"), stored.body);
    if !stored.areas.is_empty() {
        assert_eq!(venue.encode_areas().expect("bytes"), stored.areas);
    }
    meaning.insert(
        format!("venue {}", row.venue),
        json!({"venue": venue, "areas": venue.areas, "extension": venue.extension}),
    );

    let info = PerformanceInfo::from_row(row, &venue).expect("the performance decodes");
    let mut spec = info.spec.clone();
    if form == 2 {
        // The first release stored no end of refunds where none was named. Decoding puts the start of the performance there.
        assert_eq!(spec.settings.refunds.closes_at.take(), spec.start_time);
    }
    assert_eq!(spec.encode().expect("bytes"), row.body, "format {form}, performance {id}");
    let mut described = json!(info.spec);
    described["extension"] = json!({"terms": info.spec.settings.extension, "hints": info.spec.hints});
    meaning.insert(format!("performance {id}"), described);

    let rows = store.performance_changes(id, id).await.expect("rows of changes");
    let decoded =
        Catalog::new(store.clone(), RealMachine::shared()).changes(id, id).await.expect("the changes decode");
    for (row, (_, changes)) in rows.iter().zip(decoded) {
        assert_eq!(changes.encode().expect("bytes"), row.body, "changes of {id}");
        meaning.insert(format!("changes {id}"), json!(changes));
    }
    info
}

async fn read_entries(
    store: &dyn Store,
    info: &PerformanceInfo,
    form: u8,
    meaning: &mut Meaning,
) -> Vec<Entry> {
    let mut entries = Vec::new();
    for record in store.journal(&info.id, Sequence::NONE, PAGE_ROWS_MAX).await.expect("the rows decode") {
        let name = format!("entry {} {:04}", info.id, record.sequence.0);
        let entry =
            decode_entry(&record.body).unwrap_or_else(|error| panic!("format {form}, {name}: {error}"));
        assert_eq!(
            (entry.form.number(), entry.sequence.0, entry.at.0),
            (form, record.sequence.0, record.at.0)
        );
        assert_eq!(encode_entry(&entry), record.body, "format {form}, {name}");
        // A thousand entries of two kinds exist only to be forgotten.
        if !(3..=1_002).contains(&entry.sequence.0) || info.id.as_str() != "busy" {
            meaning.insert(name, describe_entry(&entry));
        }
        entries.push(entry);
    }
    entries
}

fn describe_entry(entry: &Entry) -> Value {
    // The serialized form of an event leaves out its buyer.
    let buyers = entry.events.iter().filter_map(|event| match event {
        Event::Held { buyer, .. }
        | Event::Offered { buyer, .. }
        | Event::WaitlistJoined { buyer, .. }
        | Event::GroupJoined { buyer, .. }
        | Event::GroupLeft { buyer, .. }
        | Event::GroupOffered { buyer, .. }
        | Event::TransferAccepted { buyer, .. }
        | Event::TransferReturned { buyer, .. }
        | Event::Admitted { buyer, .. }
        | Event::WaitlistLeft { buyer, .. } => Some(buyer),
        _ => None,
    });
    let terms_extensions = entry.events.iter().filter_map(|event| match event {
        Event::TermsChanged { terms } => Some(&terms.settings.extension),
        _ => None,
    });
    json!({
        "at": entry.at,
        "request": entry.request,
        "by": entry.by,
        "store_away_since": entry.store_away_since,
        "buyers": buyers.collect::<Vec<_>>(),
        "events": entry.events[..],
        "extension": entry.extension,
        "terms_extensions": terms_extensions.collect::<Vec<_>>(),
    })
}

async fn replay_to_snapshot(
    store: &dyn Store,
    info: &PerformanceInfo,
    entries: &[Entry],
    meaning: &mut Meaning,
) {
    let Some(row) = store.latest_snapshot(&info.id).await.expect("a readable snapshot") else { return };
    let snapshot = decode_snapshot(&row.body).expect("the snapshot decodes");
    let name = format!("snapshot {}", info.id);
    assert_eq!(encode_snapshot(&snapshot), row.body, "{name}");

    let mut state = State::new(Arc::clone(&info.layout), Arc::clone(&info.settings));
    for entry in entries.iter().take_while(|entry| entry.sequence <= snapshot.sequence()) {
        evolve(&mut state, entry, &mut Vec::new());
    }
    assert_eq!(encode_snapshot(&state.snapshot()), row.body, "the replay gives the {name}");
    meaning.insert(name, json!(snapshot));
}

/// The file has one record per line. `PIN_MEANING=1` writes it for a format that has none yet.
fn assert_same_meaning(form: u8, today: &Meaning) {
    let file = recorded(&format!("formats/{form}.jsonl"));
    if !file.exists() && std::env::var_os("PIN_MEANING").is_some() {
        let lines: Vec<String> = today.iter().map(|record| format!("{}\n", json!(record))).collect();
        std::fs::write(&file, lines.concat()).expect("a new file");
    }
    let pinned = std::fs::read_to_string(&file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    let pinned = pinned.lines().map(|line| serde_json::from_str(line).expect("a name and a record"));
    let pinned: Meaning = pinned.collect();
    assert!(pinned.keys().eq(today.keys()), "format {form} has other records than those pinned");
    let differences = find_differences(&json!(pinned), &json!(today), "");
    assert!(differences.is_empty(), "format {form}: {differences:#?}");
}

/// During an upgrade a node writes an older format, and the older release must be able to read those rows.
#[tokio::test]
async fn journal_rows_are_written_as_the_release_wrote_them() {
    for (form, golden, _) in FORMATS {
        let folder = TempDir::new().expect("a folder");
        let (released_file, today_file) = (folder.path().join("released.db"), folder.path().join("today.db"));
        let (released, today) = (open_copy(golden, &released_file).await, open_file(&today_file).await);
        copy_journals(&*released, &*today, Form(form)).await;
        released.close().await;
        today.close().await;
        // The checksum is left out, because the salts of names in it are random.
        let rows = "SELECT performance_id, sequence, at_ms, kind, entries, body FROM";
        let comparison = format!(
            "ATTACH '{}' AS released;
             CREATE TEMP TABLE comparison (rows_that_differ INTEGER CHECK (rows_that_differ = 0));
             INSERT INTO comparison SELECT count(*) FROM ({rows} released.journal EXCEPT {rows} main.journal);",
            released_file.display()
        );
        execute_on_file(&today_file, &comparison)
            .await
            .unwrap_or_else(|error| panic!("format {form}: {error}"));
    }
}

/// Appends all entries again, in the same groups.
async fn copy_journals(from: &dyn Store, to: &dyn Store, form: Form) {
    let node =
        NewNode { id: NodeId::new("copier"), address: "http://127.0.0.1".into(), weight: 1, form_max: form };
    let writer = to.join(&node, Duration::from_secs(600)).await.expect("the node joins");
    to.begin_form(form).await.expect("the format begins");
    let performances = from.list_performances(None, PAGE_ROWS_MAX).await.expect("performances");
    let bucket_of: BTreeMap<_, _> = performances.into_iter().map(|row| (row.id, row.bucket)).collect();
    let buckets = Vec::from_iter(BTreeSet::from_iter(bucket_of.values().copied()));
    let epochs = BTreeMap::from_iter(to.claim_free(&node.id, writer, &buckets).await.expect("buckets"));

    let end = from.next_commit().await.expect("the end of the commits");
    let mut last = CommitPlace::before(0);
    loop {
        let rows = from.past_rows((&last.performance, last.first), end).await.expect("rows");
        let Some(last_row) = rows.last() else { return };
        last = last_row.place.clone();
        for CommittedRow { place, entries, .. } in rows {
            // Rows about members and coupons belong to no performance.
            let Some(&bucket) = bucket_of.get(&place.performance) else { continue };
            let entries = entries.expect("a sound row").into_iter().map(|record| JournalRow {
                performance: place.performance.clone(),
                bucket,
                epoch: epochs[&bucket],
                sequence: record.sequence,
                at: record.at,
                kind: decode_entry(&record.body).expect("an entry").events[0].kind().into(),
                form,
                body: record.body,
            });
            let batch = AppendBatch { writer, entries: entries.collect(), ..AppendBatch::default() };
            to.append(&batch).await.expect("the row is written");
        }
    }
}
