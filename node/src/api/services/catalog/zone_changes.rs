//! A new time zone of a hall keeps the instants of its dates, so it can shift the starts that buyers see.

use std::collections::HashSet;

use earlybird_core::node::Node;
use earlybird_core::runtime::time::to_calendar;
use earlybird_persistence::VenueId;
use earlybird_proto::v1::ZoneChange;

use super::defaults::choose_zone;
use super::hall_starts::{HallDate, list_dates};
use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;

/// The coming dates of a hall that show another start in its new time zone. An empty zone stands for the seller's.
pub(super) async fn list_shifted_dates(
    node: &Node,
    venue: &VenueId,
    (old_zone, new_zone): (&str, &str),
) -> Result<Vec<HallDate>, Problem> {
    let mut shifted = Vec::new();
    if old_zone == new_zone {
        return Ok(shifted);
    }
    for (id, venue, start) in list_dates(node, &HashSet::from([venue]), node.clock.now()).await? {
        let old = choose_zone(node, id.as_str(), old_zone).await?;
        let new = choose_zone(node, id.as_str(), new_zone).await?;
        if old.to_offset(to_calendar(start)) != new.to_offset(to_calendar(start)) {
            shifted.push((id, venue, start));
        }
    }
    Ok(shifted)
}

/// Refuses a new time zone that shifts a shown start, unless the caller has decided what that means. The first time
/// zone of a hall only completes its setup, as long as no such date has an order.
pub(super) async fn require_zone_decision(
    node: &Node,
    venue: &VenueId,
    (old_zone, new_zone): (&str, &str),
    decision: ZoneChange,
) -> Result<(), Problem> {
    if decision != ZoneChange::Unspecified {
        return Ok(());
    }
    for (id, ..) in list_shifted_dates(node, venue, (old_zone, new_zone)).await? {
        if !old_zone.is_empty() || node.store.count_seats_of_orders(&id).await? > 0 {
            let name = names::of_performance(&id);
            let what = format!(
                "must be set, because the new time zone shifts the start that buyers see of {name}, and possibly of \
                 other dates"
            );
            return Err(Problem::new(Reason::InvalidVenue, "").with_field("zone_change", what));
        }
    }
    Ok(())
}
