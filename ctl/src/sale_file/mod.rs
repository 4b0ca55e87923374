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

use earlybird_tables::ListOptions;
use jiff::tz::TimeZone;
use prost_reflect::MessageDescriptor;

pub(crate) use self::compare::{FieldChange, compare};
use self::faults::FOUND_MAX;
pub(crate) use self::faults::{Faults, write_line};
use self::fields::find_message;
pub(crate) use self::fields::is_writable;
pub(crate) use self::files::{PICTURE_BYTES_MAX, read_bytes, read_text};
use self::performances::expand_performances;
pub(crate) use self::section::{Section, WAITING_ROOM};
pub(crate) use self::times::read_time;
use self::tree::{Content, Tree};
pub(crate) use self::values::Notation;
use crate::failure::Failure;

const FILE_BYTES_MAX: u64 = 16 << 20;

const TABLES: [&str; 8] =
    ["venue", "show", "performances", "defaults", "waiting_rooms", "access_codes", "campaigns", "ballots"];
pub(crate) const SEATING_PLAN: &str = "seating_plan";

/// A sale file, as far as it could be read.
#[derive(Debug)]
pub(crate) struct SaleFile {
    pub(crate) venue: Section,
    /// The venue's: times without an offset are of its clocks.
    pub(crate) zone: TimeZone,
    /// Whether the file names no time zone. That is an error, unless it is read with a default.
    pub(crate) lacks_zone: bool,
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
    pub(crate) fn read(path: &Path, default_zone: Option<&str>) -> Result<Self, Failure> {
        let text = files::read_text(path, FILE_BYTES_MAX).map_err(Failure::usage)?;
        Self::parse(&path.display().to_string(), &text, default_zone)
    }

    pub(crate) fn parse(path: &str, text: &str, default_zone: Option<&str>) -> Result<Self, Failure> {
        let mut faults = Faults::default();
        let Some(root) = syntax::parse_toml(path, text, &mut faults) else {
            return Err(Failure::usage(faults));
        };
        let unknown = root.entries().iter().filter(|(key, _)| !TABLES.contains(&key.as_str()));
        for (key, table) in unknown.take(FOUND_MAX) {
            faults.add(&table.origin, format!("there is no table `{key}`: {}", TABLES.join(", ")));
        }
        if root.get("venue").is_none() {
            faults.add(&root.origin, "a [venue] table with an id is needed");
        }
        let [venue, show] = ["venue", "show"].map(|key| find_single_table(&root, key, &mut faults));
        let Some(venue) = venue else { return Err(Failure::usage(faults)) };
        let lacks_zone = venue.get("time_zone").is_none();
        let default_zone = default_zone.filter(|_| lacks_zone).map(|name| Content::Text(name.to_owned()));
        let venue = default_zone.map_or_else(
            || Rc::clone(venue),
            |name| venue.with("time_zone", Some(Tree::new(venue.origin.clone(), name))),
        );
        let (venue, zone) = read_venue_keys(&venue, &mut faults);
        let list_options = list_options::read_list_options(&venue, &mut faults);

        let venue = Section::read(venue, find_message("Venue")?, &zone, &mut faults);
        let (show_message, performance_message) = (find_message("Show")?, find_message("Performance")?);
        let show = show.map(|show| Section::read(Rc::clone(show), show_message, &zone, &mut faults));
        let mut performances: Vec<Section> = Vec::new();
        for table in expand_performances(&root, &zone, &mut faults) {
            if faults.is_full() {
                break;
            }
            let previous = performances.last();
            performances.push(Section::read_date(table, previous, &performance_message, &zone, &mut faults));
        }
        let mut waiting_rooms =
            read_sections(&root, "waiting_rooms", &find_message("WaitingRoom")?, &zone, &mut faults);
        let mut code_sets = read_sections(
            &root,
            "access_codes",
            &find_message("CreateAccessCodesRequest")?,
            &zone,
            &mut faults,
        );
        let mut campaigns = read_sections(&root, "campaigns", &find_message("Campaign")?, &zone, &mut faults);
        let mut ballots = read_sections(&root, "ballots", &find_message("Ballot")?, &zone, &mut faults);
        if faults.is_full() {
            faults.add(
                &root.origin,
                format!("the check has stopped after {FOUND_MAX} errors; the file may have more"),
            );
            return Err(Failure::usage(faults));
        }
        for (sections, noun) in [
            (&mut ballots, "ballot"),
            (&mut performances, "performance"),
            (&mut waiting_rooms, "waiting room"),
            (&mut code_sets, "set of codes"),
            (&mut campaigns, "campaign"),
        ] {
            drop_repeated_ids(sections, noun, &mut faults);
        }
        Ok(Self {
            venue,
            zone,
            lacks_zone,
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
        if faults.is_full() {
            break;
        }
        if table.is_table() {
            sections.push(Section::read(Rc::clone(table), message.clone(), zone, faults));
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
            let other_way = if venue.get("time_zone").is_none() {
                ", here or from `earlybirdctl seller --time-zone`"
            } else {
                ""
            };
            let wrong =
                refuse("time_zone", &format!("a time zone such as \"Asia/Seoul\" is needed{other_way}"));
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

/// Reports each section that repeats an id, and removes it, so that a node does not report it again.
fn drop_repeated_ids(sections: &mut Vec<Section>, noun: &str, faults: &mut Faults) {
    let mut lines: HashMap<String, usize> = HashMap::new();
    sections.retain(|section| {
        let (Ok(id) | Err(id)) = section.table.find("id");
        if section.is_wrong("id") {
            return true;
        }
        let Some(earlier) = lines.insert(section.id.clone(), id.origin.line) else { return true };
        let message =
            format!("the id {:?} is used on line {earlier} already; each {noun} needs its own", section.id);
        faults.add(&id.origin, message);
        false
    });
}

#[cfg(test)]
#[path = "sale_file_tests.rs"]
mod tests;

#[cfg(test)]
mod seat_selection_tests;
