//! Guesses the front of a hall from its seats alone: an empty middle that the seats surround, or the side from which the
//! rows are numbered.

use std::collections::BTreeMap;

use earlybird_text::names::{Matching, comparison_key};

use crate::geometry::{Rectangle, distance, lower_median, mean_point};
use crate::plan::Point;
use crate::tiers::place_tiers;
use crate::venue::Venue;

/// An empty middle is a pitch only if each side is as long as this many seats, and this share of the hall. Aisles and
/// mixing desks are smaller.
const PITCH_SEATS_MIN: f64 = 4.0;
const PITCH_SHARE_MIN: f64 = 0.2;
/// Of the parts of a row that share a zone and a number, this many vote. This bounds the work.
const ROW_PARTS_MAX: usize = 64;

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

/// The steps from each row to the row with the next number in its zone. A plan may have several parts of a row under one number,
/// in any order, so each part steps to the nearest seat.
fn find_row_steps(venue: &Venue, points: &[Point]) -> Vec<(Point, Point)> {
    let layout = &venue.layout.0;
    let (mut rows, mut first_seat) = (BTreeMap::<_, Vec<&[Point]>>::new(), 0);
    // A row's seats follow each other.
    for seats in layout.seats[..points.len()].chunk_by(|place, next| place.row == next.row) {
        let row = seats[0].row.0 as usize;
        if let Some(number) = row_ordinal(&venue.row_labels[row]) {
            let parts = rows.entry((layout.rows[row].zone, u64::from(number))).or_default();
            parts.push(&points[first_seat..][..seats.len()]);
        }
        first_seat += seats.len();
    }
    let mut steps = Vec::new();
    for (&(zone, number), parts) in &rows {
        let Some(next) = rows.get(&(zone, number + 1)) else { continue };
        let voters = parts.iter().step_by(parts.len().div_ceil(ROW_PARTS_MAX));
        steps.extend(voters.filter_map(|part| step_across(part, next)));
    }
    steps
}

/// From the middle seat of `row` towards the nearest seat of `next`, at a right angle to the row. Rows differ in their length and
/// their offset, and neither says where the front is. None if `next` only continues the row, or the row is a table.
fn step_across(row: &[Point], next: &[&[Point]]) -> Option<(Point, Point)> {
    let by_distance_to = |from: Point| {
        move |left: &Point, right: &Point| distance(from, *left).total_cmp(&distance(from, *right))
    };
    let middle = row.iter().copied().min_by(by_distance_to(mean_point(row)))?;
    let nearest = next.iter().copied().flatten().copied().min_by(by_distance_to(middle))?;
    let end = row.iter().copied().max_by(by_distance_to(middle))?;
    let start = row.iter().copied().max_by(by_distance_to(end))?;
    let (x, y) = (end.x - start.x, end.y - start.y);
    let is_off_line = |side: f64| {
        row.iter()
            .any(|seat| side * ((seat.x - start.x) * y - (seat.y - start.y) * x) > (x * x + y * y) / 5.0)
    };
    // A curved row bends to one side only.
    if is_off_line(1.0) && is_off_line(-1.0) {
        return None;
    }
    let along =
        ((nearest.x - middle.x) * x + (nearest.y - middle.y) * y) / (x * x + y * y).max(f64::MIN_POSITIVE);
    let across = nearest.offset_by(Point { x: -along * x, y: -along * y });
    (distance(middle, across) > distance(middle, nearest) / 10.0).then_some((middle, across))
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
