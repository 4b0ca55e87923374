//! A venue's front and wheelchair categories, between the API, the importer and the stored changes of a venue.

use earlybird_persistence::VenueChangesRow;
use earlybird_plans::{FrontPoint, NamedFront, SeatingHints};
use earlybird_proto::v1;
use earlybird_proto::v1::venue_front::Place;
use prost::Message as _;

use crate::api::errors::Problem;

/// # Errors
/// A description of the fault, for the field that has the front.
pub(super) fn read_front(front: Option<&v1::VenueFront>) -> Result<Option<NamedFront>, String> {
    Ok(match front.and_then(|front| front.place.as_ref()) {
        Some(Place::Area(text)) => Some(NamedFront::Area(text.clone())),
        Some(Place::Point(point)) => {
            let point =
                FrontPoint::new(point.x, point.y).ok_or("x and y must be between -1000000 and 1000000")?;
            Some(NamedFront::Point(point))
        }
        None => None,
    })
}

pub(super) fn show_hints(shown: &mut v1::Venue, hints: &SeatingHints) {
    let wire_place = |front: &NamedFront| match front {
        NamedFront::Area(text) => Place::Area(text.clone()),
        NamedFront::Point(point) => Place::Point(v1::PlanPoint {
            x: f64::from(point.x_hundredths) / 100.0,
            y: f64::from(point.y_hundredths) / 100.0,
        }),
    };
    shown.front = hints.front.as_ref().map(|front| v1::VenueFront { place: Some(wire_place(front)) });
    shown.wheelchair_categories.clone_from(&hints.wheelchair_categories);
}

/// The hints that `UpdateVenue` has set; none while those of the import hold.
///
/// # Errors
/// The row is damaged.
pub(super) fn changed_hints(changes: &VenueChangesRow) -> Result<Option<SeatingHints>, Problem> {
    changes.hints.as_deref().map(SeatingHints::decode).transpose().map_err(|error| {
        let what = format!("the front of venue {}: {error}", changes.venue);
        earlybird_persistence::StoreError::Corrupt { what }.into()
    })
}
