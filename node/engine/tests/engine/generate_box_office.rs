//! Random commands of the box office, and exchanges.

use earlybird_engine::*;
use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;

use super::generate::{some_hold, some_order, some_seats};
use super::model::{Model, Seat};

/// Its seats have a valid shape: `exchange_seats_tests.rs` has the other cases.
pub(crate) fn action(random: &mut StdRng, model: &Model, buyer: BuyerId) -> Action {
    let mut free = some_seats(random, model, |seat| seat == Seat::Free, 2);
    free.retain(|seat| model.layout.contains(*seat));
    free.dedup();
    if free.is_empty() {
        free.push(SeatIndex(0));
    }
    match random.random_range(0..10) {
        0 => {
            let (seats, allotment, note) = (SeatChoice::Named(free), String::new(), "press".into());
            Action::IssueComplimentary(Box::new(Complimentary { buyer, seats, allotment, note }))
        }
        1..3 => {
            let (buyer, hold) = some_hold(random, model, buyer);
            let amount_minor = model.holds.iter().find(|other| other.id == hold).map_or(0, |hold| {
                model.price(&hold.terms, &hold.seats, &[])
                    + hold.terms.booking_fee_minor * hold.seats.len() as i64
            });
            let (tickets, channel) = (Box::default(), SalesChannel::BoxOfficeCash);
            let sale =
                CounterSale { buyer, hold, tickets, amount_minor, coupon: None, reference: None, channel };
            Action::SellHold(Box::new(sale))
        }
        _ => {
            let order = some_order(random, model, OrderStateName::Paid);
            let known = model.order_of(order).ok();
            let old = known.map_or(&[SeatIndex(0)][..], |order| &order.seats);
            let count = random.random_range(1..=2);
            let pairs = old.sample(random, count).copied().zip(free).collect();
            let owner = known.filter(|_| random.random_bool(0.95)).map_or(buyer, |order| order.buyer.clone());
            let buyer = random.random_bool(0.5).then_some(owner);
            Action::ExchangeSeats(Box::new(SeatSwap { buyer, grade: None, order, pairs }))
        }
    }
}
