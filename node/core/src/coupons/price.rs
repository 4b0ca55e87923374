//! The price of seats, from which coupons take their discount.

use earlybird_engine::{SeatCharge, SeatIndex};

use super::terms::{Price, PriceLine};
use crate::catalog::PerformanceInfo;

/// Prices seats without a coupon, with one line for each. `charges` are those of the seats, in their order.
#[must_use]
pub fn price_seats<'a>(info: &'a PerformanceInfo, seats: &[SeatIndex], charges: &[SeatCharge]) -> Price<'a> {
    let lines = seats.iter().zip(charges).filter_map(|(seat, charge)| {
        let index = info.layout.seats.get(seat.as_usize())?.category;
        Some(PriceLine { index, amount_minor: charge.price_minor, fee_minor: charge.fee_minor })
    });
    Price {
        performance: info.id.as_str(),
        currency: &info.settings.currency,
        categories: &info.layout.categories,
        lines: lines.collect(),
    }
}
