//! A refusal was true at some time during its call, and a request that was accepted is not refused when it is repeated (I8).

use earlybird_proto::Reason;
use earlybird_proto::v1::sale_phase::Kind;

use super::evidence::{Evidence, describe_window, is_open_during};
use super::hall_starts::is_start_taken;
use crate::describe::describe_attempt;
use crate::methods::Request;
use crate::model::SaleModel;
use crate::told::{Attempt, Call, Failure};

pub(super) fn check_refusals(evidence: &Evidence<'_>) -> Vec<String> {
    let mut violations = Vec::new();
    for (call, attempt) in evidence.judged_attempts() {
        let Some(failure) =
            attempt.refusal().filter(|failure| !failure.is_temporary() && !attempt.is_acknowledged())
        else {
            continue;
        };
        let (first, mut last) = evidence.window(attempt).into_inner();
        if let Some(&own) = evidence.find_entries(call).first().filter(|_| call.request.is_journalled()) {
            if failure.reason == Reason::TicketNotFound {
                continue;
            }
            if own <= first {
                violations.push(format!(
                    "I8: {}, although it was entry {own} by then",
                    describe_attempt(call, attempt)
                ));
                continue;
            }
            last = last.min(own - 1);
        }
        if is_of_coupon_or_code(failure) || may_rest_on_lost_entry(evidence, call, attempt, failure) {
            continue;
        }
        if is_start_taken(evidence.records, call, failure) {
            continue;
        }
        if failure.reason == Reason::PresaleOnly && is_presale_added(evidence, attempt) {
            continue;
        }
        if !evidence
            .states(first..=last)
            .rev()
            .any(|state| is_justified(evidence, call, attempt, failure, state))
        {
            let now = *evidence.allowances.find_clock_span(attempt).end();
            let objections =
                evidence.journal.state(last).judge(evidence.outside, call, now, now).unwrap_or_default();
            let (told, window) = (describe_attempt(call, attempt), describe_window(&(first..=last)));
            violations.push(format!(
                "refusals: {} is untrue: {told} fits no state {window}, the last of which has {objections:?}",
                failure.reason.as_str_name()
            ));
        }
    }
    violations
}

/// A grade is looked up only if the terms ask for one. So a call has none if an update adds the presale while it waits.
fn is_presale_added(evidence: &Evidence<'_>, attempt: &Attempt) -> bool {
    let now = *evidence.allowances.find_clock_span(attempt).end();
    let is_presale =
        |state: &SaleModel| state.terms.find_phase(now).is_some_and(|phase| phase.kind() == Kind::Presale);
    evidence.states(evidence.window(attempt)).skip_while(|state| is_presale(state)).any(is_presale)
}

/// `coupons.rs` and `codes.rs` check these.
pub(super) fn is_of_coupon_or_code(failure: &Failure) -> bool {
    let reason = failure.reason.as_str_name();
    let is_of_state = ["COUPON_", "CAMPAIGN_", "ACCESS_CODE_"].iter().any(|start| reason.starts_with(start));
    is_of_state && failure.reason != Reason::CouponNotApplicable
        || failure.metadata.get("limit").is_some_and(|limit| limit == "tickets_max")
}

/// Errors about the buyer's own order, seats or limits are durable. Others are sent at once, so they may rest on an entry that was lost.
fn may_rest_on_lost_entry(
    evidence: &Evidence<'_>,
    call: &Call,
    attempt: &Attempt,
    failure: &Failure,
) -> bool {
    use Reason::*;
    let is_durable = matches!(
        failure.reason,
        PaymentInProgress
            | OrderState
            | AlreadyWaiting
            | AlreadyHolder
            | SeatGivenBack
            | LimitReached
            | OrderNotFound
    );
    // This limit follows from the terms alone.
    let is_durable =
        is_durable && failure.metadata.get("limit").is_none_or(|limit| limit != "seats_per_hold_max");
    let is_quote = matches!(*call.request, Request::QuotePrice(_) | Request::QuoteRefund(_));
    (!is_durable && failure.reason != SeatTaken || is_quote) && evidence.allowances.may_lose_entries(attempt)
}

fn is_justified(
    evidence: &Evidence<'_>,
    call: &Call,
    attempt: &Attempt,
    failure: &Failure,
    state: &SaleModel,
) -> bool {
    if failure.reason == Reason::SeatTaken && evidence.allowances.may_lose_entries(attempt) {
        return failure
            .seats()
            .into_iter()
            .all(|seat| !state.is_free(seat) || is_contested(evidence, attempt, seat));
    }
    let span = evidence.allowances.find_clock_span(attempt);
    let changes = state.terms.list_phase_changes().filter(|time| span.contains(time));
    let times = [*span.end(), *span.start()].into_iter().chain(changes);
    times.flat_map(|time| [(time, time), (*span.end(), time)]).any(|(now, true_time)| {
        let objections = state.judge(evidence.outside, call, now, true_time);
        objections.is_none_or(|objections| objections.iter().any(|objection| objection.explains(failure)))
    })
}

/// Whether an entry that was lost may have taken a seat by the end of the refused attempt.
fn is_contested(evidence: &Evidence<'_>, refused: &Attempt, seat: u32) -> bool {
    let may_take_seat = |call: &Call| {
        let asks = match &*call.request {
            Request::HoldSeats(sent) => sent.seats.contains(&seat),
            Request::ExchangeSeats(sent) => sent.new_seats.contains(&seat),
            Request::UnblockSeats(_) | Request::ReleaseAllotment(_) | Request::UpdatePerformance(_) => true,
            Request::HoldBestAvailable(_) | Request::IssueComplimentary(_) | Request::CreateLongHold(_) => {
                true
            }
            Request::PostponePerformance(_) => true,
            _ => false,
        };
        let is_from_memory = evidence.is_acked_from_memory(call)
            && call.attempts.iter().any(|attempt| attempt.sent < refused.ended && attempt.is_acknowledged());
        // The refused attempt cannot be the cause of its own refusal.
        let is_alone = matches!(&*call.attempts, [only] if std::ptr::eq(only, refused));
        asks && !is_alone && (is_from_memory || is_open_during(call, refused))
    };
    let last = evidence.journal.last_state();
    let is_freed_for_waiter = evidence.states(evidence.window(refused)).any(|state| {
        !state.list_waiters(seat).is_empty() || !state.groups.is_empty() || state.find_seller(seat).is_some()
    });
    evidence.calls.iter().any(|call| may_take_seat(call))
        || is_freed_for_waiter
        || last.orders.values().any(|order| order.wire.captured_late && order.sold_seats.contains(&seat))
}
