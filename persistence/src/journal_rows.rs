//! The rows of a journal. What a performance commits in one go shares a row.
//!
//! ```text
//! sequence  the number of the first entry            entries   how many there are
//! at_ms     when the last one was decided            checksum  SHA-256 of the row
//! body      of each entry: milliseconds since the one before it, length, bytes
//! chain     SHA-256 of the chain of the row before, and of the checksum
//! ```
//!
//! So the last chain stands for the whole journal: nobody changes or takes away a row without changing it. The `commit_number` is not in it:
//! it gives the rows of all journals one order, see `commits.rs`.
//!
//! From form 5 on, the names of buyers are in a row of their own beside it, see `names.rs`. In a row that begins with an entry of form 4 they
//! are among the bytes that the checksum is over. When one of them is erased, the row keeps its checksum, and so the chain; what it says then is
//! compared with `rewritten`. So somebody who can write to the database could change such a row without anybody noticing. The checksum of all
//! later rows has a mark at its end, which is in the chain with it: none of them can be passed off as such a row.
//!
//! Before form 4, each entry had a row of its own: its body is the entry, and there is neither checksum nor chain. The chain begins with
//! the first row after those. Of such a row, `rewritten` only tells that a name was erased in it.

use std::borrow::Cow;
use std::mem;

use bytes::Bytes;

use crate::batch::{JournalRecord, JournalRow};
use crate::bodies::{count_names, join_names, names_in};
use crate::error::{AppendError, StoreError};
use crate::hashes::Hash;
use crate::ids::{Epoch, Form, PerformanceId, Sequence, UnixMillis};
use crate::names::{keep_names, read_names};
use crate::rows::{corrupt, unsigned};

/// The most bytes of a shared row, so that whoever reads a journal has room for what is read at once.
const ROW_BYTES_MAX: usize = 64 << 20;
/// Follows the hash in the checksum of a row that is never rewritten.
const FINAL_MARK: u8 = Form::NAMES_APART.0;

/// In the order of `journal.sql`. The last ones are the checksum of what was written over it, the chain of the row before, and the names.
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
    Option<Vec<u8>>,
    Option<Vec<u8>>,
);

/// In the order of `written_row.sql`.
pub(crate) type WrittenColumns = (i64, i64, String, Vec<u8>, i64, Option<Vec<u8>>, Option<Vec<u8>>);

/// A row to write.
#[derive(Debug)]
pub(crate) struct RowPlan<'a> {
    pub(crate) performance: &'a PerformanceId,
    pub(crate) first: Sequence,
    /// That of all its entries: two epochs of a bucket in one batch are fenced.
    pub(crate) epoch: Epoch,
    pub(crate) at: UnixMillis,
    /// Empty in a shared row.
    pub(crate) kind: &'a str,
    pub(crate) body: Cow<'a, [u8]>,
    pub(crate) entries: u64,
    /// None for a row of an old form.
    pub(crate) checksum: Option<Hash>,
    /// Who the buyers in it are, as it is stored; none if it has none, or has them among its entries.
    pub(crate) kept_names: Option<Vec<u8>>,
    /// Whether the names of buyers are kept beside it.
    has_names_apart: bool,
    names: Vec<&'a str>,
}

impl<'a> RowPlan<'a> {
    /// A row for this entry alone.
    fn of_one(entry: &'a JournalRow) -> Self {
        Self {
            performance: &entry.performance,
            first: entry.sequence,
            epoch: entry.epoch,
            at: entry.at,
            kind: &entry.kind,
            body: Cow::Borrowed(&entry.body),
            entries: 1,
            checksum: None,
            kept_names: None,
            has_names_apart: entry.form >= Form::NAMES_APART,
            names: Vec::new(),
        }
    }

    /// A row that begins with this entry, which is still to be added.
    fn shared_from(first: &'a JournalRow) -> Self {
        let (at, body) = (UnixMillis(0), Cow::Owned(Vec::new()));
        Self { at, kind: "", body, entries: 0, ..Self::of_one(first) }
    }

    fn add_entry(&mut self, entry: &'a JournalRow) -> Result<(), AppendError> {
        if self.body.len() + entry.body.len() > ROW_BYTES_MAX {
            let performance = self.performance;
            let what = format!("{performance}: more than {ROW_BYTES_MAX} bytes in one row of the journal");
            return Err(AppendError::TooLarge { what });
        }
        // Wraps where a clock has gone back, and wraps again when it is read.
        let passed_ms = entry.at.0.wrapping_sub(self.at.0);
        let (names, place) = if self.has_names_apart { names_in(&entry.body) } else { (Vec::new(), 0..0) };
        let (start, rest) = (&entry.body[..place.start], &entry.body[place.end..]);
        let written = mem::take(&mut self.body).into_owned();
        self.body = Cow::Owned(write_entry(written, passed_ms, &[start, rest]));
        self.names.extend(names);
        self.at = entry.at;
        self.entries += 1;
        Ok(())
    }

