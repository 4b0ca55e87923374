//! The public pages beside the list: a show, a date, the terms and the privacy notice.

use std::collections::BTreeSet;
use std::sync::Arc;

use earlybird_proto::names::of_performance;
use earlybird_proto::v1;
use jiff::civil::Date;
use minijinja::{Value, context};

use super::dates::{describe_date, describe_run};
use super::notice::{Notice, list_prices};
use super::structured_data::{describe_event, write_script};
use crate::answer::Answer;
use crate::catalogue::{SELDOM, id_of, list_coming_phases};
use crate::documents::{find_document, render_document, render_plain_text};
use crate::node::{Outcome, ShopError};
use crate::programme::ListedDate;
use crate::values::show;
use crate::visit::Visit;

/// The page of a show with more dates lists one month at a time.
const DATES_AT_ONCE_MAX: usize = 31;

pub(crate) async fn show_event(visit: &Visit) -> Outcome<Answer> {
    visit.share(Box::pin(write_event_page(visit))).await
}

pub(crate) async fn show_show(visit: &Visit) -> Outcome<Answer> {
    let month = format!("{}-01", visit.form.text("month")).parse::<Date>().ok();
    let variant = month.map(|month| month.to_string()).unwrap_or_default();
    visit.share_variant(&variant, Box::pin(write_show_page(visit, month))).await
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
    let date = read_date(visit, &of_performance(id_of(&visit.path))).await?;
    let described = describe_date(visit, &date);
    let values = context! {
        has_waitlist => described.get_attr("has_waitlist").ok(),
        date => described,
        notice => Notice::of_dates(std::slice::from_ref(&date)).map(|notice| notice.describe()),
        prices => list_prices(&date.event),
        structured_data => write_script(&describe_event(&visit.shop, &date)),
        ..describe_show(visit, Some(&date.event.performance.name), date.show.as_deref())
    };
    visit.render("event.html", values)
}

/// A crowd on one date's page costs the node that date, and only seldom the whole programme.
async fn read_date(visit: &Visit, name: &str) -> Outcome<Arc<ListedDate>> {
    let shop = &visit.shop;
    let event = shop.catalogue.read_event(name).await?;
    let mut programme = shop.read_programme(shop.cache_age_max * SELDOM).await?;
    if programme.find_date(name).is_none() && !list_coming_phases(&event.performance).is_empty() {
        programme = shop.read_programme(shop.cache_age_max).await?;
    }
    let (of_show, ballot, summary) = match programme.find_date(name) {
        Some(listed) => (listed.show.clone(), listed.ballot.clone(), listed.summary),
        None => (shop.catalogue.find_show_of(&event.performance).await?, None, None),
    };
    Ok(Arc::new(ListedDate::new(event, of_show, ballot, summary)))
}

async fn write_show_page(visit: &Visit, wanted_month: Option<Date>) -> Outcome<Answer> {
    let (shop, name) = (&visit.shop, &visit.path[1..]);
    let programme = shop.read_programme(shop.cache_age_max).await?;
    let is_own = |date: &&Arc<ListedDate>| date.event.performance.shows.iter().any(|show| show == name);
    let dates = Vec::from_iter(programme.dates.iter().filter(is_own).cloned());
    let of_show = match programme.shows.get(name).filter(|_| !dates.is_empty()) {
        Some(listed) => Arc::clone(listed),
        None => shop.catalogue.find_show(name).await?.ok_or_else(ShopError::not_found)?,
    };
    let month_of = |date: &Arc<ListedDate>| date.start.map(|start| start.date().first_of_month());
    let months =
        BTreeSet::from_iter(dates.iter().filter_map(month_of).filter(|_| dates.len() > DATES_AT_ONCE_MAX));
    let month = wanted_month.filter(|wanted| months.contains(wanted)).or(months.first().copied());
    let shown =
        Vec::from_iter(dates.iter().filter(|date| month.zip(month_of(date)).is_none_or(|(a, b)| a == b)));
    let notice = Notice::of_dates(&dates);
    let differs = |date: &ListedDate| notice.as_ref().is_some_and(|notice| notice.differs_from(date));
    let describe_month = |first: Date| {
        let key = first.strftime("%Y-%m").to_string();
        context! { key, year => first.year(), month => first.month(), is_shown => month == Some(first) }
    };
    let describe_row =
        |date: &&Arc<ListedDate>| context! { differs => differs(date), ..describe_date(visit, date) };
    let open = Vec::from_iter(dates.iter().filter(|date| date.find_phase().is_some()).cloned());
    let values = context! {
        run => describe_run(visit, &open),
        dates => Vec::from_iter(shown.iter().map(describe_row)),
        months => Vec::from_iter(months.iter().copied().map(describe_month)),
        notice => notice.as_ref().map(Notice::describe),
        differing_count => dates.iter().filter(|date| differs(date)).count(),
        structured_data => write_script(&shown.iter().map(|date| describe_event(shop, date)).collect()),
        ..describe_show(visit, None, Some(&of_show))
    };
    visit.render("show.html", values)
}

/// The description is the venue's file for the performance, or else that for its show, or else the show's own text.
fn describe_show(visit: &Visit, performance: Option<&str>, of_show: Option<&v1::Show>) -> Value {
    let mut names = performance.into_iter().chain(of_show.map(|show| show.name.as_str()));
    let (folder, language) = (visit.shop.settings.files_dir.as_deref(), &visit.language.tag);
    let file = names.find_map(|name| find_document(folder, &format!("events/{}", id_of(name)), language));
    let stored = of_show.map(|show| &show.description).filter(|text| !text.is_empty());
    let description = file
        .and_then(|file| render_document(&file).inspect_err(|error| tracing::error!("{error}")).ok())
        .or_else(|| stored.map(|text| render_plain_text(text)));
    context! {
        show => of_show.map(|of_show| show("Show", of_show)),
        poster => of_show.map(|of_show| visit.shop.find_poster(of_show)).unwrap_or_default(),
        preview_picture => of_show.and_then(|of_show| visit.shop.find_public_poster(of_show)),
        url => format!("{}{}", visit.shop.settings.url, visit.path),
        description,
    }
}
