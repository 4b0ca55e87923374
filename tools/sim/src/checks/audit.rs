//! The product's own audit, run by the owner node. It replays the journal against an independent ledger, and compares it with the
//! newest snapshot, the table of orders and the live state (I12).

use earlybird_proto::v1;

use super::allowances::Allowances;
use super::journal::SaleJournal;
use super::records::Records;
use crate::clients::Crowd;

/// A report, or else the last error, for each performance.
pub(super) async fn run_audits(crowd: &Crowd) -> Vec<Result<v1::AuditReport, String>> {
    let (auditor, mut reports) = (crowd.hire("auditor", 0), Vec::new());
    for performance in &crowd.sale.performances {
        reports.push(
            auditor.probe(None, || v1::AuditPerformanceRequest { name: performance.name.clone() }).await,
        );
    }
    reports
}

pub(super) fn read_reports(
    reports: &[Result<v1::AuditReport, String>],
    records: &Records<'_>,
    allowances: &Allowances,
) -> Vec<String> {
    let read = |(report, journal): (&Result<_, String>, &SaleJournal)| match report {
        Ok(report) => {
            [read_report(report, journal, records, allowances), compare_counts(report, journal)].concat()
        }
        Err(error) => vec![format!("L1: {} cannot be audited: {error}", journal.name)],
    };
    reports.iter().zip(&records.journals).flat_map(read).collect()
}

/// Audits a performance outside the sale's model. A fault may have delayed any of its expiries.
pub(super) async fn find_spare_violations(crowd: &Crowd, name: &str) -> Vec<String> {
    match crowd.hire("auditor", 0).probe(None, || v1::AuditPerformanceRequest { name: name.to_owned() }).await
    {
        Ok(report) => {
            let examples = report.checks.iter().flat_map(|check| &check.examples);
            examples
                .filter(|example| parse_late_expiry(example).is_none())
                .map(|example| format!("audit: {name}: {example}"))
                .collect()
        }
        Err(error) => vec![format!("L1: {name} cannot be audited: {error}")],
    }
}

/// The audit's own figures must be those of the journal.
fn compare_counts(report: &v1::AuditReport, journal: &SaleJournal) -> Vec<String> {
    let last = journal.len().min(report.last_sequence as usize);
    let (mut events, money) = (std::collections::HashMap::new(), report.money.clone().unwrap_or_default());
    for event in journal.entries()[..last].iter().flat_map(|entry| &entry.events) {
        *events.entry(event.kind().to_owned()).or_insert(0) += 1;
    }
    let orders = || journal.state(last).orders.values().map(|order| &order.wire);
    let captured_minor: i64 = orders()
        .filter(|order| {
            order.pay_time.is_some() || order.captured_late && order.state() != v1::order::State::Declined
        })
        .map(|order| order.amount_minor)
        .sum();
    // The audit takes reverted deposits out of the sum.
    let mut causes = orders().flat_map(|order| &order.refunds).map(v1::Refund::reason);
    let has_reversal = causes.any(|cause| cause == v1::refund::Reason::DepositReverted);
    let captured_minor = if has_reversal { money.captured_minor.min(captured_minor) } else { captured_minor };
    let is_clean = report.checks.iter().all(|check| check.violations == 0);
    let expected =
        (last as u64, is_clean, captured_minor, orders().map(|order| order.refunded_minor).sum(), true);
    let told = (
        report.entries,
        report.clean,
        money.captured_minor,
        money.refunded_minor,
        events.iter().all(|(kind, count)| report.events.get(kind) == Some(count)),
    );
    Vec::from_iter((told != expected).then(|| {
        format!(
            "audit: entries, verdict, money and events of {} are {told:?} instead of {expected:?}",
            journal.name
        )
    }))
}

fn read_report(
    report: &v1::AuditReport,
    journal: &SaleJournal,
    records: &Records<'_>,
    allowances: &Allowances,
) -> Vec<String> {
    let is_excused = |example: &str| {
        parse_late_expiry(example).filter(|(sequence, _)| *sequence <= journal.len()).is_some_and(
            |(sequence, late_ms)| {
                let expired_ms = journal.entry(sequence).at.0;
                records.sale().profile.rebalances
                    || records.sale().profile.has_tiny_queues
                    || allowances.may_delay_expiry(expired_ms - late_ms, expired_ms)
            },
        )
    };
    let mut violations = Vec::new();
    for check in &report.checks {
        let examples = check.examples.iter().filter(|example| !is_excused(example));
        violations
            .extend(examples.map(|example| format!("audit: {} of {}: {example}", check.id, journal.name)));
    }
    violations
}

/// The entry and the delay in the audit's words for an expiry that came too late.
fn parse_late_expiry(example: &str) -> Option<(usize, u64)> {
    let numbers = example.strip_prefix("entry ")?.strip_suffix(" ms after its deadline")?;
    let (sequence, late_ms) = numbers.split_once(": a hold expired ")?;
    Some((sequence.parse().ok()?, late_ms.parse().ok()?))
}
