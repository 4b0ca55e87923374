//! Makes the rows of the `orders` table, and the changes of seats, coupons, access codes and the performance, that are written with an entry.

use std::borrow::Cow;

use earlybird_engine::{Entry, Event, OrderId, OrderStateName, OrderView, RefundState, RefundView};
use earlybird_engine::{SeatIndex, State};
use earlybird_persistence as store;
use earlybird_persistence::{
    CouponChange, OrderRow, PerformanceChangesRow, ReservationChange, SeatGuardChange,
};
use smallvec::SmallVec;

use super::coupon_changes::coupon_changes;
use super::order_details::{order_details, storable_text};
use super::reservation_changes::{confirm_hold_reservation, order_reservation_changes};
use crate::catalog::{PerformanceChanges, PerformanceInfo};
use crate::runtime::time::to_store;
use crate::sale::{CountedDue, DueSettlement};

/// Rows to be written in the same transaction as the entry.
#[derive(Debug, Default)]
pub(crate) struct Projection {
    pub orders: Vec<OrderRow>,
    pub(crate) seat_changes: Vec<SeatGuardChange>,
    pub(crate) coupon_changes: Vec<CouponChange>,
    pub(crate) reservation_changes: Vec<ReservationChange>,
    /// What has changed of the performance since it was created, if the entry changes that.
    pub(crate) performance_changes: Option<PerformanceChangesRow>,
    /// Payments and refunds to settle with the provider once the entry is durable.
    pub(crate) due: SmallVec<DueSettlement, 1>,
    /// Counts the due payment or refund in its organiser's backlog until the entry is durable. Then its task counts it.
    pub counted: Option<CountedDue>,
}

/// Whether an event pauses or resumes the sale, changes its terms, or deletes the performance.
pub(crate) fn changes_sale(event: &Event) -> bool {
    matches!(
        event,
        Event::SalePaused { .. }
            | Event::SaleResumed
            | Event::TermsChanged { .. }
            | Event::PerformanceDeleted
    )
}

/// The rows for an entry that was just applied to the state. None for entries that change no order and not the performance, as most are.
/// `reservation_changes` are those that were found before.
pub(crate) fn project_entry(
    performance: &PerformanceInfo,
    state: &State,
    entry: &Entry,
    mut reservation_changes: Vec<ReservationChange>,
) -> Option<Box<Projection>> {
    let mut projection: Option<Box<Projection>> = None;
    if let Some(confirmed) = confirm_hold_reservation(entry) {
        reservation_changes.push(confirmed);
    }
    if !reservation_changes.is_empty() {
        projection.get_or_insert_default().reservation_changes = reservation_changes;
    }
    for event in &entry.events {
        let (order, seats) = match event {
            Event::PaymentBegun { order, .. } => (*order, ChangedSeats::Order(SeatGuard::Take)),
            Event::PaymentConfirmed { order, .. }
            | Event::DepositAwaited { order, .. }
            | Event::DepositCancelled { order, .. } => (*order, ChangedSeats::None),
            Event::IntentCreated(intent) => (intent.order_id(), ChangedSeats::None),
            Event::ChannelCorrected(correction) => (correction.order_id(), ChangedSeats::None),
            Event::PaymentDeclined { order, .. } => (*order, ChangedSeats::Order(SeatGuard::Free)),
            Event::LateSold { order, .. } => (*order, ChangedSeats::Order(SeatGuard::Take)),
            Event::RefundBegun { order, .. }
            | Event::RefundAccountGiven { order, .. }
            | Event::RefundFailed { order, .. } => (*order, ChangedSeats::None),
            Event::Refunded { order, refund } => (*order, ChangedSeats::Refund(*refund)),
            Event::SeatsExchanged { order, old_seats, new_seats, .. } => {
                (*order, ChangedSeats::Exchange { old_seats, new_seats })
            }
            Event::TransferAccepted { transfer, .. } | Event::TransferReturned { transfer, .. } => {
                (transfer.order_id(), ChangedSeats::None)
            }
            Event::Listed(listing) => (listing.order_id(), ChangedSeats::Listing(SeatGuard::Free, listing)),
            Event::ListingEnded(listing) => {
                (listing.order_id(), ChangedSeats::Listing(SeatGuard::Take, listing))
            }
            Event::ListingRecalled(listing) | Event::Resold(listing) => {
                (listing.order_id(), ChangedSeats::None)
            }
            event if changes_sale(event) => {
                let projection = projection.get_or_insert_default();
                projection.performance_changes = performance_changes(performance, state);
                continue;
            }
            _ => continue,
        };
        let Some(view) = state.order(order) else { continue };
        let projection = projection.get_or_insert_default();
        projection.orders.push(order_row(performance, state, &view, entry));
        projection.due.extend(due_settlement(state, event));
        projection.coupon_changes.extend(coupon_changes(&performance.id, state, &view, entry.at, event));
        projection.reservation_changes.extend(order_reservation_changes(state, &view, event));
        let (guard, seats) = match seats {
            ChangedSeats::None => continue,
            ChangedSeats::Order(guard) => (guard, view.lines.seats()),
            ChangedSeats::Refund(refund) => {
                (SeatGuard::Free, state.refund(refund).map_or(&[][..], |refund| refund.seats))
            }
            ChangedSeats::Listing(guard, listing) => {
                let change = |seat| guard_change(performance, order, seat, guard);
                projection.seat_changes.extend(listing.seat_indexes().into_iter().map(change));
                continue;
            }
            ChangedSeats::Exchange { old_seats, new_seats } => {
                let free = |seat: &SeatIndex| guard_change(performance, order, *seat, SeatGuard::Free);
                projection.seat_changes.extend(old_seats.iter().map(free));
                (SeatGuard::Take, new_seats)
            }
        };
        projection
            .seat_changes
            .extend(seats.iter().map(|seat| guard_change(performance, order, *seat, guard)));
    }
    projection
}

