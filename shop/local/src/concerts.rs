//! The concerts of the local shop, with invented prices.

use std::path::Path;

use anyhow::Context as _;
use earlybird_proto::methods::Rpc;
use earlybird_proto::reflection::DESCRIPTORS;
use earlybird_proto::v1;
use earlybird_shop::node::NodeClient;
use jiff::{Timestamp, ToSpan as _};
use prost_reflect::DynamicMessage;
use serde_json::{Value, json};

use crate::programs::CHECKOUT;

/// That of the refund policy.
const TIME_ZONE: &str = "Asia/Seoul";

/// One performance in each plan. Without plans, concerts in the arena and the club.
pub(crate) async fn sell_concerts(node: &NodeClient, shop_url: &str, plans: &[String]) -> anyhow::Result<()> {
    let campaign = json!({
        "display_name": "Welcome: 10% off", "percent_basis_points": 1_000, "currency_code": "KRW", "per_member_max": 1, "valid_days": 30,
        "claimable": true, "stock": 1_000,
    });
    send::<v1::CreateCampaignRequest>(node, json!({"campaign_id": "welcome", "campaign": campaign})).await?;
    for (index, plan) in plans.iter().enumerate() {
        let venue = import_venue(node, Path::new(plan)).await?;
        sell(node, &format!("show-{}", index + 1), describe_concert(&venue, "Opening night", 90)?).await?;
    }
    if !plans.is_empty() {
        return Ok(());
    }
    let arena = import_venue(node, &Path::new(CHECKOUT).join("venues/arena.json")).await?;
    let first = sell(node, "first-light", describe_concert(&arena, "First Light", 90)?).await?;
    let second = sell(node, "second-light", describe_concert(&arena, "First Light", 91)?).await?;
    let show = json!({
        "title": "First Light", "genre": "Concert", "poster_url": format!("{shop_url}/posters/first-light.svg"), "running_time": "7800s",
        "age_min": 8, "dates": [{"performance": first}, {"performance": second}],
    });
    send::<v1::CreateShowRequest>(node, json!({"show_id": "first-light", "show": show})).await?;
    let club = import_venue(node, &Path::new(CHECKOUT).join("venues/club.json")).await?;
    sell(node, "late-set", describe_concert(&club, "Late set at the club", 90)?).await?;
    sell_by_ballot(node, &club).await?;
    sell_through_room(node, &club).await
}

/// The draw is in five minutes, so that a visitor can apply and see the result.
async fn sell_by_ballot(node: &NodeClient, venue: &v1::Venue) -> anyhow::Result<()> {
    let mut performances = Vec::new();
    for (id, days) in [("fan-night-friday", 94), ("fan-night-saturday", 95)] {
        let mut concert = describe_concert(venue, "Fan night (by ballot)", days)?;
        concert["allotments"] =
            json!([{"id": "fans", "display_name": "Ballot", "seats": Vec::from_iter(0..venue.capacity)}]);
        performances.push(sell(node, id, concert).await?);
    }
    let ballot = json!({
        "display_name": "Fan night", "performances": performances, "allotment": "fans", "seats_max": 4, "rounds": 2, "pay_within": "600s",
        "close_time": format!("{:.0}", Timestamp::now() + 5.minutes()),
    });
    send::<v1::CreateBallotRequest>(node, json!({"name": "ballots/fan-night", "ballot": ballot}))
        .await
        .map(drop)
}

/// The sale opens with a draw in two minutes, so that a single visitor has to wait too.
async fn sell_through_room(node: &NodeClient, venue: &v1::Venue) -> anyhow::Result<()> {
    let (room, opening) = ("waitingRooms/encore", format!("{:.0}", Timestamp::now() + 2.minutes()));
    send::<v1::CreateWaitingRoomRequest>(
        node,
        json!({"name": room, "waiting_room": {"display_name": "Encore", "draw_time": opening}}),
    )
    .await?;
    for (id, days) in [("encore-first-night", 92), ("encore-second-night", 93)] {
        let mut concert = describe_concert(venue, "Encore (with a waiting room)", days)?;
        concert["phases"][0]["open_time"] = json!(opening);
        concert["phases"][0]["waiting_room"] = json!(room);
        sell(node, id, concert).await?;
    }
    Ok(())
}

