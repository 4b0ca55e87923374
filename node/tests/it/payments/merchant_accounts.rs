//! Organisers with merchant accounts of their own. Each account is at a provider of its own, which shows where money is.

use std::collections::BTreeMap;
use std::sync::Arc;

use earlybird_core::payments::{
    Charge, GatewayError, MerchantAccounts, PaymentGateway, PaymentName, Window, order_reference,
};
use earlybird_engine::{HoldId, Timestamp};
use earlybird_persistence::Store;
use tempfile::TempDir;

use super::gateway::{GatewayShop, charge, refund};

/// A charge of 150,000 won for a hold of this performance.
fn charge_for(performance: &str) -> Charge {
    let order_reference = order_reference(&performance.into(), None, HoldId(7));
    let charge = charge(performance);
    Charge { payment: PaymentName { order_reference, ..charge.payment }, ..charge }
}

async fn open_store(folder: &TempDir) -> Arc<dyn Store> {
    let url = format!("sqlite://{}", folder.path().join("test.db").display());
    earlybird_persistence::open(&url).await.expect("the store opens")
}

const ALL_TIME: Window = Window { from: Timestamp(1_600_000_000_000), to: Timestamp(4_000_000_000_000) };

/// The organisers whose accounts are not listed, and the payment keys of all other transactions.
async fn list_all(accounts: &MerchantAccounts, limit: usize) -> (Vec<String>, Vec<String>) {
    let (mut refused, mut listed, mut after) = (Vec::new(), Vec::new(), None::<String>);
    loop {
        let page =
            accounts.list_transactions(None, ALL_TIME, after.as_deref(), limit).await.expect("it answers");
        refused.extend(page.refused_account);
        listed.extend(page.transactions.into_iter().map(|movement| movement.payment.payment_key));
        after = page.next_after;
        if after.is_none() {
            return (refused, listed);
        }
    }
}

#[tokio::test]
async fn organisers_are_paid_into_their_own_accounts() {
    let (house, blue) = (GatewayShop::open().await, GatewayShop::open().await);
    // What each of them has taken and given back.
    let sums = || {
        [&house.simulator, &blue.simulator].map(|simulator| {
            let totals = simulator.provider().read(|ledger| ledger.totals());
            [totals.captured_amount, totals.refunded_amount]
        })
    };
    let early = charge_for("blue--aida");
    house.gateway.confirm_charge(&early).await.expect("the organiser has no account yet");
    let own: Arc<dyn PaymentGateway> = Arc::new(blue.gateway);
    let (own, folder) = (BTreeMap::from([("blue".to_owned(), own)]), TempDir::new().expect("a folder"));
    let accounts = MerchantAccounts::open(Some(Arc::new(house.gateway)), own, open_store(&folder).await)
        .await
        .expect("the store answers");

    for (performance, expected) in [
        ("blue--carmen", [[150_000, 0], [150_000, 0]]),
        ("carmen", [[300_000, 0], [150_000, 0]]),
        ("blue-square--carmen", [[450_000, 0], [150_000, 0]]),
    ] {
        let charge = charge_for(performance);
        accounts.confirm_charge(&charge).await.expect("it is captured");
        assert_eq!(sums(), expected, "{performance}");
        assert!(accounts.find_payment(&charge.payment).await.expect("it answers").is_some());
    }

    assert!(accounts.find_payment(&early.payment).await.expect("it answers").is_some());
    for (charge, expected) in [
        (&early, [[450_000, 150_000], [150_000, 0]]),
        (&charge_for("blue--carmen"), [[450_000, 150_000], [150_000, 150_000]]),
    ] {
        accounts.cancel_payment(&refund(charge, 150_000, 1)).await.expect("it goes back");
        assert_eq!(sums(), expected);
    }
    let unknown = accounts.cancel_payment(&refund(&charge_for("blue--tosca"), 1, 1)).await;
    assert!(matches!(unknown, Err(GatewayError::Unknown { is_answered: true, .. })), "{unknown:?}");

    let (_, listed) = list_all(&accounts, 1).await;
    let house = ["blue--aida", "carmen", "blue-square--carmen", "blue--aida"];
    assert_eq!(listed, [&house[..], &["blue--carmen"; 2]].concat());
    let gone = accounts.list_transactions(None, ALL_TIME, Some("red/x"), 1).await.expect("it answers");
    assert_eq!(gone.refused_account.as_deref(), Some("red"), "the rest would be left out unnoticed");
}

