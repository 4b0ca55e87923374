//! Transfers, and the holders of transferred tickets (I24).

use std::collections::BTreeMap;

use earlybird_engine::{BuyerId, Event, Form, OrderId, SeatIndex, TRANSFER_TTL, Transfer};
use hashbrown::HashMap;

use super::Ledger;
use super::buyers::BuyerNumber;
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

#[derive(Debug, Default)]
pub(super) struct TransferBook {
    offered: HashMap<OrderId, Vec<Transfer>>,
    holders: BTreeMap<(OrderId, SeatIndex), BuyerNumber>,
    /// The seats whose holder the current entry has changed, until it reissues their tickets.
    pub(super) without_new_code: Vec<SeatIndex>,
}

impl Ledger {
    pub(super) fn apply_transfer_event(&mut self, event: &Event, findings: &mut Findings) {
        match event {
            Event::TransferOffered(transfer) => {
                let (id, seats) = (transfer.order_id(), transfer.seat_indexes());
                self.require_untransferred(id, &seats, findings);
                self.require_movable(transfer, findings);
                let is_right = self.are_transfers_open()
                    && transfer.deadline_ms <= self.at.plus(TRANSFER_TTL).0
                    && self.order(id).is_some_and(|order| order.state == self.find_usable_state(id, &seats));
                findings.require(Rule::Transfers, is_right, || {
                    format!("the terms or order {id} allow no transfer of {seats:?}")
                });
                self.end_links(id, &seats);
                self.transfers.offered.entry(id).or_default().push((**transfer).clone());
            }
            Event::TransferCancelled(transfer) => self.close_transfer(transfer, findings),
            Event::TransferAccepted { buyer, transfer } => self.accept_transfer(buyer, transfer, findings),
            Event::TransferReturned { buyer, transfer } => self.return_transfer(buyer, transfer, findings),
            _ => {}
        }
    }

    pub(super) fn end_links(&mut self, id: OrderId, seats: &[SeatIndex]) {
        if let Some(links) = self.transfers.offered.get_mut(&id).filter(|_| self.form >= Form::V11) {
            links.retain(|link| !link.seat_indexes().iter().any(|seat| seats.contains(seat)));
        }
    }

    /// From format 11 on, a link binds its seats only while it can be accepted.
    fn is_binding(&self, link: &Transfer) -> bool {
        let is_movable = |&seat: &SeatIndex| {
            self.is_unused(seat) && self.ticket(seat).is_some_and(|(order, ..)| order == link.order_id())
        };
        self.at.0 < link.deadline_ms
            && (self.form < Form::V11
                || self.are_transfers_open() && link.seat_indexes().iter().all(is_movable))
    }

    fn close_transfer(&mut self, transfer: &Transfer, findings: &mut Findings) {
        let offered = self.transfers.offered.entry(transfer.order_id()).or_default();
        let was_open = offered.extract_if(.., |open| open == transfer).count() > 0;
        findings.require(Rule::Transfers, was_open, || {
            format!("no transfer of {:?} is open in order {}", transfer.seats, transfer.order)
        });
    }

    fn accept_transfer(&mut self, name: &BuyerId, transfer: &Transfer, findings: &mut Findings) {
        let (id, seats, buyer) = (transfer.order_id(), transfer.seat_indexes(), self.buyers.number_of(name));
        self.close_transfer(transfer, findings);
        self.require_untransferred(id, &seats, findings);
        self.require_movable(transfer, findings);
        let is_right = self.are_transfers_open()
            && self.at.0 < transfer.deadline_ms
            && self.buyer_of_order(id) != Some(buyer);
        findings.require(Rule::Transfers, is_right, || {
            format!("{} accepts {seats:?} too late, or has paid for them", name.0)
        });
        self.transfers.holders.extend(seats.iter().map(|&seat| ((id, seat), buyer)));
        self.transfers.without_new_code.extend(seats.iter().copied());
        let record = self.buyers.get_mut(buyer);
        record.claims += seats.len() as u32;
        findings.require(Rule::Limits, record.claims <= self.settings.limits.seats_per_buyer_max, || {
            format!("{} has {} seats after a transfer", name.0, record.claims)
        });
        self.touch_order(id, findings);
    }

    fn return_transfer(&mut self, name: &BuyerId, transfer: &Transfer, findings: &mut Findings) {
        let (id, seats, buyer) = (transfer.order_id(), transfer.seat_indexes(), self.buyers.number_of(name));
        for &seat in &seats {
            let is_void =
                self.cancelled || self.order(id).is_some_and(|order| !order.seats_left.contains(&seat));
            let is_right =
                self.transfers.holders.remove(&(id, seat)) == Some(buyer) && is_void == transfer.is_void;
            findings.require(Rule::Transfers, is_right, || {
                format!("{} does not hold seat {seat} of order {id} as the entry says", name.0)
            });
        }
        if !transfer.is_void {
            self.require_movable(transfer, findings);
            self.transfers.without_new_code.extend(seats.iter().copied());
        }
        self.lower_claims(buyer, seats.len());
        self.touch_order(id, findings);
    }

    fn are_transfers_open(&self) -> bool {
        self.settings
            .transfer_policy()
            .is_some_and(|policy| policy.closes_at_ms.is_none_or(|closes_at_ms| self.at.0 < closes_at_ms))
    }

    fn require_movable(&self, transfer: &Transfer, findings: &mut Findings) {
        let seats = transfer.seat_indexes();
        self.require_unused(&seats, findings);
        let are_valid = seats
            .iter()
            .all(|&seat| self.ticket(seat).is_some_and(|(order, ..)| order == transfer.order_id()));
        findings.require(Rule::Transfers, are_valid, || {
            format!("order {} has no valid tickets for {seats:?}", transfer.order)
        });
    }

    /// Checks that the payer has these tickets, and has not offered them.
    pub(super) fn require_untransferred(&self, id: OrderId, seats: &[SeatIndex], findings: &mut Findings) {
        let offered =
            self.transfers.offered.get(&id).into_iter().flatten().filter(|link| self.is_binding(link));
        let is_away = seats.iter().any(|&seat| self.transfers.holders.contains_key(&(id, seat)))
            || offered.flat_map(Transfer::seat_indexes).any(|seat| seats.contains(&seat));
        findings.require(Rule::Transfers, !is_away, || {
            format!("the payer of order {id} disposes of {seats:?}, with a transferred ticket")
        });
    }

    pub(super) fn move_holders(&mut self, id: OrderId, old_seats: &[SeatIndex], new_seats: &[SeatIndex]) {
        for (old, new) in old_seats.iter().zip(new_seats) {
            let holder = self.transfers.holders.remove(&(id, *old));
            self.transfers.holders.extend(holder.map(|holder| ((id, *new), holder)));
        }
    }

    /// Checks, after an entry, that no former holder keeps a valid code.
    pub(super) fn require_new_codes(&mut self, findings: &mut Findings) {
        for seat in self.transfers.without_new_code.drain(..) {
            findings.add_violation(Rule::Transfers, || {
                format!("seat {seat} changes its holder, and keeps its code")
            });
        }
    }

    /// The seats of an order that other buyers hold, ascending.
    pub(in crate::audit) fn recipients_of(&self, id: OrderId) -> impl Iterator<Item = (SeatIndex, &BuyerId)> {
        let holders = self.transfers.holders.range((id, SeatIndex(0))..=(id, SeatIndex(u32::MAX)));
        holders.map(|((_, seat), holder)| (*seat, &self.buyers.get(*holder).name))
    }
}
