//! Sells a whole house as fast as the node answers: two places to each buyer, for cash.

use std::fmt::Write as _;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use earlybird_proto::v1::box_office_client::BoxOfficeClient;
use earlybird_proto::v1::{
    AuditPerformanceRequest, ImportVenueRequest, Order, SalesChannel, SellHoldRequest, StandingArea, Venue,
};
use futures::{StreamExt as _, TryStreamExt as _, stream};

use crate::answer::{Answer, HoldAck};
use crate::clock::unix_ms;
use crate::command::{Action, Command, Names};
use crate::connect::{Wire, admin, catalog};
use crate::house;
use crate::ids::{Buyer, Serial};
use crate::limits::{ANSWERS_PER_WAKE_MAX, IN_FLIGHT_PER_SESSION_MAX, IN_FLIGHT_PER_UNARY_LANE_MAX};
use crate::options::{House, OnsaleOptions};
use crate::session::SessionClient;

pub(crate) const PLACES_PER_BUYER: u32 = 2;
const SEATS_PER_ROW: u32 = 100;
const TIMEOUT_MS: u32 = 30_000;
/// Sales are numbered apart from the holds of the same buyers.
const FIRST_SALE_SERIAL: u64 = 1 << 32;

/// Imports a venue of rows of seats, and returns its name.
pub(crate) async fn import_seats(wire: &Wire, seats: u32) -> anyhow::Result<String> {
    let mut list = String::from("zone,row,seat,category\n");
    for seat in 0..seats {
        writeln!(list, "Stalls,{},{},A", seat / SEATS_PER_ROW + 1, seat % SEATS_PER_ROW + 1)?;
    }
    Ok(import(wire, ImportVenueRequest { seating_plan: list.into(), ..Default::default() }).await?.name)
}

/// Imports a venue of one standing area, and returns its name.
pub(crate) async fn import_floor(wire: &Wire, places: u32) -> anyhow::Result<String> {
    let floor =
        StandingArea { zone: "Floor".into(), category: "A".into(), capacity: places, ..Default::default() };
    Ok(import(wire, ImportVenueRequest { standing_areas: vec![floor], ..Default::default() }).await?.name)
}

pub(crate) async fn import(wire: &Wire, request: ImportVenueRequest) -> anyhow::Result<Venue> {
    let id = uuid::Uuid::new_v4();
    let venue_id = format!("rush-{:08x}", id.as_fields().0);
    let request = ImportVenueRequest { venue_id, request_id: id.to_string(), ..request };
    Ok(catalog(wire).import_venue(request).await.context("the venue was not imported")?.into_inner())
}

/// Creates a performance at `venue`, and waits until its sale is open.
pub(crate) async fn open_sale(wire: &Wire, venue: &str) -> anyhow::Result<Names> {
    let (mark, _) = uuid::Uuid::new_v4().as_u64_pair();
    let options = OnsaleOptions {
        hold_ttl: Duration::from_secs(3_600),
        presale: Duration::ZERO,
        reduced: 0.0,
        ..OnsaleOptions::new("", House::Venue(venue.to_owned()))
    };
    let facts = house::prepare(wire, &options, mark).await?;
    let now_ms = unix_ms();
    let (open_ms, _) = facts.opening(now_ms).context("the sale is over")?;
    tokio::time::sleep(Duration::from_millis(open_ms - now_ms + 100)).await;
    Ok(Names::new(facts.performance.name, mark, 0, String::new()))
}

/// Sends one command for each of `buyers` over one session, and returns the answers in the order of the buyers.
pub(crate) async fn ask_for_all(
    wire: &Wire,
    names: &Names,
    buyers: std::ops::Range<u32>,
    action: impl Fn(u32) -> Action,
) -> anyhow::Result<Vec<Answer>> {
    let mut session = SessionClient::open_batched(wire).await?;
    let mut answers = Vec::with_capacity(buyers.len());
    let (total, mut unsent, mut sent) = (buyers.len(), buyers, 0);
    while answers.len() < total {
        for buyer in unsent.by_ref().take(IN_FLIGHT_PER_SESSION_MAX - (sent - answers.len())) {
            let command =
                Command { serial: Serial(buyer.into()), buyer: Buyer(buyer), action: action(buyer) };
            session.push(names.session_request(buyer.into(), TIMEOUT_MS, &command));
            sent += 1;
        }
        session.flush();
        let take = |reply| answers.push(Answer::of_session(reply));
        session.receive(ANSWERS_PER_WAKE_MAX, take).await.context("the session has ended")?;
    }
    answers.sort_unstable_by_key(|(buyer, _)| *buyer);
    Ok(answers.into_iter().map(|(_, answer)| answer).collect())
}

/// The holds among `answers`. Any other answer is an error.
pub(crate) fn require_holds(answers: Vec<Answer>) -> anyhow::Result<Vec<HoldAck>> {
    let require = |answer| match answer {
        Answer::Hold(hold) => Ok(hold),
        other => bail!("free places were not held: {other:?}"),
    };
    answers.into_iter().map(require).collect()
}

/// Sells the holds of the buyers 0, 1, 2 and so on.
pub(crate) async fn sell_holds(wire: &Wire, names: &Names, holds: &[HoldAck]) -> anyhow::Result<Vec<Order>> {
    let request = |(buyer, hold): (u32, &HoldAck)| SellHoldRequest {
        hold: names.hold(hold.hold),
        buyer_id: names.buyer(Buyer(buyer)),
        amount_minor: hold.amount_minor,
        channel: SalesChannel::BoxOfficeCash.into(),
        request_id: names.request_id(Serial(FIRST_SALE_SERIAL + u64::from(buyer))),
        ..Default::default()
    };
    let requests: Vec<SellHoldRequest> = (0..).zip(holds).map(request).collect();
    let sell = |request| {
        let mut client = BoxOfficeClient::new(wire.clone());
        async move { client.sell_hold(request).await.map(tonic::Response::into_inner) }
    };
    let orders = stream::iter(requests).map(sell).buffered(IN_FLIGHT_PER_UNARY_LANE_MAX);
    orders.try_collect().await.context("a hold was not sold")
}

/// The ids of the invariants that the node's audit finds violated.
pub(crate) async fn find_violations(wire: &Wire, names: &Names) -> anyhow::Result<Vec<String>> {
    let request = AuditPerformanceRequest { name: names.performance().to_owned() };
    let report = admin(wire).audit_performance(request).await.context("the audit failed")?.into_inner();
    ensure!(report.entries > 0, "the audit read no entries");
    Ok(report.checks.into_iter().filter(|check| check.violations > 0).map(|check| check.id).collect())
}
