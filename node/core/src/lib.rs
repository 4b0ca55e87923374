//! A node of earlybird without its API: running performances, payments, coupons, jobs and cluster membership.
//!
//! The rules of a sale are in `earlybird-engine`, which `sale/` calls. `ARCHITECTURE.md` has the code map.

#![cfg_attr(test, allow(clippy::disallowed_methods, reason = "tests may read the machine's clocks"))]

pub mod access_codes;
pub mod account_changes;
pub mod audit;
pub mod ballots;
pub mod catalog;
pub mod changes;
pub mod cluster;
pub mod config;
pub mod contacts;
pub mod coupons;
pub mod deliveries;
pub mod jobs;
pub mod mail;
pub mod members;
pub mod node;
pub mod payments;
pub mod runtime;
pub mod sale;
pub mod shows;
pub mod tickets;
pub mod waiting_rooms;
