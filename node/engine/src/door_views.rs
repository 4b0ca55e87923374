//! Reading tickets, scans and scanners. A ticket is not stored: it is a sold seat with an issue time.

use crate::state::orders::Order;
use crate::state::seats::Claim;
use crate::ticket_id::TicketId;
use crate::{
    BuyerId, OrderId, OrderLine, Presence, Rejection, RequestId, Scan, Scanner, ScannerId, SeatIndex,
    SeatList, State, Timestamp, last_exchange_time, seats_before_exchanges,
};

/// A valid ticket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TicketView<'s> {
    pub seat: SeatIndex,
    pub order: OrderId,
    pub order_began_at: Timestamp,
    /// Its holder: the payer of the order, or the recipient of a transfer.
    pub buyer: &'s BuyerId,
    pub is_transferred: bool,
    /// When the seat was paid, exchanged or reissued. It is later than that of the seat's previous ticket (I18), and so may be a
    /// few milliseconds ahead of its entry.
    pub issued_at: Timestamp,
    /// Empty for an ordinary ticket.
    pub ticket_type: &'s str,
    pub presence: Presence,
    /// The shop's own reference for the order.
    pub reference: Option<&'s str>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DoorCounts {
    /// Valid tickets.
    pub tickets: u32,
    /// Valid tickets that are inside.
    pub inside: u32,
    /// Valid tickets that have left and not entered again.
    pub exited: u32,
    pub scans: u32,
    pub conflicts: u32,
    /// People who were let in and not scanned out, whatever has become of their tickets.
    pub people_inside: u32,
}

/// The code of a sold seat. It is valid, or becomes valid again if the seat's pending refund fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SeatCode<'s> {
    pub seat: SeatIndex,
    /// The payer of the order, or the recipient of a transfer.
    pub holder: &'s BuyerId,
    pub issued_at: Timestamp,
}

