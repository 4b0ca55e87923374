//! Compares the public keys of each shop with the node's secret keys. A token works only in the account and the mode that made it.

use std::collections::BTreeMap;

use earlybird_core::config::{Config, Gateway};
use earlybird_core::payments::KeyProbe;
use futures::future::join_all;

use super::diagnosis::{Diagnosis, limit_time};
use super::websites::fetch_page;

/// By organiser, and then by setting. The house has an empty name.
type PublicKeys = BTreeMap<String, BTreeMap<String, String>>;

pub(super) async fn compare_shop_keys(config: &Config, probes: &[KeyProbe]) -> Vec<Diagnosis> {
    let compare = async |origin: &String| {
        // A website of the venue's own has no such page.
        let (_, page) = limit_time(fetch_page(&format!("{origin}/payment-keys"))).await.ok()?;
        let keys: PublicKeys = serde_json::from_str(&page).ok()?;
        // The key of a former provider serves only refunds.
        let selling = probes.iter().filter(|probe| {
            probe.provider
                == config.payments.find_organiser_gateway(&probe.organiser).unwrap_or(config.payments.gateway)
        });
        Some(selling.filter_map(|probe| find_misfit(origin, &keys, probe)).collect::<Vec<_>>())
    };
    join_all(config.browsers.origins.iter().map(compare)).await.into_iter().flatten().flatten().collect()
}

fn find_misfit(origin: &str, keys: &PublicKeys, probe: &KeyProbe) -> Option<Diagnosis> {
    let name = if probe.provider == Gateway::Stripe { "stripe_key" } else { "toss_client_key" };
    let setting = if probe.organiser.is_empty() {
        name.to_owned()
    } else {
        format!("organisers.{}.{name}", probe.organiser)
    };
    let fix = format!("Set {setting} in the shop to the public key of the node's account and mode.");
    let key = keys.get(&probe.organiser).and_then(|keys| keys.get(name)).filter(|key| !key.is_empty());
    // The shop may sell for one account alone.
    let missing = Diagnosis::warning(
        "payments",
        format!("{origin} has no {setting}. Payments to that account fail there with any other key"),
        &fix,
    );
    let Some(key) = key else { return Some(missing) };
    let [shops, nodes] = [key.trim_start_matches("pk_").starts_with("test_"), probe.is_test_key]
        .map(|is_test| if is_test { "test" } else { "live" });
    let text = format!(
        "{setting} of {origin} is a {shops} key, and the node has a {nodes} key, so every payment fails"
    );
    (shops != nodes).then(|| Diagnosis::problem("payments", text, &fix))
}
