//! The name, address and phone number that a buyer gives at checkout or in the account.

use earlybird_proto::{Reason, v1};
use earlybird_text::contacts::{parse_email, parse_name, parse_phone};
use http::StatusCode;
use http::header::LOCATION;
use minijinja::Value;

use super::share::{claim_share, link_to_remedy};
use crate::answer::Answer;
use crate::documents::read_version;
use crate::filters::explain;
use crate::node::{Outcome, ShopError};
use crate::settings::SignInRule;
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
    show("Contact", &contact)
}

/// The language of mail. An account keeps its own, which the shop may not have, until its user chooses one on a page.
pub(super) async fn choose_mail_language(visit: &Visit) -> Outcome<String> {
    let stored = match visit.account.as_ref().filter(|_| visit.cookies.get("language").is_none()) {
        Some(account) => read_contact(visit, &account.buyer).await?.language,
        None => String::new(),
    };
    Ok(if stored.is_empty() { visit.language.tag.clone() } else { stored })
}

/// The failure of the first contact field that is filled in wrongly. Empty fields may still be filled.
pub(super) fn find_mistyped(visit: &Visit) -> Option<&'static str> {
    let [name, email, phone] = ["buyerName", "email", "phone"].map(|field| visit.form.text(field));
    let parsed = [
        (parse_name(name), "NAME_INVALID"),
        (parse_email(email), "EMAIL_INVALID"),
        (parse_phone(phone), "PHONE_INVALID"),
    ];
    parsed.into_iter().find(|(field, _)| field.is_err()).map(|(_, failure)| failure)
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

/// Stores the checkout's form for the hold in the path. Returns the hold's buyer, or the failure that forbids a payment.
pub(super) async fn save_checkout(visit: &Visit) -> Outcome<Result<String, &'static str>> {
    let (typed, terms) = (TypedContact::read(visit).await?, visit.find_document("terms"));
    let accepted =
        terms.as_ref().filter(|_| visit.form.find("terms").is_some()).map(read_version).transpose()?;
    // The built-in form names the version that it has shown. A venue's own template may have a plain checkbox.
    let shown = visit.form.find("terms").and_then(|value| value.strip_prefix("version "));
    let accepted = accepted.filter(|version| shown.is_none_or(|shown| shown == version));
    let failure = typed.failure.filter(|_| visit.shop.settings.sign_in != SignInRule::Off);
    let failure = failure.or((terms.is_some() && accepted.is_none()).then_some("TERMS_NOT_ACCEPTED"));
    let buyer = store_for_hold(visit, typed.details, accepted.unwrap_or_default()).await?;
    Ok(buyer.and_then(|buyer| failure.map_or(Ok(buyer), Err)))
}

/// As [`save_checkout`], for the given details.
pub(super) async fn store_for_hold(
    visit: &Visit,
    details: v1::ContactDetails,
    terms_version: String,
) -> Outcome<Result<String, &'static str>> {
    let request = v1::SetOrderContactRequest {
        name: visit.name().into(),
        visitor: visit.describe_visitor(),
        contact: Some(details),
        terms_version,
        buyer_id: String::new(),
    };
    match visit.shop.node.call(request).await {
        Err(error) if error.reason == Reason::HoldNotFound => Ok(Err("HOLD_NOT_FOUND")),
        Err(error) if error.reason == Reason::PaymentInProgress => Ok(Err("PAYMENT_IN_PROGRESS")),
        stored => Ok(Ok(stored?.buyer_id)),
    }
}

/// The checkout's script calls this before it opens the provider's window, whose return address must not have personal data.
pub(crate) async fn send_contact(visit: &Visit) -> Outcome<Answer> {
    // The return from the provider checks the terms.
    if let Some(failure) =
        save_checkout(visit).await?.err().filter(|failure| *failure != "TERMS_NOT_ACCEPTED")
    {
        return refuse_contact(visit, failure);
    }
    match claim_share(visit, false).await? {
        Ok(()) => Ok(Answer::new("text/plain", "")),
        Err(failure) => Ok(refuse_contact(visit, failure)?.with(LOCATION, &link_to_remedy(visit, failure))),
    }
}

fn refuse_contact(visit: &Visit, failure: &str) -> Outcome<Answer> {
    let text = explain(&visit.language.templates, failure).map_err(ShopError::internal)?;
    Ok(Answer::new("text/plain; charset=utf-8", text).with_status(StatusCode::UNPROCESSABLE_ENTITY))
}
