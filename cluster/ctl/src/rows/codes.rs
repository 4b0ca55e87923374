//! Access codes.

use earlybird_proto::v1::AccessCode;
use earlybird_tables::{escape_controls, quote_csv_text};
use serde::Serialize;

use super::times::write_utc;
use crate::names::{id_of, short};
use crate::output::{Row, Shown};

#[derive(Debug, Serialize)]
pub(crate) struct CodeRow {
    code: String,
    grade: String,
    /// `UNUSED`, `PARTLY_USED`, `USED` or `REVOKED`.
    state: &'static str,
    buyers: u32,
    buyers_max: u32,
    /// Empty for all.
    performances: Vec<String>,
    create_time: String,
    revoke_time: String,
    tickets: u32,
    /// 0 for no limit.
    tickets_max: u32,
    frees_when_unused: bool,
}

impl From<AccessCode> for CodeRow {
    fn from(code: AccessCode) -> Self {
        let state = match code.buyers {
            _ if code.revoke_time.is_some() => "REVOKED",
            _ if code.tickets_max > 0 && code.tickets >= code.tickets_max => "USED",
            0 if code.tickets == 0 => "UNUSED",
            buyers if buyers < code.buyers_max => "PARTLY_USED",
            _ => "USED",
        };
        Self {
            code: code.code,
            grade: code.grade,
            state,
            buyers: code.buyers,
            buyers_max: code.buyers_max,
            performances: code.performances,
            create_time: write_utc(code.create_time),
            revoke_time: write_utc(code.revoke_time),
            tickets: code.tickets,
            tickets_max: code.tickets_max,
            frees_when_unused: code.frees_when_unused,
        }
    }
}

impl Row for CodeRow {
    const HEADER: &'static [&'static str] =
        &["code", "grade", "state", " buyers", " buyers max", "for", " tickets"];

    fn cells(&self) -> Vec<String> {
        let performances = match self.performances.as_slice() {
            [] => "all".to_owned(),
            [one] => short(one),
            several => format!("{} performances", several.len()),
        };
        let [buyers, buyers_max] = [self.buyers, self.buyers_max].map(|count| count.to_string());
        let tickets = match self.tickets_max {
            0 => String::new(),
            max => format!("{} of {max}", self.tickets),
        };
        vec![
            self.code.clone(),
            self.grade.clone(),
            self.state.to_owned(),
            buyers,
            buyers_max,
            performances,
            tickets,
        ]
    }
}

/// CSV for a spreadsheet. Excel needs the byte order mark to read UTF-8.
pub(crate) fn write_codes_csv(codes: Vec<AccessCode>) -> String {
    let mut csv =
        String::from("\u{feff}code,grade,state,buyers,buyers_max,performances,create_time,revoke_time\n");
    for row in codes.into_iter().map(CodeRow::from) {
        let performances: Vec<String> = row.performances.iter().map(|name| short(name)).collect();
        let [code, grade, performances] =
            [row.code, row.grade, performances.join(" ")].map(|text| quote_csv_text(&escape_controls(&text)));
        let CodeRow { state, buyers, buyers_max, create_time, revoke_time, .. } = row;
        csv += &format!(
            "{code},{grade},{state},{buyers},{buyers_max},{performances},{create_time},{revoke_time}\n"
        );
    }
    csv
}

/// The outcome of `codes import`.
#[derive(Debug, Serialize)]
pub(crate) struct CodeImport {
    pub(crate) set: String,
    /// The different codes of the file that are not revoked, also those that the set had before.
    pub(crate) codes: usize,
    pub(crate) repeated_rows: usize,
    pub(crate) empty_rows: usize,
    /// The codes that the file marks as revoked. None of them is added.
    pub(crate) revoked_codes: usize,
    /// Those of them that were still valid in the set, and are now revoked.
    pub(crate) newly_revoked: usize,
    /// Notes on the parts of the file that were left out, or are unusual.
    /// The command prints them before the prompt.
    pub(crate) notes: Vec<String>,
}

impl Shown for CodeImport {
    fn text(&self) -> String {
        let valid = if self.revoked_codes > 0 { " valid" } else { "" };
        let mut text = format!("{} has all {}{valid} codes of the file", id_of(&self.set), self.codes);
        for (count, what) in [(self.repeated_rows, "repeat a code"), (self.empty_rows, "have no code")] {
            if count > 0 {
                text += &format!("; rows that {what}: {count}");
            }
        }
        if self.revoked_codes > 0 {
            text += &format!(
                "; revoked codes: {}, of which {} were still valid in this set and are now revoked; other sets were not checked",
                self.revoked_codes, self.newly_revoked
            );
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exported_text_is_no_formula() {
        let code = AccessCode {
            code: "=1+\"1\"".into(),
            grade: "fan".into(),
            buyers: 2,
            buyers_max: 5,
            ..Default::default()
        };
        assert_eq!(
            write_codes_csv(vec![code]).lines().nth(1),
            Some(r#""'=1+""1""","fan",PARTLY_USED,2,5,"",,"#)
        );
    }
}
