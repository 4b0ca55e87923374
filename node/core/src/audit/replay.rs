//! Replays a journal through the engine and into the ledger, entry by entry.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use earlybird_engine::{Entry, Form, Layout, Millis, Settings, Snapshot, State};
use earlybird_engine::{check_invariants, decode_entry, decode_snapshot, encode_snapshot, evolve};
use earlybird_persistence as store;
use earlybird_persistence::{JournalRecord, SnapshotRow, StateHash};

use super::findings::Findings;
use super::ledger::{Ledger, RefundProgress};
use super::rule::Rule;
use crate::runtime::panics::catch_panic;

/// A journal under audit.
#[derive(Debug)]
pub(super) struct Replay {
    layout: Arc<Layout>,
    settings: Arc<Settings>,
    pub(super) findings: Findings,
    pub(super) ledger: Ledger,
    /// The state that the journal gives; none once the engine has refused an entry.
    pub(super) engine: Option<State>,
    /// The newest snapshot, until the replay reaches its entry.
    snapshot: Option<Snapshot>,
    /// The states that others came to, by the entry after which they made a snapshot.
    state_hashes: BTreeMap<u64, StateHash>,
    /// Whether the store takes the performance for being at rest after that entry.
    rests: bool,
    /// The state that the snapshot gives, with the entries after it.
    pub(super) restored: Option<State>,
    pub(super) events: BTreeMap<&'static str, u64>,
    /// What each caller who is named has caused, by what was asked for.
    pub(super) callers: BTreeMap<Box<str>, BTreeMap<&'static str, u64>>,
    pub(super) entries: u64,
    /// Entries between two checks of the engine's whole state.
    check_every_entries: u64,
    /// The entry after which it was checked last.
    engine_checked: Option<u64>,
    /// The last entry that is replayed.
    last: u64,
    /// An entry is missing or unreadable, so the rest of the journal cannot be replayed.
    pub(super) broken: bool,
}

impl Replay {
    /// A replay up to and including entry `last`.
    pub(super) fn new(
        layout: &Arc<Layout>,
        settings: &Arc<Settings>,
        expiry_bound: Millis,
        check_every_entries: u64,
        last: u64,
    ) -> Self {
        Self {
            layout: Arc::clone(layout),
            settings: Arc::clone(settings),
            findings: Findings::new(),
            ledger: Ledger::new(Arc::clone(layout), Arc::clone(settings), expiry_bound),
            engine: Some(State::new(Arc::clone(layout), Arc::clone(settings))),
            snapshot: None,
            state_hashes: BTreeMap::new(),
            rests: false,
            restored: None,
            events: BTreeMap::new(),
            callers: BTreeMap::new(),
            entries: 0,
            check_every_entries: check_every_entries.max(1),
            engine_checked: None,
            last,
            broken: false,
        }
    }

    /// Sets the snapshot to compare with the journal.
    pub(super) fn expect_snapshot(&mut self, row: &SnapshotRow) {
        let sequence = row.sequence.0;
        self.rests = row.rests;
        if row.state_hash.as_ref().is_some_and(|hash| !hash.is_of(&row.body)) {
            self.findings
                .add_violation(Rule::Snapshot, || format!("the snapshot of entry {sequence} is damaged"));
            return;
        }
        match decode_snapshot(&row.body) {
            Ok(snapshot) if snapshot.sequence().0 == sequence => self.snapshot = Some(snapshot),
            Ok(snapshot) => self.findings.add_violation(Rule::Snapshot, || {
                format!("the snapshot of entry {sequence} is one of entry {}", snapshot.sequence())
            }),
            Err(error) => {
                self.findings
                    .add_violation(Rule::Snapshot, || format!("the snapshot of entry {sequence}: {error}"));
            }
        }
        self.reach_snapshot();
    }

    /// Sets the states to compare with that of the journal, for entries that are replayed next.
    pub(super) fn expect_states(&mut self, hashes: Vec<(store::Sequence, StateHash)>) {
        self.state_hashes = hashes.into_iter().map(|(sequence, hash)| (sequence.0, hash)).collect();
    }

    /// Replays one record. Breaks after the last entry, or at a damaged one.
    pub(super) fn replay_record(&mut self, record: &JournalRecord) -> ControlFlow<()> {
        let expected = self.entries + 1;
        if expected > self.last {
            return ControlFlow::Break(());
        }
        self.findings.at_entry(record.sequence.0);
        let Some(entry) = self.decode_record(record, expected) else {
            self.broken = true;
            return ControlFlow::Break(());
        };
        self.entries = expected;
        for event in &entry.events {
            *self.events.entry(event.kind()).or_insert(0) += 1;
        }
        if !entry.by.is_empty() {
            let caused = self.callers.entry(entry.by.clone()).or_default();
            *caused.entry(entry.events[0].kind()).or_insert(0) += 1;
        }
        self.ledger.apply_entry(&entry, record.epoch.0, &mut self.findings);
        self.apply_to_states(&entry);
        self.check_counts();
        self.reach_snapshot();
        self.compare_state();
        if self.entries.is_multiple_of(self.check_every_entries) {
            self.check_engine();
        }
        ControlFlow::Continue(())
    }

