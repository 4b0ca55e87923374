//! The settings of waiting rooms, and the results of changing them.

use std::time::Duration;

use earlybird_proto::v1::{Entrant, WaitingRoom};
use earlybird_tables::escape_controls;
use jiff::tz::TimeZone;
use serde::Serialize;
use serde_json::{Value, json};

use super::times::{write_local, write_utc};
use crate::names::{id_of, short};
use crate::output::{JsonFields, MessageRow, Row, Shown};

pub(crate) type RoomRow = MessageRow<WaitingRoom>;

impl JsonFields for WaitingRoom {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        vec![
            ("name", json!(self.name)),
            ("display_name", json!(self.display_name)),
            ("performances", json!(self.performances)),
            ("grades", json!(self.grades)),
            ("open_time", json!(write_utc(self.open_time))),
            ("draw_time", json!(write_utc(self.draw_time))),
            ("admissions_per_minute_max", json!(self.admissions_per_minute_max)),
            ("paused", json!(self.paused)),
        ]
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
        let [opens, draw] = [(self.open_time, "at once"), (self.draw_time, "none")].map(|(time, unset)| {
            if time.is_some() { write_local(time, &TimeZone::UTC) } else { unset.to_owned() }
        });
        vec![
            id_of(&self.name),
            self.display_name.clone(),
            self.performances.len().to_string(),
            self.grades.join(", "),
            opens,
            draw,
            admissions,
        ]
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
