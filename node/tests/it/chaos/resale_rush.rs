//! `rush resale` against a real node.

use rush::resale::{self, ResaleOptions};

use super::server::Site;
use crate::support::provider;

#[tokio::test(flavor = "multi_thread")]
async fn sold_out_house_resells_seats_to_groups_in_their_order() {
    let provider = provider(0.0).await;
    let site = Site::on_sqlite().paying_through(&provider);
    let _server = site.start().await;
    let plan = concat!(env!("CARGO_MANIFEST_DIR"), "/../venues/theatre.json").into();
    let options = ResaleOptions {
        endpoint: site.endpoint(),
        token: None,
        plan,
        seats: 100,
        groups: 1_000,
        simulator: provider.url(),
        is_stripe: false,
    };
    let report = resale::run(options).await.expect("the house is resold");
    assert!(report.seats_resold >= 90 && report.payouts_minor > 0 && report.faults.is_empty(), "{report:?}");
}
