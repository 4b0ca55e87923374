//! Creates the venue, the performances and the waiting room of a run through the public API.

use std::time::Duration;

use anyhow::{Context as _, bail};
use earlybird_core::runtime::transport::Transport;
use earlybird_proto::time::{duration, timestamp};
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::v1::waiting_rooms_client::WaitingRoomsClient;
use earlybird_proto::{Reason, names, v1};
use rand::Rng as _;
use rand::rngs::StdRng;
use tokio::time::sleep;
use tonic::{Response, Status};

use super::lines::{describe_performance, describe_room};
use super::wire::{classify, draw_request_id, read_status};
use crate::sale::Sale;
use crate::told::Outcome;
use crate::world::{NODES, World};

const VENUE_ID: &str = "hall";
/// Each row with its category.
const ROWS: [(&str, &str); 4] = [("A", "Front"), ("B", "Middle"), ("C", "Middle"), ("D", "Back")];
/// Two categories cost the same, because a buyer may exchange only for a seat of the same price.
const PRICES: [(&str, i64); 3] = [("Front", 12_000), ("Middle", 12_000), ("Back", 7_000)];
const DAY_MS: u64 = 86_400_000;
const ATTEMPTS_MAX: usize = 150;
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// Sets up two or three performances that are on sale. The last one is behind a waiting room.
pub(crate) async fn set_up(world: &World) -> anyhow::Result<Sale> {
    let rng = &mut world.rng("sale");
    import_venue(world, rng).await.context("ImportVenue")?;
    let mut performances = Vec::new();
    for index in 0..rng.random_range(1..=2) {
        performances.push(create_performance(world, rng, index, "").await.context("CreatePerformance")?);
    }

    // This read needs an owner node. Without the wait for it, the time of the draw could pass while the cluster is forming.
    let read = v1::ListHoldsRequest { parent: performances[0].name.clone(), buyer_id: "organiser".into() };
    send_until_answered(world, read, |to, read| async { SeatingClient::new(to).list_holds(read).await })
        .await
        .context("ListHolds")?;

    let room = create_room(world, rng).await.context("CreateWaitingRoom")?;
    let last = create_performance(world, rng, performances.len(), &room.name).await;
    performances.push(last.context("CreatePerformance with a waiting room")?);
    Ok(Sale { performances, room })
}

async fn import_venue(world: &World, rng: &mut StdRng) -> anyhow::Result<v1::Venue> {
    let seats_per_row = rng.random_range(4..=7);
    let mut seat_list = "zone,row,seat,category\n".to_owned();
    for (row, category) in ROWS {
        seat_list.extend((1..=seats_per_row).map(|seat| format!("Stalls,{row},{seat},{category}\n")));
    }
    let request = v1::ImportVenueRequest {
        venue_id: VENUE_ID.into(),
        seating_plan: seat_list.into(),
        request_id: draw_request_id(rng),
        ..Default::default()
    };
    send_until_answered(world, request, |to, request| async {
        CatalogClient::new(to).import_venue(request).await
    })
    .await
}

async fn create_room(world: &World, rng: &mut StdRng) -> anyhow::Result<v1::WaitingRoom> {
    let room = v1::WaitingRoom {
        tick: Some(duration(rng.random_range(100..=250))),
        admission_ttl: Some(duration(rng.random_range(2_000..=8_000))),
        // The nodes have no beacon, so the draw is local.
        draw_time: rng.random_bool(0.4).then(|| timestamp(world.store_unix_ms().cast_unsigned() + 1_000)),
        ..Default::default()
    };
    let name = names::of_waiting_room(format_args!("room-{:04x}", rng.random::<u16>()));
    let request = v1::CreateWaitingRoomRequest { name, waiting_room: Some(room) };
    let room = send_until_answered(world, request, |to, request| async {
        WaitingRoomsClient::new(to).create_waiting_room(request).await
    })
    .await?;
    world.note("organiser", describe_room(&room));
    Ok(room)
}

