//! `[payments]` and `[payments.toss]`: the payment providers.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use secrecy::{ExposeSecret as _, SecretString};
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::check::Checks;
use super::provider::ProviderSettings;
use super::stripe::StripeConfig;
use super::value::{duration, secret};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct PaymentsConfig {
    pub gateway: Gateway,
    /// Whether the operator's own service takes the payments that the provider cannot charge.
    pub own_service: bool,
    pub concurrency_max: usize,
    #[serde(with = "duration")]
    pub retry_after: Duration,
    #[serde(with = "duration")]
    pub reconcile_every: Duration,
    pub cancellation_refunds_per_second_max: usize,
    /// The provider for new payments of organisers who have a key of both.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub organiser_gateways: BTreeMap<String, Gateway>,
    pub toss: TossConfig,
    pub stripe: StripeConfig,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
#[serde(rename_all = "lowercase")]
pub enum Gateway {
    Off,
    Toss,
    Stripe,
}

impl Gateway {
    pub const PROVIDERS: [Self; 2] = [Self::Toss, Self::Stripe];
    /// The provider of orders without a stored route.
    pub const OF_DEFAULT_ROUTE: Self = Self::Toss;

    /// The name in settings, in orders, and in the path of its webhooks.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}

const TOSS_URL: &str = "https://api.tosspayments.com";

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct TossConfig {
    pub base_url: String,
    pub secret_key_file: Option<PathBuf>,
    #[serde(skip_serializing_if = "Option::is_none", with = "secret")]
    pub secret_key: Option<SecretString>,
    #[serde(with = "duration")]
    pub connect_timeout: Duration,
    #[serde(with = "duration")]
    pub read_timeout: Duration,
    /// Secret keys of organisers with merchant accounts of their own, by the organiser's name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub organiser_key_files: BTreeMap<String, PathBuf>,
}

impl Default for PaymentsConfig {
    fn default() -> Self {
        Self {
            gateway: Gateway::Off,
            own_service: false,
            concurrency_max: 1_024,
            retry_after: Duration::from_millis(200),
            reconcile_every: Duration::from_secs(3_600),
            cancellation_refunds_per_second_max: 50,
            organiser_gateways: BTreeMap::new(),
            toss: TossConfig::default(),
            stripe: StripeConfig::default(),
        }
    }
}

impl Default for TossConfig {
    fn default() -> Self {
        Self {
            base_url: TOSS_URL.to_owned(),
            secret_key_file: None,
            secret_key: None,
            connect_timeout: Duration::from_secs(3),
            read_timeout: Duration::from_secs(30),
            organiser_key_files: BTreeMap::new(),
        }
    }
}

impl PartialEq for TossConfig {
    fn eq(&self, other: &Self) -> bool {
        let key = |config: &Self| config.secret_key.as_ref().map(|key| key.expose_secret().to_owned());
        let rest = |config: &Self| {
            (
                config.base_url.clone(),
                config.secret_key_file.clone(),
                config.connect_timeout,
                config.read_timeout,
                config.organiser_key_files.clone(),
            )
        };
        rest(self) == rest(other) && key(self) == key(other)
    }
}

impl PaymentsConfig {
    pub(super) fn check(&self, checks: &mut Checks) {
        checks.require_number("payments.concurrency_max", self.concurrency_max, 1, 100_000);
        checks.require_duration_ms("payments.retry_after", self.retry_after, 1, 30_000);
        checks.require_duration_s("payments.reconcile_every", self.reconcile_every, 60, 7 * 86_400);
        let per_second = self.cancellation_refunds_per_second_max;
        checks.require_number("payments.cancellation_refunds_per_second_max", per_second, 1, 10_000);
        let is_on = self.gateway != Gateway::Off;
        self.toss.settings().check(self.gateway == Gateway::Toss, is_on, TOSS_URL, checks);
        self.stripe.check(self.gateway == Gateway::Stripe, is_on, checks);
        for (organiser, gateway) in &self.organiser_gateways {
            if !self.has_organiser_key(*gateway, organiser) {
                let what = "must name a provider whose organiser_key_files has this organiser";
                checks.add_fault(format!("payments.organiser_gateways.{organiser}"), what);
            }
        }
        for organiser in self.toss.organiser_key_files.keys() {
            if self.has_organiser_key(Gateway::Stripe, organiser)
                && !self.organiser_gateways.contains_key(organiser)
            {
                let what =
                    "is needed, because the organiser has keys of both providers: \"toss\" or \"stripe\"";
                checks.add_fault(format!("payments.organiser_gateways.{organiser}"), what);
            }
        }
    }

    pub(crate) fn has_organiser_key(&self, gateway: Gateway, organiser: &str) -> bool {
        match gateway {
            Gateway::Off => false,
            Gateway::Toss => self.toss.organiser_key_files.contains_key(organiser),
            Gateway::Stripe => self.stripe.organiser_key_files.contains_key(organiser),
        }
    }

    /// The provider of an organiser's own account for new payments; none if they go to the house's.
    pub fn find_organiser_gateway(&self, organiser: &str) -> Option<Gateway> {
        let with_key =
            || Gateway::PROVIDERS.into_iter().find(|gateway| self.has_organiser_key(*gateway, organiser));
        self.organiser_gateways.get(organiser).copied().or_else(with_key)
    }
}

impl TossConfig {
    #[must_use]
    pub fn settings(&self) -> ProviderSettings<'_> {
        ProviderSettings {
            name: "toss",
            base_url: &self.base_url,
            secret_key_file: self.secret_key_file.as_deref(),
            secret_key: self.secret_key.as_ref(),
            connect_timeout: self.connect_timeout,
            read_timeout: self.read_timeout,
            organiser_key_files: &self.organiser_key_files,
        }
    }
}
