//! The public keys of the provider's accounts: the house's, and those of organisers.

use anyhow::ensure;
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1;
use serde::{Deserialize, Serialize};

use crate::answer::Answer;
use crate::node::Outcome;
use crate::settings::Settings;
use crate::shop::Shop;
use crate::visit::Visit;

/// Without Stripe, other currencies are paid by `BeginPayment` and `SettlePayment`.
const TOSS_CURRENCIES: [&str; 3] = ["KRW", "USD", "JPY"];

#[derive(Clone, Default, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct PaymentKeys {
    pub(crate) stripe_key: String,
    pub(crate) toss_client_key: String,
}

impl PaymentKeys {
    pub(crate) fn of_house(settings: &Settings) -> Self {
        Self { stripe_key: settings.stripe_key.clone(), toss_client_key: settings.toss_client_key.clone() }
    }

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
    organiser: &'s str,
    pub(crate) keys: &'s PaymentKeys,
    pub(crate) uses_stripe: bool,
}

impl PaymentAccount<'_> {
    pub(crate) fn takes_online(&self, currency: &str) -> bool {
        self.uses_stripe || TOSS_CURRENCIES.contains(&currency)
    }
}

impl Shop {
    /// The account of the performance in a path, or else the house's.
    pub(crate) fn choose_account(&self, path: &str) -> PaymentAccount<'_> {
        let id = path.split_once("/performances/").and_then(|(_, rest)| rest.split('/').next());
        let own = id.and_then(organiser_of).and_then(|name| self.settings.organisers.get_key_value(name));
        let (organiser, keys) = own.map_or(("", &self.house_keys), |(name, keys)| (name.as_str(), keys));
        PaymentAccount { organiser, keys, uses_stripe: self.simulates_stripe || !keys.stripe_key.is_empty() }
    }

    /// The setting that the node's account needs, if the shop would use another. Every payment would fail then.
    pub(crate) fn find_missing_key(
        &self,
        account: &PaymentAccount<'_>,
        quote: &v1::PriceQuote,
    ) -> Option<String> {
        let needs_stripe = quote.payment_provider == "stripe";
        // A shop without tables may be one organiser's own.
        let is_same_owner =
            account.organiser == quote.payment_organiser || self.settings.organisers.is_empty();
        let fits = is_same_owner && account.uses_stripe == needs_stripe && !account.keys.is_empty();
        let key = if needs_stripe { "stripe_key" } else { "toss_client_key" };
        match quote.payment_organiser.as_str() {
            _ if fits || self.is_simulated || quote.payment_provider.is_empty() => None,
            "" => Some(key.to_owned()),
            organiser => Some(format!("organisers.{organiser}.{key}")),
        }
    }
}

/// `earlybird doctor` compares these with the node's keys. The house has an empty name.
pub(crate) async fn send_keys(visit: &Visit) -> Outcome<Answer> {
    let mut keys = visit.shop.settings.organisers.clone();
    keys.insert(String::new(), visit.shop.house_keys.clone());
    Ok(Answer::json(&serde_json::json!((!visit.shop.is_simulated).then_some(keys))))
}
