//! Finds the checkouts that count for one payer: those of the accounts of a mailbox, and those of guests who have typed one of its addresses.

use std::convert::Infallible;
use std::sync::Arc;

use earlybird_engine::Timestamp;
use earlybird_persistence::{
    AddressRow, BuyerId, CouponId, OrderContactFilter, OrderContactKey, OrderContactRow, PAGE_ROWS_MAX,
    Payer, StoreError,
};
use earlybird_text::contacts::email_key;
use quick_cache::sync::Cache;
use tokio::sync::{Mutex, OwnedMutexGuard};

use super::Contacts;
use super::mailboxes::Mailbox;

pub(super) const CLAIMING_PAYERS_MAX: usize = 20_000;

pub(super) type ShareClaims = Cache<String, Arc<Mutex<Vec<ShareClaim>>>>;

/// A hold that has passed the check, and whose payment may not have begun yet.
pub struct ShareClaim {
    pub key: OrderContactKey,
    pub coupon: Option<CouponId>,
    pub until: Timestamp,
}

pub struct PayerShare {
    pub account_ids: Vec<BuyerId>,
    /// False if the payer has only typed the address.
    pub is_verified: bool,
    /// Of all performances, paid or not.
    pub checkouts: Vec<OrderContactRow>,
    /// The lock makes this node check the payments of one mailbox one after another.
    pub claims: OwnedMutexGuard<Vec<ShareClaim>>,
}

impl PayerShare {
    /// False for a checkout that counts only by its typed address.
    #[must_use]
    pub fn is_paid_by_account(&self, checkout: &OrderContactRow) -> bool {
        checkout.payer.as_ref().is_some_and(|payer| self.account_ids.contains(&payer.id))
    }
}

impl Contacts {
    /// An account counts by the address that it signs in with. A guest, and an account without an address, count by the `typed` one.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn lock_share(&self, payer: &Payer, typed: &str) -> Result<PayerShare, StoreError> {
        let (mut account_ids, mut verified) = (Vec::new(), None);
        if payer.is_account {
            let account = self.find_account(&payer.id).await?;
            (verified, account_ids) = (account.email_key().map(str::to_owned), account.ids);
        }
        let (is_verified, address) = (verified.is_some(), verified.unwrap_or_else(|| email_key(typed)));
        let Mailbox { key, together, apart } =
            if address.is_empty() { Mailbox::default() } else { self.read_mailbox(&address).await? };
        let find_apart = |address: &str| apart.iter().find(|row| row.email_key == address);
        let own = find_apart(&address);
        let accounts: &[AddressRow] = own.map_or(&together, std::slice::from_ref);
        account_ids.extend(accounts.iter().flat_map(|row| row.former.iter().chain([&row.buyer])).cloned());
        account_ids.sort();
        account_ids.dedup();

        let mailbox_key = Some(key.as_str()).filter(|key| !key.is_empty());
        let Ok(claims) =
            self.share_claims.get_or_insert_with(mailbox_key.unwrap_or(payer.id.as_str()), || {
                Ok::<_, Infallible>(Arc::default())
            });
        let claims = claims.lock_owned().await;
        let filter = OrderContactFilter::Mailbox { payers: &account_ids, mailbox_key };
        let mut checkouts = self.store.order_contacts(filter, PAGE_ROWS_MAX).await?;
        let payers = checkouts.iter().filter_map(|row| row.payer.as_ref());
        let givers = Vec::from_iter(
            payers
                .filter(|payer| payer.is_account && !account_ids.contains(&payer.id))
                .map(|payer| payer.id.clone()),
        );
        let givers =
            if givers.is_empty() { Vec::new() } else { self.store.address_rows(&givers, None).await? };
        let has_own_mailbox = |id: &BuyerId| {
            givers
                .iter()
                .any(|row| !row.is_identity() && (row.buyer == *id || row.former.as_ref() == Some(id)))
        };
        checkouts.retain(|row| match &row.payer {
            Some(payer) if account_ids.contains(&payer.id) => true,
            Some(payer) => {
                !has_own_mailbox(&payer.id)
                    && !row.is_disowned
                    && find_apart(&email_key(&row.contact.email)) == own
            }
            None => false,
        });
        Ok(PayerShare { account_ids, is_verified, checkouts, claims })
    }
}
