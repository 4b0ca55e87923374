//! Bytes for the journal and for snapshots: postcard, of which the first byte is the form.

mod door;

use std::convert::Infallible;

use postcard::{DeserializerError, UnexpectedEnd};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::event::v2::EntryV2;
use crate::event::v3::EntryV3;
use crate::event::v4::EntryV4;
use crate::event::written::{BorrowedEntry, ReadEntry};
use crate::trailer::{ExtensionError, Trailer};
use crate::{Entry, Event, Form, Settings, Snapshot};

/// Room for the entry of a hold by a buyer whose name is a UUID.
const USUAL_ENTRY_BYTES: usize = 128;
const NEWEST_FORM: u8 = Form::NEWEST.number();

/// Why bytes are not what they should be.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CodecError {
    /// There are no bytes.
    #[error("no bytes")]
    Empty,
    /// The bytes are of a form that this program does not know.
    #[error("form {0} is unknown; a newer earlybird may know it")]
    UnknownForm(u8),
    /// The bytes are damaged.
    #[error("malformed: {0:?}")]
    Malformed(DeserializerError<UnexpectedEnd, Infallible>),
    /// There are more bytes than were needed.
    #[error("{0} bytes too many")]
    TrailingBytes(usize),
    /// Its events name more buyers than it has names, or fewer.
    #[error("not as many buyers as its events name")]
    Buyers,
    /// The bytes behind the body are damaged, or have an unknown field.
    #[error(transparent)]
    Extension(#[from] ExtensionError),
}

/// The bytes of a journal entry, in its form.
#[must_use]
pub fn encode_entry(entry: &Entry) -> Vec<u8> {
    match entry.form {
        Form::V2 => encode(&EntryV2::from(EntryV3::from(EntryV4::from(entry.clone())))),
        Form::V3 => encode(&EntryV3::from(EntryV4::from(entry.clone()))),
        Form::V4 => encode(&EntryV4::from(entry.clone())),
        _ => {
            let mut bytes = encode(&BorrowedEntry::from(entry));
            if entry.extension.is_some() || entry.events.iter().any(may_have_extension) {
                append_extensions(&mut bytes, entry);
            }
            bytes
        }
    }
}

fn may_have_extension(event: &Event) -> bool {
    matches!(
        event,
        Event::TermsChanged { .. }
            | Event::Scanned { .. }
            | Event::ScanAmended { .. }
            | Event::ScanUndone { .. }
            | Event::ScannerCreated { .. }
    )
}

#[cold]
fn append_extensions(bytes: &mut Vec<u8>, entry: &Entry) {
    debug_assert!(entry.form >= Form::V9 || !has_extension(&entry.extension, entry.terms()));
    let with_door = door::collect_extensions(entry);
    Trailer::append(bytes, with_door.as_ref().or(entry.extension.as_deref()), entry.terms());
}

/// The journal entry of some bytes.
///
/// # Errors
/// If the bytes are not exactly one entry of a known form.
pub fn decode_entry(bytes: &[u8]) -> Result<Entry, CodecError> {
    match bytes {
        [] => Err(CodecError::Empty),
        // The form of today first: a recovery reads millions of them.
        [5..=NEWEST_FORM, ..] => match postcard::take_from_bytes::<ReadEntry>(bytes) {
            Ok((entry, [])) => entry.into_entry().ok_or(CodecError::Buyers),
            Ok((entry, trailer)) => extend_entry(entry, trailer),
            Err(error) => Err(CodecError::Malformed(error)),
        },
        [4, ..] => decode::<EntryV4>(bytes).map(Into::into),
        [3, ..] => decode::<EntryV3>(bytes).map(EntryV4::from).map(Into::into),
        [2, ..] => decode::<EntryV2>(bytes).map(EntryV3::from).map(EntryV4::from).map(Into::into),
        [other, ..] => Err(CodecError::UnknownForm(*other)),
    }
}

