//! Accounts: the ids that an address signs in as, the validity of sessions, and a change of address.

use std::collections::BTreeMap;
use std::slice::from_ref;

use earlybird_persistence::{
    AddressRow, BuyerId, ContactRow, OrderContactFilter, OrderContactRow, OrderFilter, OrderRow,
    PAGE_ROWS_MAX, StoreError, UnixMillis,
};
use earlybird_text::buyers::is_guest_id;
use earlybird_text::contacts::email_key;

use super::Contacts;
use super::holder::TicketHolder;

pub struct BuyerAccount {
    /// The present id, and then the one from before a member import, if there is one.
    pub ids: Vec<BuyerId>,
    rows: Vec<AddressRow>,
}

impl BuyerAccount {
    #[must_use]
    pub fn email_key(&self) -> Option<&str> {
        self.address().map(|row| row.email_key.as_str())
    }

    #[must_use]
    pub fn address(&self) -> Option<&AddressRow> {
        self.rows.iter().find(|row| !row.is_identity())
    }

    #[must_use]
    pub fn generation(&self) -> u64 {
        self.rows.iter().map(|row| row.generation).max().unwrap_or(0)
    }

    /// A session rests on the account's address, or on an outside identity, whose provider may name another address.
    #[must_use]
    pub fn has_session(&self, buyer: &BuyerId, email_key: &str, generation: u64) -> bool {
        let is_basis = |row: &AddressRow| {
            if row.is_identity() { row.buyer == *buyer } else { row.email_key == email_key }
        };
        generation == self.generation() && self.rows.iter().any(is_basis)
    }

    /// A time, so that an id which is erased and imported again repeats no generation.
    fn next_generation(&self, now: UnixMillis) -> u64 {
        now.0.max(self.generation() + 1)
    }
}

