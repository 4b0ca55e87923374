//! The list of events, with its search.

use std::collections::HashMap;
use std::sync::Arc;

use earlybird_proto::v1;
use earlybird_templates::to_zoned_datetime;
use earlybird_text::names::{Matching, comparison_key};
use futures::future::join_all;
use minijinja::{Value, context};

use super::date_picker::arrange_months;
use super::event::{describe_sale, find_description};
use crate::answer::Answer;
use crate::catalogue::{Event, id_of, list_coming_phases};
use crate::node::Outcome;
use crate::values::{show, to_ms};
use crate::visit::Visit;

/// To count its seats, a node loads a performance, so only those that come next are counted.
const COUNTED_MAX: usize = 50;
/// A show with more dates lists them in a calendar.
const DATE_ROWS_MAX: usize = 5;

struct ListedDate {
    event: Event,
    show: Option<Arc<v1::Show>>,
}

pub(crate) async fn show_events(visit: &Visit) -> Outcome<Answer> {
    match (visit.form.text("q"), visit.form.text("date")) {
        ("", "") => visit.share(write_list(visit, "", "")).await,
        (search, day) => write_list(visit, search, day).await,
    }
}

/// The next date comes first, and those without a time last. The dates of a show stand together, where the first one is.
async fn write_list(visit: &Visit, search: &str, day: &str) -> Outcome<Answer> {
    let catalogue = &visit.shop.catalogue;
    let (performances, shows, ballots) =
        tokio::join!(catalogue.list_performances(), catalogue.list_shows(), catalogue.list_ballots(false));
    // The first show of a performance counts.
    let shows: HashMap<&str, &Arc<v1::Show>> = shows
        .iter()
        .rev()
        .flat_map(|show| show.dates.iter().map(move |date| (&*date.performance, show)))
        .collect();
    let mut dates = Vec::new();
    for performance in performances?.iter().filter(|performance| !list_coming_phases(performance).is_empty())
    {
        match catalogue.add_venue(Arc::clone(performance)).await {
            Ok(event) => {
                dates.push(ListedDate { event, show: shows.get(&*performance.name).copied().cloned() })
            }
            // One venue that cannot be read must not hide the other events.
            Err(error) => tracing::warn!("{} is not listed: {error}", performance.name),
        }
    }
    let words = Vec::from_iter(search.split_whitespace().map(|word| comparison_key(word, Matching::Search)));
    dates.retain(|date| date.matches(&words, day));
    dates.sort_by_key(|date| to_ms(date.event.performance.start_time).unwrap_or(u64::MAX));
    let mut groups: Vec<Vec<(&ListedDate, bool)>> = Vec::new();
    for (index, date) in dates.iter().enumerate() {
        let is_same_show = |group: &&mut Vec<(&ListedDate, bool)>| {
            date.show.iter().zip(&group[0].0.show).any(|(own, first)| Arc::ptr_eq(own, first))
        };
        match groups.iter_mut().find(is_same_show) {
            Some(group) => group.push((date, index < COUNTED_MAX)),
            None => groups.push(vec![(date, index < COUNTED_MAX)]),
        }
    }
    // Different searches share their rows. The whole list is cached as a page, and must not age twice.
    let read_row = async |group: &Vec<(&ListedDate, bool)>| {
        let write = write_row(visit, group, &ballots);
        if search.is_empty() && day.is_empty() {
            return write.await;
        }
        let mut key = visit.language.tag.clone();
        for (date, is_counted) in group {
            key.extend([if *is_counted { "+" } else { " " }, &date.event.performance.name]);
        }
        Ok(Value::clone(&*visit.shop.search_rows.get(&key, visit.shop.cache_age_max, write).await?))
    };
    let mut reads = Vec::new();
    for group in &groups {
        reads.push(read_row(group));
    }
    let rows = join_all(reads).await.into_iter().collect::<Outcome<Vec<Value>>>()?;
    visit.render("events.html", context! { rows, search, day })
}

