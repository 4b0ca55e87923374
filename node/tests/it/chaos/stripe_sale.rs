//! An on-sale through a faulty Stripe.

use std::time::Duration;

use rush::onsale::OnsaleOptions;
use toss_sim::Shares;

use super::sale;
use super::server::Site;
use crate::support::{paying_through_stripe, start_stripe};

#[tokio::test(flavor = "multi_thread")]
async fn books_are_equal_after_faults_actions_and_a_killed_node() {
    let shares = Shares {
        decline: 0.02,
        silent_done: 0.005,
        reset_done: 0.005,
        error: 0.005,
        error_done: 0.005,
        ..Shares::default()
    };
    let mut behaviour = stripe_sim::Behaviour {
        latency_median_ms: 20.0,
        shares,
        action: 0.1,
        abandon: 0.2,
        action_ms_max: 500,
        calls_per_second_max: 200,
        errors_last_ms: 1_000,
        ..Default::default()
    };
    let site = Site::on_sqlite()
        .with("PAYMENTS__STRIPE__READ_TIMEOUT", "3s")
        .with("PAYMENTS__STRIPE__ACTION_TIMEOUT", "3s")
        .with("PAYMENTS__STRIPE__PAYMENTS_PER_SECOND_MAX", "200");
    behaviour.webhooks.url = Some(format!("http://{}/webhooks/stripe", site.http()));
    behaviour.webhooks.lose = 0.1;
    let stripe = start_stripe(behaviour).await;
    let settings = paying_through_stripe(&stripe.url(), stripe_sim::SECRET_KEY);
    let site = settings.iter().fold(site, |site, (name, value)| site.with_variable(name, value));
    let server = site.start().await;
    let usual = sale::options(&site, &sale::provider().await, 2.0, Duration::from_secs(8), 5_701);
    let options = OnsaleOptions { toss_sim: None, stripe_sim: Some(stripe.url()), ..usual };
    let (outcome, server) = sale::run(options, async |mut marks| {
        let planned = sale::begun(&mut marks).await.planned;
        sale::answered(&mut marks, planned / 3).await.expect("it goes on");
        server.kill().await;
        site.start().await
    })
    .await;
    sale::conclude(&outcome, server, &site).await;
    let books = stripe.provider().read(stripe_sim::Account::list_books).totals;
    assert!(books.captured > 30 && books.aborted > 0, "{books:?}");
}
