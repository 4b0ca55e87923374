//! Answers that were given, by request id (I8).

use std::num::NonZeroU32;

use serde::{Deserialize, Serialize};

use super::key_index::KeyIndex;
use super::slab::Slab;
use crate::stamp::SentStamp;
use crate::{Answer, Form, Limits, Rejection, RequestId, RequestStamp, Timestamp};

/// An answered request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Answered {
    pub(crate) stamp: RequestStamp,
    pub(crate) at: Timestamp,
    pub(crate) answer: Answer,
}

impl Answered {
    /// Format 9 stores no issue time. It is the time of the entry, unless the old ticket was issued in the same millisecond; the retry
    /// is then refused.
    fn recall(&self) -> Answer {
        match self.answer {
            Answer::TicketReissued { seat } => Answer::TicketIssued { seat, issued_at: self.at },
            ref other => other.clone(),
        }
    }

    /// Whether a repetition could cost money: these are forgotten last.
    fn is_about_money(&self) -> bool {
        matches!(self.answer, Answer::PaymentBegun { .. } | Answer::RefundBegun { .. })
    }
}

/// Answered requests, oldest first. Only what was accepted is remembered: a rejected request may be tried again under
/// the same id and is decided afresh (as in AIP-155).
#[derive(Clone, Debug)]
pub(crate) struct Requests {
    records: Slab<Remembered>,
    index: KeyIndex,
    /// How many records are from before form 7, with the id as it was sent.
    unhashed: usize,
    /// The first and the last record of the queue.
    oldest: OptionalSlot,
    newest: OptionalSlot,
    /// The first record that is not about money.
    oldest_without_money: OptionalSlot,
    /// What was answered until then is forgotten, although each entry removes only a few. So no snapshot has it: after an on-sale it
    /// is most of a state. Older forms remember what is not removed.
    forgotten_until: Option<Timestamp>,
}

/// A place in the queue.
#[derive(Clone, Debug)]
struct Remembered {
    answered: Answered,
    /// Who came before it, and after it.
    older: OptionalSlot,
    newer: OptionalSlot,
}

/// The slot of a record, if there is one. It takes four bytes, and there are a million.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct OptionalSlot(Option<NonZeroU32>);

impl OptionalSlot {
    const NONE: Self = Self(None);

    fn of(slot: u32) -> Self {
        Self(slot.checked_add(1).and_then(NonZeroU32::new))
    }

    fn slot(self) -> Option<u32> {
        self.0.map(|number| number.get() - 1)
    }
}

/// How many outdated requests one entry removes at most: more than it can add, so that the memory shrinks, and few, so
/// that the first entry after a quiet hour does not stall.
pub(crate) const FORGOTTEN_PER_ENTRY_MAX: usize = 8;

/// So many requests may stay in the last snapshot of a sale: less than 100 KB.
const KEPT_AT_REST_MAX: usize = 1_000;

impl Requests {
    pub(crate) fn new(seed: u64) -> Self {
        let (records, index) = (Slab::new(), KeyIndex::new(seed));
        Self {
            records,
            index,
            unhashed: 0,
            oldest: OptionalSlot::NONE,
            newest: OptionalSlot::NONE,
            oldest_without_money: OptionalSlot::NONE,
            forgotten_until: None,
        }
    }

    /// The answer that a request was given, if it is remembered.
    pub(crate) fn answer_of(&self, stamp: &SentStamp) -> Result<Option<Answer>, Rejection> {
        match self.find_either(stamp.sent.id, || stamp.hashed_id) {
            None => Ok(None),
            Some(known) if [stamp.sent, stamp.hashed()].contains(&known.stamp) => Ok(Some(known.recall())),
            Some(_) => Err(Rejection::RequestIdReused),
        }
    }

    /// The request that was sent with this id.
    pub(crate) fn find_sent(&self, id: RequestId) -> Option<&Answered> {
        self.find_either(id, || id.hashed())
    }

    /// Looks twice only while records from before form 7 are remembered beside later ones.
    fn find_either(&self, id: RequestId, hashed_id: impl FnOnce() -> RequestId) -> Option<&Answered> {
        let hashed = if self.unhashed < self.records.len() { self.find(hashed_id()) } else { None };
        hashed.or_else(|| if self.unhashed > 0 { self.find(id) } else { None })
    }

    fn slot_of(&self, id: RequestId) -> Option<u32> {
        self.index.find(&id, |slot| self.records.get(slot).answered.stamp.id == id)
    }

