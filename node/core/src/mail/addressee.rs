//! Finds the person whom a message is for, and copies mail about money for the account that paid.

use earlybird_engine::{HoldId, OrderId, RefundReason, SalesChannel, State};
use earlybird_persistence::{MailRow, PerformanceId};
use earlybird_proto::names;
use earlybird_proto::v1::mail_message::Kind;

use super::Mail;
use super::error::MailError;
use super::letter::{Letter, LetterGift, LetterLink, MASK};
use super::row::{Addressee, MailDetails, is_for_giver, kind_of, new_row};
use crate::contacts::{ContactReader, HolderContact, TicketHolder, derive_order_key, has_other_address};

impl Mail {
    /// Fills in the name, the address, the language and the link. Returns the contact that has them.
    pub(super) async fn address_letter(
        &self,
        letter: &mut Letter,
        (row, addressee, details): (&MailRow, Option<Addressee>, &MailDetails),
        reader: ContactReader,
    ) -> Result<HolderContact, MailError> {
        let found = self.find_contact(row, addressee).await?;
        let is_for_payer = addressee.is_some_and(|to| to.is_account)
            || letter.kind == Kind::OrderLink && !found.has_own_address()
            || found.giver().is_some() && is_for_giver(letter.kind);
        let person =
            found.giver().or(found.account.as_ref()).filter(|_| is_for_payer).unwrap_or(&found.contact);
        let shown = if reader == ContactReader::House || found.giver().is_some() {
            person
        } else {
            found.show_to(reader)
        };
        letter.hides_prices =
            found.holder.received_order.is_some() || found.giver().is_some() && !is_for_payer;
        if let Some(giver) = found.giver() {
            letter.gift = Some(LetterGift { from: giver.name.clone(), to: found.contact.name.clone() });
        }
        (letter.name, letter.language) = (shown.name.clone(), person.language.clone());
        letter.email = if shown.email == person.email { person.email.clone() } else { MASK.to_owned() };
        if found.is_address_removed() && found.giver().is_none() {
            // The account's address may be the removed one.
            letter.email.clear();
        }
        letter.account_copy =
            (addressee.is_none() && found.find_copy_receiver().is_some()).then_some(found.holder.key.hold.0);
        let contacts = &self.parts.contacts;
        match details {
            MailDetails::Hold(hold) => {
                let secret = contacts.derive_offer_secret(&found, HoldId(*hold));
                letter.link = Some(LetterLink { target: hold.to_string(), key: String::new(), secret });
            }
            // The caller has chosen the address.
            MailDetails::TransferLink { email, .. } => {
                let sender = found.giver().unwrap_or(found.show_to(ContactReader::Organiser));
                (letter.email, letter.name) = (email.clone(), sender.name.clone());
            }
            // A shop that stores no contact for a recipient has no page for this link.
            _ if row.order != 0 && (found.holder.received_order.is_none() || found.own.is_some()) => {
                let target = names::of_order(&names::of_performance(&row.performance), row.order);
                // An address that cannot open an account's order by a sign-in gets no secret either.
                let is_unproven = !found.has_own_address()
                    && found.giver().is_none()
                    && found.account.as_ref().is_some_and(|account| has_other_address(account, person));
                let secret = match (is_unproven, is_for_payer) {
                    (true, _) => String::new(),
                    (false, true) => contacts.derive_payer_secret(&found),
                    (false, false) => contacts.derive_order_secret(&found),
                };
                letter.link = Some(LetterLink { key: derive_order_key(&target, &row.buyer), secret, target });
            }
            _ => {}
        }
        Ok(found)
    }

