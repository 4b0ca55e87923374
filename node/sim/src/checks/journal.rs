//! The journal of a performance, with the state after each entry.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Context as _, ensure};
use earlybird_core::catalog::{PerformanceInfo, Venue, VenueBytes as _};
use earlybird_engine::{Entry, Event, RequestId, State, decode_entry, evolve};
use earlybird_persistence::{PerformanceId, Sequence, Store};
use earlybird_proto::names;
use uuid::Uuid;

use crate::told::Call;

pub(super) struct SaleJournal {
    id: PerformanceId,
    /// `performances/{performance}`.
    pub name: String,
    /// Whether holds are acknowledged from memory.
    pub acks_from_memory: bool,
    /// Whether the entries were written under more than one epoch.
    pub has_changed_owner: bool,
    last_epoch: Option<u64>,
    entries: Vec<Entry>,
    /// By sequence number, so the first is the empty state.
    states: Vec<State>,
    /// The entries of each hashed request id and of each scan id.
    by_request: BTreeMap<RequestId, Vec<usize>>,
}

impl SaleJournal {
    pub(super) fn new(id: PerformanceId, empty: State, acks_from_memory: bool) -> Self {
        Self {
            name: names::of_performance(&id),
            id,
            acks_from_memory,
            has_changed_owner: false,
            last_epoch: None,
            entries: Vec::new(),
            states: vec![empty],
            by_request: BTreeMap::new(),
        }
    }

    /// Reads the terms of a performance, and no entry yet.
    pub(super) async fn open(store: &dyn Store, name: &str) -> anyhow::Result<Self> {
        let id = PerformanceId::from(last_segment(name));
        let row = store.performance(&id).await?.with_context(|| format!("{name} is gone"))?;
        let venue = store.venue(&row.venue).await?.with_context(|| format!("the venue of {name} is gone"))?;
        let info = PerformanceInfo::from_row(&row, &Venue::decode(&venue.body, &[])?)?;
        let empty = State::new(Arc::clone(&info.layout), Arc::clone(&info.settings));
        Ok(Self::new(id, empty, info.hold_ack_memory))
    }

    /// Reads the entries that were committed since the last call.
    pub(super) async fn catch_up(&mut self, store: &dyn Store) -> anyhow::Result<()> {
        for record in store.journal(&self.id, Sequence(self.len() as u64), 100_000).await? {
            let entry = decode_entry(&record.body)?;
            ensure!(
                entry.sequence.0 == self.len() as u64 + 1,
                "{} lacks entry {}",
                self.name,
                self.len() + 1
            );
            self.has_changed_owner |=
                self.last_epoch.replace(record.epoch.0).is_some_and(|epoch| epoch != record.epoch.0);
            self.push(entry);
        }
        Ok(())
    }

    pub(super) fn push(&mut self, mut entry: Entry) {
        // The engine asserts that it sees a request once, and would panic before the check that names the buyer.
        let request = entry.request.take();
        let last = self.len();
        let mut state = self.states[last].fork();
        evolve(&mut state, &entry, &mut Vec::new());
        let scan = entry.events.iter().find_map(|event| match event {
            Event::Scanned { scan } => Some(scan.id.hashed()),
            _ => None,
        });
        if let Some(id) = scan.or(request.map(|stamp| stamp.id)) {
            self.by_request.entry(id).or_default().push(last + 1);
        }
        self.states.push(state);
        self.entries.push(entry);
    }

    pub(super) fn len(&self) -> usize {
        self.entries.len()
    }

    pub(super) fn entry(&self, sequence: usize) -> &Entry {
        &self.entries[sequence - 1]
    }

    /// The events of the entries up to `last`.
    pub(super) fn events_until(&self, last: usize) -> impl Iterator<Item = &Event> {
        self.entries[..last].iter().flat_map(|entry| &entry.events)
    }

    pub(super) fn state(&self, sequence: usize) -> &State {
        &self.states[sequence]
    }

    pub(super) fn last_state(&self) -> &State {
        self.state(self.len())
    }

    /// The sequence numbers of the entries that a call has caused.
    pub(super) fn find_entries(&self, call: &Call) -> &[usize] {
        let id = call.request.id().and_then(|id| Uuid::try_parse(id).ok());
        id.and_then(|id| self.by_request.get(&RequestId(id.into_bytes()).hashed())).map_or(&[], Vec::as_slice)
    }
}

/// The id in a resource name.
pub(super) fn last_segment(name: &str) -> &str {
    name.rsplit_once('/').map_or(name, |(_, id)| id)
}

/// The number in the name of a hold or an order. Without one it is 0, which no hold or order has.
pub(super) fn parse_number(name: &str) -> u64 {
    last_segment(name).parse().unwrap_or(0)
}
