//! The file that `apply` reads: a venue, the performances at it, and the show that they belong to.
//!
//! Its fields are those of the API, so a file can say whatever the API can, and what a node refuses has its line in the file.
//!
//! ```text
//! text ──syntax──► tree ──performances──► one table for each resource ──fields──► messages of the API
//! ```

mod compare;
mod faults;
mod fields;
mod files;
mod ids;
mod list_options;
mod performances;
mod refund_steps;
mod seat_selections;
mod section;
mod syntax;
mod times;
mod tree;
mod values;

use std::collections::HashMap;
use std::path::Path;
use std::rc::Rc;

use earlybird_proto::reflection::DESCRIPTORS;
use earlybird_tables::ListOptions;
use jiff::tz::TimeZone;
use prost_reflect::MessageDescriptor;

pub(crate) use self::compare::FieldChange;
pub(crate) use self::faults::{Faults, write_line};
pub(crate) use self::files::{PICTURE_BYTES_MAX, read_bytes, read_text};
use self::performances::{PerformanceTable, expand_performances};
pub(crate) use self::section::{Section, WAITING_ROOM};
pub(crate) use self::times::read_time;
use self::tree::{Content, Tree};
use crate::failure::Failure;

const FILE_BYTES_MAX: u64 = 16 << 20;

const TABLES: [&str; 8] =
    ["venue", "show", "performances", "defaults", "waiting_rooms", "access_codes", "campaigns", "ballots"];
pub(crate) const SEATING_PLAN: &str = "seating_plan";

/// A sale file, as far as it could be read.
#[derive(Debug)]
pub(crate) struct SaleFile {
    pub(crate) venue: Section,
    /// How the venue's seat list is read.
    pub(crate) list_options: ListOptions,
    pub(crate) show: Option<Section>,
    pub(crate) performances: Vec<Section>,
    pub(crate) waiting_rooms: Vec<Section>,
    pub(crate) code_sets: Vec<Section>,
    pub(crate) campaigns: Vec<Section>,
    pub(crate) ballots: Vec<Section>,
    /// The errors that can be found without a node. A file that has any must not be applied.
    pub(crate) faults: Faults,
}

impl SaleFile {
    /// # Errors
    /// The file cannot be read, or is too broken for a node to check the rest of it.
    pub(crate) fn read(path: &Path) -> Result<Self, Failure> {
        let text = files::read_text(path, FILE_BYTES_MAX).map_err(Failure::usage)?;
        Self::parse(&path.display().to_string(), &text)
    }

    pub(crate) fn parse(path: &str, text: &str) -> Result<Self, Failure> {
        let mut faults = Faults::default();
        let Some(root) = syntax::parse_toml(path, text, &mut faults) else {
            return Err(Failure::usage(faults));
        };
        for (key, table) in root.entries().iter().filter(|(key, _)| !TABLES.contains(&key.as_str())) {
            faults.add(&table.origin, format!("there is no table `{key}`: {}", TABLES.join(", ")));
        }
        if root.get("venue").is_none() {
            faults.add(&root.origin, "a [venue] table with an id and a time_zone is needed");
        }
        let [venue, show] = ["venue", "show"].map(|key| find_single_table(&root, key, &mut faults));
        let Some(venue) = venue else { return Err(Failure::usage(faults)) };
        let (venue, zone) = read_venue_keys(venue, &mut faults);
        let list_options = list_options::read_list_options(&venue, &mut faults);

        let find_message = |name: &str| {
            let message = DESCRIPTORS.get_message_by_name(&format!("earlybird.v1.{name}"));
            message.ok_or_else(|| Failure::failed(format!("the API has no message {name}")))
        };
        let venue = Section::read(venue, find_message("Venue")?, &zone, false, &mut faults);
        let (show_message, performance_message) = (find_message("Show")?, find_message("Performance")?);
        let show = show.map(|show| Section::read(Rc::clone(show), show_message, &zone, false, &mut faults));
        let performances: Vec<Section> = expand_performances(&root, &zone, &mut faults)
            .into_iter()
            .map(|PerformanceTable { table, shares_lines }| {
                Section::read(table, performance_message.clone(), &zone, shares_lines, &mut faults)
            })
            .collect();
        let waiting_rooms =
            read_sections(&root, "waiting_rooms", &find_message("WaitingRoom")?, &zone, &mut faults);
        let code_sets = read_sections(
            &root,
            "access_codes",
            &find_message("CreateAccessCodesRequest")?,
            &zone,
            &mut faults,
        );
        let campaigns = read_sections(&root, "campaigns", &find_message("Campaign")?, &zone, &mut faults);
        let ballots = read_sections(&root, "ballots", &find_message("Ballot")?, &zone, &mut faults);
        for (sections, noun) in [
            (&ballots, "ballot"),
            (&performances, "performance"),
            (&waiting_rooms, "waiting room"),
            (&code_sets, "set of codes"),
            (&campaigns, "campaign"),
        ] {
            check_unique_ids(sections, noun, &mut faults);
        }
        Ok(Self {
            venue,
            list_options,
            show,
            performances,
            waiting_rooms,
            code_sets,
            campaigns,
            ballots,
            faults,
        })
    }

