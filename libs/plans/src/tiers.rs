//! Many plans draw the upper tiers of a theatre beside the stalls. For the ranking, such tiers are moved onto the hall's axis.

use std::collections::BTreeMap;

use earlybird_text::names::{Matching, comparison_key};

use crate::geometry::Rectangle;
use crate::plan::Point;
use crate::venue::Venue;

/// Words in the name of an upper tier, in the form of [`Matching::Search`]. A longer name comes before its own ending.
#[rustfmt::skip]
const TIER_WORDS: &[&str] = &[
    "upper circle", "circle", "balcony", "mezzanine", "gallery", "rang", "balkon", "galerie", "empore", "balcon", "발코니",
    "2층", "3층", "4층", "2f", "3f", "4f",
];
/// Words in the name of a zone that is beside the stalls in the hall itself.
const SIDE_WORDS: &[&str] = &["left", "right", "side", "links", "rechts", "seite", "좌", "우", "사이드"];

/// The seats of all zones that belong to one tier.
#[derive(Default)]
struct Tier {
    seats: Vec<usize>,
    /// How much further its rows run across the plan than down it.
    levelness: f64,
    has_middle: bool,
}

/// The position of each seat, with tiers that are drawn beside the stalls moved onto them. With `front`, they are moved behind
/// the stalls instead, the nearest first.
pub(crate) fn place_tiers(venue: &Venue, front: Option<Rectangle>) -> Vec<Point> {
    let mut points = venue.points();
    let mut tiers = group_by_tier(venue, &points);
    let Some(stalls) = tiers.remove(&None).filter(|stalls| stalls.levelness > 0.0) else { return points };
    let bounds_of = |tier: &Tier| Rectangle::around(tier.seats.iter().map(|seat| points[*seat]));
    let hall = bounds_of(&stalls);
    let movable = tiers.into_values().filter(|tier| tier.has_middle && tier.levelness > 0.0);
    let mut beside: Vec<(Rectangle, Tier)> = movable.map(|tier| (bounds_of(&tier), tier)).collect();
    beside.retain(|(bounds, _)| bounds.left > hall.right || bounds.right < hall.left);
    beside.sort_by_key(|(bounds, _)| (bounds.centre().x - hall.centre().x).abs() as u64);
    let backwards = front.map_or(0.0, |front| (hall.centre().y - front.centre().y).signum());
    let mut depth = hall.height() / 2.0;
    for (bounds, tier) in beside {
        // The gap between two tiers is a quarter of the depth of the stalls.
        depth += hall.height() / 4.0 + bounds.height() / 2.0;
        let shift = Point {
            x: hall.centre().x - bounds.centre().x,
            y: hall.centre().y - bounds.centre().y + backwards * depth,
        };
        for seat in tier.seats {
            points[seat] = points[seat].offset_by(shift);
        }
        depth += bounds.height() / 2.0;
    }
    points
}

/// The key is a tier's word and number, as in "2. Rang". The stalls are all zones without such a word.
fn group_by_tier(venue: &Venue, points: &[Point]) -> BTreeMap<Option<String>, Tier> {
    let layout = &venue.layout.0;
    let zones: Vec<(Option<String>, bool)> = layout.zones.iter().map(|name| read_zone_name(name)).collect();
    let mut tiers: BTreeMap<Option<String>, Tier> = BTreeMap::new();
    for row in layout.seated_rows() {
        let (key, is_side) = &zones[usize::from(row.zone.0)];
        let tier = tiers.entry(key.clone()).or_default();
        let first = tier.seats.len();
        tier.seats.extend(row.blocks.iter().flatten().map(|seat| seat.as_usize()));
        let bounds = Rectangle::around(tier.seats[first..].iter().map(|seat| points[*seat]));
        tier.levelness += bounds.width() - bounds.height();
        tier.has_middle |= !is_side;
    }
    tiers
}

/// The key of the zone's tier, and whether the zone is at a side.
fn read_zone_name(name: &str) -> (Option<String>, bool) {
    let name = comparison_key(name, Matching::Search);
    let is_whole_word = |word: &str| {
        name.match_indices(word).any(|(start, _)| {
            let is_letter = |sign: char| sign.is_ascii_alphabetic();
            !name[..start].ends_with(is_letter) && !name[start + word.len()..].starts_with(is_letter)
        })
    };
    let tier = TIER_WORDS.iter().find(|word| is_whole_word(word)).map(|word| {
        let before = name.split(word).next().unwrap_or_default();
        format!("{word} {}", before.replace(|sign: char| !sign.is_ascii_digit(), ""))
    });
    (tier, SIDE_WORDS.iter().any(|word| is_whole_word(word)))
}
