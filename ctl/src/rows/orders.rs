//! Orders.

use earlybird_proto::v1::Order;
use earlybird_text::money::format_amount;
use serde_json::{Value, json};

use super::times::write_utc;
use crate::names::short_order;
use crate::output::{JsonFields, MessageRow, Row};

pub(crate) type OrderRow = MessageRow<Order>;

impl JsonFields for Order {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        vec![
            ("name", json!(self.name)),
            ("buyer_id", json!(self.buyer_id)),
            ("state", json!(self.state().as_str_name())),
            ("seats", json!(self.seats)),
            ("seats_left", json!(self.seats_left)),
            ("amount_minor", json!(self.amount_minor)),
            ("refunded_minor", json!(self.refunded_minor)),
            ("currency_code", json!(self.currency_code)),
            ("create_time", json!(write_utc(self.create_time))),
            ("payment_key", json!(self.payment_key)),
            ("channel", json!(self.channel().as_str_name())),
            ("note", json!(self.note)),
            ("booking_reference", json!(self.booking_reference)),
            ("buyer_name", json!(self.buyer_name)),
        ]
    }
}

impl Row for OrderRow {
    const HEADER: &'static [&'static str] =
        &["order", "buyer", "state", " seats", " paid", " back", "currency", "time", "name", "booking"];

    fn cells(&self) -> Vec<String> {
        vec![
            short_order(&self.name),
            self.buyer_id.clone(),
            self.state().as_str_name().to_owned(),
            self.seats.len().to_string(),
            format_amount(self.amount_minor, &self.currency_code),
            format_amount(self.refunded_minor, &self.currency_code),
            self.currency_code.clone(),
            write_utc(self.create_time),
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
