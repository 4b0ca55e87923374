//! The `OrderContacts` service. The rule for access is in the core's `contacts/access.rs`.

mod correct;
pub(super) mod counter;
mod duplicates;
mod find;
mod list;
mod open;
mod set;
mod share;
