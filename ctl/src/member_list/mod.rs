//! Reads a list of members from a CSV or xlsx file.

mod birth_date;
mod contact;
mod contact_notes;
mod full_name;
mod ids;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::path::PathBuf;

use clap::{Args, ValueHint};
use earlybird_proto::v1::Member;
use earlybird_tables::{
    Cell, Column, ListKind, ListOptions, RowFault, SKIPPED_KEYS_MAX, TableError, TableRow, read_table,
};
use jiff::civil::Date;

use self::birth_date::{DateError, DateFormat, is_blank_date, lacks_year, parse_birth_date};
use self::contact::{
    CONTACT_COLUMNS, EMAIL_COLUMN, read_address_as_id, read_contact, remove_export_marks,
    remove_formula_guard, remove_zero_fraction,
};
use self::contact_notes::ContactNotes;
pub(crate) use self::ids::ListedIds;
use crate::failure::Failure;
use crate::list_flags::{ListFlags, describe_list_error, list_notes};

const MEMBER_LIST: ListKind<13> = ListKind {
    columns: [
        Column { field: "member_id", names: ID_HEADINGS, is_required: true },
        Column { field: "grade", names: GRADE_HEADINGS, is_required: false },
        Column { field: "birth_date", names: BIRTH_DATE_HEADINGS, is_required: false },
        CONTACT_COLUMNS[0],
        CONTACT_COLUMNS[1],
        CONTACT_COLUMNS[2],
        CONTACT_COLUMNS[3],
        CONTACT_COLUMNS[4],
        CONTACT_COLUMNS[5],
        CONTACT_COLUMNS[6],
        CONTACT_COLUMNS[7],
        CONTACT_COLUMNS[8],
        CONTACT_COLUMNS[9],
    ],
    key: 0,
    bytes_max: 1 << 30,
};

#[rustfmt::skip]
const ID_HEADINGS: &[&str] = &[
    "member_id", "buyer_id", "customer_id", "user_id", "회원 ID", "회원 아이디", "고객 ID", "아이디", "id",
    "member number", "member no", "membership id", "membership number", "membership no", "customer number",
    "customer no", "회원 번호", "고객 번호", "member", "회원", "mitgliedsnummer", "mitglieds nr", "mitglied nr", "mitglieds id",
    "kundennummer", "kunden nr", "numéro d'adhérent", "numéro de membre", "numéro client", "número de socio", "lidnummer", "会員番号",
    "会員ID", "n° client", "klantnummer",
];
#[rustfmt::skip]
const GRADE_HEADINGS: &[&str] = &[
    "grade", "member grade", "membership grade", "tier", "member tier", "membership tier", "membership level",
    "member level", "level", "membership", "회원 등급", "고객 등급", "멤버십 등급", "등급", "stufe", "mitgliedsstufe",
    "niveau", "nivel", "会員ランク",
];
#[rustfmt::skip]
const BIRTH_DATE_HEADINGS: &[&str] = &[
    "birth_date", "date of birth", "birthday", "dob", "born", "birth", "생년월일", "생일", "출생일", "geburtsdatum", "geburtstag",
    "date de naissance", "fecha de nacimiento", "data di nascita", "geboortedatum", "生年月日",
];

/// A member list, and what its content may not tell.
#[derive(Clone, Debug, Args)]
pub(crate) struct MemberList {
    /// CSV or xlsx file with a header row: member_id, and optionally grade, birth_date, name (or first_name and last_name), email, phone and language
    #[arg(value_hint = ValueHint::FilePath)]
    file: PathBuf,
    /// How to read dates such as 03/04/1990 [default: an ambiguous date stops the import before it starts]
    #[arg(long, value_enum, value_name = "FORMAT", ignore_case = true)]
    date_format: Option<DateFormat>,
    #[command(flatten)]
    flags: ListFlags,
    /// Heading of the column with the member id; for a list without ids, that of the e-mail address
    #[arg(long, value_name = "HEADING")]
    id_column: Option<String>,
    /// Heading of the column with the grade
    #[arg(long, value_name = "HEADING")]
    grade_column: Option<String>,
    /// Heading of the column with the birth date
    #[arg(long, value_name = "HEADING")]
    birth_date_column: Option<String>,
    /// Lets each address sign in as its member, even if that member has verified another one in the shop, or the
    /// address signs in as another member
    #[arg(long)]
    override_sign_ins: bool,
    /// Stored members whose rows look like totals or notes.
    #[arg(skip)]
    pub(crate) known_ids: BTreeSet<String>,
    /// From the report of an earlier reading.
    #[arg(skip)]
    pub(crate) has_both_name_parts: bool,
}

