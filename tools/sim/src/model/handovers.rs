//! Transfers and listings, from `docs/api/transfers.md` and `resale.md`: their events, and the reasons to refuse them.

use std::sync::Arc;

use earlybird_engine::{Event, Listing, Transfer};
use earlybird_proto::names::parse_transfer_token;
use earlybird_proto::{Reason, names, v1};

use super::apply::Applied;
use super::orders::Purchase;
use super::rules::Judge;
use super::{Claim, SaleModel, parse_number, to_ms, to_time};
use crate::methods::Request;

impl SaleModel {
    /// The order that has listed a seat which is not resold yet.
    pub(crate) fn find_seller(&self, seat: u32) -> Option<u64> {
        self.sellers.get(&seat).copied()
    }

    /// Without a policy it has passed.
    pub(crate) fn find_resale_close(&self) -> u64 {
        let Some(policy) = self.terms.wire.resale_policy else { return 0 };
        let sale_end = self.terms.wire.phases.last().and_then(|last| to_time(last.close_time));
        (self.terms.starts_at() - to_ms(policy.close_before_start)).min(sale_end.unwrap_or(0))
    }

    pub(crate) fn find_transfer_close(&self) -> u64 {
        let policy = self.terms.wire.transfer_policy;
        policy.map_or(0, |policy| self.terms.starts_at() - to_ms(policy.close_before_start))
    }

    /// The time by which a claim on these seats must end. A claim for days has the time of its beginning in `long_since`.
    pub(crate) fn find_cutoff(&self, seats: &[u32], long_since: Option<u64>) -> u64 {
        let start =
            long_since.filter(|since| *since < self.terms.starts_at()).map(|_| self.terms.starts_at());
        let close = seats.iter().find_map(|seat| self.find_seller(*seat)).map(|_| self.find_resale_close());
        start.into_iter().chain(close).min().unwrap_or(u64::MAX)
    }

    /// The same for the deadline of a hold that is set at `now`.
    pub(crate) fn find_latest_deadline(&self, seats: &[u32], long_since: Option<u64>, now: u64) -> u64 {
        self.find_cutoff(seats, long_since).max(now) - (now - self.hold_time(now))
    }

