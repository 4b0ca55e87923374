//! The address for waitlist offers. The seat map's page posts here before each join.

use earlybird_proto::v1::{self, order_contact::Source};
use earlybird_text::buyers::is_guest_id;
use earlybird_text::contacts::email_key;
use http::StatusCode;
use minijinja::context;

use crate::answer::Answer;
use crate::node::Outcome;
use crate::pages::contact::{choose_mail_language, read_email};
use crate::visit::Visit;

/// Answers with a form while an address is needed, and with status 204 once the buyer can join. Status 205 says that
/// the page must be loaded again, because its buyer id waits for another person.
pub(crate) async fn store_address(visit: &Visit) -> Outcome<Answer> {
    let (node, name, mut buyer_id) =
        (&visit.shop.node, visit.name().to_owned(), visit.choose_alias(visit.form.text("buyer")).to_owned());
    let stored =
        node.call(v1::GetOrderContactRequest { name: name.clone(), buyer_id: buyer_id.clone() }).await?;
    let (mut status, mut visitor) = (StatusCode::NO_CONTENT, visit.describe_visitor());
    let email = match (visit.verified_email(), read_email(visit)) {
        _ if stored.mail_off => return Ok(Answer::html(String::new()).with_status(status)),
        // Without an address of their own, offers follow that of the account.
        (Some(_), _) => String::new(),
        (None, Some(email)) => email,
        (None, None) => {
            let (typed, is_own) = (visit.form.find("email"), stored.source() != Source::Buyer);
            let known = stored.details.as_ref().filter(|_| is_own).map_or("", |details| &details.email);
            return visit.render(
                "waitlist.html",
                context! { email => typed.unwrap_or(known), failure => typed.map(|_| "EMAIL_INVALID") },
            );
        }
    };
    if waits_for_other_person(visit, &stored, visit.verified_email().unwrap_or(&email)).await? {
        status = StatusCode::RESET_CONTENT;
        buyer_id =
            if visit.account.is_some() { visit.buyer().to_owned() } else { visit.start_second_guest() };
        if let Some(visitor) = visitor.as_mut().filter(|_| visit.account.is_none()) {
            visitor.guest_id.clone_from(&buyer_id);
        }
    }
    let contact = Some(v1::ContactDetails {
        email,
        language: choose_mail_language(visit).await?,
        ..Default::default()
    });
    node.call(v1::SetOrderContactRequest { name, buyer_id, visitor, contact, terms_version: String::new() })
        .await?;
    Ok(Answer::html(String::new()).with_status(status))
}

/// An id has one address for its offers in a performance, so a second one would take those of the first person.
async fn waits_for_other_person(visit: &Visit, stored: &v1::OrderContact, email: &str) -> Outcome<bool> {
    let known = stored.details.as_ref().map_or("", |details| &details.email);
    let is_own = visit.account.as_ref().is_some_and(|account| account.guests.contains(&stored.buyer_id));
    if is_own || !is_guest_id(&stored.buyer_id) || known.is_empty() || email_key(known) == email_key(email) {
        return Ok(false);
    }
    let (node, parent, buyer_id) = (&visit.shop.node, stored.name.clone(), stored.buyer_id.clone());
    // In this order, a place that becomes an offer meanwhile is in one of the lists.
    let waiting = node
        .call(v1::ListWaitlistEntriesRequest { parent: parent.clone(), buyer_id: buyer_id.clone() })
        .await?;
    let holds = node.call(v1::ListHoldsRequest { parent, buyer_id }).await?.holds;
    Ok(!waiting.entries.is_empty()
        || !waiting.group_entries.is_empty()
        || holds.iter().any(|hold| hold.offer))
}
