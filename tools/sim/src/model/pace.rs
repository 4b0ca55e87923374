//! The limits on a buyer's pace, from `docs/api/errors-and-retries.md`. They count from the first thing that the buyer gives back.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use super::{LiveHold, SaleModel, to_ms};
use crate::world::DAY_MS;

const MINUTE_MS: u64 = 60_000;

#[derive(Clone)]
pub(crate) struct Pace {
    since: u64,
    unpaid_holds: u64,
    /// The least and the most. The time of a payment counts only in some cases.
    seat_time_ms: (u64, u64),
    commands: u64,
    minute_from: u64,
    /// The time at which each seat was given back.
    given_back: BTreeMap<u32, u64>,
}

impl SaleModel {
    pub(super) fn begin_pace(&mut self, buyer: &str, at: u64) -> &mut Pace {
        let new = Pace {
            since: at,
            unpaid_holds: 0,
            seat_time_ms: (0, 0),
            commands: 0,
            minute_from: at,
            given_back: BTreeMap::new(),
        };
        Arc::make_mut(&mut self.paces).entry(buyer.to_owned()).or_insert(new)
    }

    pub(super) fn forget_old_paces(&mut self, at: u64) {
        if self.paces.values().any(|pace| pace.since + DAY_MS <= at) {
            Arc::make_mut(&mut self.paces).retain(|_, pace| at < pace.since + DAY_MS);
        }
    }

    pub(super) fn count_command(&mut self, buyer: &str, at: u64) {
        if self.paces.contains_key(buyer) {
            let pace = self.begin_pace(buyer, at);
            if at >= pace.minute_from + MINUTE_MS {
                (pace.minute_from, pace.commands) = (at, 0);
            }
            pace.commands += 1;
        }
    }

    /// `payable_until` is the entry's time, or the start of an outage of the store.
    pub(super) fn count_unpaid_hold(&mut self, number: u64, hold: &LiveHold, at: u64, payable_until: u64) {
        if hold.is_box_office {
            return;
        }
        let until = self.hold_time(at).min(payable_until);
        let is_long_offer = hold.is_offer && self.terms.wire.offer_ttl_max.is_some();
        let counts_max = if is_long_offer { to_ms(self.terms.limits.hold_total_max) } else { u64::MAX };
        let seat_time_ms =
            |end: u64| end.saturating_sub(hold.created_at).min(counts_max) * hold.seats.len() as u64;
        let has_order = self.orders.values().any(|order| order.hold == number);
        let exact_ms = seat_time_ms(until.min(hold.deadline));
        let (least_ms, most_ms) = if has_order { (0, seat_time_ms(until)) } else { (exact_ms, exact_ms) };
        let is_counted = !hold.has_met_pause && self.pause.is_none();
        let pace = self.begin_pace(&hold.buyer, at);
        if is_counted {
            pace.unpaid_holds += 1;
            pace.seat_time_ms = (pace.seat_time_ms.0 + least_ms, pace.seat_time_ms.1 + most_ms);
        }
        self.bar_seats(&hold.buyer, &hold.seats, at);
    }

    pub(super) fn bar_seats(&mut self, buyer: &str, seats: &[u32], at: u64) {
        let pause_ms = self.terms.hold_again_ms();
        let given_back = &mut self.begin_pace(buyer, at).given_back;
        given_back.extend(seats.iter().map(|seat| (*seat, at)));
        given_back.retain(|_, since| at < *since + pause_ms);
    }

    /// Whether the buyer has given the seat back, and must still leave it to others.
    pub(crate) fn is_barred(&self, buyer: &str, seat: u32, now: u64) -> bool {
        let since = self.paces.get(buyer).and_then(|pace| pace.given_back.get(&seat));
        since.is_some_and(|since| now < since + self.terms.hold_again_ms())
    }

    fn has_listed(&self, buyer: &str, seat: u32) -> bool {
        self.sellers
            .get(&seat)
            .and_then(|order| self.orders.get(order))
            .is_some_and(|order| order.wire.buyer_id == buyer)
    }

    /// A seller can hold their own listed seat, but is not offered it.
    pub(crate) fn is_passed_over(&self, buyer: &str, seat: u32, now: u64) -> bool {
        self.is_barred(buyer, seat, now) || self.has_listed(buyer, seat)
    }

    pub(crate) fn has_barred_seats(&self, buyer: &str, now: u64) -> bool {
        let mut seats = self.paces.get(buyer).into_iter().flat_map(|pace| pace.given_back.keys());
        !self.knows_paces(now)
            || seats.any(|seat| self.is_barred(buyer, *seat, now))
            || self.sellers.keys().any(|seat| self.has_listed(buyer, *seat))
    }

    /// The product forgets a buyer's record at some entry after a day, and the model at the first.
    pub(crate) fn knows_paces(&self, now: u64) -> bool {
        self.began_at.is_none_or(|began| now < began + DAY_MS)
    }

    /// Each limit that the buyer may have reached, and whether that is certain.
    pub(super) fn list_pace_limits(&self, buyer: &str, now: u64) -> Vec<(&'static str, bool)> {
        let Some(pace) = self.paces.get(buyer).filter(|pace| now < pace.since + DAY_MS) else {
            return Vec::new();
        };
        let limits = &self.terms.limits;
        let commands = if now < pace.minute_from + MINUTE_MS { pace.commands } else { 0 };
        let counts: [(_, RangeInclusive<u64>, u64); 3] = [
            ("commands_per_minute_max", commands..=commands, limits.commands_per_minute_max().into()),
            (
                "unpaid_holds_per_day_max",
                pace.unpaid_holds..=pace.unpaid_holds,
                limits.unpaid_holds_per_day_max().into(),
            ),
            (
                "unpaid_seat_time_per_day_max",
                pace.seat_time_ms.0..=pace.seat_time_ms.1,
                to_ms(limits.unpaid_seat_time_per_day_max),
            ),
        ];
        let reached = counts.into_iter().filter(|(_, count, max)| *max > 0 && count.end() >= max);
        reached.map(|(name, count, max)| (name, *count.start() >= max && self.knows_paces(now))).collect()
    }
}
