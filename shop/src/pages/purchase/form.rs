//! Turns the checkout's fields into a request, and a refusal into the name of a text in `[failures]`.

use std::collections::HashMap;

use earlybird_proto::v1::{self, CheckoutField};

use crate::documents::read_version;
use crate::node::Outcome;
use crate::pages::contact::choose_mail_language;
use crate::settings::SignInRule;
use crate::visit::Visit;

/// The visitor can say that the orders in the way are other people's.
pub(super) const GUEST_ORDERS: &str = "GUEST_ORDERS";

/// As typed. The node checks each field.
pub(super) async fn read_contact(visit: &Visit) -> Outcome<v1::CheckoutContact> {
    let text = |name| visit.form.text(name).to_owned();
    let recipient = v1::ContactDetails {
        name: text("recipientName"),
        email: text("recipientEmail"),
        ..Default::default()
    };
    Ok(v1::CheckoutContact {
        name: text("buyerName"),
        email: text("email"),
        phone: text("phone"),
        language: choose_mail_language(visit).await?,
        recipient: Some(recipient),
    })
}

/// The version of the terms that the form accepts, or an empty text.
pub(super) fn read_accepted_terms(visit: &Visit) -> Outcome<String> {
    let Some((terms, ticked)) = visit.find_document("terms").zip(visit.form.find("terms")) else {
        return Ok(String::new());
    };
    let version = read_version(&terms)?;
    // The built-in form names the version that it has shown. A venue's own template may have a plain checkbox.
    let is_current = ticked.strip_prefix("version ").is_none_or(|shown| shown == version);
    Ok(if is_current { version } else { String::new() })
}

pub(super) fn list_required(visit: &Visit, with_terms: bool) -> Vec<i32> {
    let asks_for_contact = visit.shop.settings.sign_in != SignInRule::Off;
    let fields = [
        (CheckoutField::Name, asks_for_contact),
        (CheckoutField::Email, asks_for_contact),
        (CheckoutField::Terms, with_terms && visit.find_document("terms").is_some()),
    ];
    fields.into_iter().filter(|(_, is_required)| *is_required).map(|(field, _)| field.into()).collect()
}

pub(super) fn name_problem(problem: &v1::CheckoutProblem) -> &str {
    name_failure(&problem.reason, &problem.metadata)
}

pub(super) fn name_failure<'r>(reason: &'r str, facts: &HashMap<String, String>) -> &'r str {
    let fact = |name| facts.get(name).map_or("", String::as_str);
    match (reason, fact("field"), fact("limit")) {
        ("INVALID_FIELD", "contact.name", _) => "NAME_INVALID",
        ("INVALID_FIELD", "contact.email", _) => "EMAIL_INVALID",
        ("INVALID_FIELD", "contact.phone", _) => "PHONE_INVALID",
        ("INVALID_FIELD", "contact.recipient.name" | "contact.recipient.email", _) => "RECIPIENT_INVALID",
        ("INVALID_FIELD", "terms_version", _) => "TERMS_NOT_ACCEPTED",
        ("LIMIT_REACHED", ..) if !fact("guest_orders").is_empty() => GUEST_ORDERS,
        ("LIMIT_REACHED", ..) if !fact("open_payments").is_empty() => "MAILBOX_PAYING",
        ("LIMIT_REACHED", _, "per_member_max") => "MAILBOX_COUPON",
        ("LIMIT_REACHED", _, "seats_per_buyer_max") => "MAILBOX_LIMIT",
        ("", ..) => "FAILED",
        _ => reason,
    }
}

/// For the refusal of a code that the buyer has just typed.
pub(super) fn name_code_problem(problem: &v1::CheckoutProblem) -> &str {
    match problem.reason.as_str() {
        "INVALID_FIELD" => "PROMO_CODE_INVALID",
        "LIMIT_REACHED" => "PROMO_CODE_USED",
        reason => reason,
    }
}
