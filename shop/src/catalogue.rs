//! The facts that are the same for all buyers: performances, venues, shows and ballots. No read loads a sale.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use earlybird_proto::names::organiser_of;
use earlybird_proto::time::timestamp;
use earlybird_proto::v1::{self, seat_price::Price};
use earlybird_templates::to_zoned_datetime;
use minijinja::value::Object;
use minijinja::{Value, context};
use prost_types::Timestamp;
use tonic::Code;

use crate::cache::Cache;
use crate::node::{NodeClient, Outcome, ShopError};
use crate::sellers::SellerCache;
use crate::settings::Settings;
use crate::values::{has_come, now_ms, show, to_ms};

/// The pages of one date keep the facts that seldom change this many times longer than its terms.
pub(crate) const SELDOM: u32 = 5;
const PRICE_COLOURS: usize = 4;

pub(crate) struct Catalogue {
    node: NodeClient,
    age_max: Duration,
    pub(crate) sellers: SellerCache,
    /// The venues that the log has named for their time zone.
    warned: parking_lot::Mutex<BTreeSet<String>>,
    performances: Cache<v1::Performance>,
    venues: Cache<v1::Venue>,
    places: Cache<Places>,
    shows: Cache<v1::Show>,
    code_grades: Cache<v1::AccessCodeGrades>,
    running_ballots: Cache<Vec<v1::Ballot>>,
    ballots: Cache<v1::Ballot>,
}

