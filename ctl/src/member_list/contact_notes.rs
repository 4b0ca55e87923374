//! Collects what a user must know about the contacts of a member list.

use std::collections::{BTreeMap, HashMap};
use std::hash::BuildHasher as _;

use earlybird_proto::v1::Member;
use earlybird_tables::Notes;
use earlybird_text::contacts::{email_key, parse_email, parse_language, parse_name, parse_phone};

/// The most notes on cells that cannot be read.
const CELL_NOTES_MAX: usize = 20;

#[derive(Default)]
pub(super) struct ContactNotes {
    /// The number of unreadable or invalid cells of each field.
    pub(super) left_out: BTreeMap<&'static str, u64>,
    cells: Vec<String>,
    /// The member and the line of each address. Hashes keep a long list small.
    addresses: HashMap<u64, (u64, u64)>,
    shared: Notes,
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
    pub(super) fn add_member(&mut self, line: u64, member: &Member) {
        self.has_address_as_id |= member.member_id.contains('@');
        let Some(contact) = &member.contact else { return };
        let email = parse_email(&contact.email);
        for (field, parsed) in [
            ("name", &parse_name(&contact.name)),
            ("email", &email),
            ("phone", &parse_phone(&contact.phone)),
            ("language", &parse_language(&contact.language)),
        ] {
            if parsed.is_err() {
                *self.left_out.entry(field).or_default() += 1;
            }
        }
        let Some(email) = email.ok().filter(|email| !email.is_empty()) else { return };
        let [address, id] =
            [&email_key(&email), &member.member_id].map(|text| self.addresses.hasher().hash_one(text));
        if let Some((_, earlier)) =
            self.addresses.insert(address, (id, line)).filter(|(other, _)| *other != id)
        {
            self.shared.add("members who cannot sign in, because a later row has their address", || {
                format!("line {earlier} (see line {line})")
            });
        }
    }

    pub(super) fn into_lines(self, has_email_column: bool) -> Vec<String> {
        let advice = "the ids look like e-mail addresses, but these members cannot sign in with them; --column email=HEADING allows that";
        let advice = (self.has_address_as_id && !has_email_column).then(|| advice.to_owned());
        self.cells.into_iter().chain(self.shared.into_lines()).chain(advice).collect()
    }
}
