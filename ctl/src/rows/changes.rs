//! What a file changes.

use std::cmp::Reverse;
use std::collections::HashMap;

use serde::Serialize;

use crate::names::short;
use crate::output::{Row, Shown, table};
use crate::sale_file::FieldChange;

const PERFORMANCES: &str = "performances/";

/// Fields that have other values than before.
#[derive(Debug, Default, Serialize)]
#[serde(transparent)]
pub(crate) struct Changes {
    rows: Vec<ChangeRow>,
}

#[derive(Clone, Debug, Serialize)]
struct ChangeRow {
    /// What it is a field of, such as `performances/carmen`.
    name: String,
    field: String,
    /// Empty if it was not there.
    before: String,
    /// Empty if it is not there any more.
    after: String,
}

impl Changes {
    pub(crate) fn add(&mut self, name: &str, changes: Vec<FieldChange>) {
        let to_row =
            |FieldChange { field, before, after }| ChangeRow { name: name.to_owned(), field, before, after };
        self.rows.extend(changes.into_iter().map(to_row));
    }
}

/// Short labels for groups of performances, which are explained below the table.
#[derive(Default)]
struct Legend<'c> {
    labels: HashMap<Vec<&'c str>, String>,
    /// How many groups there are of each size.
    counts: HashMap<usize, usize>,
    lines: Vec<String>,
}

impl<'c> Legend<'c> {
    fn label(&mut self, mut names: Vec<&'c str>) -> String {
        if names.len() < 2 {
            return names.concat();
        }
        names.sort_unstable();
        let label = self.labels.entry(names).or_insert_with_key(|names| {
            let (size, count) = (names.len(), self.counts.entry(names.len()).or_default());
            *count += 1;
            let number = if *count > 1 { format!(" ({count})") } else { String::new() };
            let ids: Vec<String> = names.iter().map(|name| short(name)).collect();
            self.lines.push(format!("{size} performances{number}: {}", ids.join(", ")));
            format!("{size} performances{number}")
        });
        label.clone()
    }
}

/// One row for each change that performances share, the most widely shared first.
fn merge_performances<'c>(rows: &'c [ChangeRow], legend: &mut Legend<'c>) -> Vec<ChangeRow> {
    let (mut groups, mut places) = (Vec::<(&ChangeRow, Vec<&str>)>::new(), HashMap::new());
    for row in rows {
        let place = *places.entry((&row.field, &row.before, &row.after)).or_insert(groups.len());
        if place == groups.len() {
            groups.push((row, Vec::new()));
        }
        groups[place].1.push(&row.name);
    }
    groups.sort_by_key(|(_, names)| Reverse(names.len()));
    groups.into_iter().map(|(row, names)| ChangeRow { name: legend.label(names), ..row.clone() }).collect()
}

/// The list, such as `dates`, in which a row adds or removes a performance.
fn find_list_of_performances(row: &ChangeRow) -> Option<&str> {
    let (list, item) = row.field.split_once(' ')?;
    (item.starts_with(PERFORMANCES) && (item == row.before || item == row.after)).then_some(list)
}

/// One row for all performances that a show or a campaign gains and loses.
fn merge_list<'c>(rows: &'c [ChangeRow], list: &str, legend: &mut Legend<'c>) -> ChangeRow {
    let mut label = |cell: fn(&ChangeRow) -> &str| {
        legend.label(rows.iter().map(cell).filter(|name| !name.is_empty()).collect())
    };
    let (before, after) = (label(|row| &row.before), label(|row| &row.after));
    ChangeRow { name: rows[0].name.clone(), field: list.to_owned(), before, after }
}

impl Row for ChangeRow {
    const HEADER: &'static [&'static str] = &["what", "field", "before", "after"];

    fn cells(&self) -> Vec<String> {
        vec![self.name.clone(), self.field.clone(), self.before.clone(), self.after.clone()]
    }
}

impl Shown for Changes {
    fn text(&self) -> String {
        let is_of_performance = |row: &ChangeRow| row.name.starts_with(PERFORMANCES);
        let runs = self.rows.chunk_by(|row, next| {
            (is_of_performance(row) && is_of_performance(next))
                || (row.name == next.name
                    && find_list_of_performances(row) == find_list_of_performances(next))
        });
        let (mut rows, mut legend) = (Vec::new(), Legend::default());
        for run in runs {
            if is_of_performance(&run[0]) {
                rows.extend(merge_performances(run, &mut legend));
            } else if let Some(list) = find_list_of_performances(&run[0]) {
                rows.push(merge_list(run, list, &mut legend));
            } else {
                rows.extend_from_slice(run);
            }
        }
        [vec![table(&rows, "nothing to change")], legend.lines].concat().join("\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn people_see_what_was_and_what_is() {
        let mut changes = Changes::default();
        assert_eq!(changes.text(), "nothing to change");
        let change = |field: &str, before: &str, after: &str| FieldChange {
            field: field.to_owned(),
            before: before.to_owned(),
            after: after.to_owned(),
        };
        let price = change("prices VIP", "amount_minor 80000", "amount_minor 90000");
        let rows = vec![price, change("start_time", "", "2027-05-01T19:30:00")];
        changes.add("performances/carmen", rows);
        assert_eq!(
            changes.text(),
            "\
┌─────────────────────┬────────────┬────────────────────┬─────────────────────┐
│ what                ┆ field      ┆ before             ┆ after               │
╞═════════════════════╪════════════╪════════════════════╪═════════════════════╡
│ performances/carmen ┆ prices VIP ┆ amount_minor 80000 ┆ amount_minor 90000  │
│ performances/carmen ┆ start_time ┆                    ┆ 2027-05-01T19:30:00 │
└─────────────────────┴────────────┴────────────────────┴─────────────────────┘"
        );
        assert_eq!(serde_json::to_value(&changes).expect("it serialises")[1]["before"], "");
    }
}