/// The parts of a member list that are missing or not read.
pub(crate) struct MemberListReport {
    pub(crate) notes: Vec<String>,
    /// The id of each row that was taken for a total or a note.
    pub(crate) skipped_ids: Vec<String>,
    /// The number of cells of each contact field that are left out.
    pub(crate) left_out: BTreeMap<&'static str, u64>,
    pub(crate) has_both_name_parts: bool,
}

/// A member with its line, or a wrong row.
pub(crate) type ListedMember = Result<(u64, Member), RowFault>;

/// Why reading ends early.
#[derive(derive_more::From)]
enum Interruption {
    #[from]
    Table(TableError),
    Visitor(Failure),
}

impl MemberList {
    /// Calls `visit` for each row.
    pub(crate) fn read(
        &self,
        mut visit: impl FnMut(ListedMember) -> Result<(), Failure>,
    ) -> Result<MemberListReport, Failure> {
        let refuse = |cause: String| Failure::usage(format!("{}: {cause}", self.file.display()));
        if self.file.exists() && !self.file.is_file() {
            return Err(refuse(
                "not a regular file; the list is read twice, so a pipe cannot be used".to_owned(),
            ));
        }
        let file = File::open(&self.file).map_err(|error| refuse(error.to_string()))?;
        let today = jiff::Timestamp::now().to_zoned_datetime(jiff::tz::TimeZone::UTC).date();
        let (mut notes, mut contacts) = (Vec::new(), ContactNotes::default());
        let mut visit_row = |TableRow { line, cells, is_mentioned }: TableRow<13>| {
            let read = |[id, grade, birth, contact @ ..]: [Cell; 13]| {
                let is_address = id != Cell::Empty && id == contact[EMAIL_COLUMN];
                let has_no_year = birth.text().is_ok_and(lacks_year);
                let mut member = self.read_member(
                    &[id, grade, if has_no_year { Cell::Empty } else { birth }],
                    is_address,
                    today,
                )?;
                // An empty cell removes its value, but a missing one does not.
                let [_, has_grade_cell, has_birth_cell, ..] = is_mentioned;
                member.clears_grade = has_grade_cell;
                member.clears_birth_date = has_birth_cell && !has_no_year;
                if has_no_year {
                    contacts.add_unreadable(line, "birth_date", "has no year");
                }
                member.contact = read_contact(&contact, self.has_both_name_parts, |field, cause| {
                    contacts.add_unreadable(line, field, &cause)
                });
                if let Some(contact) = &mut member.contact {
                    contact.overrides_sign_in = self.override_sign_ins;
                }
                contacts.add_member(&member);
                Ok(member)
            };
            let member = match cells.map_err(RowError::Wrong).and_then(read) {
                Ok(member) => Ok((line, member)),
                Err(RowError::Wrong(cause)) => Err(RowFault { line, cause }),
                Err(RowError::Ambiguous(cause)) => {
                    return Err(TableError::Rows { first: vec![RowFault { line, cause }], count: 1 }.into());
                }
            };
            visit(member).map_err(Interruption::Visitor)
        };
        let outcome = read_table(&file, &MEMBER_LIST, &self.to_options(), &mut visit_row);
        let mut report = outcome.map_err(|interruption| match interruption {
            Interruption::Table(error @ TableError::NoHeader { field: "member_id", .. }) => {
                refuse(format!("{error}. A list without ids can use its addresses, as in --id-column Email"))
            }
            Interruption::Table(error) => refuse(describe_list_error(&error)),
            Interruption::Visitor(failure) => failure,
        })?;
        let skipped_ids = std::mem::take(&mut report.skipped_keys);
        if skipped_ids.len() == SKIPPED_KEYS_MAX {
            return Err(refuse(format!(
                "{SKIPPED_KEYS_MAX} or more rows look like totals or notes; delete them, or read them with --all-rows"
            )));
        }
        let [_, has_grades, has_birth_dates, ..] = report.has_columns;
        for (has_column, what, flag) in
            [(has_grades, "grade", "--grade-column"), (has_birth_dates, "birth date", "--birth-date-column")]
        {
            if !has_column {
                notes.push(format!(
                    "no column has the {what}, so stored members keep theirs; {flag} names one"
                ));
            }
        }
        let has_column = |field| {
            MEMBER_LIST
                .columns
                .iter()
                .zip(report.has_columns)
                .any(|(column, has)| has && column.field == field)
        };
        let (has_both_name_parts, left_out) =
            (has_column("first_name") && has_column("last_name"), contacts.left_out.clone());
        let of_contacts = contacts.into_lines(has_column("email"));
        notes.extend(list_notes(report).into_iter().chain(of_contacts));
        Ok(MemberListReport { notes, skipped_ids, left_out, has_both_name_parts })
    }

