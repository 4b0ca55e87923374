//! Finds what has happened to one seat, order or buyer, in the journal of a performance.
//!
//! An event names a hold or an order, and only the first one of these says whose it is and which seats it has. So the journal is read from its
//! beginning, and remembered is what belongs to the history. Nothing is replayed, and no performance is loaded.

use std::collections::HashMap;

use earlybird_engine::{BuyerId, Event, HoldId, OrderId, RefundId, SeatIndex};
use earlybird_persistence::{JournalRecord, PerformanceId, Sequence};
use earlybird_proto::names;
use earlybird_proto::v1::Change;

use super::change::{ChangePlace, read_entry, seat_numbers, write_change};
use super::{Changes, ChangesError, read_in_thread};

/// Entries that are read at a time.
const PAGE_ENTRIES: usize = 10_000;

/// Whose history is told.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HistorySubject {
    Seat(SeatIndex),
    /// An order, and the hold that it pays.
    Order(OrderId, HoldId),
    Buyer(BuyerId),
}

/// What events name by its number.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Claim {
    Hold(HoldId),
    Order(OrderId),
    Refund(RefundId),
}

/// Whose something is, and which seats it has. Empty for events that say so themselves.
#[derive(Clone, Default)]
struct Owner {
    buyer: String,
    seats: Vec<u32>,
}

struct HistorySearch {
    performance: PerformanceId,
    subject: HistorySubject,
    /// What belongs to the history.
    claims: HashMap<Claim, Owner>,
    /// Changes up to this one are on earlier pages.
    after: Option<ChangePlace>,
    found: Vec<Change>,
    limit: usize,
}

impl Changes {
    /// Up to `limit` changes that belong to the history of `subject`, the oldest first, those behind `after`.
    ///
    /// # Errors
    /// The store does not answer, or the journal is damaged.
    pub async fn history(
        &self,
        performance: &PerformanceId,
        subject: HistorySubject,
        after: Option<ChangePlace>,
        limit: usize,
    ) -> Result<Vec<Change>, ChangesError> {
        let _permit = self.histories.acquire().await;
        let (performance, claims) = (performance.clone(), HashMap::new());
        let mut search = HistorySearch { performance, subject, claims, after, found: Vec::new(), limit };
        let mut read_up_to = Sequence::NONE;
        loop {
            let page = self.store.journal(&search.performance, read_up_to, PAGE_ENTRIES).await?;
            let is_last = page.len() < PAGE_ENTRIES;
            read_up_to = page.last().map_or(read_up_to, |record| record.sequence);
            let read = move || search.read_page(&page).map(|()| search);
            search = read_in_thread(&self.machine, "earlybird-history", read).await??;
            if is_last || search.found.len() >= limit {
                self.add_history_fields(&mut search.found).await?;
                return Ok(search.found);
            }
        }
    }
}

