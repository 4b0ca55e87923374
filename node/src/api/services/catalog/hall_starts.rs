//! One date for each hall and start: two such dates would sell the same seats. Starts are compared by the minute,
//! as pages and tickets show them.
//!
//! ```text
//! claim hall and start in the store ─► read the catalog ─► the caller writes its date ─► release
//! ```
//!
//! Of two callers, the second either meets the claim of the first, or reads the date that the first has written.

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use earlybird_core::catalog::list_current_performances;
use earlybird_core::node::Node;
use earlybird_core::runtime::time::to_store;
use earlybird_engine::{Millis, Timestamp};
use earlybird_persistence::{CancellationRow, HallStart, PAGE_ROWS_MAX, PerformanceId, VenueId};
use earlybird_proto::names::organiser_of;
use tonic::Code;

use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;

/// How long a claim lasts that is not released, because its node has died or the outcome of its write is unknown.
const CLAIM_TTL: Millis = Millis(60_000);
const RETRY_DELAY: Duration = Duration::from_millis(200);
pub(super) const MINUTE_MS: u64 = 60_000;
const PERFORMANCES_PAGE: usize = 500;

/// A performance with its hall and a start.
pub(super) type HallDate = (PerformanceId, VenueId, Timestamp);

/// The beginning of the minute of a start.
pub(super) fn truncate_to_minute(start: Timestamp) -> Timestamp {
    Timestamp(start.0 - start.0 % MINUTE_MS)
}

#[must_use = "other callers wait until the claim is released"]
pub(super) struct HallClaim {
    /// None if nothing is claimed.
    token: Option<String>,
}

impl HallClaim {
    /// Claims new or moved starts for a minute. The dates in `leaving` do not occupy their present starts.
    ///
    /// # Errors
    /// `INVALID_PERFORMANCE` for the field `start_time` if another date has one of the starts. `OVERLOADED` if a caller
    /// is about to give one of them to another date.
    pub(super) async fn take(
        node: &Node,
        wanted: &[HallDate],
        leaving: &HashSet<PerformanceId>,
    ) -> Result<Self, Problem> {
        if wanted.is_empty() {
            return Ok(Self { token: None });
        }
        // The store takes each start once, so the clashes inside `wanted` come first.
        refuse_first(match_starts(wanted, &[]))?;
        let token = node.clock.machine().draw_uuid().to_string();
        let outcome = claim_and_check(node, &token, wanted, leaving).await;
        let claim = Self { token: Some(token) };
        match outcome {
            Ok(()) => Ok(claim),
            Err(problem) => {
                claim.release(node).await;
                Err(problem)
            }
        }
    }

    /// Call it only when the write is durable or refused.
    pub(super) async fn release(self, node: &Node) {
        let Some(token) = self.token else { return };
        if let Err(error) = node.store.release_hall_starts(&token, to_store(node.clock.now())).await {
            tracing::debug!(%error, "cannot release a claim on a hall; it expires");
        }
    }

    /// Releases the claim, unless the write with this outcome may still happen.
    pub(super) async fn release_after<T>(self, node: &Node, outcome: &Result<T, Problem>) {
        let unknown = [Code::Unavailable, Code::DeadlineExceeded, Code::Internal];
        if !outcome.as_ref().is_err_and(|problem| unknown.contains(&problem.reason.code())) {
            self.release(node).await;
        }
    }
}

async fn claim_and_check(
    node: &Node,
    token: &str,
    wanted: &[HallDate],
    leaving: &HashSet<PerformanceId>,
) -> Result<(), Problem> {
    let to_row = |(performance, venue, start): HallDate| HallStart {
        venue,
        start: to_store(truncate_to_minute(start)),
        performance,
    };
    let (starts, now) = (Vec::from_iter(wanted.iter().cloned().map(to_row)), node.clock.now());
    let expires_at = to_store(now.plus(CLAIM_TTL));
    let has_all = node.store.claim_hall_starts(token, &starts, to_store(now), expires_at).await?;
    require_free_starts(node, wanted, leaving).await?;
    if !has_all {
        let message = "another caller is giving this hall and start to another date; try again";
        return Err(Problem::new(Reason::Overloaded, message).retry_after(RETRY_DELAY));
    }
    Ok(())
}

/// Checks as [`HallClaim::take`] does, without a claim.
pub(super) async fn require_free_starts(
    node: &Node,
    wanted: &[HallDate],
    leaving: &HashSet<PerformanceId>,
) -> Result<(), Problem> {
    refuse_first(find_clashes(node, wanted, leaving).await?)
}

/// The position in `wanted` of each date whose start is taken, with the description of its violation.
pub(super) async fn find_clashes(
    node: &Node,
    wanted: &[HallDate],
    leaving: &HashSet<PerformanceId>,
) -> Result<Vec<(usize, String)>, Problem> {
    let Some(earliest) = wanted.iter().map(|(_, _, start)| *start).min() else { return Ok(Vec::new()) };
    let venues = wanted.iter().map(|(_, venue, _)| venue).collect();
    let mut occupants = list_dates(node, &venues, truncate_to_minute(earliest)).await?;
    occupants.retain(|(id, ..)| !leaving.contains(id));
    Ok(match_starts(wanted, &occupants))
}

