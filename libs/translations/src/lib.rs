//! The parts that mail and the shop share: texts in files for each language, and the parts of times and amounts.

mod formats;
mod texts;

pub use formats::{fill_in, group_digits, split_money, split_time, to_zoned_datetime};
pub use texts::{BuiltInTexts, Language, Texts};
