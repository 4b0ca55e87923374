//! The books of a simulator, as `GET /sim/ledger` returns them.

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Books {
    pub totals: Totals,
    /// Empty if only the sums were asked for.
    pub payments: Vec<Line>,
}

/// Sums over payments. Amounts are in minor units, such as won or cents, of whichever currency each payment has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Totals {
    /// Payments that were ever opened.
    pub payments: u64,
    /// Those whose money was captured, whether or not it went back.
    pub captured: u64,
    /// Those that were declined.
    pub aborted: u64,
    /// Those that nobody has confirmed, yet or in time.
    pub unconfirmed: u64,
    /// Those that wait for a deposit.
    pub waiting_for_deposit: u64,
    /// The captured amount.
    pub captured_amount: i64,
    /// The refunded part of it.
    pub refunded_amount: i64,
    /// The captured amount less the refunds.
    pub balance_amount: i64,
}

/// A payment in short. Amounts are in minor units.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Line {
    /// The shop's id of the order.
    pub order_id: String,
    pub payment_key: String,
    /// In the provider's words.
    pub status: String,
    pub captured_amount: i64,
    /// The part of that which went back.
    pub refunded_amount: i64,
}
