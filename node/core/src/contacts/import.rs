//! Stores the contacts of imported members, and decides which of their addresses sign in as them.
//!
//! A list can correct what a list has stated. It takes no sign-in that a member has chosen, and none from
//! another member.

use std::collections::{BTreeMap, HashMap, HashSet};

use earlybird_persistence::{AddressRow, BuyerId, ContactRow, StoreError, UnixMillis};
use earlybird_text::buyers::is_drawn_id;
use earlybird_text::contacts::email_key;

use super::{BuyerContacts, Contacts, fill_gaps};

/// The house's contact of a member, as a list states it.
pub struct ListedContact {
    pub contact: ContactRow,
    /// Whether the address signs in as the member despite an [`AddressRefusal`].
    pub overrides_sign_in: bool,
}

/// Why a listed address does not sign in as its member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AddressRefusal {
    /// The member has verified another address in the shop, or an administrator has corrected it.
    MemberHasChosen,
    /// The address signs in as another member.
    Taken,
}

pub struct ContactImport {
    /// The number of contacts that have changed.
    pub written: u64,
    /// The former contacts of members whose address has changed.
    pub former: Vec<ContactRow>,
    pub refusals: HashMap<BuyerId, AddressRefusal>,
}

/// A buyer's contact before and after its address is replaced.
pub struct AddressChange {
    pub former: ContactRow,
    pub new: ContactRow,
}

pub struct ListedSignIn {
    /// As [`AddressRow::is_chosen`].
    pub is_chosen: bool,
    /// Whether the new address signs in as another member.
    pub is_new_address_taken: bool,
}

/// The writes that an import would make.
struct ImportPlan {
    changed: Vec<ContactRow>,
    /// The member that each address is to sign in as.
    addresses: BTreeMap<String, BuyerId>,
    replaced: Vec<AddressChange>,
    refusals: HashMap<BuyerId, AddressRefusal>,
}

/// A list's wish that an address signs in as a member.
struct AddressClaim {
    member: BuyerId,
    key: String,
    overrides: bool,
}

/// The stored sign-ins that claims touch.
struct SignIns {
    /// The address of each claiming member who has one.
    of_members: HashMap<BuyerId, AddressRow>,
    /// The member that each claimed address signs in as. An account that is no member becomes its claimant instead.
    holders: HashMap<String, BuyerId>,
}

impl Contacts {
    /// An empty field keeps its stored value. The rows of one member must not differ in their address.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated.
    pub async fn import(
        &self,
        listed: &[ListedContact],
        now: UnixMillis,
    ) -> Result<ContactImport, StoreError> {
        let _changing = self.lock_changes().await;
        let _turn = self.store.wait_for_import_turn().await?;
        let ImportPlan { changed, addresses, replaced, refusals } =
            self.plan_import(listed, &self.read_stored(listed).await?).await?;
        if !addresses.is_empty() {
            let addresses = Vec::from_iter(addresses);
            self.account_changes.follow_write(self.store.put_addresses(&addresses, now.0)).await?;
        }
        if !changed.is_empty() {
            self.store.put_contacts(&changed).await?;
        }
        let former = replaced.into_iter().map(|change| change.former).collect();
        Ok(ContactImport { written: changed.len() as u64, former, refusals })
    }

