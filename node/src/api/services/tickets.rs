//! The `Tickets` service.

use std::sync::Arc;
use std::time::Duration;

use earlybird_core::contacts::TicketHolder;
use earlybird_core::runtime::clock::millis;
use earlybird_core::runtime::time::rfc3339;
use earlybird_core::sale::shard::{SEATS_PER_LOCK, Shard};
use earlybird_core::tickets::{RotationError, START_AFTER_MIN};
use earlybird_engine::{BuyerId, Millis, OrderId, SeatIndex, State};
use earlybird_proto::v1;
use tonic::{Request, Status};

use super::contact_fields::check_language;
use super::order::read_durable_order;
use crate::api::Api;
use crate::api::auth::{Caller, Role};
use crate::api::errors::Problem;
use crate::api::issued_tickets::{CodeRelease, UnsignedTicket, wire_ticket_key};
use crate::api::wire::page::Listing;
use crate::api::wire::time::parse_span;
use crate::api::wire::{names, validate};

const TICKETS: Listing = Listing { name: "tickets", size_default: 1_000, size_max: 5_000 };
const CALENDAR_TEXT_CHARS_MAX: usize = 20_000;
const START_AFTER_DEFAULT: Millis = Millis(3_600_000);
const START_AFTER_MAX: Millis = Millis(30 * 86_400_000);

impl Api {
    pub(super) async fn list_tickets(
        &self,
        caller: &Caller,
        request: v1::ListTicketsRequest,
    ) -> Result<v1::ListTicketsResponse, Problem> {
        let v1::ListTicketsRequest {
            parent,
            buyer_id,
            page_size,
            page_token,
            without_codes,
            with_names,
            with_prices,
        } = request;
        let (id, order) = if parent.contains("/orders/") {
            names::order("parent", &parent).map(|(id, order)| (id, Some(order)))?
        } else {
            (names::performance("parent", &parent)?, None)
        };
        caller.may_see(id)?;
        // Without a `buyer_id`, the owner of the order is checked below, as in `GetOrder`.
        if order.is_none() || !buyer_id.is_empty() {
            caller.may_read_orders(&buyer_id)?;
        }
        let list = format!("{parent} {buyer_id}");
        let (size, last) = TICKETS.check_page(&list, page_size, &page_token)?;
        let first = last.and_then(|last| last.parse::<u32>().ok()).map_or(0, |last| last.saturating_add(1));
        let mut buyer = validate::buyer_if_named(buyer_id)?;
        let is_for_holder = buyer.is_some();

        let shard = self.find_shard(id).await?;
        if let Some(order) = order {
            let owner = read_durable_order(&self.node, &shard, order).await?.buyer_id;
            if buyer.is_none() {
                caller.may_read_orders(&owner)?;
                // The payer does not see the code of a transferred ticket.
                buyer = caller.require_role(Role::Cashier).is_err().then(|| owner.as_str().into());
            }
        }
        let mut tickets = TicketFilter { order, buyer }.read_tickets(&shard, SeatIndex(first), size + 1);
        let next_page_token = TICKETS.cut_page(&list, &mut tickets, size, |ticket| ticket.seat.0.to_string());
        let release = match caller.require_role(Role::Cashier) {
            _ if without_codes => CodeRelease::Never,
            Ok(()) => CodeRelease::AtOnce,
            Err(_) => CodeRelease::AfterRevealTime,
        };
        let mut tickets = self.sign_tickets(&shard, tickets, release).await?;
        for ticket in tickets.iter_mut().filter(|_| with_prices) {
            let (_, order) = names::order("order", &ticket.order)?;
            let read_price = |state: &State| {
                Some(
                    state
                        .order(order)
                        .filter(|order| !is_for_holder || *order.buyer.0 == *ticket.buyer_id)?
                        .lines
                        .iter()
                        .find(|line| line.seat.0 == ticket.seat)?
                        .charge
                        .paid_minor(),
                )
            };
            ticket.paid_minor = shard.read_state(read_price).unwrap_or(0);
        }
        let find_holder = |ticket: &v1::IssuedTicket| {
            let (id, (_, order)) = (&shard.performance().id, names::order("order", &ticket.order).ok()?);
            shard.read_state(|state| Some(TicketHolder::of_order(id, &state.order(order)?, &ticket.buyer_id)))
        };
        let (holders, named): (Vec<_>, Vec<_>) = tickets
            .iter_mut()
            .filter(|_| with_names)
            .filter_map(|ticket| Some((find_holder(ticket)?, ticket)))
            .unzip();
        let contacts = self.find_contacts(caller, &holders).await?;
        named.into_iter().zip(contacts).for_each(|(ticket, contact)| ticket.buyer_name = contact.name);
        Ok(v1::ListTicketsResponse { tickets, next_page_token })
    }

    pub(super) async fn get_tickets_pdf(
        &self,
        caller: &Caller,
        request: v1::GetTicketsPdfRequest,
    ) -> Result<v1::TicketsPdf, Problem> {
        let language = check_language(&request.language)?;
        let (shard, order, holder) = self.find_holder(caller, &request.order, request.buyer_id).await?;
        let is_staff = caller.require_role(Role::Cashier).is_ok();
        Ok(self
            .node
            .mail
            .print_tickets(shard, (order, &holder), language, (is_staff, caller.as_reader()))
            .await?)
    }

