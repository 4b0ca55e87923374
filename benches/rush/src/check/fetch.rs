//! Reads the final state through the public API.

use std::collections::HashSet;
use std::time::Duration;

use anyhow::Context;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::{
    GetHoldRequest, GetSeatMapRequest, ListOrdersRequest, ListWaitlistEntriesRequest, Order, Refund, SeatMap,
    SeatState, refund,
};
use futures::StreamExt;
use futures::stream;
use tonic::Code;

use super::{FinalState, HoldView, OrderState, OrderView, OtherLedgers, PlacesView, holds, others};
use crate::clock::Clock;
use crate::command::{Names, trailing_number};
use crate::connect::{Wire, orders, seating, waitlist};
use crate::house::until_reachable;
use crate::ids::{Buyer, HoldId, OrderId, Seat};
use crate::ledger::{Entry, Ledger};
use crate::limits::{CHECK_CALLS_IN_FLIGHT_MAX, CHECK_LOOKUPS_MAX, CHECK_PAYMENTS_WAIT_MAX};
use crate::view::Counts;

/// How often orders and seat map are read until both are as of one moment.
const MOMENTS_MAX: u32 = 10;
/// The pause between two readings. Together the pauses outlast the second by which a seat map may be behind.
const MOMENTS_APART: Duration = Duration::from_millis(150);
/// Largest page of orders.
const PAGE_SIZE: i32 = 1_000;

/// Reads the final state of a performance.
pub(crate) struct Reader<'a> {
    pub(crate) wire: &'a Wire,
    pub(crate) names: &'a Names,
    pub(crate) clock: Clock,
    /// How long the server may be away.
    pub(crate) patience: Duration,
    /// Where the provider's simulator is, if its books are to be compared.
    pub(crate) simulator: Option<&'a str>,
    /// Orders that were there before the run.
    pub(crate) before: &'a HashSet<OrderId>,
}

impl Reader<'_> {
    /// The final state, as far as `ledger` makes it worth asking.
    ///
    /// # Errors
    /// When the server cannot be reached or refuses.
    pub(crate) async fn read(&self, ledger: &Ledger) -> anyhow::Result<FinalState> {
        // Holds first: they do not wait.
        let holds = self.read_holds(ledger).await.context("holds cannot be read")?;
        let places = self.read_places(ledger).await.context("waitlist places cannot be read")?;
        let (orders, map) = self.read_orders_and_map().await?;
        let counts = map.counts.unwrap_or_default();
        Ok(FinalState {
            states: map.states.to_vec(),
            counts: Counts {
                free: counts.free,
                held: counts.held,
                paying: counts.paying,
                sold: counts.sold,
                blocked: counts.blocked,
            },
            orders,
            holds,
            places,
            others: self.read_others().await?,
        })
    }

    /// Last: no order is under way any more.
    async fn read_others(&self) -> anyhow::Result<Option<OtherLedgers>> {
        match self.simulator {
            Some(url) => others::read(self.wire, self.names, self.patience, url).await.map(Some),
            None => Ok(None),
        }
    }

    async fn read_holds(&self, ledger: &Ledger) -> Result<Vec<HoldView>, tonic::Status> {
        let mut live = holds::live(ledger, self.clock.now());
        live.truncate(CHECK_LOOKUPS_MAX);
        let mut views = Vec::with_capacity(live.len());
        let mut calls = stream::iter(live.into_iter().map(|(hold, buyer)| self.read_hold(hold, buyer)))
            .buffer_unordered(CHECK_CALLS_IN_FLIGHT_MAX);
        while let Some(view) = calls.next().await {
            views.push(view?);
        }
        Ok(views)
    }

    async fn read_hold(&self, hold: HoldId, buyer: Buyer) -> Result<HoldView, tonic::Status> {
        let request = GetHoldRequest { name: self.names.hold(hold), buyer_id: self.names.buyer(buyer) };
        let call = || async { seating(self.wire).get_hold(request.clone()).await };
        let found = match until_reachable(self.patience, call).await {
            Ok(reply) => {
                let hold = reply.into_inner();
                Some((hold.buyer_id, hold.seats))
            }
            Err(status) if matches!(status.code(), Code::NotFound | Code::PermissionDenied) => None,
            Err(status) => return Err(status),
        };
        Ok(HoldView { hold, answered: self.clock.now(), found })
    }

    async fn read_places(&self, ledger: &Ledger) -> Result<Vec<PlacesView>, tonic::Status> {
        let joined = ledger.records.iter().filter_map(|record| match record.entry {
            Entry::Joined(buyer, ..) => Some(buyer),
            _ => None,
        });
        let mut buyers: Vec<Buyer> = joined.collect();
        buyers.sort_unstable();
        buyers.dedup();
        buyers.truncate(CHECK_LOOKUPS_MAX);
        let mut views = Vec::with_capacity(buyers.len());
        let mut calls = stream::iter(buyers.into_iter().map(|buyer| self.read_places_of(buyer)))
            .buffer_unordered(CHECK_CALLS_IN_FLIGHT_MAX);
        while let Some(view) = calls.next().await {
            views.push(view?);
        }
        Ok(views)
    }

    async fn read_places_of(&self, buyer: Buyer) -> Result<PlacesView, tonic::Status> {
        let request = ListWaitlistEntriesRequest {
            parent: self.names.performance().to_owned(),
            buyer_id: self.names.buyer(buyer),
        };
        let call = || async { waitlist(self.wire).list_waitlist_entries(request.clone()).await };
        let reply = until_reachable(self.patience, call).await?.into_inner();
        let places = reply.entries.iter().map(|entry| (Seat(entry.seat), entry.position)).collect();
        Ok(PlacesView { buyer, places })
    }

    /// Both as of one moment: money that comes late can sell seats between the two, and the map may not have the last refund yet.
    async fn read_orders_and_map(&self) -> anyhow::Result<(Vec<OrderView>, SeatMap)> {
        let mut tries = 0;
        let mut before = self.settled_orders().await.context("orders cannot be read")?;
        loop {
            let map = seat_map_now(self.wire, self.names, self.patience).await?;
            let orders = self.settled_orders().await.context("orders cannot be read")?;
            tries += 1;
            let is_map_behind = self.before.is_empty() && !shows_paid_seats(&map, &orders);
            // Somebody else may buy all the time. A map that stays wrong is for the check to report.
            if (orders == before && !is_map_behind) || tries == MOMENTS_MAX {
                return Ok((orders, map));
            }
            before = orders;
            tokio::time::sleep(MOMENTS_APART).await;
        }
    }

    /// All new orders, once none is under way, or as they are when that takes too long.
    async fn settled_orders(&self) -> Result<Vec<OrderView>, tonic::Status> {
        let deadline = tokio::time::Instant::now() + CHECK_PAYMENTS_WAIT_MAX;
        loop {
            let mut orders = orders_now(self.wire, self.names, self.patience).await?;
            orders.retain(|order| !self.before.contains(&order.order));
            let undecided =
                |order: &OrderView| matches!(order.state, OrderState::Paying | OrderState::Refunding);
            if !orders.iter().any(undecided) || tokio::time::Instant::now() >= deadline {
                return Ok(orders);
            }
            tokio::time::sleep(Duration::from_millis(250)).await;
        }
    }
}

