//! Why a table cannot be read.

use std::fmt::Write as _;

/// A wrong row.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {cause}")]
pub struct RowFault {
    /// The line of a CSV file on which the row starts, or the row number in a sheet. Counted from 1.
    pub line: u64,
    pub cause: String,
}

/// Why a table cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum TableError {
    #[error("the file cannot be read: {0}")]
    Io(#[from] std::io::Error),
    #[error("the file has no rows")]
    Empty,
    #[error("line {line} {cause}; save the file as UTF-8")]
    Encoding { line: u64, cause: String },
    #[error("{0}; save the table as xlsx or CSV")]
    Format(String),
    /// No row names all required columns.
    #[error("{0}")]
    NoHeader(String),
    #[error("the sheets {0:?} each have such a table; put all rows on one sheet")]
    SeveralSheets(Vec<String>),
    #[error("{0}")]
    TooLarge(String),
    /// The first wrong rows, and the number of all.
    #[error("{}", list_faults(first, *count))]
    Rows { first: Vec<RowFault>, count: usize },
}

impl TableError {
    pub(crate) fn at_line(line: u64, cause: impl Into<String>) -> Self {
        Self::Rows { first: vec![RowFault { line, cause: cause.into() }], count: 1 }
    }
}

fn list_faults(first: &[RowFault], count: usize) -> String {
    let mut text = first.iter().map(RowFault::to_string).collect::<Vec<String>>().join("; ");
    if count > first.len() {
        let _ = write!(text, "; and {} more wrong rows", count - first.len());
    }
    text
}
