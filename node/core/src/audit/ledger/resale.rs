//! Listed lines, each of which ends either with its seat or with its refund (I23).

use std::collections::BTreeMap;
use std::mem::take;

use earlybird_engine::{Event, Form, Listing, OrderId, SalesChannel, SeatIndex, Timestamp};
use hashbrown::HashMap;

use super::buyers::BuyerNumber;
use super::orders::Order;
use super::{Ledger, SeatOwner};
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

#[derive(Debug, Default)]
pub(super) struct ResaleBook {
    /// The lines that have given up their seat and are not refunded.
    lines: BTreeMap<(OrderId, SeatIndex), PartedLine>,
    /// The seller of each seat that is still on sale.
    sellers: HashMap<SeatIndex, OrderId>,
    /// Listed seats that the current entry has sold or freed.
    to_review: Vec<SeatIndex>,
}

#[derive(Debug)]
struct PartedLine {
    payout_minor: i64,
    is_resold: bool,
    is_recalled: bool,
    /// Of the code that the listing has voided.
    issued_at: Timestamp,
}

impl ResaleBook {
    pub(super) fn is_listed(&self, seat: SeatIndex) -> bool {
        self.sellers.contains_key(&seat)
    }

    pub(super) fn has_line(&self, order: OrderId, seat: SeatIndex) -> bool {
        self.lines.contains_key(&(order, seat))
    }

    pub(super) fn review_seats(&mut self, seats: &[SeatIndex]) {
        self.to_review.extend(seats.iter().filter(|seat| self.sellers.contains_key(*seat)));
    }

    /// Ends the lines among the seats of a completed refund, and returns their number.
    pub(super) fn refund_lines(&mut self, order: OrderId, seats: &[SeatIndex]) -> usize {
        let mut count = 0;
        for &seat in seats {
            let Some(line) = self.lines.remove(&(order, seat)) else { continue };
            count += 1;
            if !line.is_resold {
                self.sellers.remove(&seat);
            }
        }
        count
    }
}

impl Ledger {
    pub(super) fn apply_resale_event(&mut self, event: &Event, listing: &Listing, findings: &mut Findings) {
        self.require_open(findings);
        let (id, seats) = (listing.order_id(), listing.seat_indexes());
        if let Event::Listed(_) = event {
            return self.list_seats(listing, findings);
        }
        self.touch_order(id, findings);
        for (position, &seat) in seats.iter().enumerate() {
            let line = self.resales.lines.get_mut(&(id, seat)).filter(|line| !line.is_resold);
            let Some(line) = line else {
                findings.add_violation(Rule::Resale, || format!("order {id} has not listed seat {seat}"));
                continue;
            };
            match event {
                Event::ListingRecalled(_) => line.is_recalled = true,
                Event::Resold(_) => {
                    line.is_resold = true;
                    self.resales.sellers.remove(&seat);
                    let is_right = matches!(self.seats.owner(seat), Some(SeatOwner::Order(other)) if other != id)
                        && listing.payouts_minor.get(position) == Some(&line.payout_minor);
                    findings.require(Rule::Resale, is_right, || {
                        format!("seat {seat} of order {id} is not resold as the entry says")
                    });
                }
                _ => {
                    let issued_at = line.issued_at;
                    self.return_to_seller(id, (seat, issued_at), findings);
                }
            }
        }
    }

    fn list_seats(&mut self, listing: &Listing, findings: &mut Findings) {
        let (id, seats) = (listing.order_id(), listing.seat_indexes());
        self.require_untransferred(id, &seats, findings);
        self.require_unused(&seats, findings);
        self.require_no_lone_companion(id, &seats, findings);
        self.require_minimum_spend(id, &seats, findings);
        let payouts: Option<Vec<_>> =
            seats.iter().map(|&seat| self.compute_payout(self.order(id)?, seat)).collect();
        findings.require(
            Rule::Resale,
            !self.is_resale_closed() && payouts.as_ref() == Some(&listing.payouts_minor),
            || format!("order {id} makes {listing:?}, where the terms give {payouts:?}"),
        );
        self.end_links(id, &seats);
        let paid = self.find_usable_state(id, &seats);
        let Some(order) = self.change_order(id, paid, paid, Rule::Resale, findings) else { return };
        order.seats_left.retain(|seat| !seats.contains(seat));
        for ((&seat, &payout_minor), issued_at) in
            seats.iter().zip(&listing.payouts_minor).zip(self.void_codes(&seats))
        {
            self.resales.lines.insert(
                (id, seat),
                PartedLine { payout_minor, is_resold: false, is_recalled: false, issued_at },
            );
            self.resales.sellers.insert(seat, id);
        }
        self.seats.transfer_all(&seats, SeatOwner::Order(id), SeatOwner::Nobody, findings);
        self.claims = self.claims.saturating_sub(seats.len() as u64);
        self.seats_to_offer.extend_from_slice(&seats);
        self.record_freed_seats(&seats, true);
    }

    /// None if the seat cannot be listed.
    fn compute_payout(&self, order: &Order, seat: SeatIndex) -> Option<i64> {
        let is_gift =
            order.origin.as_ref().is_some_and(|origin| origin.channel() == SalesChannel::Complimentary);
        let policy = self.settings.resale_policy().filter(|_| !is_gift)?;
        let charge = order.charges.get(order.seats.iter().position(|other| *other == seat)?)?;
        let price = i128::from(charge.price_minor) - i128::from(charge.discount_minor);
        let fee =
            price * i128::from(policy.fee_basis_points) / 10_000 + i128::from(policy.fee_per_seat_minor);
        i64::try_from((price - fee).max(0)).ok()
    }

