//! The rows of a journal. What a performance commits in one go shares a row.
//!
//! ```text
//! sequence  the number of the first entry            entries   how many there are
//! at_ms     when the last one was decided            checksum  SHA-256 of the row
//! body      of each entry: milliseconds since the one before it, length, bytes; from form 7 on these are packed, see `packing.rs`;
//!           from form 8 on the milliseconds are doubled, and only an odd number has a length behind it: the others keep the one before
//! chain     SHA-256 of the chain of the row before, and of the checksum
//! ```
//!
//! So the last chain stands for the whole journal: nobody changes or takes away a row without changing it. The `commit_number` is not in it:
//! it gives the rows of all journals one order, see `commits.rs`, and is compared with a copy.
//!
//! From form 5 on, the names of buyers are in a row of their own beside it, see `names.rs`. In a row that begins with an entry of form 4 they
//! are among the bytes that the checksum is over. When one of them is erased, the row keeps its checksum, and so the chain; what it says then is
//! compared with `rewritten`. So somebody who can write to the database could change such a row without anybody noticing. The checksum of all
//! later rows has a mark at its end, which is in the chain with it: none of them can be passed off as such a row. The mark is the form that
//! has brought the row's layout.
//!
//! Before form 4, each entry had a row of its own: its body is the entry, and there is neither checksum nor chain. The chain begins with
//! the first row after those. Of such a row, `rewritten` only tells that a name was erased in it.

use std::mem;

use bytes::Bytes;

use crate::base::columns::{corrupt, unsigned};
use crate::base::error::{AppendError, StoreError};
use crate::base::ids::{Epoch, Form, PerformanceId, Sequence, UnixMillis};
use crate::journal::batch::{JournalRecord, JournalRow};
use crate::journal::bodies::{collect_names, count_names, join_names};
use crate::journal::hashes::Hash;
use crate::journal::names::{keep_names, read_names};
use crate::journal::packing::{pack_entry, unpack_entry};

/// The most bytes of a shared row, so that whoever reads a journal has room for what is read at once.
const ROW_BYTES_MAX: usize = 64 << 20;

/// The forms that have brought a layout of rows with a mark, the newest first.
const MARKS: [Form; 3] = [Form::LENGTHS_ONCE, Form::PACKED_ROWS, Form::NAMES_APART];

/// In the order of `journal.sql`. The last ones are the checksum of what was written over it, whether the number of its commit is damaged,
/// the chain of the row before, and the names.
pub(crate) type JournalColumns = (
    i64,
    i64,
    i64,
    String,
    Vec<u8>,
    i64,
    Option<Vec<u8>>,
    Option<Vec<u8>>,
    Option<Vec<u8>>,
    Option<bool>,
    Option<Vec<u8>>,
    Option<Vec<u8>>,
);

/// In the order of `written_row.sql`.
pub(crate) type WrittenColumns = (i64, i64, String, Vec<u8>, i64, Option<Vec<u8>>, Option<Vec<u8>>);

/// A row to write, which has all entries of one performance in a batch.
#[derive(Debug)]
pub(crate) struct RowPlan<'a> {
    pub(crate) performance: &'a PerformanceId,
    pub(crate) first: Sequence,
    /// That of all its entries: two epochs of a bucket in one batch are fenced.
    pub(crate) epoch: Epoch,
    pub(crate) at: UnixMillis,
    pub(crate) body: Vec<u8>,
    pub(crate) entries: u64,
    pub(crate) checksum: Hash,
    /// The stored names of the row's buyers; none if the row names no buyer.
    pub(crate) kept_names: Option<Vec<u8>>,
}

/// A row that still takes entries.
pub(crate) struct RowBuilder<'a> {
    first: &'a JournalRow,
    at: UnixMillis,
    body: Vec<u8>,
    entries: u64,
    names: Vec<&'a str>,
    /// The bytes of all entries before they were packed.
    entry_bytes: usize,
    /// The last entry and the one before it, without names.
    last_two: [Vec<u8>; 2],
}

impl<'a> RowBuilder<'a> {
    /// A row that begins with this entry, which is still to be added.
    pub(crate) fn new(first: &'a JournalRow) -> Self {
        Self {
            first,
            at: UnixMillis(0),
            body: Vec::new(),
            entries: 0,
            names: Vec::new(),
            entry_bytes: 0,
            last_two: Default::default(),
        }
    }

