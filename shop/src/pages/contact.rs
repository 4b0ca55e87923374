//! The name, address and phone number that a buyer gives at checkout or in the account.

use earlybird_proto::{Reason, v1};
use earlybird_text::contacts::{parse_email, parse_name, parse_phone};
use minijinja::{Value, context};

use crate::node::Outcome;
use crate::values::show;
use crate::visit::Visit;

/// An empty contact if the buyer has none.
pub(super) async fn read_contact(visit: &Visit, buyer: &str) -> Outcome<v1::Contact> {
    match visit.shop.node.call(v1::GetContactRequest { buyer_id: buyer.into(), ..Default::default() }).await {
        Err(error) if error.reason == Reason::ContactNotFound => Ok(v1::Contact::default()),
        outcome => outcome,
    }
}

/// The contact for a form of the visitor's own, with the verified address if there is one.
pub(super) async fn show_own_contact(visit: &Visit) -> Outcome<Value> {
    let contact = read_contact(visit, visit.buyer()).await?;
    Ok(show_as_typed(
        visit,
        v1::Contact { email: visit.verified_email().map_or(contact.email, str::to_owned), ..contact },
    ))
}

pub(super) fn show_details(
    visit: &Visit,
    buyer: &str,
    v1::ContactDetails { name, email, phone, language }: v1::ContactDetails,
) -> Value {
    show_as_typed(
        visit,
        v1::Contact { buyer_id: buyer.into(), name, email, phone, language, ..Default::default() },
    )
}

fn show_as_typed(visit: &Visit, mut contact: v1::Contact) -> Value {
    for (name, field) in
        [("buyerName", &mut contact.name), ("email", &mut contact.email), ("phone", &mut contact.phone)]
    {
        if let Some(typed) = visit.typed.find(name).filter(|typed| !typed.is_empty()) {
            typed.clone_into(field);
        }
    }
    context! { wrong_field => name_wrong_field(visit.form.text("failure")), ..show("Contact", &contact) }
}

/// The form's field that a failure is about, or an empty text.
pub(super) fn name_wrong_field(failure: &str) -> &'static str {
    match failure {
        "NAME_INVALID" => "buyerName",
        "EMAIL_INVALID" => "email",
        "PHONE_INVALID" => "phone",
        "RECIPIENT_INVALID" => "recipientEmail",
        _ => "",
    }
}

/// The language of mail. An account keeps its own, which the shop may not have, until its user chooses one on a page.
pub(super) async fn choose_mail_language(visit: &Visit) -> Outcome<String> {
    let stored = match visit.account.as_ref().filter(|_| visit.cookies.get("language").is_none()) {
        Some(account) => match visit.form.find("mailLanguage") {
            Some(carried) => carried.to_owned(),
            None => read_contact(visit, &account.buyer).await?.language,
        },
        None => String::new(),
    };
    Ok(if stored.is_empty() { visit.language.tag.clone() } else { stored })
}

pub(super) fn read_email(visit: &Visit) -> Option<String> {
    parse_email(visit.form.text("email")).ok().filter(|email| !email.is_empty())
}

/// The contact fields of a form. The valid ones are stored even if others are not, so that nobody types them twice.
pub(super) struct TypedContact {
    /// An invalid field is empty.
    pub(super) details: v1::ContactDetails,
    valid_paths: Vec<&'static str>,
    /// That of the first invalid field.
    pub(super) failure: Option<&'static str>,
}

impl TypedContact {
    pub(super) async fn read(visit: &Visit) -> Outcome<Self> {
        let name = parse_name(visit.form.text("buyerName")).ok().filter(|name| !name.is_empty());
        let (email, phone) = (read_email(visit), parse_phone(visit.form.text("phone")).ok());
        let fields = [
            ("name", name.is_some(), "NAME_INVALID"),
            ("email", email.is_some(), "EMAIL_INVALID"),
            ("phone", phone.is_some(), "PHONE_INVALID"),
        ];
        let [name, email, phone] = [name, email, phone].map(Option::unwrap_or_default);
        Ok(Self {
            details: v1::ContactDetails { name, email, phone, language: choose_mail_language(visit).await? },
            valid_paths: fields
                .iter()
                .filter(|(_, is_valid, _)| *is_valid)
                .map(|(path, ..)| *path)
                .chain(["language"])
                .collect(),
            failure: fields.iter().find(|(_, is_valid, _)| !is_valid).map(|(.., failure)| *failure),
        })
    }
}

/// Stores the form as the buyer's contact, and returns its failure. A typed address never replaces a verified one.
pub(super) async fn save_contact(visit: &Visit, buyer: &str) -> Outcome<Option<&'static str>> {
    let TypedContact { details: v1::ContactDetails { name, email, phone, language }, valid_paths, failure } =
        TypedContact::read(visit).await?;
    let email = visit.verified_email().map_or(email, str::to_owned);
    update_contact(
        visit,
        v1::Contact { buyer_id: buyer.into(), name, email, phone, language, ..Default::default() },
        valid_paths,
    )
    .await?;
    Ok(failure)
}

pub(super) async fn update_contact(visit: &Visit, contact: v1::Contact, paths: Vec<&str>) -> Outcome<()> {
    let update_mask = Some(prost_types::FieldMask { paths: paths.into_iter().map(String::from).collect() });
    visit.shop.node.call(v1::UpdateContactRequest { contact: Some(contact), update_mask }).await.map(drop)
}
