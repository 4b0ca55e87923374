//! Contacts, and requests for erasure.

use earlybird_proto::v1::{Contact, ErasureRequest};
use serde::Serialize;

use super::times::write_utc;
use crate::output::Row;

#[derive(Serialize)]
pub(crate) struct ContactRow {
    buyer_id: String,
    organiser: String,
    name: String,
    email: String,
    phone: String,
    language: String,
    update_time: String,
}

impl From<Contact> for ContactRow {
    fn from(Contact { buyer_id, organiser, name, email, phone, language, update_time }: Contact) -> Self {
        Self { buyer_id, organiser, name, email, phone, language, update_time: write_utc(update_time) }
    }
}

impl Row for ContactRow {
    const HEADER: &'static [&'static str] = &["buyer", "name", "address", "phone", "language", "organiser"];

    fn cells(&self) -> Vec<String> {
        [&self.buyer_id, &self.name, &self.email, &self.phone, &self.language, &self.organiser]
            .map(String::clone)
            .into()
    }
}

#[derive(Serialize)]
pub(crate) struct ErasureRow {
    buyer_id: String,
    create_time: String,
}

impl From<ErasureRequest> for ErasureRow {
    fn from(request: ErasureRequest) -> Self {
        Self { buyer_id: request.buyer_id, create_time: write_utc(request.create_time) }
    }
}

impl Row for ErasureRow {
    const HEADER: &'static [&'static str] = &["buyer", "requested"];

    fn cells(&self) -> Vec<String> {
        vec![self.buyer_id.clone(), self.create_time.clone()]
    }
}
