//! The stored bytes of a venue.

use earlybird_engine::SeatIndex;
use earlybird_plans::Venue;

use super::body::{BodyError, decode_body, decode_extended, encode_body, encode_extended};

/// First byte of a stored venue.
const VERSION: u8 = 1;

/// First byte of a venue's stored areas.
const AREAS_VERSION: u8 = 1;

/// Encodes and decodes a [`Venue`]. Its areas are stored apart from its body.
pub trait VenueBytes: Sized {
    /// # Errors
    /// None that an imported venue can cause.
    fn encode(&self) -> Result<Vec<u8>, BodyError>;

    /// # Errors
    /// As [`VenueBytes::encode`].
    fn encode_areas(&self) -> Result<Vec<u8>, BodyError>;

    /// `areas` is empty if a release imported the venue that did not keep them.
    ///
    /// # Errors
    /// The bytes are not a venue of a version that is known.
    fn decode(bytes: &[u8], areas: &[u8]) -> Result<Self, BodyError>;
}

impl VenueBytes for Venue {
    fn encode(&self) -> Result<Vec<u8>, BodyError> {
        encode_extended(VERSION, self, self.extension.as_deref())
    }

    fn encode_areas(&self) -> Result<Vec<u8>, BodyError> {
        encode_body(AREAS_VERSION, &self.areas)
    }

    fn decode(bytes: &[u8], areas: &[u8]) -> Result<Self, BodyError> {
        let areas = if areas.is_empty() { Vec::new() } else { decode_body(AREAS_VERSION, areas)? };
        let (body, extension) = decode_extended(VERSION, bytes)?;
        let mut venue = Self { areas, extension, ..body };
        let (layout, seats) = (&venue.layout.0, venue.seat_labels.len());
        if layout.seats.len() != seats || layout.rows.len() != venue.row_labels.len() {
            return Err(BodyError::Contradiction("the labels do not fit the layout"));
        }
        if (0..seats as u32).any(|seat| venue.seat(SeatIndex(seat)).is_none()) {
            return Err(BodyError::Contradiction("a seat has no place in the layout"));
        }
        venue
            .complete_layout()
            .map_err(|_| BodyError::Contradiction("the extension does not fit the layout"))?;
        Ok(venue)
    }
}

#[cfg(test)]
mod tests {
    use earlybird_plans::{SeatingHints, import_plan};

    use super::*;

    const PLAN: &str = r#"{"zones": [{"areas": [{"text": "Stage"}, {"capacity": 3, "category": "Floor"}],
        "rows": [{"row_number": "1", "seat_label": "Seat %s", "seats": [
        {"seat_number": "1", "position": {"x": 0, "y": 9}, "category": "Box"},
        {"seat_number": "2", "position": {"x": 9, "y": 9}, "category": "휠체어석"},
        {"seat_number": "3", "position": {"x": 18, "y": 9}, "category": "동반석"}]}]}]}"#;

    #[test]
    fn stored_venue_reads_back_and_garbage_does_not() {
        for wheelchair_categories in [vec![], vec!["Box".to_owned()]] {
            let venue = import_plan(PLAN.as_bytes(), &SeatingHints { front: None, wheelchair_categories })
                .unwrap()
                .venue;
            let (bytes, areas) = (venue.encode().unwrap(), venue.encode_areas().unwrap());
            assert_eq!(Venue::decode(&bytes, &areas).unwrap(), venue);
            let body_bytes = Venue { extension: None, ..venue }.encode().unwrap().len();
            for length in (0..bytes.len()).filter(|length| *length != body_bytes) {
                assert!(Venue::decode(&bytes[..length], &areas).is_err());
            }
            assert!(Venue::decode(&bytes, &areas[..3]).is_err());
            assert!(Venue::decode(&bytes, &[]).unwrap().areas.is_empty(), "an older release has imported it");
            assert!(matches!(
                Venue::decode(&[&bytes[..], &[0]].concat(), &areas),
                Err(BodyError::Extension(_))
            ));
            for index in 0..bytes.len() {
                let mut changed = bytes.clone();
                changed[index] ^= 0x55;
                drop(Venue::decode(&changed, &areas));
            }
        }
    }
}
