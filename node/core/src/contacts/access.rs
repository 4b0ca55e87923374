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
    /// The address that the account signs in with.
    pub account_address: Option<String>,
    /// The address that this session has verified.
    pub email_key: Option<String>,
    /// The guest id of this browser.
    pub guest: Option<BuyerId>,
    /// The guest ids that sign-ins have brought to the account.
    pub brought_guests: Vec<BuyerId>,
    /// The guest ids of this browser's earlier users.
    pub former_guests: Vec<BuyerId>,
    pub link_secrets: Vec<String>,
    /// Whether the payer of any order can sign in, so that a link need not do more than show tickets.
    pub can_sign_in_by_mail: bool,
}

/// What a visitor may do with an order beside seeing its tickets.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct OrderRights {
    pub sees_prices: bool,
    /// To exchange, transfer or return tickets.
    pub may_change: bool,
    /// To refund, resell, or cancel the payment.
    pub may_refund: bool,
}

impl OrderRights {
    pub const OF_PAYER: Self = Self { sees_prices: true, may_change: true, may_refund: true };
}

impl Visitor {
    pub fn list_ids(&self) -> impl Iterator<Item = &BuyerId> {
        self.account_ids.iter().chain(&self.guest).chain(&self.brought_guests).chain(&self.former_guests)
    }

    #[must_use]
    pub fn has_id(&self, id: &BuyerId) -> bool {
        self.list_ids().any(|own| own == id)
    }

    #[must_use]
    pub fn is_signed_in(&self) -> bool {
        !self.account_ids.is_empty()
    }

    #[must_use]
    pub fn as_payer(&self) -> Option<Payer> {
        self.list_ids().next().map(|id| Payer { id: id.clone(), is_account: self.is_signed_in() })
    }

    #[must_use]
    pub fn has_secret(&self, secret: &str) -> bool {
        self.link_secrets.iter().any(|shown| shown.as_bytes().ct_eq(secret.as_bytes()).into())
    }

    /// A guest id stands for a browser. For a person who has signed in there, it counts unless it came with another
    /// address.
    #[must_use]
    pub fn is_payer(&self, id: &BuyerId, email: &str) -> bool {
        self.account_ids.contains(id)
            || self.has_id(id) && (!self.is_signed_in() || email.is_empty() || self.has_verified(email))
    }

    #[must_use]
    pub fn has_paid(&self, found: &HolderContact) -> bool {
        let payer = found.own.as_ref().and_then(|row| row.payer.as_ref());
        self.is_payer(payer.map_or(&found.holder.key.buyer, |payer| &payer.id), &found.payer_contact().email)
    }

    #[must_use]
    pub fn has_verified(&self, email: &str) -> bool {
        self.email_key == Some(email_key(email))
    }

    /// The contact of a person's id can be edited, and applies to all of their orders, so its address opens none.
    #[must_use]
    pub fn has_address(&self, found: &HolderContact) -> bool {
        (found.is_anonymous || found.has_own_address()) && self.has_verified(&found.contact.email)
    }

    /// Whether the visitor has signed in with the address that the payer gave.
    #[must_use]
    pub fn has_payer_address(&self, found: &HolderContact) -> bool {
        found.giver().map_or_else(|| self.has_address(found), |giver| self.has_verified(&giver.email))
    }
}

impl Contacts {
    #[must_use]
    pub fn may_open(&self, visitor: &Visitor, found: &HolderContact) -> bool {
        self.find_rights(visitor, found).is_some()
    }

    /// None for a visitor who may not open the order. If an account paid, only that account moves its money.
    #[must_use]
    pub fn find_rights(&self, visitor: &Visitor, found: &HolderContact) -> Option<OrderRights> {
        if visitor.has_paid(found) {
            return Some(OrderRights::OF_PAYER);
        }
        let has_payer_address = visitor.has_payer_address(found);
        if has_payer_address || visitor.has_secret(&self.derive_payer_secret(found)) {
            let may_change = has_payer_address || !visitor.can_sign_in_by_mail;
            return Some(OrderRights {
                sees_prices: true,
                may_change,
                may_refund: may_change && found.account.is_none(),
            });
        }
        let is_recipient = visitor.has_address(found) || visitor.has_secret(&self.derive_order_secret(found));
        is_recipient.then_some(OrderRights { sees_prices: false, may_change: false, may_refund: false })
    }

    /// `waiter` is the contact of the waitlists of the offer's buyer.
    #[must_use]
    pub fn may_open_offer(&self, visitor: &Visitor, waiter: &HolderContact, offer: HoldId) -> bool {
        self.may_open(visitor, waiter) || visitor.has_secret(&self.derive_offer_secret(waiter, offer))
    }

    /// The secret of the link for the order's address.
    pub(crate) fn derive_order_secret(&self, found: &HolderContact) -> String {
        let subject = format!("order {}", found.own.as_ref().map_or("", |row| &row.secret));
        self.sign_link(&subject, &found.holder.key, &found.contact.email)
    }

    /// The payer of a gift has a link of their own, which outlasts a change of the recipient.
    pub(crate) fn derive_payer_secret(&self, found: &HolderContact) -> String {
        match found.giver() {
            Some(giver) => self.sign_link("payer", &found.holder.key, &giver.email),
            None => self.derive_order_secret(found),
        }
    }

    pub(crate) fn derive_offer_secret(&self, waiter: &HolderContact, offer: HoldId) -> String {
        self.sign_link(&format!("offer {offer}"), &waiter.holder.key, &waiter.contact.email)
    }

    /// The address is signed too, so a new address also ends the link of an order without a row.
    fn sign_link(&self, subject: &str, key: &OrderContactKey, email: &str) -> String {
        let OrderContactKey { buyer, performance, hold } = key;
        let text = format!("{subject} {performance} {} {} {buyer}", hold.0, email_key(email));
        HEXLOWER.encode(&hmac::sign(&self.link_key, text.as_bytes()).as_ref()[..16])
    }
}

/// The value of `{key}` in `mail.order_url`. Anybody who knows the buyer id can compute it, so it opens nothing.
#[must_use]
pub fn derive_order_key(order: &str, buyer_id: &str) -> String {
    HEXLOWER.encode(&digest(&SHA256, format!("{order} {buyer_id}").as_bytes()).as_ref()[..16])
}
