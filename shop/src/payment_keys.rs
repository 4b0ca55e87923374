//! The public keys of the provider's accounts: the house's, and those of organisers.

use anyhow::ensure;
use earlybird_text::money::TOSS_CURRENCIES;
use serde::{Deserialize, Serialize};

#[derive(Clone, Default, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct PaymentKeys {
    pub(crate) stripe_key: String,
    pub(crate) toss_client_key: String,
}

impl PaymentKeys {
    pub(crate) fn is_empty(&self) -> bool {
        self.stripe_key.is_empty() && self.toss_client_key.is_empty()
    }

    /// Both keys are written into payment pages. The names are those of the two settings.
    pub(crate) fn check(&self, [stripe_name, toss_name]: [&str; 2], uses_widget: bool) -> anyhow::Result<()> {
        ensure!(
            self.stripe_key.is_empty() || self.stripe_key.starts_with("pk_"),
            "{stripe_name} must be a publishable key, which begins with pk_. The secret key belongs to the node."
        );
        ensure!(
            !["_sk_", "_gsk_"].iter().any(|mark| self.toss_client_key.contains(mark)),
            "{toss_name} must be a client key. The secret key belongs to the node."
        );
        ensure!(
            !(uses_widget && self.stripe_key.is_empty() && self.toss_client_key.contains("_ck_")),
            "{toss_name} must be the client key of the payment widget, which begins with live_gck_ or test_gck_"
        );
        Ok(())
    }
}

/// The way in which the shop takes the money for one performance.
pub(crate) struct PaymentAccount<'s> {
    /// Empty if the keys are those outside the tables of organisers.
    pub(crate) organiser: &'s str,
    pub(crate) keys: &'s PaymentKeys,
    pub(crate) uses_stripe: bool,
}

impl PaymentAccount<'_> {
    /// Without Stripe, other currencies are paid by `BeginPayment` and `SettlePayment`.
    pub(crate) fn takes_online(&self, currency: &str) -> bool {
        self.uses_stripe || TOSS_CURRENCIES.contains(&currency)
    }
}
