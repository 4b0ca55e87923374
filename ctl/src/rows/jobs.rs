//! Background jobs.

use std::collections::BTreeMap;

use earlybird_proto::v1::Job;
use earlybird_proto::v1::job::State;
use jiff::tz::TimeZone;
use serde_json::{Value, json};

use super::times::{write_local, write_utc};
use crate::names::id_of;
use crate::output::{JsonFields, MessageRow, Row};

pub(crate) type JobRow = MessageRow<Job>;

impl JsonFields for Job {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        vec![
            ("name", json!(self.name)),
            ("kind", json!(self.kind)),
            ("arguments", json!(BTreeMap::from_iter(&self.arguments))),
            ("state", json!(self.state().as_str_name())),
            ("cancelling", json!(self.cancelling)),
            ("done", json!(self.done)),
            ("total", json!(self.total)),
            ("error", json!(self.error)),
            ("create_time", json!(write_utc(self.create_time))),
            ("update_time", json!(write_utc(self.update_time))),
        ]
    }
}

fn count_done(done: u64, total: Option<u64>) -> String {
    total.map_or_else(|| done.to_string(), |total| format!("{done} of {total}"))
}

/// Such as `running, 40 of 200 done`.
pub(crate) fn describe_progress(job: &Job) -> String {
    let text =
        format!("{}, {} done", job.state().as_str_name().to_lowercase(), count_done(job.done, job.total));
    if job.error.is_empty() { text } else { format!("{text}: {}", job.error) }
}

impl Row for JobRow {
    const HEADER: &'static [&'static str] = &["job", "state", " done", "created", "error"];

    fn cells(&self) -> Vec<String> {
        let is_stopping = self.cancelling && self.state() == State::Running;
        let state = if is_stopping { "STOPPING" } else { self.state().as_str_name() };
        let done = count_done(self.done, self.total);
        let created = write_local(self.create_time, &TimeZone::UTC);
        vec![id_of(&self.name), state.to_owned(), done, created, self.error.clone()]
    }
}
