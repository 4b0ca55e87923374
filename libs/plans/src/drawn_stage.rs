//! Draws a stage for a seat list without positions, so that buyers see which way the seats face.

use crate::areas::{AreaText, VenueArea};
use crate::geometry::Rectangle;
use crate::plan::{HUNDREDTHS, Point};
use crate::unlabelled_front::guess_front;
use crate::venue::Venue;

/// Lengths in units of the plan.
const WIDTH_MIN: f64 = 150.0;
const DEPTH: f64 = 50.0;
const GAP: f64 = 60.0;
const TEXT_SIZE: f64 = 20.0;

/// Adds the stage, and returns words for its place. It is as wide as the hall, so the seats rank as from that side of the plan.
pub(crate) fn draw_stage(venue: &mut Venue) -> &'static str {
    let seats = venue.seat_labels.iter().map(|seat| (seat.x_hundredths, seat.y_hundredths));
    let corners =
        venue.standing_areas().iter().flat_map(|area| area.corners_hundredths.as_chunks::<2>().0.iter());
    let hall = Rectangle::around(seats.chain(corners.map(|xy| (xy[0], xy[1]))).map(Point::from_hundredths));
    let (front, _) = guess_front(venue);
    let is_below = front.height() == 0.0 && front.top > Rectangle::around(venue.points()).centre().y;
    let (top, description) = if is_below {
        (hall.bottom + GAP, "the bottom of the plan, where the rows start and a stage is drawn")
    } else {
        (hall.top - GAP - DEPTH, "the top of the plan, where a stage is drawn")
    };
    let (centre, half_width) =
        (Point { x: hall.centre().x, y: top + DEPTH / 2.0 }, hall.width().max(WIDTH_MIN) / 2.0);
    let corner = |(x, y): (f64, f64)| {
        centre.offset_by(Point { x: x * half_width, y: y * DEPTH / 2.0 }).in_hundredths()
    };
    let (x_hundredths, y_hundredths) = centre.in_hundredths();
    venue.areas.push(VenueArea {
        corners: [(-1.0, -1.0), (1.0, -1.0), (1.0, 1.0), (-1.0, 1.0)].map(corner).into(),
        text: Some(AreaText {
            text: "Stage".into(),
            x_hundredths,
            y_hundredths,
            size_hundredths: (TEXT_SIZE * HUNDREDTHS) as i32,
        }),
    });
    description
}
