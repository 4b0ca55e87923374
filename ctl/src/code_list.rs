//! Reads access codes from a CSV, xlsx or text file.

use std::collections::HashSet;
use std::fs::File;
use std::io::{Cursor, Read as _};
use std::path::PathBuf;

use clap::{Args, ValueHint};
use earlybird_tables::{
    Cell, Column, ListKind, ListOptions, Notes, RowFault, TableError, TableRow, has_digit, parse_yes_or_no,
    read_list, read_table, value_pattern,
};
use earlybird_text::codes::code_key;
pub(crate) use earlybird_text::codes::folded_key;

use crate::failure::Failure;
use crate::list_flags::{ListFlags, describe_list_error, list_notes};
use crate::member_list::is_rounded_number;

/// Most codes that one command generates or imports.
pub(crate) const CODES_MAX: u32 = 1_000_000;
const BYTES_MAX: u64 = 256 << 20;
const FAULTS_LISTED_MAX: usize = 20;

#[rustfmt::skip]
const CODE_TABLE: ListKind<3> = ListKind { key: 0, bytes_max: BYTES_MAX, columns: [
    Column { field: "code", is_required: true, names: &[
        "access_code", "presale code", "code", "access codes", "presale codes", "codes", "선예매 코드", "인증 코드", "인증 번호", "코드",
        "promo code", "voucher code", "gutscheincode", "zugangscode", "vorverkaufscode", "code d'accès", "código de acceso", "código",
        "codice", "コード",
    ] },
    Column { field: "state", is_required: false, names: &["state", "status", "상태", "statut", "estado"] },
    Column { field: "revoke_time", is_required: false, names: &["revoke_time", "revoked", "revoked at", "revoked on"] },
] };
const PLAIN_LIST: ListKind<1> = ListKind { key: 0, bytes_max: BYTES_MAX, columns: [CODE_TABLE.columns[0]] };

/// States in lower case. Any other state makes its row wrong.
const VALID_STATES: &[&str] = &["", "unused", "active", "valid", "new", "aktiv", "gültig", "미사용"];
#[rustfmt::skip]
const REVOKED_STATES: &[&str] = &[
    "revoked", "cancelled", "canceled", "void", "blocked", "disabled", "gesperrt", "storniert", "widerrufen", "취소", "폐기",
    "expired", "inactive", "invalid", "deactivated", "abgelaufen", "inaktiv", "ungültig", "만료",
];
const USED_STATES: &[&str] = &[
    "used",
    "partly_used",
    "redeemed",
    "claimed",
    "benutzt",
    "eingelöst",
    "사용",
    "사용됨",
    "사용 완료",
    "사용완료",
];
/// Texts that stand for an empty cell, in lower case.
const PLACEHOLDERS: &[&str] = &["", "null", "none", "n/a", "n.a.", "tbd", "tba", "???", "없음"];
/// Parts of a heading that no list of headings has, such as `Codes2027`.
const HEADING_PARTS: &[&str] = &["code", "voucher", "coupon", "gutschein", "list", "column", "코드"];

/// A file with codes, and what its content may not tell.
#[derive(Clone, Debug, Args)]
pub(crate) struct CodeList {
    /// CSV or xlsx file with the field code, and optionally state and revoke_time; or a list with one code on each line
    #[arg(value_hint = ValueHint::FilePath)]
    file: PathBuf,
    #[command(flatten)]
    flags: ListFlags,
    /// Reads every row as a code, also the first
    #[arg(long, conflicts_with_all = ["columns", "header_line"])]
    no_header: bool,
}

