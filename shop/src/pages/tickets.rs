//! The tickets of an order: the page that a buyer shows at the door, a PDF file and a calendar file.

use earlybird_proto::v1;
use minijinja::{Value, context};
use qrcodegen::{QrCode, QrCodeEcc};

use super::orders::{describe_order, list_own_seats};
use crate::access::read_order;
use crate::answer::Answer;
use crate::catalogue::id_of;
use crate::node::Outcome;
use crate::values::show;
use crate::visit::Visit;

/// The white margin that the QR standard requires.
const QUIET_ZONE_MODULES: i32 = 4;

pub(crate) async fn show_tickets(visit: &Visit) -> Outcome<Answer> {
    let (order, event) = read_order(visit).await?;
    // The payer of a gift may print it too.
    let giver = order.contact.payer_details.as_ref();
    let tickets = describe_tickets(visit, &list_tickets(visit, &order.buyer_id, giver.is_none()).await?);
    let gift_from = giver.filter(|_| order.prices_hidden).map(|giver| giver.name.as_str());
    visit.render(
        "tickets.html",
        context! { tickets, hides_prices => giver.is_some(), gift_from, ..describe_order(&order, &event) },
    )
}

pub(crate) async fn send_pdf(visit: &Visit) -> Outcome<Answer> {
    let (order, _) = read_order(visit).await?;
    if list_tickets(visit, &order.buyer_id, false).await?.iter().all(|ticket| ticket.code.is_empty()) {
        return Ok(Answer::go_to(&format!("/tickets/{}", order.name)));
    }
    print_tickets(visit, order.into_order().buyer_id).await
}

pub(super) fn describe_tickets(visit: &Visit, tickets: &[v1::IssuedTicket]) -> Vec<Value> {
    tickets
        .iter()
        .map(|ticket| v1::IssuedTicket {
            buyer_id: visit.choose_alias(&ticket.buyer_id).into(),
            ..ticket.clone()
        })
        .map(|ticket| context! { picture => draw_code(&ticket.code), ..show("IssuedTicket", &ticket) })
        .collect()
}

pub(super) async fn print_tickets(visit: &Visit, buyer_id: String) -> Outcome<Answer> {
    let request = v1::GetTicketsPdfRequest {
        order: visit.name().into(),
        buyer_id,
        language: visit.language.tag.clone(),
    };
    let file = visit.shop.node.call(request).await?;
    Ok(Answer::new("application/pdf", file.content).with_file_name(&file.file_name))
}

pub(crate) async fn send_calendar_file(visit: &Visit) -> Outcome<Answer> {
    let (order, event) = read_order(visit).await?;
    let url = format!("{}/tickets/{}", visit.shop.settings.url, order.name);
    let values =
        context! { seats => list_own_seats(&order), url => url.as_str(), ..describe_order(&order, &event) };
    let request = v1::GetCalendarEntryRequest {
        order: order.name.clone(),
        buyer_id: order.buyer_id.clone(),
        language: visit.language.tag.clone(),
        description: visit.translate("calendar_entry", values)?,
        url,
    };
    Ok(Answer::new("text/calendar; charset=utf-8", visit.shop.node.call(request).await?.content)
        .with_file_name(&format!("{}.ics", id_of(&event.performance.name))))
}

/// The tickets that a buyer holds of the order in the path.
pub(super) async fn list_tickets(
    visit: &Visit,
    holder: &str,
    with_prices: bool,
) -> Outcome<Vec<v1::IssuedTicket>> {
    let request = v1::ListTicketsRequest {
        parent: visit.name().into(),
        buyer_id: holder.into(),
        with_prices,
        ..Default::default()
    };
    let mut tickets = visit.shop.node.call(request).await?.tickets;
    // The node does not withhold codes from a cashier, and the shop's token may have that role.
    tickets.iter_mut().filter(|ticket| ticket.reveal_time.is_some()).for_each(|ticket| ticket.code.clear());
    Ok(tickets)
}

/// An SVG picture; none for a code that is withheld.
fn draw_code(code: &str) -> Option<Value> {
    let modules = QrCode::encode_text(code, QrCodeEcc::Medium).ok().filter(|_| !code.is_empty())?;
    let (size, side) = (modules.size(), modules.size() + 2 * QUIET_ZONE_MODULES);
    let dark =
        (0..size).flat_map(|y| (0..size).map(move |x| (x, y))).filter(|&(x, y)| modules.get_module(x, y));
    let path: String = dark
        .map(|(x, y)| format!("M{},{}h1v1h-1z", x + QUIET_ZONE_MODULES, y + QUIET_ZONE_MODULES))
        .collect();
    Some(Value::from_safe_string(format!(
        r#"<svg viewBox="0 0 {side} {side}"><rect width="{side}" height="{side}" fill="white"/><path fill="black" d="{path}"/></svg>"#
    )))
}