/// As Korean concerts are sold: with tickets for children, a booking fee, and refund fees that grow until the day. Seats that come back
/// rest for a moment and are then drawn for, so that nobody can hand one to a friend.
fn describe_concert(venue: &v1::Venue, title: &str, in_days: i64) -> anyhow::Result<Value> {
    let list_prices = |won_per_step: i64| -> Vec<Value> {
        let steps = (0..).map(|rank| (198.0 * 0.8_f64.powi(rank)).round() as i64);
        venue
            .categories
            .iter()
            .zip(steps)
            .map(|(category, steps)| json!({"category": category, "amount_minor": steps * won_per_step}))
            .collect()
    };
    let evening_in = |days: i64| {
        anyhow::Ok(
            (Timestamp::now().in_tz(TIME_ZONE)?.date() + days.days())
                .at(19, 30, 0, 0)
                .in_tz(TIME_ZONE)?
                .timestamp()
                .to_string(),
        )
    };
    let opening = format!("{:.0}", Timestamp::now() - 1.minute());
    Ok(json!({
        "display_name": title, "venue": venue.name, "currency_code": "KRW", "start_time": evening_in(in_days)?, "prices": list_prices(1_000),
        "phases": [{"kind": "GENERAL", "open_time": opening, "close_time": evening_in(in_days - 1)?, "waitlist_open": true}],
        "ticket_types": [{"name": "child", "prices": list_prices(500)}], "booking_fee_minor": 2_000,
        "refund_policy": serde_json::from_str::<Value>(include_str!("../../../venues/refunds-korea.json"))?,
        "return_policy": {"rest_min": "10s", "rest_max": "120s", "draw": true},
        "transfer_policy": {"close_before_start": "7200s"}, "resale_policy": {"close_before_start": "7200s", "fee_basis_points": 500},
    }))
}

async fn sell(node: &NodeClient, id: &str, performance: Value) -> anyhow::Result<String> {
    Ok(send::<v1::CreatePerformanceRequest>(node, json!({"performance_id": id, "performance": performance}))
        .await?
        .name)
}

/// The venue of `My Hall.json` is `my-hall`.
async fn import_venue(node: &NodeClient, plan: &Path) -> anyhow::Result<v1::Venue> {
    let stem = plan.file_stem().unwrap_or_default().to_string_lossy().to_lowercase();
    let words: Vec<&str> =
        stem.split(|sign: char| !sign.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let id: String = words.join("-").chars().skip_while(|sign| !sign.is_ascii_lowercase()).take(60).collect();
    let request = v1::ImportVenueRequest {
        venue_id: if id.is_empty() { "hall" } else { id.trim_end_matches('-') }.to_owned(),
        seating_plan: std::fs::read(plan).with_context(|| format!("cannot read {}", plan.display()))?.into(),
        request_id: uuid::Uuid::new_v4().to_string(),
        ..Default::default()
    };
    let venue = json!({"name": node.call(request).await?.name, "time_zone": TIME_ZONE});
    send::<v1::UpdateVenueRequest>(node, json!({"venue": venue, "update_mask": "timeZone"})).await
}

async fn send<R: Rpc + Default>(node: &NodeClient, fields: Value) -> anyhow::Result<R::Response> {
    let method = R::PATH.rsplit('/').next().unwrap_or_default();
    let descriptor = DESCRIPTORS
        .get_message_by_name(&format!("earlybird.v1.{method}Request"))
        .context("no such request")?;
    let mut request = DynamicMessage::deserialize(descriptor, fields)?;
    // Some requests have no such field.
    drop(
        request.try_set_field_by_name(
            "request_id",
            prost_reflect::Value::String(uuid::Uuid::new_v4().to_string()),
        ),
    );
    Ok(node.call(request.transcode_to::<R>()?).await?)
}
