//! Opens the accounts at payment providers that a node has keys for.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::Context as _;
use earlybird_persistence::PaymentStore;

use super::accounts::{IntentAccount, ProviderAccounts, name_account};
use super::http::ConnectProvider;
use super::stripe::StripeAccount;
use crate::config::{Gateway, PaymentsConfig, mask_url};
use crate::payments::{MerchantAccounts, PaymentGateway, TossGateway};

/// Sets up every account that has a key, without sending anything. With `payments.gateway = "off"` there is none.
///
/// # Errors
/// The settings cannot work, a secret key cannot be read, or the store does not answer.
pub async fn open_gateway(
    config: &PaymentsConfig,
    connect: impl ConnectProvider,
    store: Arc<dyn PaymentStore>,
) -> anyhow::Result<ProviderAccounts> {
    let mut accounts =
        ProviderAccounts { config: config.clone(), direct: None, with_intents: BTreeMap::new() };
    if config.gateway == Gateway::Off {
        tracing::warn!(
            "payments are off: holds are paid by BeginPayment alone until payments.gateway is set"
        );
        return Ok(accounts);
    }
    let mut toss = open_toss_accounts(config, &connect)?;
    if !toss.is_empty() {
        tracing::info!(base_url = %mask_url(&config.toss.base_url), "payments go through Toss Payments");
        let opened = MerchantAccounts::open(toss.remove(""), toss, Arc::clone(&store)).await;
        accounts.direct = Some(Arc::new(opened.context("cannot record the merchant accounts in the store")?));
    }
    for (organiser, account) in open_stripe_accounts(config, &connect)? {
        let name = name_account(Gateway::Stripe.name(), &organiser);
        tracing::info!(base_url = %mask_url(&config.stripe.base_url), account = name, "payments go through Stripe");
        let gateway = Arc::new(account.start(&name, &store));
        accounts.with_intents.insert(name, IntentAccount { provider: Gateway::Stripe, organiser, gateway });
    }
    Ok(accounts)
}

/// Reads and checks the secret keys as [`open_gateway`] does, without a store.
///
/// # Errors
/// A secret key cannot be read or used.
pub fn check_gateway_keys(config: &PaymentsConfig, connect: impl ConnectProvider) -> anyhow::Result<()> {
    if config.gateway != Gateway::Off {
        open_toss_accounts(config, &connect)?;
        open_stripe_accounts(config, &connect)?;
    }
    Ok(())
}

/// By organiser; the house has an empty name.
fn open_toss_accounts(
    config: &PaymentsConfig,
    connect: impl ConnectProvider,
) -> anyhow::Result<BTreeMap<String, Arc<dyn PaymentGateway>>> {
    let open = |(organiser, key)| {
        let gateway: Arc<dyn PaymentGateway> = Arc::new(TossGateway::new(config, &key, &connect)?);
        Ok((organiser, gateway))
    };
    config.toss.settings().read_keys()?.into_iter().map(open).collect()
}

fn open_stripe_accounts(
    config: &PaymentsConfig,
    connect: impl ConnectProvider,
) -> anyhow::Result<Vec<(String, StripeAccount)>> {
    let open = |(organiser, key): (String, _)| {
        let account = StripeAccount::new(config, &organiser, &key, &connect)?;
        Ok((organiser, account))
    };
    config.stripe.settings().read_keys()?.into_iter().map(open).collect()
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use tempfile::NamedTempFile;

    use super::*;
    use crate::config::TossConfig;
    use crate::node::network_for_tests::connect_provider;

    fn open_all(toss: TossConfig) -> Result<(), String> {
        let config = PaymentsConfig { gateway: Gateway::Toss, toss, ..PaymentsConfig::default() };
        check_gateway_keys(&config, connect_provider).map_err(|error| format!("{error:#}"))
    }

    fn key_file(key: &str) -> NamedTempFile {
        let mut file = NamedTempFile::new().expect("a file");
        file.write_all(key.as_bytes()).expect("a file");
        file
    }

    #[test]
    fn organisers_have_keys_of_their_own() {
        let [blue, red, house] = ["test_blue\n", "test_red", "test_house"].map(key_file);
        let open = |files: &[(&str, &NamedTempFile)]| {
            let toss = TossConfig {
                base_url: "http://127.0.0.1:1".into(),
                secret_key: Some("test_house".into()),
                organiser_key_files: files
                    .iter()
                    .map(|(name, file)| ((*name).to_owned(), file.path().to_owned()))
                    .collect(),
                ..TossConfig::default()
            };
            open_all(toss)
        };
        open(&[]).expect("the house's account alone");
        open(&[("blue", &blue), ("red", &red)]).expect("three accounts");
        for doubled in [[("blue", &blue), ("red", &blue)], [("blue", &blue), ("red", &house)]] {
            let error = open(&doubled).unwrap_err();
            assert!(error.contains("organiser_key_files.red: is the key of another account"), "{error}");
        }
    }

    #[test]
    fn a_malformed_key_is_refused_and_not_shown() {
        for key in ["", "live_hidden\n"] {
            let toss = TossConfig { secret_key: Some(key.into()), ..TossConfig::default() };
            assert!(!format!("{toss:?}").contains("hidden"));
            assert_eq!(
                open_all(toss).unwrap_err(),
                "payments.toss.secret_key: must have printable ASCII characters alone"
            );
        }
    }

    #[test]
    fn a_key_that_is_not_there_is_named() {
        let organiser_key_files = BTreeMap::from([("blue".to_owned(), "no/such/file".into())]);
        let toss = TossConfig {
            base_url: "http://127.0.0.1:1".into(),
            secret_key: Some("test_house".into()),
            organiser_key_files,
            ..TossConfig::default()
        };
        let error = open_all(toss).unwrap_err();
        assert!(error.contains("organiser_key_files.blue") && error.contains("no/such/file"), "{error}");
    }
}
