//! Finds the account that counts for a mailbox. Its other accounts are duplicates.
//!
//! An imported member comes first, because a duplicate could not use its presale. Otherwise the mailbox stays with its first account, also
//! after a change of address: a buyer could else take a queue number, move the account away, and start again.

use data_encoding::HEXLOWER;
use earlybird_persistence::{AddressRow, BuyerId, StoreError};
use earlybird_text::buyers::is_drawn_id;
use earlybird_text::contacts::mailbox_key;
use ring::digest::{SHA256, digest};

use super::Contacts;
use super::accounts::BuyerAccount;

const ADDRESSES_READ_MAX: usize = 1_000;

#[derive(Default)]
pub(super) struct Mailbox {
    pub(super) key: String,
    /// The addresses that count as one person: a member's first, and then by length.
    pub(super) together: Vec<AddressRow>,
    /// Separated accounts and further members. Staff have vouched for each.
    pub(super) apart: Vec<AddressRow>,
}

fn is_member(row: &AddressRow) -> bool {
    !is_drawn_id(row.buyer.as_str())
}

fn hash_mailbox(key: &str) -> String {
    HEXLOWER.encode(&digest(&SHA256, key.as_bytes()).as_ref()[..16])
}

impl Contacts {
    pub(super) async fn read_mailbox(&self, email: &str) -> Result<Mailbox, StoreError> {
        let mut mailbox = Mailbox { key: mailbox_key(email), ..Mailbox::default() };
        let mut rows = self.store.mailbox_addresses(&mailbox.key, ADDRESSES_READ_MAX).await?;
        rows.sort_by_key(|row| !is_member(row));
        for row in rows {
            let is_apart = row.is_separate || is_member(&row) && !mailbox.together.is_empty();
            if is_apart { &mut mailbox.apart } else { &mut mailbox.together }.push(row);
        }
        Ok(mailbox)
    }

    /// Records the first account of a mailbox, when an account joins or leaves it. A `newcomer` comes last. Accounts from before format 11
    /// have no known order, so the shortest address wins.
    pub(crate) async fn settle_mailbox(
        &self,
        email: &str,
        newcomer: Option<&BuyerId>,
    ) -> Result<(), StoreError> {
        let Mailbox { key, together, .. } = self.read_mailbox(email).await?;
        match together.iter().map(|row| &row.buyer).find(|buyer| Some(*buyer) != newcomer).or(newcomer) {
            Some(first) => self.store.claim_mailbox(&hash_mailbox(&key), first).await,
            None => Ok(()),
        }
    }

    /// For a duplicate, the address of the first account, which is empty if that has left the mailbox. None for any other account.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn find_first_address(&self, account: &BuyerAccount) -> Result<Option<String>, StoreError> {
        let Some(own) = account.address().filter(|row| !row.is_separate && !is_member(row)) else {
            return Ok(None);
        };
        let Mailbox { key, together, .. } = self.read_mailbox(&own.email_key).await?;
        let (head, recorded) =
            (together.first().unwrap_or(own), self.store.first_of_mailbox(&hash_mailbox(&key)).await?);
        let first = recorded.as_ref().filter(|_| !is_member(head)).unwrap_or(&head.buyer);
        let address = together.iter().find(|row| row.buyer == *first).map(|row| row.email_key.clone());
        Ok((*first != own.buyer).then(|| address.unwrap_or_default()))
    }
}
