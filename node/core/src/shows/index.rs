//! All shows in memory, with the latest that was told of the sales of their performances.

use std::collections::BTreeSet;

use earlybird_engine::Timestamp;
use earlybird_persistence::{ListedSaleRow, PerformanceId, ShowId, ShowRow};
use hashbrown::{HashMap, HashSet};

use super::text::{SearchText, fold};
use crate::catalog::{BodyError, ListedSale, ShowDate, ShowSpec};
use crate::runtime::time::from_store;

/// How much of a title counts where shows are in the order of their titles. It is a part of the token of a page.
const TITLE_CHARS_ORDERED: usize = 40;

pub(super) type VenueNames = HashMap<Box<str>, Box<str>>;

/// A show as lists have it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedShow {
    /// The `{show}` part of its name.
    pub id: ShowId,
    /// Grows with each change.
    pub revision: u64,
    pub created_at: Timestamp,
    /// With the latest that is known of its sales.
    pub spec: ShowSpec,
}

/// A show with its texts as they are searched.
#[derive(Debug)]
pub(super) struct IndexedShow {
    /// Without its dates.
    pub(super) show: ListedShow,
    pub(super) dates: Vec<IndexedDate>,
    /// Title, artist and genre.
    pub(super) text: SearchText,
    /// The beginning of the title.
    pub(super) title: String,
    pub(super) genre: String,
    pub(super) organiser: String,
}

#[derive(Debug)]
pub(super) struct IndexedDate {
    pub(super) date: ShowDate,
    /// The number of the venue's name in [`ShowIndex::places`].
    pub(super) place: usize,
}

#[derive(Debug, Default)]
pub(super) struct ShowIndex {
    shows: HashMap<ShowId, IndexedShow>,
    /// The performances of all shows, and which shows have them.
    performances: HashMap<PerformanceId, BTreeSet<ShowId>>,
    /// Of all performances, also of those without a show.
    sales: HashMap<PerformanceId, ListedSale>,
    /// The names of venues. A search looks at each once, and not at each date.
    places: Vec<SearchText>,
    place_numbers: HashMap<Box<str>, usize>,
    /// The present names of venues that were changed, by id. They replace the names that shows were stored with.
    venue_names: VenueNames,
    /// Whether the store was read once.
    is_read: bool,
}

impl ListedShow {
    /// The show that was stored as `row`.
    ///
    /// # Errors
    /// The body cannot be read.
    pub(super) fn from_row(row: ShowRow) -> Result<Self, BodyError> {
        let spec = ShowSpec::decode(&row.body)?;
        Ok(Self { id: row.id, revision: row.revision, created_at: from_store(row.created_at), spec })
    }
}

impl ShowIndex {
    /// Takes up shows and sales that have changed. One that cannot be read stays as it was.
    pub(super) fn apply_changes(&mut self, shows: Vec<ShowRow>, sales: Vec<ListedSaleRow>) {
        // Only shows with one of these sales are looked at: searches wait meanwhile.
        let mut outdated: HashSet<ShowId> = HashSet::new();
        for row in sales {
            match ListedSale::decode(&row.body) {
                Ok(sale) => {
                    outdated.extend(self.performances.get(&row.performance).into_iter().flatten().cloned());
                    self.sales.insert(row.performance, sale);
                }
                Err(error) => {
                    tracing::warn!(performance = %row.performance, %error, "cannot read what lists tell of a sale");
                }
            }
        }
        for row in shows {
            let id = row.id.clone();
            if row.body.is_empty() {
                self.remove_show(&id);
                continue;
            }
            match ListedShow::from_row(row) {
                Ok(mut show) => {
                    self.remove_show(&id);
                    for date in &show.spec.dates {
                        let performance = PerformanceId::from(&*date.performance);
                        self.performances.entry(performance).or_default().insert(id.clone());
                    }
                    self.update_show(&mut show);
                    let indexed = self.index_show(show);
                    self.shows.insert(id, indexed);
                }
                Err(error) => tracing::warn!(show = %id, %error, "cannot read a show"),
            }
        }
        for id in outdated {
            if let Some(indexed) = self.shows.get_mut(&id) {
                update_sales(indexed.dates.iter_mut().map(|indexed| &mut indexed.date), &self.sales);
            }
        }
        self.is_read = true;
    }