    /// The addresses that [`Self::import`] would replace.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn preview_import(&self, listed: &[ListedContact]) -> Result<Vec<AddressChange>, StoreError> {
        let stored = self.read_stored(listed).await?;
        if listed.iter().all(|row| find_replacement(&stored, &row.contact).is_none()) {
            return Ok(Vec::new());
        }
        Ok(self.plan_import(listed, &stored).await?.replaced)
    }

    /// The sign-in of a listed member, if it has one of the two addresses. A retry finds the new one.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn find_listed_sign_in(
        &self,
        change: &AddressChange,
    ) -> Result<Option<ListedSignIn>, StoreError> {
        let (member, key) = (&change.new.buyer, email_key(&change.new.email));
        let claim = AddressClaim { member: member.clone(), key: key.clone(), overrides: false };
        let sign_ins = self.read_sign_ins(&[claim]).await?;
        let own = sign_ins.of_members.get(member).filter(|_| !is_drawn_id(member.as_str()));
        let own = own.filter(|own| own.email_key == key || own.email_key == email_key(&change.former.email));
        Ok(own.map(|own| ListedSignIn {
            is_chosen: own.is_chosen,
            is_new_address_taken: sign_ins.holders.get(&key).is_some_and(|holder| holder != member),
        }))
    }

    /// Lets the address sign in as its member, as an import does. No later list takes it back.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated.
    pub async fn correct_sign_in(&self, member: &ContactRow, now: UnixMillis) -> Result<(), StoreError> {
        let key = email_key(&member.email);
        let addresses = [(key.clone(), member.buyer.clone())];
        self.account_changes.follow_write(self.store.put_addresses(&addresses, now.0)).await?;
        self.store.set_chosen(&key).await
    }

    async fn read_stored(&self, listed: &[ListedContact]) -> Result<BuyerContacts, StoreError> {
        self.of_buyers(&Vec::from_iter(listed.iter().map(|row| row.contact.buyer.clone()))).await
    }

    async fn plan_import(
        &self,
        listed: &[ListedContact],
        stored: &BuyerContacts,
    ) -> Result<ImportPlan, StoreError> {
        let claims = list_claims(listed);
        let sign_ins = self.read_sign_ins(&claims).await?;
        let refusals = refuse_claims(&claims, &sign_ins);

        let mut merged = BTreeMap::new();
        for mut contact in listed.iter().map(|row| row.contact.clone()) {
            // A member who cannot sign in, such as a child, still gets mail at a shared address.
            if refusals.contains_key(&contact.buyer) && sign_ins.of_members.contains_key(&contact.buyer) {
                contact.email.clear();
            }
            let earlier = merged.get(&contact.buyer).or(stored.get(&contact.buyer, ""));
            let contact = fill_gaps(contact, earlier);
            merged.insert(contact.buyer.clone(), contact);
        }
        let is_changed = |row: &ContactRow| match stored.get(&row.buyer, "") {
            Some(old) => *row != ContactRow { updated_at: row.updated_at, ..old.clone() },
            None => !row.is_blank(),
        };
        let changed: Vec<ContactRow> = merged.into_values().filter(is_changed).collect();

        let granted = claims.into_iter().filter(|claim| !refusals.contains_key(&claim.member));
        // An address that stays with its member needs no write, which would outdate all session tokens.
        let granted = granted.filter(|claim| {
            !sign_ins.of_members.get(&claim.member).is_some_and(|own| own.email_key == claim.key)
        });
        let addresses = BTreeMap::from_iter(granted.map(|claim| (claim.key, claim.member)));
        let replaced = changed.iter().filter_map(|new| find_replacement(stored, new)).collect();
        Ok(ImportPlan { changed, addresses, replaced, refusals })
    }

    async fn read_sign_ins(&self, claims: &[AddressClaim]) -> Result<SignIns, StoreError> {
        let (members, keys): (Vec<_>, Vec<_>) =
            claims.iter().map(|claim| (claim.member.clone(), claim.key.clone())).unzip();
        let mut own = self.store.address_rows(&members, None).await?;
        own.retain(|row| !row.is_identity());
        let mut claimed = self.store.rows_of_addresses(&keys).await?;
        // A list may name an account by the id that its sign-in has drawn, which makes that account a member.
        let accounts = claimed.iter().map(|row| row.buyer.clone()).filter(|id| is_drawn_id(id.as_str()));
        let listed_before = self.store.members_of(&Vec::from_iter(accounts)).await?;
        let known: HashSet<&BuyerId> =
            listed_before.iter().map(|member| &member.id).chain(&members).collect();
        claimed.retain(|row| !is_drawn_id(row.buyer.as_str()) || known.contains(&row.buyer));
        Ok(SignIns {
            of_members: own.into_iter().map(|row| (row.buyer.clone(), row)).collect(),
            holders: claimed.into_iter().map(|row| (row.email_key, row.buyer)).collect(),
        })
    }
}

impl AddressChange {
    /// None unless both contacts have an address, and the two differ.
    #[must_use]
    pub fn between(former: &ContactRow, new: &ContactRow) -> Option<Self> {
        let has_both = !former.email.is_empty() && !new.email.is_empty();
        (has_both && email_key(&former.email) != email_key(&new.email))
            .then(|| Self { former: former.clone(), new: new.clone() })
    }
}

fn find_replacement(stored: &BuyerContacts, new: &ContactRow) -> Option<AddressChange> {
    AddressChange::between(stored.get(&new.buyer, "")?, new)
}

