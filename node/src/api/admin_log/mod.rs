//! The admin log: a stored record of each change that an administrator makes.

pub(super) mod note;
pub(super) mod recorder;
pub(super) mod refund_calls;
mod request_text;
