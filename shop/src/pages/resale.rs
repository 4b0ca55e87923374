//! Resale: the choice of tickets, the payout, and the withdrawal of a listing.

use earlybird_proto::v1;
use minijinja::context;

use super::orders::describe_order;
use super::quoted_sum::{create_id_function, read_quoted_sum};
use super::refunds::{derive_request_id, name_correctable_failure, read_account, return_to_order};
use super::transfers::name_failure;
use crate::access::read_order_as_payer;
use crate::answer::Answer;
use crate::node::Outcome;
use crate::values::show;
use crate::visit::Visit;

/// Asks for the tickets, and then once more with the payout.
pub(crate) async fn show_resale(visit: &Visit) -> Outcome<Answer> {
    write_page(visit, None).await
}

async fn write_page(visit: &Visit, failure: Option<&str>) -> Outcome<Answer> {
    let ((order, event), seats) = (read_order_as_payer(visit).await?, visit.form.seats("seat"));
    let request =
        v1::QuoteResaleRequest { name: order.name.clone(), buyer_id: order.buyer_id.clone(), seats };
    let values = if request.seats.is_empty() {
        context! { quote => (), failure => visit.form.find("chosen").map(|_| "TICKETS_NONE") }
    } else {
        match visit.shop.node.ask(request).await? {
            Ok(quote) => context! {
                quote => show("QuoteResaleResponse", &quote),
                uuid => create_id_function(quote.payout_minor),
                failure,
            },
            Err(error) => context! { quote => (), failure => name_failure(&error) },
        }
    };
    visit.render("resale.html", context! { ..values, ..describe_order(&order, &event) })
}

pub(crate) async fn list(visit: &Visit) -> Outcome<Answer> {
    let payout_minor @ Some(_) = read_quoted_sum(&visit.form) else { return write_page(visit, None).await };
    let v1::Order { name, buyer_id, .. } = read_order_as_payer(visit).await?.0.into_order();
    let (request_id, seats, refund_account) =
        (derive_request_id(visit, &buyer_id), visit.form.seats("seat"), read_account(&visit.form));
    let request =
        v1::ListForResaleRequest { name, buyer_id, seats, refund_account, request_id, payout_minor };
    match visit.shop.node.ask(request).await? {
        Err(error) if let Some(failure) = name_correctable_failure(&error) => {
            write_page(visit, Some(failure)).await
        }
        outcome => Ok(finish(visit, outcome)),
    }
}

pub(crate) async fn withdraw(visit: &Visit) -> Outcome<Answer> {
    let v1::Order { name, buyer_id, .. } = read_order_as_payer(visit).await?.0.into_order();
    let request = v1::WithdrawFromResaleRequest {
        name,
        request_id: derive_request_id(visit, &buyer_id),
        buyer_id,
        seats: Vec::new(),
    };
    Ok(finish(visit, visit.shop.node.ask(request).await?))
}

fn finish(visit: &Visit, outcome: Outcome<v1::Order>) -> Answer {
    return_to_order(visit, &outcome.err().map_or_else(String::new, |error| name_failure(&error)))
}
