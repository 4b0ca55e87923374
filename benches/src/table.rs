//! The rows as people read them, and as programs do.

use std::path::Path;

use anyhow::Context;
use comfy_table::presets::ASCII_MARKDOWN;
use comfy_table::{CellAlignment, Table};
use serde::Serialize;

use crate::machine::Machine;
use crate::row::{Figure, Goal, Row, Unit, Verdict};

/// The table, in Markdown.
#[must_use]
pub fn render(rows: &[Row]) -> String {
    let mut table = Table::new();
    table.load_style(ASCII_MARKDOWN);
    table.set_header(["benchmark", "measured", "peer", "ratio", "target", "result"]);
    let mut above = None;
    for row in rows {
        // A second peer of one figure has no cells of its own for it.
        let before = above.replace((&row.what, row.measured));
        let is_repeated = before == Some((&row.what, row.measured));
        let name = shorten_name(&row.what, before.map_or("", |(what, _)| what));
        table.add_row([
            if is_repeated { String::new() } else { name },
            if is_repeated { String::new() } else { figure(row.measured) },
            row.peer.as_ref().map_or_else(String::new, |(name, peer)| format!("{} {name}", figure(*peer))),
            row.ratio().map_or_else(String::new, |ratio| format!("{ratio:.2}")),
            goal(row),
            verdict(row.verdict()).to_owned(),
        ]);
    }
    for index in 1..5 {
        if let Some(column) = table.column_mut(index) {
            column.set_cell_alignment(CellAlignment::Right);
        }
    }
    table.to_string()
}

/// The part before the colon names the load. An ellipsis stands for the load of the row above.
fn shorten_name(name: &str, above: &str) -> String {
    match (name.split_once(": "), above.split_once(": ")) {
        (Some((load, figure)), Some((load_above, _))) if load == load_above => format!("…{figure}"),
        _ => name.to_owned(),
    }
}

/// Writes rows and machine to a file.
///
/// # Errors
/// When the file cannot be written.
pub fn write_json(path: &Path, machine: &Machine, rows: &[Row]) -> anyhow::Result<()> {
    #[derive(Serialize)]
    struct Told<'r> {
        #[serde(flatten)]
        row: &'r Row,
        ratio: Option<f64>,
        verdict: Verdict,
    }
    let told: Vec<Told<'_>> =
        rows.iter().map(|row| Told { row, ratio: row.ratio(), verdict: row.verdict() }).collect();
    let report = serde_json::json!({ "machine": machine, "rows": told });
    std::fs::write(path, serde_json::to_vec_pretty(&report)?)
        .with_context(|| format!("cannot write {}", path.display()))
}

/// A figure for people, with its unit.
#[must_use]
pub fn figure(figure: Figure) -> String {
    let number = number(figure.value);
    match figure.unit {
        Unit::PerSecond => format!("{number}/s"),
        Unit::Milliseconds => format!("{number} ms"),
        Unit::Bytes => format!("{number} B"),
        Unit::Count => number,
        Unit::Percent => format!("{number}%"),
        Unit::Minutes => format!("{number} min"),
    }
}

fn goal(row: &Row) -> String {
    let value = |value| figure(Figure { value, unit: row.measured.unit });
    match row.goal {
        Goal::AtLeast(least) => format!("≥ {}", value(least)),
        Goal::AtMost(most) => format!("≤ {}", value(most)),
        Goal::TimesPeer(times) => format!("≥ {times}×"),
        Goal::AtMostTimesPeer(times) => format!("≤ {times}×"),
        Goal::None => String::new(),
    }
}

fn verdict(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Ok => "ok",
        Verdict::Short => "SHORT",
        Verdict::Shown => "",
    }
}

/// Three digits that count, and thousands apart.
fn number(value: f64) -> String {
    if value < 100.0 && value.fract() != 0.0 {
        return if value < 10.0 { format!("{value:.2}") } else { format!("{value:.1}") };
    }
    let digits = format!("{value:.0}");
    let mut text = String::with_capacity(digits.len() + digits.len() / 3);
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(value: f64, expected: &str) {
        assert_eq!(number(value), expected);
    }

    #[test]
    fn rows_of_one_load_name_it_once() {
        assert_eq!(shorten_name("churn at 5/s: p99", "churn at 5/s: p50"), "…p99");
        assert_eq!(shorten_name("churn at 9/s: p99", "churn at 5/s: p50"), "churn at 9/s: p99");
        assert_eq!(shorten_name("session", "session"), "session");
    }

    #[test]
    fn numbers_are_short_and_readable() {
        check(0.0, "0");
        check(0.1234, "0.12");
        check(12.34, "12.3");
        check(999.6, "1,000");
        check(1_234_567.8, "1,234,568");
    }

    #[test]
    fn a_missed_target_is_shown() {
        let row = Row::new("echo", Figure::per_second(10.0), Goal::TimesPeer(0.5))
            .against("echo", Figure::per_second(40.0));
        let table = render(&[row]);
        assert!(table.contains("SHORT") && table.contains("0.25") && table.contains("≥ 0.5×"), "{table}");
    }
}
