//! Contacts, and requests for erasure.

use earlybird_proto::v1::{Contact, ContactDetails, Duplicate, ErasureRequest, OrderContact};
use serde::Serialize;
use serde_json::{Value, json};

use super::times::write_utc;
use crate::output::{JsonFields, MessageRow, Row};

pub(crate) type ContactRow = MessageRow<Contact>;

impl JsonFields for Contact {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        let mut fields = vec![
            ("buyer_id", json!(self.buyer_id)),
            ("organiser", json!(self.organiser)),
            ("name", json!(self.name)),
            ("email", json!(self.email)),
            ("phone", json!(self.phone)),
            ("language", json!(self.language)),
            ("update_time", json!(write_utc(self.update_time))),
        ];
        fields.extend((!self.order_contact.is_empty()).then(|| ("order_contact", json!(self.order_contact))));
        fields.extend(self.gift_recipient.then_some(("gift_recipient", json!(true))));
        fields
    }
}

impl Row for ContactRow {
    const HEADER: &'static [&'static str] = &["buyer", "name", "address", "phone", "language", "organiser"];

    fn cells(&self) -> Vec<String> {
        let buyer = if self.gift_recipient {
            format!("(gift from {})", self.buyer_id)
        } else {
            self.buyer_id.clone()
        };
        [&buyer, &self.name, &self.email, &self.phone, &self.language, &self.organiser]
            .map(String::clone)
            .into()
    }
}

#[derive(Serialize)]
pub(crate) struct OrderContactRow {
    order: String,
    buyer_id: String,
    name: String,
    email: String,
    phone: String,
    language: String,
    payer_id: String,
    terms_version: String,
    undeliverable: bool,
    /// For a gift: `recipient` or `payer`.
    #[serde(skip_serializing_if = "str::is_empty")]
    gift: &'static str,
}

impl OrderContactRow {
    /// The holder, and then the payer of a gift.
    pub(crate) fn list_people(order: &str, contact: OrderContact) -> Vec<Self> {
        let describe = |details: ContactDetails, undeliverable, gift| Self {
            order: order.to_owned(),
            buyer_id: contact.buyer_id.clone(),
            name: details.name,
            email: details.email,
            phone: details.phone,
            language: details.language,
            payer_id: contact.payer_id.clone(),
            terms_version: contact.terms_version.clone(),
            undeliverable,
            gift,
        };
        let payer = contact.payer_details.map(|payer| describe(payer, contact.payer_undeliverable, "payer"));
        let role = if payer.is_some() { "recipient" } else { "" };
        let holder = describe(contact.details.unwrap_or_default(), contact.undeliverable, role);
        [holder].into_iter().chain(payer).collect()
    }
}

impl Row for OrderContactRow {
    const HEADER: &'static [&'static str] = &["name", "address", "phone", "language", "paid by", "terms"];

    fn cells(&self) -> Vec<String> {
        let address = format!("{}{}", self.email, if self.undeliverable { " (mail refused)" } else { "" });
        let name = match self.gift {
            "" => self.name.clone(),
            role => format!("{} (the gift's {role})", self.name),
        };
        [&name, &address, &self.phone, &self.language, &self.payer_id, &self.terms_version]
            .map(String::clone)
            .into()
    }
}

#[derive(Serialize)]
pub(crate) struct DuplicateRow {
    shared: String,
    buyer_id: String,
    name: String,
    email: String,
    phone: String,
    seats: u32,
    order: String,
    disowned: bool,
}

impl From<Duplicate> for DuplicateRow {
    fn from(Duplicate { shared, order, buyer_id, seats, contact, disowned }: Duplicate) -> Self {
        let ContactDetails { name, email, phone, .. } = contact.unwrap_or_default();
        Self { shared, buyer_id, name, email, phone, seats, order, disowned }
    }
}

impl Row for DuplicateRow {
    const HEADER: &'static [&'static str] =
        &["shared", "buyer", "name", "address", "phone", "seats", "order"];

    fn cells(&self) -> Vec<String> {
        let order = self.order.trim_start_matches("performances/").replace("/orders/", "/")
            + if self.disowned { " (disowned)" } else { "" };
        [&self.shared, &self.buyer_id, &self.name, &self.email, &self.phone, &self.seats.to_string(), &order]
            .map(String::clone)
            .into()
    }
}

pub(crate) type ErasureRow = MessageRow<ErasureRequest>;

impl JsonFields for ErasureRequest {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        vec![("buyer_id", json!(self.buyer_id)), ("create_time", json!(write_utc(self.create_time)))]
    }
}

impl Row for ErasureRow {
    const HEADER: &'static [&'static str] = &["buyer", "requested"];

    fn cells(&self) -> Vec<String> {
        vec![self.buyer_id.clone(), write_utc(self.create_time)]
    }
}
