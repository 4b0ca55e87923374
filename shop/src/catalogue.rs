//! The facts that are the same for all buyers: performances, venues, shows and seat counts. All are cached.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use earlybird_proto::names::organiser_of;
use earlybird_proto::v1::{self, seat_price::Price};
use minijinja::value::Object;
use minijinja::{Value, context};

use crate::cache::Cache;
use crate::node::{NodeClient, Outcome, ShopError};
use crate::sellers::SellerCache;
use crate::settings::Settings;
use crate::values::{has_come, now_ms, show, to_ms};

/// An event's own page keeps the facts that seldom change this many times longer than its seat counts.
const SELDOM: u32 = 60;
const PRICE_COLOURS: usize = 4;

pub(crate) struct Catalogue {
    node: NodeClient,
    age_max: Duration,
    pub(crate) sellers: SellerCache,
    /// The venues that the log has named for their time zone.
    warned: parking_lot::Mutex<BTreeSet<String>>,
    all_performances: Cache<Vec<Arc<v1::Performance>>>,
    performances: Cache<v1::Performance>,
    venues: Cache<v1::Venue>,
    places: Cache<Places>,
    shows: Cache<Vec<Arc<v1::Show>>>,
    seat_maps: Cache<v1::SeatMap>,
    running_ballots: Cache<Vec<v1::Ballot>>,
    ballots: Cache<v1::Ballot>,
}

/// The seats of a venue by index, and their numbers by category and by whether they are companion seats.
#[derive(Debug)]
pub(crate) struct Places(pub(crate) Vec<v1::Seat>, BTreeMap<(String, bool), usize>);

impl Places {
    fn new(seats: Vec<v1::Seat>) -> Self {
        let mut counts = BTreeMap::new();
        for seat in &seats {
            *counts.entry((seat.category.clone(), seat.companion_of.is_some())).or_default() += 1;
        }
        Self(seats, counts)
    }
}

impl Object for Places {
    fn get_value(self: &Arc<Self>, index: &Value) -> Option<Value> {
        let seat = self.0.get(index.as_usize()?)?;
        Some(context! {
            block => seat.zone.as_str(), row => seat.row.as_str(), number => seat.number.as_str(),
            category => seat.category.as_str(), standing => seat.standing,
        })
    }
}

/// A performance at its venue.
#[derive(Clone)]
pub(crate) struct Event {
    pub(crate) performance: Arc<v1::Performance>,
    pub(crate) venue: Arc<v1::Venue>,
    pub(crate) places: Arc<Places>,
    pub(crate) time_zone: String,
}

impl Catalogue {
    pub(crate) fn new(node: NodeClient, age_max: Duration, settings: &Settings) -> Self {
        Self {
            sellers: SellerCache::new(node.clone(), age_max, settings),
            warned: Default::default(),
            node,
            age_max,
            all_performances: Cache::default(),
            performances: Cache::default(),
            venues: Cache::default(),
            places: Cache::default(),
            shows: Cache::default(),
            seat_maps: Cache::default(),
            running_ballots: Cache::default(),
            ballots: Cache::default(),
        }
    }

    /// Those that are not over.
    pub(crate) async fn list_performances(&self) -> Outcome<Arc<Vec<Arc<v1::Performance>>>> {
        let from_time = Some(earlybird_proto::time::timestamp(now_ms()));
        let ask = |page_token| v1::ListPerformancesRequest { page_size: 1_000, page_token, from_time };
        self.all_performances
            .get(
                "",
                self.age_max,
                self.node.list_all(ask, |page| {
                    (
                        page.performances.into_iter().filter(|date| !date.draft).map(Arc::new).collect(),
                        page.next_page_token,
                    )
                }),
            )
            .await
    }

    pub(crate) async fn read_performance(&self, name: &str) -> Outcome<Arc<v1::Performance>> {
        self.read_aged_performance(name, self.age_max).await
    }

    pub(crate) async fn read_event(&self, name: &str) -> Outcome<Event> {
        self.add_venue(self.read_performance(name).await?).await
    }

    pub(crate) async fn add_venue(&self, performance: Arc<v1::Performance>) -> Outcome<Event> {
        self.add_aged_venue(performance, self.age_max).await
    }