impl HistorySearch {
    fn read_page(&mut self, page: &[JournalRecord]) -> Result<(), ChangesError> {
        let name = names::of_performance(&self.performance);
        for record in page {
            let entry = read_entry(&self.performance, record).map_err(ChangesError::Damaged)?;
            for (place, event) in (0..).zip(&entry.events) {
                let Some(owner) = self.find_owner(event) else { continue };
                if Some((entry.sequence.0, place)) <= self.after {
                    continue;
                }
                let Some(mut change) = write_change(&name, &entry, place, event) else { continue };
                if change.buyer_id.is_empty() {
                    change.buyer_id = owner.buyer;
                }
                if change.seats.is_empty() {
                    change.seats = owner.seats;
                }
                self.found.push(change);
                if self.found.len() == self.limit {
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    /// None for an event that does not belong to the history.
    fn find_owner(&mut self, event: &Event) -> Option<Owner> {
        // A seat that returns to its seller leaves its resale delay, whose end then does not free it.
        if let (Event::ListingEnded(listing), HistorySubject::Seat(subject)) = (event, &self.subject) {
            self.claims.retain(|claim, owner| {
                let is_rest = matches!(claim, Claim::Hold(_)) && owner.buyer.is_empty();
                owner.seats.retain(|seat| !is_rest || !listing.seats.contains(seat));
                !is_rest || owner.seats.contains(&subject.0)
            });
        }
        let claim = match event {
            Event::Held { hold, buyer, seats, .. } => self.add_hold(*hold, buyer, seats),
            Event::Offered { hold, buyer, seat, draw, .. } => {
                let claim = self.add_hold(*hold, buyer, &[*seat]);
                // Whoever is drawn may leave the line of another seat by it.
                if draw.is_some_and(|draw| self.concerns(buyer, &[draw.waited_for])) {
                    return Some(Owner::default());
                }
                claim
            }
            Event::Rested { hold, seats, .. } => self.add_hold(*hold, &BuyerId::nobody(), seats),
            Event::Extended { hold, .. }
            | Event::Released { hold }
            | Event::Expired { hold }
            | Event::RestEnded { hold } => Claim::Hold(*hold),
            Event::PaymentBegun { order, hold, .. } => self.add_order(*order, *hold),
            Event::PaymentConfirmed { order, .. }
            | Event::PaymentDeclined { order, .. }
            | Event::DepositAwaited { order, .. }
            | Event::DepositCancelled { order, .. }
            | Event::SettlementAwaited { order, .. }
            | Event::LateSold { order, .. } => Claim::Order(*order),
            Event::ChannelCorrected(correction) => Claim::Order(correction.order_id()),
            Event::SeatsExchanged { order, old_seats, new_seats, .. } => {
                if let HistorySubject::Seat(seat) = self.subject {
                    if !old_seats.contains(&seat) && !new_seats.contains(&seat) {
                        return None;
                    }
                    // The search may have passed over the sale of this order. Then the `orders` table gives the buyer.
                    self.claims.entry(Claim::Order(*order)).or_default();
                }
                Claim::Order(*order)
            }
            Event::RefundBegun { refund, order, seats, .. } => self.add_refund(*refund, *order, seats),
            Event::Refunded { refund, .. }
            | Event::RefundFailed { refund, .. }
            | Event::RefundAccountGiven { refund, .. } => Claim::Refund(*refund),
            Event::WaitlistJoined { seat, buyer } | Event::WaitlistLeft { seat, buyer } => {
                return self.concerns(buyer, &[*seat]).then(Owner::default);
            }
            Event::GroupJoined { buyer, .. } | Event::GroupLeft { buyer, .. } => {
                return self.concerns(buyer, &[]).then(Owner::default);
            }
            Event::GroupOffered { buyer, offer } => {
                self.add_hold(offer.hold_id(), buyer, &offer.seat_indexes())
            }
            Event::TransferAccepted { buyer, .. } | Event::TransferReturned { buyer, .. }
                if self.concerns(buyer, &[]) =>
            {
                return Some(Owner::default());
            }
            Event::TransferOffered(transfer)
            | Event::TransferCancelled(transfer)
            | Event::TransferAccepted { transfer, .. }
            | Event::TransferReturned { transfer, .. } => {
                let order = Some(transfer.order_id());
                return transfer
                    .seat_indexes()
                    .into_iter()
                    .find_map(|seat| self.find_ticket_owner(seat, order));
            }
            Event::Listed(listing)
            | Event::ListingEnded(listing)
            | Event::ListingRecalled(listing)
            | Event::Resold(listing) => {
                let order = Some(listing.order_id());
                return listing
                    .seat_indexes()
                    .into_iter()
                    .find_map(|seat| self.find_ticket_owner(seat, order));
            }
            Event::Blocked { seats } | Event::Unblocked { seats } => {
                let is_among = matches!(&self.subject, HistorySubject::Seat(seat) if seats.contains(seat));
                return is_among.then(Owner::default);
            }
            Event::TicketReissued { order, seat, .. } => return self.find_ticket_owner(*seat, Some(*order)),
            Event::Scanned { scan } | Event::ScanAmended { scan } | Event::ScanUndone { scan } => {
                return self.find_ticket_owner(scan.reading.seat()?, scan.ticket.map(|ticket| ticket.order));
            }
            Event::PerformanceCancelled => return Some(Owner::default()),
            Event::RequestsForgotten
            | Event::RequestRecorded
            | Event::IntentCreated(_)
            | Event::Postponed(_)
            | Event::OrdersForgotten { .. }
            | Event::SalePaused { .. }
            | Event::SaleResumed
            | Event::ScannerCreated { .. }
            | Event::ScannerRevoked { .. }
            | Event::Admitted { .. }
            | Event::TermsChanged { .. }
            | Event::AllotmentReleased { .. }
            | Event::BallotLocked(_)
            | Event::BallotEnded(_)
            | Event::PerformanceDeleted => return None,
        };
        self.claims.get(&claim).cloned()
    }

    /// The scan of a void code has no order, so it belongs only to the history of its seat.
    fn find_ticket_owner(&self, seat: SeatIndex, order: Option<OrderId>) -> Option<Owner> {
        match self.subject {
            HistorySubject::Seat(wanted) => (wanted == seat).then(Owner::default),
            _ => self.claims.get(&Claim::Order(order?)).cloned(),
        }
    }

    /// Whether the history is that of this buyer, or of one of these seats.
    fn concerns(&self, buyer: &BuyerId, seats: &[SeatIndex]) -> bool {
        match &self.subject {
            HistorySubject::Seat(seat) => seats.contains(seat),
            HistorySubject::Buyer(wanted) => wanted == buyer,
            HistorySubject::Order(..) => false,
        }
    }

    fn add_hold(&mut self, hold: HoldId, buyer: &BuyerId, seats: &[SeatIndex]) -> Claim {
        let claim = Claim::Hold(hold);
        if self.concerns(buyer, seats)
            || matches!(self.subject, HistorySubject::Order(_, paid) if paid == hold)
        {
            self.claims.insert(claim, Owner { buyer: buyer.0.to_string(), seats: seat_numbers(seats) });
        }
        claim
    }

    /// A hold may have several orders, of which all but the last were declined.
    fn add_order(&mut self, order: OrderId, hold: HoldId) -> Claim {
        let claim = Claim::Order(order);
        let is_another = matches!(self.subject, HistorySubject::Order(wanted, _) if wanted != order);
        if !is_another && let Some(owner) = self.claims.get(&Claim::Hold(hold)).cloned() {
            self.claims.insert(claim, owner);
        }
        claim
    }

    /// Refunds of other seats are not part of the history of a seat.
    fn add_refund(&mut self, refund: RefundId, order: OrderId, seats: &[SeatIndex]) -> Claim {
        let claim = Claim::Refund(refund);
        let is_another = matches!(&self.subject, HistorySubject::Seat(seat) if !seats.contains(seat));
        if !is_another && let Some(owner) = self.claims.get(&Claim::Order(order)) {
            let owner = Owner { buyer: owner.buyer.clone(), seats: seat_numbers(seats) };
            self.claims.insert(claim, owner);
        }
        claim
    }
}
