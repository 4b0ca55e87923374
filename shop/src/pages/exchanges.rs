//! Exchanges seats of an order in three steps: the tickets to give up, the new seats on the map, and a confirmation.

use std::cmp::Reverse;

use earlybird_proto::v1;
use minijinja::value::Serde;
use minijinja::{Value, context};

use super::orders::{describe_order, list_allowed_seats};
use super::purchase::access_codes::find_working_code;
use super::purchase::entrance::{admit_buyer, open_session};
use super::refunds::return_to_order;
use crate::access::read_order_to_change;
use crate::answer::Answer;
use crate::cookies::derive_uuid;
use crate::form::{add_query, join_seats};
use crate::node::{Outcome, require_answer};
use crate::values::show;
use crate::visit::Visit;

/// Other seats would not help with these, or the order's page must say which seats the buyer has now.
const FINAL_FAILURES: [&str; 4] = ["ORDER_STATE", "EXCHANGE_NOT_ALLOWED", "SALE_NOT_OPEN", "TICKET_USED"];

pub(crate) async fn show_exchange(visit: &Visit) -> Outcome<Answer> {
    let (order, event) = read_order_to_change(visit).await?;
    let chosen = visit.form.seats("old");
    let lines =
        order.actions.iter().flat_map(|actions| &actions.lines).filter(|line| chosen.contains(&line.seat));
    if let Some(refused) = lines.filter_map(|line| line.exchange.as_ref()).find(|action| !action.allowed) {
        return Ok(return_to_order(visit, &refused.reason));
    }
    let (mut old_seats, mut new_seats) =
        (list_allowed_seats(&order, |line| &line.exchange), visit.form.seats("new"));
    if old_seats.is_empty() {
        return Ok(return_to_order(visit, ""));
    }
    if old_seats.len() > 1 {
        old_seats.retain(|seat| chosen.contains(seat));
    }
    if old_seats.is_empty() {
        return visit.render(
            "exchange-tickets.html",
            context! { lacks_seats => visit.form.find("chosen").is_some(), ..describe_order(&order, &event) },
        );
    }
    // The node pairs seats by position, and the buyer may have picked them in any order.
    let prices = event.list_seat_prices();
    new_seats.retain(|&seat| (seat as usize) < prices.len());
    for seats in [&mut old_seats, &mut new_seats] {
        seats.sort_by_key(|&seat| (Reverse(prices[seat as usize]), seat));
    }
    let charges: Vec<_> = old_seats
        .iter()
        .filter_map(|&seat| order.charges.iter().rfind(|charge| charge.seat == seat))
        .collect();
    let values = context! {
        old_seats => join_seats(&old_seats),
        charges => charges.iter().map(|&charge| show("SeatCharge", charge)).collect::<Vec<_>>(),
        ..describe_order(&order, &event)
    };
    if visit.form.find("new").is_none() {
        // A visitor who may not buy can still exchange. All such visitors of an order share one id, so its link gives no further ids.
        let shared_id = |_| format!("viewer-{}", derive_uuid(&order.name));
        let viewer = require_answer(admit_buyer(visit, &order.alias, &event.performance).await)?
            .map_or_else(shared_id, |()| order.alias.clone());
        let session = Serde(open_session(visit, &viewer, &event.performance).await?);
        let code = find_working_code(visit, &order.buyer_id, &event.performance).await?;
        let fee = event.performance.booking_fee_minor;
        let prices: Vec<i64> =
            old_seats.iter().map(|&seat| prices[seat as usize].saturating_add(fee)).collect();
        return visit.render(
            "exchange-seats.html",
            context! { texts => visit.list_own_texts("seat_map"), session, code, prices, failure => visit.form.text("failure"), ..values },
        );
    }
    if new_seats.len() != old_seats.len() {
        return Ok(pick_again(visit, &old_seats, "EXCHANGE_COUNT"));
    }
    let move_to = |(charge, &seat): (&&v1::SeatCharge, &u32)| {
        show(
            "SeatCharge",
            &v1::SeatCharge {
                seat,
                category: event.places.0[seat as usize].category.clone(),
                ..(*charge).clone()
            },
        )
    };
    let moved: Vec<Value> = charges.iter().zip(&new_seats).map(move_to).collect();
    visit.render("exchange-confirm.html", context! { moved, new_seats => join_seats(&new_seats), ..values })
}

pub(crate) async fn exchange(visit: &Visit) -> Outcome<Answer> {
    let (order, event) = read_order_to_change(visit).await?;
    let v1::Order { name, buyer_id, .. } = order.into_order();
    let (old_seats, new_seats) = (visit.form.seats("old"), visit.form.seats("new"));
    let access_code = find_working_code(visit, &buyer_id, &event.performance).await?;
    let request_id = derive_uuid(&format!("{buyer_id}{name}{}", visit.form.text("request")));
    let request = v1::ExchangeSeatsRequest {
        name,
        buyer_id,
        old_seats: old_seats.clone(),
        new_seats,
        access_code,
        request_id,
        ..Default::default()
    };
    let Err(error) = visit.shop.node.ask(request).await? else { return Ok(return_to_order(visit, "")) };
    let failure = match error.detail("cause") {
        _ if !error.detail("wheelchair_seats").is_empty() => "COMPANION_SEAT",
        "OTHER_PRICE" => "EXCHANGE_PRICE",
        "SEAT_REFUNDED" => "SEAT_GIVEN_BACK",
        _ => &error.reason,
    };
    Ok(if FINAL_FAILURES.contains(&failure) {
        return_to_order(visit, failure)
    } else {
        pick_again(visit, &old_seats, failure)
    })
}

fn pick_again(visit: &Visit, old_seats: &[u32], failure: &str) -> Answer {
    Answer::go_to(&add_query(&visit.path, &[("old", &join_seats(old_seats)), ("failure", failure)]))
}