/// The codes of a file, each once.
#[derive(Debug, Default)]
pub(crate) struct ListedCodes {
    /// Without the revoked and the used ones.
    pub(crate) codes: Vec<String>,
    /// The keys of the codes that any row marks as revoked.
    pub(crate) revoked_keys: HashSet<String>,
    /// Rows that repeat an earlier code.
    pub(crate) repeated: usize,
    /// Rows with other cells, but no code.
    pub(crate) empty: usize,
    /// Notes on the parts of the file that were left out, or are unusual.
    pub(crate) notes: Vec<String>,
    row_notes: Notes,
    keys: HashSet<String>,
    used_keys: HashSet<String>,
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
            Failure::usage(format!("{}: {}", self.file.display(), describe_list_error(&error)))
        })
    }

    fn parse(&self, bytes: &[u8]) -> Result<ListedCodes, TableError> {
        let mut options = self.flags.to_options();
        options.reads_all_rows |= self.no_header;
        for choice in &mut options.columns {
            // A heading alone is that of the codes.
            let field = choice.split_once('=').map(|(field, _)| field.trim().to_lowercase());
            if !CODE_TABLE.columns.iter().any(|column| Some(column.field) == field.as_deref()) {
                choice.insert_str(0, "code=");
            }
        }
        let mut listed = ListedCodes::default();
        let notes = if self.no_header {
            listed.add_plain_list(bytes, &options)?
        } else {
            listed.add_any_list(bytes, &options)?
        };
        if listed.fault_count > 0 {
            return Err(TableError::Rows { first: listed.faults, count: listed.fault_count });
        }
        if listed.codes.is_empty() {
            let causes = [vec!["the file has no codes".to_owned()], notes].concat();
            return Err(TableError::WrongOption(causes.join("; ")));
        }
        listed.notes = [notes, std::mem::take(&mut listed.row_notes).into_lines()].concat();
        listed.codes.retain(|code| {
            let key = folded_key(code);
            !listed.revoked_keys.contains(&key) && !listed.used_keys.contains(&key)
        });
        Ok(listed)
    }
}

impl ListedCodes {
    /// Reads a table, or else a list that plainly has no header. Returns the reader's notes.
    fn add_any_list(&mut self, bytes: &[u8], options: &ListOptions) -> Result<Vec<String>, TableError> {
        match read_table(Cursor::new(bytes), &CODE_TABLE, options, |row| self.add(row)) {
            Err(error @ TableError::NoHeader { .. })
                if options.columns.is_empty() && options.header_line.is_none() =>
            {
                let notes = self.add_plain_list(bytes, options)?;
                if starts_with_code(&self.codes) {
                    Ok(notes)
                } else {
                    Err(TableError::WrongOption(format!(
                        "{error}, and --no-header reads every row as a code"
                    )))
                }
            }
            read => read.map(list_notes),
        }
    }

    fn add_plain_list(&mut self, bytes: &[u8], options: &ListOptions) -> Result<Vec<String>, TableError> {
        let add = |TableRow { line, cells, .. }: TableRow<1>| {
            let cells = cells.map(|[code]| [code, Cell::Empty, Cell::Empty]);
            self.add(TableRow { line, cells, is_mentioned: [true, false, false] })
        };
        read_list(Cursor::new(bytes), &PLAIN_LIST, options, add).map(list_notes)
    }

    fn add(&mut self, TableRow { line, cells, .. }: TableRow<3>) -> Result<(), TableError> {
        if let Err(cause) = cells.and_then(|cells| self.add_code(line, &cells)) {
            self.fault_count += 1;
            if self.faults.len() < FAULTS_LISTED_MAX {
                self.faults.push(RowFault { line, cause });
            }
        }
        if self.codes.len() > CODES_MAX as usize {
            return Err(TableError::TooLarge(format!("the file has more than {CODES_MAX} codes; split it")));
        }
        Ok(())
    }

