//! Whether a performance is sold.

use earlybird_proto::v1::CancelPerformanceResponse;
use earlybird_tables::escape_controls;
use serde::Serialize;

use super::times::write_utc;
use crate::names::short;
use crate::output::Shown;

/// A sale that was paused or resumed.
#[derive(Debug, Serialize)]
pub(crate) struct Sale {
    performance: String,
    paused: bool,
    /// What buyers are told; empty if the sale goes on.
    reason: String,
}

impl Sale {
    pub(crate) fn paused(performance: &str, reason: String) -> Self {
        Self { performance: short(performance), paused: true, reason }
    }

    pub(crate) fn resumed(performance: &str) -> Self {
        Self { performance: short(performance), paused: false, reason: String::new() }
    }
}

impl Shown for Sale {
    fn text(&self) -> String {
        let Self { performance, paused, reason } = self;
        match paused {
            true => format!(
                "the sale of {performance} is paused, and buyers are told: {}",
                escape_controls(reason)
            ),
            false => format!("the sale of {performance} goes on"),
        }
    }
}

/// A sale that was ended for good.
#[derive(Debug, Serialize)]
pub(crate) struct Cancellation {
    performance: String,
    /// RFC 3339, in UTC.
    cancel_time: String,
    /// `jobs/{job}` that gives the buyers their money back.
    job: String,
}

impl Cancellation {
    pub(crate) fn new(performance: &str, cancelled: CancelPerformanceResponse) -> Self {
        let CancelPerformanceResponse { cancel_time, job } = cancelled;
        let cancel_time = write_utc(cancel_time);
        Self { performance: short(performance), cancel_time, job }
    }

    pub(crate) fn job(&self) -> &str {
        &self.job
    }
}

impl Shown for Cancellation {
    fn text(&self) -> String {
        let Self { performance, cancel_time, job } = self;
        format!(
            "the sale of {performance} has ended at {cancel_time}, and {job} gives its buyers their money back: the console shows \
             how far it is"
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn people_read_what_buyers_are_told() {
        let paused = Sale::paused("performances/carmen", "a lamp has fallen".into());
        assert_eq!(paused.text(), "the sale of carmen is paused, and buyers are told: a lamp has fallen");
        assert_eq!(Sale::resumed("performances/carmen").text(), "the sale of carmen goes on");
    }
}
