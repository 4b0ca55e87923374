//! Chooses the date whose terms a further date of a show gets.

use std::cmp::Reverse;
use std::collections::HashMap;

use earlybird_proto::time::unix_ms;
use earlybird_proto::v1;
use prost::Message as _;

use super::super::relative_times::list_slots;
use super::super::update::FIELDS;
use super::plan::pick;
use super::terms::clear_implied_refund_close;

/// The latest date with the terms that most dates have, apart from their times. In a tie, the earliest terms win.
pub(super) fn find_usual_date<'d>(
    dates: impl Iterator<Item = &'d v1::Performance>,
) -> Option<&'d v1::Performance> {
    let mut dates: Vec<_> = dates.filter_map(|date| Some((unix_ms(&date.start_time?), date))).collect();
    if dates.iter().any(|(_, date)| date.cancellation.is_none()) {
        dates.retain(|(_, date)| date.cancellation.is_none());
    }
    dates.sort_by_key(|(start, _)| *start);
    let compared: Vec<String> = FIELDS
        .into_iter()
        .filter(|field| !["start_time", "draft", "relative_times"].contains(field))
        .chain(["venue"])
        .map(str::to_owned)
        .collect();
    let mut kinds: HashMap<Vec<u8>, Vec<usize>> = HashMap::new();
    for (position, (_, date)) in dates.iter().enumerate() {
        let mut terms = pick(*date, &compared);
        clear_implied_refund_close(&mut terms, None);
        list_slots(&mut terms).into_iter().for_each(|(_, slot)| *slot = None);
        kinds.entry(terms.encode_to_vec()).or_default().push(position);
    }
    let usual = kinds.into_values().max_by_key(|positions| (positions.len(), Reverse(positions[0])))?;
    Some(dates[*usual.last()?].1)
}
