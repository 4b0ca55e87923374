//! Open-loop load generator for earlybird, with a check from outside.
//!
//! It speaks the public API alone, or plays browsers ([`website`]).
//! Every request has an intended moment from a precomputed arrival curve, and its
//! latency counts from there, so that a server that falls behind cannot hide it by slowing the generator down.
//!
//! [`onsale::run`] is the whole: it sells a house to ten times more buyers than seats, keeps a [`ledger`] of what was
//! acknowledged, and compares it with the final state ([`check`]). [`postpone::run`] puts an opening off while everybody waits.
//! [`session::SessionClient`] is useful on its own.

pub mod answer;
pub mod ballot;
mod cashier;
pub mod check;
pub mod clock;
pub mod command;
pub mod connect;
pub mod crowd;
pub mod door;
pub mod driver;
pub mod house;
pub mod ids;
pub mod ledger;
pub mod limits;
pub mod onsale;
pub mod options;
pub mod pacing;
pub mod postpone;
pub mod progress;
pub mod report;
pub mod resale;
pub mod scenario;
mod sellout;
pub mod session;
mod slab;
pub mod standing;
pub mod stats;
pub mod tariff;
pub mod transport;
pub mod unary;
pub mod view;
pub mod website;
