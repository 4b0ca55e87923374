//! Writes the messages of orders, from memory or from rows of the store.

use earlybird_core::changes::{seat_numbers, sum_taxes, sum_taxes_of_line};
use earlybird_core::config::Gateway;
use earlybird_core::node::Node;
use earlybird_core::payments::{classify_decline, read_deposit_deadline, sum_owed};
use earlybird_core::runtime::time::from_store;
use earlybird_core::sale::shard::{Shard, order_details, order_state_name};
use earlybird_engine::{HoldId, OrderId, OrderView, State, Timestamp};
use earlybird_persistence as store;
use earlybird_persistence::{ChargeDetails, ExchangeDetails, OrderDetails, OrderRow, RefundDetails};
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1;

use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;
use crate::api::wire::time::wire_time;

/// Reads an order from the shard, and returns it once all its changes are durable.
///
/// # Errors
/// `ORDER_NOT_FOUND`, or `STORE_UNAVAILABLE`.
pub(crate) async fn read_durable_order(
    node: &Node,
    shard: &Shard,
    order: OrderId,
) -> Result<v1::Order, Problem> {
    let mut message = without_account(node, shard, order).await?;
    // The performance may close the order before the provider closes the virtual account.
    let deadline = message.deposit_deadline.and_then(|_| read_deposit_deadline(shard, order));
    message.deposit_deadline = deadline.map(wire_time).or(message.deposit_deadline);
    if message.state() == v1::order::State::AwaitingDeposit {
        let account = node.store.deposit_account(&shard.performance().id, store::OrderId(order.0)).await?;
        message.virtual_account = account.map(|account| wire_account(account, deadline));
    }
    show_awaited_account(node, &shard.performance().id, order, &mut message);
    let began_at = Timestamp(message.create_time.as_ref().map_or(0, unix_ms));
    let references = node.contacts.booking_references(&shard.performance().id).await?;
    message.booking_reference = references.write(order.0, began_at).to_string();
    Ok(message)
}

/// The message of an order from the store. Whether its refund waits for a bank account is known for performances of
/// this node alone.
pub(crate) async fn listed_order(node: &Node, row: &OrderRow) -> Result<v1::Order, Problem> {
    let mut message = from_row(row);
    show_awaited_account(node, &row.performance, OrderId(row.order.0), &mut message);
    message.booking_reference = node.contacts.booking_reference(row).await?.to_string();
    Ok(message)
}

fn show_awaited_account(
    node: &Node,
    performance: &store::PerformanceId,
    order: OrderId,
    message: &mut v1::Order,
) {
    if message.state() == v1::order::State::Refunding
        && node.payments.awaits_account(performance, order)
        && let Some(refund) = message.refunds.last_mut()
    {
        refund.set_state(v1::refund::State::AwaitingAccount);
    }
}

fn wire_account(account: store::DepositAccountRow, deadline: Option<Timestamp>) -> v1::VirtualAccount {
    v1::VirtualAccount {
        bank_code: account.bank_code.into(),
        account_number: account.account_number.into(),
        deadline: Some(wire_time(deadline.unwrap_or(from_store(account.deadline)))),
    }
}

async fn without_account(node: &Node, shard: &Shard, order: OrderId) -> Result<v1::Order, Problem> {
    let seen = shard.read_state(|state| {
        let view = state.order(order)?;
        Some((from_view(shard, state, &view), view.last_sequence))
    });
    let Some((message, last_sequence)) = seen else { return read_forgotten(node, shard, order).await };
    // The row of the store is no proof: it can be read before a synchronous standby has it, and a failover would lose it.
    shard.wait_until_durable(last_sequence, node.ack_timeout).await?;
    Ok(message)
}

/// An order that was declined long ago, and has left the memory.
async fn read_forgotten(node: &Node, shard: &Shard, order: OrderId) -> Result<v1::Order, Problem> {
    if !shard.read_state(|state| state.has_forgotten(order)) {
        return Err(not_found());
    }
    let row = node.store.order(&shard.performance().id, store::OrderId(order.0)).await?;
    row.as_ref().map(from_row).ok_or_else(not_found)
}

fn not_found() -> Problem {
    Problem::new(Reason::OrderNotFound, "no such order")
}

fn from_view(shard: &Shard, state: &State, order: &OrderView<'_>) -> v1::Order {
    let info = shard.performance();
    v1::Order {
        name: names::of_order(&info.name, order.order),
        buyer_id: order.buyer.0.to_string(),
        seats: seat_numbers(order.lines.seats()),
        state: state_number(order_state_name(order)),
        amount_minor: order.amount_minor,
        refunded_minor: order.refunded_minor,
        currency_code: info.settings.currency.to_string(),
        create_time: Some(wire_time(order.began_at)),
        update_time: Some(wire_time(order.changed_at)),
        hold: names::of_hold(&info.name, order.hold),
        seats_left: seat_numbers(order.lines.sold_seats()),
        decline_cause: classify_decline(order.decline_reason.unwrap_or_default()).into(),
        decline_reason: order.decline_reason.unwrap_or_default().to_owned(),
        payment_key: order.payment_key.to_owned(),
        reference: order.reference.unwrap_or_default().to_owned(),
        ..from_details(&order_details(state, order), order.lines.seats().iter().map(|seat| seat.0))
    }
}