    pub(super) async fn get_calendar_entry(
        &self,
        caller: &Caller,
        request: v1::GetCalendarEntryRequest,
    ) -> Result<v1::CalendarEntry, Problem> {
        let v1::GetCalendarEntryRequest { order, language, buyer_id, url, description } = request;
        let language = check_language(&language)?;
        validate::lines("description", &description, CALENDAR_TEXT_CHARS_MAX)?;
        if url.len() > CALENDAR_TEXT_CHARS_MAX || validate::has_control_characters(&url) {
            return Err(Problem::invalid_field("url", "must be a web address"));
        }
        let (shard, order, holder) = self.find_holder(caller, &order, buyer_id).await?;
        let written =
            self.node.mail.write_calendar(shard, (order, &holder), language, [url, description]).await;
        Ok(v1::CalendarEntry { content: written? })
    }

    pub(super) async fn accept_transfer(
        &self,
        caller: &Caller,
        mut request: Request<v1::AcceptTransferRequest>,
    ) -> Result<v1::TicketTransfer, Status> {
        if request.get_ref().contact.is_some() {
            self.store_recipient(caller, request.get_ref()).await?;
            // No fingerprint in the journal may depend on it.
            request.get_mut().contact = None;
        }
        self.run_mutation(request).await
    }

    pub(super) async fn list_ticket_keys(
        &self,
        _: &Caller,
        _: v1::ListTicketKeysRequest,
    ) -> Result<v1::ListTicketKeysResponse, Problem> {
        Ok(v1::ListTicketKeysResponse { keys: self.read_ticket_keys().await? })
    }

    pub(super) async fn rotate_ticket_key(
        &self,
        _: &Caller,
        request: v1::RotateTicketKeyRequest,
    ) -> Result<v1::TicketKey, Problem> {
        let v1::RotateTicketKeyRequest { start_after, request_id } = request;
        let request_id = validate::stored_request_id(&request_id)?;
        let parse = |span| {
            parse_span(&span, Millis(millis(START_AFTER_MIN)), START_AFTER_MAX, "10 seconds to 30 days")
        };
        let start_after = start_after.map_or(Ok(START_AFTER_DEFAULT), parse);
        let start_after = start_after.map_err(|what| Problem::invalid_field("start_after", what))?;
        let rotated = self.node.ticket_keys.rotate(Duration::from_millis(start_after.0), request_id).await;
        Ok(wire_ticket_key(&rotated.map_err(explain_rotation_error)?))
    }

    /// The named holder of an order's tickets, or else its payer, if the caller may read their orders.
    async fn find_holder(
        &self,
        caller: &Caller,
        order: &str,
        buyer_id: String,
    ) -> Result<(Arc<Shard>, OrderId, String), Problem> {
        let (id, order) = names::order("order", order)?;
        caller.may_see(id)?;
        let shard = self.find_shard(id).await?;
        let payer = read_durable_order(&self.node, &shard, order).await?.buyer_id;
        let holder = validate::buyer_if_named(buyer_id)?.map_or(payer, |buyer| buyer.0.into_string());
        caller.may_read_orders(&holder)?;
        Ok((shard, order, holder))
    }
}

struct TicketFilter {
    order: Option<OrderId>,
    buyer: Option<BuyerId>,
}

impl TicketFilter {
    /// Up to `limit` tickets from a seat on, ascending. The actor gets the lock between two groups of seats.
    fn read_tickets(&self, shard: &Shard, first: SeatIndex, limit: usize) -> Vec<UnsignedTicket> {
        let info = shard.performance();
        let mut seats = shard
            .read_state(|state| self.find_seats(state))
            .unwrap_or_else(|| (0..info.spec.capacity).map(SeatIndex).collect());
        seats.retain(|seat| *seat >= first);
        seats.sort_unstable();
        seats.dedup();
        let mut tickets = Vec::new();
        for group in seats.chunks(SEATS_PER_LOCK) {
            let room = limit - tickets.len();
            if room == 0 {
                break;
            }
            shard.read_state(|state| {
                // A seat may have changed hands since it was found.
                let found = group.iter().filter_map(|&seat| state.ticket(seat)).filter(|ticket| {
                    self.order.is_none_or(|order| order == ticket.order)
                        && self.buyer.as_ref().is_none_or(|buyer| buyer == ticket.buyer)
                });
                tickets.extend(found.take(room).map(|ticket| UnsignedTicket::new(info, &ticket)));
            });
        }
        tickets
    }

    /// The seats of the order or the buyer; none without a filter.
    fn find_seats(&self, state: &State) -> Option<Vec<SeatIndex>> {
        Some(match self.order {
            Some(order) => {
                state.order(order).map(|order| order.lines.sold_seats().to_vec()).unwrap_or_default()
            }
            None => state
                .orders_of(self.buyer.as_ref()?)
                .flat_map(|order| order.lines.sold_seats())
                .copied()
                .chain(state.received_by(self.buyer.as_ref()?).map(|(_, seat)| seat))
                .collect(),
        })
    }
}

fn explain_rotation_error(error: RotationError) -> Problem {
    match error {
        RotationError::RequestIdReused => Problem::request_id_reused(),
        RotationError::TooManyKeys => {
            Problem::limit_reached("ticket_keys", "there can be 255 ticket keys at most")
        }
        RotationError::StartsTooEarly { number, start } => Problem::invalid_field(
            "start_after",
            format!("must end after the start of key {number}, at {}", rfc3339(start)),
        ),
        RotationError::ClockBehind { behind } => {
            let seconds = (behind + START_AFTER_MIN).as_secs();
            let what =
                format!("must be at least {seconds} seconds, because the database's clock was set back");
            Problem::invalid_field("start_after", what)
        }
        RotationError::Store(error) => error.into(),
    }
}
