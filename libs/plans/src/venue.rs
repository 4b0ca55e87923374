//! A venue: the layout that the engine sells from, and the labels that people read. The serialised fields are stored, and frozen.

use std::sync::Arc;

use earlybird_engine::{InvalidSetup, Layout, SeatIndex, StandingArea};
use prost::Message;
use serde::{Deserialize, Serialize};

use crate::areas::VenueArea;
use crate::hints::SeatingHints;
use crate::plan::Point;
use crate::wheelchairs::mark_wheelchair_places;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Venue {
    pub display_name: Box<str>,
    pub layout: SharedLayout,
    /// Labels of the rows, by [`earlybird_engine::RowIndex`].
    pub row_labels: Vec<Box<str>>,
    /// Labels of the seats, by [`SeatIndex`].
    pub seat_labels: Vec<SeatLabel>,
    /// Shapes and texts beside the seats. They are stored apart from the serialised fields.
    #[serde(skip)]
    pub areas: Vec<VenueArea>,
    /// Stored after the serialised fields.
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, derive_more::From)]
#[serde(transparent)]
#[from(Layout)]
pub struct SharedLayout(pub Arc<Layout>);

/// Fields of a venue that are stored as protobuf, so that more can be added.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct VenueExtension {
    /// As the plan or the import request named them.
    #[prost(message, optional, tag = "1")]
    pub hints: Option<SeatingHints>,
    /// Of the rows that have any, by their first seat.
    #[prost(message, repeated, tag = "2")]
    pub labels: Vec<RowLabels>,
    /// In the order of their places.
    #[prost(message, repeated, tag = "20")]
    pub standing_areas: Vec<StandingShape>,
    /// Ascending by seat.
    #[prost(message, repeated, tag = "21")]
    pub companions: Vec<Companion>,
    /// The seats that a seat list marks as wheelchair places, ascending.
    #[prost(uint32, repeated, tag = "22")]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub wheelchair_seats: Vec<u32>,
}

/// A standing area with its names and its shape.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct StandingShape {
    #[prost(string, tag = "1")]
    pub zone: String,
    #[prost(string, tag = "2")]
    pub category: String,
    #[prost(uint32, tag = "3")]
    pub first_seat: u32,
    #[prost(uint32, tag = "4")]
    pub capacity: u32,
    /// x and y of each corner in turn.
    #[prost(sint32, repeated, tag = "5")]
    pub corners_hundredths: Vec<i32>,
}

/// A companion seat and its wheelchair place.
#[derive(Clone, Copy, PartialEq, Eq, Message, Serialize)]
pub struct Companion {
    #[prost(uint32, tag = "1")]
    pub seat: u32,
    #[prost(uint32, tag = "2")]
    pub wheelchair_seat: u32,
}

impl Companion {
    pub(crate) fn indexes(&self) -> (SeatIndex, SeatIndex) {
        (SeatIndex(self.seat), SeatIndex(self.wheelchair_seat))
    }
}

