//! The facts of a message about an order: its receipt, tickets, deposit or refund.

use std::sync::Arc;

use earlybird_engine::{
    Millis, OrderId, OrderLine, OrderStateName, OrderView, RefundId, RefundState, ResaleStage, SeatIndex,
    State, Timestamp,
};
use earlybird_persistence as store;
use earlybird_proto::names;
use earlybird_proto::v1::TicketsPdf;
use earlybird_proto::v1::mail_message::Kind;

use super::Mail;
use super::compose::LetterSource;
use super::error::MailError;
use super::letter::{Letter, LetterAccount, LetterLine, LetterOrder, LetterTicket};
use super::refund::{describe_debt, describe_refund, require_no_quick_refund};
use super::row::MailDetails;
use crate::changes::sum_taxes;
use crate::contacts::ContactReader;
use crate::payments::read_deposit_deadline;
use crate::sale::shard::{Shard, tax_details};
use crate::tickets::{PerformanceHash, TicketClaims};

/// A pending refund voids tickets, and makes them valid again if it fails.
const PENDING_REFUND_PAUSE: Millis = Millis(60_000);

impl Mail {
    /// The valid tickets that a buyer holds of an order. Staff get them also before they are revealed.
    ///
    /// # Errors
    /// The order has no valid ticket, or they are not revealed yet, or the store does not answer.
    pub async fn print_tickets(
        &self,
        shard: Arc<Shard>,
        (order, buyer): (OrderId, &str),
        language: String,
        (is_staff, reader): (bool, ContactReader),
    ) -> Result<TicketsPdf, MailError> {
        let reveal_time = shard.future_reveal_time().filter(|_| !is_staff);
        let letter = self.describe_tickets(shard, (order, buyer), language, reader).await?;
        if let Some(reveal_time) = reveal_time {
            return Err(MailError::Unrevealed(reveal_time));
        }
        self.render(letter, |mailer, letter| mailer.print_tickets(letter)).await
    }

    /// The calendar entry for the tickets that a buyer holds of an order. See [`Letter::calendar_texts`].
    ///
    /// # Errors
    /// The order has no valid ticket, or the performance no start, or the store does not answer.
    pub async fn write_calendar(
        &self,
        shard: Arc<Shard>,
        holder: (OrderId, &str),
        language: String,
        calendar_texts: [String; 2],
    ) -> Result<String, MailError> {
        shard.start_time().ok_or(MailError::NoTickets)?;
        let letter = self.describe_tickets(shard, holder, language, ContactReader::Organiser).await?;
        self.render(Letter { calendar_texts, ..letter }, |mailer, letter| mailer.write_calendar(letter)).await
    }

    async fn describe_tickets(
        &self,
        shard: Arc<Shard>,
        (order, buyer): (OrderId, &str),
        language: String,
        reader: ContactReader,
    ) -> Result<Letter, MailError> {
        let organiser = names::organiser_of(shard.performance().id.as_str()).unwrap_or_default().to_owned();
        let (seller, written_at) = (self.describe_seller(&organiser).await?, self.parts.clock.now().0);
        let mut letter = Letter { kind: Kind::Tickets, organiser, seller, written_at, ..Letter::default() };
        let source = self.describe_performance(shard, &mut letter).await?;
        let performance = source.shard.performance().id.to_string();
        let row =
            store::MailRow { performance, buyer: buyer.to_owned(), order: order.0, ..Default::default() };
        self.address_letter(&mut letter, (&row, None, &MailDetails::None), reader).await?;
        if !language.is_empty() {
            letter.language = language;
        }
        self.add_receipt(&source, order, buyer, &mut letter).await?;
        letter.tickets = self.sign_tickets(&source, order, buyer).await?;
        if letter.tickets.is_empty() {
            return Err(MailError::NoTickets);
        }
        letter.remove_hidden_prices();
        source.wait_until_durable().await?;
        Ok(letter)
    }

    /// Adds the order, and its tickets if they are revealed.
    pub(super) async fn add_present_tickets(
        &self,
        source: &LetterSource,
        row: &store::MailRow,
        letter: &mut Letter,
    ) -> Result<(), MailError> {
        self.add_receipt(source, OrderId(row.order), &row.buyer, letter).await?;
        if source.shard.future_reveal_time().is_none() {
            letter.tickets = self.sign_tickets(source, OrderId(row.order), &row.buyer).await?;
        }
        Ok(())
    }

