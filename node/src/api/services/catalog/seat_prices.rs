//! Prices of single seats, such as those behind a pillar.

use std::collections::BTreeMap;

use earlybird_engine::{CategoryIndex, Layout, SeatIndex, SeatPrice};
use earlybird_proto::v1::{self, seat_price::Price};
use earlybird_text::names::find_name;

use crate::api::wire::validate::AMOUNT_MINOR_MAX;
use crate::api::wire::violations::Violations;

/// Seats that have prices of their own. Terms are kept with all of them for as long as somebody has an order of that time.
const SEATS_MAX: usize = 1_000;

/// Checks the prices, and returns them by seat.
pub(super) fn check_seat_prices(
    wire: &[v1::SeatPrice],
    layout: &Layout,
    wrong: &mut Violations,
) -> Vec<(SeatIndex, SeatPrice)> {
    let count: usize = wire.iter().map(|own| own.seats.len()).sum();
    if count.max(wire.len()) > SEATS_MAX {
        wrong.add(
            "performance.seat_prices",
            format!("at most {SEATS_MAX} seats can have an individual price"),
        );
        return Vec::new();
    }
    let mut found = BTreeMap::new();
    for (index, own) in wire.iter().enumerate() {
        let path = format!("performance.seat_prices[{index}]");
        if own.seats.is_empty() {
            wrong.add(format!("{path}.seats"), "must name a seat");
        }
        let price = match check_price(own.price.as_ref(), layout) {
            Ok(price) => price,
            Err(what) => {
                wrong.add(format!("{path}.price"), what);
                continue;
            }
        };
        for &seat in &own.seats {
            if !layout.contains(SeatIndex(seat)) {
                wrong.add(format!("{path}.seats"), format!("there is no seat {seat}"));
            } else if found.insert(SeatIndex(seat), price).is_some() {
                wrong.add(format!("{path}.seats"), format!("seat {seat} has a price of its own already"));
            }
        }
    }
    found.into_iter().collect()
}

fn check_price(wire: Option<&Price>, layout: &Layout) -> Result<SeatPrice, String> {
    match wire {
        Some(Price::AmountMinor(amount_minor)) if (0..=AMOUNT_MINOR_MAX).contains(amount_minor) => {
            Ok(SeatPrice::Amount(*amount_minor))
        }
        Some(Price::AmountMinor(_)) => Err(format!("must be 0 to {AMOUNT_MINOR_MAX}")),
        Some(Price::Category(name)) => {
            let found = find_name(&layout.categories, name).and_then(|index| u16::try_from(index).ok());
            let found = found.map(|index| SeatPrice::OfCategory(CategoryIndex(index)));
            found.ok_or_else(|| format!("the venue has no category {name:?}"))
        }
        None => Err("must be a category or an amount".to_owned()),
    }
}

/// The messages of prices by seat, one for each price, in the order of their first seats. `categories` are the names that their indexes
/// belong to.
pub(super) fn wire_seat_prices(
    prices: &[(SeatIndex, SeatPrice)],
    categories: &[impl AsRef<str>],
) -> Vec<v1::SeatPrice> {
    let (mut wire, mut places) = (Vec::<v1::SeatPrice>::new(), BTreeMap::new());
    for (seat, price) in prices {
        let place = *places.entry(*price).or_insert(wire.len());
        if place == wire.len() {
            let price = match price {
                SeatPrice::Amount(amount_minor) => Price::AmountMinor(*amount_minor),
                SeatPrice::OfCategory(category) => {
                    let name = categories.get(usize::from(category.0));
                    Price::Category(name.map_or_else(String::new, |name| name.as_ref().to_owned()))
                }
            };
            wire.push(v1::SeatPrice { seats: Vec::new(), price: Some(price) });
        }
        wire[place].seats.push(seat.0);
    }
    wire
}

#[cfg(test)]
mod tests {
    use earlybird_engine::{Row, RowIndex, SeatPlace, ZoneIndex};

    use super::*;
    use crate::api::errors::Reason;

    fn layout() -> Layout {
        let seats = vec![SeatIndex(0), SeatIndex(1), SeatIndex(2)];
        let place = SeatPlace {
            category: CategoryIndex(0),
            row: RowIndex(0),
            centre_distance: 0,
            is_for_wheelchair: false,
        };
        Layout {
            categories: vec!["R".into(), "S".into()],
            zones: vec!["floor".into()],
            seats: vec![place; seats.len()],
            rows: vec![Row { zone: ZoneIndex(0), front_distance: 0, blocks: vec![seats] }],
            ..Layout::default()
        }
    }

    fn own(seats: &[u32], price: Price) -> v1::SeatPrice {
        v1::SeatPrice { seats: seats.into(), price: Some(price) }
    }

    #[test]
    fn prices_come_back_as_they_were_given() {
        let given = [own(&[0, 2], Price::AmountMinor(70)), own(&[1], Price::Category("S".into()))];
        let mut wrong = Violations::default();
        let checked = check_seat_prices(&given, &layout(), &mut wrong);
        wrong.into_result(Reason::InvalidPerformance).expect("nothing is wrong");
        let half = SeatPrice::Amount(70);
        let expected = [(0, half), (1, SeatPrice::OfCategory(CategoryIndex(1))), (2, half)];
        assert_eq!(checked, expected.map(|(seat, price)| (SeatIndex(seat), price)));
        assert_eq!(wire_seat_prices(&checked, &layout().categories), given);
    }

    #[test]
    fn wrong_prices_are_named() {
        let free = || Price::AmountMinor(0);
        for (given, expected) in [
            (vec![own(&[3], free())], "performance.seat_prices[0].seats: there is no seat 3"),
            (vec![own(&[], free())], "performance.seat_prices[0].seats: must name a seat"),
            (
                vec![own(&[1], free()), own(&[1], free())],
                "performance.seat_prices[1].seats: seat 1 has a price of its own already",
            ),
            (vec![own(&[1], Price::AmountMinor(-1))], "performance.seat_prices[0].price: must be 0 to"),
            (
                vec![own(&[1], Price::Category("T".into()))],
                "performance.seat_prices[0].price: the venue has no category \"T\"",
            ),
            (
                vec![v1::SeatPrice { seats: vec![1], price: None }],
                "performance.seat_prices[0].price: must be",
            ),
            (
                vec![own(&[1; 1_001], free())],
                "performance.seat_prices: at most 1000 seats can have an individual price",
            ),
        ] {
            let mut wrong = Violations::default();
            check_seat_prices(&given, &layout(), &mut wrong);
            let status = wrong.into_result(Reason::InvalidPerformance).expect_err(expected);
            assert!(status.message.starts_with(expected), "{}", status.message);
        }
    }
}