async fn create_performance(
    world: &World,
    rng: &mut StdRng,
    index: usize,
    waiting_room: &str,
) -> anyhow::Result<v1::Performance> {
    let request = v1::CreatePerformanceRequest {
        // The id decides the bucket, and so the owner node.
        performance_id: format!("p{index}-{:04x}", rng.random::<u16>()),
        performance: Some(draw_performance(rng, world.store_unix_ms().cast_unsigned(), waiting_room)),
        request_id: draw_request_id(rng),
    };
    let performance = send_until_answered(world, request, |to, request| async {
        CatalogClient::new(to).create_performance(request).await
    })
    .await?;
    world.note("organiser", describe_performance(&performance));
    Ok(performance)
}

fn draw_performance(rng: &mut StdRng, now_ms: u64, waiting_room: &str) -> v1::Performance {
    let phase = v1::SalePhase {
        kind: v1::sale_phase::Kind::General.into(),
        grades: Vec::new(),
        open_time: Some(timestamp(now_ms - DAY_MS)),
        close_time: Some(timestamp(now_ms + DAY_MS)),
        waitlist_open: true,
        waiting_room: waiting_room.into(),
    };
    let limits = v1::Limits {
        seats_per_hold_max: Some(2),
        seats_per_buyer_max: Some(rng.random_range(2..=4)),
        waitlist_entries_per_buyer_max: Some(rng.random_range(1..=2)),
        hold_ttl: Some(duration(rng.random_range(1_000..=4_000))),
        offer_ttl: Some(duration(rng.random_range(1_000..=4_000))),
        hold_again_after: Some(duration(if rng.random_bool(0.5) { 0 } else { 1_000 })),
        ..Default::default()
    };
    let hold_ack = if rng.random_bool(0.25) { v1::HoldAck::Memory } else { v1::HoldAck::Durable };
    let refund_fee = rng.random_bool(0.3).then_some(v1::refund_policy::Fee::FeeBasisPoints(1_000));
    v1::Performance {
        display_name: "Carmen".into(),
        venue: names::of_venue(VENUE_ID),
        start_time: Some(timestamp(now_ms + 2 * DAY_MS)),
        currency_code: "KRW".into(),
        prices: PRICES
            .map(|(category, amount_minor)| v1::Price { category: category.into(), amount_minor })
            .into(),
        booking_fee_minor: if rng.random_bool(0.3) { 500 } else { 0 },
        phases: vec![phase],
        limits: Some(limits),
        hold_ack: hold_ack.into(),
        refund_policy: Some(v1::RefundPolicy { fee: refund_fee, ..Default::default() }),
        return_policy: rng.random_bool(0.3).then(|| v1::ReturnPolicy {
            rest_min: Some(duration(200)),
            rest_max: Some(duration(1_000)),
            draw: rng.random_bool(0.3),
        }),
        exchanges_max: rng.random_range(1..=2),
        ..Default::default()
    }
}

/// Tries the nodes in turn while the cluster is forming.
async fn send_until_answered<Q: Clone, A, F: Future<Output = Result<Response<A>, Status>>>(
    world: &World,
    request: Q,
    send: impl Fn(Transport, Q) -> F,
) -> anyhow::Result<A> {
    let mut attempts = 0;
    loop {
        let status = match send(world.connect(attempts % NODES), request.clone()).await {
            Ok(response) => return Ok(response.into_inner()),
            Err(status) => status,
        };
        attempts += 1;
        let failure = read_status(&status);
        let is_final = matches!(classify(failure.clone()), Outcome::Refused(_))
            && !failure.is_temporary()
            && failure.reason != Reason::OlderNodes;
        if is_final || attempts == ATTEMPTS_MAX {
            bail!("{} at attempt {attempts}: {}", failure.reason.as_str_name(), failure.message);
        }
        sleep(RETRY_PAUSE).await;
    }
}
