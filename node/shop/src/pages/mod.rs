//! The handlers of the routes. Each reads a visit, calls the node, and answers with a template or a redirect.

pub(crate) mod access_codes;
pub(crate) mod account;
pub(crate) mod ballots;
pub(crate) mod checkout;
pub(crate) mod contact;
mod date_picker;
pub(crate) mod event;
pub(crate) mod exchanges;
pub(crate) mod listing;
pub(crate) mod orders;
pub(crate) mod payment;
pub(crate) mod refunds;
pub(crate) mod resale;
pub(crate) mod seats;
pub(crate) mod sign_in;
pub(crate) mod tickets;
pub(crate) mod transfers;