/// The seats of a venue by index.
#[derive(Debug)]
pub(crate) struct Places(pub(crate) Vec<v1::Seat>);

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
#[derive(Clone, Debug)]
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
            performances: Cache::default(),
            venues: Cache::default(),
            places: Cache::default(),
            shows: Cache::default(),
            code_grades: Cache::default(),
            running_ballots: Cache::default(),
            ballots: Cache::default(),
        }
    }

    /// The published performances that are not over, with their summaries.
    pub(crate) async fn list_performances(&self) -> Outcome<Vec<v1::Performance>> {
        let ask = |page_token| v1::ListPerformancesRequest {
            page_size: 1_000,
            page_token,
            from_time: Some(timestamp(now_ms())),
            with_summaries: true,
            ..Default::default()
        };
        let mut performances =
            self.node.list_all(ask, |page| (page.performances, page.next_page_token)).await?;
        performances.retain(|performance| !performance.draft);
        Ok(performances)
    }

    pub(crate) async fn read_performance(&self, name: &str) -> Outcome<Arc<v1::Performance>> {
        // A node without tokens takes the shop for staff, and shows it drafts.
        let read = async {
            let found = self.node.call(v1::GetPerformanceRequest { name: name.into() }).await?;
            if found.draft { Err(ShopError::not_found()) } else { Ok(found) }
        };
        self.performances.get(name, self.age_max, read).await
    }

    pub(crate) async fn read_event(&self, name: &str) -> Outcome<Event> {
        self.add_venue(self.read_performance(name).await?).await
    }

    pub(crate) async fn add_venue(&self, performance: Arc<v1::Performance>) -> Outcome<Event> {
        let (venue, time_zone) = self.read_venue(&performance).await?;
        // The seats of a venue never change.
        let places = self.places.get(&venue.name, Duration::MAX, self.read_places(&venue.name)).await?;
        Ok(Event { performance, venue, places, time_zone })
    }

    /// The venue of a performance, and the time zone in which pages show its times.
    pub(crate) async fn read_venue(
        &self,
        performance: &v1::Performance,
    ) -> Outcome<(Arc<v1::Venue>, String)> {
        let name = &performance.venue;
        let read = self.node.call(v1::GetVenueRequest { name: name.clone() });
        let venue = self.venues.get(name, self.age_max * SELDOM, read).await?;
        let mut time_zone = venue.time_zone.clone();
        if time_zone.is_empty() {
            let organiser = organiser_of(id_of(&performance.name)).unwrap_or_default();
            let seller = self.sellers.read_or_recall(organiser).await?;
            time_zone.clone_from(&seller.shown.time_zone);
            let in_mail = if seller.stored.time_zone.is_empty() { "UTC" } else { &seller.stored.time_zone };
            if !time_zone.ends_with(in_mail) && self.warned.lock().insert(name.clone()) {
                tracing::warn!(
                    "{name} has no time zone, so pages use {time_zone}, but mail and tickets {in_mail}. \
                     Run: earlybirdctl seller --time-zone {time_zone}"
                );
            }
        }
        Ok((venue, time_zone))
    }

    /// The shows with dates to come, without their `dates`.
    pub(crate) async fn list_shows(&self) -> Outcome<Vec<v1::Show>> {
        let ask = |page_token| v1::ListShowsRequest {
            from_time: Some(timestamp(now_ms())),
            page_size: 1_000,
            page_token,
            ..Default::default()
        };
        let shows = self.node.list_all(ask, |page| (page.shows, page.next_page_token)).await?;
        Ok(shows.into_iter().map(|show| v1::Show { dates: Vec::new(), ..show }).collect())
    }

    /// A show without its `dates`. None if it does not exist, or has no published date.
    pub(crate) async fn find_show(&self, name: &str) -> Outcome<Option<Arc<v1::Show>>> {
        let read = async {
            let show = self.node.call(v1::GetShowRequest { name: name.into() }).await?;
            if show.dates.iter().all(|date| date.draft) {
                return Err(ShopError::not_found());
            }
            Ok(v1::Show { dates: Vec::new(), ..show })
        };
        match self.shows.get(name, self.age_max * SELDOM, read).await {
            Err(error) if error.code == Code::NotFound => Ok(None),
            show => show.map(Some),
        }
    }

    /// The first show that has the performance as a date.
    pub(crate) async fn find_show_of(&self, performance: &v1::Performance) -> Outcome<Option<Arc<v1::Show>>> {
        match performance.shows.first() {
            Some(name) => self.find_show(name).await,
            None => Ok(None),
        }
    }

    /// The grades for which a performance has access codes.
    pub(crate) async fn read_code_grades(&self, performance: &str) -> Outcome<Arc<v1::AccessCodeGrades>> {
        let read = self.node.call(v1::GetAccessCodeGradesRequest { performance: performance.into() });
        self.code_grades.get(performance, self.age_max * SELDOM, read).await
    }

    /// The ballots that have neither finished nor been cancelled.
    pub(crate) async fn list_ballots(&self) -> Outcome<Arc<Vec<v1::Ballot>>> {
        let ask = |page_token| v1::ListBallotsRequest { unfinished_only: true, page_size: 100, page_token };
        let is_on =
            |ballot: &v1::Ballot| ballot.status.as_ref().is_some_and(|status| status.next_time.is_some());
        let read = self
            .node
            .list_all(ask, |page| (page.ballots.into_iter().filter(is_on).collect(), page.next_page_token));
        self.running_ballots.get("", self.age_max, read).await
    }

    /// A ballot is not found until one of its dates is published.
    pub(crate) async fn read_ballot(&self, name: &str) -> Outcome<Arc<v1::Ballot>> {
        let read = async {
            let ballot =
                self.node.call(v1::GetBallotRequest { name: name.into(), with_payments: false }).await?;
            for date in &ballot.performances {
                match self.read_performance(date).await {
                    Ok(_) => return Ok(ballot),
                    Err(error) if error.code == Code::NotFound => {}
                    Err(error) => return Err(error),
                }
            }
            Err(ShopError::not_found())
        };
        self.ballots.get(name, self.age_max, read).await
    }

    async fn read_places(&self, venue: &str) -> Outcome<Places> {
        let ask = |page_token| v1::ListSeatsRequest {
            parent: venue.into(),
            page_size: 10_000,
            page_token,
            ..Default::default()
        };
        Ok(Places(self.node.list_all(ask, |page| (page.seats, page.next_page_token)).await?))
    }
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
            address => self.venue.address.as_str(),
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

    /// A time as RFC 3339, with the venue's offset.
    pub(crate) fn write_time(&self, time: Option<Timestamp>) -> Option<String> {
        Some(to_zoned_datetime(to_ms(time)?, &self.time_zone).strftime("%Y-%m-%dT%H:%M:%S%:z").to_string())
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
}
