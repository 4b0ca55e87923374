//! The flags that all commands with a list share, and the notes that they print about it.

use clap::{Args, ValueEnum, value_parser};
use earlybird_tables::{ListOptions, TableError, TableReport, TextEncoding, escape_controls};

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
    /// Encoding of a text file without a byte order mark [default: detected]
    #[arg(long, value_enum, ignore_case = true)]
    encoding: Option<EncodingName>,
    /// Also reads the rows that look like totals or notes
    #[arg(long)]
    all_rows: bool,
}

impl ListFlags {
    pub(crate) fn to_options(&self) -> ListOptions {
        ListOptions {
            encoding: self.encoding.map(Into::into),
            reads_all_rows: self.all_rows,
            ..self.table.to_options()
        }
    }
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum EncodingName {
    #[value(name = "utf-8", alias = "utf8")]
    Utf8,
    #[value(alias = "euc-kr")]
    Cp949,
    #[value(alias = "windows-1252", alias = "latin1")]
    Cp1252,
}

impl From<EncodingName> for TextEncoding {
    fn from(name: EncodingName) -> Self {
        match name {
            EncodingName::Utf8 => Self::Utf8,
            EncodingName::Cp949 => Self::Cp949,
            EncodingName::Cp1252 => Self::Cp1252,
        }
    }
}

/// The error, with the flag of [`ListFlags`] that its own text does not name.
pub(crate) fn describe_list_error(error: &TableError) -> String {
    match error {
        TableError::Encoding { .. } => {
            format!("{error}, or name its encoding with --encoding cp949 or --encoding cp1252")
        }
        _ => error.to_string(),
    }
}

/// The notes of a report, with the flag that reads the rows which were left out.
pub(crate) fn list_notes<const N: usize>(report: TableReport<N>) -> Vec<String> {
    let mut notes = report.notes;
    notes.extend(report.has_summary_rows.then(|| "--all-rows reads totals and notes too".to_owned()));
    notes
}

/// Standard output stays free for the result.
pub(crate) fn print_notes(notes: &[String]) {
    for note in notes {
        eprintln!("{}", escape_controls(note));
    }
}
