//! Reads the `seats` of an allotment or a seat note. The API has indexes, and a file has the names that people know.

use prost_reflect::FieldDescriptor;

use super::tree::{Content, Tree};
use crate::seat_names::{SeatGroup, SeatSelection};

pub(super) const SEATS_NEEDED: &str =
    "a list of seats is needed, such as seats = [\"Stalls/A/3\", { zone = \"Floor\", numbers = \"1-500\" }]";

pub(super) fn is_selected_by_name(field: &FieldDescriptor) -> bool {
    matches!(field.full_name(), "earlybird.v1.Allotment.seats" | "earlybird.v1.SeatNote.seats")
}

/// Reads one item of the list.
pub(super) fn read_selection(item: &Tree) -> Result<SeatSelection, String> {
    if let Some(label) = item.text() {
        return Ok(SeatSelection::Label(label.to_owned()));
    }
    if item.entries().is_empty() {
        return Err(SEATS_NEEDED.to_owned());
    }
    let mut group = SeatGroup::default();
    for (key, value) in item.entries() {
        let one = || read_name(value).ok_or_else(|| format!("{key} needs a name in quotes"));
        let several = || {
            let names = match value.items() {
                [] => read_name(value).map(|name| vec![name]),
                items => items.iter().map(|item| read_name(item)).collect(),
            };
            names.ok_or_else(|| format!("{key} needs a text in quotes, or a list of them"))
        };
        match key.as_str() {
            "zone" => group.zone = Some(one()?),
            "category" => group.category = Some(one()?),
            "row" => group.rows = several()?,
            "numbers" => {
                group.numbers = several()?
                    .iter()
                    .map(|text| split_numbers(text))
                    .collect::<Result<Vec<_>, _>>()?
                    .concat();
            }
            _ => return Err(format!("there is no field `{key}` here: zone, row, numbers, category")),
        }
    }
    Ok(SeatSelection::Group(group))
}

/// Rows and seats are often named by numbers, so these need no quotes.
fn read_name(value: &Tree) -> Option<String> {
    match &value.content {
        Content::Text(text) => Some(text.clone()),
        Content::Integer(number) => Some(number.to_string()),
        _ => None,
    }
}

/// Splits a text such as `5-12, 15`. In `1-1,500` the comma may be a thousands separator, so such a text is refused.
fn split_numbers(text: &str) -> Result<Vec<String>, String> {
    let may_be_thousands = |part: &str| part.bytes().take_while(u8::is_ascii_digit).count() == 3;
    if text.split(',').skip(1).any(may_be_thousands) {
        return Err(format!(
            "{text:?} is ambiguous: leave out thousands separators, and write a space after a comma between numbers"
        ));
    }
    Ok(text.split(',').map(|part| part.trim().to_owned()).collect())
}
