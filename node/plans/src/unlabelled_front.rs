//! Guesses the front of a hall from its seats alone: an empty middle that the seats surround, or the side from which the
//! rows are numbered.

use earlybird_text::names::{Matching, comparison_key};

use crate::geometry::{Rectangle, distance, lower_median, mean_point};
use crate::plan::Point;
use crate::tiers::place_tiers;
use crate::venue::Venue;

/// An empty middle is a pitch only if each side is as long as this many seats, and this share of the hall. Aisles and
/// mixing desks are smaller.
const PITCH_SEATS_MIN: f64 = 4.0;
const PITCH_SHARE_MIN: f64 = 0.2;

/// Returns the front and words for it.
pub(crate) fn guess_front(venue: &Venue) -> (Rectangle, &'static str) {
    let points = place_tiers(venue, None);
    if points.is_empty() {
        return (Rectangle::around([Point::default()]), "the top of the plan");
    }
    let hall = Rectangle::around(points.iter().copied());
    let steps = find_row_steps(venue, &points);
    let agreement = |front: Rectangle| {
        let vote = |(row, next): &(Point, Point)| {
            let share = (front.distance_to(*next) - front.distance_to(*row)) / distance(*row, *next);
            f64::from(i8::from(share > 0.5) - i8::from(share < -0.5))
        };
        steps.iter().map(vote).sum::<f64>() / steps.len().max(1) as f64
    };
    let other_sides = [
        (Rectangle { top: hall.bottom, ..hall }, "the bottom of the plan, where the rows start"),
        (Rectangle { right: hall.left, ..hall }, "the left side of the plan, where the rows start"),
        (Rectangle { left: hall.right, ..hall }, "the right side of the plan, where the rows start"),
    ];
    let top = (Rectangle { bottom: hall.top, ..hall }, "the top of the plan");
    let side = other_sides.into_iter().find(|(side, _)| agreement(*side) > 0.5).unwrap_or(top);
    let is_pitch = |middle: &Rectangle| {
        // Stalls with a balcony behind them also have an empty middle, but their rows are numbered from one side.
        let is_numbered_from_one_side = agreement(side.0) > 0.8;
        !is_numbered_from_one_side && (count_stands(*middle, &points) >= 3 || agreement(*middle) > 0.5)
    };
    match find_empty_middle(hall, &points, seat_gap(venue, &points)).filter(is_pitch) {
        Some(pitch) => (pitch, "the empty middle that the seats face"),
        None => side,
    }
}

/// The middles of pairs of rows that are numbered one after the other, the lower number first.
fn find_row_steps(venue: &Venue, points: &[Point]) -> Vec<(Point, Point)> {
    let layout = &venue.layout.0;
    let mut first_seat = 0;
    // A row's seats follow each other, so this is the order of the file.
    let rows = layout.seats[..points.len()].chunk_by(|place, next| place.row == next.row).map(|seats| {
        let (row, middle) = (seats[0].row.0 as usize, mean_point(&points[first_seat..][..seats.len()]));
        first_seat += seats.len();
        (layout.rows[row].zone, row_ordinal(&venue.row_labels[row]), middle)
    });
    let rows: Vec<_> = rows.collect();
    let step = |pair: &[(_, Option<u32>, Point)]| {
        let [(zone, number, middle), (next_zone, next_number, next_middle)] = *pair else { return None };
        match i64::from(next_number?) - i64::from(number?) {
            1 if zone == next_zone => Some((middle, next_middle)),
            -1 if zone == next_zone => Some((next_middle, middle)),
            _ => None,
        }
    };
    rows.windows(2).filter_map(step).collect()
}

/// The place of a row label in its series: "7", "Row 7", "7열", "G" and "사" are all 7.
pub(crate) fn row_ordinal(label: &str) -> Option<u32> {
    let label = comparison_key(label, Matching::Search);
    let digits: String =
        label.chars().skip_while(|sign| !sign.is_ascii_digit()).take_while(char::is_ascii_digit).collect();
    if !digits.is_empty() {
        return digits.parse().ok();
    }
    let mut letters = label.trim_end_matches('열').chars();
    let letter = letters.next().filter(|_| letters.next().is_none())?.to_ascii_uppercase();
    let series = ["ABCDEFGHIJKLMNOPQRSTUVWXYZ", "가나다라마바사아자차카타파하"];
    series
        .iter()
        .find_map(|series| series.chars().position(|known| known == letter))
        .map(|place| place as u32 + 1)
}

/// The usual distance between neighbours.
fn seat_gap(venue: &Venue, points: &[Point]) -> f64 {
    let pairs =
        venue.layout.0.seated_rows().iter().flat_map(|row| &row.blocks).flat_map(|block| block.windows(2));
    lower_median(pairs.map(|pair| distance(points[pair[0].as_usize()], points[pair[1].as_usize()])).collect())
}

/// A large rectangle without seats around the centre of the hall, if there is one.
fn find_empty_middle(hall: Rectangle, points: &[Point], seat_gap: f64) -> Option<Rectangle> {
    let centre = hall.centre();
    let reach = points
        .iter()
        .map(|seat| (seat.x - centre.x).abs().max((seat.y - centre.y).abs()))
        .fold(f64::MAX, f64::min);
    // The largest empty square, grown sideways and then up and down.
    let mut middle = Rectangle { top: centre.y - reach, bottom: centre.y + reach, ..hall };
    for seat in points.iter().filter(|seat| (seat.y - centre.y).abs() < reach * 0.99) {
        if seat.x < centre.x {
            middle.left = middle.left.max(seat.x)
        } else {
            middle.right = middle.right.min(seat.x)
        }
    }
    (middle.top, middle.bottom) = (hall.top, hall.bottom);
    let (middle_x, half_width) = (middle.centre().x, middle.width() / 2.0 * 0.99);
    for seat in points.iter().filter(|seat| (seat.x - middle_x).abs() < half_width) {
        if seat.y < centre.y {
            middle.top = middle.top.max(seat.y)
        } else {
            middle.bottom = middle.bottom.min(seat.y)
        }
    }
    let is_long =
        |length: f64, of_hall: f64| length >= (seat_gap * PITCH_SEATS_MIN).max(of_hall * PITCH_SHARE_MIN);
    let is_large = is_long(middle.width(), hall.width()) && is_long(middle.height(), hall.height());
    (reach > seat_gap && is_large).then_some(middle)
}

/// On how many sides of the rectangle seats face it.
fn count_stands(middle: Rectangle, points: &[Point]) -> usize {
    let mut seats_by_side = [0; 4];
    for Point { x, y } in points.iter().copied() {
        if middle.left < x && x < middle.right {
            seats_by_side[usize::from(y > middle.centre().y)] += 1;
        } else if middle.top < y && y < middle.bottom {
            seats_by_side[2 + usize::from(x > middle.centre().x)] += 1;
        }
    }
    seats_by_side.iter().filter(|seats| **seats * 50 > points.len()).count()
}
