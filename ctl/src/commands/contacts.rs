//! `contacts`: finds and changes contacts, and exports or erases a buyer's data.

use earlybird_proto::reflection::write_export_json;
use earlybird_proto::v1::{
    Contact, ContactDetails, DismissErasureRequestRequest, ExportBuyerRequest, GetContactRequest,
    ListErasureRequestsRequest, SearchContactsRequest, UpdateContactRequest,
};
use prost_types::FieldMask;

use super::duplicates::{list_duplicates, separate_account};
use super::jobs::jobs;
use super::order_contact::{correct_contact, show_contact, take_back, to_details};
use super::pages::read_first;
use super::retry::call_until_known;
use crate::cli::{ContactFields, ContactsCommand, JobsCommand, Manner};
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Listing, Output};
use crate::rows::{ContactRow, ErasureRow};

pub(super) async fn contacts(on: &Node, manner: Manner, command: ContactsCommand) -> Result<(), Failure> {
    let output = manner.output;
    match command {
        ContactsCommand::Search { text, rows } => {
            let request = SearchContactsRequest { text: text.unwrap_or_default(), ..Default::default() };
            output.print(&Listing::<ContactRow>::of(read_first(on, rows, request).await?, "no contacts"))
        }
        ContactsCommand::Update { buyer, fields, organiser } => {
            let stored = store_contact(on, &buyer, &organiser.unwrap_or_default(), &fields).await?;
            let stored = stored.ok_or_else(|| {
                Failure::usage("give at least one of --name, --email, --phone and --language")
            })?;
            if fields.email.is_some() {
                eprintln!(
                    "If this has replaced an address, the coming orders with that address get new tickets by mail.\n\
                    An order from the shop keeps its address. `earlybirdctl contacts correct ORDER` changes that."
                );
            }
            output.print(&Listing::new(vec![ContactRow::from(stored)], ""))
        }
        ContactsCommand::Show(holder) => show_contact(on, output, &holder).await,
        ContactsCommand::Correct { holder, fields, reissue, keep_codes, payer } => {
            correct_contact(on, manner, (holder, payer), &fields, (reissue, keep_codes)).await
        }
        ContactsCommand::TakeBack { order, recipient } => take_back(on, manner, &order, recipient).await,
        ContactsCommand::Duplicates { performance } => list_duplicates(on, output, performance).await,
        ContactsCommand::Separate { buyer, undo } => separate_account(on, buyer, undo).await,
        ContactsCommand::Export { buyer, email } => {
            let request = ExportBuyerRequest { buyer_id: buyer, email: email.unwrap_or_default() };
            let export = on.call_patiently(request).await?;
            Output::print_json(&write_export_json(&export).map_err(Failure::failed)?)
        }
        ContactsCommand::Requests(rows) => {
            let requests = read_first(on, rows, ListErasureRequestsRequest::default()).await?;
            output.print(&Listing::<ErasureRow>::of(requests, "no requests for erasure"))
        }
        ContactsCommand::Erase { buyer, email, waiting } => {
            let mut arguments = vec![("buyer".to_owned(), buyer)];
            arguments.extend(email.map(|email| ("email".to_owned(), email)));
            jobs(on, manner, JobsCommand::Start { kind: "buyer-erasure".to_owned(), arguments, waiting })
                .await
        }
        ContactsCommand::Dismiss { buyer } => {
            on.call(DismissErasureRequestRequest { buyer_id: buyer }).await?;
            eprintln!("The buyer has no open request now.");
            Ok(())
        }
    }
}

/// The contact for an order at the counter. Only a buyer who has no contact yet also keeps it for later sales.
pub(super) async fn prepare_counter_contact(
    on: &Node,
    buyer: &str,
    fields: &ContactFields,
) -> Result<Option<ContactDetails>, Failure> {
    let Some(details) = Some(to_details(fields)).filter(|details| *details != ContactDetails::default())
    else {
        return Ok(None);
    };
    let request = GetContactRequest { buyer_id: buyer.to_owned(), organiser: String::new() };
    match on.call(request).await {
        Err(status) if status.code() == tonic::Code::NotFound => {
            drop(store_contact(on, buyer, "", fields).await?)
        }
        known => drop(known?),
    }
    Ok(Some(details))
}

/// Changes the given fields. Sends nothing if none is given.
async fn store_contact(
    on: &Node,
    buyer: &str,
    organiser: &str,
    fields: &ContactFields,
) -> Result<Option<Contact>, Failure> {
    let mut contact =
        Contact { buyer_id: buyer.to_owned(), organiser: organiser.to_owned(), ..Contact::default() };
    let mut paths = Vec::new();
    for (path, given, field) in [
        ("name", &fields.name, &mut contact.name),
        ("email", &fields.email, &mut contact.email),
        ("phone", &fields.phone, &mut contact.phone),
        ("language", &fields.language, &mut contact.language),
    ] {
        if let Some(value) = given {
            field.clone_from(value);
            paths.push(path.to_owned());
        }
    }
    if paths.is_empty() {
        return Ok(None);
    }
    let request = UpdateContactRequest { contact: Some(contact), update_mask: Some(FieldMask { paths }) };
    Ok(Some(call_until_known(on, &request).await?))
}
