//! A correct client never gets an error of the server, and until the first fault every call gets a definite answer.

use earlybird_proto::Reason;

use super::allowances::Allowances;
use super::evidence::names_buyer;
use super::hall_starts::is_start_taken;
use super::records::Records;
use crate::describe::describe_attempt;
use crate::told::Outcome;
use crate::world::FaultKind;

/// A call that involves no provider is answered within this time.
const ANSWERS_WITHIN_MS: u64 = 900;

pub(super) fn check_availability(records: &Records<'_>, allowances: &Allowances) -> Vec<String> {
    let (profile, mut violations) = (records.sale().profile, Vec::new());
    let first_fault = allowances.faults.iter().min_by_key(|fault| fault.from);
    if let Some(fault) =
        first_fault.filter(|fault| matches!(fault.kind, FaultKind::Crash { .. }) && !profile.has_faults)
    {
        violations.push(format!("availability: a node has ended without a fault: {fault:?}"));
    }
    for (call, attempt) in records.attempts() {
        let (Outcome::Refused(failure) | Outcome::Unknown(failure)) = &attempt.outcome else { continue };
        let is_calm = first_fault.is_none_or(|fault| attempt.ended < fault.from) && !profile.rebalances;
        let is_slow = attempt.ended.ms - attempt.sent.ms > ANSWERS_WITHIN_MS
            && !call.request.asks_provider()
            && !(profile.has_stripe && call.request.method() == "Orders/GetOrder")
            && attempt.position.is_none();
        let edits_season = ["manager", "script"].iter().any(|role| call.client.starts_with(role));
        let is_wrong = match failure.reason {
            // They get in each other's way, and `season/` checks the results.
            Reason::InvalidField | Reason::InvalidPerformance | Reason::Overloaded if edits_season => false,
            _ if is_start_taken(records, call, failure) => false,
            Reason::StoreCorrupt | Reason::PaymentsOff => true,
            // A node keeps a venue in memory that a failover has lost.
            Reason::Internal => !(records.sale().may_lose_commits && call.client.starts_with("curator")),
            Reason::RequestIdReused => !records.outside.erased.iter().any(|buyer| names_buyer(call, buyer)),
            Reason::PerformanceNotFound => call.performance.is_some(),
            // The late repetition of a refused postponement can name a time that has passed. A node whose clock is behind can
            // make a key start before its predecessor.
            Reason::InvalidField
                if failure
                    .metadata
                    .values()
                    .any(|field| field == "full_refund_close_time" || field == "start_after") =>
            {
                false
            }
            Reason::InvalidField | Reason::InvalidPerformance => {
                !["SettleRefund", "SkipDelivery"].iter().any(|name| call.request.method().ends_with(name))
                    && !records.sale().may_lose_commits
            }
            Reason::Overloaded => {
                is_calm && !profile.has_tiny_queues && !call.request.method().ends_with("AuditPerformance")
            }
            // An erasure interrupts an audit.
            Reason::ShardRestarted
                if call.request.method().ends_with("AuditPerformance")
                    && !records.outside.erased.is_empty() =>
            {
                false
            }
            Reason::ShardRestarted => is_calm && !profile.passivates,
            Reason::NotOwner | Reason::Draining | Reason::OwnerLost => is_calm,
            Reason::Unspecified
            | Reason::DeadlineExceeded
            | Reason::OwnerSilent
            | Reason::StoreUnavailable => is_calm && is_slow,
            _ => false,
        };
        if is_wrong {
            violations.push(format!(
                "availability: {}: {}",
                failure.reason.as_str_name(),
                describe_attempt(call, attempt)
            ));
        }
    }
    violations
}