impl State {
    /// The codes of an order's seats. A cancelled performance has none.
    pub fn list_codes(&self, id: OrderId) -> impl Iterator<Item = SeatCode<'_>> {
        let order = self.orders.find(id).filter(|_| self.cancelled_at.is_none());
        order.into_iter().flat_map(move |order| {
            order.seats_left.iter().map(move |&seat| SeatCode {
                seat,
                holder: self.recipient_of(id, seat).unwrap_or(&self.buyers.get(order.buyer).name),
                issued_at: self.issue_time_in(order, seat),
            })
        })
    }

    /// The valid ticket of a seat. None unless the seat is sold, and none during its refund or after a cancellation.
    #[must_use]
    pub fn ticket(&self, seat: SeatIndex) -> Option<TicketView<'_>> {
        let (id, order) = self.sale_of(seat).filter(|_| self.cancelled_at.is_none())?;
        if self.is_refunding(order, seat) {
            return None;
        }
        let charge = order.seats.iter().zip(&order.charges).find(|(other, _)| **other == seat);
        let recipient = self.recipient_of(id, seat);
        Some(TicketView {
            seat,
            order: id,
            order_began_at: order.began_at,
            buyer: recipient.unwrap_or(&self.buyers.get(order.buyer).name),
            is_transferred: recipient.is_some(),
            issued_at: self.issue_time_in(order, seat),
            ticket_type: charge.map_or("", |(_, charge)| &charge.ticket_type),
            presence: self.door.presence(seat),
            reference: order.reference.as_deref(),
        })
    }

    /// The line of the valid ticket that a scan has read, also after its exchange or refund.
    #[must_use]
    pub fn scanned_line(&self, scan: &Scan) -> Option<OrderLine<'_>> {
        let (ticket, seat) = scan.ticket.zip(scan.reading.seat())?;
        let order = self.order(ticket.order)?;
        let earlier = order.exchanges.partition_point(|exchange| exchange.at_ms <= ticket.issued_at.0);
        // An exchange in the millisecond of the issue may have come before the ticket or after it.
        let position = (0..=earlier).rev().find_map(|made| {
            let seats = seats_before_exchanges(order.lines.seats(), &order.exchanges[made..]);
            seats.iter().position(|other| *other == seat)
        })?;
        order.lines.iter().nth(position)
    }

    /// The issue time of a sold seat, also if its ticket is void.
    pub(crate) fn issue_time(&self, seat: SeatIndex) -> Option<Timestamp> {
        self.sale_of(seat).map(|(_, order)| self.issue_time_in(order, seat))
    }

    fn sale_of(&self, seat: SeatIndex) -> Option<(OrderId, &Order)> {
        let Claim::Sold(order) = self.seats.find(seat)? else { return None };
        Some((order.into(), self.orders.find(order.into())?))
    }

    fn issue_time_in(&self, order: &Order, seat: SeatIndex) -> Timestamp {
        let sold_at = last_exchange_time(seat, order.exchanges()).or(order.paid_at).unwrap_or(order.began_at);
        self.door.earliest_issue_ms.get(&seat.0).map_or(sold_at, |&earliest| sold_at.max(Timestamp(earliest)))
    }

    /// Whether the line that has this sold seat has entered.
    pub(crate) fn has_entered(&self, order: &Order, seat: SeatIndex) -> bool {
        self.door.count_scans() > 0
            && self.door.lines.has_entered(TicketId { seat, issued_at: self.issue_time_in(order, seat) })
    }

    /// The seats of an order whose valid tickets have entered, also if they have left again.
    #[must_use]
    pub fn list_entered_seats(&self, id: OrderId) -> Vec<SeatIndex> {
        let Some(order) = self.orders.find(id) else { return Vec::new() };
        order.seats_left.iter().copied().filter(|&seat| self.is_ticket_used(order, seat)).collect()
    }

    fn is_ticket_used(&self, order: &Order, seat: SeatIndex) -> bool {
        self.ticket(seat)
            .is_some_and(|ticket| ticket.presence != Presence::NotEntered || self.has_entered(order, seat))
    }

    /// Rejects a buyer's refund or exchange of valid tickets whose lines have entered.
    pub(crate) fn require_unused_tickets(&self, order: &Order, seats: &[SeatIndex]) -> Result<(), Rejection> {
        let used: SeatList = seats.iter().copied().filter(|&seat| self.is_ticket_used(order, seat)).collect();
        if used.is_empty() { Ok(()) } else { Err(Rejection::TicketUsed(used)) }
    }

    /// A scanner, also a revoked or expired one.
    #[must_use]
    pub fn scanner(&self, number: u32) -> Option<&Scanner> {
        self.door.scanner(number)
    }

    /// The scanner that a token names. None if a restored backup has lost it.
    #[must_use]
    pub fn find_scanner(&self, id: ScannerId) -> Option<&Scanner> {
        self.scanner(id.number).filter(|scanner| scanner.id() == id)
    }

    /// The scanner that a token names.
    ///
    /// # Errors
    /// [`Rejection::ScannerRevoked`] if it is revoked, expired or unknown.
    pub fn require_active_scanner(&self, id: ScannerId, now: Timestamp) -> Result<&Scanner, Rejection> {
        self.find_scanner(id).filter(|scanner| scanner.is_active(now)).ok_or(Rejection::ScannerRevoked)
    }

    /// All scanners, by number.
    #[must_use]
    pub fn scanners(&self) -> &[Scanner] {
        &self.door.scanners
    }

    #[must_use]
    pub fn scan(&self, id: RequestId) -> Option<&Scan> {
        self.door.find_scan(id)
    }

    #[must_use]
    pub fn count_scans(&self) -> u32 {
        self.door.count_scans() as u32
    }

    /// The scans before a position, the latest first, each with its position. Positions count from 0 and never change.
    pub fn scans_before(&self, end: u32) -> impl Iterator<Item = (u32, &Scan)> {
        let positions = (0..end.min(self.count_scans())).rev();
        positions.filter_map(|position| Some((position, self.door.scan_at(position)?)))
    }

    /// Reads only the seats of pending refunds.
    #[must_use]
    pub fn door_counts(&self) -> DoorCounts {
        let door = &self.door;
        let scans = DoorCounts {
            scans: self.count_scans(),
            conflicts: door.conflicts,
            people_inside: door.lines.people_inside(),
            ..DoorCounts::default()
        };
        if self.cancelled_at.is_some() {
            return scans;
        }
        let mut counts =
            DoorCounts { tickets: self.counts().sold, inside: door.inside, exited: door.exited, ..scans };
        // The audit also counts states that a damaged journal has made, where a refund can name an unsold seat.
        let has_seat =
            |order, seat| self.orders.find(order).is_none_or(|order| order.resale_of(seat).is_none());
        for &seat in self
            .pending_refunds()
            .flat_map(|refund| refund.seats.iter().filter(move |seat| has_seat(refund.order, **seat)))
        {
            let presence = door.presence(seat);
            counts.tickets = counts.tickets.saturating_sub(1);
            counts.inside = counts.inside.saturating_sub(u32::from(presence == Presence::Inside));
            counts.exited = counts.exited.saturating_sub(u32::from(presence == Presence::Exited));
        }
        counts
    }
}
