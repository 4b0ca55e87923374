//! The sale phases of a performance.

use std::collections::BTreeMap;

use earlybird_engine::{Audience, Grade, SalePhase, Timestamp};
use earlybird_proto::v1;
use earlybird_proto::v1::sale_phase::Kind;

use crate::api::wire::names;
use crate::api::wire::time::parse_time;
use crate::api::wire::validate::{self, GRADE_BYTES_MAX};
use crate::api::wire::violations::Violations;

const PHASES_MAX: usize = 16;
const GRADES_MAX: usize = 32;

/// Checks the sale phases, and returns the valid ones in the order in which they open, and the ids of their waiting rooms by position.
pub(super) fn check_phases(
    wire: &[v1::SalePhase],
    wrong: &mut Violations,
) -> (Vec<SalePhase>, BTreeMap<u32, String>) {
    if wire.is_empty() || wire.len() > PHASES_MAX {
        wrong.add("performance.phases", format!("has {} entries; 1 to {PHASES_MAX} are needed", wire.len()));
        return Default::default();
    }
    let mut phases: Vec<(usize, SalePhase)> = Vec::with_capacity(wire.len());
    for (index, given) in wire.iter().enumerate() {
        let path = format!("performance.phases[{index}]");
        phases.extend(check_phase(&path, given, wrong).map(|phase| (index, phase)));
    }
    phases.sort_by_key(|(_, phase)| (phase.opens_at, phase.closes_at));
    for pair in phases.windows(2) {
        let ((first, earlier), (second, later)) = (&pair[0], &pair[1]);
        if later.opens_at < earlier.closes_at {
            let (field, other) = (first.max(second), first.min(second));
            wrong.add(
                format!("performance.phases[{field}]"),
                format!("overlaps phases[{other}]: a phase must close before the next opens"),
            );
        }
    }
    let room_of = |index: usize| names::waiting_room_in(&wire[index].waiting_room).map(str::to_owned);
    let rooms =
        (0..).zip(&phases).filter_map(|(position, (index, _))| Some((position, room_of(*index)?))).collect();
    (phases.into_iter().map(|(_, phase)| phase).collect(), rooms)
}

fn check_phase(path: &str, wire: &v1::SalePhase, wrong: &mut Violations) -> Option<SalePhase> {
    let audience = check_audience(path, wire, wrong);
    if !wire.waiting_room.is_empty() && names::waiting_room_in(&wire.waiting_room).is_none() {
        wrong.add(format!("{path}.waiting_room"), "must be empty, or have the form waitingRooms/{room}");
    }
    let opens_at = check_time(&format!("{path}.open_time"), wire.open_time.as_ref(), wrong);
    let closes_at = check_time(&format!("{path}.close_time"), wire.close_time.as_ref(), wrong);
    let (opens_at, closes_at) = (opens_at?, closes_at?);
    if closes_at <= opens_at {
        wrong.add(format!("{path}.close_time"), "must be after open_time");
        return None;
    }
    Some(SalePhase { audience: audience?, opens_at, closes_at, waitlist_open: wire.waitlist_open })
}

fn check_time(
    field: &str,
    wire: Option<&prost_types::Timestamp>,
    wrong: &mut Violations,
) -> Option<Timestamp> {
    let Some(wire) = wire else {
        wrong.add(field, "must be set");
        return None;
    };
    wrong.check_value(field, parse_time(wire))
}

fn check_audience(path: &str, wire: &v1::SalePhase, wrong: &mut Violations) -> Option<Audience> {
    match Kind::try_from(wire.kind) {
        Ok(Kind::General) if wire.grades.is_empty() => Some(Audience::General),
        Ok(Kind::General) => {
            wrong.add(format!("{path}.grades"), "must be empty for GENERAL, which is open to everyone");
            None
        }
        Ok(Kind::Presale) => {
            check_grades(&format!("{path}.grades"), &wire.grades, wrong).map(Audience::Presale)
        }
        _ => {
            wrong.add(format!("{path}.kind"), "must be PRESALE or GENERAL");
            None
        }
    }
}

fn check_grades(path: &str, wire: &[String], wrong: &mut Violations) -> Option<Vec<Grade>> {
    if wire.is_empty() || wire.len() > GRADES_MAX {
        wrong.add(path, format!("has {} entries; a PRESALE needs 1 to {GRADES_MAX}", wire.len()));
        return None;
    }
    let mut grades: Vec<Grade> = Vec::with_capacity(wire.len());
    for (index, name) in wire.iter().enumerate() {
        let field = format!("{path}[{index}]");
        if name.is_empty() || validate::grade_form(name).is_err() {
            wrong.add(field, format!("must have 1 to {GRADE_BYTES_MAX} bytes and no control characters"));
            return None;
        }
        // Two spellings of one grade are accepted: stored terms can have them, and every update checks all terms again.
        let grade = Grade(name.to_ascii_lowercase().into());
        if grades.contains(&grade) {
            wrong.add(field, format!("{name:?} is named twice"));
            return None;
        }
        grades.push(grade);
    }
    Some(grades)
}