/// How a ticket names a row and its seats. `%s` stands for the number.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct RowLabels {
    #[prost(uint32, tag = "1")]
    pub first_seat: u32,
    #[prost(uint32, tag = "2")]
    pub seats: u32,
    #[prost(string, tag = "3")]
    pub row_label: String,
    #[prost(string, tag = "4")]
    pub seat_label: String,
}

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
            is_for_wheelchair: place.is_for_wheelchair,
            is_standing: index >= layout.seated_capacity(),
            companion_of: layout.companion_of(seat),
            zone: layout.zones.get(usize::from(row.zone.0))?,
            row: self.row_labels.get(place.row.0 as usize)?,
            category: layout.categories.get(usize::from(place.category.0))?,
        })
    }

    /// The standing areas, in the order of their places.
    #[must_use]
    pub fn standing_areas(&self) -> &[StandingShape] {
        self.extension.as_ref().map_or(&[], |extension| &extension.standing_areas)
    }

    /// The seats that the file marks as wheelchair places, whatever their category.
    #[must_use]
    pub fn marked_wheelchair_seats(&self) -> &[u32] {
        self.extension.as_ref().map_or(&[], |extension| &extension.wheelchair_seats)
    }

    /// Sets the fields of the layout that are not stored with it. Each seat must have its row, zone and category.
    ///
    /// # Errors
    /// The extension does not fit the layout.
    pub fn complete_layout(&mut self) -> Result<(), InvalidSetup> {
        let find_area = |shape: &StandingShape| {
            let place = self.layout.0.seats.get(shape.first_seat as usize)?;
            let zone = self.layout.0.rows.get(place.row.0 as usize)?.zone;
            let (first_seat, capacity) = (SeatIndex(shape.first_seat), shape.capacity);
            Some(StandingArea { zone, category: place.category, first_seat, capacity })
        };
        let areas: Option<Vec<_>> = self.standing_areas().iter().map(find_area).collect();
        let named = self.hints().wheelchair_categories;
        let layout = Arc::make_mut(&mut self.layout.0);
        layout.standing_areas = areas.ok_or_else(|| InvalidSetup("a standing area has no places".into()))?;
        let companions = self.extension.iter().flat_map(|extension| &extension.companions);
        layout.companions = companions.map(Companion::indexes).collect();
        if !layout.standing_areas.is_empty() || !layout.companions.is_empty() {
            layout.check()?;
        }
        let marked = self.extension.as_ref().map_or(&[][..], |extension| &extension.wheelchair_seats);
        if marked.iter().any(|seat| *seat as usize >= layout.seats.len()) {
            return Err(InvalidSetup("a wheelchair place is not a seat".into()));
        }
        mark_wheelchair_places(layout, &self.row_labels, &named, marked);
        Ok(())
    }

    /// The front and the wheelchair categories that were named for the import.
    #[must_use]
    pub fn hints(&self) -> SeatingHints {
        self.extension.as_ref().and_then(|extension| extension.hints.clone()).unwrap_or_default()
    }

    /// A seat's row and number as its plan words them, such as "Tisch 3" and "Platz 1". Each is empty if the plan has no
    /// wording for it.
    #[must_use]
    pub fn worded_labels(&self, seat: SeatIndex) -> (String, String) {
        let rows = self.extension.as_ref().map_or(&[][..], |extension| &extension.labels);
        let row = rows[..rows.partition_point(|row| row.first_seat <= seat.0)].last();
        match (row.filter(|row| seat.0 - row.first_seat < row.seats), self.seat(seat)) {
            (Some(row), Some(view)) => {
                (row.row_label.replace("%s", view.row), row.seat_label.replace("%s", &view.label.number))
            }
            _ => Default::default(),
        }
    }

    /// The position of each seat. Standing places are left out, so that they do not change the front or the ranking.
    pub(crate) fn points(&self) -> Vec<Point> {
        self.seat_labels[..self.layout.0.seated_capacity()]
            .iter()
            .map(|seat| Point::from_hundredths((seat.x_hundredths, seat.y_hundredths)))
            .collect()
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
    pub is_for_wheelchair: bool,
    /// Whether it is a standing place. Then its number is its entry number.
    pub is_standing: bool,
    /// The wheelchair place of a companion seat.
    pub companion_of: Option<SeatIndex>,
}

impl SeatView<'_> {
    /// Zone, row and number in one text, such as "Stalls, row A, seat 3" or "Floor, entry 123". Empty names are left out.
    #[must_use]
    pub fn full_label(&self) -> String {
        let keyword = if self.is_standing { "entry " } else { "seat " };
        let parts = [("", self.zone), ("row ", self.row), (keyword, &*self.label.number)];
        let named = parts.into_iter().filter(|(_, name)| !name.is_empty());
        named.map(|(keyword, name)| format!("{keyword}{name}")).collect::<Vec<_>>().join(", ")
    }
}
