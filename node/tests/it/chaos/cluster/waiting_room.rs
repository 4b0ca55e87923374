//! A waiting room and its performance on different nodes, which are killed or hand over. Buyers call a third node.

use std::time::Duration;

use earlybird_cluster::bucket_of;
use earlybird_persistence::testing::skips_postgres;
use earlybird_proto::v1;

use super::Cluster;
use crate::chaos::beacon::LoopbackBeacon;
use crate::chaos::eventually;
use crate::chaos::queue::in_an_hour;
use crate::chaos::queue_crowd::{QueueCrowd, capped_room};
use crate::chaos::server::ChaosServer;
use crate::support::workspace_program;

const PERFORMANCE: &str = "carmen";

/// A performance in the bucket of the room. Moving it moves the room.
fn neighbour_of_room() -> String {
    let bucket = bucket_of("lobby");
    assert_ne!(bucket_of(PERFORMANCE), bucket);
    (0..).map(|number| format!("neighbour-{number}")).find(|id| bucket_of(id) == bucket).expect("an id")
}

impl Cluster {
    async fn of_three_for_a_room() -> Self {
        Self::of(3).await.manual()
    }

    /// Starts the nodes, with the room on node 1 and the performance on node 2.
    async fn open_room(&self, room: v1::WaitingRoom) -> ([ChaosServer; 3], QueueCrowd) {
        let servers = self.start_nodes().await;
        let client = self.client(0);
        client.import(super::SEATS / 50).await;
        for (id, node) in [(neighbour_of_room().as_str(), 1), (PERFORMANCE, 2)] {
            client.create(id, Duration::from_secs(600)).await;
            self.place(id, node).await;
        }
        let crowd = QueueCrowd::new(&self.sites[0].endpoint(), PERFORMANCE);
        crowd.queue.open(room).await;
        (servers.try_into().ok().expect("three nodes"), crowd)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn admissions_go_on_through_handoffs_and_failovers() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let cluster = Cluster::of_three_for_a_room().await;
    let ([asked, of_room, of_performance], crowd) = cluster.open_room(capped_room()).await;
    let room = neighbour_of_room();
    let handoffs = async {
        for (id, node) in [(room.as_str(), 2), (PERFORMANCE, 1), (room.as_str(), 1), (PERFORMANCE, 2)] {
            cluster.place(id, node).await;
        }
    };
    crowd.buy_during(&crowd.enter_wave().await, handoffs).await;
    crowd.buy_during(&crowd.enter_wave().await, of_room.kill()).await;
    cluster.place(&room, 0).await;
    crowd.buy_during(&crowd.enter_wave().await, of_performance.kill()).await;
    crowd.judge().await;
    cluster.judge(vec![asked], Vec::new()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_announced_draw_survives_both_owners_and_can_be_verified() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let beacon = LoopbackBeacon::start().await;
    let (_reserved, browsers) = crate::ports::reserve_port();
    let mut cluster = Cluster::of_three_for_a_room().await.map(|site| beacon.configure(site));
    let asked = cluster.sites.remove(0).with("BROWSERS__LISTEN", &browsers);
    cluster.sites.insert(0, asked.with("BROWSERS__ORIGINS", "[\"https://shop.example\"]"));
    let room = v1::WaitingRoom { draw_time: in_an_hour(), ..capped_room() };
    let ([asked, of_room, of_performance], crowd) = cluster.open_room(room).await;
    let read_status = async |wanted: &str| {
        let look = async || {
            let answer = reqwest::get(format!("http://{browsers}/v1/waitingRooms/lobby")).await;
            answer.expect("an answer").text().await.ok().filter(|status| status.contains(wanted))
        };
        eventually(&format!("the public status has {wanted}"), look).await
    };

    let early = crowd.enter_wave().await;
    crowd.queue.make_draw_due().await;
    let status = crowd.queue.until_status("the draw is announced", |status| status.draw.is_some()).await;
    let announced = status.draw.expect("a draw");
    let round = announced.beacon.clone().expect("a round");
    let lead_s = round.round_time.expect("a time").seconds - announced.announce_time.expect("a time").seconds;
    assert!(lead_s >= 10, "{announced:?}");
    // Node 0 fetches it from the room's owner.
    read_status("announceTime").await;
    of_room.kill().await;
    let late = crowd.enter_wave().await;
    of_performance.kill().await;
    crowd.buy_during(&[&early[..], &late].concat(), async {}).await;
    let entrants = crowd.judge().await;

    let draw = crowd.queue.status().await.expect("a status").draw.expect("a draw");
    assert_eq!((draw.count as usize, draw.announce_time), (early.len(), announced.announce_time));
    assert_eq!(draw.beacon.map(|beacon| beacon.round), Some(round.round));
    let is_late = |entrant: &&v1::Entrant| entrant.arrival > draw.count;
    assert!(entrants.iter().filter(is_late).all(|entrant| entrant.number == entrant.arrival));

    let file = cluster.sites[0].folder().join("status.json");
    let verify = async |status: &str, arrival: u32| {
        std::fs::write(&file, status).expect("the status is saved");
        let mut command = workspace_program("earlybirdctl");
        command.arg("verify-draw").arg(&file).args(["--public-key", &beacon.public_key()]);
        command
            .args(["--arrival", &arrival.to_string(), "--output", "json"])
            .output()
            .await
            .expect("it starts")
    };
    let status = read_status("randomness").await;
    for entrant in entrants.iter().filter(|entrant| entrant.number != entrant.arrival).take(3) {
        let output = verify(&status, entrant.arrival).await;
        assert!(output.status.success(), "{output:?}");
        let told: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");
        assert_eq!(told["numbers"][0]["number"], entrant.number, "{told}");
    }
    let other_round = status.replace(&format!("\"round\":\"{}\"", round.round), "\"round\":\"7\"");
    assert!(!verify(&other_round, 1).await.status.success());
    cluster.judge(vec![asked], Vec::new()).await;
}
