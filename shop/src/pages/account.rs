//! The account of a buyer who has signed in: contact details, a copy of the data, and a request for erasure.

use earlybird_proto::reflection::write_export_json;
use earlybird_proto::{Reason, v1};
use earlybird_text::contacts::email_key;
use minijinja::value::Serde;
use minijinja::{Value, context};

use super::contact::{read_email, save_contact, show_own_contact, update_contact};
use super::orders::describe_order;
use super::sign_in::{read_address, request_code, require_codes, sign_out};
use crate::access::{OpenedOrder, list_orders};
use crate::answer::Answer;
use crate::form::add_query;
use crate::node::{Outcome, ShopError, require_answer};
use crate::visit::Visit;

const SAVED: &str = "/account?saved=1";

pub(crate) async fn show_account(visit: &Visit) -> Outcome<Answer> {
    let values = context! {
        account => Serde(&visit.account),
        contact => show_own_contact(visit).await?,
        failure => visit.form.text("failure"),
        erasure => describe_erasure(visit).await?,
        is_saved => visit.form.find("saved").is_some(),
    };
    visit.render("account.html", values)
}

/// The open request for erasure, with the events that delay it.
async fn describe_erasure(visit: &Visit) -> Outcome<Option<Value>> {
    let request =
        visit.shop.node.call(v1::GetErasureRequestRequest { buyer_id: visit.buyer().into() }).await?;
    let mut waits_for = Vec::new();
    for name in &request.waits_for {
        waits_for.push(visit.shop.catalogue.read_event(name).await?.show());
    }
    Ok(request.create_time.map(|_| context! { waits_for }))
}

/// The orders of guests with the present address, which may be those of another person in the household.
async fn list_guest_orders(visit: &Visit) -> Outcome<Vec<Value>> {
    let mut rows = Vec::new();
    for access in list_orders(visit).await?.orders.into_iter().filter(|access| access.guest_order) {
        let contact = access.contact.clone().unwrap_or_default();
        let name = contact.payer_details.or(contact.details).unwrap_or_default().name;
        let (order, event) = OpenedOrder::load(visit, access).await?;
        if order.state() != v1::order::State::Declined {
            rows.push(context! { name, ..describe_order(&order, &event) });
        }
    }
    Ok(rows)
}

/// Another address than the verified one gets a code first.
pub(crate) async fn save_account(visit: &Visit) -> Outcome<Answer> {
    if let Some(failure) = save_contact(visit, visit.buyer()).await? {
        return Ok(return_to_account(failure));
    }
    let is_new = |email: &String| visit.verified_email().is_some_and(|verified| verified != email_key(email));
    let Some(email) = read_email(visit).filter(is_new) else { return Ok(Answer::go_to(SAVED)) };
    let Ok(signer) = require_codes(visit) else { return Ok(return_to_account("ADDRESS_FIXED")) };
    match require_answer(request_code(visit, signer, &email, v1::SignInPurpose::SignInNewAddress).await)? {
        Ok(_) => Ok(Answer::go_to("/account/address")),
        Err(error) => Ok(return_to_account(if error.reason == Reason::LimitReached {
            "TOO_MANY_SIGN_INS"
        } else {
            "ADDRESS_FIXED"
        })),
    }
}

pub(crate) async fn show_code_form(visit: &Visit) -> Outcome<Answer> {
    match read_address(visit)?.as_str() {
        "" => Ok(return_to_account("")),
        email => {
            let guest_orders = list_guest_orders(visit).await?;
            let ticked = Vec::from_iter(visit.form.values("order").map(str::to_owned));
            visit.render(
                "address.html",
                context! { email, guest_orders, ticked, failure => visit.form.text("failure") },
            )
        }
    }
}

pub(crate) async fn change_address(visit: &Visit) -> Outcome<Answer> {
    let request = v1::ChangeAddressRequest {
        session: visit.read_session(),
        email: read_address(visit)?,
        code: visit.form.text("code").into(),
        guest_orders: visit.form.values("order").map(str::to_owned).collect(),
    };
    match require_answer(visit.shop.node.call_once(request).await)? {
        Ok(session) => {
            visit.open_session(session);
            Ok(Answer::go_to(SAVED))
        }
        Err(error) if error.reason == Reason::SignInCodeInvalid || error.reason == Reason::InvalidField => {
            let ticked = visit.form.values("order").map(|order| ("order", order));
            let fields = Vec::from_iter(ticked.chain([("failure", "SIGN_IN_CODE_INVALID")]));
            Ok(Answer::go_to(&add_query(&visit.path, &fields)))
        }
        Err(error) => Ok(return_to_account(&error.reason)),
    }
}

pub(crate) async fn sign_out_everywhere(visit: &Visit) -> Outcome<Answer> {
    visit.shop.node.call(v1::EndSessionsRequest { session: visit.read_session() }).await?;
    sign_out(visit).await
}

fn return_to_account(failure: &str) -> Answer {
    Answer::go_to(&add_query("/account", &[("failure", failure)]))
}

pub(crate) async fn send_export(visit: &Visit) -> Outcome<Answer> {
    let mut buyers = Vec::new();
    for buyer_id in list_orders(visit).await?.own_buyer_ids {
        let export = visit.shop.node.call(v1::ExportBuyerRequest { buyer_id, email: String::new() }).await?;
        buyers.push(write_export_json(&export).map_err(ShopError::internal)?);
    }
    Ok(Answer::new("application/json", format!("{:#}\n", serde_json::json!({"buyers": buyers})))
        .with_file_name("my-data.json"))
}

pub(crate) async fn ask_to_erase(visit: &Visit) -> Outcome<Answer> {
    visit.render("erasure.html", context! { erasure => describe_erasure(visit).await? })
}

pub(crate) async fn request_erasure(visit: &Visit) -> Outcome<Answer> {
    // With an organiser's key, the address shows that a member is this shop's customer.
    if let Some(email) = visit.verified_email() {
        update_contact(
            visit,
            v1::Contact { buyer_id: visit.buyer().into(), email: email.into(), ..Default::default() },
            vec!["email"],
        )
        .await?;
    }
    for buyer_id in list_orders(visit).await?.own_buyer_ids {
        visit.shop.node.call(v1::RequestErasureRequest { buyer_id }).await?;
    }
    Ok(Answer::go_to("/account/erasure"))
}
