//! How an outcome is printed.

use std::io::Write as _;

use clap::ValueEnum;
use comfy_table::presets::UTF8_FULL_CONDENSED;
use comfy_table::{Cell, CellAlignment, Table};
use earlybird_tables::{escape_controls, is_terminal_control, quote_csv_text};
use indicatif::{ProgressBar, ProgressStyle};
use serde::{Serialize, Serializer};
use serde_json::Value;

use crate::failure::Failure;

/// The form of what is printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Output {
    /// Human-readable text
    Table,
    /// One JSON value
    Json,
}

/// An outcome: JSON as it is, and a text for people.
pub(crate) trait Shown: Serialize {
    fn text(&self) -> String;
}

impl Output {
    /// Prints an outcome on the standard output.
    pub(crate) fn print(self, outcome: &impl Shown) -> Result<(), Failure> {
        match self {
            Self::Table => print_line(&escape_lines(&outcome.text())),
            Self::Json => Self::print_json(outcome),
        }
    }

    pub(crate) fn print_json(outcome: &impl Serialize) -> Result<(), Failure> {
        print_line(&escape_json(&serde_json::to_string_pretty(outcome).map_err(Failure::failed)?))
    }
}

fn print_line(text: &str) -> Result<(), Failure> {
    // Not println!, which panics when a pipe is closed.
    writeln!(std::io::stdout(), "{}", text.trim_end()).map_err(Failure::failed)
}

/// Escapes terminal controls in a text of several lines.
pub(crate) fn escape_lines(text: &str) -> String {
    text.split('\n').map(escape_controls).collect::<Vec<String>>().join("\n")
}

/// Escapes the terminal controls that JSON allows in strings. The value stays the same.
pub(crate) fn escape_json(json: &str) -> String {
    let mut escaped = String::with_capacity(json.len());
    for character in json.chars() {
        if character > '~' && is_terminal_control(character) {
            escaped.push_str(&format!("\\u{:04x}", u32::from(character)));
        } else {
            escaped.push(character);
        }
    }
    escaped
}

/// A bar on the error stream, which fills up to this length.
pub(crate) fn progress(length: u64, template: &str) -> ProgressBar {
    let style = ProgressStyle::with_template(template).unwrap_or_else(|_| ProgressStyle::default_bar());
    ProgressBar::new(length).with_style(style)
}

/// A line of a table.
pub(crate) trait Row {
    /// The columns' names. Those that begin with a space are of numbers, and stand at the right.
    const HEADER: &'static [&'static str];

    /// A text for each column.
    fn cells(&self) -> Vec<String>;
}

/// A message of the API that is printed as one JSON object.
pub(crate) trait JsonFields {
    /// The names and values, in the order in which they are printed.
    fn json_fields(&self) -> Vec<(&'static str, Value)>;
}

/// A row that needs nothing but one message of the API.
#[derive(Debug, derive_more::Deref, derive_more::From)]
pub(crate) struct MessageRow<M>(M);

impl<M: JsonFields> Serialize for MessageRow<M> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.json_fields())
    }
}

impl<M: JsonFields> Shown for MessageRow<M>
where
    Self: Row,
{
    fn text(&self) -> String {
        table(std::slice::from_ref(self), "")
    }
}

/// Rows that are printed as a table, or as a JSON array.
#[derive(Serialize)]
#[serde(transparent)]
pub(crate) struct Listing<R> {
    rows: Vec<R>,
    /// Printed instead of an empty table.
    #[serde(skip)]
    none: &'static str,
}

impl<R> Listing<R> {
    pub(crate) fn new(rows: Vec<R>, none: &'static str) -> Self {
        Self { rows, none }
    }

    /// A row for each message of the API.
    pub(crate) fn of(messages: Vec<impl Into<R>>, none: &'static str) -> Self {
        Self::new(messages.into_iter().map(Into::into).collect(), none)
    }
}

impl<R: Row + Serialize> Shown for Listing<R> {
    fn text(&self) -> String {
        table(&self.rows, self.none)
    }
}

pub(crate) fn print_csv<R: Row>(rows: &[R]) -> Result<(), Failure> {
    write!(std::io::stdout(), "{}", write_csv(rows)).map_err(Failure::failed)
}

/// Rows for a spreadsheet. A text is never read as a formula, and Excel needs the byte order mark to read UTF-8.
pub(crate) fn write_csv<R: Row>(rows: &[R]) -> String {
    let write_cell = |(heading, text): (&&str, String)| {
        if heading.starts_with(' ') { text } else { quote_csv_text(&escape_controls(&text)) }
    };
    let headings: Vec<&str> = R::HEADER.iter().map(|heading| heading.trim_start()).collect();
    let mut csv = format!("\u{feff}{}\n", headings.join(","));
    for row in rows {
        csv += &R::HEADER.iter().zip(row.cells()).map(write_cell).collect::<Vec<_>>().join(",");
        csv.push('\n');
    }
    csv
}

/// A table of rows; a line that says that there are none.
pub(crate) fn table<R: Row>(rows: &[R], none: &str) -> String {
    if rows.is_empty() {
        return none.to_owned();
    }
    let mut table = Table::new();
    table.load_style(UTF8_FULL_CONDENSED).set_header(R::HEADER.iter().map(|name| name.trim_start()));
    for row in rows {
        table.add_row(R::HEADER.iter().zip(row.cells()).map(|(name, text)| {
            let alignment = if name.starts_with(' ') { CellAlignment::Right } else { CellAlignment::Left };
            Cell::new(escape_controls(&text)).set_alignment(alignment)
        }));
    }
    table.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escaped_json_has_the_same_value() {
        let value = serde_json::json!({ "reason": "석\x1b\u{7f}\u{9b}\u{202e}" });
        let json = escape_json(&value.to_string());
        assert_eq!(json, r#"{"reason":"석\u001b\u007f\u009b\u202e"}"#);
        assert_eq!(serde_json::from_str::<serde_json::Value>(&json).unwrap(), value);
    }
}
