//! Entries as the journal has them from form 5 on: the names of buyers stand before everything else. So a store can keep them by
//! themselves, and erase one, without knowing what has happened.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::{Entry, Event, Events, RequestStamp};
use crate::{BuyerId, Form, Sequence, Timestamp};

/// What is large is borrowed from an entry that is written.
#[derive(Serialize, Deserialize)]
pub(crate) struct WrittenEntry<Buyers, Text, Happened> {
    form: Form,
    /// One for each event that names a buyer, in their order.
    buyers: Buyers,
    sequence: Sequence,
    at: Timestamp,
    request: Option<RequestStamp>,
    by: Text,
    store_away_since: Option<Timestamp>,
    events: Happened,
}

pub(crate) type BorrowedEntry<'e> = WrittenEntry<SmallVec<&'e BuyerId, 1>, &'e str, &'e Events>;
pub(crate) type ReadEntry = WrittenEntry<SmallVec<BuyerId, 1>, Box<str>, Events>;

impl<'e> From<&'e Entry> for BorrowedEntry<'e> {
    fn from(entry: &'e Entry) -> Self {
        Self {
            form: entry.form,
            buyers: entry.events.iter().filter_map(Event::buyer).collect(),
            sequence: entry.sequence,
            at: entry.at,
            request: entry.request,
            by: &entry.by,
            store_away_since: entry.store_away_since,
            events: &entry.events,
        }
    }
}

impl ReadEntry {
    /// None if it has more buyers than its events name, or fewer.
    pub(crate) fn into_entry(self) -> Option<Entry> {
        let Self { form, buyers, sequence, at, request, by, store_away_since, mut events } = self;
        let mut buyers = buyers.into_iter();
        for buyer in events.iter_mut().filter_map(Event::buyer_mut) {
            *buyer = buyers.next()?;
        }
        let entry = Entry { form, sequence, at, request, by, store_away_since, events, extension: None };
        buyers.next().is_none().then_some(entry)
    }
}
