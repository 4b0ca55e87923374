//! The handlers of the routes. Each reads a visit, calls the node, and answers with a template or a redirect.

pub(crate) mod account;
pub(crate) mod ballots;
pub(crate) mod brand;
mod contact;
pub(crate) mod correction;
mod date_picker;
mod dates;
pub(crate) mod event;
pub(crate) mod exchanges;
pub(crate) mod feed;
mod linked_orders;
pub(crate) mod listing;
mod notice;
pub(crate) mod orders;
pub(crate) mod purchase;
mod quoted_sum;
pub(crate) mod refunds;
pub(crate) mod resale;
pub(crate) mod retry;
pub(crate) mod sign_in;
mod structured_data;
pub(crate) mod tickets;
pub(crate) mod transfers;
