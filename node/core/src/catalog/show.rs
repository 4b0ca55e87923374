//! A show, and what lists tell of the sales of its performances, in their stored forms.

use std::collections::BTreeSet;

use earlybird_engine::{Layout, Millis, SeatIndex, Sequence, Settings, State, Timestamp};
use prost::Message;
use serde::{Deserialize, Serialize};

use super::body::{BodyError, decode_extended, encode_extended};
use super::spec::PerformanceSpec;

/// First byte of a stored show.
const VERSION: u8 = 1;
/// First byte of what is stored of a sale.
const SALE_VERSION: u8 = 1;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShowSpec {
    pub title: Box<str>,
    // These are empty where they are not known.
    pub artist: Box<str>,
    pub genre: Box<str>,
    pub poster_url: Box<str>,
    pub organiser: Box<str>,
    pub running_time: Option<Millis>,
    /// Who is younger may not come in; 0 lets in everybody.
    pub age_min: u32,
    pub dates: Vec<ShowDate>,
    #[serde(skip)]
    pub description: String,
    /// The name of a picture, or empty.
    #[serde(skip)]
    pub poster: String,
}

/// The fields of a show from format 11 on.
#[derive(Clone, PartialEq, Message)]
struct ShowExtension {
    #[prost(string, tag = "1")]
    description: String,
    #[prost(string, tag = "2")]
    poster: String,
    /// Positions in `dates`, ascending.
    #[prost(uint32, repeated, tag = "3")]
    drafts: Vec<u32>,
}

/// The fields of a listed sale from format 11 on.
#[derive(Clone, PartialEq, Message)]
struct ListedSaleExtension {
    #[prost(bool, tag = "1")]
    is_draft: bool,
}

/// A performance of a show, as it was when it came to the show.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShowDate {
    /// The `{performance}` part of its name.
    pub performance: Box<str>,
    /// The `{venue}` part of the name of its venue.
    pub venue: Box<str>,
    /// The venue's name for people.
    pub venue_name: Box<str>,
    pub currency: Box<str>,
    /// In seats.
    pub capacity: u32,
    pub sale: ListedSale,
}

/// What lists tell of the sale of a performance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedSale {
    /// The last entry of the journal that it knows of. What knows of a later one counts.
    pub sequence: Sequence,
    pub start_time: Option<Timestamp>,
    /// The price of the cheapest seat that can be bought alone, and that of the most expensive one.
    pub price_min_minor: i64,
    pub price_max_minor: i64,
    pub free_seats: u32,
    pub is_cancelled: bool,
    pub is_deleted: bool,
    #[serde(skip)]
    pub is_draft: bool,
}

/// The seats of a venue, counted by category.
pub struct CategorySeats<'l> {
    layout: &'l Layout,
    counts: Vec<u32>,
}

impl<'l> CategorySeats<'l> {
    #[must_use]
    pub fn count(layout: &'l Layout) -> Self {
        let mut counts = vec![0; layout.categories.len()];
        for place in &layout.seats {
            counts[usize::from(place.category.0)] += 1;
        }
        Self { layout, counts }
    }

    /// The lowest and the highest price of an ordinary ticket. A category counts only if a seat has its price. The lowest is that of a seat
    /// which can be bought alone, so a companion seat counts for it only after its release.
    #[must_use]
    pub fn price_range_minor(&self, settings: &Settings, now: Timestamp) -> (i64, i64) {
        let companions = if settings.binds_companions(now) { self.layout.companions.as_slice() } else { &[] };
        let bound: BTreeSet<SeatIndex> = companions.iter().map(|(seat, _)| *seat).collect();
        let own: BTreeSet<SeatIndex> = settings.seat_prices.iter().map(|(seat, _)| *seat).collect();
        let (mut counts, mut alone, mut accompanied) = (self.counts.clone(), Vec::new(), Vec::new());
        for seat in own.union(&bound) {
            let Some(place) = self.layout.seats.get(seat.as_usize()) else { continue };
            counts[usize::from(place.category.0)] -= 1;
            let prices = if bound.contains(seat) { &mut accompanied } else { &mut alone };
            prices.extend(settings.seat_price(*seat, place.category, ""));
        }
        let categories = settings.price_minor_by_category.iter().zip(counts);
        alone.extend(categories.filter(|(_, count)| *count > 0).map(|(price, _)| *price));
        (alone.iter().copied().min().unwrap_or(0), alone.into_iter().chain(accompanied).max().unwrap_or(0))
    }
}

impl ShowSpec {
    /// The bytes to store.
    ///
    /// # Errors
    /// None that a checked show can cause.
    pub fn encode(&self) -> Result<Vec<u8>, BodyError> {
        let drafts = (0..)
            .zip(&self.dates)
            .filter(|(_, date)| date.sale.is_draft)
            .map(|(position, _)| position)
            .collect();
        let extension =
            ShowExtension { description: self.description.clone(), poster: self.poster.clone(), drafts };
        encode_extended(VERSION, self, Some(&extension).filter(|set| **set != ShowExtension::default()))
    }

    /// The show that was stored as `bytes`.
    ///
    /// # Errors
    /// The bytes are not a show of a version that is known.
    pub fn decode(bytes: &[u8]) -> Result<Self, BodyError> {
        let (mut show, extension): (Self, _) = decode_extended(VERSION, bytes)?;
        let ShowExtension { description, poster, drafts } = *extension.unwrap_or_default();
        for (position, date) in (0..).zip(&mut show.dates) {
            date.sale.is_draft = drafts.binary_search(&position).is_ok();
        }
        Ok(Self { description, poster, ..show })
    }
}

impl ListedSale {
    /// A sale with these settings in which so many seats are free.
    #[must_use]
    pub fn new(
        sequence: Sequence,
        seats: &CategorySeats<'_>,
        settings: &Settings,
        start_time: Option<Timestamp>,
        free_seats: u32,
        now: Timestamp,
    ) -> Self {
        let (price_min_minor, price_max_minor) = seats.price_range_minor(settings, now);
        Self {
            sequence,
            start_time,
            price_min_minor,
            price_max_minor,
            free_seats,
            is_cancelled: false,
            is_deleted: false,
            is_draft: settings.is_draft(),
        }
    }

    /// The sale of a performance that was created so.
    #[must_use]
    pub fn of_state(
        state: &State,
        seats: &CategorySeats<'_>,
        created: &PerformanceSpec,
        now: Timestamp,
    ) -> Self {
        let start_time = state.terms().map_or(created.start_time, |terms| terms.start_time);
        Self {
            is_cancelled: state.cancelled_at().is_some(),
            is_deleted: state.is_deleted(),
            ..Self::new(
                state.sequence(),
                seats,
                state.settings(),
                start_time,
                state.public_counts().free,
                now,
            )
        }
    }

    /// The bytes to store.
    ///
    /// # Errors
    /// None that the engine's state can cause.
    pub fn encode(&self) -> Result<Vec<u8>, BodyError> {
        encode_extended(SALE_VERSION, self, self.is_draft.then_some(&ListedSaleExtension { is_draft: true }))
    }

    /// What was stored of a sale as `bytes`.
    ///
    /// # Errors
    /// The bytes are not of a version that is known.
    pub fn decode(bytes: &[u8]) -> Result<Self, BodyError> {
        let (sale, extension) = decode_extended::<Self, ListedSaleExtension>(SALE_VERSION, bytes)?;
        Ok(Self { is_draft: extension.is_some_and(|extension| extension.is_draft), ..sale })
    }
}
