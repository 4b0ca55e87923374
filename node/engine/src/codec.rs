//! Bytes for the journal and for snapshots: postcard, of which the first byte is the form.

mod door;

use std::convert::Infallible;

use postcard::{DeserializerError, UnexpectedEnd};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::event::v1::EntryV1;
use crate::event::v2::EntryV2;
use crate::event::v3::EntryV3;
use crate::event::v4::EntryV4;
use crate::event::written::{BorrowedEntry, ReadEntry};
use crate::snapshot::v1::SnapshotV1;
use crate::snapshot::v2::SnapshotV2;
use crate::snapshot::v3::SnapshotV3;
use crate::snapshot::v4::SnapshotV4;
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
        [1, body @ ..] => {
            let entry = decode::<EntryV1>(body).map(EntryV2::from).map(EntryV3::from);
            entry.map(EntryV4::from).map(Into::into)
        }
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
    match snapshot.form {
        Form::V2 => encode(&SnapshotV2::from(SnapshotV3::from(SnapshotV4::from(snapshot.clone())))),
        Form::V3 => encode(&SnapshotV3::from(SnapshotV4::from(snapshot.clone()))),
        Form::V4 => encode(&SnapshotV4::from(snapshot.clone())),
        _ => encode_since_form_5(snapshot, 0),
    }
}

/// The same from form 5 on, wherever its requests are. `room` is how many bytes are expected.
pub(crate) fn encode_since_form_5(snapshot: &Snapshot<impl Serialize>, room: usize) -> Vec<u8> {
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
        [4, ..] => decode::<SnapshotV4>(bytes).map(Into::into),
        [3, ..] => decode::<SnapshotV3>(bytes).map(SnapshotV4::from).map(Into::into),
        [2, ..] => decode::<SnapshotV2>(bytes).map(SnapshotV3::from).map(SnapshotV4::from).map(Into::into),
        [1, body @ ..] => {
            let snapshot = decode::<SnapshotV1>(body).map(SnapshotV2::from).map(SnapshotV3::from);
            snapshot.map(SnapshotV4::from).map(Into::into)
        }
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{layout, settings};
    use crate::{Event, HoldId, Limits, OrderId, OrderStateName, RefundId, RefundReason, Sequence, State};

    /// Bytes as they are in journals of version 1.
    #[test]
    fn reads_entries_of_version_1() {
        let begun = [1, 5, 100, 0, 1, 5, 1, 2, 0x90, 0x03, 1, b'k'];
        let entry = decode_entry(&begun).expect("it was written once");
        assert_eq!((entry.sequence, entry.at.0), (Sequence(5), 100));
        let (order, hold, payment_key) = (OrderId(1), HoldId(2), "k".into());
        let charges = Box::default();
        let event =
            Event::PaymentBegun { order, hold, amount_minor: 200, payment_key, coupon: None, charges };
        assert_eq!(entry.events[..], [event]);
        let refund_begun = [1, 6, 100, 0, 1, 8, 1, 1, 2, 3, 4, 0x90, 0x03];
        let entry = decode_entry(&refund_begun).expect("it was written once");
        let event = Event::RefundBegun {
            refund: RefundId(1),
            order: OrderId(1),
            seats: crate::testing::seats(&[3, 4]),
            amount_minor: 200,
            fee_minor: 0,
            reason: RefundReason::Buyer,
            note: "".into(),
        };
        assert_eq!(entry.events[..], [event]);
    }

    /// Bytes of a snapshot of version 1: ann bought seats 1 and 2 for 200 and refunds seat 2.
    #[test]
    fn reads_snapshots_of_version_1() {
        let order = [0, 3, 1, 2, 1, 2, 2, 1, 2, 0x90, 0x03, 0, 1, b'k', 0, 100, 1, 101, 4, 102];
        let refund = [1, 1, 2, 0xc8, 0x01, 0, 102];
        let mut bytes = vec![1, 4, 1, 1, 3, b'a', b'n', b'n', 0, 1];
        bytes.extend(order);
        bytes.push(1);
        bytes.extend(refund);
        bytes.extend([0, 0, 0]);
        let snapshot = decode_snapshot(&bytes).expect("it was written once");
        let (layout, settings) = (layout(&[&[10]]).into(), settings(Limits::default()).into());
        let state = State::restore(layout, settings, snapshot).expect("it is consistent");
        let order = state.order(OrderId(1)).expect("it is there");
        assert_eq!((order.state, order.amount_minor), (OrderStateName::Refunding, 200));
        let refunds: Vec<_> = state.refunds_of(OrderId(1)).map(|refund| refund.amount_minor).collect();
        assert_eq!(refunds, [100]);
    }
}
