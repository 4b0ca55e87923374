//! Moves an account to a new address. A family may share the old one, so the orders of guests move only on request.

use earlybird_persistence::{
    ContactRow, OrderContactFilter, OrderContactKey, OrderContactRow, PAGE_ROWS_MAX, StoreError, UnixMillis,
};
use earlybird_text::contacts::email_key;

use super::Contacts;
use super::accounts::BuyerAccount;

struct AddressMove<'m> {
    account: &'m BuyerAccount,
    old: &'m str,
    new: &'m str,
    /// The keys of the guests' orders that the buyer has named.
    chosen: &'m [OrderContactKey],
    now: UnixMillis,
}

impl AddressMove<'_> {
    /// None for a row that stays.
    fn apply(&self, mut row: OrderContactRow) -> Option<OrderContactRow> {
        let payer = row.payer.as_ref();
        let has_paid = self.account.ids.contains(payer.map_or(&row.key.buyer, |payer| &payer.id))
            || self.chosen.contains(&row.key);
        let is_gift = row.giver.is_some() || !has_paid && payer.is_some_and(|payer| payer.is_account);
        let is_old = |contact: &ContactRow| email_key(&contact.email) == self.old;
        let moves_holder = is_old(&row.contact) && (has_paid || is_gift || row.received_order.is_some());
        let giver = row.giver.as_mut().filter(|giver| has_paid && is_old(giver));
        if !moves_holder && giver.is_none() {
            return None;
        }
        if let Some(giver) = giver {
            self.new.clone_into(&mut giver.email);
        }
        if moves_holder {
            let typed = std::mem::replace(&mut row.contact.email, self.new.to_owned());
            if is_gift && !has_paid && row.typed_email.is_empty() {
                row.typed_email = typed;
            }
        }
        row.stamp(self.now);
        Some(row)
    }
}

impl Contacts {
    /// Gives an account a verified address, and ends its sessions. Returns false if the address has an account. The
    /// orders move first, so that the next owner of the old address finds none of them, also after a crash.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated.
    pub async fn change_address(
        &self,
        account: &BuyerAccount,
        email: &str,
        guest_orders: &[OrderContactKey],
        now: UnixMillis,
    ) -> Result<bool, StoreError> {
        let (new, _changing) = (email_key(email), self.lock_changes().await);
        if !self.store.address_rows(&[], Some(&new)).await?.is_empty() {
            return Ok(false);
        }
        if let Some(old) = account.email_key() {
            let filter = OrderContactFilter::Person { ids: &[], email_key: Some(old) };
            let mut rows = self.store.order_contacts(filter, PAGE_ROWS_MAX).await?;
            rows.extend(self.draft_guest_rows(old).await?);
            let change = AddressMove { account, old, new: email, chosen: guest_orders, now };
            for row in rows.into_iter().filter_map(|row| change.apply(row)) {
                self.store.put_order_contact(&row).await?;
            }
            self.settle_mailbox(old, None).await?;
        }
        for contact in self.store.contacts_of(&account.ids).await? {
            self.put(&ContactRow { email: email.to_owned(), updated_at: now, ..contact }).await?;
        }
        self.settle_mailbox(&new, Some(&account.ids[0])).await?;
        let write = self.store.update_account(&account.ids[0], Some(&new), account.next_generation(now));
        self.account_changes.follow_write(write).await
    }
}