    fn add_code(&mut self, line: u64, [code, state, revoke_time]: &[Cell; 3]) -> Result<(), String> {
        let Some(code) = code.text().and_then(read_code).map_err(|cause| format!("the code {cause}"))? else {
            self.empty += 1;
            self.row_notes.add("lines without a code", || format!("line {line}"));
            return Ok(());
        };
        let (key, state) = (folded_key(&code), state.text().map_or_else(|cause| cause, str::to_lowercase));
        let has_revoke_time = !revoke_time.text().is_ok_and(|text| {
            PLACEHOLDERS.contains(&text.to_lowercase().as_str()) || parse_yes_or_no(text) == Some(false)
        });
        if has_revoke_time || REVOKED_STATES.contains(&state.as_str()) {
            self.row_notes.add("revoked codes, which are not added", || format!("line {line} {code:?}"));
            self.revoked_keys.insert(key.clone());
        } else if USED_STATES.contains(&state.as_str()) {
            // An import cannot carry over a code's buyers, so the code would be good for new ones.
            self.row_notes.add("used codes, which are not added", || format!("line {line} {code:?}"));
            self.used_keys.insert(key.clone());
        } else if !VALID_STATES.contains(&state.as_str()) {
            return Err(format!(
                "the state {state:?} is not unused, used or revoked; --column state= adds all codes as unused"
            ));
        }
        if self.keys.insert(key) {
            self.codes.push(code);
        } else {
            self.repeated += 1;
            self.row_notes.add("lines that repeat a code", || format!("line {line}"));
        }
        Ok(())
    }
}

fn read_code(text: &str) -> Result<Option<String>, String> {
    if PLACEHOLDERS.contains(&text.to_lowercase().as_str()) {
        return Ok(None);
    }
    if is_rounded_number(text) {
        return Err(format!("{text:?} was rounded by a spreadsheet; format the column as text"));
    }
    // An export puts an apostrophe before a code that looks like a formula.
    let code = text.strip_prefix('\'').filter(|rest| rest.starts_with(['=', '+', '-', '@'])).unwrap_or(text);
    check_code(code).map(|()| Some(code.to_owned()))
}

