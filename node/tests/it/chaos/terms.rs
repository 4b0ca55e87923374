//! An operator who changes the terms of a sale and interrupts it in the burst. Each time the node is killed about when it answers, and is
//! then asked the same again.

use std::time::Duration;

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::admin_client::AdminClient;
use earlybird_proto::v1::catalog_client::CatalogClient;
use rand::RngExt;
use rand::rngs::StdRng;
use rush::onsale::OnsaleOptions;
use tonic::Status;
use tonic::transport::Channel;

use super::house::{Client, connect, reason, request_id};
use super::server::{ChaosServer, Site};
use super::{PATIENCE, chance, eventually, sale};

/// The node is killed so soon after it was asked.
const KILLED_WITHIN: Duration = Duration::from_millis(60);

/// The only performance that there is.
async fn find_performance(catalog: &CatalogClient<Channel>) -> v1::Performance {
    let list = v1::ListPerformancesRequest::default();
    let page = catalog.clone().list_performances(list).await.expect("a page").into_inner();
    page.performances.into_iter().next().expect("the one that is sold")
}

pub(super) fn rename(name: &str, display_name: &str) -> v1::UpdatePerformanceRequest {
    let (name, display_name) = (name.to_owned(), display_name.to_owned());
    v1::UpdatePerformanceRequest {
        performance: Some(v1::Performance { name, display_name, ..Default::default() }),
        update_mask: Some(prost_types::FieldMask { paths: vec!["display_name".into()] }),
        request_id: request_id(),
        ..Default::default()
    }
}

fn pause(name: &str) -> v1::PauseSaleRequest {
    let (performance, reason) = (name.to_owned(), "a lamp has fallen".to_owned());
    v1::PauseSaleRequest { performance, reason, request_id: request_id(), holds_wait: false }
}

/// Asks for a change while the node is killed, and again until there is an answer. Returns the next process.
async fn ask_and_kill(
    site: &Site,
    server: ChaosServer,
    rng: &mut StdRng,
    ask: &impl AsyncFn() -> Result<(), Status>,
) -> ChaosServer {
    let wait = KILLED_WITHIN.mul_f64(rng.random_range(0.0..1.0));
    let kill = async {
        // Nothing is waited for here: the kill is to come at a moment that nothing announces.
        tokio::time::sleep(wait).await;
        server.kill().await;
        site.start().await
    };
    let (_, server) = tokio::join!(ask(), kill);
    eventually("the change is acknowledged", async || ask().await.ok()).await;
    server
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_changed_in_the_burst_is_changed_once() {
    let mut rng = chance("what_is_changed_in_the_burst_is_changed_once", 3_907);
    let provider = sale::provider().await;
    let site = Site::on_sqlite().paying_through(&provider);
    let mut server = site.start().await;
    let options = sale::options(&site, &provider, 4.0, Duration::from_secs(10), 3_907);
    let options = OnsaleOptions { dearer_after: Some(options.duration / 10), ..options };
    let channel = connect(&site.endpoint());
    let (admin, catalog) = (AdminClient::new(channel.clone()), CatalogClient::new(channel));
    let (outcome, server) = sale::run(options, async |mut marks| {
        let planned = sale::begun(&mut marks).await.planned;
        let name = find_performance(&catalog).await.name;
        sale::answered(&mut marks, planned / 6).await.expect("it goes on");
        let update = rename(&name, "Another tenor");
        let ask = async || admin.clone().update_performance(update.clone()).await.map(drop);
        server = ask_and_kill(&site, server, &mut rng, &ask).await;

        sale::answered(&mut marks, planned / 3).await.expect("it goes on");
        let pause = pause(&name);
        let ask = async || admin.clone().pause_sale(pause.clone()).await.map(drop);
        server = ask_and_kill(&site, server, &mut rng, &ask).await;
        let id = name.strip_prefix("performances/").expect("a name");
        let refused = Client::of(&site.endpoint()).hold(id, "ann", &[0], PATIENCE).await;
        assert_eq!(reason(&refused.expect_err("it is paused")), Reason::SalePaused.as_str_name());
        let resume = v1::ResumeSaleRequest { performance: name.clone(), request_id: request_id() };
        let ask = async || admin.clone().resume_sale(resume.clone()).await.map(drop);
        server = ask_and_kill(&site, server, &mut rng, &ask).await;

        sale::answered(&mut marks, planned / 2).await.expect("it goes on");
        let update = rename(&name, "The first tenor");
        let ask = async || admin.clone().update_performance(update.clone()).await.map(drop);
        ask_and_kill(&site, server, &mut rng, &ask).await
    })
    .await;
    let shown = find_performance(&catalog).await;
    assert_eq!((shown.display_name.as_str(), shown.pause), ("The first tenor", None));
    assert_eq!(shown.etag, "3", "each update has one effect, that of the prices too");
    let rise =
        outcome.report.checks.iter().find(|line| line.description.starts_with("holds keep their prices"));
    assert!(rise.is_some_and(|line| line.checked > 0), "some seats are sold at the new prices: {rise:?}");
    sale::conclude(&outcome, server, &site).await;
}