/// Whether the seats of paid orders are sold on the map, and no others.
fn shows_paid_seats(map: &SeatMap, orders: &[OrderView]) -> bool {
    let paid = orders.iter().filter(|order| order.state == OrderState::Paid);
    let owned: HashSet<u32> = paid.flat_map(|order| order.seats_left.iter().copied()).collect();
    (0..)
        .zip(map.states.iter())
        .all(|(seat, state)| (*state == SeatState::Sold as u8) == owned.contains(&seat))
}

/// The seat map of the performance.
///
/// # Errors
/// When the server cannot be reached within `patience`, or refuses.
pub(crate) async fn seat_map_now(wire: &Wire, names: &Names, patience: Duration) -> anyhow::Result<SeatMap> {
    let request = GetSeatMapRequest { performance: names.performance().to_owned() };
    let call = || async { seating(wire).get_seat_map(request.clone()).await };
    let map = until_reachable(patience, call).await.context("the seat map cannot be read")?;
    Ok(map.into_inner())
}

/// All orders of the performance.
///
/// # Errors
/// When the server cannot be reached within `patience`, or refuses.
pub(crate) async fn orders_now(
    wire: &Wire,
    names: &Names,
    patience: Duration,
) -> Result<Vec<OrderView>, tonic::Status> {
    let mut views = Vec::new();
    let mut page_token = String::new();
    loop {
        let request = ListOrdersRequest {
            parent: names.performance().to_owned(),
            page_size: PAGE_SIZE,
            page_token,
            ..ListOrdersRequest::default()
        };
        let call = || async { orders(wire).list_orders(request.clone()).await };
        let page = until_reachable(patience, call).await?.into_inner();
        for order in page.orders {
            // One that cannot be read would look as if it were not there.
            let name = order.name.clone();
            let unreadable = || tonic::Status::internal(format!("{name:?} is not the name of an order"));
            views.push(view(order).ok_or_else(unreadable)?);
        }
        if page.next_page_token.is_empty() {
            return Ok(views);
        }
        page_token = page.next_page_token;
    }
}

fn view(order: Order) -> Option<OrderView> {
    let state = match order.state() {
        State::Unspecified | State::Paying | State::AwaitingDeposit => OrderState::Paying,
        State::Paid | State::PartiallyRefunded => OrderState::Paid,
        State::Declined => OrderState::Declined,
        State::Refunding => OrderState::Refunding,
        State::Refunded => OrderState::Refunded,
    };
    let reduced = order.charges.iter().filter(|charge| !charge.ticket_type.is_empty());
    let by_buyer = |refund: &&Refund| {
        refund.reason() == refund::Reason::Buyer && refund.state() == refund::State::Completed
    };
    let returned = order.refunds.iter().filter(by_buyer).flat_map(|refund| refund.seats.iter().copied());
    Some(OrderView {
        order: OrderId(trailing_number(&order.name)?),
        hold: trailing_number(&order.hold).map(HoldId),
        reduced: reduced.map(|charge| charge.seat).collect(),
        returned: returned.collect(),
        buyer: order.buyer_id,
        seats: order.seats,
        seats_left: order.seats_left,
        state,
        amount_minor: order.amount_minor,
        refunded_minor: order.refunded_minor,
        discount_minor: order.discount_minor,
    })
}