/// The values of a row, with its `html`. Each date comes with whether its free seats are counted.
async fn write_row(visit: &Visit, dates: &[(&ListedDate, bool)], ballots: &[v1::Ballot]) -> Outcome<Value> {
    let mut reads = Vec::new();
    for (date, _) in dates.iter().filter(|(_, is_counted)| *is_counted) {
        reads.push(visit.shop.catalogue.read_seat_map(&date.event.performance.name));
    }
    let mut seat_maps = join_all(reads).await.into_iter();
    let described = Vec::from_iter(dates.iter().map(|(date, _)| {
        (*date, date.describe(visit, seat_maps.next().and_then(Result::ok).as_deref(), ballots))
    }));
    let row = describe_row(visit, &described);
    let part = visit.render("event-row.html", context! { row => row.clone() })?;
    Ok(context! { html => Value::from_safe_string(String::from_utf8_lossy(part.body()).into_owned()), ..row })
}

fn describe_row(visit: &Visit, dates: &[(&ListedDate, Value)]) -> Value {
    let start_of = |date: &ListedDate| {
        Some(to_zoned_datetime(to_ms(date.event.performance.start_time)?, &date.event.time_zone))
    };
    let dated: Vec<_> =
        dates.iter().filter_map(|(date, value)| Some((start_of(date)?, value.clone()))).collect();
    let has_calendar = dated.len() > DATE_ROWS_MAX;
    let listed =
        dates.iter().filter(|(date, _)| !has_calendar || date.event.performance.start_time.is_none());
    let of_show = dates[0].0.show.as_deref();
    let lowest = |(_, value): &&(&ListedDate, Value)| {
        value.get_attr("lowest_minor").ok().and_then(|price| price.as_i64()).unwrap_or(i64::MAX)
    };
    context! {
        show => of_show.map(|of_show| show("Show", of_show)),
        poster => of_show.map(|of_show| visit.shop.find_poster(of_show)),
        venues => dates.iter().map(|(date, _)| date.event.venue.display_name.clone()).collect::<Vec<_>>(),
        cheapest => dates.iter().min_by_key(lowest).map(|(_, value)| value.clone()),
        months => if has_calendar { arrange_months(&visit.language, &dated) } else { Vec::new() },
        dates => listed.map(|(_, value)| value.clone()).collect::<Vec<_>>(),
    }
}

impl ListedDate {
    /// `SearchShows` would miss performances that belong to no show.
    fn matches(&self, words: &[String], day: &str) -> bool {
        let Event { performance, venue, time_zone, .. } = &self.event;
        let of_show = self.show.iter().flat_map(|show| [&show.title, &show.artist, &show.genre]);
        let texts: Vec<&str> = [&performance.display_name, &venue.display_name]
            .into_iter()
            .chain(of_show)
            .map(String::as_str)
            .collect();
        let text = comparison_key(&texts.join(" "), Matching::Search);
        (day.is_empty()
            || to_ms(performance.start_time)
                .is_some_and(|start| to_zoned_datetime(start, time_zone).date().to_string() == day))
            && words.iter().all(|word| text.contains(word))
    }

    fn describe(&self, visit: &Visit, seat_map: Option<&v1::SeatMap>, ballots: &[v1::Ballot]) -> Value {
        let name = &self.event.performance.name;
        let ballot = super::ballots::find_ballot(ballots, name);
        let has_page = ballot.is_some()
            || self.show.as_ref().is_some_and(|show| !show.description.is_empty())
            || super::entrance::requires_sign_in(visit, &self.event.performance)
            || find_description(visit, name, self.show.as_deref()).is_some();
        let link = if has_page { format!("/events/{}", id_of(name)) } else { format!("/{name}") };
        context! { link, ballot, ..describe_sale(&self.event, seat_map) }
    }
}
