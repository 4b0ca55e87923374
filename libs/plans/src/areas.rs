//! The areas of a seating plan: what is drawn beside the seats, such as the stage.

use std::f64::consts::TAU;

use serde::{Deserialize, Serialize};

use crate::bounds::{find_label_fault, is_in_range};
use crate::error::PlanError;
use crate::fields::TextOr;
use crate::geometry::Rectangle;
use crate::plan::{self, HUNDREDTHS, Plan, Point};
use crate::warnings::{Warning, Warnings};

/// Most areas of a venue, most corners of all of them, and most bytes of all their texts. Together they keep a `Venue`
/// message below gRPC's default limit of 4 MiB.
const AREAS_MAX: usize = 10_000;
const CORNERS_MAX: usize = 150_000;
const TEXT_BYTES_MAX: usize = 512 * 1024;
/// So many corners draw a circle or an ellipse; fewer in a plan with many areas, such as a hall of round tables.
const ROUND_CORNERS: u32 = 48;
const ROUND_CORNERS_OF_MANY: u32 = 12;

/// The size of a text whose plan gives none, in units of the plan. It is pretix's default.
const TEXT_SIZE: f64 = 16.0;

/// A shape that nobody can book. Lengths are in hundredths of the plan's unit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VenueArea {
    /// Each as x and y. A text without a shape has none.
    pub corners: Vec<(i32, i32)>,
    pub text: Option<AreaText>,
}

/// The text of an area.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AreaText {
    pub text: Box<str>,
    pub x_hundredths: i32,
    pub y_hundredths: i32,
    pub size_hundredths: i32,
}

impl VenueArea {
    /// The rectangle around its shape, or the place of a text without a shape.
    pub(crate) fn bounds(&self) -> Rectangle {
        let text = self.text.iter().filter(|_| self.corners.is_empty());
        let points =
            self.corners.iter().copied().chain(text.map(|text| (text.x_hundredths, text.y_hundredths)));
        Rectangle::around(points.map(Point::from_hundredths))
    }
}

/// The shapes and texts of a plan. One that cannot be drawn is left out, with a warning.
pub(crate) fn read_areas(plan: &Plan, warnings: &mut Warnings) -> Result<Vec<VenueArea>, PlanError> {
    let too_many =
        |max: usize, what: &str| PlanError::at("zones", format!("the plan has more than {max} {what}"));
    let count: usize = plan.zones.iter().map(|zone| zone.areas.len()).sum();
    if count > AREAS_MAX {
        return Err(too_many(AREAS_MAX, "areas"));
    }
    let round_corners =
        if count * ROUND_CORNERS as usize > CORNERS_MAX / 2 { ROUND_CORNERS_OF_MANY } else { ROUND_CORNERS };
    let mut areas = Vec::new();
    for (zone_index, zone) in plan.zones.iter().enumerate() {
        for (index, area) in zone.areas.iter().enumerate() {
            match read_area(zone.position, area, round_corners) {
                Ok(area) => areas.extend(area),
                Err(why) => warnings
                    .add(Warning::AreaLeftOut, || format!("zones[{zone_index}].areas[{index}] ({why})")),
            }
        }
    }
    if areas.iter().map(|area| area.corners.len()).sum::<usize>() > CORNERS_MAX {
        return Err(too_many(CORNERS_MAX, "corners of areas"));
    }
    if areas.iter().flat_map(|area| &area.text).map(|text| text.text.len()).sum::<usize>() > TEXT_BYTES_MAX {
        return Err(too_many(TEXT_BYTES_MAX, "bytes of text in its areas"));
    }
    Ok(areas)
}

/// The corners of an area in the plan. Empty if it has no shape that can be drawn.
pub(crate) fn read_outline(zone: Point, area: &plan::Area) -> Vec<Point> {
    let corners = read_area(zone, area, ROUND_CORNERS).ok().flatten().map(|area| area.corners);
    corners.unwrap_or_default().into_iter().map(Point::from_hundredths).collect()
}

/// None for an area with neither a shape nor a text.
fn read_area(zone: Point, area: &plan::Area, round_corners: u32) -> Result<Option<VenueArea>, String> {
    let origin = zone.offset_by(area.position.unwrap_or_default());
    let (sine, cosine) = area.rotation.unwrap_or_default().to_radians().sin_cos();
    let place = |Point { x, y }: Point| {
        let point = origin.offset_by(Point { x: x * cosine - y * sine, y: x * sine + y * cosine });
        is_in_range(point).then(|| point.in_hundredths()).ok_or("a position is out of range")
    };
    let corners = list_corners(area, round_corners).filter(|corners| corners.len() > 2).unwrap_or_default();
    let (written, position, size) = match &area.text {
        Some(TextOr::Text(text)) => (text.trim(), None, None),
        Some(TextOr::Object(text)) => (text.text.trim(), text.position, text.size),
        None => ("", None, None),
    };
    let written = if written.is_empty() && &*area.shape == "stage" { "Stage" } else { written };
    find_label_fault(written).map_err(|fault| format!("its text {fault}"))?;
    let mut text = None;
    if !written.is_empty() {
        let centre = if corners.is_empty() {
            Point::default()
        } else {
            Rectangle::around(corners.iter().copied()).centre()
        };
        let (x_hundredths, y_hundredths) = place(position.unwrap_or(centre))?;
        let size_hundredths = (size.unwrap_or(TEXT_SIZE).clamp(1.0, 1000.0) * HUNDREDTHS).round() as i32;
        text = Some(AreaText { text: written.into(), x_hundredths, y_hundredths, size_hundredths });
    }
    let corners = corners.into_iter().map(place).collect::<Result<Vec<_>, _>>()?;
    Ok((text.is_some() || !corners.is_empty()).then_some(VenueArea { corners, text }))
}

/// The corners of an area that is not turned, relative to its position. `shape` decides if the area has several sizes.
fn list_corners(area: &plan::Area, round_corners: u32) -> Option<Vec<Point>> {
    let polygon = || area.polygon.as_ref().map(|polygon| polygon.points.to_vec());
    let rectangle = || {
        let (width, height) =
            area.rectangle.map(|size| (size.width, size.height)).or(area.width.zip(area.height))?;
        Some([(0.0, 0.0), (width, 0.0), (width, height), (0.0, height)].map(|(x, y)| Point { x, y }).into())
    };
    let round = |radius: Point| {
        let corner = |index: u32| {
            let (sine, cosine) = (TAU * f64::from(index) / f64::from(round_corners)).sin_cos();
            Point { x: radius.x * cosine, y: radius.y * sine }
        };
        (0..round_corners).map(corner).collect()
    };
    let circle = || area.circle.map(|plan::Circle { radius }| round(Point { x: radius, y: radius }));
    let ellipse = || area.ellipse.map(|ellipse| round(ellipse.radius));
    let named = match &*area.shape {
        "rectangle" => rectangle(),
        "circle" => circle(),
        "ellipse" => ellipse(),
        _ => None,
    };
    named.or_else(polygon).or_else(rectangle).or_else(circle).or_else(ellipse)
}
