//! Warns of what an edit of a file's dates does to dates that are on sale.

use std::collections::HashSet;
use std::time::SystemTime;

use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::{Campaign, GetSeatMapRequest, Performance, SeatCounts, Show};

use super::steps::{Review, Wanted};
use crate::commands::catalog::read_performances_from;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::id_of;

/// Most dates that get a warning of their own.
const WARNINGS_MAX: usize = 20;

/// Warns of dates that stay on sale although the file has them no more.
pub(super) async fn warn_of_dropped_dates(
    on: &Node,
    performances: &[Wanted<'_, Performance>],
    show: Option<&Wanted<'_, Show>>,
    review: &mut Review,
) -> Result<(), Failure> {
    let stated: HashSet<&str> = performances.iter().map(|date| date.name.as_str()).collect();
    let runs: HashSet<&str> = stated.iter().copied().filter_map(find_run).collect();
    // Without a show or a run, only the title and the venue tell that a date came from this file.
    let titles: HashSet<_> =
        performances.iter().map(|date| (&date.wanted.venue, &date.wanted.display_name)).collect();
    let of_show =
        show.filter(|show| !show.section.has_field("dates")).into_iter().flat_map(|show| &show.wanted.dates);
    let show_dates: HashSet<&str> = of_show.map(|date| date.performance.as_str()).collect();
    if stated.is_empty() && show_dates.is_empty() {
        return Ok(());
    }
    let now = SystemTime::now().into();
    let (now_ms, mut dropped) = (unix_ms(&now), read_performances_from(on, Some(now)).await?);
    dropped.retain(|Performance { name, venue, display_name, cancellation, phases, .. }| {
        let is_related = show_dates.contains(name.as_str())
            || find_run(name).is_some_and(|run| runs.contains(run))
            || show.is_none() && titles.contains(&(venue, display_name));
        is_related
            && !stated.contains(name.as_str())
            && cancellation.is_none()
            && phases.iter().any(|phase| phase.close_time.is_some_and(|time| unix_ms(&time) > now_ms))
    });
    for Performance { name, .. } in dropped.iter().take(WARNINGS_MAX) {
        let id = id_of(name);
        review.notes.push(format!(
            "warning: {name} is not in the file, and stays on sale. To move that date, write {{ id = \"{id}\", start_time = … }}; \
             to call it off, run `earlybirdctl cancel {id}`"
        ));
    }
    if dropped.len() > WARNINGS_MAX {
        let more = dropped.len() - WARNINGS_MAX;
        review.notes.push(format!("warning: {more} more dates are not in the file, and stay on sale"));
    }
    Ok(())
}

/// `carmen` for `carmen-20270501-1930`. None for a name that was not made from an item of `dates`.
fn find_run(name: &str) -> Option<&str> {
    let (rest, time) = name.rsplit_once('-')?;
    let (run, day) = rest.rsplit_once('-')?;
    let is_number =
        |text: &str, digits| text.len() == digits && text.bytes().all(|byte| byte.is_ascii_digit());
    (is_number(day, 8) && is_number(time, 4)).then_some(run)
}

pub(super) async fn read_counts(on: &Node, name: &str) -> Result<SeatCounts, Failure> {
    let request = GetSeatMapRequest { performance: name.to_owned() };
    Ok(on.call(request).await?.counts.unwrap_or_default())
}

/// Warns if buyers have orders for a date that gets another start.
pub(super) fn warn_of_moved_orders(name: &str, counts: &SeatCounts, review: &mut Review) {
    let seats = counts.sold + counts.paying;
    if seats > 0 {
        review.notes.push(format!(
            "warning: {name} gets a new start_time, but has orders for {seats} of its seats. They stay valid for the new time: \
             tell the buyers, unless the node sends mail" ));
    }
}

/// Keeps the dates that the file has dropped in a campaign for the file's show. A node never takes a performance from a campaign.
pub(super) fn keep_dropped_dates(
    campaign: &mut Wanted<'_, Campaign>,
    performances: &[Wanted<'_, Performance>],
    show: &Show,
) {
    let covered = &mut campaign.wanted.performances;
    if !performances.iter().all(|date| covered.contains(&date.name)) {
        return;
    }
    campaign.changes.retain(|change| {
        let is_dropped = change.outer_field() == "performances"
            && change.after.is_empty()
            && show.dates.iter().any(|date| date.performance == change.before);
        covered.extend(is_dropped.then(|| change.before.clone()));
        !is_dropped
    });
}
