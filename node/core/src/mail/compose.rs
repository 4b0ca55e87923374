//! Gathers the facts of a message from the present state, and decides whether it is still true.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{HoldId, Millis, OrderId, SeatIndex, SeatNote, State, Timestamp};
use earlybird_persistence::{MailRow, PerformanceId};
use earlybird_proto::v1::mail_message::Kind;

use super::Mail;
use super::error::MailError;
use super::letter::{Letter, LetterPerformance, LetterRefund, LetterSeat, LetterSeller, MASK};
use super::postponement::describe_new_start;
use super::row::{Addressee, MailDetails, is_for_all_holders, kind_of};
use crate::catalog::StoredVenue;
use crate::contacts::ContactReader;
use crate::runtime::time::from_store;
use crate::sale::directory::ActivateError;
use crate::sale::shard::Shard;

/// A shop may store the contact just after the payment, and the reason of a cancellation is stored just after its entry.
const LATE_FACTS_WITHIN: Millis = Millis(60_000);
const LATE_FACTS_PAUSE: Millis = Millis(1_000);
const DURABLE_WITHIN: Duration = Duration::from_secs(2);

/// A performance that a letter is about.
pub(super) struct LetterSource {
    pub(super) shard: Arc<Shard>,
    venue: Arc<StoredVenue>,
    /// A copy, because seats are described while the state is locked.
    seat_notes: Vec<SeatNote>,
}

impl LetterSource {
    pub(super) fn describe_seat(&self, seat: SeatIndex) -> LetterSeat {
        let note = self.seat_notes.iter().find(|note| note.seats.binary_search(&seat.0).is_ok());
        let Some(seat) = self.venue.venue.seat(seat) else { return LetterSeat::default() };
        LetterSeat {
            zone: seat.zone.into(),
            row: seat.row.into(),
            number: seat.label.number.to_string(),
            is_standing: seat.is_standing,
            note: note.map(|note| note.text.clone()).unwrap_or_default(),
        }
    }

    /// A message must not tell of a change that a crash could take back.
    pub(super) async fn wait_until_durable(&self) -> Result<(), MailError> {
        Ok(self.shard.wait_until_durable(self.shard.read_state(State::sequence), DURABLE_WITHIN).await?)
    }
}

