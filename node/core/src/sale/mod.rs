//! Selling seats, from a command to its reply. Read it in this order:
//!
//! ```text
//!  directory/ finds or loads the performance ──► shard/ queues the command ──► actor/ decides one after the other
//!     reply ◄── lane/ holds the reply back until its entry is in the journal ◄──┘
//!  ownership/ knows which node may decide: the lease, the epochs of the buckets, and the view of the cluster
//! ```
//!
//! The rules themselves are in `node/engine`: `actor/` calls its `decide` and `evolve`. Only a hold of a performance with
//! `hold_ack: MEMORY` is acknowledged before its entry is in the journal.

pub(crate) mod actor;
pub mod contact_retention;
pub mod directory;
mod due;
pub mod entrant_erasure;
pub mod erasure;
pub mod lane;
pub(crate) mod old_orders;
pub mod ownership;
pub mod reply;
pub mod shard;

pub(crate) use due::{CountedDue, DueBacklog, DueSettlement};
