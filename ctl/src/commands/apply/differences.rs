//! Turns the node's plan into one row for each resource and field.

use std::collections::BTreeSet;

use earlybird_proto::v1::planned_resource::Resource;
use earlybird_proto::v1::{Campaign, CreateAccessCodesRequest, PlannedChange, Show};
use jiff::tz::TimeZone;

use super::check::CheckedFile;
use super::date_differences::DateComparer;
use super::request::{Origins, PERFORMANCES};
use super::summary::rank_collection;
use crate::failure::Failure;
use crate::names::short;
use crate::rows::Changes;
use crate::sale_file::{FieldChange, Notation, compare};

const ALL_PERFORMANCES: &str = "all performances";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    /// The values of the API, for programs.
    Literal,
    /// Amounts in major units and times relative to the start, for people.
    Readable,
}

/// The resource before a change, which is empty if it is new.
macro_rules! read_before {
    ($change:ident, $variant:ident) => {
        match $change.before.as_ref().and_then(|before| before.resource.as_ref()) {
            Some(Resource::$variant(before)) => before.clone(),
            _ => Default::default(),
        }
    };
}

pub(super) fn list_changes(files: &[CheckedFile<'_>], form: Form) -> Result<Changes, Failure> {
    let mut changes = Changes::default();
    for checked in files {
        let (zone, origins) = (&checked.file.zone, Origins::new(checked.file));
        let mut dates = DateComparer::new(zone, &checked.seats, form == Form::Readable);
        let mut planned: Vec<&PlannedChange> = checked.plan.changes.iter().collect();
        // The table merges the rows of dates that follow each other.
        planned.sort_by_key(|change| rank_collection(&change.name));
        for change in planned {
            let notation = form.to_notation(zone, "");
            let rows = match change.after.as_ref().and_then(|after| after.resource.as_ref()) {
                Some(Resource::Venue(after)) => {
                    let rows = compare("Venue", [&read_before!(change, Venue), after], &notation)?;
                    [rows, checked.hall.list_imported()].concat()
                }
                Some(Resource::WaitingRoom(after)) => {
                    compare("WaitingRoom", [&read_before!(change, WaitingRoom), after], &notation)?
                }
                Some(Resource::Performance(after)) => {
                    let section = origins.find(&change.origin).first();
                    dates.compare([read_before!(change, Performance), after.clone()], section)?
                }
                Some(Resource::Show(after)) => compare_shows([&read_before!(change, Show), after], zone)?,
                Some(Resource::CodeSet(added)) => vec![describe_addition(added)],
                Some(Resource::Campaign(after)) => {
                    compare_campaigns([&read_before!(change, Campaign), after], zone, form)?
                }
                Some(Resource::Ballot(after)) => {
                    compare("Ballot", [&read_before!(change, Ballot), after], &notation)?
                }
                None => Vec::new(),
            };
            changes.add(&change.name, rows);
        }
    }
    Ok(changes)
}

impl Form {
    fn to_notation<'z>(self, zone: &'z TimeZone, currency: &'z str) -> Notation<'z> {
        match self {
            Self::Literal => Notation::Literal(zone),
            Self::Readable => Notation::Readable { zone, currency, rules: &[] },
        }
    }
}

/// Of its dates, a show has only a row for each one that it gains or loses.
fn compare_shows(versions: [&Show; 2], zone: &TimeZone) -> Result<Vec<FieldChange>, Failure> {
    let without_dates = versions.map(|show| Show { dates: Vec::new(), ..show.clone() });
    let mut changes = compare("Show", without_dates.each_ref(), &Notation::Literal(zone))?;
    let [before, after] =
        versions.map(|show| BTreeSet::from_iter(show.dates.iter().map(|date| &date.performance)));
    changes.extend(before.symmetric_difference(&after).map(|name| {
        let [before, after] =
            [&before, &after].map(|names| names.get(name).copied().cloned().unwrap_or_default());
        FieldChange { field: format!("dates {name}"), before, after }
    }));
    Ok(changes)
}

/// An empty list has no row of its own, although it means all performances.
fn compare_campaigns(
    versions: [&Campaign; 2],
    zone: &TimeZone,
    form: Form,
) -> Result<Vec<FieldChange>, Failure> {
    let mut changes = compare("Campaign", versions, &form.to_notation(zone, &versions[1].currency_code))?;
    let [before, after] = versions.map(|campaign| {
        let is_unlimited = !campaign.name.is_empty() && campaign.performances.is_empty();
        if is_unlimited { ALL_PERFORMANCES } else { "" }.to_owned()
    });
    changes.extend((before != after).then(|| FieldChange { field: PERFORMANCES.to_owned(), before, after }));
    Ok(changes)
}

fn describe_addition(added: &CreateAccessCodesRequest) -> FieldChange {
    let CreateAccessCodesRequest { codes, grade, buyers_max, performances, show, .. } = added;
    let codes = if codes.len() <= 3 { codes.join(", ") } else { format!("{} codes", codes.len()) };
    let scope = match (performances.as_slice(), show.as_str()) {
        ([], "") => ALL_PERFORMANCES.to_owned(),
        ([one], "") => short(one),
        (several, "") => format!("{} performances", several.len()),
        ([], show) => show.to_owned(),
        (listed, show) => format!("{show} ({} performances now)", listed.len()),
    };
    let tickets_max = (added.tickets_max > 0).then(|| format!(", tickets_max {}", added.tickets_max));
    let (tickets_max, frees) =
        (tickets_max.unwrap_or_default(), if added.frees_when_unused() { ", frees_when_unused" } else { "" });
    let after = format!("{codes}: grade {grade}, buyers_max {buyers_max}{tickets_max}{frees}, for {scope}");
    FieldChange { field: "codes".to_owned(), before: String::new(), after }
}
