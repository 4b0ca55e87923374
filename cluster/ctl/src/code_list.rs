//! Reads access codes from a CSV, xlsx or text file.

use std::collections::HashSet;
use std::fs::File;
use std::io::{Cursor, Read as _};
use std::path::PathBuf;

use clap::{Args, ValueHint};
use earlybird_tables::{Column, RowFault, TableError, TableOptions, TableRow, read_list, read_table};
use earlybird_text::codes::code_key;

use crate::failure::Failure;
use crate::member_list::{EncodingName, is_rounded_number};

/// Most codes that one command generates or imports.
pub(crate) const CODES_MAX: u32 = 1_000_000;
const BYTES_MAX: u64 = 256 << 20;
const FAULTS_LISTED_MAX: usize = 20;

#[rustfmt::skip]
const HEADINGS: &[&str] = &[
    "access_code", "presale code", "code", "access codes", "presale codes", "codes", "선예매 코드", "인증 코드", "인증 번호", "코드",
];

/// A file with codes, and what its content may not tell.
#[derive(Clone, Debug, Args)]
pub(crate) struct CodeList {
    /// CSV or xlsx file with a column named code, or a list with one code on each line
    #[arg(value_hint = ValueHint::FilePath)]
    file: PathBuf,
    /// Heading of the column with the codes
    #[arg(long, value_name = "HEADING")]
    column: Option<String>,
    /// Reads every row as a code, also the first
    #[arg(long, conflicts_with = "column")]
    no_header: bool,
    /// Encoding of a text file without a byte order mark [default: detected]
    #[arg(long, value_enum, ignore_case = true)]
    encoding: Option<EncodingName>,
    /// Sheet of an xlsx file [default: the one that has the column]
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
}

/// The codes of a file, each once.
#[derive(Debug, Default)]
pub(crate) struct ListedCodes {
    pub(crate) codes: Vec<String>,
    /// Rows that repeat an earlier code.
    pub(crate) repeated: usize,
    /// Rows with other cells, but no code.
    pub(crate) empty: usize,
    keys: HashSet<String>,
    faults: Vec<RowFault>,
    fault_count: usize,
}

impl CodeList {
    /// # Errors
    /// The file cannot be read, or has a wrong row. The first wrong rows are listed.
    pub(crate) fn read(&self) -> Result<ListedCodes, Failure> {
        let mut bytes = Vec::new();
        let read = File::open(&self.file).and_then(|file| file.take(BYTES_MAX + 1).read_to_end(&mut bytes));
        let listed = read.map_err(TableError::from).and_then(|_| self.parse(&bytes));
        listed.map_err(|error| {
            let remedy = match error {
                TableError::Encoding { .. } => ", or name its encoding with --encoding",
                TableError::SeveralSheets(_) => ", or choose one with --sheet",
                _ => "",
            };
            Failure::usage(format!("{}: {error}{remedy}", self.file.display()))
        })
    }

    fn parse(&self, bytes: &[u8]) -> Result<ListedCodes, TableError> {
        let options = TableOptions {
            encoding: self.encoding.map(Into::into),
            sheet: self.sheet.as_deref(),
            bytes_max: BYTES_MAX,
        };
        let given = self.column.as_deref();
        let columns =
            [Column { names: if given.is_some() { given.as_slice() } else { HEADINGS }, is_required: true }];
        let mut listed = ListedCodes::default();
        if self.no_header {
            read_list(Cursor::new(bytes), options, |row| listed.add(row))?;
        } else if let Err(error) = read_table(Cursor::new(bytes), options, &columns, |row| listed.add(row)) {
            let (TableError::NoHeader(cause), None) = (&error, given) else { return Err(error) };
            read_list(Cursor::new(bytes), options, |row| listed.add(row))?;
            if !starts_with_code(&listed.codes) {
                let remedy = "--column names another, and --no-header reads every row as a code";
                return Err(TableError::NoHeader(format!("{cause}; {remedy}")));
            }
        }
        if listed.fault_count > 0 {
            return Err(TableError::Rows { first: listed.faults, count: listed.fault_count });
        }
        if listed.codes.is_empty() {
            Err(TableError::NoHeader("the file has no codes".to_owned()))
        } else {
            Ok(listed)
        }
    }
}