    /// The facts of an event's own page. Most often this is one call, because the seat map tells when the performance has changed.
    pub(crate) async fn read_event_page(
        &self,
        name: &str,
    ) -> Outcome<(Event, Arc<v1::SeatMap>, Option<Arc<v1::Show>>)> {
        let (seat_map, seldom) = (self.read_seat_map(name).await?, self.age_max * SELDOM);
        let mut performance = self.read_aged_performance(name, seldom).await?;
        if performance.etag != seat_map.performance_etag
            || performance.cancellation.is_some() != seat_map.cancelled
        {
            performance = self.read_performance(name).await?;
        }
        let show = find_show(&self.list_aged_shows(seldom).await, name);
        Ok((self.add_aged_venue(performance, seldom).await?, seat_map, show))
    }

    /// Without the states of the seats.
    pub(crate) async fn read_seat_map(&self, name: &str) -> Outcome<Arc<v1::SeatMap>> {
        let read = async {
            let seat_map = self.node.call(v1::GetSeatMapRequest { performance: name.into() }).await?;
            Ok(v1::SeatMap { states: Default::default(), ..seat_map })
        };
        self.seat_maps.get(name, self.age_max, read).await
    }

    /// The shows with dates to come; none if they cannot be read.
    pub(crate) async fn list_shows(&self) -> Arc<Vec<Arc<v1::Show>>> {
        self.list_aged_shows(self.age_max).await
    }

    /// The ballots that have neither finished nor been cancelled; none if they cannot be read.
    pub(crate) async fn list_ballots(&self, is_for_event_page: bool) -> Arc<Vec<v1::Ballot>> {
        let ask = |page_token| v1::ListBallotsRequest { unfinished_only: true, page_size: 100, page_token };
        let is_on =
            |ballot: &v1::Ballot| ballot.status.as_ref().is_some_and(|status| status.next_time.is_some());
        let read = self
            .node
            .list_all(ask, |page| (page.ballots.into_iter().filter(is_on).collect(), page.next_page_token));
        self.running_ballots
            .get("", self.age_max * if is_for_event_page { SELDOM } else { 1 }, read)
            .await
            .unwrap_or_default()
    }

    pub(crate) async fn read_ballot(&self, name: &str) -> Outcome<Arc<v1::Ballot>> {
        self.ballots
            .get(
                name,
                self.age_max,
                self.node.call(v1::GetBallotRequest { name: name.into(), with_payments: false }),
            )
            .await
    }

    async fn list_aged_shows(&self, age_max: Duration) -> Arc<Vec<Arc<v1::Show>>> {
        let ask = |page_token| v1::SearchShowsRequest { page_size: 100, page_token, ..Default::default() };
        let read = self
            .node
            .list_all(ask, |page| (page.shows.into_iter().map(Arc::new).collect(), page.next_page_token));
        self.shows.get("", age_max, read).await.unwrap_or_default()
    }

    async fn read_aged_performance(&self, name: &str, age_max: Duration) -> Outcome<Arc<v1::Performance>> {
        // A node without tokens takes the shop for staff, and shows it drafts.
        let read = async {
            let found = self.node.call(v1::GetPerformanceRequest { name: name.into() }).await?;
            if found.draft { Err(ShopError::not_found()) } else { Ok(found) }
        };
        self.performances.get(name, age_max, read).await
    }

    async fn add_aged_venue(&self, performance: Arc<v1::Performance>, age_max: Duration) -> Outcome<Event> {
        let name = &performance.venue;
        let venue = self
            .venues
            .get(name, age_max, self.node.call(v1::GetVenueRequest { name: name.clone() }))
            .await?;
        // The seats of a venue never change.
        let places = self.places.get(name, Duration::MAX, self.read_places(name)).await?;
        let mut time_zone = venue.time_zone.clone();
        if time_zone.is_empty() {
            let seller = self.sellers.read(organiser_of(id_of(&performance.name)).unwrap_or_default()).await;
            time_zone.clone_from(&seller.shown.time_zone);
            let in_mail = if seller.stored.time_zone.is_empty() { "UTC" } else { &seller.stored.time_zone };
            if !time_zone.ends_with(in_mail) && self.warned.lock().insert(name.clone()) {
                tracing::warn!(
                    "{name} has no time zone, so pages use {time_zone}, but mail and tickets {in_mail}. Run: earlybirdctl seller --time-zone {time_zone}"
                );
            }
        }
        Ok(Event { performance, venue, places, time_zone })
    }

    async fn read_places(&self, venue: &str) -> Outcome<Places> {
        let ask = |page_token| v1::ListSeatsRequest {
            parent: venue.into(),
            page_size: 10_000,
            page_token,
            ..Default::default()
        };
        Ok(Places::new(self.node.list_all(ask, |page| (page.seats, page.next_page_token)).await?))
    }
}

