//! Looks at all shows, one after the other. Ten thousand of them take some milliseconds, and each condition is a line.

use earlybird_engine::Timestamp;

use super::index::{IndexedDate, IndexedShow, ListedShow, ShowIndex};
use super::text::{SearchText, fold, read_words};
use crate::catalog::{ListedSale, ShowDate};

/// The most dates of a show that a search returns.
pub const DATES_FOUND_MAX: usize = 100;

/// What to search for. Empty texts are any. The default finds every show with a date to come, and those that have none yet.
#[derive(Clone, Debug, Default)]
pub struct ShowQuery {
    /// Words in the title, the artist or the genre.
    pub text: String,
    /// Words in the name of the venue.
    pub place: String,
    pub genre: String,
    pub organiser: String,
    /// How the ids of the shows begin.
    pub id_prefix: String,
    pub with_drafts: bool,
    pub now: Timestamp,
    /// Dates from then on; from `now` on if there is none.
    pub from: Option<Timestamp>,
    /// Dates before that.
    pub before: Option<Timestamp>,
    pub prices: Option<PriceRange>,
    pub order: ShowOrder,
}

/// Dates that have a seat for `min_minor` or more, and one for `max_minor` or less.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PriceRange {
    pub currency: Box<str>,
    pub min_minor: i64,
    pub max_minor: i64,
}

/// Which shows come first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ShowOrder {
    /// Those whose first date is the soonest, among the dates that were found.
    #[default]
    StartTime,
    Title,
    /// Those that have the cheapest seat at a date that was found.
    Price,
    /// Those that were created last.
    Newest,
}

/// Where a show is in a list: by the order that was asked for, then by its name.
#[derive(Clone, Debug, PartialEq, Eq, derive_more::Display)]
#[display("{number}/{id}/{text}")]
pub struct ShowPlace {
    number: u64,
    text: Box<str>,
    id: Box<str>,
}

#[derive(Clone, Debug)]
pub struct FoundShow {
    pub place: ShowPlace,
    /// With the dates that were found, the earliest first, [`DATES_FOUND_MAX`] at most.
    pub show: ListedShow,
}

impl ShowPlace {
    /// Reads what was written of a place.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let (number, rest) = text.split_once('/')?;
        let (id, text) = rest.split_once('/')?;
        Some(Self { number: number.parse().ok()?, text: text.into(), id: id.into() })
    }
}

/// A query with its texts as they are compared.
struct Search<'q> {
    query: &'q ShowQuery,
    words: Vec<String>,
    /// Whether each place of the index is one that is asked for; none if any is.
    places: Option<Vec<bool>>,
    genre: String,
    organiser: String,
}

/// The best that the dates of a show have.
struct BestDate {
    starts_at: u64,
    price_minor: u64,
}

impl<'q> Search<'q> {
    fn new(query: &'q ShowQuery, places: &[SearchText]) -> Self {
        let wanted = read_words(&query.place);
        let compare_places = || places.iter().map(|place| place.has_all(&wanted)).collect();
        Self {
            query,
            words: read_words(&query.text),
            places: (!wanted.is_empty()).then(compare_places),
            genre: fold(&query.genre),
            organiser: fold(&query.organiser),
        }
    }

    /// The best of the dates that are found; none if the show is not.
    fn find_show(&self, indexed: &IndexedShow) -> Option<BestDate> {
        let is_wanted = |wanted: &str, is: &str| wanted.is_empty() || wanted == is;
        if !indexed.show.id.as_str().starts_with(&*self.query.id_prefix)
            || !is_wanted(&self.genre, &indexed.genre)
            || !is_wanted(&self.organiser, &indexed.organiser)
            || !indexed.text.has_all(&self.words)
        {
            return None;
        }
        let best = BestDate { starts_at: u64::MAX, price_minor: u64::MAX };
        if indexed.dates.is_empty() && !self.asks_for_dates() {
            return Some(best);
        }
        let mut dates = self.find_dates(indexed).peekable();
        dates.peek()?;
        Some(dates.fold(best, |best, date| BestDate {
            starts_at: best.starts_at.min(start_ms(date)),
            price_minor: best.price_minor.min(date.sale.price_min_minor.unsigned_abs()),
        }))
    }

