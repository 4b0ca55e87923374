//! A venue in its stored form: the layout that the engine sells from, and the labels that people read.

use std::sync::Arc;

use earlybird_engine::{Layout, SeatIndex};
use prost::Message;
use serde::{Deserialize, Serialize};

use super::areas::VenueArea;
use super::body::{BodyError, decode_body, decode_extended, encode_body, encode_extended};
use super::wheelchairs::mark_wheelchair_places;

/// First byte of a stored venue.
const VERSION: u8 = 1;

/// First byte of a venue's stored areas.
const AREAS_VERSION: u8 = 1;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Venue {
    pub display_name: Box<str>,
    pub layout: SharedLayout,
    /// Labels of the rows, by [`earlybird_engine::RowIndex`].
    pub row_labels: Vec<Box<str>>,
    /// Labels of the seats, by [`SeatIndex`].
    pub seat_labels: Vec<SeatLabel>,
    /// What is drawn beside the seats. It is stored apart: releases before could not read a venue that has it.
    #[serde(skip)]
    pub areas: Vec<VenueArea>,
    /// Fields that format 8 does not have.
    #[serde(skip)]
    pub extension: Option<Box<VenueExtension>>,
}

/// The label of a seat, and where it is drawn.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatLabel {
    /// `seat_guid` of the plan.
    pub guid: Box<str>,
    /// `seat_number` of the plan.
    pub number: Box<str>,
    /// Horizontal position in hundredths of the plan's unit, growing to the right.
    pub x_hundredths: i32,
    /// Vertical position in hundredths of the plan's unit, growing downwards.
    pub y_hundredths: i32,
}

/// A layout that all performances at a venue share.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SharedLayout(pub Arc<Layout>);

impl From<Layout> for SharedLayout {
    fn from(layout: Layout) -> Self {
        Self(Arc::new(layout))
    }
}

impl Serialize for SharedLayout {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for SharedLayout {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Layout::deserialize(deserializer).map(Self::from)
    }
}

/// Fields of a venue that format 8 does not have.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct VenueExtension {}

impl Venue {
    /// Number of seats.
    #[must_use]
    pub fn capacity(&self) -> usize {
        self.seat_labels.len()
    }

    /// Zone, row label, category and label of a seat; none when there is no such seat.
    #[must_use]
    pub fn seat(&self, seat: SeatIndex) -> Option<SeatView<'_>> {
        let (layout, index) = (&self.layout.0, seat.as_usize());
        let place = layout.seats.get(index)?;
        let row = layout.rows.get(place.row.0 as usize)?;
        Some(SeatView {
            label: self.seat_labels.get(index)?,
            zone: layout.zones.get(usize::from(row.zone.0))?,
            row: self.row_labels.get(place.row.0 as usize)?,
            category: layout.categories.get(usize::from(place.category.0))?,
        })
    }

    /// The bytes to store.
    ///
    /// # Errors
    /// None that a venue made by this module can cause.
    pub fn encode(&self) -> Result<Vec<u8>, BodyError> {
        encode_extended(VERSION, self, self.extension.as_deref())
    }

    /// The bytes to store of its areas.
    ///
    /// # Errors
    /// As [`Venue::encode`].
    pub fn encode_areas(&self) -> Result<Vec<u8>, BodyError> {
        encode_body(AREAS_VERSION, &self.areas)
    }

    /// The venue that was stored as `bytes`, with its areas: none if a release imported it that did not keep them.
    ///
    /// # Errors
    /// The bytes are not a venue of a version that is known.
    pub fn decode(bytes: &[u8], areas: &[u8]) -> Result<Self, BodyError> {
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
        mark_wheelchair_places(Arc::make_mut(&mut venue.layout.0), &venue.row_labels);
        Ok(venue)
    }
}

/// A seat as people know it.
#[derive(Clone, Copy, Debug)]
pub struct SeatView<'venue> {
    /// Labels and position.
    pub label: &'venue SeatLabel,
    pub zone: &'venue str,
    pub row: &'venue str,
    pub category: &'venue str,
}
