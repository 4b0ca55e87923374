//! Positions of standing places. They let a client that knows only seats draw a standing area.

use crate::geometry::Rectangle;
use crate::plan::Point;
use crate::venue::Venue;

/// Each line of a grid is compared with each edge of the shape, so this bounds the work.
const LINES_MAX: f64 = 512.0;
/// The width of all chosen rectangles together if the plan is narrower than `WIDTH_MIN`, in units of the plan.
const WIDTH_DEFAULT: f64 = 600.0;
const WIDTH_MIN: f64 = 10.0;

/// `count` points on level lines inside a shape, from left to right and from the top down. None if the shape has no inside.
pub(crate) fn spread_places(corners: &[Point], count: u32) -> Option<Vec<Point>> {
    let bounds = Rectangle::around(corners.iter().copied());
    if corners.len() < 3 || bounds.width() <= 0.0 || bounds.height() <= 0.0 {
        return None;
    }
    let square = (f64::from(count) * bounds.height() / bounds.width()).sqrt().round().clamp(1.0, LINES_MAX);
    // A few lines can all miss the inside of a shape, such as an hourglass.
    let spans = [square, LINES_MAX].into_iter().map(|lines| find_spans(corners, bounds, lines));
    let spans = spans.into_iter().find(|spans| !spans.is_empty())?;
    let length: f64 = spans.iter().map(|span| span.width()).sum();
    let (mut places, mut covered) = (Vec::with_capacity(count as usize), 0.0);
    for span in spans {
        covered += span.width();
        let in_span = (covered / length * f64::from(count)).round() as usize - places.len();
        let x = |place: usize| span.left + (place as f64 + 0.5) * span.width() / in_span as f64;
        places.extend((0..in_span).map(|place| Point { x: x(place), y: span.top }));
    }
    Some(places)
}

/// The parts of evenly spaced level lines that are inside the shape.
fn find_spans(corners: &[Point], bounds: Rectangle, lines: f64) -> Vec<Rectangle> {
    let mut spans = Vec::new();
    for line in 0..lines as u32 {
        let y = bounds.top + (f64::from(line) + 0.5) * bounds.height() / lines;
        let edges = corners.iter().zip(corners.iter().cycle().skip(1));
        let crossed = edges.filter(|(from, to)| (from.y <= y) != (to.y <= y));
        let mut xs: Vec<f64> =
            crossed.map(|(from, to)| from.x + (y - from.y) / (to.y - from.y) * (to.x - from.x)).collect();
        xs.sort_by(f64::total_cmp);
        let inside = xs.as_chunks::<2>().0.iter().filter(|ends| ends[1] - ends[0] > bounds.width() * 1e-9);
        spans.extend(inside.map(|ends| Rectangle { left: ends[0], top: y, right: ends[1], bottom: y }));
    }
    spans
}

/// Chooses rectangles for standing areas without a shape, in a table as wide as the plan.
pub(crate) struct Rectangles {
    origin: Point,
    cell: Point,
    columns: u32,
    used: u32,
}

impl Rectangles {
    /// The table is below a drawn plan. It is above a seat list, which has its front rows at the top and no stage in the way.
    pub(crate) fn beside<'a>(venue: &Venue, shapes: impl Iterator<Item = &'a [Point]> + Clone) -> Self {
        let count = shapes.clone().filter(|corners| corners.is_empty()).count().max(1) as f64;
        let mut points = venue.points();
        let drawn = venue.areas.iter().map(|area| area.bounds());
        points.extend(
            drawn.flat_map(|area| {
                [Point { x: area.left, y: area.top }, Point { x: area.right, y: area.bottom }]
            }),
        );
        points.extend(shapes.flatten());
        let is_above = venue.areas.is_empty() && !points.is_empty();
        if points.is_empty() {
            points.push(Point { x: WIDTH_DEFAULT / 2.0, y: 0.0 });
        }
        let plan = Rectangle::around(points);
        let width = Some(plan.width().max(plan.height())).filter(|width| *width >= WIDTH_MIN);
        let width = width.unwrap_or(WIDTH_DEFAULT);
        let columns = count.sqrt().ceil();
        let cell = Point { x: width / columns, y: width / columns / 2.0 };
        let margin = width / 20.0;
        let y = if is_above {
            plan.top - margin - cell.y * (count / columns).ceil()
        } else {
            plan.bottom + margin
        };
        Self { origin: Point { x: plan.centre().x - width / 2.0, y }, cell, columns: columns as u32, used: 0 }
    }

    /// The corners of the next rectangle, or of one around `centre`, and `count` places in it.
    pub(crate) fn fill_next(&mut self, centre: Option<Point>, count: u32) -> (Vec<Point>, Vec<Point>) {
        let (column, row) = (f64::from(self.used % self.columns), f64::from(self.used / self.columns));
        self.used += u32::from(centre.is_none());
        let in_table = Point { x: (column + 0.5) * self.cell.x, y: (row + 0.5) * self.cell.y };
        let centre = centre.unwrap_or(self.origin.offset_by(in_table));
        let corner = |(x, y): (f64, f64)| {
            centre.offset_by(Point { x: x * 0.48 * self.cell.x, y: y * 0.46 * self.cell.y })
        };
        let corners = [(-1.0, -1.0), (1.0, -1.0), (1.0, 1.0), (-1.0, 1.0)].map(corner);
        (corners.into(), spread_places(&corners, count).expect("a cell has a width and a height"))
    }
}
