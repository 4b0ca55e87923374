//! Options that settle how a doubtful list is read.

use std::collections::BTreeSet;

use crate::encoding::TextEncoding;

/// Each default means that the reader decides from the content.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListOptions {
    /// Each as `FIELD=HEADING`. An empty heading leaves the field's column unread.
    pub columns: Vec<String>,
    /// The sheet of an xlsx file.
    pub sheet: Option<String>,
    /// Counted from 1.
    pub header_line: Option<u64>,
    /// The encoding of a CSV file without a byte order mark.
    pub encoding: Option<TextEncoding>,
    /// Whether rows that look like totals or notes are read too.
    pub reads_all_rows: bool,
    /// Ids whose first row is read even if it looks like a total or a note.
    pub known_keys: BTreeSet<String>,
    /// The fields that the column of the ids may serve too, such as an e-mail address.
    pub key_fields: &'static [&'static str],
}
