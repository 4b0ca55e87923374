//! Decides which uses of access codes succeed. It runs while the codes are locked, and is the same for both databases.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;

use crate::access_codes::{AccessCodeRow, AccessCodeUse, AccessCodeVerdict, CodeReservation};
use crate::base::columns::saturating;
use crate::base::options::whole_ms;

/// A code's key, and a buyer.
type KeyAndBuyer<'u> = (&'u str, &'u str);
/// Key, buyer, id, request, tickets, whether it is pending, and whether it was freed.
pub(crate) type ReservationColumns = (String, String, i64, String, i64, bool, bool);

/// The verdicts of a batch, and the writes that they need.
#[derive(Default)]
pub(crate) struct Redemptions<'u> {
    pub(crate) verdicts: Vec<AccessCodeVerdict>,
    /// New pairs of key and buyer.
    pub(crate) pairs: Vec<KeyAndBuyer<'u>>,
    /// The keys of the codes that gain buyers, by the number that they gain. A batch has few different numbers.
    pub(crate) keys_by_gain: BTreeMap<u32, Vec<&'u str>>,
    /// New reservations: id, key, buyer, request, tickets, and for how many milliseconds each may be pending.
    pub(crate) reservations: Vec<(i64, &'u str, &'u str, String, u32, i64)>,
}

/// A reservation of one of the batch's buyers.
struct OwnReservation {
    id: u64,
    /// The request, while the reservation is pending.
    pending_request: Option<String>,
    tickets: u32,
}

/// The codes of a batch and their buyers, as the uses so far have left them.
#[derive(Default)]
struct CodeTally<'u> {
    /// Buyers and tickets by key.
    totals: HashMap<&'u str, (u32, u32)>,
    bound: HashSet<KeyAndBuyer<'u>>,
    /// Those of `bound` that stay so without a reservation.
    redeemed: HashSet<KeyAndBuyer<'u>>,
    own: HashMap<KeyAndBuyer<'u>, Vec<OwnReservation>>,
    decided: Redemptions<'u>,
}

/// The figures of `codes` include pending reservations. `stored` has the pairs of key and buyer among `uses` that were redeemed before,
/// and `reservations` has the reservations of these pairs.
pub(crate) fn decide_uses<'u>(
    uses: &'u [AccessCodeUse],
    codes: &'u [AccessCodeRow],
    stored: &'u [(String, String)],
    reservations: &'u [ReservationColumns],
) -> Redemptions<'u> {
    let codes: HashMap<&str, _> = codes.iter().map(|code| (&*code.key.0, code)).collect();
    let mut tally = CodeTally::default();
    tally.redeemed.extend(stored.iter().map(|(key, buyer)| (&**key, &**buyer)));
    tally.bound.clone_from(&tally.redeemed);
    for (key, buyer, id, request, tickets, is_pending, is_freed) in reservations {
        let (pair, tickets) = ((&**key, &**buyer), u32::try_from(*tickets).unwrap_or(u32::MAX));
        let pending_request = is_pending.then(|| request.clone());
        tally.own.entry(pair).or_default().push(OwnReservation {
            id: id.cast_unsigned(),
            pending_request,
            tickets,
        });
        if !is_freed && codes.get(pair.0).is_some_and(|code| code.terms.frees_when_unused) {
            tally.bound.insert(pair);
        }
    }
    for wanted in uses {
        let verdict = match codes.get(&*wanted.key.0) {
            Some(code) if code.revoked_at.is_none() && code.terms.include(&wanted.performance) => {
                tally.decide_use(code, wanted)
            }
            _ => AccessCodeVerdict::Invalid,
        };
        tally.decided.verdicts.push(verdict);
    }
    let mut gains: BTreeMap<&str, u32> = BTreeMap::new();
    for (key, _) in &tally.decided.pairs {
        *gains.entry(key).or_default() += 1;
    }
    for (key, gain) in gains {
        tally.decided.keys_by_gain.entry(gain).or_default().push(key);
    }
    tally.decided
}

impl<'u> CodeTally<'u> {
    fn decide_use(&mut self, code: &AccessCodeRow, wanted: &'u AccessCodeUse) -> AccessCodeVerdict {
        let (pair, terms) = ((&*wanted.key.0, wanted.buyer.as_str()), &code.terms);
        let (buyers, tickets) = self.totals.entry(pair.0).or_insert((code.buyers, code.tickets));
        let (own, is_bound) = (self.own.entry(pair).or_default(), self.bound.contains(&pair));
        if !is_bound && *buyers >= code.buyers_max {
            return AccessCodeVerdict::Used;
        }
        let is_covered = |new: &CodeReservation| own.iter().any(|known| Some(known.id) == new.covered_by);
        let new = wanted.reservation.filter(|new| terms.count_tickets() && !is_covered(new));
        let max = if terms.tickets_max == 0 { u32::MAX } else { terms.tickets_max };
        if let Some(new) = new {
            let request = format!("{}/{}", wanted.performance, uuid::Uuid::from_bytes(new.request.0));
            let attempts = own.iter().filter(|known| known.pending_request.as_ref() == Some(&request));
            let left =
                max.saturating_sub(attempts.fold(*tickets, |sum, known| sum.saturating_sub(known.tickets)));
            if terms.tickets_max > 0 && new.tickets > left {
                return AccessCodeVerdict::OutOfTickets { max, left };
            }
            if !wanted.redeems {
                return AccessCodeVerdict::Redeemable(Arc::clone(terms));
            }
            *tickets = tickets.saturating_add(new.tickets);
            own.push(OwnReservation {
                id: new.id,
                pending_request: Some(request.clone()),
                tickets: new.tickets,
            });
            let pending_ms = saturating(whole_ms(new.pending_for));
            self.decided.reservations.push((
                new.id.cast_signed(),
                pair.0,
                pair.1,
                request,
                new.tickets,
                pending_ms,
            ));
        } else if terms.tickets_max > 0 && *tickets >= max && own.is_empty() {
            return AccessCodeVerdict::Used;
        }
        let is_lasting = wanted.redeems && (wanted.is_for_queue || !terms.frees_when_unused);
        if !is_bound {
            if !is_lasting && new.is_none() {
                return AccessCodeVerdict::Redeemable(Arc::clone(terms));
            }
            *buyers += 1;
            self.bound.insert(pair);
        }
        // A late confirmation can leave a code with more buyers than it may store.
        if is_lasting && *buyers <= code.buyers_max && self.redeemed.insert(pair) {
            self.decided.pairs.push(pair);
        }
        AccessCodeVerdict::Redeemed(Arc::clone(terms), code.times_freed)
    }
}
