//! Contacts of buyers and orders, accounts, and booking references. All are tables outside the journal, and no hold reads them.

mod access;
mod accounts;
mod address_change;
mod gifts;
mod guests;
mod holder;
mod import;
mod indexing;
mod mailboxes;
mod references;
mod search;
mod sessions;
mod share;

use std::collections::BTreeMap;
use std::sync::Arc;

use earlybird_persistence::{BuyerId, ContactBookStore, ContactRow, PerformanceId, StoreError};
use earlybird_proto::names::organiser_of;
use quick_cache::sync::Cache;
use ring::hmac;
use tokio::sync::{Mutex, MutexGuard};

pub use access::{OrderRights, Visitor, derive_order_key};
pub use accounts::BuyerAccount;
pub use guests::{Guest, GuestPerson};
pub(crate) use holder::has_other_address;
pub use holder::{ContactReader, HolderContact, TicketHolder};
pub use import::{AddressChange, AddressRefusal, ContactImport, ListedContact, ListedSignIn};
pub(crate) use indexing::keep_indexing;
pub use search::{ContactFilter, ContactPage, FoundContact};
pub use sessions::AccountSession;
pub use share::{PayerMailbox, PayingAccount};

use crate::account_changes::AccountChanges;

const PREFIXES_CACHED_MAX: usize = 10_000;

pub struct Contacts {
    store: Arc<dyn ContactBookStore>,
    prefixes: Cache<PerformanceId, references::BookingReferences>,
    /// Signs links and session tokens. The text of each kind starts with a word of its own.
    link_key: hmac::Key,
    changing: Mutex<()>,
    pub account_changes: Arc<AccountChanges>,
}

/// The contacts of some buyers, by buyer and organiser.
pub struct BuyerContacts(BTreeMap<(BuyerId, String), ContactRow>);

impl BuyerContacts {
    fn from_rows(rows: Vec<ContactRow>) -> Self {
        Self(rows.into_iter().map(|row| ((row.buyer.clone(), row.organiser.clone()), row)).collect())
    }

    #[must_use]
    pub fn get(&self, buyer: &BuyerId, organiser: &str) -> Option<&ContactRow> {
        self.0.get(&(buyer.clone(), organiser.to_owned()))
    }

    /// The contact of the performance's organiser, with the house's values in its empty fields.
    fn for_performance(&self, buyer: &BuyerId, performance: &str) -> ContactRow {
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
    pub fn new(
        store: Arc<dyn ContactBookStore>,
        link_key: hmac::Key,
        account_changes: Arc<AccountChanges>,
    ) -> Self {
        Self {
            store,
            prefixes: Cache::new(PREFIXES_CACHED_MAX),
            link_key,
            changing: Mutex::default(),
            account_changes,
        }
    }

    /// Serialises this node's changes to the contacts of existing orders, which take several steps. No checkout waits for it.
    pub async fn lock_changes(&self) -> MutexGuard<'_, ()> {
        self.changing.lock().await
    }

    /// # Errors
    /// The store does not answer.
    pub async fn of_buyers(&self, buyers: &[BuyerId]) -> Result<BuyerContacts, StoreError> {
        let rows = if buyers.is_empty() { Vec::new() } else { self.store.contacts_of(buyers).await? };
        Ok(BuyerContacts::from_rows(rows))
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
}

/// The contact with the values of `other` in its empty fields.
#[must_use]
pub fn fill_gaps(mut contact: ContactRow, other: Option<&ContactRow>) -> ContactRow {
    let Some(other) = other else { return contact };
    let fields = [&mut contact.name, &mut contact.email, &mut contact.phone, &mut contact.language];
    for (field, value) in fields.into_iter().zip([&other.name, &other.email, &other.phone, &other.language]) {
        if field.is_empty() {
            field.clone_from(value);
        }
    }
    contact
}