pub(crate) fn find_show(shows: &[Arc<v1::Show>], performance: &str) -> Option<Arc<v1::Show>> {
    shows.iter().find(|show| show.dates.iter().any(|date| date.performance == performance)).cloned()
}

/// `performances/a` of `performances/a/orders/1`.
pub(crate) fn performance_of(name: &str) -> &str {
    name.match_indices('/').nth(1).map_or(name, |(end, _)| &name[..end])
}

pub(crate) fn id_of(name: &str) -> &str {
    name.rsplit('/').next().unwrap_or(name)
}

/// The phases that are open or to come, the earliest first.
pub(crate) fn list_coming_phases(performance: &v1::Performance) -> Vec<&v1::SalePhase> {
    let mut phases: Vec<_> = performance
        .phases
        .iter()
        .filter(|phase| performance.cancellation.is_none() && !has_come(phase.close_time))
        .collect();
    phases.sort_by_key(|phase| to_ms(phase.open_time));
    phases
}

impl Event {
    pub(crate) fn show(&self) -> Value {
        let performance = &*self.performance;
        let amounts: BTreeSet<i64> = performance.prices.iter().map(|price| price.amount_minor).collect();
        let rank = |price: &v1::Price| {
            (
                price.category.clone(),
                amounts.range(price.amount_minor..).count().saturating_sub(1) % PRICE_COLOURS,
            )
        };
        context! {
            venue => self.venue.display_name.as_str(),
            time_zone => self.time_zone.as_str(),
            has_standing => !self.venue.standing_areas.is_empty(),
            places => Value::from_dyn_object(Arc::clone(&self.places)),
            ranks => Value::from_pairs(performance.prices.iter().map(rank)),
            is_refundable => self.is_refundable(),
            ..show("Performance", performance)
        }
    }

    /// Whether the terms offer refunds to a new buyer. The node decides for an order.
    pub(crate) fn is_refundable(&self) -> bool {
        let policy = self.performance.refund_policy.as_ref();
        !policy.is_some_and(|policy| policy.buyers_forbidden)
            && !has_come(policy.and_then(|policy| policy.close_time).or(self.performance.start_time))
    }

    fn price_of_category(&self, category: &str) -> i64 {
        self.performance
            .prices
            .iter()
            .find(|price| price.category == category)
            .map_or(0, |price| price.amount_minor)
    }

    /// The seats with a price of their own, by index.
    fn list_own_prices(&self) -> BTreeMap<usize, i64> {
        let mut prices = BTreeMap::new();
        for own in &self.performance.seat_prices {
            let amount = match &own.price {
                Some(Price::AmountMinor(amount)) => *amount,
                Some(Price::Category(category)) => self.price_of_category(category),
                None => continue,
            };
            prices.extend(own.seats.iter().map(|&seat| (seat as usize, amount)));
        }
        prices
    }

    /// The price of a standard ticket for each seat, without the booking fee.
    pub(crate) fn list_seat_prices(&self) -> Vec<i64> {
        let (own, seats) = (self.list_own_prices(), self.places.0.iter().enumerate());
        seats
            .map(|(index, seat)| {
                own.get(&index).copied().unwrap_or_else(|| self.price_of_category(&seat.category))
            })
            .collect()
    }

    /// The lowest price of a seat that can be bought alone, with its booking fee. A list asks for each date, so it does not read all seats.
    pub(crate) fn find_lowest_price(&self) -> Option<i64> {
        let (Places(seats, counts), is_released) =
            (&*self.places, has_come(self.performance.companion_release_time));
        let mut counts = BTreeMap::from_iter(
            counts.iter().map(|((category, is_companion), count)| ((&**category, *is_companion), *count)),
        );
        let mut prices = Vec::new();
        for (seat, price) in
            self.list_own_prices().into_iter().filter_map(|(index, price)| Some((seats.get(index)?, price)))
        {
            counts.entry((&seat.category, seat.companion_of.is_some())).and_modify(|count| *count -= 1);
            prices.push((price, seat.companion_of.is_some()));
        }
        counts.retain(|_, count| *count > 0);
        prices.extend(
            counts
                .into_keys()
                .map(|(category, is_companion)| (self.price_of_category(category), is_companion)),
        );
        let lowest = prices
            .into_iter()
            .filter(|(_, is_companion)| is_released || !is_companion)
            .map(|(price, _)| price)
            .min();
        lowest.map(|price| price.saturating_add(self.performance.booking_fee_minor))
    }
}
