//! Tools for every part of a node: its clock, its machine, pauses between retries, and traces.

pub mod backoff;
pub mod clock;
pub(crate) mod last_changes;
pub(crate) mod log_limit;
pub mod machine;
pub(crate) mod panics;
pub mod per_organiser;
pub mod real_machine;
pub(crate) mod striped_locks;
pub mod time;
pub mod traces;
pub mod transport;