    fn find_dates<'s>(&self, indexed: &'s IndexedShow) -> impl Iterator<Item = &'s ShowDate> {
        let found = indexed.dates.iter().filter(|IndexedDate { date, place }| {
            self.finds_sale(&date.currency, &date.sale)
                && self.places.as_ref().is_none_or(|wanted| wanted[*place])
        });
        found.map(|indexed| &indexed.date)
    }

    fn finds_sale(&self, currency: &str, sale: &ListedSale) -> bool {
        let ShowQuery { now, from, before, prices, .. } = self.query;
        let is_in_time = match sale.start_time {
            Some(time) => time >= from.unwrap_or(*now) && before.is_none_or(|before| time < before),
            None => !self.has_period(),
        };
        let has_price = prices.as_ref().is_none_or(|range| {
            *range.currency == *currency
                && sale.price_max_minor >= range.min_minor
                && sale.price_min_minor <= range.max_minor
        });
        is_in_time
            && has_price
            && !sale.is_cancelled
            && !sale.is_deleted
            && (self.query.with_drafts || !sale.is_draft)
    }

    /// Whether it asks for something that only a date has.
    fn asks_for_dates(&self) -> bool {
        self.has_period() || self.places.is_some() || self.query.prices.is_some()
    }

    fn has_period(&self) -> bool {
        self.query.from.is_some() || self.query.before.is_some()
    }

    /// The show with the dates that are found.
    fn take_show(&self, indexed: &IndexedShow) -> ListedShow {
        let mut dates: Vec<&ShowDate> = self.find_dates(indexed).collect();
        dates.sort_by_key(|date| start_ms(date));
        let mut show = indexed.show.clone();
        show.spec.dates = dates.into_iter().take(DATES_FOUND_MAX).cloned().collect();
        show
    }
}

/// When a performance starts, those without a time last.
fn start_ms(date: &ShowDate) -> u64 {
    date.sale.start_time.map_or(u64::MAX, |time| time.0)
}

impl ShowIndex {
    /// Up to `limit` shows, those behind the given place.
    pub(super) fn search(
        &self,
        query: &ShowQuery,
        after: Option<&ShowPlace>,
        limit: usize,
    ) -> Vec<FoundShow> {
        let search = Search::new(query, self.places());
        let after = after.map(|place| (place.number, &*place.text, &*place.id));
        let mut found: Vec<((u64, &str, &str), &IndexedShow)> = Vec::new();
        for indexed in self.shows() {
            let Some(best) = search.find_show(indexed) else { continue };
            let (number, text) = match query.order {
                ShowOrder::StartTime => (best.starts_at, ""),
                ShowOrder::Title => (0, indexed.title.as_str()),
                ShowOrder::Price => (best.price_minor, ""),
                ShowOrder::Newest => (u64::MAX - indexed.show.created_at.0, ""),
            };
            let place = (number, text, indexed.show.id.as_str());
            if after.is_none_or(|after| place > after) {
                found.push((place, indexed));
            }
        }
        // Only the page is put in order: to compare ten thousand names with one another takes longer than to find them.
        if found.len() > limit {
            found.select_nth_unstable_by_key(limit, |(place, _)| *place);
            found.truncate(limit);
        }
        found.sort_unstable_by_key(|(place, _)| *place);
        let page = found.into_iter().map(|((number, text, id), indexed)| FoundShow {
            place: ShowPlace { number, text: text.into(), id: id.into() },
            show: search.take_show(indexed),
        });
        page.collect()
    }
}

#[cfg(test)]
#[path = "search_tests.rs"]
mod tests;
