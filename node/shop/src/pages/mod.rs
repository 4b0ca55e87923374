//! The handlers of the routes. Each reads a visit, calls the node, and answers with a template or a redirect.

mod access_codes;
pub(crate) mod account;
pub(crate) mod ballots;
pub(crate) mod brand;
mod buyer_choice;
pub(crate) mod checkout;
pub(crate) mod contact;
pub(crate) mod correction;
mod coupons;
mod date_picker;
pub(crate) mod entrance;
pub(crate) mod event;
pub(crate) mod exchanges;
pub(crate) mod listing;
pub(crate) mod orders;
pub(crate) mod payment;
mod payment_links;
pub(crate) mod payment_progress;
pub(crate) mod refunds;
pub(crate) mod resale;
mod seal;
pub(crate) mod seats;
pub(crate) mod share;
pub(crate) mod sign_in;
pub(crate) mod tickets;
pub(crate) mod transfers;
pub(crate) mod waitlist;
