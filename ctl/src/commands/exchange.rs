//! `exchange`: replaces seats of an order.

use earlybird_proto::v1::{ExchangeSeatsRequest, GetOrderRequest};
use earlybird_tables::escape_controls;
use uuid::Uuid;

use super::counter::Counter;
use super::refund::find_seat;
use super::retry::call_until_known;
use super::seats::name_seats;
use crate::cli::{ExchangeTerms, Manner};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::{performance_of_order, short_order};
use crate::rows::{Receipt, pick_seats};
use crate::seat_names::write_label;

pub(super) async fn exchange(on: &Node, manner: Manner, terms: ExchangeTerms) -> Result<(), Failure> {
    let counter = Counter::open(on, performance_of_order(&terms.order)).await?;
    let order = on.call(GetOrderRequest { name: terms.order, with_actions: false }).await?;
    let (seats, name) = (counter.seats.all(), short_order(&order.name));
    let left = pick_seats(seats, &order.seats_left);
    if left.is_empty() {
        return Err(Failure::failed(format!(
            "{name} is {} and has no seats to exchange",
            order.state().as_str_name()
        )));
    }
    let old_seats: Vec<u32> = match terms.old_labels.as_slice() {
        [] => left.iter().map(|seat| seat.seat).collect(),
        labels => labels.iter().map(|label| find_seat(label, &left, "exchange")).collect::<Result<_, _>>()?,
    };
    let new_seats = counter.find_seats(&terms.new_labels)?;
    if old_seats.len() != new_seats.len() {
        return Err(Failure::failed(format!(
            "each old seat needs one new seat: --seat chooses the old ones ({} now), and --to the new ones ({} now)",
            old_seats.len(),
            new_seats.len()
        )));
    }
    let describe = |index: &u32| {
        let seat = seats.get(*index as usize);
        seat.map(|seat| escape_controls(&format!("{} ({})", write_label(seat), seat.category)))
            .unwrap_or_default()
    };
    let pairs =
        old_seats.iter().zip(&new_seats).map(|(old, new)| format!("{} → {}\n", describe(old), describe(new)));
    confirm(
        manner,
        &format!("{}Exchange these seats of {name}? No money moves.", pairs.collect::<String>()),
    )?;
    let request = ExchangeSeatsRequest {
        name: order.name,
        old_seats,
        new_seats,
        request_id: Uuid::new_v4().to_string(),
        ..Default::default()
    };
    let exchanged = call_until_known(on, &request).await;
    manner.output.print(&Receipt::new(exchanged.map_err(|status| name_seats(status, seats))?, seats))
}