    fn find(&self, id: RequestId) -> Option<&Answered> {
        let answered = self.slot_of(id).map(|slot| &self.records.get(slot).answered);
        answered.filter(|answered| !self.is_forgotten(answered))
    }

    fn is_forgotten(&self, answered: &Answered) -> bool {
        self.forgotten_until.is_some_and(|until| answered.at <= until)
    }

    /// Forgets what is too old at `now`, oldest first. Deterministic, since it is part of `evolve`.
    pub(crate) fn forget_outdated(&mut self, now: Timestamp, limits: &Limits, form: Form) {
        if form >= Form::V4 {
            let until = now.0.checked_sub(limits.request_memory_ms.0).map(Timestamp);
            // No snapshot has what was forgotten, so it stays so if the terms let requests be remembered for longer from now on (I12).
            self.forgotten_until = self.forgotten_until.max(until);
        }
        for _ in 0..FORGOTTEN_PER_ENTRY_MAX {
            let Some(oldest) = self.oldest.slot() else { return };
            let answered = &self.records.get(oldest).answered;
            if now.since(answered.at) < limits.request_memory_ms && !self.is_forgotten(answered) {
                return;
            }
            self.remove(oldest);
        }
    }

    /// Remembers an answer, at the price of the oldest if there are too many; from form 4 on, of the oldest without money.
    pub(crate) fn remember(&mut self, mut answered: Answered, limits: &Limits, form: Form) {
        if let Answer::TicketIssued { seat, .. } = answered.answer
            && form < Form::V10
        {
            answered.answer = Answer::TicketReissued { seat };
        }
        debug_assert!(
            self.find(answered.stamp.id).is_none(),
            "I8: a remembered request is replayed, never decided"
        );
        // It may still be in the queue from long ago.
        self.forget(answered.stamp.id);
        if limits.requests_remembered_max == 0 {
            return;
        }
        if self.records.len() >= limits.requests_remembered_max as usize {
            let oldest = self.oldest.slot();
            let forgotten = oldest.filter(|&slot| self.is_forgotten(&self.records.get(slot).answered));
            let without_money = self.oldest_without_money.slot().filter(|_| form >= Form::V4);
            if let Some(slot) = forgotten.or(without_money).or(oldest) {
                self.remove(slot);
            }
        }
        self.push(answered);
    }

    /// Adds the newest, from an entry or from a snapshot.
    pub(crate) fn push(&mut self, answered: Answered) {
        let (id, is_about_money) = (answered.stamp.id, answered.is_about_money());
        self.unhashed += usize::from(!answered.stamp.is_hashed());
        let older = self.newest;
        let slot = self.records.insert(Remembered { answered, older, newer: OptionalSlot::NONE });
        self.index.insert(&id, slot);
        self.newest = OptionalSlot::of(slot);
        match older.slot() {
            Some(older) => self.records.get_mut(older).newer = self.newest,
            None => self.oldest = self.newest,
        }
        if !is_about_money && self.oldest_without_money == OptionalSlot::NONE {
            self.oldest_without_money = self.newest;
        }
    }

    /// Forgets a request before its time, if it is still remembered.
    pub(crate) fn forget(&mut self, id: RequestId) {
        if let Some(slot) = self.slot_of(id) {
            self.remove(slot);
        }
    }

    fn remove(&mut self, slot: u32) {
        if self.oldest_without_money == OptionalSlot::of(slot) {
            self.oldest_without_money = self.next_without_money(slot);
        }
        let Remembered { answered, older, newer } = self.records.remove(slot);
        self.index.remove(&answered.stamp.id, slot);
        self.unhashed -= usize::from(!answered.stamp.is_hashed());
        match older.slot() {
            Some(older) => self.records.get_mut(older).newer = newer,
            None => self.oldest = newer,
        }
        match newer.slot() {
            Some(newer) => self.records.get_mut(newer).older = older,
            None => self.newest = older,
        }
    }

    /// Passes over each payment and refund once, however many requests are forgotten.
    fn next_without_money(&self, slot: u32) -> OptionalSlot {
        let mut place = self.records.get(slot).newer;
        while let Some(record) = place.slot().map(|slot| self.records.get(slot)) {
            if !record.answered.is_about_money() {
                break;
            }
            place = record.newer;
        }
        place
    }

    /// Lets the next clone share all that is large.
    pub(crate) fn share(&mut self) {
        self.records.share();
        self.index.share();
    }

    /// Takes the index out. No request is found until it is put back.
    pub(crate) fn take_index(&mut self) -> KeyIndex {
        std::mem::replace(&mut self.index, KeyIndex::new(0))
    }

