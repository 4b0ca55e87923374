//! The audit of a performance: checks all invariants on its journal.
//!
//! ```text
//!                       ┌─► engine: decode, evolve, check_invariants ─┐
//!  journal ──records──► │                                             ├─► do they agree? ──► AuditReport
//!                       └─► ledger: its own books, from the events ───┘         ▲
//!                                                    newest snapshot + tail, orders table, live state
//! ```
//!
//! **Architecture invariant:** the ledger uses the engine's events and settings, and none of its logic. A bug of the engine would
//! repeat itself in a replay by the engine. It shows only when an independent implementation comes to another result.

mod agreement;
mod findings;
mod journal;
mod ledger;
mod live;
mod orders_table;
mod replay;
mod report;
mod rule;
pub mod seals;
mod table;

pub use journal::{AuditOptions, audit_journal};
pub use live::{LiveAuditError, audit_live};
pub use report::{AuditError, AuditReport, Check, Lateness, MoneySum};

/// The ids of all checked invariants. An id occurs once for each of its checks.
pub fn invariants() -> impl Iterator<Item = &'static str> {
    <rule::Rule as strum::VariantArray>::VARIANTS.iter().map(|rule| rule.id_and_description().0)
}

#[cfg(test)]
mod admission_tests;
#[cfg(test)]
mod allotment_tests;
#[cfg(test)]
mod claims_tests;
#[cfg(test)]
mod damage_tests;
#[cfg(test)]
mod door_tests;
#[cfg(test)]
mod exchange_tests;
#[cfg(any(test, feature = "testing"))]
pub mod fixture_for_tests;
#[cfg(test)]
mod market_for_tests;
#[cfg(test)]
mod money_tests;
#[cfg(test)]
mod old_forms_tests;
#[cfg(test)]
mod random_tests;
#[cfg(test)]
mod remaining_seats_tests;
#[cfg(test)]
mod returns_tests;
#[cfg(any(test, feature = "testing"))]
pub mod script_for_tests;
#[cfg(test)]
mod stored_tests;
#[cfg(test)]
mod timing_tests;
#[cfg(test)]
mod waiting_tests;
