//! Ids, errors, options and column conversions that every subject uses.

pub(crate) mod columns;
pub(crate) mod disk_error;
pub(crate) mod error;
pub(crate) mod form;
pub(crate) mod ids;
pub(crate) mod json_rows;
pub(crate) mod options;
pub(crate) mod report;
pub(crate) mod requests;
pub(crate) mod wait;
pub mod written;
