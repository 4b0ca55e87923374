//! Places the clients' calls to one performance along its journal.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use earlybird_engine::Event;
use earlybird_proto::v1;
use prost::Message;

use super::allowances::{Allowances, LEASE_MS};
use super::journal::SaleJournal;
use super::records::Records;
use crate::describe::{describe_attempt, describe_difference};
use crate::methods::Request;
use crate::model::{Outside, SaleModel, parse_number};
use crate::told::{Attempt, Call, Outcome};
use crate::world::Moment;

/// Without faults, every read shows an entry of this age. Seat maps and lists lag by much less.
const VISIBLE_WITHIN_MS: u64 = 1_200;

pub(super) struct Evidence<'a> {
    pub records: &'a Records<'a>,
    pub outside: &'a Outside<'a>,
    pub index: usize,
    pub journal: &'a SaleJournal,
    pub allowances: &'a Allowances,
    pub calls: Vec<&'a Call>,
    /// The entries that each call has caused, by the moment of its first attempt and its request id.
    caused: BTreeMap<(Moment, Option<&'a str>), Vec<usize>>,
    /// For each failover, the span in which a node may have answered from the commits that it lost, in `Moment::ms`.
    lost_histories: Vec<RangeInclusive<u64>>,
    /// A client was told at this moment of the entry with this sequence number.
    revealed: Vec<(Moment, usize)>,
}

impl<'a> Evidence<'a> {
    pub(super) fn new(records: &'a Records<'a>, index: usize, allowances: &'a Allowances) -> Self {
        let (journal, mut caused) = (&records.journals[index], BTreeMap::<_, Vec<usize>>::new());
        for sequence in 1..=journal.len() {
            if let Some(call) = journal.find_call(&records.told, sequence) {
                caused.entry((call.first_sent, call.request.id())).or_default().push(sequence);
            }
        }
        let calls = records.told.calls.iter().filter(|call| call.performance == Some(index)).collect();
        let outside = &records.outside;
        let mut evidence = Self {
            records,
            outside,
            index,
            journal,
            allowances,
            calls,
            caused,
            lost_histories: Vec::new(),
            revealed: Vec::new(),
        };
        evidence.lost_histories = allowances
            .failovers()
            .map(|fault| fault.from.ms..=evidence.find_reload_ms(fault.until))
            .collect();
        evidence.revealed = evidence
            .attempts()
            .filter(|(_, attempt)| !evidence.may_see_lost_history(attempt))
            .filter_map(|(call, attempt)| Some((attempt.ended, evidence.find_revealed(call, attempt)?)))
            .collect();
        evidence
    }

    pub(super) fn attempts(&self) -> impl Iterator<Item = (&'a Call, &'a Attempt)> {
        self.calls.iter().flat_map(|&call| call.attempts.iter().map(move |attempt| (call, attempt)))
    }

    /// The attempts whose answers the model can judge in detail.
    pub(super) fn judged_attempts(&self) -> impl Iterator<Item = (&'a Call, &'a Attempt)> {
        self.attempts()
            .filter(move |(call, attempt)| !self.may_see_lost_history(attempt) && !self.is_about_erased(call))
    }

    pub(super) fn is_about_erased(&self, call: &Call) -> bool {
        self.outside.erased.iter().any(|buyer| names_buyer(call, buyer))
    }

    /// The sequence numbers of the entries that a call has caused.
    pub(super) fn find_entries(&self, call: &'a Call) -> &[usize] {
        self.caused.get(&(call.first_sent, call.request.id())).map_or(&[], Vec::as_slice)
    }

    /// The states that an attempt may have seen, by sequence number. They have every entry that any client was told of before it
    /// began, and none that was asked for after it ended.
    pub(super) fn window(&self, attempt: &Attempt) -> RangeInclusive<usize> {
        let (first, last) = self.lagging_window(attempt).into_inner();
        let known = self.revealed.iter().filter(|(at, _)| *at < attempt.sent).map(|(_, sequence)| *sequence);
        (if self.allowances.may_be_stale(attempt) { 0 } else { known.fold(first, usize::max) })..=last
    }

    /// The same for a read that is correct as of a moment ago.
    pub(super) fn lagging_window(&self, attempt: &Attempt) -> RangeInclusive<usize> {
        let (earliest, latest) = self.allowances.find_clock_span(attempt).into_inner();
        let entries = self.journal.entries();
        let later = self.caused.range((attempt.ended, None)..).map(|(_, entries)| entries[0] - 1);
        let last = later.fold(
            entries.iter().rposition(|entry| entry.at.0 <= latest).map_or(0, |index| index + 1),
            usize::min,
        );
        let is_calm =
            self.allowances.is_calm(attempt.sent.ms.saturating_sub(VISIBLE_WITHIN_MS), attempt.ended.ms);
        let first =
            entries.iter().take_while(|entry| is_calm && entry.at.0 + VISIBLE_WITHIN_MS < earliest).count();
        first.min(last)..=last
    }

