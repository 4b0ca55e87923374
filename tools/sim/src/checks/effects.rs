//! Every acknowledged change is in the journal once and as it was told, and a refused request is not there (I3, I8).

use std::collections::BTreeMap;

use earlybird_engine::Event;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::refund::State as RefundState;
use earlybird_proto::v1::scan::{Direction, Ticket, Verdict};
use earlybird_proto::{Reason, v1};

use super::evidence::{Evidence, read_order};
use crate::describe::{describe_attempt, describe_call, describe_difference};
use crate::methods::Request;
use crate::model::{SaleModel, parse_number, to_time, wire_span, wire_time};
use crate::situations::Situation;
use crate::told::{Attempt, Call};
use crate::world::World;

pub(super) fn check_effects<'a>(evidence: &Evidence<'a>, world: &World) -> Vec<String> {
    let mut violations = Vec::new();
    for &call in &evidence.calls {
        let entries = evidence.find_entries(call);
        if entries.len() > 1 && call.request.is_journalled() {
            // An order remembers its request beyond the performance's memory, but not beyond the erasure of its buyer.
            if matches!(*call.request, Request::IssueComplimentary(_)) && evidence.is_about_erased(call) {
                continue;
            }
            violations.push(format!("I8: {} took effect in entries {entries:?}", describe_call(call)));
            continue;
        }
        let entry = entries.first().copied().filter(|_| call.request.is_journalled());
        if let Some(sequence) = entry.filter(|_| !call.may_be_executed()) {
            violations.push(format!(
                "I8: {} and no attempt was accepted, but it is entry {sequence}",
                describe_attempt(call, &call.attempts[0])
            ));
        }
        for attempt in call.attempts.iter().filter(|attempt| attempt.is_acknowledged()) {
            let Some(fault) = find_fault(evidence, call, attempt, entry) else { continue };
            match find_allowed_loss(evidence, call, attempt) {
                Some(loss) => world.count_at(loss.describe(), attempt.sent.ms),
                None => violations.push(format!("{fault}: {}", describe_attempt(call, attempt))),
            }
        }
    }
    violations.extend(check_session_order(evidence));
    violations
}

/// The documented ways to lose an acknowledged change.
fn find_allowed_loss(evidence: &Evidence<'_>, call: &Call, attempt: &Attempt) -> Option<Situation> {
    let is_from_memory = evidence.is_acked_from_memory(call);
    // A request that is first sent after a failover can only be committed to the new database, unless it needs no commit.
    let precedes_failover = evidence
        .allowances
        .failovers()
        .any(|fault| call.first_sent < fault.until && fault.from < attempt.ended);
    if evidence.may_see_lost_history(attempt)
        && (precedes_failover
            || is_from_memory
            || !call.request.is_journalled()
            || may_have_no_entry(call, attempt))
    {
        return Some(Situation::FailoverLosesChange);
    }
    (is_from_memory && evidence.allowances.may_lose_entries(attempt)).then_some(Situation::MemoryHoldLost)
}

/// Whether the answer can come without an entry of its own.
fn may_have_no_entry(call: &Call, attempt: &Attempt) -> bool {
    match &*call.request {
        Request::CancelDeposit(_) | Request::ReleaseAllotment(_) => true,
        Request::RefundOrder(sent) => {
            sent.refund_account.is_some() && sent.seats.is_empty()
                || !attempt.is_replied() && (sent.paid_outside || sent.paid_by_provider)
        }
        _ => false,
    }
}

fn find_fault(
    evidence: &Evidence<'_>,
    call: &Call,
    attempt: &Attempt,
    entry: Option<usize>,
) -> Option<String> {
    let (id, last) =
        (if call.request.asks_provider() { "I3" } else { "I8" }, *evidence.window(attempt).end());
    let state = evidence.journal.state(last);
    let Some(sequence) = entry else {
        let is_missing = call.request.is_journalled() && !may_have_no_entry(call, attempt)
            || !is_in_effect(evidence, call, attempt, state);
        return is_missing.then(|| format!("{id}: the journal does not have an acknowledged change"));
    };
    if sequence > last {
        return (!may_have_no_entry(call, attempt))
            .then(|| format!("{id}: entry {sequence} was decided after its reply"));
    }
    let difference = find_difference(evidence, call, attempt, sequence, state)?;
    Some(format!("{id}: the reply differs from entry {sequence}: {difference}"))
}