    fn to_options(&self) -> ListOptions {
        let mut options = ListOptions {
            known_keys: self.known_ids.clone(),
            key_fields: &["email", "phone", "name"],
            ..self.flags.to_options()
        };
        let given = [&self.id_column, &self.grade_column, &self.birth_date_column];
        for (column, heading) in MEMBER_LIST.columns.iter().zip(given) {
            options.columns.extend(heading.iter().map(|heading| format!("{}={heading}", column.field)));
        }
        // A user who names the phone's column, or none, gets no other.
        for spare in ["phone_2=", "phone_3=", "phone_4="] {
            let is_named = |field| {
                options.columns.iter().any(|choice| choice.to_lowercase().replace(' ', "").starts_with(field))
            };
            if is_named("phone=") && !is_named(spare) {
                options.columns.push(spare.to_owned());
            }
        }
        options
    }

    fn read_member(
        &self,
        [id, grade, birth]: &[Cell; 3],
        is_id_address: bool,
        today: Date,
    ) -> Result<Member, RowError> {
        let wrong = |field: &'static str| move |cause: String| RowError::Wrong(format!("{field} {cause}"));
        let id = id.text().map_err(wrong("member_id"))?;
        let member_id = if is_id_address {
            read_address_as_id(id).map_err(wrong("member_id"))?
        } else {
            remove_zero_fraction(remove_formula_guard(id))
        }
        .to_owned();
        if is_rounded_number(&member_id) {
            return Err(wrong("member_id")(format!(
                "{member_id:?} was rounded by a spreadsheet; format the column as text"
            )));
        }
        let grade = remove_export_marks(grade.text().map_err(wrong("grade"))?).to_owned();
        let birth_date = match birth {
            Cell::Date(date) => date.to_string(),
            cell => match remove_export_marks(cell.text().map_err(wrong("birth_date"))?) {
                text if is_blank_date(text) => String::new(),
                text => match parse_birth_date(text, self.date_format, today) {
                    Ok(date) => date.to_string(),
                    Err(DateError::Invalid(cause)) => return Err(wrong("birth_date")(cause)),
                    Err(DateError::Ambiguous(cause)) => {
                        return Err(RowError::Ambiguous(format!("birth_date {cause}")));
                    }
                },
            },
        };
        Ok(Member { member_id, grade, birth_date, ..Member::default() })
    }
}

enum RowError {
    /// The row is left out.
    Wrong(String),
    /// The whole file is refused, because one flag settles all its rows.
    Ambiguous(String),
}

/// Whether a text looks like `1.23457E+11` or `1.23457e11`, as programs write a long number into a CSV file. `12E4` may be a code.
pub(crate) fn is_rounded_number(text: &str) -> bool {
    text.contains(['E', 'e'])
        && text.contains(['+', '.', ','])
        && text.replace(',', ".").parse::<f64>().is_ok()
}