    /// Makes the checksum, once all entries of a shared row are there.
    pub(crate) fn seal(&mut self) {
        let numbers = [self.first.0, self.epoch.0, self.at.0, self.entries];
        let hash = hash_row(self.performance, numbers, self.kind, &self.body);
        let (kept, names) = keep_names(&self.names).unzip();
        let checksum = add_names(hash, names);
        self.checksum = Some(if self.has_names_apart { mark_final(checksum) } else { checksum });
        self.kept_names = kept;
    }
}

/// Adds an entry to the rows of a batch. `shared` is the place of the row that the performance's entries share, once there is one.
pub(crate) fn add_entry<'a>(
    rows: &mut Vec<RowPlan<'a>>,
    shared: &mut Option<usize>,
    entry: &'a JournalRow,
) -> Result<(), AppendError> {
    if entry.form < Form::SHARED_ROWS {
        rows.push(RowPlan::of_one(entry));
        return Ok(());
    }
    let place = *shared.get_or_insert_with(|| {
        rows.push(RowPlan::shared_from(entry));
        rows.len() - 1
    });
    rows[place].add_entry(entry)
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
        let (.., chain, _, before, _) = &mut row;
        if let Some(last_chain) = last_chain.replace(chain.clone()) {
            *before = last_chain;
        }
        read_row(row, performance, after, &mut records)?;
    }
    Ok(records)
}

/// Adds the entries of a row that come after a place to `records`.
pub(crate) fn read_row(
    (first, epoch, at, kind, body, entries, checksum, chain, rewritten, before, names): JournalColumns,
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
    let is_sound = match (checksum.as_bytes().len() > found.as_bytes().len(), rewritten) {
        (true, None) => mark_final(found) == checksum,
        (true, Some(_)) => false,
        (false, rewritten) => found == *rewritten.as_ref().unwrap_or(&checksum),
    };
    if !is_sound {
        return Err(damaged());
    }
    if chain.as_deref() != Some(continue_chain(before.as_deref(), &checksum).as_bytes()) {
        let what = "in its journal that do not follow the row before: one is missing, or was changed";
        return Err(corrupt(of, format_args!("has entries {first} to {last} {what}")));
    }
    let body = Bytes::from(body);
    // Without any beside the row, each entry has its own.
    let has_names_apart = !names.is_empty();
    let (mut at, mut rest, mut names) = (0_u64, &body[..], &names[..]);
    for sequence in (first..=last).map(Sequence) {
        let (passed_ms, entry, behind) = split_entry(rest).ok_or_else(damaged)?;
        let (count, place) = count_names(entry).filter(|_| has_names_apart).unwrap_or_default();
        let count = usize::try_from(count).ok();
        let (own, others) = count.and_then(|count| names.split_at_checked(count)).ok_or_else(damaged)?;
        (at, rest, names) = (at.wrapping_add(passed_ms), behind, others);
        if sequence > after {
            let body = if own.is_empty() {
                body.slice_ref(entry)
            } else {
                join_names(&entry[..place], own, &entry[place..]).into()
            };
            let at = UnixMillis(at);
            records.push(JournalRecord { sequence, epoch: Epoch(epoch), at, kind: None, body });
        }
    }
    Ok(())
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
        (written, rest) = (write_entry(written, passed_ms, &[entry]), behind);
    }
    if !rest.is_empty() {
        return Err(damaged());
    }
    let hash = hash_row(performance, numbers, &kind, &written);
    Ok((written, hash))
}

/// Adds an entry to the body of a shared row.
fn write_entry(body: Vec<u8>, passed_ms: u64, parts: &[&[u8]]) -> Vec<u8> {
    let length = parts.iter().map(|part| part.len() as u64).sum::<u64>();
    let mut body = postcard::to_extend(&(passed_ms, length), body).expect("a vector takes two numbers");
    parts.iter().for_each(|part| body.extend_from_slice(part));
    body
}

/// The first entry in the body of a shared row, with the milliseconds before it and what comes behind it.
fn split_entry(body: &[u8]) -> Option<(u64, &[u8], &[u8])> {
    let ((passed_ms, length), behind) = postcard::take_from_bytes::<(u64, u64)>(body).ok()?;
    let (entry, behind) = behind.split_at_checked(usize::try_from(length).ok()?)?;
    Some((passed_ms, entry, behind))
}

fn mark_final(checksum: Hash) -> Hash {
    let mut bytes = checksum.into_bytes();
    bytes.push(FINAL_MARK);
    Hash::from_column(bytes)
}

/// The name is in it, so that no row counts in the journal of another performance.
fn hash_row(performance: &PerformanceId, numbers: [u64; 4], kind: &str, body: &[u8]) -> Hash {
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