    fn remove_show(&mut self, id: &ShowId) {
        for IndexedDate { date, .. } in self.shows.remove(id).into_iter().flat_map(|show| show.dates) {
            if let Some(shows) = self.performances.get_mut(&*date.performance) {
                shows.remove(id);
            }
        }
    }

    /// Replaces the names of changed venues, in all dates and for the search by place.
    pub(super) fn rename_venues(&mut self, names: VenueNames) {
        self.venue_names = names;
        let mut shows = std::mem::take(&mut self.shows);
        for indexed in shows.values_mut().flat_map(|show| &mut show.dates) {
            if update_venue_name(&mut indexed.date, &self.venue_names) {
                indexed.place = self.number_place(&indexed.date.venue_name);
            }
        }
        self.shows = shows;
    }

    /// The latest sale of each performance of a show.
    pub(super) fn latest_sales(&self) -> HashMap<PerformanceId, ListedSale> {
        let mut sales: HashMap<PerformanceId, ListedSale> = HashMap::new();
        for IndexedDate { date, .. } in self.shows.values().flat_map(|show| &show.dates) {
            let known = sales.entry(PerformanceId::from(&*date.performance)).or_insert(date.sale);
            if date.sale.sequence > known.sequence {
                *known = date.sale;
            }
        }
        sales
    }

    /// Replaces sales of [`Self::latest_sales`], until a later journal entry is reported.
    pub(super) fn correct_sales(&mut self, sales: Vec<(PerformanceId, ListedSale)>) {
        self.sales.extend(sales);
        let dates = self.shows.values_mut().flat_map(|show| &mut show.dates);
        update_sales(dates.map(|indexed| &mut indexed.date), &self.sales);
    }

    fn index_show(&mut self, mut show: ListedShow) -> IndexedShow {
        let dates = std::mem::take(&mut show.spec.dates).into_iter();
        let dates = dates.map(|date| IndexedDate { place: self.number_place(&date.venue_name), date });
        let (dates, spec) = (dates.collect(), &show.spec);
        IndexedShow {
            dates,
            text: SearchText::new(&[&spec.title, &spec.artist, &spec.genre]),
            title: fold(&spec.title).chars().take(TITLE_CHARS_ORDERED).collect(),
            genre: fold(&spec.genre),
            organiser: fold(&spec.organiser),
            show,
        }
    }

    /// The number of a venue's name, which may be a new one.
    fn number_place(&mut self, name: &str) -> usize {
        if let Some(number) = self.place_numbers.get(name) {
            return *number;
        }
        let number = self.places.len();
        self.places.push(SearchText::new(&[name]));
        self.place_numbers.insert(name.into(), number);
        number
    }

    /// Puts the latest that is known of its sales and venues into a show that was read from the store.
    pub(super) fn update_show(&self, show: &mut ListedShow) {
        update_sales(show.spec.dates.iter_mut(), &self.sales);
        for date in &mut show.spec.dates {
            update_venue_name(date, &self.venue_names);
        }
    }

    pub(super) fn is_read(&self) -> bool {
        self.is_read
    }

    pub(super) fn shows(&self) -> impl Iterator<Item = &IndexedShow> {
        self.shows.values()
    }

    pub(super) fn places(&self) -> &[SearchText] {
        &self.places
    }

    /// The stored summary of a performance.
    pub(super) fn find_sale(&self, id: &PerformanceId) -> Option<ListedSale> {
        self.sales.get(id).copied()
    }

    /// The shows that have a performance, by id and without their dates.
    pub(super) fn list_shows_of(&self, id: &str) -> impl Iterator<Item = &ListedShow> {
        let named = self.performances.get(id).into_iter().flatten();
        named.filter_map(|show| self.shows.get(show)).map(|indexed| &indexed.show)
    }
}

/// Returns whether the name has changed.
fn update_venue_name(date: &mut ShowDate, names: &VenueNames) -> bool {
    let Some(name) = names.get(&date.venue).filter(|name| **name != date.venue_name) else { return false };
    date.venue_name.clone_from(name);
    true
}

fn update_sales<'d>(
    dates: impl Iterator<Item = &'d mut ShowDate>,
    sales: &HashMap<PerformanceId, ListedSale>,
) {
    for date in dates {
        if let Some(sale) = sales.get(&*date.performance)
            && sale.sequence >= date.sale.sequence
        {
            date.sale = *sale;
        }
    }
}
