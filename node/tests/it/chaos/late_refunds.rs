//! The end of `rush onsale` while buyers are still returning their orders.

use std::time::Duration;

use rush::onsale::OnsaleOptions;
use toss_sim::Behaviour;

use super::sale;
use super::server::Site;
use crate::support::provider_that;

#[tokio::test(flavor = "multi_thread")]
async fn seats_of_the_last_refunds_are_sold_again() {
    let provider = provider_that(Behaviour::default()).await;
    let site = Site::on_sqlite().paying_through(&provider);
    let server = site.start().await;
    let options =
        OnsaleOptions { refund: 1.0, ..sale::options(&site, &provider, 0.5, Duration::from_secs(3), 49) };
    let (outcome, ()) = sale::run(options, async |_| ()).await;

    assert!(outcome.report.money.refunds > 0, "orders were refunded");
    assert!(outcome.sold_out, "{:?}", outcome.report.seats.counts);
    sale::conclude(&outcome, server, &site).await;
}