    pub(crate) fn add_entry(&mut self, entry: &'a JournalRow) -> Result<(), AppendError> {
        self.entry_bytes += entry.body.len();
        if self.entry_bytes > ROW_BYTES_MAX {
            let performance = &entry.performance;
            let what = format!("{performance}: more than {ROW_BYTES_MAX} bytes in one row of the journal");
            return Err(AppendError::TooLarge { what });
        }
        // Wraps where a clock has gone back, and wraps again when it is read.
        let passed_ms = entry.at.0.wrapping_sub(self.at.0);
        let place = collect_names(&entry.body, &mut self.names);
        let [nameless, before] = &mut self.last_two;
        mem::swap(nameless, before);
        nameless.clear();
        nameless.extend_from_slice(&entry.body[..place.start]);
        nameless.extend_from_slice(&entry.body[place.end..]);
        write_entry(&mut self.body, passed_ms, before, nameless);
        self.at = entry.at;
        self.entries += 1;
        Ok(())
    }

    /// Makes the checksum, once all entries are there.
    pub(crate) fn seal(self) -> RowPlan<'a> {
        let Self { first, at, body, entries, names, .. } = self;
        let hash = hash_row(&first.performance, [first.sequence.0, first.epoch.0, at.0, entries], "", &body);
        let (kept_names, names) = keep_names(&names).unzip();
        RowPlan {
            performance: &first.performance,
            first: first.sequence,
            epoch: first.epoch,
            at,
            body,
            entries,
            checksum: add_mark(add_names(hash, names), Form::LENGTHS_ONCE),
            kept_names,
        }
    }
}

/// The chain of a row with this checksum. `before` is the chain of the row before it, if that has one.
pub(crate) fn continue_chain(before: Option<&[u8]>, checksum: &Hash) -> Hash {
    Hash::of(&[before.unwrap_or_default(), checksum.as_bytes()])
}

/// The entries after a place in rows that follow each other. Only the first of them comes with the chain of the row before it.
pub(crate) fn read_rows(
    rows: Vec<JournalColumns>,
    performance: &PerformanceId,
    after: Sequence,
) -> Result<Vec<JournalRecord>, StoreError> {
    let (mut records, mut last_chain) = (Vec::new(), None);
    for mut row in rows {
        let (.., chain, _, _, before, _) = &mut row;
        if let Some(last_chain) = last_chain.replace(chain.clone()) {
            *before = last_chain;
        }
        read_row(row, performance, after, &mut records)?;
    }
    Ok(records)
}

/// Adds the entries of a row that come after a place to `records`.
pub(crate) fn read_row(
    (first, epoch, at, kind, body, entries, checksum, chain, rewritten, is_moved, before, names): JournalColumns,
    performance: &PerformanceId,
    after: Sequence,
    records: &mut Vec<JournalRecord>,
) -> Result<(), StoreError> {
    let of = performance.as_str();
    let (first, epoch) = (unsigned(first, of)?, unsigned(epoch, of)?);
    let (at, entries) = (unsigned(at, of)?, unsigned(entries, of)?);
    let last = first.saturating_add(entries).saturating_sub(1);
    let damaged =
        || corrupt(of, format_args!("has a damaged row in its journal, of the entries {first} to {last}"));
    match (is_moved, entries) {
        // How `journal.sql` tells of names whose row is gone.
        (Some(true), 0) => {
            return Err(corrupt(of, format_args!("has lost the end of its journal, from entry {first} on")));
        }
        (Some(true), _) => return Err(damaged()),
        _ => {}
    }
    let Some(checksum) = checksum.map(Hash::from_column) else {
        if entries != 1 || chain.is_some() {
            return Err(damaged());
        }
        let (sequence, at) = (Sequence(first), UnixMillis(at));
        let (kind, body) = (Some(kind.into()), Bytes::from(body));
        records.push(JournalRecord { sequence, epoch: Epoch(epoch), at, kind, body });
        return Ok(());
    };
    let (names, names_hash) = match names.as_deref().map(read_names) {
        None => (Vec::new(), None),
        Some(read) => read.map(|(names, hash)| (names, Some(hash))).ok_or_else(damaged)?,
    };
    let rewritten = rewritten.map(Hash::from_column);
    let found = add_names(hash_row(performance, [first, epoch, at, entries], &kind, &body), names_hash);
    let mark = checksum.as_bytes().get(found.as_bytes().len()).copied().map(Form);
    let is_sound = match (mark, rewritten) {
        (None, rewritten) => found == *rewritten.as_ref().unwrap_or(&checksum),
        (Some(mark), None) if MARKS.contains(&mark) => add_mark(found, mark) == checksum,
        (Some(_), _) => false,
    };
    if !is_sound {
        return Err(damaged());
    }
    if chain.as_deref() != Some(continue_chain(before.as_deref(), &checksum).as_bytes()) {
        let what = "in its journal that do not follow the row before: one is missing, or was changed";
        return Err(corrupt(of, format_args!("has entries {first} to {last} {what}")));
    }
    let read = read_entries(&body, entries, &names, mark.unwrap_or(Form::SHARED_ROWS)).ok_or_else(damaged)?;
    let read = (first..).map(Sequence).zip(read).filter(|(sequence, _)| *sequence > after);
    let epoch = Epoch(epoch);
    records.extend(read.map(|(sequence, (at, body))| JournalRecord {
        sequence,
        epoch,
        at,
        kind: None,
        body,
    }));
    Ok(())
}

