//! Leaves a relative time that has passed to the node. Computed again from a later start, it would close an open sale.

use std::time::SystemTime;

use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::{Performance, RelativeTime};
use prost_types::Timestamp;

/// A time of the last day belongs to the evening, and moves with it.
const DAY_MS: u64 = 86_400_000;

/// Puts the stored times into `wanted` where the file's `rules` are the stored ones.
pub(super) fn keep_past_times(before: &Performance, wanted: &mut Performance, rules: &[RelativeTime]) {
    let Some(start) = before.start_time else { return };
    let (past_ms, mut stored) =
        (unix_ms(&SystemTime::now().into()).min(unix_ms(&start).saturating_sub(DAY_MS)), before.clone());
    // The file's lists may have another order.
    let identify = |rule: &RelativeTime| {
        (rule.field.replace(char::is_numeric, ""), rule.days, rule.offset.unwrap_or_default())
    };
    for rule in rules {
        if let Some(same) = before.relative_times.iter().find(|other| identify(other) == identify(rule))
            && let (Some(kept), Some(time)) =
                (find_time(&mut stored, &same.field), find_time(wanted, &rule.field))
            && unix_ms(kept) < past_ms.min(unix_ms(time))
        {
            *time = *kept;
        }
    }
}

fn find_time<'p>(terms: &'p mut Performance, path: &str) -> Option<&'p mut Timestamp> {
    let (list, rest) = path.split_once('[')?;
    let (index, field) = rest.split_once("].")?;
    let (index, last_close) = (
        index.parse::<usize>().ok()?,
        terms.phases.iter().filter_map(|phase| phase.close_time).max_by_key(unix_ms),
    );
    match (list, field) {
        ("phases", "open_time") => terms.phases.get_mut(index)?.open_time.as_mut(),
        // The end of the sale always follows the start.
        ("phases", _) => {
            terms.phases.get_mut(index)?.close_time.as_mut().filter(|time| Some(**time) != last_close)
        }
        (_, "open_time") => terms.allotments.get_mut(index)?.open_time.as_mut(),
        _ => terms.allotments.get_mut(index)?.release_time.as_mut(),
    }
}