/// For methods without a request id: whether a later state has their effect.
fn is_in_effect(evidence: &Evidence<'_>, call: &Call, attempt: &Attempt, state: &SaleModel) -> bool {
    match &*call.request {
        Request::CancelPerformance(_) => attempt
            .reply::<v1::CancelPerformanceResponse>()
            .is_none_or(|told| to_time(told.cancel_time) == state.cancelled_at),
        Request::RevokeScanner(sent) => {
            state.find_scanner(sent.scanner).is_some_and(|scanner| scanner.revoked)
        }
        Request::UndoCheckIn(sent) => state.find_scan(&sent.scan_id).is_some_and(|scan| scan.wire.undone),
        Request::SettlePayment(sent) => read_order(call, attempt).is_none_or(|order| match sent.outcome() {
            v1::MoneyOutcome::Moved => order.pay_time.is_some() || order.captured_late,
            _ => !order.decline_reason.is_empty(),
        }),
        Request::SettleRefund(sent) => read_order(call, attempt).is_none_or(|order| {
            order
                .refunds
                .iter()
                .any(|refund| refund.number == sent.refund && refund.state() != RefundState::Pending)
        }),
        Request::CheckIn(sent) => {
            let told = attempt.reply::<v1::CheckInResponse>().unwrap_or_default().scans;
            told.len() == sent.scans.len()
                && sent
                    .scans
                    .iter()
                    .zip(&told)
                    .all(|(sent, told)| is_scan_recorded(evidence, state, call, sent, told))
        }
        _ => true,
    }
}

/// The model has decided the recorded input. This compares that input with the request.
fn is_scan_recorded(
    evidence: &Evidence<'_>,
    state: &SaleModel,
    call: &Call,
    sent: &v1::Scan,
    told: &v1::RecordedScan,
) -> bool {
    let Some(recorded) = state.find_scan(&sent.id).map(|scan| &scan.wire) else { return false };
    let is_input = match &sent.ticket {
        Some(Ticket::Seat(seat)) => recorded.by_hand && recorded.seat == Some(*seat),
        // A failover can lose the key that has signed a code.
        Some(Ticket::Code(code)) if code.len() > 100 => {
            recorded.verdict() != Verdict::NotATicket || evidence.outside.sale.may_lose_commits
        }
        _ => recorded.verdict() == Verdict::NotATicket,
    };
    let has_offline_verdict = sent.offline_verdict() == Verdict::Unspecified
        || told.offline_verdict() != Verdict::Unspecified
        || told.scanner != call.scanner.as_ref().map_or(0, |scanner| scanner.number);
    let is_same = (&told.id, told.verdict, told.seat, told.direction() == Direction::Exit)
        == (&sent.id, recorded.verdict, recorded.seat, sent.direction() == Direction::Exit);
    is_input && has_offline_verdict && is_same
}

