//! The programme for other programs: the feed of the venue's website, and the sitemap of search engines.

use std::sync::Arc;

use earlybird_proto::v1::{self, refund_policy::Fee, sale_phase::Kind};
use earlybird_text::money::format_amount;
use http::header::{ACCESS_CONTROL_ALLOW_ORIGIN, CACHE_CONTROL};
use serde_json::{Value, json};

use crate::answer::Answer;
use crate::catalogue::{Event, SELDOM};
use crate::node::Outcome;
use crate::programme::{ListedDate, Programme, group_by_show};
use crate::shop::Shop;
use crate::visit::Visit;

/// The limit of the sitemap protocol.
const SITEMAP_PAGES_MAX: usize = 50_000;

/// Other websites rely on the fields, so none may be removed or change its meaning.
pub(crate) async fn send_feed(visit: &Visit) -> Outcome<Answer> {
    let write = |programme: &Programme| {
        let groups = group_by_show(programme.dates.iter());
        let shows = Vec::from_iter(groups.iter().map(|dates| describe_show(&visit.shop, dates)));
        Answer::json(&json!({"shows": shows})).with(ACCESS_CONTROL_ALLOW_ORIGIN, "*")
    };
    publish(visit, write).await
}

pub(crate) async fn send_sitemap(visit: &Visit) -> Outcome<Answer> {
    let write = |programme: &Programme| {
        let groups = group_by_show(programme.dates.iter());
        let of_shows =
            groups.iter().filter(|dates| dates[0].show.is_some()).map(|dates| dates[0].link_to_show());
        let of_dates = programme.dates.iter().map(|date| date.link_to_page());
        let mut map = String::from(concat!(
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n",
            "<urlset xmlns=\"http://www.sitemaps.org/schemas/sitemap/0.9\">\n",
        ));
        // Neither a host nor an id has a character that XML treats specially.
        for path in ["/".to_owned()].into_iter().chain(of_shows).chain(of_dates).take(SITEMAP_PAGES_MAX) {
            map.extend(["<url><loc>", &visit.shop.settings.url, &path, "</loc></url>\n"]);
        }
        Answer::new("application/xml; charset=utf-8", map + "</urlset>\n")
    };
    publish(visit, write).await
}

/// A crawler on a seat map would load the date's sale, or take a number in its queue.
pub(crate) async fn send_robots(visit: &Visit) -> Outcome<Answer> {
    let sitemap = format!("Sitemap: {}/sitemap.xml", visit.shop.settings.url);
    let rules = ["User-agent: *", "Disallow: /performances/", "Disallow: /queue/", &sitemap, ""];
    Ok(Answer::new("text/plain; charset=utf-8", rules.join("\n")))
}

/// Serves a file that has no language, and that any cache may keep for a minute.
async fn publish(visit: &Visit, write: impl FnOnce(&Programme) -> Answer) -> Outcome<Answer> {
    let shop = &visit.shop;
    // The parameter `language` would set a cookie.
    visit.cookies.take_changes();
    let read = async {
        let programme = shop.read_programme(shop.cache_age_max).await?;
        Ok(write(&programme).with(CACHE_CONTROL, "public, max-age=60"))
    };
    Ok(Answer::clone(&*shop.public_pages.get(&visit.path, shop.cache_age_max * SELDOM, read).await?))
}

/// A date without a show gets an entry of its own.
fn describe_show(shop: &Shop, dates: &[Arc<ListedDate>]) -> Value {
    let performance = &dates[0].event.performance;
    let single = v1::Show {
        name: performance.name.clone(),
        title: performance.display_name.clone(),
        ..Default::default()
    };
    let show = dates[0].show.as_deref().unwrap_or(&single);
    json!({
        "name": show.name,
        "title": show.title,
        "url": format!("{}{}", shop.settings.url, dates[0].link_to_show()),
        "artist": show.artist,
        "genre": show.genre,
        "description": show.description,
        "poster_url": shop.find_public_poster(show),
        "running_minutes": show.running_time.map(|time| time.seconds / 60),
        "age_min": show.age_min,
        "dates": Vec::from_iter(dates.iter().map(|date| describe_date(&shop.settings.url, date))),
    })
}

fn describe_date(shop_url: &str, date: &ListedDate) -> Value {
    let (event, performance) = (&date.event, &date.event.performance);
    let write_amount = |minor: i64| format_amount(minor, &performance.currency_code);
    let describe_phase = |phase: &v1::SalePhase| {
        json!({
            "is_presale": phase.kind() == Kind::Presale,
            "open_time": event.write_time(phase.open_time),
            "close_time": event.write_time(phase.close_time),
        })
    };
    json!({
        "name": performance.name,
        "title": performance.display_name,
        "url": format!("{shop_url}{}", date.link_to_page()),
        "booking_url": format!("{shop_url}/{}", performance.name),
        "ballot_url": date.ballot.as_ref().map(|ballot| format!("{shop_url}/{}", ballot.name)),
        "start_time": event.write_time(performance.start_time),
        "venue": {"name": event.venue.display_name, "address": event.venue.address},
        "state": <&str>::from(date.state()),
        "is_presale": date.is_presale(),
        "currency": performance.currency_code,
        "lowest_price": date.lowest_price_minor().map(write_amount),
        "booking_fee": write_amount(performance.booking_fee_minor),
        "phases": Vec::from_iter(performance.phases.iter().map(describe_phase)),
        "release_time": event.write_time(date.find_next_release()),
        "tickets_per_buyer_max": performance.limits.and_then(|limits| limits.seats_per_buyer_max),
        "refunds": describe_refunds(event),
    })
}

/// None if buyers get no refunds.
fn describe_refunds(event: &Event) -> Option<Value> {
    let performance = &event.performance;
    let policy =
        Some(performance.refund_policy.clone().unwrap_or_default()).filter(|own| !own.buyers_forbidden)?;
    let write_amount = |minor: i64| format_amount(minor, &performance.currency_code);
    let describe_step = |step: &v1::RefundStep| {
        json!({
            "days_after_payment_max": step.days_after_payment_max,
            "hours_after_payment_max": step.hours_after_payment_max,
            "days_before_start_min": step.days_before_start_min,
            "fee_basis_points": step.fee_basis_points,
            "fee_per_seat": step.fee_per_seat_minor.map(write_amount),
            "booking_fee_returned": step.booking_fee_returned,
        })
    };
    let (basis_points, per_seat) = match policy.fee {
        Some(Fee::FeeBasisPoints(points)) => (Some(points), None),
        Some(Fee::FeePerSeatMinor(minor)) => (None, Some(write_amount(minor))),
        None => (None, None),
    };
    Some(json!({
        "close_time": event.write_time(policy.close_time.or(performance.start_time)),
        "fee_basis_points": basis_points,
        "fee_per_seat": per_seat,
        "steps": Vec::from_iter(policy.steps.iter().map(describe_step)),
    }))
}
