//! Claims on a hall and a start.

use std::collections::BTreeMap;

use async_trait::async_trait;

use super::MemoryStore;
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, UnixMillis, VenueId};
use crate::hall_claims::{HallClaimStore, HallStart};

pub(super) type HallClaims = BTreeMap<(VenueId, UnixMillis), StoredClaim>;

#[derive(Clone)]
pub(super) struct StoredClaim {
    performance: PerformanceId,
    token: String,
    expires_at: UnixMillis,
}

#[async_trait]
impl HallClaimStore for MemoryStore {
    async fn claim_hall_starts(
        &self,
        token: &str,
        starts: &[HallStart],
        now: UnixMillis,
        expires_at: UnixMillis,
    ) -> Result<bool, StoreError> {
        self.write("claim_hall_starts", |tables, _| {
            let mut has_all = true;
            for HallStart { venue, start, performance } in starts.iter().cloned() {
                let key = (venue, start);
                let present = tables.hall_claims.get(&key);
                if present.is_some_and(|claim| claim.performance != performance && claim.expires_at > now) {
                    has_all = false;
                } else {
                    tables
                        .hall_claims
                        .insert(key, StoredClaim { performance, token: token.into(), expires_at });
                }
            }
            Ok(has_all)
        })
        .await
    }

    async fn release_hall_starts(&self, token: &str, now: UnixMillis) -> Result<(), StoreError> {
        self.change("release_hall_starts", |tables| {
            tables.hall_claims.retain(|_, claim| claim.token != token && claim.expires_at > now);
        })
        .await
    }
}
