//! Where the seats of a performance are: what best available needs to know of the venue, and no labels.

use serde::{Deserialize, Serialize};

use crate::{CategoryIndex, RowIndex, SeatIndex, ZoneIndex};

/// The seats of a performance by dense index, and the rows that they stand in. Immutable and shared.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Layout {
    /// Names of the seat categories.
    pub categories: Vec<Box<str>>,
    pub zones: Vec<Box<str>>,
    /// Rows, front first within a zone.
    pub rows: Vec<Row>,
    /// Where each seat is, by [`SeatIndex`].
    pub seats: Vec<SeatPlace>,
    /// Standing areas, in the order of their places, which follow all seats. The venue's extension stores them.
    #[serde(skip)]
    pub standing_areas: Vec<StandingArea>,
    /// Each companion seat with its wheelchair place, ascending by companion seat. The venue's extension stores them.
    #[serde(skip)]
    pub companions: Vec<(SeatIndex, SeatIndex)>,
}

/// Places without seats. They have a zone of their own, one category, and one row with one block in the order of entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StandingArea {
    pub zone: ZoneIndex,
    pub category: CategoryIndex,
    /// The place with entry number 1.
    pub first_seat: SeatIndex,
    /// The number of places; at least one.
    pub capacity: u32,
}

impl StandingArea {
    /// Its places, by entry number.
    pub fn places(&self) -> impl Iterator<Item = SeatIndex> + use<> {
        (self.first_seat.0..self.first_seat.0.saturating_add(self.capacity)).map(SeatIndex)
    }

    /// Whether `seat` is one of its places.
    #[must_use]
    pub fn contains(&self, seat: SeatIndex) -> bool {
        seat.0.checked_sub(self.first_seat.0).is_some_and(|offset| offset < self.capacity)
    }
}

/// One row of seats, from left to right.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    pub zone: ZoneIndex,
    /// Distance from the front in millimetres or any unit that is the same for all rows: smaller is better.
    pub front_distance: u32,
    /// Blocks of seats with nothing between two neighbours of a block, from left to right; an aisle ends a block.
    pub blocks: Vec<Vec<SeatIndex>>,
}

/// Where one seat stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatPlace {
    /// Category, which decides the price.
    pub category: CategoryIndex,
    pub row: RowIndex,
    /// How much worse the seat is than the front and centre of its row, in the unit of [`Row::front_distance`].
    pub centre_distance: u32,
    /// Whether it is for somebody in a wheelchair, or for who comes along. It follows from the venue's labels, and is not stored.
    #[serde(skip)]
    pub is_for_wheelchair: bool,
}

impl Layout {
    /// The score by which best available compares seats; smaller is better.
    #[must_use]
    pub fn seat_score(&self, seat: SeatIndex) -> u64 {
        let place = &self.seats[seat.as_usize()];
        u64::from(self.rows[place.row.0 as usize].front_distance) + u64::from(place.centre_distance)
    }

    /// Number of seats.
    #[must_use]
    pub fn capacity(&self) -> usize {
        self.seats.len()
    }

    /// Whether `seat` exists.
    #[must_use]
    pub fn contains(&self, seat: SeatIndex) -> bool {
        seat.as_usize() < self.seats.len()
    }

    /// The standing area that `seat` is a place of.
    #[must_use]
    pub fn standing_area_of(&self, seat: SeatIndex) -> Option<&StandingArea> {
        let begun = self.standing_areas.partition_point(|area| area.first_seat <= seat);
        self.standing_areas[..begun].last().filter(|area| area.contains(seat))
    }

    /// The entry number of a standing place, counted from 1 in each area.
    #[must_use]
    pub fn entry_number(&self, seat: SeatIndex) -> Option<u32> {
        self.standing_area_of(seat).map(|area| seat.0 - area.first_seat.0 + 1)
    }

    /// The seat that names the waitlist of `seat`: the first place of its standing area, or else the seat itself.
    #[must_use]
    pub fn waitlist_of(&self, seat: SeatIndex) -> SeatIndex {
        self.standing_area_of(seat).map_or(seat, |area| area.first_seat)
    }

