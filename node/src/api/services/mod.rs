//! The services of `earlybird.v1`: each method reads its request, asks the node, and writes the reply.
//! `CONTRIBUTING.md` has the steps to a new method.

mod access_codes;
mod admin;
mod allotments;
mod box_office;
pub(crate) mod browsers;
mod buyer_action;
pub mod catalog;
mod changes;
mod check_ins;
mod cluster;
mod coupons;
mod jobs;
mod members;
mod order;
mod order_list;
mod orders;
mod outside_payments;
mod payments;
mod read_changes;
mod report_journals;
mod scanner_table;
pub(crate) mod seating;
mod tickets;
mod waiting_rooms;
mod waitlist;
mod webhooks;
