//! Checks the form of a ballot's settings, and fills in their defaults.

use earlybird_core::ballots::rules::BallotFault;
use earlybird_core::ballots::{BallotError, CHOICES_MAX};
use earlybird_engine::{BOX_OFFICE_SEATS_MAX, LONG_HOLD_MAX, Millis};
use earlybird_proto::names::{of_ballot, organiser_of};
use earlybird_proto::v1;

use crate::api::wire::time::{parse_span, parse_time, wire_span, wire_time};
use crate::api::wire::{names, validate};

/// The fields that an update can name.
pub(super) const BALLOT_FIELDS: [&str; 11] = [
    "display_name",
    "performances",
    "allotment",
    "open_time",
    "close_time",
    "draw_time",
    "grades",
    "seats_max",
    "choices_max",
    "pay_within",
    "rounds",
];
const LIST_ITEMS_MAX: usize = 100;
const TEXT_CHARS_MAX: usize = 200;
const PAY_WITHIN_DEFAULT: Millis = Millis(2 * 86_400_000);

/// Returns the settings with their defaults.
///
/// # Errors
/// The first invalid field.
pub(super) fn check_ballot(id: &str, mut ballot: v1::Ballot) -> Result<v1::Ballot, BallotError> {
    BallotFault::refuse_first(normalize_ballot(id, &mut ballot))?;
    Ok(ballot)
}

/// Gives the settings their stored form and their defaults, and returns all invalid fields.
pub(super) fn normalize_ballot(id: &str, ballot: &mut v1::Ballot) -> Vec<BallotFault> {
    let mut faults = Vec::new();
    let mut refuse = |field: &str, what: String| faults.push(BallotFault::in_settings(field, what));
    (ballot.name, ballot.status) = (of_ballot(id), None);
    for (field, text) in [("display_name", &ballot.display_name), ("allotment", &ballot.allotment)] {
        if text.trim().is_empty()
            || text.chars().count() > TEXT_CHARS_MAX
            || validate::has_control_characters(text)
        {
            refuse(field, format!("must have 1 to {TEXT_CHARS_MAX} characters, in one line"));
        }
    }
    if !(1..=LIST_ITEMS_MAX).contains(&ballot.performances.len()) {
        refuse("performances", format!("must have 1 to {LIST_ITEMS_MAX} entries"));
    }
    for (index, name) in ballot.performances.iter().enumerate().take(LIST_ITEMS_MAX) {
        if !names::performance("", name)
            .is_ok_and(|performance| organiser_of(performance) == organiser_of(id))
        {
            let what = "must have the form performances/{performance}, and be of the ballot's organiser";
            refuse(&format!("performances[{index}]"), what.to_owned());
        }
    }
    ballot.performances.sort_unstable();
    ballot.performances.dedup();
    if ballot.grades.len() > LIST_ITEMS_MAX || ballot.grades.iter().any(|grade| grade.trim().is_empty()) {
        refuse("grades", format!("may have at most {LIST_ITEMS_MAX} entries, none of them empty"));
    } else if let Err(what) = ballot.grades.iter().try_for_each(|grade| validate::grade_form(grade)) {
        refuse("grades", what);
    }
    if ballot.close_time.is_none() {
        refuse("close_time", "required".to_owned());
    }
    for (field, time) in [
        ("open_time", &mut ballot.open_time),
        ("close_time", &mut ballot.close_time),
        ("draw_time", &mut ballot.draw_time),
    ] {
        match time.as_ref().map(parse_time).transpose() {
            Ok(parsed) => *time = parsed.map(wire_time),
            Err(what) => refuse(field, what),
        }
    }
    for (field, number, default, max) in [
        ("seats_max", &mut ballot.seats_max, 2, BOX_OFFICE_SEATS_MAX),
        ("choices_max", &mut ballot.choices_max, 5, CHOICES_MAX as u32),
        ("rounds", &mut ballot.rounds, 1, 10),
    ] {
        if *number > max {
            refuse(field, format!("must be from 1 to {max}"));
        }
        *number = if *number == 0 { default } else { *number };
    }
    let pay_within =
        ballot.pay_within.map(|span| parse_span(&span, Millis(1_000), LONG_HOLD_MAX, "1 second to 14 days"));
    match pay_within.transpose() {
        Ok(span) => ballot.pay_within = Some(wire_span(span.unwrap_or(PAY_WITHIN_DEFAULT))),
        Err(what) => refuse("pay_within", what),
    }
    faults
}
