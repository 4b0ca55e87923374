//! What a performance costs beside its ordinary tickets: tickets at a lower price, seats with prices of their own, and what is kept of seats
//! that are given back.

use earlybird_proto::v1::refund_policy::Fee;
use earlybird_proto::v1::seat_price::Price as OwnPrice;
use earlybird_proto::v1::{Performance, Price, RefundPolicy, RefundStep, SeatPrice, TicketType};

use crate::ids::Seat;

/// Of a price, in ten-thousandths.
const ALL: i64 = 10_000;
/// What each ticket costs on top, where rush makes the performance.
const BOOKING_FEE_MINOR: i64 = 1_000;
/// What is kept of the price of a seat that its buyer gives back, where rush makes the performance.
const KEPT_BASIS_POINTS: u32 = 1_000;

/// What each ticket costs more once prices have gone up.
pub(crate) const RISE_MINOR: i64 = 1_000;

#[derive(Clone, Debug, Default)]
pub struct Tariff {
    /// The first ticket type beside the ordinary one; empty if there is none.
    pub ticket_type: String,
    /// What each seat costs as that type in minor units, with its booking fee, by index; nothing where it is not sold so.
    pub reduced_prices: Vec<Option<i64>>,
    pub booking_fee_minor: i64,
    /// What is kept of a seat that its buyer gives back, beside the booking fee, in ten-thousandths of its price. If it is not set, all goes
    /// back.
    pub kept_basis_points: Option<u32>,
    /// Whether what is kept depends on something else as well, such as the day. Then nobody knows here what a buyer gets back.
    pub has_other_fees: bool,
}

impl Tariff {
    /// The tariff of a performance, whose seats have these prices as the first of its ticket types.
    pub(crate) fn of(performance: &Performance, reduced_prices: Vec<Option<i64>>) -> Tariff {
        let ticket_type = performance.ticket_types.first().map(|first| first.name.clone());
        let policy = performance.refund_policy.as_ref();
        let step = policy.and_then(|policy| policy.steps.first());
        let has_other_fees = match step {
            // The first step that fits counts, and one without conditions fits always.
            Some(step) => {
                *step != RefundStep { fee_basis_points: step.fee_basis_points, ..RefundStep::default() }
            }
            None => {
                let fee = policy.and_then(|policy| policy.fee);
                !matches!(fee, None | Some(Fee::FeeBasisPoints(0) | Fee::FeePerSeatMinor(0)))
            }
        };
        Tariff {
            ticket_type: ticket_type.unwrap_or_default(),
            reduced_prices,
            booking_fee_minor: performance.booking_fee_minor,
            kept_basis_points: step.map(|step| step.fee_basis_points.unwrap_or(0)),
            has_other_fees,
        }
    }

    /// What a seat costs at the lower price; nothing if it is not sold so.
    pub(crate) fn reduced_price(&self, seat: Seat) -> Option<i64> {
        self.reduced_prices.get(seat.0 as usize).copied().flatten()
    }

    /// What is kept of the price of a seat that its buyer gives back. The price is with its booking fee.
    pub(crate) fn kept(&self, price_minor: i64) -> i64 {
        let Some(points) = self.kept_basis_points else { return 0 };
        self.booking_fee_minor + (price_minor - self.booking_fee_minor) * i64::from(points) / ALL
    }
}

/// A performance with tickets at half of these prices, a seat behind a pillar, a booking fee, and a tenth that is kept of what is given back:
/// the check counts them.
pub(crate) fn performance_with_tariff(prices: &[Price]) -> Performance {
    let half = |price: &Price| Price { amount_minor: price.amount_minor / 2, ..price.clone() };
    let reduced = TicketType {
        name: "reduced".to_owned(),
        prices: prices.iter().map(half).collect(),
        ..Default::default()
    };
    let pillar = prices.last().map(|cheapest| SeatPrice {
        seats: vec![0],
        price: Some(OwnPrice::AmountMinor(cheapest.amount_minor / 4)),
    });
    // It fits every day.
    let step = RefundStep { fee_basis_points: Some(KEPT_BASIS_POINTS), ..RefundStep::default() };
    let policy =
        RefundPolicy { steps: vec![step], time_zone: "Asia/Seoul".to_owned(), ..RefundPolicy::default() };
    Performance {
        ticket_types: vec![reduced],
        seat_prices: pillar.into_iter().collect(),
        booking_fee_minor: BOOKING_FEE_MINOR,
        refund_policy: Some(policy),
        ..Performance::default()
    }
}

/// The same performance after its prices have gone up.
pub(crate) fn raise_prices(mut performance: Performance) -> Performance {
    let of_types = performance.ticket_types.iter_mut().flat_map(|ticket_type| &mut ticket_type.prices);
    for price in performance.prices.iter_mut().chain(of_types) {
        price.amount_minor += RISE_MINOR;
    }
    for own in &mut performance.seat_prices {
        if let Some(OwnPrice::AmountMinor(amount_minor)) = &mut own.price {
            *amount_minor += RISE_MINOR;
        }
    }
    performance
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tenth_and_the_booking_fee_are_kept() {
        let price = Price { category: "A".to_owned(), amount_minor: 50_000 };
        let tariff = Tariff::of(&performance_with_tariff(&[price]), vec![Some(26_000), None]);
        assert_eq!((&*tariff.ticket_type, tariff.reduced_price(Seat(1))), ("reduced", None));
        let reduced = tariff.reduced_price(Seat(0)).expect("it is sold so");
        assert_eq!((tariff.kept(51_000), tariff.kept(reduced)), (6_000, 3_500));
        assert_eq!(Tariff::default().kept(51_000), 0);
    }

    #[test]
    fn fees_that_depend_on_more_are_known_as_such() {
        let has_other_fees = |policy: RefundPolicy| {
            let performance = Performance { refund_policy: Some(policy), ..Performance::default() };
            Tariff::of(&performance, vec![]).has_other_fees
        };
        let with_fee = |fee| RefundPolicy { fee: Some(fee), ..RefundPolicy::default() };
        let with_step = |step| RefundPolicy { steps: vec![step], ..RefundPolicy::default() };
        let own = performance_with_tariff(&[]).refund_policy.expect("it has one");
        assert!(!has_other_fees(own) && !has_other_fees(with_fee(Fee::FeeBasisPoints(0))));
        assert!(has_other_fees(with_fee(Fee::FeePerSeatMinor(1_000))));
        assert!(has_other_fees(with_step(RefundStep {
            booking_fee_returned: true,
            ..RefundStep::default()
        })));
        assert!(has_other_fees(with_step(RefundStep { days_before_start_min: 1, ..RefundStep::default() })));
    }
}
