//! The parts that messages share: resource names, times, deadlines, pages, and the checks of fields.

pub(crate) mod deadline;
pub(crate) mod fingerprint;
#[cfg(any(test, feature = "fuzzing"))]
pub mod fuzz;
pub mod names;
pub(crate) mod page;
pub(crate) mod scans;
pub(crate) mod time;
pub mod validate;
pub(crate) mod violations;
