//! Accounts: the ids that an address signs in as, and the end of their sessions.

use std::collections::BTreeMap;
use std::slice::from_ref;

use earlybird_persistence::{
    AddressRow, BuyerId, OrderContactFilter, OrderContactRow, OrderFilter, OrderRow, PAGE_ROWS_MAX,
    StoreError, UnixMillis,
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
    pub fn signs_in_with(&self, buyer: &BuyerId, email_key: &str) -> bool {
        let is_basis = |row: &AddressRow| {
            if row.is_identity() { row.buyer == *buyer } else { row.email_key == email_key }
        };
        self.rows.iter().any(is_basis)
    }

    /// A time, so that an id which is erased and imported again repeats no generation.
    pub(super) fn next_generation(&self, now: UnixMillis) -> u64 {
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
        let write = self.store.update_account(&account.ids[0], None, account.next_generation(now));
        self.account_changes.follow_write(write).await.map(drop)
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
            let drafts = self.draft_guest_rows(address).await?.into_iter();
            rows.extend(drafts.filter(|row| is_guest_id(row.key.buyer.as_str())));
        }
        Ok(rows)
    }

    /// Rows for the orders that have this address only from the contact of a guest or of a visit to the counter.
    pub(super) async fn draft_guest_rows(&self, address: &str) -> Result<Vec<OrderContactRow>, StoreError> {
        let (contacts, mut holders) =
            (self.store.list_contacts(Some(address), ("", ""), PAGE_ROWS_MAX).await?, BTreeMap::new());
        for buyer in contacts.into_iter().map(|row| row.buyer) {
            let filter = OrderFilter { buyer: Some(buyer.clone()), ..OrderFilter::default() };
            for order in self.store.list_orders(&filter, None, PAGE_ROWS_MAX).await?.orders {
                let holder = TicketHolder::of_row(&order?, buyer.as_str());
                holders.insert(holder.key.clone(), holder);
            }
        }
        let mut found = self.of_holders(&Vec::from_iter(holders.into_values())).await?;
        found.retain(|found| {
            found.is_anonymous && !found.has_own_address() && email_key(&found.contact.email) == address
        });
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
