//! `rush ballot` against a real node.

use std::time::Duration;

use earlybird_proto::v1::ListBallotsRequest;
use earlybird_proto::v1::ballots_client::BallotsClient;
use rush::ballot::{self, BallotOptions};

use super::house::connect;
use super::server::Site;
use crate::support::choose_size;

async fn play_with_kill(site: Site) {
    let server = site.start().await;
    let options = BallotOptions {
        endpoint: site.endpoint(),
        token: None,
        applications: choose_size(1_500, 6_000),
        seats: choose_size(1_000, 4_000),
        dates: 4,
        rounds: 2,
        pay_within_s: 4,
    };
    let mut client = BallotsClient::new(connect(&site.endpoint()));
    let run = tokio::spawn(ballot::run(options));
    // The first round is decided just before its seating begins.
    while !run.is_finished() {
        let ballots =
            client.list_ballots(ListBallotsRequest::default()).await.expect("a list").into_inner().ballots;
        if ballots.iter().filter_map(|ballot| ballot.status.as_ref()).any(|status| !status.rounds.is_empty())
        {
            break;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    server.kill().await;
    let _server = site.start().await;
    let report = run.await.expect("it ends").expect("the ballot finishes");
    assert!(report.faults.is_empty() && report.winners.len() == 2 && report.winners[1] > 0, "{report:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn each_winner_is_seated_once_although_the_node_is_killed_on_sqlite() {
    play_with_kill(Site::on_sqlite()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn each_winner_is_seated_once_although_the_node_is_killed_on_postgres() {
    if let Some(site) = Site::on_postgres().await {
        play_with_kill(site).await;
    }
}
