//! Finds seats by their `seat_guid`, or by the names of their zone, row and number.

use std::borrow::Cow;

use earlybird_engine::SeatIndex;
use earlybird_text::names::{Matching, comparison_key};

use crate::venue::Venue;

/// A seat must match every field that is not empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SeatFilter {
    /// An id, so it is always compared exactly.
    pub guid: String,
    pub zone: String,
    pub row: String,
    pub number: String,
    /// Zone, row and number in one text, such as `Stalls/A/3` or `Stalls, row A, seat 3`; for a standing place,
    /// `Floor/123` or `Floor, entry 123`. The only zone of a venue may be left out.
    pub label: String,
}

/// Converts a name to the form in which it is compared.
type ToKey = fn(&str) -> Cow<'_, str>;

/// The words of a label that are still to be matched. There can be two readings, because a row may itself be named "Row 1".
type Remainders<'label> = Vec<&'label [&'label str]>;

impl SeatFilter {
    /// The matching seats in the order of their index. Exact matches win, because a hall may have the rows "a" and "A".
    #[must_use]
    pub fn find_seats(&self, venue: &Venue) -> Vec<SeatIndex> {
        let mut seats = self.scan(venue, |name| Cow::Borrowed(name));
        let has_name = [&self.zone, &self.row, &self.number, &self.label].iter().any(|name| !name.is_empty());
        if seats.is_empty() && has_name {
            seats = self.scan(venue, to_name_key);
        }
        seats.sort();
        seats
    }

    /// Compares each zone once, then the rows of matching zones, then the seats of matching rows.
    fn scan(&self, venue: &Venue, to_key: ToKey) -> Vec<SeatIndex> {
        let layout = &venue.layout.0;
        let [zone, row, number, label] = [&self.zone, &self.row, &self.number, &self.label]
            .map(|typed| (!typed.is_empty()).then(|| to_key(typed)));
        let matches = |wanted: &Option<Cow<'_, str>>, name: &str| {
            wanted.as_ref().is_none_or(|key| *key == to_key(name))
        };
        let words: Vec<&str> = label.iter().flat_map(|label| split_words(label)).collect();
        let match_zone = |name: &str| {
            let mut remainders = strip_name(&[&words], "block", name, to_key);
            if layout.zones.len() == 1 {
                remainders.push(&words);
            }
            (matches(&zone, name) && (label.is_none() || !remainders.is_empty())).then_some(remainders)
        };
        let zones: Vec<_> = layout.zones.iter().map(|name| match_zone(name)).collect();

        let mut seats = Vec::new();
        for (layout_row, row_name) in layout.rows.iter().zip(&venue.row_labels) {
            let Some(Some(after_zone)) = zones.get(usize::from(layout_row.zone.0)) else { continue };
            let after_row = strip_name(after_zone, "row", row_name, to_key);
            if !matches(&row, row_name) || (label.is_some() && after_row.is_empty()) {
                continue;
            }
            let is_standing = layout.standing_areas.iter().any(|area| area.zone == layout_row.zone);
            let keyword = if is_standing { "entry" } else { "seat" };
            let ends_label = |number: &str| {
                strip_name(&after_row, keyword, number, to_key).iter().any(|rest| rest.is_empty())
            };
            seats.extend(layout_row.blocks.iter().flatten().filter(|seat| {
                venue.seat_labels.get(seat.as_usize()).is_some_and(|seat| {
                    (self.guid.is_empty() || *self.guid == *seat.guid)
                        && matches(&number, &seat.number)
                        && (label.is_none() || ends_label(&seat.number))
                })
            }));
        }
        seats
    }
}

/// Most seat numbers are their own key, which saves 200,000 allocations in the largest venue.
fn to_name_key(name: &str) -> Cow<'_, str> {
    if name.bytes().all(|byte| byte.is_ascii_digit()) {
        return Cow::Borrowed(name);
    }
    Cow::Owned(comparison_key(name, Matching::Name))
}

/// Names are split like labels, so a name may contain the separators.
fn split_words(text: &str) -> impl Iterator<Item = &str> {
    let is_separator = |character: char| character.is_whitespace() || matches!(character, '/' | ',' | ':');
    text.split(is_separator).filter(|word| !word.is_empty())
}

/// Removes `name` from the start of each remainder, with or without `keyword` before it. Drops the remainders that start otherwise.
fn strip_name<'label>(
    remainders: &[&'label [&'label str]],
    keyword: &str,
    name: &str,
    to_key: ToKey,
) -> Remainders<'label> {
    let key = to_key(name);
    let mut stripped = Vec::new();
    for &words in remainders {
        let after_keyword = words.split_first().filter(|(first, _)| first.eq_ignore_ascii_case(keyword));
        for start in [Some(words), after_keyword.map(|(_, rest)| rest)].into_iter().flatten() {
            stripped.extend(split_words(&key).try_fold(start, |words, expected| {
                words.split_first().filter(|(first, _)| **first == expected).map(|(_, rest)| rest)
            }));
        }
    }
    stripped
}
