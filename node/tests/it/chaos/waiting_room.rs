//! A waiting room on one node that is killed, or loses its database or its beacon.

use std::time::{Duration, Instant};

use earlybird_persistence::testing::{TempPostgres, skips_postgres};
use earlybird_proto::v1::waiting_room_status::State as RoomState;
use earlybird_proto::v1::{self, entrant::State};
use futures::future::join;

use super::beacon::LoopbackBeacon;
use super::eventually;
use super::house::{self, Client};
use super::queue::{TICK, in_an_hour};
use super::queue_crowd::{QueueCrowd, capped_room};
use super::server::Site;

async fn open_sale(site: &Site, room: v1::WaitingRoom) -> QueueCrowd {
    let client = Client::of(&site.endpoint());
    client.import(20).await;
    client.create("carmen", Duration::from_secs(600)).await;
    let crowd = QueueCrowd::new(&site.endpoint(), "carmen");
    crowd.queue.open(room).await;
    crowd
}

#[tokio::test(flavor = "multi_thread")]
async fn numbers_and_admissions_survive_kills() {
    let site = Site::on_sqlite();
    let mut server = Some(site.start().await);
    let mut kill_and_restart = async || {
        server.take().expect("it runs").kill().await;
        server = Some(site.start().await);
    };
    let crowd = open_sale(&site, v1::WaitingRoom { draw_time: in_an_hour(), ..capped_room() }).await;
    let first = crowd.enter_wave().await;
    let (second, ()) = join(crowd.enter_wave(), kill_and_restart()).await;
    crowd.queue.make_draw_due().await;
    kill_and_restart().await;
    crowd.buy_during(&[first, second].concat(), kill_and_restart()).await;
    crowd.buy_during(&crowd.enter_wave().await, kill_and_restart()).await;
    let entrants = crowd.judge().await;
    assert!(entrants.iter().any(|entrant| entrant.number != entrant.arrival), "there was a draw");
    assert!(server.expect("it runs").terminate().await.0.success());
    house::audit(site.store()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn no_number_or_turn_is_given_while_the_database_is_down() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let postgres = TempPostgres::start_new().expect("a server");
    let site = Site::on(&postgres.new_database().await.expect("a database"));
    let server = site.start().await;
    let crowd = open_sale(&site, capped_room()).await;
    let wave = crowd.enter_wave().await;
    let began = Instant::now();
    let outage = async {
        tokio::task::block_in_place(|| postgres.stop());
        crowd.queue.assert_kept_waiting("buyer-0").await;
        // This is the first buyer of the next wave, because the call may still take effect after the outage.
        let entered = tokio::time::timeout(20 * TICK, crowd.queue.enter(&["buyer-20"])).await;
        assert!(!matches!(entered, Ok(Ok(_))), "{entered:?}");
        tokio::task::block_in_place(|| postgres.start()).expect("the server starts again");
    };
    crowd.buy_during(&wave[1..], outage).await;
    crowd.buy_during(&[vec![0], crowd.enter_wave().await].concat(), async {}).await;
    crowd.judge().await;
    assert!(server.terminate().await.0.success());
    house::audit_after_outage(site.store(), began.elapsed()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_draw_waits_for_a_beacon_that_is_down_until_a_local_one_is_ordered() {
    // The beacon fails before the announcement, or between the announcement and its round.
    for is_announced in [false, true] {
        let beacon = LoopbackBeacon::start().await;
        let site = beacon.configure(Site::on_sqlite());
        if !is_announced {
            beacon.go_down();
        }
        let server = site.start().await;
        let crowd = open_sale(&site, v1::WaitingRoom { draw_time: in_an_hour(), ..capped_room() }).await;
        let (queue, wave) = (&crowd.queue, crowd.enter_wave().await);
        queue.make_draw_due().await;
        if is_announced {
            queue.until_status("the draw is announced", |status| status.draw.is_some()).await;
            beacon.go_down();
        } else {
            let series = "earlybird_waiting_room_stalled{room=\"lobby\"}";
            eventually("the room reports the fault", async || {
                (server.metric(series).await > 0.0).then_some(())
            })
            .await;
        }
        queue.assert_kept_waiting("buyer-0").await;
        assert_eq!(queue.until_room_is(RoomState::Drawing).await.dates[0].state(), RoomState::Paused);
        assert_eq!(queue.until_buyer_is("buyer-0", State::BeforeDraw).await.number, 0);

        let draw = queue.draw_locally().await.expect("the draw is due");
        assert_eq!((draw.count as usize, draw.randomness.len(), &draw.beacon), (wave.len(), 32, &None));
        server.kill().await;
        let server = site.start().await;
        let repeated = eventually("the room answers", async || queue.draw_locally().await.ok()).await;
        assert_eq!(repeated, draw, "a second order draws nothing");
        crowd.buy_during(&wave, async {}).await;
        crowd.judge().await;
        assert!(server.terminate().await.0.success());
        house::audit(site.store()).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_draw_is_refused_if_the_relay_could_never_decide_it() {
    let beacon = LoopbackBeacon::start().await;
    for (key, value, cause) in [
        ("WAITING_ROOMS__BEACON_URL", format!("{}/v2/beacons/own", beacon.url), "version 2"),
        ("WAITING_ROOMS__BEACON_URL", format!("{}/typo", beacon.url), "404"),
        ("WAITING_ROOMS__BEACON_PERIOD", "3s".to_owned(), "period 1, but"),
    ] {
        let site = beacon.configure(Site::on_sqlite()).with(key, &value);
        let _server = site.start().await;
        let queue = QueueCrowd::new(&site.endpoint(), "carmen").queue;
        let with_draw = v1::WaitingRoom { draw_time: in_an_hour(), ..capped_room() };
        let at_creation = queue.create(with_draw.clone()).await.expect_err(cause);
        queue.create(capped_room()).await.expect("a room without a draw needs no beacon");
        for refusal in [at_creation, queue.update("draw_time", with_draw).await.expect_err(cause)] {
            assert_eq!(refusal.code(), tonic::Code::InvalidArgument);
            assert!(refusal.message().contains(cause), "{refusal}");
        }
    }
}