impl ListedCodes {
    fn add(&mut self, TableRow { line, cells }: TableRow<1>) -> Result<(), TableError> {
        let code = cells
            .and_then(|[cell]| cell.text().and_then(read_code).map_err(|cause| format!("the code {cause}")));
        match code {
            Ok(None) => self.empty += 1,
            Ok(Some(code)) if self.keys.insert(code_key(&code)) => self.codes.push(code),
            Ok(Some(_)) => self.repeated += 1,
            Err(cause) => {
                self.fault_count += 1;
                if self.faults.len() < FAULTS_LISTED_MAX {
                    self.faults.push(RowFault { line, cause });
                }
            }
        }
        if self.codes.len() > CODES_MAX as usize {
            return Err(TableError::TooLarge(format!("the file has more than {CODES_MAX} codes; split it")));
        }
        Ok(())
    }
}

fn read_code(text: &str) -> Result<Option<String>, String> {
    if text.is_empty() {
        return Ok(None);
    }
    if is_rounded_number(text) {
        return Err(format!("{text:?} was rounded by a spreadsheet; format the column as text"));
    }
    // An export puts an apostrophe before a code that looks like a formula.
    let code = text.strip_prefix('\'').filter(|rest| rest.starts_with(['=', '+', '-', '@'])).unwrap_or(text);
    check_code(code).map(|()| Some(code.to_owned()))
}

/// Whether the first row is like the second. An unknown heading or a title must not become a code that anyone can guess.
fn starts_with_code(codes: &[String]) -> bool {
    let [first, rest @ ..] = codes else { return false };
    let shape = |code: &str| (code.chars().count(), code.matches(' ').count());
    let has_digit = first.contains(|character: char| character.is_ascii_digit());
    match rest.first() {
        Some(second) => shape(first) == shape(second) && (has_digit || first.contains('-')),
        None => has_digit && !first.contains(' '),
    }
}

/// # Errors
/// The cause, as the rest of a sentence that starts with "the code".
pub(crate) fn check_code(code: &str) -> Result<(), String> {
    if code.contains(char::is_control) {
        return Err(format!("{code:?} has a control character"));
    }
    if code.chars().count() > 64 || code_key(code).chars().count() < 3 {
        return Err(format!("{code:?} must have 3 to 64 characters"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str, column: Option<&str>, no_header: bool) -> Result<Vec<String>, String> {
        let list = CodeList {
            file: PathBuf::new(),
            column: column.map(str::to_owned),
            no_header,
            encoding: None,
            sheet: None,
        };
        list.parse(text.as_bytes()).map(|listed| listed.codes).map_err(|error| error.to_string())
    }

    #[test]
    fn tables_and_plain_lists_give_the_same_codes() {
        for text in [
            "AB-12\n00734\n",
            "\u{feff} AB-12 \r\n\r\n00734\r\nab12",
            "Fan club\nname;Presale code\nann;AB-12\ncy;\nbob;=\"00734\"\n",
        ] {
            assert_eq!(parse(text, None, false), Ok(vec!["AB-12".into(), "00734".into()]), "{text}");
        }
        assert_eq!(parse("code\n\"'=1+1\"\n", None, false), Ok(vec!["=1+1".into()]));
    }

    #[test]
    fn an_unknown_heading_does_not_become_a_code() {
        let text = "VOUCHER\nAB12345\n";
        assert!(parse(text, None, false).unwrap_err().contains("--no-header"));
        assert_eq!(parse(text, Some("voucher"), false).unwrap(), ["AB12345"]);
        assert_eq!(parse(text, None, true).unwrap(), ["VOUCHER", "AB12345"]);
    }

    #[test]
    fn wrong_rows_refuse_the_file_by_line() {
        let cause = parse("code\nAB12\nx\n1.23457E+11\n", None, false).unwrap_err();
        assert!(
            cause.starts_with("line 3: the code \"x\" must have 3 to 64") && cause.contains("line 4:"),
            "{cause}"
        );
        assert!(parse("AB12,ann\n", None, true).unwrap_err().starts_with("line 1: 2 values"));
        assert_eq!(parse("code\n", None, false).unwrap_err(), "the file has no codes");
    }
}
