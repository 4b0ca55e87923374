//! Reads a buyer's holds, waitlist entries and received tickets in the performances of this node. A performance with a hold is always in memory.

use std::collections::BTreeSet;
use std::time::Duration;

use earlybird_engine::{BuyerId, Millis, State};
use earlybird_persistence::{Bucket, Epoch, PerformanceId, StoreError};
use earlybird_proto::cluster::ReadClaimsRequest;
use earlybird_proto::names::{of_ballot, of_hold, of_order, organiser_of};
use earlybird_proto::{time, v1};

use super::{ActivateError, Directory};
use crate::sale::reply::Unavailable;
use crate::sale::shard::Shard;

const DURABLE_WITHIN: Duration = Duration::from_secs(2);
/// A recipient who arrives after the start still needs to find the ticket.
const OVER_AFTER: Millis = Millis(24 * 3_600_000);

pub(crate) struct ClaimsOfBuckets {
    pub claims: v1::BuyerClaims,
    /// The buckets whose claims are complete. Those of other buckets may be outdated.
    pub buckets: BTreeSet<Bucket>,
}

impl Directory {
    pub(crate) async fn read_claims(
        &self,
        request: &ReadClaimsRequest,
    ) -> Result<ClaimsOfBuckets, Unavailable> {
        // Without a valid lease, other nodes may own the buckets by now.
        if !self.parts.lease.is_valid() {
            return Err(Unavailable::Store);
        }
        let loaded_before = self.list_loaded_buckets();
        let is_wanted =
            |id: &str| request.organiser.is_empty() || organiser_of(id) == Some(&request.organiser);
        for id in
            request.waitlisted.iter().filter(|id| is_wanted(id)).map(|id| PerformanceId::from(id.as_str()))
        {
            if self.is_at_rest(&id)
                && !self.is_over(&id).await.map_err(|_| Unavailable::Store)?
                && let Err(ActivateError::Unavailable(unavailable)) = self.get_shard(&id).await
            {
                return Err(unavailable);
            }
        }
        let (buyer, mut claims) = (BuyerId::from(request.buyer.as_str()), v1::BuyerClaims::default());
        for shard in self.select_shards(|shard| is_wanted(shard.performance().id.as_str())) {
            let (found, sequence) =
                shard.read_state(|state| (find_claims(&shard, state, &buyer), state.sequence()));
            if found != v1::BuyerClaims::default() {
                shard.wait_until_durable(sequence, DURABLE_WITHIN).await?;
                claims.holds.extend(found.holds);
                claims.waitlist_entries.extend(found.waitlist_entries);
                claims.group_entries.extend(found.group_entries);
                claims.received_tickets.extend(found.received_tickets);
            }
        }
        let loaded = self.list_loaded_buckets();
        let buckets = loaded.intersection(&loaded_before).map(|(bucket, _)| *bucket).collect();
        Ok(ClaimsOfBuckets { claims, buckets })
    }

    /// The buckets that this node serves, and whose performances are all in memory or at rest.
    fn list_loaded_buckets(&self) -> BTreeSet<(Bucket, Epoch)> {
        let is_loaded =
            |bucket| !self.is_moving(bucket) && !self.is_unread(bucket) && !self.is_leased_by_crash(bucket);
        self.owned_buckets().into_iter().filter(|(bucket, _)| is_loaded(*bucket)).collect()
    }

    /// Without this check, an account page would load every performance that its buyer has ever waited for.
    async fn is_over(&self, id: &PerformanceId) -> Result<bool, StoreError> {
        let Some(info) = self.parts.catalog.performance(id).await? else { return Ok(true) };
        let terms = self.parts.catalog.changes(id, id).await?.pop().and_then(|(_, changes)| changes.terms);
        Ok(terms
            .map_or(info.spec.start_time, |terms| terms.start_time)
            .is_some_and(|start| start.plus(OVER_AFTER) <= self.parts.clock.now()))
    }
}

fn find_claims(shard: &Shard, state: &State, buyer: &BuyerId) -> v1::BuyerClaims {
    let performance = &*shard.performance().name;
    let holds = state.holds_of(buyer).filter_map(|hold| state.live_hold(shard.now(), hold)).map(|hold| {
        v1::BuyerHold {
            name: of_hold(performance, hold.hold),
            performance: performance.to_owned(),
            seats: hold.seats.iter().map(|seat| seat.0).collect(),
            expire_time: Some(time::timestamp(hold.deadline.0)),
            offer: hold.is_offer,
            paying: hold.order.is_some(),
            ballot: state.ballot_turn(&hold).map(|turn| of_ballot(&turn.ballot)).unwrap_or_default(),
        }
    });
    let received: Vec<_> = state.received_by(buyer).collect();
    let received = received.chunk_by(|one, next| one.0 == next.0).map(|tickets| v1::ReceivedTickets {
        order: of_order(performance, tickets[0].0),
        seats: tickets.iter().map(|(_, seat)| seat.0).collect(),
    });
    let v1::ListWaitlistEntriesResponse { entries, group_entries } =
        list_waitlist_entries(performance, state, buyer);
    v1::BuyerClaims {
        holds: holds.collect(),
        waitlist_entries: entries,
        group_entries,
        received_tickets: received.collect(),
    }
}

/// All places of a buyer in the waitlists of a performance, given by its whole name.
#[must_use]
pub fn list_waitlist_entries(
    performance: &str,
    state: &State,
    buyer: &BuyerId,
) -> v1::ListWaitlistEntriesResponse {
    let entry_at = |position| v1::WaitlistEntry {
        performance: performance.to_owned(),
        buyer_id: buyer.0.to_string(),
        position,
        ..Default::default()
    };
    let seats = state.waits_of(buyer).filter_map(|seat| {
        Some(v1::WaitlistEntry { seat: seat.0, ..entry_at(state.waitlist_position(buyer, seat)?) })
    });
    let mut entries: Vec<_> = seats.collect();
    entries.sort_unstable_by_key(|entry| entry.seat);
    let groups = state.groups_of(buyer).map(|group| v1::WaitlistEntry {
        category: state.layout().categories[usize::from(group.category.0)].to_string(),
        count: group.count,
        ..entry_at(group.position)
    });
    v1::ListWaitlistEntriesResponse { entries, group_entries: groups.collect() }
}
