//! Corrects the price ranges that older releases stored: those count seats that not everybody can buy, and the oldest
//! ignore `seat_prices`.
//!
//! A sale without figures may be of such a release. Each node corrects these in memory when it reads all shows.

use std::collections::BTreeMap;
use std::sync::Arc;

use earlybird_engine::Settings;
use earlybird_persistence::{CatalogCacheStore, PerformanceId, StoreError, VenueId};
use hashbrown::HashMap;

use crate::catalog::{Catalog, CategorySeats, ListedSale};
use crate::runtime::clock::Clock;

/// Performances that are read at a time: on SQLite, appends wait meanwhile.
const PAGE_PERFORMANCES: usize = 500;

/// A stored sale, whose range may or may not be that of its seats.
struct SuspectSale {
    performance: PerformanceId,
    sale: ListedSale,
    settings: Settings,
}

/// Returns the sales that have a wrong range, each with the right one.
///
/// # Errors
/// The store does not answer, or a performance or a venue is corrupt.
pub(super) async fn correct_price_ranges(
    store: Arc<dyn CatalogCacheStore>,
    clock: &Clock,
    sales: HashMap<PerformanceId, ListedSale>,
) -> Result<Vec<(PerformanceId, ListedSale)>, StoreError> {
    // The node's own catalog would keep the venues of past performances in its cache.
    let catalog = Catalog::new(store, Arc::clone(clock.machine()));
    let mut corrected = Vec::new();
    for (venue, suspects) in find_suspects(&catalog, sales).await? {
        let Some(stored) = catalog.venue(&venue).await? else { continue };
        let seats = CategorySeats::count(&stored.venue.layout.0);
        for SuspectSale { performance, sale, settings } in suspects {
            let (price_min_minor, price_max_minor) = seats.price_range_at(&settings, clock.now());
            let right = ListedSale { price_min_minor, price_max_minor, ..sale };
            if right != sale {
                corrected.push((performance, right));
            }
        }
    }
    Ok(corrected)
}

/// Groups the suspects by venue, so that each venue is read once.
async fn find_suspects(
    catalog: &Catalog,
    mut sales: HashMap<PerformanceId, ListedSale>,
) -> Result<BTreeMap<VenueId, Vec<SuspectSale>>, StoreError> {
    sales.retain(|_, sale| sale.figures.is_none());
    let (mut suspects, mut after) = (BTreeMap::<VenueId, Vec<SuspectSale>>::new(), None);
    while !sales.is_empty() {
        let page = catalog.list_performances(after.as_ref(), PAGE_PERFORMANCES).await?;
        let (Some(first), Some(last)) = (page.first(), page.last()) else { break };
        let mut changes: HashMap<_, _> = catalog.changes(&first.id, &last.id).await?.into_iter().collect();
        after = Some(last.id.clone());
        for listed in page {
            let Some(sale) = sales.remove(&listed.id) else { continue };
            let terms = changes.remove(&listed.id).and_then(|changes| changes.terms);
            let settings = terms.map_or(listed.spec.settings, |terms| terms.settings);
            suspects.entry(listed.venue).or_default().push(SuspectSale {
                performance: listed.id,
                sale,
                settings,
            });
        }
    }
    Ok(suspects)
}
