//! Parses a JSON seating plan, and reports errors of the document itself: its syntax, nesting, size and types.

use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::error::Category as Fault;

use crate::error::PlanError;
use crate::plan::Plan;

/// Deepest nesting of arrays and objects. A plan needs nine levels; extensions get some room.
const NESTING_LEVELS_MAX: usize = 64;

/// Most objects of a document. It bounds the memory of parsing: `{}` has two bytes, and an area takes 300. A plan of
/// 200,000 rows with one seat each has 800,000.
const OBJECTS_MAX: usize = 1_000_000;

/// The fields by which a chart of seats.io is known.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ChartFields {
    sub_chart: Option<IgnoredAny>,
    venue_type: Option<IgnoredAny>,
}

pub(crate) fn read_json(json: &str) -> Result<Plan, PlanError> {
    check_structure(json.as_bytes())?;
    let mut document = serde_json::Deserializer::from_str(json);
    let plan: Plan = serde_path_to_error::deserialize(&mut document).map_err(|error| {
        if serde_json::from_str(json)
            .is_ok_and(|chart: ChartFields| chart.sub_chart.or(chart.venue_type).is_some())
        {
            return PlanError::unsupported("a seats.io chart");
        }
        plan_error(error)
    })?;
    document.end().map_err(|error| PlanError::document(format!("not JSON: {error}")))?;
    Ok(plan)
}

/// Refuses deep nesting and too many objects wherever they are, before anything is allocated for them.
fn check_structure(json: &[u8]) -> Result<(), PlanError> {
    let (mut level, mut in_string, mut escaped) = (0_usize, false, false);
    let mut objects = 0;
    for (offset, byte) in json.iter().enumerate() {
        if in_string {
            match byte {
                _ if escaped => escaped = false,
                b'\\' => escaped = true,
                b'"' => in_string = false,
                _ => {}
            }
            continue;
        }
        match byte {
            b'"' => in_string = true,
            b'[' | b'{' => level += 1,
            b']' | b'}' => level = level.saturating_sub(1),
            _ => {}
        }
        objects += usize::from(*byte == b'{');
        if objects > OBJECTS_MAX {
            return Err(PlanError::document(format!(
                "the plan has more than {OBJECTS_MAX} JSON objects (seats, rows, areas and points), which is the limit"
            )));
        }
        if level > NESTING_LEVELS_MAX {
            return Err(PlanError::document(format!(
                "nested deeper than {NESTING_LEVELS_MAX} levels at byte {offset}"
            )));
        }
    }
    Ok(())
}

/// The parser's error with the path of the field.
fn plan_error(error: serde_path_to_error::Error<serde_json::Error>) -> PlanError {
    let path = error.path().to_string();
    let inner = error.into_inner();
    match inner.classify() {
        Fault::Syntax | Fault::Eof | Fault::Io => PlanError::document(format!("not JSON: {inner}")),
        Fault::Data if path == "." => PlanError::document(inner.to_string()),
        Fault::Data => PlanError::at(path, inner.to_string()),
    }
}
