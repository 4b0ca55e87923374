//! `[payments.stripe]`.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::Context as _;
use secrecy::{ExposeSecret as _, SecretString};
use serde::{Deserialize, Serialize};

use super::check::Checks;
use super::provider::{ProviderSettings, read_secret_setting};
use super::secret_file::read_secret;
use super::value::{duration, secret};

const BASE_URL: &str = "https://api.stripe.com";
/// Methods that take days to succeed, or that cannot be confirmed with a ConfirmationToken.
const UNFIT_METHODS: [&str; 13] = [
    "acss_debit",
    "au_becs_debit",
    "bacs_debit",
    "blik",
    "boleto",
    "customer_balance",
    "konbini",
    "multibanco",
    "nz_bank_account",
    "oxxo",
    "sepa_debit",
    "sofort",
    "us_bank_account",
];

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct StripeConfig {
    pub base_url: String,
    pub secret_key_file: Option<PathBuf>,
    #[serde(skip_serializing_if = "Option::is_none", with = "secret")]
    pub secret_key: Option<SecretString>,
    pub webhook_secret_file: Option<PathBuf>,
    #[serde(skip_serializing_if = "Option::is_none", with = "secret")]
    pub webhook_secret: Option<SecretString>,
    pub installation: String,
    pub payment_methods: Vec<String>,
    #[serde(with = "duration")]
    pub action_timeout: Duration,
    pub payments_per_second_max: usize,
    #[serde(with = "duration")]
    pub connect_timeout: Duration,
    #[serde(with = "duration")]
    pub read_timeout: Duration,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub organiser_key_files: BTreeMap<String, PathBuf>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub organiser_webhook_secret_files: BTreeMap<String, PathBuf>,
}

impl Default for StripeConfig {
    fn default() -> Self {
        Self {
            base_url: BASE_URL.to_owned(),
            secret_key_file: None,
            secret_key: None,
            webhook_secret_file: None,
            webhook_secret: None,
            installation: String::new(),
            payment_methods: vec!["card".to_owned()],
            action_timeout: Duration::from_secs(600),
            payments_per_second_max: 25,
            connect_timeout: Duration::from_secs(3),
            read_timeout: Duration::from_secs(30),
            organiser_key_files: BTreeMap::new(),
            organiser_webhook_secret_files: BTreeMap::new(),
        }
    }
}

impl PartialEq for StripeConfig {
    /// Secrets have no `PartialEq`, and are masked when serialised.
    fn eq(&self, other: &Self) -> bool {
        let expose = |config: &Self| {
            [&config.secret_key, &config.webhook_secret]
                .map(|secret| Some(secret.as_ref()?.expose_secret().to_owned()))
        };
        toml::to_string(self) == toml::to_string(other) && expose(self) == expose(other)
    }
}

impl StripeConfig {
    #[must_use]
    pub fn settings(&self) -> ProviderSettings<'_> {
        ProviderSettings {
            name: "stripe",
            base_url: &self.base_url,
            secret_key_file: self.secret_key_file.as_deref(),
            secret_key: self.secret_key.as_ref(),
            connect_timeout: self.connect_timeout,
            read_timeout: self.read_timeout,
            organiser_key_files: &self.organiser_key_files,
        }
    }

    /// The signing secret of an organiser's webhook endpoint, or with an empty name of the house's.
    ///
    /// # Errors
    /// Its file cannot be read, or it is no signing secret.
    pub fn read_webhook_secret(&self, organiser: &str) -> anyhow::Result<Option<SecretString>> {
        let (setting, secret) = if organiser.is_empty() {
            let setting = "payments.stripe.webhook_secret".to_owned();
            let secret = read_secret_setting(
                &setting,
                self.webhook_secret_file.as_deref(),
                self.webhook_secret.as_ref(),
            )?;
            (setting, secret)
        } else {
            let setting = format!("payments.stripe.organiser_webhook_secret_files.{organiser}");
            let read =
                |file: &PathBuf| read_secret(file).with_context(|| format!("{setting} {}", file.display()));
            let secret = self.organiser_webhook_secret_files.get(organiser).map(read).transpose()?;
            (setting, secret)
        };
        let is_secret =
            |text: &str| text.starts_with("whsec_") && text.bytes().all(|byte| byte.is_ascii_graphic());
        anyhow::ensure!(
            secret.as_ref().is_none_or(|secret| is_secret(secret.expose_secret())),
            "{setting}: must be a signing secret, which begins with whsec_ and has no spaces"
        );
        Ok(secret)
    }

    pub(super) fn check(&self, is_default: bool, is_used: bool, checks: &mut Checks) {
        self.settings().check(is_default, is_used, BASE_URL, checks);
        checks.require_duration_s("payments.stripe.action_timeout", self.action_timeout, 1, 3_600);
        checks.require_number(
            "payments.stripe.payments_per_second_max",
            self.payments_per_second_max,
            1,
            100_000,
        );
        if self.webhook_secret.is_some() && self.webhook_secret_file.is_some() {
            checks.add_fault(
                "payments.stripe.webhook_secret",
                "is given twice: webhook_secret_file is also set",
            );
        }
        for organiser in self.organiser_webhook_secret_files.keys() {
            if !self.organiser_key_files.contains_key(organiser) {
                let setting = format!("payments.stripe.organiser_webhook_secret_files.{organiser}");
                checks.add_fault(setting, "names an organiser without a key in organiser_key_files");
            }
        }
        if self.installation.len() > 40 || !self.installation.bytes().all(|byte| byte.is_ascii_graphic()) {
            checks.add_fault(
                "payments.stripe.installation",
                "must have at most 40 ASCII characters, without spaces",
            );
        }
        let methods = "payments.stripe.payment_methods";
        if self.payment_methods.is_empty() {
            checks.add_fault(methods, "must name a method, such as \"card\"");
        }
        for method in &self.payment_methods {
            if UNFIT_METHODS.contains(&method.as_str()) {
                checks.add_fault(
                    methods,
                    format!("{method:?} is not supported: a payment must be final within minutes"),
                );
            } else if method.is_empty()
                || !method.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_'))
            {
                checks.add_fault(
                    methods,
                    format!("{method:?} is not one of Stripe's names, such as \"card\" or \"ideal\""),
                );
            }
        }
    }
}
