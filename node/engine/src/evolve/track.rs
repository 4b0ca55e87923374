//! What buyers give back, into their track records.

use crate::state::holds::Hold;
use crate::state::orders::{NOT_SETTLED, Order, Orders};
use crate::state::slots::{BuyerSlot, HoldSlot};
use crate::state::track_records::TrackRecord;
use crate::{
    ACTION_NOT_COMPLETED, Entry, Event, Form, Millis, OrderStateName, PaymentIntent, State, Timestamp,
};

/// What was looked up for the first event of an entry, so that applying the event need not look again.
#[derive(Clone, Copy, Default)]
pub(super) struct Found {
    /// Who sent the command, if they have a record.
    pub(super) sender: Option<BuyerSlot>,
    /// The hold that ends.
    pub(super) ended: Option<HoldSlot>,
}

/// Counts the command of an entry, and the hold that it ends unpaid. Called before the entry is applied, while its hold is there.
pub(super) fn track_buyers(state: &mut State, entry: &Entry) -> Found {
    let asked_for = entry.events.first();
    let (limits, hold_time) = (state.settings().limits_over_time(), state.hold_time(entry.at));
    // A waiter who sleeps through a long offer must not use up the day's seat time.
    let offer_counts_max = state.settings().long_offers().map(|_| state.settings().limits.hold_total_ms_max);
    let State { track_records, holds, buyers, orders, requests, pause, last_paused_hold, .. } = state;
    let ended = match asked_for {
        Some(Event::Released { hold } | Event::Expired { hold }) => holds.slot_of(*hold),
        Some(Event::PaymentDeclined { order, freed: true, .. }) => {
            orders.find(*order).and_then(|order| holds.slot_of(order.hold))
        }
        _ => None,
    };
    let ended_hold = ended.map(|slot| holds.get(slot));
    // A hold that the box office gives back is not the buyer's doing.
    if let Some(hold) = ended_hold.filter(|hold| !hold.is_box_office()) {
        let kept = time_to_pay(orders, hold, entry, hold_time);
        let kept = offer_counts_max.filter(|_| hold.is_offer).map_or(kept, |max| kept.min(max));
        // A pause is the house's doing, and buyers who see one wait for its end.
        let has_met_pause = entry.form >= Form::V6 && (pause.is_some() || hold.id <= *last_paused_hold);
        track_records.begin_if_missing(buyers, hold.buyer, entry.at);
        track_records.change(buyers, hold.buyer, |record| {
            if !has_met_pause {
                record.count_unpaid_hold(hold.seats.len(), kept);
            }
            record.bar_seats(entry.at, &hold.seats, &limits);
        });
    }
    let sender = match asked_for {
        Some(
            Event::Held { buyer, .. }
            | Event::WaitlistJoined { buyer, .. }
            | Event::GroupJoined { buyer, .. },
        ) => buyers.slot_of(buyer),
        Some(Event::WaitlistLeft { buyer, .. } | Event::GroupLeft { buyer, .. }) => {
            buyers.slot_of(buyer).inspect(|&waiter| track_records.begin_if_missing(buyers, waiter, entry.at))
        }
        Some(Event::Released { .. }) => ended_hold.map(|hold| hold.buyer),
        // The node itself gives an offer its time again, after an outage of the store.
        Some(Event::Extended { .. }) if entry.store_away_since.is_some() => None,
        Some(Event::Extended { hold, .. }) => holds.find(*hold).map(|hold| hold.buyer),
        _ => None,
    };
    let request = entry.request.map(|stamp| stamp.id);
    let count = |record: &mut TrackRecord| record.count_command(entry.at, request, &limits);
    if let Some(oldest) = sender.and_then(|sender| track_records.change(buyers, sender, count)).flatten() {
        requests.forget(oldest);
    }
    track_records.forget_outdated(buyers, entry.at);
    // A sender who had nothing but a track record may have been forgotten with it.
    Found { sender: sender.filter(|&slot| buyers.find_slot(slot).is_some()), ended }
}

/// For how long the buyer could have paid a hold that this entry ends. The time of a payment does not count, nor that in which the store took
/// nothing, or holds waited. The exception is a payment that ends as `NOT_SETTLED` or `ACTION_NOT_COMPLETED`: all of its time counts.
fn time_to_pay(orders: &Orders, hold: &Hold, entry: &Entry, hold_time: Timestamp) -> Millis {
    let end_by = |deadline| entry.store_away_since.into_iter().fold(hold_time.min(deadline), Ord::min);
    // Most holds end without an order.
    if hold.paying.is_none() && orders.of_hold(hold.id).next().is_none() {
        return end_by(hold.deadline).since(hold.created_at);
    }
    let ends_as = |order: &Order, wanted: &str| match (order.state, entry.events.first()) {
        (OrderStateName::Paying, Some(Event::PaymentDeclined { reason, .. })) => &**reason == wanted,
        _ => order.decline_reason.as_deref() == Some(wanted),
    };
    // Entries of form 4 count no payment that the business settles, and those of form 5 count all of them.
    let settle_by = |order: &Order| {
        let is_counted = entry.form == Form::V5 || (entry.form > Form::V5 && ends_as(order, NOT_SETTLED));
        let abandoned = order.intent().filter(|_| ends_as(order, ACTION_NOT_COMPLETED));
        order.settle_by.filter(|_| is_counted).or(abandoned.map(PaymentIntent::deadline))
    };
    let unsettled = hold.paying.and_then(|order| orders.find(order.into())).and_then(settle_by);
    let end = end_by(unsettled.into_iter().fold(hold.deadline, Ord::max));
    let asked = orders.of_hold(hold.id).filter(|(_, order)| settle_by(order).is_none());
    let asked_ms = asked.map(|(_, order)| {
        // Money that came late has overwritten when the order was declined.
        let is_answered = order.state == OrderStateName::Declined && !order.captured_late;
        let answered_at = if is_answered { order.changed_at } else { end };
        answered_at.min(end).since(order.began_at).0
    });
    Millis(end.since(hold.created_at).0.saturating_sub(asked_ms.fold(0, u64::saturating_add)))
}
