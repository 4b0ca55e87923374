//! A show, and what lists tell of the sales of its performances, in their stored forms.

use std::collections::BTreeSet;

use earlybird_engine::{Allotment, Layout, Millis, SeatIndex, Sequence, Settings, State, Timestamp};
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
    /// From format 12 on.
    #[prost(message, optional, tag = "2")]
    figures: Option<StaffFigures>,
}

/// What staff see of a sale.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct StaffFigures {
    #[prost(uint32, tag = "1")]
    pub sold_seats: u32,
    /// Includes the seats that are being paid.
    #[prost(uint32, tag = "2")]
    pub held_seats: u32,
    /// Without the seats of allotments, which can still be sold.
    #[prost(uint32, tag = "3")]
    pub blocked_seats: u32,
    /// Valid tickets that have entered, also those that have left again.
    #[prost(uint32, tag = "4")]
    pub attendance: u32,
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
    /// The lowest price that anybody can buy, and that of the most expensive seat.
    pub price_min_minor: i64,
    pub price_max_minor: i64,
    pub free_seats: u32,
    pub is_cancelled: bool,
    pub is_deleted: bool,
    #[serde(skip)]
    pub is_draft: bool,
    /// None unless it was made from the state of the performance, in format 12 or later.
    #[serde(skip)]
    pub figures: Option<StaffFigures>,
}

/// What a summary needs of a state. Taking it is quick, so that holds do not wait while prices are compared.
pub struct SaleFacts {
    /// Without its prices.
    sale: ListedSale,
    settings: Settings,
    released_allotments: Vec<String>,
}

/// The seats of a venue, counted by category.
pub struct CategorySeats<'l> {
    layout: &'l Layout,
    /// For each category, its ordinary seats, and then its wheelchair places and companion seats.
    counts: Vec<[u32; 2]>,
}

impl<'l> CategorySeats<'l> {
    #[must_use]
    pub fn count(layout: &'l Layout) -> Self {
        let mut counts = vec![[0; 2]; layout.categories.len()];
        for (seat, place) in (0..).map(SeatIndex).zip(&layout.seats) {
            counts[usize::from(place.category.0)][usize::from(is_accessible(layout, seat))] += 1;
        }
        Self { layout, counts }
    }

    /// The lowest and the highest price of an ordinary ticket. A category counts only if a seat has its price.
    ///
    /// The lowest is one that anybody can buy. Seats of unreleased allotments count for it only if there is no other
    /// seat, and after them wheelchair places and companion seats.
    #[must_use]
    pub fn price_range_minor(
        &self,
        settings: &Settings,
        is_released: impl Fn(&Allotment) -> bool,
    ) -> (i64, i64) {
        let unreleased = settings.allotments().iter().filter(|allotment| !is_released(allotment));
        let allotted: BTreeSet<SeatIndex> = unreleased.flat_map(Allotment::seats).collect();
        let own: BTreeSet<SeatIndex> = settings.seat_prices.iter().map(|(seat, _)| *seat).collect();
        // Each price follows two flags: whether its seat is accessible, and whether it is allotted.
        let (mut counts, mut prices) = (self.counts.clone(), BTreeSet::new());
        for seat in own.union(&allotted) {
            let Some(place) = self.layout.seats.get(seat.as_usize()) else { continue };
            let is_accessible = is_accessible(self.layout, *seat);
            counts[usize::from(place.category.0)][usize::from(is_accessible)] -= 1;
            let price = settings.seat_price(*seat, place.category, "");
            prices.extend(price.map(|price| (is_accessible, allotted.contains(seat), price)));
        }
        for (price, [ordinary, accessible]) in settings.price_minor_by_category.iter().zip(counts) {
            prices.extend((ordinary > 0).then_some((false, false, *price)));
            prices.extend((accessible > 0).then_some((true, false, *price)));
        }
        let lowest = prices.first().map_or(0, |(.., price)| *price);
        (lowest, prices.iter().map(|(.., price)| *price).max().unwrap_or(0))
    }

    /// The same without a state, which alone knows of an allotment that an administrator has released.
    #[must_use]
    pub fn price_range_at(&self, settings: &Settings, now: Timestamp) -> (i64, i64) {
        self.price_range_minor(settings, |allotment| allotment.release_at().is_some_and(|due| due <= now))
    }
}

/// Whether a seat is a wheelchair place or a companion seat.
fn is_accessible(layout: &Layout, seat: SeatIndex) -> bool {
    layout.seats[seat.as_usize()].is_for_wheelchair || layout.companion_of(seat).is_some()
}

impl SaleFacts {
    /// The facts of a performance that was created so.
    #[must_use]
    pub fn of_state(state: &State, created: &PerformanceSpec) -> Self {
        let (counts, door, settings) = (state.counts(), state.door_counts(), state.settings().clone());
        let sale = ListedSale {
            sequence: state.sequence(),
            start_time: state.terms().map_or(created.start_time, |terms| terms.start_time),
            price_min_minor: 0,
            price_max_minor: 0,
            free_seats: state.public_counts().free,
            is_cancelled: state.cancelled_at().is_some(),
            is_deleted: state.is_deleted(),
            is_draft: settings.is_draft(),
            figures: Some(StaffFigures {
                sold_seats: counts.sold,
                held_seats: counts.held + counts.paying,
                blocked_seats: counts.blocked,
                attendance: door.inside + door.exited,
            }),
        };
        let ids = settings.allotments().iter().map(|allotment| &allotment.id);
        let released_allotments =
            ids.filter(|id| state.allotment_released_at(id).is_some()).cloned().collect();
        Self { sale, settings, released_allotments }
    }

    #[must_use]
    pub fn summarize(self, layout: &Layout) -> ListedSale {
        let is_released = |allotment: &Allotment| self.released_allotments.contains(&allotment.id);
        let (price_min_minor, price_max_minor) =
            CategorySeats::count(layout).price_range_minor(&self.settings, is_released);
        ListedSale { price_min_minor, price_max_minor, ..self.sale }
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
        let (price_min_minor, price_max_minor) = seats.price_range_at(settings, now);
        Self {
            sequence,
            start_time,
            price_min_minor,
            price_max_minor,
            free_seats,
            is_cancelled: false,
            is_deleted: false,
            is_draft: settings.is_draft(),
            figures: None,
        }
    }

    /// The bytes to store.
    ///
    /// # Errors
    /// None that the engine's state can cause.
    pub fn encode(&self) -> Result<Vec<u8>, BodyError> {
        let extension = ListedSaleExtension { is_draft: self.is_draft, figures: self.figures };
        encode_extended(
            SALE_VERSION,
            self,
            Some(&extension).filter(|set| **set != ListedSaleExtension::default()),
        )
    }

    /// What was stored of a sale as `bytes`.
    ///
    /// # Errors
    /// The bytes are not of a version that is known.
    pub fn decode(bytes: &[u8]) -> Result<Self, BodyError> {
        let (sale, extension) = decode_extended::<Self, ListedSaleExtension>(SALE_VERSION, bytes)?;
        let ListedSaleExtension { is_draft, figures } = *extension.unwrap_or_default();
        Ok(Self { is_draft, figures, ..sale })
    }
}
