//! Venues, performances and shows: import, checks, and what the store keeps of them.

mod areas;
mod body;
mod cache;
mod changes;
mod geometry;
mod import;
mod info;
mod plan;
mod plan_bounds;
mod read;
mod show;
mod spec;
mod spec_v1;
mod spec_v2;
mod stage;
mod venue;
mod wheelchairs;

pub use areas::{AreaText, VenueArea};
pub use body::BodyError;
pub use cache::{Catalog, ListedPerformance, StoredVenue, VenueSummary};
pub use changes::PerformanceChanges;
pub use import::{SEATS_MAX, import_venue};
pub use info::PerformanceInfo;
pub use read::{PLAN_BYTES_MAX, PlanError};
pub use show::{ListedSale, ShowDate, ShowSpec};
pub use spec::PerformanceSpec;
pub use venue::{SeatLabel, SeatView, SharedLayout, Venue};

#[cfg(test)]
mod import_tests;
