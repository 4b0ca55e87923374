//! Rows of journals, and the names beside them. The checks are in `persistence/src/journal/fuzz.rs`.
//!
//! The first byte of an input is the number of entries in a stored row.

#![cfg_attr(feature = "libfuzzer", no_main)]

use earlybird_persistence::{check_stored_row, check_written_row};

/// The time, the buyers and the rest of each entry.
type Entries<'a> = Vec<(u64, Vec<&'a str>, &'a [u8])>;

earlybird_fuzz::target!(seeds(), |input| {
    let Some((&number, bytes)) = input.split_first() else { return };
    check_stored_row(number, bytes);
    if let Ok(entries) = postcard::from_bytes::<Entries>(bytes) {
        check_written_row(&entries);
    }
});

fn seeds() -> Vec<Vec<u8>> {
    let journal = include_bytes!("../../../node/engine/tests/engine/forms/4.bin");
    let bodies: Vec<&[u8]> = postcard::from_bytes(journal).expect("the file starts with its entries");
    let to_write = bodies.chunks(4).take(8).map(|bodies| {
        let entries: Entries =
            (1_000..).zip(bodies).map(|(at_ms, body)| (at_ms, vec!["ann"], *body)).collect();
        postcard::to_vec(&(0_u8, entries)).expect("a vector takes numbers and texts")
    });
    let packed_row = b"\x02\x07\x04\x08\x01ab\x00\x08c".to_vec();
    let seeded_names = [&[0, 0][..], &[7; 16], b"\x02\x03ann\x03ben"].concat();
    let salted_names = [&[0, 1, 0][..], &[7; 16], b"\x03ann"].concat();
    let snapshot = b"\x00\x05\x02\x03ann\x03benrest".to_vec();
    to_write.chain([packed_row, seeded_names, salted_names, snapshot]).collect()
}
