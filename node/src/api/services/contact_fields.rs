//! Checks the fields of a contact, and writes its message.

use earlybird_core::runtime::time::from_store;
use earlybird_persistence::{BuyerId, ContactRow, OrderContactKey, OrderContactRow};
use earlybird_proto::v1;
use earlybird_text::contacts::{parse_email, parse_language, parse_name, parse_phone};

use crate::api::errors::Problem;
use crate::api::wire::time::wire_time;
use crate::api::wire::{names, validate};

pub(super) const CONTACT_FIELDS: [&str; 4] = ["name", "email", "phone", "language"];

/// Sets the valid fields, which are in the order of [`CONTACT_FIELDS`]. None leaves a field as it is. Returns the faults of the others.
pub(super) fn set_fields(
    row: &mut ContactRow,
    typed: [Option<&String>; 4],
) -> Vec<(&'static str, &'static str)> {
    let parsers = [parse_name, parse_email, parse_phone, parse_language];
    let (fields, mut faults) =
        ([&mut row.name, &mut row.email, &mut row.phone, &mut row.language], Vec::new());
    for (index, field) in fields.into_iter().enumerate() {
        match typed[index].map(|text| parsers[index](text)) {
            Some(Ok(value)) => *field = value,
            Some(Err(what)) => faults.push((CONTACT_FIELDS[index], what)),
            None => {}
        }
    }
    faults
}

pub(super) fn check_buyer(buyer_id: String) -> Result<BuyerId, Problem> {
    Ok(BuyerId::from(&*validate::buyer(buyer_id)?.0))
}

pub(super) fn check_optional_buyer(field: &'static str, id: String) -> Result<Option<BuyerId>, Problem> {
    if id.is_empty() {
        return Ok(None);
    }
    validate::buyer_form(&id).map_err(|what| Problem::invalid_field(field, what))?;
    check_buyer(id).map(Some)
}

/// The field `contact` of a request, as a row without a buyer.
pub(super) fn check_details(typed: Option<&v1::ContactDetails>) -> Result<ContactRow, Problem> {
    let mut row = ContactRow::blank("".into(), "");
    let fields =
        typed.map_or([None; 4], |typed| [&typed.name, &typed.email, &typed.phone, &typed.language].map(Some));
    match set_fields(&mut row, fields).first() {
        Some(&(field, what)) => Err(Problem::invalid_field(field, what).inside_message("contact")),
        None => Ok(row),
    }
}

pub(super) fn require_email(typed: &str) -> Result<String, Problem> {
    let email =
        parse_email(typed).and_then(|email| if email.is_empty() { Err("required") } else { Ok(email) });
    email.map_err(|what| Problem::invalid_field("email", what))
}

pub(super) fn check_language(typed: &str) -> Result<String, Problem> {
    parse_language(typed).map_err(|what| Problem::invalid_field("language", what))
}

pub(super) fn wire_contact(row: ContactRow) -> v1::Contact {
    let ContactRow { buyer, organiser, name, email, phone, language, updated_at } = row;
    v1::Contact {
        buyer_id: buyer.to_string(),
        organiser,
        name,
        email,
        phone,
        language,
        update_time: Some(wire_time(from_store(updated_at))),
        order_contact: String::new(),
        gift_recipient: false,
    }
}

pub(super) fn wire_details(row: &ContactRow) -> v1::ContactDetails {
    let ContactRow { name, email, phone, language, .. } = row.clone();
    v1::ContactDetails { name, email, phone, language }
}

pub(super) fn name_order_contact(key: &OrderContactKey) -> String {
    let performance = names::of_performance(&key.performance);
    if key.hold == OrderContactKey::WAITLIST { performance } else { names::of_hold(&performance, key.hold.0) }
}

/// For the recipient of a gift, who gets only the name of its payer.
pub(super) fn hide_payer(contact: &mut v1::OrderContact) {
    contact.payer_undeliverable = false;
    let name = contact.payer_details.take().map(|payer| payer.name);
    contact.payer_details = name.map(|name| v1::ContactDetails { name, ..Default::default() });
}

pub(super) fn wire_order_contact(row: &OrderContactRow) -> v1::OrderContact {
    v1::OrderContact {
        name: name_order_contact(&row.key),
        buyer_id: row.key.buyer.to_string(),
        details: Some(wire_details(&row.contact)),
        source: v1::order_contact::Source::Own.into(),
        payer_id: row.payer.as_ref().map(|payer| payer.id.to_string()).unwrap_or_default(),
        payer_details: row.giver.as_ref().map(wire_details),
        terms_version: row.terms_version.clone(),
        update_time: Some(wire_time(from_store(row.contact.updated_at))),
        ..Default::default()
    }
}
