//! The `OrderContacts` service. The rule for access is in the core's `contacts/access.rs`.

mod correct;
pub(super) mod counter;
mod duplicates;
mod find;
pub(super) mod follow_buyer;
mod list;
mod open;
mod set;
mod share;
