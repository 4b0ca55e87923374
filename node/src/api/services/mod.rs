//! The services of `earlybird.v1`: each method reads its request, asks the node, and writes the reply. `handlers.rs` says how
//! a call finds its method.
//! `CONTRIBUTING.md` has the steps to a new method.

mod access_codes;
mod admin;
mod allotments;
pub(crate) mod api_keys;
mod ballot_fields;
mod ballots;
mod box_office;
pub(crate) mod browsers;
mod buyer_action;
mod buyer_export;
pub mod catalog;
mod changes;
mod check_ins;
mod cluster;
mod contact_fields;
mod contacts;
mod coupons;
mod drafts;
mod handlers;
mod jobs;
mod mail;
mod members;
mod order;
mod order_actions;
mod order_contacts;
mod order_list;
mod orders;
mod outside_payments;
mod payments;
mod read_changes;
mod remaining_access;
mod report_journals;
mod scanner_table;
pub(crate) mod seating;
mod sheets;
mod sign_in;
mod staff;
mod tickets;
mod totals;
mod transfers;
mod waiting_rooms;
mod waitlist;
mod webhooks;
