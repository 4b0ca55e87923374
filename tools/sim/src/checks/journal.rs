//! The journal of a performance, with the model's state after each entry and the call that has caused it.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Context as _, anyhow, ensure};
use earlybird_engine::{Entry, Event, RequestId, decode_entry};
use earlybird_persistence::{PerformanceId, Sequence, Store};
use earlybird_proto::v1;
use uuid::Uuid;

use crate::methods::Request;
use crate::model::changes::{ExpectedChange, expect_change};
use crate::model::{Outside, SaleModel, last_segment};
use crate::sale::Sale;
use crate::told::{Call, Told};

pub(super) struct SaleJournal {
    /// `performances/{performance}`.
    pub name: String,
    /// Whether holds are acknowledged from memory.
    pub acks_from_memory: bool,
    pub changes: Vec<ExpectedChange>,
    erasures: u64,
    entries: Vec<Entry>,
    epochs: Vec<u64>,
    /// For each entry, an index into `Told::calls`.
    causes: Vec<Option<usize>>,
    /// By sequence number, so the first is the empty state.
    states: Vec<SaleModel>,
}

impl SaleJournal {
    pub(super) fn new(sale: &Sale, index: usize) -> Self {
        let terms = &sale.performances[index];
        Self {
            name: terms.name.clone(),
            acks_from_memory: terms.hold_ack() == v1::HoldAck::Memory,
            changes: Vec::new(),
            erasures: 0,
            entries: Vec::new(),
            epochs: Vec::new(),
            causes: Vec::new(),
            states: vec![SaleModel::new(Arc::clone(&sale.hall), terms)],
        }
    }

    /// Reads the entries that were committed since the last call, or all of them after an erasure. Fails if the model cannot follow one.
    pub(super) async fn catch_up(
        &mut self,
        store: &dyn Store,
        index: usize,
        outside: &Outside<'_>,
        told: &Told,
    ) -> anyhow::Result<()> {
        let id = PerformanceId::from(last_segment(&self.name));
        let erasures = store.erasures(&id).await?;
        if erasures != self.erasures {
            *self = Self { erasures, ..Self::new(outside.sale, index) };
        }
        let records = store.journal(&id, Sequence(self.len() as u64), 100_000).await?;
        let calls = if records.is_empty() { BTreeMap::new() } else { index_calls(told) };
        for record in records {
            let entry = decode_entry(&record.body)
                .with_context(|| format!("I12: entry {} of {id} cannot be read", record.sequence))?;
            ensure!(
                entry.sequence.0 == self.len() as u64 + 1,
                "I12: {} lacks entry {}",
                self.name,
                self.len() + 1
            );
            let cause = match entry.events.first() {
                Some(Event::Scanned { scan }) => {
                    // The offline scans of a scanner that a failover has lost are recorded without a scanner.
                    let is_maker = |number: u32| {
                        number == scan.scanner
                            || scan.scanner == 0 && self.last_state().find_scanner(number).is_none()
                    };
                    let senders = calls.range((scan.id, 0)..=(scan.id, u32::MAX));
                    senders.filter(|((_, number), _)| is_maker(*number)).map(|(_, call)| call).min()
                }
                _ => entry.request.and_then(|stamp| calls.get(&(stamp.id, 0))),
            }
            .copied();
            let mut state = self.last_state().clone();
            for event in &entry.events {
                let applied =
                    state.apply(outside, &entry, event, cause.map(|call| &*told.calls[call].request));
                applied.map_err(|violation| {
                    anyhow!("{violation}, in entry {} of {}: {event:?}", entry.sequence, self.name)
                })?;
            }
            let changes: Vec<_> = (0..entry.events.len())
                .filter_map(|part| expect_change(self.last_state(), &state, &entry, part))
                .collect();
            self.changes.extend(changes);
            self.states.push(state);
            self.entries.push(entry);
            self.epochs.push(record.epoch.0);
            self.causes.push(cause);
        }
        Ok(())
    }

    pub(super) fn len(&self) -> usize {
        self.entries.len()
    }

    pub(super) fn entry(&self, sequence: usize) -> &Entry {
        &self.entries[sequence - 1]
    }

    pub(super) fn entries(&self) -> &[Entry] {
        &self.entries
    }

    pub(super) fn epoch(&self, sequence: usize) -> u64 {
        self.epochs[sequence - 1]
    }

    /// The index of the call that has caused an entry.
    pub(super) fn cause(&self, sequence: usize) -> Option<usize> {
        self.causes[sequence - 1]
    }

    pub(super) fn find_call<'t>(&self, told: &'t Told, sequence: usize) -> Option<&'t Call> {
        self.cause(sequence).map(|index| &told.calls[index])
    }

    pub(super) fn state(&self, sequence: usize) -> &SaleModel {
        &self.states[sequence]
    }

    pub(super) fn last_state(&self) -> &SaleModel {
        self.state(self.len())
    }
}

/// The first call with each request id, or scan id and scanner. An entry has the hash of a request id.
fn index_calls(told: &Told) -> BTreeMap<(RequestId, u32), usize> {
    let mut calls = BTreeMap::new();
    for (index, call) in told.calls.iter().enumerate().rev() {
        let (scans, scanner) = match &*call.request {
            Request::CheckIn(sent) if call.may_be_executed() => {
                (&*sent.scans, call.scanner.as_ref().map_or(0, |scanner| scanner.number))
            }
            _ => (&[][..], 0),
        };
        let parse = |id: &str| Uuid::try_parse(id).ok().map(|id| RequestId(id.into_bytes()));
        let request_id = call.request.id().and_then(parse).map(RequestId::hashed);
        let scan_ids = scans.iter().filter_map(|scan| parse(&scan.id));
        calls.extend(request_id.into_iter().chain(scan_ids).map(|id| ((id, scanner), index)));
    }
    calls
}
