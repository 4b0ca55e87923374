//! Transfers: the sender's page with the links, the page of a link, and the recipient's tickets.

use earlybird_proto::v1;
use earlybird_text::contacts::email_key;
use http::StatusCode;
use minijinja::context;

use super::contact::{TypedContact, show_details, show_own_contact};
use super::linked_orders::remember_linked_order;
use super::orders::describe_order;
use super::purchase::entrance::{require_person, requires_sign_in};
use super::refunds::derive_request_id;
use super::tickets::{describe_tickets, list_tickets, print_tickets};
use crate::access::{PAYER_ONLY, open_order, read_order_to_change};
use crate::answer::Answer;
use crate::catalogue::{id_of, performance_of};
use crate::form::add_query;
use crate::node::{Outcome, ShopError, require_answer};
use crate::values::{show, to_ms};
use crate::visit::Visit;

pub(crate) async fn show_transfers(visit: &Visit) -> Outcome<Answer> {
    let (order, event) = read_order_to_change(visit).await?;
    let open = visit.shop.node.call(v1::ListTransfersRequest { order: order.name.clone() }).await?.transfers;
    let values = context! {
        seats => super::orders::list_allowed_seats(&order, |line| &line.transfer),
        transfers => open.iter().map(|transfer| show("TicketTransfer", transfer)).collect::<Vec<_>>(),
        failure => visit.form.text("failure"),
        ..describe_order(&order, &event)
    };
    visit.render("transfer.html", values)
}

/// Makes a link, or cancels the one in the field `cancel`.
pub(crate) async fn change_transfers(visit: &Visit) -> Outcome<Answer> {
    let (v1::Order { name, buyer_id, .. }, node, form) =
        (read_order_to_change(visit).await?.0.into_order(), &visit.shop.node, &visit.form);
    let (request_id, seats) = (derive_request_id(visit, &buyer_id), form.seats("seat"));
    let outcome = match form.find("cancel") {
        Some(token) => {
            node.ask(v1::CancelTransferRequest {
                performance: performance_of(&name).into(),
                token: token.into(),
                buyer_id,
                request_id,
            })
            .await?
        }
        None if seats.is_empty() => return Ok(try_again(visit, "TICKETS_NONE")),
        None => {
            node.ask(v1::TransferTicketRequest {
                order: name,
                buyer_id,
                seats,
                request_id,
                recipient_email: form.text("email").into(),
            })
            .await?
        }
    };
    Ok(try_again(visit, &outcome.err().map_or_else(String::new, |error| name_failure(&error))))
}

/// The link itself changes nothing, because mail programs open links.
/// A received ticket counts for the recipient's limit, so a new guest id would lift that.
async fn admit_recipient(visit: &Visit) -> Outcome<()> {
    let performance = visit.shop.catalogue.read_performance(performance_of(visit.name())).await?;
    if performance.sign_in_required { require_person(visit) } else { Ok(()) }
}

pub(crate) async fn show_offer(visit: &Visit) -> Outcome<Answer> {
    admit_recipient(visit).await?;
    let contact = if visit.account.is_some() {
        show_own_contact(visit).await?
    } else {
        show_details(visit, visit.buyer(), Default::default())
    };
    let failure = visit.form.text("failure");
    let (performance, token) = (performance_of(visit.name()), id_of(&visit.path));
    let event = visit.shop.catalogue.read_event(performance).await?;
    let (transfer, failure) = match visit
        .shop
        .node
        .ask(v1::GetTransferRequest { performance: performance.into(), token: token.into() })
        .await?
    {
        Ok(transfer) => (Some(show("TicketTransfer", &transfer)), failure.to_owned()),
        Err(error) => (None, name_failure(&error)),
    };
    visit.render("accept.html", context! { event => event.show(), transfer, failure, contact })
}

pub(crate) async fn accept(visit: &Visit) -> Outcome<Answer> {
    admit_recipient(visit).await?;
    let (buyer_id, typed) = (visit.buyer().to_owned(), TypedContact::read(visit).await?);
    if let Some(failure) = typed.failure {
        return Ok(try_again(visit, failure));
    }
    let email = typed.details.email.clone();
    let mut request = v1::AcceptTransferRequest {
        performance: performance_of(visit.name()).into(),
        token: id_of(&visit.path).into(),
        request_id: derive_request_id(visit, &buyer_id),
        buyer_id,
        contact: Some(typed.details),
    };
    let mut outcome = visit.shop.node.ask(request.clone()).await?;
    if let Err(error) = &outcome
        && is_second_person(visit, &name_failure(error), &email).await?
    {
        request.buyer_id = visit.start_second_guest();
        request.request_id = derive_request_id(visit, &request.buyer_id);
        outcome = visit.shop.node.ask(request).await?;
        // The person who is signed in here does not see them.
        if outcome.is_ok() && visit.account.is_some() {
            return visit.tell(StatusCode::OK, "check_mail", context! { note => "accepted_elsewhere" });
        }
    }
    Ok(match outcome {
        Ok(transfer) => Answer::go_to(&format!("/received/{}", transfer.order)),
        Err(error) => try_again(visit, &name_failure(&error)),
    })
}

