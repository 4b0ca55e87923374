//! The contacts of single orders, recipients and waiters.

use std::collections::BTreeSet;
use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, HoldId, OrderId, PerformanceId, UnixMillis};
use crate::contacts::ContactRow;
use crate::sign_ins::AddressRow;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct OrderContactKey {
    /// The buyer of the hold, a recipient of its order's tickets, or a waiter.
    pub buyer: BuyerId,
    pub performance: PerformanceId,
    pub hold: HoldId,
}

impl OrderContactKey {
    /// The hold in the key of a waiter. Real holds are counted from 1.
    pub const WAITLIST: HoldId = HoldId(0);
}

/// The visitor of a shop who has stored a contact.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Payer {
    pub id: BuyerId,
    /// False for a guest's browser.
    pub is_account: bool,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OrderContactRow {
    pub key: OrderContactKey,
    /// Set in the row of a recipient.
    pub received_order: Option<OrderId>,
    /// The person who gets the tickets. It has the key's buyer, and no organiser.
    pub contact: ContactRow,
    /// Set for a gift: the name, address and phone number of its payer. The other fields are those of `contact`.
    pub giver: Option<ContactRow>,
    /// The address that the payer has typed, once its owner has moved to another one. Otherwise empty.
    pub typed_email: String,
    /// None at the counter, and for a recipient.
    pub payer: Option<Payer>,
    pub terms_version: String,
    /// A link is a keyed hash of it, so the table alone opens no order.
    pub secret: String,
    /// The latest requests for a correction; opaque to the store.
    pub corrections: String,
    /// When to check whether the row is still needed; none for never.
    pub review_at: Option<UnixMillis>,
    /// Whether the owner of its mailbox has said that the order is another person's.
    pub is_disowned: bool,
    /// The names of the fields of `contact` that were emptied on purpose. No other contact fills them.
    pub cleared_fields: BTreeSet<String>,
}

impl OrderContactRow {
    /// Sets the time of the last change, and the fields of the contacts that follow from the row.
    pub fn stamp(&mut self, updated_at: UnixMillis) {
        (self.contact.buyer, self.contact.updated_at) = (self.key.buyer.clone(), updated_at);
        if let Some(ContactRow { name, email, phone, .. }) = self.giver.take() {
            self.giver = Some(ContactRow { name, email, phone, ..self.contact.clone() });
        }
    }

    /// The details of the person who pays.
    #[must_use]
    pub fn payer_contact(&self) -> &ContactRow {
        self.giver.as_ref().unwrap_or(&self.contact)
    }
}

/// Both have the account as their buyer, and no time.
#[derive(Default, PartialEq, Eq, Debug)]
pub struct AccountDetails {
    pub contact: Option<ContactRow>,
    /// The payer's details in the latest checkout.
    pub latest_checkout: Option<ContactRow>,
}

/// The rows from which the contacts of some holders follow.
#[derive(Default, PartialEq, Eq, Debug)]
pub struct HolderRows {
    /// By key.
    pub own: Vec<OrderContactRow>,
    /// The contacts of their buyers and payers, by buyer and organiser.
    pub contacts: Vec<ContactRow>,
    /// The addresses of their buyers and payers, by key.
    pub addresses: Vec<AddressRow>,
}

#[derive(Clone, Copy)]
pub enum OrderContactFilter<'f> {
    /// By key.
    Keys(&'f [OrderContactKey]),
    /// The rows whose buyer or payer is one of the ids, or whose holder or giver has this address. The latest change
    /// comes first.
    Person { ids: &'f [BuyerId], email_key: Option<&'f str> },
    /// The rows whose payer is one of the ids, or whose holder or giver has this mailbox. The latest change comes
    /// first.
    Mailbox { payers: &'f [BuyerId], mailbox_key: Option<&'f str> },
    /// By key.
    After(&'f OrderContactKey),
    /// The rows whose review is due at this time, the longest due first.
    Due(UnixMillis),
}

/// Every method may fail with [`StoreError::Unavailable`], and may then be repeated.
#[async_trait]
pub trait OrderContactStore: Debug + Send + Sync {
    /// Adds or replaces a row.
    async fn put_order_contact(&self, row: &OrderContactRow) -> Result<(), StoreError>;

    async fn order_contacts(
        &self,
        filter: OrderContactFilter<'_>,
        limit: usize,
    ) -> Result<Vec<OrderContactRow>, StoreError>;

    /// Reads in one statement what the contact of one holder follows from.
    async fn holder_rows(&self, key: &OrderContactKey) -> Result<HolderRows, StoreError>;

    /// Reads in one statement what an account has given to an organiser, whose performances start with `prefix`.
    async fn details_of_account(
        &self,
        account: &BuyerId,
        organiser: &str,
        prefix: &str,
    ) -> Result<AccountDetails, StoreError>;

    /// Sets the time of the next review, unless the row has changed since it was read.
    async fn keep_order_contact(
        &self,
        row: &OrderContactRow,
        review_at: Option<UnixMillis>,
    ) -> Result<(), StoreError>;

    async fn disown_order_contact(&self, key: &OrderContactKey) -> Result<(), StoreError>;

    /// Deletes a row, unless it has changed since it was read.
    async fn delete_order_contact(&self, row: &OrderContactRow) -> Result<(), StoreError>;
}
