//! Audits that callers ask for. One runs at a time, since each reads a whole journal and holds a copy of the state.

use std::sync::Arc;

use hashbrown::HashMap;
use parking_lot::Mutex;
use tokio::sync::Mutex as Turn;

use super::auth::Caller;
use crate::audit::AuditReport;

#[derive(Default)]
pub(super) struct Audits {
    running: Turn<()>,
    /// By organiser; the house has the empty name. Only signed tokens add a name.
    turns: Mutex<HashMap<Box<str>, Arc<Turn<()>>>>,
}

impl Audits {
    /// The lock to have while asking for audits and reports. So each organiser waits with one at most, and none keeps the others from theirs.
    pub(super) fn turn_of(&self, caller: &Caller) -> Arc<Turn<()>> {
        Arc::clone(self.turns.lock().entry_ref(caller.organiser().unwrap_or_default()).or_default())
    }

    /// Runs an audit after those that were asked for before, and counts what it finds.
    pub(super) async fn run_audit<E>(
        &self,
        audit: impl Future<Output = Result<AuditReport, E>>,
    ) -> Result<AuditReport, E> {
        let _running = self.running.lock().await;
        let report = audit.await?;
        metrics::counter!("earlybird_audits_total").increment(1);
        for check in &report.checks {
            metrics::counter!("earlybird_audit_violations_total", "invariant" => check.id.clone())
                .increment(check.violations);
        }
        Ok(report)
    }
}