/// Whether the form was refused only because its browser's id is that of the sender, or of another recipient.
async fn is_second_person(visit: &Visit, failure: &str, email: &str) -> Outcome<bool> {
    let (node, performance) =
        (&visit.shop.node, visit.shop.catalogue.read_performance(performance_of(visit.name())).await?);
    let is_other_address = |known: &str| email_key(known) != email_key(email);
    if requires_sign_in(visit, &performance) || !visit.verified_email().is_none_or(is_other_address) {
        return Ok(false);
    }
    if failure != "TRANSFER_OWN_TICKETS" {
        return Ok(failure == "TRANSFER_OTHER_ADDRESS");
    }
    let request =
        v1::GetTransferRequest { performance: performance.name.clone(), token: id_of(&visit.path).into() };
    let name = node.call(request).await?.order;
    let sender = node.call(v1::GetOrderContactRequest { name, ..Default::default() }).await?;
    Ok(sender.payer_details.or(sender.details).is_some_and(|sender| is_other_address(&sender.email)))
}

/// A recipient sees nothing of the order but their own tickets.
pub(crate) async fn show_received(visit: &Visit) -> Outcome<Answer> {
    let event = visit.shop.catalogue.read_event(performance_of(visit.name())).await?;
    if event.performance.cancellation.is_some() {
        return visit.render(
            "tickets.html",
            context! { event => event.show(), tickets => Vec::<u32>::new(), is_received => true },
        );
    }
    let (access, mut tickets) = (open_order(visit).await?, Vec::new());
    for holder in &access.recipient_ids {
        tickets.extend(list_tickets(visit, holder, false).await?);
    }
    remember_linked_order(visit);
    let holder = tickets.first().ok_or_else(ShopError::not_found)?.buyer_id.clone();
    if visit.form.find("pdf").is_some() && tickets.iter().any(|ticket| !ticket.code.is_empty()) {
        return print_tickets(visit, holder).await;
    }
    let mut former_starts = event.performance.former_starts.iter();
    let received_for = former_starts.find(|former| to_ms(former.change_time) >= to_ms(tickets[0].issue_time));
    let values = context! {
        event => event.show(),
        former_start => received_for.filter(|former| former.start_time != event.performance.start_time).and_then(|former| to_ms(former.start_time)),
        order => context! { name => visit.name(), booking_reference => tickets[0].booking_reference.as_str(), charges => Vec::<u32>::new() },
        tickets => describe_tickets(visit, &tickets),
        is_received => true,
        hides_prices => true,
        may_return => access.may_change,
        sign_in => visit.offer_sign_in(&visit.path),
        delivery => access.contact.filter(|contact| access.order.is_none() && !contact.mail_off).map(|contact| {
            let email = contact.details.unwrap_or_default().email;
            context! { email, is_undeliverable => contact.undeliverable, can_correct => access.may_correct }
        }),
        failure => visit.form.text("failure"),
    };
    let is_asking = access.may_change && visit.form.find("return").is_some();
    visit.render(if is_asking { "return.html" } else { "tickets.html" }, values)
}

pub(crate) async fn give_back(visit: &Visit) -> Outcome<Answer> {
    // A second click finds no tickets.
    let access = require_answer(open_order(visit).await)?.unwrap_or_default();
    if !access.may_change && !access.recipient_ids.is_empty() {
        return Err(ShopError::refused(PAYER_ONLY));
    }
    for buyer_id in access.recipient_ids {
        let request = v1::ReturnTicketRequest {
            order: visit.name().into(),
            request_id: derive_request_id(visit, &buyer_id),
            buyer_id,
            seats: Vec::new(),
        };
        if let Err(error) = visit.shop.node.ask(request).await? {
            return Ok(try_again(visit, &name_failure(&error)));
        }
    }
    visit.tell(StatusCode::OK, "tickets_returned", context! {})
}

fn try_again(visit: &Visit, failure: &str) -> Answer {
    Answer::go_to(&add_query(&visit.path, &[("failure", failure)]))
}

/// Also names the failures of resale.
pub(super) fn name_failure(error: &ShopError) -> String {
    match (error.reason.strip_suffix("_NOT_ALLOWED"), error.detail("cause"), error.detail("field")) {
        (_, "REMAINING_SEATS", _) => "REMAINING_SEATS".to_owned(),
        (Some(kind), cause, _) if !cause.is_empty() => format!("{kind}_{cause}"),
        (_, _, "contact.email") => "TRANSFER_OTHER_ADDRESS".to_owned(),
        (_, _, "token") => "TRANSFER_NOT_FOUND".to_owned(),
        (_, _, field) if field == "recipient_email" || error.reason == "MAIL_OFF" => {
            "TRANSFER_NO_MAIL".to_owned()
        }
        (_, _, field) if field.starts_with("refund_account") => "REFUND_ACCOUNT_REQUIRED".to_owned(),
        _ if error.reason == "SEAT_BLOCKED" => "TRANSFER_COMPANION".to_owned(),
        _ if error.reason == "SEAT_TAKEN" => "RESALE_HELD".to_owned(),
        _ => error.reason.clone(),
    }
}