fn performance_changes(performance: &PerformanceInfo, state: &State) -> Option<PerformanceChangesRow> {
    match PerformanceChanges::of_state(state).encode() {
        Ok(body) => Some(PerformanceChangesRow { performance: performance.id.clone(), body: body.into() }),
        Err(error) => {
            tracing::error!(%error, performance = %performance.id, "cannot encode what has changed of a performance");
            None
        }
    }
}

/// The payment or refund that an event has begun. None if it is settled already, as when no money has to move.
fn due_settlement(state: &State, event: &Event) -> Option<DueSettlement> {
    match event {
        Event::PaymentBegun { order, .. } => {
            let is_open = |view: &OrderView<'_>| view.state == OrderStateName::Paying;
            state.order(*order).filter(is_open).map(|_| DueSettlement::Payment(*order))
        }
        Event::DepositCancelled { order, .. } => Some(DueSettlement::CancelledDeposit(*order)),
        Event::ListingEnded(listing) => {
            let order = state.order(listing.order_id()).filter(|order| order.deposit_deadline.is_some());
            order.map(|order| DueSettlement::EndedListing(order.order))
        }
        Event::RefundBegun { refund, .. } | Event::RefundAccountGiven { refund, .. } => {
            let is_open = |view: &RefundView<'_>| *view.state == RefundState::Pending;
            state.refund(*refund).filter(is_open).map(|_| DueSettlement::Refund(*refund))
        }
        _ => None,
    }
}

enum ChangedSeats<'e> {
    None,
    Order(SeatGuard),
    Refund(earlybird_engine::RefundId),
    Listing(SeatGuard, &'e earlybird_engine::Listing),
    Exchange { old_seats: &'e [SeatIndex], new_seats: &'e [SeatIndex] },
}

#[derive(Clone, Copy)]
enum SeatGuard {
    Take,
    Free,
}

fn guard_change(
    performance: &PerformanceInfo,
    order: OrderId,
    seat: SeatIndex,
    guard: SeatGuard,
) -> SeatGuardChange {
    let performance = performance.id.clone();
    let (order, seat) = (store::OrderId(order.0), store::Seat(seat.0));
    match guard {
        SeatGuard::Take => SeatGuardChange::Take { performance, order, seat },
        SeatGuard::Free => SeatGuardChange::Free { performance, order, seat },
    }
}

fn order_row(performance: &PerformanceInfo, state: &State, order: &OrderView<'_>, entry: &Entry) -> OrderRow {
    OrderRow {
        performance: performance.id.clone(),
        order: store::OrderId(order.order.0),
        buyer: store::BuyerId::from(&*order.buyer.0),
        state: Cow::Borrowed(order_state_name(order)),
        amount_minor: order.amount_minor,
        refunded_minor: order.refunded_minor,
        currency: Cow::Owned(performance.settings.currency.to_string()),
        seats: order.lines.seats().iter().map(|seat| store::Seat(seat.0)).collect(),
        payment_key: Some(order.payment_key.into()),
        reference: order.reference.map(storable_text),
        created_at: to_store(order.began_at),
        updated_at: to_store(entry.at),
        sequence: store::Sequence(entry.sequence.0),
        hold: store::HoldId(order.hold.0),
        seats_left: order.lines.sold_seats().iter().map(|seat| store::Seat(seat.0)).collect(),
        decline_reason: order.decline_reason.map(storable_text),
        details: order_details(state, order),
    }
}

/// The state of an order as the API and the `orders` table name it.
#[must_use]
pub fn order_state_name(order: &OrderView<'_>) -> &'static str {
    match order.state {
        OrderStateName::Paying if order.deposit_deadline.is_some() => "AWAITING_DEPOSIT",
        OrderStateName::Paying => "PAYING",
        OrderStateName::Paid
            if order.lines.sold_seats().len() + order.resales.len() < order.lines.seats().len() =>
        {
            "PARTIALLY_REFUNDED"
        }
        OrderStateName::Paid => "PAID",
        OrderStateName::Declined => "DECLINED",
        OrderStateName::Refunding => "REFUNDING",
        OrderStateName::Refunded => "REFUNDED",
    }
}

/// The state that a row of the `orders` table names.
#[must_use]
pub fn read_order_state(row: &OrderRow) -> OrderStateName {
    match &*row.state {
        "PAID" | "PARTIALLY_REFUNDED" => OrderStateName::Paid,
        "DECLINED" => OrderStateName::Declined,
        "REFUNDING" => OrderStateName::Refunding,
        "REFUNDED" => OrderStateName::Refunded,
        _ => OrderStateName::Paying,
    }
}
