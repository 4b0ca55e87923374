//! Merchant accounts of organisers. What an organiser sells is paid into its own, all else into the house's.
//!
//! ```text
//!  order reference ──► whose performance? ──► the account of that organiser, or the house's
//! ```
//!
//! An organiser may get an account later on. So a payment that its own does not have is looked for in the house's.
//!
//! A node may have been started without a key that other nodes have. The house's account then knows nothing of that organiser's payments,
//! which must not be taken for "nothing was captured". So the store remembers who has an account, and such a node decides nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;
use std::sync::Arc;

use async_trait::async_trait;
use earlybird_persistence::{PaymentStore, StoreError};
use earlybird_proto::names::organiser_of;
use parking_lot::Mutex;

use crate::payments::provider::gateway::{
    Cancellation, Charge, Confirmation, GatewayError, PaymentGateway, PaymentName, PaymentRecord,
    TransactionPage, Window,
};

/// What the provider says of a refund of a payment that an account does not have.
const NO_SUCH_PAYMENT: &str = "NOT_FOUND_PAYMENT";

pub struct MerchantAccounts {
    /// None if only organisers use this provider.
    house: Option<Arc<dyn PaymentGateway>>,
    /// By the organiser's name.
    of_organisers: BTreeMap<String, Arc<dyn PaymentGateway>>,
    store: Arc<dyn PaymentStore>,
    /// Organisers of whom the store has said that they have an account, and whose key this node lacks.
    lacking: Mutex<BTreeSet<String>>,
}

impl MerchantAccounts {
    /// Tells the store of these accounts. No two of them may be the same one: what is listed of both would count twice.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn open(
        house: Option<Arc<dyn PaymentGateway>>,
        of_organisers: BTreeMap<String, Arc<dyn PaymentGateway>>,
        store: Arc<dyn PaymentStore>,
    ) -> Result<Self, StoreError> {
        for organiser in of_organisers.keys() {
            store.put_organiser_account(organiser).await?;
        }
        let mut lacking = BTreeSet::new();
        for organiser in store.organiser_accounts("", usize::MAX).await? {
            if !of_organisers.contains_key(&organiser) {
                tracing::error!(
                    organiser,
                    "this node settles no payment of the organiser: it lacks their key in payments.toss.organiser_key_files"
                );
                lacking.insert(organiser);
            }
        }
        Ok(Self { house, of_organisers, store, lacking: Mutex::new(lacking) })
    }

    /// Fails if the organiser that a payment is for has an account to which this node has no key. The store is asked each time: another
    /// node may have got the key a moment ago.
    async fn require_key(&self, payment: &PaymentName) -> Result<(), GatewayError> {
        let organiser = organiser_of(&payment.order_reference);
        let Some(organiser) = organiser.filter(|name| !self.of_organisers.contains_key(*name)) else {
            return Ok(());
        };
        if self.list_accounts(organiser, 1).await? == [organiser] {
            self.lacking.lock().insert(organiser.to_owned());
            return Err(missing_key(organiser));
        }
        self.lacking.lock().remove(organiser);
        Ok(())
    }

    async fn list_accounts(&self, first: &str, limit: usize) -> Result<Vec<String>, GatewayError> {
        let listed = self.store.organiser_accounts(first, limit).await;
        listed.map_err(|error| {
            GatewayError::from_silence(format!("whose account it is cannot be read: {error}"))
        })
    }

    /// The organiser whose account is listed after this one's.
    async fn next_account(
        &self,
        performance: Option<&str>,
        organiser: &str,
    ) -> Result<Option<String>, GatewayError> {
        if let Some(performance) = performance {
            let Some(own) = organiser_of(performance).filter(|_| organiser.is_empty()) else {
                return Ok(None);
            };
            let has_account =
                self.of_organisers.contains_key(own) || self.list_accounts(own, 1).await? == [own];
            return Ok(has_account.then(|| own.to_owned()));
        }
        let stored = self.list_accounts(organiser, 2).await?.into_iter().filter(|next| next != organiser);
        // A store that was restored from a backup may not know this node's own accounts.
        let own = self.of_organisers.range::<str, _>((Bound::Excluded(organiser), Bound::Unbounded));
        Ok(stored.chain(own.take(1).map(|(next, _)| next.clone())).min())
    }

    /// The account of the organiser that a payment is for, if it has one. The payment's reference begins with as much of the performance's id
    /// as the name of an organiser may take.
    fn find_own_gateway(&self, payment: &PaymentName) -> Option<&Arc<dyn PaymentGateway>> {
        self.of_organisers.get(organiser_of(&payment.order_reference)?)
    }
}

