//! Compares the rows of a whole member list with each other, and with the ids of the stored members.
//!
//! The node refuses rows that contradict each other too, but it sees only one message of a long list at a time.

use std::collections::{HashMap, HashSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use earlybird_proto::v1::Member;
use earlybird_text::contacts::{email_key, parse_email};
use earlybird_text::names::{Matching, comparison_key};

const FIELDS: [&str; 3] = ["grade", "birth_date", "email"];

/// The ids of a list. Hashes keep a long list small.
#[derive(Default)]
pub(crate) struct ListedIds {
    members: HashMap<u64, StatedFields>,
    without_zeros: HashSet<u64>,
    /// The cause, for each member whose rows contradict each other.
    conflicts: HashMap<u64, String>,
}

struct StatedFields {
    first_line: u64,
    /// Each of [`FIELDS`] that a row has set or cleared.
    values: [Option<u32>; 3],
}

impl ListedIds {
    pub(crate) fn add(&mut self, line: u64, member: &Member) {
        let id = hash_id(&member.member_id);
        self.without_zeros.insert(hash_id(member.member_id.trim_start_matches('0')));
        let earlier = self.members.entry(id).or_insert(StatedFields { first_line: line, values: [None; 3] });
        for ((field, stored), value) in FIELDS.into_iter().zip(&mut earlier.values).zip(hash_fields(member)) {
            if value.is_some_and(|value| *stored.get_or_insert(value) != value) {
                self.conflicts.entry(id).or_insert_with(|| {
                    let (name, first) = (&member.member_id, earlier.first_line);
                    format!("{field} of {name:?} differs between the lines {first} and {line}; keep one row")
                });
            }
        }
    }

    /// Why no row of this member is imported; none if its rows agree.
    pub(crate) fn find_conflict(&self, member: &Member) -> Option<&str> {
        self.conflicts.get(&hash_id(&member.member_id)).map(String::as_str)
    }

    /// Whether the list lacks a stored id, but has one that differs from it only in leading zeros.
    pub(crate) fn has_only_other_zeros(&self, stored_id: &str) -> bool {
        !self.members.contains_key(&hash_id(stored_id))
            && self.without_zeros.contains(&hash_id(stored_id.trim_start_matches('0')))
    }
}

fn hash_fields(member: &Member) -> [Option<u32>; 3] {
    let email =
        member.contact.as_ref().and_then(|contact| parse_email(&contact.email).ok()).unwrap_or_default();
    [
        (comparison_key(&member.grade, Matching::Name), member.clears_grade),
        (member.birth_date.clone(), member.clears_birth_date),
        (email_key(&email), false),
    ]
    .map(|(value, clears)| (clears || !value.is_empty()).then(|| hash(&value) as u32))
}

/// An id that is an address names one member in any letter case.
fn hash_id(id: &str) -> u64 {
    if id.contains('@') { hash(&email_key(id)) } else { hash(id) }
}

fn hash(text: &str) -> u64 {
    let mut hasher = DefaultHasher::new();
    text.hash(&mut hasher);
    hasher.finish()
}