/// The dates in these halls that start at `from` or later, by id. Drafts count; cancelled and deleted dates do not.
pub(super) async fn list_dates(
    node: &Node,
    venues: &HashSet<&VenueId>,
    from: Timestamp,
) -> Result<Vec<HallDate>, Problem> {
    let (mut dates, mut after) = (Vec::new(), None);
    loop {
        let page = list_current_performances(&*node.store, from, after, PERFORMANCES_PAGE).await?;
        after = page.get(PERFORMANCES_PAGE - 1).map(|(last, _)| last.id.clone());
        for (listed, changes) in page {
            let start = changes.terms.map_or(listed.spec.start_time, |terms| terms.start_time);
            if let Some(start) = start.filter(|start| *start >= from && venues.contains(&listed.venue)) {
                dates.push((listed.id, listed.venue, start));
            }
        }
        if after.is_none() {
            break;
        }
    }
    if let (Some((first, ..)), Some((last, ..))) = (dates.first(), dates.last()) {
        let cancelled = read_cancellations(node, first, last).await?;
        dates.retain(|(id, ..)| !cancelled.contains_key(id));
    }
    Ok(dates)
}

/// The cancellations of the performances from `first` to `last`, however many pages they fill.
pub(super) async fn read_cancellations(
    node: &Node,
    first: &PerformanceId,
    last: &PerformanceId,
) -> Result<HashMap<PerformanceId, CancellationRow>, Problem> {
    let (mut cancelled, mut next) = (HashMap::new(), Some(first.clone()));
    while let Some(first) = next {
        let rows = node.store.cancellations(&first, last).await?;
        next = rows.get(PAGE_ROWS_MAX - 1).map(|row| row.performance.clone());
        cancelled.extend(rows.into_iter().map(|row| (row.performance.clone(), row)));
    }
    Ok(cancelled)
}

/// A wanted date clashes with an occupant other than itself, and with an earlier wanted date.
fn match_starts(wanted: &[HallDate], occupants: &[HallDate]) -> Vec<(usize, String)> {
    let mut taken: HashMap<(&VenueId, Timestamp), Vec<&PerformanceId>> = HashMap::new();
    for (id, venue, start) in occupants {
        taken.entry((venue, truncate_to_minute(*start))).or_default().push(id);
    }
    let mut clashes = Vec::new();
    for (index, (id, venue, start)) in wanted.iter().enumerate() {
        let there = taken.entry((venue, truncate_to_minute(*start))).or_default();
        match there.iter().find(|other| **other != id) {
            Some(other) => clashes.push((index, describe_clash(id, other))),
            None => there.push(id),
        }
    }
    clashes
}

fn describe_clash(id: &PerformanceId, occupant: &PerformanceId) -> String {
    let is_own = organiser_of(id.as_str()) == organiser_of(occupant.as_str());
    let other = if is_own { names::of_performance(occupant) } else { "another seller's date".to_owned() };
    format!("{other} has this hall and start, and would sell the same seats; move or cancel it first")
}

fn refuse_first(clashes: Vec<(usize, String)>) -> Result<(), Problem> {
    match clashes.into_iter().next() {
        Some((_, what)) => Err(Problem::new(Reason::InvalidPerformance, "").with_field("start_time", what)),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn date(id: &str, venue: &str, minute: u64) -> HallDate {
        (id.into(), venue.into(), Timestamp(minute * MINUTE_MS))
    }

    #[test]
    fn only_another_date_with_the_same_hall_and_start_clashes() {
        let occupants = [date("aida", "hall", 1), date("tosca", "hall", 2)];
        let wanted = [
            date("aida", "hall", 1),
            date("carmen", "attic", 2),
            date("faust", "hall", 2),
            date("norma", "attic", 2),
        ];
        let clashes = match_starts(&wanted, &occupants);
        let named: Vec<_> = clashes.iter().map(|(index, what)| (*index, what.split(' ').next())).collect();
        assert_eq!(named, [(2, Some("performances/tosca")), (3, Some("performances/carmen"))]);
    }

    #[test]
    fn starts_in_one_minute_clash() {
        let wanted = ("carmen".into(), "hall".into(), Timestamp(2 * MINUTE_MS - 1));
        assert_eq!(match_starts(&[wanted], &[date("aida", "hall", 1)]).len(), 1);
    }

    #[test]
    fn the_date_of_another_organiser_is_not_named() {
        let clashes = match_starts(&[date("blue--carmen", "hall", 1)], &[date("red--aida", "hall", 1)]);
        assert!(clashes[0].1.starts_with("another seller's date has"), "{clashes:?}");
    }
}
