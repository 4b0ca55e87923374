//! The list of events, with its search.

use std::sync::Arc;

use earlybird_text::names::{Matching, comparison_key};
use minijinja::{Value, context};

use super::date_picker::arrange_months;
use super::dates::{describe_date, describe_run};
use crate::answer::Answer;
use crate::node::Outcome;
use crate::programme::{ListedDate, group_by_show};
use crate::values::show;
use crate::visit::Visit;

/// A row with more dates lists them in a calendar.
const DATE_ROWS_MAX: usize = 5;
/// The rest of a search is ignored. The node has the same limits.
const SEARCH_CHARS_MAX: usize = 200;
const SEARCH_WORDS_MAX: usize = 10;

pub(crate) async fn show_events(visit: &Visit) -> Outcome<Answer> {
    match (visit.form.text("q"), visit.form.text("date")) {
        ("", "") => visit.share(write_list(visit, "", "")).await,
        (search, day) => {
            write_list(visit, &search.chars().take(SEARCH_CHARS_MAX).collect::<String>(), day).await
        }
    }
}

/// The shop searches by itself, because `SearchShows` would miss performances that belong to no show.
async fn write_list(visit: &Visit, search: &str, day: &str) -> Outcome<Answer> {
    let shop = &visit.shop;
    let programme = shop.read_programme(shop.cache_age_max).await?;
    let words = search.split_whitespace().take(SEARCH_WORDS_MAX);
    let words = Vec::from_iter(words.map(|word| comparison_key(word, Matching::Search)));
    let is_wanted = |date: &&Arc<ListedDate>| {
        (day.is_empty() || date.start.is_some_and(|start| start.date().to_string() == day))
            && date.has_words(&words)
            && date.find_phase().is_some()
    };
    let groups = group_by_show(programme.dates.iter().filter(is_wanted));
    // A row shows its dates if it has the page to itself, or if the buyer has asked for a day.
    let shows_dates = groups.len() == 1 || !day.is_empty();
    let mut rows = Vec::new();
    for dates in &groups {
        // Different searches share their rows. The whole list is cached as a page, and must not age twice.
        if search.is_empty() && day.is_empty() {
            rows.push(write_row(visit, dates, shows_dates)?);
            continue;
        }
        let mut key = format!("{} {shows_dates}", visit.language.tag);
        key.extend(dates.iter().flat_map(|date| [" ", &date.event.performance.name]));
        let write = async { write_row(visit, dates, shows_dates) };
        rows.push(Value::clone(&*shop.search_rows.get(&key, shop.cache_age_max, write).await?));
    }
    visit.render("events.html", context! { rows, search, day })
}

/// The values of a row, with its `html`. A row is a show, or a date without one.
fn write_row(visit: &Visit, dates: &[Arc<ListedDate>], shows_dates: bool) -> Outcome<Value> {
    let dated =
        Vec::from_iter(dates.iter().filter_map(|date| Some((date.start?, describe_date(visit, date)))));
    let has_calendar = dated.len() > DATE_ROWS_MAX;
    let listed = dates.iter().filter(|date| !has_calendar || date.start.is_none());
    let of_show = dates[0].show.as_deref();
    let row = context! {
        show => of_show.map(|of_show| show("Show", of_show)),
        poster => of_show.map(|of_show| visit.shop.find_poster(of_show)),
        page => dates[0].link_to_show(),
        months => if has_calendar { arrange_months(&visit.language, &dated) } else { Vec::new() },
        dates => Vec::from_iter(listed.map(|date| describe_date(visit, date))),
        shows_dates,
        ..describe_run(visit, dates).unwrap_or_default()
    };
    let part = visit.render("event-row.html", context! { row => row.clone() })?;
    Ok(context! { html => Value::from_safe_string(String::from_utf8_lossy(part.body()).into_owned()), ..row })
}
