//! Golden files of each released format version: a SQLite store that a release wrote, and the meaning of its records.
//!
//! Postcard stores no field names, so two fields of one type can change places and still decode and encode to the same bytes. The
//! meaning, as JSON with field names, shows such a change.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use earlybird_core::catalog::{Catalog, PerformanceInfo, PerformanceSpec, Venue, VenueBytes as _};
use earlybird_core::runtime::real_machine::RealMachine;
use earlybird_engine::{
    Entry, Event, Form, State, decode_entry, decode_snapshot, encode_entry, encode_snapshot, evolve,
};
use earlybird_persistence::{PAGE_ROWS_MAX, PerformanceRow, Sequence, Store};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::stores::open_upgraded;
use super::{find_differences, recorded, unpack};

/// Each format version, its store, and how many kinds of events the store has.
const FORMATS: [(u8, &str, usize); 10] = [
    (2, "557500f/sqlite/store.db.gz", 19),
    (3, "formats/3.db.gz", 19),
    (4, "formats/4.db.gz", 26),
    (5, "formats/5.db.gz", 26),
    (6, "formats/6.db.gz", 26),
    (7, "formats/7.db.gz", 26),
    (8, "7bf3f11/sqlite/store.db.gz", 28),
    (9, "03a1bfe4/sqlite/store.db.gz", 38),
    (10, "5f07d615/sqlite/store.db.gz", 54),
    (11, "4b5b7f38/sqlite/store.db.gz", 54),
];

/// Decoded records by a name such as `entry gala 12`.
type Meaning = BTreeMap<String, Value>;

#[tokio::test]
async fn records_keep_their_bytes_and_their_meaning() {
    for (form, golden, kinds_expected) in FORMATS {
        let folder = TempDir::new().expect("a folder");
        let file = folder.path().join("store.db");
        std::fs::write(&file, unpack(golden)).expect("a copy");
        let store = open_upgraded(&format!("sqlite://{}", file.display())).await;
        let (mut meaning, mut kinds) = (Meaning::new(), BTreeSet::new());
        for row in store.list_performances(None, PAGE_ROWS_MAX).await.expect("performances") {
            let info = read_terms(&store, &row, &mut meaning).await;
            let entries = read_entries(&*store, &info, form, &mut meaning).await;
            replay_to_snapshot(&*store, &info, &entries, &mut meaning).await;
            kinds.extend(entries.iter().flat_map(|entry| &entry.events).map(Event::kind));
        }
        assert_eq!(kinds.len(), kinds_expected, "format {form} has {kinds:?}");
        // The upgrade deletes the snapshots of older formats.
        let keeps_snapshots = form >= Form::OLDEST_SNAPSHOT.number();
        assert_eq!(meaning.contains_key("snapshot gala"), keeps_snapshots, "format {form}");
        assert_same_meaning(form, &meaning);
    }
}

/// Reads the venue of a performance, the terms that it was created with, and their changes.
async fn read_terms(store: &Arc<dyn Store>, row: &PerformanceRow, meaning: &mut Meaning) -> PerformanceInfo {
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
    let written = info.spec.encode().expect("bytes");
    assert_eq!(
        PerformanceSpec::decode(&written).expect("it was just written"),
        info.spec,
        "performance {id}"
    );
    let mut described = json!(info.spec);
    described["extension"] = json!({"terms": info.spec.settings.extension, "hints": info.spec.hints});
    meaning.insert(format!("performance {id}"), described);

    let decoded =
        Catalog::new(store.clone(), RealMachine::shared()).changes(id, id).await.expect("the changes decode");
    for (_, changes) in decoded {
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
