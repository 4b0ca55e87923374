//! The performances of a sale share a hall, so one may not move into the minute in which another starts.

use earlybird_proto::Reason;

use super::records::Records;
use crate::methods::Request;
use crate::model::to_time;
use crate::told::{Call, Failure};

const MINUTE_MS: u64 = 60_000;

/// Whether a call was refused because of another performance that has had, or has asked for, a start in its minute.
pub(super) fn is_start_taken(records: &Records<'_>, call: &Call, failure: &Failure) -> bool {
    let Some(minute) = find_wanted_minute(call) else { return false };
    let has_had_it = |index: usize| {
        let journal = &records.journals[index];
        let mut starts = (0..=journal.len()).map(|entry| journal.state(entry).terms.wire.start_time);
        starts.any(|start| to_time(start).is_some_and(|start_ms| start_ms / MINUTE_MS == minute))
    };
    match failure.reason {
        Reason::InvalidPerformance if failure.message.contains("has this hall and start") => {
            (0..records.journals.len()).any(|index| Some(index) != call.performance && has_had_it(index))
        }
        Reason::Overloaded if failure.message.contains("this hall and start") => {
            let mut others = records.told.calls.iter().filter(|other| other.performance != call.performance);
            others.any(|other| find_wanted_minute(other) == Some(minute))
        }
        _ => false,
    }
}

fn find_wanted_minute(call: &Call) -> Option<u64> {
    let start = match &*call.request {
        Request::PostponePerformance(sent) => sent.start_time,
        Request::UpdatePerformance(sent) => sent.performance.as_ref()?.start_time,
        Request::ValidatePerformance(sent) => sent.performance.as_ref()?.start_time,
        _ => None,
    };
    Some(to_time(start)? / MINUTE_MS)
}
