//! Converts the columns of orders to rows.

use crate::base::columns::{corrupt, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{OrderId, PerformanceId, Seat, UnixMillis};
use crate::orders::details::OrderDetails;
use crate::orders::{OrderCursor, OrderSummary};

pub(crate) type OrderSummaryColumns = (String, i64, String, i64, String, String, String);

pub(crate) fn order_summary(
    (performance, order, buyer, amount_minor, currency, seats, details): OrderSummaryColumns,
) -> Result<((PerformanceId, OrderId), OrderSummary), StoreError> {
    let order = OrderId(unsigned(order, &performance)?);
    let OrderDetails { charges, refunds, taxes, .. } = self::details(&details, &performance)?;
    let mut seats = self::seats(&seats, &performance)?;
    for (seat, charge) in seats.iter_mut().zip(charges) {
        *seat = charge.exchanged.map_or(*seat, |exchanged| Seat(exchanged.sold_seat));
    }
    let summary =
        OrderSummary { buyer: buyer.into(), amount_minor, currency: currency.into(), seats, refunds, taxes };
    Ok(((performance.into(), order), summary))
}

pub(crate) fn order_cursor(
    (created_at, performance, order): (i64, String, i64),
) -> Result<OrderCursor, StoreError> {
    Ok(OrderCursor {
        created_at: UnixMillis(unsigned(created_at, &performance)?),
        order: OrderId(unsigned(order, &performance)?),
        performance: performance.into(),
    })
}

/// Reads `[1,2]` (SQLite) and `{1,2}` (PostgreSQL).
pub(crate) fn seats(text: &str, of: &str) -> Result<Vec<Seat>, StoreError> {
    let numbers = text.trim_matches(['[', ']', '{', '}']);
    if numbers.is_empty() {
        return Ok(Vec::new());
    }
    let parse = |number: &str| number.trim().parse().map(Seat);
    let seats = numbers.split(',').map(parse).collect::<Result<_, _>>();
    seats.map_err(|_| corrupt(of, format_args!("has an order with the seats {text:?}")))
}

pub(crate) fn details(text: &str, of: &str) -> Result<OrderDetails, StoreError> {
    serde_json::from_str(text)
        .map_err(|error| corrupt(of, format_args!("has an order whose details cannot be read: {error}")))
}