    /// Decodes an entry, and checks that it is the next one and that its columns agree with its body.
    fn decode_record(&mut self, record: &JournalRecord, expected: u64) -> Option<Entry> {
        let rule = Rule::Journal;
        let in_order = self.findings.require(rule, record.sequence.0 == expected, || {
            format!("where entry {expected} should be; the rest of the journal is not read")
        });
        if !in_order {
            return None;
        }
        let decoded = decode_entry(&record.body);
        let readable = decoded.as_ref().is_ok_and(|entry| !entry.events.is_empty());
        self.findings.require(rule, readable, || match &decoded {
            Ok(_) => "corrupt: no event; the rest of the journal is not read".to_owned(),
            Err(error) => format!("corrupt: {error}; the rest of the journal is not read"),
        });
        let entry = decoded.ok().filter(|_| readable)?;
        let kind = entry.events[0].kind();
        let said = record.kind.as_deref().unwrap_or(kind);
        let faithful = entry.sequence.0 == expected && entry.at.0 == record.at.0 && kind == said;
        self.findings.require(rule, faithful, || {
            format!(
                "the row says {said} at {}, its body says {kind} at {}, as entry {}",
                record.at, entry.at.0, entry.sequence
            )
        });
        // The engine panics at an entry whose body has another number than the next.
        (entry.sequence.0 == expected).then_some(entry)
    }

    fn apply_to_states(&mut self, entry: &Entry) {
        for (state, rule) in [(&mut self.engine, Rule::Journal), (&mut self.restored, Rule::Snapshot)] {
            let Some(replayed) = state else { continue };
            // The engine panics at an entry that contradicts its state. In a node that stops the performance before a
            // seat is sold twice; here it is a violation.
            let Err(refusal) = catch_panic(|| evolve(replayed, entry, &mut Vec::new())) else { continue };
            *state = None;
            self.findings.add_violation(rule, || format!("the engine refuses it: {refusal}"));
        }
    }

    /// Checks that engine and ledger have the same number of seats in each state (I11).
    pub(super) fn check_counts(&mut self) {
        if let Some(engine) = &self.engine {
            let (engine, ledger) = (engine.counts(), self.ledger.counts());
            self.findings.require(Rule::Counts, engine == ledger, || {
                format!("the engine has {engine:?}, the ledger {ledger:?}")
            });
        }
    }

    /// Restores the snapshot once its entry is reached, and compares it with the state that the journal gives.
    fn reach_snapshot(&mut self) {
        let Some(snapshot) = self.snapshot.take_if(|snapshot| snapshot.sequence().0 == self.entries) else {
            return;
        };
        let is_due = self.ledger.holds().len() > 0
            || self.ledger.refunds().any(|refund| refund.outcome == RefundProgress::Pending);
        self.findings.require(Rule::Snapshot, !(self.rests && is_due), || {
            "no start loads the performance after this entry, but something is due".to_owned()
        });
        let restore = || State::restore(Arc::clone(&self.layout), Arc::clone(&self.settings), snapshot);
        let restored = match catch_panic(restore) {
            Ok(Ok(restored)) => Ok(restored),
            Ok(Err(error)) => Err(error.to_string()),
            Err(refusal) => Err(format!("the engine refuses the snapshot: {refusal}")),
        };
        match restored {
            Ok(restored) => {
                if let Some(engine) = &self.engine {
                    self.findings.require(Rule::Snapshot, restored == *engine, || {
                        "the snapshot of this entry is not the state that the journal comes to".to_owned()
                    });
                }
                self.restored = Some(restored);
            }
            Err(fault) => self.findings.add_violation(Rule::Snapshot, || fault),
        }
    }

    /// Compares the state with the one that a release came to which made a snapshot here.
    fn compare_state(&mut self) {
        let (Some(engine), Some(hash)) = (&self.engine, self.state_hashes.remove(&self.entries)) else {
            return;
        };
        // Releases that wrote format 4 hashed a snapshot of that format, which this one cannot encode.
        if engine.form() == Form::V4 {
            return;
        }
        self.findings.require(Rule::Replays, hash.is_of(&encode_snapshot(&engine.snapshot())), || {
            format!(
                "release {} came to another state here than this one, or its hash is damaged",
                hash.made_by
            )
        });
    }

    /// Checks the engine's whole state, at most once for each entry.
    fn check_engine(&mut self) {
        let Some(engine) = &self.engine else { return };
        if self.engine_checked.replace(self.entries) == Some(self.entries) {
            return;
        }
        let checked = catch_panic(|| check_invariants(engine));
        match checked {
            Ok(Ok(())) => {
                self.findings.require(Rule::Journal, true, String::new);
            }
            Ok(Err(violations)) => {
                for violation in violations {
                    let rule = Rule::of_engine(violation.id);
                    self.findings.add_violation(rule, || format!("by the engine: {}", violation.what));
                }
            }
            Err(refusal) => self.findings.add_violation(Rule::Journal, || {
                format!("the state of the engine cannot be checked: {}", refusal)
            }),
        }
    }

    /// Does the last checks after the end of the journal. A snapshot whose entry was not reached is newer than the
    /// journal, which is a violation unless the journal could not be read to its end.
    pub(super) fn end_journal(&mut self) {
        self.findings.after_the_last_entry();
        if let Some(snapshot) = self.snapshot.take().filter(|_| !self.broken) {
            self.findings.add_violation(Rule::Snapshot, || {
                format!(
                    "the newest snapshot is of entry {}, the journal ends at {}",
                    snapshot.sequence(),
                    self.entries
                )
            });
        }
        self.ledger.require_expiries(&mut self.findings);
        self.check_engine();
        if let (Some(engine), Some(restored)) = (&self.engine, &self.restored) {
            self.findings.require(Rule::Snapshot, engine == restored, || {
                "the newest snapshot and the entries after it do not give the state of the whole journal"
                    .to_owned()
            });
        }
    }
}
