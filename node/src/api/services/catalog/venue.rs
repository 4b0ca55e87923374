//! Writes the messages of venues and seats.

use earlybird_core::catalog::{StandingShape, Venue, VenueArea, VenueSummary};
use earlybird_core::runtime::time::from_store;
use earlybird_engine::SeatIndex;
use earlybird_persistence::VenueChangesRow;
use earlybird_proto::v1;

use super::hints::{changed_hints, show_hints};
use crate::api::wire::names;
use crate::api::wire::time::wire_time;

/// A venue without its seats, as it was imported.
pub(super) fn wire_venue(venue: &VenueSummary) -> v1::Venue {
    let mut shown = v1::Venue {
        name: names::of_venue(&venue.id),
        display_name: venue.display_name.to_string(),
        capacity: venue.capacity as u32,
        categories: venue.categories.iter().map(ToString::to_string).collect(),
        zones: venue.zones.iter().map(ToString::to_string).collect(),
        create_time: Some(wire_time(from_store(venue.created_at))),
        areas: venue.areas.iter().map(wire_area).collect(),
        standing_areas: venue.standing_areas.iter().map(wire_standing_area).collect(),
        time_zone: String::new(),
        etag: "0".to_owned(),
        ..v1::Venue::default()
    };
    show_hints(&mut shown, &venue.hints);
    shown
}

/// Shows a venue, written as it was imported, as it is after these changes.
pub(super) fn show_venue_changes(shown: &mut v1::Venue, changes: &VenueChangesRow) {
    shown.display_name = changes.display_name.to_string();
    shown.time_zone = changes.time_zone.to_string();
    shown.address = changes.address.to_string();
    shown.etag = changes.revision.to_string();
    // Damaged hints are reported when a performance is created, so that they do not hide the venue.
    if let Ok(Some(hints)) = changed_hints(changes) {
        show_hints(shown, &hints);
    }
}

fn wire_area(area: &VenueArea) -> v1::VenueArea {
    let corners = area.corners.iter().flat_map(|&(x, y)| [in_units(x), in_units(y)]).collect();
    let Some(text) = &area.text else { return v1::VenueArea { corners, ..Default::default() } };
    v1::VenueArea {
        corners,
        text: text.text.to_string(),
        text_x: in_units(text.x_hundredths),
        text_y: in_units(text.y_hundredths),
        text_size: in_units(text.size_hundredths),
    }
}

fn wire_standing_area(area: &StandingShape) -> v1::StandingArea {
    let StandingShape { zone, category, first_seat, capacity, corners_hundredths } = area.clone();
    let corners = corners_hundredths.into_iter().map(in_units).collect();
    v1::StandingArea { zone, category, first_seat, capacity, corners }
}

fn in_units(hundredths: i32) -> f64 {
    f64::from(hundredths) / 100.0
}

/// A seat with its labels; none when there is no such seat.
pub(super) fn wire_seat(seat: SeatIndex, venue: &Venue) -> Option<v1::Seat> {
    let view = venue.seat(seat)?;
    let (row_label, seat_label) = venue.worded_labels(seat);
    Some(v1::Seat {
        row_label,
        seat_label,
        wheelchair: view.is_for_wheelchair,
        seat: seat.0,
        guid: view.label.guid.to_string(),
        zone: view.zone.to_owned(),
        row: view.row.to_owned(),
        number: view.label.number.to_string(),
        category: view.category.to_owned(),
        x: in_units(view.label.x_hundredths),
        y: in_units(view.label.y_hundredths),
        standing: view.is_standing,
        companion_of: view.companion_of.map(|place| place.0),
    })
}