    /// The links of an order that a buyer could accept.
    fn list_open_links<'o>(&self, order: &'o Purchase, now: u64) -> impl Iterator<Item = &'o Transfer> {
        let number = parse_number(&order.wire.name);
        let is_usable = move |seat: &u32| {
            self.find_ticket(*seat).is_some_and(|line| line.0 == number && !self.has_entered(line))
        };
        order.links.iter().filter(move |link| {
            now < link.deadline_ms.min(self.find_transfer_close()) && link.seats.iter().all(is_usable)
        })
    }

    pub(super) fn apply_handover(&mut self, at: u64, event: &Event) -> Applied {
        match event {
            Event::TransferOffered(link) | Event::TransferCancelled(link) => {
                let order = self
                    .orders
                    .get_mut(&link.order)
                    .map(Arc::make_mut)
                    .ok_or("I24: there is no such order")?;
                order.drop_links(&link.seats);
                if let Event::TransferOffered(_) = event {
                    order.links.retain(|other| at < other.deadline_ms);
                    order.links.push((**link).clone());
                }
            }
            Event::TransferAccepted { buyer, transfer } | Event::TransferReturned { buyer, transfer } => {
                let order = self.change_order(transfer.order, at, |_| true)?;
                let is_accepted = matches!(event, Event::TransferAccepted { .. });
                let was_offered = order.links.contains(transfer);
                order.drop_links(&transfer.seats);
                for &seat in &transfer.seats {
                    let fits = if is_accepted {
                        was_offered && order.recipients.insert(seat, buyer.0.to_string()).is_none()
                    } else {
                        order.recipients.remove(&seat).is_some_and(|holder| holder == buyer.0)
                    };
                    if !fits {
                        return Err(format!("I24: seat {seat} cannot change its holder"));
                    }
                }
                order.wire.transferred_seats = order.recipients.keys().copied().collect();
            }
            Event::Listed(listing) => self.list_seats(at, listing)?,
            Event::ListingEnded(listing) | Event::ListingRecalled(listing) | Event::Resold(listing) => {
                for &seat in &listing.seats {
                    self.change_listed_seat(at, event, (listing.order, seat))?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn list_seats(&mut self, at: u64, listing: &Listing) -> Applied {
        let policy = self.terms.wire.resale_policy.ok_or("I23: the terms have no resale")?;
        let order = self.change_order(listing.order, at, Purchase::is_usable)?;
        for (&seat, &payout_minor) in listing.seats.iter().zip(&listing.payouts_minor) {
            let charge =
                &order.wire.charges[order.find_line(seat).ok_or("I23: the order has no such seat")?];
            if payout_minor != compute_payout(policy, charge) {
                return Err("I23: the payout is wrong".into());
            }
            order.wire.resales.push(v1::ResaleSeat { seat, payout_minor, resold: false });
        }
        order.wire.seats_left.retain(|seat| !listing.seats.contains(seat));
        order.drop_links(&listing.seats);
        order.settle_state();
        self.sellers.extend(listing.seats.iter().map(|seat| (*seat, listing.order)));
        self.pass_on(&listing.seats, Some(Claim::Order(listing.order)), None)
    }

    fn change_listed_seat(&mut self, at: u64, event: &Event, (number, seat): (u64, u32)) -> Applied {
        if self.find_seller(seat) != Some(number) {
            return Err(format!("I23: order {number} has not listed seat {seat}"));
        }
        let claim = self.claims.get(&seat).copied();
        let order = self.change_order(number, at, Purchase::is_usable)?;
        match event {
            Event::ListingRecalled(_) => return Ok(()),
            Event::Resold(_) if !matches!(claim, Some(Claim::Order(_))) => {
                return Err("I23: a seller is paid for an unsold seat".into());
            }
            Event::Resold(_) => {
                order.wire.resales.iter_mut().for_each(|line| line.resold |= line.seat == seat)
            }
            _ => {
                let (line, wire) = (order.find_line(seat).unwrap_or(0), &mut order.wire);
                wire.resales.retain(|line| line.seat != seat);
                let is_left = |other: &u32| *other == seat || wire.seats_left.contains(other);
                wire.seats_left = wire.seats.iter().copied().filter(is_left).collect();
                order.settle_state();
                let rest = claim.filter(|_| self.owner_of(seat) == Some(""));
                if let Some(Claim::Hold(rest)) = rest {
                    self.change_hold(rest)?.seats.retain(|other| *other != seat);
                    self.holds.retain(|_, hold| !hold.seats.is_empty());
                }
                self.pass_on(&[seat], rest, Some(Claim::Order(number)))?;
                self.issue_ticket(number, line, at);
            }
        }
        self.sellers.remove(&seat);
        Ok(())
    }
}

impl<'m> Judge<'m> {
    /// Returns whether it knows the method.
    pub(super) fn judge_handover(&mut self, request: &Request) -> bool {
        match request {
            Request::TransferTicket(sent) => {
                let Some(order) = self.find_free_tickets(&sent.order, &sent.buyer_id, &sent.seats) else {
                    return true;
                };
                self.object_if(self.model.find_transfer_close() <= self.now, Reason::TransferNotAllowed);
                self.check_movable(order, &sent.buyer_id, &sent.seats);
            }
            Request::AcceptTransfer(sent) => self.judge_acceptance(sent),
            Request::CancelTransfer(sent) => _ = self.find_link(&sent.token, &sent.buyer_id),
            Request::ReturnTicket(sent) => self.judge_return(sent),
            Request::ListForResale(sent) => self.judge_listing(sent),
            Request::WithdrawFromResale(sent) => self.judge_withdrawal(sent),
            _ => return false,
        }
        true
    }

    /// Objects to seats that an open link offers, and for the payer also to those that a recipient has.
    pub(super) fn check_untransferred(&mut self, order: &Purchase, buyer: &str, seats: &[u32]) {
        let offered: Vec<u32> =
            self.model.list_open_links(order, self.now).flat_map(|link| link.seats.clone()).collect();
        let is_away =
            |seat| offered.contains(&seat) || !buyer.is_empty() && order.recipients.contains_key(&seat);
        self.object_to_seats(Reason::TicketTransferred, seats, is_away)
            .map(|objection| objection.breaks("I24"));
    }

    pub(super) fn check_unlisted(&mut self, seats: &[u32]) {
        let model = self.model;
        self.object_to_seats(Reason::SeatListed, seats, |seat| model.find_seller(seat).is_some())
            .map(|objection| objection.breaks("I23"));
    }

    /// The order, if its payer has these tickets.
    pub(super) fn find_free_tickets(
        &mut self,
        name: &str,
        buyer: &str,
        seats: &[u32],
    ) -> Option<&'m Purchase> {
        self.check_not_cancelled();
        let order = self.find_order(name, buyer)?;
        self.object_to_seats(Reason::SeatListed, seats, |seat| order.find_resale(seat).is_some());
        self.check_untransferred(order, buyer, seats);
        self.find_own_seats(name, buyer, seats)
    }

    fn check_movable(&mut self, order: &Purchase, holder: &str, seats: &[u32]) {
        let (model, now) = (self.model, self.now);
        self.check_unused(order, seats);
        let is_own = |seat: u32| {
            let number = model.find_ticket(seat).map(|line| line.0).or(model.find_seller(seat));
            number.is_some_and(|number| model.orders[&number].holder_of(seat) == holder)
        };
        let is_parted = (0..model.hall.capacity()).any(|seat| {
            let place = model.find_needed_place(seat, now);
            place.is_some_and(|place| {
                seats.contains(&seat) != seats.contains(&place) && is_own(seat) && is_own(place)
            })
        });
        self.object_if(is_parted, Reason::SeatBlocked);
    }

    fn find_link(&mut self, token: &str, payer: &str) -> Option<(&'m Purchase, &'m Transfer)> {
        let (number, secret) = parse_transfer_token(token)?;
        let order = self.model.orders.get(&number);
        let link = order.and_then(|order| order.links.iter().find(|link| link.secret == secret));
        self.object_if(link.is_none(), Reason::TransferNotFound).map(|objection| objection.breaks("I24"));
        self.find_order(&names::of_order(self.model.name(), number), payer).zip(link)
    }

    fn judge_acceptance(&mut self, sent: &v1::AcceptTransferRequest) {
        let model = self.model;
        let Some((order, link)) = self.find_link(&sent.token, "") else { return };
        // A refund that had failed can still be settled, which voids the tickets of a later link.
        let is_void = link.seats.iter().any(|seat| !order.wire.seats_left.contains(seat));
        self.object_if(is_void, Reason::TransferNotFound);
        self.check_not_cancelled();
        self.check_unused(order, &link.seats);
        let is_late = link.deadline_ms.min(model.find_transfer_close()) <= self.now;
        self.object_if(is_late || order.wire.buyer_id == sent.buyer_id, Reason::TransferNotAllowed);
        let count = model.count_seats_of(&sent.buyer_id) as usize + link.seats.len();
        self.limit("seats_per_buyer_max", count, model.terms.limits.seats_per_buyer_max());
    }

    fn judge_return(&mut self, sent: &v1::ReturnTicketRequest) {
        let (model, number) = (self.model, parse_number(&sent.order));
        let order = model
            .orders
            .get(&number)
            .filter(|order| order.recipients.values().any(|own| *own == sent.buyer_id));
        self.object_if(order.is_none(), Reason::NotHolder);
        let Some(order) = order else { return };
        self.object_if(
            sent.seats.iter().any(|seat| order.holder_of(*seat) != sent.buyer_id),
            Reason::InvalidSeats,
        );
        let is_void = |seat: &u32| model.find_ticket(*seat).is_none_or(|line| line.0 != number);
        self.object_if(sent.seats.iter().any(is_void), Reason::TicketNotFound);
        self.object_if((1..=self.now).contains(&model.find_transfer_close()), Reason::TransferNotAllowed);
        self.check_movable(order, &sent.buyer_id, &sent.seats);
    }

    fn judge_listing(&mut self, sent: &v1::ListForResaleRequest) {
        let model = self.model;
        let Some(order) = self.find_free_tickets(&sent.name, &sent.buyer_id, &sent.seats) else { return };
        let is_closed = model.find_resale_close() <= self.now || model.has_withheld_offers;
        self.object_if(
            is_closed || order.wire.channel() == v1::SalesChannel::Complimentary,
            Reason::ResaleNotAllowed,
        );
        self.check_unused(order, &sent.seats);
        self.check_remaining_seats(order, &sent.seats);
        let payouts = order.wire.charges.iter().filter(|charge| sent.seats.contains(&charge.seat));
        let payout_minor: Option<i64> = model
            .terms
            .wire
            .resale_policy
            .map(|policy| payouts.map(|charge| compute_payout(policy, charge)).sum());
        self.object_if(
            sent.payout_minor.is_some() && sent.payout_minor != payout_minor,
            Reason::AmountMismatch,
        );
        if order.is_deposit() && sent.refund_account.is_none() {
            self.allow(Reason::RefundAccountRequired);
        }
        if !order.wire.payment_provider.is_empty() {
            self.allow(Reason::ProviderUnavailable);
        }
        if order.wire.payment_key.contains("dispute") {
            self.allow(Reason::ResaleNotAllowed);
        }
    }

    fn judge_withdrawal(&mut self, sent: &v1::WithdrawFromResaleRequest) {
        let model = self.model;
        let Some(order) = self.find_order(&sent.name, &sent.buyer_id) else { return };
        self.check_not_cancelled();
        let listed: Vec<u32> =
            order.wire.resales.iter().filter(|line| !line.resold).map(|line| line.seat).collect();
        self.object_if(listed.is_empty(), Reason::ResaleNotAllowed);
        self.object_to_seats(Reason::SeatTaken, &listed, |seat| {
            !sent.buyer_id.is_empty() && model.owner_of(seat).is_some_and(|holder| !holder.is_empty())
        });
    }
}

fn compute_payout(policy: v1::ResalePolicy, charge: &v1::SeatCharge) -> i64 {
    let price_minor = charge.price_minor - charge.discount_minor;
    let fee_minor = price_minor * i64::from(policy.fee_basis_points) / 10_000 + policy.fee_per_seat_minor;
    (price_minor - fee_minor).max(0)
}
