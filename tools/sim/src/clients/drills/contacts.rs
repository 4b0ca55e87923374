//! A guest and an account of one mailbox buy seats. Requires who may open their orders, their common limit,
//! and the correction and the removal of an address.

use anyhow::{Result, ensure};
use earlybird_proto::v1::mail_message::Kind;
use earlybird_proto::{Reason, v1};

use super::Client;
use crate::letter::SentLetter;
use crate::mail_server::address_of;
use crate::methods::message;
use crate::world::DAY_MS;

fn as_guest(id: &str) -> Option<v1::Visitor> {
    Some(message!(Visitor { guest_id: id.into() }))
}

fn as_follower_of_link(letter: &SentLetter) -> Option<v1::Visitor> {
    Some(message!(Visitor {
        link_secrets: vec![letter.secrets.link_key.clone(), letter.secrets.link_secret.clone()]
    }))
}

impl Client {
    pub(super) async fn drill_contacts(&self) -> Result<()> {
        if !self.sale.profile.has_mail {
            return Ok(());
        }
        let limits = Some(message!(Limits { seats_per_hold_max: Some(2), seats_per_buyer_max: Some(2) }));
        let terms = v1::Performance { limits, ..self.draft_spare_terms(5, self.now_ms() - DAY_MS).await? };
        let (performance, guest) = (self.create_spare(terms).await?.name, self.draw_spare_id());
        let (email, known) = (address_of(&guest), self.count_letters());

        let hold = self.check_out(&performance, vec![0, 1], as_guest(&guest), &email).await?;
        self.demand(message!(ClaimShareRequest { name: hold.name.clone() })).await?;
        let order = self.demand(self.draft_payment(&hold, "")).await?.name;
        let receipt = self.await_letter(known, Kind::Confirmation, &email).await?;
        ensure!(receipt.order == order && receipt.tickets.len() == 2, "the confirmation is {receipt:?}");
        let open = |visitor| v1::OpenOrderRequest { name: order.clone(), visitor };
        self.demand_such(open(as_guest(&guest)), |access| access.may_refund && access.may_correct).await?;
        self.demand_such(open(as_follower_of_link(&receipt)), |access| {
            access.may_refund && !access.may_correct
        })
        .await?;
        self.demand_refusal(open(as_guest("stranger")), Reason::OrderNotFound).await?;

        let tagged = address_of(&format!("{guest}+2"));
        let hold = self.check_out(&performance, vec![2], as_guest(&self.draw_spare_id()), &tagged).await?;
        self.demand_refusal(message!(ClaimShareRequest { name: hold.name.clone() }), Reason::LimitReached)
            .await?;
        self.demand_refusal(self.draft_payment(&hold, ""), Reason::LimitReached).await?;
        self.buy_as_owner_of_mailbox(&performance, &email).await?;

        let search = message!(SearchContactsRequest { text: guest.to_uppercase() });
        self.demand_soon(search, |found| {
            found.contacts.iter().any(|contact| contact.buyer_id == guest && contact.email == email)
        })
        .await?;
        self.demand_such(message!(ExportBuyerRequest { buyer_id: guest.clone() }), |export| {
            (export.orders.len(), export.order_contacts.len(), export.mail.len()) == (1, 1, 1)
        })
        .await?;
        let corrected = self.correct_address(&receipt, &guest).await?;
        self.remove_address(&performance, &corrected, &email).await
    }

    /// Holds seats, and stores the contact of the hold.
    async fn check_out(
        &self,
        performance: &str,
        seats: Vec<u32>,
        visitor: Option<v1::Visitor>,
        email: &str,
    ) -> Result<v1::Hold> {
        let buyer = visitor.clone().map(|visitor| visitor.account_id + &visitor.guest_id).unwrap_or_default();
        let hold = self.hold_spare(performance, &buyer, seats).await?;
        self.demand_soon(v1::ListBuyerClaimsRequest { buyer_id: buyer }, |claims| {
            claims.holds.iter().map(|held| (&held.name, &held.seats)).eq([(&hold.name, &hold.seats)])
        })
        .await?;
        let contact = Some(message!(ContactDetails { name: "Kim".into(), email: email.into() }));
        let set = message!(SetOrderContactRequest {
            name: hold.name.clone(),
            visitor: visitor.clone(),
            contact: contact.clone()
        });
        self.demand_refusal(
            v1::SetOrderContactRequest { visitor: as_guest("stranger"), ..set.clone() },
            Reason::NotHolder,
        )
        .await?;
        self.demand(set).await?;
        self.demand_such(v1::OpenHoldRequest { name: hold.name.clone(), visitor }, |told| {
            told.details == contact
        })
        .await?;
        Ok(hold)
    }