/// Whether the first row is like those below it. An unknown heading or a title must not become a code that anyone can guess.
fn starts_with_code(codes: &[String]) -> bool {
    let [first, rest @ ..] = codes else { return false };
    let has_heading_part = |code: &str| HEADING_PARTS.iter().any(|part| code.to_lowercase().contains(part));
    let Some(second) = rest.first() else {
        return has_digit(first) && !first.contains(' ') && !has_heading_part(first);
    };
    let shape = |code: &str| (code.chars().count(), code.matches(' ').count());
    let has_lower_case = |code: &str| code.contains(char::is_lowercase);
    let is_like_first = |code: &String| !has_digit(code) && value_pattern(code) == value_pattern(first);
    shape(first) == shape(second)
        && (has_digit(first) || (first.contains('-') && rest.iter().any(is_like_first)))
        && (!has_heading_part(first) || has_heading_part(second))
        && (!has_lower_case(first) || rest.iter().any(|code| has_lower_case(code)))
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

    #[derive(clap::Parser)]
    struct ListArguments {
        #[command(flatten)]
        list: CodeList,
    }

    fn read(text: &str, flags: &[&str]) -> Result<ListedCodes, String> {
        let ListArguments { list } = clap::Parser::parse_from([&["import", "file"], flags].concat());
        list.parse(text.as_bytes()).map_err(|error| error.to_string())
    }

    fn parse(text: &str, flags: &[&str]) -> Result<Vec<String>, String> {
        read(text, flags).map(|listed| listed.codes)
    }

    #[test]
    fn tables_and_plain_lists_give_the_same_codes() {
        for text in [
            "AB-12\n00734\n",
            "\u{feff} AB-12 \r\n\r\n00734\r\nab12",
            "Fan club\nname;Presale code\nann;AB-12\ncy;\nbob;=\"00734\"\n",
        ] {
            assert_eq!(parse(text, &[]), Ok(vec!["AB-12".into(), "00734".into()]), "{text}");
        }
        assert_eq!(parse("code\n\"'=1+1\"\n", &[]), Ok(vec!["=1+1".into()]));
    }

    #[test]
    fn an_unknown_heading_does_not_become_a_code() {
        let text = "VOUCHER\nAB12345\n";
        assert!(parse(text, &[]).unwrap_err().contains("--no-header"));
        assert_eq!(parse(text, &["--column", "voucher"]).unwrap(), ["AB12345"]);
        assert_eq!(parse(text, &["--no-header"]).unwrap(), ["VOUCHER", "AB12345"]);
    }

    #[test]
    fn titles_and_headings_do_not_become_codes() {
        for text in [
            "Presale codes,\nName,Code\nAnn Lee,AB12-CD34\n",
            "Presale codes\nCode\nAB12-CD34\n",
            "Codes;2027-01-05\nName;Code\nAnn Lee;AB12-CD34\nTotal;1\n",
            "Gutschein-Code\nAB12-CD34\n",
            "Spring tour 2027\n-----\nAB12-CD34\nTotal: 1\n",
            "code\nAB12-CD34\nChecked on Monday\nExported by Ann\n",
        ] {
            assert_eq!(parse(text, &[]), Ok(vec!["AB12-CD34".into()]), "{text}");
        }
        for (text, flag) in [
            ("Kortings-Bewijs\nK7QM-X3TD-9WHFA\n", "--no-header"),
            ("FANS-ONLY\nK7QM-X3TD\n", "--no-header"),
            ("Liste2027\nK7QM-X3TD\n", "--no-header"),
            ("Presale codes,\nName,Voucher\nAnn Lee,AB12-CD34\n", "--header-line"),
            ("Presale codes\nName;Voucher\nAnn Lee;AB12-CD34\n", "--header-line"),
            ("Presale codes\nVoucher\nAB12-CD34\nEF56-GH78\n", "--header-line"),
        ] {
            let refusal = parse(text, &[]).unwrap_err();
            assert!(refusal.contains(flag) && refusal.contains("line 1"), "{text}: {refusal}");
        }
        assert_eq!(
            parse("Presale codes,\nName,Voucher\nAnn,AB12\n", &["--column=code=Voucher"]).unwrap(),
            ["AB12"]
        );
        assert_eq!(parse("code\nAB12\nBig fan\n", &["--all-rows"]).unwrap(), ["AB12", "Big fan"]);
    }

    #[test]
    fn placeholders_and_dead_codes_do_not_become_codes() {
        let listed = read("code,status\nAB12,active\nN/A,\nCD34,Expired\nEF56,inactive\n", &[]).unwrap();
        assert_eq!((listed.codes, listed.empty), (vec!["AB12".to_owned()], 1));
    }

    #[test]
    fn revoked_codes_and_unread_columns_are_named() {
        let export = "code,grade,state,revoke_time\nAB12,fan,UNUSED,\nCD34,fan,REVOKED,\nEF56,fan,USED,\nGH78,fan,,\ngh-78,fan,,2027-01-05\n";
        let listed = read(export, &[]).unwrap();
        assert_eq!(listed.codes, ["AB12"]);
        assert_eq!(listed.revoked_keys, HashSet::from(["CD34", "GH78"].map(code_key)));
        assert_eq!(
            listed.notes,
            [
                r#"columns that are not read (1): "grade""#,
                r#"revoked codes, which are not added (2): line 3 "CD34", line 6 "gh-78""#,
                r#"used codes, which are not added (1): line 4 "EF56""#,
                "lines that repeat a code (1): line 6",
            ]
        );
    }

    #[test]
    fn wrong_rows_refuse_the_file_by_line() {
        let cause = parse("code\nAB12\nx\n1.23457E+11\n", &[]).unwrap_err();
        assert!(
            cause.starts_with("line 3: the code \"x\" must have 3 to 64") && cause.contains("line 4:"),
            "{cause}"
        );
        assert!(parse("code\nAB12\n7.30264e+11\n", &[]).unwrap_err().contains("was rounded"));
        assert!(parse("code,state\nAB12,stolen\n", &[]).unwrap_err().contains("--column state="));
        assert_eq!(parse("code,state\nAB12,stolen\n", &["--column=state="]).unwrap(), ["AB12"]);
        assert!(parse("AB12,ann\n", &["--no-header"]).unwrap_err().starts_with("line 1: 2 values"));
        assert_eq!(parse("code\n", &[]).unwrap_err(), "the file has no codes");
    }
}
