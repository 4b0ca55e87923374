//! The public pages beside the list: an event, the terms and the privacy notice.

use std::collections::BTreeSet;

use earlybird_proto::names::of_performance;
use earlybird_proto::v1::{self, sale_phase::Kind};
use earlybird_templates::to_zoned_datetime;
use earlybird_text::money::format_amount;
use minijinja::{Value, context};
use serde_json::json;

use crate::answer::Answer;
use crate::catalogue::{Event, id_of, list_coming_phases};
use crate::documents::{Document, render_document, render_plain_text};
use crate::node::{Outcome, ShopError};
use crate::values::{has_come, show, to_ms};
use crate::visit::Visit;

/// The seats that are left are named from this number down, or from a tenth of the house.
const FEW_SEATS: u32 = 10;

pub(crate) async fn show_event(visit: &Visit) -> Outcome<Answer> {
    visit.share(Box::pin(write_event_page(visit))).await
}

pub(crate) async fn show_document(visit: &Visit) -> Outcome<Answer> {
    let write = async {
        let name = id_of(&visit.path);
        let path = visit.find_document(name).ok_or_else(ShopError::not_found)?;
        visit.render("document.html", context! { name, content => render_document(&path)? })
    };
    visit.share(write).await
}

async fn write_event_page(visit: &Visit) -> Outcome<Answer> {
    let name = of_performance(id_of(&visit.path));
    let (event, seat_map, of_show) = visit.shop.catalogue.read_event_page(&name).await?;
    let description = find_description(visit, &name, of_show.as_deref())
        .and_then(|path| render_document(&path).inspect_err(|error| tracing::error!("{error}")).ok());
    let (url, poster) = (
        format!("{}{}", visit.shop.settings.url, visit.path),
        of_show.as_ref().map_or("", |show| &show.poster_url),
    );
    let stored = of_show.as_ref().filter(|show| !show.description.is_empty());
    let description = description.or_else(|| stored.map(|show| render_plain_text(&show.description)));
    let shown_poster = of_show.as_ref().map(|show| visit.shop.find_poster(show)).unwrap_or_default();
    let poster = if shown_poster.is_empty() { poster } else { &shown_poster };
    let fee = event.performance.booking_fee_minor;
    let prices = event
        .list_seat_prices()
        .into_iter()
        .zip(&event.places.0)
        .map(|(price, seat)| (price.saturating_add(fee), seat.category.as_str()));
    let prices: Vec<Value> = prices
        .collect::<BTreeSet<_>>()
        .into_iter()
        .rev()
        .map(|(amount_minor, category)| context! { category, amount_minor })
        .collect();
    // An organiser's address is not that of the venue.
    let seller = visit.shop.catalogue.sellers.read("").await;
    let address = if seller.stored.organiser.is_empty() { seller.stored.address.as_str() } else { "" };
    let values = context! {
        date => context! { ballot => super::ballots::find_ballot(&visit.shop.catalogue.list_ballots(true).await, &name), ..describe_sale(&event, Some(&seat_map)) },
        has_waitlist => list_coming_phases(&event.performance).iter().any(|phase| phase.waitlist_open),
        show => of_show.as_deref().map(|of_show| show("Show", of_show)),
        structured_data => write_structured_data(&event, &seat_map, address, &url, poster),
        poster => shown_poster.as_str(),
        description,
        prices,
        url,
    };
    visit.render("event.html", values)
}

/// The file of the performance, or else that of its show.
pub(super) fn find_description<'v>(
    visit: &'v Visit,
    performance: &str,
    show: Option<&v1::Show>,
) -> Option<Document<'v>> {
    let mut names = [performance].into_iter().chain(show.map(|show| show.name.as_str()));
    names.find_map(|name| visit.find_document(&format!("events/{}", id_of(name))))
}

/// The value `date` of the templates.
pub(super) fn describe_sale(event: &Event, seat_map: Option<&v1::SeatMap>) -> Value {
    let phase = list_coming_phases(&event.performance).into_iter().next();
    context! {
        event => event.show(),
        lowest_minor => event.find_lowest_price(),
        free => seat_map.and_then(|map| map.counts).map(|counts| counts.free),
        is_scarce => seat_map.and_then(|map| map.counts).is_some_and(|counts| counts.free <= FEW_SEATS.max(event.performance.capacity / 10)),
        is_over => phase.is_none(),
        opens_at => phase.filter(|phase| !has_come(phase.open_time)).and_then(|phase| to_ms(phase.open_time)),
        is_paused => seat_map.map_or(&event.performance.pause, |map| &map.pause).is_some(),
        is_presale => phase.is_some_and(|phase| phase.kind() == Kind::Presale),
    }
}

/// An `Event` of schema.org, as JSON that cannot end its `<script>`.
fn write_structured_data(
    event: &Event,
    seat_map: &v1::SeatMap,
    address: &str,
    url: &str,
    poster: &str,
) -> Value {
    let performance = &event.performance;
    let write_time = |time| {
        to_ms(time)
            .map(|ms| to_zoned_datetime(ms, &event.time_zone).strftime("%Y-%m-%dT%H:%M:%S%:z").to_string())
    };
    let former_start = performance.former_starts.last().and_then(|former| write_time(former.start_time));
    let status = match (&performance.cancellation, &former_start, performance.start_time) {
        (Some(_), ..) => "EventCancelled",
        (None, Some(_), Some(_)) => "EventRescheduled",
        (None, Some(_), None) => "EventPostponed",
        (None, None, _) => "EventScheduled",
    };
    let availability =
        if seat_map.counts.is_some_and(|counts| counts.free > 0) { "InStock" } else { "SoldOut" };
    let offer = list_coming_phases(performance).first().zip(event.find_lowest_price()).map(|(phase, price)| {
        json!({
            "@type": "Offer", "url": url, "price": format_amount(price, &performance.currency_code), "priceCurrency": performance.currency_code,
            "availability": format!("https://schema.org/{availability}"), "validFrom": write_time(phase.open_time),
        })
    });
    let data = json!({
        "@context": "https://schema.org", "@type": "Event", "name": performance.display_name, "url": url,
        "image": Some(poster).filter(|poster| !poster.is_empty()), "eventStatus": format!("https://schema.org/{status}"),
        "startDate": write_time(performance.start_time), "previousStartDate": former_start, "offers": offer,
        "location": {"@type": "Place", "name": event.venue.display_name, "address": Some(address).filter(|address| !address.is_empty())},
    });
    Value::from_safe_string(data.to_string().replace('<', "\\u003c"))
}
