//! Places the buyers' calls to one performance along its journal.

use std::ops::RangeInclusive;

use earlybird_engine::{Event, OrderId, OrderStateName, SeatIndex, State};
use earlybird_proto::v1::order::State as WireOrderState;
use earlybird_proto::{Reason, time, v1};

use super::allowances::{Allowances, LEASE_MS};
use super::journal::{SaleJournal, parse_number};
use crate::told::{Attempt, Call, Outcome, Reply, Request};
use crate::world::Moment;

pub(super) struct Evidence<'a> {
    pub journal: &'a SaleJournal,
    pub allowances: &'a Allowances,
    pub calls: Vec<&'a Call>,
    /// For each failover, the span in which a node may have answered from the commits that it lost, in `Moment::ms`.
    lost_histories: Vec<RangeInclusive<u64>>,
    /// A buyer was told at this moment of the entry with this sequence number.
    revealed: Vec<(Moment, usize)>,
    /// The entry with this sequence number was first asked for at this moment.
    requested: Vec<(Moment, usize)>,
}

impl<'a> Evidence<'a> {
    pub(super) fn new(
        journal: &'a SaleJournal,
        calls: impl Iterator<Item = &'a Call>,
        allowances: &'a Allowances,
    ) -> Self {
        let calls: Vec<&Call> = calls.collect();
        let requested = calls
            .iter()
            .filter_map(|call| Some((first_sent(call), *journal.find_entries(call).first()?)))
            .collect();
        let mut evidence =
            Self { journal, allowances, calls, lost_histories: Vec::new(), revealed: Vec::new(), requested };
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

    /// The states that an attempt may have seen, by sequence number. They have every entry that any buyer was told of before it
    /// began, and none that was asked for after it ended.
    pub(super) fn window(&self, attempt: &Attempt) -> RangeInclusive<usize> {
        let known = self.revealed.iter().filter(|(at, _)| *at < attempt.sent).map(|(_, sequence)| *sequence);
        let later =
            self.requested.iter().filter(|(at, _)| *at > attempt.ended).map(|(_, sequence)| sequence - 1);
        let first = if self.allowances.may_be_stale(attempt) { 0 } else { known.max().unwrap_or(0) };
        first..=later.min().unwrap_or(self.journal.len())
    }

    pub(super) fn states(&self, window: RangeInclusive<usize>) -> impl Iterator<Item = &'a State> + Clone {
        window.map(|sequence| self.journal.state(sequence))
    }

    /// Whether the attempt may have been answered from commits that a failover lost.
    pub(super) fn may_see_lost_history(&self, attempt: &Attempt) -> bool {
        self.lost_histories
            .iter()
            .any(|span| *span.start() <= attempt.ended.ms && attempt.sent.ms <= *span.end())
    }

    /// Whether the reply to this call does not wait for its commit.
    pub(super) fn is_acked_from_memory(&self, call: &Call) -> bool {
        self.journal.acks_from_memory && is_new_hold(call)
    }

    /// An owner notices a failover at its next commit. A second owner, whose claim was lost, notices it within its lease.
    fn find_reload_ms(&self, failover: Moment) -> u64 {
        let commits = self.attempts().filter(|(call, attempt)| {
            first_sent(call) > failover
                && is_acknowledged(attempt)
                && !self.is_acked_from_memory(call)
                && !self.journal.find_entries(call).is_empty()
        });
        commits.map(|(_, attempt)| attempt.ended.ms + 2 * LEASE_MS).min().unwrap_or(u64::MAX)
    }

    /// The latest entry that an answer shows to exist.
    fn find_revealed(&self, call: &Call, attempt: &Attempt) -> Option<usize> {
        let own = self.journal.find_entries(call).first().copied().filter(|_| is_acknowledged(attempt));
        match &attempt.outcome {
            Outcome::Replied(Reply::Order(order)) => (0..=self.journal.len())
                .find(|sequence| has_order(self.journal.state(*sequence), order))
                .max(own),
            // The entry may be that of a retry, after the acknowledged hold was lost.
            Outcome::Replied(Reply::Hold(told)) if self.is_acked_from_memory(call) => {
                own.filter(|sequence| {
                    let first = &self.journal.entry(*sequence).events[0];
                    matches!(first, Event::Held { hold, .. } if hold.0 == parse_number(&told.name))
                })
            }
            _ => own,
        }
    }
}

pub(super) fn first_sent(call: &Call) -> Moment {
    call.attempts[0].sent
}

pub(super) fn is_new_hold(call: &Call) -> bool {
    matches!(call.request, Request::HoldSeats(_) | Request::HoldBest(_))
}

/// Whether the answer says that the request was accepted. The provider's refusals come after that.
pub(super) fn is_acknowledged(attempt: &Attempt) -> bool {
    match &attempt.outcome {
        Outcome::Replied(_) => true,
        Outcome::Refused(failure) => matches!(failure.reason, Reason::PaymentDeclined | Reason::RefundFailed),
        Outcome::Unknown(_) => false,
    }
}

/// Whether a request of the call may have been decided by the end of `other`, without its buyer knowing when `other` began.
pub(super) fn is_open_during(call: &Call, other: &Attempt) -> bool {
    call.attempts.iter().filter(|attempt| attempt.sent < other.ended).any(|attempt| match &attempt.outcome {
        Outcome::Unknown(_) => true,
        Outcome::Refused(failure) if failure.is_temporary() => true,
        _ => attempt.ended > other.sent,
    })
}

pub(super) fn are_same_seats(seats: &[SeatIndex], told: &[u32]) -> bool {
    seats.iter().map(|seat| seat.0).eq(told.iter().copied())
}

/// Whether a state has the order exactly as a buyer was told.
pub(super) fn has_order(state: &State, told: &v1::Order) -> bool {
    state.order(OrderId(parse_number(&told.name))).is_some_and(|order| {
        let told_state = match told.state() {
            WireOrderState::Unspecified => return false,
            WireOrderState::Paying | WireOrderState::AwaitingDeposit => OrderStateName::Paying,
            WireOrderState::Paid | WireOrderState::PartiallyRefunded => OrderStateName::Paid,
            WireOrderState::Declined => OrderStateName::Declined,
            WireOrderState::Refunding => OrderStateName::Refunding,
            WireOrderState::Refunded => OrderStateName::Refunded,
        };
        order.state == told_state
            && told.update_time == Some(time::timestamp(order.changed_at.0))
            && (order.buyer.0.as_str(), order.hold.0) == (told.buyer_id.as_str(), parse_number(&told.hold))
            && (order.amount_minor, order.refunded_minor) == (told.amount_minor, told.refunded_minor)
            && are_same_seats(order.lines.seats(), &told.seats)
            && are_same_seats(order.lines.sold_seats(), &told.seats_left)
    })
}
