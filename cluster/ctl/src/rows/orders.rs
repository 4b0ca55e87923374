//! Orders.

use earlybird_proto::v1::Order;
use earlybird_text::money::format_amount;
use serde::Serialize;

use crate::names::short_order;
use crate::output::Row;

#[derive(Debug, Serialize)]
pub(crate) struct OrderRow {
    /// `performances/{performance}/orders/{order}`.
    name: String,
    buyer_id: String,
    /// In the API's words.
    state: String,
    seats: Vec<u32>,
    /// Those that were not given back.
    seats_left: Vec<u32>,
    amount_minor: i64,
    refunded_minor: i64,
    currency_code: String,
    /// RFC 3339, in UTC.
    create_time: String,
    payment_key: String,
    /// In the API's words.
    channel: &'static str,
    /// Of a complimentary order.
    note: String,
    booking_reference: String,
    /// Empty unless the order comes from a list.
    buyer_name: String,
}

impl From<Order> for OrderRow {
    fn from(order: Order) -> Self {
        Self {
            state: order.state().as_str_name().to_owned(),
            channel: order.channel().as_str_name(),
            create_time: order.create_time.map(|time| time.to_string()).unwrap_or_default(),
            name: order.name,
            buyer_id: order.buyer_id,
            seats: order.seats,
            seats_left: order.seats_left,
            amount_minor: order.amount_minor,
            refunded_minor: order.refunded_minor,
            currency_code: order.currency_code,
            payment_key: order.payment_key,
            note: order.note,
            booking_reference: order.booking_reference,
            buyer_name: order.buyer_name,
        }
    }
}

impl Row for OrderRow {
    const HEADER: &'static [&'static str] =
        &["order", "buyer", "state", " seats", " paid", " back", "currency", "time", "name", "booking"];

    fn cells(&self) -> Vec<String> {
        vec![
            short_order(&self.name),
            self.buyer_id.clone(),
            self.state.clone(),
            self.seats.len().to_string(),
            format_amount(self.amount_minor, &self.currency_code),
            format_amount(self.refunded_minor, &self.currency_code),
            self.currency_code.clone(),
            self.create_time.clone(),
            self.buyer_name.clone(),
            self.booking_reference.clone(),
        ]
    }
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1::order::State;

    use super::*;
    use crate::output::{Listing, Shown};

    #[test]
    fn table_has_major_units_and_no_terminal_controls() {
        let order = Order {
            buyer_id: "a\x1b[2J\nb".into(),
            amount_minor: 2_550,
            currency_code: "USD".into(),
            ..Default::default()
        };
        let orders = Listing::<OrderRow>::of(vec![order], "");
        assert!(orders.text().contains("┆ 25.50 ┆ 0.00 ┆ USD"), "{}", orders.text());
        assert!(orders.text().contains(r"┆ a\u{1b}[2J\nb ┆"), "{}", orders.text());
        assert_eq!(serde_json::to_value(&orders).unwrap()[0]["amount_minor"], 2_550);
    }

    #[test]
    fn people_see_what_was_bought() {
        let order = Order {
            name: "performances/carmen/orders/7".into(),
            buyer_id: "ann".into(),
            seats: vec![10, 11],
            state: State::PartiallyRefunded.into(),
            amount_minor: 140_000,
            refunded_minor: 70_000,
            buyer_name: "Ann".into(),
            booking_reference: "CMRT-7".into(),
            currency_code: "KRW".into(),
            create_time: Some(prost_types::Timestamp { seconds: 1_800_000_000, nanos: 0 }),
            ..Default::default()
        };
        let orders = Listing::<OrderRow>::of(vec![order], "");
        assert_eq!(
            orders.text(),
            "\
┌──────────┬───────┬────────────────────┬───────┬────────┬───────┬──────────┬──────────────────────┬──────┬─────────┐
│ order    ┆ buyer ┆ state              ┆ seats ┆ paid   ┆ back  ┆ currency ┆ time                 ┆ name ┆ booking │
╞══════════╪═══════╪════════════════════╪═══════╪════════╪═══════╪══════════╪══════════════════════╪══════╪═════════╡
│ carmen/7 ┆ ann   ┆ PARTIALLY_REFUNDED ┆     2 ┆ 140000 ┆ 70000 ┆ KRW      ┆ 2027-01-15T08:00:00Z ┆ Ann  ┆ CMRT-7  │
└──────────┴───────┴────────────────────┴───────┴────────┴───────┴──────────┴──────────────────────┴──────┴─────────┘"
        );
        assert_eq!(serde_json::to_value(&orders).expect("it serialises")[0]["seats"][1], 11);
    }
}