/// The time and the bytes of each entry in the body of a shared row, with the names that are kept beside it. None if it is damaged.
pub(super) fn read_entries(
    mut body: &[u8],
    count: u64,
    mut names: &[&str],
    layout: Form,
) -> Option<impl Iterator<Item = (UnixMillis, Bytes)> + use<>> {
    // Without any beside the row, each entry has its own.
    let has_names_apart = !names.is_empty();
    // All entries share one allocation.
    let (mut whole, mut places) = (Vec::with_capacity(3 * body.len()), Vec::new());
    let (mut at, mut entry) = (0_u64, Vec::new());
    for _ in 0..count {
        let ((passed_ms, length), behind) = read_head(body, layout, entry.len())?;
        if layout < Form::PACKED_ROWS {
            entry.clear();
        }
        (at, body) = (at.wrapping_add(passed_ms), unpack_entry(behind, &mut entry, length)?);
        let (own, place) = count_names(&entry).filter(|_| has_names_apart).unwrap_or_default();
        let (own, start) = (names.split_off(..usize::try_from(own).ok()?)?, whole.len());
        whole = join_names(whole, &entry[..place], own, &entry[place..]);
        places.push((UnixMillis(at), start..whole.len()));
    }
    let whole = Bytes::from(whole);
    Some(places.into_iter().map(move |(at, place)| (at, whole.slice(place))))
}

/// The entries of a row that has the names of buyers among its bytes. `count` is how many there are in a shared row, and none in another.
/// None if it is damaged.
pub(crate) fn entries_in(body: Vec<u8>, count: Option<u64>) -> Option<Vec<Bytes>> {
    let body = Bytes::from(body);
    let Some(count) = count else { return Some(vec![body]) };
    let mut rest = &body[..];
    let next = |_| {
        let (_, entry, behind) = split_entry(rest)?;
        rest = behind;
        Some(body.slice_ref(entry))
    };
    (0..count).map(next).collect()
}

/// The body of such a row with other entries in the place of its own, and the checksum of that.
pub(crate) fn rewrite_row(
    (epoch, at, kind, body, count, checksum, rewritten): WrittenColumns,
    performance: &PerformanceId,
    first: Sequence,
    entries: &[Bytes],
) -> Result<(Vec<u8>, Hash), StoreError> {
    let of = performance.as_str();
    let damaged =
        || corrupt(of, format_args!("has a damaged row in its journal, which begins with entry {first}"));
    let Some(checksum) = checksum else {
        let [entry] = entries else { return Err(damaged()) };
        return Ok((entry.to_vec(), Hash::of(&[entry])));
    };
    let expected = Hash::from_column(rewritten.unwrap_or(checksum));
    let numbers = [first.0, unsigned(epoch, of)?, unsigned(at, of)?, unsigned(count, of)?];
    if hash_row(performance, numbers, &kind, &body) != expected {
        return Err(damaged());
    }
    let (mut written, mut rest) = (Vec::with_capacity(body.len()), &body[..]);
    for entry in entries {
        let (passed_ms, _, behind) = split_entry(rest).ok_or_else(damaged)?;
        write_unpacked_entry(&mut written, passed_ms, entry);
        rest = behind;
    }
    if !rest.is_empty() {
        return Err(damaged());
    }
    let hash = hash_row(performance, numbers, &kind, &written);
    Ok((written, hash))
}

