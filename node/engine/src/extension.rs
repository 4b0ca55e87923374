//! The extensions of format 9: tagged fields behind the body of an entry, a snapshot, terms or a venue.
//!
//! ```text
//! format 8    body (postcard, positional, frozen)
//! format 9    body                                  extension (protobuf, optional)
//! ```
//!
//! A record without an extension has the bytes of format 8, apart from the format number. A new field gets the next
//! tag of its message here; `docs/internals/formats.md` has the steps. An extension must not contain a buyer's id,
//! because erasure replaces only the ids at the start of a body.

use prost::Message;

/// Fields of a journal entry and of its events.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct EntryExtension {}

/// Fields of a snapshot.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SnapshotExtension {}

/// Fields of [`crate::Settings`], in every record that stores them.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct TermsExtension {}
