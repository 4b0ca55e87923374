//! Requests for sign-in codes, and the buyers that verified addresses sign in as.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};

/// The latest request for a code.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct SignInRow {
    /// Grows by one with each [`SignInStore::put_sign_in`]; 0 before the first.
    pub revision: u64,
    pub email: String,
    pub language: String,
    /// The first message that has the code. Once the code is used, a mark that recognises a retry.
    pub mail_id: String,
    pub issued_at: UnixMillis,
    pub attempts_left: u64,
    /// The start of the period of the rate limit.
    pub counted_since: UnixMillis,
    pub codes_counted: u64,
    /// Since the last right code.
    pub wrong_codes: u64,
}

/// An address or an outside identity, and the buyer that it signs in as.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AddressRow {
    pub email_key: String,
    pub buyer: BuyerId,
    /// The account that it signed in as before a member import.
    pub former: Option<BuyerId>,
    pub generation: u64,
    /// Whether it counts apart from the other addresses of its mailbox.
    pub is_separate: bool,
    /// Whether the buyer or an administrator has changed to this address, which is thus not from a member list.
    pub is_chosen: bool,
}

impl AddressRow {
    #[must_use]
    pub fn is_identity(&self) -> bool {
        !self.email_key.contains('@')
    }
}

/// Every method may fail with [`StoreError::Unavailable`]. A write may then have happened.
#[async_trait]
pub trait SignInStore: Debug + Send + Sync {
    async fn sign_in(&self, id: &str) -> Result<Option<SignInRow>, StoreError>;

    /// Creates a row, or replaces one that still has this revision. Returns false if its revision is another.
    async fn put_sign_in(&self, id: &str, row: &SignInRow) -> Result<bool, StoreError>;

    /// Deletes the rows that were issued earlier. For rows with wrong codes, the second time counts.
    async fn prune_sign_ins(&self, before: UnixMillis, wrong_before: UnixMillis) -> Result<(), StoreError>;

    /// The buyer of an address. An address without one gets `new`. A key without `@` stands for an outside identity.
    async fn claim_address(&self, email_key: &str, new: &BuyerId) -> Result<BuyerId, StoreError>;

    /// Makes each address the only one of its buyer. The addresses must be distinct and sorted.
    ///
    /// An address that signed in as an account of its own remembers that id, and returns to it when its member gets another address. A
    /// member who loses an address also loses the outside identities. New and returning addresses get `generation`.
    async fn put_addresses(&self, addresses: &[(String, BuyerId)], generation: u64)
    -> Result<(), StoreError>;

    /// The rows whose buyer or former id is one of the ids, or that have this key, by key.
    async fn address_rows(
        &self,
        ids: &[BuyerId],
        email_key: Option<&str>,
    ) -> Result<Vec<AddressRow>, StoreError>;

    /// The rows that have these keys, by key.
    async fn rows_of_addresses(&self, email_keys: &[String]) -> Result<Vec<AddressRow>, StoreError>;

    /// Gives the rows of a buyer a generation, and perhaps another address. Returns false, and changes nothing, if that address is taken.
    /// The requests for codes of a replaced address are deleted.
    async fn update_account(
        &self,
        buyer: &BuyerId,
        email_key: Option<&str>,
        generation: u64,
    ) -> Result<bool, StoreError>;

    async fn addresses_of(&self, buyer: &BuyerId) -> Result<Vec<String>, StoreError>;

    /// The addresses of a mailbox, by length and then by key.
    async fn mailbox_addresses(&self, mailbox_key: &str, limit: usize)
    -> Result<Vec<AddressRow>, StoreError>;

    async fn set_separate(&self, email_key: &str, is_separate: bool) -> Result<(), StoreError>;

    /// Sets [`AddressRow::is_chosen`].
    async fn set_chosen(&self, email_key: &str) -> Result<(), StoreError>;

    /// Records the first account of a mailbox, unless it has one.
    async fn claim_mailbox(&self, mailbox_hash: &str, buyer: &BuyerId) -> Result<(), StoreError>;

    async fn first_of_mailbox(&self, mailbox_hash: &str) -> Result<Option<BuyerId>, StoreError>;

    /// Stores a guest id on an account, unless an account has it.
    async fn add_guest(&self, buyer: &BuyerId, guest: &BuyerId, at: UnixMillis) -> Result<(), StoreError>;

    /// Up to `limit` guest ids of an account, the latest first. `buyers` are its one or two ids.
    async fn guests_of(&self, buyers: &[BuyerId], limit: usize) -> Result<Vec<BuyerId>, StoreError>;
}
