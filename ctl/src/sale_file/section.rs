//! The part of a sale file about one venue, performance or show.

use std::fmt::Display;
use std::rc::Rc;

use earlybird_proto::time::duration;
use earlybird_proto::v1::RelativeTime;
use jiff::Span;
use jiff::tz::TimeZone;
use prost_reflect::prost::Message;
use prost_reflect::{DynamicMessage, MessageDescriptor};
use tonic::Status;
use tonic_types::StatusExt as _;

use super::compare::{FieldChange, compare};
use super::faults::Faults;
use super::fields::{WrongField, merge_table};
use super::files::{PICTURE_BYTES_MAX, find_beside, read_bytes};
use super::ids::{check_id, suggest_id};
use super::refund_steps::find_unreachable_steps;
use super::seat_selections::read_selection;
use super::times::read_span_from_start;
use super::tree::Tree;
use super::values::{Notation, read_timestamp};
use crate::failure::Failure;
use crate::seat_names::SeatSelection;

/// In a phase, this key is a field. In a performance, it is the default for its phases.
pub(crate) const WAITING_ROOM: &str = "waiting_room";

#[derive(Debug)]
pub(crate) struct Section {
    /// Such as `carmen`. If the file's id is wrong, a valid id stands in for it, so that a node can check the other fields.
    pub(crate) id: String,
    pub(super) table: Rc<Tree>,
    message: MessageDescriptor,
    /// Of the venue: times without an offset are of its clocks.
    zone: TimeZone,
    shares_lines: bool,
    /// The paths of the fields that have an error already.
    wrong_paths: Vec<String>,
}

impl Section {
    /// Checks the id and the form of every field.
    pub(super) fn read(
        table: Rc<Tree>,
        message: MessageDescriptor,
        zone: &TimeZone,
        shares_lines: bool,
        faults: &mut Faults,
    ) -> Self {
        let mut wrong =
            merge_table(&table, own_keys(&message), zone, &mut DynamicMessage::new(message.clone()));
        wrong.extend(find_unreachable_steps(&table));
        if let Some(room) = table.get(WAITING_ROOM).filter(|room| room.text().is_none())
            && own_keys(&message).contains(&WAITING_ROOM)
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
        let mut wrong_paths = Vec::new();
        for WrongField { path, origin, message } in wrong {
            if let Some(message) = message {
                faults.add(&origin, message);
            }
            wrong_paths.push(path);
        }
        Self { id, table, message, zone: zone.clone(), shares_lines, wrong_paths }
    }

    /// Applies the section to `present`. Fields that the file leaves out keep their values.
    pub(crate) fn change<T: Message + Default>(&self, present: &T) -> Result<T, Failure> {
        let mut message = self.read_message(present)?;
        merge_table(&self.table, own_keys(&self.message), &self.zone, &mut message);
        message.transcode_to().map_err(Failure::failed)
    }

    /// The fields in which two versions of something differ.
    pub(crate) fn compare<T: Message>(&self, before: &T, after: &T) -> Result<Vec<FieldChange>, Failure> {
        let notation = Notation::Literal(&self.zone);
        Ok(compare([(&self.read_message(before)?, &notation), (&self.read_message(after)?, &notation)]))
    }

