//! The input and the result of the checks of one entry.

use earlybird_engine::Entry;

use super::evidence::Evidence;
use crate::model::SaleModel;
use crate::told::Call;

/// The violation, without the entry.
pub(super) type Checked = Result<(), String>;

/// Fails with the formatted text unless the condition holds.
macro_rules! require {
    ($holds:expr, $($violation:tt)*) => {
        if !($holds) {
            return Err(format!($($violation)*));
        }
    };
}
pub(super) use require;

/// One entry with its circumstances.
pub(super) struct Decision<'a> {
    pub evidence: &'a Evidence<'a>,
    pub entry: &'a Entry,
    pub call: Option<&'a Call>,
    pub before: &'a SaleModel,
    pub after: &'a SaleModel,
    pub at: u64,
    /// The earliest that the true time can have been. An entry does not always record the lead of its node's clock.
    pub earliest: u64,
}
