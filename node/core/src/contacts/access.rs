//! The one rule for who may open an order, and the secrets of its links.

use data_encoding::HEXLOWER;
use earlybird_engine::HoldId;
use earlybird_persistence::{BuyerId, OrderContactKey, Payer};
use earlybird_text::contacts::email_key;
use ring::digest::{SHA256, digest};
use ring::hmac;
use subtle::ConstantTimeEq as _;

use super::Contacts;
use super::holder::HolderContact;

/// The person at a browser, as far as the shop has verified it.
#[derive(Default)]
pub struct Visitor {
    /// The present id comes first. Empty without a sign-in.
    pub account_ids: Vec<BuyerId>,
    pub email_key: Option<String>,
    pub guest: Option<BuyerId>,
    pub link_secrets: Vec<String>,
}

impl Visitor {
    pub fn list_ids(&self) -> impl Iterator<Item = &BuyerId> {
        self.account_ids.iter().chain(&self.guest)
    }

    #[must_use]
    pub fn has_id(&self, id: &BuyerId) -> bool {
        self.list_ids().any(|own| own == id)
    }

    #[must_use]
    pub fn as_payer(&self) -> Option<Payer> {
        self.list_ids().next().map(|id| Payer { id: id.clone(), is_account: !self.account_ids.is_empty() })
    }

    #[must_use]
    pub fn has_secret(&self, secret: &str) -> bool {
        self.link_secrets.iter().any(|shown| shown.as_bytes().ct_eq(secret.as_bytes()).into())
    }

    #[must_use]
    pub fn has_paid(&self, found: &HolderContact) -> bool {
        let payer = found.own.as_ref().and_then(|row| row.payer.as_ref());
        self.has_id(payer.map_or(&found.holder.key.buyer, |payer| &payer.id))
    }

    /// For a visitor who may open the order: if an account paid, only that account moves its money.
    #[must_use]
    pub fn may_refund(&self, found: &HolderContact) -> bool {
        found.account.is_none() || self.has_paid(found)
    }

    /// The contact of a person's id can be edited, and applies to all of their orders, so its address opens none.
    fn has_address(&self, found: &HolderContact) -> bool {
        let is_orders = found.is_anonymous || found.has_own_address();
        is_orders && self.email_key == Some(email_key(&found.contact.email))
    }
}

impl Contacts {
    #[must_use]
    pub fn may_open(&self, visitor: &Visitor, found: &HolderContact) -> bool {
        visitor.has_paid(found)
            || visitor.has_address(found)
            || visitor.has_secret(&self.derive_order_secret(found))
    }

    /// `waiter` is the contact of the waitlists of the offer's buyer.
    #[must_use]
    pub fn may_open_offer(&self, visitor: &Visitor, waiter: &HolderContact, offer: HoldId) -> bool {
        self.may_open(visitor, waiter) || visitor.has_secret(&self.derive_offer_secret(waiter, offer))
    }

    pub(crate) fn derive_order_secret(&self, found: &HolderContact) -> String {
        self.sign_link(&format!("order {}", found.own.as_ref().map_or("", |row| &row.secret)), found)
    }

    pub(crate) fn derive_offer_secret(&self, waiter: &HolderContact, offer: HoldId) -> String {
        self.sign_link(&format!("offer {offer}"), waiter)
    }

    /// The address is signed too, so a new address also ends the link of an order without a row.
    fn sign_link(&self, subject: &str, found: &HolderContact) -> String {
        let OrderContactKey { buyer, performance, hold } = &found.holder.key;
        let text = format!("{subject} {performance} {} {} {buyer}", hold.0, email_key(&found.contact.email));
        HEXLOWER.encode(&hmac::sign(&self.link_key, text.as_bytes()).as_ref()[..16])
    }
}

/// The value of `{key}` in `mail.order_url`. Anybody who knows the buyer id can compute it, so it opens nothing.
#[must_use]
pub fn derive_order_key(order: &str, buyer_id: &str) -> String {
    HEXLOWER.encode(&digest(&SHA256, format!("{order} {buyer_id}").as_bytes()).as_ref()[..16])
}
