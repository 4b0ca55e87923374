//! Turns valid tickets into messages with labels and signed codes.

use std::sync::Arc;

use earlybird_core::catalog::{PerformanceInfo, StoredVenue};
use earlybird_core::sale::shard::Shard;
use earlybird_core::tickets::{PerformanceHash, PublicTicketKey, TicketClaims};
use earlybird_engine::{OrderId, Presence, SeatIndex, TicketView, Timestamp};
use earlybird_proto::v1;

use super::Api;
use super::errors::{Problem, Reason};
use super::wire::names;
use super::wire::time::wire_time;

/// More tickets take longer to sign than an async thread should be busy.
const SIGNED_HERE_MAX: usize = 16;

/// A ticket as it is copied under the lock of the state.
pub(super) struct UnsignedTicket {
    pub(super) seat: SeatIndex,
    order: OrderId,
    order_began_at: Timestamp,
    issued_at: Timestamp,
    message: v1::IssuedTicket,
}

/// The callers that get the codes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CodeRelease {
    Never,
    AfterRevealTime,
    AtOnce,
}

impl UnsignedTicket {
    pub(super) fn new(info: &PerformanceInfo, ticket: &TicketView<'_>) -> Self {
        let presence = match ticket.presence {
            Presence::NotEntered => v1::issued_ticket::Presence::NotEntered,
            Presence::Inside => v1::issued_ticket::Presence::Inside,
            Presence::Exited => v1::issued_ticket::Presence::Exited,
        };
        let message = v1::IssuedTicket {
            order: names::of_order(&info.name, ticket.order),
            buyer_id: ticket.buyer.0.to_string(),
            seat: ticket.seat.0,
            entry_number: info.layout.entry_number(ticket.seat).unwrap_or(0),
            ticket_type: ticket.ticket_type.to_owned(),
            issue_time: Some(wire_time(ticket.issued_at)),
            presence: presence.into(),
            transferred: ticket.is_transferred,
            reference: ticket.reference.unwrap_or_default().to_owned(),
            ..Default::default()
        };
        Self {
            seat: ticket.seat,
            order: ticket.order,
            order_began_at: ticket.order_began_at,
            issued_at: ticket.issued_at,
            message,
        }
    }
}

impl Api {
    /// Completes the messages of tickets. It returns only once they are durable, because a crash could give their seats to other buyers.
    pub(super) async fn sign_tickets(
        &self,
        shard: &Shard,
        tickets: Vec<UnsignedTicket>,
        release: CodeRelease,
    ) -> Result<Vec<v1::IssuedTicket>, Problem> {
        let info = shard.performance();
        let reveal_time = shard.future_reveal_time();
        self.read_durably(shard, |_| ()).await?;
        let references = self.node.contacts.booking_references(&info.id).await?;
        let has_codes = release == CodeRelease::AtOnce
            || (release == CodeRelease::AfterRevealTime && reveal_time.is_none());
        let ring = match tickets.iter().map(|ticket| ticket.issued_at).max() {
            Some(latest) if has_codes => Some(self.node.ticket_keys.ring_covering(latest).await?),
            _ => None,
        };
        let (venue, performance) = (self.find_venue_of(info).await?, PerformanceHash::of(info.id.as_str()));
        let is_long = tickets.len() > SIGNED_HERE_MAX;
        let complete =
            move |UnsignedTicket { seat, order, order_began_at, issued_at, message }| v1::IssuedTicket {
                booking_reference: references.write(order.0, order_began_at).to_string(),
                seat_label: venue.venue.seat(seat).map(|seat| seat.full_label()).unwrap_or_default(),
                code: ring
                    .as_ref()
                    .map(|ring| ring.sign(TicketClaims { performance, seat, issued_at }))
                    .unwrap_or_default(),
                reveal_time: reveal_time.map(wire_time),
                ..message
            };
        let sign_all = move || tickets.into_iter().map(complete).collect();
        if !is_long {
            return Ok(sign_all());
        }
        self.node
            .clock
            .machine()
            .run_blocking(async move { sign_all() })
            .await
            .map_err(|_| Problem::new(Reason::Internal, "cannot sign the tickets"))
    }

    /// A ticket as its reissue made it, with its code. Once it is void, the seat's ticket may be that of another buyer.
    pub(super) async fn read_reissued_ticket(
        &self,
        shard: &Shard,
        seat: SeatIndex,
        issued_at: Timestamp,
    ) -> Result<v1::IssuedTicket, Problem> {
        let ticket = shard.read_state(|state| {
            let ticket = state.ticket(seat).filter(|ticket| ticket.issued_at == issued_at)?;
            let ticket = TicketView { presence: Presence::NotEntered, ..ticket };
            Some(UnsignedTicket::new(shard.performance(), &ticket))
        });
        let signed = self.sign_tickets(shard, Vec::from_iter(ticket), CodeRelease::AtOnce).await?.pop();
        signed.ok_or_else(|| {
            let message =
                format!("this request has reissued the ticket of seat {seat}, but that ticket is now void");
            Problem::new(Reason::TicketNotFound, message)
        })
    }

    pub(super) async fn find_venue_of(&self, info: &PerformanceInfo) -> Result<Arc<StoredVenue>, Problem> {
        let venue = self.node.catalog.venue(&info.venue).await?;
        venue.ok_or_else(|| Problem::new(Reason::VenueNotFound, "the venue of the performance was deleted"))
    }

    pub(super) async fn read_ticket_keys(&self) -> Result<Vec<v1::TicketKey>, Problem> {
        Ok(self.node.ticket_keys.current_ring().await?.public_keys().map(wire_ticket_key).collect())
    }
}

pub(super) fn wire_ticket_key(key: &PublicTicketKey) -> v1::TicketKey {
    v1::TicketKey {
        number: key.number.into(),
        public_key: key.bytes.clone(),
        start_time: Some(wire_time(key.start)),
    }
}
