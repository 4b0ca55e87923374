//! The earlier start times of a performance, from which a shop tells a buyer that the date has moved.

use earlybird_engine::{FormerStart, Postponement, Settings, Terms, Timestamp};
use earlybird_proto::time::{timestamp, unix_ms};
use earlybird_proto::v1;

const FORMER_STARTS_MAX: usize = 10;

/// Gives new terms the former starts of the present ones, and the present start if they replace it.
pub(super) fn record_former_starts(
    terms: &mut Terms,
    mut starts: Vec<FormerStart>,
    present: &v1::Performance,
    postponement: Option<Postponement>,
    now: Timestamp,
) {
    if let Some(start_ms) = present.start_time.as_ref().map(unix_ms)
        && terms.start_time != Some(Timestamp(start_ms))
    {
        starts.push(FormerStart { start_ms, changed_at_ms: now.0, postponement });
    }
    if !starts.is_empty() {
        let kept = starts.split_off(starts.len().saturating_sub(FORMER_STARTS_MAX));
        terms.settings.extension.get_or_insert_default().former_starts = kept;
    }
}

pub(super) fn wire_former_starts(settings: &Settings) -> Vec<v1::FormerStart> {
    let wire = |former: &FormerStart| {
        let postponement = former.postponement.as_ref();
        v1::FormerStart {
            start_time: Some(timestamp(former.start_ms)),
            change_time: Some(timestamp(former.changed_at_ms)),
            reason: postponement.map(|it| it.reason.clone()).unwrap_or_default(),
            full_refund_close_time: postponement.map(|it| timestamp(it.full_refunds_until_ms)),
        }
    };
    settings.former_starts().iter().map(wire).collect()
}
