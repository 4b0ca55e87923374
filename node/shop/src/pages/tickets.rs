//! The tickets of an order: the page that a buyer shows at the door, a PDF file and a calendar file.

use earlybird_proto::time::duration_ms;
use earlybird_proto::v1;
use earlybird_templates::to_zoned;
use icalendar::{Calendar, Component as _, EventLike as _};
use minijinja::{Value, context};
use qrcodegen::{QrCode, QrCodeEcc};

use super::orders::describe_order;
use crate::access::read_order;
use crate::answer::Answer;
use crate::catalogue::{find_show, id_of};
use crate::cookies::derive_uuid;
use crate::node::{Outcome, ShopError};
use crate::values::{now_ms, show, to_ms};
use crate::visit::Visit;

/// The white margin that the QR standard requires.
const QUIET_ZONE_MODULES: i32 = 4;

pub(crate) async fn show_tickets(visit: &Visit) -> Outcome<Answer> {
    let (order, event) = read_order(visit).await?;
    let tickets = describe_tickets(visit, &list_tickets(visit, &order.buyer_id).await?);
    visit.render("tickets.html", context! { tickets, ..describe_order(&order, &event) })
}

pub(crate) async fn send_pdf(visit: &Visit) -> Outcome<Answer> {
    let (order, _) = read_order(visit).await?;
    if list_tickets(visit, &order.buyer_id).await?.iter().all(|ticket| ticket.code.is_empty()) {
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

/// It has no ticket codes, because calendars are often shared.
pub(crate) async fn send_calendar_file(visit: &Visit) -> Outcome<Answer> {
    let (order, event) = read_order(visit).await?;
    let (tickets, performance) = (list_tickets(visit, &order.buyer_id).await?, &event.performance);
    let start_ms =
        to_ms(performance.start_time).filter(|_| !tickets.is_empty()).ok_or_else(ShopError::not_found)?;
    let url = format!("{}/tickets/{}", visit.shop.settings.url, order.name);
    let seats: Vec<u32> = tickets.iter().map(|ticket| ticket.seat).collect();
    let description = visit.translate(
        "calendar_entry",
        context! { seats, url => url.as_str(), ..describe_order(&order, &event) },
    )?;
    let write_time = |at_ms| to_zoned(at_ms, "").strftime("%Y%m%dT%H%M%SZ").to_string();
    // With the same id and a higher sequence, a later download replaces the event in the buyer's calendar.
    let age_s = now_ms().saturating_sub(to_ms(order.create_time).unwrap_or(0)) / 1_000;
    let mut entry = icalendar::Event::new();
    entry
        .uid(&derive_uuid(&format!("calendar {} {}", order.buyer_id, order.name)))
        .sequence(u32::try_from(age_s).unwrap_or(u32::MAX));
    entry.add_property("DTSTAMP", write_time(now_ms())).add_property("DTSTART", write_time(start_ms));
    entry
        .summary(&performance.display_name)
        .location(&event.venue.display_name)
        .description(&description)
        .url(&url);
    if let Some(running_time) = find_show(&visit.shop.catalogue.list_shows().await, &performance.name)
        .and_then(|show| show.running_time)
    {
        entry.add_property("DTEND", write_time(start_ms + duration_ms(&running_time).unsigned_abs()));
    }
    let file = Calendar::new().push(entry.done()).to_string();
    Ok(Answer::new("text/calendar; charset=utf-8", file)
        .with_file_name(&format!("{}.ics", id_of(&performance.name))))
}

/// The tickets that a buyer holds of the order in the path.
pub(super) async fn list_tickets(visit: &Visit, holder: &str) -> Outcome<Vec<v1::IssuedTicket>> {
    let request =
        v1::ListTicketsRequest { parent: visit.name().into(), buyer_id: holder.into(), ..Default::default() };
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
