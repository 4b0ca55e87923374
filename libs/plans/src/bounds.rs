//! Limits for the parts of a seating plan.

use crate::error::PlanError;
use crate::plan::Point;

/// Longest seating plan or seat list in bytes.
pub const PLAN_BYTES_MAX: usize = 32 * 1024 * 1024;

/// Most seats of a venue.
pub const SEATS_MAX: usize = 200_000;

/// Most zones, and most categories, of a venue.
const NAMES_MAX: usize = 10_000;

/// Most bytes of the names of all zones and categories: each list of venues has them.
const NAMES_BYTES_MAX: usize = 256 * 1024;

/// Longest name or label, in bytes.
const LABEL_BYTES_MAX: usize = 200;

/// Largest coordinate of a position, relative to its row or zone, in units of the plan.
const COORDINATE_MAX: f64 = 1_000_000.0;

pub(crate) fn check_count(path: &str, count: usize) -> Result<(), PlanError> {
    if count <= NAMES_MAX {
        return Ok(());
    }
    Err(PlanError::at(path, format!("{count} of them; at most {NAMES_MAX} are accepted")))
}

pub(crate) fn check_names_together(zones: &[Box<str>], categories: &[Box<str>]) -> Result<(), PlanError> {
    let bytes: usize = zones.iter().chain(categories).map(|name| name.len()).sum();
    if bytes <= NAMES_BYTES_MAX {
        return Ok(());
    }
    let message = format!(
        "their names and those of the categories have {bytes} bytes; at most {NAMES_BYTES_MAX} are accepted"
    );
    Err(PlanError::at("zones", message))
}

pub(crate) fn check_label(path: impl Into<String>, label: &str) -> Result<(), PlanError> {
    find_label_fault(label).map_err(|wrong| PlanError::at(path, wrong))
}

/// As [`check_label`], without a path. Building one for each of 200,000 seats would cost more than the check.
pub(crate) fn find_label_fault(label: &str) -> Result<(), String> {
    if label.len() > LABEL_BYTES_MAX {
        return Err(format!("has {} bytes; at most {LABEL_BYTES_MAX} are accepted", label.len()));
    }
    if label.chars().any(char::is_control) {
        return Err("must not contain control characters".into());
    }
    Ok(())
}

pub(crate) fn is_in_range(point: Point) -> bool {
    point.x.abs() <= COORDINATE_MAX && point.y.abs() <= COORDINATE_MAX
}

/// Checks the position of the item at `path`, and names the coordinate that is out of range.
pub(crate) fn check_point(path: &str, point: Point) -> Result<(), PlanError> {
    for (axis, value) in [("x", point.x), ("y", point.y)] {
        if value.abs() > COORDINATE_MAX {
            let message =
                format!("{value} is out of range: -{COORDINATE_MAX} to {COORDINATE_MAX} is accepted");
            return Err(PlanError::at(format!("{path}.position.{axis}"), message));
        }
    }
    Ok(())
}