    async fn find_contact(
        &self,
        row: &MailRow,
        addressee: Option<Addressee>,
    ) -> Result<HolderContact, MailError> {
        let id = PerformanceId::from(row.performance.as_str());
        let holder = match addressee {
            _ if row.order != 0 => {
                let found = self.find_shard(row).await?.read_state(|state| {
                    let order = state.order(OrderId(row.order))?;
                    Some((
                        TicketHolder::of_order(&id, &order, &row.buyer),
                        order.origin.map(|origin| origin.channel()),
                    ))
                });
                let (holder, channel) =
                    found.ok_or(MailError::Outdated("the order was declined long ago"))?;
                if channel == Some(SalesChannel::Complimentary) {
                    // It had no hold, so its contact is stored just after it, under this lock.
                    drop(self.parts.contacts.lock_changes().await);
                }
                holder
            }
            Some(to) => TicketHolder::of_hold(&id, HoldId(to.hold), &row.buyer),
            None if kind_of(row) == Kind::Offer => TicketHolder::of_waiter(&id, &row.buyer),
            // No hold has this number, which leaves the buyer's contact.
            None => TicketHolder::of_hold(&id, HoldId(u64::MAX), &row.buyer),
        };
        Ok(self.parts.contacts.of_holder(holder).await?)
    }

    /// The recipient of a gift hears of a refund, a listing or a transfer only that the tickets have ended.
    async fn tell_recipient_of_gift(&self, row: &MailRow, letter: &Letter) -> Result<(), MailError> {
        let (order, shard) = (OrderId(row.order), self.find_shard(row).await?);
        let mut occasion = "";
        let seats = match (letter.kind, MailDetails::read(row)?) {
            // The cancellation has a message of its own.
            (Kind::RefundOwed, _) if shard.read_state(State::cancelled_at).is_some() => Vec::new(),
            (Kind::RefundOwed, MailDetails::Seats(seats)) => seats,
            (Kind::Listed | Kind::TransferAccepted, MailDetails::Seats(seats)) => {
                occasion = &row.id;
                seats
            }
            (Kind::Refund, MailDetails::Refund(number)) => shard.read_state(|state| {
                // Listed seats have ended before, and a payment that came too late has made no tickets.
                use RefundReason::{LateCapture, PerformanceCancelled, Resale};
                let refunds = state.refunds_of(order).filter(|refund| {
                    refund.refund.0 == number
                        && !matches!(refund.reason, Resale | LateCapture | PerformanceCancelled)
                });
                refunds.flat_map(|refund| refund.seats.iter().map(|seat| seat.0)).collect()
            }),
            _ => Vec::new(),
        };
        if seats.is_empty() {
            return Ok(());
        }
        // A refund that was owed first has two messages, and the recipient gets one.
        let cause = format!("{}/{order}/gift/{seats:?}{occasion}", row.performance);
        let copy = new_row(
            &cause,
            Kind::TransferVoid,
            &row.performance,
            &MailDetails::Seats(seats),
            self.parts.clock.now(),
        );
        Ok(self.queue(vec![MailRow { buyer: row.buyer.clone(), order: row.order, ..copy }]).await?)
    }

    /// A message that is sent again, as after a correction, makes no second copy.
    pub(super) async fn copy_for_account(&self, row: &MailRow, letter: &Letter) -> Result<(), MailError> {
        if letter.gift.is_some() && is_for_giver(letter.kind) {
            return self.tell_recipient_of_gift(row, letter).await;
        }
        let (occasion, hold) = match (letter.kind, letter.account_copy) {
            (
                Kind::Confirmation | Kind::Deposit | Kind::DepositExpired | Kind::Refund | Kind::RefundOwed,
                Some(hold),
            ) => (&row.details, hold),
            (Kind::Listed, Some(hold)) => (&row.id, hold),
            (Kind::Exchange | Kind::TransferReturned, Some(hold)) if letter.gift.is_some() => (&row.id, hold),
            _ => return Ok(()),
        };
        let cause = format!("{}/{}/account/{}/{occasion}", row.performance, row.order, row.kind);
        let details =
            MailDetails::For(Addressee { hold, is_account: true }, Box::new(MailDetails::read(row)?));
        let copy = new_row(&cause, letter.kind, &row.performance, &details, self.parts.clock.now());
        Ok(self.queue(vec![MailRow { buyer: row.buyer.clone(), order: row.order, ..copy }]).await?)
    }
}
