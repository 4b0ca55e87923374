//! Facts about a hall that an operator names, so that the import need not guess them. These messages are stored.

use prost::{Message, Oneof};
use serde::Serialize;

/// The front of a hall and its wheelchair places. An empty field is guessed from the plan's labels.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct SeatingHints {
    #[prost(oneof = "NamedFront", tags = "1, 2")]
    pub front: Option<NamedFront>,
    #[prost(string, repeated, tag = "3")]
    pub wheelchair_categories: Vec<String>,
}

/// The place that the best seats are nearest to.
#[derive(Clone, PartialEq, Eq, Oneof, Serialize)]
pub enum NamedFront {
    /// The text of one of the plan's areas.
    #[prost(string, tag = "1")]
    Area(String),
    #[prost(message, tag = "2")]
    Point(FrontPoint),
}

#[derive(Clone, Copy, PartialEq, Eq, Message, Serialize)]
pub struct FrontPoint {
    #[prost(sint32, tag = "1")]
    pub x_hundredths: i32,
    #[prost(sint32, tag = "2")]
    pub y_hundredths: i32,
}

impl FrontPoint {
    /// The point with these coordinates of the plan; none if one is not a number or is out of range.
    #[must_use]
    pub fn new(x: f64, y: f64) -> Option<Self> {
        let point = crate::plan::Point { x, y };
        crate::bounds::is_in_range(point).then(|| {
            let (x_hundredths, y_hundredths) = point.in_hundredths();
            Self { x_hundredths, y_hundredths }
        })
    }
}
