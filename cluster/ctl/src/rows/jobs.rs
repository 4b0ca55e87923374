//! Background jobs.

use std::collections::BTreeMap;

use earlybird_proto::v1::Job;
use jiff::tz::TimeZone;
use serde::Serialize;

use super::times::{write_local, write_utc};
use crate::names::id_of;
use crate::output::{Row, Shown, table};

#[derive(Debug, Serialize)]
pub(crate) struct JobRow {
    name: String,
    kind: String,
    arguments: BTreeMap<String, String>,
    state: &'static str,
    cancelling: bool,
    done: u64,
    /// None while it is not known.
    total: Option<u64>,
    error: String,
    create_time: String,
    update_time: String,
    #[serde(skip)]
    created: String,
}

impl From<Job> for JobRow {
    fn from(job: Job) -> Self {
        Self {
            state: job.state().as_str_name(),
            name: job.name,
            kind: job.kind,
            arguments: job.arguments.into_iter().collect(),
            cancelling: job.cancelling,
            done: job.done,
            total: job.total,
            error: job.error,
            create_time: write_utc(job.create_time),
            update_time: write_utc(job.update_time),
            created: write_local(job.create_time, &TimeZone::UTC),
        }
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
        let state = if self.cancelling && self.state == "RUNNING" { "STOPPING" } else { self.state };
        let done = count_done(self.done, self.total);
        vec![id_of(&self.name), state.to_owned(), done, self.created.clone(), self.error.clone()]
    }
}

impl Shown for JobRow {
    fn text(&self) -> String {
        table(std::slice::from_ref(self), "")
    }
}
