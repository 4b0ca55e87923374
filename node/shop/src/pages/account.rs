//! The account of a buyer who has signed in: contact details, a copy of the data, and a request for erasure.

use earlybird_proto::reflection::write_export_json;
use earlybird_proto::v1;
use http::StatusCode;
use minijinja::context;
use minijinja::value::Serde;

use super::contact::{read_contact, save_contact};
use crate::answer::Answer;
use crate::form::add_query;
use crate::node::{Outcome, ShopError};
use crate::ownership::list_own_contacts;
use crate::values::show;
use crate::visit::{Visit, is_guest};

pub(crate) async fn show_account(visit: &Visit) -> Outcome<Answer> {
    let values = context! {
        account => Serde(&visit.account),
        contact => show("Contact", &read_contact(visit, visit.buyer()).await?),
        failure => visit.form.text("failure"),
        is_saved => visit.form.find("saved").is_some(),
    };
    visit.render("account.html", values)
}

pub(crate) async fn save_account(visit: &Visit) -> Outcome<Answer> {
    let outcome =
        save_contact(visit, visit.buyer()).await?.map_or(("saved", "1"), |failure| ("failure", failure));
    Ok(Answer::go_to(&add_query("/account", &[outcome])))
}

pub(crate) async fn send_export(visit: &Visit) -> Outcome<Answer> {
    let mut buyers = Vec::new();
    for buyer_id in list_own_buyers(visit).await? {
        let export = visit.shop.node.call(v1::ExportBuyerRequest { buyer_id }).await?;
        buyers.push(write_export_json(&export).map_err(ShopError::internal)?);
    }
    Ok(Answer::new("application/json", format!("{:#}\n", serde_json::json!({"buyers": buyers})))
        .with_file_name("my-data.json"))
}

pub(crate) async fn ask_to_erase(visit: &Visit) -> Outcome<Answer> {
    visit.render("erasure.html", context! {})
}

pub(crate) async fn request_erasure(visit: &Visit) -> Outcome<Answer> {
    for buyer_id in list_own_buyers(visit).await? {
        visit.shop.node.call(v1::RequestErasureRequest { buyer_id }).await?;
    }
    visit.tell(StatusCode::OK, "erasure_requested", context! { note => "erasure_note" })
}

/// The account, and the guests that have bought with its address. Other buyers with that address may be other people, as in a family.
async fn list_own_buyers(visit: &Visit) -> Outcome<Vec<String>> {
    let guests = list_own_contacts(visit)
        .await?
        .into_iter()
        .filter(|contact| contact.organiser.is_empty() && is_guest(&contact.buyer_id));
    Ok([visit.buyer().to_owned()].into_iter().chain(guests.map(|contact| contact.buyer_id)).collect())
}