/// An empty name stands for the house.
fn missing_key(organiser: &str) -> GatewayError {
    metrics::counter!("earlybird_payments_misconfigured_total").increment(1);
    GatewayError::Misconfigured(match organiser {
        "" => "payments.toss.secret_key_file is not set".to_owned(),
        _ => format!("payments.toss.organiser_key_files.{organiser} is not set"),
    })
}

#[async_trait]
impl PaymentGateway for MerchantAccounts {
    async fn confirm_charge(&self, charge: &Charge) -> Result<Confirmation, GatewayError> {
        // Nearly all charges succeed, and wait for no question to the store.
        let organiser = organiser_of(&charge.payment.order_reference);
        if organiser.is_some_and(|organiser| self.lacking.lock().contains(organiser)) {
            self.require_key(&charge.payment).await?;
        }
        let account = self.find_own_gateway(&charge.payment).or(self.house.as_ref());
        let outcome = account.ok_or_else(|| missing_key(""))?.confirm_charge(charge).await;
        if matches!(outcome, Err(GatewayError::Declined(_))) {
            self.require_key(&charge.payment).await?;
        }
        outcome
    }

    async fn find_payment(&self, payment: &PaymentName) -> Result<Option<PaymentRecord>, GatewayError> {
        if let Some(own) = self.find_own_gateway(payment)
            && let Some(record) = own.find_payment(payment).await?
        {
            return Ok(Some(record));
        }
        let record = match &self.house {
            Some(house) => house.find_payment(payment).await?,
            None if self.find_own_gateway(payment).is_some() => None,
            None => return Err(missing_key("")),
        };
        if record.is_none() {
            self.require_key(payment).await?;
        }
        Ok(record)
    }

    async fn cancel_payment(&self, cancellation: &Cancellation) -> Result<(), GatewayError> {
        if let Some(own) = self.find_own_gateway(&cancellation.payment) {
            match own.cancel_payment(cancellation).await {
                Err(GatewayError::Unknown { code, .. })
                    if code == NO_SUCH_PAYMENT && self.house.is_some() => {}
                outcome => return outcome,
            }
        }
        let outcome = self.house.as_ref().ok_or_else(|| missing_key(""))?.cancel_payment(cancellation).await;
        if matches!(&outcome, Err(GatewayError::Unknown { code, .. }) if code == NO_SUCH_PAYMENT) {
            self.require_key(&cancellation.payment).await?;
        }
        outcome
    }

    /// Lists one account after the other, the house's first: all, or those that a performance is paid into.
    /// A key is that of the account, behind the organiser's name and a slash.
    async fn list_transactions(
        &self,
        performance: Option<&str>,
        window: Window,
        after: Option<&str>,
        limit: usize,
    ) -> Result<TransactionPage, GatewayError> {
        let (organiser, key) = after.and_then(|after| after.split_once('/')).unwrap_or_default();
        let account =
            if organiser.is_empty() { self.house.as_ref() } else { self.of_organisers.get(organiser) };
        let key = Some(key).filter(|key| !key.is_empty());
        let listed = match account {
            Some(account) => account.list_transactions(None, window, key, limit).await,
            None if organiser.is_empty() => Ok(TransactionPage::default()),
            None => Err(missing_key(organiser)),
        };
        let mut page = match listed {
            // The accounts of the others are listed all the same.
            Err(error) if !organiser.is_empty() => TransactionPage::of_refused_account(organiser, &error),
            listed => listed?,
        };
        page.next_after = match page.next_after.take() {
            Some(next) if key != Some(next.as_str()) => Some(format!("{organiser}/{next}")),
            _ => self.next_account(performance, organiser).await?.map(|next| format!("{next}/")),
        };
        Ok(page)
    }
}
