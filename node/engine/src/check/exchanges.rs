//! That the exchanges of an order lead from the seats that it was sold with to those that it has: I17.

use super::Findings;
use crate::commands::shape::check_distinct;
use crate::state::orders::Order;
use crate::{State, seats_before_exchanges};

pub(super) fn check(state: &State, findings: &mut Findings) {
    for (id, order) in state.orders.iter().filter(|(_, order)| !order.exchanges().is_empty()) {
        findings.require(has_sound_exchanges(order), "I17", || {
            format!("order {id} has the seats {:?} after {:?}", order.seats, order.exchanges())
        });
    }
}

fn has_sound_exchanges(order: &Order) -> bool {
    let mut seats = seats_before_exchanges(&order.seats, order.exchanges());
    for exchange in order.exchanges() {
        if exchange.old_seats.is_empty() || exchange.old_seats.len() != exchange.new_seats.len() {
            return false;
        }
        for (old, new) in exchange.old_seats.iter().zip(&exchange.new_seats) {
            let Some(seat) = seats.iter_mut().find(|seat| seat.0 == *old) else { return false };
            seat.0 = *new;
        }
    }
    order.paid_at.is_some()
        && seats == order.seats
        && check_distinct(&seats).is_ok()
        && order.seats_left.iter().all(|seat| seats.contains(seat))
}