fn from_row(row: &OrderRow) -> v1::Order {
    let performance = names::of_performance(&row.performance);
    let numbers = |seats: &[store::Seat]| seats.iter().map(|seat| seat.0).collect();
    v1::Order {
        name: names::of_order(&performance, OrderId(row.order.0)),
        buyer_id: row.buyer.as_str().to_owned(),
        seats: numbers(&row.seats),
        state: state_number(&row.state),
        amount_minor: row.amount_minor,
        refunded_minor: row.refunded_minor,
        currency_code: row.currency.to_string(),
        create_time: Some(wire_time(from_store(row.created_at))),
        update_time: Some(wire_time(from_store(row.updated_at))),
        hold: names::of_hold(&performance, HoldId(row.hold.0)),
        seats_left: numbers(&row.seats_left),
        decline_cause: classify_decline(row.decline_reason.as_deref().unwrap_or_default()).into(),
        decline_reason: row.decline_reason.as_deref().unwrap_or_default().to_owned(),
        payment_key: row.payment_key.as_deref().unwrap_or_default().to_owned(),
        reference: row.reference.as_deref().unwrap_or_default().to_owned(),
        ..from_details(&row.details, row.seats.iter().map(|seat| seat.0))
    }
}

/// The fields that the store keeps in one document.
fn from_details(details: &OrderDetails, seats: impl Iterator<Item = u32> + Clone) -> v1::Order {
    let charges = seats.clone().zip(&details.charges).map(wire_charge);
    let mut refunds: Vec<_> = details.refunds.iter().map(wire_refund).collect();
    // Payment services pay the last entry of an order that is refunding.
    refunds.sort_by_key(|refund| refund.state() == v1::refund::State::Pending);
    v1::Order {
        coupon: details.coupon.as_deref().map(names::of_coupon).unwrap_or_default(),
        discount_minor: details.discount_minor,
        fees_minor: details.fees_minor,
        owed_minor: sum_owed(details, seats),
        refunds,
        deposit_deadline: details.deposit_deadline_ms.map(|deadline| wire_time(Timestamp(deadline))),
        settle_deadline: details.settle_by_ms.map(|settle_by| wire_time(Timestamp(settle_by))),
        captured_late: details.captured_late,
        pay_time: details.paid_at_ms.map(|at| wire_time(Timestamp(at))),
        merchant_account: details.merchant_account.to_string(),
        receipt_url: details.receipt_url.to_string(),
        charges: (0..)
            .zip(charges)
            .map(|(line, charge)| v1::SeatCharge {
                allotment: details.allotment.to_string(),
                taxes: sum_taxes_of_line(&details.taxes, line),
                ..charge
            })
            .collect(),
        taxes: sum_taxes(&details.taxes),
        payment_provider: match (&*details.provider, details.settle_by_ms) {
            ("", None) => Gateway::OF_DEFAULT_ROUTE.name().to_owned(),
            (provider, _) => provider.to_owned(),
        },
        payment_intent: details.payment_intent.to_string(),
        channel: channel_number(details.channel.as_deref()),
        note: details.note.to_string(),
        transferred_seats: details.transferred_seats.clone(),
        resales: details
            .resales
            .iter()
            .map(|line| v1::ResaleSeat {
                seat: line.seat,
                payout_minor: line.payout_minor,
                resold: line.resold,
            })
            .collect(),
        exchanges: details.exchanges.iter().map(wire_exchange).collect(),
        ..v1::Order::default()
    }
}

fn wire_charge((seat, charge): (u32, &ChargeDetails)) -> v1::SeatCharge {
    v1::SeatCharge {
        seat,
        category: charge.category.to_string(),
        ticket_type: charge.ticket_type.to_string(),
        price_minor: charge.price_minor,
        fee_minor: charge.fee_minor,
        discount_minor: charge.discount_minor,
        entry_number: charge.entry_number.unwrap_or(0),
        ..Default::default()
    }
}

fn wire_exchange(details: &ExchangeDetails) -> v1::Exchange {
    let ExchangeDetails { old_seats, new_seats, at_ms, box_office } = details.clone();
    v1::Exchange { old_seats, new_seats, exchange_time: Some(wire_time(Timestamp(at_ms))), box_office }
}

