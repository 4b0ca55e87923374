//! The settings of a room: their checks, their defaults and their stored encoding.

use std::time::Duration;

use earlybird_engine::{Grade, Millis, Timestamp};
use earlybird_persistence::{PerformanceId, RoomLogId, WaitingRoomId, WaitingRoomRow};
use earlybird_proto::{names, time, v1};
use earlybird_text::names::{Matching, comparison_key, find_name};
use prost::Message;
use serde::{Deserialize, Serialize};

use super::encoding;
use super::error::{RoomResult, WaitingRoomError};
use crate::catalog::BodyError;
use crate::runtime::time::SECONDS_MAX;

const DISPLAY_NAME_CHARS_MAX: usize = 200;
/// The limits of a presale phase.
const GRADES_MAX: usize = 32;
const GRADE_BYTES_MAX: usize = 32;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct RoomSettings {
    pub display_name: String,
    pub grades: Vec<String>,
    pub open_time: Option<Timestamp>,
    pub draw_time: Option<Timestamp>,
    /// 0 for no cap.
    pub admissions_per_minute_max: u32,
    pub is_paused: bool,
    pub admission_ttl: Millis,
    pub tick_ms: u64,
    #[serde(skip)]
    pub extension: Option<Box<RoomExtension>>,
}

/// Settings that format 9 does not have.
#[derive(Clone, PartialEq, Eq, Message)]
pub(super) struct RoomExtension {}

/// A room as the store has it, without its log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct StoredRoom {
    pub id: WaitingRoomId,
    pub log: RoomLogId,
    pub version: u64,
    pub settings: RoomSettings,
    pub performances: Vec<PerformanceId>,
}

pub(super) fn invalid_field(field: &'static str, what: impl Into<String>) -> WaitingRoomError {
    WaitingRoomError::InvalidField { field, what: what.into() }
}

