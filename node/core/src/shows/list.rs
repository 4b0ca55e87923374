//! Lists shows by id, each with all its dates.

use earlybird_engine::Timestamp;
use earlybird_persistence::ShowId;

use super::index::{IndexedShow, ListedShow, ShowIndex};
use crate::catalog::ShowDate;

/// A page ends with the show that brings it to so many dates.
const PAGE_DATES_MAX: usize = 20_000;

/// Which shows to list. The default lists all that are published.
#[derive(Clone, Debug, Default)]
pub struct ShowFilter {
    /// How the ids of the shows begin.
    pub id_prefix: String,
    pub with_drafts: bool,
    /// Shows with a date from then on.
    pub from: Option<Timestamp>,
    /// Shows with such a date before that. A date without a start, and a show without dates, are later than any time.
    pub before: Option<Timestamp>,
}

#[derive(Debug)]
pub struct ShowPage {
    /// The dates of each are sorted by their start, and those without one are last.
    pub shows: Vec<ListedShow>,
    pub has_more: bool,
}

impl ShowFilter {
    fn list_dates<'s>(&self, indexed: &'s IndexedShow) -> impl Iterator<Item = &'s ShowDate> {
        let dates = indexed.dates.iter().map(|indexed| &indexed.date);
        dates.filter(|date| !date.sale.is_deleted && (self.with_drafts || !date.sale.is_draft))
    }

    fn includes(&self, indexed: &IndexedShow) -> bool {
        let is_in_period = |start: Option<Timestamp>| match start {
            Some(start) => {
                self.from.is_none_or(|from| from <= start) && self.before.is_none_or(|before| start < before)
            }
            None => self.before.is_none(),
        };
        let has_no_date = || indexed.dates.iter().all(|indexed| indexed.date.sale.is_deleted);
        indexed.show.id.as_str().starts_with(&self.id_prefix)
            && (self.list_dates(indexed).any(|date| is_in_period(date.sale.start_time))
                || (has_no_date() && is_in_period(None)))
    }
}

impl ShowIndex {
    /// Up to `limit` shows, those behind the given id.
    pub(super) fn list(&self, filter: &ShowFilter, after: Option<&ShowId>, limit: usize) -> ShowPage {
        let is_listed = |indexed: &&IndexedShow| Some(&indexed.show.id) > after && filter.includes(indexed);
        let mut found: Vec<&IndexedShow> = self.shows().filter(is_listed).collect();
        found.sort_unstable_by(|one, other| one.show.id.cmp(&other.show.id));
        let (mut shows, mut dates) = (Vec::new(), 0);
        for indexed in found.iter().take(limit) {
            let mut show = indexed.show.clone();
            show.spec.dates = filter.list_dates(indexed).cloned().collect();
            show.spec.dates.sort_by_key(|date| date.sale.start_time.unwrap_or(Timestamp(u64::MAX)));
            dates += show.spec.dates.len();
            shows.push(show);
            if dates >= PAGE_DATES_MAX {
                break;
            }
        }
        ShowPage { has_more: shows.len() < found.len(), shows }
    }
}
