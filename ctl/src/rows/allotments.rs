//! Allotments.

use earlybird_proto::v1::AllotmentStatus;
use jiff::tz::TimeZone;
use serde::Serialize;

use super::times::{write_local, write_utc};
use crate::names::short;
use crate::output::{Row, Shown};

#[derive(Debug, Serialize)]
pub(crate) struct AllotmentRow {
    performance: String,
    id: String,
    display_name: String,
    capacity: u32,
    free: usize,
    open_time: String,
    release_time: String,
    released: bool,
    #[serde(skip)]
    local_times: [String; 2],
}

impl AllotmentRow {
    pub(crate) fn new(performance: &str, status: AllotmentStatus, zone: &TimeZone) -> Self {
        Self {
            performance: short(performance),
            id: status.id,
            display_name: status.display_name,
            capacity: status.capacity,
            free: status.free_seats.len(),
            open_time: write_utc(status.open_time),
            release_time: write_utc(status.release_time),
            released: status.released,
            local_times: [status.open_time, status.release_time].map(|time| write_local(time, zone)),
        }
    }
}

impl Row for AllotmentRow {
    const HEADER: &'static [&'static str] =
        &["performance", "allotment", "name", " seats", " free", "opens", "release"];

    fn cells(&self) -> Vec<String> {
        let [opens, release] = self.local_times.clone();
        let release = match (self.released, release.is_empty()) {
            (true, _) => format!("released {release}").trim_end().to_owned(),
            (false, true) => "by hand".to_owned(),
            (false, false) => release,
        };
        let (seats, free) = (self.capacity.to_string(), self.free.to_string());
        vec![
            self.performance.clone(),
            self.id.clone(),
            self.display_name.clone(),
            seats,
            free,
            opens,
            release,
        ]
    }
}

#[derive(Debug, Serialize)]
pub(crate) struct ReleasedAllotment {
    performance: String,
    id: String,
}

impl ReleasedAllotment {
    pub(crate) fn new(performance: &str, id: &str) -> Self {
        Self { performance: short(performance), id: id.to_owned() }
    }
}

impl Shown for ReleasedAllotment {
    fn text(&self) -> String {
        format!("{} of {} is released to the public", self.id, self.performance)
    }
}