    pub(super) fn states(
        &self,
        window: RangeInclusive<usize>,
    ) -> impl DoubleEndedIterator<Item = &'a SaleModel> + Clone {
        window.map(|sequence| self.journal.state(sequence))
    }

    /// The violation, unless the answer is the one that `show` makes of a state in the window.
    pub(super) fn find_misfit<M: Message + Default + PartialEq>(
        &self,
        (call, attempt): (&Call, &Attempt),
        window: RangeInclusive<usize>,
        told: &M,
        show: impl Fn(&SaleModel) -> Option<M>,
    ) -> Option<String> {
        let shown = self.states(window.clone()).rev().filter_map(&show);
        if shown.clone().any(|expected| expected == *told) {
            return None;
        }
        let nearest = shown.map(|expected| describe_difference(&expected, told)).min_by_key(String::len);
        let difference = nearest.unwrap_or_else(|| "there is no such thing".to_owned());
        Some(format!(
            "reads: {difference}: {} fits no state {}",
            describe_attempt(call, attempt),
            describe_window(&window)
        ))
    }

    /// Whether the attempt may have been answered from commits that a failover lost.
    pub(super) fn may_see_lost_history(&self, attempt: &Attempt) -> bool {
        self.lost_histories
            .iter()
            .any(|span| *span.start() <= attempt.ended.ms && attempt.sent.ms <= *span.end())
    }

    /// Whether the reply to this call does not wait for its commit.
    pub(super) fn is_acked_from_memory(&self, call: &Call) -> bool {
        self.journal.acks_from_memory && call.request.is_new_hold()
    }

    /// An owner notices a failover at its next commit. A second owner, whose claim was lost, notices it within its lease.
    fn find_reload_ms(&self, failover: Moment) -> u64 {
        let commits = self.attempts().filter(|(call, attempt)| {
            call.first_sent > failover
                && attempt.is_acknowledged()
                && !self.is_acked_from_memory(call)
                && !self.find_entries(call).is_empty()
        });
        commits.map(|(_, attempt)| attempt.ended.ms + 2 * LEASE_MS).min().unwrap_or(u64::MAX)
    }

    /// The latest entry that an answer shows to exist.
    fn find_revealed(&self, call: &'a Call, attempt: &Attempt) -> Option<usize> {
        let own = self.find_entries(call).first().copied().filter(|_| attempt.is_acknowledged());
        if let Some(order) = read_order(call, attempt) {
            let is_shown = |sequence: &usize| {
                let known = self.journal.state(*sequence).orders.get(&parse_number(&order.name));
                known.is_some_and(|known| {
                    (known.wire.state, known.wire.update_time) == (order.state, order.update_time)
                })
            };
            return (0..=self.journal.len()).find(is_shown).max(own);
        }
        // The entry may be that of a retry, after the acknowledged hold was lost.
        let is_told = |sequence: &usize| {
            let number = attempt.reply::<v1::Hold>().map(|told| parse_number(&told.name));
            matches!(&self.journal.entry(*sequence).events[0], Event::Held { hold, .. } if Some(hold.0) == number)
        };
        own.filter(|sequence| !self.is_acked_from_memory(call) || is_told(sequence))
    }
}

/// The order in the reply, if the method returns one.
pub(super) fn read_order(call: &Call, attempt: &Attempt) -> Option<v1::Order> {
    let method = call.request.method();
    let is_of_order = method.starts_with("Orders/")
        && !matches!(*call.request, Request::ListOrders(_) | Request::QuoteRefund(_));
    (is_of_order
        || matches!(
            *call.request,
            Request::SellHold(_)
                | Request::CorrectChannel(_)
                | Request::IssueComplimentary(_)
                | Request::EndRefund(_)
        ))
    .then(|| attempt.reply())?
}

/// No buyer's id in a run is a part of another's.
pub(super) fn names_buyer(call: &Call, buyer: &str) -> bool {
    call.request.encode().windows(buyer.len()).any(|part| part == buyer.as_bytes())
}

/// Whether a request of the call may have been decided by the end of `other`, without its client knowing when `other` began.
pub(super) fn is_open_during(call: &Call, other: &Attempt) -> bool {
    call.attempts.iter().filter(|attempt| attempt.sent < other.ended).any(|attempt| match &attempt.outcome {
        Outcome::Unknown(_) => true,
        Outcome::Refused(failure) if failure.is_temporary() => true,
        _ => attempt.ended > other.sent,
    })
}

pub(super) fn describe_window(window: &RangeInclusive<usize>) -> String {
    format!("from entry {} to entry {}", window.start(), window.end())
}
