//! Finds the places for wheelchairs: the categories that were named, or else by the name of a category, zone or row. The seats
//! that a seat list marks are added.

use earlybird_engine::Layout;
use earlybird_text::names::{Matching, comparison_key};

/// Parts of such a name, in the form of [`Matching::Search`] and without spaces.
const PARTS: &[&str] = &[
    "wheelchair",
    "accessible",
    "disabled",
    "handicap",
    "♿",
    "휠체어",
    "장애인",
    "장애우",
    "rollstuhl",
    "rolliplatz",
    "barrierefrei",
    "behindert",
    "fauteuilroulant",
    "fauteuilsroulants",
    "mobilitereduite",
    "silladeruedas",
    "sillasderuedas",
    "movilidadreducida",
    "cadeiraderodas",
    "carrozzin",
    "rolstoel",
    "車椅子",
    "車いす",
    "車イス",
    "轮椅",
    "輪椅",
    "无障碍",
    "無障礙",
];
/// Abbreviations, which count only as whole words.
const WORDS: &[&str] = &["ada", "pmr", "rolli"];
/// Parts that say the opposite, or that mean an obstructed view.
const OPPOSITES: &[&str] = &[
    "notaccessible",
    "nonaccessible",
    "inaccessible",
    "notwheelchair",
    "nowheelchair",
    "비장애",
    "nichtbarrierefrei",
    "sichtbehindert",
];

/// Marks these places, so that best available leaves them to buyers who ask for them. Each seat must have its row, zone and
/// category. `named_categories` are spelled as in the layout, and `marked_seats` are among its seats.
pub fn mark_wheelchair_places(
    layout: &mut Layout,
    row_labels: &[Box<str>],
    named_categories: &[String],
    marked_seats: &[u32],
) {
    let guess = |name: &str| named_categories.is_empty() && names_wheelchairs(name);
    let is_named = |name: &str| named_categories.iter().any(|named| named == name);
    let categories: Vec<bool> = layout.categories.iter().map(|name| guess(name) || is_named(name)).collect();
    let zones: Vec<bool> = layout.zones.iter().map(|name| guess(name)).collect();
    let rows: Vec<bool> = row_labels.iter().map(|name| guess(name)).collect();
    for place in &mut layout.seats {
        let row = place.row.0 as usize;
        let zone = usize::from(layout.rows[row].zone.0);
        place.is_for_wheelchair = rows[row] || zones[zone] || categories[usize::from(place.category.0)];
    }
    for seat in marked_seats {
        layout.seats[*seat as usize].is_for_wheelchair = true;
    }
    // A category such as "Wheelchair companion" names wheelchairs too.
    for (companion, _) in &layout.companions {
        layout.seats[companion.as_usize()].is_for_wheelchair = false;
    }
}

pub(crate) fn names_wheelchairs(name: &str) -> bool {
    let key = comparison_key(name, Matching::Search);
    let joined = key.replace([' ', '-', '_'], "");
    let has_any = |parts: &[&str]| parts.iter().any(|part| joined.contains(part));
    let has_word = key.split(|sign: char| !sign.is_alphanumeric()).any(|word| WORDS.contains(&word));
    (has_word || has_any(PARTS)) && !has_any(OPPOSITES)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn usual_names_are_known() {
        for name in [
            "장애인석",
            "휠체어 석",
            "Wheel-chair",
            "ADA",
            "Accessible seating",
            "Places PMR",
            "Rollstuhlplätze",
            "♿",
        ] {
            assert!(names_wheelchairs(name), "{name}");
        }
        for name in ["Grada", "Not wheelchair accessible", "비장애인석", "Sichtbehindert", "시야장애석", "R"]
        {
            assert!(!names_wheelchairs(name), "{name}");
        }
    }
}
