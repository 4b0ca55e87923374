//! The part of a sale file about one resource, such as a venue or a performance.

use std::fmt::Display;
use std::rc::Rc;

use earlybird_proto::names::of_performance;
use earlybird_proto::time::duration;
use earlybird_proto::v1::RelativeTime;
use jiff::tz::TimeZone;
use jiff::{Span, Timestamp};
use prost_reflect::prost::Message;
use prost_reflect::{MessageDescriptor, ReflectMessage as _};
use prost_types::FieldMask;

use super::faults::Faults;
use super::fields::{ReadFields, WrongField, read_fields, read_fixed_time};
use super::files::{PICTURE_BYTES_MAX, find_beside, read_bytes};
use super::ids::{check_id, suggest_id};
use super::performances::PerformanceTable;
use super::refund_steps::find_unreachable_steps;
use super::seat_selections::read_selection;
use super::tree::Tree;
use crate::failure::Failure;
use crate::seat_names::SeatSelection;

/// In a phase, this key is a field. In a performance, it is the default for its phases.
pub(crate) const WAITING_ROOM: &str = "waiting_room";
/// For these, an empty table differs from none. Any other empty table states nothing.
const SWITCH_TABLES: [&str; 3] = ["transfer_policy", "resale_policy", "return_policy"];
/// The keys in which dates with the same terms differ.
const DATE_KEYS: [&str; 2] = ["id", "start_time"];

#[derive(Debug)]
pub(crate) struct Section {
    /// Such as `carmen`. If the file's id is wrong, a valid id stands in for it, so that a node can check the other fields.
    pub(crate) id: String,
    /// Whether the id of a date comes from its start.
    pub(crate) is_id_derived: bool,
    /// The start of a date.
    pub(crate) start: Option<Timestamp>,
    pub(super) table: Rc<Tree>,
    shares_lines: bool,
    /// Dates with the same terms share them, so that a long run is converted once.
    fields: Rc<ReadFields>,
}

impl Section {
    /// Checks the id and the form of every field.
    pub(super) fn read(
        table: Rc<Tree>,
        message: MessageDescriptor,
        zone: &TimeZone,
        faults: &mut Faults,
    ) -> Self {
        let own_keys = own_keys(&message);
        let mut fields = read_fields(&table, own_keys, zone, message);
        let wrong = &mut fields.wrong;
        wrong.extend(find_unreachable_steps(&table));
        if let Some(room) = table.get(WAITING_ROOM).filter(|room| room.text().is_none())
            && own_keys.contains(&WAITING_ROOM)
        {
            let cause = "the id of a [[waiting_rooms]] table is needed, such as waiting_room = \"carmen\"";
            let message = (!room.is_reported()).then(|| cause.to_owned());
            wrong.push(WrongField { path: WAITING_ROOM.to_owned(), origin: room.origin.clone(), message });
        }
        let (Ok(id) | Err(id)) = table.find("id");
        let checked =
            id.text().map_or_else(|| Err("an id is needed, such as id = \"carmen\"".to_owned()), check_id);
        if let Err(message) = checked {
            let message = (!id.is_reported()).then_some(message);
            wrong.push(WrongField { path: "id".to_owned(), origin: id.origin.clone(), message });
        }
        let id = suggest_id(id.text().unwrap_or_default());
        for WrongField { origin, message, .. } in wrong {
            if let Some(message) = message {
                faults.add(origin, message);
            }
        }
        let start = read_start(&table, zone);
        Self { id, is_id_derived: false, start, table, shares_lines: false, fields: Rc::new(fields) }
    }

    /// Reads a performance. If only its id and its start differ from the `previous` one, the two share their terms.
    pub(super) fn read_date(
        PerformanceTable { table, shares_lines, is_id_derived }: PerformanceTable,
        previous: Option<&Self>,
        message: &MessageDescriptor,
        zone: &TimeZone,
        faults: &mut Faults,
    ) -> Self {
        if let Some(previous) = previous.filter(|previous| previous.has_terms_of(&table))
            && let Some(id) = table.get("id").and_then(|id| id.text()).filter(|id| check_id(id).is_ok())
            && let start @ Some(_) = read_start(&table, zone)
        {
            let (id, fields) = (id.to_owned(), Rc::clone(&previous.fields));
            return Self { id, is_id_derived, start, table, shares_lines, fields };
        }
        Self { is_id_derived, shares_lines, ..Self::read(table, message.clone(), zone, faults) }
    }

    fn has_terms_of(&self, other: &Tree) -> bool {
        fn list_terms(table: &Tree) -> impl Iterator<Item = (&String, *const Tree)> {
            let terms = table.entries().iter().filter(|(key, _)| !DATE_KEYS.contains(&key.as_str()));
            terms.map(|(key, value)| (key, Rc::as_ptr(value)))
        }
        // The API counts days, and the days of a month depend on the start.
        let counts_months = |(_, span): &(String, Span)| span.get_years() != 0 || span.get_months() != 0;
        self.start.is_some()
            && !self.is_wrong("id")
            && !self.fields.spans_from_start.iter().any(counts_months)
            && list_terms(&self.table).eq(list_terms(other))
    }

