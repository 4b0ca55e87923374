//! Holds and offers: claims on seats until a deadline.

use std::sync::Arc;

use earlybird_engine::{
    BOX_OFFICE_SEATS_MAX, BuyerId, Form, HoldId, LONG_HOLD_MAX, Millis, OrderId, SeatIndex, Seats, Settings,
    Timestamp,
};

use super::buyers::BuyerNumber;
use super::{Ledger, SeatOwner};
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

/// A hold or an offer that has not ended.
#[derive(Clone, Debug)]
pub(super) struct Hold {
    pub(super) buyer: BuyerNumber,
    pub(super) seats: Seats,
    pub(super) deadline: Timestamp,
    pub(super) created_at: Timestamp,
    pub(super) extensions: u32,
    /// The order whose payment is in progress.
    pub(super) order: Option<OrderId>,
    pub(super) is_box_office: bool,
    pub(super) is_long: bool,
    /// The number of payments that were begun.
    pub(super) payments: u32,
    /// Those that it was made under: it keeps its price.
    pub(super) settings: Arc<Settings>,
}

/// A hold of the ledger, for the comparison with the engine.
#[derive(Debug, PartialEq, Eq)]
pub(in crate::audit) struct HoldRecord<'l> {
    pub(in crate::audit) buyer: &'l BuyerId,
    pub(in crate::audit) seats: &'l [SeatIndex],
    pub(in crate::audit) deadline: Timestamp,
    pub(in crate::audit) created_at: Timestamp,
    pub(in crate::audit) extensions: u32,
    pub(in crate::audit) order: Option<OrderId>,
}

impl Ledger {
    /// The longest life of an offer that is made now.
    pub(super) fn find_offer_life_max(&self) -> Millis {
        let long = self.settings.long_offers().unwrap_or_default();
        let until_start = Timestamp(long.start_ms.unwrap_or(0)).since(self.at);
        self.settings.limits.hold_total_ms_max.max(Millis(long.ttl_ms_max.min(until_start.0 / 24)))
    }

    pub(super) fn add_hold(
        &mut self,
        id: HoldId,
        buyer: BuyerNumber,
        seats: &[SeatIndex],
        (deadline, life_max): (Timestamp, Millis),
        findings: &mut Findings,
    ) {
        findings.require(Rule::Journal, !self.settings().is_draft(), || "a draft has a hold".to_owned());
        self.require_open(findings);
        self.require_end_by_close(seats, deadline, findings);
        self.insert_hold(id, buyer, seats, deadline, findings);
        let (record, limits) = (self.buyers.get(buyer), &self.settings.limits);
        let (buyer_max, hold_max) = match self.allotments.origin.is_box_office {
            true => (u32::MAX, BOX_OFFICE_SEATS_MAX),
            false => (limits.seats_per_buyer_max, limits.seats_per_hold_max),
        };
        let in_limits = record.claims <= buyer_max
            && seats.len() <= hold_max as usize
            && match self.allotments.origin.long_until_ms {
                Some(until_ms) => {
                    self.allotments.origin.is_box_office
                        && deadline.0 <= until_ms
                        && until_ms <= self.at.plus(LONG_HOLD_MAX).0
                }
                None => deadline <= self.at.plus(life_max),
            };
        findings.require(Rule::Limits, in_limits, || {
            let name = &record.name.0;
            format!(
                "hold {id} has {} seats until {}, its buyer {name} {}",
                seats.len(),
                deadline.0,
                record.claims
            )
        });
    }

    pub(super) fn insert_hold(
        &mut self,
        id: HoldId,
        buyer: BuyerNumber,
        seats: &[SeatIndex],
        deadline: Timestamp,
        findings: &mut Findings,
    ) {
        // Numbers only grow. Some are missing: those of holds that were acknowledged from memory and lost in a crash.
        findings.require(Rule::Journal, id.0 > self.holds_accepted, || {
            format!("hold {id} follows hold {}", self.holds_accepted)
        });
        self.holds_accepted = self.holds_accepted.max(id.0);
        self.seats.transfer_all(seats, SeatOwner::Nobody, SeatOwner::Hold(id), findings);
        self.claims += seats.len() as u64;
        self.buyers.get_mut(buyer).claims += seats.len() as u32;
        let (seats, created_at) = (Seats::from(seats), self.at);
        let (extensions, order, payments, settings) = (0, None, 0, Arc::clone(&self.settings));
        let is_box_office = self.allotments.origin.is_box_office;
        let is_long = self.allotments.origin.long_until_ms.is_some();
        let hold = Hold {
            buyer,
            seats,
            deadline,
            created_at,
            extensions,
            order,
            is_box_office,
            is_long,
            payments,
            settings,
        };
        self.holds.insert(id, hold);
    }

    /// The time that deadlines are compared with: it stands still in a pause of the sale in which holds wait.
    pub(super) fn hold_time(&self) -> Timestamp {
        let waits = self.pause.as_ref().filter(|pause| pause.holds_wait);
        waits.map_or(self.at, |pause| pause.since)
    }

    /// Adds the length of a pause to all holds. Those that began in it, by an offer, begin at its end. Of a rest it stays known when it
    /// began; releases of form 4 forgot that.
    pub(super) fn prolong_holds(&mut self, pause: Millis) {
        for hold in self.holds.values_mut() {
            hold.deadline = hold.deadline.plus(pause);
            if self.form <= Form::V4 || !self.buyers.get(hold.buyer).name.is_nobody() {
                hold.created_at = hold.created_at.plus(pause).min(self.at);
            }
        }
    }