    /// As [`Self::compare`], but for people: with amounts in major units, and with the file's relative times, which many dates share.
    pub(crate) fn compare_readably<T: Message>(
        &self,
        before: &T,
        after: &T,
    ) -> Result<Vec<FieldChange>, Failure> {
        let mut spans = Vec::new();
        collect_spans_from_start(&self.table, &mut spans);
        let (before, after) = (self.read_message(before)?, self.read_message(after)?);
        let notations = [&before, &after].map(|message| {
            let currency = message.get_field_by_name("currency_code");
            let start = message.get_field_by_name("start_time");
            let start = start.and_then(|start| read_timestamp(start.as_message()?));
            let relative_times = spans.iter().filter_map(|(span, text)| {
                Some((
                    start?.to_zoned_datetime(self.zone.clone()).checked_add(*span).ok()?.timestamp(),
                    *text,
                ))
            });
            Notation::Readable {
                zone: &self.zone,
                currency: currency.and_then(|code| code.as_str().map(str::to_owned)).unwrap_or_default(),
                relative_times: relative_times.collect(),
            }
        });
        let mut changes = compare([(&before, &notations[0]), (&after, &notations[1])]);
        if changes.iter().any(|change| change.field == "start_time") {
            // These times only follow the start.
            changes.retain(|change| change.before != change.after || change.field == "start_time");
        }
        Ok(changes)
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

    /// The rule of a time such as `1day before start`; none for a fixed time.
    pub(crate) fn read_relative_time(
        &self,
        field: String,
        start: prost_types::Timestamp,
    ) -> Option<RelativeTime> {
        let span = read_span_from_start(self.read_text(&field)?)?.ok()?;
        let start = jiff::Timestamp::from_second(start.seconds).ok()?.to_zoned_datetime(self.zone.clone());
        let day = start.checked_add(span.hours(0).minutes(0).seconds(0).milliseconds(0)).ok()?;
        let offset_ms =
            start.checked_add(span).ok()?.timestamp().as_millisecond() - day.timestamp().as_millisecond();
        Some(RelativeTime {
            field,
            days: (day.date() - start.date()).get_days(),
            offset: (offset_ms != 0).then(|| duration(offset_ms)),
        })
    }

    /// The items of a list of seats, each with its path. Wrong items have been reported, and are left out.
    pub(crate) fn read_selections(&self, path: &str) -> Vec<(String, SeatSelection)> {
        let items = self.table.find(path).map(Tree::items).unwrap_or_default().iter().enumerate();
        items
            .filter_map(|(index, item)| Some((format!("{path}[{index}]"), read_selection(item).ok()?)))
            .collect()
    }

    /// Whether a field comes from a file of its own, which states all of it.
    pub(crate) fn is_complete(&self, path: &str) -> bool {
        self.table.find(path).is_ok_and(|field| field.is_complete)
    }

    /// Whether a field has an error already, or contains or is part of a field that has one.
    pub(crate) fn is_wrong(&self, path: &str) -> bool {
        let contains = |outer: &str, inner: &str| {
            inner.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
        };
        self.wrong_paths.iter().any(|wrong| contains(wrong, path) || contains(path, wrong))
    }

    /// Adds an error on the line of a field, unless it only follows from an earlier error. If the file does not state the field,
    /// the line is that of the table which would have it.
    pub(crate) fn add_fault(&self, faults: &mut Faults, path: &str, message: impl Display) {
        let (Ok(field) | Err(field)) = self.table.find(path);
        if !self.is_wrong(path) && !field.is_reported() {
            faults.add_for(&field.origin, message, self.shares_lines.then_some(self.id.as_str()));
        }
    }

    /// Adds what a node has refused: each field on its line, or else the whole refusal on the line of the id.
    pub(crate) fn add_refusal(&self, faults: &mut Faults, status: Status) {
        let violations = status.get_details_bad_request().map(|bad| bad.field_violations).unwrap_or_default();
        if violations.is_empty() {
            return self.add_fault(faults, "id", Failure::from(status));
        }
        for wrong in violations {
            let messages = ["performance.", "venue.", "show.", "campaign.", "waiting_room.", "ballot."];
            let path = messages.into_iter().find_map(|message| wrong.field.strip_prefix(message));
            self.add_fault(
                faults,
                path.unwrap_or(&wrong.field),
                format!("{}: {}", wrong.field, wrong.description),
            );
        }
    }

    /// A message of the API with names for its fields.
    fn read_message(&self, message: &impl Message) -> Result<DynamicMessage, Failure> {
        let mut read = DynamicMessage::new(self.message.clone());
        read.transcode_from(message).map_err(Failure::failed)?;
        Ok(read)
    }
}

/// Finds all times such as `30m before start`, each with its text.
fn collect_spans_from_start<'t>(tree: &'t Tree, spans: &mut Vec<(Span, &'t str)>) {
    spans.extend(tree.text().and_then(|text| Some((read_span_from_start(text)?.ok()?, text.trim()))));
    for inner in tree.items().iter().chain(tree.entries().iter().map(|(_, value)| value)) {
        collect_spans_from_start(inner, spans);
    }
}

/// The keys of a table that are not fields of its message.
fn own_keys(message: &MessageDescriptor) -> &'static [&'static str] {
    match message.name() {
        "Venue" => &["id", "seating_plan", "columns", "sheet", "header_line"],
        "Performance" => &["id", WAITING_ROOM],
        _ => &["id"],
    }
}
