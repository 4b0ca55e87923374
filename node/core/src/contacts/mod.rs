//! Contacts of buyers, and booking references. Both are tables outside the journal, and no hold reads them.

mod references;
mod search;

use std::collections::BTreeMap;
use std::sync::Arc;

use earlybird_persistence::{BuyerId, ContactBookStore, ContactRow, PerformanceId, StoreError};
use earlybird_proto::names::organiser_of;
use earlybird_text::contacts::email_key;
use quick_cache::sync::Cache;

pub use search::{ContactFilter, ContactPage};

const PREFIXES_CACHED_MAX: usize = 10_000;

pub struct Contacts {
    store: Arc<dyn ContactBookStore>,
    prefixes: Cache<PerformanceId, Arc<str>>,
}

/// The contacts of some buyers, by buyer and organiser.
pub struct BuyerContacts(BTreeMap<(BuyerId, String), ContactRow>);

impl BuyerContacts {
    #[must_use]
    pub fn get(&self, buyer: &BuyerId, organiser: &str) -> Option<&ContactRow> {
        self.0.get(&(buyer.clone(), organiser.to_owned()))
    }

    /// The contact of the performance's organiser, with the house's values in its empty fields.
    #[must_use]
    pub fn for_performance(&self, buyer: &BuyerId, performance: &str) -> ContactRow {
        let organiser = organiser_of(performance).unwrap_or_default();
        let own = self
            .get(buyer, organiser)
            .cloned()
            .unwrap_or_else(|| ContactRow::blank(buyer.clone(), organiser));
        fill_gaps(own, self.get(buyer, ""))
    }
}

impl Contacts {
    #[must_use]
    pub fn new(store: Arc<dyn ContactBookStore>) -> Self {
        Self { store, prefixes: Cache::new(PREFIXES_CACHED_MAX) }
    }

    /// # Errors
    /// The store does not answer.
    pub async fn of_buyers(&self, buyers: &[BuyerId]) -> Result<BuyerContacts, StoreError> {
        let rows = if buyers.is_empty() { Vec::new() } else { self.store.contacts_of(buyers).await? };
        Ok(BuyerContacts(
            rows.into_iter().map(|row| ((row.buyer.clone(), row.organiser.clone()), row)).collect(),
        ))
    }

    /// # Errors
    /// The store does not answer.
    pub async fn get(&self, buyer: &BuyerId, organiser: &str) -> Result<Option<ContactRow>, StoreError> {
        Ok(self.of_buyers(std::slice::from_ref(buyer)).await?.get(buyer, organiser).cloned())
    }

    /// Stores a contact, or deletes it if it is blank.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated.
    pub async fn put(&self, contact: &ContactRow) -> Result<(), StoreError> {
        if contact.is_blank() {
            return self.store.delete_contact(&contact.buyer, &contact.organiser).await;
        }
        self.store.put_contacts(std::slice::from_ref(contact)).await
    }

    /// Stores the house's contacts of imported members, and lets their addresses sign in as them. An empty field keeps its stored value.
    /// Returns the number of contacts that have changed.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated.
    pub async fn import(&self, contacts: Vec<ContactRow>) -> Result<u64, StoreError> {
        let stored =
            self.of_buyers(&contacts.iter().map(|row| row.buyer.clone()).collect::<Vec<_>>()).await?;
        let (mut merged, mut addresses) = (BTreeMap::new(), BTreeMap::new());
        for contact in contacts {
            if !contact.email.is_empty() {
                addresses.insert(email_key(&contact.email), contact.buyer.clone());
            }
            let contact =
                fill_gaps(contact.clone(), merged.get(&contact.buyer).or(stored.get(&contact.buyer, "")));
            merged.insert(contact.buyer.clone(), contact);
        }
        addresses.retain(|key, buyer| *key == email_key(&merged[buyer].email));
        let is_changed = |row: &ContactRow| {
            stored
                .get(&row.buyer, "")
                .is_none_or(|old| *row != ContactRow { updated_at: row.updated_at, ..old.clone() })
        };
        let changed: Vec<ContactRow> = merged.into_values().filter(is_changed).collect();
        if !addresses.is_empty() {
            self.store.put_addresses(&Vec::from_iter(addresses)).await?;
        }
        if !changed.is_empty() {
            self.store.put_contacts(&changed).await?;
        }
        Ok(changed.len() as u64)
    }
}

/// The contact with the values of `other` in its empty fields.
pub(crate) fn fill_gaps(mut contact: ContactRow, other: Option<&ContactRow>) -> ContactRow {
    let Some(other) = other else { return contact };
    let fields = [&mut contact.name, &mut contact.email, &mut contact.phone, &mut contact.language];
    for (field, value) in fields.into_iter().zip([&other.name, &other.email, &other.phone, &other.language]) {
        if field.is_empty() {
            field.clone_from(value);
        }
    }
    contact
}
