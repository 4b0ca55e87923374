//! The payment provider that a node is configured for.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Context as _, ensure};
use earlybird_persistence::PaymentStore;

use super::toss::ConnectProvider;
use crate::config::{Gateway, PaymentsConfig, TossConfig, mask_url};
use crate::payments::{MerchantAccounts, OffGateway, PaymentGateway, TossGateway};

/// Sets up the provider that `payments.gateway` names, without sending anything.
///
/// # Errors
/// Its settings cannot work, a secret key cannot be read, or the store does not answer.
pub async fn open_gateway(
    config: &PaymentsConfig,
    connect: impl ConnectProvider,
    store: Arc<dyn PaymentStore>,
) -> anyhow::Result<Arc<dyn PaymentGateway>> {
    Ok(match config.gateway {
        Gateway::Off => {
            tracing::warn!(
                "payments are off: holds are paid by BeginPayment alone until payments.gateway is set"
            );
            Arc::new(OffGateway)
        }
        Gateway::Toss => {
            tracing::info!(base_url = %mask_url(&config.toss.base_url), "payments go through Toss Payments");
            let house = TossGateway::new(config, &connect)?;
            let of_organisers = open_accounts(config, &connect, &house)?;
            let accounts = MerchantAccounts::open(Arc::new(house), of_organisers, store).await;
            Arc::new(accounts.context("cannot record the merchant accounts in the store")?)
        }
    })
}

/// Reads and checks the secret keys as [`open_gateway`] does, without a store.
///
/// # Errors
/// A secret key cannot be read or used.
pub fn check_gateway_keys(config: &PaymentsConfig, connect: impl ConnectProvider) -> anyhow::Result<()> {
    if config.gateway == Gateway::Toss {
        open_accounts(config, &connect, &TossGateway::new(config, &connect)?)?;
    }
    Ok(())
}

/// The accounts of the organisers who have one of their own.
fn open_accounts(
    config: &PaymentsConfig,
    connect: impl ConnectProvider,
    house: &TossGateway,
) -> anyhow::Result<BTreeMap<String, Arc<dyn PaymentGateway>>> {
    let mut accounts: BTreeMap<String, TossGateway> = BTreeMap::new();
    for (organiser, file) in &config.toss.organiser_key_files {
        let name = format!("payments.toss.organiser_key_files.{organiser}");
        let toss =
            TossConfig { secret_key_file: Some(file.clone()), secret_key: None, ..config.toss.clone() };
        let account = TossGateway::new(&PaymentsConfig { toss, ..config.clone() }, &connect)
            .with_context(|| name.clone())?;
        let is_known = account.has_key_of(house) || accounts.values().any(|other| account.has_key_of(other));
        ensure!(!is_known, "{name}: is the key of another account here, whose payments would count twice");
        accounts.insert(organiser.clone(), account);
    }
    let shared = |account: TossGateway| -> Arc<dyn PaymentGateway> { Arc::new(account) };
    Ok(accounts.into_iter().map(|(organiser, account)| (organiser, shared(account))).collect())
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use tempfile::NamedTempFile;

    use super::*;
    use crate::node::network_for_tests::connect_provider;

    fn open_all(toss: TossConfig) -> Result<(), String> {
        let config = PaymentsConfig { gateway: Gateway::Toss, toss, ..PaymentsConfig::default() };
        let house = TossGateway::new(&config, connect_provider).expect("the house has a key");
        open_accounts(&config, connect_provider, &house).map(drop).map_err(|error| format!("{error:#}"))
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