    pub(super) async fn describe_order(
        &self,
        source: &LetterSource,
        row: &store::MailRow,
        details: &MailDetails,
        letter: &mut Letter,
    ) -> Result<(), MailError> {
        let (shard, order) = (&source.shard, OrderId(row.order));
        let (state, has_seats) = self.add_receipt(source, order, &row.buyer, letter).await?;
        match (letter.kind, details) {
            (_, MailDetails::Refund(refund)) => {
                letter.ended_orders.extend((!has_seats).then_some(order.0));
                shard.read_state(|state| describe_refund(source, state, RefundId(*refund), letter))?
            }
            (Kind::OrderLink, _) => {}
            (Kind::RefundOwed, MailDetails::Seats(seats)) => {
                shard.read_state(|state| describe_debt(source, state, (order, seats), letter))?
            }
            (Kind::RefundFailed, MailDetails::Seats(seats))
                if shard.read_state(|state| {
                    seats
                        .iter()
                        .all(|&seat| state.ticket(SeatIndex(seat)).is_none_or(|ticket| ticket.order != order))
                }) =>
            {
                shard.read_state(|state| require_no_quick_refund(state, order, shard.now()))?;
                return Err(MailError::Outdated("the tickets are not valid"));
            }
            // A listed or transferred seat may come back before the reveal.
            (Kind::Tickets, _)
                if state != OrderStateName::Refunded
                    && let Some(reveal_time) = shard.future_reveal_time() =>
            {
                return Err(MailError::Early("the tickets are not revealed yet", reveal_time));
            }
            // The payer still needs the receipt.
            (Kind::Confirmation, _) if !has_seats && state != OrderStateName::Refunded => {}
            (Kind::Deposit, _) => {
                let is_awaited = state == OrderStateName::Paying
                    && !shard.read_state(|state| state.is_deposit_cancelled(order));
                let deadline = read_deposit_deadline(shard, order)
                    .filter(|deadline| is_awaited && shard.now() < *deadline);
                letter.deadline =
                    Some(deadline.ok_or(MailError::Outdated("the deposit is no longer awaited"))?.0);
                let account = self
                    .parts
                    .store
                    .deposit_account(&shard.performance().id, store::OrderId(order.0))
                    .await?;
                let account = account.ok_or_else(|| {
                    MailError::Unrenderable("the account of the deposit is not stored".to_owned())
                })?;
                letter.account = Some(LetterAccount {
                    bank_code: account.bank_code.into(),
                    number: account.account_number.into(),
                });
            }
            (Kind::DepositExpired, _) if state == OrderStateName::Declined => {}
            (Kind::DepositExpired, _) => {
                return Err(MailError::Outdated("the deposit has arrived after all"));
            }
            (Kind::Listed, MailDetails::Seats(seats)) => {
                shard.read_state(|state| describe_listing(source, state, (order, seats), letter))?
            }
            (_, MailDetails::Seats(seats))
                if shard.read_state(|state| {
                    seats.iter().all(|&seat| is_with_other(state, order, SeatIndex(seat), &row.buyer))
                }) =>
            {
                return Err(MailError::Outdated("another buyer holds the tickets"));
            }
            _ if !has_seats => {
                return Err(MailError::Outdated(
                    "the order has been refunded, or its tickets are with other buyers",
                ));
            }
            _ => match shard.future_reveal_time() {
                Some(reveal_time) => letter.reveal_time = Some(reveal_time.0),
                None => {
                    shard.read_state(|state| require_no_quick_refund(state, order, shard.now()))?;
                    letter.tickets = self.sign_tickets(source, order, &row.buyer).await?;
                    if letter.tickets.is_empty() {
                        return Err(MailError::Early(
                            "a refund of the tickets is pending",
                            shard.now().plus(PENDING_REFUND_PAUSE),
                        ));
                    }
                }
            },
        }
        Ok(())
    }

    /// Returns the state of the order, and whether `buyer` holds any of its sold seats.
    async fn add_receipt(
        &self,
        source: &LetterSource,
        id: OrderId,
        buyer: &str,
        letter: &mut Letter,
    ) -> Result<(OrderStateName, bool), MailError> {
        let references = self.parts.contacts.booking_references(&source.shard.performance().id).await?;
        source.shard.read_state(|state| {
            let order = state.order(id).ok_or(MailError::Outdated("the order was declined long ago"))?;
            let name = names::of_order(&names::of_performance(&source.shard.performance().id), id.0);
            let name = if *order.buyer.0 == *buyer { name } else { String::new() };
            let booking_reference = references.write(id.0, order.began_at).to_string();
            letter.order =
                Some(LetterOrder { name, booking_reference, ..describe_receipt(source, state, &order) });
            Ok((
                order.state,
                order.lines.sold_seats().iter().any(|&seat| !is_with_other(state, id, seat, buyer)),
            ))
        })
    }

