//! The product's own audit, run by the owner node. It replays the journal against an independent ledger, and compares it with the
//! newest snapshot, the table of orders and the live state (I12).

use earlybird_persistence::Store;
use earlybird_proto::v1;
use earlybird_proto::v1::admin_client::AdminClient;

use super::allowances::Allowances;
use super::journal::SaleJournal;
use super::recovery::retry_until_recovered;
use crate::world::World;

pub(super) async fn check_audit(
    world: &World,
    store: &dyn Store,
    journal: &mut SaleJournal,
    allowances: &Allowances,
) -> anyhow::Result<Vec<String>> {
    let name = journal.name.clone();
    let audited = retry_until_recovered(|| {
        let (request, mut client) =
            (v1::AuditPerformanceRequest { name: name.clone() }, AdminClient::new(world.connect(0)));
        async move { client.audit_performance(request).await }
    });
    match audited.await {
        Ok(report) => {
            journal.catch_up(store).await?;
            Ok(read_report(&report, journal, allowances))
        }
        Err(error) => Ok(vec![format!("L1: {name} cannot be audited: {error}")]),
    }
}

fn read_report(report: &v1::AuditReport, journal: &SaleJournal, allowances: &Allowances) -> Vec<String> {
    let is_excused = |example: &str| {
        parse_late_expiry(example).filter(|(sequence, _)| *sequence <= journal.len()).is_some_and(
            |(sequence, late_ms)| {
                let expired_ms = journal.entry(sequence).at.0;
                allowances.may_delay_expiry(expired_ms - late_ms, expired_ms)
            },
        )
    };
    let mut violations = Vec::new();
    for check in &report.checks {
        let examples = check.examples.iter().filter(|example| !is_excused(example));
        violations.extend(
            examples.map(|example| format!("{}: the audit of {} reports: {example}", check.id, journal.name)),
        );
    }
    violations
}

/// The entry and the delay in the audit's words for an expiry that came too late.
fn parse_late_expiry(example: &str) -> Option<(usize, u64)> {
    let numbers = example.strip_prefix("entry ")?.strip_suffix(" ms after its deadline")?;
    let (sequence, late_ms) = numbers.split_once(": a hold expired ")?;
    Some((sequence.parse().ok()?, late_ms.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checks::fixture_for_tests::{Scene, assert_one};
    use crate::world::FaultKind;

    #[test]
    fn freeze_excuses_a_late_expiry_and_nothing_else() {
        let mut scene = Scene::new();
        scene.hold("kim", 1, 3, 100);
        let examples = ["entry 1: a hold expired 300 ms after its deadline", "entry 1: two claims"]
            .map(String::from)
            .into();
        let report = v1::AuditReport {
            checks: vec![v1::AuditCheck { examples, ..Default::default() }],
            ..Default::default()
        };
        assert_eq!(read_report(&report, &scene.journal, &scene.allowances).len(), 2);
        scene.fault(FaultKind::Freeze { node: 0, stops_clock: false }, 600, 990);
        assert_one(&read_report(&report, &scene.journal, &scene.allowances), "two claims");
    }
}