#[tokio::test]
async fn an_account_that_does_not_answer_hides_no_other() {
    let (house, blue) = (GatewayShop::open().await, GatewayShop::open().await);
    drop(blue.simulator);
    let own: Arc<dyn PaymentGateway> = Arc::new(blue.gateway);
    let (own, folder) = (BTreeMap::from([("blue".to_owned(), own)]), TempDir::new().expect("a folder"));
    let accounts = MerchantAccounts::open(Some(Arc::new(house.gateway)), own, open_store(&folder).await)
        .await
        .expect("the store answers");
    accounts.confirm_charge(&charge_for("aida")).await.expect("it is captured");
    assert_eq!(list_all(&accounts, 100).await, (vec!["blue".to_owned()], vec!["aida".to_owned()]));
}

#[tokio::test]
async fn an_account_with_a_wrong_key_hides_no_other() {
    let (house, red) = (GatewayShop::open().await, GatewayShop::open().await);
    let blue = GatewayShop::with_key("test_sk_another").await;
    let own = [("blue", blue.gateway), ("red", red.gateway)];
    let own = own.map(|(name, gateway)| (name.to_owned(), Arc::new(gateway) as Arc<dyn PaymentGateway>));
    let folder = TempDir::new().expect("a folder");
    let accounts =
        MerchantAccounts::open(Some(Arc::new(house.gateway)), own.into(), open_store(&folder).await)
            .await
            .expect("the store answers");
    accounts.confirm_charge(&charge_for("red--aida")).await.expect("it is captured");

    assert_eq!(list_all(&accounts, 100).await, (vec!["blue".to_owned()], vec!["red--aida".to_owned()]));
    // A report of one performance uses no key of another organiser.
    for (performance, after, next) in [
        ("red--aida", None, Some("red/")),
        ("red--aida", Some("blue/"), None),
        ("green--aida", None, None),
        ("aida", None, None),
    ] {
        let page =
            accounts.list_transactions(Some(performance), ALL_TIME, after, 100).await.expect("it answers");
        assert_eq!(page.next_after.as_deref(), next, "{performance}");
    }
}

#[tokio::test]
async fn a_node_without_an_organisers_key_decides_nothing_of_their_payments() {
    let (house, blue) = (GatewayShop::open().await, GatewayShop::open().await);
    let folder = TempDir::new().expect("a folder");
    let store = open_store(&folder).await;
    let house: Arc<dyn PaymentGateway> = Arc::new(house.gateway);
    let open = async |own| {
        MerchantAccounts::open(Some(Arc::clone(&house)), own, store.clone()).await.expect("the store answers")
    };
    let without = open(BTreeMap::new()).await;
    let (early, late) = (charge_for("blue--aida"), charge_for("blue--carmen"));
    without.confirm_charge(&early).await.expect("the organiser has no account yet");
    let own: Arc<dyn PaymentGateway> = Arc::new(blue.gateway);
    let with = open(BTreeMap::from([("blue".to_owned(), own)])).await;
    with.confirm_charge(&late).await.expect("it is captured");

    let missing = GatewayError::Misconfigured("payments.toss.organiser_key_files.blue is not set".into());
    let restarted = open(BTreeMap::new()).await;
    assert_eq!(restarted.confirm_charge(&late).await, Err(missing.clone()));
    assert_eq!(without.find_payment(&late.payment).await, Err(missing.clone()));
    assert_eq!(without.confirm_charge(&late).await, Err(missing.clone()));
    assert_eq!(without.cancel_payment(&refund(&late, 1, 1)).await, Err(missing));
    assert_eq!(list_all(&without, 100).await, (vec!["blue".to_owned()], vec!["blue--aida".to_owned()]));

    without.cancel_payment(&refund(&early, 1, 1)).await.expect("that is the house's");
    without.confirm_charge(&charge_for("black--aida")).await.expect("and so is that of other organisers");
}
