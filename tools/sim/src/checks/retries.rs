//! A retry of a request that has succeeded gets the first answer (I8). `effects.rs` and `reads.rs` compare holds and orders.

use earlybird_proto::{Reason, v1};

use super::allowances::Allowances;
use super::evidence::{names_buyer, read_order};
use super::records::Records;
use crate::describe::describe_attempt;
use crate::methods::Request;
use crate::told::{Attempt, Call};

pub(super) fn check_retries(records: &Records<'_>, allowances: &Allowances) -> Vec<String> {
    let mut violations = Vec::new();
    if records.sale().may_lose_commits {
        return violations;
    }
    for call in
        records.told.calls.iter().filter(|call| {
            call.request.id().is_some() && call.attempts.len() > 1 && !call.request.is_new_hold()
        })
    {
        // It shows the present checkout, and its id only keeps it from claiming a second coupon.
        if matches!(*call.request, Request::UpdateCheckout(_)) {
            continue;
        }
        let Some(first) = call
            .first_reply()
            .filter(|_| !records.outside.erased.iter().any(|buyer| names_buyer(call, buyer)))
        else {
            continue;
        };
        let differs = |retry: &&Attempt| match retry.refusal() {
            Some(failure) => {
                let is_documented = matches!(
                    (&*call.request, failure.reason),
                    (Request::ReissueTicket(_), Reason::TicketNotFound)
                        | (Request::CancelDeposit(_), Reason::OrderState)
                        | (_, Reason::RefundFailed | Reason::PaymentDeclined)
                );
                retry.sent > first.ended
                    && !failure.is_temporary()
                    && !is_documented
                    && !allowances.may_be_stale(retry)
            }
            None => retry.is_replied() && !is_same_answer(records, call, first, retry),
        };
        if let Some(retry) = call.attempts.iter().find(differs) {
            violations.push(format!(
                "I8: a retry gets another answer: {}, and then {}",
                describe_attempt(call, first),
                describe_attempt(call, retry)
            ));
        }
    }
    violations
}

fn is_same_answer(records: &Records<'_>, call: &Call, first: &Attempt, retry: &Attempt) -> bool {
    if let Some(order) = read_order(call, first) {
        return retry.reply::<v1::Order>().is_some_and(|again| again.name == order.name);
    }
    match *call.request {
        Request::ExtendHold(_) | Request::ReleaseHold(_) | Request::CreateLongHold(_) => true,
        Request::ListForResale(_) | Request::WithdrawFromResale(_) => {
            first.reply::<v1::Order>().map(|order| order.name)
                == retry.reply::<v1::Order>().map(|order| order.name)
        }
        Request::StartJob(_) | Request::IssueCoupons(_) => {
            first.reply::<v1::Job>().map(|job| job.name) == retry.reply::<v1::Job>().map(|job| job.name)
        }
        Request::ApplyShow(_) => {
            let name_job = |attempt: &Attempt| Some(attempt.reply::<v1::ApplyShowResponse>()?.job?.name);
            name_job(first) == name_job(retry)
        }
        // The reply has today's pause and cancellation.
        Request::UpdatePerformance(_)
        | Request::PostponePerformance(_)
        | Request::CreatePerformance(_)
        | Request::CopyPerformance(_) => {
            let [first, retry] = [first, retry].map(|attempt| {
                attempt.reply().map(|terms| v1::Performance { pause: None, cancellation: None, ..terms })
            });
            first == retry
        }
        Request::ReissueTicket(_) | Request::RevokeCoupon(_) if !records.outside.erased.is_empty() => true,
        // The time at which a code is revealed follows the present terms.
        Request::ReissueTicket(_) => {
            let [first, retry] = [first, retry].map(|attempt| {
                attempt.reply().map(|ticket| v1::IssuedTicket { reveal_time: None, ..ticket })
            });
            first == retry
        }
        _ => first.outcome == retry.outcome,
    }
}