    async fn sign_tickets(
        &self,
        source: &LetterSource,
        order: OrderId,
        buyer: &str,
    ) -> Result<Vec<LetterTicket>, MailError> {
        let performance = PerformanceHash::of(source.shard.performance().id.as_str());
        let valid: Vec<(LetterLine, TicketClaims)> = source.shard.read_state(|state| {
            let find_ticket = |line: OrderLine<'_>| {
                let ticket = state
                    .ticket(line.seat)
                    .filter(|ticket| line.is_sold && ticket.order == order && *ticket.buyer.0 == *buyer)?;
                Some((
                    describe_line(source, &line),
                    TicketClaims { performance, seat: line.seat, issued_at: ticket.issued_at },
                ))
            };
            state
                .order(order)
                .into_iter()
                .flat_map(|order| order.lines.iter())
                .filter_map(find_ticket)
                .collect()
        });
        let latest = valid.iter().map(|(_, claims)| claims.issued_at).max().unwrap_or(Timestamp(0));
        let ring = self.parts.ticket_keys.ring_covering(latest).await?;
        Ok(valid.into_iter().map(|(line, claims)| LetterTicket { line, code: ring.sign(claims) }).collect())
    }
}

fn is_with_other(state: &State, order: OrderId, seat: SeatIndex, buyer: &str) -> bool {
    let holder = state.recipient_of(order, seat).or_else(|| Some(state.order(order)?.buyer));
    holder.is_some_and(|holder| *holder.0 != *buyer)
}

fn describe_listing(
    source: &LetterSource,
    state: &State,
    (order, seats): (OrderId, &[u32]),
    letter: &mut Letter,
) -> Result<(), MailError> {
    let lines = state.order(order).into_iter().flat_map(|order| order.resales);
    for line in lines.filter(|line| line.stage() == ResaleStage::Listed && seats.contains(&line.seat)) {
        letter.seats.push(source.describe_seat(SeatIndex(line.seat)));
        letter.amount_minor += line.payout_minor;
    }
    letter.deadline = Some(state.settings().resale_closes_at().0);
    if letter.seats.is_empty() { Err(MailError::Outdated("the listing has ended")) } else { Ok(()) }
}

fn describe_line(source: &LetterSource, line: &OrderLine<'_>) -> LetterLine {
    let layout = &source.shard.performance().layout;
    LetterLine {
        category: layout.categories[usize::from(layout.seats[line.seat.as_usize()].category.0)].to_string(),
        paid_minor: line.charge.paid_minor(),
        is_refunded: false,
        seat: source.describe_seat(line.seat),
        ticket_type: line.ticket_type().to_owned(),
        price_minor: line.charge.price_minor,
    }
}

fn describe_receipt(source: &LetterSource, state: &State, order: &OrderView<'_>) -> LetterOrder {
    let is_refunded = |seat| {
        state
            .refunds_of(order.order)
            .any(|refund| !matches!(refund.state, RefundState::Failed(_)) && refund.seats.contains(&seat))
    };
    let taxes = sum_taxes(&tax_details(order.taxes));
    LetterOrder {
        name: String::new(),
        number: order.order.0,
        booking_reference: String::new(),
        lines: order
            .lines
            .iter()
            .map(|line| LetterLine { is_refunded: is_refunded(line.seat), ..describe_line(source, &line) })
            .collect(),
        booking_fees_minor: order.lines.iter().map(|line| line.charge.fee_minor).sum(),
        discount_minor: order.lines.iter().map(|line| line.charge.discount_minor).sum(),
        total_minor: order.amount_minor,
        paid_at: order.paid_at.map(|at| at.0),
        refunded_minor: order.refunded_minor,
        tax_names: taxes.iter().map(|tax| tax.rate.clone()).collect(),
        taxes: taxes
            .iter()
            .map(|tax| {
                (
                    earlybird_text::decimals::format_tax_percent(tax.basis_points, tax.basis_point_tenths),
                    tax.tax_minor,
                )
            })
            .collect(),
    }
}
