//! Orders with the labels of their seats.

use earlybird_proto::v1::order::State;
use earlybird_proto::v1::{Order, Seat};
use earlybird_text::money::format_amount;
use jiff::tz::TimeZone;
use serde::Serialize;

use super::orders::OrderRow;
use super::seats::{label_seats, pick_seats};
use super::times::write_local;
use crate::names::{short_channel, short_order};
use crate::output::Row;

#[derive(Debug, Serialize)]
pub(crate) struct LabelledOrder {
    #[serde(flatten)]
    order: OrderRow,
    reference: String,
    /// The seats that the order still has, such as `Stalls, row B: 1, 2`.
    labels_left: Vec<String>,
    #[serde(skip)]
    cells: Vec<String>,
}

impl LabelledOrder {
    /// `seats` are all seats of the venue.
    pub(crate) fn new(order: Order, seats: &[Seat], zone: &TimeZone) -> Self {
        // Before the payment, the API has no seats in `seats_left`.
        let is_unpaid = matches!(order.state(), State::Paying | State::AwaitingDeposit);
        let labels_left =
            label_seats(&pick_seats(seats, if is_unpaid { &order.seats } else { &order.seats_left }));
        let cells = vec![
            short_order(&order.name),
            order.reference.clone(),
            order.buyer_id.clone(),
            order.state().as_str_name().to_owned(),
            short_channel(order.channel()).to_owned(),
            labels_left.join("; "),
            format_amount(order.amount_minor, &order.currency_code),
            format_amount(order.refunded_minor, &order.currency_code),
            order.currency_code.clone(),
            write_local(order.create_time, zone),
            order.buyer_name.clone(),
            order.booking_reference.clone(),
        ];
        Self { reference: order.reference.clone(), order: order.into(), labels_left, cells }
    }
}

impl Row for LabelledOrder {
    const HEADER: &'static [&'static str] = &[
        "order",
        "reference",
        "buyer",
        "state",
        "channel",
        "seats",
        " amount",
        " refunded",
        "currency",
        "time",
        "name",
        "booking",
    ];

    fn cells(&self) -> Vec<String> {
        self.cells.clone()
    }
}
