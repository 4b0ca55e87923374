//! The check from outside: compares what the server acknowledged with what it shows in the end, through the public API
//! alone. It sounds no false alarm: wherever times matter, a claim counts only as long as it must have been live,
//! from the receipt of its acknowledgement until the earliest moment at which it may have ended.

mod claims;
mod counts;
mod fetch;
mod holds;
pub mod ledgers;
mod orders;
pub(crate) mod others;
mod refusals;
#[cfg(test)]
#[path = "check_tests.rs"]
mod tests;
mod waitlist;

use std::collections::{HashMap, HashSet};

use earlybird_proto::v1::ReturnPolicy;
use serde::Serialize;

use crate::house::Facts;
use crate::ids::{Buyer, HoldId, Moment, OrderId, Seat};
use crate::ledger::Ledger;
use crate::tariff::Tariff;
use crate::view::Counts;

pub(crate) use fetch::{Reader, orders_now, seat_map_now};
pub use ledgers::{LedgerSum, Ledgers, OtherLedgers};
pub(crate) use waitlist::OVERTAKES;

/// Something that must hold and does not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Violation {
    /// The invariant, such as `I1`.
    pub id: &'static str,
    /// What was seen, with seats, buyers and times.
    pub detail: String,
}

/// One thing that was checked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CheckLine {
    /// The invariant, such as `I1`.
    pub id: &'static str,
    /// What must hold.
    pub description: &'static str,
    /// How many facts were looked at.
    pub checked: u64,
    pub violations: u64,
}

/// An order on the server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct OrderView {
    pub order: OrderId,
    /// The hold that was paid, where the server names it.
    pub hold: Option<HoldId>,
    /// Whose, by name.
    pub buyer: String,
    pub seats: Vec<u32>,
    /// Those that were not refunded.
    pub seats_left: Vec<u32>,
    /// Those that were sold at a lower price.
    pub reduced: Vec<u32>,
    /// Those that the buyer has given back.
    pub returned: Vec<u32>,
    pub state: OrderState,
    /// What was charged.
    pub amount_minor: i64,
    pub refunded_minor: i64,
    pub discount_minor: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum OrderState {
    /// Not decided.
    Paying,
    /// Paid; some of it may have been given back.
    Paid,
    Refunding,
    Refunded,
    Declined,
}

/// What the server says of a hold that should be live.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct HoldView {
    pub hold: HoldId,
    pub answered: Moment,
    /// Its owner's name and its seats; nothing when it is not there.
    pub found: Option<(String, Vec<u32>)>,
}

/// The places that the server shows for one buyer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PlacesView {
    pub buyer: Buyer,
    /// Seat and position.
    pub places: Vec<(Seat, u32)>,
}

/// The final state, as the public API shows it.
#[derive(Clone, Debug, Default, Serialize)]
pub struct FinalState {
    /// One byte a seat: its state on the wire.
    pub states: Vec<u8>,
    /// How many the server says are in each state.
    pub counts: Counts,
    /// All orders that were made since the run began.
    pub orders: Vec<OrderView>,
    /// The holds that were asked for.
    pub holds: Vec<HoldView>,
    /// The waiters that were asked for.
    pub places: Vec<PlacesView>,
    /// What the orders are held against, if that was asked for.
    pub others: Option<OtherLedgers>,
}

/// What the check must know of the performance.
#[derive(Clone, Debug)]
pub struct Rules {
    /// What each seat costs with its booking fee in minor units, by index.
    pub prices: Vec<i64>,
    /// The category of each seat, by index.
    pub categories: Vec<usize>,
    pub tariff: Tariff,
    /// What each ticket costs more from some hold on; 0 if prices stay as they are.
    pub rise_minor: i64,
    pub return_policy: ReturnPolicy,
    /// Whether a crash may lose acknowledged holds.
    pub memory_ack: bool,
    /// Seats that one buyer may have at once: who has so many is passed over by offers.
    pub seats_per_buyer_max: u32,
    /// Seats that were not free when the run began.
    pub taken_before: HashSet<Seat>,
}

impl Rules {
    /// For a performance that begins empty and keeps its prices.
    pub(crate) fn of(facts: &Facts) -> Rules {
        Rules {
            prices: facts.prices.clone(),
            categories: facts.categories.clone(),
            tariff: facts.tariff.clone(),
            rise_minor: 0,
            return_policy: facts.return_policy(),
            memory_ack: facts.memory_ack(),
            seats_per_buyer_max: facts.seats_per_buyer_max(),
            taken_before: HashSet::new(),
        }
    }
}

/// All that the check goes by.
#[derive(Clone, Copy)]
pub struct Evidence<'a> {
    /// What the server told.
    pub ledger: &'a Ledger,
    /// What it shows.
    pub state: &'a FinalState,
    pub rules: &'a Rules,
    /// Makes the name of a buyer.
    pub name_of: &'a dyn Fn(Buyer) -> String,
}

#[derive(Clone, Debug, Default)]
pub struct Findings {
    pub lines: Vec<CheckLine>,
    /// What is wrong, all of it.
    pub violations: Vec<Violation>,
}

impl Findings {
    /// Adds what one check looked at and found wrong.
    pub(crate) fn add(
        &mut self,
        id: &'static str,
        description: &'static str,
        checked: u64,
        wrong: Vec<String>,
    ) {
        self.lines.push(CheckLine { id, description, checked, violations: wrong.len() as u64 });
        self.violations.extend(wrong.into_iter().map(|detail| Violation { id, detail }));
    }
}

pub fn check(evidence: &Evidence<'_>) -> Findings {
    let mut findings = Findings::default();
    claims::check(evidence, &mut findings);
    refusals::check(evidence, &mut findings);
    holds::check(evidence, &mut findings);
    orders::check(evidence, &mut findings);
    waitlist::check(evidence, &mut findings);
    counts::check(evidence, &mut findings);
    ledgers::check(evidence, &mut findings);
    findings
}

fn orders_by_id(state: &FinalState) -> HashMap<OrderId, &OrderView> {
    state.orders.iter().map(|order| (order.order, order)).collect()
}