#[cold]
fn extend_entry(entry: ReadEntry, trailer: &[u8]) -> Result<Entry, CodecError> {
    let mut entry = entry.into_entry().ok_or(CodecError::Buyers)?;
    if entry.form < Form::V9 {
        return Err(CodecError::TrailingBytes(trailer.len()));
    }
    entry.extension = Trailer::read(trailer, entry.terms_mut())?;
    door::distribute_extensions(&mut entry)?;
    Ok(entry)
}

fn has_extension<'r, T>(own: &Option<T>, mut terms: impl Iterator<Item = &'r Settings>) -> bool {
    own.is_some() || terms.any(|settings| settings.extension.is_some())
}

/// The bytes of an entry in which a buyer has another name; none if it does not name them. That is for entries of old forms: from form 5 on,
/// names stand before everything else, and whoever keeps an entry can replace one.
///
/// # Errors
/// As [`decode_entry`].
pub fn rename_buyer(bytes: &[u8], buyer: &str, name: &str) -> Result<Option<Vec<u8>>, CodecError> {
    let mut entry = decode_entry(bytes)?;
    let mut is_named = false;
    for named in entry.events.iter_mut().filter_map(Event::buyer_mut) {
        if *named.0 == *buyer {
            *named = name.into();
            is_named = true;
        }
    }
    Ok(is_named.then(|| encode_entry(&entry)))
}

/// The bytes of a snapshot, in its form.
#[must_use]
pub fn encode_snapshot(snapshot: &Snapshot) -> Vec<u8> {
    encode_snapshot_with_room(snapshot, 0)
}

/// The same, wherever its requests are. `room` is how many bytes are expected.
pub(crate) fn encode_snapshot_with_room(snapshot: &Snapshot<impl Serialize>, room: usize) -> Vec<u8> {
    match snapshot.form {
        Form::V5 => encode_with_room(snapshot, room),
        _ => {
            let mut bytes = encode_with_room(&(snapshot, snapshot.last_paused_hold), room);
            debug_assert!(
                snapshot.form >= Form::V9 || !has_extension(&snapshot.extension, snapshot.all_terms())
            );
            Trailer::append(&mut bytes, snapshot.extension.as_deref(), snapshot.all_terms());
            bytes
        }
    }
}

/// The snapshot of some bytes.
///
/// # Errors
/// If the bytes are not exactly one snapshot of a known form.
pub fn decode_snapshot(bytes: &[u8]) -> Result<Snapshot, CodecError> {
    match bytes {
        [] => Err(CodecError::Empty),
        [6..=NEWEST_FORM, ..] => {
            let ((mut snapshot, last_paused_hold), trailer): ((Snapshot, u64), _) =
                postcard::take_from_bytes(bytes).map_err(CodecError::Malformed)?;
            if snapshot.form < Form::V9 && !trailer.is_empty() {
                return Err(CodecError::TrailingBytes(trailer.len()));
            }
            snapshot.last_paused_hold = last_paused_hold;
            snapshot.extension = Trailer::read(trailer, snapshot.all_terms_mut())?;
            Ok(snapshot)
        }
        [5, ..] => decode(bytes),
        [other, ..] => Err(CodecError::UnknownForm(*other)),
    }
}

fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    encode_with_room(value, USUAL_ENTRY_BYTES)
}

fn encode_with_room<T: Serialize>(value: &T, bytes: usize) -> Vec<u8> {
    let mut written = Vec::with_capacity(bytes);
    postcard::to_extend(value, &mut written).expect("postcard writes every type that this crate derives");
    written
}

fn decode<T: DeserializeOwned>(body: &[u8]) -> Result<T, CodecError> {
    match postcard::take_from_bytes(body) {
        Ok((value, [])) => Ok(value),
        Ok((_, rest)) => Err(CodecError::TrailingBytes(rest.len())),
        Err(error) => Err(CodecError::Malformed(error)),
    }
}
