//! Ways back to an order: the correction of a mistyped address, and a new link for an outdated one.

use earlybird_proto::{Reason, v1};
use http::StatusCode;
use minijinja::context;

use super::contact::read_email;
use super::orders::describe_order;
use super::refunds::return_to_order;
use crate::access::{OpenedOrder, open_order};
use crate::answer::Answer;
use crate::catalogue::performance_of;
use crate::cookies::derive_uuid;
use crate::node::Outcome;
use crate::visit::Visit;

/// A form that comes back has an invalid address.
pub(crate) async fn show_form(visit: &Visit) -> Outcome<Answer> {
    let (access, typed) = (open_order(visit).await?, visit.form.find("email"));
    if !access.may_correct {
        return Ok(return_to_order(visit, "CORRECTION_NOT_ALLOWED"));
    }
    let (contact, is_for_payer) =
        (access.contact.clone().unwrap_or_default(), visit.form.find("payer").is_some());
    let stored =
        contact.payer_details.filter(|_| is_for_payer).or(contact.details).map(|details| details.email);
    let (email, failure) = (typed.map(str::to_owned).or(stored), typed.map(|_| "EMAIL_INVALID"));
    let subject = if access.order.is_some() {
        let (order, event) = OpenedOrder::load(visit, access).await?;
        describe_order(&order, &event)
    } else {
        let event = visit.shop.catalogue.read_event(performance_of(visit.name())).await?;
        context! { event => event.show(), order => context! { name => visit.name() } }
    };
    visit.render("correction.html", context! { email, failure, is_for_payer, ..subject })
}

pub(crate) async fn correct_address(visit: &Visit) -> Outcome<Answer> {
    let Some(email) = read_email(visit) else { return show_form(visit).await };
    let access = open_order(visit).await?;
    let request = v1::CorrectOrderContactRequest {
        recipient_id: access
            .recipient_ids
            .into_iter()
            .next()
            .filter(|_| access.order.is_none())
            .unwrap_or_default(),
        name: visit.name().into(),
        request_id: derive_uuid(&format!("{} {email} {}", visit.guest_secret, visit.form.text("request"))),
        contact: Some(v1::ContactDetails { email, ..Default::default() }),
        // A stranger may have received the first ones.
        reissue_tickets: true,
        for_payer: visit.form.find("payer").is_some(),
        visitor: visit.describe_visitor(),
        ..Default::default()
    };
    match visit.shop.node.call(request).await {
        Err(error) if error.reason == Reason::CorrectionNotAllowed => {
            Ok(return_to_order(visit, &error.reason))
        }
        outcome => outcome.map(|_| Answer::go_to(&format!("/{}?corrected=1", visit.name()))),
    }
}

pub(crate) async fn send_link(visit: &Visit) -> Outcome<Answer> {
    let sign_in = visit.offer_sign_in(&format!("/{}", visit.name()));
    match visit
        .shop
        .node
        .call(v1::SendOrderLinkRequest { name: visit.name().into(), visitor: visit.describe_visitor() })
        .await
    {
        Err(error) if error.code == tonic::Code::FailedPrecondition => {
            visit.tell(StatusCode::OK, "link_not_sent", context! { note => "ask_box_office", sign_in })
        }
        outcome => {
            outcome.and_then(|_| visit.tell(StatusCode::OK, "check_mail", context! { note => "link_sent" }))
        }
    }
}
