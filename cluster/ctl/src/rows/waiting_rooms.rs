//! The settings of waiting rooms, and the results of changing them.

use std::time::Duration;

use earlybird_proto::v1::{Entrant, WaitingRoom};
use earlybird_tables::escape_controls;
use jiff::tz::TimeZone;
use serde::Serialize;

use super::times::{write_local, write_utc};
use crate::names::{id_of, short};
use crate::output::{Row, Shown, table};

#[derive(Debug, Serialize)]
pub(crate) struct RoomRow {
    name: String,
    display_name: String,
    performances: Vec<String>,
    grades: Vec<String>,
    open_time: String,
    draw_time: String,
    /// 0 for no cap.
    admissions_per_minute_max: u32,
    paused: bool,
    #[serde(skip)]
    short_times: [String; 2],
}

impl From<WaitingRoom> for RoomRow {
    fn from(room: WaitingRoom) -> Self {
        let short_times = [(room.open_time, "at once"), (room.draw_time, "none")].map(|(time, unset)| {
            if time.is_some() { write_local(time, &TimeZone::UTC) } else { unset.to_owned() }
        });
        Self {
            name: room.name,
            display_name: room.display_name,
            performances: room.performances,
            grades: room.grades,
            open_time: write_utc(room.open_time),
            draw_time: write_utc(room.draw_time),
            admissions_per_minute_max: room.admissions_per_minute_max,
            paused: room.paused,
            short_times,
        }
    }
}

impl Row for RoomRow {
    const HEADER: &'static [&'static str] =
        &["room", "name", " performances", "grades", "opens", "draw", "admissions"];

    fn cells(&self) -> Vec<String> {
        let admissions = match (self.paused, self.admissions_per_minute_max) {
            (false, 0) => "no cap".to_owned(),
            (false, cap) => format!("at most {cap} a minute"),
            (true, 0) => "paused".to_owned(),
            (true, cap) => format!("paused; at most {cap} a minute"),
        };
        let ([opens, draw], dates) = (self.short_times.clone(), self.performances.len().to_string());
        vec![
            id_of(&self.name),
            self.display_name.clone(),
            dates,
            self.grades.join(", "),
            opens,
            draw,
            admissions,
        ]
    }
}

impl Shown for RoomRow {
    fn text(&self) -> String {
        table(std::slice::from_ref(self), "")
    }
}

#[derive(Debug, Serialize)]
pub(crate) struct AdmittedBuyer {
    buyer_id: String,
    number: u32,
    performance: String,
    remaining_seconds: u64,
}

impl From<Entrant> for AdmittedBuyer {
    fn from(Entrant { buyer_id, number, performance, remaining, .. }: Entrant) -> Self {
        let remaining_seconds = remaining.map_or(0, |span| span.seconds.unsigned_abs());
        Self { buyer_id, number, performance, remaining_seconds }
    }
}

impl Shown for AdmittedBuyer {
    fn text(&self) -> String {
        format!(
            "{} is admitted to {} for {}",
            escape_controls(&self.buyer_id),
            short(&self.performance),
            humantime::format_duration(Duration::from_secs(self.remaining_seconds))
        )
    }
}

#[derive(Debug, Serialize)]
pub(crate) struct DeletedRoom {
    pub(crate) name: String,
}

impl Shown for DeletedRoom {
    fn text(&self) -> String {
        format!("the waiting room {} is deleted", id_of(&self.name))
    }
}
