//! Imports seating plans and seat lists, and ranks their seats. The server and `earlybirdctl` share this crate.
//!
//! ```text
//! JSON plan ─────── json.rs ──────┐
//!                                 ├─► Plan ── import.rs ──► Venue ── front.rs, ranking.rs ──► Venue with ranked seats
//! CSV or xlsx ───── seat_list.rs ─┘
//! ```
//!
//! `standing.rs` adds the standing places, and `companions.rs` ties companion seats to wheelchair places.

mod areas;
mod bounds;
mod companions;
mod drawn_stage;
mod error;
mod fields;
mod file;
mod front;
mod front_labels;
mod geometry;
mod hints;
mod import;
mod json;
mod name_index;
mod plan;
mod ranking;
mod seat_list;
mod seat_search;
mod standing;
mod standing_grid;
mod tiers;
mod unlabelled_front;
mod venue;
mod warnings;
mod wheelchairs;

pub use areas::{AreaText, VenueArea};
pub use bounds::{PLAN_BYTES_MAX, SEATS_MAX};
pub use earlybird_tables::ListOptions;
pub use error::PlanError;
pub use hints::{FrontPoint, NamedFront, SeatingHints};
pub use import::{ImportedPlan, import_plan, import_venue, import_with_options, require_distinct_labels};
pub use ranking::{apply_hints, check_hints};
pub use seat_search::SeatFilter;
pub use standing::NewStandingArea;
pub use venue::{
    Companion, RowLabels, SeatLabel, SeatView, SharedLayout, StandingShape, Venue, VenueExtension,
};
pub use wheelchairs::mark_wheelchair_places;