    /// The guest's order has used up the limit, until the account disowns it.
    async fn buy_as_owner_of_mailbox(&self, performance: &str, email: &str) -> Result<()> {
        let account_id = self.sign_in_as(email, email).await?.buyer_id;
        let visitor = Some(message!(Visitor { account_id, verified_email: email.into() }));
        let hold = self.check_out(performance, vec![3], visitor.clone(), email).await?;
        let claim = message!(ClaimShareRequest { name: hold.name.clone(), visitor: visitor.clone() });
        let refusal = self.demand_refusal(claim.clone(), Reason::LimitReached).await?;
        ensure!(refusal.metadata.contains_key("guest_orders"), "the refusal names no way out: {refusal:?}");
        self.demand(v1::ClaimShareRequest { disown_guest_orders: true, ..claim.clone() }).await?;
        self.demand(claim).await?;
        let known = self.count_letters();
        let order = self.demand(self.draft_payment(&hold, "")).await?.name;
        let receipt = self.await_letter(known, Kind::Confirmation, email).await?;
        let open = v1::OpenOrderRequest { name: order.clone(), visitor: as_follower_of_link(&receipt) };
        self.demand_such(open, |access| access.order.is_some() && !access.may_refund).await?;
        self.demand_soon(v1::ListVisitorOrdersRequest { visitor }, |list| list.orders.len() == 2).await?;
        self.demand_soon(v1::ListDuplicatesRequest { parent: performance.into() }, |list| {
            list.duplicates.len() == 2
                && list.duplicates.iter().all(|listed| listed.disowned != (listed.order == order))
        })
        .await
        .map(drop)
    }

    /// The new address gets the tickets, and the old one loses its link and its codes. Returns the new letter.
    async fn correct_address(&self, old: &SentLetter, guest: &str) -> Result<SentLetter> {
        let (email, known, keep_codes) =
            (address_of(&self.draw_spare_id()), self.count_letters(), self.dice.roll(0.25));
        let correct = message!(CorrectOrderContactRequest {
            name: old.order.clone(),
            contact: Some(message!(ContactDetails { email: email.clone() })),
            keep_codes,
            visitor: as_guest(guest),
            request_id: self.dice.uuid()
        });
        let by_link = v1::CorrectOrderContactRequest { visitor: as_follower_of_link(old), ..correct.clone() };
        self.demand_refusal(by_link, Reason::CorrectionNotAllowed).await?;
        self.demand(correct.clone()).await?;
        self.demand(correct).await?;
        self.await_letter(known, Kind::AddressChanged, &old.to).await?;
        let new = self.await_letter(known, Kind::Confirmation, &email).await?;
        ensure!(
            new.tickets == old.tickets
                && (new.secrets.ticket_codes == old.secrets.ticket_codes) == keep_codes,
            "the tickets after a correction are wrong: {new:?}"
        );
        let open =
            |letter| v1::OpenOrderRequest { name: old.order.clone(), visitor: as_follower_of_link(letter) };
        self.demand_refusal(open(old), Reason::LinkOutdated).await?;
        self.demand(open(&new)).await?;
        let known = self.count_letters();
        self.demand(v1::SendOrderLinkRequest { name: old.order.clone(), visitor: as_follower_of_link(old) })
            .await?;
        let link = self.await_letter(known, Kind::OrderLink, &email).await?;
        ensure!(
            link.secrets.link_secret == new.secrets.link_secret,
            "the mailed link is not the present one"
        );
        let get = message!(GetOrderContactRequest { name: old.order.clone() });
        self.demand_such(get, |told| {
            told.details.as_ref().is_some_and(|details| details.name == "Kim" && details.email == email)
        })
        .await?;
        Ok(new)
    }

    /// The mailed codes end, and the address gets no further mail. `other` is the address of another ticket holder.
    async fn remove_address(&self, performance: &str, mailed: &SentLetter, other: &str) -> Result<()> {
        let known = self.count_letters();
        let remove = message!(CorrectOrderContactRequest {
            name: mailed.order.clone(),
            update_mask: Some(prost_types::FieldMask { paths: vec!["email".into()] }),
            request_id: self.dice.uuid()
        });
        self.demand(remove.clone()).await?;
        self.demand(remove).await?;
        self.demand_such(message!(ListTicketsRequest { parent: mailed.order.clone() }), |list| {
            list.tickets.len() == 2
                && list.tickets.iter().all(|ticket| !mailed.secrets.ticket_codes.contains(&ticket.code))
        })
        .await?;
        let open = v1::OpenOrderRequest { name: mailed.order.clone(), visitor: as_follower_of_link(mailed) };
        self.demand_refusal(open, Reason::LinkOutdated).await?;

        self.demand(v1::SendAnnouncementRequest {
            performance: performance.into(),
            subject: "Doors".into(),
            text: "They open at six.".into(),
            request_id: self.dice.uuid(),
        })
        .await?;
        self.await_letter(known, Kind::Announcement, other).await?;
        let state = v1::mail_message::State::Waiting.into();
        let waiting = message!(ListMailRequest { performance: performance.into(), state });
        self.demand_soon(waiting, |list| list.messages.is_empty()).await?;
        let stray = self.list_letters(known, |letter| letter.to == mailed.to);
        ensure!(stray.is_empty(), "a removed address has got {stray:?}");
        Ok(())
    }
}
