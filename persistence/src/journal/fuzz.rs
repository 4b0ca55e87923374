//! The checks of the fuzz target `journal_rows`.

use bytes::Bytes;

use crate::base::ids::{Bucket, Epoch, Form, PerformanceId, Sequence, UnixMillis};
use crate::journal::batch::JournalRow;
use crate::journal::bodies::{erase_in_snapshot, join_names};
use crate::journal::names::{erase_name, new_alias, read_names};
use crate::journal::rows::{RowBuilder, continue_chain, entries_in, read_entries, read_row};

/// Reads the bytes as each part of a stored row. The checksum is left out, because a fuzzer would never get past it.
///
/// # Panics
/// If a reader panics, or if an erasure changes the hash of a row's names.
pub fn check_stored_row(count: u8, bytes: &[u8]) {
    for layout in [Form::SHARED_ROWS, Form::PACKED_ROWS, Form::LENGTHS_ONCE] {
        for names in [&[][..], &["ann", "ben", "cat"]] {
            let entries = read_entries(bytes, count.into(), names, layout);
            assert!(entries.is_none_or(|entries| entries.count() == usize::from(count)));
        }
    }
    // Erasure reads rows that are not packed with a reader of its own.
    let entries = read_entries(bytes, count.into(), &[], Form::SHARED_ROWS);
    let entries = entries.map(|entries| entries.map(|(_, entry)| entry).collect::<Vec<_>>());
    assert_eq!(entries_in(bytes.to_vec(), Some(count.into())), entries);

    let _ = erase_in_snapshot(bytes, "ann", "ben");
    if let Some((names, hash)) = read_names(bytes)
        && let Some(&first) = names.first()
    {
        let alias = new_alias(uuid::Uuid::nil());
        let erased = erase_name(bytes, first, alias.as_str()).expect("the row has the name");
        let expected = names.iter().map(|&name| if name == first { alias.as_str() } else { name });
        assert_eq!(read_names(&erased), Some((expected.collect(), hash)));
    }
}

/// Writes entries into one row, and reads the row. Each entry is its time, its buyers and the rest of its body.
///
/// # Panics
/// If the entries come back changed.
pub fn check_written_row(entries: &[(u64, Vec<&str>, &[u8])]) {
    let performance = PerformanceId::from("aida");
    let entries = (1..).zip(entries).map(|(sequence, (at_ms, names, rest))| {
        let start = postcard::to_vec(&(Form::NEWEST.0, names.len())).expect("a vector takes numbers");
        JournalRow {
            performance: performance.clone(),
            bucket: Bucket::new(0).expect("the first bucket exists"),
            epoch: Epoch(1),
            sequence: Sequence(sequence),
            // The column is signed.
            at: UnixMillis(at_ms & i64::MAX.cast_unsigned()),
            body: Bytes::from(join_names(Vec::new(), &start, names, rest)),
        }
    });
    let entries: Vec<JournalRow> = entries.collect();
    let Some(mut row) = entries.first().map(RowBuilder::new) else { return };
    for entry in &entries {
        row.add_entry(entry).expect("the entries fit into a row");
    }
    let row = row.seal();
    let chain = Some(continue_chain(None, &row.checksum).into_bytes());
    let (at, count) = (row.at.0.cast_signed(), row.entries.cast_signed());
    let (body, checksum) = (row.body, Some(row.checksum.into_bytes()));
    let columns = (1, 1, at, String::new(), body, count, checksum, chain, None, None, None, row.kept_names);
    let mut records = Vec::new();
    read_row(columns, &performance, Sequence(0), &mut records).expect("the row is sound");
    let read: Vec<_> = records.iter().map(|record| (record.sequence, record.at, &record.body)).collect();
    let written: Vec<_> = entries.iter().map(|entry| (entry.sequence, entry.at, &entry.body)).collect();
    assert_eq!(read, written);
}
