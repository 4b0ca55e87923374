//! Files in, venues or errors out.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says where")]

mod best_seats;
mod companions;
mod json_plans;
mod seat_lists;
mod seat_search;
mod standing_areas;

use earlybird_engine::SeatIndex;
use earlybird_plans::{ImportedPlan, SeatingHints, Venue, import_plan};

fn try_import(file: impl AsRef<[u8]>) -> Result<ImportedPlan, String> {
    import_plan(file.as_ref(), &SeatingHints::default()).map_err(|error| error.to_string())
}

fn import(plan: &serde_json::Value) -> ImportedPlan {
    try_import(plan.to_string()).unwrap()
}

/// The zone, row and number of the first seat with the best score.
fn best_seat(venue: &Venue) -> String {
    let seats = (0..venue.capacity() as u32).map(SeatIndex);
    let seat = venue.seat(seats.min_by_key(|seat| venue.layout.0.seat_score(*seat)).unwrap()).unwrap();
    format!("{} {} {}", seat.zone, seat.row, seat.label.number)
}
