//! A performance after its postponement.

use earlybird_proto::v1::Performance;
use jiff::tz::TimeZone;
use serde::Serialize;

use super::times::{write_local, write_utc};
use crate::names::short;
use crate::output::Shown;

#[derive(Serialize)]
pub(crate) struct Postponed {
    name: String,
    start_time: String,
    full_refund_close_time: String,
    #[serde(skip)]
    lines: Vec<String>,
}

impl Postponed {
    pub(crate) fn new(performance: &Performance, zone: &TimeZone) -> Self {
        let refunds_close = performance.former_starts.last().and_then(|former| former.full_refund_close_time);
        let mut times = vec![
            (format!("{} starts", short(&performance.name)), performance.start_time),
            ("the sale closes".to_owned(), performance.phases.last().and_then(|phase| phase.close_time)),
            ("full refunds close".to_owned(), refunds_close),
            ("companion seats are released".to_owned(), performance.companion_release_time),
        ];
        times.extend(
            performance
                .allotments
                .iter()
                .map(|it| (format!("allotment {} is released", it.id), it.release_time)),
        );
        let lines = times.iter().filter(|(_, time)| time.is_some());
        Self {
            name: performance.name.clone(),
            start_time: write_utc(performance.start_time),
            full_refund_close_time: write_utc(refunds_close),
            lines: lines.map(|(what, time)| format!("{what} at {}", write_local(*time, zone))).collect(),
        }
    }
}

impl Shown for Postponed {
    fn text(&self) -> String {
        self.lines.join("\n")
    }
}