/// One claim for each member with an address, in the order of the list.
fn list_claims(listed: &[ListedContact]) -> Vec<AddressClaim> {
    let mut seen = HashSet::new();
    let rows = listed.iter().filter(|row| !row.contact.email.is_empty() && seen.insert(&row.contact.buyer));
    rows.map(|ListedContact { contact, overrides_sign_in }| AddressClaim {
        member: contact.buyer.clone(),
        key: email_key(&contact.email),
        overrides: *overrides_sign_in,
    })
    .collect()
}

/// An address stays with its member, unless that member moves to another one. A free address goes to its first claim.
fn refuse_claims(claims: &[AddressClaim], sign_ins: &SignIns) -> HashMap<BuyerId, AddressRefusal> {
    let mut refusals = HashMap::new();
    let mut winners: BTreeMap<&str, &AddressClaim> = BTreeMap::new();
    let rank =
        |claim: &AddressClaim| (sign_ins.holders.get(&claim.key) == Some(&claim.member), claim.overrides);
    for claim in claims {
        let other_address = sign_ins.of_members.get(&claim.member).filter(|own| own.email_key != claim.key);
        let has_chosen = other_address.is_some_and(|own| own.is_chosen || is_drawn_id(own.buyer.as_str()));
        if has_chosen && !claim.overrides {
            refusals.insert(claim.member.clone(), AddressRefusal::MemberHasChosen);
            continue;
        }
        let loser = match winners.get(&*claim.key) {
            Some(earlier) if rank(earlier) >= rank(claim) => Some(claim),
            _ => winners.insert(&claim.key, claim),
        };
        refusals.extend(loser.map(|loser| (loser.member.clone(), AddressRefusal::Taken)));
    }
    // A member whose claim fails keeps the present address, which can make the claim to that address fail in turn.
    let moving: HashSet<&BuyerId> = winners.values().map(|claim| &claim.member).collect();
    let held = sign_ins.holders.iter().filter(|(_, holder)| !moving.contains(holder));
    let mut kept = Vec::from_iter(held.map(|(key, _)| key.as_str()));
    while let Some(key) = kept.pop() {
        if let Some(claim) = winners.remove(key).filter(|claim| !claim.overrides) {
            refusals.insert(claim.member.clone(), AddressRefusal::Taken);
            kept.extend(sign_ins.of_members.get(&claim.member).map(|own| own.email_key.as_str()));
        }
    }
    refusals
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each pair is a member and an address. Returns the members whose claim is refused.
    fn list_refused(stored: &[(&str, &str)], listed: &[(&str, &str)]) -> Vec<String> {
        let row = |&(member, key): &(&str, &str)| AddressRow {
            email_key: key.to_owned(),
            buyer: member.into(),
            former: None,
            generation: 0,
            is_separate: false,
            is_chosen: key.starts_with("chosen"),
        };
        let sign_ins = SignIns {
            of_members: stored.iter().map(row).map(|row| (row.buyer.clone(), row)).collect(),
            holders: stored.iter().map(row).map(|row| (row.email_key, row.buyer)).collect(),
        };
        let claim = |&(member, key): &(&str, &str)| AddressClaim {
            member: member.into(),
            key: key.to_owned(),
            overrides: false,
        };
        let refusals = refuse_claims(&Vec::from_iter(listed.iter().map(claim)), &sign_ins);
        let mut refused = Vec::from_iter(refusals.keys().map(ToString::to_string));
        refused.sort_unstable();
        refused
    }

    #[test]
    fn address_stays_with_its_member_wherever_the_list_has_that_member() {
        assert_eq!(list_refused(&[("mum", "a")], &[("son", "a")]), ["son"]);
        assert_eq!(list_refused(&[("mum", "a")], &[("son", "a"), ("mum", "a")]), ["son"]);
        assert_eq!(list_refused(&[], &[("mum", "a"), ("son", "a")]), ["son"]);
    }

    #[test]
    fn members_can_pass_on_and_swap_addresses() {
        assert_eq!(list_refused(&[("mum", "a")], &[("son", "a"), ("mum", "b")]), [""; 0]);
        assert_eq!(list_refused(&[("mum", "a"), ("son", "b")], &[("son", "a"), ("mum", "b")]), [""; 0]);
    }

    #[test]
    fn member_who_cannot_move_keeps_the_address_from_the_next_claim() {
        let stored = [("ann", "chosen"), ("bob", "b"), ("cy", "c")];
        let listed = [("di", "c"), ("cy", "b"), ("bob", "chosen"), ("ann", "a")];
        assert_eq!(list_refused(&stored, &listed), ["ann", "bob", "cy", "di"]);
    }
}