    pub(super) fn extend_hold(&mut self, id: HoldId, deadline: Timestamp, findings: &mut Findings) {
        // The start or the close of resale can cut a hold short.
        let may_shorten = |hold: &Hold| {
            deadline < hold.deadline && (hold.is_long || self.find_resale_cutoff(&hold.seats).is_some())
        };
        if self.form >= Form::V11
            && self.holds.get(&id).is_some_and(may_shorten)
            && let Some(hold) = self.holds.get_mut(&id)
        {
            (hold.deadline, hold.extensions) = (deadline, hold.extensions + 1);
            return;
        }
        let Some(hold) = self.require_usable_hold(id, Rule::HoldInTime, findings) else { return };
        self.require_end_by_close(&hold.seats, deadline, findings);
        let limits = &self.settings.limits;
        let in_limits = deadline > hold.deadline
            && !hold.is_long
            && hold.extensions < limits.hold_extensions_max
            && deadline <= hold.created_at.plus(limits.hold_total_ms_max);
        findings.require(Rule::Limits, in_limits, || {
            format!("hold {id} goes on until {} after {} extensions", deadline.0, hold.extensions)
        });
        let extensions = hold.extensions + 1;
        self.holds.insert(id, Hold { deadline, extensions, ..hold });
    }

    /// An offer has its time again, also after its deadline.
    pub(super) fn renew_offer(&mut self, id: HoldId, deadline: Timestamp, findings: &mut Findings) {
        let Some(hold) = self.require_hold(id, findings) else { return };
        findings.require(Rule::HoldInTime, hold.order.is_none(), || {
            format!("hold {id} has its time again, paid by {:?}", hold.order)
        });
        let latest = self.at.plus(self.find_offer_life_max());
        let in_limits = hold.deadline < deadline && deadline <= latest;
        findings.require(Rule::Limits, in_limits, || format!("hold {id} goes on until {}", deadline.0));
        let extensions = hold.extensions + 1;
        self.holds.insert(id, Hold { deadline, extensions, ..hold });
    }

    pub(super) fn release_hold(&mut self, id: HoldId, findings: &mut Findings) {
        if let Some(hold) = self.require_usable_hold(id, Rule::HoldInTime, findings) {
            self.free_hold(id, &hold, findings);
        }
    }

    pub(super) fn expire_hold(&mut self, id: HoldId, findings: &mut Findings) {
        let Some(hold) = self.require_hold(id, findings) else { return };
        let due = self.hold_time() >= hold.deadline && hold.order.is_none();
        let is_sold = self.returns.sells_late && self.buyers.get(hold.buyer).name.is_nobody();
        let is_closed = hold.order.is_none()
            && self.find_resale_cutoff(&hold.seats).is_some_and(|close| close <= self.at);
        findings.require(Rule::HoldInTime, due || is_sold || is_closed, || {
            format!("hold {id} expired, due at {} and paid by {:?}", hold.deadline.0, hold.order)
        });
        if due {
            self.timing.record_expiry(hold.deadline, self.at, self.store_away_since, findings);
        }
        self.free_hold(id, &hold, findings);
    }

    /// Finds a hold, and checks that it can be used: its deadline has not passed, and no payment is in progress.
    pub(super) fn require_usable_hold(
        &self,
        id: HoldId,
        rule: Rule,
        findings: &mut Findings,
    ) -> Option<Hold> {
        let hold = self.require_hold(id, findings)?;
        findings.require(rule, self.hold_time() < hold.deadline && hold.order.is_none(), || {
            let (now, deadline) = (self.at.0, hold.deadline.0);
            format!("hold {id} is used at {now}, with the deadline {deadline} and paid by {:?}", hold.order)
        });
        Some(hold)
    }

    pub(super) fn require_hold(&self, id: HoldId, findings: &mut Findings) -> Option<Hold> {
        let hold = self.holds.get(&id).cloned();
        findings.require(Rule::Journal, hold.is_some(), || format!("hold {id} does not live"));
        hold
    }

    pub(super) fn free_hold(&mut self, id: HoldId, hold: &Hold, findings: &mut Findings) {
        self.holds.remove(&id);
        let from = if hold.order.is_some() { SeatOwner::Payment(id) } else { SeatOwner::Hold(id) };
        self.seats.transfer_all(&hold.seats, from, SeatOwner::Nobody, findings);
        self.count_returned_seats(hold.buyer, &hold.seats);
        if !hold.is_box_office {
            self.record_places_given_back(hold.buyer, &hold.seats);
        }
    }

    /// All holds that have not ended, by number.
    pub(in crate::audit) fn holds(&self) -> impl ExactSizeIterator<Item = (HoldId, HoldRecord<'_>)> {
        self.holds.iter().map(|(id, hold)| {
            let Hold { seats, deadline, created_at, extensions, order, .. } = hold;
            let record = HoldRecord {
                buyer: &self.buyers.get(hold.buyer).name,
                seats,
                deadline: *deadline,
                created_at: *created_at,
                extensions: *extensions,
                order: *order,
            };
            (*id, record)
        })
    }
}
