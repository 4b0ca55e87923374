//! Writes the actions that are open to an order's buyer.

use earlybird_core::changes::seat_numbers;
use earlybird_core::contacts::OrderRights;
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{LineActions, OpenAction, OrderId, Rejection, State};
use earlybird_proto::v1;

use crate::api::errors::{Problem, Reason};
use crate::api::wire::time::wire_time;

pub(super) fn read_actions(shard: &Shard, order: OrderId, rights: OrderRights) -> Option<v1::OrderActions> {
    let read =
        |state: &State| Some((state.list_actions(shard.now(), order)?, state.list_entered_seats(order)));
    let (actions, entered) = shard.read_state(read)?;
    let denied =
        v1::OrderAction { reason: Reason::PermissionDenied.as_str_name().into(), ..Default::default() };
    let offer = |action, has_right| Some(if has_right { wire_action(action) } else { denied.clone() });
    let wire_line = |LineActions { seat, refund, exchange, transfer, resale }| v1::LineActions {
        seat: seat.0,
        refund: offer(refund, rights.may_refund),
        exchange: offer(exchange, rights.may_change),
        transfer: offer(transfer, rights.may_change),
        resale: offer(resale, rights.may_refund),
        entered: entered.contains(&seat),
    };
    Some(v1::OrderActions {
        lines: actions.lines.into_iter().map(wire_line).collect(),
        exchanges_left: actions.exchanges_left,
        full_refund_close_time: actions.full_refunds_until.map(wire_time),
    })
}

fn wire_action(action: Result<OpenAction, Rejection>) -> v1::OrderAction {
    match action.map_err(|rejection| Problem::from_rejection(rejection, "")) {
        Ok(OpenAction { seats, closes_at, amount_minor }) => v1::OrderAction {
            allowed: true,
            close_time: closes_at.map(wire_time),
            with_seats: seat_numbers(&seats[1..]),
            amount_minor,
            ..Default::default()
        },
        Err(Problem { reason, metadata, .. }) => v1::OrderAction {
            reason: reason.as_str_name().into(),
            cause: metadata.into_iter().find(|(key, _)| *key == "cause").unwrap_or_default().1,
            ..Default::default()
        },
    }
}
