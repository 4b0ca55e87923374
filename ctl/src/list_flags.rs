//! The flags that all commands with a list share, and the notes that they print about it.

use clap::{Args, value_parser};
use earlybird_tables::{ListOptions, TableError, TableReport, TextEncoding, escape_controls};

const ENCODING_FLAGS: &str = "--encoding cp949 or --encoding cp1252";

/// Where the table is in a file.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct TableFlags {
    /// Reads a field from the column with this heading, or from none if the heading is empty; may be repeated
    #[arg(long = "column", value_name = "FIELD=HEADING")]
    pub(crate) columns: Vec<String>,
    /// Sheet of an xlsx file [default: the only visible one that has the columns]
    #[arg(long, value_name = "NAME")]
    pub(crate) sheet: Option<String>,
    /// Line of the header, counted from 1 [default: detected]
    #[arg(long, value_name = "N", value_parser = value_parser!(u64).range(1..))]
    pub(crate) header_line: Option<u64>,
}

impl TableFlags {
    pub(crate) fn to_options(&self) -> ListOptions {
        let Self { columns, sheet, header_line } = self.clone();
        ListOptions { columns, sheet, header_line, ..ListOptions::default() }
    }
}

/// How to read a list of codes or members.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct ListFlags {
    #[command(flatten)]
    table: TableFlags,
    /// Encoding of a text file without a byte order mark, such as utf-8, cp949 or cp1252 [default: detected]
    #[arg(long, value_name = "NAME")]
    encoding: Option<TextEncoding>,
    /// Also reads the rows that look like totals or notes, or are struck through
    #[arg(long)]
    all_rows: bool,
}

impl ListFlags {
    pub(crate) fn to_options(&self) -> ListOptions {
        ListOptions { encoding: self.encoding, reads_all_rows: self.all_rows, ..self.table.to_options() }
    }
}

/// The error, with the flag of [`ListFlags`] that its own text does not name.
pub(crate) fn describe_list_error(error: &TableError) -> String {
    match error {
        TableError::Encoding(_) => format!("{error}, or name its encoding with {ENCODING_FLAGS}"),
        _ => error.to_string(),
    }
}

/// The notes of a report, with the flags that change how the list is read.
pub(crate) fn list_notes<const N: usize>(report: TableReport<N>) -> Vec<String> {
    let mut notes = report.notes;
    notes.extend(report.has_guessed_encoding.then(|| format!("{ENCODING_FLAGS} overrides the guess")));
    notes.extend(report.has_summary_rows.then(|| "--all-rows reads totals and notes too".to_owned()));
    notes
}

/// Standard output stays free for the result.
pub(crate) fn print_notes(notes: &[String]) {
    for note in notes {
        eprintln!("{}", escape_controls(note));
    }
}