impl Mail {
    pub(super) async fn compose(&self, row: &MailRow, reader: ContactReader) -> Result<Letter, MailError> {
        let (kind, now) = (kind_of(row), self.parts.clock.now());
        let mut letter = Letter {
            id: row.id.clone(),
            kind,
            organiser: row.organiser.clone(),
            seller: self.describe_seller(&row.organiser).await?,
            written_at: now.0,
            ..Letter::default()
        };
        let (addressee, details) = match MailDetails::read(row)? {
            MailDetails::For(addressee, details) => (Some(addressee), *details),
            details => (None, details),
        };
        let details = match details {
            MailDetails::FormerAddress { email, language } => {
                if row.order != 0 {
                    letter.text = self
                        .parts
                        .contacts
                        .read_booking_reference(&row.performance.as_str().into(), row.order)
                        .await?;
                }
                return Ok(Letter {
                    email: if reader == ContactReader::House { email } else { MASK.to_owned() },
                    language,
                    ..letter
                });
            }
            MailDetails::SignIn(id) => return self.compose_sign_in(&id, letter).await,
            MailDetails::Invitation { staff, console_url, language } => {
                return self.address_invitation(&staff, Letter { console_url, language, ..letter }).await;
            }
            MailDetails::CopyOf(id) => MailDetails::read(
                &self
                    .parts
                    .store
                    .mail(&id)
                    .await?
                    .ok_or(MailError::Outdated("its text is no longer stored"))?,
            )?,
            details => details,
        };
        let facts_by = from_store(row.created_at).plus(LATE_FACTS_WITHIN);
        if !is_for_all_holders(row) {
            let found = self.address_letter(&mut letter, (row, addressee, &details), reader).await?;
            if letter.email.is_empty() && found.is_address_removed() {
                return Err(MailError::Outdated("the address was removed"));
            }
            if letter.email.is_empty() {
                const WHY: &str = "the buyer has no address";
                // The pauses double, so that an address which is one second late delays the message by about a second.
                let next_try =
                    now.plus(now.since(from_store(row.created_at)).max(LATE_FACTS_PAUSE)).min(facts_by);
                return Err(if now < facts_by {
                    MailError::Early(WHY, next_try)
                } else {
                    MailError::Outdated(WHY)
                });
            }
        }
        if let MailDetails::Coupon { title, expires_at_ms } = details {
            if expires_at_ms <= now.0 {
                return Err(MailError::Outdated("the coupon has expired"));
            }
            return Ok(Letter { text: title, deadline: Some(expires_at_ms), ..letter });
        }
        if let MailDetails::WaitsFor(titles) = details {
            return Ok(Letter { text: titles.join(", "), ..letter });
        }
        if let MailDetails::Ballot(news) = &details {
            letter.ballot.clone_from(news);
            if kind == Kind::BallotLost {
                return Ok(letter);
            }
        }
        let source = self.describe_performance(self.find_shard(row).await?, &mut letter).await?;
        let is_cancelled = source.shard.read_state(State::cancelled_at).is_some();
        if is_cancelled
            && !matches!(
                kind,
                Kind::Cancelled
                    | Kind::Refund
                    | Kind::RefundOwed
                    | Kind::Announcement
                    | Kind::TransferVoid
                    | Kind::BallotVoid
                    | Kind::OrderLink
            )
        {
            return Err(MailError::Outdated("the performance is cancelled"));
        }
        match details {
            MailDetails::Hold(hold) => describe_offer(&source, HoldId(hold), &mut letter)?,
            MailDetails::Ballot(_) if kind == Kind::BallotVoid => {
                letter.text = self.read_reason(&source.shard.performance().id, facts_by).await?;
            }
            MailDetails::Ballot(news) => {
                let hold = source
                    .shard
                    .read_state(|state| Some(state.won_hold(&news.id, &row.buyer.as_str().into())?.hold));
                describe_offer(
                    &source,
                    hold.ok_or(MailError::Outdated("the seats are paid, or no longer held"))?,
                    &mut letter,
                )?;
            }
            MailDetails::NewStart { new, .. } if new != source.shard.start_time() => {
                return Err(MailError::Outdated("the start has changed again"));
            }
            MailDetails::NewStart { old, .. } => {
                source.shard.read_state(|state| {
                    describe_new_start(state, &row.buyer.as_str().into(), old, &mut letter)
                });
                if letter.hides_prices {
                    (letter.deadline, letter.listing) = (None, None);
                }
                if row.order != 0 {
                    self.add_present_tickets(&source, row, &mut letter).await?;
                }
            }
            MailDetails::Announcement { subject, text } => (letter.subject, letter.text) = (subject, text),
            MailDetails::TransferLink { token, .. } => describe_link(&source, token, &mut letter)?,
            MailDetails::Seats(seats) if matches!(kind, Kind::TransferAccepted | Kind::TransferVoid) => {
                letter.seats = seats.into_iter().map(|seat| source.describe_seat(SeatIndex(seat))).collect();
                if kind == Kind::TransferVoid
                    && !source.shard.read_state(|state| holds_ticket(state, OrderId(row.order), &row.buyer))
                {
                    letter.ended_orders.push(row.order);
                }
                if is_cancelled {
                    letter.text = self.read_reason(&source.shard.performance().id, facts_by).await?;
                    letter.refund =
                        Some(LetterRefund { reason: "PERFORMANCE_CANCELLED", ..LetterRefund::default() });
                }
            }
            details if kind == Kind::Cancelled => {
                if let MailDetails::EndedOrders(orders) = details {
                    letter.ended_orders = orders;
                }
                letter.is_free = letter.hides_prices
                    || !row.buyer.is_empty()
                        && source.shard.read_state(|state| has_paid_nothing(state, &row.buyer));
                letter.text = self.read_reason(&source.shard.performance().id, facts_by).await?
            }
            details => self.describe_order(&source, row, &details, &mut letter).await?,
        }
        if !letter.tickets.is_empty()
            && source.shard.read_state(|state| is_issued_after(state, OrderId(row.order), now))
        {
            self.require_same_address(&letter, (row, addressee), reader).await?;
        }
        letter.remove_hidden_prices();
        source.wait_until_durable().await?;
        Ok(letter)
    }

    /// A correction may have come between reading the address and signing the tickets. Its new codes must not go to the
    /// former address.
    async fn require_same_address(
        &self,
        letter: &Letter,
        (row, addressee): (&MailRow, Option<Addressee>),
        reader: ContactReader,
    ) -> Result<(), MailError> {
        let mut present = Letter { kind: letter.kind, ..Letter::default() };
        self.address_letter(&mut present, (row, addressee, &MailDetails::None), reader).await?;
        if present.email == letter.email {
            return Ok(());
        }
        Err(MailError::Early("the address has just changed", self.parts.clock.now()))
    }

    pub(super) async fn find_shard(&self, row: &MailRow) -> Result<Arc<Shard>, MailError> {
        self.parts.directory.get_shard(&row.performance.as_str().into()).await.map_err(MailError::Performance)
    }

    pub(super) async fn describe_seller(&self, organiser: &str) -> Result<LetterSeller, MailError> {
        let sellers = &self.parts.catalog.sellers;
        let seller = sellers.find_shown(organiser).await?;
        Ok(LetterSeller {
            is_house: seller.organiser.is_empty(),
            name: seller.display_name.clone(),
            address: seller.address.clone(),
            contact: seller.contact.clone(),
            tax_number: seller.tax_number.clone(),
            colour: seller.colour.clone(),
            time_zone: seller.time_zone.clone(),
            logo: sellers.find_thumbnail(&seller.logo).await?,
        })
    }

