//! The programme: all published dates that are not over, each with its show, its ballot and the state of its sale.

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};

use earlybird_proto::names::organiser_of;
use earlybird_proto::v1::{self, sale_phase::Kind};
use earlybird_templates::to_zoned_datetime;
use earlybird_text::names::{Matching, comparison_key};
use jiff::civil::DateTime;
use prost_types::Timestamp;

use crate::catalogue::{Catalogue, Event, id_of, list_coming_phases};
use crate::node::Outcome;
use crate::values::{has_come, to_ms};

/// The seats that are left are named from this number down, or from a tenth of the house.
const FEW_SEATS: u32 = 10;

pub(crate) struct Programme {
    /// By their start. Those without one are last.
    pub(crate) dates: Vec<Arc<ListedDate>>,
    pub(crate) shows: HashMap<String, Arc<v1::Show>>,
}

#[derive(Debug)]
pub(crate) struct ListedDate {
    pub(crate) event: Event,
    /// The first show that has the date.
    pub(crate) show: Option<Arc<v1::Show>>,
    /// The first running ballot that sells its seats.
    pub(crate) ballot: Option<Arc<v1::Ballot>>,
    /// None for a date that is over.
    pub(crate) summary: Option<v1::SaleSummary>,
    /// By the clocks of the venue.
    pub(crate) start: Option<DateTime>,
    search_text: OnceLock<String>,
}

/// The feed publishes these names, as in `few_left`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub(crate) enum SaleState {
    Coming,
    OnSale,
    FewLeft,
    SoldOut,
    Paused,
    Cancelled,
    Closed,
}

impl Programme {
    pub(crate) async fn read(catalogue: &Catalogue) -> Outcome<Self> {
        let (mut performances, shows, ballots) = tokio::try_join!(
            catalogue.list_performances(),
            catalogue.list_shows(),
            catalogue.list_ballots()
        )?;
        performances.sort_by_key(|performance| to_ms(performance.start_time).unwrap_or(u64::MAX));
        let mut shows = HashMap::from_iter(shows.into_iter().map(|show| (show.name.clone(), Arc::new(show))));
        let mut ballots_by_date = HashMap::new();
        for ballot in ballots.iter().rev() {
            let shared = Arc::new(ballot.clone());
            ballots_by_date.extend(ballot.performances.iter().map(|date| (date, Arc::clone(&shared))));
        }
        let mut dates = Vec::new();
        for event in add_venues(catalogue, performances).await? {
            let performance = &event.performance;
            let show = match performance.shows.first().and_then(|name| shows.get(name)) {
                Some(show) => Some(Arc::clone(show)),
                // The list lacks a show whose last date has started, but is still on sale.
                None => catalogue.find_show_of(performance).await?.inspect(|show| {
                    shows.insert(show.name.clone(), Arc::clone(show));
                }),
            };
            let (ballot, summary) = (ballots_by_date.get(&performance.name).cloned(), performance.summary);
            dates.push(Arc::new(ListedDate::new(event, show, ballot, summary)));
        }
        Ok(Self { dates, shows })
    }

    pub(crate) fn find_date(&self, performance: &str) -> Option<&Arc<ListedDate>> {
        self.dates.iter().find(|date| date.event.performance.name == performance)
    }
}

/// Reads each venue once for each organiser, whose time zone it may borrow.
async fn add_venues(catalogue: &Catalogue, performances: Vec<v1::Performance>) -> Outcome<Vec<Event>> {
    let (mut first_events, mut events) = (HashMap::<_, Option<Event>>::new(), Vec::new());
    for performance in performances.into_iter().map(Arc::new) {
        let key = (performance.venue.clone(), organiser_of(id_of(&performance.name)).map(str::to_owned));
        if !first_events.contains_key(&key) {
            let first = match catalogue.add_venue(Arc::clone(&performance)).await {
                Err(error) if error.is_unanswered() => return Err(error),
                // A venue that the node refuses to show must not hide the other events.
                read => read.inspect_err(|error| tracing::warn!("{} is not listed: {error}", key.0)).ok(),
            };
            first_events.insert(key.clone(), first);
        }
        events.extend(first_events[&key].clone().map(|first| Event { performance, ..first }));
    }
    Ok(events)
}

