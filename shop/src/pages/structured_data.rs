//! The facts of a date for search engines, in the vocabulary of schema.org.

use earlybird_text::money::format_amount;
use minijinja::Value;
use serde_json::json;

use crate::programme::{ListedDate, SaleState};
use crate::shop::Shop;

/// An `Event`. Its address is that of the hall, or none: the seller's office may be in another town.
pub(super) fn describe_event(shop: &Shop, date: &ListedDate) -> serde_json::Value {
    let (event, url) = (&date.event, format!("{}{}", shop.settings.url, date.link_to_page()));
    let (performance, venue) = (&event.performance, &event.venue);
    let former_start =
        performance.former_starts.last().and_then(|former| event.write_time(former.start_time));
    let status = match (&performance.cancellation, &former_start, performance.start_time) {
        (Some(_), ..) => "EventCancelled",
        (None, Some(_), Some(_)) => "EventRescheduled",
        (None, Some(_), None) => "EventPostponed",
        (None, None, _) => "EventScheduled",
    };
    let availability = if date.state() == SaleState::SoldOut { "SoldOut" } else { "InStock" };
    let offer = date.find_phase().zip(date.lowest_price_minor()).map(|(phase, price)| {
        json!({
            "@type": "Offer",
            "url": url,
            "price": format_amount(price, &performance.currency_code),
            "priceCurrency": performance.currency_code,
            "availability": format!("https://schema.org/{availability}"),
            "validFrom": event.write_time(phase.open_time),
        })
    });
    json!({
        "@context": "https://schema.org",
        "@type": "Event",
        "name": performance.display_name,
        "url": url,
        "image": date.show.as_ref().and_then(|show| shop.find_public_poster(show)),
        "eventStatus": format!("https://schema.org/{status}"),
        "startDate": event.write_time(performance.start_time),
        "previousStartDate": former_start,
        "offers": offer,
        "location": {
            "@type": "Place",
            "name": venue.display_name,
            "address": Some(&venue.address).filter(|address| !address.is_empty()),
        },
    })
}

/// JSON that cannot end its `<script>`.
pub(super) fn write_script(data: &serde_json::Value) -> Value {
    Value::from_safe_string(data.to_string().replace('<', "\\u003c"))
}
