//! Compares a report with the journals: an audit of each also compares its orders, which the report comes from.
//!
//! A performance is audited if the report or its journal has something of the period: the orders may be lost, or the journal.

use std::collections::BTreeSet;
use std::sync::Arc;

use earlybird_core::audit::{AuditOptions, LiveAuditError, audit_journal};
use earlybird_core::payments::Window;
use earlybird_core::payments::reconciliation::report::{Report, kept_by_reports};
use earlybird_core::runtime::time::from_store;
use earlybird_engine::Millis;
use earlybird_persistence::{PerformanceId, Sequence, StoreError};
use earlybird_proto::v1;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::names;

const PAGE_PERFORMANCES: usize = 500;

impl Api {
    /// Audits some performances, or all whose journals may have entries of the period. It only reads the store.
    pub(super) async fn compare_with_journals(
        &self,
        caller: &Caller,
        report: &Report,
        performances: Option<BTreeSet<PerformanceId>>,
        period: Window,
    ) -> Result<v1::JournalComparison, Problem> {
        let _turn = self.audits.turn_of(caller).lock_owned().await;
        let mut performances = match performances {
            Some(performances) => performances,
            None => BTreeSet::from_iter(self.find_journals_of(period).await?),
        };
        performances.extend(report.lines.keys().map(|line| line.performance.clone()));
        performances.extend(report.damaged.iter().map(|(performance, _)| performance.clone()));
        // A hold that expired late has cost nobody anything, and would stay in the journal for good.
        let options = AuditOptions {
            expiry_bound: Millis(u64::MAX),
            kept_by_reports: Some(kept_by_reports),
            machine: Arc::clone(self.node.clock.machine()),
            ..AuditOptions::default()
        };
        let mut comparison = v1::JournalComparison::default();
        for performance in performances {
            let is_clean = match self.node.catalog.performance(&performance).await {
                Ok(Some(info)) => {
                    let audit = self.audits.run_audit(audit_journal(&*self.node.store, &info, &options));
                    let audit = audit.await.map_err(LiveAuditError::from)?;
                    for check in audit.checks.iter().filter(|check| check.violations > 0) {
                        tracing::warn!(%performance, ?check, "a report differs from the journal");
                    }
                    audit.clean
                }
                Ok(None) | Err(StoreError::Corrupt { .. }) => false,
                Err(error) => return Err(error.into()),
            };
            comparison.performances += 1;
            if !is_clean {
                comparison.differing.push(names::of_performance(&performance));
            }
        }
        Ok(comparison)
    }

    /// The performances that were created before the end of the period, and whose journals do not end before its beginning.
    async fn find_journals_of(&self, period: Window) -> Result<Vec<PerformanceId>, StoreError> {
        let (store, mut found, mut after) = (&self.node.store, Vec::new(), None);
        loop {
            let page = store.list_performances(after.as_ref(), PAGE_PERFORMANCES).await?;
            let Some(last) = page.last() else { return Ok(found) };
            after = Some(last.id.clone());
            let created = page.into_iter().filter(|row| from_store(row.created_at) < period.to);
            let created: Vec<_> = created.map(|row| row.id).collect();
            for (performance, head) in store.heads(&created).await? {
                let Some(before) = head.0.checked_sub(1) else { continue };
                let reaches_period = match store.journal(&performance, Sequence(before), 1).await {
                    Ok(entries) => entries.last().is_none_or(|last| from_store(last.at) >= period.from),
                    // The audit says what is wrong.
                    Err(StoreError::Corrupt { .. }) => true,
                    Err(error) => return Err(error),
                };
                if reaches_period {
                    found.push(performance);
                }
            }
        }
    }
}