    /// The number of seats that are not standing places. They have the lowest indexes.
    #[must_use]
    pub fn seated_capacity(&self) -> usize {
        self.standing_areas.first().map_or(self.seats.len(), |area| area.first_seat.as_usize())
    }

    /// The rows that are not standing areas. They have the lowest indexes.
    #[must_use]
    pub fn seated_rows(&self) -> &[Row] {
        &self.rows[..self.rows.len().saturating_sub(self.standing_areas.len())]
    }

    /// The wheelchair place that a companion seat belongs to.
    #[must_use]
    pub fn companion_of(&self, seat: SeatIndex) -> Option<SeatIndex> {
        let index = self.companions.binary_search_by_key(&seat, |&(companion, _)| companion).ok()?;
        Some(self.companions[index].1)
    }

    /// The category of a seat that exists.
    pub(crate) fn category_of(&self, seat: SeatIndex) -> CategoryIndex {
        self.seats[seat.as_usize()].category
    }

    /// Whether the layout is one that a performance can be held in.
    ///
    /// # Errors
    /// The first fault that is found: an index out of range, or a seat that does not stand in exactly one block of the
    /// row that it names.
    pub fn check(&self) -> Result<(), InvalidSetup> {
        let fault = |what: String| Err(InvalidSetup(what.into()));
        if u32::try_from(self.seats.len()).is_err() {
            return fault(format!("{} seats are more than an index can name", self.seats.len()));
        }
        if let Some(row) = self.rows.iter().position(|row| usize::from(row.zone.0) >= self.zones.len()) {
            return fault(format!("row {row} is in a zone that does not exist"));
        }
        let mut stands = vec![false; self.seats.len()];
        for (row, seat) in (0..)
            .zip(&self.rows)
            .flat_map(|(index, row)| row.blocks.iter().flatten().map(move |&seat| (RowIndex(index), seat)))
        {
            let Some(place) = self.seats.get(seat.as_usize()) else {
                return fault(format!("row {row} has seat {seat}, which does not exist"));
            };
            if place.row != row || std::mem::replace(&mut stands[seat.as_usize()], true) {
                return fault(format!("seat {seat} stands in row {row} and elsewhere"));
            }
            if usize::from(place.category.0) >= self.categories.len() {
                return fault(format!("seat {seat} is in a category that does not exist"));
            }
        }
        match stands.iter().position(|stands| !stands) {
            Some(seat) => fault(format!("seat {seat} stands in no row")),
            None => self.check_areas_and_companions(),
        }
    }

    fn check_areas_and_companions(&self) -> Result<(), InvalidSetup> {
        let fault = |what: &str| Err(InvalidSetup(what.into()));
        let (seated, mut next) = (self.seated_capacity(), self.seated_capacity());
        for (area, row) in self.standing_areas.iter().zip(&self.rows[self.seated_rows().len()..]) {
            let is_row = matches!(&row.blocks[..], [places] if area.places().eq(places.iter().copied()));
            let has_own_zone = self.rows.iter().filter(|other| other.zone == area.zone).count() == 1;
            if !(is_row && has_own_zone && row.zone == area.zone && area.first_seat.as_usize() == next)
                || area.capacity == 0
                || area.places().any(|place| self.category_of(place) != area.category)
            {
                return fault(
                    "a standing area is not one of the last rows, with its own zone and one category",
                );
            }
            next += area.capacity as usize;
        }
        if next != self.seats.len() || self.standing_areas.len() > self.rows.len() {
            return fault("seats follow the standing areas");
        }
        let is_tie =
            |&(seat, place): &(SeatIndex, SeatIndex)| seat != place && seat.max(place).as_usize() < seated;
        if !self.companions.iter().all(is_tie) || !self.companions.is_sorted_by(|one, next| one.0 < next.0) {
            return fault("the companion seats are not in order, or name a seat that does not exist");
        }
        Ok(())
    }
}

/// A layout or settings that contradict themselves: what is wrong.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidSetup(pub Box<str>);