    pub(crate) fn put_index(&mut self, index: KeyIndex) {
        self.index = index;
    }

    /// All that are remembered, oldest first.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Answered> {
        self.queue().skip_while(|answered| self.is_forgotten(answered))
    }

    /// How many those are.
    pub(crate) fn count_remembered(&self) -> usize {
        self.records.len() - self.queue().take_while(|answered| self.is_forgotten(answered)).count()
    }

    /// The same with those before them that are forgotten and not removed yet.
    fn queue(&self) -> impl Iterator<Item = &Answered> {
        let record_at = |place: OptionalSlot| place.slot().map(|slot| self.records.get(slot));
        let records = std::iter::successors(record_at(self.oldest), move |record| record_at(record.newer));
        records.map(|record| &record.answered)
    }

    /// When the newest is outdated; none if there are few.
    pub(crate) fn outdated_at(&self, limits: &Limits) -> Option<Timestamp> {
        let newest = &self.records.get(self.newest.slot()?).answered;
        let are_many = self.records.len() > KEPT_AT_REST_MAX && !self.is_forgotten(newest);
        are_many.then(|| newest.at.plus(limits.request_memory_ms))
    }

    /// Whether an id is remembered as an entry has it.
    pub(crate) fn contains(&self, id: RequestId) -> bool {
        self.find(id).is_some()
    }

    /// Answers and keys, which are as many, with those that are forgotten and not removed yet.
    pub(crate) fn lengths(&self) -> (usize, usize) {
        (self.records.len(), self.index.len())
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::{Stage, hold, join};
    use crate::*;

    fn stamp(number: u64) -> RequestStamp {
        RequestStamp { id: RequestId(u128::from(number).to_le_bytes()), fingerprint: number }
    }

    /// Sends a request, and returns whether it was answered before.
    fn is_replayed(stage: &mut Stage, number: u64, action: Action) -> bool {
        let command = Command { request: Some(stamp(number)), ..action.into() };
        match stage.decide_command(&command).expect("this step is accepted") {
            Decision::Replay(_) => true,
            Decision::Commit(entry) => {
                evolve(&mut stage.state, &entry, &mut Vec::new());
                assert_eq!(check_invariants(&stage.state), Ok(()));
                false
            }
        }
    }

    /// Joins and leaves the waitlist of seat 1, under so many request ids.
    fn churn(stage: &mut Stage, buyer: &str, numbers: std::ops::Range<u64>) {
        for number in numbers {
            let leave = Action::LeaveWaitlist { buyer: buyer.into(), seat: SeatIndex(1) };
            let action = if number % 2 == 0 { join(buyer, 1) } else { leave };
            assert!(!is_replayed(stage, number, action));
        }
    }

    /// I8: a retry would hold a second pair of seats.
    #[test]
    fn nobody_makes_others_requests_forgotten() {
        let over_time = LimitsOverTime { requests_per_buyer_max: 10, ..LimitsOverTime::NONE };
        let mut stage = Stage::new(Limits { requests_remembered_max: 20, over_time, ..Limits::default() });
        assert!(!is_replayed(&mut stage, 1, hold("ann", &[1])));
        churn(&mut stage, "ben", 100..200);
        assert!(is_replayed(&mut stage, 1, hold("ann", &[1])));
        let last = Action::LeaveWaitlist { buyer: "ben".into(), seat: SeatIndex(1) };
        assert!(is_replayed(&mut stage, 199, last));
    }

    /// Nobody can try names on a fingerprint without the id, which no entry and no snapshot has.
    #[test]
    fn retries_are_known_across_the_beginning_of_hashed_ids() {
        let (early, late) = (u64::MAX - 1, u64::MAX);
        let mut stage = Stage::new(Limits::default());
        stage.form = Form::V6;
        assert!(!is_replayed(&mut stage, early, hold("ann", &[1])));
        stage.form = Form::V7;
        assert!(!is_replayed(&mut stage, late, hold("ben", &[2])));
        let written = encode_snapshot(&stage.state.snapshot());
        let has_id = |number| written.windows(16).any(|part| part == stamp(number).id.0);
        assert_eq!([early, late].map(has_id), [true, false]);

        let (layout, settings) = (stage.state.layout.clone(), stage.state.terms_in_force.settings.clone());
        let snapshot = decode_snapshot(&written).expect("it was just written");
        let restored = State::restore(layout, settings, snapshot).expect("it is consistent");
        for mut stage in [Stage { state: restored, ..stage }, stage] {
            for (number, action) in [(early, hold("ann", &[1])), (late, hold("ben", &[2]))] {
                assert!(stage.state.has_answered(stamp(number).id));
                assert!(is_replayed(&mut stage, number, action.clone()));
                let request = Some(RequestStamp { fingerprint: 0, ..stamp(number) });
                let reused = decide(&stage.state, stage.now, &Command { request, ..action.into() });
                assert_eq!(reused.err(), Some(Rejection::RequestIdReused));
            }
        }
    }

    #[test]
    fn payments_and_refunds_are_forgotten_last() {
        let limits =
            Limits { requests_remembered_max: 3, over_time: LimitsOverTime::NONE, ..Limits::default() };
        let mut stage = Stage::new(limits);
        let id = stage.hold("ann", &[1, 2]);
        let pay = |payment_key: &str| Action::BeginPayment {
            buyer: "ann".into(),
            hold: id,
            tickets: Box::default(),
            amount_minor: 200,
            payment_key: payment_key.into(),
            coupon: None,
            reference: None,
            route: None,
        };
        assert!(!is_replayed(&mut stage, 1, pay("key")));
        churn(&mut stage, "ben", 100..110);
        assert!(is_replayed(&mut stage, 1, pay("key")));
        // Where there is nothing else, the oldest of them goes.
        for order in 1..=3 {
            stage.must(Action::DeclinePayment { order: OrderId(order), reason: "no cover".into() });
            assert!(!is_replayed(&mut stage, 1 + order, pay("key")));
        }
        assert!(is_replayed(&mut stage, 2, pay("key")));
        assert_eq!(stage.state.requests.lengths(), (3, 3));
        assert!(!stage.state.has_answered(stamp(1).id));
    }

    /// After an on-sale there may be a million, and the few entries that follow remove a few each.
    #[test]
    fn a_snapshot_has_no_outdated_requests() {
        let limits = Limits { over_time: LimitsOverTime::NONE, ..Limits::default() };
        let mut stage = Stage::new(limits);
        stage.hold("ann", &[1, 2]);
        churn(&mut stage, "ben", 100..200);
        stage.pass(limits.request_memory_ms);
        stage.must(join("cleo", 2));
        assert_eq!(stage.state.requests.iter().count(), 100, "no request has made them outdated");
        assert!(!is_replayed(&mut stage, 1, join("dan", 2)));
        assert_eq!((stage.state.requests.iter().count(), stage.state.requests.lengths().0), (1, 93));

        let (layout, settings) = (stage.state.layout.clone(), stage.state.terms_in_force.settings.clone());
        let restored = State::restore(layout, settings, stage.state.snapshot()).expect("it is consistent");
        assert_eq!(restored.requests.lengths().0, 1);
        assert!(restored == stage.state, "I12");
        // Both have forgotten what was request 150, so they decide anew.
        let mut copy = Stage { state: restored, ..stage };
        for stage in [&mut stage, &mut copy] {
            assert!(!is_replayed(stage, 150, join("eve", 2)));
            assert!(is_replayed(stage, 150, join("eve", 2)));
        }
        assert!(copy.state == stage.state, "I12");
    }

    #[test]
    fn what_was_forgotten_stays_so_when_requests_are_remembered_for_longer() {
        let limits = Limits { over_time: LimitsOverTime::NONE, ..Limits::default() };
        let mut stage = Stage::new(limits);
        stage.hold("ann", &[1, 2]);
        churn(&mut stage, "ben", 100..200);
        stage.pass(limits.request_memory_ms);
        assert!(!is_replayed(&mut stage, 1, join("cat", 2)));
        let (layout, settings) = (stage.state.layout.clone(), stage.state.terms_in_force.settings.clone());
        let restored = State::restore(layout, settings, stage.state.snapshot()).expect("it is consistent");
        let mut copy = Stage { state: restored, ..stage };

        let mut settings = stage.state.settings().clone();
        settings.limits.request_memory_ms = Millis(2 * limits.request_memory_ms.0);
        let terms = Terms { revision: 1, display_name: "Carmen".into(), start_time: None, settings };
        for stage in [&mut stage, &mut copy] {
            stage.must(Action::ChangeTerms { terms: Box::new(terms.clone()), assumes_no_buyers: false });
            assert!(!is_replayed(stage, 2, join("dan", 2)));
        }
        assert_eq!(copy.state.requests.iter().count(), 2);
        assert!(copy.state == stage.state, "I12");
    }
}
