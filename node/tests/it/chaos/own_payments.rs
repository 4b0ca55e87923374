//! An on-sale in which a service of the business moves the money.

use std::time::Duration;

use rush::onsale::OnsaleOptions;
use rush::transport::Mode;

use super::sale;
use super::server::Site;

/// The service is killed now and then after each of its steps, and the node once.
#[tokio::test(flavor = "multi_thread")]
async fn a_payment_service_that_is_killed_at_any_moment_leaves_one_outcome() {
    let provider = sale::provider().await;
    let site = Site::on_sqlite().paying_through(&provider);
    let server = site.start().await;
    let options = OnsaleOptions {
        mode: Mode::OwnPayments,
        toss_sim: None,
        ..sale::options(&site, &provider, 2.0, Duration::from_secs(10), 5_113)
    };
    let (outcome, server) = sale::run(options, async |mut marks| {
        let planned = sale::begun(&mut marks).await.planned;
        sale::answered(&mut marks, planned / 3).await.expect("it goes on");
        server.kill().await;
        site.start().await
    })
    .await;
    assert!(outcome.report.money.orders > 30, "{:?}", outcome.report.money);
    sale::conclude(&outcome, server, &site).await;
    let books = provider.provider().read(toss_sim::ledger::Ledger::totals);
    assert_eq!(books.captured_amount, 0, "nobody has asked the provider");
}
