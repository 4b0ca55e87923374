//! `ListSeats`: pages of all seats of a venue, or of those that match a filter.

use std::sync::Arc;

use earlybird_core::catalog::StoredVenue;
use earlybird_core::runtime::machine::Machine;
use earlybird_engine::SeatIndex;
use earlybird_plans::SeatFilter;
use earlybird_proto::v1;
use tokio::time::Instant;

use super::listings::Listings;
use super::venue::wire_seat;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;

const SEATS: Listing = Listing { name: "seats", size_default: 1000, size_max: 10_000 };
/// A label has three names of up to 200 bytes.
const FILTER_BYTES_MAX: usize = 1_000;
/// A search may compare every seat and return none, so it counts as one listed seat for this many seats of the venue.
const SEARCHED_SEATS_PER_LISTED: usize = 100;

/// A checked request for a page of seats.
pub(super) struct SeatQuery {
    filter: Option<SeatFilter>,
    /// The fields that a page token is tied to.
    scope: String,
    /// The lowest seat index that the page may have.
    first: usize,
    size: usize,
}

impl SeatQuery {
    /// # Errors
    /// `INVALID_FIELD`.
    pub(super) fn check(request: v1::ListSeatsRequest) -> Result<Self, Problem> {
        let v1::ListSeatsRequest { parent, page_size, page_token, guid, zone, row, number, label } = request;
        let mut scope = parent;
        for (field, text) in
            [("guid", &guid), ("zone", &zone), ("row", &row), ("number", &number), ("label", &label)]
        {
            if text.len() > FILTER_BYTES_MAX {
                return Err(Problem::invalid_field(
                    field,
                    format!("must be at most {FILTER_BYTES_MAX} bytes"),
                ));
            }
            if !text.is_empty() {
                scope = format!("{scope} {field}={text:?}");
            }
        }
        let (size, after) = SEATS.check_page(&scope, page_size, &page_token)?;
        let first =
            after.and_then(|last| last.parse::<usize>().ok()).map_or(0, |last| last.saturating_add(1));
        let filter = Some(SeatFilter { guid, zone, row, number, label });
        Ok(Self { filter: filter.filter(|filter| *filter != SeatFilter::default()), scope, first, size })
    }

    /// Reads the page, and counts it against the listing budget of `buyer`.
    ///
    /// # Errors
    /// `OVERLOADED` if that budget is used up.
    pub(super) async fn read_page(
        self,
        stored: Arc<StoredVenue>,
        listings: &Listings,
        buyer: Option<&str>,
        machine: &Arc<dyn Machine>,
    ) -> Result<v1::ListSeatsResponse, Problem> {
        let Self { filter, scope, first, size } = self;
        let count = |seats| buyer.map_or(Ok(()), |buyer| listings.add_seats(buyer, seats, Instant::now()));
        let capacity = stored.venue.capacity();
        let mut found: Vec<SeatIndex> = match filter {
            None => (first..capacity).take(size + 1).map(|seat| SeatIndex(seat as u32)).collect(),
            Some(filter) => {
                count(capacity.div_ceil(SEARCHED_SEATS_PER_LISTED))?;
                let searched = Arc::clone(&stored);
                let found = machine.run_blocking(async move { filter.find_seats(&searched.venue) }).await;
                let found = found.map_err(|_| Problem::new(Reason::Internal, "the seat search failed"))?;
                found.into_iter().filter(|seat| seat.as_usize() >= first).take(size + 1).collect()
            }
        };
        let next_page_token = SEATS.cut_page(&scope, &mut found, size, |seat| seat.0.to_string());
        count(found.len())?;
        let seats = found.into_iter().filter_map(|seat| wire_seat(seat, &stored.venue)).collect();
        Ok(v1::ListSeatsResponse { seats, next_page_token })
    }
}
