//! The address for waitlist offers. The seat map's page posts here before each join.

use earlybird_proto::v1::{self, order_contact::Source};
use http::StatusCode;
use minijinja::context;

use super::contact::{choose_mail_language, read_email};
use crate::answer::Answer;
use crate::node::Outcome;
use crate::visit::Visit;

/// Answers with a form while an address is needed, and with status 204 once the buyer can join.
pub(crate) async fn store_address(visit: &Visit) -> Outcome<Answer> {
    let (node, name, buyer_id) =
        (&visit.shop.node, visit.name().to_owned(), visit.choose_alias(visit.form.text("buyer")).to_owned());
    let stored =
        node.call(v1::GetOrderContactRequest { name: name.clone(), buyer_id: buyer_id.clone() }).await?;
    let done = Answer::html(String::new()).with_status(StatusCode::NO_CONTENT);
    let email = match (visit.verified_email(), read_email(visit)) {
        _ if stored.mail_off => return Ok(done),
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
    let contact = Some(v1::ContactDetails {
        email,
        language: choose_mail_language(visit).await?,
        ..Default::default()
    });
    node.call(v1::SetOrderContactRequest {
        name,
        buyer_id,
        visitor: visit.describe_visitor(),
        contact,
        terms_version: String::new(),
    })
    .await?;
    Ok(done)
}