/// The number of a sales channel, from its name in the store.
pub(super) fn channel_number(name: Option<&str>) -> i32 {
    name.and_then(v1::SalesChannel::from_str_name).unwrap_or_default().into()
}

fn wire_refund(details: &RefundDetails) -> v1::Refund {
    let reason = v1::refund::Reason::from_str_name(&details.reason).unwrap_or_default();
    let state = v1::refund::State::from_str_name(&details.state).unwrap_or_default();
    v1::Refund {
        seats: details.seats.clone(),
        amount_minor: details.amount_minor,
        fee_minor: details.fee_minor,
        reason: reason.into(),
        note: details.note.to_string(),
        state: state.into(),
        failure: details.failure.to_string(),
        create_time: Some(wire_time(Timestamp(details.began_at_ms))),
        settle_time: details.settled_at_ms.map(|at| wire_time(Timestamp(at))),
        number: details.refund,
        taxes: sum_taxes(&details.taxes),
    }
}

fn state_number(name: &str) -> i32 {
    v1::order::State::from_str_name(name).unwrap_or_default().into()
}

/// For anybody but the payer, whose card and name are on the provider's receipt.
pub(super) fn hide_payment(order: &mut v1::Order) {
    [&mut order.receipt_url, &mut order.payment_key, &mut order.payment_intent]
        .into_iter()
        .for_each(String::clear);
}

/// Keeps what the recipient of a gift needs. The fields are listed, so that a new one is hidden by default.
pub(super) fn hide_prices(order: &mut v1::Order) {
    let all = std::mem::take(order);
    let charges = all.charges.into_iter().map(
        |v1::SeatCharge { seat, category, ticket_type, entry_number, .. }| v1::SeatCharge {
            seat,
            category,
            ticket_type,
            entry_number,
            ..Default::default()
        },
    );
    let refunds = all.refunds.into_iter().map(|v1::Refund { seats, state, .. }| v1::Refund {
        seats,
        state,
        ..Default::default()
    });
    *order = v1::Order {
        name: all.name,
        buyer_id: all.buyer_id,
        hold: all.hold,
        state: all.state,
        seats: all.seats,
        seats_left: all.seats_left,
        transferred_seats: all.transferred_seats,
        booking_reference: all.booking_reference,
        currency_code: all.currency_code,
        create_time: all.create_time,
        update_time: all.update_time,
        pay_time: all.pay_time,
        charges: charges.collect(),
        refunds: refunds.collect(),
        ..Default::default()
    };
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use earlybird_engine::{Action, BuyerId};
    use earlybird_persistence::StoreOptions;
    use earlybird_persistence::testing::{TempPostgres, skips_postgres};

    use super::*;
    use earlybird_core::config::{Config, LaneConfig};
    use earlybird_core::node::house_for_tests::{House, command, held, hold, until};
    use earlybird_core::sale::reply::{Failure, Unavailable};

    /// The row can be read on the primary, and a failover would lose it.
    #[tokio::test(flavor = "multi_thread")]
    async fn an_order_is_shown_once_a_synchronous_standby_has_it() {
        if skips_postgres().expect("tests are not left out in continuous integration") {
            return;
        }
        let postgres = TempPostgres::start_new().expect("PostgreSQL; `make setup` installs it");
        let (call_timeout, short) = (Duration::from_millis(1_000), Duration::from_millis(900));
        let options = StoreOptions {
            url: postgres.url(),
            call_timeout,
            statement_timeout: short,
            lock_timeout: short,
            ..Default::default()
        };
        let store = earlybird_persistence::open_with(options).await.expect("it opens");
        let lane = LaneConfig { ack_timeout: call_timeout, ..LaneConfig::default() };
        let (node, shard) = House::new().start_on(store, &Config { lane, ..Config::default() }).await;
        let payment = Action::BeginPayment {
            buyer: BuyerId::from("ann"),
            hold: held(shard.submit_and_wait(hold(1, "ann", 1), None).await),
            tickets: Box::default(),
            amount_minor: 1_000,
            payment_key: "key".into(),
            coupon: None,
            reference: None,
            route: None,
        };

        postgres.set_synchronous_standby("elsewhere").await.expect("the server answers");
        let reply = shard.submit_and_wait(command(2, payment), None).await;
        assert_eq!(reply, Err(Failure::Unavailable(Unavailable::Store)));
        let id = &shard.performance().id;
        while !matches!(node.store.order(id, store::OrderId(1)).await, Ok(Some(_))) {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        let shown = read_durable_order(&node, &shard, OrderId(1)).await;
        assert!(shown.is_err(), "nobody else has it: {shown:?}");

        postgres.set_synchronous_standby("").await.expect("the server answers");
        until("it is durable after all", || shard.durable_sequence().0 >= 2).await;
        read_durable_order(&node, &shard, OrderId(1)).await.expect("it is shown");
        node.drain().await;
    }
}
