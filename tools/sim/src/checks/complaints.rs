//! A healthy cluster logs no false alarm, and faults that a node is built for cause no error but the documented ones.

use super::allowances::Allowances;
use crate::logs::take_complaints;
use crate::sale::Sale;

/// Parts of the messages that the clients, the provider and the receiver cause without any fault.
const EXPECTED: [&str; 8] = [
    "refunds wait for funds",
    "waits for an account",
    "a job failed",
    "an order and the provider's record of it differ",
    "not what the order costs",
    "refused a caller",
    "another payment than the one",
    "a date gives a ballot no seats",
];
/// Parts of the errors that faults cause.
const EXPECTED_AFTER_FAULTS: [&str; 3] = [
    "another node owns these buckets",
    "cannot record what an administrator",
    "this run of the node is over",
];

pub(super) fn check_complaints(sale: &Sale, allowances: &Allowances) -> Vec<String> {
    let first_fault_ms = allowances.faults.iter().map(|fault| fault.from.ms).min().unwrap_or(u64::MAX);
    let unexpected = take_complaints().into_iter().filter(|complaint| {
        let is_any = |parts: &[&str]| parts.iter().any(|part| complaint.message.contains(part));
        let is_calm = complaint.ms < first_fault_ms && !sale.profile.has_faults;
        let is_expected =
            is_any(&EXPECTED) || sale.profile.has_tiny_queues && is_any(&["the node is overloaded"]);
        !is_expected
            && (is_calm || complaint.is_error && !sale.may_lose_commits && !is_any(&EXPECTED_AFTER_FAULTS))
    });
    unexpected
        .map(|complaint| format!("logs: a node complains at {} ms: {}", complaint.ms, complaint.message))
        .collect()
}