/// Puts the dates of a show together, where its first one is. A date without a show stands alone.
pub(crate) fn group_by_show<'d>(
    dates: impl Iterator<Item = &'d Arc<ListedDate>>,
) -> Vec<Vec<Arc<ListedDate>>> {
    let (mut positions, mut groups) = (HashMap::new(), Vec::<Vec<_>>::new());
    for date in dates {
        let name = date.show.as_ref().map_or(&date.event.performance.name, |show| &show.name);
        let position = *positions.entry(name).or_insert_with(|| {
            groups.push(Vec::new());
            groups.len() - 1
        });
        groups[position].push(Arc::clone(date));
    }
    groups
}

impl ListedDate {
    pub(crate) fn new(
        event: Event,
        show: Option<Arc<v1::Show>>,
        ballot: Option<Arc<v1::Ballot>>,
        summary: Option<v1::SaleSummary>,
    ) -> Self {
        let start =
            to_ms(event.performance.start_time).map(|ms| to_zoned_datetime(ms, &event.time_zone).datetime());
        Self { event, show, ballot, summary, start, search_text: OnceLock::new() }
    }

    /// The path of the date's own page.
    pub(crate) fn link_to_page(&self) -> String {
        format!("/events/{}", id_of(&self.event.performance.name))
    }

    /// The path of its show's page, or else of its own.
    pub(crate) fn link_to_show(&self) -> String {
        self.show.as_ref().map_or_else(|| self.link_to_page(), |show| format!("/{}", show.name))
    }

    /// The phase that is open, or else the next one.
    pub(crate) fn find_phase(&self) -> Option<&v1::SalePhase> {
        list_coming_phases(&self.event.performance).first().copied()
    }

    pub(crate) fn is_presale(&self) -> bool {
        self.find_phase().is_some_and(|phase| phase.kind() == Kind::Presale)
    }

    pub(crate) fn free_seats(&self) -> Option<u32> {
        self.summary.map(|summary| summary.free_seats)
    }

    pub(crate) fn is_scarce(&self) -> bool {
        self.free_seats().is_some_and(|free| free <= FEW_SEATS.max(self.event.performance.capacity / 10))
    }

    /// The lowest price that anybody can buy, with its booking fee.
    pub(crate) fn lowest_price_minor(&self) -> Option<i64> {
        Some(self.summary?.price_min_minor.saturating_add(self.event.performance.booking_fee_minor))
    }

    /// The next time at which allotted seats go to the public.
    pub(crate) fn find_next_release(&self) -> Option<Timestamp> {
        let times = self.event.performance.allotments.iter().filter_map(|allotment| allotment.release_time);
        times.filter(|time| !has_come(Some(*time))).min_by_key(|time| to_ms(Some(*time)))
    }

    pub(crate) fn state(&self) -> SaleState {
        let performance = &self.event.performance;
        match self.find_phase() {
            _ if performance.cancellation.is_some() => SaleState::Cancelled,
            None => SaleState::Closed,
            Some(_) if performance.pause.is_some() => SaleState::Paused,
            Some(phase) if !has_come(phase.open_time) => SaleState::Coming,
            // The seats of a running ballot are not sold yet.
            Some(_) if self.free_seats() == Some(0) && self.ballot.is_some() => SaleState::Coming,
            Some(_) if self.free_seats() == Some(0) => SaleState::SoldOut,
            Some(_) if self.is_scarce() => SaleState::FewLeft,
            Some(_) => SaleState::OnSale,
        }
    }

    /// Whether each word, a comparison key, is in the names of the date, its venue or its show.
    pub(crate) fn has_words(&self, words: &[String]) -> bool {
        let write_text = || {
            let of_show = self.show.iter().flat_map(|show| [&show.title, &show.artist, &show.genre]);
            let own = [&self.event.performance.display_name, &self.event.venue.display_name];
            let texts = Vec::from_iter(own.into_iter().chain(of_show).map(String::as_str));
            comparison_key(&texts.join(" "), Matching::Search)
        };
        words.iter().all(|word| self.search_text.get_or_init(write_text).contains(word))
    }
}