    pub(crate) fn shares_terms_with(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.fields, &other.fields)
    }

    /// The stated values, without the times that follow the start. Of a date, [`Self::start`] has the start.
    pub(crate) fn to_message<T: Message + Default>(&self) -> Result<T, Failure> {
        self.fields.message.transcode_to().map_err(Failure::failed)
    }

    /// The stated fields that have a usable value. A table is stated key by key, unless it has a file of its own.
    pub(crate) fn list_stated(&self) -> FieldMask {
        let (message, mut paths) = (self.fields.message.descriptor(), Vec::new());
        for (key, value) in
            self.table.entries().iter().filter(|(key, _)| message.get_field_by_name(key).is_some())
        {
            let is_switch = value.entries().is_empty() && SWITCH_TABLES.contains(&key.as_str());
            if !value.is_table() || value.is_complete || is_switch {
                paths.push(key.clone());
            } else if self.fields.wrong.iter().all(|wrong| wrong.path != *key) {
                paths.extend(value.entries().iter().map(|(inner, _)| format!("{key}.{inner}")));
            }
        }
        paths.retain(|path| self.fields.wrong.iter().all(|wrong| wrong.path != *path));
        FieldMask { paths }
    }

    /// The rules of the times such as `1day before start`.
    pub(crate) fn list_relative_times(&self, zone: &TimeZone) -> Vec<RelativeTime> {
        let to_rule = |(field, span): &(String, Span)| {
            let start = self.start?.to_zoned_datetime(zone.clone());
            let day = start.checked_add(span.hours(0).minutes(0).seconds(0).milliseconds(0)).ok()?;
            let time = start.checked_add(*span).ok()?;
            let offset_ms = time.timestamp().as_millisecond() - day.timestamp().as_millisecond();
            Some(RelativeTime {
                field: field.clone(),
                days: (day.date() - start.date()).get_days(),
                offset: (offset_ms != 0).then(|| duration(offset_ms)),
            })
        };
        self.fields.spans_from_start.iter().filter_map(to_rule).collect()
    }

    pub(crate) fn file_name(&self) -> &str {
        &self.table.origin.file
    }

    /// Whether the section states a field, such as `refund_policy.close_time`.
    pub(crate) fn has_field(&self, path: &str) -> bool {
        self.table.find(path).is_ok()
    }

    /// The text that the section states at a path.
    pub(crate) fn read_text(&self, path: &str) -> Option<&str> {
        self.table.find(path).ok()?.text()
    }

    /// The content of the picture whose file a key names; none without a name.
    pub(crate) fn read_picture(&self, key: &str) -> Option<Result<Vec<u8>, String>> {
        let named = self.table.get(key)?;
        let path = find_beside(&named.origin.file, named.text().filter(|name| !name.is_empty())?);
        Some(path.and_then(|path| read_bytes(&path, PICTURE_BYTES_MAX)))
    }

    /// The items of a list of seats, each with its path. Wrong items have been reported, and are left out.
    pub(crate) fn read_selections(&self, path: &str) -> Vec<(String, SeatSelection)> {
        let items = self.table.find(path).map(Tree::items).unwrap_or_default().iter().enumerate();
        items
            .filter_map(|(index, item)| Some((format!("{path}[{index}]"), read_selection(item).ok()?)))
            .collect()
    }

    /// Whether a field has an error already, or contains or is part of a field that has one.
    pub(crate) fn is_wrong(&self, path: &str) -> bool {
        let contains = |outer: &str, inner: &str| {
            inner.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
        };
        self.fields.wrong.iter().any(|wrong| contains(&wrong.path, path) || contains(path, &wrong.path))
    }

    /// Adds an error on the line of a field, unless it only follows from an earlier error. If the file does not state the field,
    /// the line is that of the table which would have it.
    pub(crate) fn add_fault(&self, faults: &mut Faults, path: &str, message: impl Display) {
        let (Ok(field) | Err(field)) = self.table.find(path);
        if !self.is_wrong(path) && !field.is_reported() {
            let message = message.to_string();
            let needs_id = self.shares_lines && !message.starts_with(&of_performance(&self.id));
            faults.add_for(&field.origin, message, needs_id.then_some(self.id.as_str()));
        }
    }
}

fn read_start(table: &Tree, zone: &TimeZone) -> Option<Timestamp> {
    read_fixed_time(table.get("start_time")?, zone).ok()
}

/// The keys of a table that are not fields of its message.
fn own_keys(message: &MessageDescriptor) -> &'static [&'static str] {
    match message.name() {
        "Venue" => &["id", "seating_plan", "columns", "sheet", "header_line"],
        "Performance" => &["id", WAITING_ROOM],
        _ => &["id"],
    }
}
