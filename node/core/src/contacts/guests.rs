//! Tells the people of a guest id apart. That id stands for a browser, so each address in it is a person of its own.

use std::collections::BTreeMap;
use std::slice::from_ref;

use earlybird_persistence::{
    BuyerId, ContactRow, OrderContactFilter, OrderContactRow, PAGE_ROWS_MAX, StoreError, UnixMillis,
};
use earlybird_text::buyers::is_guest_id;
use earlybird_text::contacts::email_key;

use super::Contacts;
use super::holder::TicketHolder;

pub(super) const ERASED_FIELDS: [&str; 4] = ["name", "email", "phone", "language"];

#[derive(Default)]
pub struct Guest {
    /// By the comparison form of the address.
    pub people: BTreeMap<String, GuestPerson>,
    /// Whether it also has orders of a person who was erased.
    pub has_erased_person: bool,
}

#[derive(Default)]
pub struct GuestPerson {
    /// One for each of the person's holds, orders, waitlists and received transfers. It may not be stored yet.
    pub rows: Vec<OrderContactRow>,
    /// The guest's own contacts with the person's address.
    pub contacts: Vec<ContactRow>,
}

impl Contacts {
    /// Has no people for an id that is not a guest's.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn describe_guest(&self, id: &BuyerId) -> Result<Guest, StoreError> {
        let mut guest = Guest::default();
        if !is_guest_id(id.as_str()) {
            return Ok(guest);
        }
        for contact in self.store.contacts_of(from_ref(id)).await? {
            guest.people.entry(email_key(&contact.email)).or_default().contacts.push(contact);
        }
        for found in self.of_holders(&self.list_holders(id).await?).await? {
            let row = found.draft_row();
            guest.has_erased_person |= ERASED_FIELDS.iter().all(|field| row.cleared_fields.contains(*field));
            // A gift is its payer's.
            let person = found.account.as_ref().unwrap_or(found.payer_contact());
            guest.people.entry(email_key(&person.email)).or_default().rows.push(row);
        }
        guest.people.remove("");
        Ok(guest)
    }

    async fn list_holders(&self, id: &BuyerId) -> Result<Vec<TicketHolder>, StoreError> {
        let filter = OrderContactFilter::Person { ids: from_ref(id), email_key: None };
        let rows = self.store.order_contacts(filter, PAGE_ROWS_MAX).await?;
        let of_rows = rows.iter().map(|row| TicketHolder::of_key(&row.key));
        let orders = self.list_latest_orders(id).await?;
        let holders = of_rows.chain(orders.iter().map(|order| TicketHolder::of_row(order, id.as_str())));
        let by_key: BTreeMap<_, _> = holders.map(|holder| (holder.key.clone(), holder)).collect();
        Ok(by_key.into_values().collect())
    }

    /// Deletes the person's details, and ends the links to their orders with a new, random `secret`.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated with what is left of the person.
    pub(crate) async fn erase_guest_person(
        &self,
        person: GuestPerson,
        secret: &str,
        now: UnixMillis,
    ) -> Result<(), StoreError> {
        for row in person.rows {
            let erased = OrderContactRow {
                contact: ContactRow { updated_at: now, ..ContactRow::blank(row.key.buyer.clone(), "") },
                giver: None,
                typed_email: String::new(),
                secret: secret.to_owned(),
                corrections: String::new(),
                cleared_fields: ERASED_FIELDS.map(String::from).into(),
                ..row
            };
            self.store.put_order_contact(&erased).await?;
        }
        for contact in person.contacts {
            self.store.delete_contact(&contact.buyer, &contact.organiser).await?;
        }
        Ok(())
    }
}
