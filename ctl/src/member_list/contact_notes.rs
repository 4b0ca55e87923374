//! Collects what a user must know about the contacts of a member list.

use std::collections::BTreeMap;

use earlybird_proto::v1::Member;
use earlybird_text::contacts::{parse_email, parse_language, parse_name, parse_phone};

/// The most notes on cells that cannot be read.
const CELL_NOTES_MAX: usize = 20;

#[derive(Default)]
pub(super) struct ContactNotes {
    /// The number of unreadable or invalid cells of each field.
    pub(super) left_out: BTreeMap<&'static str, u64>,
    cells: Vec<String>,
    has_address_as_id: bool,
}

impl ContactNotes {
    pub(super) fn add_unreadable(&mut self, line: u64, field: &'static str, cause: &str) {
        *self.left_out.entry(field).or_default() += 1;
        if self.cells.len() < CELL_NOTES_MAX {
            self.cells.push(format!("line {line}: {field} {cause}; the member is imported without it"));
        }
    }

    /// Counts the invalid fields, of which the node names only the first ones.
    pub(super) fn add_member(&mut self, member: &Member) {
        self.has_address_as_id |= member.member_id.contains('@');
        let Some(contact) = &member.contact else { return };
        for (field, parsed) in [
            ("name", &parse_name(&contact.name)),
            ("email", &parse_email(&contact.email)),
            ("phone", &parse_phone(&contact.phone)),
            ("language", &parse_language(&contact.language)),
        ] {
            if parsed.is_err() {
                *self.left_out.entry(field).or_default() += 1;
            }
        }
    }

    pub(super) fn into_lines(self, has_email_column: bool) -> Vec<String> {
        let advice = "the ids look like e-mail addresses, but these members cannot sign in with them; --column email=HEADING allows that";
        let advice = (self.has_address_as_id && !has_email_column).then(|| advice.to_owned());
        self.cells.into_iter().chain(advice).collect()
    }
}
