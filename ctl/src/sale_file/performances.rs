//! Expands `[defaults]`, `[[performances]]`, their `dates` and refund tables into one table for each performance.

use std::collections::HashMap;
use std::rc::Rc;

use jiff::tz::TimeZone;

use super::faults::Faults;
use super::fields::read_fixed_time;
use super::files::{find_beside, read_text};
use super::ids::{check_id, suggest_id};
use super::syntax::{parse_json, parse_toml};
use super::tree::{Content, Tree};

const PERFORMANCES_MAX: usize = 20_000;
/// Most values of all performances together, with defaults counted for each.
const EXPANDED_VALUES_MAX: usize = 2_000_000;
const REFUND_TABLE_BYTES_MAX: u64 = 1 << 20;

const REFUND_POLICY: &str = "refund_policy";

pub(super) struct PerformanceTable {
    pub(super) table: Rc<Tree>,
    /// Whether some of its lines may also belong to other performances.
    pub(super) shares_lines: bool,
    /// Whether it is an item of `dates` without an id of its own.
    pub(super) is_id_derived: bool,
}

/// The performances of the file `root`, in their order.
pub(super) fn expand_performances(
    root: &Tree,
    zone: &TimeZone,
    faults: &mut Faults,
) -> Vec<PerformanceTable> {
    let mut expansion =
        Expansion { zone, faults, refund_tables: HashMap::new(), expanded: Vec::new(), size: 0 };
    let defaults = root.get("defaults").and_then(|defaults| expansion.read_defaults(defaults));
    let Some(performances) = root.get("performances") else { return Vec::new() };
    // `[performances]` in single brackets is one performance.
    let tables = match &performances.content {
        Content::List(tables) => tables.as_slice(),
        _ => std::slice::from_ref(performances),
    };
    for table in tables {
        if let Err(limit) = expansion.add_table(defaults.as_ref(), table) {
            expansion.faults.add(&table.origin, format!("the file has more than {limit}; split it"));
            return Vec::new();
        }
    }
    expansion.expanded
}

struct Expansion<'a> {
    zone: &'a TimeZone,
    faults: &'a mut Faults,
    /// By file name, so that each is read once.
    refund_tables: HashMap<String, Rc<Tree>>,
    expanded: Vec<PerformanceTable>,
    size: usize,
}

