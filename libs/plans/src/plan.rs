//! A seating plan as pretix's editor exports it, in the current and in the first schema. Unknown fields are ignored.

use serde::Deserialize;

use crate::fields::{AnyValue, Label, List, TextOr};

#[derive(Debug, Default, Deserialize)]
pub(crate) struct Plan {
    #[serde(default)]
    pub(crate) name: Label,
    #[serde(default)]
    pub(crate) categories: List<Category, 10_000>,
    pub(crate) zones: List<Zone, 10_000>,
    /// The text of an area, or a point. This field and the next are earlybird's own.
    pub(crate) front: Option<TextOr<Point>>,
    #[serde(default)]
    pub(crate) wheelchair_categories: Vec<Label>,
    /// The standing areas of a seat list. Those of a JSON plan are among its drawn areas.
    #[serde(skip)]
    pub(crate) listed_standing_areas: Vec<AreaDraft>,
    /// Whether the import chose the positions of the seats.
    #[serde(skip)]
    pub(crate) is_laid_out: bool,
}

/// A standing area from any source, before its places exist.
#[derive(Debug)]
pub(crate) struct AreaDraft {
    /// Names the area in an error: its path, or its line in a seat list.
    pub(crate) source: String,
    /// Whether the name may be changed if a zone has it. A plan that an earlier release imported must not be refused for it.
    pub(crate) may_be_renamed: bool,
    pub(crate) zone: String,
    pub(crate) category: String,
    pub(crate) capacity: u32,
    pub(crate) corners: Vec<Point>,
    /// The middle of the rectangle that is chosen if there are no corners.
    pub(crate) centre: Option<Point>,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Category {
    /// Seats refer to it by this name.
    pub(crate) name: Label,
}

/// A zone: rows and drawn areas.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Zone {
    pub(crate) name: Label,
    /// The point that its rows and areas are relative to.
    pub(crate) position: Point,
    pub(crate) rows: List<Row, 200_000>,
    /// Shapes that are drawn besides the seats, such as the stage.
    pub(crate) areas: List<Area, 10_000>,
}

#[derive(Debug, Default, Deserialize)]
pub(crate) struct Row {
    #[serde(default)]
    pub(crate) row_number: Label,
    /// How a ticket names the row and its seats, with `%s` for the number.
    #[serde(default)]
    pub(crate) row_label: Label,
    #[serde(default)]
    pub(crate) seat_label: Label,
    /// The point that its seats are relative to, itself relative to the zone; the zone's when it is missing.
    pub(crate) position: Option<Point>,
    pub(crate) seats: List<Seat, 200_000>,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Seat {
    #[serde(default)]
    pub(crate) seat_guid: Label,
    /// Its label within the row.
    #[serde(default)]
    pub(crate) seat_number: Label,
    /// Relative to the row.
    pub(crate) position: Point,
    /// Name of one of the plan's categories.
    #[serde(default)]
    pub(crate) category: Label,
    /// Whether it is a companion seat. This field is earlybird's own.
    pub(crate) companion: Option<Box<AnyValue>>,
    /// Whether a seat list marks it as a wheelchair place.
    #[serde(skip)]
    pub(crate) is_for_wheelchair: bool,
}

/// Hundredths in one unit of the plan.
pub(crate) const HUNDREDTHS: f64 = 100.0;

/// A point: x grows to the right, y downwards.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
pub(crate) struct Point {
    pub(crate) x: f64,
    pub(crate) y: f64,
}

impl Point {
    pub(crate) fn from_hundredths((x, y): (i32, i32)) -> Self {
        Self { x: f64::from(x) / HUNDREDTHS, y: f64::from(y) / HUNDREDTHS }
    }

    pub(crate) fn in_hundredths(self) -> (i32, i32) {
        ((self.x * HUNDREDTHS).round() as i32, (self.y * HUNDREDTHS).round() as i32)
    }

    /// The point that `other` is when it is given relative to this one.
    pub(crate) fn offset_by(self, other: Self) -> Self {
        Self { x: self.x + other.x, y: self.y + other.y }
    }
}

/// A drawn shape. None is needed to sell seats, so every field may be missing.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Area {
    /// `rectangle`, `circle`, `ellipse`, `polygon`, `text`, …
    pub(crate) shape: Label,
    /// Relative to the zone.
    pub(crate) position: Option<Point>,
    /// In degrees, clockwise around its position.
    pub(crate) rotation: Option<f64>,
    /// The first schema has a plain string.
    pub(crate) text: Option<TextOr<PlanText>>,
    /// Size of a rectangle, from its top left corner.
    pub(crate) rectangle: Option<Size>,
    /// The same in the first schema.
    pub(crate) width: Option<f64>,
    pub(crate) height: Option<f64>,
    /// Size of a circle, around its centre.
    pub(crate) circle: Option<Circle>,
    /// Size of an ellipse, around its centre.
    pub(crate) ellipse: Option<Ellipse>,
    /// Corners of a polygon, relative to the area.
    pub(crate) polygon: Option<Polygon>,
    /// With a capacity and a category, it is a standing area. These fields and its name are earlybird's own.
    pub(crate) capacity: Option<Box<AnyValue>>,
    pub(crate) category: Option<Box<AnyValue>>,
    pub(crate) name: Option<Box<AnyValue>>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct PlanText {
    pub(crate) text: Label,
    /// Its middle, relative to the area.
    pub(crate) position: Option<Point>,
    pub(crate) size: Option<f64>,
}

#[derive(Clone, Copy, Debug, Deserialize)]
pub(crate) struct Size {
    pub(crate) width: f64,
    pub(crate) height: f64,
}

#[derive(Clone, Copy, Debug, Deserialize)]
pub(crate) struct Circle {
    pub(crate) radius: f64,
}

/// An ellipse's size: its two radii.
#[derive(Clone, Copy, Debug, Deserialize)]
pub(crate) struct Ellipse {
    pub(crate) radius: Point,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Polygon {
    pub(crate) points: List<Point, 10_000>,
}