/// Adds an entry to the body of a row.
fn write_entry(body: &mut Vec<u8>, passed_ms: u64, before: &[u8], entry: &[u8]) {
    let doubled = u128::from(passed_ms) << 1;
    let written = if entry.len() == before.len() {
        postcard::to_extend(&doubled, &mut *body)
    } else {
        postcard::to_extend(&(doubled | 1, entry.len()), &mut *body)
    };
    written.expect("a vector takes numbers");
    pack_entry(body, before, entry);
}

/// Adds an entry to the body of a row of form 4, which an erasure rewrites.
pub(crate) fn write_unpacked_entry(body: &mut Vec<u8>, passed_ms: u64, entry: &[u8]) {
    postcard::to_extend(&(passed_ms, entry.len()), &mut *body).expect("a vector takes numbers");
    body.extend_from_slice(entry);
}

/// The milliseconds before the first entry in `body` and its length, with what comes behind those.
fn read_head(body: &[u8], layout: Form, length_before: usize) -> Option<((u64, usize), &[u8])> {
    if layout < Form::LENGTHS_ONCE {
        return postcard::take_from_bytes(body).ok();
    }
    let (doubled, rest) = postcard::take_from_bytes::<u128>(body).ok()?;
    let (length, rest) =
        if doubled & 1 == 0 { (length_before, rest) } else { postcard::take_from_bytes(rest).ok()? };
    Some(((u64::try_from(doubled >> 1).ok()?, length), rest))
}

/// The first entry in the body of a shared row that is not packed, with the milliseconds before it and what comes behind it.
fn split_entry(body: &[u8]) -> Option<(u64, &[u8], &[u8])> {
    let ((passed_ms, length), behind) = postcard::take_from_bytes::<(u64, u64)>(body).ok()?;
    let (entry, behind) = behind.split_at_checked(usize::try_from(length).ok()?)?;
    Some((passed_ms, entry, behind))
}

fn add_mark(checksum: Hash, mark: Form) -> Hash {
    let mut bytes = checksum.into_bytes();
    bytes.push(mark.0);
    Hash::from_column(bytes)
}

/// The name is in it, so that no row counts in the journal of another performance.
pub(crate) fn hash_row(performance: &PerformanceId, numbers: [u64; 4], kind: &str, body: &[u8]) -> Hash {
    let name = performance.as_str();
    let lengths = [name.len() as u64, kind.len() as u64].map(u64::to_be_bytes).concat();
    let numbers = numbers.map(u64::to_be_bytes).concat();
    Hash::of(&[&lengths, &numbers, name.as_bytes(), kind.as_bytes(), body])
}

/// The checksum of a row with this hash, and names beside it with that one.
fn add_names(hash: Hash, names: Option<Hash>) -> Hash {
    match names {
        Some(names) => Hash::of(&[hash.as_bytes(), names.as_bytes()]),
        None => hash,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Journals have these bytes.
    #[test]
    fn a_length_is_written_where_it_differs() {
        let entries: [(u64, &[u8]); 3] = [(3, b"ab"), (0, b"ac"), (u64::MAX, b"acd")];
        let gone_back = [[0xff; 9].as_slice(), &[0x03]].concat();
        let expected = [&b"\x07\x02ab\x00\x02c"[..], &gone_back, b"\x03\x00d"].concat();
        let (mut body, mut before) = (Vec::new(), &b""[..]);
        for (passed_ms, entry) in entries {
            write_entry(&mut body, passed_ms, before, entry);
            before = entry;
        }
        assert_eq!(body, expected);
        let read = read_entries(&body, 3, &[], Form::LENGTHS_ONCE).unwrap();
        let read: Vec<(u64, Bytes)> = read.map(|(at, entry)| (at.0, entry)).collect();
        assert_eq!(read, [(3, "ab".into()), (3, "ac".into()), (2, "acd".into())]);
    }
}