    fn return_to_seller(
        &mut self,
        id: OrderId,
        (seat, issued_at): (SeatIndex, Timestamp),
        findings: &mut Findings,
    ) {
        self.resales.lines.remove(&(id, seat));
        self.resales.sellers.remove(&seat);
        let from = match self.seats.owner(seat) {
            Some(SeatOwner::Hold(rest)) if self.shorten_rest(rest, seat) => SeatOwner::Hold(rest),
            _ => SeatOwner::Nobody,
        };
        self.claims += u64::from(from == SeatOwner::Nobody);
        self.seats.transfer_all(&[seat], from, SeatOwner::Order(id), findings);
        if let Some(order) = self.order_mut(id) {
            order.seats_left = order
                .seats
                .iter()
                .copied()
                .filter(|other| *other == seat || order.seats_left.contains(other))
                .collect();
        }
        self.renew_code(id, (seat, issued_at), findings);
    }

    /// The close of resale, if one of the seats is listed. It bounds holds from format 11 on.
    pub(super) fn find_resale_cutoff(&self, seats: &[SeatIndex]) -> Option<Timestamp> {
        (self.form >= Form::V11 && seats.iter().any(|&seat| self.resales.is_listed(seat)))
            .then(|| self.settings.resale_closes_at())
    }

    pub(super) fn require_end_by_close(
        &self,
        seats: &[SeatIndex],
        deadline: Timestamp,
        findings: &mut Findings,
    ) {
        findings.require(
            Rule::Resale,
            self.find_resale_cutoff(seats).is_none_or(|close| deadline <= close.max(self.at)),
            || format!("{seats:?} are held until {}, after the close of resale", deadline.0),
        );
    }

    fn is_resale_closed(&self) -> bool {
        let is_ahead = |at: Timestamp| self.at < at;
        !self.settings.phases.iter().any(|phase| is_ahead(phase.closes_at))
            || self
                .settings
                .resale_policy()
                .is_none_or(|policy| policy.closes_at_ms.is_some_and(|ms| !is_ahead(Timestamp(ms))))
    }

    /// Whether a seat that is freed now goes back to its seller.
    pub(super) fn is_due_back(&self, seat: SeatIndex) -> bool {
        let line = self.resales.sellers.get(&seat).and_then(|&order| self.resales.lines.get(&(order, seat)));
        !self.cancelled && line.is_some_and(|line| line.is_recalled || self.is_resale_closed())
    }

    /// Whether the current entry has freed a seat that goes back to its seller. A listed seat that was free at the closing time stays on
    /// sale until an entry of its own returns it.
    pub(super) fn is_going_back(&self, seat: SeatIndex) -> bool {
        self.is_due_back(seat) && self.resales.to_review.contains(&seat)
    }

    pub(super) fn require_unlisted(&self, seats: &[SeatIndex], findings: &mut Findings) {
        findings.require(Rule::Resale, !seats.iter().any(|&seat| self.resales.is_listed(seat)), || {
            format!("{seats:?} leave the sale without a payment, and one of them is listed")
        });
    }

    /// The seats that a buyer has on sale, if they are no longer offered to that buyer, as from format 12 on.
    pub(super) fn list_own_listings(&self, buyer: BuyerNumber) -> impl Iterator<Item = SeatIndex> {
        let is_own = move |order| {
            self.form >= Form::V12 && self.order(order).is_some_and(|order| order.buyer == buyer)
        };
        self.resales.sellers.iter().filter(move |(_, order)| is_own(**order)).map(|(seat, _)| *seat)
    }

    /// Checks, after an entry, that a listed seat which it has sold is resold, and that one which it has freed too late is back.
    pub(super) fn require_sellers_served(&mut self, findings: &mut Findings) {
        for seat in take(&mut self.resales.to_review) {
            let is_sold = matches!(self.seats.owner(seat), Some(SeatOwner::Order(_)));
            let is_forgotten =
                self.resales.is_listed(seat) && !self.cancelled && (is_sold || self.is_due_back(seat));
            findings.require(Rule::Resale, !is_forgotten, || {
                format!("seat {seat} is sold or its listing is over, and its seller gets nothing")
            });
        }
    }

    /// The amount that stays of the resold lines among `seats`, and the number of those lines.
    pub(super) fn sum_resale_fees(&self, order: &Order, seats: &[SeatIndex]) -> (i64, usize) {
        let lines = order.seats.iter().zip(&order.charges).filter(|(seat, _)| seats.contains(seat));
        let fees = lines.filter_map(|(&seat, charge)| {
            let line = self.resales.lines.get(&(order.id, seat)).filter(|line| line.is_resold)?;
            Some(charge.paid_minor().saturating_sub(line.payout_minor))
        });
        fees.fold((0, 0), |(sum, count), fee| (fee.saturating_add(sum), count + 1))
    }

    /// The listed and resold lines of an order, by seat: each with its payout, and whether it is resold.
    pub(in crate::audit) fn resales_of(&self, id: OrderId) -> Vec<(u32, i64, bool)> {
        let lines = self.resales.lines.range((id, SeatIndex(0))..=(id, SeatIndex(u32::MAX)));
        lines.map(|((_, seat), line)| (seat.0, line.payout_minor, line.is_resold)).collect()
    }
}