impl Contacts {
    /// The account that has this id, or had it before a member import. An id that cannot sign in is an account without sessions.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn find_account(&self, id: &BuyerId) -> Result<BuyerAccount, StoreError> {
        let rows = self.store.address_rows(from_ref(id), None).await?;
        Ok(match rows.iter().find_map(|row| Some(vec![row.buyer.clone(), row.former.clone()?])) {
            Some(ids) => BuyerAccount { rows: self.store.address_rows(&ids, None).await?, ids },
            None => BuyerAccount { ids: vec![id.clone()], rows },
        })
    }

    /// # Errors
    /// The store does not answer.
    pub async fn end_sessions(&self, account: &BuyerAccount, now: UnixMillis) -> Result<(), StoreError> {
        self.store.update_account(&account.ids[0], None, account.next_generation(now)).await.map(drop)
    }

    /// Gives an account a verified address, and ends its sessions. Returns false if the address has an account. The orders of the old
    /// address move first, so that its next owner finds none, also after a crash.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated.
    pub async fn change_address(
        &self,
        account: &BuyerAccount,
        email: &str,
        now: UnixMillis,
    ) -> Result<bool, StoreError> {
        let (new, _changing) = (email_key(email), self.lock_changes().await);
        if !self.store.address_rows(&[], Some(&new)).await?.is_empty() {
            return Ok(false);
        }
        let readdress = |contact| ContactRow { email: email.to_owned(), updated_at: now, ..contact };
        let mut contacts = self.store.contacts_of(&account.ids).await?;
        if let old @ Some(_) = account.email_key() {
            for row in self
                .store
                .order_contacts(OrderContactFilter::Person { ids: &[], email_key: old }, PAGE_ROWS_MAX)
                .await?
            {
                self.store
                    .put_order_contact(&OrderContactRow { contact: readdress(row.contact), ..row })
                    .await?;
            }
            for contact in self.store.list_contacts(old, ("", ""), PAGE_ROWS_MAX).await? {
                contacts.extend(self.is_anonymous(&contact.buyer).await?.then_some(contact));
            }
        }
        for contact in contacts {
            self.put(&readdress(contact)).await?;
        }
        if let Some(old) = account.email_key() {
            self.settle_mailbox(old, None).await?;
        }
        self.settle_mailbox(&new, Some(&account.ids[0])).await?;
        self.store.update_account(&account.ids[0], Some(&new), account.next_generation(now)).await
    }

    /// Whether the id is a guest's, or has no sign-in and has bought at the counter.
    async fn is_anonymous(&self, buyer: &BuyerId) -> Result<bool, StoreError> {
        if is_guest_id(buyer.as_str()) {
            return Ok(true);
        }
        let filter = OrderFilter { buyer: Some(buyer.clone()), ..OrderFilter::default() };
        let orders = self.store.list_orders(&filter, None, PAGE_ROWS_MAX).await?.orders;
        Ok(orders.iter().flatten().any(|order| order.details.channel.is_some())
            && self.find_account(buyer).await?.rows.is_empty())
    }

    /// The contacts of orders that name a buyer: as their buyer, as their payer, or by the address that signs in as the buyer.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn list_order_contacts(&self, buyer: &BuyerId) -> Result<Vec<OrderContactRow>, StoreError> {
        let address = self.store.addresses_of(buyer).await?.pop();
        let filter = OrderContactFilter::Person { ids: from_ref(buyer), email_key: address.as_deref() };
        let mut rows = self.store.order_contacts(filter, PAGE_ROWS_MAX).await?;
        if let Some(address) = &address {
            rows.extend(self.draft_guest_rows(address).await?);
        }
        Ok(rows)
    }

    /// Rows for the orders that have this address only from a guest's contact.
    async fn draft_guest_rows(&self, address: &str) -> Result<Vec<OrderContactRow>, StoreError> {
        let (contacts, mut holders) =
            (self.store.list_contacts(Some(address), ("", ""), PAGE_ROWS_MAX).await?, BTreeMap::new());
        for guest in contacts.into_iter().map(|row| row.buyer).filter(|id| is_guest_id(id.as_str())) {
            let filter = OrderFilter { buyer: Some(guest.clone()), ..OrderFilter::default() };
            for order in self.store.list_orders(&filter, None, PAGE_ROWS_MAX).await?.orders {
                let holder = TicketHolder::of_row(&order?, guest.as_str());
                holders.insert(holder.key.clone(), holder);
            }
        }
        let mut found = self.of_holders(&Vec::from_iter(holders.into_values())).await?;
        found.retain(|found| !found.has_own_address() && email_key(&found.contact.email) == address);
        Ok(found
            .iter()
            .map(|found| OrderContactRow { contact: found.contact.clone(), ..found.draft_row() })
            .collect())
    }

    /// The orders of a row's hold, the newest first.
    ///
    /// # Errors
    /// The store does not answer, or one of them is damaged.
    pub async fn list_orders_of(&self, row: &OrderContactRow) -> Result<Vec<OrderRow>, StoreError> {
        let filter = OrderFilter {
            performance: Some(row.key.performance.clone()),
            buyer: row.received_order.is_none().then(|| row.key.buyer.clone()),
            order: row.received_order,
            ..OrderFilter::default()
        };
        let orders = self.store.list_orders(&filter, None, PAGE_ROWS_MAX).await?.orders.into_iter();
        let of_hold = orders.filter(|order| {
            order.as_ref().map_or_else(|damaged| damaged.hold, |order| order.hold) == row.key.hold
        });
        Ok(of_hold.collect::<Result<_, _>>()?)
    }

    /// One page of the buyer's orders in all performances. A damaged one is an error, because it may have tickets.
    pub(crate) async fn list_latest_orders(&self, buyer: &BuyerId) -> Result<Vec<OrderRow>, StoreError> {
        let filter = OrderFilter { buyer: Some(buyer.clone()), ..OrderFilter::default() };
        Ok(self
            .store
            .list_orders(&filter, None, PAGE_ROWS_MAX)
            .await?
            .orders
            .into_iter()
            .collect::<Result<_, _>>()?)
    }
}
