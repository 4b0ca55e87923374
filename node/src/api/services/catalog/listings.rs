//! How much each buyer has listed. A page of seats, performances or shows has up to a megabyte for a request of some bytes, and none of them
//! changes much.

use std::time::Duration;

use hashbrown::HashMap;
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::api::errors::{Problem, Reason};

/// Seats that a buyer may list in a minute: those of thirty arenas, for who loads a page again and again until a sale opens.
const SEATS_MAX: usize = 300_000;
/// What a performance counts as. Each is read from the store and decoded, and is as long as so many seats.
const SEATS_PER_PERFORMANCE: usize = 10;
/// What a date of a show counts as: it is in memory, and as long as so many seats.
const SEATS_PER_DATE: usize = 3;
const MINUTE: Duration = Duration::from_secs(60);

pub(super) struct Listings(Mutex<ListedInMinute>);

struct ListedInMinute {
    began: Instant,
    /// In seats; only of those who have listed some in this minute.
    listed: HashMap<String, usize>,
}

impl Listings {
    pub(super) fn new() -> Self {
        Self(Mutex::new(ListedInMinute { began: Instant::now(), listed: HashMap::new() }))
    }

    /// Counts a page, which may be the one that is too much.
    ///
    /// # Errors
    /// `OVERLOADED` until the minute is over, when the buyer has listed too much.
    pub(super) fn add_performances(&self, buyer: &str, count: usize, now: Instant) -> Result<(), Problem> {
        self.add_seats(buyer, count * SEATS_PER_PERFORMANCE, now)
    }

    /// Counts a page of the dates of shows.
    ///
    /// # Errors
    /// As [`Listings::add_performances`].
    pub(super) fn add_dates(&self, buyer: &str, count: usize, now: Instant) -> Result<(), Problem> {
        self.add_seats(buyer, count * SEATS_PER_DATE, now)
    }

    /// Counts a page of seats.
    ///
    /// # Errors
    /// As [`Listings::add_performances`].
    pub(super) fn add_seats(&self, buyer: &str, seats: usize, now: Instant) -> Result<(), Problem> {
        let mut minute = self.0.lock();
        let age = now.duration_since(minute.began);
        if age >= MINUTE {
            *minute = ListedInMinute { began: now, listed: HashMap::new() };
        }
        let listed = minute.listed.entry_ref(buyer).or_insert(0);
        if *listed >= SEATS_MAX {
            let message =
                "the buyer has reached the rate limit for listings in this minute; cache the results";
            return Err(Problem::new(Reason::Overloaded, message).retry_after(MINUTE - age));
        }
        *listed += seats;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use earlybird_proto::v1;
    use tonic::Code;

    use super::super::CatalogService;
    use super::*;
    use crate::api::auth::{Caller, Role};
    use earlybird_core::config::Config;
    use earlybird_core::node::house_for_tests::House;

    #[test]
    fn a_buyer_lists_so_much_in_a_minute() {
        let (listings, now) = (Listings::new(), Instant::now());
        let add = |buyer, now| listings.add_seats(buyer, SEATS_MAX / 2, now).is_ok();
        assert_eq!([add("ann", now), add("ann", now), add("ann", now)], [true, true, false]);
        assert!(listings.add_performances("ann", 0, now).is_err() && add("ben", now));
        assert!(add("ann", now + MINUTE));
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn every_list_that_is_long_counts() {
        let house = House::new();
        let (node, carmen) = house.start(&Config::default()).await;
        let catalog = CatalogService::new(Arc::clone(&node));
        let list = async |name: &str, role| {
            let caller = Caller::new(name, [role]);
            let seats = v1::ListSeatsRequest { parent: "venues/club".into(), ..Default::default() };
            let seats = catalog.list_seats(&caller, seats).await.map(|page| page.seats.len());
            let performances = catalog.list_performances(&caller, Default::default()).await;
            let performances = performances.map(|page| page.performances.len());
            [seats, performances].map(|listed| listed.map_err(|refusal| refusal.reason.code()))
        };
        let capacity = carmen.performance().layout.capacity();
        let listed = |name: &str| catalog.listings.0.lock().listed.get(name).copied();
        assert_eq!(list("ann", Role::Buyer).await, [Ok(capacity), Ok(1)]);
        assert_eq!(listed("ann"), Some(capacity + SEATS_PER_PERFORMANCE));
        let search =
            v1::ListSeatsRequest { parent: "venues/club".into(), guid: "none".into(), ..Default::default() };
        catalog.list_seats(&Caller::new("ben", [Role::Buyer]), search).await.expect("an empty page");
        assert_eq!(listed("ben"), Some(capacity.div_ceil(100)), "a search counts without a result");
        catalog.listings.add_seats("ann", SEATS_MAX, Instant::now()).unwrap();
        assert_eq!(list("ann", Role::Buyer).await, [Err(Code::ResourceExhausted); 2]);
        assert_eq!(list("shop", Role::Bff).await, [Ok(capacity), Ok(1)]);
        assert_eq!(listed("shop"), None, "it lists for all its buyers");
        node.drain().await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn the_dates_of_shows_count_too() {
        let house = House::new();
        let (node, _) = house.start(&Config::default()).await;
        let catalog = CatalogService::new(Arc::clone(&node));
        let (ops, ann) = (Caller::new("ops", [Role::Admin]), Caller::new("ann", [Role::Buyer]));
        let date = v1::ShowDate { performance: "performances/carmen".into(), ..Default::default() };
        let create = v1::CreateShowRequest {
            show_id: "carmen".into(),
            show: Some(v1::Show { title: "Carmen".into(), dates: vec![date], ..Default::default() }),
            request_id: "6f1c2a34-58d7-4b0e-9a3c-2f6d1e0b7c55".into(),
        };
        catalog.create_show(&ops, create).await.expect("a good show");
        let get = v1::GetShowRequest { name: "shows/carmen".into() };
        let listed = || catalog.listings.0.lock().listed.get("ann").copied().unwrap_or_default();

        catalog.get_show(&ann, get.clone()).await.expect("it exists");
        assert_eq!(listed(), SEATS_PER_PERFORMANCE + SEATS_PER_DATE);
        let before = listed();
        let found = catalog.search_shows(&ann, Default::default()).await.expect("a page");
        assert_eq!(found.shows.len(), 1);
        assert!(listed() > before + SEATS_PER_DATE, "the search counts, and the date that it found");

        // Only staff get the figures of a sale.
        for (caller, sold_seats) in [(&ops, Some(0)), (&ann, None)] {
            let request = v1::ListPerformancesRequest { with_summaries: true, ..Default::default() };
            let dates = catalog.list_performances(caller, request).await.expect("a page").performances;
            assert_eq!(dates[0].summary.expect("a summary").sold_seats, sold_seats);
            node.shows.report_now(&node.directory.active_shards()).await.expect("the store answers");
            let shows = catalog.list_shows(caller, Default::default()).await.expect("a page").shows;
            assert_eq!(shows[0].dates[0].sold_seats, sold_seats);
        }
        catalog.listings.add_seats("ann", SEATS_MAX, Instant::now()).unwrap();
        assert!(catalog.list_shows(&ann, Default::default()).await.is_err());
        let refused = catalog.get_show(&ann, get).await.expect_err("she has listed too much");
        assert_eq!(refused.reason.code(), Code::ResourceExhausted);
        node.drain().await;
    }
}
