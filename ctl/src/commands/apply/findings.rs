//! Puts the node's violations and warnings on the lines of a file, each with the flag or the key that helps.

use earlybird_proto::v1::finding::Kind;
use earlybird_proto::v1::planned_resource::Resource;
use earlybird_proto::v1::{ApplyShowRequest, ApplyShowResponse, Finding, PlannedChange};

use super::moves::write_move;
use super::request::{Origins, PERFORMANCES, find_room_key, split_origin};
use super::review::Review;
use crate::names::{WAITING_ROOMS, id_of, short};
use crate::sale_file::{SaleFile, Section, WAITING_ROOM};
use crate::spelling::suggest;

/// Most dates that a note names.
const DATES_NAMED_MAX: usize = 10;

/// Without `has_all_seats`, some allotments were not sent, and their errors are known.
pub(super) fn add_findings(
    file: &SaleFile,
    (request, plan): (&ApplyShowRequest, &ApplyShowResponse),
    has_all_seats: bool,
    review: &mut Review,
) {
    let origins = Origins::new(file);
    let follows_from_known_error = |finding: &Finding| {
        (!has_all_seats && finding.kind() == Kind::BallotAllotment)
            || (finding.field == "venue" && file.venue.is_wrong("time_zone"))
    };
    for finding in plan.violations.iter().filter(|finding| !follows_from_known_error(finding)) {
        let sections = origins.find(&finding.origin);
        for section in sections {
            let key = find_key(request, section, finding);
            let text = describe(finding, advise_on_violation(file, (section, &key), finding));
            section.add_fault(&mut review.faults, &key, text);
        }
        if sections.is_empty() {
            file.venue.add_fault(&mut review.faults, "", describe(finding, None));
        }
    }
    for finding in &plan.warnings {
        let (sections, text) = (origins.find(&finding.origin), describe(finding, advise_on_warning(finding)));
        for section in sections {
            section.add_fault(&mut review.warnings, &find_key(request, section, finding), &text);
        }
        // A violation says the same of a dropped date, and a date with an error only seems to be dropped.
        let is_repeated = finding.kind() == Kind::DateOmitted
            && (!file.faults.is_empty() || plan.violations.iter().any(|it| it.kind() == Kind::DateOmitted));
        if sections.is_empty() && !is_repeated {
            review.notes.push(format!("warning: {text}"));
        }
    }
}

fn describe(finding: &Finding, advice: Option<String>) -> String {
    // A field is enough where a line shows the resource, and dates with the same finding are then listed once.
    let is_placed = !finding.origin.is_empty() && !finding.field.is_empty();
    let parts = [if is_placed { "" } else { &finding.name }, &finding.field, &finding.message];
    let text = Vec::from_iter(parts.into_iter().filter(|part| !part.is_empty())).join(": ");
    advice.map_or_else(|| text.clone(), |advice| format!("{text}. {advice}"))
}

/// The path in the file of the field that a finding is about.
fn find_key(request: &ApplyShowRequest, section: &Section, finding: &Finding) -> String {
    let (list, indexes) = split_origin(&finding.field);
    match (list, indexes.first()) {
        ("" | "name" | "parent", _) => "id".to_owned(),
        ("show", _) if !section.has_field(list) => PERFORMANCES.to_owned(),
        ("phases", Some(phase)) if finding.field.ends_with(WAITING_ROOM) => find_room_key(section, *phase),
        ("relative_times", Some(index)) => {
            let group = split_origin(&finding.origin).1.first().and_then(|group| request.groups.get(*group));
            let rule = group.and_then(|group| group.terms.as_ref()?.relative_times.get(*index));
            rule.map_or(&finding.field, |rule| &rule.field).clone()
        }
        _ => finding.field.clone(),
    }
}

