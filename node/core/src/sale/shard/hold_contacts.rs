//! Remembers which holds have got a contact, so that the payment of any other hold reads no table.

use std::collections::HashMap;

use earlybird_engine::HoldId;
use parking_lot::Mutex;
use tokio::time::{Instant, timeout_at};
use tokio_util::sync::CancellationToken;

use super::Shard;

const PRUNED_FROM: usize = 1_024;

/// Counts a hold for its mailbox while its payment is on the way to the actor.
///
/// Dropping a claim does not end it, because the actor may still decide the command. It then lapses.
#[derive(Clone)]
pub struct ShareClaim {
    until: Instant,
    ended: CancellationToken,
}

impl ShareClaim {
    /// Call it when the actor has decided the payment, or will never do so.
    pub fn end(&self) {
        self.ended.cancel();
    }

    fn is_running(&self) -> bool {
        !self.ended.is_cancelled() && Instant::now() < self.until
    }
}

pub(super) struct HoldContacts {
    /// The contacts of earlier holds were stored before this shard was loaded.
    first_own: HoldId,
    marks: Mutex<HoldMarks>,
}

#[derive(Default)]
struct HoldMarks {
    claims: HashMap<HoldId, Vec<ShareClaim>>,
    /// The number of holds that the last pruning has left.
    kept: usize,
}

impl HoldContacts {
    pub(super) fn new(first_own: HoldId) -> Self {
        Self { first_own, marks: Mutex::default() }
    }
}

impl Shard {
    #[must_use]
    pub fn may_have_contact(&self, hold: HoldId) -> bool {
        hold < self.contacts.first_own || self.contacts.marks.lock().claims.contains_key(&hold)
    }

    /// Call it before the contact is stored.
    pub fn mark_contact(&self, hold: HoldId) {
        let mut marks = self.contacts.marks.lock();
        if marks.claims.len() >= PRUNED_FROM.max(2 * marks.kept) {
            self.read_state(|state| marks.claims.retain(|&hold, _| state.hold(hold).is_some()));
            marks.kept = marks.claims.len();
        }
        marks.claims.entry(hold).or_default();
    }

    pub(crate) fn claim_share(&self, hold: HoldId, until: Instant) -> ShareClaim {
        let (claim, mut marks) =
            (ShareClaim { until, ended: CancellationToken::new() }, self.contacts.marks.lock());
        let claims = marks.claims.entry(hold).or_default();
        claims.retain(ShareClaim::is_running);
        claims.push(claim.clone());
        claim
    }

    pub(crate) fn is_claimed(&self, hold: HoldId) -> bool {
        self.contacts
            .marks
            .lock()
            .claims
            .get(&hold)
            .is_some_and(|claims| claims.iter().any(ShareClaim::is_running))
    }

    pub(crate) async fn wait_for_claims(&self, hold: HoldId) {
        let claims = self.contacts.marks.lock().claims.get(&hold).cloned().unwrap_or_default();
        for claim in claims {
            let _lapsed = timeout_at(claim.until, claim.ended.cancelled()).await;
        }
    }
}
