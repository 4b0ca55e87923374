//! The parts of a performance's terms that come from its venue and its seller.

use earlybird_core::node::Node;
use earlybird_persistence::VenueId;
use earlybird_proto::v1;
use jiff::tz::TimeZone;

use super::relative_times::{MoveCause, StartMove};
use crate::api::errors::Problem;
use crate::api::wire::violations::Violations;

/// The time zone of a performance at a venue.
pub(super) async fn find_zone(node: &Node, performance: &str, venue: &VenueId) -> Result<TimeZone, Problem> {
    // Not from the cache: the venue may have got its time zone at another node a moment ago.
    let changes = node.store.venue_changes(venue, venue).await?.pop();
    choose_zone(node, performance, &changes.map(|changes| changes.time_zone).unwrap_or_default()).await
}

/// The venue's time zone, or else the seller's, or else UTC.
pub(super) async fn choose_zone(node: &Node, performance: &str, of_venue: &str) -> Result<TimeZone, Problem> {
    Ok(match TimeZone::get(of_venue) {
        Ok(zone) => zone,
        Err(_) => TimeZone::get(&node.catalog.sellers.find_seller_of(performance).await?.time_zone)
            .unwrap_or(TimeZone::UTC),
    })
}

/// Gives a new performance its seller's currency and tax, and its relative times.
pub(super) async fn fill_in_defaults(
    node: &Node,
    (id, zone): (&str, &TimeZone),
    terms: &mut v1::Performance,
    wrong: &mut Violations,
) -> Result<(), Problem> {
    if terms.currency_code.is_empty() {
        let seller = node.catalog.sellers.find_seller_of(id).await?;
        terms.currency_code.clone_from(&seller.currency_code);
        if terms.tax_rates.is_empty() {
            terms.tax_rates.extend(seller.tax_rate.clone());
        }
    }
    StartMove { cause: MoveCause::Copy, zone, now: node.clock.now() }.move_times(
        &v1::Performance::default(),
        terms,
        wrong,
    );
    Ok(())
}
