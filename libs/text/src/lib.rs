//! Text as people type and save it. The server and `earlybirdctl` share these rules.

pub mod banks;
pub mod buyers;
pub mod codes;
pub mod colours;
pub mod contacts;
pub mod decimals;
pub mod encoding;
pub mod file;
pub mod money;
pub mod names;
pub mod phones;
pub mod search;
pub mod toml_faults;
