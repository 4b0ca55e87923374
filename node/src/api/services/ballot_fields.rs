//! Checks the form of a ballot's settings, and fills in their defaults.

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

fn refuse(field: &str, what: impl Into<String>) -> BallotError {
    BallotError::InvalidField { field: format!("ballot.{field}"), what: what.into() }
}

pub(super) fn check_ballot(id: &str, mut ballot: v1::Ballot) -> Result<v1::Ballot, BallotError> {
    (ballot.name, ballot.status) = (of_ballot(id), None);
    for (field, text) in [("display_name", &ballot.display_name), ("allotment", &ballot.allotment)] {
        if text.trim().is_empty()
            || text.chars().count() > TEXT_CHARS_MAX
            || validate::has_control_characters(text)
        {
            return Err(refuse(field, format!("must have 1 to {TEXT_CHARS_MAX} characters, in one line")));
        }
    }
    if !(1..=LIST_ITEMS_MAX).contains(&ballot.performances.len()) {
        return Err(refuse("performances", format!("must have 1 to {LIST_ITEMS_MAX} entries")));
    }
    for (index, name) in ballot.performances.iter().enumerate() {
        if !names::performance("", name)
            .is_ok_and(|performance| organiser_of(performance) == organiser_of(id))
        {
            let what = "must have the form performances/{performance}, and be of the ballot's organiser";
            return Err(refuse(&format!("performances[{index}]"), what));
        }
    }
    ballot.performances.sort_unstable();
    ballot.performances.dedup();
    if ballot.grades.len() > LIST_ITEMS_MAX || ballot.grades.iter().any(|grade| grade.trim().is_empty()) {
        return Err(refuse(
            "grades",
            format!("may have at most {LIST_ITEMS_MAX} entries, none of them empty"),
        ));
    }
    ballot
        .grades
        .iter()
        .try_for_each(|grade| validate::grade_form(grade).map_err(|what| refuse("grades", what)))?;
    ballot.close_time.ok_or_else(|| refuse("close_time", "required"))?;
    for (field, time) in [
        ("open_time", &mut ballot.open_time),
        ("close_time", &mut ballot.close_time),
        ("draw_time", &mut ballot.draw_time),
    ] {
        *time = time.as_ref().map(parse_time).transpose().map_err(|what| refuse(field, what))?.map(wire_time);
    }
    for (field, number, default, max) in [
        ("seats_max", &mut ballot.seats_max, 2, BOX_OFFICE_SEATS_MAX),
        ("choices_max", &mut ballot.choices_max, 5, CHOICES_MAX as u32),
        ("rounds", &mut ballot.rounds, 1, 10),
    ] {
        if *number > max {
            return Err(refuse(field, format!("must be from 1 to {max}")));
        }
        *number = if *number == 0 { default } else { *number };
    }
    let pay_within =
        ballot.pay_within.map(|span| parse_span(&span, Millis(1_000), LONG_HOLD_MAX, "1 second to 14 days"));
    ballot.pay_within = Some(wire_span(
        pay_within.transpose().map_err(|what| refuse("pay_within", what))?.unwrap_or(PAY_WITHIN_DEFAULT),
    ));
    Ok(ballot)
}
