//! Access codes.

use earlybird_proto::v1::AccessCode;
use earlybird_tables::{escape_controls, quote_csv_text};
use serde::Serialize;
use serde_json::{Value, json};

use super::describe_scope;
use super::times::write_utc;
use crate::names::{id_of, short};
use crate::output::{JsonFields, MessageRow, Row, Shown};

pub(crate) type CodeRow = MessageRow<AccessCode>;

impl JsonFields for AccessCode {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        vec![
            ("code", json!(self.code)),
            ("grade", json!(self.grade)),
            ("state", json!(name_state(self))),
            ("buyers", json!(self.buyers)),
            ("buyers_max", json!(self.buyers_max)),
            ("performances", json!(self.performances)),
            ("create_time", json!(write_utc(self.create_time))),
            ("revoke_time", json!(write_utc(self.revoke_time))),
            ("tickets", json!(self.tickets)),
            ("tickets_max", json!(self.tickets_max)),
            ("frees_when_unused", json!(self.frees_when_unused)),
            ("show", json!(self.show)),
        ]
    }
}

fn name_state(code: &AccessCode) -> &'static str {
    match code.buyers {
        _ if code.revoke_time.is_some() => "REVOKED",
        _ if code.tickets_max > 0 && code.tickets >= code.tickets_max => "USED",
        0 if code.tickets == 0 => "UNUSED",
        buyers if buyers < code.buyers_max => "PARTLY_USED",
        _ => "USED",
    }
}

impl Row for CodeRow {
    const HEADER: &'static [&'static str] =
        &["code", "grade", "state", " buyers", " buyers max", "for", " tickets"];

    fn cells(&self) -> Vec<String> {
        let [buyers, buyers_max] = [self.buyers, self.buyers_max].map(|count| count.to_string());
        let tickets = match self.tickets_max {
            0 => String::new(),
            max => format!("{} of {max}", self.tickets),
        };
        vec![
            self.code.clone(),
            self.grade.clone(),
            name_state(self).to_owned(),
            buyers,
            buyers_max,
            describe_scope(&self.show, &self.performances),
            tickets,
        ]
    }
}

/// CSV for a spreadsheet. Excel needs the byte order mark to read UTF-8.
pub(crate) fn write_codes_csv(codes: Vec<AccessCode>) -> String {
    let mut csv =
        String::from("\u{feff}code,grade,state,buyers,buyers_max,performances,create_time,revoke_time\n");
    for row in codes {
        let state = name_state(&row);
        let performances: Vec<String> = row.performances.iter().map(|name| short(name)).collect();
        let [code, grade, performances] =
            [row.code, row.grade, performances.join(" ")].map(|text| quote_csv_text(&escape_controls(&text)));
        let AccessCode { buyers, buyers_max, .. } = row;
        let [create_time, revoke_time] = [row.create_time, row.revoke_time].map(write_utc);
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
