//! Finds the checkouts that count for one payer: those of the accounts of a mailbox, and those of guests who have typed
//! one of its addresses.

use earlybird_persistence::{
    AddressRow, BuyerId, OrderContactFilter, OrderContactRow, PAGE_ROWS_MAX, StoreError,
};
use earlybird_text::contacts::{email_key, mailbox_key};

use super::Contacts;
use super::mailboxes::Mailbox;

/// The account that pays. Empty for a guest.
#[derive(Default)]
pub struct PayingAccount {
    pub ids: Vec<BuyerId>,
    /// The address that it signs in with.
    pub address: Option<String>,
}

/// The people who share their limits with a payer.
pub struct PayerMailbox {
    /// None for a payer without an address.
    pub key: Option<String>,
    pub account_ids: Vec<BuyerId>,
    /// False if the payer has only typed the address.
    pub is_verified: bool,
    /// The addresses of the mailbox that count as people of their own.
    apart: Vec<AddressRow>,
    /// The payer's address, if it is one of them.
    own_apart: Option<String>,
}

impl PayerMailbox {
    /// False for a checkout that counts only by its typed address.
    #[must_use]
    pub fn is_paid_by_account(&self, checkout: &OrderContactRow) -> bool {
        checkout.payer.as_ref().is_some_and(|payer| self.account_ids.contains(&payer.id))
    }

    fn has_address(&self, typed: &str) -> bool {
        let apart = self.apart.iter().map(|row| &row.email_key).find(|address| **address == email_key(typed));
        self.key == Some(mailbox_key(typed)) && apart == self.own_apart.as_ref()
    }
}

impl Contacts {
    /// An account counts by the address that it signs in with. A guest, and an account without an address, count by the
    /// `typed` one.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn find_payer_mailbox(
        &self,
        payer: PayingAccount,
        typed: &str,
    ) -> Result<PayerMailbox, StoreError> {
        let PayingAccount { ids: mut account_ids, address } = payer;
        let (is_verified, address) = (address.is_some(), address.unwrap_or_else(|| email_key(typed)));
        let Mailbox { key, together, apart } =
            if address.is_empty() { Mailbox::default() } else { self.read_mailbox(&address).await? };
        let own = apart.iter().find(|row| row.email_key == address);
        let accounts: &[AddressRow] = own.map_or(&together, std::slice::from_ref);
        account_ids.extend(accounts.iter().flat_map(|row| row.former.iter().chain([&row.buyer])).cloned());
        account_ids.sort();
        account_ids.dedup();
        let (key, own_apart) = (Some(key).filter(|key| !key.is_empty()), own.is_some().then_some(address));
        Ok(PayerMailbox { key, account_ids, is_verified, apart, own_apart })
    }

    /// The checkouts of all performances, paid or not.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn list_checkouts(&self, mailbox: &PayerMailbox) -> Result<Vec<OrderContactRow>, StoreError> {
        let filter =
            OrderContactFilter::Mailbox { payers: &mailbox.account_ids, mailbox_key: mailbox.key.as_deref() };
        let mut checkouts = self.store.order_contacts(filter, PAGE_ROWS_MAX).await?;
        checkouts.retain(|row| {
            mailbox.is_paid_by_account(row)
                || row.payer.is_some() && !row.is_disowned && mailbox.has_address(&row.payer_contact().email)
        });
        let payers = checkouts
            .iter()
            .filter(|row| !mailbox.is_paid_by_account(row))
            .filter_map(|row| row.payer.as_ref());
        let others = Vec::from_iter(payers.filter(|payer| payer.is_account).map(|payer| payer.id.clone()));
        if !others.is_empty() {
            let addresses = self.store.address_rows(&others, None).await?;
            let with_own_mailbox = addresses.iter().filter(|row| !row.is_identity());
            let ids = Vec::from_iter(with_own_mailbox.flat_map(|row| row.former.iter().chain([&row.buyer])));
            checkouts.retain(|row| {
                mailbox.is_paid_by_account(row)
                    || row.payer.as_ref().is_none_or(|payer| !ids.contains(&&payer.id))
            });
        }
        Ok(checkouts)
    }
}
