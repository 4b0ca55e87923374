//! Tells what kind of file a plan is, by its content.

use earlybird_tables::ListOptions;
use earlybird_text::encoding::decode_text;
use encoding_rs::Encoding;

use crate::bounds::PLAN_BYTES_MAX;
use crate::error::PlanError;
use crate::json::read_json;
use crate::plan::Plan;
use crate::seat_list::read_seat_list;
use crate::warnings::Warnings;

/// Reads a JSON plan, or a seat list as CSV or xlsx. The size is checked first.
pub(crate) fn read_plan(
    file: &[u8],
    options: &ListOptions,
    warnings: &mut Warnings,
) -> Result<Plan, PlanError> {
    if file.len() > PLAN_BYTES_MAX {
        return Err(PlanError::document(format!(
            "the seating plan has {} bytes; at most {PLAN_BYTES_MAX} (32 MiB) are accepted",
            file.len()
        )));
    }
    if file.starts_with(b"%PDF") {
        return Err(PlanError::unsupported("a PDF"));
    }
    if file.starts_with(b"\x89PNG") || file.starts_with(b"\xff\xd8\xff") {
        return Err(PlanError::unsupported("a picture"));
    }
    // Zero bytes are the other half of ASCII characters in UTF-16.
    let content = &file[Encoding::for_bom(file).map_or(0, |(_, mark_bytes)| mark_bytes)..];
    let mut signs = content.iter().filter(|byte| !byte.is_ascii_whitespace() && **byte != 0);
    match (signs.next(), signs.next()) {
        (None, _) => {
            Err(PlanError::document("the seating plan is empty; a JSON object or a seat list is expected"))
        }
        (Some(b'`'), _) if !content.contains(&b'{') => read_seat_list(file, options, warnings),
        // JSON, also behind a comment or a code fence, so that the error says so. A seat list can start with a title in
        // square brackets.
        (Some(b'{' | b'`'), _) | (Some(b'/'), Some(b'/' | b'*')) | (Some(b'['), Some(b'{' | b'[' | b']')) => {
            if *options != ListOptions::default() {
                return Err(PlanError::document(
                    "the file is JSON; columns, a sheet and a header line are only for a seat list",
                ));
            }
            read_json(&decode_text(file).map_err(|error| PlanError::document(error.to_string()))?)
        }
        (Some(b'<'), Some(b'?' | b'!' | b's' | b'h')) => Err(PlanError::unsupported("XML, SVG or HTML")),
        _ => read_seat_list(file, options, warnings),
    }
}
