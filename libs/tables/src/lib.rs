//! Reads lists from CSV and xlsx files as spreadsheets save them. Rows are streamed, so memory does not grow with
//! their number. Every sheet, column and row is either read, or named in the report. The accepted forms are described in
//! `docs/operations/list-files.md`.
//!
//! ```text
//! csv_file.rs ──┐ first rows ──► header.rs, columns.rs
//!               ├─ every row ──► row_filter.rs (summary_rows.rs, odd_rows.rs) ──► the caller
//! xlsx_file.rs ─┘
//! ```

mod cell;
mod columns;
mod csv_file;
mod decode;
mod encoding;
mod error;
mod escape;
mod header;
mod notes;
mod number_format;
mod numbers;
mod odd_rows;
mod options;
mod row_filter;
mod seat_columns;
mod seat_list;
mod summary_rows;
mod table;
#[cfg(test)]
mod tests;
mod xlsx_file;
mod xlsx_limits;
mod xlsx_sheet;

pub use cell::{Cell, TableRow, parse_yes_or_no};
pub use columns::{Column, ListKind};
pub use encoding::TextEncoding;
pub use error::{RowFault, TableError};
pub use escape::{escape_controls, is_terminal_control, quote_csv_text};
pub use notes::Notes;
pub use numbers::parse_count;
pub use odd_rows::{has_digit, value_pattern};
pub use options::ListOptions;
pub use row_filter::SKIPPED_KEYS_MAX;
pub use seat_list::{ListedArea, ListedSeat, SeatList, read_seat_list};
pub use table::{TableReport, read_list, read_table};
