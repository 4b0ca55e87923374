//! `contacts show`, `correct` and `take-back`: the people of one order.

use std::collections::BTreeMap;

use earlybird_proto::v1::{
    ContactDetails, CorrectOrderContactRequest, GetOrderContactRequest, ListOrdersRequest,
    ListTicketsRequest, OrderContact, ReturnTicketRequest,
};
use earlybird_text::contacts::email_key;
use earlybird_text::search::BookingReference;
use prost_types::FieldMask;
use uuid::Uuid;

use super::retry::call_until_known;
use crate::cli::{ContactFields, Manner, OrderHolder};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names;
use crate::output::{Listing, Output};
use crate::rows::OrderContactRow;

pub(super) async fn show_contact(on: &Node, output: Output, holder: &OrderHolder) -> Result<(), Failure> {
    let (order, contact) = read_contact(on, holder).await?;
    if holder.recipient.is_none() && names::reservation(&order).is_none() {
        let request = ListTicketsRequest { parent: order.clone(), with_names: true, ..Default::default() };
        let tickets = on.call(request).await?.tickets.into_iter();
        let holders: BTreeMap<_, _> = tickets.map(|ticket| (ticket.buyer_id, ticket.buyer_name)).collect();
        for (id, name) in holders.iter().filter(|(id, _)| **id != contact.buyer_id) {
            eprintln!(
                "The recipient {id:?}, named {name:?}, holds tickets of this order. `contacts take-back` returns them."
            );
        }
    }
    output.print(&Listing::new(OrderContactRow::list_people(&order, contact), ""))
}

pub(super) async fn take_back(
    on: &Node,
    manner: Manner,
    typed: &str,
    buyer_id: String,
) -> Result<(), Failure> {
    let order = find_order(on, typed).await?;
    confirm(
        manner,
        &format!("Void the tickets that {buyer_id} has of {typed}, and return them to its buyer?"),
    )?;
    let request =
        ReturnTicketRequest { order, buyer_id, seats: Vec::new(), request_id: Uuid::new_v4().to_string() };
    call_until_known(on, &request).await?;
    eprintln!("The order's buyer has the tickets again, with new codes.");
    Ok(())
}

pub(super) async fn correct_contact(
    on: &Node,
    manner: Manner,
    (holder, for_payer): (OrderHolder, bool),
    fields: &ContactFields,
    (reissue_tickets, keep_codes): (bool, bool),
) -> Result<(), Failure> {
    let (name, OrderContact { details, payer_details, mail_off, .. }) = read_contact(on, &holder).await?;
    let whom = match (&payer_details, for_payer) {
        (None, _) => "",
        (Some(_), true) => "the payer of the gift ",
        (Some(_), false) => "the recipient of the gift ",
    };
    let old = payer_details.filter(|_| for_payer).or(details).unwrap_or_default().email;
    let is_reservation = names::reservation(&name).is_some();
    let new = fields.email.as_ref().unwrap_or(&old);
    let mail = if mail_off || new.trim().is_empty() {
        "without mail".to_owned()
    } else {
        format!("and mail the {} to {new}", if is_reservation { "reservation" } else { "tickets" })
    };
    let loses_address = !old.is_empty() && email_key(new) != email_key(&old);
    let voids = !is_reservation && (reissue_tickets || loses_address && !keep_codes);
    let codes = if voids { " void the codes of its tickets," } else { "" };
    confirm(manner, &format!("Correct {whom}{}, end its links,{codes} {mail}?", holder.order))?;
    let given = [
        ("name", &fields.name),
        ("email", &fields.email),
        ("phone", &fields.phone),
        ("language", &fields.language),
    ];
    let paths =
        given.into_iter().filter(|(_, value)| value.is_some()).map(|(path, _)| path.to_owned()).collect();
    let request = CorrectOrderContactRequest {
        name,
        recipient_id: holder.recipient.clone().unwrap_or_default(),
        contact: Some(to_details(fields)),
        update_mask: Some(FieldMask { paths }),
        reissue_tickets,
        keep_codes,
        for_payer,
        visitor: None,
        request_id: Uuid::new_v4().to_string(),
    };
    call_until_known(on, &request).await?;
    if voids {
        eprintln!("The tickets have new codes. Mailed and printed copies no longer enter.");
    }
    show_contact(on, manner.output, &holder).await
}

pub(super) fn to_details(fields: &ContactFields) -> ContactDetails {
    let [name, email, phone, language] = [&fields.name, &fields.email, &fields.phone, &fields.language]
        .map(|field| field.clone().unwrap_or_default());
    ContactDetails { name, email, phone, language }
}

/// The order's name, and the contact.
async fn read_contact(on: &Node, holder: &OrderHolder) -> Result<(String, OrderContact), Failure> {
    let name = match names::reservation(&holder.order) {
        Some(hold) => hold,
        None => find_order(on, &holder.order).await?,
    };
    let request =
        GetOrderContactRequest { name: name.clone(), buyer_id: holder.recipient.clone().unwrap_or_default() };
    Ok((name, on.call(request).await?))
}

async fn find_order(on: &Node, typed: &str) -> Result<String, Failure> {
    if let Some(name) = names::order(typed) {
        return Ok(name);
    }
    let wanted = BookingReference::parse(typed)
        .ok_or_else(|| Failure::usage("name an order, such as swan-lake/7, or a booking reference"))?;
    let request = ListOrdersRequest {
        parent: "performances/-".to_owned(),
        text: typed.to_owned(),
        ..Default::default()
    };
    let orders = on.call(request).await?.orders;
    let order = orders.into_iter().find(|order| {
        BookingReference::parse(&order.booking_reference).is_some_and(|issued| wanted.names(&issued))
    });
    order
        .map(|order| order.name)
        .ok_or_else(|| Failure::failed(format!("no order has the booking reference {typed}")))
}
