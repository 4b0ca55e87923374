//! Compares a member list with the stored members, to name what its import would take from them.

use std::collections::{HashMap, HashSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use earlybird_proto::v1::{Contact, ListMembersRequest, Member, SearchContactsRequest};
use earlybird_tables::Notes;
use earlybird_text::contacts::{email_key, parse_email};

use super::pages::visit_all;
use crate::connect::Node;
use crate::failure::Failure;

/// The ids and addresses of a list. Hashes keep a long list small.
#[derive(Default)]
pub(super) struct ListedIds {
    /// The address of each id, if its row has one.
    members: HashMap<u64, Option<u64>>,
    without_zeros: HashSet<u64>,
    addresses: HashSet<u64>,
}

impl ListedIds {
    pub(super) fn add(&mut self, member: &Member) {
        let email = member.contact.as_ref().and_then(|contact| parse_email(&contact.email).ok());
        let address = email.filter(|email| !email.is_empty()).map(|email| hash(&email_key(&email)));
        self.members.insert(hash(&member.member_id), address);
        self.without_zeros.insert(hash(member.member_id.trim_start_matches('0')));
        self.addresses.extend(address);
    }

    /// One line for each kind of loss. `has_columns` is whether the list has grades, and whether it has birth dates.
    pub(super) async fn find_losses(
        &self,
        on: &Node,
        has_columns: [bool; 2],
    ) -> Result<Vec<String>, Failure> {
        let (mut notes, mut unlisted) = (Notes::default(), HashSet::new());
        visit_all(on, ListMembersRequest::default(), |Member { member_id: id, grade, birth_date, .. }| {
            if self.members.contains_key(&hash(&id)) {
                if !has_columns[0] && !grade.is_empty() {
                    notes.add("members who lose their grade", || id.clone());
                }
                if !has_columns[1] && !birth_date.is_empty() {
                    notes.add("members who lose their birth date", || id);
                }
            } else if self.without_zeros.contains(&hash(id.trim_start_matches('0'))) {
                notes.add("members who get a second, empty account, because the list's id differs in leading zeros", || id);
            } else {
                unlisted.insert(hash(&id));
            }
        })
        .await?;
        if !self.addresses.is_empty() {
            let compare = |contact| self.compare_address(&contact, &unlisted, &mut notes);
            visit_all(on, SearchContactsRequest::default(), compare).await?;
        }
        Ok(notes.into_lines())
    }

    fn compare_address(&self, stored: &Contact, unlisted: &HashSet<u64>, notes: &mut Notes) {
        if stored.email.is_empty() || !stored.organiser.is_empty() || !stored.order_contact.is_empty() {
            return;
        }
        let (id, address) = (hash(&stored.buyer_id), hash(&email_key(&stored.email)));
        let case = || format!("{} <{}>", stored.buyer_id, stored.email);
        if self.members.get(&id).copied().flatten().is_some_and(|listed| listed != address) {
            notes.add("members whose address is replaced, even if they have changed it in the shop", case);
        } else if unlisted.contains(&id) && self.addresses.contains(&address) {
            notes.add("members whose address will sign in as another member", case);
        }
    }
}

fn hash(text: &str) -> u64 {
    let mut hasher = DefaultHasher::new();
    text.hash(&mut hasher);
    hasher.finish()
}
