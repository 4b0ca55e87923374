//! The `OrderContacts` service. The rule for access is in the core's `contacts/access.rs`.

mod correct;
mod correct_details;
pub(super) mod counter;
mod duplicates;
pub(super) mod find;
pub(super) mod follow_buyer;
pub(super) mod hold;
mod list;
pub(super) mod open;
mod reissue_job;
pub(super) mod set;
mod share;

pub(crate) use reissue_job::TicketReissueJob;