/// Includes the characters that end a line or reverse the text behind them.
fn has_control_characters(text: &str) -> bool {
    text.contains(|c: char| c.is_control() || matches!(c, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}'))
}

fn check_display_name(name: &str) -> RoomResult<()> {
    if name.chars().nth(DISPLAY_NAME_CHARS_MAX).is_some() || has_control_characters(name) {
        let what = format!("must have at most {DISPLAY_NAME_CHARS_MAX} characters and no control characters");
        return Err(invalid_field("waiting_room.display_name", what));
    }
    Ok(())
}

fn check_grades(grades: &[String]) -> RoomResult<()> {
    let field = "waiting_room.grades";
    if grades.len() > GRADES_MAX {
        return Err(invalid_field(field, format!("has {} entries; the limit is {GRADES_MAX}", grades.len())));
    }
    // Decomposed Hangul has three times the bytes of its comparison key.
    let is_valid = |grade: &String| {
        grade.len() <= 4 * GRADE_BYTES_MAX
            && (1..=GRADE_BYTES_MAX).contains(&comparison_key(grade, Matching::Name).len())
            && !has_control_characters(grade)
    };
    if !grades.iter().all(is_valid) {
        let what = format!("each must have 1 to {GRADE_BYTES_MAX} bytes and no control characters");
        return Err(invalid_field(field, what));
    }
    Ok(())
}

fn check_time(field: &'static str, wire: Option<prost_types::Timestamp>) -> RoomResult<Option<Timestamp>> {
    let Some(wire) = wire else { return Ok(None) };
    if !(0..=SECONDS_MAX).contains(&wire.seconds) || !(0..1_000_000_000).contains(&wire.nanos) {
        return Err(invalid_field(field, "must be a time from 1970 to 9999"));
    }
    Ok(Some(Timestamp(time::unix_ms(&wire))))
}

/// The milliseconds of a span; none if it is out of range.
fn span_within(
    wire: Option<prost_types::Duration>,
    default_ms: u64,
    min_ms: u64,
    max_ms: u64,
) -> Option<u64> {
    let Some(wire) = wire else { return Some(default_ms) };
    let span_ms = u64::try_from(time::duration_ms(&wire)).ok()?;
    ((0..1_000_000_000).contains(&wire.nanos) && (min_ms..=max_ms).contains(&span_ms)).then_some(span_ms)
}

/// The settings of a room as the node would store them, with their defaults.
///
/// # Errors
/// The first invalid field.
pub fn check_room(settings: v1::WaitingRoom) -> Result<v1::WaitingRoom, WaitingRoomError> {
    Ok(RoomSettings::from_wire(settings)?.to_wire())
}

impl RoomSettings {
    /// Checks the settings of a request, and fills in the defaults.
    pub(super) fn from_wire(wire: v1::WaitingRoom) -> RoomResult<Self> {
        check_display_name(&wire.display_name)?;
        check_grades(&wire.grades)?;
        let open_time = check_time("waiting_room.open_time", wire.open_time)?;
        let draw_time = check_time("waiting_room.draw_time", wire.draw_time)?;
        if open_time.zip(draw_time).is_some_and(|(open_time, draw_time)| draw_time < open_time) {
            return Err(invalid_field("waiting_room.draw_time", "must not be before open_time"));
        }
        let ttl_ms = span_within(wire.admission_ttl, 600_000, 1_000, 86_400_000).ok_or_else(|| {
            invalid_field("waiting_room.admission_ttl", "must be from 1 second to 24 hours")
        })?;
        let tick_ms = span_within(wire.tick, 1_000, 10, 10_000)
            .ok_or_else(|| invalid_field("waiting_room.tick", "must be from 10 ms to 10 seconds"))?;
        Ok(Self {
            display_name: wire.display_name,
            grades: wire.grades,
            open_time,
            draw_time,
            admissions_per_minute_max: wire.admissions_per_minute_max,
            is_paused: wire.paused,
            admission_ttl: Millis(ttl_ms),
            tick_ms,
            extension: None,
        })
    }

    pub(super) fn to_wire(&self) -> v1::WaitingRoom {
        v1::WaitingRoom {
            display_name: self.display_name.clone(),
            grades: self.grades.clone(),
            open_time: self.open_time.map(|at| time::timestamp(at.0)),
            draw_time: self.draw_time.map(|at| time::timestamp(at.0)),
            admissions_per_minute_max: self.admissions_per_minute_max,
            paused: self.is_paused,
            admission_ttl: Some(time::duration(self.admission_ttl.0.cast_signed())),
            tick: Some(time::duration(self.tick_ms.cast_signed())),
            ..Default::default()
        }
    }

    /// These settings, with the fields that `paths` names taken from `values`.
    pub(super) fn updated(&self, values: &v1::WaitingRoom, paths: &[String]) -> RoomResult<Self> {
        if paths.is_empty() {
            return Err(invalid_field("update_mask", "required"));
        }
        let mut wire = self.to_wire();
        for path in paths {
            match path.as_str() {
                "display_name" => wire.display_name.clone_from(&values.display_name),
                "grades" => wire.grades.clone_from(&values.grades),
                "open_time" => wire.open_time = values.open_time,
                "draw_time" => wire.draw_time = values.draw_time,
                "admissions_per_minute_max" => {
                    wire.admissions_per_minute_max = values.admissions_per_minute_max
                }
                "paused" => wire.paused = values.paused,
                "admission_ttl" => wire.admission_ttl = values.admission_ttl,
                "tick" => wire.tick = values.tick,
                _ => {
                    let what = "may name only display_name, grades, open_time, draw_time, admissions_per_minute_max, paused, \
                                admission_ttl and tick";
                    return Err(invalid_field("update_mask", what));
                }
            }
        }
        Self::from_wire(wire)
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        encoding::encode(self, self.extension.as_deref())
    }

    fn decode(stored: &[u8]) -> Result<Self, BodyError> {
        let (settings, extension): (Self, _) = encoding::decode(stored)?;
        Ok(Self { extension, ..settings })
    }

    pub(super) fn tick(&self) -> Duration {
        Duration::from_millis(self.tick_ms)
    }

    pub(super) fn admission_ttl(&self) -> Duration {
        Duration::from_millis(self.admission_ttl.0)
    }

    /// How old the seat counts of a performance may be for admissions.
    pub(super) fn counts_age_max(&self) -> Millis {
        Millis((3 * self.tick_ms).max(3_000))
    }

    pub(super) fn is_open(&self, now: Timestamp) -> bool {
        self.open_time.is_none_or(|open_time| open_time <= now)
    }

    pub(super) fn lists_grade(&self, grade: &Grade) -> bool {
        find_name(&self.grades, &grade.0).is_some()
    }
}

impl StoredRoom {
    pub(super) fn from_row(row: WaitingRoomRow) -> RoomResult<Self> {
        let WaitingRoomRow { id, log, settings, version, performances, .. } = row;
        let settings = RoomSettings::decode(&settings).map_err(|error| {
            WaitingRoomError::Corrupt(format!("the settings of {id} cannot be decoded: {error}"))
        })?;
        Ok(Self { id, log, version, settings, performances })
    }

    pub(super) fn name(&self) -> String {
        names::of_waiting_room(&self.id)
    }

    pub(super) fn etag(&self) -> String {
        format!("{}-{}", self.log, self.version)
    }

    pub(super) fn to_wire(&self) -> v1::WaitingRoom {
        let performances = self.performances.iter().map(names::of_performance).collect();
        v1::WaitingRoom { name: self.name(), performances, etag: self.etag(), ..self.settings.to_wire() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_have_defaults_and_a_fixed_encoding() {
        let wire = v1::WaitingRoom {
            display_name: "T".into(),
            grades: vec!["v".into()],
            draw_time: Some(time::timestamp(5)),
            admissions_per_minute_max: 7,
            ..Default::default()
        };
        let settings = RoomSettings::from_wire(wire).unwrap();
        assert_eq!((settings.admission_ttl, settings.tick_ms), (Millis(600_000), 1_000));
        let stored = |version| [version, 1, b'T', 1, 1, b'v', 0, 1, 5, 7, 0, 192, 207, 36, 232, 7];
        assert_eq!(settings.encode(), stored(10));
        for version in [9, 10] {
            assert_eq!(RoomSettings::decode(&stored(version)).unwrap(), settings);
        }

        let extended = RoomSettings { extension: Some(Box::default()), ..settings };
        assert_eq!(extended.encode(), [&stored(10)[..], &[10, 0]].concat());
        assert_eq!(RoomSettings::decode(&extended.encode()).unwrap(), extended);
    }

    #[test]
    fn an_update_changes_only_the_named_fields_and_checks_them() {
        let settings = RoomSettings::from_wire(v1::WaitingRoom::default()).unwrap();
        let values = v1::WaitingRoom {
            display_name: "a\nb".into(),
            grades: vec![String::new()],
            open_time: Some(time::timestamp(2)),
            draw_time: Some(time::timestamp(1)),
            paused: true,
            admission_ttl: Some(time::duration(999)),
            tick: Some(time::duration(10_001)),
            ..Default::default()
        };
        let update = |mask: &str| {
            settings.updated(&values, &mask.split_whitespace().map(str::to_owned).collect::<Vec<_>>())
        };
        assert_eq!(update("paused"), Ok(RoomSettings { is_paused: true, ..settings.clone() }));
        for (mask, expected) in [
            ("", "update_mask"),
            ("etag", "update_mask"),
            ("display_name", "waiting_room.display_name"),
            ("grades", "waiting_room.grades"),
            ("open_time draw_time", "waiting_room.draw_time"),
            ("admission_ttl", "waiting_room.admission_ttl"),
            ("tick", "waiting_room.tick"),
        ] {
            assert!(
                matches!(update(mask), Err(WaitingRoomError::InvalidField { field, .. }) if field == expected)
            );
        }
    }
}