fn advise_on_violation(
    file: &SaleFile,
    (section, key): (&Section, &str),
    finding: &Finding,
) -> Option<String> {
    let advice = match finding.kind() {
        Kind::DateOmitted => {
            let line = write_move(file, section, finding.related.first()?);
            return Some(format!("To move it, write {line}. To keep both, pass --keep-omitted-dates"));
        }
        Kind::HallTaken => "Choose another start, or move or cancel that date first",
        Kind::ChangedElsewhere => {
            "Write the node's value into the file, or pass --overwrite; with --dry-run, that shows both values"
        }
        Kind::SignInNotStated => {
            "Add sign_in_required = true to [defaults], or false if the shop has no sign-in"
        }
        Kind::ZoneChangeNeeded => "Pass --zone-change keep-local-times, or --zone-change keep-instants",
        Kind::CorrectionNeeded => "Pass --correction",
        _ if key.ends_with(WAITING_ROOM) => return advise_on_room(file, section.read_text(key)?),
        _ => return None,
    };
    Some(advice.to_owned())
}

fn advise_on_room(file: &SaleFile, typed: &str) -> Option<String> {
    let typed = typed.trim().trim_start_matches(WAITING_ROOMS);
    let ids = || file.waiting_rooms.iter().map(|room| room.id.as_str());
    if ids().any(|id| id == typed) {
        return None;
    }
    let suggestion = suggest(typed, ids()).map(|question| format!("; {question}")).unwrap_or_default();
    Some(format!("No [[waiting_rooms]] table has this id{suggestion}"))
}

fn advise_on_warning(finding: &Finding) -> Option<String> {
    match finding.kind() {
        Kind::ChangedElsewhere => Some("To write the file's value, pass --overwrite".to_owned()),
        Kind::DateOmitted => {
            Some(format!("To call it off, run `earlybirdctl cancel {}`", id_of(finding.related.first()?)))
        }
        _ => None,
    }
}

/// Says which dates are postponed, whose buyers get a mail, and whose sale does not move with them.
pub(super) fn note_moved_dates(changes: &[PlannedChange], review: &mut Review) {
    if let Some(dates) = name_dates(changes.iter().filter(|change| keeps_a_close(change))) {
        review.notes.push(format!(
            "warning: the start of {dates} moves, but its sale or its refunds still close at the same time. To move \
             that too, write a close_time such as \"start\" or \"1day before start\""
        ));
    }
    if let Some(dates) = name_dates(changes.iter().filter(|change| change.is_postponement)) {
        review.notes.push(format!(
            "warning: this postpones {dates}, whose buyers can then get a full refund. If the new start only \
             corrects a mistake, pass --correction"
        ));
    }
    if let Some(dates) = name_dates(changes.iter().filter(|change| change.mailed_seats > 0)) {
        let seats: u64 = changes.iter().map(|change| u64::from(change.mailed_seats)).sum();
        let noun = if seats == 1 { "seat" } else { "seats" };
        review.notes.push(format!(
            "warning: the buyers of {seats} {noun} of {dates} get a mail. If the node sends no mail, tell them yourself"
        ));
    }
}

fn keeps_a_close(change: &PlannedChange) -> bool {
    let versions = [&change.before, &change.after].map(|version| version.as_ref()?.resource.as_ref());
    let [Some(Resource::Performance(before)), Some(Resource::Performance(after))] = versions else {
        return false;
    };
    let [old, new] = [before, after].map(|date| {
        let policy =
            date.refund_policy.as_ref().filter(|it| !it.buyers_forbidden && it.close_before_start.is_none());
        [date.phases.last().and_then(|phase| phase.close_time), policy.and_then(|policy| policy.close_time)]
    });
    before.start_time != after.start_time
        && after.start_time.is_some()
        && old.iter().zip(new).any(|(old, new)| new.is_some() && *old == new)
}

fn name_dates<'c>(mut changes: impl Iterator<Item = &'c PlannedChange>) -> Option<String> {
    let named =
        Vec::from_iter(changes.by_ref().take(DATES_NAMED_MAX).map(|change| short(&change.name))).join(", ");
    match changes.count() {
        _ if named.is_empty() => None,
        0 => Some(named),
        more => Some(format!("{named} and {more} more dates")),
    }
}