/// `reads.rs` compares the other fields of an order. `latest` is the last state that the attempt may have seen.
fn find_difference(
    evidence: &Evidence<'_>,
    call: &Call,
    attempt: &Attempt,
    sequence: usize,
    latest: &SaleModel,
) -> Option<String> {
    let (entry, state) = (evidence.journal.entry(sequence), evidence.journal.state(sequence));
    let order = read_order(call, attempt);
    let is_order = |number: u64| order.as_ref().is_some_and(|order| parse_number(&order.name) == number);
    let is_refused_for = |reason| attempt.refusal().is_some_and(|failure| failure.reason == reason);
    let is_true = match &entry.events[0] {
        Event::Held { hold, .. } | Event::Extended { hold, .. } if order.is_none() => {
            return compare_hold(evidence, call, state, hold.0, entry, &attempt.reply()?);
        }
        Event::Released { hold } => attempt.reply::<v1::Hold>().is_some_and(|told| {
            parse_number(&told.name) == hold.0
                && told.state() == v1::hold::State::Released
                && told.seats.is_empty()
        }),
        Event::WaitlistJoined { seat, buyer } => {
            let position = state.find_position(&buyer.0, seat.0);
            attempt
                .reply::<v1::WaitlistEntry>()
                .is_some_and(|told| (told.seat, Some(told.position)) == (seat.0, position))
        }
        Event::PaymentBegun { order: number, .. } if is_refused_for(Reason::PaymentDeclined) => {
            let told = attempt.refusal().and_then(|failure| failure.metadata.get("provider_reason"));
            told.is_some_and(|told| !told.is_empty() && latest.orders[&number.0].wire.decline_reason == *told)
        }
        Event::PaymentBegun { order: number, .. } => {
            is_order(number.0)
                && (!matches!(*call.request, Request::PayHold(_))
                    || order
                        .is_some_and(|order| order.state() != State::Paying || order.next_action.is_some()))
        }
        Event::RefundBegun { order: number, refund, .. }
        | Event::RefundAccountGiven { order: number, refund } => {
            // A cashier may report a refused refund as paid a moment later.
            let has_failed = evidence
                .window(attempt)
                .filter_map(|at| evidence.journal.state(at).orders.get(&number.0))
                .any(|order| {
                    order
                        .wire
                        .refunds
                        .iter()
                        .any(|known| known.number == refund.0 && known.state() == RefundState::Failed)
                });
            is_order(number.0)
                && order.is_some_and(|order| order.refunds.iter().any(|told| told.number == refund.0))
                || is_refused_for(Reason::RefundFailed) && has_failed
        }
        Event::SeatsExchanged { order: number, .. } => {
            is_order(number.0)
                && order.is_some_and(|order| {
                    order.exchanges.len() >= state.orders[&number.0].wire.exchanges.len()
                })
        }
        Event::DepositCancelled { order: number, .. } => is_order(number.0),
        Event::TicketReissued { seat, issued_at, .. } => attempt
            .reply::<v1::IssuedTicket>()
            .is_some_and(|told| (told.seat, told.issue_time) == (seat.0, wire_time(issued_at.0))),
        Event::TermsChanged { .. } => attempt
            .reply::<v1::Performance>()
            .is_some_and(|told| told.etag == state.terms.revision.to_string()),
        Event::ScannerCreated { scanner } => {
            let told = attempt.reply::<v1::Scanner>().map(|told| v1::Scanner {
                token: String::new(),
                pairing_link: String::new(),
                ..told
            });
            told.as_ref() == state.find_scanner(scanner.number)
        }
        _ => true,
    };
    (!is_true).then(|| format!("{:?}", entry.events[0]))
}

/// A retry gets the first answer, with the present time.
fn compare_hold(
    evidence: &Evidence<'_>,
    call: &Call,
    state: &SaleModel,
    number: u64,
    entry: &earlybird_engine::Entry,
    told: &v1::Hold,
) -> Option<String> {
    let mut expected = state.show_hold(number, entry.at.0)?;
    if let Event::Held { together, .. } = entry.events[0] {
        expected.together = together;
    }
    let remaining_ms = to_time(expected.expire_time)?.saturating_sub(to_time(told.server_time).unwrap_or(0));
    (expected.server_time, expected.remaining) = (told.server_time, wire_span(remaining_ms));
    if evidence.is_about_erased(call) {
        expected = v1::Hold { name: expected.name, seats: expected.seats, ..told.clone() };
    }
    (expected != *told).then(|| describe_difference(&expected, told))
}

/// Holds, extensions, joins and leaves that one session has sent are decided in their order.
fn check_session_order<'a>(evidence: &Evidence<'a>) -> Vec<String> {
    let mut batches: BTreeMap<_, BTreeMap<usize, (usize, &'a Call)>> = BTreeMap::new();
    for &call in &evidence.calls {
        let may_overtake =
            matches!(*call.request, Request::PayHold(_) | Request::ReleaseHold(_) | Request::RefundOrder(_));
        if let ([attempt], [sequence], false) = (&*call.attempts, evidence.find_entries(call), may_overtake) {
            batches
                .entry(attempt.sent)
                .or_default()
                .extend(attempt.position.map(|position| (position, (*sequence, call))));
        }
    }
    let disordered =
        batches.values().filter(|batch| !batch.values().is_sorted_by_key(|(sequence, _)| *sequence));
    let list = |batch: &BTreeMap<usize, (usize, &Call)>| {
        batch
            .values()
            .map(|(sequence, call)| format!("{sequence} for {}", describe_call(call)))
            .collect::<Vec<_>>()
    };
    disordered
        .map(|batch| format!("sessions: commands are decided out of order: {:?}", list(batch)))
        .collect()
}
