//! Ranks seats as a box office would: a seat's score is its distance from the front plus its distance from the hall's axis.
//!
//! Journals record the seats that best available chose, not how it chose them. So a ranking can change without changing a replay.

use earlybird_engine::Layout;
use earlybird_text::names::find_name;

use crate::bounds::check_count;
use crate::error::PlanError;
use crate::front::{Front, find_front};
use crate::geometry::{Rectangle, hundredths, mean_point};
use crate::hints::SeatingHints;
use crate::plan::Point;
use crate::tiers::place_tiers;
use crate::venue::Venue;
use crate::wheelchairs::mark_wheelchair_places;

/// The seats surround the front if their middle is nearer to it than this share of half the hall.
const SURROUNDED_SHARE_MAX: f64 = 0.3;
/// The front is in a corner if the seats' middle is further from it than this share of half the hall, in both directions.
const CORNER_SHARE_MIN: f64 = 0.7;

/// Checks hints against a venue. Returns them with each category as the venue spells it.
///
/// # Errors
/// The venue has no such area or category. The error's path is the field's name.
pub fn check_hints(venue: &Venue, mut hints: SeatingHints) -> Result<SeatingHints, PlanError> {
    if let Some(front) = &hints.front {
        find_front(venue, Some(front))?;
    }
    check_count("wheelchair_categories", hints.wheelchair_categories.len())?;
    let categories = &venue.layout.0.categories;
    for (index, name) in hints.wheelchair_categories.iter_mut().enumerate() {
        let Some(found) = find_name(categories, name) else {
            let known: Vec<String> = categories.iter().take(20).map(|known| format!("{known:?}")).collect();
            let message = format!("unknown category {name:?}; the plan has {}", known.join(", "));
            return Err(PlanError::at(format!("wheelchair_categories[{index}]"), message));
        };
        *name = categories[found].to_string();
    }
    Ok(hints)
}

/// The venue's layout under other hints than those of its import. Seats, rows and blocks keep their indexes.
///
/// # Errors
/// The venue has no such area.
pub fn apply_hints(venue: &Venue, hints: &SeatingHints) -> Result<Layout, PlanError> {
    let mut layout = Layout::clone(&venue.layout.0);
    if hints.front != venue.hints().front {
        rank_seats(&mut layout, venue, &find_front(venue, hints.front.as_ref())?);
    }
    mark_wheelchair_places(
        &mut layout,
        &venue.row_labels,
        &hints.wheelchair_categories,
        venue.marked_wheelchair_seats(),
    );
    Ok(layout)
}

/// Sets the distances of a layout. A row gets that of its nearest seat, and each seat the rest of its score.
pub(crate) fn rank_seats(layout: &mut Layout, venue: &Venue, front: &Front) {
    let points = place_tiers(venue, Some(front.bounds));
    let (front, axis) = (front.bounds, find_axis(front.bounds, &points));
    let seated_rows = layout.seated_rows().len();
    for row in &mut layout.rows[..seated_rows] {
        let seats = || row.blocks.iter().flatten().map(|seat| (seat.as_usize(), points[seat.as_usize()]));
        let nearest = seats().map(|(_, point)| front.distance_to(point)).fold(f64::MAX, f64::min);
        for (seat, point) in seats() {
            let (x, y) = (point.x - front.centre().x, point.y - front.centre().y);
            // Around a pitch, each stand has the centre line that crosses it.
            let is_above_or_below = y.abs() - front.height() / 2.0 >= x.abs() - front.width() / 2.0;
            let along = axis.unwrap_or(if is_above_or_below { DOWN } else { RIGHT });
            let off_axis = (x * along.y - y * along.x).abs();
            layout.seats[seat].centre_distance = hundredths(front.distance_to(point) - nearest + off_axis);
        }
        row.front_distance = hundredths(nearest);
    }
}

const DOWN: Point = Point { x: 0.0, y: 1.0 };
const RIGHT: Point = Point { x: 1.0, y: 0.0 };

/// The direction of the line from the middle of the front through the hall; none if the seats surround the front.
fn find_axis(front: Rectangle, points: &[Point]) -> Option<Point> {
    let (hall, seats, centre) =
        (Rectangle::around(points.iter().copied()), mean_point(points), front.centre());
    // A side of the plan is a line, and the axis stands on it.
    if (front.width() == 0.0) != (front.height() == 0.0) {
        return Some(if front.height() == 0.0 { DOWN } else { RIGHT });
    }
    let (x, y) = (seats.x - centre.x, seats.y - centre.y);
    let share = |offset: f64, length: f64| offset.abs() / (length / 2.0).max(f64::EPSILON);
    let (x_share, y_share) = (share(x, hall.width()), share(y, hall.height()));
    // A wide stage that is off centre still faces straight ahead.
    let is_square = front.width().max(front.height()) <= 1.5 * front.width().min(front.height());
    if x_share.max(y_share) < SURROUNDED_SHARE_MAX {
        None
    } else if x_share.min(y_share) > CORNER_SHARE_MIN && is_square {
        Some(Point { x: x / x.hypot(y), y: y / x.hypot(y) })
    } else {
        Some(if y_share >= x_share { DOWN } else { RIGHT })
    }
}
