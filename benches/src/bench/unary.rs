//! Unary `HoldSeats`, turned down, as gRPC beside an empty unary echo, and as JSON beside an empty HTTP server.
//!
//! `unary`: `HoldSeats` of a taken seat with full error details, beside a call with empty messages.
//!
//! `json`: The same hold as HTTP/1.1 and JSON, which `wrk` repeats. The peer is a hyper server that reads the request and sends
//! an empty body.

use std::time::Duration;

use anyhow::ensure;
use earlybird_proto::v1::{HoldSeatsRequest, SessionResponse};
use rand::RngExt;
use tonic::Code;

use super::{TURN, beside_older, take_turns};
use crate::house;
use crate::load::{Calls, Commands, RepeatedPost, call_with_json, unary, write_hold_json};
use crate::peers::earlybird::Earlybird;
use crate::row::{Goal, Row};
use crate::world::World;

const SEATS: u32 = 10_000;
const CALLS: Calls = Calls { connections: 4, in_flight: 256 };
const JSON_CONNECTIONS: usize = 128;
/// The shortest run of `wrk`.
const JSON_TURN: Duration = Duration::from_secs(1);

pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Row>> {
    let node = world.node(&[]).await?;
    let performance = sell_out(&node).await?;
    let late = |_| {
        let mut commands = Commands::new(&performance);
        move || commands.hold(vec![rand::rng().random_range(0..SEATS)])
    };
    let echo = world.echo(&SessionResponse::default()).await?;
    let [ours, echoed] = take_turns(world, async |which| match which {
        0 => unary(&node.dialer, CALLS, TURN, Code::Aborted, late).await,
        _ => unary(&echo.dialer, CALLS, TURN, Code::Ok, |_| HoldSeatsRequest::default).await,
    })
    .await?;
    let what = format!("unary HoldSeats, rejected, {} in flight", CALLS.in_flight);
    let mut rows = vec![Row::new(&what, ours, Goal::TimesPeer(0.9)).against("empty unary echo", echoed)];
    if let Some(old) = world.old_node().await? {
        sell_out(&old).await?;
        let measure =
            async |node: &mut Earlybird, span| unary(&node.dialer, CALLS, span, Code::Aborted, late).await;
        rows.push(beside_older(world, &what, [node, old], measure).await?);
    }
    Ok(rows)
}

pub(super) async fn run_json(world: &World) -> anyhow::Result<Vec<Row>> {
    let (node, folder) = (world.node(&[]).await?, world.make_folder()?);
    let echo = world.echo(&SessionResponse::default()).await?;
    // A rejected hold leaves no record, so the node decides it anew each time.
    let body = write_hold_json(&Commands::new(&sell_out(&node).await?).hold(vec![SEATS / 2]));
    let urls = [&node.url, &echo.http_url].map(|url| format!("{url}/earlybird.v1.Seating/HoldSeats"));
    let reply = call_with_json(&reqwest::Client::new(), &urls[0], &body).await?;
    ensure!(reply["reason"] == "SEAT_TAKEN", "not a rejection: {reply}");
    let [ours, empty] = take_turns(world, async |which| {
        let post = RepeatedPost {
            url: &urls[which],
            body: &body,
            connections: JSON_CONNECTIONS,
            is_refused: which == 0,
        };
        post.measure_rate(&folder, JSON_TURN).await
    })
    .await?;
    let what = format!("HoldSeats as HTTP/1.1 and JSON, rejected, {JSON_CONNECTIONS} connections of wrk");
    Ok(vec![Row::new(what, ours, Goal::TimesPeer(0.6)).against("empty HTTP server", empty)])
}

/// A performance of which all seats are taken.
async fn sell_out(node: &Earlybird) -> anyhow::Result<String> {
    let venue = house::import(&node.dialer, "hall", SEATS).await?;
    let performance = house::perform(&node.dialer, &venue, "gala", Duration::from_secs(3_600)).await?;
    house::fill(&node.dialer, &performance, 0..SEATS).await?;
    Ok(performance)
}
