//! Translates between protobuf's JSON and its binary form without building a message.
//!
//! Both directions handle only the common kinds of field in their usual spelling. They return `None` for anything else, including
//! all invalid input, and the caller then uses `prost_reflect`. So the rules and the errors of JSON have one source.

#[cfg(any(test, feature = "fuzzing"))]
pub mod fuzz;
mod read;
mod shape;
mod write;

pub use shape::{MessageShape, MethodShape};
pub use write::push_json_text;
