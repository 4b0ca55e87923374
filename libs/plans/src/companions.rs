//! Finds the companion seats of a new venue, and ties each to a wheelchair place.
//!
//! The ties are stored with the venue. A venue that was imported without them never gains any, so its sales keep their rules.

use std::sync::Arc;

use earlybird_engine::SeatIndex;
use earlybird_text::names::{Matching, comparison_key};

use crate::geometry::distance;
use crate::venue::{Companion, Venue};
use crate::warnings::{Warning, Warnings};
use crate::wheelchairs::names_wheelchairs;

/// Parts of such a name, in the form of [`Matching::Search`].
#[rustfmt::skip]
const PARTS: &[&str] = &[
    "companion", "carer", "caregiver", "동반", "보호자", "begleit", "accompagn", "acompanante", "acompanhante", "begeleid", "介助",
    "付添", "付き添", "陪同",
];
/// Parts that say the opposite, or that mean the company of a child or a pet.
#[rustfmt::skip]
const OPPOSITES: &[&str] = &[
    "no companion", "without", "ohne", "unbegleitet", "미동반", "비동반", "유아", "아동", "어린이", "아이", "자녀", "가족", "반려", "애견",
];
/// With one of these, a name such as "Wheelchair and companion" covers both kinds of seats, and does not tell them apart.
const JOINING_WORDS: &[&str] =
    &["and", "with", "incl", "plus", "und", "mit", "inkl", "et", "avec", "y", "con", "및", "포함"];
const JOINING_SIGNS: [char; 4] = ['&', '+', '/', '·'];

/// Each companion seat is compared with each wheelchair place. This allows 5,000 of each.
const PAIRS_MAX: usize = 25_000_000;

/// `stated` has the file's own answer for each seat; a seat without one is judged by its category, row and zone. The wheelchair places
/// must be marked.
pub(crate) fn tie_companions(venue: &mut Venue, stated: &[Option<bool>], warnings: &mut Warnings) {
    let layout = &venue.layout.0;
    let [categories, rows, zones] = [&layout.categories, &venue.row_labels, &layout.zones]
        .map(|names| names.iter().map(|name| names_companions(name)).collect::<Vec<bool>>());
    let zone_of = |seat: usize| layout.rows[layout.seats[seat].row.0 as usize].zone;
    let (companions, mut places): (Vec<usize>, Vec<usize>) = (0..stated.len()).partition(|&seat| {
        let place = &layout.seats[seat];
        let is_named = categories[usize::from(place.category.0)] || rows[place.row.0 as usize];
        stated[seat].unwrap_or(is_named || zones[usize::from(zone_of(seat).0)])
    });
    places.retain(|&seat| layout.seats[seat].is_for_wheelchair);
    if companions.len().saturating_mul(places.len()) > PAIRS_MAX {
        let counts =
            || format!("{} companion seats and {} wheelchair places", companions.len(), places.len());
        return warnings.add(Warning::TooManyCompanions, counts);
    }
    let points = venue.points();
    let (mut ties, mut counts) = (Vec::new(), vec![0_u32; places.len()]);
    for seat in companions {
        // Of equally near places, the one with fewer companions wins. So alternating seats form pairs.
        let rank = |&index: &usize| {
            let length = distance(points[seat], points[places[index]]);
            (zone_of(places[index]) != zone_of(seat), (length * 10.0).round() as u64, counts[index])
        };
        let Some(nearest) = (0..places.len()).min_by_key(rank) else {
            let label =
                || venue.seat(SeatIndex(seat as u32)).map(|seat| seat.full_label()).unwrap_or_default();
            warnings.add(Warning::LoneCompanion, || format!("{:?}", label()));
            continue;
        };
        counts[nearest] += 1;
        ties.push(Companion { seat: seat as u32, wheelchair_seat: places[nearest] as u32 });
    }
    if !ties.is_empty() {
        Arc::make_mut(&mut venue.layout.0).companions = ties.iter().map(Companion::indexes).collect();
        venue.extension.get_or_insert_default().companions = ties;
    }
}

fn names_companions(name: &str) -> bool {
    let key = comparison_key(name, Matching::Search);
    let has_any = |parts: &[&str]| parts.iter().any(|part| key.contains(part));
    let joins = || {
        key.contains(JOINING_SIGNS)
            || key.split(|sign: char| !sign.is_alphanumeric()).any(|word| JOINING_WORDS.contains(&word))
    };
    has_any(PARTS) && !has_any(OPPOSITES) && !(names_wheelchairs(name) && joins())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn usual_names_are_known() {
        for name in [
            "Companion",
            "Wheelchair companion",
            "Carer / companion",
            "휠체어 동반석",
            "보호자석",
            "Begleitperson",
            "Acompañante",
        ] {
            assert!(names_companions(name), "{name}");
        }
        for name in [
            "Wheelchair",
            "Wheelchair + companion",
            "Rollstuhl mit Begleitung",
            "휠체어 및 동반석",
            "유아동반석",
            "R",
        ] {
            assert!(!names_companions(name), "{name}");
        }
    }
}
