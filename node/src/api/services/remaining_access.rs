//! Lists the access that a revoked key or a removed account has granted. It is not ended too, because a key also creates its successor.

use std::collections::BTreeSet;

use earlybird_core::runtime::time::from_store;
use earlybird_engine::Millis;
use earlybird_proto::v1;

use crate::api::Api;
use crate::api::auth::STAFF_PREFIX;
use crate::api::errors::Problem;

/// No scanner lives longer.
const SCANNER_LIFE_MAX: Millis = Millis(31 * 86_400_000);
const CALLS_PER_READ: usize = 1_000;

impl Api {
    pub(super) async fn find_remaining_access(
        &self,
        subject: String,
    ) -> Result<v1::RemainingAccess, Problem> {
        let (store, now) = (&self.node.store, self.node.clock.now());
        let (keys, staff) = (store.api_keys(true).await?, store.staff(true).await?);
        let (mut remaining, mut creators, mut unvisited) =
            (v1::RemainingAccess::default(), BTreeSet::new(), vec![subject]);
        while let Some(creator) = unvisited.pop() {
            if !creators.insert(creator.clone()) {
                continue;
            }
            for key in keys.iter().filter(|key| key.created_by == creator) {
                unvisited.push(format!("key/{}", key.id));
                let is_live =
                    key.revoked_at.is_none() && key.expires_at.is_none_or(|at| now < from_store(at));
                remaining.api_keys.extend(is_live.then(|| format!("apiKeys/{}", key.id)));
            }
            for account in staff.iter().filter(|account| account.created_by == creator) {
                let name = format!("{STAFF_PREFIX}{}", account.id);
                remaining.staff.extend(account.removed_at.is_none().then(|| name.clone()));
                unvisited.push(name);
            }
        }
        remaining.scanner_performances = self.find_pairings(&creators).await?;
        Ok(remaining)
    }

    /// Scanners are in the states of their performances, so only the admin log has them all in one place.
    async fn find_pairings(&self, creators: &BTreeSet<String>) -> Result<Vec<String>, Problem> {
        let (mut performances, mut before, now) = (BTreeSet::new(), None, self.node.clock.now());
        loop {
            let mut calls = self.node.store.list_admin_calls(before, CALLS_PER_READ).await?;
            calls.retain(|(_, call)| now < from_store(call.called_at).plus(SCANNER_LIFE_MAX));
            let Some((last, _)) = calls.last() else { return Ok(Vec::from_iter(performances)) };
            before = Some(*last);
            for (_, call) in calls {
                if (&*call.method, &*call.outcome) == ("CheckIns/CreateScanner", "OK")
                    && creators.contains(&*call.caller)
                {
                    performances.extend(
                        call.request
                            .split(", ")
                            .find_map(|field| field.strip_prefix("performance: "))
                            .map(str::to_owned),
                    );
                }
            }
        }
    }
}
