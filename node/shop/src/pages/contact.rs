//! The name, address and phone number that a buyer gives at checkout or in the account.

use earlybird_proto::{Reason, v1};
use earlybird_text::contacts::{parse_email, parse_name, parse_phone};
use http::StatusCode;

use crate::answer::Answer;
use crate::filters::explain;
use crate::node::{Outcome, ShopError};
use crate::ownership::read_hold;
use crate::visit::Visit;

/// An empty contact if the buyer has none.
pub(super) async fn read_contact(visit: &Visit, buyer: &str) -> Outcome<v1::Contact> {
    match visit.shop.node.call(v1::GetContactRequest { buyer_id: buyer.into(), ..Default::default() }).await {
        Err(error) if error.reason == Reason::ContactNotFound => Ok(v1::Contact::default()),
        outcome => outcome,
    }
}

/// Stores the fields of the form that are valid, so that nobody types them twice. Returns the failure of the first that is not.
pub(super) async fn save_contact(visit: &Visit, buyer: &str) -> Outcome<Option<&'static str>> {
    let required = |parsed: Result<String, &str>| parsed.ok().filter(|text| !text.is_empty());
    let name = required(parse_name(visit.form.text("buyerName")));
    let email = required(parse_email(visit.form.text("email")));
    let phone = parse_phone(visit.form.text("phone")).ok();
    let fields = [
        ("name", name.is_some(), "NAME_INVALID"),
        ("email", email.is_some(), "EMAIL_INVALID"),
        ("phone", phone.is_some(), "PHONE_INVALID"),
    ];
    let paths =
        fields.iter().filter(|(_, is_valid, _)| *is_valid).map(|(path, ..)| *path).chain(["language"]);
    let contact = v1::Contact {
        buyer_id: buyer.into(),
        name: name.unwrap_or_default(),
        email: email.unwrap_or_default(),
        phone: phone.unwrap_or_default(),
        language: visit.language.tag.clone(),
        ..Default::default()
    };
    update_contact(visit, contact, paths.collect()).await?;
    Ok(fields.iter().find(|(_, is_valid, _)| !is_valid).map(|(.., failure)| *failure))
}

pub(super) async fn update_contact(visit: &Visit, contact: v1::Contact, paths: Vec<&str>) -> Outcome<()> {
    let update_mask = Some(prost_types::FieldMask { paths: paths.into_iter().map(String::from).collect() });
    visit.shop.node.call(v1::UpdateContactRequest { contact: Some(contact), update_mask }).await.map(drop)
}

/// The checkout's script calls this before it opens the provider's window, whose return address must not have personal data.
pub(crate) async fn send_contact(visit: &Visit) -> Outcome<Answer> {
    let hold = read_hold(visit).await?;
    let Some(failure) = save_contact(visit, &hold.buyer_id).await? else {
        return Ok(Answer::new("text/plain", ""));
    };
    let text = explain(&visit.language.templates, failure).map_err(ShopError::internal)?;
    Ok(Answer::new("text/plain; charset=utf-8", text).with_status(StatusCode::UNPROCESSABLE_ENTITY))
}
