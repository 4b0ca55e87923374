//! The parts that mail and the shop share: texts in files for each language, the parts of times and amounts, and the key of an order's link.

mod formats;
mod order_key;
mod texts;

pub use formats::{fill_in, group_digits, split_time, to_zoned};
pub use order_key::derive_order_key;
pub use texts::{BuiltInTexts, Language, Texts};
