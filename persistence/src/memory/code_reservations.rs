//! The tickets that holds and orders have reserved with access codes.

use std::collections::{BTreeMap, BTreeSet};

use crate::access_codes::AccessCodeRow;
use crate::access_codes::redeem::ReservationColumns;
use crate::base::ids::UnixMillis;

#[derive(Clone)]
pub(super) struct StoredReservation {
    pub(super) key: String,
    pub(super) buyer: String,
    pub(super) request: String,
    pub(super) tickets: u32,
    /// None once the journal has confirmed it.
    pub(super) pending_until: Option<UnixMillis>,
    pub(super) is_freed: bool,
}

/// By id.
#[derive(Clone, Default)]
pub(super) struct Reservations(pub(super) BTreeMap<i64, StoredReservation>);

impl Reservations {
    /// The confirmed reservations, and with a time also those that are pending then.
    fn list_counting(
        &self,
        pending_at: Option<UnixMillis>,
    ) -> impl Iterator<Item = (&i64, &StoredReservation)> {
        let is_pending = move |until: UnixMillis| pending_at.is_some_and(|now| until > now);
        self.0.iter().filter(move |(_, stored)| stored.pending_until.is_none_or(is_pending))
    }

    /// A code's row with the figures that follow from its reservations. `bound` has the redeemed keys and buyers.
    pub(super) fn add_figures(
        &self,
        row: &AccessCodeRow,
        bound: &BTreeSet<(String, String)>,
        pending_at: Option<UnixMillis>,
    ) -> AccessCodeRow {
        let (mut row, mut buyers) = (row.clone(), BTreeSet::new());
        for (_, stored) in self.list_counting(pending_at).filter(|(_, stored)| *stored.key == *row.key.0) {
            row.tickets += stored.tickets;
            let is_counted = bound.contains(&(stored.key.clone(), stored.buyer.clone()));
            buyers.extend((!stored.is_freed && !is_counted).then_some(&stored.buyer));
        }
        if row.terms.frees_when_unused {
            row.buyers += buyers.len() as u32;
        }
        row
    }

    pub(super) fn to_columns(&self, now: UnixMillis) -> Vec<ReservationColumns> {
        let to_columns = |(id, stored): (&i64, &StoredReservation)| {
            let StoredReservation { key, buyer, request, tickets, pending_until, is_freed } = stored.clone();
            (key, buyer, *id, request, tickets.into(), pending_until.is_some(), is_freed)
        };
        self.list_counting(Some(now)).map(to_columns).collect()
    }
}
