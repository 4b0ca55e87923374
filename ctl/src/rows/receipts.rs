//! An order with the charge of each seat, as the counter shows it.

use earlybird_proto::v1::{Order, Seat, SeatCharge};
use earlybird_text::money::format_amount;
use serde::Serialize;

use super::orders::OrderRow;
use crate::names::{short_channel, short_order};
use crate::output::{Row, Shown, table};
use crate::seat_names::write_label;

#[derive(Debug, Serialize)]
pub(crate) struct Receipt {
    #[serde(flatten)]
    order: OrderRow,
    reference: String,
    /// Of the seats that the order still has.
    charges: Vec<ChargeRow>,
    #[serde(skip)]
    summary: String,
}

#[derive(Debug, Serialize)]
struct ChargeRow {
    seat: u32,
    label: String,
    category: String,
    ticket_type: String,
    allotment: String,
    price_minor: i64,
    fee_minor: i64,
    discount_minor: i64,
    #[serde(skip)]
    currency_code: String,
}

impl Receipt {
    /// `seats` are all seats of the venue.
    pub(crate) fn new(order: Order, seats: &[Seat]) -> Self {
        let left = order.charges.iter().filter(|charge| order.seats_left.contains(&charge.seat));
        let charges = left.map(|charge| ChargeRow::new(charge, &order.currency_code, seats)).collect();
        let summary = format!(
            "booking reference {}\norder {} of {}: {} {}, {}",
            order.booking_reference,
            short_order(&order.name),
            order.buyer_id,
            format_amount(order.amount_minor, &order.currency_code),
            order.currency_code,
            short_channel(order.channel()),
        );
        Self { reference: order.reference.clone(), order: order.into(), charges, summary }
    }
}

impl Shown for Receipt {
    fn text(&self) -> String {
        format!("{}\n{}", table(&self.charges, "no seats"), self.summary)
    }
}

/// The table of a quote.
pub(crate) fn list_charges(charges: &[SeatCharge], currency: &str, seats: &[Seat]) -> String {
    table(&Vec::from_iter(charges.iter().map(|charge| ChargeRow::new(charge, currency, seats))), "no seats")
}

impl ChargeRow {
    fn new(charge: &SeatCharge, currency: &str, seats: &[Seat]) -> Self {
        Self {
            seat: charge.seat,
            label: seats.get(charge.seat as usize).map(write_label).unwrap_or_default(),
            category: charge.category.clone(),
            ticket_type: charge.ticket_type.clone(),
            allotment: charge.allotment.clone(),
            price_minor: charge.price_minor,
            fee_minor: charge.fee_minor,
            discount_minor: charge.discount_minor,
            currency_code: currency.to_owned(),
        }
    }
}

impl Row for ChargeRow {
    const HEADER: &'static [&'static str] = &["seat", "category", "ticket", " price", " fee", " discount"];

    fn cells(&self) -> Vec<String> {
        let amounts = [self.price_minor, self.fee_minor, self.discount_minor];
        let names = [self.label.clone(), self.category.clone(), self.ticket_type.clone()];
        names.into_iter().chain(amounts.map(|amount| format_amount(amount, &self.currency_code))).collect()
    }
}