    pub(super) async fn describe_performance(
        &self,
        shard: Arc<Shard>,
        letter: &mut Letter,
    ) -> Result<LetterSource, MailError> {
        let (catalog, info) = (&self.parts.catalog, shard.performance());
        let venue =
            catalog.venue(&info.venue).await?.ok_or(MailError::Performance(ActivateError::NotFound))?;
        let changes = catalog.venue_changes(&info.venue).await?;
        let (title, revision, seat_notes) = shard.read_state(|state| {
            (
                state.terms().map_or(&info.spec.display_name, |terms| &terms.display_name).to_string(),
                state.terms_revision(),
                state.settings().seat_notes().to_vec(),
            )
        });
        let show = self
            .parts
            .shows
            .list_shows_of(&info.id)
            .await?
            .into_iter()
            .next()
            .map(|show| show.spec)
            .unwrap_or_default();
        letter.performance = Some(LetterPerformance {
            created_at: info.spec.created_at.0,
            end: shard.start_time().zip(show.running_time).map(|(start, length)| start.plus(length).0),
            poster: catalog.sellers.find_thumbnail(&show.poster).await?,
            description: show.description,
            id: info.id.to_string(),
            title,
            venue: changes
                .as_ref()
                .map_or(&venue.venue.display_name, |changes| &changes.display_name)
                .to_string(),
            address: changes.map(|changes| changes.address.replace('\n', ", ")).unwrap_or_default(),
            time_zone: catalog.find_time_zone(info.id.as_str(), &info.venue).await?,
            start: shard.start_time().map(|at| at.0),
            revision,
            currency: info.settings.currency.to_string(),
        });
        Ok(LetterSource { shard, venue, seat_notes })
    }

    async fn read_reason(
        &self,
        performance: &PerformanceId,
        facts_by: Timestamp,
    ) -> Result<String, MailError> {
        let now = self.parts.clock.now();
        match self.parts.store.cancellations(performance, performance).await?.pop() {
            None if now < facts_by => {
                Err(MailError::Early("the reason is not stored yet", now.plus(LATE_FACTS_PAUSE)))
            }
            found => Ok(found.map(|row| row.reason.into()).unwrap_or_default()),
        }
    }
}

pub(super) fn has_paid_nothing(state: &State, buyer: &str) -> bool {
    state.orders_of(&buyer.into()).all(|order| order.amount_minor == 0)
}

/// Whether the buyer still holds a seat of the order that is not being refunded.
fn holds_ticket(state: &State, order: OrderId, buyer: &str) -> bool {
    let seats = state.order(order).into_iter().flat_map(|order| order.lines.sold_seats());
    seats.filter_map(|&seat| state.ticket(seat)).any(|ticket| *ticket.buyer.0 == *buyer)
}

/// Whether a ticket of the order has got its code after a time.
fn is_issued_after(state: &State, order: OrderId, time: Timestamp) -> bool {
    let seats = state.order(order).into_iter().flat_map(|order| order.lines.sold_seats());
    seats.filter_map(|&seat| state.ticket(seat)).any(|ticket| ticket.issued_at > time)
}

fn describe_offer(source: &LetterSource, hold: HoldId, letter: &mut Letter) -> Result<(), MailError> {
    source.shard.read_state(|state| {
        let offer = state
            .hold(hold)
            .and_then(|hold| state.live_hold(source.shard.now(), hold))
            .filter(|hold| hold.order.is_none());
        let offer = offer.ok_or(MailError::Outdated("the offer has ended"))?;
        let fees_minor = state
            .terms_in_force()
            .settings_of(hold)
            .booking_fee_minor
            .saturating_mul(offer.seats.len() as i64);
        letter.amount_minor =
            state.price_of(hold, offer.seats).unwrap_or_default().saturating_add(fees_minor);
        letter.seats = offer.seats.iter().map(|&seat| source.describe_seat(seat)).collect();
        letter.deadline = Some(offer.deadline.0);
        Ok(())
    })
}

/// Turns a letter to the sender of a transfer into one from the sender.
fn describe_link(source: &LetterSource, token: String, letter: &mut Letter) -> Result<(), MailError> {
    let transfer = earlybird_proto::names::parse_transfer_token(&token).and_then(|(order, secret)| {
        source.shard.read_state(|state| {
            state
                .find_open_transfer(source.shard.now(), earlybird_engine::OrderId(order), secret)
                .ok()
                .cloned()
        })
    });
    let transfer = transfer.ok_or(MailError::Outdated("the transfer is no longer open"))?;
    letter.seats = transfer.seat_indexes().into_iter().map(|seat| source.describe_seat(seat)).collect();
    (letter.deadline, letter.transfer_token) = (Some(transfer.deadline_ms), token);
    letter.text = std::mem::take(&mut letter.name);
    Ok(())
}
