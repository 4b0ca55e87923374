//! Venues, performances and shows: what the store keeps of them. The crate `earlybird-plans` imports venues.

mod body;
mod cache;
mod changes;
mod current;
mod found;
mod info;
mod sellers;
mod show;
mod spec;
mod spec_v1;
mod spec_v2;
mod venue;

pub use body::BodyError;
pub(crate) use body::{decode_body, decode_extended, encode_extended};
pub use cache::{Catalog, ListedPerformance, StoredVenue, VenueSummary};
pub use changes::PerformanceChanges;
pub use current::{list_current_among, list_current_performances};
pub use earlybird_plans::{PLAN_BYTES_MAX, SEATS_MAX, SeatLabel, SeatView, StandingShape, Venue, VenueArea};
pub use found::{FoundPerformance, find_performances};
pub use info::PerformanceInfo;
pub use sellers::{PICTURES, Sellers, read_picture_id};
pub use show::{CategorySeats, ListedSale, SaleFacts, ShowDate, ShowSpec, StaffFigures};
pub use spec::PerformanceSpec;
pub use venue::VenueBytes;
