//! Text as people type and save it. The server and `earlybirdctl` share these rules.

pub mod codes;
pub mod encoding;
pub mod money;
pub mod names;