    /// The content of the file that `seating_plan` names; none without that key.
    pub(crate) fn read_seating_plan(&self) -> Option<Result<Vec<u8>, String>> {
        let named = self.venue.table.get(SEATING_PLAN)?;
        let path = files::find_beside(&named.origin.file, named.text()?);
        Some(path.and_then(|path| files::read_bytes(&path, earlybird_plans::PLAN_BYTES_MAX as u64)))
    }
}

fn find_single_table<'t>(root: &'t Tree, key: &str, faults: &mut Faults) -> Option<&'t Rc<Tree>> {
    let found = root.get(key)?;
    if !found.is_table() {
        faults.add(&found.origin, format!("a file has one {key}: write [{key}], in single brackets"));
    }
    // The first of `[[venue]]` is checked all the same.
    found.items().first().or(Some(found)).filter(|table| table.is_table())
}

/// The tables of a list such as `[[campaigns]]`. A table in single brackets is a list of one.
fn read_sections(
    root: &Tree,
    key: &str,
    message: &MessageDescriptor,
    zone: &TimeZone,
    faults: &mut Faults,
) -> Vec<Section> {
    let Some(found) = root.get(key) else { return Vec::new() };
    let tables = if let Content::List(tables) = &found.content {
        tables.as_slice()
    } else {
        std::slice::from_ref(found)
    };
    let mut sections = Vec::new();
    for table in tables {
        if table.is_table() {
            sections.push(Section::read(Rc::clone(table), message.clone(), zone, false, faults));
        } else {
            faults.add(&table.origin, format!("a table is needed: start each with [[{key}]]"));
        }
    }
    sections
}

/// Checks the keys of a venue that are not written as the API has them. Returns the table in the form of the API, and the time zone.
/// UTC stands in for a wrong time zone, so that the times can be checked.
fn read_venue_keys(venue: &Rc<Tree>, faults: &mut Faults) -> (Rc<Tree>, TimeZone) {
    let mut refuse = |key: &str, message: &str| {
        let (Ok(wrong) | Err(wrong)) = venue.find(key);
        if !wrong.is_reported() {
            faults.add(&wrong.origin, message);
        }
        Some(Tree::new(wrong.origin.clone(), Content::Reported))
    };
    let named_zone = venue.get("time_zone").and_then(|name| {
        let zone = TimeZone::get(name.text()?.trim()).ok()?;
        Some((Tree::new(name.origin.clone(), Content::Text(zone.iana_name()?.to_owned())), zone))
    });
    let (mut table, zone) = match named_zone {
        Some((name, zone)) => (venue.with("time_zone", Some(name)), zone),
        None => {
            let wrong = refuse("time_zone", "a time zone such as \"Asia/Seoul\" is needed");
            (venue.with("time_zone", wrong), TimeZone::UTC)
        }
    };
    if let Some(named) = venue.get(SEATING_PLAN) {
        let name = named.text().ok_or_else(|| "a file name such as \"hall.json\" is needed".to_owned());
        if let Err(cause) = name.and_then(|name| files::find_beside(&named.origin.file, name)) {
            table = table.with(SEATING_PLAN, refuse(SEATING_PLAN, &cause));
        }
    }
    if let Some(front) = venue.get("front") {
        let front = match &front.content {
            Content::Text(_) => Some(Tree::wrap("area", front)),
            Content::Table(_) => Some(Tree::wrap("point", front)),
            _ => refuse(
                "front",
                "an area's label such as \"Stage\", or a point such as { x = 500, y = 0 }, is needed",
            ),
        };
        table = table.with("front", front);
    }
    (table, zone)
}

fn check_unique_ids(sections: &[Section], noun: &str, faults: &mut Faults) {
    let mut lines: HashMap<&str, usize> = HashMap::new();
    for section in sections.iter().filter(|section| !section.is_wrong("id")) {
        let (Ok(id) | Err(id)) = section.table.find("id");
        if let Some(earlier) = lines.insert(&section.id, id.origin.line) {
            let message = format!(
                "the id {:?} is used on line {earlier} already; each {noun} needs its own",
                section.id
            );
            faults.add(&id.origin, message);
        }
    }
}

#[cfg(test)]
#[path = "sale_file_tests.rs"]
mod tests;

#[cfg(test)]
mod seat_selection_tests;
