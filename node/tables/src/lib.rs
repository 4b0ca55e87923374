//! Reads tables from CSV and xlsx files as spreadsheets save them. Rows are streamed, so memory does not grow with
//! their number. The accepted forms are described in `docs/operations/member-import.md`.

mod cell;
mod code_page;
mod csv_file;
mod decode;
mod error;
mod escape;
mod header;
mod list;
mod numbers;
mod seat_list;
mod table;
#[cfg(test)]
mod tests;
mod xlsx_file;

pub use cell::{Cell, TableRow, parse_yes_or_no};
pub use code_page::TextEncoding;
pub use error::{RowFault, TableError};
pub use escape::{escape_controls, is_terminal_control, quote_csv_text};
pub use header::{Column, Header};
pub use list::read_list;
pub use numbers::parse_count;
pub use seat_list::{ListedArea, ListedSeat, SeatList, read_seat_list};
pub use table::{TableOptions, read_table};
