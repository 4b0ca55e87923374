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
    #[error("{0}; save the file as UTF-8")]
    Encoding(String),
    #[error("{0}; save the table as xlsx or CSV")]
    Format(String),
    /// No row names all required columns.
    #[error("{cause}; --column {field}=HEADING names another")]
    NoHeader { field: &'static str, cause: String },
    #[error(
        "line {line}: two columns are named {heading:?}; rename one, or choose one with --column {field}=HEADING"
    )]
    RepeatedHeading { field: &'static str, line: u64, heading: String },
    #[error(
        "line {line}: each of {headings:?} may have the {field}; choose one with --column {field}=HEADING"
    )]
    DoubtfulColumn { field: &'static str, line: u64, headings: [String; 2] },
    #[error("the header is in doubt: {0}; name its line with --header-line, or its headings with --column")]
    DoubtfulHeader(String),
    /// An option does not fit the file, or the kind of list.
    #[error("{0}")]
    WrongOption(String),
    #[error("the sheets {0:?} each have such a table; put all rows on one sheet, or choose one with --sheet")]
    SeveralSheets(Vec<String>),
    #[error("{0}")]
    TooLarge(String),
    /// The first wrong rows, and the number of all.
    #[error("{}", list_faults(first, *count))]
    Rows { first: Vec<RowFault>, count: usize },
}

impl TableError {
    /// No row can be the header. `header_line` is the line that the user named.
    pub(crate) fn no_rows(header_line: Option<u64>) -> Self {
        header_line.map_or(Self::Empty, |line| {
            Self::WrongOption(format!("line {line} is empty, so it is not the header"))
        })
    }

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