impl Expansion<'_> {
    fn read_defaults(&mut self, defaults: &Rc<Tree>) -> Option<Rc<Tree>> {
        if !defaults.is_table() {
            self.faults.add(&defaults.origin, "a table is needed: write [defaults], in single brackets");
            return None;
        }
        let mut defaults = self.with_refund_table(defaults);
        for key in ["id", "dates"] {
            if let Some(value) = defaults.get(key) {
                self.faults
                    .add(&value.origin, format!("{key} cannot have a default; move it to [[performances]]"));
                defaults = defaults.with(key, None);
            }
        }
        Some(defaults)
    }

    /// The error is the limit that the file exceeds.
    fn add_table(&mut self, defaults: Option<&Rc<Tree>>, table: &Rc<Tree>) -> Result<(), String> {
        if !table.is_table() {
            self.faults.add(&table.origin, "a table is needed: start each performance with [[performances]]");
            return Ok(());
        }
        let own = self.with_refund_table(&table.with("dates", None));
        let common = defaults.map_or_else(|| Rc::clone(&own), |defaults| Tree::overlay(defaults, &own));
        let Some(dates) = table.get("dates") else {
            let shares_lines = defaults.is_some();
            return self.add_performance(PerformanceTable {
                table: common,
                shares_lines,
                is_id_derived: false,
            });
        };
        if let Some(start) = table.get("start_time") {
            self.faults.add(&start.origin, "start_time and dates exclude each other; remove one of them");
        }
        if dates.items().is_empty() {
            if !dates.is_reported() {
                self.faults
                    .add(&dates.origin, "a list of times is needed, such as dates = [2027-05-01 19:30]");
            }
            let table = common.with("start_time", Some(reported(dates)));
            return self.add_performance(PerformanceTable {
                table,
                shares_lines: true,
                is_id_derived: false,
            });
        }
        let id_prefix = self.read_id_prefix(table);
        for date in dates.items() {
            let is_id_derived = date.get("id").is_none();
            let table = Tree::overlay(&common, &self.read_date(date, &id_prefix));
            self.add_performance(PerformanceTable { table, shares_lines: true, is_id_derived })?;
        }
        Ok(())
    }

    fn add_performance(&mut self, performance: PerformanceTable) -> Result<(), String> {
        self.size += performance.table.size;
        if self.size > EXPANDED_VALUES_MAX {
            return Err(format!(
                "{EXPANDED_VALUES_MAX} values when the defaults are counted for each performance"
            ));
        }
        if self.expanded.len() == PERFORMANCES_MAX {
            return Err(format!("{PERFORMANCES_MAX} performances"));
        }
        self.expanded.push(performance);
        Ok(())
    }

    /// The `id` of a table with dates. A wrong one is reported once, and a valid one stands in for it.
    fn read_id_prefix(&mut self, table: &Tree) -> String {
        let id = table.get("id");
        let text = id.and_then(|id| id.text());
        let checked =
            text.map_or_else(|| Err("an id is needed, such as id = \"carmen\"".to_owned()), check_id);
        if let Err(message) = checked
            && !id.is_some_and(|id| id.is_reported())
        {
            self.faults.add(id.map_or(&table.origin, |id| &id.origin), message);
        }
        suggest_id(text.unwrap_or_default())
    }

    /// An item of `dates` as a table with `start_time` and `id`.
    fn read_date(&mut self, date: &Rc<Tree>, id_prefix: &str) -> Rc<Tree> {
        let mut date =
            if date.is_table() { self.with_refund_table(date) } else { Tree::wrap("start_time", date) };
        if date.get("start_time").is_none() {
            self.faults
                .add(&date.origin, "a date needs a start_time, as in { start_time = 2027-05-01 19:30 }");
            date = date.with("start_time", Some(reported(&date)));
        }
        if date.get("id").is_some() {
            return date;
        }
        // A wrong start is reported with the other fields.
        let start = date.get("start_time").and_then(|start| read_fixed_time(start, self.zone).ok());
        let id = start.map_or(Content::Reported, |start| {
            Content::Text(format!(
                "{id_prefix}-{}",
                start.to_zoned_datetime(self.zone.clone()).strftime("%Y%m%d-%H%M")
            ))
        });
        date.with("id", Some(Tree::new(date.origin.clone(), id)))
    }

    /// Replaces a file name in `refund_policy` with the table in that file.
    fn with_refund_table(&mut self, table: &Rc<Tree>) -> Rc<Tree> {
        let Some((named, name)) = table.get(REFUND_POLICY).and_then(|named| Some((named, named.text()?)))
        else {
            return Rc::clone(table);
        };
        if !self.refund_tables.contains_key(name) {
            let policy = self.read_refund_table(named, name).unwrap_or_else(|| reported(named));
            self.refund_tables.insert(name.to_owned(), policy);
        }
        table.with(REFUND_POLICY, self.refund_tables.get(name).cloned())
    }

    fn read_refund_table(&mut self, named: &Tree, name: &str) -> Option<Rc<Tree>> {
        let read = find_beside(&named.origin.file, name)
            .and_then(|path| Ok((read_text(&path, REFUND_TABLE_BYTES_MAX)?, path.display().to_string())));
        let (text, path) = read.map_err(|cause| self.faults.add(&named.origin, cause)).ok()?;
        let is_json = text.trim_start().starts_with('{') || name.to_ascii_lowercase().ends_with(".json");
        let mut policy = if is_json {
            parse_json(&path, &text, self.faults)
        } else {
            parse_toml(&path, &text, self.faults)
        }?;
        if policy.entries().is_empty() {
            self.faults.add(&named.origin, format!("{path} has no fields of a refund policy, such as steps"));
            return None;
        }
        Rc::make_mut(&mut policy).is_complete = true;
        Some(policy)
    }
}

fn reported(wrong: &Tree) -> Rc<Tree> {
    Tree::new(wrong.origin.clone(), Content::Reported)
}
