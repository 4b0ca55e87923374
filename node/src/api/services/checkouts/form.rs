//! Reads the form of a checkout. Its valid fields are stored even if others are not, so that nobody types them twice.

use earlybird_core::contacts::Visitor;
use earlybird_persistence::{ContactRow, OrderContactRow};
use earlybird_proto::v1::{self, CheckoutField};

use crate::api::errors::Problem;
use crate::api::services::contact_fields::{set_fields, wire_details};
use crate::api::wire::validate;

pub(super) struct TypedForm {
    payer: ContactRow,
    recipient: Option<ContactRow>,
    terms_version: String,
    /// The path of each invalid field, with its fault.
    faults: Vec<(String, &'static str)>,
}

impl TypedForm {
    /// None for a request without `contact`.
    pub(super) fn read(
        contact: Option<v1::CheckoutContact>,
        terms_version: String,
    ) -> Result<Option<Self>, Problem> {
        validate::optional_text("terms_version", &terms_version)?;
        let Some(v1::CheckoutContact { name, email, phone, language, recipient }) = contact else {
            return Ok(None);
        };
        let mut faults = Vec::new();
        let mut read = |path: &str, typed| {
            let mut row = ContactRow::blank("".into(), "");
            faults.extend(
                set_fields(&mut row, typed)
                    .into_iter()
                    .map(|(field, what)| (format!("{path}.{field}"), what)),
            );
            row
        };
        let payer = read("contact", [&name, &email, &phone, &language].map(Some));
        let recipient =
            recipient.filter(|typed| !(typed.name.trim().is_empty() && typed.email.trim().is_empty()));
        let recipient = recipient.as_ref().map(|typed| ContactRow {
            language: payer.language.clone(),
            ..read("contact.recipient", [Some(&typed.name), Some(&typed.email), None, None])
        });
        Ok(Some(Self { payer, recipient, terms_version, faults }))
    }

    pub(super) fn fill_row(&self, row: OrderContactRow, visitor: &Visitor) -> OrderContactRow {
        OrderContactRow {
            contact: self.recipient.as_ref().unwrap_or(&self.payer).clone(),
            giver: self.recipient.is_some().then(|| self.payer.clone()),
            typed_email: String::new(),
            payer: visitor.as_payer(),
            terms_version: self.terms_version.clone(),
            ..row
        }
    }
}

pub(super) fn check_required(fields: &[i32]) -> Result<Vec<CheckoutField>, Problem> {
    let check =
        |&field| CheckoutField::try_from(field).ok().filter(|&field| field != CheckoutField::Unspecified);
    let fields: Option<Vec<_>> = fields.iter().map(check).collect();
    fields.ok_or_else(|| Problem::invalid_field("required", "must name fields, such as CHECKOUT_FIELD_EMAIL"))
}

/// Refuses the first field that is invalid in the typed form, or missing in the stored row.
pub(super) fn require_complete(
    form: Option<&TypedForm>,
    stored: &OrderContactRow,
    required: &[CheckoutField],
) -> Result<(), Problem> {
    let (payer, needs) = (stored.payer_contact(), |field| required.contains(&field));
    let fields = [
        ("contact.name", needs(CheckoutField::Name) && payer.name.is_empty()),
        ("contact.email", needs(CheckoutField::Email) && payer.email.is_empty()),
        ("contact.phone", needs(CheckoutField::Phone) && payer.phone.is_empty()),
        ("contact.language", false),
        ("contact.recipient.name", false),
        ("contact.recipient.email", stored.giver.is_some() && stored.contact.email.is_empty()),
        ("terms_version", needs(CheckoutField::Terms) && stored.terms_version.is_empty()),
    ];
    for (field, is_missing) in fields {
        let fault = form.iter().flat_map(|form| &form.faults).find(|(path, _)| path == field);
        if let Some(what) = fault.map(|(_, what)| *what).or(is_missing.then_some("required")) {
            return Err(Problem::invalid_field(field, what));
        }
    }
    Ok(())
}

/// The form with the payer's details, and with the recipient of a stored gift.
pub(super) fn wire_form(payer: &ContactRow, stored: Option<&OrderContactRow>) -> v1::CheckoutContact {
    let v1::ContactDetails { name, email, phone, language } = wire_details(payer);
    let recipient = stored.filter(|row| row.giver.is_some()).map(|row| wire_details(&row.contact));
    v1::CheckoutContact { name, email, phone, language, recipient }
}
